//! Statements of the lesson and its article on etcd, ZooKeeper, Redis and Redlock, beyond the cases
//! of [`crate::storage`]. Each claim has a case, and is checked without the model.

use Evidence::{BothWrite, ConsecutiveTokens, KeepsLock, Lost, Rejected, Stored, TakeoversOnTicks};

use crate::clients::{Case, ClientAction, Measurement};
use crate::storage;

/// A statement about a real service, and the run that shows it.
pub struct Claim {
    /// The statement, which is also the title of its case.
    pub statement: &'static str,
    query: &'static str,
    evidence: Evidence,
}

/// What a real run must show to confirm a claim.
enum Evidence {
    /// The row ends with the updates of these clients, in this order.
    Stored(&'static str),
    /// Storage accepts both writes, but the row lacks this client’s update.
    Lost(char),
    /// Storage rejects this client’s write, and the row has the other client’s update.
    Rejected(char),
    /// Clients A, B and C get consecutive tokens, although each release also changes the service.
    ConsecutiveTokens,
    /// Clients B and C take over a whole number of ticks apart.
    TakeoversOnTicks,
    BothWrite,
    KeepsLock,
}

/// ZooKeeper’s default `tickTime`, and how far from a tick a takeover may be, in milliseconds.
const TICK_MS: u64 = 2_000;
const TICK_TOLERANCE_MS: u64 = 200;

impl Claim {
    /// Returns the case that tests the claim.
    pub fn case(&self) -> Case {
        storage::case("Statements of the lesson", self.statement, &[self.query])
    }

    /// Returns whether a real run of the claim’s case confirms it.
    pub fn is_confirmed_by(&self, run: &Measurement) -> bool {
        let Ok(timeline) = &run.timeline else { return false };
        let acquired = |client| timeline.time_of((client, ClientAction::Acquires));
        let did = |client, action| timeline.time_of((client, action)).is_some();
        let wrote =
            |client| did(client, ClientAction::Writes) || did(client, ClientAction::WritesLate);
        let lacks_only = |client: char| run.stored == Some("AB".replace(client, ""));
        match self.evidence {
            Stored(body) => run.stored.as_deref() == Some(body),
            Lost(client) => wrote('A') && wrote('B') && lacks_only(client),
            Rejected(client) => did(client, ClientAction::WriteRejected) && lacks_only(client),
            ConsecutiveTokens => {
                matches!(run.tokens[..], [a, b, c] if b == a + 1 && c == b + 1)
                    && run.stored.as_deref() == Some("ABC")
            }
            TakeoversOnTicks => acquired('B').zip(acquired('C')).is_some_and(|(b, c)| {
                (c.abs_diff(b) + TICK_TOLERANCE_MS) % TICK_MS <= 2 * TICK_TOLERANCE_MS
            }),
            BothWrite => wrote('A') && wrote('B'),
            KeepsLock => acquired('A').is_some() && timeline.holder_kept_lock(),
        }
    }
}

/// All claims, in the order of the lesson.
pub const CLAIMS: &[Claim] = &[
    Claim {
        statement: "Client B waits until A has released the lock",
        query: "library=redis-py&work=2",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "Without expiry, a crashed holder keeps the lock",
        query: "library=redis-py&lease=none&faults=crash:A:work",
        evidence: Stored(""),
    },
    Claim {
        statement: "A crashed holder’s key expires",
        query: "library=redis-py&faults=crash:A:work",
        evidence: Stored("B"),
    },
    Claim {
        statement: "A crashed holder’s lease expires",
        query: "library=etcd&faults=crash:A:work",
        evidence: Stored("B"),
    },
    Claim {
        statement: "Without renewal, work that outlasts the lease loses an update",
        query: "library=redis-py&work=8",
        evidence: Lost('A'),
    },
    Claim {
        statement: "With renewal, work may outlast the lease",
        query: "library=redis-py&renew=on&abort=on&work=8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "The library renews the lease during long work",
        query: "library=etcd&work=8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "The library keeps the session alive during long work",
        query: "library=curator&work=8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "An 8 s pause is too long for a renewed 10 s lease",
        query: "library=etcd&lease=10&work=3.2&faults=pause:A:write:8",
        evidence: Lost('A'),
    },
    Claim {
        statement: "A partitioned client aborts at its local lease deadline",
        query: "library=redis-py&renew=on&abort=on&work=8&faults=partition:A-service:work~0.5",
        evidence: Stored("B"),
    },
    Claim {
        statement: "A holder whose work hangs keeps renewing its lease",
        query: "library=etcd&faults=hang:A:work:8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "A holder whose work hangs keeps renewing its key",
        query: "library=redis-py&renew=on&abort=on&faults=hang:A:work:8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "A client can pause between its check and its write",
        query: "library=redis-py&renew=on&abort=on&faults=pause:A:write:8",
        evidence: Lost('B'),
    },
    Claim {
        statement: "Tokens on writes alone lose an update if A writes between B’s read and write",
        query: "library=etcd&lease=3&work=3&faults=pause:A:write:4&storage=fencing",
        evidence: Lost('A'),
    },
    Claim {
        statement: "Tokens on reads close that gap",
        query: "library=etcd&lease=3&work=3&faults=pause:A:write:4&storage=fencing&fence-reads=on",
        evidence: Rejected('A'),
    },
    Claim {
        statement: "With compare-and-set, the first write wins, even if it is late",
        query: "library=etcd&lease=3&work=3&faults=pause:A:write:4&storage=conditional",
        evidence: Rejected('B'),
    },
    Claim {
        statement: "A revision is assigned when a client joins the queue",
        query: "library=etcd&storage=fencing&clients=3&work=2&starts=0,0.6,1.2",
        evidence: ConsecutiveTokens,
    },
    Claim {
        statement: "A zxid is assigned when a client joins the queue",
        query: "library=curator&storage=fencing&clients=3&work=2&starts=0,0.6,1.2",
        evidence: ConsecutiveTokens,
    },
    Claim {
        statement: "Sessions expire only every 2 s",
        query: "library=curator&clients=3&starts=0,0.6,1.2&faults=crash:A:work,crash:B:work",
        evidence: TakeoversOnTicks,
    },
    Claim {
        statement: "A check of the lock value rejects a stale write",
        query: "library=redsync&nodes=5&tries=200&storage=value&faults=pause:A:write:8",
        evidence: Rejected('A'),
    },
    Claim {
        statement: "A lock on five servers survives one clock jump",
        query: "library=redsync&nodes=5&tries=200&work=3&faults=jump:redis3:work:8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "A lock on four of five servers survives one clock jump",
        query: "library=redsync&nodes=5&tries=200&work=3&starts=0,2&request-timeout=0.5&request-retries=0&faults=partition:A-redis5:0,jump:redis4:work:8",
        evidence: Stored("AB"),
    },
    Claim {
        statement: "Two clock jumps break a lock on four of five servers",
        query: "library=redsync&nodes=5&tries=200&work=3&starts=0,2&request-timeout=0.5&request-retries=0&faults=partition:A-redis5:0,jump:redis3:work:8,jump:redis4:work:8",
        evidence: Lost('A'),
    },
    Claim {
        statement: "A job runs twice if B’s timer fires 2 s late",
        query: "library=redis-py&workload=cron&max-wait=0&work=0.5&starts=0,2",
        evidence: BothWrite,
    },
    Claim {
        statement: "A leader with a 15 s lease can ride out an 8 s outage",
        query: "library=etcd&workload=leader&lease=15&faults=outage:service:1:8",
        evidence: KeepsLock,
    },
];
