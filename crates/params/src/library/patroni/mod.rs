//! Patroni, which uses a leader key in etcd to determine which PostgreSQL instance is the primary.
//!
//! Patroni renews once per loop, and demotes the primary if etcd is unavailable for `retry_timeout`
//! (`ha.py`, `_handle_dcs_error`). After a failed attempt, it draws a backoff, and gives up if that
//! would leave less than 1 s of the timeout (`dcs/etcd.py`, `api_execute`). A pause can fail only the
//! attempt that it interrupts. PostgreSQL accepts writes for about 0.2 s after a pause, until Patroni
//! demotes it.
//!
//! If its lease is gone, the primary creates the leader key again, and is demoted only if another
//! member has it (`dcs/etcd3.py`, `_update_leader`). A real replica leaves a free key alone while the
//! old primary's API still reports it as the primary. The model's replica cannot reach that API.
//!
//! The leader key holds the member's configured name. A restarted Patroni therefore counts a key that
//! has not expired as its own (`ha.py`, `has_lock`), and attaches it to a new lease (`dcs/etcd3.py`,
//! `_update_leader`).
//!
//! Before a replica acquires the leader key, it waits up to 2 s for the old primary's API (`ha.py`,
//! `fetch_node_status`). The validation rules come from `_validate_and_adjust_timeouts` in
//! `config.py`.

pub(super) mod caveats;
pub(super) mod syntax;

use locksim_model::protocol::{
    ClientConnection, ClientRules, ReleaseTimeout, RequestTimeout, SessionClientRules, Transport,
};
use locksim_model::{AbortPolicy, Duration, ServiceKind, Setup, WorkloadKind};

use super::settings::{Relation, Rule, abort_on};
use super::{
    ConnectionSpec, ExampleClient, Field, Language, LibraryGuide, LibraryId, LibraryNote,
    LibrarySpec, LogMessage, ManualRemedy, NoteTopic, Remedy, Renewer, SymptomId, Unit, Variant,
};
use crate::schema::{DEADLINE, INTERVAL, LEASE, RETRY_WORK, START_TIMEOUT, STORAGE, WORKLOAD};
use crate::{ConnectionParams, Params};

const MIN_TTL: Duration = Duration::from_secs(20);
const MIN_LOOP_WAIT: Duration = Duration::from_secs(1);
const MIN_RETRY_TIMEOUT: Duration = Duration::from_secs(3);

/// The backoff after the first failed attempt. It doubles up to [`MAX_BACKOFF`], and has up to
/// [`MAX_JITTER`] added (`utils.py`, `Retry`).
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const MAX_BACKOFF: Duration = Duration::from_secs(1);
const MAX_JITTER: Duration = Duration::from_millis(800);
const MIN_REQUEST_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns how much of `retry_timeout` must be left after a failed attempt for a retry to be certain.
fn time_for_retry(backoff: Duration) -> Duration {
    backoff + MAX_JITTER + MIN_REQUEST_TIMEOUT
}

/// Returns an upper bound on how much of `retry_timeout` is left when the last attempt is sent.
///
/// A refused attempt takes no time, while one that hangs takes at least a third of what is left
/// (`_calculate_timeouts`, with one address for etcd). A short timeout ends before the backoff has
/// grown, so the result ranges from 2.3 s for a timeout of 3 s to 4.2 s.
fn last_attempt_margin(retry_timeout: Duration) -> Duration {
    let mut left_if_refused = retry_timeout;
    let mut left_if_hung = retry_timeout;
    let mut backoff = FIRST_BACKOFF;
    let mut margin = Duration::ZERO;
    while backoff < MAX_BACKOFF {
        left_if_refused = left_if_refused.saturating_sub(backoff);
        left_if_hung = (left_if_hung * 2 / 3).saturating_sub(backoff);
        backoff = (backoff * 2).min(MAX_BACKOFF);
        let needed = time_for_retry(backoff);
        margin = margin.max(left_if_refused.min(needed)).max(left_if_hung.min(needed * 3 / 2));
    }
    margin.round_up(FIRST_BACKOFF)
}

/// The timeouts in Patroni's dynamic configuration. `None` corresponds to `auto` in a URL.
struct Settings {
    ttl: Duration,
    loop_wait: Option<Duration>,
    retry_timeout: Option<Duration>,
}

impl Settings {
    fn from_params(params: &Params) -> Settings {
        Settings { ttl: params.lease, loop_wait: params.interval, retry_timeout: params.deadline }
    }

    fn configure(&self, setup: &mut Setup) {
        setup.service = setup.service.with_lease(self.ttl);
        setup.interval = self.loop_wait;
        setup.deadline = self.retry_timeout;
        setup.client_rules = ClientRules::Sessions(SessionClientRules {
            renewal_delay: Duration::from_millis(100),
            deadline_margin: last_attempt_margin(self.retry_timeout.unwrap_or_default()),
            late_reply_margin: Some(time_for_retry(FIRST_BACKOFF)),
            takeover_delay: Duration::from_millis(2_200),
            suspends_leadership: true,
            reacquires_free_lock: true,
            keeps_identity: true,
            notification_delay: Duration::from_millis(300),
            release_timeout: ReleaseTimeout::RenewalDeadline,
            ..SessionClientRules::STANDARD
        });
        abort_on(setup, AbortPolicy::OnLockLost);
    }

    fn rules(&self) -> Vec<Rule> {
        let Settings { ttl, loop_wait, retry_timeout } = *self;
        let longest_loop = loop_wait.unwrap_or_default() + retry_timeout.unwrap_or_default() * 2;
        vec![
            Rule::new(&LEASE, ttl, Relation::AtLeast, MIN_TTL),
            Rule::new(&INTERVAL, loop_wait, Relation::AtLeast, MIN_LOOP_WAIT),
            Rule::new(&DEADLINE, retry_timeout, Relation::AtLeast, MIN_RETRY_TIMEOUT),
            Rule::new(&LEASE, ttl, Relation::AtLeast, longest_loop)
                .with_bound_name("loop_wait + 2 × retry_timeout"),
        ]
    }
}

/// Raises each timeout to its minimum, and then lowers `loop_wait` and `retry_timeout`, in this
/// order, until they fit into `ttl`.
fn adjust_timeouts(params: &mut Params) {
    let given = Settings::from_params(&params.with_auto_resolved());
    let ttl = given.ttl.max(MIN_TTL);
    let longest_retry = Duration::from_secs(ttl.saturating_sub(MIN_LOOP_WAIT).as_millis() / 2_000);
    let retry_timeout = given.retry_timeout.unwrap_or_default().max(MIN_RETRY_TIMEOUT);
    let loop_wait = given.loop_wait.unwrap_or_default().min(ttl.saturating_sub(retry_timeout * 2));
    params.lease = ttl;
    params.interval = Some(loop_wait.max(MIN_LOOP_WAIT));
    params.deadline = Some(retry_timeout.min(longest_retry));
}

/// Patroni divides `retry_timeout` among the members of etcd, of which there are usually three
/// (`_calculate_timeouts`). With a single address, it keeps trying until little time is left.
const CONNECTION: ConnectionSpec = ConnectionSpec {
    defaults: |_| ConnectionParams { request_retries: Some(2), ..ConnectionParams::AUTO },
    adapt: |params, settings, connection| {
        let retry_timeout = params.adjusted().with_auto_resolved().deadline.unwrap_or_default();
        let request_timeout = match settings.request_retries {
            None | Some(ConnectionParams::UNLIMITED_RETRIES) => connection.request_timeout,
            Some(retries) => RequestTimeout::After(
                (retry_timeout / (u64::from(retries) + 1)).max(MIN_REQUEST_TIMEOUT),
            ),
        };
        ClientConnection { transport: Transport::ReplacedOnTimeout, request_timeout, ..connection }
    },
    ..ConnectionSpec::PLAIN
};

const BEHAVIOR: &str = "The primary renews every loop_wait and demotes itself if renewals fail \
    for retry_timeout. Its last attempt can come 2.3 to 4.2 s sooner. Patroni adjusts settings \
    that violate its rules and logs a warning.";

pub const UNMODELED_OPTIONS: &[&str] =
    &["failsafe_mode", "watchdog.safety_margin", "primary_stop_timeout", "member_slots_ttl"];

pub static LIBRARY: LibrarySpec = LibrarySpec {
    id: LibraryId::Patroni,
    name: "Patroni",
    aliases: &[],
    version: "4.1.5",
    source_url: "https://github.com/patroni/patroni",
    service: ServiceKind::Etcd,
    workloads: &[WorkloadKind::Leader],
    renewer: Renewer::Library,
    reports_loss: true,
    releases_at_shutdown: true,
    defaults: &[
        (&WORKLOAD, "leader"),
        (&LEASE, "30"),
        (&INTERVAL, "10"),
        (&DEADLINE, "10"),
        (&RETRY_WORK, "on"),
    ],
    configure: |params, setup| Settings::from_params(params).configure(setup),
    connection: CONNECTION,
    rules: |params| Settings::from_params(params).rules(),
    fields: &[
        Field::new("ttl", &LEASE, Unit::WholeSeconds),
        Field::new("loop_wait", &INTERVAL, Unit::WholeSeconds),
        Field::new("retry_timeout", &DEADLINE, Unit::WholeSeconds),
        Field::new("primary_start_timeout", &START_TIMEOUT, Unit::WholeSeconds),
    ],
    adjust: Some(adjust_timeouts),
    manages_storage: true,
};

pub static GUIDE: LibraryGuide = LibraryGuide {
    behavior: BEHAVIOR,
    messages: &[
        LogMessage { text: "Violated the rule", symptom: SymptomId::PrimaryDemoted },
        LogMessage {
            text: "demoting self because DCS is not accessible and I was a leader",
            symptom: SymptomId::PrimaryDemoted,
        },
        LogMessage { text: "Error communicating with DCS", symptom: SymptomId::PrimaryDemoted },
    ],
    remedies: &[Remedy {
        name: "Raise retry_timeout and ttl",
        problem_query: "lease=20&interval=2&deadline=4&scenario=custom&faults=refuse:service:1:8",
        change: &[(&LEASE, "30"), (&DEADLINE, "14")],
    }],
    outage_remedy: Some(ManualRemedy {
        option: "failsafe_mode",
        explanation: "With it, the primary survives an outage of any duration, as long as it can \
            reach every member. If that is enough for you, keep your timeouts. Only longer timeouts \
            help while a member is down too.",
    }),
    notes: &[
        LibraryNote {
            topic: NoteTopic::Change(&STORAGE),
            text: "This applies to data outside this PostgreSQL cluster. If there is none, set \
                “It protects” to “against duplicate work”, because only Patroni’s watchdog \
                protects the database itself.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&LEASE),
            text: "In a running cluster, set these with patronictl edit-config. The values in the \
                file apply only when the cluster is created.",
        },
        LibraryNote { topic: NoteTopic::Outage, text: "failsafe_mode is not modeled." },
        LibraryNote {
            topic: NoteTopic::FailoverField,
            text: "your limit, minus promotion and rerouting",
        },
        LibraryNote {
            topic: NoteTopic::Failover,
            text: "This is the time until a replica holds the leader key. Promotion and client \
                rerouting take additional time, so subtract them from the limit that you enter.",
        },
        LibraryNote {
            topic: NoteTopic::Change(&START_TIMEOUT),
            text: "A sooner failover can lose more commits, unless replication is synchronous.",
        },
        LibraryNote {
            topic: NoteTopic::ChildProcess,
            text: "watchdog.mode: required prevents this.",
        },
    ],
};

pub static EXAMPLE_CLIENT: ExampleClient = ExampleClient {
    language: Language::Python,
    file: "patroni.yml",
    template: include_str!("patroni.yml"),
    variants: &[Variant {
        name: "watchdog",
        title: "A primary",
        query: "lease=20&interval=3&deadline=8",
    }],
};
