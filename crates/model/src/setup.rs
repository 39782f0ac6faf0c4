//! What a run is made from.

mod builder;

use std::ops::Index;

use super::clock::Ppm;
use super::fault::table::FaultEnvironment;
use super::fault::{Fault, FaultKind, FaultList, Target};
use super::node::ClientId;
use super::outcome::StorageGuarantee;
use super::protocol::{ClientRules, LockOptions, Protocol, RecordRules, reply_timeout};
use super::service::{Service, ServiceProfile};
use super::storage::StorageCheck;
use super::time::{Duration, Time};
use super::workload::Workload;

/// Everything that a run depends on. [`Setup::new`] creates one with default values.
///
/// Any setup can be run, even one that makes no sense: a storage that requires fencing tokens from a
/// service without any rejects every write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Setup {
    /// The lock service, with its options.
    pub service: Service,
    /// What clients do with the lock.
    pub workload: Workload,
    /// What the storage checks before it accepts a write.
    pub check: StorageCheck,
    /// How each client behaves.
    pub clients: Clients,
    /// How their library deviates from the standard client of the service.
    pub client_rules: ClientRules,
    /// The time between two renewals. `None`: as the usual library of the service does.
    pub interval: Option<Duration>,
    /// How long a holder tries to renew before it gives up, from the start of the first renewal
    /// that fails. `None`: as the usual library of the service does.
    pub deadline: Option<Duration>,
    /// When the renewal loop aborts the work. It applies to every client whose own
    /// [`abort`](ClientSetup::abort) policy is weaker, and is `Never` in a run without renewals.
    pub renewal_abort: AbortPolicy,
    /// Whether a client that is shut down releases its lock.
    pub releases_at_shutdown: bool,
    /// The minimum one-way delay of a message.
    pub latency: Duration,
    /// The maximum random delay that is added to the latency of each message.
    pub jitter: Duration,
    /// How much too fast or too slow a clock runs while it is set. `None`: it jumps.
    pub slew: Option<Ppm>,
    /// The minimum downtime of a server that restarts without its keys. If it is longer than the
    /// lease, every lock that the server has forgotten has expired when it comes back.
    pub restart_delay: Duration,
    /// What goes wrong. A fault of a client or a server that does not take part has no effect.
    pub faults: FaultList,
    /// The seed of all random values.
    pub seed: u32,
}

/// How one client behaves.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientSetup {
    /// When it first requests the lock.
    pub start: Time,
    /// How long it works between its read and its write, not counting pauses.
    pub work: Duration,
    /// Whether it renews its lease while it holds the lock.
    pub renewal: RenewalPolicy,
    /// Whether it checks its lease right before it writes.
    pub checks_lease: bool,
    /// When its own code aborts the work. [`Setup::abort_policy`] adds what its library does.
    pub abort: AbortPolicy,
}

/// Whether a holder renews its lease.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RenewalPolicy {
    /// Its lease has to last for all its work.
    Never,
    /// It renews during its work, but not while it waits for the answer to its write.
    UntilWrite,
    /// It renews until it releases the lock.
    Always,
}

/// When a client aborts its work. Each policy also aborts in the cases of the one before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum AbortPolicy {
    /// It keeps working, whatever its library knows.
    Never,
    /// It aborts when its library reports the lock as lost.
    OnLockLost,
    /// It aborts when its lease has expired by its own clock, or its library is disconnected.
    OnLocalExpiry,
}

/// The clients of a run, from A on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Clients {
    all: [ClientSetup; ClientId::MAX],
    count: u8,
}

impl Clients {
    /// So many clients, but at least 1 and at most [`ClientId::MAX`].
    pub fn new(count: u8, client: impl Fn(ClientId) -> ClientSetup) -> Clients {
        let mut all = [client(ClientId::A); ClientId::MAX];
        ClientId::first(count.into()).skip(1).for_each(|id| all[id.index()] = client(id));
        Clients { all, count: count.clamp(1, ClientId::MAX as u8) }
    }

    /// How many take part.
    pub fn count(&self) -> u8 {
        self.count
    }

    /// Those that take part, in order.
    pub fn iter(&self) -> impl Iterator<Item = &ClientSetup> {
        self.all.iter().take(self.count.into())
    }
}

impl Index<ClientId> for Clients {
    type Output = ClientSetup;

    fn index(&self, id: ClientId) -> &ClientSetup {
        &self.all[id.index()]
    }
}

impl Setup {
    /// The rules of the lock service.
    pub fn profile(&self) -> ServiceProfile {
        self.service.profile()
    }

    /// The names of the clients that take part.
    pub fn client_ids(&self) -> impl Iterator<Item = ClientId> + use<> {
        ClientId::first(self.clients.count.into())
    }

    /// How many lock servers take part.
    pub fn servers(&self) -> u8 {
        self.profile().servers
    }

    /// Returns the lease that the service grants, which may be longer or shorter than requested, or
    /// [`Duration::FOREVER`] if the lock never expires. The lock can outlive its lease: Consul, for
    /// example, waits up to twice the TTL before it invalidates a session.
    pub fn granted_lease(&self) -> Duration {
        self.profile().granted_lease
    }

    /// When the first client asks for the lock.
    pub fn first_start(&self) -> Time {
        self.clients.iter().map(|client| client.start).min().unwrap_or_default()
    }

    /// When the last client first asks for the lock.
    pub fn last_start(&self) -> Time {
        self.clients.iter().map(|client| client.start).max().unwrap_or_default()
    }

    /// The longest work of any client.
    pub fn max_work_duration(&self) -> Duration {
        self.clients.iter().map(|client| client.work).max().unwrap_or_default()
    }

    /// The longest time that a message takes without a fault.
    pub fn max_latency(&self) -> Duration {
        self.latency + self.jitter
    }

    /// The time between two renewals, as set or as the library has it, with the latest timer.
    pub fn renewal_interval(&self) -> Duration {
        let profile = self.profile();
        let validity = profile.granted_lease.saturating_sub(profile.drift_allowance());
        let before_end =
            self.client_rules.keys().renewal_threshold.map(|rest| validity.saturating_sub(rest));
        let before_end = before_end.filter(|_| self.interval.is_none());
        before_end.unwrap_or_else(|| self.nominal_interval(profile.granted_lease))
            + self.client_rules.renewal_delay()
    }

    /// Returns the configured time between two renewals of `lease`, or else the service's usual one.
    /// [`Setup::renewal_interval`] adds the behavior of the client library.
    pub fn nominal_interval(&self, lease: Duration) -> Duration {
        self.interval.unwrap_or_else(|| self.profile().renewal_interval.for_lease(lease))
    }

    /// Returns whether any client renews its lease.
    pub fn has_renewals(&self) -> bool {
        self.clients.iter().any(|client| client.renewal != RenewalPolicy::Never)
    }

    /// Returns when `client` aborts its work, by its own code or through the renewal loop.
    pub fn abort_policy(&self, client: ClientId) -> AbortPolicy {
        self.clients[client].abort.max(self.renewal_abort)
    }

    /// Returns whether `client` judges its lease by its own clock.
    fn reads_clock(&self, client: ClientId) -> bool {
        self.clients[client].checks_lease || self.abort_policy(client) == AbortPolicy::OnLocalExpiry
    }

    /// Returns whether `fault` can happen to this service, and its target takes part in the run.
    pub fn supports_fault(&self, fault: &Fault) -> bool {
        fault.is_possible(&self.profile(), self.clients.count)
    }

    /// Returns everything that a fault of this kind can hit in the run.
    pub fn targets(&self, kind: FaultKind) -> Vec<Target> {
        self.fault_environment().targets(kind)
    }

    /// Returns the [`targets`](Self::targets) on which a search tries a fault of this kind.
    pub fn search_targets(&self, kind: FaultKind) -> Vec<Target> {
        self.fault_environment().search_targets(kind)
    }

    fn fault_environment(&self) -> FaultEnvironment {
        FaultEnvironment {
            profile: self.profile(),
            clients: self.clients.count,
            slews_clocks: self.slew.is_some(),
            clients_read_clock: self.client_ids().any(|id| self.reads_clock(id)),
        }
    }

    /// Returns `fault`, extended to the [`Setup::restart_delay`] if it makes a server forget its keys.
    #[must_use]
    pub fn with_restart_delay(&self, fault: Fault) -> Fault {
        let restarts = matches!(fault.kind, FaultKind::Restart | FaultKind::StateLossOutage);
        match restarts && !self.restart_delay.is_zero() && self.profile().loses_locks_on_restart {
            true => fault.with_amount(fault.duration().max(self.restart_delay)),
            false => fault,
        }
    }

    /// The deadline for a renewal, as set or as the usual library has it.
    pub fn renewal_deadline(&self) -> Option<Duration> {
        self.deadline.or(self.profile().renewal_deadline)
    }

    /// How long a client waits for the answer to a renewal before it repeats it.
    pub fn renewal_timeout(&self) -> Duration {
        reply_timeout(self.max_latency())
    }

    /// How long it may take after the end of a lease until the next client has the lock, apart from
    /// messages.
    pub fn handover_delay(&self) -> Duration {
        let (profile, interval) = (self.profile(), self.renewal_interval());
        let poll = self.workload.period().unwrap_or(interval + RecordRules::max_jitter(interval));
        // One poll sees the last renewal late, and another one just misses the end of the lease.
        profile.max_handover_delay
            + self.client_rules.sessions().takeover_delay
            + if profile.is_timed_by_waiters() { poll * 2 } else { Duration::ZERO }
    }

    /// The longest time from sending one renewal until the next one is confirmed, without a fault.
    pub fn max_renewal_gap(&self) -> Duration {
        let (interval, round_trip) = (self.renewal_interval(), self.max_latency() * 2);
        match self.profile().is_timed_by_waiters() {
            true => interval + round_trip * 2,
            false => interval.max(round_trip) + round_trip,
        }
    }

    /// Whether a holder can lose its lock, or think so, without any fault and without jitter. That
    /// may then differ from one time to the next, since work, renewals and ticks drift against each
    /// other.
    pub(super) fn can_expire_without_fault(&self) -> bool {
        let (profile, round_trip) = (self.profile(), self.latency * 2);
        let renewal = Setup { jitter: Duration::ZERO, ..*self }.max_renewal_gap();
        let can_lapse = |id: ClientId| {
            let client = self.clients[id];
            let turn = client.work + self.workload.min_hold() + round_trip * 3;
            let silence = match client.renewal {
                RenewalPolicy::Always if self.workload.kind().is_leader() => renewal,
                RenewalPolicy::Always => renewal.min(turn),
                RenewalPolicy::UntilWrite | RenewalPolicy::Never => turn,
            };
            let looks = self.reads_clock(id);
            match profile.protocol {
                // Only the server's count matters, and it does not wait for its answer to arrive.
                Protocol::Sessions(rules) if !looks => {
                    silence > profile.granted_lease + rules.grace_period + round_trip
                }
                Protocol::Sessions(_) | Protocol::Keys(_) | Protocol::Record(_) => {
                    silence + profile.drift_allowance() > profile.granted_lease
                }
                Protocol::Connection(_) => false,
            }
        };
        self.client_ids().any(can_lapse)
    }

    /// Whether the seed makes a difference.
    pub fn is_random(&self) -> bool {
        self.profile().is_random || !self.jitter.is_zero()
    }

    /// What the storage's check guarantees with this service and this workload.
    pub fn guarantee(&self) -> StorageGuarantee {
        match self.check {
            StorageCheck::Unchecked
            | StorageCheck::Fencing { on_reads: false, validates_with_service: false } => {
                StorageGuarantee::None
            }
            // Both senders of a duplicate can have valid tokens.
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

    /// All that the protocol gets to know of a client and its workload.
    pub(super) fn lock_options(&self, id: ClientId) -> LockOptions {
        let workload = self.workload.kind();
        LockOptions {
            lease: self.granted_lease(),
            is_blocking: !workload.is_scheduled(),
            holds_until_canceled: workload.is_leader(),
            releases_on_cancel: self.releases_at_shutdown,
            renews: self.clients[id].renewal != RenewalPolicy::Never,
            renewal_interval: self.renewal_interval(),
            renewal_deadline: self.renewal_deadline().map(|deadline| {
                // It always waits for the answer to its first try.
                let least = deadline.min(self.renewal_timeout());
                deadline.saturating_sub(self.client_rules.sessions().deadline_margin).max(least)
            }),
            request_timeout: RecordRules::request_timeout(
                self.renewal_deadline().unwrap_or_default(),
            ),
            max_latency: self.max_latency(),
            client_rules: self.client_rules,
        }
    }
}
