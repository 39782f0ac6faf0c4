//! The outages that the lock service is in.

use crate::fault::OutageForm;

/// How many outages of each form are going on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Outages([u8; OutageForm::ALL.len()]);

impl Outages {
    /// Returns whether it is the only one of its form.
    pub fn begin(&mut self, form: OutageForm) -> bool {
        self.0[form as usize] += 1;
        self.0[form as usize] == 1
    }

    pub fn end(&mut self, form: OutageForm) {
        self.0[form as usize] -= 1;
    }

    /// The form that a request meets. One that is refused cannot hang.
    pub fn form(self) -> Option<OutageForm> {
        OutageForm::ALL.iter().copied().rfind(|form| self.0[*form as usize] > 0)
    }
}
