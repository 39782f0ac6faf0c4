//! Draws writes as arrows to storage, each with its token or version.

use locksim_analysis::run::{RejectedWrite, WriteArrival};
use locksim_model::{ClientId, Time};

use crate::Resource;
use crate::diagram::collision::{LabelAnchor, ObstacleKind};
use crate::diagram::geometry::{Point, Rect, Within as _};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Candidate, Drawing, Layer, Priority, arrow, claim, corridor, informative_label, label, line,
    request, round_rect, solid,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::BARRIER_SPACE;
use crate::text::{labels, token_or_version};

/// Half the width of the barrier at which a rejected write stops, in pixels.
const BARRIER_REACH: f64 = 15.0;

pub fn writes(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let mut arrivals = frame.run.featured_arrivals();
    if frame.run.workload().is_scheduled() {
        arrivals = frame
            .thin_out(arrivals, frame.min_bar_spacing(), |email| (email.write.sent_at, email.at));
    }
    for arrival in arrivals.iter().filter(|arrival| frame.may_reserve(arrival.write.sent_at)) {
        drawing += write(frame, arrival);
    }
    drawing
}

/// Returns where a write leaves its client and where it reaches storage.
pub fn write_path(frame: &Frame, client: ClientId, sent: Time, arrived: Time) -> [Point; 2] {
    [
        Point::new(frame.x(sent), frame.lanes.client(client).bottom()),
        Point::new(frame.x(arrived), frame.storage.data.top),
    ]
}

/// Requests a thin arrow for a write, which is omitted if it would cross a label.
pub fn routine_write(frame: &Frame, client: ClientId, sent: Time, arrived: Time) -> Drawing {
    let [from, to] = write_path(frame, client, sent, arrived);
    let area = Rect::new(from.x - 2.0, from.y + 1.0, to.x + 2.0, to.y - 1.0);
    let drawing = corridor(from, to) + arrow(from, to, Stroke::of_client(client, 1.2));
    request(
        Priority::Routine,
        vec![drawing.since(frame, arrived).if_free(area, ObstacleKind::Solid)],
    )
}

/// Draws a write's arrow, which ends at storage or at a barrier above it.
fn write(frame: &Frame, arrival: &WriteArrival) -> Drawing {
    let client = arrival.write.client;
    let [from, to] = write_path(frame, client, arrival.write.sent_at, arrival.at);
    let from = frame.storage.divider.map_or(from, |y| Point { y, ..to });
    let to = to.offset(0.0, if arrival.is_rejected { -BARRIER_SPACE } else { 0.0 });
    let content = token_or_version(&arrival.write, frame.run.setup());
    let stroke = Stroke::of_client(client, 2.0);

    let mut drawing = if arrival.is_rejected {
        barrier(frame, to).since(frame, arrival.at)
    } else {
        Drawing::default()
    };
    let mut candidates = Vec::new();

    if !content.is_empty() {
        let radius = frame.lanes.sizes.token_radius;
        let half_width = icons::token_half_width(&content, radius);
        let x = frame.icon_x(arrival.at, half_width);
        let ending_at = |center: Point| (center, center.lerp(from, radius / from.distance(center)));
        // A token rests on the barrier, rides on the arrow to an envelope, or is halfway into storage.
        let (center, tip) = if arrival.is_rejected {
            ending_at(Point::new(x, to.y - radius))
        } else if frame.run.workload().is_scheduled() && !arrival.is_slow {
            (Point::new(x, to.y - radius - BARRIER_SPACE), to)
        } else {
            ending_at(Point::new(x, to.y))
        };
        let area = icons::token_area(center, radius, &content);
        let token = arrow(from, tip, stroke)
            + icons::token(client, center, radius, &content, false)
            + solid(area);
        candidates.push(token.since(frame, arrival.at).if_free(area, ObstacleKind::Solid));
        drawing += claim(area) + corridor(from, tip);
    }
    candidates.push(Candidate::Fallback(arrow(from, to, stroke).since(frame, arrival.at)));
    if arrival.is_slow && frame.storage.divider.is_none() {
        drawing += slow_write(frame, arrival, from, to);
    }
    let priority = if arrival.is_decisive { Priority::Symbol } else { Priority::Token };
    drawing + corridor(from, to) + request(priority, candidates)
}

/// Labels a delayed write, and draws how far it has come during playback.
fn slow_write(frame: &Frame, arrival: &WriteArrival, from: Point, to: Point) -> Drawing {
    let client = arrival.write.client;
    let sent = arrival.write.sent_at;
    let sizes = frame.lanes.sizes;

    let start = from.lerp(to, sizes.gap / 2.0 / (to.y - from.y));
    let delay = if frame.is_decided(arrival.at) { Some(arrival.sent.delay) } else { None };
    let texts = labels::slow_write(client, delay);
    let delay = Label::floating(
        frame,
        texts,
        LabelAnchor::Start(start.x + 14.0),
        start.y,
        ColorRole::Foreground,
    );
    let mut drawing = label(Priority::Conflict, delay.since(sent).max_offset(160.0));

    let is_in_flight = frame.has_reached(sent) && !frame.has_reached(arrival.at);
    if is_in_flight {
        let progress = ((frame.playhead_x() - from.x) / (to.x - from.x)).within(0.0, 1.0);
        let position = from.lerp(to, progress);
        drawing += line(Layer::Marker, &[from, position], Stroke::of_client(client, 2.0))
            + icons::token(client, position, sizes.token_radius, "", true);
    }
    drawing
}

/// Draws the barrier whose top edge stops a write at `at`. During playback, it widens at the impact.
pub fn barrier(frame: &Frame, at: Point) -> Drawing {
    let progress = frame.options.playhead.map_or(1.0, |playhead| playhead.impact_progress);
    let area = |reach: f64| Rect::new(at.x - reach, at.y, at.x + reach, at.y + 6.0);
    let reach = BARRIER_REACH * (1.0 + 1.4 * progress * (1.0 - progress));
    round_rect(Layer::Top, area(reach), 2.0, Style::fill(ColorRole::Foreground))
        + solid(area(BARRIER_REACH))
}

/// Says why a write is rejected, next to its barrier or else below storage.
pub fn rejection(frame: &Frame, rejected: &RejectedWrite) -> Drawing {
    let texts = match frame.options.protects {
        Some(Resource::Effect) => labels::deduplicated_request(),
        Some(Resource::Data | Resource::Work) | None => {
            labels::rejected_write(frame.run.setup(), rejected)
        }
    };

    let x = frame.x(rejected.at);
    let y = frame.storage.data.top - BARRIER_SPACE - 10.0;
    let below = Label::below_storage(frame, texts, LabelAnchor::Middle(x), ColorRole::Foreground)
        .since(rejected.at);
    let mut places = below
        .clone()
        .at_y(y)
        .sized(13)
        .max_offset(24.0)
        .either_side(x - BARRIER_REACH - 4.0, x + BARRIER_REACH + 4.0);
    places.push(below);
    informative_label(Priority::Violation, places)
}
