//! The types that describe a client library in the catalog.

use locksim_model::{ServiceKind, Setup, WorkloadKind};

use super::connection::ConnectionSpec;
use super::settings::Rule;
use crate::keyword_enum;
use crate::library_id::LibraryId;
use crate::params::Params;
use crate::schema::{self, Key};

/// The description of a lock client library.
#[derive(Debug)]
pub struct LibrarySpec {
    /// The library's identifier in URLs.
    pub id: LibraryId,
    /// The display name.
    pub name: &'static str,
    /// Other names that users may search for, such as frameworks that are built on the library.
    pub aliases: &'static [&'static str],
    /// The version that this spec describes and that the example client pins.
    pub version: &'static str,
    /// The URL of the library's source code.
    pub source_url: &'static str,
    /// The lock service that the library uses.
    pub service: ServiceKind,
    /// The workloads that the menus offer with it. A URL may name any.
    pub workloads: &'static [WorkloadKind],
    /// The code that renews the lease, in a run with renewals.
    pub renewer: Renewer,
    /// Whether the library tells the application that it has lost the lock, if it renews that lock.
    pub reports_loss: bool,
    /// Whether the library releases the lock on SIGTERM without any code or setting of the user's.
    pub releases_at_shutdown: bool,
    /// The library's default settings, as pairs of a URL parameter and its value. Published URLs
    /// omit default values, so changing a default changes their meaning.
    pub(super) defaults: &'static [(&'static Key, &'static str)],
    /// Configures a setup to behave like this library, using the settings in the parameters.
    pub(super) configure: fn(&Params, &mut Setup),
    /// The library's connection to the service.
    pub connection: ConnectionSpec,
    /// Returns the validation rules for the library's settings, in the order in which the library
    /// checks them.
    pub(super) rules: fn(&Params) -> Vec<Rule>,
    /// The library's settings, and how they are labeled, printed and parsed.
    pub fields: &'static [Field],
    /// Replaces settings that violate the library's rules with those that it really uses. `None` if
    /// the library rejects such settings.
    pub adjust: Option<fn(&mut Params)>,
    /// Whether the lock holder is itself the storage, as with Patroni's PostgreSQL primary. In that
    /// case, no separate system can check the holder's writes.
    pub manages_storage: bool,
}

/// What the checker says about a library.
#[derive(Debug)]
pub struct LibraryGuide {
    /// A summary for users of how the library behaves and what the model omits.
    pub behavior: &'static str,
    /// The messages that the library logs or throws on failure.
    pub messages: &'static [LogMessage],
    /// The fixes for common problems, in the order in which the library's documentation suggests
    /// them.
    ///
    /// The harness also verifies the checker's advice for the first entry's problem against the real
    /// library.
    pub remedies: &'static [Remedy],
    /// A fix for outages that the checker recommends, although the model cannot simulate it.
    pub outage_remedy: Option<ManualRemedy>,
    /// Library-specific notes that the checker adds to its report.
    pub notes: &'static [LibraryNote],
}

impl PartialEq for LibrarySpec {
    fn eq(&self, other: &LibrarySpec) -> bool {
        self.id == other.id
    }
}

impl Eq for LibrarySpec {}

/// The code that renews a holder's lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Renewer {
    /// The library, in the background.
    Library,
    /// An optional part of the library, which has this name.
    Component(&'static str),
    /// The user's own code, because the library at most has a method that renews once.
    Application,
}

/// One setting of a library.
#[derive(Debug)]
pub struct Field {
    /// The library's name for the setting.
    pub name: &'static str,
    /// The URL parameter that the setting maps to. It also names the setting's placeholder in the
    /// example client, such as `__LEASE__` for `lease`.
    pub key: &'static Key,
    /// The unit or format in which the library expects the value.
    pub unit: Unit,
    /// The condition under which the library uses the setting.
    pub condition: FieldCondition,
    /// Whether the library has a default for the setting. If not, a URL that omits the setting uses
    /// the simulator's value.
    pub has_default: bool,
}

impl Field {
    /// Creates a setting that the library uses whenever its URL parameter affects the run.
    pub(super) const fn new(name: &'static str, key: &'static Key, unit: Unit) -> Field {
        Field { name, key, unit, condition: FieldCondition::Always, has_default: true }
    }

    /// The choice of a job that also sets one key for each scheduled run. Every Redis library can
    /// do that with its ordinary API.
    pub(super) const KEY_PER_PERIOD: Field =
        Field::new("Key per period", &schema::ONCE, Unit::Choice(&[("off", "no"), ("on", "yes")]));

    pub(super) const fn only_when(self, condition: FieldCondition) -> Field {
        Field { condition, ..self }
    }

    pub(super) const fn without_default(self) -> Field {
        Field { has_default: false, ..self }
    }
}

/// The condition under which a library uses a setting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FieldCondition {
    /// The setting is used in every run.
    Always,
    /// The setting is used only if holders renew their lease.
    Renewing,
    /// The setting is used only if holders do not renew their lease.
    NotRenewing,
    /// The setting is used only for the leader workload.
    Leader,
    /// The setting is used for every workload except the leader workload.
    NotLeader,
    /// As `NotLeader`, but only if the library would do any renewing.
    LibraryRenews,
}

/// The unit or format of a library setting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// A number of seconds.
    Seconds,
    /// A whole number of seconds.
    WholeSeconds,
    /// A number of seconds, written as a Go `time.Duration` in code.
    GoSeconds,
    /// A whole number of milliseconds.
    Millis,
    /// A whole number of minutes.
    Minutes,
    /// An ISO 8601 duration, such as `PT2H`.
    Iso8601,
    /// A number of attempts.
    Tries,
    /// A number of retries, which excludes the first attempt.
    Retries,
    /// One of several values. Each pair has a URL keyword and the library's term for it. A value
    /// that is not listed is shown with the first pair's term.
    Choice(&'static [(&'static str, &'static str)]),
}

/// A message that a library logs or throws. It must have been seen in a recorded run of the real
/// library.
#[derive(Debug)]
pub struct LogMessage {
    /// The message text, without its variable parts.
    pub text: &'static str,
    /// The matching entry on the symptoms page.
    pub symptom: SymptomId,
}

keyword_enum! {
    /// A symptom that users see when their lock fails. Its keyword is the ID of its section on the
    /// symptoms page.
    SymptomId {
        /// A Kubernetes leader steps down.
        LeaderElectionLost = "leader-election-lost",
        /// Patroni demotes a primary.
        PrimaryDemoted = "primary-demoted",
        /// A waiter exhausts its attempts.
        WaiterGivesUp = "waiter-gives-up",
        /// Two instances run the same job.
        JobRanTwice = "job-ran-twice",
        /// A release fails because the client no longer owns the lock.
        LockNotOwned = "lock-not-owned",
        /// Clients share a pooled connection.
        PgBouncer = "pgbouncer",
        /// A crashed client's lock prevents a job from running.
        JobStopped = "job-stopped",
        /// A hung client holds the lock indefinitely.
        Stuck = "stuck",
        /// A renewal fails.
        RenewalFailed = "renewal-failed",
        /// A session expires during a process pause.
        SessionExpired = "session-expired",
        /// The service loses a lock.
        TwoHolders = "two-holders",
        /// A client releases another client's lock.
        ForeignRelease = "foreign-release",
    }
}

/// Library-specific information that the checker shows in addition to the model's results.
#[derive(Debug)]
pub struct LibraryNote {
    /// The part of the report in which the note appears.
    pub topic: NoteTopic,
    /// The text of the note, usually one or two sentences.
    pub text: &'static str,
}

/// The part of the checker's report to which a note is attached.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum NoteTopic {
    /// The recommendation to change this URL parameter.
    Change(&'static Key),
    /// What all limits assume about the way in which the application renews the lock.
    Renewal,
    /// The outage tolerance.
    Outage,
    /// The reason that a restart in an outage may be acceptable.
    OutageAlternative,
    /// The hint for the failover time input field. The note must be only a few words long.
    FailoverField,
    /// The failover time.
    Failover,
    /// The tolerance for scheduler skew.
    Skew,
    /// The instructions for releasing a crashed client's lock manually.
    ManualUnlock,
    /// The remedy for a child process that outlives the lock holder.
    ChildProcess,
}

/// A fix for a problem, expressed as a change of settings. The harness reproduces the problem with
/// and without the change.
#[derive(Debug)]
pub struct Remedy {
    /// A short summary of the recommended action, in the library's terms.
    pub name: &'static str,
    /// A query string that reproduces the problem, with durations short enough for the harness.
    pub problem_query: &'static str,
    /// The URL parameters that fix the problem, with their new values.
    pub change: &'static [(&'static Key, &'static str)],
}

impl Remedy {
    /// Returns the change as a URL query, such as `lease=18&deadline=15`.
    pub fn change_query(&self) -> String {
        let pairs = self.change.iter().map(|(key, value)| [key.name, "=", value].concat());
        pairs.collect::<Vec<String>>().join("&")
    }
}

/// A fix that the checker recommends but cannot verify in a simulated run.
#[derive(Debug)]
pub struct ManualRemedy {
    /// The option that turns the feature on.
    pub option: &'static str,
    /// What the action achieves, and its limits.
    pub explanation: &'static str,
}

/// A small client that uses the real library. The page shows excerpts of it, and the harness runs
/// it.
#[derive(Debug)]
pub struct ExampleClient {
    /// The language, which determines how the client is built and run.
    pub language: Language,
    /// The name of the file that contains the excerpts and the placeholders.
    pub file: &'static str,
    /// The contents of `file`. Each excerpt is enclosed in the comments `region: NAME …` and
    /// `endregion`. The lines between the comments `if tuned: KEY …` and `else` or `endif` are used
    /// only if one of those connection settings has its tuned value.
    pub template: &'static str,
    /// The combinations of settings that the harness runs. The page shows code only for these.
    pub variants: &'static [Variant],
}

/// The language of an example client.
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

/// One way to use a library, such as with or without renewal. The example client implements each
/// variant.
#[derive(Debug)]
pub struct Variant {
    /// The name that marks the variant's code in the example client, in `region:` comments. The
    /// harness also selects the variant by this name.
    pub name: &'static str,
    /// The variant's title on the conformance page.
    pub title: &'static str,
    /// The variant's settings as a query string, with durations short enough for the harness.
    pub query: &'static str,
}
