//! The wording of a scheduled job that runs twice.

use locksim_model::JobTrigger;
use locksim_params::library::syntax::Unmodeled;
use locksim_params::schema;
use locksim_view::text::limits::format_exact_nowrap;

use super::{Context, Wording, wording};
use crate::adviser::{Evaluation, JobWait, Requirement};
use crate::query::Setting;
use crate::text::changes::setting_name;

impl Context<'_> {
    pub(super) fn waiting_job(&self) -> Wording {
        let Evaluation { query, provenance, .. } = self.evaluation;
        let counts_attempts = query.lock.library_field(&schema::TRIES).is_some();
        let key = if counts_attempts { &schema::TRIES } else { &schema::MAX_WAIT };
        let name = setting_name(&Setting::of(key, &query.lock));
        let waits = match JobWait::of(query, *provenance) {
            Some(JobWait::Limited(wait))
                if query.requirements.work.is_none_or(|work| wait < work) =>
            {
                format!(
                    "It waits for up to {}, so it repeats every run that is shorter.",
                    format_exact_nowrap(wait)
                )
            }
            Some(JobWait::Limited(wait)) => format!(
                "It waits for up to {}, which is long enough to acquire the lock after the first instance.",
                format_exact_nowrap(wait)
            ),
            Some(JobWait::Unlimited) => {
                "It waits without a time limit, so every instance runs the job in turn.".into()
            }
            Some(JobWait::Unknown) | None if counts_attempts => {
                "It does if its retries outlast a run, and it is unknown how long they take.".into()
            }
            Some(JobWait::Unknown) | None => format!(
                "It does if {name} outlasts a run, and that value is unknown. State it with max-wait=…."
            ),
        };

        let is_certain = self.finding.is_error();
        let summary = if is_certain {
            "another instance waits for the lock, and then runs your job again"
        } else {
            "another instance may wait for the lock, and then run your job again"
        };
        let release = if !is_certain && query.unmodeled.contains(Unmodeled::NoRelease) {
            " The text does not show whether the first instance releases the lock."
        } else {
            ""
        };
        wording(
            summary,
            format!(
                "{waits}{release} This happens without any fault. If a second run only wastes work, state protects=work. If the lock is for one item and not for the run, state workload=update."
            ),
        )
    }

    pub(super) fn late_start(&self) -> Wording {
        let late = self.evaluation.measurement(Requirement::Skew).and_then(|skew| skew.required);
        let is_hold_cut_short = self.lock.has_renewals()
            && self.lock.profile().renewal_ends_min_hold()
            && late < Some(self.params.hold);
        let cause = if self.lock.jobs_wait() && !self.params.once {
            "The second instance waits for the lock, and then runs the job too."
        } else if is_hold_cut_short {
            "With usingDbTime(), the renewal after half of lockAtMostFor ends lockAtLeastFor, so a run that ends just after it frees the lock."
        } else {
            "A short run releases the lock early, so an instance whose timer is late or paused finds it free."
        };
        wording(format!("{} makes your job run twice", self.required(Requirement::Skew)), cause)
    }

    pub(super) fn repeated_job(&self, period: &str) -> Wording {
        match self.params.schedule {
            JobTrigger::Cron => wording(
                "a late instance can run the job again",
                "The lock is free as soon as the job ends. State your scheduler skew (skew) to get settings that prevent this.",
            ),
            JobTrigger::FixedRate | JobTrigger::FixedDelay => wording(
                format!("your job can run more than once every {period}"),
                "Each instance has its own timer, and runs the job whenever it finds the lock free.",
            ),
        }
    }
}
