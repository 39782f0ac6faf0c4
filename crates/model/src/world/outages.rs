//! Tracks overlapping outages of the lock service.

use crate::fault::OutageMode;

/// The number of active outages in each mode.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct ActiveOutages([u8; OutageMode::ALL.len()]);

impl ActiveOutages {
    /// Starts an outage. Returns whether it is the only active one in its mode.
    pub fn begin(&mut self, mode: OutageMode) -> bool {
        self.0[mode as usize] += 1;
        self.0[mode as usize] == 1
    }

    pub fn end(&mut self, mode: OutageMode) {
        self.0[mode as usize] -= 1;
    }

    /// Returns the mode that applies to requests. A refused request cannot be dropped, and a dropped one
    /// cannot hang.
    pub fn mode(self) -> Option<OutageMode> {
        let modes = [OutageMode::LoseState, OutageMode::Refuse, OutageMode::Drop, OutageMode::Hang];
        modes.into_iter().find(|mode| self.0[*mode as usize] > 0)
    }
}
