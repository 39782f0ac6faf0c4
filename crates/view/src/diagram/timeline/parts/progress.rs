//! Shades the intervals in which no client works, or in which several do.

use locksim_analysis::explanation::late_candidate;
use locksim_analysis::run::{Interval, NEVER, Overlap};
use locksim_model::{Time, WorkloadKind};

use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::Style;
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, first_label, rect};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::{Label, SMALL_FONT_SIZE};
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;
use crate::text::labels::LabelVariants;

/// Shades the longest interval in which no client works, in red if it counts as a violation.
pub fn downtime(frame: &Frame) -> Option<Drawing> {
    let run = frame.run;
    let is_shown = |idle: &Interval| match run.workload() {
        WorkloadKind::Update => idle.to == NEVER,
        WorkloadKind::Cron => false,
        WorkloadKind::Leader => true,
    };
    // A live run may yet have a longer one, or an end to this one.
    if !frame.is_decided(NEVER) {
        return None;
    }
    let idle = run.longest_idle_interval().filter(is_shown)?;

    let is_violation = idle.to == NEVER || run.trace.outcome.stepdowns > 0;
    let color = if is_violation { ColorRole::Danger } else { ColorRole::Foreground };
    let band =
        Lane { top: frame.lanes.clients[0].bottom(), height: frame.lanes.sizes.gap }.inset(3.0);
    let area = frame.area(band, idle);
    let texts = labels::downtime(idle, late_candidate(run, idle));
    Some(
        rect(Layer::Background, frame.visible_area(band, idle), Style::fill(shading(color)))
            + span_label(frame, texts, area, color, idle.to.min(run.end)),
    )
}

/// Returns the fill of a span whose label has `color`.
fn shading(color: ColorRole) -> ColorRole {
    if color == ColorRole::Danger { ColorRole::DangerSurface } else { ColorRole::Surface }
}

/// Labels a shaded span, from the side if it is too narrow.
fn span_label(
    frame: &Frame,
    texts: LabelVariants,
    area: Rect,
    color: ColorRole,
    since: Time,
) -> Drawing {
    let Point { x, y } = area.center();
    let name = Label::floating(frame, texts, LabelAnchor::Middle(x), y, color)
        .since(since)
        .sized(13)
        .margin(1.0);
    let mut places =
        vec![name.clone().between(area.left + 3.0, area.right - 3.0).on(shading(color))];
    places.push(places[0].clone().sized(SMALL_FONT_SIZE).regular().margin(0.0));
    places.extend(name.max_offset(20.0).pointing_to(area));
    first_label(Priority::Violation, places)
}

/// Draws a red background between clients that work at the same time. If no work overlaps,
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
        // In a live run, the longest overlap may be yet to come.
        let labeled = if frame.is_decided(NEVER) { longest } else { &run.work_overlaps[0] };
        let is_over = frame.is_decided(labeled.span.to);
        let texts = labels::work_overlap(labeled, run.workload(), is_over);
        drawing += overlap_label(frame, labeled, texts);
    } else if let Some(overlap) = &run.lease_overlap {
        drawing += overlap_shading(frame, overlap);
        drawing += overlap_label(frame, overlap, labels::overlap(overlap, run));
    }
    drawing
}

/// Returns the space between the first and last clients of an overlap.
fn between_clients(frame: &Frame, overlap: &Overlap) -> Option<Lane> {
    let top = frame.lanes.client(*overlap.clients.first()?).bottom();
    Some(Lane { top, height: frame.lanes.client(*overlap.clients.last()?).top - top })
}

fn overlap_shading(frame: &Frame, overlap: &Overlap) -> Option<Drawing> {
    let area = frame.visible_area(between_clients(frame, overlap)?, overlap.span);
    let area = Rect { right: area.right.max(area.left + 3.0), ..area };
    Some(
        rect(Layer::Background, area, Style::fill(ColorRole::DangerSurface))
            .since(frame, overlap.span.from),
    )
}

fn overlap_label(frame: &Frame, overlap: &Overlap, texts: LabelVariants) -> Option<Drawing> {
    // Other lanes may lie between the two clients, so the label is directly below the first.
    let gap = Lane { height: frame.lanes.sizes.gap, ..between_clients(frame, overlap)? };
    Some(span_label(
        frame,
        texts,
        frame.area(gap, overlap.span),
        ColorRole::Danger,
        overlap.span.from,
    ))
}
