//! What the limits of Chubby rely on, and what the model leaves out.

use crate::library::caveat::{Condition, Omission, SPARED_RELEASE, STOPS_WHEN_TOLD, omission};

pub const CONDITIONS: &[Condition] = &[STOPS_WHEN_TOLD, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[omission(
    "https://research.google/",
    "pubs/the-chubby-lock-service-for-loosely-coupled-distributed-systems/",
    "Chubby’s source is not public. The model follows its paper, so we do not know what else \
        it leaves out.",
)];
