//! Detects settings that the harness does not support.

use locksim_model::{
    Duration, EventKind, ReleaseTiming, RenewMode, StorageCheckKind, WorkloadKind,
};
use locksim_params::{ClockAdjustment, RenewalChoice, Resolved, TokenSource};

use crate::prediction::predicted_trace;

/// Describes the first setting of a query that cannot be run on real servers, if there is one.
pub fn unsupported_setting(resolved: Resolved) -> Option<&'static str> {
    let params = resolved.params();
    let skips = predicted_trace(resolved.setup())
        .events
        .iter()
        .any(|it| matches!(it.kind, EventKind::JobSkipped { .. }));
    if skips {
        Some("a skipped job")
    } else if params.workload == WorkloadKind::Leader {
        Some("workload=leader")
    } else if params.storage == StorageCheckKind::IdempotencyKey {
        Some("storage=idempotent")
    } else if params.lease.finite().is_none() {
        Some("lease=none")
    } else if params.interval.or(params.deadline).is_some() {
        Some("a renewal interval or deadline")
    } else if !params.hold.is_zero() || params.unlock == ReleaseTiming::AfterWriteSent {
        Some("a minimum hold time or an early release")
    } else if params.token != TokenSource::None {
        Some("token=incr")
    } else if params.extend != RenewMode::Safe {
        Some("an unsafe renewal mode")
    } else if params.renewal() == RenewalChoice::DuringWork && params.work >= params.lease / 3 {
        Some("renewing only until the write")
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
