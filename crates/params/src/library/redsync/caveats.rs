//! What the limits of redsync rely on, and what the model leaves out.

use crate::library::caveat::{Condition, NO_EVICTION, Omission, SPARED_RELEASE, omission};

const REDSYNC_TREE: &str = "https://github.com/go-redsync/redsync/blob/v4.18.1/";

pub const CONDITIONS: &[Condition] = &[NO_EVICTION, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        REDSYNC_TREE,
        "mutex.go",
        "Unlock sends the release once, apart from any retries in the Redis driver. If Redis is \
        unavailable at that time, the lock stays until it expires.",
    ),
    omission(
        REDSYNC_TREE,
        "mutex.go",
        "redsync limits each attempt to acquire the lock to 5% of the expiry, 0.4 s by default, \
        but sets no limit for Extend or Unlock. go-redis v9 applies that limit to a slow reply \
        only with ContextTimeoutEnabled, and otherwise only to connecting and retrying. If a \
        round trip takes longer, a run is not marked as safe, and the failover time is unknown.",
    ),
    omission(
        REDSYNC_TREE,
        "mutex.go",
        "A Mutex remembers only the value of its latest acquisition. If goroutines share one and \
        the lock expires and is acquired again, the earlier holder’s Unlock releases the new \
        holder’s lock.",
    ),
];
