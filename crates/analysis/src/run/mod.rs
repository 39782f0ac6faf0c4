//! Sorts the events of a run by client and by meaning, for all that is shown or said about it.

mod events;
mod holders;
mod parts;
mod progress;
mod reads;
mod veil;

pub use holders::{Mistake, Pursuit};
use locksim_model::{
    ClientId, Duration, Ended, EventKind, Policy, Proof, Property, Route, Setup, Time, Token,
    Topic, Trace, WorkloadKind, Write,
};
use locksim_params::{Params, Resolved};
pub use parts::{
    Arrival, Casualty, ClientAttempt, ClockSet, DelayedMessage, Interval, Overlap, Partition,
    Refused, Saved, ServerKey, ServiceFault, ServiceFaultKind, Turn,
};
pub use progress::ScheduledJob;
pub(super) use progress::work_overlaps;
pub use reads::Read;

/// Later than everything: the end of what does not end.
pub const NEVER: Time = Time::NEVER;

/// A run, sorted by what it means.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Run {
    /// Whether it has only what A knows: see [`Run::veiled`].
    pub is_veiled: bool,
    /// The validated URL parameters of the run.
    pub resolved: Resolved,
    /// What the model made of them.
    pub trace: Trace,
    /// The clients, from A on.
    pub clients: Vec<ClientAttempt>,
    /// What clients did when they began again, with an entry for each time.
    pub later: Vec<ClientAttempt>,
    /// The turns with the lock, in order.
    pub turns: Vec<Turn>,
    /// The keys, if there are several servers.
    pub keys: Vec<ServerKey>,
    /// When nobody could get the lock, since its last holder had failed.
    pub held_back: Vec<Interval>,
    /// What happened to the lock service.
    pub service_faults: Vec<ServiceFault>,
    /// What the clients read.
    pub reads: Vec<Read>,
    /// The periods of a scheduled job.
    pub jobs: Vec<ScheduledJob>,
    /// When a live client wanted to work and nobody did, from the first turn with the lock on.
    pub idle: Vec<Interval>,
    /// The writes that the storage took.
    pub saved: Vec<Saved>,
    /// Those that it refused.
    pub refused: Vec<Refused>,
    /// The first time that two clients could both count on the lock.
    pub lease_overlap: Option<Overlap>,
    /// Each time that two jobs or two leaders were at work.
    pub work_overlaps: Vec<Overlap>,
    /// The last moment at which something happens that is worth a look.
    pub end: Time,
}

impl Run {
    /// Simulates a run, and sorts its events.
    pub fn of(resolved: &Resolved) -> Run {
        Run::from_trace(resolved, Trace::of(*resolved.setup()))
    }

    /// Returns the URL parameters, for code that shows or edits them. [`Run::setup`] has the facts.
    pub fn params(&self) -> &Params {
        self.resolved.params()
    }

    /// Sorts the events of a run that was made with these parameters.
    pub fn from_trace(resolved: &Resolved, trace: Trace) -> Run {
        let (mut clients, mut later) = (Vec::new(), Vec::new());
        for id in trace.setup.client_ids() {
            let (first, others) = events::client(id, &trace);
            clients.push(first);
            later.extend(others);
        }
        let work_overlaps = work_overlaps(&trace);
        let mut run = Run {
            is_veiled: false,
            end: events::end(&trace, resolved.params().scenario),
            resolved: *resolved,
            clients,
            later,
            turns: events::turns(&trace),
            keys: events::keys(&trace),
            held_back: Vec::new(),
            service_faults: events::service_faults(&trace),
            reads: Vec::new(),
            jobs: progress::jobs(&trace, &work_overlaps),
            idle: progress::idle(&trace),
            saved: Vec::new(),
            refused: Vec::new(),
            lease_overlap: None,
            work_overlaps,
            trace,
        };
        let proofs = run.trace.proofs();
        run.note_writes(&proofs);
        for event in &run.trace.events {
            if let EventKind::HeldBack { until } = event.kind {
                run.held_back.push(Interval { from: event.at, to: until });
            }
        }
        for turn in &mut run.turns {
            turn.servers = run.keys.iter().filter(|key| is_held(key, turn)).count();
            let own = run.clients.iter().chain(&run.later);
            let mut own = own.filter(|client| client.id == turn.client);
            let is_within = |over: &Time| turn.span.contains(*over) && *over > turn.span.from;
            if turn.why == Some(Ended::Expired)
                && let Some(over) = own.find_map(|client| client.lease_over.filter(is_within))
            {
                turn.lease_over = over;
            }
        }
        for client in run.clients.iter_mut().chain(&mut run.later) {
            client.find_loss(&run.turns);
        }
        // A leader reads too often to show it.
        if !run.repeats() {
            run.reads = run.find_reads();
        }
        run.lease_overlap = run.find_lease_overlap(&proofs);
        run
    }

    /// The setup of the run.
    pub fn setup(&self) -> &Setup {
        &self.trace.setup
    }

    /// What the clients do with the lock.
    pub fn workload(&self) -> WorkloadKind {
        self.setup().workload.kind()
    }

    /// Whether the clients do their work again and again.
    pub fn repeats(&self) -> bool {
        self.workload().repeats()
    }

    /// What a client did.
    pub fn client(&self, id: ClientId) -> &ClientAttempt {
        &self.clients[id.index()]
    }

    /// Everything that clients did, with an entry for each time that one began.
    pub fn tries(&self) -> impl Iterator<Item = &ClientAttempt> {
        self.clients.iter().chain(&self.later)
    }

    /// What a client did at a moment.
    pub fn client_at(&self, id: ClientId, at: Time) -> &ClientAttempt {
        let later = self.later.iter().rfind(|client| client.id == id && client.from <= at);
        later.unwrap_or(self.client(id))
    }

    /// Who has a turn with the lock, by its place.
    pub fn holder(&self, turn: usize) -> &ClientAttempt {
        let own = self.tries().find(|client| client.turn == Some(turn));
        own.unwrap_or(self.client(self.turns[turn].client))
    }

    /// Whether a turn began with a renewal of client-go that took a lost lock again.
    pub(crate) fn is_retaken(&self, turn: &Turn) -> bool {
        let client = self.client_at(turn.client, turn.span.from);
        self.setup().profile().is_timed_by_waiters()
            && client.lost.is_some_and(|lost| lost < turn.span.from)
            && turn.span.from < client.done
    }

    /// Whether a lock ended because TCP keepalive gave up on its holder.
    pub fn has_keepalive_timeout(&self) -> bool {
        let keepalive = self.setup().profile().keepalive();
        self.turns.iter().filter(|turn| turn.why == Some(Ended::Disconnected)).any(|turn| {
            let mut cuts = self.tries().filter(|it| it.id == turn.client).flat_map(|it| &it.cuts);
            cuts.any(|cut| cut.span.from + keepalive == turn.span.to)
        })
    }

    /// How many servers there are, if there are several.
    pub fn servers(&self) -> Option<usize> {
        Some(usize::from(self.setup().servers())).filter(|&servers| servers > 1)
    }

    /// Whether there are several servers, and something happens to single ones.
    pub fn is_about_servers(&self) -> bool {
        let is_cut = self.tries().flat_map(|client| &client.cuts).any(|cut| cut.server.is_some());
        self.servers().is_some() && (is_cut || !self.service_faults.is_empty())
    }

    /// The token of a turn, if the storage checks tokens. Otherwise it would only distract.
    pub fn checked_token(&self, turn: &Turn) -> Option<Token> {
        turn.token.filter(|_| self.setup().check.policy() == Policy::Fencing)
    }

    /// All writes that arrived at the storage, in order.
    pub fn arrivals(&self) -> Vec<Arrival> {
        let arrival = |at: Time, write: Write, is_decisive: bool| Arrival {
            at,
            write,
            is_decisive,
            is_slow: self.is_slow(&write, at),
        };
        let saved = self.saved.iter().map(|saved| {
            arrival(saved.at, saved.write, !saved.lost.is_empty() || saved.is_duplicate)
        });
        let refused = self.refused.iter().map(|refused| arrival(refused.at, refused.write, true));
        let mut all: Vec<Arrival> = saved.chain(refused).collect();
        all.sort_by_key(|arrival| arrival.at);
        all
    }

    /// The writes that the picture makes room for. Of a leader's, those are the late ones, the first
    /// refusal and the last loss.
    pub fn featured_arrivals(&self) -> Vec<Arrival> {
        let decisive = [self.refused.first().map(|it| it.write), self.loss().map(|it| it.write)];
        let mut all = self.arrivals();
        all.retain(|it| {
            !self.workload().is_leader() || it.is_slow || decisive.contains(&Some(it.write))
        });
        all
    }

    /// Whether a write took much longer than messages do.
    pub fn is_slow(&self, write: &Write, arrived: Time) -> bool {
        let usual = self.setup().longest_trip() * 3;
        arrived.since(write.sent) > usual.max(Duration::from_millis(300))
    }

    /// The last write that made data disappear.
    pub fn loss(&self) -> Option<&Saved> {
        self.saved.iter().rev().find(|saved| !saved.lost.is_empty())
    }

    /// Everybody whose data disappeared, in order.
    pub fn losers(&self) -> Vec<ClientId> {
        union(self.saved.iter().flat_map(|saved| saved.lost.iter().copied()))
    }

    /// The first late write that was refused.
    pub fn first_late_refusal(&self) -> Option<&Refused> {
        self.refused.iter().find(|refused| refused.late)
    }

    /// The first write that was refused though its sender had the lock.
    pub fn conflict(&self) -> Option<&Refused> {
        self.refused.iter().find(|refused| !refused.late)
    }

    /// Whether a client has the lock at a moment, by the account of the service.
    pub(crate) fn has_lock(&self, client: ClientId, at: Time) -> bool {
        self.turns.iter().any(|turn| turn.client == client && turn.span.contains(at))
    }

    /// The turn of the client that has the lock at a moment, by the account of the service.
    pub fn turn_at(&self, at: Time) -> Option<&Turn> {
        self.turns.iter().find(|turn| turn.span.contains(at))
    }

    /// The clients that think at a moment that they have the lock, whether they do or not.
    pub fn believers(&self, at: Time) -> impl Iterator<Item = ClientId> {
        self.tries()
            .filter(move |it| it.got.is_some_and(|got| got <= at) && at < it.done)
            .map(|it| it.id)
    }

    /// Whether the last lease that a client knew of was over at a moment.
    pub(crate) fn is_lease_over(&self, client: ClientId, at: Time) -> bool {
        self.lease_end(client, at).is_some_and(|end| end <= at)
    }

    /// The end of the last lease that a client knew of at a moment.
    pub(crate) fn lease_end(&self, client: ClientId, at: Time) -> Option<Time> {
        let events = self.trace.events.iter().rev();
        let mut own = events.filter(|event| event.at <= at && event.client() == Some(client));
        own.find_map(|event| match event.kind {
            EventKind::Acquired { until, .. } | EventKind::Extended { until } => Some(until),
            _ => None,
        })
    }

    /// The first turn of a single update, and the end of its lease, if the lock ends before that.
    pub fn unused_lease(&self) -> Option<(&Turn, Time)> {
        let turn = self.turns.first().filter(|_| !self.repeats() && self.servers().is_none())?;
        let until = self.lease_end(turn.client, turn.span.to)?;
        (turn.span.to < until && until != NEVER).then_some((turn, until))
    }

    /// The first late write that was accepted.
    pub(crate) fn first_late_save(&self) -> Option<&Saved> {
        self.saved.iter().find(|saved| saved.late)
    }

    /// The first write that made data disappear, or was a duplicate.
    pub fn first_harm(&self) -> Option<&Saved> {
        self.saved.iter().find(|saved| saved.is_duplicate || !saved.lost.is_empty())
    }

    /// Who loses the lock at a moment without releasing it.
    pub fn casualty(&self, at: Time) -> Option<Casualty> {
        let is_lost = |turn: &&Turn| turn.span.to == at && turn.why != Some(Ended::Released);
        let client = self.turns.iter().find(is_lost)?.client;
        let is_left = |key: &&ServerKey| key.client == client && key.span.contains(at);
        Some(Casualty { client, servers_left: self.keys.iter().filter(is_left).count() })
    }

    /// The client that stays with the old primary in a failover at a moment.
    pub fn left_behind(&self, at: Time) -> Option<ClientId> {
        self.trace
            .events
            .iter()
            .filter(|event| event.at == at)
            .find_map(|event| event.kind.left_behind())
    }

    /// The message that tells a client of its turn, if it is held up or lost. `None` with several
    /// servers, because each sends its own.
    pub(crate) fn stray_grant<'a>(
        &self,
        client: &'a ClientAttempt,
        turn: usize,
    ) -> Option<&'a DelayedMessage> {
        let turn = self.turns.get(turn).filter(|turn| turn.client == client.id)?;
        let is_news = |delayed: &&DelayedMessage| {
            delayed.at == turn.span.from
                && matches!(delayed.route, Route::FromService(_))
                && matches!(delayed.topic, Topic::Grant | Topic::News)
        };
        client.delays.iter().find(is_news).filter(|_| self.servers().is_none())
    }

    /// Whether a turn expired by the clock of another client, while its lease was still good.
    pub(crate) fn is_misjudged(&self, turn: &Turn) -> bool {
        turn.why == Some(Ended::Expired)
            && self.setup().profile().goes_by_client_clocks()
            && !self.is_lease_over(turn.client, turn.span.to)
    }

    /// What happened to the lock service at the moment at which a turn ended.
    pub(crate) fn service_fault_at(&self, at: Time) -> Option<&ServiceFault> {
        self.service_faults.iter().find(|fault| fault.span.from == at)
    }

    fn note_writes(&mut self, proofs: &[Proof]) {
        let proves = |property: Property, event: usize| {
            proofs.iter().any(|proof| {
                proof.property == property && proof.events.binary_search(&event).is_ok()
            })
        };
        for (index, event) in self.trace.events.iter().enumerate() {
            match event.kind {
                EventKind::WriteAccepted { write, version } => {
                    let (read, unread) = self
                        .saved
                        .split_at(self.saved.partition_point(|it| it.version <= write.base));
                    let parts_of = |saved: &[Saved]| {
                        saved.last().map(|it| it.parts.clone()).unwrap_or_default()
                    };
                    let parts = union(parts_of(read).into_iter().chain([write.client]));
                    let lost = if write.period.is_some() {
                        // An e-mail replaces nothing.
                        Vec::new()
                    } else if self.repeats() {
                        // A leader has many lines in the file, so its name there proves nothing.
                        union(unread.iter().map(|it| it.write.client))
                    } else {
                        union(parts_of(unread).into_iter().filter(|part| !parts.contains(part)))
                    };
                    let late = proves(Property::LateWrite, index);
                    self.saved.push(Saved {
                        event: index,
                        at: event.at,
                        write,
                        version,
                        late,
                        parts,
                        lost,
                        is_duplicate: proves(Property::Duplicate, index),
                    });
                }
                EventKind::WriteRejected { write, why } => {
                    let late = proves(Property::LateRefusal, index);
                    self.refused.push(Refused { event: index, at: event.at, write, late, why });
                }
                _ => {}
            }
        }
    }

    fn find_lease_overlap(&self, proofs: &[Proof]) -> Option<Overlap> {
        let proof = proofs.iter().find(|proof| proof.property == Property::LeaseOverlap)?;
        let at = |place: usize| proof.events.get(place).map(|&event| self.trace.events[event].at);
        let (from, to) = (at(0)?, at(1).unwrap_or(self.end));
        let had = |client: &&ClientAttempt| {
            client.got.is_some_and(|got| got <= from) && client.done > from
        };
        let clients: Vec<ClientId> = union(self.tries().filter(had).map(|client| client.id));
        let clients = clients[clients.len().saturating_sub(2)..].to_vec();
        (clients.len() == 2).then_some(Overlap { span: Interval { from, to }, clients })
    }
}

/// Several clients in order, each once.
fn union(clients: impl Iterator<Item = ClientId>) -> Vec<ClientId> {
    let mut all: Vec<ClientId> = clients.collect();
    all.sort_unstable();
    all.dedup();
    all
}

/// Whether a client had a key when its turn began.
fn is_held(key: &ServerKey, turn: &Turn) -> bool {
    key.client == turn.client && key.span.from <= turn.span.from && key.span.to > turn.span.from
}
