//! The lesson chapters. Their article sections are in the `chapters` directory.

use locksim_analysis::failure_map::{FaultSite, Statement};
use locksim_model::Duration;
use locksim_params::{Quiz, QuizSubject};

use super::chapter::{Chapter, Control, Example, LessonActivity, LessonStep, Protection};

/// The number of chapters on the main path. The rest are optional, and the summary links to them.
pub const NUMBERED_CHAPTERS: usize = 8;

/// The main points of the lesson summary. Each is a statement followed by its explanation.
pub const TAKEAWAYS: [(&str, &str); 3] = [
    (
        "Any lock that expires can have two holders.",
        "A pause, a delayed write or a Redis failover is enough. A longer lease, renewal and a check \
         before the write cannot rule it out.",
    ),
    (
        "For efficiency, the simplest lock will do.",
        "If a failure only repeats work, such as refilling a cache or resizing an image, use one Redis server.",
    ),
    (
        "For correctness, the receiver has to check.",
        "For an account balance, use compare-and-set, or a fencing token on reads and writes. For a \
         card payment, send an idempotency key. If the receiver checks nothing, no lock rules out a \
         duplicate.",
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

/// Asks a question `millis` into the run, before the diagram gives away its answer.
const fn quiz(subject: QuizSubject, millis: u64) -> Quiz {
    Quiz { subject, at: Some(Duration::from_millis(millis)) }
}

// The runs that fail in one step and are fixed in a later one.
const CRASH_WITHOUT_EXPIRY: &str = "service=redis&scenario=crash&lease=none";
const DELAYED_WRITE: &str = "service=redis&scenario=delay&work=2";
const FENCING_GAP: &str = "storage=fencing&pause=4.5&pause-at=write&renew=off&work=2";
const LATE_TIMER: &str = "workload=cron&scenario=late&lease=30&pause=2";

const LATE_TIMER_WITH_REDIS: &str = "service=redis&workload=cron&scenario=late&pause=2";

const BEFORE_CHOICE: &str = "Nothing fails in this run. Your choice will be tested with a fault.";

// The best protection in each of the closing choices.
const REPORT_WITH_REDIS: Example = Example {
    query_string: LATE_TIMER_WITH_REDIS,
    takeaway: "B’s timer fires late. This duplicate is acceptable, because it harms nobody. Redis with a lease is enough for a lock that is only for efficiency.",
};
const BALANCE_WITH_COMPARE_AND_SET: Example = Example {
    query_string: "storage=conditional&pause=4.5&pause-at=write&renew=off&retry-work=on&work=2",
    takeaway: "Compare-and-set keeps both deposits, however long A pauses. Here A’s write arrives first, so B retries.",
};
const INVOICE_WITH_KEY: Example = Example {
    query_string: "service=redis&workload=cron&scenario=late&storage=idempotent&pause=2",
    takeaway: "An idempotency key works whatever the lock does. B’s timer fires late, so both clients send the email, but the receiver drops the second.",
};

/// All chapters, in order.
pub static CHAPTERS: &[Chapter] = &[
    Chapter {
        id: "lock",
        title: "A lock between machines",
        steps: &[LessonStep {
            id: "lock",
            title: "A mutex between machines",
            premise: "Clients A and B run on different machines. Each reads a file, adds a line, and writes it back. They share no memory, so they ask a lock service: a server, here Redis, that grants the lock to one client at a time. This lesson takes about 20 minutes.",
            has_state_view: false,
            activity: LessonActivity::Observation(Example {
                query_string: "service=redis&scenario=normal&lease=none&work=2",
                takeaway: "Time runs from left to right. Client B waits until A releases the lock, so it reads A’s line and adds its own.",
            }),
        }],
        figure: "service=redis&scenario=normal&lease=none&work=2",
        section_html: section!("lock"),
    },
    Chapter {
        id: "expiry",
        title: "Why locks expire",
        steps: &[
            LessonStep {
                id: "crash",
                title: "The holder crashes",
                premise: "Redis keeps this lock until its holder releases it. Client A acquires it, and crashes before it has written anything. Client B keeps asking for the lock, and writes only if it acquires it.",
                has_state_view: false,
                activity: LessonActivity::Prediction(
                    quiz(QuizSubject::Stored, 340),
                    Example {
                        query_string: CRASH_WITHOUT_EXPIRY,
                        takeaway: "A mutex disappears with its process, but this lock outlives its holder. Nobody releases it, so B waits forever.",
                    },
                ),
            },
            LessonStep {
                id: "lease",
                title: "A lock that expires",
                premise: "The service cannot tell a crashed client from a slow one. So it grants the lock for a limited time, called a lease. Turn on the lease.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Lease of 5\u{a0}s"),
                    start: Example {
                        query_string: CRASH_WITHOUT_EXPIRY,
                        takeaway: "Without a lease, the crashed client keeps the lock.",
                    },
                    goal: Example {
                        query_string: "service=redis&scenario=crash",
                        takeaway: "The lease expires after 5\u{a0}s, so B acquires the lock and writes. But Redis never learned whether A had really crashed.",
                    },
                },
            },
        ],
        figure: "service=redis&scenario=crash",
        section_html: section!("expiry"),
    },
    Chapter {
        id: "pause",
        title: "A pause can lose data",
        steps: &[LessonStep {
            id: "pause",
            title: "The holder only pauses",
            premise: "A process can stop for seconds and then resume, for example during garbage collection. Client A has a 5\u{a0}s lease. Pause A yourself, and resume it late enough that data is lost.",
            has_state_view: true,
            activity: LessonActivity::Experiment {
                control: Control::LivePause,
                start: Example {
                    query_string: "service=redis&pause=3",
                    takeaway: "Client A resumes and writes before B reads, so the file gets both lines.",
                },
                goal: Example {
                    query_string: "service=redis",
                    takeaway: "The lease expired before A wrote, so B acquired the lock and read the same empty file. The later write erased the earlier one: a lost update.",
                },
            },
        }],
        figure: "",
        section_html: section!("pause"),
    },
    Chapter {
        id: "renewal",
        title: "Fixes that do not work",
        steps: &[
            LessonStep {
                id: "renewal",
                title: "Renew the lease",
                premise: "Slow work is just as dangerous: Client A now works for 8\u{a0}s on a 5\u{a0}s lease, without a pause. A background thread can renew the lease, which restarts its 5\u{a0}s. Turn on renewal.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Renewal"),
                    start: Example {
                        query_string: "service=redis&scenario=overrun",
                        takeaway: "Without renewal, the lease expires while A is still working.",
                    },
                    goal: Example {
                        query_string: "service=redis&scenario=overrun&renew=on",
                        takeaway: "Each notch in the top bar is a renewal. Client A keeps the lock until its work is done, and B waits.",
                    },
                },
            },
            LessonStep {
                id: "missed-renewal",
                title: "Renewal and a longer lease",
                premise: "The lease is now 10\u{a0}s, renewed every 3.3\u{a0}s. Client A has read the file. Just before the first renewal, its whole process pauses. Drag the slider to the longest pause that the lease survives.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::ToleranceSlider {
                        range: Duration::from_secs(4)..=Duration::from_secs(9),
                        too_short: "Client A resumes in time to renew, so it keeps the lock. The lease also survives a longer pause.",
                    },
                    start: Example {
                        query_string: "service=redis&lease=10&pause-at=work~3.2&renew=on&work=4",
                        takeaway: "The pause is shorter than the lease, but it stops the renewal thread too, and part of the lease was already used up. Try a shorter pause.",
                    },
                    goal: Example {
                        query_string: "service=redis&lease=10&pause=6.5&pause-at=work~3.2&renew=on&work=4",
                        takeaway: "That is nearly the limit, because only 6.7\u{a0}s of the lease was left when the pause began. You can rely only on the lease minus the renewal interval.",
                    },
                },
            },
            LessonStep {
                id: "check",
                title: "Check before writing",
                premise: "Back to a 5\u{a0}s lease without renewal. Client A now checks its lease just before it writes. First see the run as A does, and then show what really happened.",
                has_state_view: false,
                activity: LessonActivity::ClientView(Example {
                    query_string: "service=redis&scenario=check-pause&work=2",
                    takeaway: "Client A paused between the check and the write. However late you put a check, the client can pause right after it.",
                }),
            },
            LessonStep {
                id: "delay",
                title: "No pause, but a slow network",
                premise: "Client A sends its write well within its lease, but the network delays it for 8\u{a0}s. The 5\u{a0}s lease is not renewed. Client B needs 2\u{a0}s once it has the lock, and each write replaces the whole file.",
                has_state_view: false,
                activity: LessonActivity::Prediction(
                    quiz(QuizSubject::Stored, 3_000),
                    Example {
                        query_string: DELAYED_WRITE,
                        takeaway: "A’s write arrived last and erased B’s line. No client can recall a write, so storage has to check each one when it arrives.",
                    },
                ),
            },
        ],
        figure: "lease=10&pause-at=work~3.25&work=6",
        section_html: section!("renewal"),
    },
    Chapter {
        id: "tokens",
        title: "Let storage check",
        steps: &[
            LessonStep {
                id: "fencing",
                title: "Fencing tokens",
                premise: "Another lock service, etcd, numbers its grants: A gets 33 and B gets 34. With fencing, each write carries this token, and storage rejects one below the highest it has seen. Client A pauses for 8\u{a0}s. Turn on fencing.",
                has_state_view: true,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Fencing"),
                    start: Example {
                        query_string: "pause-at=write&renew=off&work=2",
                        takeaway: "Without fencing, etcd loses an update too.",
                    },
                    goal: Example {
                        query_string: "storage=fencing&pause-at=write&renew=off&work=2",
                        takeaway: "Even with fencing, both clients believed that they held the lock. But storage had seen 34, so it rejected 33. A plain Redis lock has no such token.",
                    },
                },
            },
            LessonStep {
                id: "gap",
                title: "Fencing and a shorter pause",
                premise: "Storage still checks the token of each write, but A pauses for only 4.5\u{a0}s, after 2\u{a0}s of work. Both clients have read the empty file. Client A writes first, with token 33, and B writes a second later, with 34.",
                has_state_view: true,
                activity: LessonActivity::Prediction(
                    quiz(QuizSubject::Stored, 6_000),
                    Example {
                        query_string: FENCING_GAP,
                        takeaway: "Storage had not seen 34 yet, so it accepted 33. Client B then wrote back its old copy. This is the gap in fencing.",
                    },
                ),
            },
            LessonStep {
                id: "strip",
                title: "Every pause in one strip",
                premise: "With fencing, a long pause is safe, but a shorter one may not be. Each point of this strip is a whole run, with longer pauses to the right. Its color is the outcome. Select a point in the red band.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Strip(FaultSite::PauseAfter(Statement::Work)),
                    start: Example {
                        query_string: "storage=fencing&pause-at=write&renew=off&work=2",
                        takeaway: "Left of the red band, A writes before B reads. Right of it, storage has seen B’s token and rejects A’s write.",
                    },
                    goal: Example {
                        query_string: FENCING_GAP,
                        takeaway: "The red band is the gap: A writes after B has read, but before B writes. A test with one long pause would miss it.",
                    },
                },
            },
            LessonStep {
                id: "read-tokens",
                title: "Close the gap",
                premise: "This is a run from the red band, in which A’s write is lost. Storage would learn of the new holder sooner if clients also sent their token when they read. Turn on the token on reads.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Token on reads"),
                    start: Example {
                        query_string: FENCING_GAP,
                        takeaway: "Storage first sees 34 with B’s write, which is too late.",
                    },
                    goal: Example {
                        query_string: "storage=fencing&fence-reads=on&pause=4.5&pause-at=write&renew=off&retry-work=on&work=2",
                        takeaway: "Storage sees 34 when B reads, so it rejects 33 in time. A rejected write is not a lost one: A gets an error and retries, so the file ends with both lines.",
                    },
                },
            },
            LessonStep {
                id: "compare-and-set",
                title: "A check without tokens",
                premise: "Back to the delayed write with Redis, which has no tokens. With compare-and-set (CAS), each write names the version that its client read, and storage rejects it if the file has changed since. Turn on compare-and-set.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Compare-and-set"),
                    start: Example {
                        query_string: DELAYED_WRITE,
                        takeaway: "Without a check, A’s delayed write overwrites a line that A never read.",
                    },
                    goal: Example {
                        query_string: "service=redis&scenario=delay&storage=conditional&retry-work=on&work=2",
                        takeaway: "Client A read version 0 of the file (v0), and B’s write made it v1. So storage rejects A’s write, and A reads the file again.",
                    },
                },
            },
        ],
        figure: "storage=fencing",
        section_html: section!("tokens"),
    },
    Chapter {
        id: "failover",
        title: "When the lock service fails",
        steps: &[
            LessonStep {
                id: "redis-failover",
                title: "Redis fails over",
                premise: "Storage checks nothing again. Redis replies first, and copies a lock to its replica later. It grants A the lock and crashes before copying it. The replica takes over, and B requests the lock while A works.",
                has_state_view: false,
                activity: LessonActivity::Observation(Example {
                    query_string: "service=redis&scenario=failover&work=2",
                    takeaway: "The replica had never heard of A’s lock, so it granted the lock to B. No client paused, and no lease expired.",
                }),
            },
            LessonStep {
                id: "etcd-failover",
                title: "etcd fails over",
                premise: "etcd’s servers elect a leader, which grants a lock only once a majority has stored it. The leader grants A the lock and crashes, so the others elect another. Client B asks while A works for 2\u{a0}s on a 5\u{a0}s lease.",
                has_state_view: false,
                activity: LessonActivity::Prediction(
                    quiz(QuizSubject::Loss, 200),
                    Example {
                        query_string: "scenario=failover&work=2",
                        takeaway: "Any two majorities share a server, so the new leader knows A’s lock, and B waits. That covers a failover, but not a pause.",
                    },
                ),
            },
            LessonStep {
                id: "redlock",
                title: "Redlock and a clock jump",
                premise: "With Redlock, a client holds the lock if it sets a key on three of five independent Redis servers. Here the clock on server 3 jumps ahead, which expires A’s key there. Turn on the partition: a network fault that hides two servers from A.",
                has_state_view: true,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Partition A from servers\u{a0}4,\u{a0}5"),
                    start: Example {
                        query_string: "service=redlock&scenario=custom&faults=jump:redis3:acquired:6",
                        takeaway: "Client A set all five keys, and one jump takes away only one. Four are still a majority, so B waits.",
                    },
                    goal: Example {
                        query_string: "service=redlock&scenario=clock-jump",
                        takeaway: "Client A had only three keys, so one jump lets B set three too. Redlock has no fencing token, but compare-and-set would protect the file.",
                    },
                },
            },
        ],
        figure: "service=redlock&scenario=clock-jump",
        section_html: section!("failover"),
    },
    Chapter {
        id: "jobs",
        title: "A lock for a scheduled job",
        steps: &[
            LessonStep {
                id: "job",
                title: "A scheduled job",
                premise: "Both clients schedule a job every minute: acquire the lock, send an email, and release the lock, all within a second. A client skips the job if the lock is taken. Nothing fails, but B’s timer fires 2\u{a0}s late.",
                has_state_view: false,
                activity: LessonActivity::Prediction(
                    quiz(QuizSubject::Stored, 500),
                    Example {
                        query_string: LATE_TIMER,
                        takeaway: "Client A had already released the lock, which does not record that job 1 is done. And a job that outlasts its lock can overlap with job 2, a minute later.",
                    },
                ),
            },
            LessonStep {
                id: "idempotency",
                title: "Send it only once",
                premise: "Fencing cannot help, because both clients held the lock in turn. But many email and payment APIs accept an idempotency key, such as the job’s ID, and drop a request whose key they have seen. Turn on the key.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Idempotency key"),
                    start: Example {
                        query_string: LATE_TIMER,
                        takeaway: "Without a key, the receiver cannot tell that both emails belong to one job.",
                    },
                    goal: Example {
                        query_string: "workload=cron&scenario=late&storage=idempotent&lease=30&pause=2",
                        takeaway: "Each job still runs twice, but the receiver drops the second email, whatever the lock does.",
                    },
                },
            },
        ],
        figure: "workload=cron&scenario=late&lease=30&pause=2",
        section_html: section!("jobs"),
    },
    Chapter {
        id: "choosing",
        title: "Which lock for which purpose",
        steps: &[
            LessonStep {
                id: "report",
                title: "Protect a report",
                premise: "A scheduled job emails a status report to your team, and a second copy does no harm. You already run Redis. Choose the cheapest lock that is good enough.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Choice(&[
                        Protection {
                            label: "etcd",
                            example: Example {
                                query_string: "workload=cron&scenario=late&pause=2",
                                takeaway: "etcd is more than you need. You would run another cluster, and a late timer still sends a second report.",
                            },
                        },
                        Protection {
                            label: "Redis, no expiry",
                            example: Example {
                                query_string: "service=redis&workload=cron&scenario=crash&lease=none&work=2",
                                takeaway: "A lock without expiry is not good enough. If its holder crashes, nobody ever sends a report again.",
                            },
                        },
                        Protection { label: "Redis with a lease", example: REPORT_WITH_REDIS },
                    ]),
                    start: Example {
                        query_string: "service=redis&workload=cron&scenario=normal",
                        takeaway: BEFORE_CHOICE,
                    },
                    goal: REPORT_WITH_REDIS,
                },
            },
            LessonStep {
                id: "balance",
                title: "Protect a balance",
                premise: "An account is a file with one line for each deposit, and its balance is their sum. The lock is in etcd. Choose the protection that never loses a deposit, however long a client pauses.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Choice(&[
                        Protection {
                            label: "Compare-and-set",
                            example: BALANCE_WITH_COMPARE_AND_SET,
                        },
                        Protection {
                            label: "Token on writes",
                            example: Example {
                                query_string: FENCING_GAP,
                                takeaway: "A token on writes leaves the gap: A writes after B has read, and B erases A’s deposit. Storage would need the token on reads too.",
                            },
                        },
                        Protection {
                            label: "Check before writing",
                            example: Example {
                                query_string: "scenario=check-pause&renew=off&work=2",
                                takeaway: "A check before writing is not enough. Client A pauses right after it, and then erases B’s deposit.",
                            },
                        },
                    ]),
                    start: Example {
                        query_string: "scenario=normal&renew=off&work=2",
                        takeaway: BEFORE_CHOICE,
                    },
                    goal: BALANCE_WITH_COMPARE_AND_SET,
                },
            },
            LessonStep {
                id: "payment",
                title: "Protect an invoice",
                premise: "A scheduled job emails an invoice, and a customer who gets two pays twice. The lock is in Redis. Choose the protection with which the email never arrives twice.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Choice(&[
                        Protection {
                            label: "Longer lease",
                            example: Example {
                                query_string: "service=redis&workload=cron&scenario=late&lease=30&pause=2",
                                takeaway: "A longer lease does not help, because A releases the lock when it is done. B’s timer fires after that, so the customer gets two invoices.",
                            },
                        },
                        Protection { label: "Idempotency key", example: INVOICE_WITH_KEY },
                        Protection {
                            label: "Switch to etcd",
                            example: Example {
                                query_string: LATE_TIMER,
                                takeaway: "etcd does not record that the email was sent. B’s timer fires after A has released the lock, so the customer gets two invoices.",
                            },
                        },
                    ]),
                    start: Example {
                        query_string: "service=redis&workload=cron&scenario=normal",
                        takeaway: BEFORE_CHOICE,
                    },
                    goal: INVOICE_WITH_KEY,
                },
            },
            LessonStep {
                id: "summary",
                title: "Which lock do you need?",
                premise: "Ask what it costs if two clients do the work.",
                has_state_view: false,
                activity: LessonActivity::Summary,
            },
        ],
        figure: "service=redis&workload=cron&scenario=failover&work=3&every=10&starts=0,2",
        section_html: section!("choosing"),
    },
    Chapter {
        id: "map",
        title: "Every pause on one map",
        steps: &[LessonStep {
            id: "map",
            title: "Remove all the red",
            premise: "The failure map shows A’s code, with a strip for a pause after each line. Turn on the fewest defenses that remove all the red.",
            has_state_view: false,
            activity: LessonActivity::Experiment {
                control: Control::Map {
                    redundant: "No red is left, but you can do it with fewer defenses.",
                },
                start: Example {
                    query_string: "renew=off&work=4&map=on",
                    takeaway: "The map still has red, so some pause loses data.",
                },
                goal: Example {
                    query_string: "storage=conditional&renew=off&work=4&map=on",
                    takeaway: "Solved with one defense. Only a check in storage removes all the red.",
                },
            },
        }],
        figure: "storage=fencing&pause=4.5&pause-at=write&renew=off&work=2",
        section_html: section!("map"),
    },
    Chapter {
        id: "leaders",
        title: "Leader election",
        steps: &[
            LessonStep {
                id: "leader",
                title: "A leader and an outage",
                premise: "A leader holds the lock and keeps working, while a standby waits. It steps down if its renewals fail until a deadline. The lease is 15\u{a0}s, and etcd is down for 8\u{a0}s. Turn on the longer deadline.",
                has_state_view: false,
                activity: LessonActivity::Experiment {
                    control: Control::Switch("Deadline of 10\u{a0}s instead of 2\u{a0}s"),
                    start: Example {
                        query_string: "workload=leader&scenario=outage&lease=15&deadline=2",
                        takeaway: "Client A cannot tell an outage from a partition, so it steps down before another client could take over.",
                    },
                    goal: Example {
                        query_string: "workload=leader&scenario=outage&lease=15&deadline=10",
                        takeaway: "The longer deadline rides out this outage. It must not outlast the lease, or two clients could lead at the same time.",
                    },
                },
            },
            LessonStep {
                id: "failover-time",
                title: "The cost of a long lease",
                premise: "A longer lease would allow an even longer deadline. But this time the leader crashes, and the standby has to take over.",
                has_state_view: false,
                activity: LessonActivity::Observation(Example {
                    query_string: "workload=leader&scenario=crash&lease=15",
                    takeaway: "After a crash, there is no leader until the lease expires. A longer lease means a longer failover time.",
                }),
            },
        ],
        figure: "workload=leader&scenario=outage&lease=15&deadline=2",
        section_html: section!("leaders"),
    },
];
