//! Draws pictures as pixels, without a browser.

use std::sync::Arc;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::fontdb::Database;
use resvg::usvg::{Options, Tree};

/// An SVG as pixels, with the fonts of a crate, so that every machine draws the same.
///
/// # Panics
///
/// If the text is not SVG, or the size is zero.
pub fn rasterize(svg: &str, (width, height): (u32, u32)) -> Pixmap {
    let mut fonts = Database::new();
    fonts.load_font_data(dejavu::sans::regular().into());
    fonts.load_font_data(dejavu::sans::bold().into());
    fonts.set_sans_serif_family("DejaVu Sans");
    let options = Options { fontdb: Arc::new(fonts), ..Options::default() };
    let tree = Tree::from_str(svg, &options).expect("the picture is SVG");
    let mut pixels = Pixmap::new(width, height).expect("the picture has a size");
    let across = width as f32 / tree.size().width();
    let scale = Transform::from_scale(across, height as f32 / tree.size().height());
    resvg::render(&tree, scale, &mut pixels.as_mut());
    pixels
}
