//! The limits in words, for the page and the command line.

use super::names::{exact, list, unbroken};
use super::phrases::seconds;
use super::services::service_words;
use crate::analysis::limits::{LeaseOffer, Limit, Limits, Loss, NoLimit, Report, covers};
use crate::link::Params;
use crate::sim::{Duration, OutageForm, Policy, WorkloadKind};

/// What all limits assume.
pub const ASSUMPTIONS: &str = "These limits are for one fault, at its worst moment. Each client of the \
    run takes the lock once: with more clients in a queue, you may need a longer lease. After \
    a crash, the next client keeps asking, and is not busy with a job of its own. Leases are \
    tried in whole seconds. A longer lease can outlast a longer outage, at the price of a \
    longer wait after a crash. Add a safety margin of your own.";

/// One answer in the table of limits.
pub struct Row {
    /// What is asked.
    pub question: &'static str,
    /// The answer. A length is rounded to its safe side.
    pub answer: String,
    /// Whether it is bad news.
    pub is_bad: bool,
    /// The run that shows it.
    pub witness: Option<Params>,
}

impl LeaseOffer {
    /// The words on its button.
    pub fn says(self) -> String {
        let verb = if self.turns_renewal_on { "Renew" } else { "Use" };
        format!("{verb} {}", list(&self.settings()))
    }

    /// What changes besides the lease, such as "with a deadline of 61 s".
    pub fn besides_lease(self) -> Option<String> {
        let others = &self.settings()[1..];
        (!others.is_empty()).then(|| format!("with {}", list(others)))
    }

    fn settings(self) -> Vec<String> {
        [
            ("lease", Some(self.lease)),
            ("deadline", self.deadline),
            ("minimum hold", self.hold),
            ("maximum session", self.max_session),
        ]
        .iter()
        .filter_map(|(name, length)| Some(format!("a {name} of {}", unrounded((*length)?))))
        .chain(self.tries.map(|tries| format!("{tries} tries")))
        .collect()
    }
}

fn answer(limit: Limit, unbounded: &str, say: impl Fn(Duration) -> String) -> String {
    match limit.length {
        Ok(length) => say(length),
        Err(NoLimit::Unbounded) => unbounded.into(),
        Err(NoLimit::Impossible) => "none".into(),
        Err(NoLimit::Unknown) => "not known".into(),
    }
}

/// A form of outage, as a condition.
fn condition(form: OutageForm) -> &'static str {
    match form {
        OutageForm::Hang => "if requests hang",
        OutageForm::Refuse => "if requests are refused",
        OutageForm::Forget => "if the service restarts",
    }
}

/// To what a limit is rounded: it has at most two units.
fn precision(length: Duration) -> Duration {
    Duration::from_millis(match length.as_millis() / 1_000 {
        0..120 => 100,
        120..3_600 => 1_000,
        _ => 60_000,
    })
}

fn floor(length: Duration) -> Duration {
    precision(length) * (length.as_millis() / precision(length).as_millis())
}

fn unrounded(length: Duration) -> String {
    unbroken(&exact(length))
}

impl Report {
    fn is_scheduled(&self) -> bool {
        self.lease.witness.workload == WorkloadKind::Cron
    }

    /// What the settings of [`Report::settings`] achieve.
    pub fn code_caption(&self) -> &'static str {
        match (self.is_harm_left(), self.is_scheduled()) {
            (false, _)
                if self
                    .offer()
                    .zip(self.settings())
                    .is_some_and(|(offer, it)| offer.lease < it.lease) =>
            {
                "These settings fit what you entered. They keep your lease, which has more margin than the shortest one."
            }
            (false, _) => "These settings fit what you entered.",
            (true, true) => {
                "These settings only keep the lock during the work. They do not stop the second e-mail."
            }
            (true, false) => {
                "These settings only keep the lock during the work. They do not stop the loss of data."
            }
        }
    }

    /// The main answer, and what follows from it.
    pub fn summary(&self) -> (String, String) {
        if self.lease.length == Err(NoLimit::Unknown) {
            let why = "These settings have too many renewals to try. Use a longer interval or a shorter deadline.";
            return ("The limits are not known.".into(), why.into());
        }
        let freeze = format!("A freeze of {}", unrounded(self.freeze));
        let lock = self.lease.witness;
        let sends = self.is_scheduled();
        let title = match self.own.loss {
            Loss::WithoutFault(_) if sends => {
                "The e-mail is sent twice even without a freeze.".into()
            }
            Loss::ByOwnFreeze(_) if sends => format!("{freeze} can send the e-mail twice."),
            Loss::WithoutFault(_) => "You lose data even without a freeze.".into(),
            _ if !self.own.survives(Duration::ZERO) => {
                "You can lose the lock even without a freeze.".into()
            }
            Loss::ByOwnFreeze(_) => format!("{freeze} can lose your data."),
            _ if let Some(outage) = self.outage
                && self.run_has_loss =>
            {
                let harm = if sends { "send the e-mail twice" } else { "lose your data" };
                format!("An outage of {} can {harm}.", unrounded(outage.length))
            }
            _ if let Some(outage) = self.outage => {
                let (worst, length) = (self.own.outage().1, unrounded(outage.length));
                match (covers(worst.length, outage.length), self.is_met_by(&self.own)) {
                    (true, _) => format!("An outage of {length} never costs you the lock."),
                    (false, true) => format!(
                        "An outage of {length} can cost you the lock, though not {}.",
                        condition(outage.form)
                    ),
                    (false, false) => format!("An outage of {length} can cost you the lock."),
                }
            }
            _ if sends && self.freeze.is_zero() => {
                "With these timers and no fault, no e-mail arrives twice.".into()
            }
            _ if self.freeze.is_zero() => "If nothing fails, you keep the lock.".into(),
            _ if self.own.survives(self.freeze) => format!("{freeze} never costs you the lock."),
            _ => format!("{freeze} can cost you the lock."),
        };
        let data = self.about_data();
        let lease = match (&self.fitting, self.with_renewal) {
            (Some(_), _) if self.advice.is_some_and(|it| it.deadline.is_some())  => {
                " The lease that fits has a reserve beyond its deadline, so that the holder gives up in time.".into()
            }
            (Some(_), _) => String::new(),
            (None, _) if !lock.profile().has_lease() || self.is_outage_unknown() => String::new(),
            (None, renewed) => {
                let longest = seconds(self.lease.witness.profile().granted_lease);
                let renewed =
                    renewed.map(|lease| format!(" If you renew it, {} is enough.", seconds(lease)));
                format!(" No lease of up to {longest} fits.{}", renewed.unwrap_or_default())
            }
        };
        let warning = if !self.stops_in_time() {
            " With your settings, a leader that is cut off can still lead when the next one begins."
        } else if self.is_worse_for_run {
            " The run above ends worse with the lease that fits."
        } else if sends && lock.work >= lock.every {
            " Your work takes longer than its period, so some jobs are skipped."
        } else if self.outage.is_some() && self.is_met_by(&self.own) {
            " The limit for outages covers a holder at work, and not a client that still waits."
        } else {
            ""
        };
        let other_form = self.outage.zip(self.fitting.as_ref()).and_then(|(outage, fitting)| {
            let (form, worst) = fitting.outage();
            (!covers(worst.length, outage.length)).then(|| {
                format!(
                    " The lease that fits is enough {}, but not {}.",
                    condition(outage.form),
                    condition(form)
                )
            })
        });
        let warning = other_form.unwrap_or_default() + warning;
        let note = service_words(lock.service).limits.filter(|_| !lock.profile().is_pooled());
        let note = note.map(|note| format!(" {note}")).unwrap_or_default();
        (title, format!("{data}{lease}{warning}{note}"))
    }

    /// Whether data can be lost or an e-mail sent twice, and what prevents that.
    fn about_data(&self) -> &'static str {
        let (lock, sends) = (self.lease.witness, self.is_scheduled());
        match self.own.loss {
            _ if lock.profile().is_pooled() && sends => {
                "Clients share the connection that has the lock. Give the lock a connection of its own. Only an idempotency key rules out a second e-mail."
            }
            _ if lock.profile().is_pooled() => {
                "Clients share the connection that has the lock. Give the lock a connection of its own, or use pg_advisory_xact_lock and write in that transaction."
            }
            Loss::RuledOut if sends => "Your idempotency key rules out a second e-mail.",
            _ if sends && self.is_harm_left() => {
                "No lease prevents that: a late client finds the lock free. An idempotency key rules it out."
            }
            _ if sends => {
                "A longer delay can always cause a second e-mail. Only an idempotency key rules that out."
            }
            Loss::WithoutFault(_) | Loss::ByOwnFreeze(_) => {
                "A longer lease only moves the limit. The right check at the storage prevents the loss."
            }
            Loss::ByFault(_) => {
                "One fault can lose data. The right check at the storage prevents that."
            }
            Loss::RuledOut if lock.storage == Policy::Transaction => {
                "Your storage’s check rules out lost data. This assumes synchronous replication: a replica that lags can lose commits."
            }
            Loss::RuledOut => "Your storage’s check rules out lost data.",
            Loss::NotFound => "Your storage does not rule out lost data.",
        }
    }

    /// The answers for one lease.
    pub fn rows(&self, limits: &Limits) -> [Row; 4] {
        let survives = limits.survives(self.freeze);
        let rounded_down = |length: Duration| {
            let rounded = floor(length);
            // Rounding must not make it look too short for the reader's freeze.
            unrounded(if survives { rounded.max(self.freeze) } else { rounded })
        };
        let rounded_up = |length: Duration| unrounded(length.round_up(precision(length)));
        let (form, outage) = limits.outage();
        let worst_form = match outage.length {
            Ok(_) | Err(NoLimit::Impossible)
                if limits.outages.iter().any(|(_, it)| it.length != outage.length) =>
            {
                format!(", {}", condition(form))
            }
            Ok(_) => ", of any form".into(),
            Err(_) => String::new(),
        };
        let loss = match limits.loss {
            Loss::WithoutFault(_) | Loss::ByOwnFreeze(_) | Loss::ByFault(_) => "Yes",
            Loss::RuledOut => "No",
            Loss::NotFound => "Maybe",
        };
        [
            Row {
                question: "Longest freeze that never costs the lock",
                answer: answer(limits.freeze, "any", rounded_down),
                is_bad: !survives,
                witness: Some(limits.freeze.witness),
            },
            Row {
                question: "Longest outage that a holder survives",
                answer: answer(outage, "any", |length| unrounded(floor(length))) + &worst_form,
                is_bad: self.outage.is_some_and(|it| !covers(outage.length, it.length))
                    || !limits.survives(Duration::ZERO),
                witness: Some(outage.witness),
            },
            Row {
                question: "Longest wait after a crash",
                answer: answer(limits.takeover, "endless", rounded_up),
                is_bad: limits.takeover.length.is_err(),
                witness: Some(limits.takeover.witness),
            },
            Row {
                question: if self.is_scheduled() {
                    "Can some delay send the e-mail twice?"
                } else {
                    "Can one fault lose data?"
                },
                answer: loss.into(),
                is_bad: limits.loss.witness().is_some(),
                witness: limits.loss.witness(),
            },
        ]
    }
}
