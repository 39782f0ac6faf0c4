//! Searches a file of any size, with constant memory.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use encoding_rs::Encoding;

use crate::input::decode;

/// The number of bytes at the start of a file that every window includes, because its imports are
/// there.
const HEAD_LEN: u64 = 1 << 14;

/// The number of new bytes in each window. A window must be short enough for the reader.
const STEP_LEN: u64 = 1 << 18;

/// The number of bytes that a window repeats of the one before, so that no lock is cut in two.
const OVERLAP_LEN: usize = 1 << 14;

/// Returns whether `is_match` holds for any of the overlapping windows that cover the file at `path`.
/// Of a file that seems to be binary, only the start is searched.
pub fn any_window(path: &Path, is_match: impl Fn(&str) -> bool) -> io::Result<bool> {
    let mut file = File::open(path)?;
    let mut window = Vec::new();
    file.by_ref().take(HEAD_LEN).read_to_end(&mut window)?;
    if window.contains(&0) && Encoding::for_bom(&window).is_none() {
        // It may be UTF-16 without a mark, whose comment must not be dropped in silence.
        // Without escapes, the rest is plain ASCII, whose encoding takes no time to guess.
        window.retain(|byte| !matches!(byte, 0 | 0x1b | 0x80..));
        return Ok(is_match(&decode(&window)));
    }

    let head_len = window.len();
    loop {
        let count = file.by_ref().take(STEP_LEN).read_to_end(&mut window)?;
        if is_match(&decode(&window).replace('\0', "")) {
            return Ok(true);
        }
        if (count as u64) < STEP_LEN {
            return Ok(false);
        }
        window.splice(head_len..window.len() - OVERLAP_LEN, *b"\n\n");
    }
}
