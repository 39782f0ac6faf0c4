//! Tests the timelines in the checker's report.

use locksim_analysis::Run;
use locksim_check::adviser::{Assessment, Finding};
use locksim_check::diagram::draw_timelines;
use locksim_view::Resource;
use locksim_view::diagram::{Diagram, Shape};

use crate::layout::find_layout_defect;
use crate::properties::ASSESSMENTS;

fn timelines(assessment: &Assessment) -> Vec<Diagram> {
    let Some(example) = assessment.example() else { return Vec::new() };
    let runs: Vec<Run> = [example.current].iter().chain(&example.proposed).map(Run::of).collect();
    let resource = assessment.current.query.drawn_resource();
    [288.0, 336.0, 700.0]
        .into_iter()
        .flat_map(|width| draw_timelines(&runs, resource, width))
        .collect()
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn evidence_has_a_url_and_timelines_label_payments() {
    for assessment in ASSESSMENTS.iter() {
        let query = &assessment.current.query;
        let has_url = |it: &Finding| it.evidence.as_ref().is_none_or(|it| it.resolved().is_some());
        assert!(assessment.current.findings.iter().all(has_url), "{}", query.print());
        for diagram in timelines(assessment) {
            let has_label = |label: &str| {
                diagram
                    .shapes
                    .iter()
                    .any(|it| matches!(it, Shape::Text(text) if text.content.replace("database", "").contains(label)))
            };
            let is_file =
                ["line", "data", "mail", "Done!", "write is lost"].into_iter().any(has_label);
            assert!(
                query.drawn_resource() != Resource::Effect || has_label("Payments") && !is_file,
                "{}",
                query.print()
            );
        }
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn timelines_have_no_layout_defects() {
    let mut defects = Vec::new();
    for assessment in ASSESSMENTS.iter() {
        for diagram in timelines(assessment) {
            defects.extend(find_layout_defect(&diagram, true).map(|it| {
                format!("{}, {} px: {it}", assessment.current.query.print(), diagram.width)
            }));
        }
    }
    assert!(defects.is_empty(), "{defects:#?}");
}
