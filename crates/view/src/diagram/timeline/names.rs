//! Draws the names of the lanes. They stand left of the time axis, so nothing crosses them.

use super::lanes::Lane;
use super::{Drawing, Form, Layer};
use crate::diagram::metrics::width;
use crate::diagram::palette::Ink;
use crate::text::{capital, check, check_word, labels, receiver_name, service_name};

impl Drawing<'_> {
    pub fn draw_names(&mut self) {
        if !self.run.is_about_servers() {
            self.name(
                self.lanes.lock,
                "Lock service",
                &[service_name(self.run.setup().service.kind())],
            );
        }
        for client in &self.run.clients {
            self.name(self.lanes.client(client.id), &format!("Client {}", client.id), &[]);
        }
        self.name_storage();
    }

    pub fn name_storage(&mut self) {
        let (lane, policy) = (self.lanes.storage, self.run.setup().check.policy());
        match self.view.guards {
            Some(guards) => {
                let (name, meaning) = labels::lane_of(guards, policy);
                self.name(lane, name, &[meaning]);
            }
            None => {
                let name = capital(receiver_name(self.run.workload()));
                self.name(lane, &name, &[check(policy), check_word(policy)]);
            }
        }
    }

    /// A name, and below it the first of its `meanings` that fits. A narrow picture has only the
    /// first word of a long name.
    pub fn name(&mut self, lane: Lane, name: &str, meanings: &[&str]) {
        let is_roomy = matches!(self.view.form, Form::Wide | Form::Low);
        let (size, small) = if is_roomy { (self.font, 13) } else { (12, 11) };
        let room = self.lanes.sizes.gutter;
        let word = name.split(' ').next().unwrap_or(name);
        let fits = |(words, size): &(&str, i32)| is_roomy || width(words, *size, false) < room;
        let (name, size) =
            [(name, size), (word, size)].into_iter().find(fits).unwrap_or((word, small));

        let meaning = meanings.iter().find(|it| !it.is_empty() && fits(&(it, small)));
        let meaning = meaning.filter(|_| lane.height >= 22.0);
        let half = meaning.map_or(0.0, |_| f64::from(size) * 0.56);
        self.text(Layer::Text, (0.0, lane.middle() - half), name, size, is_roomy, Ink::Ink);
        if let Some(meaning) = meaning {
            self.text(Layer::Text, (0.0, lane.middle() + half), meaning, small, false, Ink::Mute);
        }
    }
}
