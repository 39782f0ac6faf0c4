//! Checks the character widths that the diagram layout assumes against a real font. The tests for
//! overlapping labels rely on those widths.

use lock_simulator::site::presets;
use locksim_view::diagram::{Scene, Shape, text_width};
use resvg::usvg::fontdb::Database;
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree};

#[test]
fn labels_fit_assumed_width_in_dejavu_sans() {
    let mut fonts = Database::new();
    fonts.load_font_data(dejavu::sans::regular().into());
    fonts.load_font_data(dejavu::sans::bold().into());
    let resolvers = Resolvers { font: &FontdbResolver::new(|| fonts), ..Resolvers::default() };
    let options = Options { font_family: "DejaVu Sans".into(), ..Options::default() };
    let shapes =
        presets().into_values().flat_map(|it| Scene::new(*it.run()).static_diagram(1_080.0).shapes);
    let labels: std::collections::BTreeSet<_> = shapes
        .filter_map(|shape| match shape {
            Shape::Text(text) => Some((text.content, text.size, text.is_bold)),
            _ => None,
        })
        .collect();
    assert!(labels.len() > 30);
    for (label, size, is_bold) in labels {
        let (weight, text) = (if is_bold { 700 } else { 400 }, html_escape::encode_text(&label));
        let svg = format!(
            "<svg xmlns='http://www.w3.org/2000/svg'><text font-size='{size}' font-weight='{weight}'>{text}</text></svg>"
        );
        let tree = Tree::from_str(&svg, &options, &resolvers).expect("SVG");
        let real = f64::from(tree.root().bounding_box().expect("the label has glyphs").width());
        let assumed = text_width(&label, size, is_bold);
        // The layout tests tolerate an overlap of one pixel on each side.
        assert!(real > 0.0 && real <= assumed + 2.0, "{label}: {real} px, not {assumed}");
    }
}
