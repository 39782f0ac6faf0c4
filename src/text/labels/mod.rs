//! The words in the picture. A label has several forms, and the picture takes the longest that fits.

mod clients;
mod lock;
mod storage;

pub use clients::{Thought, *};
pub use lock::*;
pub use storage::{refusal, *};

/// The forms of a label, from the longest to the shortest.
pub type Forms = Vec<String>;

fn forms<const N: usize>(words: [&str; N]) -> Forms {
    words.map(String::from).into()
}
