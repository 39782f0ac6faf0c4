//! Tests that the generated files are up to date.

use std::fs;

use lock_simulator::site;
use locksim_model::{ServiceKind, WorkloadKind};
use locksim_params::library::LibraryId;
use locksim_params::{Params, Query, Scenario};
use resvg::tiny_skia::Pixmap;

use super::{generated, root};

/// The maximum difference allowed in each color channel. Rendering differs slightly between CPUs
/// because of rounding.
const CHANNEL_TOLERANCE: u8 = 3;
/// The maximum size of a bitmap file, in bytes.
const MAX_BITMAP_SIZE: usize = 100_000;

/// Returns whether two bitmaps are equal within [`CHANNEL_TOLERANCE`].
fn is_close(one: &Pixmap, other: &Pixmap) -> bool {
    let pairs = || one.data().iter().zip(other.data());
    (one.width(), one.height()) == (other.width(), other.height())
        && pairs().all(|(one, other)| one.abs_diff(*other) <= CHANNEL_TOLERANCE)
}

fn assert_fresh_bitmap((name, expected): &(&str, Pixmap)) {
    let file = fs::read(root().join(name)).unwrap_or_default();
    assert!(file.len() <= MAX_BITMAP_SIZE, "{name} is too large: {} bytes", file.len());
    let is_fresh = Pixmap::decode_png(&file).is_ok_and(|actual| is_close(&actual, expected));
    assert!(is_fresh, "{name} is stale: run `cargo xtask codegen`");
}

fn assert_fresh(files: Vec<(String, String)>) {
    for (name, expected) in files {
        let actual = fs::read_to_string(root().join(&name)).unwrap_or_default();
        assert!(actual == expected, "{name} is stale: run `cargo xtask codegen`");
    }
}

#[test]
fn generated_files_are_up_to_date() {
    assert_fresh(site::generated_files(root()).expect("generation should succeed"));
}

#[test]
fn tables_and_snippets_in_docs_are_up_to_date() {
    assert_fresh(site::updated_documents(root()).expect("the documents should have their markers"));
}

#[test]
fn link_preview_and_icons_are_up_to_date() {
    site::bitmaps().iter().for_each(assert_fresh_bitmap);
}

#[test]
fn nothing_in_the_link_preview_reaches_its_edges() {
    const MARGIN: u32 = 16;
    for (name, image) in site::bitmaps() {
        let (width, height) = (image.width(), image.height());
        let is_inside =
            |x, y| (MARGIN..width - MARGIN).contains(&x) && (MARGIN..height - MARGIN).contains(&y);
        let mut points = (0..height).flat_map(|y| (0..width).map(move |x| (x, y)));
        let stray =
            points.find(|&(x, y)| !is_inside(x, y) && image.pixel(x, y) != image.pixel(0, 0));
        assert_eq!(stray, None, "{name}");
    }
}

#[test]
fn random_runs_for_browser_tests_are_valid_and_cover_every_service_scenario_and_library() {
    let entries: Vec<serde_json::Value> =
        serde_json::from_str(&generated("random-runs.json")).expect("the file should be an array");
    let parse = |entry: &serde_json::Value| {
        let (query, notices) = Query::parse(entry["link"].as_str().expect("a link is a string"));
        assert_eq!(notices, []);
        query.params
    };
    let runs: Vec<Params> = entries.iter().map(parse).collect();
    assert!(runs.iter().all(|run| !run.jitter.is_zero()));
    for &workload in WorkloadKind::ALL {
        let matching = || runs.iter().filter(|run| run.workload == workload);
        for &service in ServiceKind::ALL {
            assert!(matching().any(|run| run.service == service), "{workload:?} {service:?}");
        }
        for scenario in Scenario::for_workload(workload) {
            assert!(matching().any(|run| run.scenario == scenario), "{workload:?} {scenario:?}");
        }
    }
    for &library in LibraryId::ALL {
        assert!(runs.iter().any(|run| run.library == Some(library)), "{library:?}");
    }
}
