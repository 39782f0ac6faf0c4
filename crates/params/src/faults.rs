//! How a list of faults is written: `kind:where:start` or `kind:where:start:length`, with commas
//! between them, and with no character that a link has to escape.
//!
//! A start is a number of seconds, or a point of a client's job with an offset in seconds after
//! `~`. For a fault of a client, this is a point in the job of that client. For a fault of a
//! server, it is one in A’s.
//!
//! The first two letters of each word are enough, so that a long link can be made shorter.

use locksim_model::{
    Anchor, ClientId, Extent, Fault, FaultKind, FaultList, Route, ServerId, Setup, Start, Target,
    TargetKind, Time,
};

use super::durations::{parse_duration, print_duration};
use super::ranges;
use crate::Keyword;
use crate::alias::Scope;

/// What is allowed, in words that follow "it takes".
pub fn describe_allowed() -> String {
    let examples: Vec<&str> = FaultKind::ALL.iter().map(|kind| example(*kind)).collect();
    format!("{}, up to {} of them with commas between", examples.join(", "), FaultList::MAX)
}

/// The same in fewer words, which follow "entries are".
pub(super) fn describe_syntax() -> String {
    let mut words: Vec<&str> = FaultKind::ALL.iter().map(|kind| kind_keyword(*kind)).collect();
    words.sort_unstable();
    words.dedup();
    format!("like {}, and begin with one of {}", example(FaultKind::Pause), words.join(", "))
}

/// Returns a sample entry of the key `faults`. Its first word is the keyword of `kind`. The first two
/// letters of that word, together with the target, must distinguish it from the other kinds.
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
        FaultKind::StateLossOutage => "forget:service:7:14",
        FaultKind::ReleaseFailure => "leak:A:0",
    }
}

/// The word for a kind in links. A restart shares `crash` with the crash of a client.
fn kind_keyword(kind: FaultKind) -> &'static str {
    example(kind).split(':').next().unwrap_or_default()
}

/// How many letters of a word are enough to tell it from the others.
const MIN_PREFIX_LEN: usize = 2;

/// Returns the length of the shortest abbreviation of a fault's keyword. A partition needs three
/// letters, because `pa` means a pause.
fn min_keyword_len(kind: FaultKind) -> usize {
    MIN_PREFIX_LEN + usize::from(kind == FaultKind::Partition)
}

/// The only server, or all of them.
const SERVICE: &str = "service";
/// One of several servers. Its number follows.
const SERVER: &str = "redis";
/// Where the clients write to.
const STORAGE: &str = "storage";

/// Reads a list. Entries that make no sense, or for which there is no more room, are left out;
/// their places are returned, counted from 1, with their texts.
pub fn parse(text: &str) -> (FaultList, Vec<(usize, &str)>) {
    let mut list = FaultList::default();
    let mut wrong = Vec::new();
    for (index, entry) in text.split(',').enumerate().filter(|(_, entry)| !entry.is_empty()) {
        match parse_fault(entry)
            .filter(ranges::is_fault_in_range)
            .and_then(|fault| list.with(fault))
        {
            Some(longer) => list = longer,
            None => wrong.push((index + 1, entry)),
        }
    }
    (list, wrong)
}

/// Reads a list of faults for a run with these settings.
///
/// # Errors
///
/// One sentence for each entry that makes no sense, or that needs a client or a server that does
/// not take part.
pub fn parse_for_setup(text: &str, setup: &Setup) -> Result<FaultList, Vec<String>> {
    let (list, wrong) = parse(text);
    let senseless =
        wrong.iter().map(|(place, entry)| format!("Entry {place}, {entry}, is not possible."));
    let missing = list.iter().filter(|fault| !setup.supports_fault(fault)).map(|fault| {
        let fault = print_fault(fault);
        format!("{fault} needs a client or a server that does not take part.")
    });
    let complaints: Vec<String> = senseless.chain(missing).collect();
    if complaints.is_empty() { Ok(list) } else { Err(complaints) }
}

fn parse_fault(entry: &str) -> Option<Fault> {
    let mut parts = entry.split(':');
    let (kind, place, start) = (parts.next()?, parts.next()?, parts.next()?);
    let length = match parts.next() {
        Some(length) => Some(parse_duration(length)?),
        None => None,
    };
    if parts.next().is_some() {
        return None;
    }
    let keyword = Scope::Fault.canonical(kind);
    let mut named = FaultKind::ALL.iter().filter(|&&kind| {
        keyword.len() >= min_keyword_len(kind) && kind_keyword(kind).starts_with(keyword)
    });
    named.find_map(|&kind| {
        let rules = kind.rules();
        let target = rules.targets.iter().find_map(|it| parse_target(place, *it))?;
        let fits = |extent: &&Extent| extent.amount().is_some() == length.is_some();
        let extent = rules.extents.iter().find(fits)?.with_amount(length.unwrap_or_default());
        let start = parse_start(start, target.client().unwrap_or(ClientId::A))?;
        Some(Fault { kind, target, start, extent })
    })
}

fn parse_target(text: &str, kind: TargetKind) -> Option<Target> {
    let (here, there) = text.split_once('-').unwrap_or((text, ""));
    let [here, there] =
        [here, there].map(|end| expand_prefix(end, &[SERVICE, STORAGE]).unwrap_or(end));
    match kind {
        TargetKind::Connection => {
            Some(Target::Connection(parse_client(here)?, parse_server_or_all(there)?))
        }
        TargetKind::Message => parse_message_target(here, there),
        _ if !there.is_empty() => None,
        TargetKind::Client => parse_client(here).map(Target::Client),
        TargetKind::Server => parse_server(here).map(Target::Server),
        TargetKind::Service => (here == SERVICE).then_some(Target::Service),
    }
}

/// The next message from one end to the other.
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

/// One lock server, or with the inner `None` all of them.
fn parse_server_or_all(text: &str) -> Option<Option<ServerId>> {
    if text == SERVICE { Some(None) } else { parse_server(text).map(Some) }
}

fn parse_start(text: &str, client: ClientId) -> Option<Start> {
    let (point, offset) = text.split_once('~').unwrap_or((text, "0"));
    match expand_prefix(point, Anchor::KEYWORDS).and_then(Anchor::from_keyword) {
        Some(anchor) => Some(Start::After { client, anchor, offset: parse_duration(offset)? }),
        None => Some(Start::At(Time::ZERO + parse_duration(text)?)),
    }
}

/// The word that begins with a text, if the text is long enough.
fn expand_prefix(text: &str, words: &[&'static str]) -> Option<&'static str> {
    words.iter().copied().find(|word| text.len() >= MIN_PREFIX_LEN && word.starts_with(text))
}

fn parse_client(text: &str) -> Option<ClientId> {
    ClientId::first(ClientId::MAX).find(|client| client.to_string() == text)
}

fn parse_server(text: &str) -> Option<ServerId> {
    if text == SERVICE {
        return Some(ServerId::FIRST);
    }
    let (word, number) =
        text.split_at(text.trim_end_matches(|last: char| last.is_ascii_digit()).len());
    expand_prefix(word, &[SERVER])?;
    let number: u8 = number.parse().ok()?;
    ServerId::first(ServerId::MAX).find(|server| server.number() == number)
}

/// Writes a list in the way [`parse`] reads it.
pub fn print(list: &FaultList) -> String {
    list.iter().map(print_fault).collect::<Vec<String>>().join(",")
}

/// Writes a list with words of two letters, which [`parse`] reads too.
pub(crate) fn print_abbreviated(list: &FaultList) -> String {
    let faults = list.iter().map(|fault| print_truncated(fault, MIN_PREFIX_LEN));
    faults.collect::<Vec<String>>().join(",")
}

/// Writes one entry of a list.
pub fn print_fault(fault: &Fault) -> String {
    print_truncated(fault, usize::MAX)
}

/// Writes an entry, with at most `letters` letters of each word.
fn print_truncated(fault: &Fault, letters: usize) -> String {
    let cut = |word: &'static str| word.get(..letters).unwrap_or(word);
    let name = |server: ServerId| [cut(SERVER), &server.number().to_string()].concat();
    let end = |server: Option<ServerId>| server.map_or(cut(SERVICE).into(), name);
    let place = match fault.target {
        Target::Client(client) => client.to_string(),
        Target::Connection(client, server) | Target::Message(client, Route::ToService(server)) => {
            format!("{client}-{}", end(server))
        }
        Target::Message(client, Route::FromService(server)) => format!("{}-{client}", end(server)),
        Target::Message(client, Route::ToStorage) => format!("{client}-{}", cut(STORAGE)),
        Target::Message(client, Route::FromStorage) => format!("{}-{client}", cut(STORAGE)),
        Target::Server(server) => name(server),
        Target::Service => end(None),
    };
    let start = match fault.start {
        Start::At(at) => print_duration(at.since(Time::ZERO)),
        Start::After { anchor, offset, .. } if offset.is_zero() => cut(anchor.keyword()).into(),
        Start::After { anchor, offset, .. } => {
            [cut(anchor.keyword()), "~", &print_duration(offset)].concat()
        }
    };
    let length = fault
        .extent
        .amount()
        .map(|length| [":", &print_duration(length)].concat())
        .unwrap_or_default();
    let kind = kind_keyword(fault.kind);
    let kind = kind.get(..letters.max(min_keyword_len(fault.kind))).unwrap_or(kind);
    [kind, ":", &place, ":", &start, &length].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_fault_is_written_as_it_is_read() {
        let text = "pause:A:work~0.25:8,crash:B:2,delay:C-storage:write:8,partition:A-service:2:7,\
                    partition:A-redis4:0,jump:redis2:1.5:10,crash:redis3:4:2,crash:redis1:acquired,\
                    failover:service:checked~1,delay:A-service:1:3,delay:redis2-B:work:3,\
                    lose:A-redis5:1,lose:service-A:0,lose:storage-B:write,lose:A-storage:0,\
                    jump:B:1:6";
        let (list, wrong) = parse(text);
        assert!(wrong.is_empty(), "{wrong:?}");
        assert_eq!(print(&list), text);
        let text = "back:A:work~1:2.5,split:A:1:10,split:B:acquired,outage:service:2h:10m,hang:A:1,\
                    hang:B:work:3,stop:A:6,revoke:A:3";
        let (list, wrong) = parse(text);
        assert!(wrong.is_empty(), "{wrong:?}");
        assert_eq!(print(&list), text);
    }

    #[test]
    fn a_list_in_fewer_letters_is_read_as_the_same() {
        let text = "pause:A:work~0.25:8,crash:B:2,delay:C-storage:write:8,partition:A-service:acquired:7,\
                    jump:redis2:checked:10,failover:service:1,back:B:1:2,split:A:3";
        let (list, _) = parse(text);
        let short =
            "pa:A:wo~0.25:8,cr:B:2,de:C-st:wr:8,par:A-se:ac:7,ju:re2:ch:10,fa:se:1,ba:B:1:2,sp:A:3";
        assert_eq!(print_abbreviated(&list), short);
        assert_eq!(parse(short), (list, Vec::new()));
        for wrong in [
            "p:A:1:2",
            "pa:A-service:1:2",
            "pauses:A:1:2",
            ":A:1:2",
            "pause:A:w:2",
            "pause:A::2",
            "jump:r2:1:2",
            "jump:2:1:2",
        ] {
            assert_eq!(parse(wrong).1.len(), 1, "{wrong}");
        }
    }

    #[test]
    fn a_single_server_can_be_called_by_its_service() {
        assert_eq!(print(&parse("jump:service:0.5:10").0), "jump:redis1:0.5:10");
    }

    #[test]
    fn bad_entries_are_named_with_their_places_and_the_others_stand() {
        let (list, wrong) = parse("pause:A:1:2,pause:F:1:2,nonsense,,crash:A:1:1,failover:A:1");
        assert_eq!(print(&list), "pause:A:1:2");
        let places: Vec<usize> = wrong.iter().map(|(place, _)| *place).collect();
        assert_eq!(places, [2, 3, 5, 6]);
    }

    #[test]
    fn a_list_that_is_entered_is_taken_as_a_whole_or_not_at_all() {
        let read = |text| parse_for_setup(text, crate::Resolved::default().setup());
        assert!(read("crash:A:1,crash:B:2").is_ok());
        let said = |text| read(text).expect_err(text);
        assert_eq!(
            said("crash:A:1,crash:Z:1,crash:C:2,sleep:A:1"),
            [
                "Entry 2, crash:Z:1, is not possible.",
                "Entry 4, sleep:A:1, is not possible.",
                "crash:C:2 needs a client or a server that does not take part.",
            ]
        );
    }

    #[test]
    fn what_is_out_of_range_or_one_too_many_is_wrong() {
        for text in [
            "pause:A:1:172801",
            "pause:A:172801:1",
            "pause:A:work~172801:1",
            "jump:redis1:0:864001",
        ] {
            assert_eq!(parse(text).1.len(), 1, "{text}");
        }
        let many = vec!["crash:A:1"; 18].join(",");
        assert_eq!(parse(&many).1.len(), 2);
    }

    #[test]
    fn the_example_of_each_kind_is_of_that_kind_also_with_words_of_two_letters() {
        for &kind in FaultKind::ALL {
            let (list, _) = parse(example(kind));
            assert_eq!(list.first().map(|fault| fault.kind), Some(kind));
            assert_eq!(parse(&print_abbreviated(&list)).0, list, "{kind:?}");
        }
    }
}
