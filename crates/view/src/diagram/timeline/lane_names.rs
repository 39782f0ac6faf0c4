//! Draws the lane names in the gutter to the left of the time axis, where nothing can overlap them.

use crate::diagram::geometry::Point;
use locksim_model::StorageCheckKind;

use super::lanes::Lane;
use super::{DiagramBuilder, Layer};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::text::{
    capitalize, labels, receiver_name, service_name, storage_check_clause, storage_check_name,
    storage_check_short_name,
};

impl DiagramBuilder<'_> {
    pub fn draw_lane_names(&mut self) {
        if !self.run.has_per_server_faults() && self.run.failover().is_none() {
            self.draw_lane_name(
                self.lanes.servers(),
                "Lock service",
                &[service_name(self.run.setup().service.kind())],
            );
        }
        for client in &self.run.first_attempts {
            self.draw_lane_name(
                self.lanes.client(client.id),
                &format!("Client {}", client.id),
                &[],
            );
        }
        self.draw_storage_name();
    }

    pub fn draw_storage_name(&mut self) {
        let (lane, policy) = (self.lanes.storage, self.run.setup().check.kind());
        match self.options.protects {
            Some(resource) => {
                let (name, subtitle) = labels::resource_lane(resource, policy);
                self.draw_lane_name(lane, name, &[subtitle]);
            }
            None => {
                let name = capitalize(receiver_name(self.run.workload()));
                let check = if policy == StorageCheckKind::Conditional {
                    storage_check_name(policy)
                } else {
                    storage_check_clause(policy)
                };
                self.draw_lane_name(lane, &name, &[check, storage_check_short_name(policy)]);
            }
        }
    }

    /// Draws a lane's name, with the first subtitle that fits below it. In narrow layouts, a long
    /// name is shortened to its first word.
    pub fn draw_lane_name(&mut self, lane: Lane, name: &str, subtitles: &[&str]) {
        let is_wide = self.options.layout.is_wide();
        let (size, small) = if is_wide { (self.font_size, 13) } else { (12, 11) };
        let max_width = self.lanes.sizes.gutter;
        let first_word = name.split(' ').next().unwrap_or(name);
        let fits =
            |(text, size): &(&str, i32)| is_wide || text_width(text, *size, false) < max_width;
        let (name, size) = [(name, size), (first_word, size)]
            .into_iter()
            .find(fits)
            .unwrap_or((first_word, small));

        let subtitle = subtitles.iter().find(|it| !it.is_empty() && fits(&(it, small)));
        let subtitle = subtitle.filter(|_| lane.height >= 22.0);
        let half = subtitle.map_or(0.0, |_| f64::from(size) * 0.56);
        self.text(
            Layer::Text,
            Point::new(0.0, lane.middle() - half),
            name,
            size,
            is_wide,
            ColorRole::Foreground,
        );
        if let Some(subtitle) = subtitle {
            let small = if text_width(subtitle, small, false) < max_width { small } else { 12 };
            self.text(
                Layer::Text,
                Point::new(0.0, lane.middle() + half),
                subtitle,
                small,
                false,
                ColorRole::Muted,
            );
        }
    }
}
