//! The lesson chapters. Their article sections are in the `chapters` directory.

use super::chapter::{Chapter, Step};

/// The number of chapters before the summary. The rest are optional, and the summary links to them.
pub const NUMBERED_CHAPTERS: usize = 8;

/// The main points of the lesson summary. Each is a statement followed by its explanation.
pub const TAKEAWAYS: [(&str, &str); 3] = [
    (
        "A lease can expire without its holder knowing.",
        "Neither renewal nor a client-side check prevents this.",
    ),
    (
        "The lock service can lose a lock.",
        "Redis can lose one in a failover. etcd does not, but its clients can still pause.",
    ),
    (
        "So storage has to check writes.",
        "Prefer versions if you read one file and write it back; the lock then only reduces retries. \
         Prefer fencing tokens if a holder writes many times or to several places.",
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
        id: "pause",
        title: "A paused client overwrites newer data",
        steps: &[Step {
            button_label: ["Start over", "with etcd, A pauses"],
            query_string: "",
            takeaway: "Clients A and B share an etcd lock. Any client can pause, for example for garbage collection.",
        }],
        figure_step: 0,
        section_html: section!("pause"),
    },
    Chapter {
        id: "tokens",
        title: "A fencing token stops the late write",
        steps: &[Step {
            button_label: ["Protect B’s write", "turn on fencing tokens"],
            query_string: "storage=fencing",
            takeaway: "Client A’s token is 33 and B’s is 34. Once storage has seen 34, it rejects 33.",
        }],
        figure_step: 0,
        section_html: section!("tokens"),
    },
    Chapter {
        id: "expiry",
        title: "A lock must expire because its holder can crash",
        steps: &[
            Step {
                button_label: ["Why does a lock expire?", "try Redis without expiry"],
                query_string: "service=redis&scenario=crash&lease=none",
                takeaway: "A crashed client never releases its lock, and to the lock service it looks like a slow client.",
            },
            Step {
                button_label: ["Let the lock expire", "use a 5\u{a0}s lease"],
                query_string: "service=redis&scenario=crash",
                takeaway: "A lease frees a crashed client’s lock. The trade-off is that it also expires if a client is only paused.",
            },
        ],
        figure_step: 1,
        section_html: section!("expiry"),
    },
    Chapter {
        id: "client-view",
        title: "A client cannot detect a pause in time",
        steps: &[
            Step {
                button_label: ["Can A check its lease?", "etcd again, in client view"],
                query_string: "scenario=check-pause&client-view=on",
                takeaway: "Just before writing, A checks that its lease is still valid. As far as A can tell, the write follows immediately.",
            },
            Step {
                button_label: ["Show what really happened", "leave the client view"],
                query_string: "scenario=check-pause",
                takeaway: "Client A paused between the check and the write. Every client-side check leaves a gap like this.",
            },
        ],
        figure_step: 1,
        section_html: section!("client-view"),
    },
    Chapter {
        id: "renewal",
        title: "Renewal covers long work, but not a pause",
        steps: &[
            Step {
                button_label: ["Does renewal help?", "A’s work outlasts its lease"],
                query_string: "scenario=overrun",
                takeaway: "Client A’s library renews the lease in the background. Each notch in the top bar is a renewal.",
            },
            Step {
                button_label: ["What if A pauses?", "in the middle of its work"],
                query_string: "scenario=custom&faults=pause:A:work~4:8&client-a=works",
                takeaway: "A pause also stops the renewal thread, so the lease expires. Client A then resumes without checking it.",
            },
        ],
        figure_step: 0,
        section_html: section!("renewal"),
    },
    Chapter {
        id: "gap",
        title: "A token protects only after storage has seen it",
        steps: &[
            Step {
                button_label: ["Are tokens enough?", "A pauses for only 5.2\u{a0}s"],
                query_string: "storage=fencing&pause=5.2",
                takeaway: "This time A writes first, so storage has not seen 34 and accepts 33. B’s stale copy then overwrites A’s data.",
            },
            Step {
                button_label: ["Close this gap", "send the token with reads too"],
                query_string: "storage=fencing&fence-reads=on&pause=5.2&retry-work=on",
                takeaway: "Now storage sees 34 when B reads. It rejects A’s write, A retries, and both updates are kept.",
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
                button_label: ["What if a lock has no tokens?", "Redlock, A pauses"],
                query_string: "service=redlock",
                takeaway: "Redlock is a different kind of lock. Its servers do not share a counter, so it has no tokens.",
            },
            Step {
                button_label: ["Protect B’s write", "check versions"],
                query_string: "service=redlock&storage=conditional",
                takeaway: "Each write increments the file’s version. Storage rejects a write that is based on an older version.",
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
                button_label: ["Can the lock service fail?", "Redis, with no pause"],
                query_string: "service=redis&scenario=failover",
                takeaway: "Redis copies each lock to a replica after a short delay. Here, the replica takes over before the copy arrives.",
            },
            Step {
                button_label: ["What about etcd?", "the same failover"],
                query_string: "scenario=failover",
                takeaway: "etcd replies only after a majority of its servers store the lock. The new leader knows about A’s lock, so B waits.",
            },
        ],
        figure_step: 0,
        section_html: section!("failover"),
    },
    Chapter {
        id: "redlock",
        title: "Redlock depends on its servers’ clocks",
        steps: &[
            Step {
                button_label: ["Redlock’s clocks", "a lock on five servers"],
                query_string: "service=redlock&scenario=normal",
                takeaway: "Client A tries to set a key on five servers. It holds the lock once it has a majority (three).",
            },
            Step {
                button_label: ["What if two are unreachable?", "A reaches only three"],
                query_string: "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0",
                takeaway: "Three keys are enough. Client B can set only the other two, so it waits.",
            },
            Step {
                button_label: ["What if one clock jumps?", "on one of A’s three servers"],
                query_string: "service=redlock&scenario=clock-jump",
                takeaway: "The jump expires A’s key on server 3 early. Client B now sets three keys, and A is not notified.",
            },
        ],
        figure_step: 2,
        section_html: section!("redlock"),
    },
    Chapter {
        id: "jobs",
        title: "A lock does not record that a job has run",
        steps: &[
            Step {
                button_label: ["Scheduled jobs", "an email is sent twice"],
                query_string: "workload=cron&scenario=late&lease=30&pause=2",
                takeaway: "Client A finishes before B’s timer fires. The lock worked, but the job still ran twice.",
            },
            Step {
                button_label: ["Hold the lock longer", "for at least 5\u{a0}s"],
                query_string: "workload=cron&scenario=late&lease=30&pause=2&hold=5",
                takeaway: "A minimum hold time absorbs a small scheduler skew. With more skew, the job still runs twice.",
            },
            Step {
                button_label: ["Cover longer delays", "use an idempotency key instead"],
                query_string: "workload=cron&scenario=late&storage=idempotent&lease=30&pause=2",
                takeaway: "Each email carries a job ID as its idempotency key. The receiver discards emails with a key it has seen.",
            },
        ],
        figure_step: 0,
        section_html: section!("jobs"),
    },
    Chapter {
        id: "leaders",
        title: "A leader steps down to stay safe",
        steps: &[
            Step {
                button_label: ["Leaders", "a healthy one steps down"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=2",
                takeaway: "Client A cannot tell an outage from a partition, so it must step down before another client could take over.",
            },
            Step {
                button_label: ["Ride out this outage", "retry for 10\u{a0}s"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=10",
                takeaway: "A longer renewal deadline rides out the outage, but it must pass before the lease expires.",
            },
            Step {
                button_label: ["Why not a very long lease?", "A crashes"],
                query_string: "workload=leader&scenario=crash&lease=15",
                takeaway: "After a crash, there is no leader until the lease expires. A longer lease means a longer failover time.",
            },
        ],
        figure_step: 0,
        section_html: section!("leaders"),
    },
];
