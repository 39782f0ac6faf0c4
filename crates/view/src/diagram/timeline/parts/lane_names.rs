//! Draws the lane names in the gutter to the left of the time axis, where nothing can overlap them.

use locksim_model::StorageCheckKind;

use crate::diagram::geometry::Point;
use crate::diagram::metrics::text_width;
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
        drawing +=
            lane_name(frame, frame.lanes.client(client.id), &format!("Client {}", client.id), &[]);
    }
    drawing + storage_name(frame)
}

pub fn service_lane_name(frame: &Frame, lane: Lane) -> Drawing {
    lane_name(frame, lane, "Lock service", &[service_name(frame.run.setup().service.kind())])
}

pub fn storage_name(frame: &Frame) -> Drawing {
    let (lane, policy) = (frame.storage.data, frame.run.setup().check.kind());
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
            lane_name(frame, lane, &name, &[check, storage_check_short_name(policy)])
        }
    }
}

/// Draws a lane's name, with the first subtitle that fits below it. In narrow layouts, a long
/// name is shortened to its first word.
pub fn lane_name(frame: &Frame, lane: Lane, name: &str, subtitles: &[&str]) -> Drawing {
    let is_wide = frame.options.layout.is_wide();
    let (size, small) = if is_wide { (frame.font_size(), 13) } else { (12, 11) };
    let max_width = frame.lanes.sizes.gutter;
    let first_word = name.split(' ').next().unwrap_or(name);
    let fits = |(text, size): &(&str, i32)| is_wide || text_width(text, *size, false) < max_width;
    let (name, size) =
        [(name, size), (first_word, size)].into_iter().find(fits).unwrap_or((first_word, small));

    let subtitle = subtitles.iter().find(|text| !text.is_empty() && fits(&(text, small)));
    let subtitle = subtitle.filter(|_| lane.height >= 22.0);
    let half = subtitle.map_or(0.0, |_| f64::from(size) * 0.56);

    let name = Text::new(name, Point::new(0.0, lane.middle() - half), size, ColorRole::Foreground);
    let subtitle = subtitle.map(|&subtitle| {
        let size = if text_width(subtitle, small, false) < max_width { small } else { 12 };
        let at = Point::new(0.0, lane.middle() + half);
        text(Layer::Text, Text::new(subtitle, at, size, ColorRole::Muted))
    });
    text(Layer::Text, Text { is_bold: is_wide, ..name }) + subtitle
}

/// Draws the name of a row, which is smaller than that of a lane.
pub fn row_name(frame: &Frame, row: Lane, name: &str, color: ColorRole) -> Drawing {
    text(Layer::Text, Text::new(name, Point::new(0.0, row.middle()), frame.row_font_size(), color))
}
