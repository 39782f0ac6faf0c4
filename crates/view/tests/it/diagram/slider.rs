//! Snapping and keyboard control of sliders.

use locksim_model::Duration;
use locksim_view::diagram::{snap_to_step, step_by_key};

#[test]
fn a_length_becomes_a_whole_number_of_steps_and_reaches_its_limits() {
    let [least, most, step] = [500, 2_100, 1_000].map(Duration::from_millis);
    let near =
        |millis| snap_to_step(Duration::from_millis(millis), step, &(least..=most)).as_millis();
    assert_eq!([near(0), near(1_400), near(1_600), near(9_000)], [500, 1_000, 2_000, 2_100]);
}

#[test]
fn keys_move_a_slider_by_a_step_by_a_page_or_to_a_limit() {
    let [half, two, ten] = [500, 2_000, 10_000].map(Duration::from_millis);
    let to = |key, now| step_by_key(key, now, [half, two], &(half..=ten)).map(Duration::as_millis);
    assert_eq!(to("ArrowRight", two), Some(2_500));
    assert_eq!(to("ArrowDown", two), Some(1_500));
    assert_eq!(to("PageUp", two), Some(4_000));
    assert_eq!(to("PageDown", two), Some(500), "it does not go below the least");
    assert_eq!((to("Home", two), to("End", two)), (Some(500), Some(10_000)));
    assert_eq!(to("Tab", two), None);
}
