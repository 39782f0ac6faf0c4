//! Converts a witness back into URL parameters. A witness is an example run that the model has
//! found to demonstrate a failure or a limit.

use std::fmt;

use locksim_model::{AbortPolicy, Backoff, ClientId, Fault, FaultList, RenewalPolicy, Setup, Time};

use crate::choices::{ClientABehavior, RenewalChoice, Scenario};
use crate::params::Params;
use crate::resolved::Resolved;
use crate::schema::{self, KEYS};
use crate::start_times::StartTimes;
use crate::{Query, default_query};

impl Resolved {
    /// Returns minimal parameters that reproduce `witness` exactly. The witness is an example run
    /// that the fault search or the limit computation has derived from this run.
    ///
    /// The result is a `custom` scenario with the same service and library. Removing any of its
    /// other URL parameters would change the run. Returns `None` if one of the witness's values is
    /// out of range, so that no URL can express it.
    pub fn reproduce(&self, witness: &Setup) -> Option<Resolved> {
        let mut base = with_values_of(*self.to_custom().params(), witness);
        if witness.releases_at_shutdown && !self.setup().releases_at_shutdown {
            base.shutdown = crate::ShutdownMode::Release;
        }
        let renewal = match witness.clients[ClientId::B].renewal {
            RenewalPolicy::Never => RenewalChoice::Off,
            RenewalPolicy::UntilWrite => RenewalChoice::DuringWork,
            RenewalPolicy::Always => RenewalChoice::On,
        };
        let mut candidates = ClientABehavior::ALL
            .iter()
            .map(|&client_a| Params { client_a, renew: renewal, ..base }.resolve());
        candidates.find(|candidate| candidate.has_setup(witness)).map(minimized)
    }

    /// Returns this run with `fault` as its only fault, and everything else in its setup unchanged.
    ///
    /// The result uses the `pause` or `delay` scenario if it can, so that the fault's duration has
    /// a control of its own, and the `custom` scenario otherwise.
    #[must_use]
    pub fn with_only_fault(&self, fault: Fault) -> Resolved {
        let wanted = self.setup().with_faults([fault]);
        let custom = Params { faults: [fault].into(), ..*self.to_custom().params() };
        let named = Params {
            pause: fault.duration(),
            faults: FaultList::default(),
            client_a: ClientABehavior::Normal,
            ..custom
        };
        let delay = Params { scenario: Scenario::Delay, ..named };
        let candidates = [
            Params { scenario: Scenario::Pause, pause_at: Some(fault.start), ..named },
            delay,
            Params { renew: RenewalChoice::On, ..delay },
        ];
        let mut runs = candidates.iter().map(Params::resolve);
        runs.find(|run| run.has_setup(&wanted)).unwrap_or_else(|| custom.resolve())
    }

    /// Returns the query string that [reproduces](Self::reproduce) `witness`, if there is one.
    pub fn query_for(&self, witness: &Setup) -> Option<String> {
        self.reproduce(witness).as_ref().map(Resolved::print_minimal)
    }

    /// Returns the same query string as [`print`](Self::print), but without the URL parameters that
    /// validation would restore anyway. For example, `every` is dropped if the library defaults to
    /// a scheduled job but this run has another workload.
    pub fn print_minimal(&self) -> String {
        let printed = self.print();
        let mut pairs: Vec<&str> = printed.split('&').collect();
        for index in (0..pairs.len()).rev() {
            let shorter = [&pairs[..index], &pairs[index + 1..]].concat();
            if Query::parse(&shorter.join("&")).0.run() == self {
                pairs = shorter;
            }
        }
        pairs.join("&")
    }

    /// Returns a query string, without the leading question mark, that lists every URL parameter
    /// that differs from its default.
    pub fn print(&self) -> String {
        Query::from(*self.params()).print()
    }
}

/// Formats as the query string of a link, without validating the values.
impl fmt::Debug for Params {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let defaults = default_query(self.library).params;
        let changed = KEYS.iter().filter(|key| self.get(key) != defaults.get(key));
        let pairs = changed.map(|key| format!("{}={}", key.name, key.kind.print(self.get(key))));
        write!(out, "?{}", pairs.collect::<Vec<_>>().join("&"))
    }
}

/// Returns `base` updated with the values of `witness`. Only the values that the fault search or
/// the limit computation can change are copied.
fn with_values_of(base: Params, witness: &Setup) -> Params {
    let a = witness.clients[ClientId::A];
    let b = witness.clients[ClientId::B];
    let starts = witness.client_ids().fold(StartTimes::default(), |starts, id| {
        starts.with(id, witness.clients[id].start.since(Time::ZERO))
    });
    Params {
        clients: witness.clients.count(),
        starts,
        work: b.work,
        pause: a.work,
        check: b.checks_lease,
        abort_on_lease_loss: a.abort.max(b.abort) == AbortPolicy::OnLocalExpiry,
        hold: witness.workload.min_hold(),
        interval: witness.interval,
        deadline: witness.deadline,
        latency: witness.latency,
        jitter: witness.jitter,
        seed: witness.seed,
        faults: witness.faults,
        tries: witness.profile().max_attempts(),
        max_wait: witness.profile().max_wait(),
        worst_backoff: witness.backoff == Backoff::Longest,
        ..base
    }
}

/// Returns `run` with every URL parameter that does not affect its setup reset to the default.
fn minimized(mut run: Resolved) -> Resolved {
    let defaults = default_query(run.params().library).params;
    let kept = [&schema::SERVICE, &schema::SCENARIO];
    loop {
        let keys = KEYS.iter().filter(|key| key.affects_run() && !kept.contains(key));
        let changed = keys.filter(|key| run.params().get(key) != defaults.get(key));
        let mut shorter = changed.map(|key| run.edit(|params| params.set(key, defaults.get(key))));
        match shorter.find(|candidate| *candidate != run && candidate.has_setup(run.setup())) {
            Some(next) => run = next,
            None => return run,
        }
    }
}
