//! Shades the intervals in which no client works, or in which several do.

use locksim_analysis::run::{Interval, NEVER, Overlap};
use locksim_model::WorkloadKind;

use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::Rect;
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, first_label, rect, vertical};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::diagram::timeline::options::Layout;
use crate::text::labels;
use crate::text::labels::LabelVariants;

/// Shades the longest interval in which no client works, in red if it counts as a violation.
pub fn downtime(frame: &Frame) -> Option<Drawing> {
    let (run, lanes) = (frame.run, &frame.lanes.clients);
    let is_shown = |idle: &Interval| match run.workload() {
        WorkloadKind::Update => idle.to == NEVER,
        WorkloadKind::Cron => false,
        WorkloadKind::Leader => true,
    };
    let idle = run.longest_idle_interval().filter(is_shown)?;
    let is_violation = idle.to == NEVER || run.trace.outcome.stepdowns > 0;
    let (color, background) = if is_violation {
        (ColorRole::Danger, ColorRole::DangerSurface)
    } else {
        (ColorRole::Foreground, ColorRole::Surface)
    };
    let (top, bottom) = (lanes[0].top - 4.0, lanes[lanes.len() - 1].bottom() + 4.0);
    let (from, y) = (frame.x(idle.from), (lanes[0].bottom() + lanes[1].top) / 2.0);
    let area = Rect::new(from, top, frame.visible_x(idle.to), bottom);
    let middle = LabelAnchor::Middle((from + frame.x(idle.to)) / 2.0);
    let font_size = if frame.options.layout == Layout::Wide { frame.font_size() } else { 13 };
    let centered = Label::floating(frame, labels::downtime(idle), middle, y, color)
        .since(idle.to.min(run.end))
        .max_offset(40.0)
        .sized(font_size)
        .on(background);
    // A label that is wider than the interval extends to the right, where it does not hide the previous
    // leader's last writes, unless the label of an overlap needs that space.
    let mut alternatives = Vec::new();
    if run.work_overlaps.is_empty() {
        let longest = Label { texts: centered.texts[..1].to_vec(), ..centered };
        alternatives.push(longest.between(from + 6.0, frame.right).max_offset(90.0));
    }
    alternatives.push(centered);
    Some(
        rect(Layer::Background, area, Style::fill(background))
            + first_label(Priority::Fault, alternatives),
    )
}

/// Draws a red background behind clients that work at the same time. If no work overlaps,
/// highlights clients whose leases overlap instead.
pub fn overlaps(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let run = frame.run;
    if let Some(longest) = run.longest_work_overlap() {
        for overlap in
            frame.thin_out(&run.work_overlaps, 6.0, |Overlap { span, .. }| (span.from, span.to))
        {
            drawing += overlap_shading(frame, overlap);
        }
        drawing += overlap_label(frame, longest, labels::work_overlap(longest, run.workload()));
    } else if let Some(overlap) = &run.lease_overlap {
        drawing += overlap_shading(frame, overlap);
        drawing += overlap_label(frame, overlap, labels::overlap(overlap, run));
    }
    drawing
}

/// Returns the lanes of the first and last clients involved in an overlap, or `None` if
/// playback has not reached the overlap yet.
fn outer_lanes(frame: &Frame, overlap: &Overlap) -> Option<[Lane; 2]> {
    let ends = [overlap.clients.first()?, overlap.clients.last()?];
    frame.has_reached(overlap.span.from).then(|| ends.map(|&id| frame.lanes.client(id)))
}

fn overlap_shading(frame: &Frame, overlap: &Overlap) -> Option<Drawing> {
    let [first, last] = outer_lanes(frame, overlap)?;
    let area = Rect { top: first.top - 4.0, ..frame.visible_area(last.inset(-4.0), overlap.span) };
    let stroke = Stroke::new(ColorRole::Danger, 1.5);
    let edge = |x| vertical(Layer::Background, x, area.top, area.bottom, stroke);
    Some(
        rect(Layer::Background, area, Style::fill(ColorRole::DangerSurface))
            + edge(area.left)
            + edge(area.right),
    )
}

fn overlap_label(frame: &Frame, overlap: &Overlap, texts: LabelVariants) -> Option<Drawing> {
    let [first, last] = outer_lanes(frame, overlap)?;
    let (from, to) = (frame.x(overlap.span.from), frame.x(overlap.span.to));
    // Other clients may lie between the two, so put the label directly above the last lane.
    let above = frame.lanes.clients.iter().rfind(|lane| lane.top < last.top).unwrap_or(&first);
    let y = (above.bottom() + last.top) / 2.0;
    let at = |texts, anchor| {
        Label::floating(frame, texts, anchor, y, ColorRole::Danger)
            .since(overlap.span.from)
            .sized(13)
            .margin(1.0)
            .transparent()
    };
    // If the overlap is too narrow for any text, the shortest text goes next to it.
    let shortest = vec![texts.last()?.clone()];
    let alternatives = vec![
        at(texts, LabelAnchor::Middle((from + to) / 2.0)).between(from + 3.0, to - 3.0),
        at(shortest.clone(), LabelAnchor::Beside(from - 6.0, to + 6.0)).max_offset(2.0),
        at(shortest, LabelAnchor::Start(to + 6.0)).max_offset(2.0),
    ];
    Some(first_label(Priority::Conflict, alternatives))
}
