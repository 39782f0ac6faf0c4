//! The steps that say what happens to a holder, and why its lock ends or survives. Each function
//! returns text that still needs its initial capital and its final period.

use locksim_analysis::explanation::{
    Chain, Ending, ExpiryCause, Leeway, LockEnd, LockHazard, NodeFailureTiming, Progress,
    Protection, ReleaseRetries, Step, StepKind,
};
use locksim_analysis::run::{ClientAttempt, NEVER};
use locksim_model::causes::ObservedFault;
use locksim_model::protocol::Protocol;
use locksim_model::protocol::Transport;

use locksim_model::{ClientId, Duration, Extent, Fault, FaultKind, OutageMode, Target};

use super::expiry::lost_release;
use super::{VerdictWriter, sentence};
use crate::text::capitalize;
use crate::text::faults::{fault_clause, fault_noun, message_name};
use crate::text::names::{format_thousands, nowrap_duration, server_name};
use crate::text::phrases::{format_approx, format_duration, spell_number};
use crate::text::precision::format_exact;
use crate::text::services::{ReleaseText, clock_clause, release_text};

impl VerdictWriter<'_> {
    /// Describes a fault as it turned out, which is more specific than how it was configured.
    pub(super) fn observed_fault(&self, observed: &ObservedFault) -> String {
        match observed.fault.target.client() {
            // A pause that a crash cuts short has no duration.
            Some(client) if self.run.is_cut_short(observed) => format!("{client} pauses"),
            _ => self.effect(observed) + self.in_all(observed),
        }
    }

    /// Returns the words that mark a duration as the total of several faults, if it is.
    pub(super) fn in_all(&self, observed: &ObservedFault) -> &'static str {
        let sharing = self.run.trace.causes.faults.iter().filter(|other| other.id == observed.id);
        let timed = sharing.filter(|other| other.fault.extent.duration().is_some());
        if timed.count() > 1 && observed.span.to != NEVER { " in all" } else { "" }
    }

    /// Returns how long a fault lasts. A pause or a hang that a restart cuts short keeps its duration,
    /// because its process has not lived to see either end.
    fn duration(&self, observed: &ObservedFault) -> Duration {
        if self.run.ends_with_restart(observed) && !observed.fault.kind.ends_process() {
            return observed.fault.duration();
        }
        observed.span.duration()
    }

    fn effect(&self, observed: &ObservedFault) -> String {
        let ObservedFault { id, mut fault, span, topic, .. } = *observed;
        let amount = format_duration(match fault.kind {
            FaultKind::Delay => self.run.trace.causes.total_delay(id),
            _ => fault.extent.amount().unwrap_or_default(),
        });
        if let (Target::Message(client, route), Some(topic)) = (fault.target, topic) {
            let message = message_name(client, route, topic, self.setup);
            return match fault.extent {
                Extent::For(_) => format!("{message} is delayed by {amount}"),
                Extent::Forever | Extent::Instant | Extent::By(_) => {
                    format!("the network drops {message}")
                }
            };
        }
        match (fault.kind, fault.target, self.setup.slew) {
            (FaultKind::Failover, ..) => self.service.mechanisms.failover.into(),
            (FaultKind::ClockJump, Target::Server(_), Some(rate)) => format!(
                "the clock on {} starts to run {} ppm fast",
                self.server(observed),
                format_thousands(rate.get().into())
            ),
            (FaultKind::ClockJump, Target::Server(_), None) => {
                format!("the wall clock on {} jumps ahead by {amount}", self.server(observed))
            }
            (FaultKind::Outage, ..)
                if !self.setup.profile().persists_locks() && span.to != NEVER =>
            {
                format!(
                    "{} is unresponsive for {}",
                    self.service.backend,
                    format_duration(span.duration())
                )
            }
            (FaultKind::ReleaseFailure, Target::Client(client), _) => {
                format!("{client}’s release fails")
            }
            (FaultKind::Restart, ..) if span.to != NEVER => {
                format!(
                    "{} crashes and is down for {}",
                    self.server(observed),
                    format_duration(span.duration())
                )
            }
            (FaultKind::Hang, Target::Client(client), _) if span.to == NEVER => {
                format!("{client}’s work hangs forever")
            }
            (kind, ..) => {
                if kind != FaultKind::Delay && fault.extent.duration().is_some() {
                    fault = fault.with_amount(self.duration(observed));
                }
                fault_clause(&fault, self.setup)
            }
        }
    }

    fn server(&self, observed: &ObservedFault) -> String {
        match observed.fault.target.server() {
            Some(server) if self.setup.servers() > 1 => server_name(server, self.setup),
            _ if self.service.backend.starts_with("the ") => self.service.backend.into(),
            _ => format!("the {} server", self.service.backend),
        }
    }

    pub(super) fn lease(&self) -> String {
        format_duration(self.setup.granted_lease())
    }

    /// Returns the subject of the first step, which introduces the holder and what it has done.
    fn holder_that(&self, holder: ClientId, progress: Progress) -> String {
        let workload = self.run.workload();
        let (start, write) = if workload.is_scheduled() {
            ("starts its job", "sends its email")
        } else {
            ("reads the file", "sends its write")
        };
        match progress {
            Progress::Requested => format!("{holder} requests the lock, then"),
            _ if workload.is_leader() => format!("Leader {holder}"),
            Progress::Acquired => format!("{holder} acquires the lock, then"),
            Progress::Working | Progress::Checked => format!("{holder} {start}, then"),
            Progress::Started | Progress::Exited => holder.to_string(),
            Progress::Wrote => format!("{holder} {write}, then"),
        }
    }

    pub(super) fn disruption(&self, holder: ClientId, disruption: LockHazard) -> String {
        let profile = self.setup.profile();
        match disruption {
            LockHazard::Fault {
                fault,
                progress,
                stops_renewals,
                lease_left,
                long_work,
                blocks_write,
            } => {
                let write = match (blocks_write, fault.span.to) {
                    (false, _) => "",
                    (true, NEVER) => ". Its write needs the same connection, so it never commits",
                    (true, _) => ". Its write needs the same connection, so it has to wait",
                };
                let work = long_work
                    .map(|work| format!(". {holder}’s work takes {}", format_duration(work)));
                let left = lease_left
                    .map(|left| format!(". Only {} of the lease is left", format_duration(left)));
                // Beside other restarts, a reader would expect one here too.
                let is_final = fault.fault.kind.ends_process()
                    && !fault.fault.restarts_client()
                    && self.setup.faults.iter().any(Fault::restarts_client);
                self.fault_of_holder(holder, &fault, progress, stops_renewals)
                    + if is_final { ". It does not restart" } else { "" }
                    + write
                    + &work.unwrap_or_default()
                    + &left.unwrap_or_default()
            }
            LockHazard::None(job) => format!("{holder} acquires the lock and starts job {job}"),
            LockHazard::LongWork(work) if self.run.workload().is_scheduled() => {
                format!("{holder} acquires the lock for a job that takes {}", format_duration(work))
            }
            LockHazard::LongWork(work) => {
                format!(
                    "{holder} acquires the lock, reads the file and works for {}",
                    format_duration(work)
                )
            }
            LockHazard::BareMajority => format!(
                "the lock needs a key on {0} of {1} servers, and {holder} can reach only {0}",
                spell_number(profile.majority().into()),
                spell_number(profile.servers.into())
            ),
            LockHazard::RestoredLock => format!(
                "{}, which still has {holder}’s lock because it missed the release",
                self.service.mechanisms.failover
            ),
        }
    }

    /// Returns whether the story has passed the write of `attempt` before `fault`, with its arrival or with
    /// another fault since it was sent.
    fn is_past_write(&self, attempt: &ClientAttempt, fault: &ObservedFault) -> bool {
        let has_later_fault = self.episodes.faults().any(|earlier| {
            earlier.fault.target.client() == Some(attempt.id)
                && earlier.event < fault.event
                && attempt.write_sent_at.is_some_and(|at| at <= earlier.span.from)
        });
        let is_arrival = |step: &Step| match step.kind {
            StepKind::Ending(writer, Ending::Completes(_) | Ending::ArrivesInTime) => {
                writer == attempt.id && step.event < fault.event
            }
            _ => false,
        };
        has_later_fault || self.episodes.iter().flat_map(Chain::parts).any(is_arrival)
    }

    fn fault_of_holder(
        &self,
        holder: ClientId,
        observed: &ObservedFault,
        progress: Progress,
        stops_renewals: bool,
    ) -> String {
        let fault = self.observed_fault(observed);
        let attempt = self.run.attempt_at(holder, observed.span.from);
        let is_told = progress == Progress::Wrote && self.is_past_write(attempt, observed);
        let subject = if self.ends_told_pause(observed) {
            format!("still paused, {holder}")
        } else {
            self.holder_that(holder, if is_told { Progress::Started } else { progress })
        };
        let duration =
            nowrap_duration(&format_exact(self.duration(observed))) + self.in_all(observed);
        let renewal = |text: &str| if stops_renewals { text.to_string() } else { String::new() };
        let has_lease = self.setup.profile().has_lease();
        let owes_email = self.run.workload().is_scheduled() && progress != Progress::Wrote;
        let is_own = observed.fault.target.client() == Some(holder);
        let is_leader = self.run.workload().is_leader();
        let has_work_left = is_leader
            || matches!(progress, Progress::Acquired | Progress::Working | Progress::Started);
        let is_paused = attempt.pauses.iter().any(|pause| pause.contains(observed.span.from));

        match observed.fault.kind {
            _ if progress == Progress::Exited => {
                format!("{fault}, while the lock that {holder} did not release is still held")
            }
            FaultKind::Pause if self.run.is_cut_short(observed) => {
                format!("{subject} pauses{}", renewal(" and cannot renew its lease"))
            }
            FaultKind::Pause if progress == Progress::Checked => {
                let check = if has_lease {
                    "finds its lease valid"
                } else {
                    "checks that it holds the lock"
                };
                format!(
                    "{holder} {check}, but pauses for {duration} between that check and its write"
                )
            }
            FaultKind::Pause => {
                format!("{subject} pauses for {duration}{}", renewal(" and cannot renew its lease"))
            }
            FaultKind::Crash if owes_email && progress != Progress::Requested => {
                format!("{subject} crashes before it has sent the email")
            }
            FaultKind::Shutdown if owes_email => {
                format!("{subject} is shut down before it has sent the email")
            }
            FaultKind::Hang if owes_email && observed.span.to == NEVER => {
                format!("{subject} hangs forever before it has sent the email")
            }
            FaultKind::Crash if progress == Progress::Working && !is_leader => {
                format!("{subject} crashes without writing or releasing the lock")
            }
            FaultKind::Crash if progress == Progress::Requested => {
                format!("{holder} crashes while it waits, but its request still wins the lock")
            }
            FaultKind::Crash => format!("{subject} crashes while it holds the lock"),
            FaultKind::Shutdown => format!("{subject} is shut down"),
            FaultKind::Partition if stops_renewals && has_work_left && !is_paused => {
                format!("{fault}. It keeps working, but cannot renew its lease")
            }
            FaultKind::Delay if observed.fault.target.writer().is_some() => format!(
                "{holder} {}sends its {}, which the network delays by {}",
                renewal("stops renewing when it "),
                self.write_noun(),
                format_duration(self.run.trace.causes.total_delay(observed.id))
                    + self.in_all(observed)
            ),
            FaultKind::SplitBrain
                if !is_own || (!stops_renewals && progress == Progress::Acquired) =>
            {
                format!("{} while {holder} holds the lock", self.service.mechanisms.failover)
            }
            FaultKind::SplitBrain => fault,
            _ if stops_renewals => format!("{fault}, so {holder} cannot renew its lease"),
            FaultKind::ClockJump | FaultKind::ClockRollback
                if observed.fault.target.client().is_some() =>
            {
                fault
            }
            FaultKind::Delay
            | FaultKind::MessageLoss
            | FaultKind::ReleaseFailure
            | FaultKind::Revoke => fault,
            _ if progress == Progress::Requested => fault,
            _ if is_own => format!("{fault} while it holds the lock"),
            _ if progress == Progress::Acquired => {
                format!("{fault} just after {holder} acquires the lock")
            }
            _ => format!("{fault} while {holder} holds the lock"),
        }
    }

    pub(super) fn lock_end(&self, holder: ClientId, end: LockEnd) -> String {
        let mechanisms = &self.service.mechanisms;
        let backend = self.service.backend;
        let connection = self.service.connection();
        let clock = clock_clause(self.setup);
        let lease = self.lease();

        match end {
            LockEnd::Expired { cause, timer } => self.expiry(holder, cause, timer),
            LockEnd::ExpiredAgain(_) if self.setup.profile().is_timed_by_waiters() => {
                format!(
                    "as before, the lock stays held until a client has seen the Lease unchanged for {lease}"
                )
            }
            LockEnd::ExpiredAgain(_) if self.setup.profile().has_grace_period() => {
                format!("as before, {}", (mechanisms.expiry)(self.setup.granted_lease()))
            }
            LockEnd::ExpiredAgain(ExpiryCause::Dead | ExpiryCause::NotReleased) => {
                format!("as before, the lock stays held until {holder}’s lease expires")
            }
            LockEnd::ExpiredAgain(ExpiryCause::ReleaseLost(_)) => {
                format!("as before, {holder}’s release fails, and its lease has to expire")
            }
            LockEnd::ExpiredAgain(_) => format!("as before, {holder}’s lease expires"),
            LockEnd::ServerClock => format!("{clock}, so {holder}’s {lease} lease expires early"),
            LockEnd::RivalClock(rival) => {
                format!("{clock}, so to {rival}, {holder}’s {lease} lease has already expired")
            }
            LockEnd::HoldOverByClock(rival) => format!(
                "{holder} keeps the lock for a minimum hold of {}, but by {rival}’s clock, that hold is already over",
                format_duration(self.setup.workload.min_hold())
            ),
            LockEnd::KeyLost(observed) if observed.fault.kind == FaultKind::Restart => format!(
                "{} crashes and {} {holder}’s key, so {holder} loses its majority",
                self.server(&observed),
                if observed.span.to == NEVER { "loses" } else { "restarts empty, without" }
            ),
            LockEnd::KeyLost(observed) => {
                format!("{}, so {holder}’s key expires there early", self.observed_fault(&observed))
            }
            LockEnd::NotReplicated => {
                format!(
                    "{}, so the new primary has no record of {holder}’s lock",
                    mechanisms.replication
                )
            }
            LockEnd::CopyExpired => format!(
                "{}, so the new primary has missed {holder}’s renewals, and the lock has expired there",
                mechanisms.replication
            ),
            LockEnd::NotPersisted => {
                format!("{backend} has not persisted {holder}’s lock, so the restart erases it")
            }
            LockEnd::ConnectionReset => format!(
                "that resets {holder}’s connection, and {} lasts only as long as its connection",
                connection.lock
            ),
            LockEnd::Revoked(_) if self.setup.profile().notifies_holder() => {
                format!("{holder}’s lock is revoked, say by an operator")
            }
            LockEnd::Revoked(_) => {
                format!("{holder}’s lock is revoked, say by an operator, and nobody tells {holder}")
            }
            LockEnd::ConnectionClosed => self.closed_connection(holder),
            LockEnd::KeepaliveTimeout => format!(
                "{} has no lease, so it stays held until {} closes the connection after {}",
                connection.lock,
                connection.idle_check,
                format_duration(self.setup.profile().keepalive())
            ),
            LockEnd::NodeFailed(timing) => self.failed_node(holder, timing),
            LockEnd::ConnectionReused => {
                format!(
                    "the lock belongs to a pooled connection, which the pool hands from {holder} to another client"
                )
            }
            LockEnd::DeletedBy(other) => {
                let ReleaseText { verb, object } = release_text(self.setup.service.kind());
                format!(
                    "{other} releases the lock without checking its owner, so it {verb} {holder}’s {object}"
                )
            }
            LockEnd::Released(held) => {
                let work =
                    if self.run.workload().is_scheduled() { "sends the email" } else { "writes" };
                format!(
                    "{holder} acquires the lock, {work} and releases the lock after {}",
                    format_approx(held)
                )
            }
            LockEnd::ReleasedLate(fault) => self.late_release(holder, fault),
            LockEnd::ReleasedEarly => {
                format!("{holder} releases the lock before its write is committed")
            }
            LockEnd::ReleasedAtShutdown(delay) => self.release_at_shutdown(holder, delay),
        }
    }

    fn release_at_shutdown(&self, holder: ClientId, delay: Option<FaultKind>) -> String {
        match delay {
            Some(FaultKind::Pause) => {
                format!("{holder} can exit only after the pause, and then releases the lock")
            }
            Some(_) => format!(
                "{holder} first waits for the reply to its {}, and then releases the lock",
                self.write_noun()
            ),
            None if self.setup.profile().expires() && !self.run.workload().is_scheduled() => {
                format!(
                    "{holder} releases the lock as it exits, so nobody has to wait for its lease to expire"
                )
            }
            None => format!("{holder} releases the lock as it exits"),
        }
    }

    fn closed_connection(&self, holder: ClientId) -> String {
        let lock = self.service.connection().lock;
        let backend = self.service.backend;
        // Another fault can keep the news from the server.
        if self.run.has_several_faults() {
            return format!(
                "{lock} lasts only as long as its connection, so {backend} frees it when it notices that {holder}’s connection has closed"
            );
        }
        format!(
            "{holder}’s connection closes. {} lasts only as long as its connection, so {backend} frees it immediately",
            capitalize(lock)
        )
    }

    fn late_release(&self, holder: ClientId, fault: FaultKind) -> String {
        let fault = fault_noun(fault);
        // A real connection may only hold the release back.
        if self.setup.client_connection().transport != Transport::Ideal {
            return format!(
                "{holder}’s release gets through only after the {fault}, in time for the next job"
            );
        }
        format!(
            "{holder} keeps retrying its release, which gets through after the {fault}, in time for the next job"
        )
    }

    fn longer_lease(&self, holder: ClientId, kind: FaultKind, renews: bool) -> String {
        let lease = self.lease();
        let backend = self.service.backend;
        let fault = fault_noun(kind);
        match (kind, renews) {
            _ if OutageMode::from_kind(kind).is_some()
                && matches!(self.setup.profile().protocol, Protocol::Sessions(_)) =>
            {
                format!(
                    "the {lease} lease outlasts the outage, and {backend} also restarts every lease afterward"
                )
            }
            (FaultKind::Pause, true) => format!(
                "the {lease} lease outlasts the pause, and {holder} renews it after it resumes"
            ),
            (_, true) => {
                format!("the {lease} lease outlasts the {fault}, and {holder} then renews it")
            }
            (_, false) => format!("the {lease} lease outlasts both the {fault} and the work"),
        }
    }

    fn failed_node(&self, holder: ClientId, timing: NodeFailureTiming) -> String {
        let backend = self.service.backend;
        let timeout = format_duration(self.setup.profile().node_timeout().unwrap_or_default());
        let fails = format!("{holder}’s node fails its health check");
        let ends = "ends the session, whatever is left of the lease";
        match timing {
            NodeFailureTiming::AfterOutage => {
                format!(
                    "{fails}, but {backend} can end the session only once it is available again"
                )
            }
            // The sentence before this one can be about another fault.
            NodeFailureTiming::AtTimeout if self.run.has_several_faults() => {
                format!("{fails} {timeout} into the partition, so {backend} {ends}")
            }
            NodeFailureTiming::AtTimeout => {
                format!("after {timeout}, {fails}, so {backend} {ends}")
            }
        }
    }

    pub(super) fn lock_kept(&self, holder: ClientId, protection: Protection) -> String {
        let mechanism = self.protection(holder, protection);
        match protection {
            Protection::DoneInTime { .. } | Protection::MinimumHold => mechanism,
            Protection::NotRevoked { reason, covers_write, renews } => {
                let acts =
                    match (covers_write, self.run.workload().is_scheduled()) {
                        (true, _)
                            if self.run.accepted_writes.iter().any(|write| {
                                write.write.client == holder && write.sent.is_slow()
                            }) =>
                        {
                            &format!("’s {} arrives", self.write_noun())
                        }
                        (true, true) => " sends the email",
                        (true, false) => " writes",
                        (false, _) if renews => " renews it",
                        (false, _) => " carries on",
                    };
                let (luck, limit) = match reason {
                    Leeway::GracePeriod => ("", "within that time"),
                    _ if self.setup.profile().is_timed_by_waiters() => {
                        (self.by_luck(), "before that happens")
                    }
                    Leeway::LateCheck | Leeway::LaterStart | Leeway::Restart(_) => {
                        (self.by_luck(), "before the lock is revoked")
                    }
                };
                format!("{mechanism}. {}", sentence(&format!("{luck}{holder}{acts} {limit}")))
            }
            Protection::Consensus | Protection::Replicated => {
                format!("{mechanism}, so it survives the failover")
            }
            _ => format!("{mechanism}, so {holder} keeps the lock"),
        }
    }

    pub(super) fn lock_stuck(&self, holder: ClientId, protection: Protection) -> String {
        format!(
            "{}, so nobody else can ever acquire it",
            match protection {
                Protection::Renewal =>
                    format!("{holder}’s {} keeps renewing the lock in the background", self.renewer),
                _ => self.protection(holder, protection),
            }
        )
    }

    pub(super) fn protection(&self, holder: ClientId, protection: Protection) -> String {
        let mechanisms = &self.service.mechanisms;
        let backend = self.service.backend;
        let connection = self.service.connection();
        let clock = clock_clause(self.setup);
        let lease = self.lease();

        match protection {
            Protection::LongerLease { kind, renews } => self.longer_lease(holder, kind, renews),
            Protection::RenewalDuring(kind) => format!(
                "the {} does not stop {holder}’s {} from renewing the lease in the background",
                fault_noun(kind),
                self.renewer
            ),
            Protection::Keepalive => format!(
                "{} has no lease. {backend} notices a silent client only through {}, which takes {}",
                connection.lock,
                connection.idle_check,
                format_duration(self.setup.profile().keepalive())
            ),
            Protection::Undisturbed => format!("nothing interrupts {holder}’s work"),
            Protection::DoneInTime { has_renewed } => {
                let renewal = if has_renewed {
                    format!(", which its {} also renews", self.renewer)
                } else {
                    String::new()
                };
                format!("{holder} finishes its work within the {lease} lease{renewal}")
            }
            Protection::Renewal => {
                format!("{holder}’s {} renews the {lease} lease in the background", self.renewer)
            }
            Protection::NotRevoked { reason: Leeway::Restart(kind), .. } => format!(
                "the lease expires by {holder}’s clock, but {backend} restarts every lease after the {}",
                fault_noun(kind)
            ),
            Protection::NotRevoked { reason, .. } => {
                if reason != Leeway::LaterStart
                    && let Some(delay) = mechanisms.late_expiry
                {
                    format!("the {lease} lease expires, but {delay}")
                } else {
                    format!(
                        "the lease expires by {holder}’s clock, but {backend} has not ended it yet"
                    )
                }
            }
            Protection::NoExpiryWithoutLeader => {
                format!(
                    "the lease expires by {holder}’s clock, but {backend} expires no lease while it is down"
                )
            }
            Protection::OtherClock => clock.into(),
            Protection::SmallClockError => {
                format!("that is not enough to expire the {lease} lease")
            }
            Protection::OwnClock => "only a contender’s clock can end the lease".into(),
            Protection::IdleContender(client) => {
                format!("{client} does not ask for the lock while {holder} still holds it")
            }
            Protection::SlowContender => {
                "a contender whose clock is behind only waits longer".into()
            }
            Protection::ServiceClock => "the lease is not timed by that clock".into(),
            Protection::Consensus => mechanisms.replication.into(),
            Protection::Replicated => "the lock had already reached the replica".into(),
            Protection::Majority => {
                format!("{holder} still has its key on a majority of the servers")
            }
            Protection::Connection => {
                format!("{} has no lease, and {holder}’s connection stays open", connection.lock)
            }
            Protection::Leaked => {
                format!(
                    "{holder}’s {} holds the lock for as long as {holder} is running",
                    self.renewer
                )
            }
            Protection::Pool => {
                "the lock stays with a pooled connection until the pool closes that".into()
            }
            Protection::NoExpiry => "the lock never expires".into(),
            Protection::ReleaseLost(ReleaseRetries::None) => {
                format!("{holder}’s only release is lost, and the lock never expires")
            }
            Protection::ReleaseLost(retries) => {
                format!("{}, and the lock never expires", lost_release(holder, retries))
            }
            Protection::MinimumHold => format!(
                "{holder} finishes, but keeps the lock for a minimum hold of {}",
                format_duration(self.setup.workload.min_hold())
            ),
        }
    }

    /// Returns how often a waiter asks for the lock, such as "every 2 s to 4.4 s".
    pub(super) fn polling_interval(&self) -> String {
        let (min, max) = self.setup.polling_range().into_inner();
        let range =
            if min == max { String::new() } else { format!(" to {}", format_duration(max)) };
        format!("every {}{range}", format_duration(min))
    }
}
