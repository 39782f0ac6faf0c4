//! The leader election of client-go, which controller-runtime uses too.
//!
//! It defines the protocol, so `sim/service/kubernetes.rs` has its timing. Its rules are those of
//! `NewLeaderElector`.

use locksim_model::{ClientRules, ServiceKind, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Note, Program, Relation, Remedy, Rule, SymptomId,
    Topic, Unit, Usage, When,
};

const BEHAVIOUR: &str = "controller-runtime has the same settings. The leader renews after \
    each RetryPeriod, and stops if that fails for RenewDeadline. With ReleaseOnCancel it first \
    tries to release, and leads on meanwhile.";

pub static LIBRARY: Library = Library {
    id: LibraryId::ClientGo,
    name: "client-go",
    version: "0.37.2",
    source: "https://github.com/kubernetes/client-go/tree/master/tools/leaderelection",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Kubernetes,
    defaults: "workload=leader&lease=15&interval=2&deadline=10&release=naive",
    client: ClientRules::Standard,
    vigilance: Vigilance::Library,
    fields: &[
        Field::new("LeaseDuration", "lease", Unit::GoSeconds),
        Field::new("RenewDeadline", "deadline", Unit::GoSeconds),
        Field::new("RetryPeriod", "interval", Unit::GoSeconds),
        Field::new(
            "ReleaseOnCancel",
            "shutdown",
            Unit::Choice(&[("auto", "false"), ("release", "true")]),
        ),
    ],
    rules: &[
        Rule {
            key: "deadline",
            relation: Relation::Below,
            bound: |it| it.lease,
            bound_name: "LeaseDuration",
            when: When::Always,
        },
        Rule {
            key: "deadline",
            relation: Relation::Above,
            bound: |it| it.interval * 6 / 5,
            bound_name: "1.2 times RetryPeriod",
            when: When::Always,
        },
    ],
    adjusts: false,
    messages: &[
        Message { text: "Failed to renew lease", symptom: SymptomId::LeaderElectionLost },
        Message { text: "Error retrieving lease lock", symptom: SymptomId::LeaderElectionLost },
    ],
    remedies: &[
        Remedy {
            name: "Raise RenewDeadline and LeaseDuration",
            problem: "lease=8&interval=1&deadline=5&scenario=custom&faults=refuse:service:1.5:6",
            change: "lease=18&deadline=15",
        },
        Remedy {
            name: "Set ReleaseOnCancel",
            problem: "lease=8&interval=1&deadline=5&scenario=custom&faults=stop:A:1.5",
            change: "shutdown=release",
        },
    ],
    notes: &[
        Note {
            topic: Topic::Change("storage"),
            text: "An Update of a Kubernetes object does that already, by its resourceVersion. If you \
                write nothing else, say that your storage checks a version.",
        },
        Note {
            topic: Topic::Change("lease"),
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

pub static PROGRAM: Option<Program> = Some(Program {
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
});
