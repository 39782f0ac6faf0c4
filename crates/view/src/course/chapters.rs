//! The chapters of the lesson. Their sections of the article are in the folder `chapters`.

use super::chapter::{Chapter, Stop};

/// How many chapters come before the summary. Each of the others is a way on from there.
pub const NUMBERED: usize = 8;

/// What to remember after the last numbered chapter: a claim, and its reason.
pub const TAKEAWAYS: [(&str, &str); 3] = [
    (
        "A lease can end without its holder knowing.",
        "Neither renewal nor a check in the client prevents that.",
    ),
    (
        "The lock service can lose a lock.",
        "Redis can forget one in a failover. etcd does not, but its clients can still freeze.",
    ),
    (
        "So the storage has to check.",
        "Prefer versions if you read one file and write it back: the lock then only makes retries rare. \
         Prefer fencing tokens if a holder writes many times, or to several places.",
    ),
];

macro_rules! section {
    ($id:literal) => {
        if cfg!(target_arch = "wasm32") {
            ""
        } else {
            include_str!(concat!("chapters/", $id, ".html"))
        }
    };
}

/// All chapters, in order.
pub static CHAPTERS: &[Chapter] = &[
    Chapter {
        id: "freeze",
        title: "A frozen client overwrites newer data",
        stops: &[Stop {
            button: ["Begin again", "with etcd, A freezes"],
            link: "",
            point: "A and B get the lock from etcd. Any client can freeze, as in a long garbage collection.",
        }],
        figure: 0,
        section: section!("freeze"),
    },
    Chapter {
        id: "tokens",
        title: "A fencing token stops the late write",
        stops: &[Stop {
            button: ["Save B’s data", "turn on fencing tokens"],
            link: "storage=fencing",
            point: "A got 33 with the lock, and B got 34. Once the storage has seen 34, it refuses 33.",
        }],
        figure: 0,
        section: section!("tokens"),
    },
    Chapter {
        id: "expiry",
        title: "A lock has to expire, because its holder can die",
        stops: &[
            Stop {
                button: ["Why does a lock expire?", "try Redis, without expiry"],
                link: "service=redis&scenario=crash&lease=none",
                point: "A dead client releases nothing. The lock service hears only silence, as it does from a slow one.",
            },
            Stop {
                button: ["Let the lock expire", "use a lease of 5\u{a0}s"],
                link: "service=redis&scenario=crash",
                point: "A lease frees the lock of a dead client. The price: it also ends for a client that is only frozen.",
            },
        ],
        figure: 1,
        section: section!("expiry"),
    },
    Chapter {
        id: "veil",
        title: "A client cannot know that it was frozen",
        stops: &[
            Stop {
                button: ["Can A check for itself?", "back with etcd, seen as A"],
                link: "scenario=check-pause&veil=on",
                point: "Right before it writes, A checks by its clock that the lease is good. For A, the write follows at once.",
            },
            Stop {
                button: ["Lift the veil", "see what really happened"],
                link: "scenario=check-pause",
                point: "A froze right after its check, and wrote before it could look again. Every check leaves such a gap.",
            },
        ],
        figure: 1,
        section: section!("veil"),
    },
    Chapter {
        id: "renewal",
        title: "Renewal covers long work, but not a freeze",
        stops: &[
            Stop {
                button: ["Does renewal help?", "A works for longer than its lease"],
                link: "scenario=overrun",
                point: "A’s library renews the lease in the background. Each notch in the top bar is a renewal.",
            },
            Stop {
                button: ["And if A freezes?", "in the middle of its work"],
                link: "scenario=custom&faults=pause:A:work~4:8&job=works",
                point: "A freeze also stops the thread that renews, so the lease ends. A’s work then goes on, and asks nobody.",
            },
        ],
        figure: 0,
        section: section!("renewal"),
    },
    Chapter {
        id: "gap",
        title: "A token protects only once the storage has seen it",
        stops: &[
            Stop {
                button: ["Are tokens enough?", "A freezes for only 5.2\u{a0}s"],
                link: "storage=fencing&pause=5.2",
                point: "A writes first this time, so the storage has not seen 34 and takes 33. Then B’s old copy replaces A’s line.",
            },
            Stop {
                button: ["Close this gap", "send the token with reads too"],
                link: "storage=fencing&mark=on&pause=5.2&again=on",
                point: "Now the storage sees 34 when B reads. A is refused, begins again, and both lines are saved.",
            },
        ],
        figure: 0,
        section: section!("gap"),
    },
    Chapter {
        id: "versions",
        title: "Without tokens, check a version",
        stops: &[
            Stop {
                button: ["What if a lock has no tokens?", "Redlock, A freezes"],
                link: "service=redlock",
                point: "Redlock is another kind of lock. Its servers share no counter, so it has no tokens.",
            },
            Stop {
                button: ["Save B’s data", "check versions"],
                link: "service=redlock&storage=conditional",
                point: "Each save raises the file’s version. The storage refuses a write that is based on an older one.",
            },
        ],
        figure: 1,
        section: section!("versions"),
    },
    Chapter {
        id: "failover",
        title: "The lock service can fail too",
        stops: &[
            Stop {
                button: ["Can the lock service fail?", "Redis, and nobody freezes"],
                link: "service=redis&scenario=failover",
                point: "Redis copies each lock to a spare server, a little later. Here the spare takes over before that: a failover.",
            },
            Stop {
                button: ["And with etcd?", "the same failover"],
                link: "scenario=failover",
                point: "etcd answers only once most of its servers have a copy. So the next server knows A’s lock, and B waits for its release.",
            },
        ],
        figure: 0,
        section: section!("failover"),
    },
    Chapter {
        id: "redlock",
        title: "Redlock trusts the clocks of its servers",
        stops: &[
            Stop {
                button: ["Redlock’s clocks", "a lock on five servers"],
                link: "service=redlock&scenario=normal",
                point: "A asks five servers for a key each. With three of them, a majority, it has the lock.",
            },
            Stop {
                button: ["What if two are out of reach?", "A reaches only three"],
                link: "service=redlock&scenario=custom&faults=cut:A-redis4:0,cut:A-redis5:0",
                point: "Three keys are enough. B can get only the other two, so it waits.",
            },
            Stop {
                button: ["What if one clock jumps?", "on one of A’s three servers"],
                link: "service=redlock&scenario=clock-jump",
                point: "The jump ends A’s key on server 3 early. Now B gets three keys, and nobody tells A.",
            },
        ],
        figure: 2,
        section: section!("redlock"),
    },
    Chapter {
        id: "jobs",
        title: "A lock does not remember that a job is done",
        stops: &[
            Stop {
                button: ["Scheduled jobs", "an e-mail is sent twice"],
                link: "workload=cron&scenario=late&lease=30&pause=2",
                point: "A is done before B’s timer fires. The lock worked, and the job still ran twice.",
            },
            Stop {
                button: ["Keep the lock longer", "for at least 5\u{a0}s"],
                link: "workload=cron&scenario=late&lease=30&pause=2&hold=5",
                point: "A minimum hold covers a timer that is a little late. A later one gets through again.",
            },
            Stop {
                button: ["Cover longer delays", "use an idempotency key instead"],
                link: "workload=cron&scenario=late&storage=idempotent&lease=30&pause=2",
                point: "Each e-mail names its job: that is its idempotency key. The receiver drops a key that it has seen.",
            },
        ],
        figure: 0,
        section: section!("jobs"),
    },
    Chapter {
        id: "leaders",
        title: "A leader gives up to stay safe",
        stops: &[
            Stop {
                button: ["Leaders", "a healthy one gives up"],
                link: "workload=leader&scenario=outage&lease=15&deadline=2",
                point: "A cannot tell an outage from being cut off alone. So it must stop before anybody else could lead.",
            },
            Stop {
                button: ["Ride out this outage", "keep trying for 10\u{a0}s"],
                link: "workload=leader&scenario=outage&lease=15&deadline=10",
                point: "A longer deadline rides out the outage. But it has to end before the lease does.",
            },
            Stop {
                button: ["Why not a very long lease?", "A crashes"],
                link: "workload=leader&scenario=crash&lease=15",
                point: "After a crash, nobody leads until the lease is over. A longer lease makes that wait longer.",
            },
        ],
        figure: 0,
        section: section!("leaders"),
    },
];
