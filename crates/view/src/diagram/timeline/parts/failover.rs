//! Draws a failover as two lanes: the server that fails, above the server that
//! takes over.

use locksim_analysis::run::{Failover, FailoverEffect, Interval, NEVER, ServiceFaultKind, Tenure};
use locksim_model::Time;
use locksim_model::event::LockEndReason;
use locksim_params::Participant;

use super::lane_names::{lane_name, name_width, subtitle_size};
use super::lock::tenure_bar;
use super::network::UNREACHABLE;
use super::replication::replication;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::metrics::shorten;
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::Style;
use crate::diagram::timeline::drawing::{Drawing, Layer, Priority, bar_label, rect, solid};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::icons;
use crate::diagram::timeline::label::Label;
use crate::diagram::timeline::lanes::Lane;
use crate::text::labels::LabelVariants;
use crate::text::{labels, server_software_name};

pub fn failover_lanes(frame: &Frame, failover: &Failover, old: Lane, new: Lane) -> Drawing {
    let Interval { from: failed_at, to: replaced_at } = failover.span;
    let mut drawing = server_names(frame, failover, old, new)
        + rect(
            Layer::Background,
            new.between(frame.left, frame.playhead_x()),
            Style::fill(ColorRole::Surface),
        )
        + failed_server(frame, old, failover)
        + replication(frame, failover, old, new);
    let lost = failover.holder.filter(|(_, effect)| *effect != FailoverEffect::Preserved);
    let next = frame
        .run
        .tenures
        .iter()
        .find(|tenure| tenure.span.from >= failed_at && tenure.span.to > failed_at);
    if let Some((client, _)) = lost {
        let span = Interval { from: failed_at, to: next.map_or(NEVER, |tenure| tenure.span.from) };
        drawing += row_label(frame, new, span, labels::missing_lock(client), ColorRole::Danger);
    }
    for (_, tenure) in frame.visible_tenures() {
        if tenure.span.from < failed_at || tenure.span.to <= failed_at {
            drawing += tenure_bar(frame, old, &clip(tenure, Time::ZERO, failed_at));
            drawing += replicated_lock(frame, new, failover, tenure);
        }
        if tenure.span.to > replaced_at {
            drawing += tenure_bar(frame, new, &clip(tenure, replaced_at, NEVER));
        }
    }
    drawing
}

fn server_names(frame: &Frame, failover: &Failover, old: Lane, new: Lane) -> Drawing {
    let name = frame.options.name_of(Participant::Service);
    let name = name.map(|name| shorten(name, subtitle_size(frame), name_width(frame)));
    let software =
        [name.as_deref().unwrap_or(server_software_name(frame.run.setup().service.kind()))];
    let [old_role, new_role] = labels::failover_roles(failover);
    lane_name(frame, old, old_role, &software) + lane_name(frame, new, new_role, &software)
}

/// Draws a band from the failure of the old server to the end of the diagram.
fn failed_server(frame: &Frame, row: Lane, failover: &Failover) -> Drawing {
    let span = Interval { from: failover.span.from, to: NEVER };
    let icon = Point::new((frame.x(span.from) + 8.0).min(frame.right - 8.0), row.middle());
    let texts = match failover.stranded_client {
        Some(client) => labels::old_primary(client),
        None => labels::failed_server(failover),
    };
    rect(Layer::Bar, frame.visible_area(row, span), Style::fill(UNREACHABLE))
        + solid(Rect::around(icon, 8.0, 7.0))
        + icons::service_fault(ServiceFaultKind::ReplicaPromoted, icon).since(frame, span.from)
        + row_label(frame, row, span, texts, ColorRole::Foreground)
}

/// Draws a faint bar while the new server has a copy of a lock but has not taken over yet.
fn replicated_lock(
    frame: &Frame,
    row: Lane,
    failover: &Failover,
    tenure: &Tenure,
) -> Option<Drawing> {
    let lag = failover.replication_lag?;
    let to = match tenure.end_reason {
        Some(LockEndReason::StateLost) => return None,
        // A copy expires on its own, but any other removal must be replicated.
        Some(LockEndReason::Expired) | None => tenure.span.to,
        Some(_) => tenure.span.to + lag,
    };
    let span = Interval { from: tenure.span.from + lag, to: to.min(failover.span.to) };
    let style = Style::fill(ColorRole::Client(tenure.client, Shade::Faint))
        .with_stroke(ColorRole::Client(tenure.client, Shade::Outline), 1.0);
    let mut drawing = rect(Layer::Bar, frame.visible_area(row, span), style);
    let split = failover.span.from.clamp(span.from, span.to.max(span.from));
    for (span, is_election) in [
        (Interval { to: split, ..span }, false),
        (Interval { from: split, ..span }, failover.is_election),
    ] {
        let texts = labels::replicated_lock(tenure.client, is_election);
        drawing += row_label(frame, row, span, texts, ColorRole::Foreground);
    }
    Some(drawing)
}

fn row_label(
    frame: &Frame,
    row: Lane,
    span: Interval,
    texts: LabelVariants,
    color: ColorRole,
) -> Drawing {
    let state = Label::in_bar(frame, texts, frame.area(row, span), color);
    bar_label(Priority::Conflict, state.regular())
}

/// Returns the part of a tenure between two times.
fn clip(tenure: &Tenure, from: Time, to: Time) -> Tenure {
    let clamp = |at: Time| at.clamp(from, to);
    let span = Interval { from: clamp(tenure.span.from), to: clamp(tenure.span.to) };
    Tenure { span, lease_expired_at: clamp(tenure.lease_expired_at), ..*tenure }
}
