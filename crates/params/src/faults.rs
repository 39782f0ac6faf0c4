//! The text form of a fault list: comma-separated entries of the form `kind:target:start` or
//! `kind:target:start:duration`. It never needs percent-encoding.
//!
//! The start is either a time in seconds or a step in a client's job (an [`Anchor`]). A step can be
//! followed by `~` and an offset in seconds, so `work~0.25` means 0.25 s after the work begins. The
//! step is that of the targeted client, or of client A if the fault targets a server.
//!
//! Keywords can be abbreviated to two letters (`partition` to three) to shorten a long URL.

use locksim_model::fault::TargetKind;
use locksim_model::{
    Anchor, ClientId, Duration, Extent, Fault, FaultKind, FaultList, Route, ServerId, Service,
    ServiceKind, Setup, Start, Target, Time,
};

use super::durations::{humanize_duration, parse_duration, print_duration};
use super::ranges;
use crate::Keyword;
use crate::quoting::quotable;

/// An example of a crash after which the client restarts.
const RESTART_EXAMPLE: &str = "crash:A:1:4";

/// Describes the allowed values with an example of each fault kind, as a phrase that can follow
/// "Expected".
pub fn describe_allowed() -> String {
    let mut examples = Vec::new();
    for &kind in FaultKind::ALL {
        examples.push(example(kind));
        if kind == FaultKind::Crash {
            examples.push(RESTART_EXAMPLE);
        }
    }
    format!("{} (up to {}, separated by commas)", examples.join(", "), FaultList::MAX)
}

/// Describes the syntax of a single entry, as a short phrase that can follow "Expected".
fn describe_syntax() -> String {
    // Inserting in order keeps a copy of the sorting algorithm out of the page's first download.
    let mut keywords: Vec<&str> = Vec::new();
    for keyword in FaultKind::ALL.iter().map(|kind| kind_keyword(*kind)) {
        if let Err(index) = keywords.binary_search(&keyword) {
            keywords.insert(index, keyword);
        }
    }
    let sample = example(FaultKind::Pause);
    format!("an entry like {sample}, starting with one of {}", keywords.join(", "))
}

/// Returns an example of this fault kind as it is written in the URL parameter `faults`.
///
/// The example's first word defines the kind's keyword. The parser must be able to tell the kinds
/// apart by their abbreviated keyword and their target.
pub fn example(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Pause => "pause:A:work~0.25:8",
        FaultKind::Crash => "crash:A:2",
        FaultKind::Delay => "delay:A-storage:write:8",
        FaultKind::Partition => "partition:A-service:2:7",
        FaultKind::ClockJump => "jump:redis2:1.5:10",
        FaultKind::Restart => "crash:redis3:4:2",
        FaultKind::Failover => "failover:service:1",
        FaultKind::MessageLoss => "lose:service-A:0",
        FaultKind::ClockRollback => "back:A:1:6",
        FaultKind::SplitBrain => "split:A:1:10",
        FaultKind::Outage => "outage:service:7:14",
        FaultKind::Hang => "hang:A:1",
        FaultKind::Shutdown => "stop:A:2",
        FaultKind::Revoke => "revoke:A:3",
        FaultKind::RefusingOutage => "refuse:service:7:14",
        FaultKind::DroppingOutage => "drop:service:7:14",
        FaultKind::StateLossOutage => "forget:service:7:14",
        FaultKind::ReleaseFailure => "leak:A:0",
    }
}

/// Returns the keyword for a fault kind in the URL parameter `faults`. A server restart and a
/// client crash both use `crash`.
fn kind_keyword(kind: FaultKind) -> &'static str {
    example(kind).split(':').next().unwrap_or_default()
}

/// The minimum length of an abbreviated keyword.
const MIN_PREFIX_LEN: usize = 2;

/// Returns the length of the shortest abbreviation of a fault's keyword. A partition needs three
/// letters, because `pa` means a pause.
fn min_keyword_len(kind: FaultKind) -> usize {
    MIN_PREFIX_LEN + usize::from(kind == FaultKind::Partition)
}

/// The target keyword for the only server, or for all servers.
const SERVICE: &str = "service";
/// The target prefix for one of several servers, followed by the server's number.
const SERVER: &str = "redis";
/// The target keyword for the storage that clients write to.
const STORAGE: &str = "storage";

/// What is wrong with an entry of a fault list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EntryError {
    /// It does not have the form of any fault.
    Malformed,
    /// It lacks the duration or amount that this kind of fault needs.
    MissingDuration(FaultKind),
    /// It has a duration, although this kind of fault takes none.
    UnexpectedDuration(FaultKind),
    /// Its start, or its offset from a point in a client's job, is out of range.
    LateStart,
    /// Its duration is out of range.
    LongDuration,
    /// The amount by which it adjusts a clock is out of range.
    LargeAdjustment,
}

impl EntryError {
    /// Describes what is allowed instead, as a phrase that can follow "Expected".
    pub(super) fn describe_expected(self) -> String {
        let at_most =
            |noun: &str, limit| [noun, " of at most ", &humanize_duration(limit)].concat();
        match self {
            EntryError::Malformed => describe_syntax(),
            EntryError::MissingDuration(kind) => {
                let noun = if kind.is_clock_change() { "an amount" } else { "a duration" };
                [noun, " after the start, as in ", example(kind)].concat()
            }
            EntryError::UnexpectedDuration(kind) => ["no duration, as in ", example(kind)].concat(),
            EntryError::LateStart => at_most("a start", ranges::MAX_FAULT_START.since(Time::ZERO)),
            EntryError::LongDuration => at_most("a duration", *ranges::FAULT.end()),
            EntryError::LargeAdjustment => at_most("a clock change", *ranges::JUMP.end()),
        }
    }
}

/// An entry that a fault list leaves out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Rejection<'a> {
    /// A malformed entry or one that is out of range, with its position from 1.
    Invalid(usize, &'a str, EntryError),
    /// The first entry that no longer fits.
    OverLimit,
}

/// Parses a fault list, and returns the entries that are invalid or exceed its capacity too.
pub fn parse(text: &str) -> (FaultList, Vec<Rejection<'_>>) {
    let mut list = FaultList::default();
    let mut rejections = Vec::new();
    for (index, entry) in text.split(',').enumerate().filter(|(_, entry)| !entry.is_empty()) {
        let fault = match parse_fault(entry) {
            Ok(fault) => fault,
            Err(error) => {
                rejections.push(Rejection::Invalid(index + 1, entry, error));
                continue;
            }
        };
        let Some(extended) = list.with(fault) else {
            rejections.push(Rejection::OverLimit);
            break;
        };
        list = extended;
    }
    (list, rejections)
}

/// Returns the sentence that states how many faults a list can have.
pub(crate) fn describe_limit() -> String {
    format!("A run can have at most {} faults.", FaultList::MAX)
}

/// Returns `fault` as it is written in the list `text`, or in its usual form if it is not from there.
pub(crate) fn quote_entry(fault: &Fault, text: &str) -> String {
    let entry = text.split(',').find(|entry| parse_fault(entry) == Ok(*fault));
    entry.map_or_else(|| print_fault(fault), quotable)
}

/// Says why a run of `service` cannot have the fault `entry`, which is of this `kind`.
pub(crate) fn describe_unsupported(entry: &str, kind: FaultKind, service: ServiceKind) -> String {
    let is_possible = |service: &ServiceKind| {
        !Setup::new(Service::new(*service, Duration::from_secs(5))).targets(kind).is_empty()
    };
    if is_possible(&service) {
        return format!("The fault {entry} targets a client or server that is not in this run.");
    }
    let others: Vec<&str> =
        ServiceKind::ALL.iter().copied().filter(is_possible).map(Keyword::keyword).collect();
    format!(
        "The fault {entry} is not possible with service={}. It requires one of {}.",
        service.keyword(),
        others.join(", ")
    )
}

/// Parses a fault list and checks it against `setup`.
///
/// # Errors
///
/// Returns one message for each entry that is invalid or is not possible in the run.
pub fn parse_for_setup(text: &str, setup: &Setup) -> Result<FaultList, Vec<String>> {
    let (list, rejections) = parse(text);
    let invalid = rejections.iter().map(|rejection| match rejection {
        // The editor shows the syntax beside its errors.
        Rejection::Invalid(position, entry, EntryError::Malformed) => {
            format!("Invalid entry {position}: {entry}.")
        }
        Rejection::Invalid(position, entry, error) => {
            format!("Invalid entry {position}: {entry}. Expected {}.", error.describe_expected())
        }
        Rejection::OverLimit => describe_limit(),
    });
    let missing = list.iter().filter(|fault| !setup.supports_fault(fault)).map(|fault| {
        describe_unsupported(&quote_entry(fault, text), fault.kind, setup.service.kind())
    });
    let errors: Vec<String> = invalid.chain(missing).collect();
    if errors.is_empty() { Ok(list) } else { Err(errors) }
}

fn parse_fault(entry: &str) -> Result<Fault, EntryError> {
    let (fault, duration) = parse_fields(entry).ok_or(EntryError::Malformed)?;
    let fits = |extent: &&Extent| extent.amount().is_some() == duration.is_some();
    let extent = match (fault.kind.rules().extents.iter().find(fits), duration) {
        (Some(extent), _) => extent.with_amount(duration.unwrap_or_default()),
        (None, Some(_)) => return Err(EntryError::UnexpectedDuration(fault.kind)),
        (None, None) => return Err(EntryError::MissingDuration(fault.kind)),
    };

    let fault = Fault { extent, ..fault };
    if ranges::is_fault_in_range(&fault) {
        Ok(fault)
    } else if !ranges::is_start_in_range(fault.start) {
        Err(EntryError::LateStart)
    } else if fault.kind.is_clock_change() {
        Err(EntryError::LargeAdjustment)
    } else {
        Err(EntryError::LongDuration)
    }
}

/// Parses an entry into a fault whose extent is still to be chosen, and its duration if it has one.
fn parse_fields(entry: &str) -> Option<(Fault, Option<Duration>)> {
    let mut parts = entry.split(':');
    let keyword = parts.next()?;
    let target = parts.next()?;
    let start = parts.next()?;
    let duration = match parts.next() {
        Some(duration) => Some(parse_duration(duration)?),
        None => None,
    };
    if parts.next().is_some() {
        return None;
    }

    let mut candidates = FaultKind::ALL.iter().filter(|&&kind| {
        keyword.len() >= min_keyword_len(kind) && kind_keyword(kind).starts_with(keyword)
    });
    candidates.find_map(|&kind| {
        let rules = kind.rules();
        let target =
            rules.targets.iter().find_map(|&target_kind| parse_target(target, target_kind))?;
        let start = parse_start(start, target.client().unwrap_or(ClientId::A))?;
        Some((Fault { kind, target, start, extent: Extent::Instant }, duration))
    })
}

fn parse_target(text: &str, kind: TargetKind) -> Option<Target> {
    let (from, to) = text.split_once('-').unwrap_or((text, ""));
    let [from, to] = [from, to].map(|end| expand_prefix(end, &[SERVICE, STORAGE]).unwrap_or(end));
    match kind {
        TargetKind::Connection => {
            Some(Target::Connection(parse_client(from)?, parse_server_or_all(to)?))
        }
        TargetKind::Message => parse_message_target(from, to),
        _ if !to.is_empty() => None,
        TargetKind::Client => parse_client(from).map(Target::Client),
        TargetKind::Server => parse_server(from).map(Target::Server),
        TargetKind::Service if from == SERVICE => Some(Target::Service),
        TargetKind::Service => None,
    }
}

/// Parses the target of a message fault, which affects the next message between two endpoints.
fn parse_message_target(from: &str, to: &str) -> Option<Target> {
    Some(match (parse_client(from), parse_client(to)) {
        (Some(client), None) if to == STORAGE => Target::Message(client, Route::ToStorage),
        (Some(client), None) => Target::Message(client, Route::ToService(parse_server_or_all(to)?)),
        (None, Some(client)) if from == STORAGE => Target::Message(client, Route::FromStorage),
        (None, Some(client)) => {
            Target::Message(client, Route::FromService(parse_server_or_all(from)?))
        }
        (Some(_), Some(_)) | (None, None) => return None,
    })
}

/// Parses the name of a lock server. The keyword `service` means all servers and yields
/// `Some(None)`.
fn parse_server_or_all(text: &str) -> Option<Option<ServerId>> {
    if text == SERVICE { Some(None) } else { parse_server(text).map(Some) }
}

/// Prints the start of a fault, with its keyword truncated to `max_len` letters.
pub(crate) fn print_start(start: Start, max_len: usize) -> String {
    match start {
        Start::At(at) => print_duration(at.since(Time::ZERO)),
        Start::After { anchor, offset, .. } => {
            let keyword = anchor.keyword().get(..max_len).unwrap_or(anchor.keyword());
            if offset.is_zero() {
                keyword.into()
            } else {
                [keyword, "~", &print_duration(offset)].concat()
            }
        }
    }
}

/// Parses the start of a fault: a time, or a point in the job of `client`.
pub(crate) fn parse_start(text: &str, client: ClientId) -> Option<Start> {
    let (anchor, offset) = text.split_once('~').unwrap_or((text, "0"));
    match expand_prefix(anchor, Anchor::KEYWORDS).and_then(Anchor::from_keyword) {
        Some(anchor) => Some(Start::After { client, anchor, offset: parse_duration(offset)? }),
        None => Some(Start::At(Time::ZERO + parse_duration(text)?)),
    }
}

/// Returns the first keyword that starts with `text`, if `text` is long enough to be an
/// abbreviation.
fn expand_prefix(text: &str, keywords: &[&'static str]) -> Option<&'static str> {
    keywords
        .iter()
        .copied()
        .find(|keyword| text.len() >= MIN_PREFIX_LEN && keyword.starts_with(text))
}

fn parse_client(text: &str) -> Option<ClientId> {
    ClientId::first(ClientId::MAX).find(|client| client.to_string() == text)
}

fn parse_server(text: &str) -> Option<ServerId> {
    if text == SERVICE {
        return Some(ServerId::FIRST);
    }

    let prefix_len = text.trim_end_matches(|last: char| last.is_ascii_digit()).len();
    let (prefix, number) = text.split_at(prefix_len);
    expand_prefix(prefix, &[SERVER])?;
    let number: u8 = number.parse().ok()?;
    ServerId::first(ServerId::MAX).find(|server| server.number() == number)
}

/// Prints a fault list in the format that [`parse`] accepts.
pub fn print(list: &FaultList) -> String {
    list.iter().map(print_fault).collect::<Vec<String>>().join(",")
}

/// Prints a fault list with abbreviated keywords, which [`parse`] also accepts.
pub(crate) fn print_abbreviated(list: &FaultList) -> String {
    let faults = list.iter().map(|fault| print_truncated(fault, MIN_PREFIX_LEN));
    faults.collect::<Vec<String>>().join(",")
}

/// Prints one entry of a fault list.
pub fn print_fault(fault: &Fault) -> String {
    print_truncated(fault, usize::MAX)
}

/// Prints an entry with each keyword truncated to `max_len` letters, or to its shortest
/// abbreviation if that is longer.
fn print_truncated(fault: &Fault, max_len: usize) -> String {
    let truncate = |keyword: &'static str| keyword.get(..max_len).unwrap_or(keyword);
    let name = |server: ServerId| [truncate(SERVER), &server.number().to_string()].concat();
    let end = |server: Option<ServerId>| server.map_or(truncate(SERVICE).into(), name);
    let target = match fault.target {
        Target::Client(client) => client.to_string(),
        Target::Connection(client, server) | Target::Message(client, Route::ToService(server)) => {
            format!("{client}-{}", end(server))
        }
        Target::Message(client, Route::FromService(server)) => format!("{}-{client}", end(server)),
        Target::Message(client, Route::ToStorage) => format!("{client}-{}", truncate(STORAGE)),
        Target::Message(client, Route::FromStorage) => format!("{}-{client}", truncate(STORAGE)),
        Target::Server(server) => name(server),
        Target::Service => end(None),
    };
    let start = print_start(fault.start, max_len);
    let duration = fault
        .extent
        .amount()
        .map(|duration| [":", &print_duration(duration)].concat())
        .unwrap_or_default();
    let kind = kind_keyword(fault.kind);
    let kind = kind.get(..max_len.max(min_keyword_len(fault.kind))).unwrap_or(kind);
    [kind, ":", &target, ":", &start, &duration].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fault_kind_round_trips() {
        let text = "pause:A:work~0.25:8,crash:B:2,delay:C-storage:write:8,partition:A-service:2:7,\
                    partition:A-redis4:0,jump:redis2:1.5:10,crash:redis3:4:2,crash:redis1:acquired,\
                    failover:service:checked~1,delay:A-service:1:3,delay:redis2-B:work:3,\
                    lose:A-redis5:1,lose:service-A:0,lose:storage-B:write,lose:A-storage:0,\
                    jump:B:1:6";
        let (list, invalid) = parse(text);
        assert!(invalid.is_empty(), "{invalid:?}");
        assert_eq!(print(&list), text);
        let text = "back:A:work~1:2.5,split:A:1:10,split:B:acquired,outage:service:2h:10m,hang:A:1,\
                    hang:B:work:3,stop:A:6,revoke:A:3,crash:A:1:4,stop:B:work~1:0";
        let (list, invalid) = parse(text);
        assert!(invalid.is_empty(), "{invalid:?}");
        assert_eq!(print(&list), text);
    }

    #[test]
    fn abbreviated_list_round_trips() {
        let text = "pause:A:work~0.25:8,crash:B:2,delay:C-storage:write:8,partition:A-service:acquired:7,\
                    jump:redis2:checked:10,failover:service:1,back:B:1:2,split:A:3";
        let (list, _) = parse(text);
        let short =
            "pa:A:wo~0.25:8,cr:B:2,de:C-st:wr:8,par:A-se:ac:7,ju:re2:ch:10,fa:se:1,ba:B:1:2,sp:A:3";
        assert_eq!(print_abbreviated(&list), short);
        assert_eq!(parse(short), (list, Vec::new()));
        for invalid in [
            "p:A:1:2",
            "pa:A-service:1:2",
            "pauses:A:1:2",
            ":A:1:2",
            "pause:A:w:2",
            "pause:A::2",
            "jump:r2:1:2",
            "jump:2:1:2",
        ] {
            assert_eq!(parse(invalid).1.len(), 1, "{invalid}");
        }
    }

    #[test]
    fn service_keyword_targets_first_server() {
        assert_eq!(print(&parse("jump:service:0.5:10").0), "jump:redis1:0.5:10");
    }

    #[test]
    fn invalid_entries_are_reported_by_position_and_valid_entries_kept() {
        let (list, invalid) = parse("pause:A:1:2,pause:F:1:2,nonsense,,revoke:A:1:1,failover:A:1");
        assert_eq!(print(&list), "pause:A:1:2");
        let expected = [
            Rejection::Invalid(2, "pause:F:1:2", EntryError::Malformed),
            Rejection::Invalid(3, "nonsense", EntryError::Malformed),
            Rejection::Invalid(
                5,
                "revoke:A:1:1",
                EntryError::UnexpectedDuration(FaultKind::Revoke),
            ),
            Rejection::Invalid(6, "failover:A:1", EntryError::Malformed),
        ];
        assert_eq!(invalid, expected);
    }

    #[test]
    fn parse_for_setup_rejects_whole_list_if_any_entry_is_invalid() {
        let parse_list = |text| parse_for_setup(text, crate::Resolved::default().setup());
        assert!(parse_list("crash:A:1,crash:B:2").is_ok());
        let errors = |text| parse_list(text).expect_err(text);
        assert_eq!(
            errors("pause:A:49h:1,cr:se:1:2"),
            [
                "Invalid entry 1: pause:A:49h:1. Expected a start of at most 48 h.",
                "The fault cr:se:1:2 is not possible with service=etcd. It requires one of redis, redlock.",
            ]
        );
        assert_eq!(
            errors("crash:A:1,crash:Z:1,crash:C:2,sleep:A:1"),
            [
                "Invalid entry 2: crash:Z:1.",
                "Invalid entry 4: sleep:A:1.",
                "The fault crash:C:2 targets a client or server that is not in this run.",
            ]
        );
    }

    #[test]
    fn rejects_entries_out_of_range_or_over_capacity() {
        for text in [
            "pause:A:1:172801",
            "pause:A:172801:1",
            "pause:A:work~172801:1",
            "jump:redis1:0:864001",
        ] {
            assert_eq!(parse(text).1.len(), 1, "{text}");
        }
        let many = vec!["crash:A:1"; 18].join(",");
        assert_eq!(parse(&many).1, [Rejection::OverLimit]);
    }

    #[test]
    fn each_example_parses_to_its_kind_even_when_abbreviated() {
        for &kind in FaultKind::ALL {
            let (list, _) = parse(example(kind));
            assert_eq!(list.first().map(|fault| fault.kind), Some(kind));
            assert_eq!(parse(&print_abbreviated(&list)).0, list, "{kind:?}");
        }
    }
}
