//! Encodes the frames of a story as a GIF.

use std::collections::BTreeMap;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

use crate::diagram::palette::{ColorRole, Rgb, Theme};

/// The index of the transparent colour, for pixels that are the same as in the frame before.
const TRANSPARENT_INDEX: u8 = u8::MAX;

/// A GIF that plays in a loop. It takes one frame at a time, so that a page stays responsive.
pub struct Gif {
    encoder: Encoder<Vec<u8>>,
    size: (u16, u16),
    palette: Vec<[u8; 3]>,
    /// The nearest entry of the palette, for each colour that has occurred.
    index_cache: BTreeMap<[u8; 3], u8>,
    previous_frame: Vec<[u8; 4]>,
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
        let previous_frame = vec![[0; 4]; usize::from(width) * usize::from(height)];
        Ok(Gif {
            encoder,
            size: (width, height),
            palette,
            index_cache: BTreeMap::new(),
            previous_frame,
        })
    }

    /// Adds a frame of opaque RGBA pixels in the light theme, shown for some milliseconds.
    ///
    /// # Errors
    ///
    /// If the frame has too few pixels.
    pub fn add_frame(&mut self, rgba: &[u8], milliseconds: u16) -> Result<(), EncodingError> {
        let pixels = rgba.as_chunks().0.iter().zip(&mut self.previous_frame);
        let indices = pixels.map(|(&pixel, previous)| {
            if std::mem::replace(previous, pixel) == pixel {
                return TRANSPARENT_INDEX;
            }
            let [colour @ .., _] = pixel;
            *self.index_cache.entry(colour).or_insert_with(|| nearest_index(&self.palette, colour))
        });
        self.encoder.write_frame(&Frame {
            width: self.size.0,
            height: self.size.1,
            buffer: indices.collect(),
            delay: milliseconds / 10,
            dispose: DisposalMethod::Keep,
            transparent: Some(TRANSPARENT_INDEX),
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
        ColorRole::all().map(move |ink| {
            let Rgb(red, green, blue) = ink.color(Theme::Light);
            [red, green, blue].map(|part| part + (u16::from(255 - part) * sixths / 6) as u8)
        })
    });
    shades.take(TRANSPARENT_INDEX.into()).collect()
}

fn nearest_index(palette: &[[u8; 3]], colour: [u8; 3]) -> u8 {
    let distance = |entry: &[u8; 3]| -> u32 {
        entry.iter().zip(colour).map(|(one, other)| u32::from(one.abs_diff(other)).pow(2)).sum()
    };
    (0..TRANSPARENT_INDEX)
        .zip(palette)
        .min_by_key(|(_, entry)| distance(entry))
        .map_or(0, |(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inks_keep_their_colour_and_a_frame_has_only_what_has_changed() {
        let Rgb(red, green, blue) = ColorRole::Danger.color(Theme::Light);
        let (paper, bad) = ([255; 4], [red, green, blue, 255]);
        let mut gif = Gif::new(2, 1).expect("a GIF");
        gif.add_frame(&[paper, paper].concat(), 3_000).expect("a frame");
        gif.add_frame(&[paper, bad].concat(), 80).expect("a frame");
        let file = gif.finish().expect("a file");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let frames = options.read_info(file.as_slice()).expect("a GIF").into_iter().flatten();
        let frames: Vec<_> = frames.map(|frame| (frame.buffer.to_vec(), frame.delay)).collect();
        assert_eq!(frames, [([paper, paper].concat(), 300), ([[0; 4], bad].concat(), 8)]);
    }
}
