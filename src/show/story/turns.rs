//! Captions for the beginning and the end of a turn with the lock.

use super::captions::{CaptionWriter, INSTANT, great, usual};
use super::{Beat, BeatKind, Message, Weight};
use crate::show::phrases::{number, seconds};
use crate::show::run::Turn;
use crate::sim::{ClientId, Ended, Protocol, Time, WorkloadKind};

impl CaptionWriter<'_> {
    pub fn granted(&self, event: usize, id: ClientId, at: Time) -> Option<Beat> {
        let run = self.run;
        let place = run.turns.iter().position(|turn| turn.event == event)?;
        let turn = &run.turns[place];
        let client = run.holder(place);
        if let Some(beat) = self.granted_unheard(client, place) {
            return Some(beat);
        }
        if run.is_retaken(turn) {
            return Some(great(
                BeatKind::Client,
                at,
                format!("{id}’s library takes the lock again, and tells {id} nothing."),
            ));
        }
        let got = client.got.filter(|_| client.turn == Some(place))?;
        let before = place.checked_sub(1).map(|before| &run.turns[before]);
        let carries = run.checked_token(turn).map(|token| token.to_string()).unwrap_or_default();
        let latency = run.setup().latency;
        let caption = match (client.period, run.workload()) {
            (Some(period), _)
                if run.tries().any(|it| {
                    it.period == Some(period) && it.got.is_some_and(|other| other < got)
                }) =>
            {
                format!("{id} finds the lock free, and begins job {period} too.")
            }
            (Some(period), _) => format!("{id} gets the lock, and begins job {period}."),
            (None, WorkloadKind::Leader) => format!("{id} gets the lock, and leads."),
            (None, WorkloadKind::Update | WorkloadKind::Cron) => self.grant(turn, before),
        };
        let beat = usual(BeatKind::Grant, at, caption);
        Some(Beat {
            client: Some(id),
            to: got.min(at + latency * 3 + INSTANT).max(at),
            message: Some(Message { client: id, is_grant: true, carries }),
            weight: if before.is_none() { Weight::Great } else { Weight::Usual },
            ..beat
        })
    }

    /// That a client gets the lock, and why it does.
    fn grant(&self, turn: &Turn, before: Option<&Turn>) -> String {
        let run = self.run;
        let id = turn.client;
        let with_number = match run.checked_token(turn) {
            Some(token) if before.is_some_and(|before| before.token >= turn.token) => {
                format!(", and a used token: {token}")
            }
            Some(token) => format!(", and a higher token: {token}"),
            None => String::new(),
        };
        let part = run.servers().filter(|&servers| turn.servers < servers);
        let part =
            part.map(|servers| format!("{} of {} servers", number(turn.servers), number(servers)));
        let lease = seconds(run.setup().granted_lease());
        let Some(before) = before else {
            return match (part, run.checked_token(turn)) {
                (Some(part), _) => format!("{id} gets the lock from {part}. That is enough."),
                (None, None) if !run.setup().profile().has_lease() => {
                    format!("{id} gets the lock. It lasts as long as the connection.")
                }
                (None, _) if run.params.lease.finite().is_none() => {
                    format!("{id} gets the lock. It never expires.")
                }
                (None, None) => format!("{id} gets the lock. Its lease lasts {lease}."),
                (None, Some(token)) => {
                    format!("{id} gets the lock on a lease of {lease}, and token {token}.")
                }
            };
        };
        let last =
            run.tries().find(|client| client.turn.is_some_and(|own| run.turns[own] == *before));
        let is_own = last.is_some();
        let last = last.unwrap_or(run.client(before.client));
        let believes = last.goes_on_without_lock() && last.done > turn.span.from;
        let was_held_back = run
            .held_back
            .iter()
            .any(|span| turn.span.from >= span.to && turn.span.from.since(span.to) < INSTANT * 100);
        let ran_out = before.why == Some(Ended::Expired)
            && before.lease_over <= before.span.to
            && run.service_fault_at(before.span.to).is_none();
        match before.why {
            _ if before.client == id => format!("{id} gets the lock again{with_number}."),
            // A client that did not know of its lock has given it back, and may ask again.
            Some(Ended::Released) if !is_own => {
                format!("Now {id} gets the lock{with_number}.")
            }
            Some(Ended::Released) => {
                format!("{} is done. Now {id} gets the lock{with_number}.", before.client)
            }
            _ if was_held_back => format!("Only now does {id} get the lock{with_number}."),
            _ => match part {
                Some(part) if believes => format!("{id} gets {part}. So it has the lock too."),
                Some(part) => format!("{id} gets the lock from {part}."),
                None if believes && !ran_out => format!("So {id} gets the lock too{with_number}."),
                None => format!("So {id} gets the lock{with_number}."),
            },
        }
    }

    /// A lease is over before the service hands the lock on.
    pub fn ended(&self, id: ClientId, at: Time) -> Option<Beat> {
        let (run, service) = (self.run, self.service);
        let is_over = |turn: &Turn| turn.client == id && turn.span.to == at;
        let place = run.turns.iter().position(is_over)?;
        let client = run.tries().find(|client| client.turn == Some(place))?;
        let turn = &run.turns[place];
        match turn.why? {
            Ended::Deleted { by } => {
                let caption = format!("{by} gives the lock back. But it is {id}’s by now.");
                return Some(great(BeatKind::Client, at, caption));
            }
            Ended::Disconnected => {
                return Some(great(
                    BeatKind::End,
                    at,
                    format!("{service} sees that {id}’s connection is gone."),
                ));
            }
            Ended::Shared => {
                return Some(great(
                    BeatKind::Fault,
                    at,
                    format!("The pool hands out the connection that has {id}’s lock."),
                ));
            }
            Ended::Expired
                if run.setup().profile().goes_by_client_clocks() && !run.is_lease_over(id, at) =>
            {
                return Some(great(
                    BeatKind::End,
                    at,
                    format!("The clocks differ, so {id}’s lease looks over."),
                ));
            }
            Ended::Revoked if matches!(run.setup().profile().protocol, Protocol::Sessions(rules) if rules.holder_watches) =>
            {
                return Some(great(
                    BeatKind::Fault,
                    at,
                    format!("Somebody takes the lock from {id}."),
                ));
            }
            Ended::Revoked => {
                return Some(great(
                    BeatKind::Fault,
                    at,
                    format!("Somebody takes the lock from {id}. {id} is not told."),
                ));
            }
            Ended::Released if run.repeats() => {
                return Some(usual(BeatKind::Client, at, format!("{id} releases the lock.")));
            }
            Ended::Released
                if client.sent.is_some()
                    && client.sent == client.released
                    && client.answered.is_none() =>
            {
                return Some(great(
                    BeatKind::Client,
                    at,
                    format!("{id} releases the lock before its write is confirmed."),
                ));
            }
            Ended::Released | Ended::Forgotten => return None,
            Ended::Expired if run.service_fault_at(at).is_some() => return None,
            Ended::Expired => {}
        }
        let gave_up = client.gave_up.is_some_and(|(gave_up, _)| gave_up <= at);
        let over = if gave_up { at } else { turn.lease_over };
        let over = over.min(at - INSTANT);
        let is_on_its_way = client.sent.is_some_and(|sent| sent < over)
            && client.answered.is_none_or(|answered| answered > at + INSTANT * 100);
        let caption = if client.crashed.is_some_and(|crashed| crashed < at) {
            "The lease runs out.".into()
        } else if gave_up && run.setup().profile().is_timed_by_waiters() {
            "The waiter has seen no renewal for a whole lease.".into()
        } else if gave_up {
            format!("{service} ends the lease.")
        } else if client.done <= over {
            "The lease runs out.".into()
        } else if client.is_frozen(over) {
            format!("The lease is over, but {id} is still frozen.")
        } else if is_on_its_way {
            format!("The lease is over. {id}’s write is still on its way.")
        } else {
            format!("The lease is over. {id} does not notice.")
        };
        Some(Beat { least: 1_300.0, ..usual(BeatKind::End, over, caption) })
    }
}
