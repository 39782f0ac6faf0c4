//! Captions for reads and writes that reach the storage.

use super::captions::{CaptionWriter, INSTANT, great, usual};
use super::{Beat, BeatKind, Message, Weight};
use crate::show::phrases::{carried, lines, owners};
use crate::show::run::{Refused, Saved};
use crate::sim::{ClientId, Refusal, Time, Token, Write};

impl CaptionWriter<'_> {
    /// A read has a caption if it decides the run: by what it misses, or by the token that it shows.
    pub fn read(&self, id: ClientId, at: Time) -> Option<Beat> {
        let run = self.run;
        let read = run.reads.iter().find(|read| (read.client, read.heard) == (id, at))?;
        let refuses =
            |&highest: &Token| run.refused.iter().any(|it| it.why == Refusal::Token { highest });
        let caption = match read.token.filter(refuses) {
            Some(token) => format!("{id} reads the file, and shows its token, {token}."),
            None if !run.is_stale(read) => return None,
            None if run.saved.iter().any(|saved| read.served < saved.at && saved.at <= at) => {
                format!("{id} gets its copy of the file, which was read before that save.")
            }
            None if read.parts.is_empty() => format!("{id} reads the file. It is empty."),
            None => format!("{id} reads the file. It has {}.", lines(&read.parts)),
        };
        Some(great(BeatKind::Client, at, caption))
    }

    /// The storage takes a write.
    pub fn saved(&self, saved: &Saved) -> Beat {
        let id = saved.write.client;
        let is_slow = self.run.is_slow(&saved.write, saved.at);
        // If the data of several clients is lost, the caption names the one that saved last.
        let before = self.run.saved.iter().rfind(|other| other.at < saved.at);
        let before = before.map(|before| before.write.client);
        let hit =
            before.filter(|before| saved.lost.contains(before)).or(saved.lost.last().copied());
        let hit = hit.map(|hit| owners(&[hit]));
        let caption = match &hit {
            Some(data) if is_slow => format!("Now {id}’s data arrives, and lands on {data}."),
            Some(data) => format!("{id} saves its old copy. {data} line is not in it."),
            None if saved.late
                && self.run.client_at(id, saved.write.sent).released == Some(saved.write.sent) =>
            {
                format!("{id}’s data arrives, after its release.")
            }
            None if saved.late && !self.run.setup().profile().has_lease() => {
                format!("{id}’s data arrives without the lock.")
            }
            None if saved.late => format!("{id} saves its data, after its lease."),
            None if is_slow => format!("{id}’s data arrives."),
            None if saved.parts.len() > 1 => {
                format!("{id} has read what was saved, and adds its line.")
            }
            None => format!("{id} saves its data."),
        };
        let kind = if hit.is_some() { BeatKind::Loss } else { BeatKind::Write };
        let beat = self.arrives(usual(kind, saved.at, caption), &saved.write, is_slow);
        Beat {
            before: hit.is_some().then(|| format!("{id} sends its data.")),
            is_key: hit.is_some(),
            weight: if hit.is_some() || saved.late { Weight::Great } else { Weight::Usual },
            ..beat
        }
    }

    /// The storage refuses a write.
    pub fn refused(&self, refused: &Refused) -> Beat {
        let (run, id) = (self.run, refused.write.client);
        let last =
            run.saved.iter().rfind(|saved| saved.at < refused.at).map(|saved| saved.write.client);
        let newer = last.map_or_else(|| "the new".into(), |last| format!("{last}’s"));
        let caption = match refused.why {
            Refusal::Duplicate => {
                format!("The receiver has seen this key before, and drops {id}’s e-mail.")
            }
            _ if refused.write.period.is_some() => {
                format!("{id}’s token is too old. The receiver drops its e-mail.")
            }
            Refusal::Transaction => format!("{id}’s lock is gone, so its write cannot commit."),
            _ if !refused.late => match last {
                Some(last) if run.has_lock(id, refused.at) => format!(
                    "{id} has the lock. But {last}’s data came first, so the storage refuses."
                ),
                Some(last) if !run.setup().profile().has_lease() => {
                    format!("{last}’s data came first, so the storage refuses {id}’s.")
                }
                Some(last) => format!(
                    "{id}’s lease is not over. But {last}’s data came first, so the storage refuses."
                ),
                None => format!("{id} has the lock, but the storage refuses its data."),
            },
            Refusal::Token { highest } => match refused.write.token {
                Some(token) => {
                    format!(
                        "{id} brings token {token}. The storage has seen {highest}, and refuses."
                    )
                }
                None => format!("{id} brings no token. The storage refuses."),
            },
            Refusal::Version { .. } => {
                format!("{id} has not read {newer} data. The storage refuses.")
            }
            Refusal::Value { .. } => "The storage finds another lock value, and refuses.".into(),
            Refusal::Sequencer => {
                format!("{} says that {id}’s lock is over. The storage refuses.", self.service)
            }
        };
        let is_slow = run.is_slow(&refused.write, refused.at);
        let beat = great(BeatKind::Refusal, refused.at, caption);
        let beat = self.arrives(beat, &refused.write, is_slow);
        Beat { before: Some(format!("{id} sends its data.")), is_key: true, ..beat }
    }

    /// Time stands still while a write flies. One that is slow is seen on its way anyhow.
    pub fn arrives(&self, beat: Beat, write: &Write, is_slow: bool) -> Beat {
        let carries = carried(write, self.run.setup());
        let message = Message { client: write.client, is_grant: false, carries };
        Beat {
            client: Some(write.client),
            from: if is_slow { beat.at - INSTANT } else { write.sent },
            message: (!is_slow).then_some(message),
            ..beat
        }
    }
}
