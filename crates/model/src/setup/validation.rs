//! The combinations of fields that the model cannot simulate.

use std::error::Error;
use std::fmt;

use super::Setup;
use crate::fault::Fault;
use crate::node::ServerId;
use crate::protocol::{ClientRules, Protocol};
use crate::service::{Redlock, Service, ServiceKind};
use crate::time::Duration;

/// The reason that a [`Setup`] cannot be simulated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum SetupError {
    /// The fault's kind does not take its target or extent, the service cannot have this fault, or
    /// it names a client or server that is not in the run.
    UnsupportedFault(Fault),
    /// [`Setup::client_rules`] are for a protocol that this service does not use.
    WrongProtocol(ServiceKind),
    /// The number of servers is not between 1 and [`ServerId::MAX`].
    ServerCount(u8),
    /// This service requires a finite lease.
    InfiniteLease(ServiceKind),
    /// The duration with this field name is zero.
    ZeroDuration(&'static str),
}

impl fmt::Display for SetupError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SetupError::UnsupportedFault(fault) => write!(
                out,
                "`faults` contains {fault:?}, which cannot occur in this setup; \
                 `Setup::targets` and `FaultKind::rules` list what can"
            ),
            SetupError::WrongProtocol(service) => {
                write!(
                    out,
                    "`client_rules` must be `Standard` or match the protocol of {service:?}"
                )
            }
            SetupError::ServerCount(count) => {
                write!(out, "`nodes` is {count}, but must be between 1 and {}", ServerId::MAX)
            }
            SetupError::InfiniteLease(service) => {
                write!(out, "`lease` is infinite, but must be finite for {service:?}")
            }
            SetupError::ZeroDuration(field) => write!(out, "`{field}` is 0, but must be positive"),
        }
    }
}

impl Error for SetupError {}

impl Setup {
    /// Checks that the setup can be simulated.
    ///
    /// # Errors
    ///
    /// Returns the first problem that it finds.
    pub fn validate(&self) -> Result<(), SetupError> {
        let profile = self.profile();
        let service = self.service.kind();
        let lease = self.service.requested_lease();

        if let Service::Redlock(Redlock { nodes, .. }) = self.service
            && !(1..=ServerId::MAX).contains(&nodes)
        {
            return Err(SetupError::ServerCount(nodes));
        }
        if lease == Some(Duration::FOREVER) && !profile.can_omit_expiry {
            return Err(SetupError::InfiniteLease(service));
        }

        let durations =
            [("lease", lease), ("interval", self.interval), ("every", self.workload.period())];
        if let Some((field, _)) = durations.iter().find(|(_, value)| *value == Some(Duration::ZERO))
        {
            return Err(SetupError::ZeroDuration(field));
        }

        match (self.client_rules, profile.protocol) {
            (ClientRules::Standard, _)
            | (ClientRules::Sessions(_), Protocol::Sessions(_))
            | (ClientRules::Keys(_), Protocol::Keys(_))
            | (ClientRules::Record(_), Protocol::Record(_)) => {}
            (ClientRules::Sessions(_) | ClientRules::Keys(_) | ClientRules::Record(_), _) => {
                return Err(SetupError::WrongProtocol(service));
            }
        }

        if let Some(fault) = self.faults.iter().find(|fault| !self.supports_fault(fault)) {
            return Err(SetupError::UnsupportedFault(*fault));
        }
        Ok(())
    }
}
