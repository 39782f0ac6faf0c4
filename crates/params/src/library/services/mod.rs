//! The caveats of the services whose clients are not in the catalog, and of Redis itself.

pub(super) mod chubby;
pub(super) mod consul;
pub(super) mod postgres;
pub(super) mod redis;
