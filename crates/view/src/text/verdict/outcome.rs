//! The steps that say what the next client does, and what storage does with each write. Each
//! function returns text that still needs its initial capital and its final period.

use locksim_analysis::explanation::{
    Ending, Missed, NearMissReason, Rival, RivalAction, SkipCause, Takeover, TakeoverDelay,
    TokenPair, WorkStopReason, WriterState,
};
use locksim_analysis::run::NEVER;
use locksim_model::activity::Blocker;
use locksim_model::event::{Period, SkipReason};
use locksim_model::protocol::Transport;
use locksim_model::{ClientId, Duration, FaultKind, StorageCheckKind, Time};

use super::expiry::still_disconnected;
use super::{VerdictWriter, sentence};
use crate::text::faults::fault_noun;
use crate::text::names::{join_with_and, sentence_case};
use crate::text::phrases::{describe_rejection, format_approx, format_duration, next_token_suffix};

/// The time by which a waiter must stop before its time limit for that to be worth explaining.
const SHORTENED_WAIT: Duration = Duration::from_millis(500);

impl VerdictWriter<'_> {
    pub(super) fn rival(&self, client: ClientId, rival: &Rival) -> String {
        let backend = self.service.backend;
        match *rival {
            Rival::AwaitsRelease { holder, has_own_retry_loop: true } => format!(
                "{} never waits, so {client}’s own code retries until {holder} releases the lock. Client {client} then reads {holder}’s line before adding its own",
                self.service.name
            ),
            Rival::AwaitsRelease { holder, .. } => format!(
                "{client} waits until {holder} releases the lock, so it reads {holder}’s line before adding its own"
            ),
            Rival::LeadsAgain { leaderless } => format!(
                "{client} reaches {backend} again, finds that it has kept the lock, and leads again{}",
                leaderless.map(without_leader).unwrap_or_default()
            ),
            Rival::Takeover(ref takeover) => self.takeover(client, takeover),
            Rival::Skips {
                period,
                blocker: Some(SkipCause::Denied(Blocker::Holder(holder))),
                missed: missed @ (Missed::None | Missed::One),
                is_first: true,
                ..
            } if holder != client => {
                let retry =
                    if missed == Missed::One { ", and nobody retries a skipped job" } else { "" };
                format!(
                    "{holder} acquires the lock for job {period}, so {client} skips that job{retry}"
                )
            }
            Rival::Skips { period, reason, blocker, missed, .. } => {
                let cause = self.skip_cause(client, period, reason, blocker);
                match (missed, blocker) {
                    (Missed::None, Some(SkipCause::Denied(Blocker::Holder(_)))) => format!(
                        "{client} skips job {period}, because {cause} when {client}’s timer fires"
                    ),
                    (Missed::None, _) => format!("{client} skips job {period}, because {cause}"),
                    (Missed::One, _) => format!(
                        "{client} skips job {period} because {cause}, and nobody retries a skipped job"
                    ),
                    // The holder can exit between the first skip and the next.
                    (Missed::Streak, Some(SkipCause::Denied(Blocker::Holder(holder))))
                        if holder != client && self.run.has_several_faults() =>
                    {
                        format!(
                            "{client} keeps skipping its job because {holder}’s lock is still in place, and nobody retries a skipped job"
                        )
                    }
                    (Missed::Streak, _) => format!(
                        "{client} keeps skipping its job because {cause}, and nobody retries a skipped job"
                    ),
                    (Missed::Forever, _) => {
                        format!("{client} skips job {period} and every later one, because {cause}")
                    }
                }
            }
            Rival::StopsPolling(blocker, wait) => self.stops_polling(client, blocker, wait),
            Rival::LosesSession { is_assumed: true } => {
                format!(
                    "{client} hears nothing from {backend} for longer than its lease, so it assumes that its session is lost and stops waiting"
                )
            }
            Rival::LosesSession { is_assumed: false } => {
                format!("{client}’s session ends before it can use the lock, so it stops waiting")
            }
            Rival::UnusedGrant { is_restarted } => {
                let survival = if is_restarted {
                    format!(
                        "{backend}’s new leader has reset every lease, so {client}’s entry survives"
                    )
                } else {
                    format!("{client}’s entry has not expired yet")
                };
                format!("{survival}, and the lock goes to a client that has given up")
            }
            Rival::WaitsForever
                if self.run.disconnections(client).any(|(span, _)| span.to == NEVER) =>
            {
                format!(
                    "{client}’s connection stays silent, and nothing replaces it, so it never acquires the lock"
                )
            }
            Rival::StopsAtError => {
                let has_held = self.acquisitions(client) > 0;
                let again = if has_held && self.run.has_several_faults() { " again" } else { "" };
                format!(
                    "a waiter gives up at the first error, so {client} never acquires the lock{again}"
                )
            }
            Rival::WaitsForever => format!("{client} requests the lock, but never succeeds"),
        }
    }

    /// Says that `client` stops asking for the lock after `wait`, and what still blocks it then.
    fn stops_polling(&self, client: ClientId, blocker: Option<Blocker>, wait: Duration) -> String {
        let profile = self.setup.profile();
        let effort = match (profile.max_wait(), profile.max_attempts()) {
            (None, Some(1)) => " after one attempt".into(),
            (None, Some(attempts)) if blocker == Some(Blocker::Outage) => {
                format!(" after {attempts} attempts")
            }
            (None, Some(attempts)) => {
                format!(" after {attempts} attempts, which take only {}", format_approx(wait))
            }
            (Some(limit), None) if wait + SHORTENED_WAIT <= limit => format!(
                " after only {} of its {} limit",
                format_approx(wait),
                format_duration(limit)
            ),
            (Some(limit), None) => format!(" after {}", format_duration(limit)),
            _ => String::new(),
        };
        let state = match blocker {
            Some(Blocker::Holder(holder)) if holder == client => String::new(),
            Some(Blocker::Holder(holder)) if profile.expires() => format!(
                ", while {holder} still holds it with a lease of {}",
                format_duration(profile.granted_lease)
            ),
            Some(Blocker::Holder(holder)) => format!(", while {holder} still holds it"),
            Some(Blocker::Outage) => ", before the outage is over".into(),
            _ => String::new(),
        };
        format!("{client} stops asking for the lock{effort}{state}")
    }

    fn skip_cause(
        &self,
        client: ClientId,
        period: Period,
        reason: SkipReason,
        blocker: Option<SkipCause>,
    ) -> String {
        let profile = self.setup.profile();
        match (reason, blocker) {
            (_, Some(SkipCause::Denied(Blocker::Holder(holder))))
                if profile.is_timed_by_waiters()
                    && self.run.has_several_faults()
                    && (holder == client
                        || self.run.is_lock_left_behind(holder, client, period)) =>
            {
                let lease = format_duration(profile.granted_lease);
                format!("it has not yet watched {holder}’s old Lease for {lease}")
            }
            (_, Some(SkipCause::Denied(Blocker::Holder(holder)))) if holder == client => {
                "its own lock is still held".into()
            }
            (_, Some(SkipCause::Denied(Blocker::Holder(holder))))
                if self.run.is_lock_left_behind(holder, client, period) =>
            {
                format!("the lock that {holder} has left behind is still held")
            }
            (_, Some(SkipCause::Denied(Blocker::Holder(holder)))) => {
                format!("{holder} still holds the lock")
            }
            (_, Some(SkipCause::Denied(Blocker::LockDelay))) => "the lock-delay is not over".into(),
            (_, Some(SkipCause::Denied(Blocker::SplitVote))) => {
                "other clients’ keys leave it no majority".into()
            }
            (_, Some(SkipCause::OwnRelease)) => {
                "it is still trying to release the lock of its previous job".into()
            }
            (_, Some(SkipCause::OwnWithdrawal)) => {
                "it is still trying to withdraw its previous request".into()
            }
            (SkipReason::LockDenied, None) if profile.is_once_per_period() => {
                "the lock records that the job has already run".into()
            }
            (SkipReason::LockDenied, _) => "it cannot acquire the lock".into(),
            (SkipReason::ServiceUnavailable, _) => {
                format!("it cannot reach {}", self.service.backend)
            }
            (SkipReason::Busy | SkipReason::FixedDelay, _) => {
                "its previous job has not finished".into()
            }
            (SkipReason::LockLeaked, _) => "it has never released the lock".into(),
        }
    }

    fn takeover(&self, client: ClientId, takeover: &Takeover) -> String {
        let Takeover { predecessor, leaderless, ref servers, tokens, overlaps, action, .. } =
            *takeover;
        let is_leader = self.run.workload().is_leader();
        if let RivalAction::RepeatsJob { period, skew: Some(skew) } = action {
            return format!(
                "{client}’s timer fires {} after {predecessor}’s. The lock is free, and does not record that job {period} has run",
                format_approx(skew)
            );
        }
        let subject = self.waiter(client, takeover);
        let gap = leaderless.map(without_leader);
        let acquires = match servers.as_slice() {
            [] if client == predecessor && self.acquisitions(client) > 1 => {
                "acquires the lock again".into()
            }
            [] if gap.is_some() => "takes over".into(),
            [] if is_leader => "takes over as leader".into(),
            [] => "acquires the lock".into(),
            _ => {
                let numbers: Vec<String> =
                    servers.iter().map(|server| server.number().to_string()).collect();
                format!("locks a majority (servers {})", join_with_and(&numbers))
            }
        };
        let token = tokens.map(|pair| match pair {
            TokenPair { earlier, later } if later < earlier => {
                format!(" with a lower token ({later})")
            }
            TokenPair { earlier, later } => next_token_suffix(later, later == earlier),
        });
        let remembers = tokens.is_some_and(|pair| pair.later > pair.earlier);
        let (deed, remark) = match action {
            RivalAction::Nothing => (String::new(), ""),
            RivalAction::Reads if remembers && self.setup.check.fences_reads() => {
                (" and reads".into(), ". Storage remembers that token")
            }
            RivalAction::Reads if remembers => (" and reads".into(), ". Only writes carry a token"),
            RivalAction::Reads
                if overlaps || self.setup.check.kind() == StorageCheckKind::LockValue =>
            {
                (" and reads the file".into(), "")
            }
            RivalAction::Reads => (
                format!(" and reads the file, still without {predecessor}’s {}", self.data_noun()),
                "",
            ),
            RivalAction::Writes if remembers => {
                (" and writes".into(), ". Storage remembers that token")
            }
            RivalAction::Writes if is_leader => (" and writes".into(), ""),
            RivalAction::Writes => (" and adds its line".into(), ""),
            RivalAction::Follows => (format!(", reads {predecessor}’s line and adds its own"), ""),
            RivalAction::RepeatsJob { period, .. } => (format!(" and runs job {period} too"), ""),
            RivalAction::RunsJob(period) => (format!(" and runs job {period}"), ""),
        };
        let remark = if overlaps {
            format!(", while {predecessor} still believes that it holds the lock")
        } else {
            remark.into()
        };
        let comma = if gap.is_some() && !deed.is_empty() { "," } else { "" };
        format!(
            "{subject} {acquires}{}{}{comma}{deed}{remark}",
            token.unwrap_or_default(),
            gap.unwrap_or_default()
        )
    }

    fn acquisitions(&self, client: ClientId) -> usize {
        let attempts = self.run.attempts().filter(|attempt| attempt.id == client);
        attempts.filter(|attempt| attempt.acquired_at.is_some()).count()
    }

    /// Returns the start of a sentence about a client that acquires the lock after a delay.
    fn waiter(&self, client: ClientId, takeover: &Takeover) -> String {
        let lock_delay = format_duration(self.setup.profile().lock_delay());
        let backend = self.service.backend;
        let interval = self.polling_interval();
        let who = if takeover.has_own_retry_loop {
            format!("{client}, whose own code keeps trying,")
        } else {
            client.to_string()
        };
        let predecessor = takeover.predecessor;
        // A real connection may only hold the release back.
        let is_retried = self.setup.client_connection().transport == Transport::Ideal;
        let release = |wait: Option<String>| match wait {
            None if !is_retried => {
                format!("once {backend} is back, {predecessor}’s release gets through, and {who}")
            }
            Some(wait) if !is_retried => format!(
                "{predecessor}’s release gets through after {backend} is back. After waiting {wait}, {who}"
            ),
            None => {
                format!(
                    "once {backend} is back, the next retry of {predecessor}’s release gets through, and {who}"
                )
            }
            Some(wait) => format!(
                "{predecessor}’s release gets through at its first retry after {backend} is back. After waiting {wait}, {who}"
            ),
        };

        match (takeover.delay, takeover.wait.map(format_approx)) {
            (None, None) => who,
            (None, Some(wait)) => format!("after waiting {wait}, {who}"),
            // An earlier step can be about something that happens during the lock-delay.
            (Some(TakeoverDelay::LockDelay), None)
                if takeover.leaderless.is_some() && self.run.has_several_faults() =>
            {
                format!("a lock-delay of {lock_delay} begins when the lock ends, so {who}")
            }
            (Some(TakeoverDelay::LockDelay), None) if takeover.leaderless.is_some() => {
                format!("a lock-delay of {lock_delay} follows, so {who}")
            }
            (Some(TakeoverDelay::LockDelay), None) => {
                format!("after the {lock_delay} lock-delay, {who}")
            }
            (Some(TakeoverDelay::LockDelay), Some(wait)) => {
                format!("a lock-delay of {lock_delay} follows. After waiting {wait} in all, {who}")
            }
            (Some(TakeoverDelay::Outage { hung_request, next_poll }), _) => {
                match (hung_request.map(format_approx), next_poll.map(format_approx)) {
                    (None, None) => format!("once {backend} is back, {who}"),
                    (None, Some(sleep)) => {
                        format!("{who} asks again {sleep} after {backend} is back. It")
                    }
                    (Some(hang), None) => format!(
                        "{client}’s last request hangs until its timeout, {hang} after {backend} is back. Then {who}"
                    ),
                    (Some(hang), Some(sleep)) => format!(
                        "{client}’s last request hangs until its timeout, {hang} after {backend} is back. Client {who} asks again {sleep} later. It"
                    ),
                }
            }
            (Some(TakeoverDelay::PartitionedRelease), _) => format!(
                "{predecessor}’s release gets through only after the partition heals. Then {who}"
            ),
            (Some(TakeoverDelay::Election(time)), _) => format!(
                "{predecessor}’s release gets through only after the failover, which takes {}. Then {who}",
                format_approx(time)
            ),
            (Some(TakeoverDelay::BlockedRelease), wait) => release(wait),
            (Some(TakeoverDelay::SuspendedLease), wait) => format!(
                "{backend} expires no lease while it is down. {}",
                sentence_case(&release(wait))
            ),
            (Some(TakeoverDelay::NoNotification), _) => format!(
                "{who} waits for a message about {predecessor}’s release, but gets none. It asks again only when the lease would have expired. Then it"
            ),
            (Some(TakeoverDelay::PredecessorCheck(time)), _) => format!(
                "{who} first spends {} trying to reach {predecessor}. Then it",
                format_approx(time)
            ),
            (Some(TakeoverDelay::OwnFault(kind)), _) => {
                format!("once its {} is over, {who}", fault_noun(kind))
            }
            (Some(TakeoverDelay::NoCandidate), _) if self.setup.profile().is_timed_by_waiters() => {
                format!(
                    "nobody even watches the Lease until {client} has restarted. In the end, it"
                )
            }
            (Some(TakeoverDelay::NoCandidate), _) => {
                format!("nobody campaigns until {client} has restarted. It")
            }
            (Some(TakeoverDelay::Polling), None) => {
                format!("{who} polls only {interval}. At its next poll, it")
            }
            (Some(TakeoverDelay::Polling), Some(wait)) => {
                format!("{who} polls only {interval}. After waiting {wait}, it")
            }
        }
    }

    pub(super) fn ending(&self, client: ClientId, ending: Ending) -> String {
        let is_job = self.run.workload().is_scheduled();
        match ending {
            Ending::Overwrite {
                writer: WriterState::Successor(_),
                victim,
                is_posthumous: true,
                tokens: None,
                fencing_helps,
            } => format!(
                "the write that {victim} sent before it exited arrives. Then {}",
                self.overwrite(client, WriterState::Unaware, victim, None, fencing_helps)
            ),
            Ending::Overwrite { writer, victim, tokens, fencing_helps, .. } => {
                self.overwrite(client, writer, victim, tokens, fencing_helps)
            }
            Ending::Rejection(writer, rejected) => {
                let rejection = describe_rejection(&rejected.write, rejected.reason, self.setup);
                let action = if is_job { "sends the email" } else { "writes" };
                match writer {
                    WriterState::Unaware => rejection,
                    WriterState::Successor(first) => {
                        format!("{}. {rejection}", self.writes_before(first, client))
                    }
                    _ => format!("{} {rejection}", sentence(&self.acts(client, writer, action))),
                }
            }
            Ending::Duplicate(writer) => {
                let check = if self.setup.check.kind() == StorageCheckKind::Fencing {
                    "Its token is valid, and fencing does not detect duplicates"
                } else {
                    "The receiver accepts the duplicate, because it checks no idempotency key"
                };
                format!("{}. {check}", self.acts(client, writer, "sends the email too"))
            }
            Ending::HarmlessWrite(writer, reason) => {
                let is_fenced = self.setup.check.kind() == StorageCheckKind::Fencing;
                self.harmless_write(client, writer, reason)
                    + if is_fenced {
                        ". Its token passes, because no higher one has arrived"
                    } else {
                        ""
                    }
            }
            Ending::Completes(None) => {
                format!("{client} sends the email while it holds the lock")
            }
            Ending::Completes(Some(fault)) => {
                let in_time = if self.setup.profile().expires() {
                    "before its lease expires"
                } else {
                    "while it holds the lock"
                };
                match (is_job, fault) {
                    (true, _) => format!(
                        "{client} does not need {} to send the email, and sends it {in_time}",
                        self.service.backend
                    ),
                    (false, FaultKind::Partition) => {
                        format!("{client} can still reach storage, and writes {in_time}")
                    }
                    (false, _) => {
                        format!("storage is still up, so {client} writes {in_time}")
                    }
                }
            }
            Ending::ArrivesInTime => {
                format!("{client}’s {} arrives before its lock ends", self.write_noun())
            }
            Ending::Recovers => match self.setup.renewal_deadline() {
                Some(deadline) => format!(
                    "{client} does not stop, because a retry succeeds within its {} deadline",
                    format_duration(deadline)
                ),
                None => format!(
                    "{client} does not stop, because it renews before its library gives up on the session"
                ),
            },
            Ending::Reacquires(at) => format!(
                "{}no other client takes the lock, so {client}’s {} acquires it again when it renews at {}, without telling {client}",
                self.by_luck(),
                self.renewer,
                format_duration(at.since(Time::ZERO))
            ),
            Ending::KeepsWorking { was_paused, until } => {
                let resumes = if was_paused { " resumes and" } else { "" };
                let work = if is_job { "keeps running its job" } else { "keeps acting as leader" };
                let end = until.map_or(", unaware that it has lost the lock".into(), |reason| {
                    format!(" until {}", self.stop_reason(reason))
                });
                format!("{client}{resumes} {work}{end}")
            }
            Ending::Abort { reason, has_lock, drops_update } => {
                let update = if drops_update { ", so it never writes its stale copy" } else { "" };
                self.abort(client, reason, has_lock) + update
            }
        }
    }

    /// Says that `client` stops its work, and why.
    fn abort(&self, client: ClientId, reason: WorkStopReason, has_lock: bool) -> String {
        let stops = if self.run.workload().is_leader() {
            "steps down"
        } else if self.run.workload().is_scheduled() {
            "aborts its job"
        } else {
            "aborts"
        };
        let is_timeout = matches!(
            reason,
            WorkStopReason::NoReply | WorkStopReason::LocalExpiry | WorkStopReason::ExpiryAtRenewal
        );
        let holds = if has_lock && !is_timeout { " still holds the lock, but" } else { "" };
        format!("{client}{holds} {stops} when {}", self.stop_reason(reason))
    }

    /// Says that `earlier` writes before `later`, which is "first" unless a third client has written.
    fn writes_before(&self, earlier: ClientId, later: ClientId) -> String {
        let first = self.run.accepted_writes.first().map(|first| first.write.client);
        if first.is_some_and(|first| first != earlier && first != later) {
            format!("{earlier} writes before {later} does")
        } else {
            format!("{earlier} writes first")
        }
    }

    /// Returns what a client adds to the file.
    fn data_noun(&self) -> &'static str {
        if self.run.workload().is_leader() { "update" } else { "line" }
    }

    /// Says that `client` does `action`, such as "writes", and why it still does.
    fn acts(&self, client: ClientId, state: WriterState, action: &str) -> String {
        let write = self.write_noun();
        match state {
            WriterState::Unaware | WriterState::Successor(_) => format!("{client} {action}"),
            WriterState::Resumed => format!("{client} resumes and {action}"),
            WriterState::IgnoresExpiry => format!("{client} ignores the expiry and {action}"),
            WriterState::Delayed => format!("{client}’s delayed {write} arrives"),
        }
    }

    fn overwrite(
        &self,
        client: ClientId,
        writer: WriterState,
        victim: ClientId,
        tokens: Option<TokenPair>,
        fencing_helps: bool,
    ) -> String {
        let data = self.data_noun();
        let lost = if victim == client {
            format!("its own {data}")
        } else {
            format!("{victim}’s {data}")
        };
        let overwrites = format!("writes its stale copy over {lost}");
        // "Nothing" suggests that any check would do, including the one that the page offers.
        let check = if fencing_helps {
            "storage checks nothing".into()
        } else {
            format!("storage does not check that the file is unchanged since {client} read it")
        };
        match (tokens, writer) {
            (Some(TokenPair { earlier, later }), _) if earlier < later => format!(
                "storage has not seen {later} yet, so it accepts {victim}’s token {earlier}. Then {client} overwrites {lost}"
            ),
            (Some(_), _) => format!(
                "storage accepts both writes, because their tokens are equal, and {client} overwrites {lost}"
            ),
            (None, WriterState::Successor(_)) => {
                format!(
                    "{}. Then {client} {overwrites}, because {check}",
                    self.writes_before(victim, client)
                )
            }
            (None, WriterState::Delayed) => {
                format!("{} and overwrites {lost}, because {check}", self.acts(client, writer, ""))
            }
            (None, _) => format!("{}, because {check}", self.acts(client, writer, &overwrites)),
        }
    }

    fn harmless_write(
        &self,
        client: ClientId,
        writer: WriterState,
        reason: NearMissReason,
    ) -> String {
        let is_job = self.run.workload().is_scheduled();
        let write = self.acts(
            client,
            writer,
            if is_job { "sends the email without the lock" } else { "writes without the lock" },
        );
        let luck = self.by_luck();
        let write =
            if writer == WriterState::Delayed { write + " without the lock" } else { write };
        match reason {
            NearMissReason::LockDelay => format!(
                "{write}, but the {} lock-delay still keeps other clients out",
                format_duration(self.setup.profile().lock_delay())
            ),
            NearMissReason::ServerDown => {
                format!(
                    "{write}, but {luck}nobody else has acquired it, because a server is still down"
                )
            }
            NearMissReason::SameUpdate => {
                format!(
                    "{write}, but {luck}it replaces only the same update from {client}’s other process"
                )
            }
            NearMissReason::NoContender => format!("{write}, but {luck}nobody else wants it"),
            NearMissReason::NoSuccessor => {
                format!("{write}, but {luck}nobody else has acquired it")
            }
            NearMissReason::RestartDelay { releases_keys: true } => format!(
                "{write}, but the server stays down for a whole lease, so nobody else can acquire it before {client} releases its other keys"
            ),
            NearMissReason::RestartDelay { releases_keys: false } => format!(
                "{write}, but nobody else can acquire it, because the server stays down for a whole lease"
            ),
            NearMissReason::RecordedJob => {
                format!("{write}, but the job’s own key keeps other clients from running it again")
            }
            NearMissReason::AlreadySkipped(other) => {
                format!("{write}, but {luck}{other} has already skipped this job")
            }
            NearMissReason::BeforeRead(reader) => {
                format!("{write}, but {luck}{reader} has not read the file yet")
            }
            NearMissReason::ReaderStops(reader) => format!(
                "{write}. Client {reader} has a copy without that write, but {luck}it never writes that copy"
            ),
            NearMissReason::ReplacesRepeat => {
                format!("{write}, but {luck}that replaces only a repeat of what {client} has read")
            }
            NearMissReason::NoConflict if is_job => {
                format!("{write}, but {luck}no other client sends it")
            }
            NearMissReason::NoConflict => {
                format!("{write}, but {luck}nobody has written since {client} read")
            }
        }
    }

    pub(super) fn stop_reason(&self, reason: WorkStopReason) -> String {
        let backend = self.service.backend;
        let margin = self.setup.client_rules.sessions().deadline_margin;
        match (reason, self.setup.renewal_deadline()) {
            (WorkStopReason::RenewalDeadline | WorkStopReason::HungRenewal, Some(deadline))
                if !margin.is_zero() =>
            {
                format!(
                    "its library stops retrying a renewal after {} of its {} deadline",
                    format_duration(deadline.saturating_sub(margin)),
                    format_duration(deadline)
                )
            }
            (WorkStopReason::ResumesPastDeadline, _) => {
                "it resumes, and finds that it has missed its deadline".into()
            }
            (WorkStopReason::LocalExpiry, _) => "it sees that its lease has expired".into(),
            (WorkStopReason::ExpiryAtRenewal, _) => {
                "its library next tries to renew and finds the lease expired".into()
            }
            (WorkStopReason::RenewalDeadline, Some(deadline)) => {
                let request =
                    if self.setup.profile().has_lease() { "renewal" } else { "check of the lock" };
                format!("its next {request} misses its {} deadline", format_duration(deadline))
            }
            (WorkStopReason::HungRenewal, Some(deadline)) => format!(
                "its next renewal is still hanging at its {} deadline, although the outage is over",
                format_duration(deadline)
            ),
            (
                WorkStopReason::RenewalDeadline
                | WorkStopReason::HungRenewal
                | WorkStopReason::Timeout,
                _,
            ) => {
                format!("its {} times out and assumes that the lock is lost", self.renewer)
            }
            (WorkStopReason::Notified, _) => {
                format!("{backend} notifies it through its watch on the lock")
            }
            (WorkStopReason::Reply, _) if !self.setup.profile().has_lease() => {
                "its next periodic check shows that the lock is lost".into()
            }
            (WorkStopReason::Reply, _) => {
                format!("its next request to {backend} shows that the lock is lost")
            }
            (WorkStopReason::StillDisconnected(cause), _) => format!(
                "its time to renew is up. The outage is over by then, but it {}",
                still_disconnected(cause)
            ),
            (WorkStopReason::Errors, _) => "its watch of the lock fails".into(),
            (WorkStopReason::Disconnected, _) => format!("it is disconnected from {backend}"),
            (WorkStopReason::NoReply, _) => "storage does not reply to its write".into(),
        }
    }
}

fn without_leader(time: Duration) -> String {
    format!(" after {} without a leader", format_approx(time))
}
