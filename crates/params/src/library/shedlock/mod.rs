//! ShedLock for Spring, with a row in PostgreSQL.
//!
//! It defines the protocol, so `sim/service/shedlock.rs` has its timing. An exception ends the task that
//! renews (`KeepAliveLockProvider`). Its rules are those of that class and of `LockConfiguration`.

use locksim_model::{ClientRules, Duration, KeyClientRules, RenewalRetry, ServiceKind, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Program, Relation, Remedy, Rule, SymptomId, Unit,
    Usage, When,
};

const BEHAVIOUR: &str = "Each instance tries once when its timer fires. Only \
    KeepAliveLockProvider renews the lock, and it stops for good after one failure. Set \
    usingDbTime(), or a fast clock can end the lock early. The model assumes that a statement \
    fails within a second if the database is away.";

pub static LIBRARY: Library = Library {
    id: LibraryId::ShedLock,
    name: "ShedLock",
    version: "7.10.1",
    source: "https://github.com/lukas-krecan/ShedLock",
    behaviour: BEHAVIOUR,
    service: ServiceKind::ShedLock,
    defaults: "workload=cron&lease=10m&every=1h",
    client: ClientRules::Keys(KeyClientRules {
        renewal_delay: Duration::from_millis(100),
        renewal_retry: RenewalRetry::Never,
        ..KeyClientRules::STANDARD
    }),
    vigilance: Vigilance::None,
    fields: &[
        Field::new("lockAtMostFor", "lease", Unit::Iso),
        Field::new("lockAtLeastFor", "hold", Unit::Iso),
        Field::new("usingDbTime", "dbtime", Unit::Choice(&[("off", "no"), ("on", "yes")]))
            .marked(&["usingDbTime()"]),
        Field::new(
            "KeepAliveLockProvider",
            "renew",
            Unit::Choice(&[("auto", "no"), ("on", "yes")]),
        )
        .only(When::NotLeading),
    ],
    rules: &[
        Rule {
            key: "hold",
            relation: Relation::AtMost,
            bound: |it| it.lease,
            bound_name: "lockAtMostFor",
            when: When::Always,
        },
        Rule {
            key: "lease",
            relation: Relation::AtLeast,
            bound: |_| Duration::from_secs(30),
            bound_name: "",
            when: When::Renewing,
        },
    ],
    adjusts: false,
    messages: &[Message { text: "Can't extend lock", symptom: SymptomId::RenewalFailed }],
    remedies: &[
        Remedy {
            name: "Set lockAtLeastFor",
            problem: "lease=5&every=10&work=0.5&starts=0,2&dbtime=on&scenario=normal",
            change: "hold=4",
        },
        Remedy {
            name: "Call usingDbTime()",
            problem: "lease=2m&every=10m&work=4&starts=0,2&scenario=custom&faults=jump:B:0:180",
            change: "dbtime=on",
        },
        Remedy {
            name: "Raise lockAtMostFor",
            problem: "lease=3&every=20&work=5&starts=0,4&dbtime=on&scenario=normal",
            change: "lease=8",
        },
        Remedy {
            name: "Use KeepAliveLockProvider",
            problem: "lease=30&every=2m&work=36&starts=0,33&dbtime=on&scenario=normal",
            change: "renew=on",
        },
    ],
    notes: &[],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::Java,
    file: "Main.java",
    text: include_str!("Main.java"),
    usages: &[
        Usage { name: "job", title: "A job", link: "lease=5&dbtime=on" },
        Usage {
            name: "keep-alive",
            title: "A job with KeepAliveLockProvider",
            link: "lease=30&dbtime=on&renew=on",
        },
        Usage { name: "client-clock", title: "A job without usingDbTime()", link: "lease=5" },
    ],
});
