//! Encodes the animation of a run as a GIF.

use std::collections::BTreeMap;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

use crate::diagram::palette::{ColorRole, Rgb, Theme};

/// The palette index for transparency, used for pixels that are unchanged from the previous frame.
const TRANSPARENT_INDEX: u8 = u8::MAX;

/// An encoder for a looping GIF. Frames are added one at a time, so that the page stays responsive.
pub struct Gif {
    encoder: Encoder<Vec<u8>>,
    size: (u16, u16),
    palette: Vec<[u8; 3]>,
    /// The nearest palette index for each color seen so far.
    index_cache: BTreeMap<[u8; 3], u8>,
    previous_frame: Vec<[u8; 4]>,
}

impl Gif {
    /// Starts a GIF with the given size in pixels.
    ///
    /// # Errors
    ///
    /// Propagates encoder errors.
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

    /// Adds a frame of opaque RGBA pixels in the light theme, to be shown for `milliseconds`.
    ///
    /// # Errors
    ///
    /// Returns an error if the frame has too few pixels.
    pub fn add_frame(&mut self, rgba: &[u8], milliseconds: u16) -> Result<(), EncodingError> {
        let pixels = rgba.as_chunks().0.iter().zip(&mut self.previous_frame);
        let indices = pixels.map(|(&pixel, previous)| {
            if std::mem::replace(previous, pixel) == pixel {
                return TRANSPARENT_INDEX;
            }
            let [color @ .., _] = pixel;
            *self.index_cache.entry(color).or_insert_with(|| nearest_index(&self.palette, color))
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

    /// Returns the encoded file.
    ///
    /// # Errors
    ///
    /// Propagates encoder errors.
    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        self.encoder.into_inner()
    }
}

/// Returns the GIF's palette: every diagram color, plus lighter shades for antialiased edges.
///
/// The palette is fixed because computing one for each frame would make the colors flicker.
fn palette() -> Vec<[u8; 3]> {
    let shades = (0..6).flat_map(|sixths: u16| {
        ColorRole::all().map(move |role| {
            let Rgb(red, green, blue) = role.color(Theme::Light);
            [red, green, blue]
                .map(|channel| channel + (u16::from(255 - channel) * sixths / 6) as u8)
        })
    });
    shades.take(TRANSPARENT_INDEX.into()).collect()
}

fn nearest_index(palette: &[[u8; 3]], color: [u8; 3]) -> u8 {
    let distance = |entry: &[u8; 3]| -> u32 {
        entry.iter().zip(color).map(|(a, b)| u32::from(a.abs_diff(b)).pow(2)).sum()
    };
    (0..TRANSPARENT_INDEX)
        .zip(palette)
        .min_by_key(|(_, entry)| distance(entry))
        .map_or(0, |(index, _)| index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn preserves_colors_and_encodes_only_changed_pixels() {
        let Rgb(red, green, blue) = ColorRole::Danger.color(Theme::Light);
        let (background, danger) = ([255; 4], [red, green, blue, 255]);
        let mut gif = Gif::new(2, 1).expect("the encoder starts");
        gif.add_frame(&[background, background].concat(), 3_000).expect("the frame encodes");
        gif.add_frame(&[background, danger].concat(), 80).expect("the frame encodes");
        let file = gif.finish().expect("the encoder finishes");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let frames =
            options.read_info(file.as_slice()).expect("the GIF decodes").into_iter().flatten();
        let frames: Vec<_> = frames.map(|frame| (frame.buffer.to_vec(), frame.delay)).collect();
        assert_eq!(
            frames,
            [([background, background].concat(), 300), ([[0; 4], danger].concat(), 8)]
        );
    }
}
