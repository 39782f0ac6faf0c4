//! The scheduler of Laravel, with Redis as its cache. It is not run, so all of this is from its source.
//!
//! `withoutOverlapping` releases without looking at the owner (`CacheEventMutex::forget`). `onOneServer`
//! takes a second lock for each due minute, and keeps it for an hour (`CacheSchedulingMutex`).

use locksim_model::{ClientRules, KeyClientRules, ServiceKind, Vigilance};

use super::{Field, Library, LibraryId, Note, Program, Remedy, Topic, Unit};

const BEHAVIOUR: &str = "withoutOverlapping() skips a task while its lock exists, and nothing \
    renews it. A task that ends frees the lock, whoever has it. schedule:clear-cache frees it too. \
    onOneServer() lets only one server start the task in each due minute.";

pub static LIBRARY: Library = Library {
    id: LibraryId::Laravel,
    name: "Laravel",
    version: "13",
    source: "https://github.com/laravel/framework/tree/13.x/src/Illuminate/Console/Scheduling",
    behaviour: BEHAVIOUR,
    service: ServiceKind::Redis,
    defaults: "workload=cron&lease=24h&release=naive",
    client: ClientRules::Keys(KeyClientRules { skips_cleanup: true, ..KeyClientRules::STANDARD }),
    vigilance: Vigilance::None,
    fields: &[
        Field::new("withoutOverlapping", "lease", Unit::Minutes),
        Field::new("onOneServer()", "once", Unit::Choice(&[("off", "no"), ("on", "yes")])),
    ],
    rules: &[],
    adjusts: false,
    messages: &[],
    remedies: &[
        Remedy { name: "Call onOneServer()", problem: "scenario=late&pause=2", change: "once=on" },
        Remedy {
            name: "Shorten withoutOverlapping",
            problem: "scenario=crash&every=10m",
            change: "lease=5m",
        },
    ],
    notes: &[
        Note {
            topic: Topic::Skew,
            text: "onOneServer() forgets a due minute after an hour. The model leaves that out.",
        },
        Note { topic: Topic::Change("once"), text: "All servers need the same cache." },
        Note {
            topic: Topic::Change("lease"),
            text: "The argument of withoutOverlapping() is in minutes.",
        },
        Note {
            topic: Topic::Unlock,
            text: "Run php artisan schedule:clear-cache. It frees the locks of all tasks.",
        },
    ],
};

pub static PROGRAM: Option<Program> = None;
