//! Draws the names of the lanes.

use super::lanes::Lane;
use super::{Drawing, Form, Layer};
use crate::picture::collision::{Near, Weight, Wish};
use crate::picture::metrics::width;
use crate::picture::palette::Ink;
use crate::picture::shape::Look;
use crate::text::{capital, check, labels, receiver_name, service_name};

/// The size of names that stand above their lanes, and of what is said below the others.
const SMALL: i32 = 13;

impl Drawing<'_> {
    pub fn draw_names(&mut self) {
        let params = &self.run.params;
        let service = service_name(params.service);
        if let Some(lane) = self.lanes.lock {
            let meaning = match self.run.servers() {
                Some(servers) if self.lanes.sizes.has_names_above() => {
                    format!("{service}, {servers} servers")
                }
                _ => service.into(),
            };
            if !self.run.is_about_servers() || self.lanes.sizes.has_names_above() {
                let name = if self.view.form == Form::Thin { "Lock" } else { "Lock service" };
                self.name(lane, name, &meaning, 10.0);
            }
        }
        for client in &self.run.clients {
            // A pin below the lock needs the room above the first client.
            let is_short = self.lanes.sizes.has_names_above()
                && !self.run.service_faults.is_empty()
                && client.id.index() == 0;
            let name =
                if is_short { client.id.to_string() } else { format!("Client {}", client.id) };
            self.name(self.lanes.client(client.id), &name, "", 10.0);
        }
        self.name_storage();
    }

    pub fn name_storage(&mut self) {
        if let Some(guards) = self.view.guards {
            let (name, meaning) = labels::lane_of(guards, self.run.setup().check.policy());
            return self.name(self.lanes.storage, name, meaning, 19.0);
        }
        let check = check(self.run.setup().check.policy());
        self.name(
            self.lanes.storage,
            &capital(receiver_name(self.run.params.workload)),
            check,
            19.0,
        );
    }

    fn name(&mut self, lane: Lane, name: &str, meaning: &str, above: f64) {
        if self.lanes.sizes.has_names_above() {
            return self.name_above(lane.top - above, name, meaning);
        }
        let size = if self.view.form == Form::Thin { SMALL } else { self.font };
        if meaning.is_empty() || self.view.form == Form::Thin {
            return self.text(Layer::Text, (0.0, lane.middle()), name, size, true, Ink::Ink);
        }
        self.text(Layer::Text, (0.0, lane.middle() - 8.0), name, size, true, Ink::Ink);
        self.text(Layer::Text, (0.0, lane.middle() + 9.0), meaning, SMALL, false, Ink::Mute);
    }

    fn name_above(&mut self, y: f64, name: &str, meaning: &str) {
        // The arrow of the first read passes left of the names.
        let is_crossed = y > self.lanes.clients[0].top;
        let arrow = self.run.reads.first().map(|read| self.x(read.heard).max(self.left + 4.0));
        let left = arrow.filter(|&x| is_crossed && x < 40.0).map_or(self.left, |x| x + 8.0);
        let length = width(name, SMALL, true);
        self.space.take((left, y - 8.0, left + length, y + 7.0), Weight::Solid);
        let ground = (left - 1.0, y - 7.0);
        self.rect(Layer::Text, ground, (length, 13.0), Look::fill(Ink::Paper));
        self.text(Layer::Text, (left, y), name, SMALL, true, Ink::Ink);
        if meaning.is_empty() {
            return;
        }
        let wish = Wish {
            near: Near::Start(left + length + 1.0),
            far: 2.0,
            from: left,
            to: self.right,
            y,
            size: SMALL,
            is_bold: false,
            lead: 0.0,
            margin: 0.0,
            keeps_off: &[Weight::Line, Weight::Tear, Weight::Solid],
        };
        if let Some(placed) = self.space.place(&[meaning.into()], &wish) {
            let ground = (placed.x - 1.0, y - 7.0);
            self.rect(Layer::Text, ground, (placed.width, 13.0), Look::fill(Ink::Paper));
            self.text(Layer::Text, (placed.x, y), &placed.words, SMALL, false, Ink::Mute);
        }
    }
}
