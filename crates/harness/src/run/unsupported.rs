//! Which runs the harness cannot carry out.

use locksim_model::{
    Duration, EventKind, ReleaseTiming, RenewMode, StorageCheckKind, WorkloadKind,
};
use locksim_params::{ClockAdjustment, RenewalChoice, Resolved, TokenSource};

use crate::prediction::predicted_trace;

/// A setting that no real run can have, if the link has one.
pub fn unsupported_setting(resolved: Resolved) -> Option<&'static str> {
    let params = resolved.params();
    let skips = predicted_trace(resolved.setup())
        .events
        .iter()
        .any(|it| matches!(it.kind, EventKind::JobSkipped { .. }));
    if skips {
        Some("a job that is skipped")
    } else if params.workload == WorkloadKind::Leader {
        Some("workload=leader")
    } else if params.storage == StorageCheckKind::IdempotencyKey {
        Some("storage=idempotent")
    } else if params.lease.finite().is_none() {
        Some("lease=none")
    } else if params.interval.or(params.deadline).is_some() {
        Some("an interval or a deadline")
    } else if !params.hold.is_zero() || params.unlock == ReleaseTiming::AfterWriteSent {
        Some("a minimum hold or an early unlock")
    } else if params.token != TokenSource::None {
        Some("token=incr")
    } else if params.extend != RenewMode::Safe {
        Some("a careless extend")
    } else if params.renewal() == RenewalChoice::DuringWork && params.work >= params.lease / 3 {
        Some("renewals that stop at the write")
    } else if params.retry_work {
        Some("retry-work=on")
    } else if params.clock != ClockAdjustment::Step {
        Some("clock=slew")
    } else if params.jitter != Duration::ZERO {
        Some("jitter")
    } else {
        None
    }
}
