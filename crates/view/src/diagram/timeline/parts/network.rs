//! Draws partitions and outages as bands between the clients and the lock service, and the messages
//! that end in them.

use locksim_analysis::run::{Interval, ServiceFault};
use locksim_model::causes::FailedMessages;
use locksim_model::{Route, Target, Time};

use crate::diagram::collision::{LabelAnchor, ObstacleKind};
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, circle, informative_label, longest_label, request, round_rect, solid,
    vertical,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels;
use crate::text::labels::LabelVariants;

/// The least distance between the crosses of two lost messages, in pixels.
const CROSS_SPACING: f64 = 14.0;

/// The least distance between two labeled crosses in one band, in pixels.
const LABEL_SPACING: f64 = 200.0;

/// The fill of a band, and of a server that is down.
pub const UNREACHABLE: ColorRole = ColorRole::Hairline;

pub fn network(frame: &Frame) -> Drawing {
    let Frame { run, lanes, .. } = frame;
    let mut drawing = Drawing::default();

    for fault in run.service_faults.iter().filter(|fault| fault.is_unavailability()) {
        let known = ServiceFault { span: frame.known_span(fault.span), ..*fault };
        drawing +=
            lanes.outage.map(|lane| band(frame, lane, fault.span, labels::outage(run, &known)));
    }
    for (client, lane) in run.setup().client_ids().zip(&lanes.partitions) {
        for span in run.partitions_from_service(client) {
            let texts =
                labels::partition(client, run.setup().service.kind(), frame.known_span(span));
            drawing += lane.map(|lane| band(frame, lane, span, texts));
        }
    }
    drawing + disconnections(frame) + lost_messages(frame)
}

/// Continues the band of an outage for as long as the holder still has no working connection.
fn disconnections(frame: &Frame) -> Drawing {
    let run = frame.run;
    let mut drawing = Drawing::default();
    let Some(lane) = frame.lanes.outage else { return drawing };
    for outage in run.service_faults.iter().filter(|fault| fault.is_unavailability()) {
        let Some(holder) = run.tenure_at(outage.span.from).map(|tenure| tenure.client) else {
            continue;
        };
        let Some((span, cause)) =
            run.disconnections(holder).find(|(span, _)| span.from == outage.span.to)
        else {
            continue;
        };
        let starts = run.service_faults.iter().map(|fault| fault.span.from);
        let span =
            Interval { to: starts.filter(|at| *at >= span.from).fold(span.to, Time::min), ..span };
        if span.from >= span.to.min(frame.axis.end()) {
            continue;
        }

        let texts = labels::disconnection(holder, cause);
        let label = Label::in_bar(frame, texts, frame.area(lane, span), ColorRole::Foreground)
            .sized(frame.row_font_size());
        let below =
            label.clone().at_y(lane.below()).between(frame.left, frame.right).max_offset(48.0);
        let outline =
            Style { fill: None, stroke: Some(Stroke::of_client(holder, 1.0)), transparency: 0 };
        drawing += round_rect(Layer::Background, frame.visible_area(lane, span), 4.0, outline)
            .since(frame, span.from)
            + informative_label(Priority::Fault, vec![label, below]);
    }
    drawing
}

/// Draws a band with its label inside or, if crosses or a short span leave no room, next to it.
fn band(frame: &Frame, lane: Lane, span: Interval, texts: LabelVariants) -> Drawing {
    let area = frame.area(lane, span);
    let visible = frame.visible_area(lane, span);
    let visible = Rect { right: visible.right.max(area.left + 3.0), ..visible };
    let inside = Label::in_bar(frame, texts, area, ColorRole::Foreground)
        .sized(frame.row_font_size())
        .on(UNREACHABLE);
    let outside =
        inside.clone().between(frame.left, frame.right).on(ColorRole::Background).max_offset(24.0);
    let mut places = vec![
        inside,
        outside
            .clone()
            .at_y(lane.above())
            .between(frame.left, frame.right.min(area.right + 48.0))
            .max_offset(48.0),
    ];
    places.extend(outside.pointing_to(area));
    round_rect(Layer::Background, visible, 4.0, Style::fill(UNREACHABLE)).since(frame, span.from)
        + informative_label(Priority::Fault, places)
}

/// Draws the first message that each client loses on each topic, with a label. The beginnings and
/// ends of all other streaks get a cross only where there is room.
fn lost_messages(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let mut labeled = Vec::<Point>::new();
    for client in frame.run.setup().client_ids() {
        let mut topics = Vec::new();
        for streak in frame.thin_out(frame.run.lost_messages(client), CROSS_SPACING, |streak| {
            (streak.first, streak.last)
        }) {
            let band = match frame.run.trace.causes[streak.fault].fault.target {
                Target::Connection(..) | Target::Client(_) | Target::Message(..) => {
                    frame.lanes.partitions[client.index()]
                }
                Target::Service | Target::Server(_) => frame.lanes.outage,
            };
            let y = band.map_or(frame.lanes.lock.below(), |band| band.middle());
            let topic = (streak.fault, streak.header.topic);

            for at in [streak.first, streak.last].into_iter().filter(|&at| at < frame.axis.end()) {
                let end = Point::new(frame.icon_x(at, 5.0), y);
                let message = lost_message(frame, streak, end).since(frame, at);
                let is_crowded =
                    labeled.iter().any(|other| other.y == y && other.distance(end) < LABEL_SPACING);
                if is_crowded || topics.contains(&topic) {
                    let area = Rect {
                        bottom: frame.lanes.client(client).top,
                        ..Rect::around(end, 7.0, 6.0)
                    };
                    drawing += request(
                        Priority::Optional,
                        vec![message.if_free(area, ObstacleKind::Solid)],
                    );
                } else {
                    labeled.push(end);
                    drawing += message + loss_label(frame, streak, end, band);
                }
                topics.push(topic);
            }
        }
    }
    drawing
}

/// Labels a lost message next to its line or, failing that, next to its cross.
fn loss_label(frame: &Frame, streak: &FailedMessages, end: Point, band: Option<Lane>) -> Drawing {
    let texts = labels::lost_messages(streak, frame.run.setup());
    let fate = Label::floating(frame, texts, LabelAnchor::Middle(end.x), end.y, ColorRole::Danger)
        .since(streak.first)
        .sized(frame.row_font_size())
        .regular()
        .max_offset(8.0);
    let mut places = fate
        .clone()
        .at_y(band.map_or(end.y, |band| band.below()))
        .either_side(end.x - 6.0, end.x + 6.0);
    for y in band.iter().flat_map(|band| [band.below(), band.above()]) {
        places.push(fate.clone().at_y(y).max_offset(80.0));
    }
    longest_label(Priority::Conflict, &places)
}

fn lost_message(frame: &Frame, streak: &FailedMessages, end: Point) -> Drawing {
    let client = streak.header.client;
    let (sender, tip) = match streak.header.route {
        Route::FromService(_) | Route::FromStorage => (frame.lanes.lock.bottom(), end.y - 5.0),
        Route::ToService(_) | Route::ToStorage => {
            (frame.lanes.client(client).middle(), end.y + 5.0)
        }
    };
    let stroke = Stroke::of_client(client, 1.5);
    vertical(Layer::Message, end.x, sender, tip, stroke)
        + circle(Layer::Message, Point::new(end.x, sender), 2.5, Style::fill(stroke.color))
        + icons::loss(end)
        + solid(Rect::around(end, 6.0, 6.0))
}
