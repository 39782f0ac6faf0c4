//! Converts a witness found by the model back into URL parameters.

use locksim_model::{AbortPolicy, ClientId, PollingPolicy, Protocol, RenewalPolicy, Setup, Time};

use crate::choices::{ClientABehavior, RenewalChoice};
use crate::params::Params;
use crate::resolved::Resolved;
use crate::schema::{self, KEYS};
use crate::start_times::StartTimes;
use crate::{Query, default_query};

impl Resolved {
    /// Returns minimal parameters that resolve to exactly `witness`, a setup that the search or the
    /// limit computation has derived from this run.
    ///
    /// The result is a `custom` scenario with the same service and library, from which no other key
    /// can be removed without changing the run. Returns `None` if no URL can express the witness
    /// because one of its values is out of range.
    pub fn reproduce(&self, witness: &Setup) -> Option<Resolved> {
        let base = with_values_of(*self.to_custom().params(), witness);
        let renewal = match witness.clients[ClientId::B].renewal {
            RenewalPolicy::Never => RenewalChoice::Off,
            RenewalPolicy::UntilWrite => RenewalChoice::DuringWork,
            RenewalPolicy::Always => RenewalChoice::On,
        };
        let mut candidates = ClientABehavior::ALL
            .iter()
            .map(|&client_a| Params { client_a, renew: renewal, ..base }.resolve());
        candidates.find(|it| it.setup() == witness).map(minimized)
    }

    /// Returns the query string that [reproduces](Self::reproduce) `witness`, if there is one.
    pub fn query_for(&self, witness: &Setup) -> Option<String> {
        self.reproduce(witness).as_ref().map(Resolved::print_minimal)
    }

    /// Returns the query string of [`print`](Self::print) without the keys that validation would
    /// restore anyway. An example is `every` if the library defaults to a scheduled job but the run
    /// is not one.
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

    /// Returns the query string with every key that differs from its default, without a question mark.
    pub fn print(&self) -> String {
        Query::from(*self.params()).print()
    }
}

/// Returns `base` with every value that the search or the limit computation can change copied from
/// `witness`.
fn with_values_of(base: Params, witness: &Setup) -> Params {
    let (a, b) = (witness.clients[ClientId::A], witness.clients[ClientId::B]);
    let starts = witness.client_ids().fold(StartTimes::default(), |starts, id| {
        starts.with(id, witness.clients[id].start.since(Time::ZERO))
    });
    let (tries, worst_backoff) = match witness.profile().protocol {
        Protocol::Keys(rules) => {
            let PollingPolicy { max_attempts, worst_case_backoff, .. } = rules.polling;
            (max_attempts, worst_case_backoff)
        }
        Protocol::Record(rules) => (base.tries, rules.worst_case_backoff),
        Protocol::Sessions(_) | Protocol::Connection(_) => (base.tries, base.worst_backoff),
    };
    Params {
        clients: witness.clients.count(),
        starts,
        work: b.work,
        pause: a.work,
        abort_on_lease_loss: b.abort == AbortPolicy::OnLocalExpiry,
        hold: witness.workload.min_hold(),
        interval: witness.interval,
        deadline: witness.deadline,
        latency: witness.latency,
        jitter: witness.jitter,
        seed: witness.seed,
        faults: witness.faults,
        tries,
        worst_backoff,
        ..base
    }
}

/// Resets every key that does not affect the setup to its default.
fn minimized(mut run: Resolved) -> Resolved {
    let defaults = default_query(run.params().library).params;
    let kept = [&schema::SERVICE, &schema::SCENARIO];
    loop {
        let keys = KEYS.iter().filter(|key| key.affects_run() && !kept.contains(key));
        let changed = keys.filter(|key| run.params().get(key) != defaults.get(key));
        let mut shorter = changed.map(|key| run.edit(|params| params.set(key, defaults.get(key))));
        match shorter.find(|it| *it != run && it.setup() == run.setup()) {
            Some(next) => run = next,
            None => return run,
        }
    }
}
