//! How client-go is configured in code.

use crate::library::syntax::Site::{Call, Keyword, Mention, Named, Positional};
use crate::library::syntax::{
    ConfigSyntax, Derivation, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Template,
    Unmodeled, ValueSyntax,
};
use crate::schema::{
    DEADLINE, INTERVAL, LEASE, MANAGER, REQUEST_TIMEOUT, SHUTDOWN, SILENCE_TIMEOUT,
};

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    package: &["leaderelect", "leader-elect", "renewdeadline"],
    yaml_markers: &[
        "--leader-elect",
        "leaderElection:",
        "leaderElect:",
        "leaseDuration:",
        "renewDeadline:",
    ],
    switches: &[
        "LeaderElection",
        "leaderElection",
        "leaderElect",
        "--leader-elect",
        "--leader-election",
    ],
    locks: &[
        LockSyntax {
            evidence: &["leaderelection.", "leaseduration:", "renewdeadline:"],
            ..LockSyntax::new("LeaderElectionConfig")
        },
        LockSyntax { needs_switch: true, ..LockSyntax::new("ctrl.Options") },
        LockSyntax { needs_switch: true, ..LockSyntax::new("manager.Options") },
    ],
    excerpt_markers: &[
        "RenewDeadline",
        "renewDeadline",
        "LeaseDuration",
        "leaderElect",
        "LeaderElectionID",
        "LeaderElectionReleaseOnCancel",
        "--leader-elect",
        "--leader-elect-lease-duration",
        "--leader-elect-renew-deadline",
        "--leader-election",
        "--leader-election-lease-duration",
        "--leader-election-renew-deadline",
    ],
    connections: &["NewFromKubeconfig", "ctrl.Options", "manager.Options"],
    tuning: &[
        (
            &REQUEST_TIMEOUT,
            "Create the lock with resourcelock.NewFromKubeconfig, and pass it RenewDeadline.",
        ),
        (
            &SILENCE_TIMEOUT,
            "In the lock’s rest.Config, set TLSClientConfig.NextProtos to \"http/1.1\", so that a request that times out closes its connection.",
        ),
    ],
    options: &[
        OptionSyntax {
            if_same_as: Some((&DEADLINE, "half")),
            ..OptionSyntax::of_connection(
                "NewFromKubeconfig",
                &REQUEST_TIMEOUT,
                ValueSyntax::NANOS,
                &[Positional { call: "NewFromKubeconfig", index: 5, count: None }],
            )
            .derived(Derivation::Scaled { factor: 0.5, min: 1.0 })
        },
        // A manager and `NewFromKubeconfig` replace this timeout.
        OptionSyntax {
            unless: &["newfromkubeconfig(", "ctrl.options{", "manager.options{"],
            ..OptionSyntax::of_connection(
                "rest.Config’s Timeout",
                &REQUEST_TIMEOUT,
                ValueSyntax::NANOS,
                &[Keyword { call: "rest.Config", name: "Timeout" }],
            )
            .zero_selects("none")
        },
        OptionSyntax::of_connection(
            "LeaderElectionResourceLockInterface",
            &REQUEST_TIMEOUT,
            ValueSyntax::Opaque("the manager does not give this lock its timeout"),
            &[Named("LeaderElectionResourceLockInterface")],
        ),
        // A server’s `tls.Config` has a field of the same name.
        OptionSyntax {
            unless: &["\"h2\""],
            ..OptionSyntax::of_connection(
                "rest.Config’s NextProtos",
                &SILENCE_TIMEOUT,
                ValueSyntax::Fixed("0"),
                &[
                    Keyword { call: "rest.TLSClientConfig", name: "NextProtos" },
                    Mention("TLSClientConfig.NextProtos"),
                ],
            )
            .requiring(&["\"http/1.1\""])
        },
        OptionSyntax {
            value: ValueSyntax::Switch(["off", "on"]),
            ..OptionSyntax::adding("Coordinated", Unmodeled::Succession, &[Named("Coordinated")])
        },
        OptionSyntax::new(
            "LeaseDuration",
            &LEASE,
            ValueSyntax::NANOS,
            &[
                Named("LeaseDuration"),
                Named("leaseDuration"),
                Named("--leader-elect-lease-duration"),
                Named("--leader-election-lease-duration"),
            ],
        ),
        OptionSyntax::new(
            "RenewDeadline",
            &DEADLINE,
            ValueSyntax::NANOS,
            &[
                Named("RenewDeadline"),
                Named("renewDeadline"),
                Named("--leader-elect-renew-deadline"),
                Named("--leader-election-renew-deadline"),
            ],
        ),
        OptionSyntax::new(
            "RetryPeriod",
            &INTERVAL,
            ValueSyntax::NANOS,
            &[
                Named("RetryPeriod"),
                Named("retryPeriod"),
                Named("--leader-elect-retry-period"),
                Named("--leader-election-retry-period"),
            ],
        ),
        OptionSyntax::new(
            "ReleaseOnCancel",
            &SHUTDOWN,
            ValueSyntax::Switch(["auto", "release"]),
            &[Named("ReleaseOnCancel")],
        ),
        OptionSyntax::new(
            "LeaderElectionReleaseOnCancel",
            &SHUTDOWN,
            ValueSyntax::Switch(["auto", "release"]),
            &[Named("LeaderElectionReleaseOnCancel")],
        )
        .implying(&MANAGER, "on"),
        OptionSyntax::new(
            "Options",
            &MANAGER,
            ValueSyntax::Fixed("on"),
            &[Call("ctrl.Options"), Call("manager.Options")],
        ),
        OptionSyntax::new(
            "LeaderElection",
            &MANAGER,
            ValueSyntax::Fixed("on"),
            &[Named("LeaderElection")],
        ),
    ],
    external: &[
        ExternalSetting::unless(&LEASE, HAS_DEFAULTS),
        ExternalSetting::unless(&DEADLINE, HAS_DEFAULTS),
        ExternalSetting::unless(&INTERVAL, HAS_DEFAULTS),
        // A flag turns the election on, but the program has its own defaults.
        ExternalSetting::when(&LEASE, FLAG).usually_default(),
        ExternalSetting::when(&DEADLINE, FLAG).usually_default(),
        ExternalSetting::when(&INTERVAL, FLAG).usually_default(),
        // Each operator has its own names for these flags and environment variables.
        ExternalSetting::when(&LEASE, &["lease-duration", "lease_duration", "--lease="]),
        ExternalSetting::when(&DEADLINE, &["renew-deadline", "renew_deadline", "--renew="]),
        ExternalSetting::when(&INTERVAL, &["retry-period", "retry_period"]),
    ],
    templates: &[
        Template::new(&LEASE, "LeaseDuration: ptr.To({})").when(|params| params.manager),
        Template::new(&DEADLINE, "RenewDeadline: ptr.To({})").when(|params| params.manager),
        Template::new(&INTERVAL, "RetryPeriod: ptr.To({})").when(|params| params.manager),
        Template::new(&LEASE, "LeaseDuration: {}"),
        Template::new(&DEADLINE, "RenewDeadline: {}"),
        Template::new(&INTERVAL, "RetryPeriod: {}"),
    ],
    ..ConfigSyntax::new(Dialect::Go)
};

/// Evidence of a manager or a Kubernetes component. `LeaderElectionConfig` itself has no defaults.
const HAS_DEFAULTS: &[&str] = &[
    "ctrl.options{",
    "manager.options{",
    "leaderelection:",
    "leaderelectionid",
    "leaderelectionreleaseoncancel",
    "--leader-elect",
    "leaderelect:",
];

const FLAG: &[&str] = &["--leader-elect"];
