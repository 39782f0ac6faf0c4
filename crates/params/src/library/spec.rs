//! What an entry says about a library.

use locksim_model::{ServiceKind, Setup};

use super::settings::Rule;
use crate::keyword_enum;
use crate::library_id::LibraryId;
use crate::params::Params;
use crate::schema::Key;

/// A library that takes locks.
#[derive(Debug)]
pub struct LibrarySpec {
    /// What a link calls it.
    pub id: LibraryId,
    /// Its name on the page.
    pub name: &'static str,
    /// Other names that users may search for, such as frameworks that are built on it.
    pub aliases: &'static [&'static str],
    /// The version that the entry describes, and that its program pins.
    pub version: &'static str,
    /// The address of its source code.
    pub source_url: &'static str,
    /// What a reader should know about it, and what the model leaves out.
    pub behavior: &'static str,
    /// The service that it talks to.
    pub service: ServiceKind,
    /// The URL keys whose default differs with this library, and their values as written in a URL.
    /// Published URLs rely on them, because they omit default values.
    pub(super) defaults: &'static [(&'static Key, &'static str)],
    /// Reads the library's settings from the parameters, and applies them and the library's client
    /// behavior to the setup.
    pub(super) configure: fn(&Params, &mut Setup),
    /// Returns the validation rules for the library's settings, in the order that it checks them.
    pub(super) rules: fn(&Params) -> Vec<Rule>,
    /// How its settings are labeled, printed and entered.
    pub fields: &'static [Field],
    /// Whether it changes settings that break a rule, and does not refuse them.
    pub adjusts_invalid_settings: bool,
    /// Whether the lock holder is itself the storage, so that nothing downstream can check its writes.
    pub manages_storage: bool,
    /// What it logs or throws when something goes wrong.
    pub messages: &'static [LogMessage],
    /// What helps, in the order of its documentation. The check tries renewal and a longer lease in
    /// this order, and its advice for the first problem is run for real.
    pub remedies: &'static [Remedy],
    /// A remedy for outages that the model cannot simulate.
    pub outage_remedy: Option<ManualRemedy>,
    /// What the check adds to its answer.
    pub notes: &'static [Note],
}

impl PartialEq for LibrarySpec {
    fn eq(&self, other: &LibrarySpec) -> bool {
        self.id == other.id
    }
}

impl Eq for LibrarySpec {}

/// One setting of a library.
#[derive(Debug)]
pub struct Field {
    /// What the library calls it.
    pub name: &'static str,
    /// The key of a link that it sets. In the program, `__LEASE__` stands for the field of `lease`.
    pub key: &'static Key,
    /// How the library writes it.
    pub unit: Unit,
    /// In which runs the library uses it.
    pub condition: FieldCondition,
    /// Text by which its lines in the program are found, if they have no placeholder.
    pub line_markers: &'static [&'static str],
}

impl Field {
    /// A setting that the library uses whenever its key matters.
    pub(super) const fn new(name: &'static str, key: &'static Key, unit: Unit) -> Field {
        Field { name, key, unit, condition: FieldCondition::Always, line_markers: &[] }
    }

    pub(super) const fn only_when(self, condition: FieldCondition) -> Field {
        Field { condition, ..self }
    }

    pub(super) const fn with_line_markers(self, line_markers: &'static [&'static str]) -> Field {
        Field { line_markers, ..self }
    }
}

/// In which runs a setting counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FieldCondition {
    /// In all of them.
    Always,
    /// If holders renew their lease.
    Renewing,
    /// If they do not.
    NotRenewing,
    /// If the holder is a leader.
    Leader,
    /// If it is not.
    NotLeader,
}

/// How a library writes a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// A number of seconds.
    Seconds,
    /// A whole number of seconds.
    WholeSeconds,
    /// A number of seconds, which is a `time.Duration` of Go in code.
    GoSeconds,
    /// A whole number of milliseconds.
    Millis,
    /// A whole number of minutes.
    Minutes,
    /// A duration of ISO 8601, such as `PT2H`.
    Iso8601,
    /// A number of tries.
    Tries,
    /// A number of tries, without the first one.
    Retries,
    /// One of some values: each as a link writes it, and as the library does. The first one also
    /// stands for all values that are not listed.
    Choice(&'static [(&'static str, &'static str)]),
}

/// Something that a library logs or throws. A recorded run has to show it.
#[derive(Debug)]
pub struct LogMessage {
    /// Its words, without the parts that vary.
    pub text: &'static str,
    /// Its entry on the page of symptoms.
    pub symptom: SymptomId,
}

keyword_enum! {
    /// Something that people see when their lock fails. Its word is its anchor on the page of symptoms.
    SymptomId {
        /// A leader on Kubernetes gives up.
        LeaderElectionLost = "leader-election-lost",
        /// Patroni demotes a primary.
        PrimaryDemoted = "primary-demoted",
        /// A waiter runs out of tries.
        WaiterGivesUp = "waiter-gives-up",
        /// Two instances do the same job.
        JobRanTwice = "job-ran-twice",
        /// The release finds the lock gone.
        LockNotOwned = "lock-not-owned",
        /// Clients share a pooled connection.
        PgBouncer = "pgbouncer",
        /// A dead client keeps a job from running.
        JobStopped = "job-stopped",
        /// A client that hangs keeps the lock.
        Stuck = "stuck",
        /// A renewal does not get through.
        RenewalFailed = "renewal-failed",
        /// A session ends during a freeze.
        SessionExpired = "session-expired",
        /// The service loses a lock.
        TwoHolders = "two-holders",
        /// A client frees the lock of another.
        ForeignRelease = "foreign-release",
    }
}

/// What a reader of the check has to know about a library, beyond the numbers of the model.
#[derive(Debug)]
pub struct Note {
    /// Where the answer has it.
    pub topic: NoteTopic,
    /// One or two sentences.
    pub text: &'static str,
}

impl Note {
    /// The warning for a library that never notifies the application when its lock is lost.
    pub(super) const LOCK_LOSS_UNREPORTED: Note = Note {
        topic: NoteTopic::Partition,
        text: "This needs your own timer that stops the leader. The library does not tell it that \
            its lock is lost.",
    };
}

/// A place in the answer of the check.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum NoteTopic {
    /// Beside the change of this key.
    Change(&'static Key),
    /// Beside the limit for outages.
    Outage,
    /// Beside the duration of a split brain after a network partition.
    Partition,
    /// At the field of the wait, in a few words.
    FailoverField,
    /// Beside the wait after a crash.
    Failover,
    /// Beside the limit for late timers.
    Skew,
    /// How to free a lock that a dead client has left.
    ManualUnlock,
    /// What no setting of the model rules out.
    ResidualRisk,
}

/// A change that solves a problem. The harness runs both.
#[derive(Debug)]
pub struct Remedy {
    /// What to do, in the library's words.
    pub name: &'static str,
    /// Keys of a link with short lengths, in which something goes wrong.
    pub problem_query: &'static str,
    /// The keys that fix the problem, with their values as written in a URL.
    pub change: &'static [(&'static Key, &'static str)],
}

impl Remedy {
    /// Returns the change as a URL query, such as `lease=18&deadline=15`.
    pub fn change_query(&self) -> String {
        let pairs = self.change.iter().map(|(key, value)| [key.name, "=", value].concat());
        pairs.collect::<Vec<String>>().join("&")
    }
}

/// A remedy that the checker recommends without a run to verify it.
#[derive(Debug)]
pub struct ManualRemedy {
    /// What to do, in one sentence.
    pub action: &'static str,
    /// What the action achieves, and its limits.
    pub explanation: &'static str,
}

/// A small real program. The page prints parts of it, and the harness runs it.
#[derive(Debug)]
pub struct ExampleClient {
    /// How it is built and run.
    pub language: Language,
    /// The name of the file that has the printed parts and the placeholders.
    pub file: &'static str,
    /// That file. A printed part is between the comments `region: NAME …` and `endregion`.
    pub template: &'static str,
    /// The combinations of settings with which it is run. The page prints code only for these.
    pub variants: &'static [Variant],
}

/// The language of a program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Language {
    /// `main.go`, with `go.mod`.
    Go,
    /// `Main.java`, with `pom.xml`.
    Java,
    /// `main.mjs`, with `package.json`.
    JavaScript,
    /// `main.py`, with `requirements.txt`.
    Python,
}

/// One way to use a library.
#[derive(Debug)]
pub struct Variant {
    /// The name of its regions in the program. The harness selects it by that name too.
    pub name: &'static str,
    /// What the page of real runs calls it.
    pub title: &'static str,
    /// Its settings as keys of a link, with the short lengths that the harness tries.
    pub query: &'static str,
}
