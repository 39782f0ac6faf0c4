//! The observer that keeps all that a trace needs, and attributes each fact to its fault.

use crate::activity::Activity;
use crate::causes::{
    AbandonedRenewal, ActivitySpan, Causes, Denial, EndingFault, FailedMessages, FaultId,
    IgnoredDenial, LeaseDeadline, LeasePeriod, LockEndCause, ObservedFault, ReleaseRetry,
    SentWrite, ServedRead,
};
use crate::event::{
    Event, EventKind, FencedRead, LockEndReason, MessageTopic, Observer, Write, WriteBlockReason,
};
use crate::fact::{Effect, Fact, Lease, LeaseOrigin, MessageFate, MessageHeader};
use crate::fault::{Extent, Fault, FaultKind, OutageMode, Route, Target};
use crate::node::{Attempt, ClientId, Generation, Node, ProcessId};
use crate::protocol::Protocol;
use crate::service::ServiceProfile;
use crate::setup::Setup;
use crate::time::{Duration, Interval, Time};

/// Records a run whose faults are all in its setup.
pub struct Recorder {
    pub events: Vec<Event>,
    pub fenced_reads: Vec<FencedRead>,
    pub causes: Causes,
    setup: Setup,
    profile: ServiceProfile,
    /// The fault that is being applied.
    starting: Option<StartedFault>,
    /// The faults that wait for a message, or for their client to get to a certain point.
    armed: Vec<StartedFault>,
    effects: Vec<(Effect, FaultId)>,
    /// The fault whose effect has ended most recently.
    last_ended: Option<FaultId>,
    /// When the current lease expires, if a promotion has rolled it back.
    rolled_back_to: Option<Time>,
    /// The fact about the next event, if that is the end of a lock.
    announcement: Option<Fact>,
    /// The end of the latest lock-delay.
    lock_delay_end: Time,
    clients: [ClientRecord; ClientId::MAX],
}

#[derive(Clone, Copy)]
struct StartedFault {
    fault: Fault,
    at: Time,
    id: Option<FaultId>,
}

#[derive(Clone, Copy, Default)]
struct ClientRecord {
    /// The generation of the client's latest process, and when that started.
    generation: Generation,
    started_at: Time,
    read_served_at: Time,
    lease_observed_at: Time,
    /// The number of streaks before the client's current attempt.
    earlier_streaks: usize,
    /// Whether a request for the lock has reached a server in the current step.
    has_asked: bool,
    /// The topic of the request to storage that a fault holds up in the current update, and that fault.
    storage_fault: Option<(MessageTopic, FaultId)>,
}

impl Observer for Recorder {
    fn observe(&mut self, event: Event) {
        self.begin_effect(&event);
        self.end_effects(&event);
        if let (EventKind::Restarted, Some(client)) = (event.kind, event.client()) {
            self.replace_process(client, &event);
        }

        let index = self.events.len();
        let announcement = self.announcement.take();
        match (event.kind, event.client()) {
            (EventKind::LockEnded { client, reason }, _) => {
                self.end_lock(&event, client, reason, announcement)
            }
            (EventKind::WriteSent { .. }, _) => self.causes.writes.push(SentWrite {
                event: index,
                arrival: None,
                fault: None,
                delay: Duration::ZERO,
                blocked_by: None,
                arrives_in_lock_delay: false,
            }),
            (EventKind::WriteBlocked { client, reason: WriteBlockReason::Partition }, _) => {
                self.block_write(client)
            }
            (EventKind::LockDelayBegan { until }, _) => self.lock_delay_end = until,
            (
                EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. },
                _,
            ) => self.receive_write(&write, event.at),
            (EventKind::Read { .. }, Some(client)) => {
                let served_at = self.clients[client.index()].read_served_at;
                self.causes.reads.push(ServedRead { event: index, served_at });
            }
            (kind, Some(client)) if kind.begins_attempt() => {
                self.clients[client.index()].earlier_streaks = self.causes.failed_messages.len()
            }
            _ => {}
        }
        self.events.push(event);
    }

    fn on_fault_start(&mut self, index: usize, at: Time) {
        self.causes.fault_starts.push(at);
        self.starting =
            self.setup.faults.get(index).map(|&fault| StartedFault { fault, at, id: None });
    }

    fn on_fact(&mut self, at: Time, fact: Fact) {
        match fact {
            Fact::FaultApplied => self.finish_start(),
            Fact::MessageFailed(header, fate, effect) => {
                if let Effect::NextMessage(client, route, delay) = effect {
                    self.fire_message_fault(
                        at,
                        header,
                        Target::Message(client, route),
                        delay,
                        effect,
                    );
                }
                self.fail_message(at, header, fate, self.fault_behind(effect));
            }
            Fact::MessageRetransmitted(header) => {
                let backlog = Effect::Backlog(header.client);
                self.effects.extend(self.last_ended.map(|partition| (backlog, partition)));
                self.fail_message(at, header, MessageFate::Retransmitted, self.last_ended)
            }
            Fact::ConnectionBroken(effect) => {
                let outage = self.fault_behind(Effect::Outage(OutageMode::Drop));
                self.effects.extend(outage.or(self.last_ended).map(|fault| (effect, fault)));
            }
            Fact::RequestArrived(client) => self.clients[client.index()].has_asked = true,
            Fact::Activity(client, activity, effect) => {
                self.continue_activity(at, client, activity, effect)
            }
            Fact::DenialIgnored(client) => self.ignore_denial(at, client),
            Fact::ReleaseRetried(client) => self.retry_release(at, client),
            Fact::LeaseBegan(lease) => self.begin_lease(lease),
            Fact::KeyExpiryScheduled(server, owner, until) => {
                self.causes.deadlines.push(LeaseDeadline { owner, server, set_at: at, until })
            }
            Fact::LeaseRolledBack(until) => self.rolled_back_to = Some(until),
            Fact::LeaseObserved(client) => self.clients[client.index()].lease_observed_at = at,
            Fact::ReadServed(client) => self.clients[client.index()].read_served_at = at,
            Fact::RenewalAbandoned(client, reason) => {
                let abandoned = |attempt| AbandonedRenewal { client, attempt, reason };
                self.causes.abandoned_renewals.extend(self.attempt_of(client).map(abandoned));
            }
            Fact::ExpiryClaimed(_)
            | Fact::ReplicaOutdated
            | Fact::KeepaliveTimedOut(_)
            | Fact::NodeCheckFailed(_) => self.announcement = Some(fact),
        }
    }

    fn on_fenced_read(&mut self, read: FencedRead) {
        self.fenced_reads.push(read);
    }
}

impl Recorder {
    pub fn new(setup: &Setup) -> Recorder {
        Recorder {
            events: Vec::new(),
            fenced_reads: Vec::new(),
            causes: Causes::default(),
            setup: *setup,
            profile: setup.profile(),
            starting: None,
            armed: Vec::new(),
            effects: Vec::new(),
            last_ended: None,
            announcement: None,
            rolled_back_to: None,
            lock_delay_end: Time::ZERO,
            clients: [ClientRecord::default(); ClientId::MAX],
        }
    }

    fn attempt_of(&self, client: ClientId) -> Option<Attempt> {
        self.events.iter().rfind(|event| event.client() == Some(client))?.attempt
    }

    /// Forgets the faults that were still waiting for a process that `restart` replaces.
    fn replace_process(&mut self, client: ClientId, restart: &Event) {
        self.armed.retain(|armed| armed.fault.target != Target::Client(client));
        let record = &mut self.clients[client.index()];
        record.generation = restart.generation;
        record.started_at = restart.at;
    }

    fn ignore_denial(&mut self, at: Time, client: ClientId) {
        let Some(attempt) = self.attempt_of(client) else { return };
        let denials = &mut self.causes.ignored_denials;
        if !denials.iter().any(|denial| (denial.client, denial.attempt) == (client, attempt)) {
            denials.push(IgnoredDenial { client, attempt, at, next_event: self.events.len() });
        }
    }

    fn retry_release(&mut self, at: Time, client: ClientId) {
        let Some(attempt) = self.attempt_of(client) else { return };
        let retries = &mut self.causes.release_retries;
        if !retries.iter().any(|retry| (retry.client, retry.attempt) == (client, attempt)) {
            retries.push(ReleaseRetry { client, attempt, at });
        }
    }

    fn continue_activity(
        &mut self,
        at: Time,
        client: ClientId,
        activity: Activity,
        effect: Option<Effect>,
    ) {
        let record = &mut self.clients[client.index()];
        let has_asked = std::mem::take(&mut record.has_asked);
        let storage_fault = match (activity, record.storage_fault) {
            (Activity::Reading, Some((MessageTopic::Read, fault)))
            | (Activity::Writing, Some((MessageTopic::Write, fault))) => Some(fault),
            _ => None,
        };
        if storage_fault.is_none() && activity != Activity::Paused {
            record.storage_fault = None;
        }
        if let Activity::Waiting(blocker) = activity
            && has_asked
            && blocker.denies_requests()
            && let Some(attempt) = self.attempt_of(client)
        {
            let denials = &mut self.causes.denials;
            if let Some(index) = denials
                .iter()
                .rposition(|earlier| earlier.client == client)
                .filter(|&index| denials[index].attempt == attempt)
            {
                denials.remove(index);
            }
            denials.push(Denial { client, attempt, blocker, at, next_event: self.events.len() });
        }

        let fault = effect.and_then(|effect| self.fault_behind(effect)).or(storage_fault);
        let spans = &mut self.causes.activities[client.index()];
        spans.pop_if(|last| last.span.from == at);
        match spans.last_mut() {
            Some(last) if (last.activity, last.fault) == (activity, fault) => {
                last.span.to = Time::NEVER
            }
            last => {
                if let Some(last) = last {
                    last.span.to = at;
                }
                spans.push(ActivitySpan {
                    span: Interval { from: at, to: Time::NEVER },
                    activity,
                    fault,
                });
            }
        }
    }

    fn fault_behind(&self, effect: Effect) -> Option<FaultId> {
        self.effects.iter().rfind(|(open, _)| *open == effect).map(|(_, id)| *id)
    }

    /// Records which partition blocks the latest write of `client`.
    fn block_write(&mut self, client: ClientId) {
        let partition = self.effects.iter().rfind(
            |(effect, _)| matches!(effect, Effect::Partition(partitioned, _) if *partitioned == client),
        );
        let mut writes = self.causes.writes.iter_mut();
        if let Some(write) = writes.rfind(|write| self.events[write.event].client() == Some(client))
        {
            write.blocked_by = partition.map(|(_, fault)| *fault);
        }
    }

    /// Records that `fault` takes effect with `event`, which another fault may share.
    fn take_effect(&mut self, fault: Fault, at: Time, event: usize) -> FaultId {
        let to = match fault.extent {
            Extent::For(duration) => at + duration,
            // A revocation or a lost message cannot be undone, but it is over immediately.
            _ if matches!(fault.kind, FaultKind::Revoke | FaultKind::MessageLoss) => at,
            Extent::Forever | Extent::By(_) => Time::NEVER,
            Extent::Instant => at,
        };
        let span = Interval { from: at, to };

        let faults = &mut self.causes.faults;
        let id = FaultId(faults.len());
        let own =
            ObservedFault { id, fault, event, event_count: 1, end_event: None, span, topic: None };
        let first = faults.iter().find(|other| other.event == event).copied().unwrap_or(own);
        faults.push(ObservedFault { fault, ..first });
        self.update(first.id, &|shared| shared.span.to = shared.span.to.max(to));
        first.id
    }

    /// Changes all faults that share an effect.
    fn update(&mut self, id: FaultId, change: &dyn Fn(&mut ObservedFault)) {
        self.causes.faults.iter_mut().filter(|fault| fault.id == id).for_each(change);
    }

    /// Lets the armed faults that satisfy `matches` take effect with `event`.
    fn fire(
        &mut self,
        at: Time,
        event: usize,
        matches: &dyn Fn(&StartedFault) -> bool,
    ) -> Option<FaultId> {
        let mut id = None;
        while let Some(index) = self.armed.iter().position(matches) {
            let armed = self.armed.remove(index);
            id = Some(self.take_effect(armed.fault, at, event));
        }
        id
    }

    /// Attributes the next event to the fault that it shows, if any.
    fn begin_effect(&mut self, event: &Event) {
        let index = self.events.len();
        let at = event.at;
        let mut cause = None;
        if let Some(started) = self.starting {
            let id = started.id.unwrap_or_else(|| self.take_effect(started.fault, at, index));
            self.update(id, &|fault| fault.event_count = index + 1 - fault.event);
            cause = Some(id);
            self.starting = Some(StartedFault { id: cause, ..started });
        }

        let deferred = match event.kind {
            EventKind::Hung => Some(FaultKind::Hang),
            EventKind::ShutDown { .. } => Some(FaultKind::Shutdown),
            EventKind::ReleaseFailed { .. } => Some(FaultKind::ReleaseFailure),
            _ => None,
        };
        if let Some(kind) = deferred {
            cause = cause.or(self.fire(at, index, &|StartedFault { fault, at: since, .. }| {
                (fault.kind, fault.target.client()) == (kind, event.client())
                    && (fault.restarts_client()
                        || fault.extent.duration().is_none_or(|duration| at <= *since + duration))
            }));
        }

        if let Some(id) = cause
            && let Some(effect) = effect_begun_by(event)
        {
            self.effects.push((effect, id));
        }
    }

    fn end_effects(&mut self, event: &Event) {
        // A client can have several old primaries, each of which ends by itself.
        let is_over = |causes: &Causes, &(effect, id): &(Effect, FaultId)| {
            ends(event, effect)
                && (!matches!(effect, Effect::OldPrimary(_)) || causes[id].span.to <= event.at)
        };
        while let Some(index) = self.effects.iter().position(|open| is_over(&self.causes, open)) {
            let (effect, id) = self.effects.remove(index);
            self.last_ended = Some(id);
            let ObservedFault { fault, span, .. } = self.causes[id];
            let keeps_span = match effect {
                // A split brain lasts as long as its partition, whenever its election is over.
                Effect::Election => fault.kind == FaultKind::SplitBrain,
                // These can be over without an event, while their process is dead.
                Effect::Pause(_) | Effect::Hang(_) => {
                    event.kind == EventKind::Restarted && span.to < event.at
                }
                _ => false,
            };
            if !keeps_span {
                self.end_fault(id, event.at);
            }
        }
    }

    fn end_fault(&mut self, id: FaultId, at: Time) {
        let event = Some(self.events.len());
        self.update(id, &|fault| {
            fault.end_event = event;
            fault.span.to = at;
        });
    }

    /// Handles a fault that has started without an event: it prolongs an effect, or has to wait.
    fn finish_start(&mut self) {
        let Some(started) = self.starting.take().filter(|started| started.id.is_none()) else {
            return;
        };
        let shared = lasting_effect(&started.fault).and_then(|effect| {
            let begins_it = |first: &FaultId| {
                effect_begun_by(&self.events[self.causes[*first].event]) == Some(effect)
            };
            // A process that has exited stays paused or hung, but no further fault prolongs that.
            if let Effect::Pause(client) | Effect::Hang(client) = effect
                && self.fault_behind(Effect::Exit(client)).is_some()
            {
                return None;
            }
            self.fault_behind(effect).filter(begins_it)
        });
        match shared {
            Some(first) => {
                self.take_effect(started.fault, started.at, self.causes[first].event);
            }
            None => self.armed.push(started),
        }
    }

    fn fire_message_fault(
        &mut self,
        at: Time,
        header: MessageHeader,
        target: Target,
        delay: Option<Duration>,
        effect: Effect,
    ) {
        // A delayed write has no event other than its sending.
        let is_write = header.route == Route::ToStorage;
        let event = self.events.len() - usize::from(is_write && delay.is_some());
        let matches = |StartedFault { fault, .. }: &StartedFault| {
            (fault.target, fault.extent.duration()) == (target, delay)
        };
        let fired = self.fire(at, event, &matches);
        if is_write && let Some(write) = self.causes.writes.last_mut() {
            write.fault = write.fault.or(fired);
            write.delay += delay.unwrap_or_default();
        }

        let Some(id) = fired else { return };
        self.update(id, &|fault| fault.topic = Some(header.topic));
        self.effects.push((effect, id));
        if matches!(header.route, Route::ToService(_) | Route::FromService(_)) {
            let aftermath = if delay.is_some() { Effect::Backlog } else { Effect::Silence };
            self.effects.push((aftermath(header.client), id));
        } else {
            self.clients[header.client.index()].storage_fault = Some((header.topic, id));
        }
    }

    fn fail_message(
        &mut self,
        at: Time,
        mut header: MessageHeader,
        fate: MessageFate,
        fault: Option<FaultId>,
    ) {
        let Some(fault) = fault else { return };
        let server_bit = 1 << header.route.server().map_or(0, |server| server.index());
        if let Route::ToService(server) | Route::FromService(server) = &mut header.route {
            *server = if self.profile.servers > 1 {
                self.causes[fault].fault.target.server()
            } else {
                None
            };
        }

        let streaks = &mut self.causes.failed_messages;
        let mut current = streaks[self.clients[header.client.index()].earlier_streaks..].iter_mut();
        match current
            .find(|streak| (streak.header, streak.fate, streak.fault) == (header, fate, fault))
        {
            Some(streak) => {
                streak.last = at;
                streak.is_repeated |= streak.servers & server_bit != 0 && streak.first < at;
                streak.servers |= server_bit;
            }
            None => streaks.push(FailedMessages {
                header,
                fate,
                fault,
                next_event: self.events.len(),
                first: at,
                last: at,
                is_repeated: false,
                servers: server_bit,
            }),
        }
    }

    fn last_period(&mut self, owner: ProcessId, server: Node) -> Option<&mut LeasePeriod> {
        let mut periods = self.causes.leases.iter_mut();
        periods.rfind(|period| {
            (period.lease.owner(), Node::Server(period.lease.server)) == (owner, server)
        })
    }

    fn begin_lease(&mut self, lease: Lease) {
        let until = lease.from + self.profile.granted_lease;
        let recovery = self.last_ended;
        if lease.origin != LeaseOrigin::Restart {
            self.rolled_back_to = None;
            self.causes.leases.push(LeasePeriod { lease, until, restarted_by: None });
        } else if let Some(period) = self.last_period(lease.owner(), Node::Server(lease.server)) {
            period.restarted_by = recovery;
        }

        let until = match (self.profile.protocol, lease.origin) {
            (Protocol::Sessions(rules), LeaseOrigin::Restart) => until + rules.election_extension,
            (Protocol::Sessions(_) | Protocol::Record(_), _) => until,
            // A key's server reports its deadline, and a connection has none.
            (Protocol::Keys(_) | Protocol::Connection(_), _) => return,
        };
        let Lease { server, from: set_at, .. } = lease;
        self.causes.deadlines.push(LeaseDeadline { owner: lease.owner(), server, set_at, until });
    }

    fn end_lock(
        &mut self,
        event: &Event,
        holder: ClientId,
        reason: LockEndReason,
        announcement: Option<Fact>,
    ) {
        let mut period = self.last_period(event.process_of(holder), event.actor).copied();
        let claimant =
            if let Some(Fact::ExpiryClaimed(client)) = announcement { Some(client) } else { None };
        if let (Some(period), Some(waiter)) = (&mut period, claimant) {
            let unseen = period.lease.from..self.clients[waiter.index()].lease_observed_at;
            let mut streaks = self.causes.failed_messages.iter();
            // No other message of a former holder would have shown it the record.
            let blinding = streaks.rfind(|streak| {
                streak.header.client == waiter
                    && matches!(streak.header.topic, MessageTopic::Request | MessageTopic::Grant)
                    && unseen.contains(&streak.last)
            });
            period.restarted_by = blinding.map(|streak| streak.fault);
        }
        let starting = self.starting.and_then(|started| started.id);
        let is_timed = reason == LockEndReason::Expired || claimant.is_some();
        let fault = match announcement {
            Some(Fact::KeepaliveTimedOut(effect)) => {
                self.fault_behind(effect).map(EndingFault::Keepalive)
            }
            Some(Fact::NodeCheckFailed(effect)) => {
                self.fault_behind(effect).map(EndingFault::NodeCheck)
            }
            Some(Fact::ReplicaOutdated) => starting.map(EndingFault::OutdatedReplica),
            _ if is_timed => (period.filter(|period| event.at < period.until))
                .and_then(|period| self.early_expiry(period, event.at, claimant)),
            _ => starting.map(EndingFault::Removal),
        };
        let due = match claimant {
            Some(waiter) if self.profile.is_timed_by_waiters() => {
                self.clients[waiter.index()].lease_observed_at + self.profile.granted_lease
            }
            _ => event.at,
        };
        let outage = self
            .causes
            .faults
            .iter()
            .find(|fault| fault.is_outage() && fault.span.contains(due))
            .map(|outage| outage.id);
        let lease_end = period.map_or(event.at, |period| period.until.min(event.at));
        let latest = self.clients[holder.index()];
        let holder_activity =
            if event.generation < latest.generation && latest.started_at < lease_end {
                Activity::Dead
            } else {
                self.causes
                    .activity_before(holder, lease_end)
                    .map_or(Activity::Idle, |last| last.activity)
            };
        self.causes.lock_ends.push(LockEndCause {
            holder_activity,
            event: self.events.len(),
            period,
            claimant,
            outage,
            fault,
        });
    }

    /// Returns the fault that has taken the most time off a lease that ends at `at`.
    fn early_expiry(
        &self,
        period: LeasePeriod,
        at: Time,
        claimant: Option<ClientId>,
    ) -> Option<EndingFault> {
        if self.rolled_back_to.is_some_and(|until| period.until.since(until) > until.since(at)) {
            return self.fault_behind(Effect::Promotion).map(EndingFault::OutdatedReplica);
        }
        let lease = period.lease;
        let by_clients = self.profile.uses_client_clocks() || self.profile.is_timed_by_waiters();
        let changes = self.causes.faults.iter().filter(|observed| {
            match (observed.fault.kind, observed.fault.target) {
                (FaultKind::ClockJump, Target::Server(server)) => {
                    !by_clients && server == lease.server
                }
                (FaultKind::ClockJump, Target::Client(client)) => {
                    by_clients && claimant.is_none_or(|claimant| claimant == client)
                }
                (FaultKind::ClockRollback, Target::Client(client)) => {
                    self.profile.uses_client_clocks() && client == lease.client
                }
                _ => false,
            }
        });
        // A server's clock that was set before the lease began cannot shorten it.
        let largest = changes.max_by_key(|change| {
            (by_clients || lease.from <= change.span.from, change.fault.extent.amount())
        });
        largest.map(|change| EndingFault::Clock(change.id))
    }

    fn receive_write(&mut self, write: &Write, at: Time) {
        let is_same = |sent: &&mut SentWrite| {
            let event = self.events[sent.event];
            sent.arrival.is_none()
                && (event.client(), event.at) == (Some(write.client), write.sent_at)
        };
        let Some(sent) = self.causes.writes.iter_mut().rfind(is_same) else { return };
        sent.arrival = Some(self.events.len());
        sent.arrives_in_lock_delay = at < self.lock_delay_end;
        if let Some(delay) = sent.fault {
            self.end_fault(delay, at);
        }
    }
}

fn effect_begun_by(event: &Event) -> Option<Effect> {
    Some(match (event.kind, event.actor) {
        (EventKind::Paused { .. }, Node::Client(client)) => Effect::Pause(client),
        (EventKind::Hung, Node::Client(client)) => Effect::Hang(client),
        (EventKind::Crashed | EventKind::ShutDown { .. }, Node::Client(client)) => {
            Effect::Exit(client)
        }
        (EventKind::ReleaseFailed { .. }, Node::Client(client)) => Effect::Leak(client),
        (EventKind::Partitioned { server, .. }, Node::Client(client)) => {
            Effect::Partition(client, server)
        }
        (EventKind::ServerDown { .. }, Node::Server(server)) => Effect::ServerDown(server),
        (EventKind::OutageBegan { mode }, _) => Effect::Outage(mode),
        (EventKind::LeaderLost, _) => Effect::Election,
        (EventKind::ReplicaPromoted { .. }, _) => Effect::Promotion,
        (EventKind::SplitBrainBegan { client, .. }, _) => Effect::OldPrimary(client),
        _ => return None,
    })
}

fn ends(event: &Event, effect: Effect) -> bool {
    let is = |kind, actor| event.kind == kind && event.actor == actor;
    match effect {
        Effect::Pause(client)
        | Effect::Hang(client)
        | Effect::Exit(client)
        | Effect::Leak(client)
            if is(EventKind::Restarted, Node::Client(client)) =>
        {
            true
        }
        Effect::Pause(client) => is(EventKind::Resumed, Node::Client(client)),
        Effect::Hang(client) => is(EventKind::HangEnded, Node::Client(client)),
        Effect::Partition(client, server) => {
            is(EventKind::PartitionHealed { server }, Node::Client(client))
        }
        Effect::ServerDown(server) => is(EventKind::ServerUp, Node::Server(server)),
        Effect::Outage(_) => event.kind == EventKind::OutageEnded,
        Effect::Election => event.kind == EventKind::LeaderElected,
        Effect::OldPrimary(client) => event.kind == EventKind::SplitBrainEnded { client },
        Effect::Exit(_)
        | Effect::Leak(_)
        | Effect::NextMessage(..)
        | Effect::Backlog(_)
        | Effect::Silence(_)
        | Effect::Reconnection(_)
        | Effect::Promotion => false,
    }
}

/// Returns the effect that a fault prolongs if another fault has already brought it about.
fn lasting_effect(fault: &Fault) -> Option<Effect> {
    match (fault.kind, fault.target) {
        (FaultKind::Pause, Target::Client(client)) => Some(Effect::Pause(client)),
        (FaultKind::Hang, Target::Client(client)) => Some(Effect::Hang(client)),
        (FaultKind::SplitBrain, Target::Client(client)) => Some(Effect::Partition(client, None)),
        (FaultKind::Partition, Target::Connection(client, server)) => {
            Some(Effect::Partition(client, server))
        }
        (FaultKind::Restart, Target::Server(server)) => Some(Effect::ServerDown(server)),
        (FaultKind::Failover, _) => Some(Effect::Election),
        (kind, _) => OutageMode::from_kind(kind).map(Effect::Outage),
    }
}
