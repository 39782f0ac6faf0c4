//! Draws the names of the lanes. They stand left of the time axis, so nothing crosses them.

use super::lanes::Lane;
use super::{DiagramBuilder, Layer, Layout};
use crate::diagram::metrics::text_width;
use crate::diagram::palette::ColorRole;
use crate::text::{
    capitalize, labels, policy_clause, policy_short_name, receiver_name, service_name,
};

impl DiagramBuilder<'_> {
    pub fn draw_lane_names(&mut self) {
        if !self.run.has_per_server_faults() {
            self.draw_lane_name(
                self.lanes.lock,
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
            Some(guards) => {
                let (name, meaning) = labels::resource_lane(guards, policy);
                self.draw_lane_name(lane, name, &[meaning]);
            }
            None => {
                let name = capitalize(receiver_name(self.run.workload()));
                self.draw_lane_name(
                    lane,
                    &name,
                    &[policy_clause(policy), policy_short_name(policy)],
                );
            }
        }
    }

    /// A name, and below it the first of its `meanings` that fits. A narrow picture has only the
    /// first word of a long name.
    pub fn draw_lane_name(&mut self, lane: Lane, name: &str, meanings: &[&str]) {
        let is_roomy = matches!(self.options.layout, Layout::Wide | Layout::Embedded);
        let (size, small) = if is_roomy { (self.font_size, 13) } else { (12, 11) };
        let room = self.lanes.sizes.gutter;
        let word = name.split(' ').next().unwrap_or(name);
        let fits = |(words, size): &(&str, i32)| is_roomy || text_width(words, *size, false) < room;
        let (name, size) =
            [(name, size), (word, size)].into_iter().find(fits).unwrap_or((word, small));

        let meaning = meanings.iter().find(|it| !it.is_empty() && fits(&(it, small)));
        let meaning = meaning.filter(|_| lane.height >= 22.0);
        let half = meaning.map_or(0.0, |_| f64::from(size) * 0.56);
        self.text(
            Layer::Text,
            (0.0, lane.middle() - half),
            name,
            size,
            is_roomy,
            ColorRole::Foreground,
        );
        if let Some(meaning) = meaning {
            self.text(
                Layer::Text,
                (0.0, lane.middle() + half),
                meaning,
                small,
                false,
                ColorRole::Muted,
            );
        }
    }
}
