//! How Patroni is configured in code.

use crate::library::syntax::Site::{Entry, Mention, Named, Pair, PairExcept};
use crate::library::syntax::{
    ConfigSyntax, Dialect, OptionSyntax, Template, Unmodeled, ValueSyntax,
};
use crate::schema::{DEADLINE, INTERVAL, LEASE, REQUEST_RETRIES};

/// The mappings that hold the dynamic configuration, in Patroni’s own file and in those of its
/// Kubernetes operators.
const PARENTS: &[&str] = &["dcs", "patroni", "dynamicConfiguration"];

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &["patroni", "loop_wait", "dcs:", "maximum_lag_on_failover"],
    excerpt_markers: &["loop_wait", "retry_timeout", "maximum_lag_on_failover", "dcs"],
    options: &[
        // With several addresses, Patroni still divides its timeout among them.
        OptionSyntax {
            unless: &["hosts:"],
            ..OptionSyntax::new(
                "use_proxies",
                &REQUEST_RETRIES,
                ValueSyntax::Switch(["auto", "unlimited"]),
                &[Named("use_proxies")],
            )
        },
        OptionSyntax::new(
            "ttl",
            &LEASE,
            ValueSyntax::SECONDS,
            &[Entry { name: "ttl", parents: PARENTS }],
        )
        .zero_means("20"),
        OptionSyntax::new("loop_wait", &INTERVAL, ValueSyntax::SECONDS, &[Named("loop_wait")])
            .zero_means("1"),
        OptionSyntax::new(
            "retry_timeout",
            &DEADLINE,
            ValueSyntax::SECONDS,
            &[Entry { name: "retry_timeout", parents: PARENTS }],
        )
        .zero_means("3"),
        OptionSyntax {
            value: ValueSyntax::Switch(["off", "on"]),
            ..OptionSyntax::adding("failsafe_mode", Unmodeled::Failsafe, &[Named("failsafe_mode")])
        },
        OptionSyntax::adding(
            "zookeeper",
            Unmodeled::SessionStore,
            &[Mention("zookeeper"), Mention("exhibitor")],
        ),
        OptionSyntax::adding(
            "the DCS",
            Unmodeled::OtherDcs,
            &[Named("kubernetes"), Named("consul"), Named("raft")],
        ),
        OptionSyntax::adding(
            "watchdog",
            Unmodeled::Watchdog,
            &[Pair { name: "mode", value: "required" }],
        ),
        OptionSyntax::adding(
            "safety_margin",
            Unmodeled::WatchdogMargin,
            &[PairExcept { name: "safety_margin", except: "5" }],
        ),
    ],
    templates: &[
        Template::new(&LEASE, "ttl: {}"),
        Template::new(&INTERVAL, "loop_wait: {}"),
        Template::new(&DEADLINE, "retry_timeout: {}"),
    ],
    ..ConfigSyntax::new(Dialect::Yaml)
};
