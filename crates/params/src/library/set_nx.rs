//! How a hand-written Redis lock, `SET` with `NX` and an expiry, looks in the usual clients.

use super::schedulers;
use super::syntax::Site::{AfterWord, Argument, Call, Keyword, Named, Positional};
use super::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Reach, Site, ValueSyntax,
};
use crate::schema::{LEASE, RELEASE, RENEW, TRIES};

/// The syntax of a hand-written Redis lock in Java, JavaScript, Python and Go, and as a bare command.
pub static SET_NX: [ConfigSyntax; 5] = [
    ConfigSyntax {
        locks: &[
            LockSyntax { arguments: 3..=4, ..LockSyntax::new(".setIfAbsent") },
            set(".set", &[".nx()", "\"nx\""]),
        ],
        options: &[
            expiry(
                ValueSyntax::DurationWithTimeUnit,
                &[Positional { call: ".setIfAbsent", index: 2, count: Some(4) }],
            ),
            expiry(
                ValueSyntax::SECONDS,
                &[Positional { call: ".setIfAbsent", index: 2, count: Some(3) }],
            ),
            expiry(ValueSyntax::SECONDS, &[Argument(".ex"), AfterWord("EX")])
                .reaching(Reach::Factory),
            expiry(ValueSyntax::MILLIS, &[Argument(".px"), AfterWord("PX")])
                .reaching(Reach::Factory),
            DELETE,
            EXPIRE,
            renewal(
                ValueSyntax::SECONDS,
                &[Positional { call: ".expire", index: 1, count: Some(2) }],
            ),
            EXPIRE_MILLIS,
            renewal(
                ValueSyntax::DurationWithTimeUnit,
                &[Positional { call: ".expire", index: 1, count: Some(3) }],
            ),
        ],
        shared_options: schedulers::SPRING,
        ..base(Dialect::Java)
    },
    ConfigSyntax {
        locks: &[set(".set", &["'nx'", "\"nx\"", "nx:true"])],
        options: &[
            expiry(ValueSyntax::SECONDS, &[AfterWord("EX"), Named("EX"), Named("ex")]),
            expiry(ValueSyntax::MILLIS, &[AfterWord("PX"), Named("PX"), Named("px")]),
            DELETE,
            EXPIRE,
            EXPIRE_SECONDS,
            EXPIRE_MILLIS,
        ],
        ..base(Dialect::JavaScript)
    },
    ConfigSyntax {
        locks: &[set(".set", &["nx=true"])],
        options: &[
            expiry(ValueSyntax::SECONDS, &[Named("ex")]),
            expiry(ValueSyntax::MILLIS, &[Named("px")]),
            DELETE,
            EXPIRE,
            EXPIRE_SECONDS,
            EXPIRE_MILLIS,
        ],
        ..base(Dialect::Python)
    },
    ConfigSyntax {
        locks: &[
            LockSyntax { arguments: 3..=4, ..LockSyntax::new(".SetNX") },
            set(".Do", &["\"nx\""]),
        ],
        options: &[
            expiry(
                ValueSyntax::NANOS,
                &[
                    Positional { call: ".SetNX", index: 3, count: Some(4) },
                    Positional { call: ".SetNX", index: 2, count: Some(3) },
                ],
            ),
            expiry(ValueSyntax::SECONDS, &[AfterWord("EX")]),
            expiry(ValueSyntax::MILLIS, &[AfterWord("PX")]),
            DELETE,
            EXPIRE,
            renewal(
                ValueSyntax::NANOS,
                &[
                    Positional { call: ".Expire", index: 2, count: Some(3) },
                    Positional { call: ".Expire", index: 1, count: Some(2) },
                    Positional { call: ".PExpire", index: 2, count: Some(3) },
                    Positional { call: ".PExpire", index: 1, count: Some(2) },
                ],
            ),
        ],
        ..base(Dialect::Go)
    },
    ConfigSyntax {
        excerpt_markers: &["NX", "nx"],
        is_command: true,
        options: &[
            expiry(ValueSyntax::SECONDS, &[AfterWord("EX")]),
            expiry(ValueSyntax::MILLIS, &[AfterWord("PX")]),
        ],
        ..base(Dialect::Yaml)
    },
];

const DELETE: OptionSyntax = OptionSyntax {
    // A transaction that watches the key checks its owner.
    unless: &[".watch("],
    ..OptionSyntax::new(
        "the release",
        &RELEASE,
        ValueSyntax::Fixed("naive"),
        &[Call(".delete"), Call(".del"), Call(".Del"), Call(".unlink"), AfterWord("DEL")],
    )
    .reaching(Reach::SameKey)
};

const EXPIRE: OptionSyntax = OptionSyntax::new(
    "the renewal",
    &RENEW,
    ValueSyntax::RENEWAL,
    &[Call(".expire"), Call(".pexpire"), Call(".pExpire"), Call(".Expire"), Call(".PExpire")],
)
.reaching(Reach::SameKey);

const EXPIRE_SECONDS: OptionSyntax = renewal(
    ValueSyntax::SECONDS,
    &[
        Positional { call: ".expire", index: 1, count: None },
        Keyword { call: ".expire", name: "time" },
    ],
);

const EXPIRE_MILLIS: OptionSyntax = renewal(
    ValueSyntax::MILLIS,
    &[
        Positional { call: ".pexpire", index: 1, count: None },
        Positional { call: ".pExpire", index: 1, count: None },
        Keyword { call: ".pexpire", name: "time" },
    ],
);

const EXTERNAL: &[ExternalSetting] = &[
    ExternalSetting::unless(&LEASE, &[]),
    ExternalSetting::unless(&RELEASE, &[]),
    ExternalSetting::unless(&TRIES, &[]),
    // A Lua script renews the lock.
    ExternalSetting::when(&RENEW, &["expire',", "expire\",", "expire\\\","]),
];

const fn base(dialect: Dialect) -> ConfigSyntax {
    ConfigSyntax {
        external: EXTERNAL,
        shared_options: schedulers::UNREAD,
        ..ConfigSyntax::new(dialect)
    }
}

const fn set(call: &'static str, evidence: &'static [&'static str]) -> LockSyntax {
    LockSyntax { arguments: 3..=7, evidence, ..LockSyntax::new(call) }
}

const fn expiry(value: ValueSyntax, sites: &'static [Site]) -> OptionSyntax {
    OptionSyntax::new("the expiry", &LEASE, value, sites)
}

const fn renewal(value: ValueSyntax, sites: &'static [Site]) -> OptionSyntax {
    OptionSyntax::renewal_duration(value, Reach::SameKey, sites)
}
