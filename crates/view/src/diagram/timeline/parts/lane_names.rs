//! Draws the lane names in the gutter to the left of the time axis, where nothing can overlap them.

use locksim_model::StorageCheckKind;
use locksim_params::Participant;

use crate::diagram::geometry::Point;
use crate::diagram::metrics::{shorten, text_width};
use crate::diagram::palette::ColorRole;
use crate::diagram::shape::Text;
use crate::diagram::timeline::drawing::{Drawing, Layer, text};
use crate::diagram::timeline::frame::Frame;
use crate::diagram::timeline::lanes::Lane;
use crate::text::{
    capitalize, labels, receiver_name, service_name, storage_check_clause, storage_check_name,
    storage_check_short_name,
};

pub fn lane_names(frame: &Frame) -> Drawing {
    let mut drawing = Drawing::default();
    for client in &frame.run.first_attempts {
        let lane = frame.lanes.client(client.id);
        let role = format!("Client {}", client.id);
        // Sentences use the letter, so it stays below the author's name.
        drawing += match frame.options.name_of(Participant::Client(client.id)) {
            Some(name) => own_name(frame, lane, name, &[&role]),
            None => lane_name(frame, lane, &role, &[]),
        };
    }
    drawing + storage_name(frame)
}

pub fn service_lane_name(frame: &Frame, lane: Lane) -> Drawing {
    let service = service_name(frame.run.setup().service.kind());
    match frame.options.name_of(Participant::Service) {
        Some(name) => own_name(frame, lane, name, &[service, "Lock"]),
        None => lane_name(frame, lane, "Lock service", &[service]),
    }
}

pub fn storage_name(frame: &Frame) -> Drawing {
    let lane = frame.storage.data;
    let policy = frame.run.setup().check.kind();
    match frame.options.protects {
        Some(resource) => {
            let (name, subtitle) = labels::resource_lane(resource, policy);
            lane_name(frame, lane, name, &[subtitle])
        }
        None => {
            let name = capitalize(receiver_name(frame.run.workload()));
            let check = if policy == StorageCheckKind::Conditional {
                storage_check_name(policy)
            } else {
                storage_check_clause(policy)
            };
            let checks = [check, storage_check_short_name(policy)];
            match frame.options.name_of(Participant::Storage) {
                Some(name) => own_name(frame, lane, name, &checks),
                None => lane_name(frame, lane, &name, &checks),
            }
        }
    }
}

/// Draws a lane's name, with the first subtitle that fits below it. In narrow layouts, a long
/// name is shortened to its first word.
pub fn lane_name(frame: &Frame, lane: Lane, name: &str, subtitles: &[&str]) -> Drawing {
    let is_wide = frame.options.layout.is_wide();
    let size = if is_wide { frame.font_size() } else { 12 };
    let small = subtitle_size(frame);
    let max_width = frame.lanes.sizes.gutter;
    let fits = |text: &str, size: i32| is_wide || text_width(text, size, false) < max_width;

    let first_word = name.split(' ').next().unwrap_or(name);
    let (name, size) = if fits(name, size) {
        (name, size)
    } else if fits(first_word, size) {
        (first_word, size)
    } else {
        (first_word, small)
    };

    label(
        frame,
        lane,
        Text {
            is_bold: is_wide,
            ..Text::new(name, Point::new(0.0, 0.0), size, ColorRole::Foreground)
        },
        subtitles,
    )
}

/// Draws an author's name for a lane. It is as small as a subtitle before it is shortened.
fn own_name(frame: &Frame, lane: Lane, name: &str, subtitles: &[&str]) -> Drawing {
    let is_wide = frame.options.layout.is_wide();
    let is_bold = is_wide && text_width(name, frame.font_size(), true) <= name_width(frame);
    let size = if is_bold { frame.font_size() } else { subtitle_size(frame) };
    let name = shorten(name, size, name_width(frame));
    label(
        frame,
        lane,
        Text { is_bold, ..Text::new(name, Point::new(0.0, 0.0), size, ColorRole::Foreground) },
        subtitles,
    )
}

/// Returns the width that an author's name may have, in pixels.
pub fn name_width(frame: &Frame) -> f64 {
    frame.lanes.sizes.gutter - 1.0
}

pub fn subtitle_size(frame: &Frame) -> i32 {
    if frame.options.layout.is_wide() { 13 } else { 11 }
}

/// Draws `title` beside a lane, with the first subtitle that fits below it.
fn label(frame: &Frame, lane: Lane, title: Text, subtitles: &[&str]) -> Drawing {
    let small = subtitle_size(frame);
    let max_width = frame.lanes.sizes.gutter;
    let fits =
        |text: &str| frame.options.layout.is_wide() || text_width(text, small, false) < max_width;
    let subtitle = if lane.height >= 22.0 {
        subtitles.iter().find(|text| !text.is_empty() && fits(text))
    } else {
        None
    };
    let half = if subtitle.is_some() { f64::from(title.size) * 0.56 } else { 0.0 };

    let mut drawing =
        text(Layer::Text, Text { at: Point::new(0.0, lane.middle() - half), ..title });
    if let Some(&subtitle) = subtitle {
        let size = if text_width(subtitle, small, false) < max_width { small } else { 12 };
        let at = Point::new(0.0, lane.middle() + half);
        drawing += text(Layer::Text, Text::new(subtitle, at, size, ColorRole::Muted));
    }
    drawing
}

/// Draws the name of a row, which is smaller than that of a lane.
pub fn row_name(frame: &Frame, row: Lane, name: &str, color: ColorRole) -> Drawing {
    text(Layer::Text, Text::new(name, Point::new(0.0, row.middle()), frame.row_font_size(), color))
}
