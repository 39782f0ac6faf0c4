//! How Redisson is configured in code.

use crate::library::syntax::Site::{Argument, EmptyCall, Named, Positional};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Place, Reach, Template,
    ValueSyntax,
};
use crate::params::Params;
use crate::schema::{LEASE, MAX_WAIT, RENEW};

/// The types and methods that yield an `RLock`. The JDK’s locks have methods of the same names.
const RECEIVERS: &[&str] = &["RLock", "getLock", "getFairLock", "getFencedLock"];

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    excluded_by: &["hazelcast"],
    locks: &[
        LockSyntax { arguments: 0..=2, receivers: RECEIVERS, ..LockSyntax::new(".lock") },
        LockSyntax {
            arguments: 0..=2,
            receivers: RECEIVERS,
            ..LockSyntax::new(".lockInterruptibly")
        },
        LockSyntax { arguments: 0..=3, receivers: RECEIVERS, ..LockSyntax::new(".tryLock") },
        // The JDK has no overloads with a lease time.
        LockSyntax { arguments: 2..=2, evidence: &["timeunit."], ..LockSyntax::new(".lock") },
        LockSyntax { arguments: 3..=3, evidence: &["timeunit."], ..LockSyntax::new(".tryLock") },
    ],
    clients: &["Redisson.create"],
    excerpt_markers: &["setLockWatchdogTimeout", "lockWatchdogTimeout"],
    options: &[
        OptionSyntax::READ_LOCK,
        OptionSyntax::new(
            "leaseTime",
            &LEASE,
            ValueSyntax::DurationWithTimeUnit,
            &[
                Positional { call: ".lock", index: 0, count: Some(2) },
                Positional { call: ".lockInterruptibly", index: 0, count: Some(2) },
                Positional { call: ".tryLock", index: 1, count: Some(3) },
            ],
        )
        .implying(&RENEW, "off")
        .unset_means(&RENEW, "on"),
        OptionSyntax::new(
            "lockWatchdogTimeout",
            &LEASE,
            ValueSyntax::MILLIS,
            &[Argument("setLockWatchdogTimeout"), Named("lockWatchdogTimeout")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "waitTime",
            &MAX_WAIT,
            ValueSyntax::DurationWithTimeUnit,
            &[
                Positional { call: ".tryLock", index: 0, count: Some(2) },
                Positional { call: ".tryLock", index: 0, count: Some(3) },
            ],
        ),
        OptionSyntax::new(
            "tryLock()",
            &MAX_WAIT,
            ValueSyntax::Fixed("0"),
            &[EmptyCall(".tryLock")],
        ),
    ],
    external: &[ExternalSetting::unless(&LEASE, &[])],
    templates: &[
        Template::new(&LEASE, "config.setLockWatchdogTimeout({});", Place::Elsewhere)
            .when(Params::renews),
        Template::new(&LEASE, ".lock({}, TimeUnit.MILLISECONDS)", Place::Elsewhere)
            .when(|it| it.max_wait.is_none()),
        Template::new(&RENEW, ".lock()", Place::Elsewhere).when(|it| it.max_wait.is_none()),
    ],
    ..ConfigSyntax::new(Dialect::Java)
};
