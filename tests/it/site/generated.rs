//! The generated files are fresh.

use std::fs;

use lock_simulator::site;
use locksim_params::Query;
use resvg::tiny_skia::Pixmap;

use super::{generated, root};

/// How far a channel of a pixel may be from what is wanted: processors round differently.
const CLOSE: u8 = 3;
/// The most that a picture may weigh, in bytes.
const MOST: usize = 100_000;

/// Whether two pictures look the same.
fn is_close(one: &Pixmap, other: &Pixmap) -> bool {
    let pairs = || one.data().iter().zip(other.data());
    (one.width(), one.height()) == (other.width(), other.height())
        && pairs().all(|(one, other)| one.abs_diff(*other) <= CLOSE)
}

fn assert_fresh_bitmap((name, wanted): &(&str, Pixmap)) {
    let file = fs::read(root().join(name)).unwrap_or_default();
    assert!(file.len() <= MOST, "{name} weighs {} bytes", file.len());
    let is_fresh = Pixmap::decode_png(&file).is_ok_and(|found| is_close(&found, wanted));
    assert!(is_fresh, "{name} is stale: run `cargo xtask codegen`");
}

fn assert_fresh(files: Vec<(String, String)>) {
    for (name, wanted) in files {
        let found = fs::read_to_string(root().join(&name)).unwrap_or_default();
        assert!(found == wanted, "{name} is stale: run `cargo xtask codegen`");
    }
}

#[test]
fn every_file_that_the_program_makes_is_up_to_date() {
    assert_fresh(site::generated_files(root()).expect("the files can be made"));
}

#[test]
fn the_tables_and_snippets_in_the_documents_are_up_to_date() {
    assert_fresh(site::updated_documents(root()).expect("the documents have their marks"));
}

#[test]
fn the_picture_for_link_previews_and_the_icons_are_up_to_date() {
    site::bitmaps().iter().for_each(assert_fresh_bitmap);
}

#[test]
fn the_runs_that_the_browser_has_to_repeat_have_valid_links() {
    let runs: [serde_json::Value; 3] =
        serde_json::from_str(&generated("runs-of-chance.json")).expect("three runs");
    for run in runs {
        assert_eq!(Query::parse(run["link"].as_str().expect("a link")).1, []);
    }
}
