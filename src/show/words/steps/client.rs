//! Sentences about a client.

use super::{StepWriter, in_all};
use crate::show::words::faults::message_name;
use crate::show::words::names::value;
use crate::show::words::names::{capital, exact, grouped, instant, list, server_name};
use crate::sim::{
    ClientId, Direction, Duration, Event, EventKind, GaveUp, LeaseClock, Node, Policy, Ppm,
    Renewing, ServerId, Skip, Time, Vigilance,
};

impl StepWriter<'_> {
    pub(super) fn tell_client(&self, index: usize, event: &Event, me: ClientId) -> Option<String> {
        let service = self.service();
        let known = self.known(me);
        Some(match event.kind {
            EventKind::Asked if known.refused => return None,
            EventKind::Asked => match self.setup.servers() {
                1 => format!("{me} asks {service} for the lock."),
                servers => format!("{me} asks all {servers} servers for the lock."),
            },
            EventKind::Refused { .. } => self.tell_refusal(index)?,
            EventKind::Acquired { .. } if !self.setup.profile().has_lease() => {
                let scope = if self.setup.check.policy() == Policy::Transaction {
                    "transaction"
                } else {
                    "connection"
                };
                format!("{me} hears that it has the lock, for as long as its {scope} lives.")
            }
            EventKind::PromiseOver if !self.setup.profile().has_lease() => return None,
            EventKind::Acquired { token, value, until } => {
                let with = match (token, value.filter(|_| self.setup.profile().has_values)) {
                    (Some(token), _) => format!(", with token {token}"),
                    (None, Some(value)) => format!(", under the random value {value}"),
                    (None, None) => String::new(),
                };
                let until = if until == Time::NEVER {
                    "the lock never expires".into()
                } else if until > event.at {
                    format!("it can count on it until {}", instant(until))
                } else {
                    "its lease is over already".into()
                };
                if !self.judge.holds(me) {
                    return Some(format!(
                        "{me} hears that it has the lock{with}, but the lock is gone already. By its own \
                         clock, {until}."
                    ));
                }
                format!("{me} hears that it has the lock{with}. By its own clock, {until}.")
            }
            EventKind::Extended { .. } if known.renewed => return None,
            EventKind::Extended { until } => self.tell_renewals(index, me, until),
            // The lease was over when the client heard that it has the lock, and that has been
            // told.
            EventKind::PromiseOver if !self.judge.may_rely(me) => return None,
            EventKind::PromiseOver if known.lapsed && self.renews_after(index, me) => return None,
            EventKind::PromiseOver => {
                let over = format!("{me}’s lease is over.");
                if known.dead
                    || known.in_doubt
                    || self.setup.clients[me].vigilance == Vigilance::Clock && !known.paused
                {
                    over
                } else if known.paused {
                    format!("{over} {me} is frozen and cannot notice.")
                } else {
                    format!("{over} {me} does not look at the clock.")
                }
            }
            EventKind::LearnedLoss { heeded: true, assumed: true } => {
                format!(
                    "{me}’s library has heard nothing for too long, and assumes that the lock is lost."
                )
            }
            EventKind::LearnedLoss { heeded: false, assumed: true } => format!(
                "{me}’s library has heard nothing for too long, and assumes that the lock is lost. {me} does \
                 not ask it."
            ),
            EventKind::LearnedLoss { heeded: true, .. }
                if self.setup.profile().is_timed_by_waiters() =>
            {
                format!("{me}’s library reports the lost lock only now, at its deadline.")
            }
            EventKind::LearnedLoss { heeded: true, .. } => {
                format!("{me} hears that it has lost the lock.")
            }
            EventKind::LearnedLoss { heeded: false, .. } => {
                format!("{me}’s library hears that the lock is lost. {me} does not ask it.")
            }
            // The first such step tells how often it happens in all.
            EventKind::InDoubt if known.regained && self.regains_after(index, me) => return None,
            EventKind::InDoubt => self.tell_doubt(index, me)?,
            EventKind::BackInTouch if known.regained => return None,
            EventKind::BackInTouch => format!("{me} is in touch with {service} again."),
            EventKind::Read { value: stored, .. } => {
                let left = match self.setup.check.policy() {
                    Policy::Fencing if self.setup.check.fences_reads() => {
                        ", leaves its token there,"
                    }
                    Policy::Value => ", leaves its lock value there,",
                    Policy::Any
                    | Policy::Fencing
                    | Policy::Conditional
                    | Policy::Idempotent
                    | Policy::Transaction => "",
                };
                format!("{me} reads {} from the storage{left} and begins its work.", value(stored))
            }
            EventKind::Paused { length } => {
                let length = self.until(index, |kind| kind == EventKind::Woke).unwrap_or(length);
                format!("{me} freezes for {}.", exact(length))
            }
            EventKind::Woke => format!("{me} wakes up and goes on."),
            EventKind::Crashed => format!("{me} crashes, and does not come back."),
            EventKind::Checked { good: true } if !self.judge.may_rely(me) => {
                format!(
                    "{me} looks at its lease just before it writes. By its own clock it is still good."
                )
            }
            EventKind::Checked { good: true } => {
                format!("{me} looks at its lease just before it writes. It is still good.")
            }
            EventKind::Checked { good: false } => return None,
            EventKind::WriteSent { token, .. } => {
                let with = token.map(|token| format!(", with token {token}")).unwrap_or_default();
                let blocks = match self.setup.clients[me].renewing == Renewing::UntilWrite {
                    true => " It blocks until the answer comes, so its renewals stop.",
                    false => "",
                };
                format!("{me} sends its write{with}.{blocks}")
            }
            EventKind::WriteAnswered { accepted: true }
                if !self.setup.workload.hold().is_zero() =>
            {
                format!("{me} hears that its data is saved.")
            }
            EventKind::WriteAnswered { accepted: true } => {
                format!("{me} hears that its data is saved, and gives the lock back.")
            }
            EventKind::WriteAnswered { accepted: false } => {
                format!("{me} hears that its write was refused, and stops.")
            }
            EventKind::GaveUp { why } => match why {
                GaveUp::LeaseOver | GaveUp::Obeyed if self.judge.may_rely(me) => {
                    format!("{me} takes its lock for lost, and stops without writing.")
                }
                GaveUp::LeaseOver => format!(
                    "{me} looks at its lease just before it writes. It is over, so {me} stops."
                ),
                GaveUp::Obeyed => {
                    format!("{me} notices that its lease is over, and stops without writing.")
                }
                GaveUp::Resigned if self.judge.holds(me) => {
                    format!("{me} stops leading, though the lock is still its own.")
                }
                GaveUp::Resigned => format!("{me} stops leading."),
                GaveUp::InDoubt => format!("{me} takes no chance, and stops without writing."),
                GaveUp::SessionEnded => {
                    format!("{me}’s library reports its session as lost. {me} stops waiting.")
                }
                GaveUp::Unanswered => {
                    format!(
                        "{me} gets no answer. It cannot tell whether its data is saved, and stops."
                    )
                }
            },
            EventKind::Delayed { route, topic, by } => {
                let message = capital(&message_name(me, route, topic, self.setup));
                match by {
                    Some(by) => format!("{message} is held up on its way for {}.", exact(by)),
                    None => format!("{message} is lost on its way."),
                }
            }
            EventKind::CutOff { server, length } => self.tell_cuts(index, me, server, length)?,
            EventKind::Reconnected { server } => {
                let others = if server.is_none() { self.other_cuts(index, me) } else { Vec::new() };
                let but = match others.as_slice() {
                    [] => String::new(),
                    others => format!(", but not {}", list(others)),
                };
                format!("{me} can reach {} again{but}.", self.end(server))
            }
            EventKind::ClockSet { to, by, rate } => self.tell_clock(me, to, by, rate),
            EventKind::StartedOver => format!("{me} begins again."),
            EventKind::KeepsAsking { until } => format!(
                "{me} goes on asking in vain. Its tries until {} are not counted.",
                instant(until)
            ),
            EventKind::Skipped { period, why } => {
                let why = match why {
                    Skip::Refused => "it does not get the lock",
                    Skip::Unanswered => "it gets no answer in time",
                    Skip::Busy => "it is still busy",
                };
                format!("{me} skips job {period}: {why}.")
            }
            EventKind::Lingers { until } if self.setup.profile().keeps_hold() => {
                format!("{me} sets its lock to end at {}, for its minimum hold.", instant(until))
            }
            EventKind::Lingers { until } => {
                format!("{me} puts off its release until {}, for its minimum hold.", instant(until))
            }
            EventKind::Hung => format!("{me}’s work hangs. Its library does not notice."),
            EventKind::Recovered => format!("{me}’s work goes on."),
            EventKind::Stopped { releases: true } => format!("{me} is shut down in good order."),
            EventKind::Stopped { releases: false } => {
                format!("{me} is shut down, and releases nothing.")
            }
            EventKind::Releasing
                if self.setup.workload.releases_early()
                    && matches!(
                        self.trace.events[..index].last()?.kind,
                        EventKind::WriteSent { .. }
                    ) =>
            {
                format!("{me} gives the lock back before its write is confirmed.")
            }
            EventKind::Releasing | EventKind::Finished | EventKind::Due { .. } => return None,
            EventKind::Queued { .. }
            | EventKind::Granted { .. }
            | EventKind::Ended { .. }
            | EventKind::WaiterGone { .. }
            | EventKind::NothingToRelease { .. }
            | EventKind::StaysLocked { .. }
            | EventKind::KeySet { .. }
            | EventKind::KeyGone { .. }
            | EventKind::Prolonged { .. }
            | EventKind::HeldBack { .. }
            | EventKind::Jumped { .. }
            | EventKind::Slewed { .. }
            | EventKind::LeaderLost
            | EventKind::LeaderElected
            | EventKind::Promoted { .. }
            | EventKind::LivesOn { .. }
            | EventKind::SteppedDown { .. }
            | EventKind::Remembered { .. }
            | EventKind::WriteWaits { .. }
            | EventKind::ServerDown { .. }
            | EventKind::ServerUp
            | EventKind::PeriodBegan { .. }
            | EventKind::OutageBegan
            | EventKind::OutageEnded
            | EventKind::WriteAccepted { .. }
            | EventKind::WriteRejected { .. } => return None,
        })
    }

    /// A client's clock is set, and whether it judges its lease by that clock.
    fn tell_clock(&self, me: ClientId, to: Direction, by: Duration, rate: Option<Ppm>) -> String {
        let (to, slowly) = match to {
            Direction::Ahead => ("ahead", "fast"),
            Direction::Back => ("back", "slowly"),
        };
        let what = format!("{me}’s clock is set {to} by {}", exact(by));
        match (rate, self.setup.profile().client_clock) {
            (Some(rate), _) => {
                let rate = grouped(rate.get().into());
                format!("{what}, little by little: it runs {rate} ppm too {slowly}.")
            }
            (None, LeaseClock::Wall) => format!("{what}. It judges its lease by that clock."),
            (None, LeaseClock::Monotonic) => {
                format!(
                    "{what}. Nothing happens, since it judges its lease by a clock that nobody can set."
                )
            }
        }
    }

    /// A client renews its lease, and how often it does so in all, told at the first time.
    fn tell_renewals(&self, index: usize, me: ClientId, until: Time) -> String {
        let (mut more, mut last, mut lapsed, mut gaps) = (0, until, false, false);
        let own = self.trace.events[index + 1..].iter().filter(|event| event.client() == Some(me));
        for event in own.take_while(|event| !event.kind.begins_attempt()) {
            match event.kind {
                EventKind::Extended { until } => {
                    more += 1;
                    last = until;
                    gaps |= lapsed;
                }
                EventKind::PromiseOver => lapsed = true,
                _ => {}
            }
        }
        let at = self.trace.events[index].at;
        if until <= at {
            let until = instant(until);
            return format!(
                "{me} reads an old answer: its lease was renewed until {until}. That is over by now."
            );
        }
        let (until, last) = (instant(until), instant(last));
        if !self.judge.holds(me) {
            return format!(
                "{me} hears that its lease is renewed until {until}. But its lock is gone."
            );
        }
        let gaps = if gaps { ", but not always in time" } else { "" };
        let again = match more {
            0 => String::new(),
            1 => format!(" {me} renews it once more, until {last}{gaps}."),
            _ => format!(" {me} renews it {more} times more, until {last}{gaps}."),
        };
        let lease = exact(self.setup.granted_lease());
        if self.setup.clients[me].renewing == Renewing::Never {
            // Its session was kept alive while it waited, and is so once more.
            return format!(
                "{me} renews its lease of {lease}, as it did while it waited. It now ends at {until}, by {me}’s clock."
            );
        }
        format!(
            "{me}’s lease of {lease} is renewed. It now ends at {until}, by {me}’s clock.{again}"
        )
    }

    fn renews_after(&self, index: usize, me: ClientId) -> bool {
        self.times(index, me, |kind| matches!(kind, EventKind::Extended { .. }), 1) > 0
    }

    fn regains_after(&self, index: usize, me: ClientId) -> bool {
        self.times(index, me, |kind| matches!(kind, EventKind::BackInTouch), 1) > 0
    }

    /// A client's library says that it has lost touch with the service, and how often it will
    /// again.
    fn tell_doubt(&self, index: usize, me: ClientId) -> Option<String> {
        let doubt = self.words().in_doubt.map(|in_doubt| in_doubt(me))?;
        let more = self.times(index, me, |kind| matches!(kind, EventKind::InDoubt), usize::MAX);
        Some(doubt + &in_all(more + 1))
    }

    /// What a client cannot reach.
    fn end(&self, server: Option<ServerId>) -> String {
        match server {
            Some(server) => server_name(server, self.setup),
            None if self.setup.servers() > 1 => "any lock server".into(),
            None => self.service().into(),
        }
    }

    /// Which servers a client still cannot reach when it can reach the others again.
    fn other_cuts(&self, index: usize, me: ClientId) -> Vec<String> {
        let mut cut: Vec<ServerId> = Vec::new();
        for event in self.trace.events[..index].iter().filter(|event| event.client() == Some(me)) {
            match event.kind {
                EventKind::CutOff { server: Some(server), .. } => cut.push(server),
                EventKind::Reconnected { server: Some(server) } => {
                    cut.retain(|&other| other != server)
                }
                _ => {}
            }
        }
        cut.into_iter().map(|server| self.end(Some(server))).collect()
    }

    fn tell_cuts(
        &self,
        index: usize,
        me: ClientId,
        server: Option<ServerId>,
        length: Option<Duration>,
    ) -> Option<String> {
        if let Some(length) = length {
            let healed = self.until(index, |kind| kind == EventKind::Reconnected { server });
            let length = healed.unwrap_or(length);
            let (end, length) = (self.end(server), exact(length));
            return Some(format!(
                "{me} cannot reach {end} for {length}, but it can reach the storage."
            ));
        }
        let same = |event: &Event| match event.kind {
            EventKind::CutOff { server, length: None } if event.actor == Node::Client(me) => {
                Some(server)
            }
            _ => None,
        };
        if index > 0 && same(&self.trace.events[index - 1]).is_some() {
            return None;
        }
        let servers = self.trace.events[index..].iter().map_while(same);
        let names: Vec<String> = servers.map(|server| self.end(server)).collect();
        debug_assert_eq!(names.first(), Some(&self.end(server)));
        let rest = if self.trace.events[index].at == Time::ZERO { "whole" } else { "rest of the" };
        Some(format!("{me} cannot reach {}, for the {rest} run.", list(&names)))
    }
}
