//! How Redisson is configured in code.

use std::ops::RangeInclusive;

use crate::library::schedulers;
use crate::library::syntax::Site::{Annotation, Argument, Call, EmptyCall, Named, Positional};
use crate::library::syntax::{
    ConfigSyntax, Derivation, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Reach, Template,
    Unmodeled, ValueSyntax,
};
use crate::params::Params;
use crate::schema::{
    LEASE, MAX_WAIT, RENEW, RENEW_RETRY, REQUEST_TIMEOUT, SILENCE_TIMEOUT, UNLOCK,
};

/// The types and methods that yield an `RLock`. The JDK’s locks have methods of the same names.
const RECEIVERS: &[&str] = &["RLock", "getLock", "getFairLock", "getFencedLock", "getSpinLock"];

const fn method(call: &'static str, arguments: RangeInclusive<usize>) -> LockSyntax {
    let foreign = &["hazelcast", "getcpsubsystem", "imap<"];
    LockSyntax { arguments, receivers: RECEIVERS, foreign, ..LockSyntax::new(call) }
}

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &["redisson"],
    locks: &[
        method(".lock", 0..=2),
        method(".lockInterruptibly", 0..=2),
        method(".tryLock", 0..=3),
        // The JDK has no overloads with a lease time.
        LockSyntax { receivers: &[], evidence: &["timeunit."], ..method(".lock", 2..=2) },
        LockSyntax { receivers: &[], evidence: &["timeunit."], ..method(".tryLock", 3..=3) },
    ],
    shared_options: schedulers::SPRING,
    clients: &["Redisson.create"],
    excerpt_markers: &["setLockWatchdogTimeout", "lockWatchdogTimeout"],
    connections: &["Redisson.create"],
    tuning: &[(
        &SILENCE_TIMEOUT,
        "Call setPingConnectionInterval(1000) on useSingleServer(), or on its equivalent for your deployment.",
    )],
    options: &[
        OptionSyntax::of_connection(
            "the client’s retries",
            &RENEW_RETRY,
            ValueSyntax::Opaque("these retries decide when the watchdog renews again"),
            &[Call(".setRetryAttempts"), Call(".setRetryDelay"), Call(".setRetryInterval")],
        ),
        OptionSyntax::of_connection(
            "setTimeout()",
            &REQUEST_TIMEOUT,
            ValueSyntax::MILLIS,
            &[Argument(".setTimeout")],
        )
        .requiring(&["server()", "servers()"]),
        OptionSyntax::of_connection(
            "pingConnectionInterval",
            &SILENCE_TIMEOUT,
            ValueSyntax::MILLIS,
            &[Argument("setPingConnectionInterval"), Named("pingConnectionInterval")],
        )
        .zero_selects("none")
        .derived(Derivation::Scaled { factor: 2.0, min: 0.0 }),
        OptionSyntax::adding("readLock()", Unmodeled::ReadLock, &[Call(".readLock")])
            .reaching(Reach::Factory),
        OptionSyntax::adding("getFairLock()", Unmodeled::Succession, &[Call(".getFairLock")])
            .reaching(Reach::Factory),
        OptionSyntax::adding("getSpinLock()", Unmodeled::Succession, &[Call(".getSpinLock")])
            .reaching(Reach::Factory),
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
        OptionSyntax {
            if_below: Some((0.1, Unmodeled::ShortWatchdog)),
            ..OptionSyntax::new(
                "lockWatchdogTimeout",
                &LEASE,
                ValueSyntax::MILLIS,
                &[Argument("setLockWatchdogTimeout"), Named("lockWatchdogTimeout")],
            )
            .reaching(Reach::AllLocks)
        },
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
        // Spring commits after the method returns, unless a callback defers the release or the
        // method opts out of the transaction.
        OptionSyntax {
            unless: &["aftercompletion(", "aftercommit(", "not_supported", "propagation.never"],
            ..OptionSyntax::new(
                "@Transactional",
                &UNLOCK,
                ValueSyntax::Fixed("early"),
                &[Annotation {
                    name: "Transactional",
                    around: ".unlock",
                    without: "readonly=true",
                }],
            )
            .reaching(Reach::Method)
        },
    ],
    external: &[ExternalSetting::unless(&LEASE, &[]).usually_default()],
    templates: &[
        Template::new(&LEASE, "config.setLockWatchdogTimeout({});").when(Params::renews),
        Template::new(&LEASE, ".lock({}, TimeUnit.MILLISECONDS)")
            .when(|lock| lock.max_wait.is_none() && !lock.workload.is_scheduled()),
    ],
    ..ConfigSyntax::new(Dialect::Java)
};
