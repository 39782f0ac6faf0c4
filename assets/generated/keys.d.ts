// Made from crates/params/src/schema.rs by cargo xtask codegen.

/** The keys of a link, as attributes. */
export interface Keys {
  /** The exercise that the run answers, or 0 for none. Without other keys, the page opens the start of that exercise, or says that there is none. */
  exercise?: string | number;
  /** A client library. The clients behave as it does. It also sets the service, the workload and its own defaults. Other keys override these. */
  library?: "none" | "client-go" | "etcd" | "patroni" | "shedlock" | "redisson" | "redis-py" | "node-redlock" | "redsync" | "laravel" | "curator";
  /** The lock service. */
  service?: "etcd" | "zookeeper" | "redis" | "redlock" | "chubby" | "kubernetes" | "postgres" | "shedlock" | "consul";
  /** What clients do with the lock: one update, a scheduled job that sends an e-mail, or a leader that keeps writing. */
  workload?: "update" | "cron" | "leader";
  /** What happens to client A. */
  scenario?: "normal" | "pause" | "check-pause" | "overrun" | "delay" | "crash" | "partition" | "clock-jump" | "failover" | "outage" | "hang" | "stop" | "revoke" | "late" | "custom";
  /** What the storage checks before it saves: nothing, fencing tokens, versions, lock values, the idempotency key of a scheduled job, or the lock itself, in the same transaction of an SQL database. */
  storage?: "any" | "fencing" | "conditional" | "value" | "idempotent" | "transaction";
  /** Whether clients also send their fencing token when they read, so that the storage remembers it from then on. */
  mark?: boolean | "on" | "off";
  /** How long a lease lasts, in seconds. With `none`, a key of Redis never expires. PostgreSQL has no lease. */
  lease?: string | number;
  /** How long the fault of the scenario lasts, in seconds. */
  pause?: string | number;
  /** The form of the outage in the scenario `outage`: requests hang until the client’s timeout, they are refused at once, or the servers restart and forget what they had not stored. */
  down?: "hang" | "refuse" | "forget";
  /** Whether clients renew their lease while they work. `auto` does what the service’s usual library does. `work` stops at the write, as `auto` does in the scenario `delay`. */
  renew?: "auto" | "on" | "off" | "work";
  /** Whether clients look at their lease right before they write. */
  check?: boolean | "on" | "off";
  /** Whether clients stop as soon as they learn that their lease is over. */
  obey?: boolean | "on" | "off";
  /** Whether clients start again, up to two times, if they end without a confirmed write. A leader that has given up competes again, any number of times. */
  again?: boolean | "on" | "off";
  /** How long clients work between reading and writing, in seconds. A leader takes at least 0.1. */
  work?: string | number;
  /** How often a scheduled job is due, in seconds. */
  every?: string | number;
  /** How long a client keeps the lock at the least, in seconds, as ShedLock’s `lockAtLeastFor`. A lease that is not renewed still ends it. */
  hold?: string | number;
  /** The time between two renewals, in seconds. `auto` is a third of the lease, half of it with Consul and ShedLock, and 2/15 with Kubernetes (RetryPeriod). A leader on PostgreSQL checks its lock every 5 s. */
  interval?: string | number;
  /** How long a holder tries to renew before it stops its work, in seconds from the start of the first renewal that fails. `auto` does what the service’s usual library does. */
  deadline?: string | number;
  /** Whether a client releases when its write is confirmed, or already when it has sent it, as inside a transaction. */
  unlock?: "confirmed" | "early";
  /** Whether a client that is shut down releases its lock. `auto` does what the service’s usual library does. */
  shutdown?: "auto" | "release" | "keep";
  /** How many clients want the lock. */
  clients?: string | number;
  /** How long a message takes, in milliseconds. */
  latency?: string | number;
  /** How much longer a message can take, at random, in milliseconds. */
  jitter?: string | number;
  /** The random seed, for jitter, waits between two tries, and lock values. */
  seed?: string | number;
  /** The faults of the scenario `custom`. */
  faults?: string | number;
  /** What A does differently in the scenario `custom`: nothing, it checks its lease before it writes, it works for as long as `pause` says, or it works that long and renews its lease. */
  job?: "same" | "checks" | "works" | "renews";
  /** When each client asks for the lock, in seconds. */
  starts?: string | number;
  /** ZooKeeper’s tick, in seconds. */
  tick?: string | number;
  /** The longest session that ZooKeeper grants (`maxSessionTimeout`), in seconds. `auto` is 20 ticks. */
  maxsession?: string | number;
  /** How long a lock is kept back after its holder has failed, in seconds. `auto` is 0 with Chubby and 15 with Consul. */
  lockdelay?: string | number;
  /** Whether ShedLock goes by the database’s clock (`usingDbTime`), and not by the clock of each client. */
  dbtime?: boolean | "on" | "off";
  /** The pool mode of a PgBouncer in front of PostgreSQL. `session` is the same as no pool. */
  pool?: "session" | "transaction";
  /** How long PostgreSQL keeps the connection of a host that does not answer, in seconds: the idle time of TCP keepalive, and all its probes. */
  keepalive?: string | number;
  /** Whether a waiter that polls draws the random waits that delay its takeover most. */
  unlucky?: boolean | "on" | "off";
  /** How many servers Redlock has. */
  nodes?: "1" | "3" | "5" | "7";
  /** How long clients of Redis, Redlock and ShedLock wait before they try again, in milliseconds. Up to a quarter is added at random, unless a library has its own rule. */
  retry?: string | number;
  /** After how many tries a client of Redis, Redlock or ShedLock gives up. A scheduled job always tries once. */
  tries?: string | number;
  /** Whether a scheduled job on a single Redis also sets a key for its period, and never deletes it. Laravel’s `onOneServer()` keeps such a key for an hour. */
  once?: boolean | "on" | "off";
  /** Whether a Redis server counts its holders with `INCR`, as a fencing token. */
  token?: "none" | "incr";
  /** How clients of Redis, ShedLock and Kubernetes release the lock: `safe` frees it only if it is still their own. */
  release?: "safe" | "naive";
  /** What a Redis client does when it renews a key that it no longer owns. safe: nothing. naive: it sets the key again if it is gone. blind: it extends the key, whoever owns it. */
  extend?: "safe" | "naive" | "blind";
  /** Whether a client of etcd checks that its own key is still there when its turn comes. It does since version 3.5. */
  recheck?: boolean | "on" | "off";
  /** How far the replica of Redis, or of ShedLock’s database, is behind, in milliseconds. In the scenario `failover` it does not know A’s lock yet. `storage=transaction` assumes no lag. */
  lag?: string | number;
  /** Whether wrong clocks are set at once or little by little. */
  clock?: "step" | "slew";
  /** How much faster a clock runs while it is slewed, in parts per million. ntpd uses 500, chrony up to 83,333. */
  slew?: string | number;
  /** Whether the storage compares Chubby’s sequencer with the latest it has seen, or asks Chubby. */
  sequencer?: "observed" | "checked";
  /** Whether a server that has lost its keys comes back at once, or only when every lease is over. */
  restart?: "prompt" | "delayed";
  /** Which moment of the run is shown, in seconds. */
  t?: string | number;
  /** An old key. It opens `v1/`, which shows only the figure. */
  embed?: boolean | "on" | "off";
  /** The colours of the page. */
  theme?: "auto" | "light" | "dark";
  /** What readers of an embedded figure can change. */
  controls?: string | number;
  /** A question that stops the run until it is answered: what is stored, or who has the lock. */
  quiz?: string | number;
  /** With `search`, the page searches for a fault that breaks the lock. The old `lease` opens the check with the settings of the run. */
  ask?: string | number;
  /** Whether the run shows only what client A knows: no other lane, no freeze, and no verdict. */
  veil?: boolean | "on" | "off";
  /** Whether the run fills the screen, for a lecture. */
  present?: boolean | "on" | "off";
  /** Whether the answer to the exercise is that it cannot be done. */
  impossible?: boolean | "on" | "off";
  /** A second run, shown below this one. */
  compare?: string;
  /** Several keys at once, as in a link after its question mark. Other attributes override it. */
  query?: string | number;
  /** The name of the figure, for screen readers and while it loads. The default names service and scenario. */
  title?: string | number;
  /** The minimum height, and the height until the figure is loaded. */
  height?: string | number;
  /** With `eager`, an unusual run loads before a reader scrolls to it. So its picture is always printed. */
  loading?: string | number;
}
