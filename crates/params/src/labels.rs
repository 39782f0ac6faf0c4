//! The texts that an author gives a run: its heading, and the names of its lanes.

use arrayvec::ArrayString;
use locksim_model::ClientId;

/// The largest number of bytes in a character.
const CHAR_LEN: usize = 4;

/// A line of plain text of at most `BYTES / 4` characters, which may be empty.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Label<const BYTES: usize>(ArrayString<BYTES>);

/// The heading above a run.
pub type Heading = Label<{ 80 * CHAR_LEN }>;

/// The name of a client, of the lock service or of storage.
pub type Name = Label<{ 24 * CHAR_LEN }>;

impl<const BYTES: usize> Label<BYTES> {
    /// The largest number of characters.
    pub const MAX_LEN: usize = BYTES / CHAR_LEN;

    /// Returns `text` as a label, or `None` if it is too long. Whitespace becomes single spaces, and a
    /// character that would control a terminal, reorder the text or invalidate XML becomes U+FFFD.
    pub fn new(text: &str) -> Option<Self> {
        let line = plain_line(text, Self::MAX_LEN)?;
        ArrayString::from(&line).ok().map(Label)
    }

    /// Returns the text, unless it is empty.
    pub fn get(&self) -> Option<&str> {
        if self.0.is_empty() { None } else { Some(&self.0) }
    }
}

fn plain_line(text: &str, max_len: usize) -> Option<String> {
    let mut line = String::new();
    let mut count = 0;
    for letter in text.trim().chars() {
        let plain = match letter {
            _ if letter.is_whitespace() => ' ',
            '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}' => {
                '\u{fffd}'
            }
            _ if letter.is_control() => '\u{fffd}',
            _ => letter,
        };
        if plain != ' ' || !line.ends_with(' ') {
            line.push(plain);
            count += 1;
        }
    }
    if count <= max_len { Some(line) } else { None }
}

/// Something that has a lane and a card, and that an author can name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Participant {
    /// A client.
    Client(ClientId),
    /// The lock service.
    Service,
    /// Storage, or the receiver of a job.
    Storage,
}

/// The keyword of each [`Participant`].
const KEYWORDS: [&str; 7] = ["A", "B", "C", "D", "E", "service", "storage"];

impl Participant {
    fn index(self) -> usize {
        match self {
            Participant::Client(client) => client.index(),
            Participant::Service => KEYWORDS.len() - 2,
            Participant::Storage => KEYWORDS.len() - 1,
        }
    }
}

/// The names of a run's participants, which a URL lists as `A:billing-1,storage:invoices`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Names([Name; KEYWORDS.len()]);

impl Names {
    /// Parses a list. Returns `None` if an entry names no participant, or its name is too long.
    pub fn parse(text: &str) -> Option<Names> {
        let mut names = Names::default();
        for entry in text.split(',').filter(|entry| !entry.trim().is_empty()) {
            let (keyword, name) = entry.split_once(':')?;
            let is_meant = |known: &&str| known.eq_ignore_ascii_case(keyword.trim());
            names.0[KEYWORDS.iter().position(is_meant)?] = Name::new(name)?;
        }
        Some(names)
    }

    /// Prints the list in the format that [`Names::parse`] accepts.
    pub fn print(&self) -> String {
        let entry = |(keyword, name): (&&str, &Name)| Some([keyword, ":", name.get()?].concat());
        KEYWORDS.iter().zip(&self.0).filter_map(entry).collect::<Vec<String>>().join(",")
    }

    /// Returns the name of a participant, if it has one.
    pub fn get(&self, participant: Participant) -> Option<&str> {
        self.0[participant.index()].get()
    }

    /// Returns these names without that of `participant`.
    #[must_use]
    pub fn without(mut self, participant: Participant) -> Names {
        self.0[participant.index()] = Name::default();
        self
    }

    /// Returns these names with another one for `participant`, or `None` if that is too long or has a
    /// comma.
    pub fn with(mut self, participant: Participant, name: &str) -> Option<Names> {
        if name.contains(',') {
            return None;
        }
        self.0[participant.index()] = Name::new(name)?;
        Some(self)
    }
}
