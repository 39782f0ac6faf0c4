//! How Patroni is configured in code.

use crate::library::syntax::Site::{
    Enabled, Entry, Mention, Named, NotPositive, Pair, PairExcept, TopLevel,
};
use crate::library::syntax::{
    ConfigSyntax, Dialect, OptionSyntax, Site, Template, Unmodeled, ValueSyntax,
};
use crate::schema::{DEADLINE, INTERVAL, LEASE, REQUEST_RETRIES, STANDBY, START_TIMEOUT};

/// The mappings that hold the dynamic configuration, in Patroni’s own file and in those of its
/// Kubernetes operators.
const PARENTS: &[&str] = &["dcs", "patroni", "dynamicConfiguration"];

/// Evidence of Patroni’s own file, as opposed to the dynamic configuration by itself.
const OWN_FILE: &[&str] = &["bootstrap:", "restapi:"];

const START_TIMEOUTS: &[Site] = &[
    Entry { name: "primary_start_timeout", parents: &[] },
    Entry { name: "master_start_timeout", parents: &[] },
];

/// Returns `option` for the top level of the dynamic configuration.
const fn at_top_level(option: OptionSyntax, sites: &'static [Site]) -> OptionSyntax {
    OptionSyntax { sites, unless: OWN_FILE, ..option }
}

const TTL: OptionSyntax = OptionSyntax::new(
    "ttl",
    &LEASE,
    ValueSyntax::SECONDS,
    &[Entry { name: "ttl", parents: PARENTS }],
)
.zero_means("20");

const LOOP_WAIT: OptionSyntax = OptionSyntax::new(
    "loop_wait",
    &INTERVAL,
    ValueSyntax::SECONDS,
    &[Entry { name: "loop_wait", parents: &[] }],
)
.zero_means("1");

const RETRY_TIMEOUT: OptionSyntax = OptionSyntax::new(
    "retry_timeout",
    &DEADLINE,
    ValueSyntax::SECONDS,
    &[Entry { name: "retry_timeout", parents: PARENTS }],
)
.zero_means("3");

const PRIMARY_START_TIMEOUT: OptionSyntax = OptionSyntax::new(
    "primary_start_timeout",
    &START_TIMEOUT,
    ValueSyntax::SECONDS,
    START_TIMEOUTS,
);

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
        TTL,
        LOOP_WAIT,
        RETRY_TIMEOUT,
        PRIMARY_START_TIMEOUT,
        at_top_level(TTL, &[TopLevel("ttl")]),
        at_top_level(LOOP_WAIT, &[TopLevel("loop_wait")]),
        at_top_level(RETRY_TIMEOUT, &[TopLevel("retry_timeout")]),
        at_top_level(
            PRIMARY_START_TIMEOUT,
            &[TopLevel("primary_start_timeout"), TopLevel("master_start_timeout")],
        ),
        OptionSyntax::adding(
            "a timeout at the top level",
            Unmodeled::IgnoredSetting,
            &[
                TopLevel("ttl"),
                TopLevel("loop_wait"),
                TopLevel("retry_timeout"),
                TopLevel("primary_start_timeout"),
            ],
        )
        .requiring(OWN_FILE),
        OptionSyntax::new("pause", &STANDBY, ValueSyntax::Fixed("off"), &[Enabled("pause")]),
        OptionSyntax {
            yields_to: &["pause"],
            ..OptionSyntax::new(
                "nofailover",
                &STANDBY,
                ValueSyntax::Opaque(
                    "this member may not be promoted, and the others have files of their own",
                ),
                &[Enabled("nofailover"), NotPositive("failover_priority")],
            )
        },
        OptionSyntax::adding("etcd", Unmodeled::EtcdV2, &[TopLevel("etcd")]),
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
