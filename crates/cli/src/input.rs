//! Turns the bytes of a user's file into text.

use std::io::{self, Read};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};

/// The largest number of bytes from which an encoding is guessed.
const SAMPLE_LEN: usize = 1 << 16;

/// Decodes `bytes` as a browser decodes a local file. Each line of the result ends with `\n`.
pub fn decode(bytes: &[u8]) -> String {
    // The detector is slow, and ASCII tells it nothing.
    let lines =
        bytes.split_inclusive(|byte| matches!(byte, b'\n' | b'\r')).filter(|line| !line.is_ascii());
    let sample: Vec<u8> = lines.flatten().copied().take(SAMPLE_LEN).collect();
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&sample, sample.len() < SAMPLE_LEN);
    let (text, ..) = detector.guess(None, Utf8Detection::Allow).decode(bytes);
    if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text.into() }
}

/// Reads and decodes a text, or returns `None` if it has more than `max_len` bytes.
pub fn read_text(reader: impl Read, max_len: usize) -> io::Result<Option<String>> {
    // One more byte shows that the text is too long, without reading an endless stream.
    let bytes = read_start(reader, max_len + 1)?;
    if bytes.len() > max_len {
        return Ok(None);
    }
    Ok(Some(decode(&bytes)))
}

/// Reads up to `max_len` bytes.
pub fn read_start(reader: impl Read, max_len: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(1 << 14);
    reader.take(max_len as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}
