//! Rates the possible causes of a symptom against the diagnosis of the user's lock.

use serde::{Deserialize, Serialize};

use super::diagnosis::Diagnosis;
use crate::finding_id::FindingId;
use crate::query::RequirementKey;
use crate::symptoms::{Cause, symptom_info};

/// How likely a cause is, given the values that the user entered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Likelihood {
    /// The user's values can lead to this cause.
    Likely,
    /// The user's values do not lead to this cause.
    Unlikely,
    /// The answer depends on a value that the user has not entered.
    MissingInput,
    /// The values in the form cannot confirm or rule out this cause.
    Unknown,
}

impl Likelihood {
    /// Returns a short label to show next to the cause.
    pub fn label(self) -> &'static str {
        match self {
            Likelihood::Likely => "Likely with your values",
            Likelihood::Unlikely => "Unlikely with your values",
            Likelihood::MissingInput => "Depends on a value that you have not entered",
            Likelihood::Unknown => "Cannot tell from your values",
        }
    }
}

/// Returns how likely each cause of the user's symptom is, in the order of the causes.
pub fn likelihoods(diagnosis: &Diagnosis) -> Vec<Likelihood> {
    let query = &diagnosis.query;
    let is_open = |key| query.is_applicable(key) && query.required_value(key).is_none();
    let work_fails = diagnosis.finding(FindingId::LeaseShorterThanWork).is_some();
    let likelihood = |cause: &Cause| match cause.depends_on {
        _ if cause.findings.is_empty() => Likelihood::Unknown,
        _ if cause.findings.iter().any(|it| diagnosis.finding(*it).is_some()) => Likelihood::Likely,
        key if diagnosis.skipped.iter().any(|(requirement, _)| requirement.key() == key) => {
            Likelihood::MissingInput
        }
        // If the work alone outlasts the lease, the lock is lost with or without this fault.
        Some(RequirementKey::Pause | RequirementKey::Outage) if work_fails => Likelihood::Unknown,
        Some(key) if is_open(key) => Likelihood::MissingInput,
        Some(_) | None => Likelihood::Unlikely,
    };
    query.symptom.map_or(&[][..], |it| symptom_info(it).causes).iter().map(likelihood).collect()
}
