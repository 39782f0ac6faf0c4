//! The chapters of the lesson. Their sections of the article are in the folder `chapters`.

use super::chapter::{Chapter, Step};

/// How many chapters come before the summary. Each of the others is a way on from there.
pub const NUMBERED_CHAPTERS: usize = 8;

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
        steps: &[Step {
            button_label: ["Begin again", "with etcd, A freezes"],
            query_string: "",
            takeaway: "A and B get the lock from etcd. Any client can freeze, as in a long garbage collection.",
        }],
        figure_step: 0,
        section_html: section!("freeze"),
    },
    Chapter {
        id: "tokens",
        title: "A fencing token stops the late write",
        steps: &[Step {
            button_label: ["Save B’s data", "turn on fencing tokens"],
            query_string: "storage=fencing",
            takeaway: "A got 33 with the lock, and B got 34. Once the storage has seen 34, it refuses 33.",
        }],
        figure_step: 0,
        section_html: section!("tokens"),
    },
    Chapter {
        id: "expiry",
        title: "A lock has to expire, because its holder can die",
        steps: &[
            Step {
                button_label: ["Why does a lock expire?", "try Redis, without expiry"],
                query_string: "service=redis&scenario=crash&lease=none",
                takeaway: "A dead client releases nothing. The lock service hears only silence, as it does from a slow one.",
            },
            Step {
                button_label: ["Let the lock expire", "use a lease of 5\u{a0}s"],
                query_string: "service=redis&scenario=crash",
                takeaway: "A lease frees the lock of a dead client. The price: it also ends for a client that is only frozen.",
            },
        ],
        figure_step: 1,
        section_html: section!("expiry"),
    },
    Chapter {
        id: "veil",
        title: "A client cannot know that it was frozen",
        steps: &[
            Step {
                button_label: ["Can A check for itself?", "back with etcd, seen as A"],
                query_string: "scenario=check-pause&client-view=on",
                takeaway: "Right before it writes, A checks by its clock that the lease is good. For A, the write follows at once.",
            },
            Step {
                button_label: ["Lift the veil", "see what really happened"],
                query_string: "scenario=check-pause",
                takeaway: "A froze right after its check, and wrote before it could look again. Every check leaves such a gap.",
            },
        ],
        figure_step: 1,
        section_html: section!("veil"),
    },
    Chapter {
        id: "renewal",
        title: "Renewal covers long work, but not a freeze",
        steps: &[
            Step {
                button_label: ["Does renewal help?", "A works for longer than its lease"],
                query_string: "scenario=overrun",
                takeaway: "A’s library renews the lease in the background. Each notch in the top bar is a renewal.",
            },
            Step {
                button_label: ["And if A freezes?", "in the middle of its work"],
                query_string: "scenario=custom&faults=pause:A:work~4:8&client-a=works",
                takeaway: "A freeze also stops the thread that renews, so the lease ends. A’s work then goes on, and asks nobody.",
            },
        ],
        figure_step: 0,
        section_html: section!("renewal"),
    },
    Chapter {
        id: "gap",
        title: "A token protects only once the storage has seen it",
        steps: &[
            Step {
                button_label: ["Are tokens enough?", "A freezes for only 5.2\u{a0}s"],
                query_string: "storage=fencing&pause=5.2",
                takeaway: "A writes first this time, so the storage has not seen 34 and takes 33. Then B’s old copy replaces A’s line.",
            },
            Step {
                button_label: ["Close this gap", "send the token with reads too"],
                query_string: "storage=fencing&fence-reads=on&pause=5.2&retry-work=on",
                takeaway: "Now the storage sees 34 when B reads. A is refused, begins again, and both lines are saved.",
            },
        ],
        figure_step: 0,
        section_html: section!("gap"),
    },
    Chapter {
        id: "versions",
        title: "Without tokens, check a version",
        steps: &[
            Step {
                button_label: ["What if a lock has no tokens?", "Redlock, A freezes"],
                query_string: "service=redlock",
                takeaway: "Redlock is another kind of lock. Its servers share no counter, so it has no tokens.",
            },
            Step {
                button_label: ["Save B’s data", "check versions"],
                query_string: "service=redlock&storage=conditional",
                takeaway: "Each save raises the file’s version. The storage refuses a write that is based on an older one.",
            },
        ],
        figure_step: 1,
        section_html: section!("versions"),
    },
    Chapter {
        id: "failover",
        title: "The lock service can fail too",
        steps: &[
            Step {
                button_label: ["Can the lock service fail?", "Redis, and nobody freezes"],
                query_string: "service=redis&scenario=failover",
                takeaway: "Redis copies each lock to a spare server, a little later. Here the spare takes over before that: a failover.",
            },
            Step {
                button_label: ["And with etcd?", "the same failover"],
                query_string: "scenario=failover",
                takeaway: "etcd answers only once most of its servers have a copy. So the next server knows A’s lock, and B waits for its release.",
            },
        ],
        figure_step: 0,
        section_html: section!("failover"),
    },
    Chapter {
        id: "redlock",
        title: "Redlock trusts the clocks of its servers",
        steps: &[
            Step {
                button_label: ["Redlock’s clocks", "a lock on five servers"],
                query_string: "service=redlock&scenario=normal",
                takeaway: "A asks five servers for a key each. With three of them, a majority, it has the lock.",
            },
            Step {
                button_label: ["What if two are out of reach?", "A reaches only three"],
                query_string: "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0",
                takeaway: "Three keys are enough. B can get only the other two, so it waits.",
            },
            Step {
                button_label: ["What if one clock jumps?", "on one of A’s three servers"],
                query_string: "service=redlock&scenario=clock-jump",
                takeaway: "The jump ends A’s key on server 3 early. Now B gets three keys, and nobody tells A.",
            },
        ],
        figure_step: 2,
        section_html: section!("redlock"),
    },
    Chapter {
        id: "jobs",
        title: "A lock does not remember that a job is done",
        steps: &[
            Step {
                button_label: ["Scheduled jobs", "an e-mail is sent twice"],
                query_string: "workload=cron&scenario=late&lease=30&pause=2",
                takeaway: "A is done before B’s timer fires. The lock worked, and the job still ran twice.",
            },
            Step {
                button_label: ["Keep the lock longer", "for at least 5\u{a0}s"],
                query_string: "workload=cron&scenario=late&lease=30&pause=2&hold=5",
                takeaway: "A minimum hold covers a timer that is a little late. A later one gets through again.",
            },
            Step {
                button_label: ["Cover longer delays", "use an idempotency key instead"],
                query_string: "workload=cron&scenario=late&storage=idempotent&lease=30&pause=2",
                takeaway: "Each e-mail names its job: that is its idempotency key. The receiver drops a key that it has seen.",
            },
        ],
        figure_step: 0,
        section_html: section!("jobs"),
    },
    Chapter {
        id: "leaders",
        title: "A leader gives up to stay safe",
        steps: &[
            Step {
                button_label: ["Leaders", "a healthy one gives up"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=2",
                takeaway: "A cannot tell an outage from being cut off alone. So it must stop before anybody else could lead.",
            },
            Step {
                button_label: ["Ride out this outage", "keep trying for 10\u{a0}s"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=10",
                takeaway: "A longer deadline rides out the outage. But it has to end before the lease does.",
            },
            Step {
                button_label: ["Why not a very long lease?", "A crashes"],
                query_string: "workload=leader&scenario=crash&lease=15",
                takeaway: "After a crash, nobody leads until the lease is over. A longer lease makes that wait longer.",
            },
        ],
        figure_step: 0,
        section_html: section!("leaders"),
    },
];
