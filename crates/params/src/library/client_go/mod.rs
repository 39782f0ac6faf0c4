//! The leader election of client-go, which controller-runtime uses too.
//!
//! It defines the protocol, so `crates/model/src/service/kubernetes.rs` has its timing. Its rules are those of
//! `NewLeaderElector`.

use locksim_model::{ClientRules, Duration, ReleaseMode, ServiceKind, Vigilance, WorkloadKind};

use super::settings::{LibrarySettings, Relation, Rule, SettingsMapping};
use super::{
    Field, Language, Library, LibraryId, Message, Note, Program, Remedy, SymptomId, Topic, Unit,
    Usage,
};
use crate::schema::{DEADLINE, INTERVAL, LEASE, SHUTDOWN, STORAGE};
use crate::{Params, Shutdown};

/// The fields of `LeaderElectionConfig`, with the defaults of the core Kubernetes components.
/// `None` stands for `auto` in a URL.
struct Settings {
    lease_duration: Duration,
    renew_deadline: Option<Duration>,
    retry_period: Option<Duration>,
    release_on_cancel: bool,
}

impl LibrarySettings for Settings {
    const DEFAULT: Settings = Settings {
        lease_duration: Duration::from_secs(15),
        renew_deadline: Some(Duration::from_secs(10)),
        retry_period: Some(Duration::from_secs(2)),
        release_on_cancel: false,
    };

    fn from_params(params: &Params) -> Settings {
        Settings {
            lease_duration: params.lease,
            renew_deadline: params.deadline,
            retry_period: params.interval,
            release_on_cancel: params.shutdown == Shutdown::Release,
        }
    }

    fn apply(&self, params: &mut Params) {
        params.lease = self.lease_duration;
        params.deadline = self.renew_deadline;
        params.interval = self.retry_period;
        params.shutdown = if self.release_on_cancel { Shutdown::Release } else { Shutdown::Auto };
    }

    fn apply_usage_defaults(params: &mut Params) {
        params.workload = WorkloadKind::Leader;
        params.release = ReleaseMode::Naive;
    }

    fn rules(&self) -> Vec<Rule> {
        let jittered_period = self.retry_period.unwrap_or_default() * 6 / 5;
        vec![
            Rule::new(&DEADLINE, self.renew_deadline, Relation::Below, self.lease_duration)
                .named("LeaseDuration"),
            Rule::new(&DEADLINE, self.renew_deadline, Relation::Above, jittered_period)
                .named("1.2 times RetryPeriod"),
        ]
    }
}

const BEHAVIOUR: &str = "controller-runtime has the same settings. The leader renews after \
    each RetryPeriod, and stops if that fails for RenewDeadline. With ReleaseOnCancel it first \
    tries to release, and leads on meanwhile.";

pub static LIBRARY: Library = Library {
    id: LibraryId::ClientGo,
    name: "client-go",
    aliases: &["controller-runtime", "kubebuilder", "operator"],
    version: "0.37.2",
    source: "https://github.com/kubernetes/client-go/tree/master/tools/leaderelection",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Kubernetes,
    settings: SettingsMapping::of::<Settings>(),
    client: ClientRules::Standard,
    vigilance: Vigilance::Library,
    fields: &[
        Field::new("LeaseDuration", &LEASE, Unit::GoSeconds),
        Field::new("RenewDeadline", &DEADLINE, Unit::GoSeconds),
        Field::new("RetryPeriod", &INTERVAL, Unit::GoSeconds),
        Field::new(
            "ReleaseOnCancel",
            &SHUTDOWN,
            Unit::Choice(&[("auto", "false"), ("release", "true")]),
        ),
    ],
    adjusts: false,
    manages_storage: false,
    messages: &[
        Message { text: "Failed to renew lease", symptom: SymptomId::LeaderElectionLost },
        Message { text: "Error retrieving lease lock", symptom: SymptomId::LeaderElectionLost },
    ],
    remedies: &[
        Remedy {
            name: "Raise RenewDeadline and LeaseDuration",
            problem: "lease=8&interval=1&deadline=5&scenario=custom&faults=refuse:service:1.5:6",
            change: &[(&LEASE, "18"), (&DEADLINE, "15")],
        },
        Remedy {
            name: "Set ReleaseOnCancel",
            problem: "lease=8&interval=1&deadline=5&scenario=custom&faults=stop:A:1.5",
            change: &[(&SHUTDOWN, "release")],
        },
    ],
    outage_remedy: None,
    notes: &[
        Note {
            topic: Topic::Change(&STORAGE),
            text: "An Update of a Kubernetes object does that already, by its resourceVersion. If you \
                write nothing else, say that your storage checks a version.",
        },
        Note {
            topic: Topic::Change(&LEASE),
            text: "In controller-runtime, these are options of the manager, with the same \
                names. Give all replicas the same values.",
        },
        Note {
            topic: Topic::Outage,
            text: "A request that hangs uses up half of RenewDeadline. So the deadline has \
                to be twice the outage. With ReleaseOnCancel, the lease needs half a deadline more.",
        },
    ],
};

pub static PROGRAM: Program = Program {
    language: Language::Go,
    file: "main.go",
    text: include_str!("main.go"),
    usages: &[
        Usage { name: "leader", title: "A leader", link: "lease=8&interval=1&deadline=5" },
        Usage {
            name: "leader",
            title: "A leader with ReleaseOnCancel",
            link: "lease=8&interval=1&deadline=5&shutdown=release",
        },
    ],
};
