//! Bitmaps for places that take no SVG: link previews and app icons.

use locksim_params::Resolved;
use locksim_view::diagram::export::pixels;
use locksim_view::diagram::{Ink, Look, Picture, Scene, Shape, Text, Theme, file};
use resvg::tiny_skia::Pixmap;

/// The size of a link preview, in pixels.
const SIZE: (u32, u32) = (1200, 630);

/// The room around everything, in pixels.
const MARGIN: f64 = 56.0;

/// The PNG files, by their paths in the repository.
pub fn bitmaps() -> [(&'static str, Pixmap); 1] {
    [("assets/generated/social.png", pixels(&social(), SIZE))]
}

/// The link preview as SVG: the site's name, the usual run, and how that ends.
fn social() -> String {
    let scene = Scene::new(Resolved::default());
    let (width, height) = (f64::from(SIZE.0), f64::from(SIZE.1));
    let run = scene.still(width - 2.0 * MARGIN);
    let text = |words: &str, y: f64, size: i32, is_bold: bool, ink: Ink| {
        let (words, at) = (words.into(), (MARGIN, y));
        Shape::Text(Text { words, at, is_centred: false, size, is_bold, ink, flies: false })
    };
    let corners = vec![(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)];
    let mut shapes = vec![
        Shape::Area { corners, look: Look::fill(Ink::Paper) },
        text("Distributed lock simulator", 62.0, 38, true, Ink::Ink),
        text("See how a lock loses data, and what saves it.", 108.0, 24, false, Ink::Mute),
    ];
    let top = 140.0;
    shapes.extend(run.shapes.iter().map(|shape| shape.moved((MARGIN, top))));
    let below = top + run.height;
    shapes.push(text(&scene.verdict.title, below + 36.0, 38, true, Ink::Bad));
    shapes.push(text(&scene.verdict.reason, below + 78.0, 22, false, Ink::Mute));
    file(&Picture { width, height, shapes, ..run }, Theme::Light)
}
