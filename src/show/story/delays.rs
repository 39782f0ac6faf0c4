//! Captions for late and lost messages.

use super::captions::{CaptionWriter, great, usual};
use super::{Beat, BeatKind};
use crate::show::phrases::seconds;
use crate::show::run::{ClientAttempt, DelayedMessage};
use crate::show::words::{capital, message_name};
use crate::sim::{Route, Time, Topic};

impl CaptionWriter<'_> {
    /// A message of a client is held up or lost. `None`: it brings the lock, so the caption of that
    /// turn tells of it.
    pub fn delayed_message(&self, client: &ClientAttempt, at: Time) -> Option<Beat> {
        let mut turns = 0..self.run.turns.len();
        if turns.any(|turn| self.news_of(client, turn).is_some_and(|news| news.at == at)) {
            return None;
        }
        let id = client.id;
        let delayed = client.delays.iter().find(|delayed| delayed.at == at)?;
        if delayed.route == Route::ToStorage {
            let caption = format!("{id} sends its data. It never arrives.");
            return Some(great(BeatKind::Fault, at, caption));
        }
        let message = capital(&message_name(id, delayed.route, delayed.topic, self.run.setup()));
        let caption = match delayed.by {
            Some(by) => format!("{message} is held up for {}.", seconds(by)),
            None => format!("{message} is lost on its way."),
        };
        Some(usual(BeatKind::Fault, at, caption))
    }

    /// A client gets the lock, but does not hear of it, or only later.
    pub fn granted_unheard(&self, client: &ClientAttempt, turn: usize) -> Option<Beat> {
        let (id, news) = (client.id, self.news_of(client, turn)?);
        let what = match news.by {
            Some(by) => format!("held up for {}", seconds(by)),
            None => "lost".into(),
        };
        let caption = format!("{} gives {id} the lock, but the news is {what}.", self.service);
        Some(Beat { client: Some(id), ..great(BeatKind::Grant, news.at, caption) })
    }

    /// A client hears that it has the lock, which it should have known before.
    pub fn heard_late(&self, client: &ClientAttempt, at: Time) -> Option<Beat> {
        let id = client.id;
        self.news_of(client, client.turn?)?;
        let caption = match self.run.has_lock(id, at) {
            true => format!("Only now does {id} hear that it has the lock."),
            false => format!("{id} hears that it has the lock. That is over by now."),
        };
        Some(usual(BeatKind::Client, at, caption))
    }

    /// The message that tells a client of its turn, if it is held up or lost. `None` with several
    /// servers, because each sends its own.
    fn news_of<'a>(&self, client: &'a ClientAttempt, turn: usize) -> Option<&'a DelayedMessage> {
        let turn = self.run.turns.get(turn).filter(|turn| turn.client == client.id)?;
        let is_news = |delayed: &&DelayedMessage| {
            delayed.at == turn.span.from
                && matches!(delayed.route, Route::FromService(_))
                && matches!(delayed.topic, Topic::Grant | Topic::News)
        };
        client.delays.iter().find(is_news).filter(|_| self.run.servers().is_none())
    }
}
