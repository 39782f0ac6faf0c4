//! Tests the timelines in the checker's report.

use locksim_analysis::Run;
use locksim_check::diagram::draw_timelines;
use locksim_view::Resource;
use locksim_view::diagram::Shape;

use crate::layout::find_layout_defect;
use crate::properties::ADVICE;

#[test]
fn timelines_label_payments_and_have_no_overlapping_labels() {
    let mut defects = Vec::new();
    for advice in ADVICE.iter() {
        let runs: Vec<Run> = advice
            .evidence
            .resolved()
            .into_iter()
            .chain(&advice.proposed_run)
            .map(Run::of)
            .collect();
        assert!(advice.evidence.resolved().is_some(), "{}", advice.query.print());
        let resource = advice.query.protected_resource();
        for diagram in [288.0, 336.0, 700.0]
            .into_iter()
            .flat_map(|width| draw_timelines(&runs, resource, width))
        {
            let has_label = |label: &str| {
                diagram
                    .shapes
                    .iter()
                    .any(|it| matches!(it, Shape::Text(text) if text.content.contains(label)))
            };
            let is_file =
                ["line", "data", "mail", "Done!", "write is lost"].into_iter().any(has_label);
            assert!(
                resource != Resource::Effect || has_label("Payments") && !is_file,
                "{}",
                advice.query.print()
            );
            defects.extend(
                find_layout_defect(&diagram, true)
                    .map(|it| format!("{}, {} px: {it}", advice.query.print(), diagram.width)),
            );
        }
    }
    assert!(defects.is_empty(), "{defects:#?}");
}
