//! The exercise definitions. `docs/teaching.md` lists a sample solution for each exercise, and the
//! tests check that those solutions pass.

use locksim_model::FaultKind::{
    ClockJump, ClockRollback, Crash, Delay, Failover, Hang, MessageLoss, Outage, Partition, Pause,
    Restart, Shutdown, SplitBrain,
};
use locksim_model::Property::{Duplicate, LeaseOverlap, LostUpdate, Stepdown, Stuck};
use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{FaultKind, Property};
use locksim_params::schema::{FENCE_READS, LEASE, STORAGE};

use super::Goal::{Break, Defend, ShortestLease};
use super::{Exercise, FaultControls};

/// The fault kinds that several exercises allow. They are listed here so that a change to the
/// search defaults does not affect existing homework.
const COMMON_FAULTS: &[FaultKind] = &[Pause, Crash, Delay, Partition, ClockJump, Restart, Failover];

const fn bounds(property: Property, max_faults: u8, kinds: &[FaultKind]) -> Bounds {
    Bounds { property, max_faults, kinds: FaultKinds::of(kinds) }
}

/// All exercises. URLs refer to them by one-based position, so add new ones at the end.
pub static EXERCISES: &[Exercise] = &[
    Exercise {
        title: "Lose data",
        task: "Clients A and B each add a line to a file under a 5\u{a0}s lease. Change A’s pause so that a line is lost.",
        start_query: "scenario=custom&faults=pause:A:work~0.25:1",
        editable_keys: &[],
        fault_controls: FaultControls::Duration,
        goal: Break(bounds(LostUpdate, 1, &[Pause])),
        hints: &[
            "Client B waits as long as A holds the lock. What frees the lock while A is paused?",
            "Keep A paused until well after its lease has expired.",
        ],
        takeaway: "A lease expires whether or not its holder notices. Two clients can then read the same version of the file.",
    },
    Exercise {
        title: "Beat the check",
        task: "Now each client checks its lease before it writes and aborts if the lease has expired. Use a single pause to cause data loss anyway.",
        start_query: "check=on&abort=on&scenario=custom&faults=pause:A:work~0.25:2",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(LostUpdate, 1, &[Pause])),
        hints: &[
            "The check and the write are separate steps.",
            "Change when the pause starts: open the list labeled “at” and choose a point after the check. The pause must also outlast the lease.",
        ],
        takeaway: "A client can pause right after any check, so no client-side check can close this gap.",
    },
    Exercise {
        title: "No pauses",
        task: "The lock is a Redis key with a 5\u{a0}s lease. Cause data loss with a single fault that is not a pause.",
        start_query: "service=redis&scenario=normal",
        editable_keys: &[],
        fault_controls: FaultControls::All,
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
            "Even if A does everything on time, its write can still arrive late.",
            "Delay A’s write in flight for longer than the lease.",
        ],
        takeaway: "Healthy clients are not enough. The network and the lock service can break the lock too.",
    },
    Exercise {
        title: "The shortest lease",
        task: "Client A works for 40\u{a0}s and renews its etcd lease each time a third of it has elapsed. Find the shortest lease, in whole seconds, that lets A keep the lock through any 12\u{a0}s pause.",
        start_query: "scenario=normal&pause=12&work=40",
        editable_keys: &[&LEASE],
        fault_controls: FaultControls::All,
        goal: ShortestLease,
        hints: &[
            "In the worst case, the pause starts just before a renewal. How much of the lease is left then?",
            "Two thirds of the lease must be more than 12\u{a0}s. etcd grants leases in whole seconds.",
        ],
        takeaway: "If a client renews each time a third of the lease has elapsed, it tolerates a pause of just under two thirds, because a renewal takes time to arrive. A longer lease also means a longer failover time.",
    },
    Exercise {
        title: "Break the fence",
        task: "Storage checks fencing tokens. Cause data loss with a single pause.",
        start_query: "storage=fencing&scenario=custom&faults=pause:A:work~0.25:8",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(LostUpdate, 1, &[Pause])),
        hints: &[
            "Storage rejects token 33 only after it has seen 34. When does it first see 34?",
            "Client A must write after B reads but before B writes. Client B works for less than a second, so try a pause only 0.2\u{a0}s longer than the lease.",
        ],
        takeaway: "Checking fencing tokens only on writes keeps the writes in order, but a stale holder can still write after the new holder has read.",
    },
    Exercise {
        title: "Fix the fence",
        task: "Now defend the lock. A search attacks it with up to two faults. Configure storage so that no data is lost.",
        start_query: "scenario=normal&storage=fencing",
        editable_keys: &[&STORAGE, &FENCE_READS],
        fault_controls: FaultControls::All,
        goal: Defend(bounds(LostUpdate, 2, COMMON_FAULTS)),
        hints: &[
            "In the attack, one client writes between the other client’s read and write.",
            "Storage could learn the new token sooner, or it could detect that the file has changed since the read.",
        ],
        takeaway: "The check must cover the whole interval from read to write. Sending the token with reads does this, and so does compare-and-set.",
    },
    Exercise {
        title: "Two holders with Redis",
        task: "Redis has a replica that lags by 0.1\u{a0}s. A lease is valid for 5\u{a0}s after it is granted, or until it is released. Use a single fault to give A and B valid leases at the same time.",
        start_query: "service=redis&scenario=normal",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(
            LeaseOverlap,
            1,
            &[Pause, Crash, Delay, Partition, ClockJump, Restart, Failover, SplitBrain],
        )),
        hints: &[
            "A pause does not help, because it only lets A’s lease expire. Redis has to lose the key early.",
            "Make the lock service fail as soon as A acquires the lock, before the key is replicated.",
        ],
        takeaway: "A lock is only as reliable as its server’s memory and clock. If the key disappears early, the holder is not notified.",
    },
    Exercise {
        title: "Two holders with Redlock",
        task: "Redlock has three servers here, and a client needs two of them to acquire a 5\u{a0}s lease. Use up to two faults to give A and B valid leases at the same time.",
        start_query: "service=redlock&scenario=normal&nodes=3",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(LeaseOverlap, 2, COMMON_FAULTS)),
        hints: &[
            "Client B needs two servers without A’s key while A is still working. Client A finishes after 0.6\u{a0}s.",
            "One server might never receive A’s key, and another might lose it.",
            "Partition A from server 1 at 0\u{a0}s. Crash server 2 at 0.1\u{a0}s, for only 0.1\u{a0}s.",
        ],
        takeaway: "Any two majorities have a server in common, but that helps only if the server still has the first key.",
    },
    Exercise {
        title: "Two holders with etcd",
        task: "Now the lock is in etcd. Use up to two faults to give A and B valid leases at the same time. Start with an attack that works on Redis.",
        start_query: "scenario=normal",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(LeaseOverlap, 2, COMMON_FAULTS)),
        hints: &[
            "Try what worked with Redis. What does etcd’s new leader know?",
            "A majority stores each grant on disk, and leases use a clock that cannot jump. Not every exercise has a solution.",
        ],
        takeaway: "A majority of etcd’s servers stores each grant, and clock jumps do not affect leases. A client can still keep working after its lease expires, so storage must still check writes.",
    },
    Exercise {
        title: "A counter as the token",
        task: "A Redis counter issues fencing tokens, and the replica lags by 0.1\u{a0}s. Storage checks tokens on both reads and writes. Cause data loss with a single fault.",
        start_query: "service=redis&scenario=normal&storage=fencing&fence-reads=on&token=incr",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(
            LostUpdate,
            1,
            &[Pause, Crash, Delay, Partition, ClockJump, Restart, Failover, SplitBrain],
        )),
        hints: &[
            "Storage accepts the same token twice. Can two clients get the same token?",
            "The counter is on the same server as the lock. Make the lock service fail as soon as A acquires the lock.",
        ],
        takeaway: "Fencing requires tokens that never repeat. A counter that can lose increments cannot guarantee that.",
    },
    Exercise {
        title: "Send it twice",
        task: "Once a minute, A and B both request the lock. The winner sends that minute’s email and holds the lock for at least 10\u{a0}s. Use a single pause to make both send the same email.",
        start_query: "service=redis&workload=cron&lease=30&hold=10&scenario=custom&faults=pause:A:work~0.25:8",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(Duplicate, 1, &[Pause])),
        hints: &[
            "Client B requests the lock only once, at 0.25\u{a0}s. What if that request came later?",
            "Pause B from 0\u{a0}s until A has released the lock.",
        ],
        takeaway: "A lock does not record that a job has run. The receiver can record it if each job has a unique ID, called an idempotency key.",
    },
    Exercise {
        title: "Block everyone",
        task: "The lock has a 5\u{a0}s lease, which a background thread (the watchdog) renews. Use a single fault to make a client wait forever.",
        start_query: "service=redis&renew=on&scenario=custom&faults=crash:A:work~0.25",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(Stuck, 1, &[Pause, Crash, Hang, Shutdown])),
        hints: &[
            "A crash or a pause also stops the watchdog, so the lease expires.",
            "Make A hang and never recover.",
        ],
        takeaway: "A renewal shows that a process is alive, not that it is making progress. Put a timeout on the work.",
    },
    Exercise {
        title: "Unseat a healthy leader",
        task: "Client A is the leader: it holds the lock and renews it every 10\u{a0}s. It steps down if renewal keeps failing for 4\u{a0}s. Use a single etcd outage to make it step down.",
        start_query: "workload=leader&lease=30&deadline=4&scenario=custom&faults=outage:service:1:6",
        editable_keys: &[],
        fault_controls: FaultControls::All,
        goal: Break(bounds(Stepdown, 1, &[Outage])),
        hints: &[
            "Client A does not notice an outage that falls between two renewals.",
            "Start the outage just before 10\u{a0}s.",
        ],
        takeaway: "The renewal deadline determines a leader’s outage tolerance. The deadline must come before the lease expires, so tolerating longer outages requires a longer lease.",
    },
];
