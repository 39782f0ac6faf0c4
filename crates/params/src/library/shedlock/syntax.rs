//! How ShedLock is configured in code.

use crate::library::syntax::Site::{Call, Keyword, Named, Positional};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockScope, LockSyntax, OptionSyntax, Place, Reach,
    Template, ValueSyntax,
};
use crate::schema::{DB_TIME, EVERY, HOLD, LEASE, RENEW, SCHEDULE};

/// Evidence of the annotation from before version 4, whose plain attributes are numbers.
const OLD_ANNOTATION: &[&str] = &["forstring="];

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    locks: &[
        LockSyntax { scope: LockScope::Annotations, ..LockSyntax::new("SchedulerLock") },
        LockSyntax { arguments: 4..=4, ..LockSyntax::new("LockConfiguration") },
    ],
    excerpt_markers: &["lockAtMostFor", "lockAtLeastFor", "defaultLockAtMostFor"],
    options: &[
        OptionSyntax::new(
            "lockAtMostFor",
            &LEASE,
            ValueSyntax::MILLIS,
            &[
                Named("lockAtMostFor"),
                Positional { call: "LockConfiguration", index: 2, count: Some(4) },
            ],
        ),
        OptionSyntax::new(
            "lockAtMostForString",
            &LEASE,
            ValueSyntax::MILLIS,
            &[Named("lockAtMostForString")],
        ),
        OptionSyntax::new(
            "defaultLockAtMostFor",
            &LEASE,
            ValueSyntax::MILLIS,
            &[Named("defaultLockAtMostFor")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "lockAtLeastFor",
            &HOLD,
            ValueSyntax::MILLIS,
            &[
                Named("lockAtLeastFor"),
                Positional { call: "LockConfiguration", index: 3, count: Some(4) },
            ],
        ),
        OptionSyntax::new(
            "lockAtLeastForString",
            &HOLD,
            ValueSyntax::MILLIS,
            &[Named("lockAtLeastForString")],
        ),
        OptionSyntax::new(
            "defaultLockAtLeastFor",
            &HOLD,
            ValueSyntax::MILLIS,
            &[Named("defaultLockAtLeastFor")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "cron",
            &EVERY,
            ValueSyntax::Cron,
            &[Keyword { call: "Scheduled", name: "cron" }],
        )
        .implying(&SCHEDULE, "cron"),
        OptionSyntax::new(
            "fixedRate",
            &EVERY,
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "fixedRate" }],
        )
        .implying(&SCHEDULE, "fixed-rate"),
        OptionSyntax::new(
            "fixedRateString",
            &EVERY,
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "fixedRateString" }],
        )
        .implying(&SCHEDULE, "fixed-rate"),
        OptionSyntax::new(
            "fixedDelay",
            &EVERY,
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "fixedDelay" }],
        )
        .implying(&SCHEDULE, "fixed-delay"),
        OptionSyntax::new(
            "fixedDelayString",
            &EVERY,
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "fixedDelayString" }],
        )
        .implying(&SCHEDULE, "fixed-delay"),
        OptionSyntax::unmodeled(
            "initialDelay",
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "initialDelay" }],
        ),
        OptionSyntax::unmodeled(
            "initialDelayString",
            ValueSyntax::SpringDuration,
            &[Keyword { call: "Scheduled", name: "initialDelayString" }],
        ),
        OptionSyntax::new(
            "usingDbTime",
            &DB_TIME,
            ValueSyntax::Fixed("on"),
            &[Call(".usingDbTime")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "KeepAliveLockProvider",
            &RENEW,
            ValueSyntax::Fixed("on"),
            &[Call("KeepAliveLockProvider")],
        )
        .reaching(Reach::AllLocks),
    ],
    external: &[
        ExternalSetting::unless(&LEASE, &[]),
        ExternalSetting::unless(&EVERY, &[]),
        ExternalSetting::unless(&SCHEDULE, &[]),
        ExternalSetting::unless(&DB_TIME, &["jdbctemplatelockprovider("]),
    ],
    templates: &[
        Template {
            unless: OLD_ANNOTATION,
            ..Template::new(&LEASE, "lockAtMostFor = \"{}\"", Place::LastArgument)
        },
        Template {
            unless: OLD_ANNOTATION,
            ..Template::new(&HOLD, "lockAtLeastFor = \"{}\"", Place::LastArgument)
        },
        Template::new(&DB_TIME, ".usingDbTime()", Place::Elsewhere),
    ],
    ..ConfigSyntax::new(Dialect::Java)
};
