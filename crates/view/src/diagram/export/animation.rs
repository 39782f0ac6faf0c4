//! Encodes the frames of a story as a GIF.

use std::collections::BTreeMap;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

use crate::diagram::palette::{Ink, Rgb, Theme};

/// The index of the transparent colour, for pixels that are the same as in the frame before.
const UNCHANGED: u8 = u8::MAX;

/// A GIF that plays in a loop. It takes one frame at a time, so that a page stays responsive.
pub struct Gif {
    encoder: Encoder<Vec<u8>>,
    size: (u16, u16),
    palette: Vec<[u8; 3]>,
    /// The nearest entry of the palette, for each colour that has occurred.
    nearest: BTreeMap<[u8; 3], u8>,
    previous: Vec<[u8; 4]>,
}

impl Gif {
    /// Begins a GIF of a size in pixels.
    ///
    /// # Errors
    ///
    /// Hands on what the encoder reports.
    pub fn new(width: u16, height: u16) -> Result<Gif, EncodingError> {
        let palette = palette();
        let mut encoder = Encoder::new(Vec::new(), width, height, palette.as_flattened())?;
        encoder.set_repeat(Repeat::Infinite)?;
        let previous = vec![[0; 4]; usize::from(width) * usize::from(height)];
        Ok(Gif { encoder, size: (width, height), palette, nearest: BTreeMap::new(), previous })
    }

    /// Adds a frame of opaque RGBA pixels in the light theme, shown for some milliseconds.
    ///
    /// # Errors
    ///
    /// If the frame has too few pixels.
    pub fn add(&mut self, rgba: &[u8], milliseconds: u16) -> Result<(), EncodingError> {
        let pixels = rgba.as_chunks().0.iter().zip(&mut self.previous);
        let indices = pixels.map(|(&pixel, previous)| {
            if std::mem::replace(previous, pixel) == pixel {
                return UNCHANGED;
            }
            let [colour @ .., _] = pixel;
            *self.nearest.entry(colour).or_insert_with(|| nearest(&self.palette, colour))
        });
        self.encoder.write_frame(&Frame {
            width: self.size.0,
            height: self.size.1,
            buffer: indices.collect(),
            delay: milliseconds / 10,
            dispose: DisposalMethod::Keep,
            transparent: Some(UNCHANGED),
            ..Frame::default()
        })
    }

    /// The file.
    ///
    /// # Errors
    ///
    /// Hands on what the encoder reports.
    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        self.encoder.into_inner()
    }
}

/// Every ink, and paler shades of it for smooth edges. A quantizer would shift the inks from frame
/// to frame.
fn palette() -> Vec<[u8; 3]> {
    let shades = (0..6).flat_map(|sixths: u16| {
        Ink::all().map(move |ink| {
            let Rgb(red, green, blue) = ink.colour(Theme::Light);
            [red, green, blue].map(|part| part + (u16::from(255 - part) * sixths / 6) as u8)
        })
    });
    shades.take(UNCHANGED.into()).collect()
}

fn nearest(palette: &[[u8; 3]], colour: [u8; 3]) -> u8 {
    let distance = |entry: &[u8; 3]| -> u32 {
        entry.iter().zip(colour).map(|(one, other)| u32::from(one.abs_diff(other)).pow(2)).sum()
    };
    (0..UNCHANGED).zip(palette).min_by_key(|(_, entry)| distance(entry)).map_or(0, |(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inks_keep_their_colour_and_a_frame_has_only_what_has_changed() {
        let Rgb(red, green, blue) = Ink::Bad.colour(Theme::Light);
        let (paper, bad) = ([255; 4], [red, green, blue, 255]);
        let mut gif = Gif::new(2, 1).expect("a GIF");
        gif.add(&[paper, paper].concat(), 3_000).expect("a frame");
        gif.add(&[paper, bad].concat(), 80).expect("a frame");
        let file = gif.finish().expect("a file");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let frames = options.read_info(file.as_slice()).expect("a GIF").into_iter().flatten();
        let frames: Vec<_> = frames.map(|frame| (frame.buffer.to_vec(), frame.delay)).collect();
        assert_eq!(frames, [([paper, paper].concat(), 300), ([[0; 4], bad].concat(), 8)]);
    }
}
