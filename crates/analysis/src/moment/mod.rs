//! What each event of a run means to a reader. The log and the captions word the same moments.
//!
//! A moment knows what its event does not: that a client which wakes up has lost its lock, or how
//! often a refusal recurs. Each part of this module has the moments of one kind, and finds them.

mod fault;
mod history;
mod lock;
mod server;
mod storage;
mod turn;
mod veiled;
mod work;

pub use fault::{FaultMoment, Freeze, Reach, Waking};
use history::History;
pub use history::Rebuff;
pub use lock::{Awareness, LockMoment, Renewed};
use locksim_model::{ClientId, Ending, Event, EventKind, Node, ServerId, Time};
pub use server::ServerMoment;
pub use storage::{Rejection, Save, StorageMoment};
pub use turn::{Beginning, End, Grant, GrantKind, Handover, Lapse, TurnEnd, TurnMoment};
pub use work::{ReadRole, WorkMoment};

use super::folds::Folds;
pub use super::folds::Repeat;
use super::run::{Overlap, Run};

/// How many steps a run has at the most.
const MOST_STEPS: usize = 500;

/// An event, and what it means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Moment {
    /// The place of the event in [`Trace::events`](locksim_model::Trace::events). If the moment stands
    /// for several events, it is the first.
    pub event: usize,
    /// When it happens.
    pub at: Time,
    /// Who acts, or to whom it happens.
    pub actor: Node,
    /// What it means.
    pub meaning: Meaning,
    /// Whether it is a step of the log. If not, the steps around it tell enough, but a story that
    /// leaves those out may need it.
    pub is_step: bool,
}

/// What an event means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Meaning {
    /// A client asks for the lock, or learns something about it.
    Lock(ClientId, LockMoment),
    /// A client gets on with its work, or gives it up.
    Work(ClientId, WorkMoment),
    /// A fault of a client begins or ends.
    Fault(ClientId, FaultMoment),
    /// The service changes its mind about a client.
    Turn(ClientId, TurnMoment),
    /// A fault of a lock server begins or ends.
    Server(ServerId, ServerMoment),
    /// The storage expects a write, or decides about one.
    Storage(StorageMoment),
    /// Several jobs or leaders are at work from now on. Only the longest such time is told.
    AtOnce(Overlap),
    /// The events from here on repeat earlier ones for a while.
    Repeat(Repeat),
    /// The run has too many steps. After this moment, only its first harm follows.
    LeftOut,
    /// The run has reached a limit of the model, so its end is not known.
    CutShort,
}

/// The moments of a run, in order. The same thing at several servers at once is one moment, and so
/// are repeated tries, periods and updates.
pub fn moments(run: &Run) -> Vec<Moment> {
    if run.is_veiled {
        return veiled::moments(run);
    }
    let (trace, folds, mut history) = (&run.trace, Folds::of(&run.trace), History::new(run));
    let harm = run.first_harm().map(|saved| saved.event);
    let overlap = run.longest_work_overlap();
    let (mut moments, mut steps) = (Vec::new(), 0);
    for (index, event) in trace.events.iter().enumerate() {
        let summary = match steps {
            _ if index + 1 == trace.events.len() && trace.outcome.ending == Ending::CutShort => {
                Some(Meaning::CutShort)
            }
            MOST_STEPS => Some(Meaning::LeftOut),
            ..MOST_STEPS => folds.repeat_from(index).map(Meaning::Repeat),
            _ => None,
        };
        let is_shown = steps < MOST_STEPS && !folds.is_repeat(index);
        let is_news = is_shown && history.is_news(index);
        let is_wanted = is_news || Some(index) == harm || is_shown && is_turning_point(run, event);
        let own = is_wanted.then(|| meaning(&history, index)).flatten();
        let is_step = is_news && summary.is_none();
        let is_last_of_instant = trace.events.get(index + 1).is_none_or(|next| next.at > event.at);
        let at_once = overlap
            .filter(|it| it.span.from == event.at && is_last_of_instant)
            .cloned()
            .map(Meaning::AtOnce);
        for (meaning, is_step) in [(own, is_step), (at_once, true), (summary, true)] {
            if let Some(meaning) = meaning {
                moments.push(Moment {
                    event: index,
                    at: event.at,
                    actor: event.actor,
                    meaning,
                    is_step,
                });
                steps += usize::from(is_step);
            }
        }
        history.note(index);
    }
    moments
}

/// Whether a story may need an event that the log tells along with others.
fn is_turning_point(run: &Run, event: &Event) -> bool {
    match (event.kind, event.client()) {
        (EventKind::Granted { .. } | EventKind::Ended { .. } | EventKind::CutOff { .. }, _) => true,
        (EventKind::Extended { .. }, Some(id)) => {
            run.client_at(id, event.at).renewals.first() == Some(&event.at)
        }
        _ => false,
    }
}

fn meaning(history: &History, index: usize) -> Option<Meaning> {
    match history.events()[index].actor {
        Node::Client(me) => (LockMoment::of(history, index, me).map(|it| Meaning::Lock(me, it)))
            .or_else(|| WorkMoment::of(history, index, me).map(|it| Meaning::Work(me, it)))
            .or_else(|| FaultMoment::of(history, index, me).map(|it| Meaning::Fault(me, it))),
        Node::Server(server) => TurnMoment::of(history, index)
            .map(|(client, it)| Meaning::Turn(client, it))
            .or_else(|| ServerMoment::of(history, index).map(|it| Meaning::Server(server, it))),
        Node::Storage => StorageMoment::of(history, index).map(Meaning::Storage),
    }
}
