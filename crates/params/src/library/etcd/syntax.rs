//! How etcd’s Go client is configured in code.

use crate::library::syntax::Site::{Argument, Call, CallWithResultOf, Named};
use crate::library::syntax::{
    ConfigSyntax, Derivation, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Reach, Template,
    ValueSyntax,
};
use crate::schema::{LEASE, RECHECK, RECONNECT, RENEW, SILENCE_TIMEOUT, WORKLOAD};

/// Evidence of a context with a deadline.
const TIME_LIMITS: &[&str] =
    &[".withtimeout(", ".withtimeoutcause(", ".withdeadline(", ".withdeadlinecause("];

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &[".newmutex(", ".newlocker(", ".newelection("],
    locks: &[LockSyntax {
        option_prefix: Some("concurrency.With"),
        ..LockSyntax::new("concurrency.NewSession")
    }],
    blocking_calls: &[".lock(ctx", ".lock(context."],
    time_limits: TIME_LIMITS,
    single_attempts: &[".trylock("],
    timed_calls: &[".Lock"],
    excerpt_markers: &["concurrency.NewMutex", "concurrency.NewElection", "concurrency.WithTTL"],
    connections: &["clientv3.Config"],
    tuning: &[
        (
            &SILENCE_TIMEOUT,
            "In clientv3.Config, set DialKeepAliveTime to 10 s and DialKeepAliveTimeout to 1 s.",
        ),
        (
            &RECONNECT,
            "In DialOptions, pass grpc.WithConnectParams a backoff whose BaseDelay and MaxDelay are 0.2 s, and a MinConnectTimeout of 5 s. Without that, each attempt to connect would have only 0.2 s.",
        ),
    ],
    options: &[
        OptionSyntax::of_connection(
            "gRPC’s MaxDelay",
            &RECONNECT,
            ValueSyntax::NANOS,
            &[Named("MaxDelay"), Argument("WithBackoffMaxDelay")],
        )
        .requiring(&["connectparams", "withbackoff"])
        .derived(Derivation::UnlessAbove { other: "gRPC’s BaseDelay", max: 1.0 }),
        OptionSyntax::unmodeled("gRPC’s BaseDelay", ValueSyntax::NANOS, &[Named("BaseDelay")])
            .requiring(&["connectparams"]),
        OptionSyntax::of_connection(
            "gRPC’s keepalive",
            &SILENCE_TIMEOUT,
            ValueSyntax::Opaque("it replaces DialKeepAliveTime"),
            &[Call("WithKeepaliveParams")],
        ),
        OptionSyntax::of_connection(
            "DialKeepAliveTime",
            &SILENCE_TIMEOUT,
            ValueSyntax::NANOS,
            &[Named("DialKeepAliveTime")],
        )
        .zero_selects("none")
        .derived(Derivation::Sum {
            min: 10.0,
            other: "DialKeepAliveTimeout",
            default: 20.0,
        }),
        OptionSyntax::unmodeled(
            "DialKeepAliveTimeout",
            ValueSyntax::NANOS,
            &[Named("DialKeepAliveTimeout")],
        ),
        OptionSyntax::new(
            "WithTTL",
            &LEASE,
            ValueSyntax::SECONDS,
            &[Argument("concurrency.WithTTL")],
        ),
        OptionSyntax::new(
            "WithLease",
            &LEASE,
            ValueSyntax::Opaque("the session has the TTL of an existing lease"),
            &[Call("concurrency.WithLease")],
        ),
        OptionSyntax::new(
            "WithContext",
            &RENEW,
            ValueSyntax::Opaque("the renewals end at the deadline of the session’s context"),
            &[CallWithResultOf { call: "concurrency.WithContext", origins: TIME_LIMITS }],
        ),
        OptionSyntax::new(
            "NewMutex",
            &WORKLOAD,
            ValueSyntax::Fixed("update"),
            &[Call("concurrency.NewMutex"), Call("concurrency.NewLocker")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new(
            "NewElection",
            &WORKLOAD,
            ValueSyntax::Fixed("leader"),
            &[Call("concurrency.NewElection")],
        )
        .reaching(Reach::AllLocks),
        OptionSyntax::new("Proclaim", &RECHECK, ValueSyntax::Fixed("on"), &[Call(".Proclaim")])
            .reaching(Reach::SoleLock),
    ],
    external: &[
        ExternalSetting::unless(&LEASE, &["newsession("]),
        ExternalSetting::unless(&RECHECK, &["concurrency.newmutex(", "concurrency.newlocker("]),
    ],
    templates: &[Template::new(&LEASE, "concurrency.WithTTL({})")],
    ..ConfigSyntax::new(Dialect::Go)
};
