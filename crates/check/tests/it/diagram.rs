//! The timelines in the answer of the checker.

use locksim_analysis::Run;
use locksim_check::diagram::draw_timelines;
use locksim_view::Resource;
use locksim_view::diagram::Shape;

use crate::layout::flaw;
use crate::properties::ADVICE;

#[test]
fn no_word_in_a_picture_of_the_check_covers_another_and_a_payment_is_named_as_one() {
    let mut flaws = Vec::new();
    for advice in ADVICE.iter() {
        let runs: Vec<Run> = advice
            .evidence
            .resolved()
            .into_iter()
            .chain(&advice.proposed_run)
            .map(Run::of)
            .collect();
        assert!(advice.evidence.resolved().is_some(), "{}", advice.query.print());
        let guards = advice.query.protected_resource();
        for picture in
            [288.0, 336.0, 700.0].into_iter().flat_map(|width| draw_timelines(&runs, guards, width))
        {
            let says = |word: &str| {
                picture
                    .shapes
                    .iter()
                    .any(|it| matches!(it, Shape::Text(text) if text.content.contains(word)))
            };
            let is_file = ["line", "data", "mail", "Saved"].into_iter().any(says);
            assert!(
                guards != Resource::Effect || says("Payments") && !is_file,
                "{}",
                advice.query.print()
            );
            flaws.extend(
                flaw(&picture, true)
                    .map(|it| format!("{}, {} px: {it}", advice.query.print(), picture.width)),
            );
        }
    }
    assert!(flaws.is_empty(), "{flaws:#?}");
}
