//! Says in one sentence where two runs first differ.

use super::{Difference, RunWithSteps};
use crate::show::words::{instant, unbroken};

/// The names of the two runs, by their places on the page.
const PLACES: [&str; 2] = ["Above", "Below"];

/// Says when two runs part, and what each of them does then.
pub fn parting(difference: Difference, runs: [RunWithSteps; 2]) -> String {
    let mut told = format!("They part at {}.", unbroken(&instant(difference.at)));
    for ((place, step), (_, lines)) in PLACES.iter().zip(difference.steps).zip(runs) {
        let line = lines.iter().find(|line| Some(line.number) == step);
        let text = line.map_or("Nothing more happens.", |line| &line.text);
        told += &format!(" {place}: {text}");
    }
    told
}
