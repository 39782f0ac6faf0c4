//! How redsync is configured in code.

use crate::library::schedulers;
use crate::library::syntax::Site::{Argument, Call, Keyword, Mention};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Reach, Template, Unmodeled,
    ValueSyntax,
};
use crate::schema::{
    Key, LEASE, RENEW, RENEW_RETRY, REQUEST_RETRIES, REQUEST_TIMEOUT, RETRY, TRIES,
};

/// Describes a pool of another driver than go-redis, which leaves the setting `key` unknown.
const fn other_driver(key: &'static Key) -> OptionSyntax {
    OptionSyntax::of_connection(
        "the Redis driver",
        key,
        ValueSyntax::Opaque("only the options of go-redis are read"),
        &[Call("redigo.NewPool"), Call("rueidis.NewPool"), Call("valkeygo.NewPool")],
    )
}

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &["redsync"],
    locks: &[LockSyntax {
        arguments: 1..=usize::MAX,
        foreign: &["concurrency."],
        option_prefix: Some("redsync.With"),
        ..LockSyntax::new(".NewMutex")
    }],
    excerpt_markers: &["redsync.WithExpiry", "redsync.WithTries"],
    connections: &["redis.Options", "goredislib.Options", "redis.UniversalOptions"],
    tuning: &[
        (&REQUEST_TIMEOUT, "In redis.Options, set DialTimeout and ReadTimeout to 0.5 s."),
        (&REQUEST_RETRIES, "In redis.Options, set MaxRetries to -1 and DialerRetries to 1."),
        (&RENEW_RETRY, "In your renewal loop, try again 0.5 s after a renewal that has failed."),
    ],
    options: &[
        OptionSyntax::of_connection(
            "go-redis’s ReadTimeout",
            &REQUEST_TIMEOUT,
            ValueSyntax::NANOS,
            &[
                Keyword { call: "Options", name: "ReadTimeout" },
                Keyword { call: "UniversalOptions", name: "ReadTimeout" },
            ],
        )
        .zero_selects("auto")
        .unset_means(&REQUEST_TIMEOUT, "none"),
        OptionSyntax::of_connection(
            "go-redis’s MaxRetries",
            &REQUEST_RETRIES,
            ValueSyntax::Count,
            &[
                Keyword { call: "Options", name: "MaxRetries" },
                Keyword { call: "UniversalOptions", name: "MaxRetries" },
            ],
        )
        .zero_selects("auto")
        .unset_means(&REQUEST_RETRIES, "0"),
        other_driver(&REQUEST_TIMEOUT),
        other_driver(&REQUEST_RETRIES),
        OptionSyntax::adding(
            "the backoff",
            Unmodeled::Backoff,
            &[Call("WithRetryDelay"), Call("WithRetryDelayFunc")],
        ),
        OptionSyntax::adding("WithTimeoutFactor", Unmodeled::Backoff, &[Call("WithTimeoutFactor")]),
        OptionSyntax::adding(
            "the extension",
            Unmodeled::RenewalOptions,
            &[Call("WithDriftFactor"), Call("WithSetNXOnExtend")],
        ),
        OptionSyntax::new("WithExpiry", &LEASE, ValueSyntax::NANOS, &[Argument("WithExpiry")]),
        OptionSyntax {
            yields_to: &["TryLock()"],
            ..OptionSyntax::new("WithTries", &TRIES, ValueSyntax::Count, &[Argument("WithTries")])
        },
        OptionSyntax {
            unless: &[".lock()", ".lockcontext("],
            ..OptionSyntax::new(
                "TryLock()",
                &TRIES,
                ValueSyntax::Fixed("1"),
                &[Call(".TryLock"), Call(".TryLockContext")],
            )
            .reaching(Reach::Receiver)
        },
        OptionSyntax::new(
            "WithRetryDelay",
            &RETRY,
            ValueSyntax::NANOS,
            &[Argument("WithRetryDelay")],
        ),
        OptionSyntax::new(
            "Extend()",
            &RENEW,
            ValueSyntax::RENEWAL,
            &[Mention(".Extend"), Mention(".ExtendContext")],
        ),
    ],
    external: &[ExternalSetting::unless(&LEASE, &[".newmutex("])],
    shared_options: schedulers::UNREAD,
    templates: &[
        Template::new(&LEASE, "redsync.WithExpiry({})"),
        Template::new(&TRIES, "redsync.WithTries({})").when(|params| params.tries.is_some()),
    ],
    ..ConfigSyntax::new(Dialect::Go)
};
