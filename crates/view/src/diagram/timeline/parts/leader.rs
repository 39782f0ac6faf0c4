//! Draws the storage lane for leader election. Consecutive writes by the same client form one
//! block.

use locksim_analysis::run::{AcceptedWrite, Interval, NEVER};
use locksim_model::ClientId;

use super::file::{lost_update, tear_depth, torn_block};
use super::writes::{rejection, routine_write};
use crate::diagram::collision::ObstacleKind;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, bar_label, circle, rect, request, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::text::labels;

/// The minimum distance between the arrows of routine writes, in pixels.
const MIN_ARROW_SPACING: f64 = 36.0;
/// The distance between two writes at which the second starts a new series, in pixels.
const SERIES_GAP: f64 = 2.0 * MIN_ARROW_SPACING;
/// The minimum width of a block, in pixels. When leaders overwrite each other in quick succession,
/// narrower blocks are merged.
const MIN_BLOCK_WIDTH: f64 = 24.0;

/// Consecutive writes by one client.
struct WriteSequence {
    client: ClientId,
    /// The interval from this sequence's first write to the next sequence's first write.
    span: Interval,
    /// Whether the sequence overwrites data that its client has not read.
    overwrites: bool,
}

pub fn terms(frame: &Frame) -> Drawing {
    let lane = frame.storage.data;
    let background = lane.between(frame.left, frame.playhead_x());
    let mut drawing = rect(Layer::Background, background, Style::fill(ColorRole::Surface));

    let run = frame.run;
    let writes = || {
        run.accepted_writes.chunk_by(|previous, next| previous.write.client == next.write.client)
    };
    let ends = writes().skip(1).map(|writes| writes[0].at).chain([NEVER]);
    let sequences: Vec<WriteSequence> = (writes().zip(ends))
        .map(|(writes, to)| WriteSequence {
            client: writes[0].write.client,
            span: Interval { from: writes[0].at, to },
            overwrites: writes.iter().any(|write| !write.overwritten.is_empty()),
        })
        .collect();
    let is_narrow = |sequence: &WriteSequence| {
        frame.area(lane, sequence.span).width() < MIN_BLOCK_WIDTH.max(frame.axis.width() / 16.0)
    };
    let blocks = sequences.chunk_by(|previous, next| {
        is_narrow(previous) && is_narrow(next) && (previous.overwrites || next.overwrites)
    });
    let span = |sequences: &&[WriteSequence]| {
        (sequences[0].span.from, sequences[sequences.len() - 1].span.to)
    };
    for sequences in frame.thin_out(blocks, 3.0, span) {
        let (from, to) = span(&sequences);
        drawing += term_block(frame, sequences, Interval { from, to });
    }

    drawing
        + sampled_writes(frame)
        + ellipsis(frame)
        + run.last_lost_update().map(|loss| lost_update(frame, loss))
        + run.rejected_writes.first().map(|rejected| rejection(frame, rejected))
}

/// Draws a block of writes. The block has the client's color if one client wrote, and is red if
/// several clients overwrote each other.
fn term_block(frame: &Frame, sequences: &[WriteSequence], span: Interval) -> Drawing {
    let lane = frame.storage.data;
    let (style, texts, color) = match *sequences {
        [WriteSequence { client, .. }] => (
            Style::data(client, 1.5),
            labels::leader_writes(client),
            ColorRole::Client(client, Shade::Text),
        ),
        _ => (
            Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 1.5),
            labels::conflicting_writes(),
            ColorRole::Danger,
        ),
    };

    let writes = &frame.run.accepted_writes;
    let next = writes.get(writes.partition_point(|write| write.at < span.to));
    let is_torn = sequences.len() == 1 && next.is_some_and(|next| !next.overwritten.is_empty());
    let mut area = frame.area(lane, span);
    let block = if is_torn && frame.has_reached(span.to) {
        torn_block(area, style)
    } else {
        rect(Layer::Bar, frame.visible_area(lane, span), style)
    };
    if is_torn {
        area.right -= tear_depth(area);
    }
    block + bar_label(Priority::Detail, Label::in_bar(frame, texts, area, color))
}

/// Draws arrows for a sample of the routine writes. The sample includes the first and last
/// writes of each series, so that the arrows span the whole time in which a leader writes.
fn sampled_writes(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let run = frame.run;
    for client in run.setup().client_ids() {
        let own = run.accepted_writes.iter().filter(|accepted| accepted.write.client == client);
        let routine: Vec<&AcceptedWrite> = own.filter(|write| !write.sent.is_slow()).collect();

        let mut ends = Vec::new();
        let mut between = Vec::new();
        let distance = |from: &AcceptedWrite, to: &AcceptedWrite| frame.x(to.at) - frame.x(from.at);
        for series in routine.chunk_by(|previous, next| distance(previous, next) < SERIES_GAP) {
            let first = series[0];
            let last = series[series.len() - 1];
            let is_inner = |accepted: &&AcceptedWrite| {
                distance(first, accepted) >= MIN_ARROW_SPACING
                    && distance(accepted, last) >= MIN_ARROW_SPACING / 2.0
            };
            ends.extend([first, last]);
            between.extend(series.iter().copied().filter(is_inner));
        }

        let ends =
            frame.thin_out(ends, MIN_ARROW_SPACING / 3.0, |accepted| (accepted.at, accepted.at));
        let between =
            frame.thin_out(between, MIN_ARROW_SPACING, |accepted| (accepted.at, accepted.at));
        for accepted in ends.into_iter().chain(between) {
            drawing += routine_write(frame, client, accepted.write.sent_at, accepted.at);
        }
    }
    drawing
}

/// Draws an ellipsis after the last write if its sender is still leading, because the writes
/// stop there only because the simulation does.
fn ellipsis(frame: &Frame) -> Option<Drawing> {
    let run = frame.run;
    let last = run.accepted_writes.last()?;
    let leader = run.attempt_at(last.write.client, last.at);
    let is_stalled = leader.hangs.iter().chain(&leader.pauses).any(|span| span.to > last.at);
    let is_rejected = run.rejected_writes.last().is_some_and(|write| write.at > last.at);
    let is_still_writing = leader.process() == last.write.sender()
        && leader.hold_ended_at == NEVER
        && !is_stalled
        && !is_rejected;
    let x = frame.x(last.at) + 22.0;
    let y = frame.storage.data.top - 6.0;
    let area = Rect::around(Point::new(x, y), 10.0, 2.0);
    if !is_still_writing || area.right >= frame.right {
        return None;
    }

    let style = Style::fill(ColorRole::Client(leader.id, Shade::Outline));
    let mut dots = solid(area);
    for dot_x in [x - 7.0, x, x + 7.0] {
        if dot_x <= frame.playhead_x() {
            dots += circle(Layer::Marker, Point::new(dot_x, y), 1.8, style);
        }
    }
    Some(request(Priority::Routine, vec![dots.if_free(area, ObstacleKind::Line)]))
}
