//! The pictures of the check: its runs on one time scale, and the plot of other leases.

use locksim_analysis::Run;
use locksim_model::{ClientId, Duration};
use locksim_view::Resource;
use locksim_view::diagram::{
    ColorRole, Diagram, DrawOptions, Layout, Point, Shape, Stroke, Style, Text, axis, draw,
    text_width,
};
use locksim_view::text::format_approx;

use crate::adviser::LeaseTradeoff;
use crate::query::{CheckQuery, RequirementKey};
use crate::text::form::plot_labels;

/// A picture for each run, all with the same axis. `width` is in pixels.
pub fn draw_timelines(runs: &[Run], guards: Resource, width: f64) -> Vec<Diagram> {
    let form = Layout::for_embed(width);
    let axis = axis(&runs.iter().collect::<Vec<&Run>>(), width, form);
    let picture = |run: &Run| {
        // The file of the simulator stands for data. A job has none.
        let is_file = guards == Resource::Data && !run.workload().is_scheduled();
        draw(
            run,
            &DrawOptions {
                axis: Some(&axis),
                protects: (!is_file).then_some(guards),
                ..DrawOptions::new(width, form)
            },
        )
    };
    runs.iter().map(picture).collect()
}

/// The height of a plot, in pixels.
pub const PLOT_HEIGHT: f64 = 190.0;

const FONT_SIZE: i32 = 13;

/// The longest freeze or the wait against the lease, with the need as a line and the lock's own lease as a dot.
pub fn draw_plot(
    points: &[LeaseTradeoff],
    of: RequirementKey,
    query: &CheckQuery,
    size: f64,
) -> Vec<Shape> {
    let value = |it: &LeaseTradeoff| {
        if of == RequirementKey::FailoverTime { it.failover_time_ms } else { it.pause_tolerance_ms }
    };
    let need = query.required_value(of).map(Duration::as_millis);
    let longest = points.iter().map(|it| it.lease_ms).max().unwrap_or_default().max(1);
    let highest = points.iter().map(value).chain(need).max().unwrap_or_default().max(1);
    let [most_lease, most_value] =
        [longest, highest].map(|it| format_approx(Duration::from_millis(it)));
    let (left, right, top, bottom) =
        (text_width(&most_value, FONT_SIZE, false) + 8.0, size - 6.0, 36.0, PLOT_HEIGHT - 26.0);
    let place = |lease: u64, value: u64| {
        (
            left + (right - left) * lease as f64 / longest as f64,
            bottom - (bottom - top) * value as f64 / highest as f64,
        )
    };
    let text = |words: &str, at: Point, is_bold, color| {
        Shape::Text(Text {
            content: words.into(),
            at,
            is_centered: false,
            size: FONT_SIZE,
            is_bold,
            color,
            is_moving: false,
        })
    };
    let ending = |words: &str, y: f64, ink| {
        text(words, (right - text_width(words, FONT_SIZE, false), y), false, ink)
    };
    let (words, line) = (plot_labels(of), ColorRole::for_client(ClientId::A));
    let mut shapes = vec![
        text(words.title, (0.0, 10.0), true, ColorRole::Foreground),
        text(&most_value, (0.0, top), false, ColorRole::Muted),
        text("0", (left - 12.0, bottom + 8.0), false, ColorRole::Muted),
        ending(&format!("{} {most_lease}", words.axis), bottom + 14.0, ColorRole::Muted),
        Shape::Line {
            points: vec![(left, top), (left, bottom), (right, bottom)],
            stroke: Stroke::new(ColorRole::Border, 1.0),
        },
        Shape::Line {
            points: points.iter().map(|it| place(it.lease_ms, value(it))).collect(),
            stroke: Stroke::new(line, 2.0),
        },
    ];
    if let Some(need) = need {
        let (from, to) = (place(0, need), place(longest, need));
        shapes.push(Shape::Line {
            points: vec![from, to],
            stroke: Stroke { color: ColorRole::Foreground, width: 1.0, dashes: Some((5.0, 4.0)) },
        });
        let says = format!("{} {}", words.requirement, format_approx(Duration::from_millis(need)));
        // The curve rises, so it is above a low line on the right, and below a high line on the left.
        shapes.push(match need * 2 < highest {
            true => ending(&says, to.1 - 9.0, ColorRole::Foreground),
            false => text(&says, (left + 6.0, from.1 + 10.0), false, ColorRole::Foreground),
        });
    }
    let lease = query.run().setup().granted_lease();
    let own = points.iter().find(|it| it.lease_ms == lease.as_millis());
    shapes.extend(own.map(|it| Shape::Circle {
        center: place(it.lease_ms, value(it)),
        radius: 5.0,
        style: Style::fill(line),
    }));
    shapes
}
