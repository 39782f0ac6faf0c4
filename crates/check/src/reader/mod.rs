//! Reads lock settings from code, YAML or flags, and writes changes back.
//!
//! The reader never guesses. A setting is *read* only if the text determines its value, it has its
//! *default* only if the text shows that it is not set, and it is *unknown* otherwise. What to look
//! for is data in each library's folder; see
//! [`ConfigSyntax`](locksim_params::library::syntax::ConfigSyntax).
//!
//! ```
//! use locksim_check::reader::read;
//!
//! let text = "with redis.lock('report', timeout=2 * 60, sleep=settings.POLL):";
//! let locks = read(text).expect("the text is short").locks;
//! assert_eq!(locks[0].query().print(), "library=redis-py&lease=120&retry=unknown");
//! ```
//!
//! # Values
//!
//! - The reader evaluates literals, simple arithmetic, each language’s ways to write a duration,
//!   constants that the same text assigns once and unconditionally, and the defaults of flags. It
//!   skips comments.
//! - A setting that is present but that the reader cannot evaluate is unknown, and is never given
//!   its default. etcd’s TTL is also unknown if the text does not create the session. For a
//!   placeholder with a fallback, such as `${a:100}`, the checker offers the fallback as a value
//!   that the user can accept, but does not assume it.
//! - The reader does not follow the control flow. A Curator mutex is taken to keep working after a
//!   loss, unless the user states `abort=on` for a listener that stops it. Renewal is unknown if
//!   the text mentions a method that extends the lock, or gives an etcd session a context with a
//!   deadline. A renewal is modeled only if its duration is that of the lease.
//! - If the gaps between a job’s scheduled runs vary, the shortest gap is used as its period,
//!   except that the failover time includes the longest gap. A gap of more than 48 h counts as
//!   48 h.
//! - If there are only keys and no text, an omitted setting has the library’s default, or else the
//!   simulator’s. The lease and the period are unknown if the library has no default for them.
//!
//! # Locks
//!
//! - Each YAML document is read on its own. Leader election that the text turns off is not a lock,
//!   and neither is a controller-runtime manager whose `LeaderElection` the text never mentions.
//! - `SET NX` also serves for deduplication. In a file, it therefore counts as a lock only if a
//!   nearby name suggests a lock, the code deletes its key, or it has a `locksim:` comment. If the
//!   deleted key is a parameter of another function, which merely has the same name, the delete
//!   counts only if the word “acquire” occurs in or shortly before the call that sets the key. A
//!   bare Redis command also counts if its line starts with `SET`.
//! - Other Python libraries have a `lock()` too. In a file that does not mention Redis, it counts
//!   only if it is called on `r`, `cache`, `client` or `conn`, or has a `locksim:` comment.
//!   `locksim check` prints a notice for each call that it skips because it may not be a lock. If
//!   such a call is the only one, `library=redis-py` or `service=redis` on the command line makes
//!   it count too.
//! - A Redisson lock that is released within a `@Transactional` method is taken to be released
//!   before the commit, unless the text has an `afterCommit` or `afterCompletion` callback, opts
//!   out of the transaction or only reads.
//! - A Redisson or hand-written lock in a method with Spring’s `@Scheduled` is a job, unless the
//!   user states `workload=update`, as for a lock on each item of a batch.
//! - A `locksim:` comment above the `getLock()` of a Redisson lock applies to each later call on
//!   that variable that has no comment of its own.
//!
//! # Options of the connection
//!
//! | library | options |
//! | --- | --- |
//! | etcd | gRPC’s `MaxDelay`, unless `BaseDelay` exceeds 1 s; `DialKeepAliveTime`, which counts as at least 10 s, plus `DialKeepAliveTimeout`. `WithKeepaliveParams` is unknown. |
//! | client-go | `NewFromKubeconfig`; `Timeout` and `NextProtos` in `rest.Config` |
//! | Patroni | `use_proxies` with a single host |
//! | redis-py | `socket_timeout`, which is unknown within a URL; `from_url()`, `connection_pool`, `master_for()`, `retry=None` and `Retry(…, 0)`, which resend nothing. Any other `Retry` is unknown. |
//! | redsync | go-redis’s `ReadTimeout` and `MaxRetries`. Those of other drivers are unknown. |
//! | node-redlock | ioredis’s `commandTimeout` and `socketTimeout`. A `retryStrategy` is unknown. |
//! | Redisson | `setTimeout` and `setPingConnectionInterval`. Custom retries are unknown. |
//! | ShedLock | `setSocketTimeout` of PostgreSQL’s `DataSource` |
//!
//! # Facts about the deployment
//!
//! The `replicas` of a Deployment or StatefulSet count if it has `leader-elect`, `/manager` or
//! `controller-manager`, and is no closer to another program. Without `replicas`, there is one. No
//! other workload or Kustomize override may disagree. Spring’s `spring.task.scheduling.pool.size`
//! counts only outside a profile, and `setPoolSize` only in a file with one scheduler.

mod comment;
mod constants;
mod deployment;
mod document;
mod edit;
mod evaluate;
mod flow;
mod go_context;
mod lock;
mod other_locks;
mod scan;
mod shared;
mod sites;
mod source;
mod values;

pub use comment::{COMMENT_MARKER, has_comment};
pub(crate) use deployment::{DeploymentFact, Precedence, deployment_facts};
pub use document::{
    Document, MAX_TEXT_LEN, ReadError, StrayComment, StrayReason, has_lock, names, read,
};
pub use edit::{Edit, Hunk, edit, fragment};
pub use lock::{FoundLock, LockKind, Reading, Role};
pub use other_locks::OtherLock;
pub use scan::MAX_LOCKS;
pub(crate) use shared::{SharedOption, shared_options};
