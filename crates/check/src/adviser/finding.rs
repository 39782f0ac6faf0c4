//! One thing that is wrong with a lock.

use super::evidence::Evidence;
use super::requirement::Requirement;
use crate::finding_id::{FindingId, Severity};

/// One thing that is wrong with a lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Finding {
    /// The kind of the finding.
    pub id: FindingId,
    /// The severity of its kind, or a lower one if the finding is not certain.
    pub severity: Severity,
    /// The requirement whose limit the finding is about, if any.
    pub requirement: Option<Requirement>,
    /// A run that shows the finding, if there is one.
    pub evidence: Option<Evidence>,
}

impl Finding {
    pub(super) fn new(id: FindingId, evidence: Option<Evidence>) -> Finding {
        Finding { id, severity: id.severity(), requirement: None, evidence }
    }

    /// Returns whether the finding is an error.
    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }
}
