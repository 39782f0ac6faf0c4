//! The state view: a card for the lock service, one for each client, and one for storage.
//!
//! [`Cards`] puts a snapshot into words. It states what is the case, and leaves causes to the
//! verdict. Each text has a fixed number of lines on the page, and a part that is optional is there
//! either for the whole run or not at all, so that no card changes its size.

mod client;
mod flights;
mod lock;
mod sheet;
mod storage;
mod words;

pub use client::{ClientCard, Connection, ConnectionState, ProcessState};
pub use flights::{Flights, FlyingCopy, Pose};
pub use lock::{LockCard, Meter, ServerTile};
use locksim_analysis::Run;
use locksim_analysis::run::Failover;
use locksim_analysis::snapshot::{ClockOffset, Moment, Snapshot};
use locksim_model::{Duration, Fault, Setup};
pub use sheet::{Line, LineState, Sheet};
pub use storage::StorageCard;

/// The most clients whose cards fit side by side.
const MAX_CLIENTS: usize = 3;

/// Returns whether the state view can show a run of `setup`.
pub fn has_cards(setup: &Setup) -> bool {
    setup.client_ids().count() <= MAX_CLIENTS
}

/// The parts that the cards have only if a fault needs them. A played run keeps those that it starts with,
/// so that an action changes neither the size of a card nor its past.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OptionalParts {
    /// The failover whose two servers get a tile each.
    failover: Option<Failover>,
    has_server_names: bool,
    has_client_clocks: bool,
}

impl OptionalParts {
    /// Returns the parts that `run` needs. One that awaits the reader's faults reserves them.
    pub fn of(run: &Run) -> OptionalParts {
        let faults = &run.setup().faults;
        let is_reserved = run.params().awaits_faults();
        let changes_client_clock =
            |fault: &Fault| fault.kind.is_clock_change() && fault.target.client().is_some();
        OptionalParts {
            failover: run.failover(),
            has_server_names: is_reserved
                || faults.iter().any(|fault| fault.target.server().is_some()),
            has_client_clocks: faults.iter().any(changes_client_clock)
                || (is_reserved && run.setup().profile().uses_client_clocks()),
        }
    }
}

/// The content of all cards at one instant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Cards {
    /// The card of the lock service.
    pub lock: LockCard,
    /// The clients' cards, in alphabetical order.
    pub clients: Vec<ClientCard>,
    /// The card of storage.
    pub storage: StorageCard,
}

impl Cards {
    /// Returns the cards for a moment of a run that [has cards](has_cards).
    pub fn at(run: &Run, moment: impl Into<Moment>, parts: OptionalParts) -> Cards {
        let moment = moment.into();
        let snapshot = &Snapshot::of(run, moment);
        let is_over = moment.at >= run.end && moment.pending_event.is_none();
        let setup = run.setup();
        let client = |client| ClientCard::of(client, snapshot, setup, parts);
        Cards {
            lock: LockCard::of(&snapshot.service, setup, parts, is_over),
            clients: snapshot.clients.iter().map(client).collect(),
            storage: StorageCard::of(&snapshot.storage, setup),
        }
    }
}

/// A few words on a card.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Phrase {
    /// The words, which may be none.
    pub text: String,
    /// How they stand out.
    pub emphasis: Emphasis,
}

/// How a [`Phrase`] stands out.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Emphasis {
    /// Not at all.
    #[default]
    Quiet,
    /// As the main point of its card.
    Strong,
    /// As a fault, a false belief or a loss.
    Alert,
    /// As a check that has stopped a stale write.
    Safe,
}

impl Emphasis {
    fn of(self, text: impl Into<String>) -> Phrase {
        Phrase { text: text.into(), emphasis: self }
    }
}

/// Formats a duration in one unit, rounded to a tenth: "4.6 s", "2.0 min".
fn format_tenths(duration: Duration) -> String {
    let (tenth_millis, unit) = match duration.as_millis() {
        ..99_950 => (100, "s"),
        99_950..5_997_000 => (6_000, "min"),
        _ => (360_000, "h"),
    };
    let tenths = duration.div_round(Duration::from_millis(tenth_millis));
    format!("{}.{}\u{a0}{unit}", tenths / 10, tenths % 10)
}

/// Formats a duration like [`format_tenths`], but without a zero tenth: "6 s".
fn format_short(duration: Duration) -> String {
    format_tenths(duration).replace(".0", "")
}

/// Says how far a clock is off ("+6 s") or, if it is slewed, in which direction ("fast"). Returns
/// `None` for a correct clock.
fn describe_offset(
    ClockOffset { forward, backward }: ClockOffset,
    setup: &Setup,
) -> Option<String> {
    let offset = forward.max(backward).saturating_sub(forward.min(backward));
    if offset.is_zero() {
        return None;
    }

    let (sign, pace) = if forward > backward { ('+', "fast") } else { ('−', "slow") };
    Some(match setup.slew {
        Some(_) => pace.into(),
        None if offset.as_millis() < 100 => format!("{sign}{}\u{a0}ms", offset.as_millis().max(1)),
        None => format!("{sign}{}", format_short(offset)),
    })
}
