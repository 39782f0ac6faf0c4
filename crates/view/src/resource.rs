//! The kind of resource that a lock protects, which decides how a diagram labels the storage.

use locksim_params::keyword_enum;

keyword_enum! {
    /// What a lock protects, and so what goes wrong if two clients work at the same time.
    Resource {
        /// Data, which is overwritten.
        Data = "data",
        /// An irreversible side effect such as a payment, which happens twice.
        Effect = "effect",
        /// Only work, which is wasted.
        Work = "work",
    }
}
