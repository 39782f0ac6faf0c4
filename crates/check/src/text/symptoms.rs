//! The causes of each symptom, and what a reader's numbers say about them.

use locksim_params::library::SymptomId;
use serde::{Deserialize, Serialize};

use crate::adviser::{Advice, Requirement};

/// Something that people see when their lock fails.
pub struct SymptomInfo {
    /// The complaint, in words that people search for.
    pub title: &'static str,
    /// The query of the lock with which it is usually seen.
    pub lock_query: &'static str,
    /// Messages of programs without an entry in `library`, each with the query of its lock.
    pub other_messages: &'static [(&'static str, &'static str)],
    /// Its causes, the commonest first.
    pub causes: &'static [Cause],
}

impl SymptomInfo {
    /// The need that fails with its commonest cause.
    pub fn primary_requirement(&self) -> Option<Requirement> {
        self.causes.first()?.requirement
    }
}

/// One way in which a symptom comes about.
pub struct Cause {
    /// The need that fails then. `None`: the form does not ask about it.
    pub requirement: Option<Requirement>,
    /// What happens.
    pub text: &'static str,
}

const LONG_WORK: Cause = Cause {
    requirement: Some(Requirement::Work),
    text: "The work took longer than a lease that nothing renews.",
};
const PROCESS_PAUSE: Cause = Cause {
    requirement: Some(Requirement::Pause),
    text: "The process froze, as in a long garbage collection.",
};
const SERVICE_OUTAGE: Cause = Cause {
    requirement: Some(Requirement::Outage),
    text: "The lock service was away, or could not be reached.",
};
const HOLDER_CRASH: Cause = Cause {
    requirement: Some(Requirement::FailoverTime),
    text: "A holder was killed, and its lock has not expired.",
};
const LOCK_LOST: Cause =
    Cause { requirement: None, text: "The service lost the lock in a restart or a failover." };
const HOLDER_HANG: Cause =
    Cause { requirement: None, text: "The holder hangs, and its library still renews." };
const WRONG_THREAD: Cause =
    Cause { requirement: None, text: "Another thread released it, or one that never had it." };
const INVALID_SETTINGS: Cause = Cause {
    requirement: Some(Requirement::LibraryRules),
    text: "Your settings break a rule, so the library uses lower ones.",
};
const TOO_FEW_ATTEMPTS: Cause = Cause {
    requirement: Some(Requirement::Attempts),
    text: "The holder worked for longer than the waiter tried.",
};
const SCHEDULER_SKEW: Cause = Cause {
    requirement: Some(Requirement::Skew),
    text: "A timer fired after the first instance had finished.",
};
const SHARED_CONNECTION: Cause = Cause {
    requirement: Some(Requirement::Work),
    text: "A pool gave the lock’s connection to another client.",
};
const CLOCK_JUMP: Cause =
    Cause { requirement: None, text: "A clock jumped past the end of the lease." };

/// The words for a symptom.
pub fn symptom_info(id: SymptomId) -> SymptomInfo {
    let words =
        |title, lock_query, causes| SymptomInfo { title, lock_query, other_messages: &[], causes };
    match id {
        SymptomId::LeaderElectionLost => SymptomInfo {
            // controller-runtime and the components of Kubernetes end with these.
            other_messages: &[
                ("leader election lost", "library=client-go"),
                ("leaderelection lost", "library=client-go"),
            ],
            ..words(
                "My Kubernetes operator restarts when the API server is away",
                "library=client-go",
                &[SERVICE_OUTAGE, PROCESS_PAUSE][..],
            )
        },
        SymptomId::PrimaryDemoted => words(
            "Patroni demotes a healthy primary when etcd is away",
            "library=patroni",
            &[SERVICE_OUTAGE, INVALID_SETTINGS, PROCESS_PAUSE],
        ),
        SymptomId::WaiterGivesUp => words(
            "Acquiring fails after a few seconds, though nothing is broken",
            "library=node-redlock",
            &[TOO_FEW_ATTEMPTS, LONG_WORK, SERVICE_OUTAGE],
        ),
        SymptomId::JobRanTwice => words(
            "A scheduled job ran twice, on two instances",
            "library=shedlock",
            &[SCHEDULER_SKEW, LONG_WORK, PROCESS_PAUSE, CLOCK_JUMP],
        ),
        SymptomId::LockNotOwned => words(
            "The release fails, because the lock is not owned any more",
            "library=redis-py",
            &[LONG_WORK, WRONG_THREAD, PROCESS_PAUSE, SERVICE_OUTAGE, LOCK_LOST],
        ),
        SymptomId::PgBouncer => SymptomInfo {
            other_messages: &[("you don't own a lock of type ExclusiveLock", "service=postgres")],
            ..words(
                "An advisory lock behind PgBouncer lets two workers in, or is never released",
                "service=postgres",
                &[SHARED_CONNECTION, WRONG_THREAD],
            )
        },
        SymptomId::JobStopped => words(
            "A scheduled job has not run since a deployment or a crash",
            "library=laravel",
            &[HOLDER_CRASH],
        ),
        SymptomId::Stuck => words(
            "The lock is stuck: a watchdog renews it for ever",
            "library=redisson",
            &[HOLDER_HANG, HOLDER_CRASH],
        ),
        SymptomId::RenewalFailed => words(
            "The lock expired although it is renewed",
            "library=redisson",
            &[SERVICE_OUTAGE, PROCESS_PAUSE, LOCK_LOST],
        ),
        SymptomId::SessionExpired => SymptomInfo {
            other_messages: &[
                ("Session has expired", "service=zookeeper"),
                ("Lock lost, killing child", "service=consul"),
            ],
            ..words(
                "The session expired after a long pause",
                "library=curator",
                &[PROCESS_PAUSE, SERVICE_OUTAGE],
            )
        },
        SymptomId::TwoHolders => words(
            "Two clients have a Redis lock at once, after a failover or a clock jump",
            "service=redis",
            &[LOCK_LOST, LONG_WORK, CLOCK_JUMP],
        ),
        SymptomId::ForeignRelease => words(
            "One client released another client’s lock",
            "service=redis",
            &[LONG_WORK, PROCESS_PAUSE],
        ),
    }
}

/// What the reader's numbers say about a cause.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Likelihood {
    /// They bring it about.
    Likely,
    /// They do not.
    Unlikely,
    /// The reader has not entered the number that decides.
    MissingInput,
    /// No number of the form decides.
    Unknown,
}

impl Likelihood {
    /// In a few words.
    pub fn label(self) -> &'static str {
        match self {
            Likelihood::Likely => "Fits your numbers",
            Likelihood::Unlikely => "Not with your numbers",
            Likelihood::MissingInput => "Enter its length to tell",
            Likelihood::Unknown => "Your numbers cannot tell",
        }
    }
}

pub(super) fn likelihoods(advice: &Advice) -> Vec<Likelihood> {
    let causes = advice.query.symptom.map_or(&[][..], |it| symptom_info(it).causes);
    let work_fails = advice.assessment(Requirement::Work).is_some_and(|it| !it.current.is_met);
    let of = |cause: &Cause| {
        let Some(need) = cause.requirement else { return Likelihood::Unknown };
        let Some(row) = advice.assessment(need) else { return Likelihood::Unlikely };
        let is_fault = matches!(need, Requirement::Pause | Requirement::Outage);
        match row.current.is_met {
            // Then the lock is lost without that fault too.
            _ if is_fault && work_fails => Likelihood::Unknown,
            false => Likelihood::Likely,
            true if is_fault
                && need.key().is_some_and(|it| advice.query.requirements.get(it).is_none()) =>
            {
                Likelihood::MissingInput
            }
            true => Likelihood::Unlikely,
        }
    };
    causes.iter().map(of).collect()
}
