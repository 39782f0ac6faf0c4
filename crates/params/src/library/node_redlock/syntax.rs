//! How node-redlock is configured in code.

use crate::library::schedulers;
use crate::library::syntax::Site::{Argument, Call, Mention, Named, Positional, Property};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Reach, Site, Template,
    Unmodeled, ValueSyntax,
};
use crate::schema::{
    Key, LEASE, NODES, RECONNECT, RENEW, RENEW_RETRY, RENEW_THRESHOLD, REQUEST_TIMEOUT, RETRY,
    SILENCE_TIMEOUT, TRIES, USING,
};

const EVIDENCE: &[&str] = &["redlock", ".using([", ".acquire(["];

/// Describes an option of the client, which a whole module that does not create one gets from
/// another.
const fn imported(key: &'static Key) -> ExternalSetting {
    ExternalSetting {
        key,
        when: &["import", "require(", "constructor("],
        unless: &["newredlock("],
        is_usually_default: true,
    }
}

/// The options objects of the two methods, and that of the constructor.
const OPTIONS: &[Site] = &[
    Property { call: ".acquire", index: 2, count: 3 },
    Property { call: ".using", index: 2, count: 4 },
    Property { call: "Redlock", index: 1, count: 2 },
];

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &["redlock"],
    locks: &[
        LockSyntax { arguments: 2..=3, evidence: EVIDENCE, ..LockSyntax::new(".acquire") },
        LockSyntax { arguments: 3..=4, evidence: EVIDENCE, ..LockSyntax::new(".using") },
        // This is `acquire()` in version 4.
        LockSyntax {
            arguments: 2..=3,
            evidence: &["redlock"],
            foreign: &["timeunit"],
            ..LockSyntax::new(".lock")
        },
    ],
    clients: &["Redlock"],
    connections: &["Redis", "IORedis"],
    tuning: &[
        (&REQUEST_TIMEOUT, "Pass commandTimeout: 500 and maxRetriesPerRequest: 0 to ioredis."),
        (&SILENCE_TIMEOUT, "Pass socketTimeout: 500 and connectTimeout: 500 to ioredis."),
        (&RENEW_RETRY, "In your renewal loop, try again 0.5 s after a renewal that has failed."),
        (
            &RECONNECT,
            "Pass retryStrategy: () => 100 to ioredis, and state reconnect=0.1, because a function is not read.",
        ),
    ],
    options: &[
        OptionSyntax::of_connection(
            "commandTimeout",
            &REQUEST_TIMEOUT,
            ValueSyntax::MILLIS,
            &[Named("commandTimeout")],
        ),
        OptionSyntax::of_connection(
            "socketTimeout",
            &SILENCE_TIMEOUT,
            ValueSyntax::MILLIS,
            &[Named("socketTimeout")],
        ),
        OptionSyntax::of_connection(
            "retryStrategy",
            &RECONNECT,
            ValueSyntax::Opaque("a function is not read"),
            &[Named("retryStrategy"), Call("retryStrategy")],
        ),
        OptionSyntax::adding("retryJitter", Unmodeled::Backoff, &[Named("retryJitter")]),
        OptionSyntax::new(
            "duration",
            &LEASE,
            ValueSyntax::MILLIS,
            &[
                Positional { call: ".acquire", index: 1, count: None },
                Positional { call: ".using", index: 1, count: None },
                Positional { call: ".lock", index: 1, count: None },
            ],
        ),
        OptionSyntax::new("using()", &RENEW, ValueSyntax::Fixed("on"), &[Call(".using")]),
        OptionSyntax::new("extend()", &RENEW, ValueSyntax::RENEWAL, &[Mention(".extend")])
            .implying(&USING, "off")
            .reaching(Reach::Receiver),
        OptionSyntax::renewal_duration(
            ValueSyntax::MILLIS,
            Reach::Receiver,
            &[
                Positional { call: ".extend", index: 0, count: Some(1) },
                Positional { call: ".extend", index: 1, count: None },
            ],
        ),
        // With `using()`, the retries belong around the call.
        OptionSyntax {
            is_editable: |params| !params.renews(),
            ..OptionSyntax::new("retryCount", &TRIES, ValueSyntax::Retries, OPTIONS)
                .unset_means(&TRIES, "unlimited")
                .reaching(Reach::AllLocks)
        },
        OptionSyntax::new("retryDelay", &RETRY, ValueSyntax::MILLIS, OPTIONS)
            .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "automaticExtensionThreshold",
            &RENEW_THRESHOLD,
            ValueSyntax::MILLIS,
            OPTIONS,
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new("Redis servers", &NODES, ValueSyntax::Length, &[Argument("Redlock")])
            .reaching(Reach::AllLocks),
    ],
    external: &[
        ExternalSetting::unless(&LEASE, &[]),
        imported(&TRIES),
        imported(&RETRY),
        imported(&RENEW_THRESHOLD),
        imported(&NODES),
    ],
    shared_options: schedulers::UNREAD,
    templates: &[
        Template::new(&RENEW_THRESHOLD, "automaticExtensionThreshold: {}"),
        Template::new(&TRIES, "retryCount: {}")
            .when(|params| params.tries.is_some() && !params.renews()),
    ],
    ..ConfigSyntax::new(Dialect::JavaScript)
};
