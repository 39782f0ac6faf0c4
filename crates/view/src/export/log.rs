//! Exports the step log as text.

use locksim_analysis::{Run, explain};
use locksim_params::ResolvedQuery;

use super::preface;
use super::settings::settings;
use crate::text::{log_text, verdict};

/// Returns a run's step log as plain text, preceded by its URL, settings and verdict.
pub fn log(query: &ResolvedQuery, href: &str) -> String {
    let run = Run::of(query.run());
    let settings: String =
        settings(query.run()).iter().map(|setting| format!("{setting}\n")).collect();
    let verdict = verdict(&run, &explain(&run));
    format!("{}{href}\n\n{settings}\n{verdict}\n{}", preface(query), log_text(&run))
}
