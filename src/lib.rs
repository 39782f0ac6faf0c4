//! A simulator of distributed locks.
//!
//! A link describes a run. Here A freezes for 8 s on a lease of 5 s, and overwrites B's data:
//!
//! ```
//! use lock_simulator::analysis::{Run, diagnose};
//! use lock_simulator::link::Query;
//! use lock_simulator::sim::{ClientId, Property};
//!
//! let (query, notices) = Query::parse("service=etcd&lease=5&pause=8");
//! assert!(notices.is_empty());
//! let run = Run::of(query.params);
//! let worst = &diagnose(&run.params, &run.trace).findings[0];
//! assert_eq!((worst.harm, &worst.victims[..]), (Property::LostUpdate, &[ClientId::B][..]));
//! ```
//!
//! A search adds faults to a run. Fencing tokens prevent every loss only if reads show them too:
//!
//! ```
//! use lock_simulator::analysis::search::{Search, SearchAnswer};
//! use lock_simulator::link::{Bounds, Query};
//! use lock_simulator::sim::Property;
//!
//! let answer = |link| {
//!     let params = Query::parse(link).0.params.settled();
//!     Search::new(&params, Bounds::usual(Property::LostUpdate)).finish().answer()
//! };
//! assert_eq!(answer("storage=fencing"), SearchAnswer::Yes);
//! assert_eq!(answer("storage=fencing&mark=on"), SearchAnswer::No);
//! ```
//!
//! A limit says what a lock survives at the worst moment. A freeze can begin just before a renewal,
//! so a lease of 10 s does not cover one of 7 s:
//!
//! ```
//! use lock_simulator::analysis::limits::Limits;
//! use lock_simulator::link::Query;
//! use lock_simulator::sim::Duration;
//!
//! let params = Query::parse("lease=10&work=40").0.params.settled();
//! let limits = Limits::of(&params);
//! assert!(limits.survives(Duration::from_secs(6)) && !limits.survives(Duration::from_secs(7)));
//! ```
//!
//! | module | its job |
//! | --- | --- |
//! | [`sim`] | runs a typed [`Setup`](sim::Setup), and reports each event |
//! | [`link`] | reads and writes links, and turns them into setups |
//! | [`analysis`] | finds out what a run means, and answers questions about many runs |
//!
//! The other modules make the page and the command line. They can change with any version.

// The views of the page are types that hold each other.
#![recursion_limit = "256"]

pub mod analysis;
#[cfg(feature = "ui")]
#[doc(hidden)]
pub mod app;
#[cfg(not(target_arch = "wasm32"))]
#[doc(hidden)]
pub mod conformance;
#[doc(hidden)]
pub mod course;
#[doc(hidden)]
pub mod library;
pub mod link;
#[doc(hidden)]
pub mod picture;
pub mod sim;
#[cfg(feature = "ssr")]
#[doc(hidden)]
pub mod site;
#[doc(hidden)]
pub mod text;
