//! Checks all locks that a command is given, and decides whether it passes.
//!
//! This is `locksim check` without its input and output: the caller reads the files and prints the
//! [`ScanResult`].
//!
//! # Settings in other files
//!
//! A scan follows no constants or properties across files. It joins only defaults and flags with
//! their locks:
//!
//! - ShedLock’s `defaultLockAtMostFor` and Redisson’s `lockWatchdogTimeout` apply to each lock that
//!   sets no lease, along with the other client settings in that file. The report names that file
//!   as a condition. Of several files, the one that shares the most folders with the lock applies,
//!   and a value on which equally near ones disagree is unknown. A file that creates its own client
//!   inherits nothing.
//! - A bare `--leader-elect` belongs to the program’s lock, unless its file names a component such
//!   as kube-scheduler. Flags with durations take the place of a program whose file declares them,
//!   and get their other settings and its requirements from it. If they may belong to several
//!   programs whose comments differ, they need a comment of their own. If their comment changes one
//!   of the program’s requirements, the program is checked too. Any other flags are a lock of their
//!   own, such as that of a sidecar.
//!
//! A setting that is still assumed is unknown if another file has an option for it, and the
//! library’s name appears in that file or in its path (below a directory that the user names). So
//! is ShedLock’s renewal if such a file has a `KeepAliveLockProvider`, and another ShedLock
//! provider or a Curator error policy counts as not modeled. The report cites the line. This does
//! not apply to a lock whose file creates its own client or provider, nor to the arguments of
//! another Redisson or node-redlock lock.

mod facts;
mod join;
mod nearby;
mod rivals;
mod sources;

use locksim_params::library::LibrarySpec;
use locksim_params::{Key, Notice, schema};
pub use sources::{Message, Project, SourceFile, Sources};

use crate::adviser::{Assessment, LockStatus, WarningPolicy, assess_with_provenance};
use crate::input::Input;
use crate::query::{ALLOW_KEY, CheckQuery, Requirements, guessed_value, keys_in, value_in};
use crate::reader::{Document, FoundLock, OtherLock, ReadError, StrayComment};
use crate::symptoms::symptom_info;
use crate::text::Report;
use crate::text::excerpt::describe_stray_comment;
use crate::text::lookup::{look_up, unsupported_tool, violated_rule};

/// The settings and requirements on the command line, which apply to all locks of a scan.
pub struct ScanOptions {
    /// The pairs, as a query string.
    pairs: String,
    /// The query that the pairs describe by themselves.
    stated: CheckQuery,
    warnings: WarningPolicy,
}

impl ScanOptions {
    /// Creates the options for the query string `pairs`.
    ///
    /// # Errors
    ///
    /// Returns the first key that is unknown, or whose value is invalid for any lock.
    pub fn new(pairs: String, warnings: WarningPolicy) -> Result<ScanOptions, Message> {
        let is_malformed = |notice: &Notice| {
            matches!(notice, Notice::UnknownKey { .. } | Notice::InvalidValue { .. })
        };
        let (stated, notices) = CheckQuery::parse(&pairs);
        match notices.into_iter().find(is_malformed) {
            Some(notice) => Err(Message::Error(notice.message())),
            None => Ok(ScanOptions { pairs, stated, warnings }),
        }
    }

    /// Returns whether `files` have a single call that may be a lock, and the pairs name its library
    /// or service, which confirms that it is one.
    fn names_only_lock_of(&self, files: &[SourceFile]) -> bool {
        let locks: Vec<&FoundLock> = files.iter().flat_map(|file| &file.document.locks).collect();
        self.names_lock() && matches!(locks[..], [lock] if lock.kind.describes(&self.stated.lock))
    }

    /// Returns whether the pairs name a library or a service.
    fn names_lock(&self) -> bool {
        [&schema::LIBRARY, &schema::SERVICE].iter().any(|key| value_in(&self.pairs, key).is_some())
    }
}

/// Returns the locks that a scan finds in `text` by itself, after joining their parts.
///
/// # Errors
///
/// Fails if the text is too long, has too many locks, or is a diff.
pub fn read_pasted(text: &str) -> Result<Document, ReadError> {
    let mut files = [SourceFile::read("your text", "", text)?];
    join::join_parts(&mut files);
    let [file] = files;
    Ok(file.document)
}

/// The outcome of a whole scan. Each variant's value is the exit code of `locksim check`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScanStatus {
    /// No lock has failed, and each stated requirement is met without a guess, or accepted.
    Passed = 0,
    /// A lock has failed.
    Failed = 1,
    /// No lock has failed, but the input is invalid or something that it asks was not checked.
    Incomplete = 2,
}

impl ScanStatus {
    /// Returns the status of a scan that also has an error, such as output that cannot be written.
    #[must_use]
    pub fn with_error(self) -> ScanStatus {
        match self {
            ScanStatus::Passed | ScanStatus::Incomplete => ScanStatus::Incomplete,
            ScanStatus::Failed => ScanStatus::Failed,
        }
    }
}

/// One lock that has been checked.
pub struct CheckedLock<'a> {
    /// The file in which the lock was found, or `None` if pairs or an error message describe it.
    pub file: Option<&'a SourceFile>,
    /// The lock's settings and requirements, and where they come from.
    pub input: Input,
    /// The result of the check.
    pub assessment: Assessment,
    /// The result in words.
    pub report: Report,
    /// Whether the lock passes, under the scan's policy for warnings.
    pub status: LockStatus,
}

impl CheckedLock<'_> {
    /// Returns the `key=value` pairs that would confirm the guesses on which the lock's pass depends.
    pub fn confirmations(&self) -> Vec<String> {
        let lock = &self.input.query.lock;
        let pair = |key: &Key| [key.name, "=", &key.kind.print(guessed_value(key, lock))].concat();
        self.report.unconfirmed.keys().map(pair).collect()
    }
}

/// The locks that a scan checks, each with its file.
#[derive(Default)]
struct Selection<'a> {
    /// The locks to which the pairs on the command line apply.
    named: Vec<(&'a SourceFile, &'a FoundLock)>,
    /// The locks of another library than the pairs name, whose comments still have to hold.
    commented: Vec<(&'a SourceFile, &'a FoundLock)>,
}

/// Everything that a scan has found.
pub struct ScanResult<'a> {
    options: &'a ScanOptions,
    /// The files that were scanned.
    pub files: &'a [SourceFile],
    /// The locks that were checked, in the order of the files.
    pub locks: Vec<CheckedLock<'a>>,
    /// The errors and notices about the input.
    pub messages: Vec<Message>,
    /// The number of locks in the files, whether they are modeled or not.
    found_count: usize,
}

impl<'a> ScanResult<'a> {
    /// Checks the lock that the pairs in `options` describe by themselves.
    pub fn of_pairs(options: &'a ScanOptions) -> ScanResult<'a> {
        let mut scan = ScanResult::new(options, &[], Vec::new());
        if options.names_lock() {
            scan.check_lock(None, &options.pairs);
        } else if let Some(symptom) = options.stated.symptom {
            let query = CheckQuery::parse(symptom_info(symptom).lock_query).0;
            let lock = query.without_durations().print();
            scan.check_lock(None, &Input::merge_pairs(&lock, &options.pairs));
        } else {
            scan.reject("there is no lock to check. Give a path, library=… or service=….".into());
        }
        scan
    }

    /// Checks the locks in `sources`, after joining those whose parts are in several files. If there
    /// is no lock and nothing has gone wrong, a single file is looked up as an error message.
    pub fn of_files(options: &'a ScanOptions, sources: &'a mut Sources) -> ScanResult<'a> {
        let mut messages = sources.messages.clone();
        if !options.names_only_lock_of(&sources.files) {
            messages.extend(sources.files.iter_mut().flat_map(SourceFile::drop_ambiguous_locks));
        }
        messages.extend(join::join_parts(&mut sources.files));

        let files = &sources.files;
        let mut scan = ScanResult::new(options, files, messages);
        let Selection { named, commented } = scan.select_locks();
        scan.found_count = named.len() + commented.len() + scan.unmodeled_locks().count();
        scan.check_found_locks(&named);
        let allowed = options.stated.allowed.pair(ALLOW_KEY).unwrap_or_default();
        for found in commented {
            scan.check_lock(Some(found), &allowed);
        }
        scan.reject_stray_comments();
        if scan.found_count == 0 && !scan.has_error() {
            scan.check_message(if let [file] = &files[..] { &file.text } else { "" });
        }
        scan
    }

    /// Returns whether the scan passes.
    pub fn status(&self) -> ScanStatus {
        let unmodeled = self.unmodeled_locks().map(|_| self.unmodeled_status());
        let statuses: Vec<LockStatus> =
            self.locks.iter().map(|lock| lock.status).chain(unmodeled).collect();
        let is_open = |status: &LockStatus| {
            matches!(status, LockStatus::Incomplete | LockStatus::Unconfirmed)
        };
        let is_lookup = self.found_count == 0
            && self.locks.iter().any(|lock| lock.input.query.symptom.is_some());
        let has_result = statuses.contains(&LockStatus::Passed) || is_lookup;

        if statuses.contains(&LockStatus::Failed) {
            ScanStatus::Failed
        } else if statuses.iter().any(is_open) || self.has_error() || !has_result {
            ScanStatus::Incomplete
        } else {
            ScanStatus::Passed
        }
    }

    /// Returns the locks that are recognized but not modeled, each with its file.
    pub fn unmodeled_locks(
        &self,
    ) -> impl Iterator<Item = (&'a SourceFile, &'a OtherLock)> + use<'a> {
        self.files.iter().flat_map(|file| file.document.others.iter().map(move |lock| (file, lock)))
    }

    /// Returns the status of each lock that is not modeled. The requirements on the command line may
    /// be meant for it.
    pub fn unmodeled_status(&self) -> LockStatus {
        if self.options.stated.requirements == Requirements::default() {
            LockStatus::NotChecked
        } else {
            LockStatus::Incomplete
        }
    }

    /// Returns a line such as "1 of 2 locks checked", if the files have any lock.
    pub fn summary(&self) -> Option<String> {
        if self.found_count == 0 {
            return None;
        }
        Some(format!("{} of {} locks checked", self.checked_count(), self.found_count))
    }

    fn new(
        options: &'a ScanOptions,
        files: &'a [SourceFile],
        messages: Vec<Message>,
    ) -> ScanResult<'a> {
        ScanResult { options, files, locks: Vec::new(), messages, found_count: 0 }
    }

    fn reject(&mut self, message: String) {
        self.messages.push(Message::Error(message));
    }

    fn has_error(&self) -> bool {
        self.messages.iter().any(|message| matches!(message, Message::Error(_)))
    }

    fn checked_count(&self) -> usize {
        self.locks.iter().filter(|lock| lock.assessment.current.has_limit()).count()
    }

    /// Returns the modeled locks to check. If the pairs name a library or a service, the locks of any
    /// other are left out and reported as skipped, unless they have a comment.
    fn select_locks(&mut self) -> Selection<'a> {
        let mut selected = Selection::default();
        for file in self.files {
            for lock in &file.document.locks {
                if !self.options.names_lock() || lock.kind.describes(&self.options.stated.lock) {
                    selected.named.push((file, lock));
                } else if !lock.comment.is_empty() {
                    selected.commented.push((file, lock));
                } else {
                    self.messages.push(Message::Skipped(format!(
                        "{}:{}: {} is not the library or service that you named.",
                        file.name,
                        lock.line,
                        lock.kind.name()
                    )));
                }
            }
        }
        selected
    }

    /// Checks each of `locks`. With one lock, the pairs override what was read. With several, they
    /// fill only what is unknown, and a setting that no lock uses gets a notice.
    fn check_found_locks(&mut self, locks: &[(&'a SourceFile, &FoundLock)]) {
        let pairs = &self.options.pairs;
        if locks.len() <= 1 {
            for &found in locks {
                self.check_lock(Some(found), pairs);
            }
            return;
        }

        let mut unused = keys_in(pairs);
        for &(file, lock) in locks {
            let own_pairs = Input::open_pairs(lock, pairs);
            for key in keys_in(&own_pairs).keys() {
                unused = unused.without(key);
            }
            self.check_lock(Some((file, lock)), &own_pairs);
        }

        for key in unused.keys() {
            self.messages.push(Message::Notice(format!(
                "{} was not used. With several locks, it fills only a value that is unknown.",
                key.name
            )));
        }
        self.notify_of_overridden_requirements();
    }

    /// Adds a notice for each requirement on the command line that some lock's comment replaces.
    fn notify_of_overridden_requirements(&mut self) {
        for pair in self.options.stated.requirements.pairs() {
            let mut places = self.locks.iter().filter_map(|lock| {
                let is_used = lock.input.query.requirements.pairs().any(|own| own == pair);
                let (file, found) = lock.file.zip(lock.input.found.as_ref())?;
                if is_used { None } else { Some(format!("{}:{}", file.name, found.line)) }
            });
            let Some(first) = places.next() else { continue };
            let others = match places.count() {
                0 => String::new(),
                1 => " and 1 other lock".into(),
                count => format!(" and {count} other locks"),
            };
            self.messages.push(Message::Notice(format!(
                "{pair} was not used for {first}{others}. With several locks, a comment takes precedence over the command line."
            )));
        }
    }

    /// Checks the lock that was `found` in a file, or else the one that `pairs` describe.
    fn check_lock(&mut self, found: Option<(&'a SourceFile, &FoundLock)>, pairs: &str) {
        let (file, lock) = found.unzip();
        let (input, notices) = Input::new(lock.cloned(), pairs);
        if !notices.is_empty() {
            let place = found.map(|(file, lock)| format!("{}:{}: ", file.name, lock.line));
            let messages: Vec<String> = notices.iter().map(Notice::message).collect();
            self.reject(place.unwrap_or_default() + &messages.join(" "));
            return;
        }

        let assessment = assess_with_provenance(&input.query, input.provenance());
        let status = assessment.current.lock_status(self.options.warnings);
        let mut report = Report::of(&assessment);
        report.cite_sources(&input);
        self.locks.push(CheckedLock { file, input, assessment, report, status });
    }

    /// Rejects every `locksim:` comment that no lock can use.
    fn reject_stray_comments(&mut self) {
        for file in self.files {
            for &StrayComment { line, reason } in &file.document.stray_comments {
                self.reject(format!("{}:{line}: {}", file.name, describe_stray_comment(reason)));
            }
        }
    }

    /// Checks the lock that logs the error message in `text`, or reports that there is no lock.
    fn check_message(&mut self, text: &str) {
        if let Some((_, rule)) = violated_rule(text) {
            return self.reject(format!("{rule} For a fix, check the file that has your values."));
        }
        let known = look_up(text).filter(|result| result.is_certain);
        if let Some(symptom) = known.as_ref().and_then(|result| result.matches.first()) {
            let lock = symptom.apply_to(&CheckQuery::parse("").0).print();
            return self.check_lock(None, &Input::merge_pairs(&lock, &self.options.pairs));
        }

        let names: Vec<&str> = LibrarySpec::all().map(|library| library.name).collect();
        let hint = unsupported_tool(text).map_or_else(
            || format!("We can read {} and Redis SET NX.", names.join(", ")),
            |(tool, query)| format!("We do not model {tool}, but you can check the lease beneath it: locksim check '{query}' lease=… work=…"),
        );
        self.reject(format!("no lock found. {hint}"));
    }
}
