//! Renders the published campaigns of random faults.

use askama::Template;
use locksim_conformance::campaign::{Campaign, CampaignRun, Judgment, MissKind, Score, Verdict};
use locksim_conformance::clients::{SEED_COUNT, tolerance};
use locksim_model::{FaultKind, WorkloadKind};
use locksim_params::library::LibrarySpec;
use locksim_params::{Keyword, faults};

/// The conformance page's section on campaigns.
#[derive(Template)]
#[template(path = "campaigns.html")]
pub struct Campaigns<'a> {
    /// The campaigns, oldest first.
    pub campaigns: &'a [Campaign],
}

/// A table of scores.
struct ScoreTable {
    heading: &'static str,
    rows: Vec<(String, Score)>,
}

/// The misses that have the same cause.
struct MissGroup<'a> {
    title: &'a str,
    explanation: &'a str,
    misses: Vec<(&'a CampaignRun, &'a Judgment)>,
}

fn total(campaign: &Campaign) -> Score {
    campaign.score(|_| true)
}

fn lost_lock_score(campaign: &Campaign) -> Score {
    campaign.score(|run| run.predicts_lost_lock)
}

fn exceeded_limits(campaign: &Campaign) -> usize {
    campaign.judgments().filter(|(_, judgment)| judgment.exceeded_limit.is_some()).count()
}

fn score_tables(campaign: &Campaign) -> [ScoreTable; 2] {
    let libraries = LibrarySpec::all()
        .map(|library| (library.name.into(), campaign.score_for_library(library.id)));
    let kinds = FaultKind::ALL
        .iter()
        .map(|&kind| (fault_label(kind).into(), campaign.score_for_fault(kind)));
    let has_runs = |(_, score): &(String, Score)| score.judged() > 0;
    [
        ScoreTable { heading: "Library", rows: libraries.filter(has_runs).collect() },
        ScoreTable { heading: "Fault", rows: kinds.filter(has_runs).collect() },
    ]
}

fn fault_label(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Pause => "Process pause",
        FaultKind::Crash => "Client crash",
        FaultKind::Delay => "Delayed message",
        FaultKind::Partition => "Partition",
        FaultKind::ClockJump => "Clock jump",
        FaultKind::Restart => "Server restart",
        FaultKind::Failover => "Failover",
        FaultKind::MessageLoss => "Lost message",
        FaultKind::ClockRollback => "Clock rollback",
        FaultKind::SplitBrain => "Two primaries",
        FaultKind::Outage => "Hanging outage",
        FaultKind::Hang => "Hung work",
        FaultKind::Shutdown => "Shutdown",
        FaultKind::Revoke => "Revoked lock",
        FaultKind::RefusingOutage => "Refusing outage",
        FaultKind::DroppingOutage => "Dropping outage",
        FaultKind::StateLossOutage => "Outage with data loss",
        FaultKind::ReleaseFailure => "Failed release",
    }
}

/// Groups the runs that have this verdict and kind of miss, and need attention, by their cause. The
/// largest group comes first.
fn miss_groups(
    campaign: &Campaign,
    verdict: Verdict,
    kind: Option<MissKind>,
) -> Vec<MissGroup<'_>> {
    let causes = campaign.causes.iter().map(|(title, text)| (Some(title.as_str()), text.as_str()));
    let groups = causes.chain([(None, "")]).map(|(title, explanation)| {
        let is_member = |(run, judgment): &(&CampaignRun, &Judgment)| {
            (judgment.verdict, judgment.miss_kind) == (verdict, kind)
                && judgment.is_notable()
                && run.cause.as_deref() == title
        };
        let misses = campaign.judgments().filter(is_member).collect();
        MissGroup { title: title.unwrap_or_default(), explanation, misses }
    });

    let mut groups: Vec<_> = groups.filter(|group| !group.misses.is_empty()).collect();
    groups.sort_by_key(|group| std::cmp::Reverse(group.misses.len()));
    groups
}

/// Names a run by its library, its workload and its faults, as they are written in its URL.
fn run_title(run: &CampaignRun) -> String {
    let params = *run.resolved().params();
    let faults: Vec<_> = params.faults.iter().map(faults::print_fault).collect();
    let library = params.library().map_or(params.service.keyword(), |library| library.name);
    format!("{library} ({}): {}", params.workload.keyword(), faults.join(", "))
}
