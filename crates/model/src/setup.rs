//! The configuration of a run.

mod builder;
mod validation;
mod waiting;

use std::ops::{Index, RangeInclusive};

pub use validation::SetupError;

use super::clock::Ppm;
use super::fault::table::FaultEnvironment;
use super::fault::{Fault, FaultKind, FaultList, OutageMode, Target};
use super::node::ClientId;
use super::outcome::StorageGuarantee;
use super::protocol::{
    ClientConnection, ClientRules, ConnectionPolicy, LockOptions, Protocol, RecordRules,
    ReleaseTimeout, RenewalRetry, SilenceTimeout, StaleGrant, resend_interval, round_trip_timeout,
};
use super::random::Backoff;
use super::service::{Service, ServiceProfile};
use super::storage::StorageCheck;
use super::time::{Duration, Time};
use super::workload::Workload;

/// The complete configuration of a run. [`Setup::new`] creates one with default values.
///
/// [`run`](Self::run), [`search`](Self::search) and [`limits`](Self::limits) return a
/// [`SetupError`] if the fields contradict each other. A valid setup can still be a bad design: if
/// storage requires fencing tokens and the service issues none, every write is rejected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Setup {
    /// The lock service, with its options.
    pub service: Service,
    /// What clients do with the lock.
    pub workload: Workload,
    /// The check that storage performs before it accepts a write.
    pub check: StorageCheck,
    /// The behavior of each client.
    pub clients: Clients,
    /// The ways in which the client library differs from the service's standard client.
    pub client_rules: ClientRules,
    /// How clients connect to the lock service, or `None` for the service's
    /// [idealized connection](ServiceProfile::connection).
    pub connection: Option<ClientConnection>,
    /// The renewal interval, or `None` for the default of the service's standard client.
    pub interval: Option<Duration>,
    /// The renewal deadline: how long a holder keeps retrying, measured from the start of the first
    /// failed renewal. `None` selects the default of the service's standard client.
    pub deadline: Option<Duration>,
    /// The conditions under which the renewal loop aborts the work. A client uses the stricter of
    /// this and its own [`abort`](ClientSetup::abort) policy. It is `Never` in a run without
    /// renewals.
    pub renewal_abort: AbortPolicy,
    /// Whether a client releases its lock when it shuts down.
    pub releases_at_shutdown: bool,
    /// The minimum one-way delay of a message.
    pub latency: Duration,
    /// The maximum random delay that is added to the latency of each message.
    pub jitter: Duration,
    /// The rate at which a clock fault gradually adjusts a clock, or `None` if the clock jumps.
    pub slew: Option<Ppm>,
    /// The minimum downtime of a server that loses its lock keys when it restarts. If this exceeds
    /// the lease, every lock that the server lost has expired by the time it is back.
    pub restart_delay: Duration,
    /// The faults to inject.
    pub faults: FaultList,
    /// The seed for all random values.
    pub seed: u32,
    /// How clients choose their backoffs.
    pub backoff: Backoff,
    /// How long scheduled jobs and leaders run at least. The run ends with the first steady state
    /// after this time and after the last fault.
    pub min_duration: Duration,
}

/// The behavior of one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientSetup {
    /// The time of the client's first lock request.
    pub start: Time,
    /// The duration of the work between the read and the write, excluding pauses.
    pub work: Duration,
    /// Whether the client renews its lease while it holds the lock.
    pub renewal: RenewalPolicy,
    /// Whether the client checks its lease immediately before writing.
    pub checks_lease: bool,
    /// The abort policy of the application code. [`Setup::abort_policy`] combines it with the
    /// library's.
    pub abort: AbortPolicy,
}

/// Whether a holder renews its lease.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RenewalPolicy {
    /// The holder never renews, so one lease must cover all of its work.
    Never,
    /// The holder renews during its work, but not while it waits for the reply to its write.
    UntilWrite,
    /// The holder renews until it releases the lock.
    Always,
}

/// The conditions under which a client aborts its work. Each policy includes the ones before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum AbortPolicy {
    /// The client keeps working regardless of what its library reports.
    Never,
    /// The client aborts when its library reports that the lock is lost.
    OnLockLost,
    /// The client aborts when its lease has expired by its own clock or its library is
    /// disconnected.
    OnLocalExpiry,
}

/// The clients of a run, starting with A.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Clients {
    all: [ClientSetup; ClientId::MAX],
    last: ClientId,
}

impl Clients {
    /// Creates the clients from A to `last`, by calling `client` for each ID.
    pub fn up_to(last: ClientId, client: impl Fn(ClientId) -> ClientSetup) -> Clients {
        let mut all = [client(ClientId::A); ClientId::MAX];
        ClientId::first(last.index() + 1).skip(1).for_each(|id| all[id.index()] = client(id));
        Clients { all, last }
    }

    /// Returns the behavior of a client, or `None` if it is not in the run.
    pub fn get(&self, id: ClientId) -> Option<&ClientSetup> {
        self.iter().nth(id.index())
    }

    /// Returns the ID of the last client.
    pub fn last_id(&self) -> ClientId {
        self.last
    }

    /// Returns the number of clients in the run.
    pub fn count(&self) -> u8 {
        self.last.index() as u8 + 1
    }

    /// Iterates over the clients in the run, in order.
    pub fn iter(&self) -> impl Iterator<Item = &ClientSetup> {
        self.all.iter().take(self.count().into())
    }
}

/// Panics if the client is not in the run; see [`Clients::get`].
impl Index<ClientId> for Clients {
    type Output = ClientSetup;

    fn index(&self, id: ClientId) -> &ClientSetup {
        &self.all[..=self.last.index()][id.index()]
    }
}

impl Setup {
    /// Returns the profile that describes how the lock service behaves.
    pub fn profile(&self) -> ServiceProfile {
        self.service.profile()
    }

    /// Returns the configured connection, or else the service's idealized one.
    pub fn client_connection(&self) -> ClientConnection {
        self.connection.unwrap_or_else(|| self.profile().connection)
    }

    /// Iterates over the IDs of the clients in the run.
    pub fn client_ids(&self) -> impl Iterator<Item = ClientId> + use<> {
        ClientId::first(self.clients.count().into())
    }

    /// Returns the number of lock servers.
    pub fn servers(&self) -> u8 {
        self.profile().servers
    }

    /// Returns the lease that the service grants, which may be longer or shorter than requested, or
    /// [`Duration::FOREVER`] if the lock never expires. The lock can outlive its lease: Consul, for
    /// example, waits up to twice the TTL before it invalidates a session.
    pub fn granted_lease(&self) -> Duration {
        self.profile().granted_lease
    }

    /// Returns the earliest client start time.
    pub fn first_start(&self) -> Time {
        self.clients.iter().map(|client| client.start).min().unwrap_or_default()
    }

    /// Returns the latest client start time.
    pub fn last_start(&self) -> Time {
        self.clients.iter().map(|client| client.start).max().unwrap_or_default()
    }

    /// Returns the longest work duration of any client.
    pub fn max_work_duration(&self) -> Duration {
        self.clients.iter().map(|client| client.work).max().unwrap_or_default()
    }

    /// Returns the maximum one-way delay of a message in the absence of faults.
    pub fn max_latency(&self) -> Duration {
        self.latency + self.jitter
    }

    /// Returns the effective renewal interval: the configured or default interval, plus the
    /// library's maximum timer delay.
    pub fn renewal_interval(&self) -> Duration {
        let profile = self.profile();
        let interval = match self.client_rules.keys().renewal_threshold {
            Some(threshold) if self.interval.is_none() => {
                let validity = profile.granted_lease.saturating_sub(profile.drift_allowance());
                validity.saturating_sub(threshold)
            }
            _ => self.nominal_interval(profile.granted_lease),
        };
        interval + self.client_rules.renewal_delay()
    }

    /// Returns the configured renewal interval, or the service's default for `lease`.
    /// [`Setup::renewal_interval`] also accounts for the client library.
    pub fn nominal_interval(&self, lease: Duration) -> Duration {
        self.interval.unwrap_or_else(|| self.profile().renewal_interval.for_lease(lease))
    }

    /// Returns whether any client renews its lease.
    pub fn has_renewals(&self) -> bool {
        self.clients.iter().any(|client| client.renewal != RenewalPolicy::Never)
    }

    /// Returns whether clients ever release the lock. A client-go leader does not, unless it is
    /// configured to release on cancellation.
    pub fn has_releases(&self) -> bool {
        self.releases_at_shutdown
            || !self.workload.kind().is_leader()
            || !self.profile().is_timed_by_waiters()
    }

    /// Returns the effective abort policy of `client`: its own policy or [`Setup::renewal_abort`],
    /// whichever is stricter.
    pub fn abort_policy(&self, client: ClientId) -> AbortPolicy {
        self.clients[client].abort.max(self.renewal_abort)
    }

    /// Returns whether the clients are leaders that keep working however long ago they lost the lock.
    pub fn has_unaware_leaders(&self) -> bool {
        self.workload.kind().is_leader()
            && !self.client_rules.keys().reports_expiry
            && self.client_ids().all(|id| {
                self.abort_policy(id) == AbortPolicy::Never && !self.clients[id].checks_lease
            })
    }

    /// Returns whether `client` times its lease with its own clock.
    fn reads_clock(&self, client: ClientId) -> bool {
        self.clients[client].checks_lease
            || self.abort_policy(client) == AbortPolicy::OnLocalExpiry
            || self.checks_expiry_at_renewal()
    }

    /// Returns whether the clients' library checks the local lease deadline each time it tries to renew.
    pub fn checks_expiry_at_renewal(&self) -> bool {
        self.has_renewals() && self.client_connection().renewal_retry == RenewalRetry::UntilExpiry
    }

    /// Returns whether `fault` is possible for this service and its target is part of the run.
    pub fn supports_fault(&self, fault: &Fault) -> bool {
        fault.is_possible(&self.profile(), self.clients.count())
    }

    /// Returns all targets that a fault of this kind can affect in the run.
    pub fn targets(&self, kind: FaultKind) -> Vec<Target> {
        self.fault_environment().targets(kind)
    }

    /// Returns the [`targets`](Self::targets) on which a search tries a fault of this kind.
    pub fn search_targets(&self, kind: FaultKind) -> Vec<Target> {
        self.fault_environment().search_targets(kind)
    }

    /// Returns `mode`, or else the mode that does the same to this lock. For example, a restart only
    /// refuses requests if the service persists its locks.
    pub fn distinct_outage(&self, mode: OutageMode) -> OutageMode {
        self.fault_environment().distinct_outage(mode)
    }

    fn fault_environment(&self) -> FaultEnvironment {
        FaultEnvironment {
            profile: self.profile(),
            transport: self.client_connection().transport,
            clients: self.clients.count(),
            slew: self.slew,
            clients_read_clock: self.client_ids().any(|id| self.reads_clock(id)),
        }
    }

    /// Returns `fault` with its duration raised to at least [`Setup::restart_delay`] if it makes a
    /// server lose its lock keys. Other faults are returned unchanged.
    #[must_use]
    pub fn with_restart_delay(&self, fault: Fault) -> Fault {
        let restarts = matches!(fault.kind, FaultKind::Restart | FaultKind::StateLossOutage);
        if restarts && !self.restart_delay.is_zero() && self.profile().loses_locks_on_restart {
            fault.with_amount(fault.duration().max(self.restart_delay))
        } else {
            fault
        }
    }

    /// Returns the configured renewal deadline, or the default of the service's standard client.
    pub fn renewal_deadline(&self) -> Option<Duration> {
        self.deadline.or(self.profile().renewal_deadline)
    }

    /// Returns how long a request may go unanswered, or [`Duration::FOREVER`].
    pub fn request_timeout(&self) -> Duration {
        let deadline = self.renewal_deadline().unwrap_or_default();
        self.client_connection().request_timeout.for_deadline(deadline)
    }

    /// Returns how long a client that retries promptly waits for a renewal reply.
    pub fn renewal_timeout(&self) -> Duration {
        resend_interval(self.max_latency())
    }

    /// Returns the shortest and the longest time between two polls of a waiter. Both are zero if
    /// waiters never poll.
    pub fn polling_range(&self) -> RangeInclusive<Duration> {
        match self.profile().protocol {
            Protocol::Sessions(rules) => {
                rules.lock_delay_retry_interval..=rules.lock_delay_retry_interval
            }
            Protocol::Keys(rules) => {
                rules.polling.backoff_range(self.client_rules.keys().retry_jitter)
            }
            Protocol::Record(_) => {
                let interval = self.renewal_interval();
                interval..=interval + RecordRules::max_jitter(interval)
            }
            Protocol::Connection(_) => Duration::ZERO..=Duration::ZERO,
        }
    }

    /// Returns the client's request timeout if even the fastest reply exceeds it. The model then waits
    /// longer than a real client would.
    pub fn exceeded_request_timeout(&self) -> Option<Duration> {
        let timeout = match self.profile().protocol {
            Protocol::Keys(_) | Protocol::Record(_) => self.request_timeout(),
            Protocol::Sessions(_) | Protocol::Connection(_) => return None,
        };
        let fastest_reply = self.latency * 2;
        if timeout < fastest_reply { Some(timeout) } else { None }
    }

    /// Returns whether real waiters race for a session's lock, although the model lines them up.
    pub fn waiters_race(&self) -> bool {
        matches!(self.profile().protocol, Protocol::Sessions(rules) if rules.waiters_race)
            || self.client_rules.sessions().polls()
    }

    /// Returns the maximum time from lease expiry until the next client acquires the lock,
    /// excluding message latency.
    pub fn handover_delay(&self) -> Duration {
        let profile = self.profile();
        let interval = self.renewal_interval();
        let poll = self.workload.period().unwrap_or(interval + RecordRules::max_jitter(interval));
        // A waiter can lose two polling intervals: it may see the last renewal one poll late, and
        // then poll just before the lease expires.
        let polling_delay = if profile.is_timed_by_waiters() { poll * 2 } else { Duration::ZERO };
        profile.max_handover_delay + self.client_rules.sessions().takeover_delay + polling_delay
    }

    /// Returns the maximum time from sending one renewal until the next is confirmed, in the
    /// absence of faults.
    pub fn max_renewal_gap(&self) -> Duration {
        let interval = self.renewal_interval();
        let round_trip = self.max_latency() * 2;
        if self.profile().is_timed_by_waiters() {
            interval + round_trip * 2
        } else {
            interval.max(round_trip) + round_trip
        }
    }

    /// Returns whether a holder can lose its lock, or believe that it has, without faults or
    /// jitter. If so, the result can differ each time the lock is held, because the work, the
    /// renewals and the service's expiry scans drift relative to each other.
    pub(super) fn can_expire_without_fault(&self) -> bool {
        let profile = self.profile();
        let round_trip = self.latency * 2;
        let renewal = self.renewal_gap();
        self.client_ids().any(|id| {
            let client = self.clients[id];
            let tenure = client.work + self.workload.min_hold() + round_trip * 3;
            let unrenewed = match client.renewal {
                RenewalPolicy::Always if self.workload.kind().is_leader() => renewal,
                RenewalPolicy::Always => renewal.min(tenure),
                RenewalPolicy::UntilWrite | RenewalPolicy::Never => tenure,
            };
            self.can_expire_within(&profile, id, unrenewed)
        })
    }

    /// Returns whether a holder that never stops renewing can lose its lock, or believe that it has,
    /// without faults or jitter.
    pub(super) fn can_expire_between_renewals(&self, id: ClientId) -> bool {
        self.can_expire_within(&self.profile(), id, self.renewal_gap())
    }

    /// Returns whether, with the worst jitter and without faults, a renewal can reach the service
    /// after the lease has expired, or its reply can reach a library that has given up.
    pub(super) fn can_renew_too_late(&self) -> bool {
        let profile = self.profile();
        let lease = profile.granted_lease;
        let round_trip = self.max_latency() * 2;
        let mut send_gap = self.max_renewal_gap().saturating_sub(round_trip);
        let Protocol::Sessions(rules) = profile.protocol else {
            return send_gap + self.jitter > lease;
        };

        // Both times count from the previous renewal. A periodic check can come at any moment.
        let due = |timeout, reply| {
            SilenceTimeout { check_interval: Duration::ZERO, ..timeout }
                .deadline(Time::ZERO, Time::ZERO + reply, lease)
                .since(Time::ZERO)
        };
        let can_elapse = |timeout| due(timeout, self.latency * 2) < self.max_renewal_gap();

        // A library that closes a silent connection renews only once it has reconnected.
        if let Some(timeout) = rules.disconnect_timeout
            && can_elapse(timeout)
            && rules.on_leader_loss == ConnectionPolicy::Close
        {
            let backoff = self.client_connection().reconnect.of_library().longest();
            send_gap = send_gap.max(due(timeout, round_trip) + backoff);
        }
        send_gap + self.jitter > lease + rules.grace_period
            || can_elapse(rules.session_loss_timeout)
    }

    /// Returns the [`max_renewal_gap`](Self::max_renewal_gap) without jitter.
    fn renewal_gap(&self) -> Duration {
        Setup { jitter: Duration::ZERO, ..*self }.max_renewal_gap()
    }

    fn can_expire_within(
        &self,
        profile: &ServiceProfile,
        id: ClientId,
        unrenewed: Duration,
    ) -> bool {
        let round_trip = self.latency * 2;
        let disconnects = |timeout: SilenceTimeout| {
            let reply = Time::ZERO + round_trip;
            timeout.deadline(Time::ZERO, reply, profile.granted_lease) < Time::ZERO + unrenewed
        };
        match profile.protocol {
            // A session can expire while its library reconnects.
            Protocol::Sessions(rules) if rules.disconnect_timeout.is_some_and(disconnects) => true,
            // Only the server's timer matters, and it restarts before the reply reaches the client.
            Protocol::Sessions(rules) if !self.reads_clock(id) => {
                unrenewed > profile.granted_lease + rules.grace_period + round_trip
            }
            Protocol::Sessions(_) | Protocol::Keys(_) | Protocol::Record(_) => {
                unrenewed + profile.drift_allowance() > profile.granted_lease
            }
            Protocol::Connection(_) => false,
        }
    }

    /// Returns whether the seed affects the run.
    pub fn is_random(&self) -> bool {
        let has_outage =
            self.faults.iter().any(|fault| OutageMode::from_kind(fault.kind).is_some());
        self.profile().is_random
            || !self.jitter.is_zero()
            || (has_outage && self.client_connection().recovers_at_random())
    }

    /// Returns the guarantee that the storage check provides for this service and workload.
    pub fn guarantee(&self) -> StorageGuarantee {
        match self.check {
            StorageCheck::Unchecked
            | StorageCheck::Fencing { on_reads: false, validates_with_service: false } => {
                StorageGuarantee::None
            }
            // Fencing cannot prevent a duplicate email, because both senders can have valid tokens.
            StorageCheck::Fencing { .. } if self.workload.period().is_some() => {
                StorageGuarantee::None
            }
            StorageCheck::Fencing { on_reads: true, .. }
                if self.profile().loses_locks_on_restart =>
            {
                StorageGuarantee::WithUniqueTokens
            }
            StorageCheck::Fencing { .. }
            | StorageCheck::Conditional
            | StorageCheck::LockValue
            | StorageCheck::IdempotencyKey
            | StorageCheck::Transaction => StorageGuarantee::Always,
        }
    }

    /// Returns the options that the lock protocol needs for client `id` and its workload.
    pub(super) fn lock_options(&self, id: ClientId) -> LockOptions {
        let workload = self.workload.kind();
        let rules = self.client_rules.sessions();
        let connection = self.client_connection();
        let deadline = self.renewal_deadline().unwrap_or_default();
        // The client still waits for the reply to its last attempt.
        let last_reply =
            deadline.saturating_sub(rules.deadline_margin) + round_trip_timeout(self.max_latency());
        let retry_window = last_reply.max(self.renewal_timeout()).min(deadline);
        // All clients run the same application, although a scenario can make client A an exception.
        let application = self.clients[ClientId::B];
        LockOptions {
            lease: self.granted_lease(),
            is_blocking: !workload.is_scheduled(),
            job_waits: self.jobs_wait(),
            holds_until_canceled: workload.is_leader(),
            releases_on_cancel: self.releases_at_shutdown,
            renews: self.clients[id].renewal != RenewalPolicy::Never,
            checks_validity: match self.client_rules.keys().stale_grant {
                StaleGrant::Rejected => true,
                StaleGrant::Accepted => false,
                StaleGrant::LeftToApplication => {
                    application.renewal != RenewalPolicy::Never
                        && application.abort == AbortPolicy::OnLocalExpiry
                }
            },
            renewal_interval: self.renewal_interval(),
            renewal_deadline: self.renewal_deadline().and(Some(retry_window)),
            late_reply_grace: rules
                .late_reply_margin
                .map(|margin| deadline.saturating_sub(margin + retry_window)),
            release_timeout: match rules.release_timeout {
                ReleaseTimeout::Never => None,
                ReleaseTimeout::After(timeout) => Some(timeout),
                ReleaseTimeout::RenewalDeadline => self.deadline,
            },
            request_timeout: self.request_timeout(),
            max_latency: self.max_latency(),
            client_rules: self.client_rules,
            connection,
        }
    }
}
