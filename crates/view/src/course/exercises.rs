//! The exercises. `docs/teaching.md` has a solution for each, and the tests grade those.

use locksim_model::FaultKind::{
    ClockJump, ClockRollback, Crash, Delay, Failover, Hang, MessageLoss, Outage, Partition, Pause,
    Restart, Shutdown, SplitBrain,
};
use locksim_model::Property::{Duplicate, LeaseOverlap, LostUpdate, Stepdown, Stuck};
use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{FaultKind, Property};
use locksim_params::schema::{FENCE_READS, LEASE, STORAGE};

use super::Exercise;
use super::Goal::{Break, Defend, ShortestLease};

/// Listed here, so that a new default of the search does not change anybody's homework.
const COMMON_FAULTS: &[FaultKind] = &[Pause, Crash, Delay, Partition, ClockJump, Restart, Failover];

const fn bounds(property: Property, max_faults: u8, kinds: &[FaultKind]) -> Bounds {
    Bounds { property, max_faults, kinds: FaultKinds::of(kinds) }
}

/// All exercises. Links name them by their place, from 1, so new ones go at the end.
pub static EXERCISES: &[Exercise] = &[
    Exercise {
        title: "Lose data",
        task: "A and B each add a line to a file, under a lease of 5\u{a0}s. Change A’s freeze so that a line gets lost.",
        start_query: "scenario=custom&faults=pause:A:work~0.25:1",
        editable_keys: &[],
        goal: Break(bounds(LostUpdate, 1, &[Pause])),
        hints: &[
            "B waits as long as A has the lock. What ends A’s lock while A is frozen?",
            "Let A stay frozen until well after its lease has ended.",
        ],
        takeaway: "A lease ends whether or not its holder notices. Then two clients can read the same old file.",
    },
    Exercise {
        title: "Beat the check",
        task: "Now each client checks its lease before it writes, and stops if the lease is over. Lose data anyway, with one freeze.",
        start_query: "check=on&abort=on&scenario=custom&faults=pause:A:work~0.25:2",
        editable_keys: &[],
        goal: Break(bounds(LostUpdate, 1, &[Pause])),
        hints: &[
            "The check and the write are two steps.",
            "Change when the freeze begins. Open the list that says “at”, and look for a moment after the check. The freeze must also outlast the lease.",
        ],
        takeaway: "A client can freeze right after any check. No check in the client closes that gap.",
    },
    Exercise {
        title: "Nobody freezes",
        task: "The lock is a key in Redis, with a lease of 5\u{a0}s. Lose data with one fault that is not a freeze.",
        start_query: "service=redis&scenario=normal",
        editable_keys: &[],
        goal: Break(bounds(
            LostUpdate,
            1,
            &[
                Crash,
                Delay,
                Partition,
                ClockJump,
                Restart,
                Failover,
                MessageLoss,
                ClockRollback,
                SplitBrain,
            ],
        )),
        hints: &[
            "A can do everything in time, and its write can still arrive late.",
            "Hold up A’s data on its way, for longer than the lease.",
        ],
        takeaway: "Healthy clients are not enough. The network and the lock service can break the lock too.",
    },
    Exercise {
        title: "The shortest lease",
        task: "A works for 40\u{a0}s, and renews its etcd lease whenever a third of the lease is over. Find the shortest lease, in whole seconds, that keeps the lock through any freeze of 12\u{a0}s.",
        start_query: "scenario=normal&pause=12&work=40",
        editable_keys: &[&LEASE],
        goal: ShortestLease,
        hints: &[
            "The worst freeze begins just before a renewal. How much of the lease is left then?",
            "Two thirds of the lease must be more than 12\u{a0}s. etcd grants whole seconds.",
        ],
        takeaway: "With renewal after each third, a little less than two thirds of a lease is certain: a renewal takes time to arrive. A longer lease also means a longer wait after a crash.",
    },
    Exercise {
        title: "Break the fence",
        task: "The storage checks fencing tokens. Make it lose data with one freeze.",
        start_query: "storage=fencing&scenario=custom&faults=pause:A:work~0.25:8",
        editable_keys: &[],
        goal: Break(bounds(LostUpdate, 1, &[Pause])),
        hints: &[
            "The storage refuses 33 only after it has seen 34. When does it first see 34?",
            "A must save after B has read, but before B saves. Try a freeze a little longer than the lease.",
        ],
        takeaway: "A token on writes keeps the writes in order. It does not stop an old holder from writing after the new one has read.",
    },
    Exercise {
        title: "Mend the fence",
        task: "Now you defend. A search attacks your lock with up to two faults. Set up the storage so that no data is lost.",
        start_query: "scenario=normal&storage=fencing",
        editable_keys: &[&STORAGE, &FENCE_READS],
        goal: Defend(bounds(LostUpdate, 2, COMMON_FAULTS)),
        hints: &[
            "In the attack, one client saves between the other’s read and write.",
            "The storage could learn the new token sooner. Or it could notice that the file has changed since the read.",
        ],
        takeaway: "The check must cover the whole time from read to write. Tokens on reads do that, and so do versions.",
    },
    Exercise {
        title: "Two holders with Redis",
        task: "Redis has a replica that lags 0.1\u{a0}s behind. A lease is valid for the 5\u{a0}s that were promised, or until its release. With one fault, give A and B a valid lease at the same time.",
        start_query: "service=redis&scenario=normal",
        editable_keys: &[],
        goal: Break(bounds(
            LeaseOverlap,
            1,
            &[Pause, Crash, Delay, Partition, ClockJump, Restart, Failover, SplitBrain],
        )),
        hints: &[
            "A freeze does not help: it lets A’s lease run out. Redis has to lose the key early.",
            "Let the lock service fail as soon as A has the lock, before the replica knows of it.",
        ],
        takeaway: "A lock is only as reliable as its server’s memory and clock. If the key goes early, nobody tells the holder.",
    },
    Exercise {
        title: "Two holders with Redlock",
        task: "Redlock has three servers here, and a client needs two of them for a lease of 5\u{a0}s. With up to two faults, give A and B a valid lease at the same time.",
        start_query: "service=redlock&scenario=normal&nodes=3",
        editable_keys: &[],
        goal: Break(bounds(LeaseOverlap, 2, COMMON_FAULTS)),
        hints: &[
            "B needs two servers without A’s key, while A still works. A is done after 0.6\u{a0}s.",
            "One server may never get A’s key. Another one may forget it.",
            "Cut A off from server 1 at 0\u{a0}s. Let server 2 die at 0.1\u{a0}s, for only 0.1\u{a0}s.",
        ],
        takeaway: "Two majorities always share a server. This helps only if that server still has the first key.",
    },
    Exercise {
        title: "Two holders with etcd",
        task: "Now the lock is in etcd. With up to two faults, give A and B a valid lease at the same time. Begin with an attack that works on Redis.",
        start_query: "scenario=normal",
        editable_keys: &[],
        goal: Break(bounds(LeaseOverlap, 2, COMMON_FAULTS)),
        hints: &[
            "Try what worked with Redis. What does etcd’s new leader know?",
            "A majority stores each grant on disk, and leases use a clock that cannot jump. Not every task has a solution.",
        ],
        takeaway: "A majority of etcd’s servers stores each grant, and its leases ignore clock jumps. A client can still work on after its lease, so the storage must still check.",
    },
    Exercise {
        title: "A counter as the token",
        task: "A counter in Redis gives out fencing tokens, and the replica lags 0.1\u{a0}s behind. The storage checks them on reads and writes. Lose data with one fault.",
        start_query: "service=redis&scenario=normal&storage=fencing&fence-reads=on&token=incr",
        editable_keys: &[],
        goal: Break(bounds(
            LostUpdate,
            1,
            &[Pause, Crash, Delay, Partition, ClockJump, Restart, Failover, SplitBrain],
        )),
        hints: &[
            "The storage accepts the same token twice. Can two clients get the same one?",
            "The counter is kept with the lock. Let the lock service fail as soon as A has the lock.",
        ],
        takeaway: "Fencing needs tokens that never repeat. A counter that can forget does not give such tokens.",
    },
    Exercise {
        title: "Send it twice",
        task: "Once a minute, A and B both try the lock. The winner sends that minute’s e-mail, and keeps the lock for at least 10\u{a0}s. With one freeze, make both send the same e-mail.",
        start_query: "service=redis&workload=cron&lease=30&hold=10&scenario=custom&faults=pause:A:work~0.25:8",
        editable_keys: &[],
        goal: Break(bounds(Duplicate, 1, &[Pause])),
        hints: &[
            "B tries only once, at 0.25\u{a0}s. What if it tried later?",
            "Freeze B at 0\u{a0}s, until A has released the lock.",
        ],
        takeaway: "A lock does not remember that a job is done. The receiver can, if each job has its own id: an idempotency key.",
    },
    Exercise {
        title: "Stop everybody",
        task: "The lock has a lease of 5\u{a0}s, and a background thread renews it: the watchdog. With one fault, make a client wait for ever.",
        start_query: "service=redis&renew=on&scenario=custom&faults=crash:A:work~0.25",
        editable_keys: &[],
        goal: Break(bounds(Stuck, 1, &[Pause, Crash, Hang, Shutdown])),
        hints: &[
            "A crash or a freeze stops the watchdog too. Then the lease ends.",
            "Let A hang, and never recover.",
        ],
        takeaway: "A renewal shows that a process lives, not that its work goes on. Give the work a time limit.",
    },
    Exercise {
        title: "Unseat a healthy leader",
        task: "A is the leader: it keeps the lock, and renews it every 10\u{a0}s. It gives up if a renewal fails for 4\u{a0}s. Make it give up, with one outage of etcd.",
        start_query: "workload=leader&lease=30&deadline=4&scenario=custom&faults=outage:service:1:6",
        editable_keys: &[],
        goal: Break(bounds(Stepdown, 1, &[Outage])),
        hints: &[
            "A does not notice an outage between two renewals.",
            "Let the outage begin just before 10\u{a0}s.",
        ],
        takeaway: "The deadline decides which outage a leader survives. It must end before the lease does, so more patience needs a longer lease.",
    },
];
