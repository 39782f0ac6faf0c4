//! The pictures of the check: its runs on one time scale, and the plot of other leases.

use locksim_analysis::Run;
use locksim_model::{ClientId, Duration};
use locksim_view::Resource;
use locksim_view::diagram::{
    Form, Ink, Look, Pen, Picture, Point, Shape, Text, View, axis, draw, width,
};
use locksim_view::text::about;

use crate::adviser::Tradeoff;
use crate::query::{CheckQuery, Length};
use crate::text::form::plot_words;

/// A picture for each run, all with the same axis. `width` is in pixels.
pub fn figures(runs: &[Run], guards: Resource, width: f64) -> Vec<Picture> {
    let form = Form::embedded(width);
    let axis = axis(&runs.iter().collect::<Vec<&Run>>(), width, form);
    let picture = |run: &Run| {
        // The file of the simulator stands for data. A job has none.
        let is_file = guards == Resource::Data && !run.workload().is_scheduled();
        draw(
            run,
            &View {
                axis: Some(&axis),
                guards: (!is_file).then_some(guards),
                ..View::still(width, form)
            },
        )
    };
    runs.iter().map(picture).collect()
}

/// The height of a plot, in pixels.
pub const PLOT_HEIGHT: f64 = 190.0;

const FONT: i32 = 13;

/// The longest freeze or the wait against the lease, with the need as a line and the lock's own lease as a dot.
pub fn plot(points: &[Tradeoff], of: Length, query: &CheckQuery, size: f64) -> Vec<Shape> {
    let value = |it: &Tradeoff| if of == Length::Wait { it.wait } else { it.freeze };
    let need = query.length(of).map(Duration::as_millis);
    let longest = points.iter().map(|it| it.lease).max().unwrap_or_default().max(1);
    let highest = points.iter().map(value).chain(need).max().unwrap_or_default().max(1);
    let [most_lease, most_value] = [longest, highest].map(|it| about(Duration::from_millis(it)));
    let (left, right, top, bottom) =
        (width(&most_value, FONT, false) + 8.0, size - 6.0, 36.0, PLOT_HEIGHT - 26.0);
    let place = |lease: u64, value: u64| {
        (
            left + (right - left) * lease as f64 / longest as f64,
            bottom - (bottom - top) * value as f64 / highest as f64,
        )
    };
    let text = |words: &str, at: Point, is_bold, ink| {
        Shape::Text(Text {
            words: words.into(),
            at,
            is_centred: false,
            size: FONT,
            is_bold,
            ink,
            flies: false,
        })
    };
    let ending =
        |words: &str, y: f64, ink| text(words, (right - width(words, FONT, false), y), false, ink);
    let (words, line) = (plot_words(of), Ink::of(ClientId::A));
    let mut shapes = vec![
        text(words.title, (0.0, 10.0), true, Ink::Ink),
        text(&most_value, (0.0, top), false, Ink::Mute),
        text("0", (left - 12.0, bottom + 8.0), false, Ink::Mute),
        ending(&format!("{} {most_lease}", words.axis), bottom + 14.0, Ink::Mute),
        Shape::Line {
            points: vec![(left, top), (left, bottom), (right, bottom)],
            pen: Pen::new(Ink::Line, 1.0),
        },
        Shape::Line {
            points: points.iter().map(|it| place(it.lease, value(it))).collect(),
            pen: Pen::new(line, 2.0),
        },
    ];
    if let Some(need) = need {
        let (from, to) = (place(0, need), place(longest, need));
        shapes.push(Shape::Line {
            points: vec![from, to],
            pen: Pen { ink: Ink::Ink, width: 1.0, dashes: Some((5.0, 4.0)) },
        });
        let says = format!("{} {}", words.need, about(Duration::from_millis(need)));
        // The curve rises, so it is above a low line on the right, and below a high line on the left.
        shapes.push(match need * 2 < highest {
            true => ending(&says, to.1 - 9.0, Ink::Ink),
            false => text(&says, (left + 6.0, from.1 + 10.0), false, Ink::Ink),
        });
    }
    let lease = query.run().setup().granted_lease();
    let own = points.iter().find(|it| it.lease == lease.as_millis());
    shapes.extend(own.map(|it| Shape::Disc {
        center: place(it.lease, value(it)),
        radius: 5.0,
        look: Look::fill(line),
    }));
    shapes
}
