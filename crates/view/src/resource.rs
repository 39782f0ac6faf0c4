//! The kind of resource that a lock protects, which determines how diagrams label storage.

use locksim_params::keyword_enum;

keyword_enum! {
    /// The kind of resource that a lock protects. It determines what goes wrong when two clients
    /// work at the same time.
    Resource {
        /// Data that can be overwritten.
        Data = "data",
        /// An irreversible side effect, such as a payment, that must not happen twice.
        Effect = "effect",
        /// Work that is wasteful but harmless to do twice.
        Work = "work",
    }
}
