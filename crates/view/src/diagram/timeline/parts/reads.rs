//! Draws each read as a dashed arrow from storage to its client, labeled with the result.

use locksim_analysis::run::{NEVER, StorageRead};

use super::writes::shield_extent;
use crate::diagram::collision::{LabelAnchor, ObstacleKind};
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Candidate, Drawing, Layer, Priority, arrow, circle, corridor, label, request, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::text::labels;

/// The radius of the dot at the start of a read without a token, in pixels.
const DOT_RADIUS: f64 = 3.0;

pub fn reads(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    // The comparison run has the same reads as the primary run, so it shows only their tokens.
    for read in frame
        .run
        .reads
        .iter()
        .filter(|read| frame.storage.divider.is_none() || read.token.is_some())
    {
        let mut candidates = token_candidates(frame, read);
        candidates.push(Candidate::Fallback(read_arrow(frame, read, None)));
        drawing += request(Priority::Immediate, candidates);
    }
    drawing
}

/// Returns where storage serves a read.
fn origin(frame: &Frame, read: &StorageRead) -> Point {
    let lane = frame.storage.data;
    // An empty storage lane fits two rows of labels. B's arrow starts above A's label.
    let depth = if read.authors.is_empty() { [0.74, 0.3][read.client.index() % 2] } else { 0.0 };
    Point::new(frame.x(read.served_at).max(frame.left + 4.0), lane.top + lane.height * depth)
}

/// Returns a read with its token at each possible position, nearest first.
///
/// A token must not appear before a write that its read has seen. It therefore moves left only
/// while storage is empty, and otherwise moves down, below the token of that write.
fn token_candidates(frame: &Frame, read: &StorageRead) -> Vec<Candidate> {
    let Some(token) = read.token.map(|token| token.to_string()) else { return Vec::new() };
    let (Point { x, y }, radius) = (origin(frame, read), frame.lanes.sizes.token_radius);
    let half_width = icons::token_half_width(&token, radius);
    let offsets: &[(f64, f64)] = if read.authors.is_empty() {
        &[(0.0, 0.0), (-1.0, 0.0), (-1.5, 0.0), (-2.0, 0.0), (-2.5, 0.0), (-3.0, 0.0)]
    } else {
        &[(0.0, 0.0), (-1.0, 0.0), (0.0, 2.1)]
    };
    let mut candidates = Vec::new();
    for (dx, dy) in offsets {
        let center =
            Point::new((x + dx * half_width).max(frame.left + half_width), y + dy * radius);
        let is_on_shield = |rejected| {
            let (x, shield_half_width) = shield_extent(frame, rejected);
            (center.x - x).abs() < shield_half_width + half_width - 2.0
        };
        if !frame.run.rejected_writes.iter().any(is_on_shield) {
            candidates.push(
                read_arrow(frame, read, Some((center, &token)))
                    .if_free(Rect::around(center, half_width, radius), ObstacleKind::Solid),
            );
        }
    }
    candidates
}

fn read_arrow(frame: &Frame, read: &StorageRead, token: Option<(Point, &str)>) -> Drawing {
    let (served, stroke) = (origin(frame, read), Stroke::of_client(read.client, 2.0));
    let head = Point::new(
        frame.x(read.received_at).max(frame.left + 4.0),
        frame.lanes.client(read.client).bottom() + 1.0,
    );
    let radius = token.map_or(DOT_RADIUS, |_| frame.lanes.sizes.token_radius);
    let (center, half_width, start) = match token {
        Some((center, token)) => (
            center,
            icons::token_half_width(token, radius),
            icons::token(read.client, center, radius, token, false),
        ),
        None => (served, radius, circle(Layer::Marker, served, radius, Style::fill(stroke.color))),
    };
    // The arrow follows a token that has moved too far to cover the arrow's tail.
    let tail = if center.distance(served) > radius + 0.1 { center } else { served };
    let reply = frame
        .storage
        .divider
        .is_none()
        .then(|| corridor(tail, head) + arrow(tail, head, stroke.dashed(5.0, 3.0)));
    let texts = labels::read(read, token.is_some());
    let result = if read.authors.is_empty() {
        let anchor = LabelAnchor::Beside(tail.x - (half_width + 4.0), tail.x + (half_width + 4.0));
        let first_write = frame.run.accepted_writes.first().map_or(NEVER, |accepted| accepted.at);
        Label::floating(frame, texts, anchor, tail.y, stroke.color)
            .between(frame.left, frame.x(first_write))
    } else {
        Label::below_storage(frame, texts, LabelAnchor::Middle(tail.x), stroke.color)
    };
    let result = result.since(read.received_at).max_offset(40.0).sized(frame.font_size() - 1);
    (solid(Rect::around(center, half_width, radius)) + reply + start).since(frame, read.received_at)
        + label(Priority::Lock, result.margin(1.0).transparent())
}
