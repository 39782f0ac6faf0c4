//! The lesson chapters. Their article sections are in the `chapters` directory.

use locksim_model::Duration;
use locksim_params::{Quiz, QuizSubject};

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
        "Use compare-and-set, or a fencing token on reads and writes, which etcd provides. For a \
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

/// Asks the user for a prediction just before the decisive write arrives.
const fn predict(subject: QuizSubject) -> Opening {
    Opening::Prediction(Quiz { subject, at: None })
}

/// Asks the user for a prediction `millis` into the run, before the diagram gives it away.
const fn predict_at(subject: QuizSubject, millis: u64) -> Opening {
    Opening::Prediction(Quiz { subject, at: Some(Duration::from_millis(millis)) })
}

/// All chapters, in order.
pub static CHAPTERS: &[Chapter] = &[
    Chapter {
        id: "pause",
        title: "A pause can lose data",
        steps: &[Step {
            button_label: ["Start over", "with etcd, A pauses"],
            query_string: "",
            premise: "Two clients lock a file and add a line. Unlike a mutex, the lock is a lease: it expires, even during a GC pause.",
            opening: Opening::Revealed,
            takeaway: "The lease expired while A was paused, so B took the lock and wrote. Client A then wrote back its old copy.",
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
            premise: "Without expiry, a paused client would keep its lock. Redis, another lock service, lets you try that. But this time, Client A crashes while it holds the lock.",
            opening: predict_at(QuizSubject::Stored, 1_000),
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
            premise: "Client A’s library renews a 10\u{a0}s lease every 3.3\u{a0}s while A works. Just before a renewal, A pauses for 8\u{a0}s, which is shorter than the lease.",
            opening: predict_at(QuizSubject::Loss, 4_000),
            takeaway: "A pause stops the renewals too, and it can start when 3.3\u{a0}s of the lease are already used up. You can rely on a renewed 10\u{a0}s lease for only about 6.6\u{a0}s.",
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
                premise: "Each strip of this map stands for a pause after that line of code: short on the left, long on the right, and red where it loses data. Select a point to play its run. Can the two defenses remove the red?",
                opening: Opening::Revealed,
                takeaway: "How long is too long also depends on the work. Here it uses up 2\u{a0}s of the lease, so a pause of 3.5\u{a0}s is enough for B to read the file before A writes.",
            },
            Step {
                button_label: ["Would a check help?", "see what A sees"],
                query_string: "pause-at=write&renew=off&check=on&work=2&map=on",
                premise: "A longer lease and renewal only change how long a pause has to be. So Client A now checks its lease against its own clock, and writes only if it is still valid. Is the data safe?",
                opening: Opening::ClientView,
                takeaway: "Client A paused between the check and the write. However late you put a check, the client can pause right after it.",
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
            premise: "Client A does not renew. It finishes its work, passes its check and sends its write in time. The network then delays that write for 8\u{a0}s.",
            opening: predict(QuizSubject::Loss),
            takeaway: "A client cannot take back a write. Renewal helps only while A stays alive and keeps waiting for the reply, so storage has to check writes when they arrive.",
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
                premise: "etcd numbers its grants: A gets 33 and B gets 34. Each write carries this fencing token, and storage rejects one that is lower than the highest it has seen.",
                opening: predict(QuizSubject::Loss),
                takeaway: "Storage saw 34 with B’s write, so it rejects 33, and A knows that it failed. Long pauses are harmless now, but the map still has a red band.",
            },
            Step {
                button_label: ["Is a shorter pause safer?", "A pauses for only 4.5\u{a0}s"],
                query_string: "storage=fencing&pause=4.5&pause-at=write&renew=off&check=on&work=2&map=on",
                premise: "The code is the same, but the pause is shorter. Client A now resumes after B has read the file, and before B has written it.",
                opening: predict(QuizSubject::Loss),
                takeaway: "A token protects only after storage has seen it. Storage had not seen 34 yet, so it accepted 33, and B then wrote back its old copy.",
            },
            Step {
                button_label: ["Close this gap", "send the token with reads too"],
                query_string: "storage=fencing&fence-reads=on&pause=4.5&pause-at=write&renew=off&check=on&retry-work=on&work=2&map=on",
                premise: "Clients now send their token with reads too, and retry if their write is rejected. Which defenses can you switch off again without any red on the map?",
                opening: Opening::Revealed,
                takeaway: "Storage sees 34 when B reads, so it rejects 33 in time. A rejected write is safe but not done, so A retries.",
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
            premise: "Only the check in storage was needed. Compare-and-set is another such check, and it needs no token: a write fails if the file has changed since it was read.",
            opening: Opening::Revealed,
            takeaway: "The first write wins, whoever holds the lock, so the lock only makes retries rare. Tokens suit a holder that writes many times or to several places.",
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
                query_string: "service=redis&scenario=failover&work=2",
                premise: "Storage checks nothing again, and no client pauses. Redis grants the lock to A and then crashes, so its replica takes over.",
                opening: predict_at(QuizSubject::Loss, 200),
                takeaway: "Redis replies first and replicates later. The replica had not received A’s lock yet, so it granted the same lock to B.",
            },
            Step {
                button_label: ["What about etcd?", "the same failover"],
                query_string: "scenario=failover&work=2",
                premise: "The same crash now hits the leader of an etcd cluster, and another server takes over.",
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
            premise: "Both clients schedule the same job, which sends an email under the lock. Nothing fails, but B’s timer fires 2\u{a0}s late.",
            opening: predict(QuizSubject::Stored),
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
            premise: "Ask what a duplicate costs: a second report only wastes work, but a second payment or email does damage. Their receivers cannot check tokens, but many accept a job ID as an idempotency key.",
            opening: predict(QuizSubject::Stored),
            takeaway: "The receiver drops a key that it has seen, whatever the lock does. A payment needs such a key with any lock. For a report, one Redis server is enough.",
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
                premise: "Redlock keeps one lock on five independent Redis servers, so that no single failover can lose it.",
                opening: Opening::Revealed,
                takeaway: "Client A tries to set a key on five servers. It holds the lock once it has a majority (three).",
            },
            Step {
                button_label: ["What if two are unreachable?", "A reaches only three"],
                query_string: "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0",
                premise: "Client A can now reach only three of the five servers.",
                opening: Opening::Revealed,
                takeaway: "Three keys are enough. Client B can set only the other two, so it waits.",
            },
            Step {
                button_label: ["What if one clock jumps?", "on one of A’s three servers"],
                query_string: "service=redlock&scenario=clock-jump",
                premise: "Client A still reaches only three servers, and the clock on one of them jumps ahead.",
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
                premise: "A leader holds the lock and keeps working, while a standby waits. Here, etcd is down for a few seconds.",
                opening: Opening::Revealed,
                takeaway: "Client A cannot tell an outage from a partition, so it must step down before another client could take over.",
            },
            Step {
                button_label: ["Ride out this outage", "retry for 10\u{a0}s"],
                query_string: "workload=leader&scenario=outage&lease=15&deadline=10",
                premise: "The outage is the same, but the leader keeps trying to renew for 10\u{a0}s.",
                opening: Opening::Revealed,
                takeaway: "A longer renewal deadline rides out the outage, but it must pass before the lease expires.",
            },
            Step {
                button_label: ["Why not a very long lease?", "A crashes"],
                query_string: "workload=leader&scenario=crash&lease=15",
                premise: "This time the leader crashes, and the standby has to take over.",
                opening: Opening::Revealed,
                takeaway: "After a crash, there is no leader until the lease expires. A longer lease means a longer failover time.",
            },
        ],
        figure_step: 0,
        section_html: section!("leaders"),
    },
];
