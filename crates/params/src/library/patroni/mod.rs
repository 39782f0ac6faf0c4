//! Patroni, whose leader key in etcd says which PostgreSQL is the primary.
//!
//! It renews once in each loop, and demotes when etcd fails for `retry_timeout` (`ha.py`,
//! `_handle_dcs_error`). It sleeps for up to 1.8 s between two tries, and makes none with less than
//! 1 s left (`dcs/etcd.py`, `api_execute`). In real runs it also demotes after a freeze that began
//! in a renewal and outlasted that time. Before a replica takes the key, it waits up to 2 s for the
//! old primary's API (`ha.py`, `fetch_node_status`). Its rules are those of `config.py`,
//! `_validate_and_adjust_timeouts`.

use locksim_model::{ClientRules, Duration, ServiceKind, SessionClientRules, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Note, Program, Relation, Remedy, Rule, SymptomId,
    Topic, Unit, Usage, When,
};

const BEHAVIOUR: &str = "The primary renews after each loop_wait, and demotes if that fails \
    for retry_timeout, or up to 3 s less. \
    Patroni adjusts settings that break its rules, with a warning. If only \
    Patroni dies or freezes, its PostgreSQL takes writes beside the new primary. Set watchdog.mode \
    to required against that. The model leaves out failsafe_mode.";

pub static LIBRARY: Library = Library {
    id: LibraryId::Patroni,
    name: "Patroni",
    version: "4.1.5",
    source: "https://github.com/patroni/patroni",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Etcd,
    defaults: "workload=leader&lease=30&interval=10&deadline=10&again=on",
    client: ClientRules::Sessions(SessionClientRules {
        renewal_delay: Duration::from_millis(100),
        deadline_margin: Duration::from_millis(2_800),
        ignores_late_replies: true,
        takeover_delay: Duration::from_millis(2_200),
        suspends_leadership: true,
        ..SessionClientRules::STANDARD
    }),
    vigilance: Vigilance::Library,
    fields: &[
        Field::new("ttl", "lease", Unit::WholeSeconds),
        Field::new("loop_wait", "interval", Unit::WholeSeconds),
        Field::new("retry_timeout", "deadline", Unit::WholeSeconds),
    ],
    rules: &[
        Rule {
            key: "lease",
            relation: Relation::AtLeast,
            bound: |_| Duration::from_secs(20),
            bound_name: "",
            when: When::Always,
        },
        Rule {
            key: "interval",
            relation: Relation::AtLeast,
            bound: |_| Duration::from_secs(1),
            bound_name: "",
            when: When::Always,
        },
        Rule {
            key: "deadline",
            relation: Relation::AtLeast,
            bound: |_| Duration::from_secs(3),
            bound_name: "",
            when: When::Always,
        },
        Rule {
            key: "lease",
            relation: Relation::AtLeast,
            bound: |it| it.interval + it.deadline * 2,
            bound_name: "loop_wait + 2 × retry_timeout",
            when: When::Always,
        },
    ],
    adjusts: true,
    messages: &[
        Message { text: "Violated the rule", symptom: SymptomId::PrimaryDemoted },
        Message {
            text: "demoting self because DCS is not accessible and I was a leader",
            symptom: SymptomId::PrimaryDemoted,
        },
        Message { text: "Error communicating with DCS", symptom: SymptomId::PrimaryDemoted },
    ],
    remedies: &[Remedy {
        name: "Raise retry_timeout and ttl",
        problem: "lease=20&interval=2&deadline=4&scenario=custom&faults=refuse:service:1:8",
        change: "lease=30&deadline=14",
    }],
    notes: &[
        Note {
            topic: Topic::Change("storage"),
            text: "That is for data outside of this PostgreSQL. If there is none, choose “only work” \
                for what it guards: only Patroni’s watchdog protects the database itself.",
        },
        Note {
            topic: Topic::Change("lease"),
            text: "In a running cluster, set them with patronictl edit-config. The file \
                counts only when the cluster is created.",
        },
        Note {
            topic: Topic::OutageRemedy,
            text: "Turn on failsafe_mode. The primary then stays through an outage of any length, as \
                long as it reaches every member. If that is enough \
                for you, keep your settings. The next change also covers a member that is down.",
        },
        Note { topic: Topic::Outage, text: "The model leaves out failsafe_mode." },
        Note { topic: Topic::WaitField, text: "your limit, less the time to promote and reroute" },
        Note {
            topic: Topic::Wait,
            text: "This ends when a replica has the leader key. Its promotion and the rerouting of \
                clients come on top. Take their time off the wait that you enter.",
        },
        Note {
            topic: Topic::Risk,
            text: "If only PostgreSQL crashes, Patroni first tries to restart it, for \
                primary_start_timeout. That is 300 s by default. Lower it to fit your wait.",
        },
        Note {
            topic: Topic::Risk,
            text: "If only Patroni dies or freezes, its PostgreSQL takes writes beside the \
                new primary, until somebody stops it. Set watchdog.mode to required.",
        },
    ],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::Python,
    file: "patroni.yml",
    text: include_str!("patroni.yml"),
    usages: &[Usage {
        name: "watchdog",
        title: "A primary",
        link: "lease=20&interval=3&deadline=8",
    }],
});
