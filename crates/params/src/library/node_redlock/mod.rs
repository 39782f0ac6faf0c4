//! The package `redlock` for Node.js.
//!
//! `using` extends a lock `automaticExtensionThreshold` before its end. It counts the lock from its
//! first try (`src/index.ts`), so the program makes each try a call of its own.

use locksim_model::{ClientRules, Duration, KeyClientRules, ServiceKind, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Program, Relation, Remedy, Rule, SymptomId, Unit,
    Usage, When,
};

const BEHAVIOUR: &str = "A waiter throws after retryCount retries, by default after about 2 s. \
    acquire() does not renew the lock. using() does, but only 0.5 s before its end. It counts the \
    duration from its first try, and so aborts after a long wait. Our code and the model retry \
    outside of using().";

pub static LIBRARY: Library = Library {
    id: LibraryId::NodeRedlock,
    name: "node-redlock",
    version: "5.0.0-beta.2",
    source: "https://github.com/mike-marcacci/node-redlock",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Redlock,
    defaults: "nodes=1&retry=200&tries=11",
    client: ClientRules::Keys(KeyClientRules {
        renewal_threshold: Some(Duration::from_millis(500)),
        renewal_delay: Duration::from_millis(50),
        retry_jitter: Some(Duration::from_millis(100)),
        request_timeout: Some(Duration::from_millis(500)),
        ..KeyClientRules::STANDARD
    }),
    vigilance: Vigilance::Clock,
    fields: &[
        Field::new("duration", "lease", Unit::Millis),
        Field::new("retryCount", "tries", Unit::Retries),
        Field::new("retryDelay", "retry", Unit::Millis),
        Field::new("Method", "renew", Unit::Choice(&[("auto", "acquire()"), ("on", "using()")]))
            .only(When::NotLeading),
        Field::new(
            "Redis servers",
            "nodes",
            Unit::Choice(&[("1", "1"), ("3", "3"), ("5", "5"), ("7", "7")]),
        ),
    ],
    rules: &[Rule {
        key: "lease",
        relation: Relation::AtLeast,
        bound: |_| Duration::from_millis(600),
        bound_name: "",
        when: When::Renewing,
    }],
    adjusts: false,
    messages: &[
        Message {
            text: "The operation was unable to achieve a quorum during its retry window",
            symptom: SymptomId::WaiterGivesUp,
        },
        Message {
            text: "Cannot extend an already-expired lock",
            symptom: SymptomId::RenewalFailed,
        },
    ],
    remedies: &[
        Remedy {
            name: "Use using()",
            problem: "lease=3&work=4&tries=100&scenario=normal",
            change: "renew=on",
        },
        Remedy {
            name: "Raise retryCount",
            problem: "lease=5&work=3&scenario=normal",
            change: "tries=31",
        },
    ],
    notes: &[],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::JavaScript,
    file: "main.mjs",
    text: include_str!("main.mjs"),
    usages: &[
        Usage { name: "update", title: "acquire() on one server", link: "lease=5&tries=200" },
        Usage {
            name: "update",
            title: "acquire() on five servers",
            link: "lease=5&tries=200&nodes=5",
        },
        Usage {
            name: "renewing",
            title: "using() on one server",
            link: "lease=6&tries=200&renew=on",
        },
        Usage {
            name: "renewing",
            title: "using() on five servers",
            link: "lease=6&tries=200&renew=on&nodes=5",
        },
        Usage { name: "job", title: "A job on one server", link: "workload=cron&lease=5" },
    ],
});
