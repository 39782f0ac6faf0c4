//! The outages that the lock service is in.

use crate::fault::OutageMode;

/// How many outages of each form are going on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct ActiveOutages([u8; OutageMode::ALL.len()]);

impl ActiveOutages {
    /// Returns whether it is the only one of its form.
    pub fn begin(&mut self, form: OutageMode) -> bool {
        self.0[form as usize] += 1;
        self.0[form as usize] == 1
    }

    pub fn end(&mut self, form: OutageMode) {
        self.0[form as usize] -= 1;
    }

    /// The form that a request meets. One that is refused cannot hang.
    pub fn mode(self) -> Option<OutageMode> {
        OutageMode::ALL.iter().copied().rfind(|form| self.0[*form as usize] > 0)
    }
}
