//! How a list of faults is written: `kind:where:start` or `kind:where:start:length`, with commas
//! between them, and with no character that a link has to escape.
//!
//! A start is a number of seconds, or a point of a client's job with an offset in seconds after
//! `~`. For a fault of a client, this is a point in the job of that client. For a fault of a
//! server, it is one in A’s.
//!
//! The first two letters of each word are enough, so that a long link can be made shorter.

use crate::sim::{
    Anchor, ClientId, Direction, Fault, FaultKind, FaultList, Params, Route, ServerId, Start, Time,
};

use super::value::{parse_seconds, print_seconds};

/// What is allowed, in words that follow "it takes".
pub const ALLOWED: &str = "pause:A:work~0.25:8, crash:A:2, delay:A-storage:write:8, \
                           lose:service-A:0, cut:A-service:2:7, jump:redis2:1.5:10, back:A:1:6, \
                           crash:redis3:4:2, failover:service:1, split:A:1:10, outage:service:7:14, hang:A:1, stop:A:6 or \
    revoke:A:3, up to 16 of them with commas between";

/// The words for the kinds of faults.
const KINDS: &[&str] =
    &[PAUSE, CRASH, DELAY, LOSE, CUT, JUMP, BACK, FAILOVER, SPLIT, OUTAGE, HANG, STOP, REVOKE];
const PAUSE: &str = "pause";
const CRASH: &str = "crash";
const DELAY: &str = "delay";
const LOSE: &str = "lose";
const CUT: &str = "cut";
const JUMP: &str = "jump";
const BACK: &str = "back";
const FAILOVER: &str = "failover";
const SPLIT: &str = "split";
const OUTAGE: &str = "outage";
const HANG: &str = "hang";
const STOP: &str = "stop";
const REVOKE: &str = "revoke";

/// How many letters of a word are enough to tell it from the others.
const ENOUGH: usize = 2;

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
        let fault = parse_fault(entry).filter(Fault::is_in_range);
        if !fault.is_some_and(|fault| list.push(fault)) {
            wrong.push((index + 1, entry));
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
pub fn read(text: &str, params: &Params) -> Result<FaultList, Vec<String>> {
    let (list, wrong) = parse(text);
    let senseless =
        wrong.iter().map(|(place, entry)| format!("Entry {place}, {entry}, is not possible."));
    let missing = list.iter().filter(|fault| !params.has_place_for(fault)).map(|fault| {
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
        Some(length) => Some(parse_seconds(length)?),
        None => None,
    };
    if parts.next().is_some() {
        return None;
    }
    let (here, there) = place.split_once('-').unwrap_or((place, ""));
    let [here, there] = [here, there].map(|end| full(end, &[SERVICE, STORAGE]).unwrap_or(end));
    let kind = match (full(kind, KINDS)?, client(here), there) {
        (PAUSE, Some(client), "") => FaultKind::Pause { client, length: length? },
        (CRASH, Some(client), "") if length.is_none() => FaultKind::Crash { client },
        (CRASH, None, "") => FaultKind::ServerCrash { server: server(here)?, down: length },
        (DELAY, ..) => {
            let (client, route) = route(here, there)?;
            FaultKind::Delay { client, route, by: Some(length?) }
        }
        (LOSE, ..) if length.is_none() => {
            let (client, route) = route(here, there)?;
            FaultKind::Delay { client, route, by: None }
        }
        (CUT, Some(client), SERVICE) => FaultKind::Partition { client, server: None, length },
        (CUT, Some(client), there) => {
            FaultKind::Partition { client, server: Some(server(there)?), length }
        }
        (JUMP, None, "") => FaultKind::Jump { server: server(here)?, by: length? },
        (JUMP, Some(client), "") => {
            FaultKind::SetClock { client, to: Direction::Ahead, by: length? }
        }
        (BACK, Some(client), "") => {
            FaultKind::SetClock { client, to: Direction::Back, by: length? }
        }
        (SPLIT, Some(client), "") => FaultKind::Split { client, length },
        (OUTAGE, None, "") if here == SERVICE => FaultKind::Outage { length: length? },
        (HANG, Some(client), "") => FaultKind::Hang { client, length },
        (STOP, Some(client), "") if length.is_none() => FaultKind::Stop { client },
        (REVOKE, Some(client), "") if length.is_none() => FaultKind::Revoke { client },
        (FAILOVER, None, "") if here == SERVICE && length.is_none() => FaultKind::Failover,
        _ => return None,
    };
    Some(Fault { start: parse_start(start, kind.client().unwrap_or(ClientId::A))?, kind })
}

/// The way of a message from one end to the other, and its client.
fn route(from: &str, to: &str) -> Option<(ClientId, Route)> {
    let servers = |end: &str| if end == SERVICE { Some(None) } else { server(end).map(Some) };
    match (client(from), client(to)) {
        (Some(client), None) if to == STORAGE => Some((client, Route::ToStorage)),
        (Some(client), None) => Some((client, Route::ToService(servers(to)?))),
        (None, Some(client)) if from == STORAGE => Some((client, Route::FromStorage)),
        (None, Some(client)) => Some((client, Route::FromService(servers(from)?))),
        (Some(_), Some(_)) | (None, None) => None,
    }
}

fn parse_start(text: &str, client: ClientId) -> Option<Start> {
    let (point, offset) = text.split_once('~').unwrap_or((text, "0"));
    match full(point, Anchor::WORDS).and_then(Anchor::from_word) {
        Some(anchor) => Some(Start::After { client, anchor, offset: parse_seconds(offset)? }),
        None => Some(Start::At(Time::ZERO + parse_seconds(text)?)),
    }
}

/// The word that begins with a text, if the text is long enough.
fn full(text: &str, words: &[&'static str]) -> Option<&'static str> {
    words.iter().copied().find(|word| text.len() >= ENOUGH && word.starts_with(text))
}

fn client(text: &str) -> Option<ClientId> {
    ClientId::first(ClientId::MOST).find(|client| client.to_string() == text)
}

fn server(text: &str) -> Option<ServerId> {
    if text == SERVICE {
        return Some(ServerId::FIRST);
    }
    let (word, number) =
        text.split_at(text.trim_end_matches(|last: char| last.is_ascii_digit()).len());
    full(word, &[SERVER])?;
    let number: u8 = number.parse().ok()?;
    ServerId::first(ServerId::MOST).find(|server| server.number() == number)
}

/// Writes a list in the way [`parse`] reads it.
pub fn print(list: &FaultList) -> String {
    list.iter().map(print_fault).collect::<Vec<String>>().join(",")
}

/// Writes a list with words of two letters, which [`parse`] reads too.
pub(crate) fn print_short(list: &FaultList) -> String {
    let faults = list.iter().map(|fault| write(fault, ENOUGH));
    faults.collect::<Vec<String>>().join(",")
}

/// Writes one entry of a list.
pub(crate) fn print_fault(fault: &Fault) -> String {
    write(fault, usize::MAX)
}

/// Writes an entry, with at most `letters` letters of each word.
fn write(fault: &Fault, letters: usize) -> String {
    let cut = |word: &'static str| word.get(..letters).unwrap_or(word);
    let name = |server: ServerId| [cut(SERVER), &server.number().to_string()].concat();
    let end = |server: Option<ServerId>| server.map_or(cut(SERVICE).into(), name);
    let link = |client: ClientId, end: &str| [&client.to_string(), "-", end].concat();
    let back = |end: &str, client: ClientId| [end, "-", &client.to_string()].concat();
    let (word, place, length) = match fault.kind {
        FaultKind::Pause { client, length } => (PAUSE, client.to_string(), Some(length)),
        FaultKind::Crash { client } => (CRASH, client.to_string(), None),
        FaultKind::Delay { client, route, by } => {
            let place = match route {
                Route::ToStorage => link(client, cut(STORAGE)),
                Route::FromStorage => back(cut(STORAGE), client),
                Route::ToService(server) => link(client, &end(server)),
                Route::FromService(server) => back(&end(server), client),
            };
            (if by.is_some() { DELAY } else { LOSE }, place, by)
        }
        FaultKind::Partition { client, server, length } => {
            (CUT, link(client, &end(server)), length)
        }
        FaultKind::Jump { server, by } => (JUMP, name(server), Some(by)),
        FaultKind::ServerCrash { server, down } => (CRASH, name(server), down),
        FaultKind::SetClock { client, to: Direction::Ahead, by } => {
            (JUMP, client.to_string(), Some(by))
        }
        FaultKind::SetClock { client, to: Direction::Back, by } => {
            (BACK, client.to_string(), Some(by))
        }
        FaultKind::Outage { length } => (OUTAGE, cut(SERVICE).into(), Some(length)),
        FaultKind::Hang { client, length } => (HANG, client.to_string(), length),
        FaultKind::Stop { client } => (STOP, client.to_string(), None),
        FaultKind::Revoke { client } => (REVOKE, client.to_string(), None),
        FaultKind::Failover => (FAILOVER, cut(SERVICE).into(), None),
        FaultKind::Split { client, length } => (SPLIT, client.to_string(), length),
    };
    let start = match fault.start {
        Start::At(at) => print_seconds(at.since(Time::ZERO)),
        Start::After { anchor, offset, .. } if offset.is_zero() => cut(anchor.word()).into(),
        Start::After { anchor, offset, .. } => {
            [cut(anchor.word()), "~", &print_seconds(offset)].concat()
        }
    };
    let length = length.map(|length| [":", &print_seconds(length)].concat()).unwrap_or_default();
    [cut(word), ":", &place, ":", &start, &length].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_fault_is_written_as_it_is_read() {
        let text = "pause:A:work~0.25:8,crash:B:2,delay:C-storage:write:8,cut:A-service:2:7,\
                    cut:A-redis4:0,jump:redis2:1.5:10,crash:redis3:4:2,crash:redis1:acquired,\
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
        let text = "pause:A:work~0.25:8,crash:B:2,delay:C-storage:write:8,cut:A-service:acquired:7,\
                    jump:redis2:checked:10,failover:service:1,back:B:1:2,split:A:3";
        let (list, _) = parse(text);
        let short =
            "pa:A:wo~0.25:8,cr:B:2,de:C-st:wr:8,cu:A-se:ac:7,ju:re2:ch:10,fa:se:1,ba:B:1:2,sp:A:3";
        assert_eq!(print_short(&list), short);
        assert_eq!(parse(short), (list, Vec::new()));
        for wrong in [
            "p:A:1:2",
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
        let read = |text| read(text, &Params::default());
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
    fn every_example_of_what_is_allowed_is_allowed() {
        let examples = ALLOWED.split([',', ' ']).filter(|word| word.contains(':'));
        for example in examples {
            assert_eq!(parse(example).1, [], "{example}");
        }
    }
}
