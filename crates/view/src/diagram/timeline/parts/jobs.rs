//! Draws a scheduled job: its due times, and its delivered or missing emails.

use locksim_analysis::run::{AcceptedWrite, Interval, NEVER};

use super::writes::rejection;
use crate::diagram::collision::LabelAnchor;
use crate::diagram::geometry::{Point, Rect};
use crate::diagram::palette::{ColorRole, Shade};
use crate::diagram::shape::{Stroke, Style};
use crate::diagram::timeline::drawing::{
    Drawing, Layer, Priority, dotted_line, first_label, label, line, rect, round_rect, solid,
    vertical,
};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::label::Label;
use crate::text::labels;

pub fn inbox(frame: &Frame) -> Drawing {
    let mut drawing = job_schedule(frame);
    for is_duplicate in [false, true] {
        let emails =
            frame.run.accepted_writes.iter().filter(|email| email.is_duplicate == is_duplicate);
        for accepted in frame.thin_out(emails, 10.0, |email| (email.at, email.at)) {
            drawing += envelope(frame, accepted);
        }
    }
    for rejected in frame.thin_out(&frame.run.rejected_writes, 100.0, |email| (email.at, email.at))
    {
        drawing += rejection(frame, rejected);
    }
    drawing
}

/// Draws the background of the bottom lane, with a vertical line wherever the job is due.
pub fn job_schedule(frame: &Frame) -> Drawing {
    let lane = frame.storage.data;
    let run = frame.run;
    let mut drawing = dotted_line(frame.left, frame.playhead_x(), lane.middle(), ColorRole::Border);

    let later = run.jobs.get(1..).unwrap_or_default();
    let is_beyond_axis = later.first().is_some_and(|job| job.due >= frame.axis.end());
    let is_summarized = is_beyond_axis && run.representative_period_end().is_some();
    let omitted = if is_summarized { later } else { &[] };

    for job in frame.thin_out(&run.jobs, 12.0, |job| (job.due, job.due)) {
        let x = frame.x(job.due);
        let top = frame.lanes.sizes.top;
        let stroke = Stroke::new(ColorRole::Border, 1.0);
        drawing += vertical(Layer::Background, x, top, lane.bottom(), stroke).since(frame, job.due);
        if job.is_featured {
            let texts = labels::job_due(job.period, omitted);
            let due = Label::below_storage(frame, texts, LabelAnchor::Start(x), ColorRole::Muted);
            drawing +=
                label(Priority::Routine, due.since(job.due).max_offset(6.0).sized(13).regular());
        }
    }
    drawing + missed_jobs(frame)
}

/// Draws an empty red frame around each series of scheduled runs that sent no email.
fn missed_jobs(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    let lane = frame.storage.data;
    let run = frame.run;
    let streaks = run.jobs.split(|job| !job.is_missed).filter_map(|streak| {
        let next = run.jobs.get(streak.last()?.period.number() as usize);
        Some((streak, next.map_or(NEVER, |job| job.due)))
    });

    for (streak, until) in frame.thin_out(streaks, 8.0, |(streak, until)| (streak[0].due, *until)) {
        let span = Interval { from: streak[0].due, to: until };
        // In a live run, the series may go on past the end of the stand-in.
        let known_at = if frame.is_decided(NEVER) { until.min(run.end) } else { until };
        // A job counts as missed only once the next job is due.
        let next_due = span.from + run.setup().workload.period().unwrap_or_default();
        let style = Style::fill(ColorRole::DangerSurface).with_dashed_stroke(
            ColorRole::Danger,
            1.5,
            (5.0, 4.0),
        );
        drawing += rect(Layer::Bar, frame.visible_area(lane.inset(4.0), span), style)
            .since(frame, known_at.min(next_due));

        let empty =
            Label::in_bar(frame, labels::no_email(), frame.area(lane, span), ColorRole::Danger);
        if frame.options.protects.is_none() {
            drawing += label(Priority::Routine, empty.regular().since(known_at));
        }
        if frame.is_decided(NEVER) && streak == run.longest_missed_streak() {
            let texts = labels::missed_jobs(streak, until == NEVER && run.trace.outcome.is_stuck());
            let missed = Label::violation(frame, texts, frame.area(lane, span).center().x);
            drawing += label(Priority::Violation, missed.since(known_at).max_offset(60.0));
        }
    }
    drawing
}

fn envelope(frame: &Frame, accepted: &AcceptedWrite) -> Drawing {
    let mut drawing = Drawing::default();
    let lane = frame.storage.data;
    let client = accepted.write.client;
    let half_height = lane.height.min(56.0) * 0.26;
    let half_width = half_height * 1.4;
    let x = frame.x(accepted.at).max(frame.left + half_width);
    let y = lane.middle();

    if accepted.is_duplicate && frame.run.is_featured(accepted.at) {
        let same_period = frame.run.accepted_writes.iter().filter(|email| {
            email.write.period == accepted.write.period && email.event <= accepted.event
        });
        let duplicate = Label::violation(frame, labels::duplicate(same_period.count()), x);
        drawing += label(Priority::Violation, duplicate.since(accepted.at).max_offset(60.0));
    }

    let area = Rect::around(Point::new(x, y), half_width, half_height);
    let Rect { left, top, right, .. } = area.inflated(-2.0);
    let flap = [Point::new(left, top), Point::new(x, y + 2.0), Point::new(right, top)];
    if accepted.is_duplicate {
        drawing += duplicate_outline(area.inflated(5.0));
    }
    drawing += round_rect(Layer::Text, area, 3.0, Style::holder(client))
        + line(Layer::Text, &flap, Stroke::new(ColorRole::Client(client, Shade::Text), 1.6));

    let reach = half_width + if accepted.is_duplicate { 5.0 } else { 0.0 };
    if frame.run.is_featured(accepted.at) {
        let sender = Label::floating(
            frame,
            labels::email(client),
            LabelAnchor::Start(x),
            y,
            ColorRole::Client(client, Shade::Outline),
        )
        .since(accepted.at)
        .sized(frame.row_font_size())
        .max_offset(2.0);
        drawing +=
            first_label(Priority::Routine, sender.either_side(x - reach - 6.0, x + reach + 6.0));
    }
    drawing.since(frame, accepted.at) + solid(Rect::around(area.center(), reach, half_height))
}

/// Draws the red box behind an email or payment that has happened before.
pub fn duplicate_outline(area: Rect) -> Drawing {
    let style = Style::fill(ColorRole::DangerSurface).with_stroke(ColorRole::Danger, 2.0);
    round_rect(Layer::Text, area, 6.0, style)
}
