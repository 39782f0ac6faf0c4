//! What a search looks for, and which faults it may add.

use crate::fault::FaultKind;
use crate::fault::table::SearchTier;
use crate::property::Property;
use crate::setup::Setup;

/// A set of fault kinds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FaultKinds(u32);

impl FaultKinds {
    /// Every kind of fault.
    pub const ALL: FaultKinds = FaultKinds(u32::MAX >> (u32::BITS as usize - FaultKind::ALL.len()));

    /// The empty set.
    pub const NONE: FaultKinds = FaultKinds(0);

    /// Returns the set of the listed kinds.
    pub const fn of(kinds: &[FaultKind]) -> FaultKinds {
        match kinds {
            [] => FaultKinds::NONE,
            [first, others @ ..] => FaultKinds(1 << *first as u8 | FaultKinds::of(others).0),
        }
    }

    /// Returns the kinds that a search for `property` tries by default.
    pub fn default_for(property: Property) -> FaultKinds {
        let rarest = if property.is_liveness() { SearchTier::Liveness } else { SearchTier::Common };
        FaultKinds::matching(|kind| kind.rules().search_tier <= rarest)
    }

    /// Returns the kinds that can happen in `setup` and can affect its outcome.
    pub fn applicable_to(setup: &Setup) -> FaultKinds {
        FaultKinds::matching(|kind| !setup.search_targets(kind).is_empty())
    }

    fn matching(matches: impl Fn(FaultKind) -> bool) -> FaultKinds {
        FaultKind::ALL.iter().fold(FaultKinds::NONE, |kinds, &kind| kinds.with(kind, matches(kind)))
    }

    /// Returns whether `kind` is in the set.
    pub fn contains(self, kind: FaultKind) -> bool {
        self.0 & 1 << kind as u8 != 0
    }

    /// Returns the set with `kind` added if `is_member`, and removed otherwise.
    #[must_use]
    pub fn with(self, kind: FaultKind, is_member: bool) -> FaultKinds {
        let bit = 1 << kind as u8;
        FaultKinds(if is_member { self.0 | bit } else { self.0 & !bit })
    }

    /// Iterates over the set, in the order of [`FaultKind::ALL`].
    pub fn iter(self) -> impl Iterator<Item = FaultKind> {
        FaultKind::ALL.iter().copied().filter(move |kind| self.contains(*kind))
    }

    /// Returns the kinds that are in both sets.
    #[must_use]
    pub fn intersection(self, other: FaultKinds) -> FaultKinds {
        FaultKinds(self.0 & other.0)
    }
}

/// What a search looks for, and which faults it adds to those of the setup.
///
/// [`SearchSpace`](super::SearchSpace) describes when these faults begin and how long they last.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// The violation to look for.
    pub property: Property,
    /// The maximum number of added faults. Values above [`Bounds::MAX_FAULTS`] are clamped.
    pub max_faults: u8,
    /// The kinds of the added faults.
    pub kinds: FaultKinds,
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds::new(Property::LostUpdate)
    }
}

impl Bounds {
    /// The maximum number of faults that a search can add.
    pub const MAX_FAULTS: u8 = 4;

    /// Returns bounds that allow one added fault, of the [default kinds](FaultKinds::default_for)
    /// for `property`.
    pub fn new(property: Property) -> Bounds {
        Bounds { property, max_faults: 1, kinds: FaultKinds::default_for(property) }
    }

    /// Returns the bounds with the property replaced. If the fault kinds were the defaults for the
    /// old property, they become the defaults for the new one.
    #[must_use]
    pub fn with_property(self, property: Property) -> Bounds {
        let is_default = self.kinds == FaultKinds::default_for(self.property);
        let kinds = if is_default { FaultKinds::default_for(property) } else { self.kinds };
        Bounds { property, kinds, ..self }
    }
}
