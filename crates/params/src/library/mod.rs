//! Client libraries, as data. Each has a folder with its entry and its program.
//!
//! An entry is written in the keys of links. `link` reads it: the defaults and the client of a run
//! follow from it, and so does the code that the page prints.

mod entry;
mod field;
mod lookup;
mod snippet;

pub use entry::{
    Field, Language, Lengths, Library, Message, Note, Program, Relation, Remedy, Rule, SymptomId,
    Topic, Unit, Usage, When,
};
pub use lookup::BrokenRule;
pub(crate) use lookup::{NONE, WORDS};
pub use snippet::Snippet;

use crate::keyword_enum;

/// Makes the modules, the words in links, and the lookup from one list.
macro_rules! libraries {
    ($($id:ident = $word:literal in $folder:ident,)+) => {
        $(mod $folder;)+

        keyword_enum! {
            /// A library that takes locks.
            LibraryId { $(#[doc = $word] $id = $word,)+ }
        }

        impl LibraryId {
            /// All that is known of it.
            pub fn entry(self) -> &'static Library {
                match self { $(LibraryId::$id => &$folder::LIBRARY,)+ }
            }

            /// The name of its folder in `src/library`.
            pub fn folder(self) -> &'static str {
                match self { $(LibraryId::$id => stringify!($folder),)+ }
            }
        }

        impl Library {
            /// `None` if it was never run. It is no field, so that a page that only runs the
            /// library's client does not download its source.
            pub fn program(&self) -> Option<&'static Program> {
                match self.id { $(LibraryId::$id => $folder::PROGRAM.as_ref(),)+ }
            }
        }
    };
}

libraries! {
    ClientGo = "client-go" in client_go,
    Etcd = "etcd" in etcd,
    Patroni = "patroni" in patroni,
    ShedLock = "shedlock" in shedlock,
    Redisson = "redisson" in redisson,
    RedisPy = "redis-py" in redis_py,
    NodeRedlock = "node-redlock" in node_redlock,
    Redsync = "redsync" in redsync,
    Laravel = "laravel" in laravel,
    Curator = "curator" in curator,
}

impl Library {
    /// All libraries, in the order in which they are offered.
    pub fn all() -> impl Iterator<Item = &'static Library> {
        LibraryId::ALL.iter().map(|id| id.entry())
    }
}
