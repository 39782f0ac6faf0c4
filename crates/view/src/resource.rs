//! The kind of resource that a lock protects, which determines how diagrams label storage.

use locksim_params::keyword_enum;

keyword_enum! {
    /// The resource that a lock protects, which determines the consequence of concurrent work.
    Resource {
        /// Data that can be overwritten.
        Data = "data",
        /// An irreversible side effect, such as a payment, that can be duplicated.
        Effect = "effect",
        /// Work whose duplication only wastes resources.
        Work = "work",
    }
}
