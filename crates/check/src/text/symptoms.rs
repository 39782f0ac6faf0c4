//! The causes of each symptom, and what a reader's numbers say about them.

use locksim_params::library::SymptomId;
use serde::{Deserialize, Serialize};

use crate::adviser::{Advice, Need};

/// Something that people see when their lock fails.
pub struct SymptomWords {
    /// The complaint, in words that people search for.
    pub title: &'static str,
    /// The query of the lock with which it is usually seen.
    pub lock: &'static str,
    /// Messages of programs without an entry in `library`, each with the query of its lock.
    pub other_messages: &'static [(&'static str, &'static str)],
    /// Its causes, the commonest first.
    pub causes: &'static [Cause],
}

impl SymptomWords {
    /// The need that fails with its commonest cause.
    pub fn usual_need(&self) -> Option<Need> {
        self.causes.first()?.need
    }
}

/// One way in which a symptom comes about.
pub struct Cause {
    /// The need that fails then. `None`: the form does not ask about it.
    pub need: Option<Need>,
    /// What happens.
    pub text: &'static str,
}

const WORK: Cause = Cause {
    need: Some(Need::Work),
    text: "The work took longer than a lease that nothing renews.",
};
const FREEZE: Cause =
    Cause { need: Some(Need::Freeze), text: "The process froze, as in a long garbage collection." };
const OUTAGE: Cause =
    Cause { need: Some(Need::Outage), text: "The lock service was away, or could not be reached." };
const CRASH: Cause =
    Cause { need: Some(Need::Wait), text: "A holder was killed, and its lock has not expired." };
const LOST: Cause =
    Cause { need: None, text: "The service lost the lock in a restart or a failover." };
const HANG: Cause = Cause { need: None, text: "The holder hangs, and its library still renews." };
const THREAD: Cause =
    Cause { need: None, text: "Another thread released it, or one that never had it." };
const RULES: Cause = Cause {
    need: Some(Need::Rules),
    text: "Your settings break a rule, so the library uses lower ones.",
};
const TRIES: Cause =
    Cause { need: Some(Need::Tries), text: "The holder worked for longer than the waiter tried." };
const SKEW: Cause =
    Cause { need: Some(Need::Skew), text: "A timer fired after the first instance had finished." };
const POOL: Cause = Cause {
    need: Some(Need::Work),
    text: "A pool gave the lock’s connection to another client.",
};
const CLOCK: Cause = Cause { need: None, text: "A clock jumped past the end of the lease." };

/// The words for a symptom.
pub fn symptom_words(id: SymptomId) -> SymptomWords {
    let words = |title, lock, causes| SymptomWords { title, lock, other_messages: &[], causes };
    match id {
        SymptomId::LeaderElectionLost => SymptomWords {
            // controller-runtime and the components of Kubernetes end with these.
            other_messages: &[
                ("leader election lost", "library=client-go"),
                ("leaderelection lost", "library=client-go"),
            ],
            ..words(
                "My Kubernetes operator restarts when the API server is away",
                "library=client-go",
                &[OUTAGE, FREEZE][..],
            )
        },
        SymptomId::PrimaryDemoted => words(
            "Patroni demotes a healthy primary when etcd is away",
            "library=patroni",
            &[OUTAGE, RULES, FREEZE],
        ),
        SymptomId::WaiterGivesUp => words(
            "Acquiring fails after a few seconds, though nothing is broken",
            "library=node-redlock",
            &[TRIES, WORK, OUTAGE],
        ),
        SymptomId::JobRanTwice => words(
            "A scheduled job ran twice, on two instances",
            "library=shedlock",
            &[SKEW, WORK, FREEZE, CLOCK],
        ),
        SymptomId::LockNotOwned => words(
            "The release fails, because the lock is not owned any more",
            "library=redis-py",
            &[WORK, THREAD, FREEZE, OUTAGE, LOST],
        ),
        SymptomId::PgBouncer => SymptomWords {
            other_messages: &[("you don't own a lock of type ExclusiveLock", "service=postgres")],
            ..words(
                "An advisory lock behind PgBouncer lets two workers in, or is never released",
                "service=postgres",
                &[POOL, THREAD],
            )
        },
        SymptomId::JobStopped => words(
            "A scheduled job has not run since a deployment or a crash",
            "library=laravel",
            &[CRASH],
        ),
        SymptomId::Stuck => words(
            "The lock is stuck: a watchdog renews it for ever",
            "library=redisson",
            &[HANG, CRASH],
        ),
        SymptomId::RenewalFailed => words(
            "The lock expired although it is renewed",
            "library=redisson",
            &[OUTAGE, FREEZE, LOST],
        ),
        SymptomId::SessionExpired => SymptomWords {
            other_messages: &[
                ("Session has expired", "service=zookeeper"),
                ("Lock lost, killing child", "service=consul"),
            ],
            ..words("The session expired after a long pause", "library=curator", &[FREEZE, OUTAGE])
        },
        SymptomId::TwoHolders => words(
            "Two clients have a Redis lock at once, after a failover or a clock jump",
            "service=redis",
            &[LOST, WORK, CLOCK],
        ),
        SymptomId::ForeignRelease => {
            words("One client released another client’s lock", "service=redis", &[WORK, FREEZE])
        }
    }
}

/// What the reader's numbers say about a cause.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Likelihood {
    /// They bring it about.
    Fits,
    /// They do not.
    DoesNotFit,
    /// The reader has not entered the number that decides.
    NotAsked,
    /// No number of the form decides.
    Open,
}

impl Likelihood {
    /// In a few words.
    pub fn words(self) -> &'static str {
        match self {
            Likelihood::Fits => "Fits your numbers",
            Likelihood::DoesNotFit => "Not with your numbers",
            Likelihood::NotAsked => "Enter its length to tell",
            Likelihood::Open => "Your numbers cannot tell",
        }
    }
}

pub(super) fn likelihoods(advice: &Advice) -> Vec<Likelihood> {
    let causes = advice.query.symptom.map_or(&[][..], |it| symptom_words(it).causes);
    let work_fails = advice.row(Need::Work).is_some_and(|it| !it.now.is_met);
    let of = |cause: &Cause| {
        let Some(need) = cause.need else { return Likelihood::Open };
        let Some(row) = advice.row(need) else { return Likelihood::DoesNotFit };
        let is_fault = matches!(need, Need::Freeze | Need::Outage);
        match row.now.is_met {
            // Then the lock is lost without that fault too.
            _ if is_fault && work_fails => Likelihood::Open,
            false => Likelihood::Fits,
            true if is_fault
                && need.length().is_some_and(|it| advice.query.needs.get(it).is_none()) =>
            {
                Likelihood::NotAsked
            }
            true => Likelihood::DoesNotFit,
        }
    };
    causes.iter().map(of).collect()
}
