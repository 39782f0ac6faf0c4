//! redsync, the Redlock of Go.
//!
//! It makes 32 tries, 50 to 250 ms apart (`redsync.go`, `NewMutex`). The program renews from a goroutine
//! of its own, and repeats a failure after 0.5 s. After many failures, go-redis dials only once a
//! second (`internal/pool`, `tryDial`).

use locksim_model::{ClientRules, Duration, KeyClientRules, RenewalRetry, ServiceKind, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Program, Remedy, SymptomId, Unit, Usage, When,
};

const BEHAVIOUR: &str = "A waiter returns an error after its tries, by default after about 5 \
    s. Only your own calls of Extend() renew the lock.";

pub static LIBRARY: Library = Library {
    id: LibraryId::Redsync,
    name: "redsync",
    version: "4.18.1",
    source: "https://github.com/go-redsync/redsync",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Redlock,
    defaults: "nodes=1&lease=8&retry=150&tries=32",
    client: ClientRules::Keys(KeyClientRules {
        renewal_delay: Duration::from_millis(100),
        retry_jitter: Some(Duration::from_millis(100)),
        renewal_retry: RenewalRetry::After(Duration::from_millis(1_500)),
        request_timeout: Some(Duration::from_millis(500)),
        ..KeyClientRules::STANDARD
    }),
    vigilance: Vigilance::Clock,
    fields: &[
        Field::new("WithExpiry", "lease", Unit::GoSeconds),
        Field::new("WithTries", "tries", Unit::Tries),
        Field::new(
            "Extend()",
            "renew",
            Unit::Choice(&[("auto", "never called"), ("on", "called during the work")]),
        )
        .only(When::NotLeading),
        Field::new(
            "Redis servers",
            "nodes",
            Unit::Choice(&[("1", "1"), ("3", "3"), ("5", "5"), ("7", "7")]),
        ),
    ],
    rules: &[],
    adjusts: false,
    messages: &[
        Message {
            text: "failed to unlock, lock was already expired",
            symptom: SymptomId::LockNotOwned,
        },
        Message { text: "lock already taken, locked nodes", symptom: SymptomId::WaiterGivesUp },
    ],
    remedies: &[
        Remedy {
            name: "Raise WithExpiry",
            problem: "lease=3&work=4&tries=100&scenario=normal",
            change: "lease=6",
        },
        Remedy {
            name: "Call Extend()",
            problem: "lease=3&work=4&tries=100&scenario=normal",
            change: "renew=on",
        },
        Remedy {
            name: "Raise WithTries",
            problem: "work=7&lease=10&scenario=normal",
            change: "tries=100",
        },
    ],
    notes: &[],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::Go,
    file: "main.go",
    text: include_str!("main.go"),
    usages: &[
        Usage { name: "update", title: "A mutex on one server", link: "lease=5&tries=200" },
        Usage {
            name: "update",
            title: "A mutex on five servers",
            link: "lease=5&tries=200&nodes=5",
        },
        Usage {
            name: "renewing",
            title: "Extend() on one server",
            link: "lease=6&tries=200&renew=on",
        },
        Usage {
            name: "renewing",
            title: "Extend() on five servers",
            link: "lease=6&tries=200&renew=on&nodes=5",
        },
        Usage { name: "job", title: "A job with TryLock()", link: "workload=cron&lease=5" },
    ],
});
