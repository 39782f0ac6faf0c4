//! Grades all links of a class, and runs each search only once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use locksim_model::Setup;
use locksim_model::search::{Bounds, Search, SearchResult};
use locksim_view::course::{Exercise, Grading};
use rayon::prelude::*;

use super::links;
use crate::progress;

/// The number of the exercise that a link solves, or the reason for rejecting it.
pub type Mark = Result<u8, String>;

/// Returns the mark for each of `queries`.
pub fn mark_all(queries: BTreeSet<&str>) -> BTreeMap<&str, Mark> {
    let searches = Searches::default();
    let bar = progress::bar("Grading", queries.len());
    let marked = queries.into_par_iter().map(|query| (query, mark(query, &searches)));
    marked.inspect(|_| bar.inc(1)).collect()
}

fn mark(query: &str, searches: &Searches) -> Mark {
    let answer = links::parse(query)?;
    let number = answer.view.exercise;
    let grading = Grading::new(Exercise::by_number(number)?, &answer);
    let grade = grading.finish_with(|setup, search| searches.result(setup, search));
    if grade.is_solved {
        Ok(number)
    } else {
        Err(format!("exercise {number}: {} {}", grade.title, grade.reason))
    }
}

/// The result of a search, which the first thread that needs it computes.
type SharedResult = Arc<OnceLock<SearchResult>>;

/// The searches that have been started. The rules of the exercises allow only a few.
#[derive(Default)]
struct Searches(Mutex<Vec<((Setup, Bounds), SharedResult)>>);

impl Searches {
    fn result(&self, setup: &Setup, mut search: Search) -> SearchResult {
        *self.entry((*setup, search.bounds())).get_or_init(|| {
            while search.advance(progress::STEPS) {}
            search.result()
        })
    }

    fn entry(&self, key: (Setup, Bounds)) -> SharedResult {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, result)) = all.iter().find(|(known, _)| *known == key) {
            return result.clone();
        }
        let result = SharedResult::default();
        all.push((key, result.clone()));
        result
    }
}
