//! Makes the captions of the story from events. The step log has its own sentences, in
//! `words/steps`.

use super::{Beat, BeatKind, Weight};
use crate::show::phrases::{never_get_the_lock, number, seconds};
use crate::show::run::{ClientAttempt, Run, Turn};
use crate::show::words::{capital, server_name, service_name};
use crate::sim::{
    ClientId, Duration, Ended, Event, EventKind, GaveUp, Node, ServerId, Time, WorkloadKind,
};

/// The turning points of a run, in order, without their times.
pub fn beats(run: &Run) -> Vec<Beat> {
    let writer = CaptionWriter { run, service: service_name(run.setup().service.kind()) };
    let mut beats: Vec<Beat> = match run.repeats() {
        true => writer.without_repeats(),
        false => run
            .trace
            .events
            .iter()
            .enumerate()
            .filter_map(|(index, event)| writer.beat(index, event))
            .collect(),
    };
    let waiting = &run.trace.outcome.waiting;
    if !waiting.is_empty() {
        let caption = never_get_the_lock(run, waiting);
        beats.push(Beat { is_key: true, ..great(BeatKind::Never, run.end, caption) });
    }
    beats.sort_by_key(|beat| beat.at);
    let caption = match run.workload() {
        WorkloadKind::Update => "Each client reads the file, adds a line, and saves it.",
        WorkloadKind::Cron => {
            "Every client has a timer for the job. Only one should send the e-mail."
        }
        WorkloadKind::Leader => "One client leads and keeps writing. Another stands by.",
    }
    .into();
    beats.insert(0, great(BeatKind::Intro, Time::ZERO, caption));
    beats
}

pub(super) struct CaptionWriter<'a> {
    pub run: &'a Run,
    pub service: &'static str,
}

/// A turning point of usual weight.
pub(super) fn usual(kind: BeatKind, at: Time, caption: String) -> Beat {
    Beat {
        at,
        kind,
        caption,
        before: None,
        client: None,
        from: at,
        to: at,
        message: None,
        weight: Weight::Usual,
        is_key: false,
        least: 0.0,
        start: 0.0,
        travel: 0.0,
        flight: 0.0,
        pause: 0.0,
        since: Time::ZERO,
    }
}

pub(super) fn great(kind: BeatKind, at: Time, caption: String) -> Beat {
    Beat { weight: Weight::Great, ..usual(kind, at, caption) }
}

fn minor(kind: BeatKind, at: Time, caption: String) -> Beat {
    Beat { weight: Weight::Minor, ..usual(kind, at, caption) }
}

/// A moment that only separates two things that happen at once.
pub(super) const INSTANT: Duration = Duration::from_millis(1);

impl CaptionWriter<'_> {
    pub fn beat(&self, index: usize, event: &Event) -> Option<Beat> {
        let at = event.at;
        match (event.actor, event.kind) {
            (Node::Client(id), kind) => self.of_client(self.run.client_at(id, at), at, kind),
            (Node::Storage, EventKind::WriteAccepted { .. }) => {
                let saved = self.run.saved.iter().find(|saved| saved.event == index)?;
                Some(self.saved(saved))
            }
            (Node::Storage, EventKind::WriteRejected { .. }) => {
                let refused = self.run.refused.iter().find(|refused| refused.event == index)?;
                Some(self.refused(refused))
            }
            (Node::Storage, _) => None,
            (Node::Server(server), kind) => self.of_service(index, server, at, kind),
        }
    }

    fn of_client(&self, client: &ClientAttempt, at: Time, kind: EventKind) -> Option<Beat> {
        let (id, service) = (client.id, self.service);
        let has_got =
            client.got.is_some_and(|got| got <= at) && (!self.run.repeats() || at < client.done);
        let beat = match kind {
            EventKind::CutOff { server: Some(server), .. } => {
                self.few_servers(client, server, at)?
            }
            EventKind::CutOff { server: None, .. } if has_got => usual(
                BeatKind::Fault,
                at,
                format!("Then {id} loses touch with {service}, but keeps working."),
            ),
            EventKind::CutOff { server: None, .. } => {
                usual(BeatKind::Fault, at, format!("{id} cannot reach {service}."))
            }
            EventKind::Extended { .. }
                if client.renewals.first() == Some(&at) && self.run.has_lock(id, at) =>
            {
                let again = if client.renewals.len() > 1 { " again and again" } else { "" };
                minor(BeatKind::Client, at, format!("{id} renews its lease{again}."))
            }
            EventKind::Paused { length } => self.froze(client, at, length, has_got),
            EventKind::Woke if self.run.repeats() && at > client.done => {
                minor(BeatKind::Client, at, format!("{id} wakes up."))
            }
            EventKind::Woke if client.got.is_some_and(|got| got < at) => self.woke(client, at),
            EventKind::Read { .. } => self.read(id, at)?,
            EventKind::Checked { good: true } if self.run.is_lease_over(id, at) => {
                let caption =
                    format!("{id} looks at its lease: still good, by a clock that is wrong.");
                great(BeatKind::Client, at, caption)
            }
            EventKind::Checked { good: true }
                if client.lost.zip(client.sent).is_some_and(|(lost, sent)| sent > lost) =>
            {
                usual(BeatKind::Client, at, format!("{id} looks at its lease: still good."))
            }
            EventKind::ClockSet { to, by, .. } => {
                let to = to.word();
                let caption = format!("{id}’s clock is set {to} by {}.", seconds(by));
                usual(BeatKind::Fault, at, caption)
            }
            EventKind::Acquired { .. } => self.heard_late(client, at)?,
            EventKind::Delayed { .. } => self.delayed_message(client, at)?,
            EventKind::WriteSent { .. } if self.is_stuck(id, at) => {
                let caption = format!("{id} sends its data. It gets stuck on the way.");
                Beat { to: at + INSTANT, ..great(BeatKind::Client, at, caption) }
            }
            EventKind::GaveUp { why } => {
                let caption = match why {
                    GaveUp::LeaseOver | GaveUp::Obeyed if !self.run.is_lease_over(id, at) => {
                        format!("{id} takes its lock for lost, and stops.")
                    }
                    GaveUp::LeaseOver => {
                        format!("{id} looks at its lease. It is over, so {id} stops.")
                    }
                    GaveUp::Obeyed => format!("{id} sees that its lease is over, and stops."),
                    GaveUp::Resigned if self.run.has_lock(id, at) => format!(
                        "{id} cannot be sure of its lock, and gives up. The lock is still its own."
                    ),
                    GaveUp::Resigned => format!("{id} has lost the lock, and stops leading."),
                    GaveUp::InDoubt => format!("{id} has lost touch with {service}, and stops."),
                    GaveUp::SessionEnded => {
                        format!("{id} has lost its place in the queue, and gives up.")
                    }
                    GaveUp::Unanswered => {
                        format!("{id} gets no answer from the storage, and stops.")
                    }
                };
                Beat { is_key: true, ..great(BeatKind::Client, at, caption) }
            }
            EventKind::Hung => great(
                BeatKind::Fault,
                at,
                format!("Then {id}’s work hangs. Its library does not notice."),
            ),
            EventKind::Recovered => usual(BeatKind::Client, at, format!("{id}’s work goes on.")),
            EventKind::Stopped { releases } => great(
                BeatKind::Fault,
                at,
                format!(
                    "{id} is shut down{}.",
                    if releases { "" } else { ", and releases nothing" }
                ),
            ),
            EventKind::Lingers { .. } => {
                usual(BeatKind::Client, at, format!("{id} is done, but does not release yet."))
            }
            EventKind::StartedOver => usual(BeatKind::Client, at, format!("{id} begins again.")),
            EventKind::Crashed if has_got && self.run.has_lock(id, at) => great(
                BeatKind::Fault,
                at,
                format!("Then {id} crashes, with the lock in its hands."),
            ),
            EventKind::Crashed => great(BeatKind::Fault, at, format!("{id} crashes.")),
            _ => return None,
        };
        Some(beat)
    }

    /// Whether the write that a client sends at a moment takes long.
    fn is_stuck(&self, id: ClientId, at: Time) -> bool {
        let arrivals = self.run.arrivals();
        arrivals.iter().any(|arrival| {
            arrival.is_slow && (arrival.write.client, arrival.write.sent) == (id, at)
        })
    }

    /// One caption for all servers that a client cannot reach. It comes with the first of them.
    fn few_servers(&self, client: &ClientAttempt, server: ServerId, at: Time) -> Option<Beat> {
        let cut: Vec<ServerId> = client
            .cuts
            .iter()
            .filter(|cut| cut.span.from == at)
            .filter_map(|cut| cut.server)
            .collect();
        if cut.first() != Some(&server) {
            return None;
        }
        let servers = self.run.servers()?;
        let (id, all) = (client.id, number(servers));
        let caption = match servers.saturating_sub(cut.len()) {
            0 => format!("{id} reaches none of the {all} servers."),
            reached => format!("{id} reaches only {} of the {all} servers.", number(reached)),
        };
        Some(usual(BeatKind::Fault, at, caption))
    }

    fn froze(&self, client: &ClientAttempt, at: Time, length: Duration, has_got: bool) -> Beat {
        let id = client.id;
        if !has_got {
            return usual(BeatKind::Fault, at, format!("{id} freezes while it waits."));
        }
        let got = client.got.unwrap_or(at);
        let first = client.freezes.iter().find(|freeze| freeze.from >= got);
        let is_first = first.is_some_and(|freeze| freeze.from == at);
        let again = if is_first { "" } else { " again" };
        let caption = format!("Then {id} freezes{again} for {}.", seconds(length));
        let least = if is_first { 2_000.0 } else { 0.0 };
        Beat { to: at + INSTANT, least, ..usual(BeatKind::Fault, at, caption) }
    }

    fn woke(&self, client: &ClientAttempt, at: Time) -> Beat {
        let (id, service) = (client.id, self.service);
        let soon = |then: Option<Time>| {
            then.is_some_and(|then| then >= at && then.since(at) < INSTANT * 500)
        };
        let is_gone = client.lost.is_some_and(|lost| lost <= at);
        let caption = if soon(client.gave_up.map(|(at, _)| at)) {
            format!("{id} wakes up.")
        } else if is_gone && client.learned.is_some_and(|learned| learned.since(at) < INSTANT * 50)
        {
            format!("{id} wakes up, and learns that its lock is gone.")
        } else if is_gone {
            format!("{id} wakes up, and thinks the lock is still its own.")
        } else if self.run.is_lease_over(id, at) {
            let who =
                if self.run.setup().profile().is_timed_by_waiters() { "a waiter" } else { service };
            format!("{id} wakes up before {who} has noticed.")
        } else {
            format!("{id} wakes up in time.")
        };
        if is_gone {
            Beat { is_key: true, ..great(BeatKind::Client, at, caption) }
        } else {
            minor(BeatKind::Client, at, caption)
        }
    }

    fn of_service(
        &self,
        index: usize,
        server: ServerId,
        at: Time,
        kind: EventKind,
    ) -> Option<Beat> {
        let (run, service) = (self.run, self.service);
        let ended = |turn: &&Turn| turn.span.to == at && turn.why != Some(Ended::Released);
        let gone = run.turns.iter().find(ended).map(|turn| turn.client);
        let beat = match kind {
            EventKind::Granted { client, .. } => return self.granted(index, client, at),
            EventKind::Ended { client, .. } => return self.ended(client, at),
            EventKind::HeldBack { until } => {
                let held = seconds(until.since(at));
                let after = match run.turns.iter().rfind(|turn| turn.span.to <= at) {
                    Some(turn) => format!(", in case {} still writes", turn.client),
                    None => String::new(),
                };
                let caption = format!("{service} gives the lock to nobody for {held}{after}.");
                great(BeatKind::Client, at, caption)
            }
            EventKind::Jumped { .. } => {
                let effect = match (gone, run.servers()) {
                    (Some(client), Some(_)) => {
                        let left = number(run.servers_left(client, at));
                        format!("{client} has only {left} left, and does not know.")
                    }
                    (Some(client), None) => {
                        format!("{client}’s lock is gone, and {client} does not know.")
                    }
                    (None, _) => "The lock does not mind.".into(),
                };
                great(BeatKind::Fault, at, format!("One server’s clock jumps ahead. {effect}"))
            }
            EventKind::Slewed { .. } => usual(
                BeatKind::Fault,
                at,
                "A server’s clock runs a little too fast from now on.".into(),
            ),
            EventKind::Promoted { .. } => {
                let effect = match gone {
                    Some(client) => format!("The new server has never heard of {client}’s lock."),
                    None if run.turns.iter().any(|turn| turn.span.contains(at)) => {
                        "The new server knows the lock.".into()
                    }
                    None => "Nobody has the lock just then.".into(),
                };
                great(BeatKind::Fault, at, format!("{service} fails over. {effect}"))
            }
            EventKind::Prolonged { client, by } if self.is_first(index) => {
                let caption = format!("{by} renews its lease. But the key is {client}’s by now.");
                great(BeatKind::Client, at, caption)
            }
            EventKind::LivesOn { client, .. } => {
                let caption = format!("The old server lives on, and {client} still talks to it.");
                great(BeatKind::Fault, at, caption)
            }
            EventKind::Remembered { client } => {
                let caption = format!("The new server thinks that {client} still has the lock.");
                usual(BeatKind::Fault, at, caption)
            }
            EventKind::StaysLocked { client, missed: true } => usual(
                BeatKind::Fault,
                at,
                format!("{client} unlocks on another connection. The lock stays."),
            ),
            EventKind::OutageBegan => {
                great(BeatKind::Fault, at, format!("{service} is down. Nobody gets an answer."))
            }
            EventKind::OutageEnded => {
                usual(BeatKind::Fault, at, format!("{service} answers again."))
            }
            EventKind::LeaderLost => usual(
                BeatKind::Fault,
                at,
                format!("{service} loses its leader. Nobody gets an answer."),
            ),
            EventKind::LeaderElected => {
                let knows = run.turns.iter().any(|turn| turn.span.from < at && turn.span.to >= at);
                let effect = if knows { " It knows about the lock." } else { "" };
                minor(BeatKind::Fault, at, format!("A new leader takes over.{effect}"))
            }
            EventKind::ServerDown { .. } => {
                let name = server_name(server, run.setup());
                let caption = if run.servers().is_some() {
                    format!("{} restarts, and forgets its keys.", capital(&name))
                } else {
                    format!("{} goes down, and forgets its locks.", capital(&name))
                };
                usual(BeatKind::Fault, at, caption)
            }
            _ => return None,
        };
        Some(beat)
    }

    /// Whether nothing of the same kind has happened before an event.
    fn is_first(&self, index: usize) -> bool {
        let events = &self.run.trace.events;
        !events[..index].iter().any(|event| event.kind == events[index].kind)
    }
}
