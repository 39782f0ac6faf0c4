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

mod comment;
mod constants;
mod deployment;
mod document;
mod edit;
mod evaluate;
mod flow;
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
