//! `InterProcessMutex` and `LeaderLatch` of Apache Curator.
//!
//! ZooKeeper's client sleeps for a second before it tries the same server again (`StaticHostProvider`).
//! A latch stops leading when the connection is suspended, and keeps its znode (`LeaderLatch`,
//! `handleStateChange`). The state LOST comes a whole session after SUSPENDED
//! (`ConnectionStateManager`), so work that waits for it overlaps with the next holder's.

use locksim_model::{ClientRules, Duration, ServiceKind, SessionClientRules, Vigilance};

use super::{
    Field, Language, Library, LibraryId, Message, Note, Program, Remedy, SymptomId, Topic, Unit,
    Usage,
};

const BEHAVIOUR: &str = "The server cuts the session to maxSessionTimeout, by default to 20 \
    ticks. isAcquiredInThisProcess() stays true after the session has expired, so listen for the \
    state LOST. A LeaderLatch stops as soon as its connection drops, and leads again if its \
    session is still there.";

pub static LIBRARY: Library = Library {
    id: LibraryId::Curator,
    name: "Curator",
    version: "5.9.0",
    source: "https://github.com/apache/curator",
    behaviour: BEHAVIOUR,
    service: ServiceKind::ZooKeeper,
    defaults: "lease=60",
    client: ClientRules::Sessions(SessionClientRules {
        renewal_delay: Duration::from_millis(100),
        reconnect_delay: Duration::from_secs(1),
        suspends_leadership: true,
        times_expiry_from_disconnect: true,
        requeues_on_expiry: true,
        ..SessionClientRules::STANDARD
    }),
    vigilance: Vigilance::Library,
    fields: &[
        Field::new("sessionTimeoutMs", "lease", Unit::Millis),
        Field::new("maxSessionTimeout", "maxsession", Unit::Millis),
        Field::new("tickTime", "tick", Unit::Millis),
    ],
    rules: &[],
    adjusts: false,
    messages: &[
        Message {
            text: "Session timeout has elapsed while SUSPENDED",
            symptom: SymptomId::RenewalFailed,
        },
        Message { text: "Session expired event received", symptom: SymptomId::SessionExpired },
    ],
    remedies: &[
        Remedy {
            name: "Raise sessionTimeoutMs",
            problem: "lease=4&work=3&scenario=custom&faults=pause:A:0.5:7",
            change: "lease=16",
        },
        Remedy {
            name: "Raise maxSessionTimeout",
            problem: "lease=16&tick=0.2&work=3&scenario=custom&faults=pause:A:0.5:7",
            change: "maxsession=16",
        },
    ],
    notes: &[Note {
        topic: Topic::Change("maxsession"),
        text: "Set maxSessionTimeout in zoo.cfg on every server, and restart them. \
                Otherwise they cut the session short.",
    }],
};

pub static PROGRAM: Option<Program> = Some(Program {
    language: Language::Java,
    file: "Main.java",
    text: include_str!("Main.java"),
    usages: &[
        Usage { name: "mutex", title: "InterProcessMutex", link: "lease=9" },
        Usage { name: "leader", title: "LeaderLatch", link: "workload=leader&lease=9" },
    ],
});
