//! What a run assumes, although neither its scenario's name nor its settings say so.

use locksim_model::causes::ObservedFault;
use locksim_model::engine::StepBudget;
use locksim_model::event::{MessageTopic, SkipReason};
use locksim_model::fact::MessageFate;
use locksim_model::protocol::{ClientRules, RenewalRetry, RequestErrorPolicy};
use locksim_model::{
    AbortPolicy, ClientId, Duration, Event, EventKind, Fault, FaultKind, JobTrigger, OutageMode,
    Outcome, OutcomeClass, RenewalPolicy, ServiceKind, Setup,
};
use locksim_params::library::LibraryId;
use locksim_params::{Params, RenewalChoice, Resolved, Scenario, UsingMode, ranges, schema};

use crate::bounds::{exceeded_attempt_timeout, renewal_after_wait};
use crate::run::{ClientAttempt, Run};

/// A choice of a scenario or of the model that can decide an outcome.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Assumption {
    /// Client A works for longer than its lease, and nothing renews the lease.
    NoRenewal,
    /// Client A stops renewing when it sends its write.
    RenewsUntilWrite,
    /// Client A keeps working after its lease has expired by its own clock.
    IgnoresExpiry,
    /// Client A reaches only a bare majority of the servers.
    BareMajority,
    /// A replica takes over before it has received the lock.
    LaggingReplica,
    /// The clients' job timers fire at nearly the same time.
    AlignedTimers,
    /// The clients' job timers fire within the minimum hold, which is this long.
    TimersWithinHold(Duration),
    /// Redisson has a single address, so it waits for no replica.
    NoKnownReplica,
    /// A Redis replica is promoted immediately, as in a planned switchover.
    ImmediatePromotion,
    /// A server that would lose its locks in a restart keeps them during an outage.
    NoRestart,
    /// Consul waits for the whole grace period, which it does not guarantee.
    FullGracePeriod,
    /// The application retries, because ShedLock never waits for a lock.
    OwnRetryLoop,
    /// Laravel's lock is that of its scheduler, although the workload is not a job.
    SchedulerLock,
    /// The application stops its work when the lock is lost, although `abort` is off.
    OwnAbort,
    /// A waiter calls its library again after that has thrown an exception.
    RetriesAfterError,
    /// Nothing stops a leader, because the library reports no lost lock.
    NoLeaseTimer,
    /// After a pause, the library takes this long to send an overdue renewal.
    SlowRenewalAfterPause(Duration),
    /// After a pause, the library takes this long to report that the lock may be lost.
    SlowNotification(Duration),
    /// The library takes as long as it can to retry a failed renewal.
    SlowRenewalRetry,
    /// The library's last retry of a renewal hangs until this long after the lease has expired.
    SlowLastRetry(Duration),
    /// The library stops retrying a renewal this long before its deadline.
    EarlyDeadline(Duration),
    /// Clients wait for a reply that takes longer than their request timeout, which is this.
    StretchedTimeout(Duration),
    /// A fault of `consul lock` also stops the command that it runs.
    CommandStops,
    /// A fault of Patroni also stops its PostgreSQL.
    DatabaseStops,
    /// A client's clock jump does not move its cron timer.
    UnshiftedTimer,
    /// node-redlock's retries delay neither a renewal nor an abort.
    RetriesOutsideLibrary,
    /// redsync waits for a reply for longer than it allows an attempt, which is this long.
    StretchedAttempt(Duration),
    /// A Laravel server skips a task that it is still running, although the lock is free.
    OneCopyPerServer,
    /// A job makes one attempt, although its library's call waits.
    SingleAttempt,
    /// A candidate checks its key after `Campaign`, which etcd's client does not do for it.
    OwnRecheck,
    /// A stated fact about the deployment, which only limits allow for, does not harm the run.
    SoundDeployment,
}

impl Assumption {
    /// Returns the assumption that the scenario of a run makes, if any.
    pub fn of_scenario(run: &Resolved) -> Option<Assumption> {
        let params = run.params();
        let setup = run.setup();
        match params.scenario {
            Scenario::ClockJump | Scenario::Failover if setup.faults.iter().any(hides_server) => {
                Some(Assumption::BareMajority)
            }
            Scenario::Failover if (schema::LAG.is_relevant)(params) => {
                Some(Assumption::LaggingReplica)
            }
            _ if !setup.profile().expires() => None,
            Scenario::Delay if setup.clients[ClientId::A].renewal == RenewalPolicy::UntilWrite => {
                Some(Assumption::RenewsUntilWrite)
            }
            Scenario::Partition
                if !setup.has_unaware_leaders()
                    && setup.abort_policy(ClientId::A) == AbortPolicy::Never =>
            {
                Some(Assumption::IgnoresExpiry)
            }
            Scenario::Overrun if !setup.has_renewals() => Some(Assumption::NoRenewal),
            Scenario::Normal
            | Scenario::Pause
            | Scenario::CheckPause
            | Scenario::Overrun
            | Scenario::Delay
            | Scenario::Crash
            | Scenario::Partition
            | Scenario::ClockJump
            | Scenario::Failover
            | Scenario::Outage
            | Scenario::Hang
            | Scenario::Stop
            | Scenario::Revoke
            | Scenario::SchedulerSkew
            | Scenario::Custom => None,
        }
    }

    /// Returns the assumptions that take effect in a run and matter to its outcome. The result is invalid
    /// if the reruns exhaust `budget`.
    pub fn of_run(run: &Run, budget: &StepBudget) -> Vec<Assumption> {
        use Assumption::*;
        let setup = run.setup();
        let rules = setup.client_rules;
        let min_hold = setup.workload.min_hold();
        let hold = setup.profile().lease().map_or(min_hold, |lease| lease.min(min_hold));
        let work = setup.max_work_duration();
        let is_hold_ended = setup.profile().renewal_ends_min_hold()
            && setup.has_renewals()
            && work >= setup.renewal_interval();
        let of_model = [
            if hold > work && !is_hold_ended { TimersWithinHold(hold) } else { AlignedTimers },
            NoKnownReplica,
            ImmediatePromotion,
            NoRestart,
            FullGracePeriod,
            OwnRetryLoop,
            SchedulerLock,
            OwnAbort,
            RetriesAfterError,
            NoLeaseTimer,
            SlowRenewalAfterPause(rules.keys().resume_delay),
            SlowNotification(rules.sessions().notification_delay),
            EarlyDeadline(rules.sessions().deadline_margin),
            SlowRenewalRetry,
            SlowLastRetry(rules.keys().last_retry_overrun),
            CommandStops,
            DatabaseStops,
            UnshiftedTimer,
            RetriesOutsideLibrary,
            OneCopyPerServer,
            SingleAttempt,
            OwnRecheck,
            SoundDeployment,
        ];

        let mut all = Vec::from_iter(Assumption::of_scenario(&run.resolved));
        if let Some(timeout) = setup.exceeded_request_timeout() {
            all.push(StretchedTimeout(timeout));
        }
        all.extend(exceeded_attempt_timeout(&run.resolved).map(StretchedAttempt));
        all.extend(of_model);
        all.retain(|assumption| assumption.takes_effect(run) && assumption.matters(run, budget));
        all
    }

    /// Returns whether a client with default settings does not meet the assumption, so that a good outcome
    /// means nothing.
    pub fn is_unrealistic(self) -> bool {
        use Assumption::*;
        matches!(
            self,
            StretchedTimeout(_)
                | StretchedAttempt(_)
                | RetriesAfterError
                | RetriesOutsideLibrary
                | OneCopyPerServer
                | SingleAttempt
                | OwnRecheck
                | SoundDeployment
                | UnshiftedTimer
        )
    }

    /// Returns whether the run would end differently without the assumption. If the model has no
    /// alternative to it, that is taken for granted.
    fn matters(self, run: &Run, budget: &StepBudget) -> bool {
        use Assumption::*;
        let outcome = &run.trace.outcome;
        let rerun = |other: Setup| Outcome::with_budget(&other, budget).class();
        match (self, self.removed_from(&run.resolved)) {
            (AlignedTimers | TimersWithinHold(_), Some(other)) => {
                rerun(other) == OutcomeClass::Duplicated
            }
            // A restart also refuses requests, which is not what this assumption is about. Without a
            // lease, the refusal itself ends the lock.
            (NoRestart, Some(other)) if run.setup().profile().has_lease() => {
                let refusing = with_outages(run.setup(), FaultKind::RefusingOutage);
                ![outcome.class(), rerun(refusing)].contains(&rerun(other))
            }
            (RenewsUntilWrite, _) if run.first_attempt(ClientId::A).lease_expired_at.is_some() => {
                true
            }
            // These are premises of a failure, which a default client would at most avoid.
            (OwnRetryLoop | SchedulerLock | ImmediatePromotion, _)
                if !outcome.class().is_violation() =>
            {
                false
            }
            (_, Some(other)) => !run.resolved.has_setup(&other) && rerun(other) != outcome.class(),
            (ImmediatePromotion | NoKnownReplica, None) => {
                run.tenures.iter().any(|tenure| tenure.ending_fault().is_some())
            }
            // Reality is worse than these, which changes nothing once the damage is done.
            (
                UnshiftedTimer
                | SoundDeployment
                | RetriesOutsideLibrary
                | SingleAttempt
                | StretchedAttempt(_),
                None,
            ) => outcome.lost_updates + outcome.duplicates == 0,
            (_, None) => true,
        }
    }

    /// Returns the setup of a run without this assumption, or `None` if the model has no alternative
    /// to it.
    pub fn removed_from(self, run: &Resolved) -> Option<Setup> {
        use Assumption::*;
        let edit = |change: fn(&mut Params)| Some(*run.to_custom().edit(change).setup());
        let mut setup = *run.setup();
        match (self, &mut setup.client_rules) {
            (NoRenewal | RenewsUntilWrite, _) => {
                return edit(|params| params.renew = RenewalChoice::On);
            }
            (IgnoresExpiry, _) => return edit(|params| params.abort_on_lease_loss = true),
            (AlignedTimers | TimersWithinHold(_), _) => {
                return edit(|params| {
                    params.starts = params.starts.with(ClientId::B, params.every / 2)
                });
            }
            (LaggingReplica, _) => return edit(|params| params.lag = Duration::ZERO),
            (OwnRecheck, _) => return edit(|params| params.recheck = false),
            (OwnRetryLoop, _) => return edit(|params| params.tries = Some(1)),
            // A waiter with a time limit does not retry after an exception.
            (RetriesAfterError, _) => {
                setup.service = setup.service.with_polling_limits(None, Some(*ranges::FAULT.end()))
            }
            (OwnAbort, _) => setup.renewal_abort = run.setup_without_library().renewal_abort,
            (NoRestart, _) => return Some(with_outages(&setup, FaultKind::StateLossOutage)),
            (BareMajority, _) => {
                setup.faults = setup
                    .faults
                    .filter_map(|_, fault| if hides_server(&fault) { None } else { Some(fault) })
            }
            (SlowRenewalAfterPause(_), ClientRules::Keys(rules)) => {
                rules.resume_delay = Duration::ZERO
            }
            (SlowRenewalRetry, _) => {
                if let Some(connection) = &mut setup.connection
                    && matches!(connection.renewal_retry, RenewalRetry::NextInterval(_))
                {
                    connection.renewal_retry = RenewalRetry::OnTimeout;
                }
            }
            (SlowNotification(_), ClientRules::Sessions(rules)) => {
                rules.notification_delay = Duration::ZERO
            }
            (SlowLastRetry(_), ClientRules::Keys(rules)) => {
                rules.last_retry_overrun = Duration::ZERO
            }
            (SlowRenewalAfterPause(_) | SlowLastRetry(_) | SlowNotification(_), _) => {}
            (
                ImmediatePromotion
                | FullGracePeriod
                | NoLeaseTimer
                | SchedulerLock
                | StretchedTimeout(_)
                | StretchedAttempt(_)
                | EarlyDeadline(_)
                | CommandStops
                | DatabaseStops
                | UnshiftedTimer
                | NoKnownReplica
                | RetriesOutsideLibrary
                | SoundDeployment
                | SingleAttempt
                | OneCopyPerServer,
                _,
            ) => return None,
        }
        Some(setup)
    }

    /// Returns whether a run gets to the point at which the assumption applies.
    pub(crate) fn takes_effect(self, run: &Run) -> bool {
        use Assumption::*;
        use FaultKind::{
            ClockJump, Crash, DroppingOutage, Failover, Outage, Pause, RefusingOutage, SplitBrain,
        };
        let setup = run.setup();
        let service = setup.service.kind();
        let causes = &run.trace.causes;
        let faults = |kinds: &'static [FaultKind]| {
            causes.faults.iter().filter(move |observed| kinds.contains(&observed.fault.kind))
        };
        let hits_holder = |kinds| faults(kinds).any(|observed| affects_holder(run, observed));
        let mut renewals = causes
            .failed_messages
            .iter()
            .filter(|streak| streak.header.topic == MessageTopic::Renewal);

        // A single update runs in the client's own process, so only jobs and leaders have children.
        let halts_parent = || run.is_recurring() && hits_holder(&[Crash, Pause]);
        match self {
            NoRenewal | IgnoresExpiry => run.first_attempt(ClientId::A).lease_expired_at.is_some(),
            BareMajority | LaggingReplica | StretchedTimeout(_) | StretchedAttempt(_) => true,
            RenewsUntilWrite => faults(&[FaultKind::Delay]).any(|delay| {
                let misses_renewal = delay.span.duration() > setup.renewal_interval()
                    || run.first_attempt(ClientId::A).lease_expired_at.is_some();
                misses_renewal && !run.renews_during(ClientId::A, delay.span)
            }),
            ImmediatePromotion => {
                service == ServiceKind::Redis && hits_holder(&[Failover, SplitBrain])
            }
            NoKnownReplica => {
                run.params().library == Some(LibraryId::Redisson) && hits_holder(&[Failover])
            }
            AlignedTimers | TimersWithinHold(_) => {
                setup.workload.trigger() == Some(JobTrigger::Cron)
                    && run.trace.outcome.class() == OutcomeClass::Safe
                    && run.resolved.to_custom().params().starts == Params::default().starts
            }
            NoRestart => {
                let expires_anyway = run
                    .tenures
                    .iter()
                    .any(|tenure| tenure.end.is_some_and(|end| end.outage.is_some()));
                !expires_anyway
                    && !setup.profile().persists_locks()
                    && hits_holder(&[Outage, RefusingOutage, DroppingOutage])
            }
            FullGracePeriod => {
                setup.profile().has_grace_period()
                    && run.attempts().any(|attempt| outlives_lease(run, attempt))
            }
            EarlyDeadline(margin) => !margin.is_zero() && !causes.abandoned_renewals.is_empty(),
            OwnRetryLoop => {
                service == ServiceKind::ShedLock
                    && !run.is_recurring()
                    && !causes.denials.is_empty()
            }
            SchedulerLock => is_laravel(run) && !run.workload().is_scheduled(),
            OwnAbort => !run.workload().is_leader() && run.has_aborting_holder(),
            RetriesAfterError => outlasts_exception(run),
            RetriesOutsideLibrary => needs_retries_outside_library(run),
            SoundDeployment => is_harmed_by_deployment(run),
            OneCopyPerServer => is_laravel(run) && skips_free_lock(run),
            SingleAttempt => {
                run.params().has_unmodeled_job_wait()
                    && run.params().max_wait != Some(Duration::ZERO)
                    && !causes.denials.is_empty()
            }
            OwnRecheck => run.params().library_field(&schema::RECHECK).is_some(),
            NoLeaseTimer => {
                setup.has_unaware_leaders()
                    && run.attempts().any(ClientAttempt::continues_without_lock)
            }
            SlowRenewalAfterPause(_) => renewals.any(|streak| streak.fate == MessageFate::Unsent),
            SlowRenewalRetry | SlowLastRetry(_) => {
                renewals.any(|streak| streak.fate != MessageFate::Unsent)
            }
            SlowNotification(_) => hits_holder(&[Pause]),
            CommandStops => service == ServiceKind::Consul && halts_parent(),
            DatabaseStops => run.params().library == Some(LibraryId::Patroni) && halts_parent(),
            UnshiftedTimer => {
                setup.workload.trigger() == Some(JobTrigger::Cron)
                    && faults(&[ClockJump]).any(|jump| jump.fault.target.client().is_some())
            }
        }
    }
}

/// Returns whether a fault takes effect while a client that it affects holds the lock.
fn affects_holder(run: &Run, observed: &ObservedFault) -> bool {
    run.tenures.iter().any(|tenure| {
        let is_held = tenure.event < observed.event
            && tenure.end.is_none_or(|end| observed.event < end.event);
        let is_affected = observed.fault.kind == FaultKind::SplitBrain
            || observed.fault.target.client().is_none_or(|client| client == tenure.client);
        is_held && is_affected
    })
}

fn is_laravel(run: &Run) -> bool {
    run.params().library == Some(LibraryId::Laravel)
}

/// Returns whether a client skips its job because it is still busy, at a time when the lock is free.
fn skips_free_lock(run: &Run) -> bool {
    let is_free = |at| !run.setup().client_ids().any(|client| run.holds_lock(client, at));
    run.trace.events.iter().any(|event: &Event| {
        matches!(event.kind, EventKind::JobSkipped { reason: SkipReason::Busy, .. })
            && is_free(event.at)
    })
}

/// Returns whether node-redlock's own retries would make a renewal too late, or would delay an abort.
fn needs_retries_outside_library(run: &Run) -> bool {
    if !run.params().counts_wait_against_lease() {
        return false;
    }

    let setup = run.setup();
    let waits = run
        .attempts()
        .filter_map(|attempt| Some(attempt.acquired_at?.since(attempt.requested_at?)));
    let first_renewal = renewal_after_wait(&run.resolved, waits.max().unwrap_or_default());
    let retries_extension = run.params().using == UsingMode::Plain
        && setup.profile().max_attempts() != Some(1)
        && !run.trace.causes.abandoned_renewals.is_empty();
    retries_extension || first_renewal + setup.profile().drift_allowance() >= setup.granted_lease()
}

/// Returns `setup` with each of its outages turned into one of this `kind`.
fn with_outages(setup: &Setup, kind: FaultKind) -> Setup {
    let is_outage = |fault: Fault| OutageMode::from_kind(fault.kind).is_some();
    setup.with_faults(setup.faults.filter_map(|_, fault| {
        Some(if is_outage(fault) { Fault { kind, ..fault } } else { fault })
    }))
}

/// Returns whether a waiter without any limit has a request fail, for which its library throws an
/// exception.
fn outlasts_exception(run: &Run) -> bool {
    let setup = run.setup();
    let is_unanswered =
        |event: &Event| matches!(event.kind, EventKind::AcquireFailed { replies: 0, .. });
    matches!(setup.client_connection().on_error, RequestErrorPolicy::Throws { .. })
        && !setup.profile().has_bounded_wait()
        && !run.is_recurring()
        && run.trace.events.iter().any(is_unanswered)
}

/// Returns whether `fault` partitions a client from a single server.
pub(crate) fn hides_server(fault: &Fault) -> bool {
    fault.kind == FaultKind::Partition && fault.target.server().is_some()
}

/// Returns whether a holder keeps its lock to the end, although its lease expires.
fn outlives_lease(run: &Run, attempt: &ClientAttempt) -> bool {
    attempt.lock_lost_at.is_none()
        && attempt.aborted.is_none()
        && attempt
            .lease_expired_at
            .is_some_and(|at| at < attempt.hold_ended_at && !run.is_lease_suspended(attempt.id, at))
}

/// Returns whether a stated fact about the deployment could make the run end worse than it does.
fn is_harmed_by_deployment(run: &Run) -> bool {
    let params = run.params();
    let deployment = params.deployment;
    let lacks_standby =
        (schema::STANDBY.is_relevant)(params) && deployment.has_standby == Some(false);
    let has_local_cache = is_laravel(run) && deployment.has_private_cache();
    let drops_early = (schema::USER_TIMEOUT.is_relevant)(params)
        && !deployment.user_timeout.is_zero()
        && run.setup().faults.iter().any(|fault| fault.duration() >= deployment.user_timeout);
    let lacks_thread = (schema::SCHEDULED_JOBS.is_relevant)(params) && deployment.lacks_thread();
    has_local_cache || lacks_thread || drops_early || (lacks_standby && run.tenures.len() > 1)
}
