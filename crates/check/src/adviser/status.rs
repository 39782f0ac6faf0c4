//! Whether a lock passes.

/// Whether a warning fails a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WarningPolicy {
    /// Only an error fails a lock.
    Allow,
    /// A warning fails a lock too, as with `--deny-warnings`.
    Deny,
}
