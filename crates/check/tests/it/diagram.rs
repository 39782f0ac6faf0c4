//! Tests the timelines in the checker's report.

use locksim_analysis::Run;
use locksim_check::adviser::Finding;
use locksim_check::diagram::draw_timelines;
use locksim_view::Resource;
use locksim_view::diagram::Shape;

use crate::layout::find_layout_defect;
use crate::properties::ASSESSMENTS;

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn timelines_label_payments_and_have_no_overlapping_labels() {
    let mut defects = Vec::new();
    for assessment in ASSESSMENTS.iter() {
        let findings = &assessment.current.findings;
        let has_url = |it: &Finding| it.evidence.as_ref().is_none_or(|it| it.resolved().is_some());
        assert!(findings.iter().all(has_url), "{}", assessment.current.query.print());
        let Some(example) = assessment.example() else { continue };
        let runs: Vec<Run> =
            [example.current].iter().chain(&example.proposed).map(Run::of).collect();
        let resource = assessment.current.query.drawn_resource();
        for diagram in [288.0, 336.0, 700.0]
            .into_iter()
            .flat_map(|width| draw_timelines(&runs, resource, width))
        {
            let has_label = |label: &str| {
                diagram
                    .shapes
                    .iter()
                    .any(|it| matches!(it, Shape::Text(text) if text.content.replace("database", "").contains(label)))
            };
            let is_file =
                ["line", "data", "mail", "Done!", "write is lost"].into_iter().any(has_label);
            assert!(
                resource != Resource::Effect || has_label("Payments") && !is_file,
                "{}",
                assessment.current.query.print()
            );
            defects.extend(find_layout_defect(&diagram, true).map(|it| {
                format!("{}, {} px: {it}", assessment.current.query.print(), diagram.width)
            }));
        }
    }
    assert!(defects.is_empty(), "{defects:#?}");
}
