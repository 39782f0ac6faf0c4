//! The `Lock` of redis-py.
//!
//! It asks again after exactly `sleep` (`lock.py`, `acquire`). The program renews from a thread of its
//! own.

use locksim_model::{ClientRules, Duration, KeyClientRules, ServiceKind, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Program, Remedy, SymptomId, Unit, Usage, When,
};

const BEHAVIOUR: &str = "Without a timeout, the lock never expires. Only your own calls of \
    reacquire() renew it. From another thread, they need thread_local=False. A scheduled job needs \
    blocking=False, or the second instance waits and does the job too. A waiter raises while Redis \
    is away. In the model, it is called again.";

pub static LIBRARY: Library = Library {
    id: LibraryId::RedisPy,
    name: "redis-py",
    version: "8.2.1",
    source: "https://github.com/redis/redis-py/blob/master/redis/lock.py",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Redis,
    defaults: "lease=none&retry=100",
    client: ClientRules::Keys(KeyClientRules {
        renewal_delay: Duration::from_millis(100),
        retry_jitter: Some(Duration::ZERO),
        skips_cleanup: true,
        ..KeyClientRules::STANDARD
    }),
    vigilance: Vigilance::Clock,
    fields: &[
        Field::new("timeout", "lease", Unit::Seconds),
        Field::new("sleep", "retry", Unit::Seconds),
        Field::new(
            "reacquire()",
            "renew",
            Unit::Choice(&[("auto", "never called"), ("on", "called during the work")]),
        )
        .only(When::NotLeading),
    ],
    rules: &[],
    adjusts: false,
    messages: &[
        Message {
            text: "Cannot release a lock that's no longer owned",
            symptom: SymptomId::LockNotOwned,
        },
        Message { text: "LockNotOwnedError", symptom: SymptomId::LockNotOwned },
    ],
    remedies: &[
        Remedy {
            name: "Set a timeout",
            problem: "work=1&scenario=custom&faults=crash:A:0.5",
            change: "lease=3",
        },
        Remedy {
            name: "Raise the timeout",
            problem: "lease=3&work=4&scenario=normal",
            change: "lease=6",
        },
        Remedy {
            name: "Call reacquire()",
            problem: "lease=3&work=4&scenario=normal",
            change: "renew=on",
        },
    ],
    notes: &[],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::Python,
    file: "main.py",
    text: include_str!("main.py"),
    usages: &[
        Usage { name: "update", title: "A lock", link: "lease=5" },
        Usage { name: "renewing", title: "A lock with reacquire()", link: "lease=6&renew=on" },
        Usage { name: "job", title: "A job with blocking=False", link: "workload=cron&lease=5" },
    ],
});
