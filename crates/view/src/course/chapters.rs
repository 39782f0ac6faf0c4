//! The lesson chapters. Their article sections are in the `chapters` directory.

use locksim_model::Duration;

use super::chapter::{Chapter, Opening, Step};

/// The number of chapters before the summary. The rest are optional, and the summary links to them.
pub const NUMBERED_CHAPTERS: usize = 10;

/// The main points of the lesson summary. Each is a statement followed by its explanation.
pub const TAKEAWAYS: [(&str, &str); 3] = [
    (
        "Any lock that expires can have two holders.",
        "A pause, a delayed write or a Redis failover is enough. A longer lease, renewal and a check \
         before the write only make it rarer.",
    ),
    (
        "For efficiency, the simplest lock will do.",
        "If a failure only repeats work, such as generating a report, use one Redis server.",
    ),
    (
        "For correctness, the receiver has to check.",
        "Use compare-and-set, or a fencing token from etcd or ZooKeeper on reads and writes. For a \
         payment or an email, send an idempotency key. If the receiver checks nothing, no lock rules \
         out a duplicate.",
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
        title: "A pause can lose data",
        steps: &[Step {
            button_label: ["Start over", "with etcd, A pauses"],
            query_string: "",
            opening: Opening::Revealed,
            takeaway: "Two clients lock a file and add a line. Unlike a mutex, the lock is a lease: it expires, even during a GC pause.",
        }],
        figure_step: 0,
        section_html: section!("pause"),
    },
    Chapter {
        id: "expiry",
        title: "Why do locks expire?",
        steps: &[Step {
            button_label: ["Why do locks expire?", "try one that does not"],
            query_string: "service=redis&scenario=crash&lease=none",
            opening: Opening::Prediction {
                premise: "Without expiry, a paused client would keep its lock. This Redis lock never expires, but this time Client A crashes while it holds the lock.",
                at: Some(Duration::from_millis(1_000)),
            },
            takeaway: "A crashed client never releases its lock, and the lock service cannot tell a crash from a pause. So a lock has to expire, even though its holder may still be alive.",
        }],
        figure_step: 0,
        section_html: section!("expiry"),
    },
    Chapter {
        id: "renewal",
        title: "How much of a lease can you rely on?",
        steps: &[Step {
            button_label: ["Use a longer lease", "10\u{a0}s, and keep renewing it"],
            query_string: "lease=10&pause-at=work~3.25&work=6",
            opening: Opening::Prediction {
                premise: "Client A’s library renews a 10\u{a0}s lease every 3.3\u{a0}s while A works. Just before a renewal, A pauses for 8\u{a0}s, which is shorter than the lease.",
                at: Some(Duration::from_millis(4_000)),
            },
            takeaway: "A pause stops the renewals too, and it can start when 3.3\u{a0}s of the lease are already used up. A renewed 10\u{a0}s lease therefore tolerates a pause of only about 6.6\u{a0}s.",
        }],
        figure_step: 0,
        section_html: section!("renewal"),
    },
    Chapter {
        id: "client-view",
        title: "Can the client protect itself?",
        steps: &[
            Step {
                button_label: ["Look at the code", "and at every possible pause"],
                query_string: "renew=off&work=2&map=on",
                opening: Opening::Revealed,
                takeaway: "Each strip shows what happens if A pauses after that line of code, for every pause duration. Select a point to play its run. Then switch on Longer lease and Renewal: does the red go away?",
            },
            Step {
                button_label: ["Would a check help?", "see what A sees"],
                query_string: "pause-at=write&renew=off&check=on&work=2&map=on",
                opening: Opening::ClientView {
                    premise: "A longer lease and renewal only move the red. So Client A now checks its lease, and writes only if it is still valid. This is all that A sees. Is the data safe?",
                },
                takeaway: "Client A paused between the check and the write. The check clears the strips above it, but however late you put it, the client can pause right after it.",
            },
        ],
        figure_step: 1,
        section_html: section!("client-view"),
    },
    Chapter {
        id: "delay",
        title: "What if the client never pauses?",
        steps: &[Step {
            button_label: ["What if A never pauses?", "but the network is slow"],
            query_string: "scenario=delay&renew=off&check=on&work=2&map=on",
            opening: Opening::Prediction {
                premise: "Client A finishes its work, passes its check and sends its write in time. The network then delays that write for 8\u{a0}s.",
                at: None,
            },
            takeaway: "A write can arrive after the lease has expired, and the client cannot take it back. Only storage knows when a write arrives, so storage has to check it.",
        }],
        figure_step: 0,
        section_html: section!("delay"),
    },
    Chapter {
        id: "tokens",
        title: "When does a fencing token protect you?",
        steps: &[
            Step {
                button_label: ["Let storage check", "with a fencing token"],
                query_string: "storage=fencing&pause-at=write&renew=off&check=on&work=2&map=on",
                opening: Opening::Prediction {
                    premise: "The lock service numbers its grants: A gets 33 and B gets 34. Each write carries this fencing token, and storage rejects one that is lower than the highest it has seen.",
                    at: None,
                },
                takeaway: "Storage saw token 34 with B’s write, so it rejects A’s 33. Long pauses are harmless now, but the map still has a red band.",
            },
            Step {
                button_label: ["Try the red band", "A pauses for only 4.5\u{a0}s"],
                query_string: "storage=fencing&pause=4.5&pause-at=write&renew=off&check=on&work=2&map=on",
                opening: Opening::Prediction {
                    premise: "The code is the same, but the pause is shorter. Client A now resumes after B has read the file, and before B has written it.",
                    at: None,
                },
                takeaway: "A token protects only after storage has seen it. Here storage had not seen 34 yet, so it accepted 33, and B then overwrote A’s line with the copy that it had read earlier.",
            },
            Step {
                button_label: ["Close this gap", "send the token with reads too"],
                query_string: "storage=fencing&fence-reads=on&pause=4.5&pause-at=write&renew=off&check=on&retry-work=on&work=2&map=on",
                opening: Opening::Revealed,
                takeaway: "Storage now sees 34 when B reads, and no red is left. A rejected write is safe but not done, so A retries. Which defenses can you switch off again without bringing the red back?",
            },
        ],
        figure_step: 1,
        section_html: section!("tokens"),
    },
    Chapter {
        id: "versions",
        title: "If storage can check, what is the lock for?",
        steps: &[Step {
            button_label: ["What is the lock for, then?", "try compare-and-set"],
            query_string: "storage=conditional&pause=4.5&pause-at=write&renew=off&retry-work=on&work=2&map=on",
            opening: Opening::Revealed,
            takeaway: "Only storage’s check was needed. Compare-and-set is another such check: a write fails if the file has changed since it was read. That is safe with no token and even with no lock. The lock only saves clients from repeating their work.",
        }],
        figure_step: 0,
        section_html: section!("versions"),
    },
    Chapter {
        id: "failover",
        title: "What if the lock service fails?",
        steps: &[
            Step {
                button_label: ["Can the lock service fail?", "Redis, and nobody pauses"],
                query_string: "service=redis&scenario=failover",
                opening: Opening::Prediction {
                    premise: "Storage checks nothing again, and no client pauses. Redis grants the lock to A and then crashes, so its replica takes over.",
                    at: Some(Duration::from_millis(200)),
                },
                takeaway: "Redis replies first and replicates later. The replica had not received A’s lock yet, so it granted the same lock to B.",
            },
            Step {
                button_label: ["What about etcd?", "the same failover"],
                query_string: "scenario=failover",
                opening: Opening::Revealed,
                takeaway: "etcd replies only after a majority of its servers have stored the lock, so the new leader knows about it and B waits. That covers a failover, but not a pause.",
            },
        ],
        figure_step: 0,
        section_html: section!("failover"),
    },
    Chapter {
        id: "jobs",
        title: "Does a lock make a job run once?",
        steps: &[Step {
            button_label: ["Does a job run only once?", "one email, two schedulers"],
            query_string: "workload=cron&scenario=late&lease=30&pause=2",
            opening: Opening::Prediction {
                premise: "Both clients schedule the same job, which sends an email under the lock. Nothing fails, but B’s timer fires 2\u{a0}s late.",
                at: None,
            },
            takeaway: "Client A had finished and released the lock before B’s timer fired. A lock keeps two runs from overlapping, but it does not record that the job is done.",
        }],
        figure_step: 0,
        section_html: section!("jobs"),
    },
    Chapter {
        id: "choosing",
        title: "Which lock for a report, and which for a payment?",
        steps: &[Step {
            button_label: ["Which lock do you need?", "for a report, or for a payment"],
            query_string: "workload=cron&scenario=late&storage=idempotent&lease=30&pause=2",
            opening: Opening::Prediction {
                premise: "An email service or a payment API cannot compare tokens or versions. Many accept an idempotency key instead: an ID for the job, which both clients send.",
                at: None,
            },
            takeaway: "The receiver drops a key that it has seen, whatever the lock does. So ask what a failure costs. A duplicate report only wastes work, and one Redis server is enough. A payment needs an idempotency key, whichever lock you use.",
        }],
        figure_step: 0,
        section_html: section!("choosing"),
    },
    Chapter {
        id: "redlock",
        title: "What does Redlock depend on?",
        steps: &[
            Step {
                button_label: ["Redlock’s clocks", "a lock on five servers"],
                query_string: "service=redlock&scenario=normal",
                opening: Opening::Revealed,
                takeaway: "Client A tries to set a key on five servers. It holds the lock once it has a majority (three).",
            },
            Step {
                button_label: ["What if two are unreachable?", "A reaches only three"],
                query_string: "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0",
                opening: Opening::Revealed,
                takeaway: "Three keys are enough. Client B can set only the other two, so it waits.",
            },
            Step {
                button_label: ["What if one clock jumps?", "on one of A’s three servers"],
                query_string: "service=redlock&scenario=clock-jump",
                opening: Opening::Revealed,
                takeaway: "The jump expires A’s key on server 3 early. Client B now sets three keys, and A is not notified.",
            },
        ],
        figure_step: 2,
        section_html: section!("redlock"),
    },
    Chapter {
        id: "leaders",
        title: "Why does a healthy leader step down?",
        steps: &[
            Step {
                button_label: ["Leaders", "a healthy one steps down"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=2",
                opening: Opening::Revealed,
                takeaway: "Client A cannot tell an outage from a partition, so it must step down before another client could take over.",
            },
            Step {
                button_label: ["Ride out this outage", "retry for 10\u{a0}s"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=10",
                opening: Opening::Revealed,
                takeaway: "A longer renewal deadline rides out the outage, but it must pass before the lease expires.",
            },
            Step {
                button_label: ["Why not a very long lease?", "A crashes"],
                query_string: "workload=leader&scenario=crash&lease=15",
                opening: Opening::Revealed,
                takeaway: "After a crash, there is no leader until the lease expires. A longer lease means a longer failover time.",
            },
        ],
        figure_step: 0,
        section_html: section!("leaders"),
    },
];
