// Made from src/link/schema.rs by cargo xtask codegen.

/** The keys of a link, as attributes. */
export interface Keys {
  /** The exercise that the run answers, or 0 for none. Without other keys, it opens the start of that exercise. */
  exercise?: string | number;
  /** The lock service. */
  service?: "etcd" | "zookeeper" | "redis" | "redlock" | "chubby";
  /** What happens to client A. */
  scenario?: "normal" | "pause" | "check-pause" | "overrun" | "delay" | "crash" | "partition" | "clock-jump" | "failover" | "custom";
  /** What the storage checks before it saves: nothing, fencing tokens, versions, or lock values. */
  storage?: "any" | "fencing" | "conditional" | "value";
  /** Whether clients also show their fencing token when they read. */
  mark?: boolean | "on" | "off";
  /** How long a lease lasts, in seconds. */
  lease?: string | number;
  /** How long the fault of the scenario lasts, in seconds. */
  pause?: string | number;
  /** Whether clients renew their lease while they work, each time a third of it is over. `auto` does what the service’s usual library does. `work` stops at the write, as `auto` does in the scenario `delay`. */
  renew?: "auto" | "on" | "off" | "work";
  /** Whether clients look at their lease right before they write. */
  check?: boolean | "on" | "off";
  /** Whether clients stop as soon as they learn that their lease is over. */
  obey?: boolean | "on" | "off";
  /** Whether clients start again, up to two times, if they end without a confirmed write. */
  again?: boolean | "on" | "off";
  /** How long clients work between reading and writing, in seconds. */
  work?: string | number;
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
  /** How long Chubby keeps a lock back after its holder has failed, in seconds. */
  lockdelay?: string | number;
  /** How many servers Redlock has. */
  nodes?: "3" | "5" | "7";
  /** How long clients of Redis and Redlock wait before they try again, in milliseconds. Up to a quarter is added at random. */
  retry?: string | number;
  /** Whether a Redis server counts its holders with `INCR`, as a fencing token. */
  token?: "none" | "incr";
  /** How clients of Redis release the lock: `safe` deletes the key only if it is still their own. */
  release?: "safe" | "naive";
  /** What a Redis client does when it renews a key that it no longer owns. safe: nothing. naive: it sets the key again if it is gone. blind: it extends the key, whoever owns it. */
  extend?: "safe" | "naive" | "blind";
  /** Whether a client of etcd checks that its own key is still there when its turn comes. It does since version 3.5. */
  recheck?: boolean | "on" | "off";
  /** How far the Redis replica is behind, in milliseconds. In the scenario `failover` it does not know A’s lock yet. */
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
  /** Which answer below the run is shown: the search, the map, or the limits of the lease. */
  ask?: string | number;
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
