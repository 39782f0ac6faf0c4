//! The copies that travel between storage and the clients during playback.
//!
//! A flight lands when the playhead reaches its event, and so when the cards change. It takes its
//! time from what playback shows anyway, and never lengthens the story.

use std::ops::Range;

use locksim_analysis::Run;
use locksim_analysis::run::StorageRead;
use locksim_analysis::snapshot::Snapshot;
use locksim_model::causes::SentWrite;
use locksim_model::{ClientId, Time};

use super::Sheet;
use crate::diagram::{FLIGHT_MS, ease};

/// The shortest flight that is more than a flicker, in milliseconds.
const MIN_FLIGHT_MS: f64 = 100.0;

/// The place and size of a traveling copy, each from 0 to 1,000.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Pose {
    /// How far it has come horizontally, from the client's copy to the file.
    pub across: i32,
    /// How far it has come vertically.
    pub down: i32,
    /// Its scale.
    pub size: i32,
}

impl Pose {
    const CLIENT: Pose = Pose { across: 0, down: 0, size: 1_000 };
    /// The label on the connection, which stands for a delayed or dropped write.
    const NETWORK: Pose = Pose { across: 0, down: 400, size: 200 };
    /// Where a rejected write bounces.
    const BARRIER: Pose = Pose { across: 550, down: 550, size: 1_000 };
    const FILE: Pose = Pose { across: 1_000, down: 1_000, size: 1_000 };

    fn toward(self, end: Pose, progress: f64) -> Pose {
        let mix = |from: i32, to: i32| from + (f64::from(to - from) * progress) as i32;
        Pose {
            across: mix(self.across, end.across),
            down: mix(self.down, end.down),
            size: mix(self.size, end.size),
        }
    }
}

/// A copy on its way.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FlyingCopy {
    /// The reader or writer.
    pub client: ClientId,
    /// The content.
    pub sheet: Sheet,
    /// Where it is.
    pub pose: Pose,
}

#[derive(Clone, PartialEq, Debug)]
struct Flight {
    playback_ms: Range<f64>,
    start: FlyingCopy,
    end: Pose,
}

/// All flights of a run's playback.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Flights(Vec<Flight>);

impl Flights {
    /// Times the reads and writes of a run that [has cards](super::has_cards). `reach` returns the
    /// playback time of an instant in milliseconds, or infinity if playback stops before it.
    pub fn new(run: &Run, reach: &dyn Fn(Time) -> f64) -> Flights {
        let mut flights = Flights::default();
        if run.workload().repeats() {
            // Playback passes over routine writes, and a run can have thousands of them.
            let first = run.accepted_writes.first().map(|accepted| accepted.sent);
            let violating = run.first_violating_write().map(|accepted| accepted.sent);
            let rejected = run.rejected_writes.first().map(|rejected| rejected.sent);
            let slow = run.trace.causes.writes.iter().copied().find(SentWrite::is_slow);
            let notable = [first, violating, rejected, slow];
            for write in
                run.trace.causes.writes.iter().filter(|write| notable.contains(&Some(**write)))
            {
                flights.add_write(run, write, reach);
            }
        } else {
            for read in &run.reads {
                flights.add_read(run, read, reach);
            }
            for write in &run.trace.causes.writes {
                flights.add_write(run, write, reach);
            }
        }
        flights
            .0
            .retain(|flight| flight.playback_ms.end - flight.playback_ms.start >= MIN_FLIGHT_MS);
        flights
    }

    fn add_read(&mut self, run: &Run, read: &StorageRead, reach: &dyn Fn(Time) -> f64) {
        let acquired_at = run.attempt_at(read.client, read.received_at).acquired_at;
        // A copy cannot leave before the file has its lines.
        let written = run.accepted_writes.iter().rfind(|write| write.at <= read.served_at);
        let earliest = reach(acquired_at.max(written.map(|write| write.at)).unwrap_or_default());
        let landing = reach(read.received_at);
        let sheet = Sheet::read(read.client, &read.authors);
        let start = FlyingCopy { client: read.client, sheet, pose: Pose::FILE };
        let playback_ms = earliest.max(landing - FLIGHT_MS)..landing;
        self.0.push(Flight { playback_ms, start, end: Pose::CLIENT });
    }

    fn add_write(&mut self, run: &Run, write: &SentWrite, reach: &dyn Fn(Time) -> f64) {
        let client = run.attempt_of(write.event).id;
        let sent_at = run.trace.events[write.event].at;
        let state = &Snapshot::of(run, sent_at).clients[client.index()];
        let Some(sheet) = Sheet::held_by(state, run.workload()) else { return };

        let mut fly = |playback_ms, pose, end| {
            let start = FlyingCopy { client, sheet: sheet.clone(), pose };
            self.0.push(Flight { playback_ms, start, end });
        };
        let departure = reach(sent_at);
        let Some(arrival) = write.arrival else {
            return fly(departure..departure + FLIGHT_MS, Pose::CLIENT, Pose::NETWORK);
        };

        let landing = reach(run.trace.events[arrival].at);
        let is_rejected = run.rejected_writes.iter().any(|rejected| rejected.event == arrival);
        let target = if is_rejected { Pose::BARRIER } else { Pose::FILE };
        if write.is_slow() && landing - departure > 2.0 * FLIGHT_MS {
            fly(departure..departure + FLIGHT_MS, Pose::CLIENT, Pose::NETWORK);
            fly(landing - FLIGHT_MS..landing, Pose::NETWORK, target);
        } else {
            fly(departure..landing, Pose::CLIENT, target);
        }
        if is_rejected {
            fly(landing..landing + FLIGHT_MS, target, Pose::CLIENT);
        }
    }

    /// Returns the copies that are on their way after `elapsed_ms` of playback.
    pub fn at(&self, elapsed_ms: f64) -> Vec<FlyingCopy> {
        let current = self.0.iter().filter(|flight| flight.playback_ms.contains(&elapsed_ms));
        let advance = |Flight { playback_ms, start, end }: &Flight| {
            let progress = (elapsed_ms - playback_ms.start) / (playback_ms.end - playback_ms.start);
            // A bounce is fastest at the barrier.
            let progress = match (start.pose, *end) {
                (_, Pose::BARRIER) => progress * progress,
                (Pose::BARRIER, _) => progress * (2.0 - progress),
                _ => ease(progress),
            };
            FlyingCopy { pose: start.pose.toward(*end, progress), ..start.clone() }
        };
        current.map(advance).collect()
    }
}
