//! Tests of how sliders round their values and respond to key presses.

use locksim_model::Duration;
use locksim_view::diagram::{snap_to_step, value_after_key_press};

#[test]
fn snaps_duration_to_step_or_limit() {
    let [min, max, step] = [500, 2_100, 1_000].map(Duration::from_millis);
    let snap = |millis| snap_to_step(Duration::from_millis(millis), step, &(min..=max)).as_millis();
    assert_eq!([snap(0), snap(1_400), snap(1_600), snap(9_000)], [500, 1_000, 2_000, 2_100]);
}

#[test]
fn key_press_moves_slider_by_step_by_page_or_to_limit() {
    let [half, two, ten] = [500, 2_000, 10_000].map(Duration::from_millis);
    let press = |key, current| {
        value_after_key_press(key, current, [half, two], &(half..=ten)).map(Duration::as_millis)
    };
    assert_eq!(press("ArrowRight", two), Some(2_500));
    assert_eq!(press("ArrowDown", two), Some(1_500));
    assert_eq!(press("PageUp", two), Some(4_000));
    assert_eq!(press("PageDown", two), Some(500), "the value should be clamped to the minimum");
    assert_eq!((press("Home", two), press("End", two)), (Some(500), Some(10_000)));
    assert_eq!(press("Tab", two), None);
}
