//! Long computations, with their progress on stderr if that is a terminal.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use locksim_analysis::failure_map::{FailureMap, Mapper};
use locksim_model::Setup;
use locksim_model::search::{Search, SearchResult};
use locksim_view::text::search::format_run_count;

/// How long a computation runs before it starts to show progress.
const DELAY: Duration = Duration::from_millis(300);

/// The number of simulation steps between two updates of the spinner.
pub const STEPS: u64 = 100_000;

/// Calls `advance` until it returns false, and shows what `describe` says in the meantime.
fn finish<T>(task: &mut T, advance: fn(&mut T, u64) -> bool, describe: fn(&T) -> String) {
    let spinner = ProgressBar::new_spinner();
    while advance(task, STEPS) {
        if spinner.elapsed() > DELAY {
            spinner.set_message(describe(task));
        }
    }
    spinner.finish_and_clear();
}

/// Runs `search` to completion.
pub fn finish_search(mut search: Search) -> SearchResult {
    finish(&mut search, Search::advance, |search| {
        let progress = search.progress();
        let percent = progress.fraction * 100.0;
        format!("Fault {}: {percent:.0}%, {}", progress.faults, format_run_count(progress.runs))
    });
    search.result()
}

/// Computes the failure map of `setup`.
pub fn failure_map(setup: &Setup) -> FailureMap {
    let mut mapper = Mapper::new(setup);
    finish(&mut mapper, Mapper::advance, |mapper| {
        format!("Failure map: {}", format_run_count(mapper.run_count()))
    });
    mapper.map()
}

/// Returns a bar for `count` items, which disappears when it is dropped.
pub fn bar(title: &'static str, count: usize) -> ProgressBar {
    let style = ProgressStyle::with_template("{msg} {wide_bar} {pos} of {len}");
    ProgressBar::new(count as u64)
        .with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
        .with_message(title)
        .with_finish(ProgressFinish::AndClear)
}
