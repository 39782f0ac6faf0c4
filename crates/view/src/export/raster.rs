//! Rasterizes diagrams without a browser.

use std::collections::BTreeSet;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::fontdb::Database;
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree};
use skrifa::{FontRef, MetadataProvider as _};

/// Rasterizes an SVG using bundled fonts, so that the output is identical on every machine.
///
/// # Panics
///
/// Panics if `svg` is invalid or either dimension is zero.
pub fn rasterize(svg: &str, (width, height): (u32, u32)) -> Pixmap {
    let mut fonts = Database::new();
    fonts.load_font_data(dejavu::sans::regular().into());
    fonts.load_font_data(dejavu::sans::bold().into());
    fonts.load_font_data(dejavu::sans_mono::regular().into());
    fonts.set_monospace_family("DejaVu Sans Mono");
    fonts.set_sans_serif_family("DejaVu Sans");
    let resolvers = Resolvers { font: &FontdbResolver::new(|| fonts), ..Resolvers::default() };
    let tree = Tree::from_str(svg, &Options::default(), &resolvers).expect("the SVG is valid");
    let mut pixels = Pixmap::new(width, height).expect("the size is nonzero");
    let scale_x = width as f32 / tree.size().width();
    let scale = Transform::from_scale(scale_x, height as f32 / tree.size().height());
    resvg::render(&tree, scale, &mut pixels.as_mut());
    pixels
}

/// Returns the characters of `text` that the bundled fonts cannot draw, each once.
pub fn missing_glyphs(text: &str) -> String {
    let fonts = [dejavu::sans::regular(), dejavu::sans::bold()].map(FontRef::new);
    let is_missing =
        |letter: &char| fonts.iter().flatten().any(|font| font.charmap().map(*letter).is_none());
    let missing: BTreeSet<char> = text.chars().filter(is_missing).collect();
    missing.into_iter().collect()
}
