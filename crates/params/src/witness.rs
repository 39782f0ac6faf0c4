//! Converts a setup that the model has found back into URL parameters.

use locksim_model::{AbortPolicy, ClientId, Polling, Protocol, RenewalPolicy, Setup, Time};

use crate::choices::{JobOfA, Renewal};
use crate::params::Params;
use crate::resolved::Resolved;
use crate::schema::{self, KEYS};
use crate::starts::Starts;
use crate::{Query, defaults};

impl Resolved {
    /// Returns minimal parameters that resolve to exactly `witness`, which the search or the limits
    /// have derived from this run.
    ///
    /// The result is a `custom` scenario with the same service and library. No other key can be
    /// removed from it without changing the run. Returns `None` if no URL can express the witness,
    /// because one of its values is outside the range of its key.
    pub fn reproduce(&self, witness: &Setup) -> Option<Resolved> {
        let base = with_values_of(*self.to_custom().params(), witness);
        let renewal = match witness.clients[ClientId::B].renewal {
            RenewalPolicy::Never => Renewal::Off,
            RenewalPolicy::UntilWrite => Renewal::Work,
            RenewalPolicy::Always => Renewal::On,
        };
        let mut jobs =
            JobOfA::ALL.iter().map(|&job| Params { job, renew: renewal, ..base }.resolve());
        jobs.find(|it| it.setup() == witness).map(minimized)
    }

    /// Returns the query string that [reproduces](Self::reproduce) `witness`, if there is one.
    pub fn query_for(&self, witness: &Setup) -> Option<String> {
        self.reproduce(witness).as_ref().map(Resolved::print_minimal)
    }

    /// Returns the query string of [`print`](Self::print) without the keys that validation would restore,
    /// such as the period of a library that is usually a scheduled job, in a run that is not one.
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

/// Copies every value that the search and the limits can change.
fn with_values_of(base: Params, witness: &Setup) -> Params {
    let (a, b) = (witness.clients[ClientId::A], witness.clients[ClientId::B]);
    let starts = witness.client_ids().fold(Starts::default(), |starts, id| {
        starts.with(id, witness.clients[id].start.since(Time::ZERO))
    });
    let (tries, unlucky) = match witness.profile().protocol {
        Protocol::Keys(rules) => {
            let Polling { tries, is_unlucky, .. } = rules.polling;
            (tries, is_unlucky)
        }
        Protocol::Record(rules) => (base.tries, rules.is_unlucky),
        Protocol::Sessions(_) | Protocol::Connection(_) => (base.tries, base.unlucky),
    };
    Params {
        clients: witness.clients.count(),
        starts,
        work: b.work,
        pause: a.work,
        abort_on_lease_loss: b.abort == AbortPolicy::OnLocalExpiry,
        hold: witness.workload.hold(),
        interval: witness.interval,
        deadline: witness.deadline,
        latency: witness.latency,
        jitter: witness.jitter,
        seed: witness.seed,
        faults: witness.faults,
        tries,
        unlucky,
        ..base
    }
}

/// Resets every key that does not affect the setup to its default.
fn minimized(mut run: Resolved) -> Resolved {
    let defaults = defaults(run.params().library).params;
    let kept = [&schema::SERVICE, &schema::SCENARIO];
    loop {
        let keys = KEYS.iter().filter(|key| key.is_of_run() && !kept.contains(key));
        let changed = keys.filter(|key| run.params().get(key) != defaults.get(key));
        let mut shorter = changed.map(|key| run.edit(|params| params.set(key, defaults.get(key))));
        match shorter.find(|it| *it != run && it.setup() == run.setup()) {
            Some(next) => run = next,
            None => return run,
        }
    }
}
