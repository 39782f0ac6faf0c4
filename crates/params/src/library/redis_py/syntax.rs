//! How redis-py is configured in code.

use crate::library::schedulers;
use crate::library::syntax::Site::{
    Argument, Call, CallWithout, Keyword, Mention, Named, Pair, Positional,
};
use crate::library::syntax::{
    ConfigSyntax, Derivation, Dialect, LockSyntax, OptionSyntax, Reach, Template, Unmodeled,
    ValueSyntax,
};
use crate::schema::{LEASE, MAX_WAIT, RENEW, RENEW_RETRY, REQUEST_RETRIES, REQUEST_TIMEOUT, RETRY};

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    usual_receivers: &["r", "cache", "client", "conn"],
    locks: &[LockSyntax {
        arguments: 1..=8,
        evidence: &["redis", "timeout="],
        foreign: &[
            "timeunit",
            "redisson",
            "redlock",
            "etcd",
            "kazoo",
            "portalocker",
            ",expire=",
            ",ttl=",
        ],
        ..LockSyntax::new(".lock")
    }],
    connections: &["Redis", "StrictRedis", "from_url"],
    tuning: &[
        (
            &REQUEST_TIMEOUT,
            "Pass socket_timeout=0.5 and socket_connect_timeout=0.5 to the Redis client.",
        ),
        (&REQUEST_RETRIES, "Pass retry=Retry(NoBackoff(), retries=0) to the Redis client."),
        (&RENEW_RETRY, "In your renewal loop, try again 0.5 s after a renewal that has failed."),
    ],
    options: &[
        OptionSyntax::of_connection(
            "socket_timeout",
            &REQUEST_TIMEOUT,
            ValueSyntax::SECONDS,
            &[Named("socket_timeout")],
        )
        .unset_means(&REQUEST_TIMEOUT, "none"),
        OptionSyntax::of_connection(
            "the URL’s socket_timeout",
            &REQUEST_TIMEOUT,
            ValueSyntax::Opaque("a timeout in the URL replaces any other"),
            &[Call("from_url")],
        )
        .requiring(&["?socket_timeout=", "&socket_timeout="]),
        OptionSyntax::of_connection(
            "retry=None",
            &REQUEST_RETRIES,
            ValueSyntax::Fixed("0"),
            &[Pair { name: "retry", value: "None" }],
        ),
        OptionSyntax::of_connection(
            "Retry()",
            &REQUEST_RETRIES,
            ValueSyntax::Count,
            &[
                Keyword { call: "Retry", name: "retries" },
                Positional { call: "Retry", index: 1, count: None },
            ],
        )
        .requiring(&["retry=", "redis.retry"])
        .derived(Derivation::ZeroOnly),
        // A client that is given a pool, also by Sentinel, takes the pool’s settings, which have no retries.
        OptionSyntax {
            unless: &["retry="],
            ..OptionSyntax::of_connection(
                "a connection pool",
                &REQUEST_RETRIES,
                ValueSyntax::Fixed("0"),
                &[Call("from_url"), Named("connection_pool"), Call(".master_for")],
            )
        },
        OptionSyntax::new(
            "timeout",
            &LEASE,
            ValueSyntax::SECONDS,
            &[
                Keyword { call: ".lock", name: "timeout" },
                Positional { call: ".lock", index: 1, count: None },
            ],
        )
        .unset_means(&LEASE, "none"),
        OptionSyntax::new(
            "sleep",
            &RETRY,
            ValueSyntax::SECONDS,
            &[
                Keyword { call: ".lock", name: "sleep" },
                Positional { call: ".lock", index: 2, count: None },
                Keyword { call: ".acquire", name: "sleep" },
            ],
        )
        .reaching(Reach::Receiver),
        OptionSyntax::new(
            "blocking_timeout",
            &MAX_WAIT,
            ValueSyntax::SECONDS,
            &[
                Keyword { call: ".lock", name: "blocking_timeout" },
                Keyword { call: ".acquire", name: "blocking_timeout" },
            ],
        )
        .unset_means(&MAX_WAIT, "auto")
        .reaching(Reach::Receiver),
        OptionSyntax::new(
            "blocking_timeout",
            &MAX_WAIT,
            ValueSyntax::Opaque("the order of these parameters depends on the release"),
            &[
                Positional { call: ".lock", index: 3, count: None },
                Positional { call: ".acquire", index: 0, count: None },
            ],
        )
        .reaching(Reach::Receiver),
        OptionSyntax::new(
            "blocking",
            &MAX_WAIT,
            ValueSyntax::Switch(["0", "auto"]),
            &[
                Keyword { call: ".lock", name: "blocking" },
                Keyword { call: ".acquire", name: "blocking" },
            ],
        )
        .reaching(Reach::Receiver),
        OptionSyntax::new("reacquire()", &RENEW, ValueSyntax::RENEWAL, &[Mention(".reacquire")]),
        OptionSyntax::new(
            "extend()",
            &RENEW,
            ValueSyntax::Opaque(
                "extend() adds to the remaining time unless you pass replace_ttl=True",
            ),
            &[Mention(".extend")],
        )
        .reaching(Reach::Receiver),
        OptionSyntax::adding(
            "extend() without replace_ttl=True",
            Unmodeled::AdditiveRenewal,
            &[CallWithout { call: ".extend", without: "true" }],
        )
        .reaching(Reach::Receiver),
        OptionSyntax {
            unless: &[".timeout,replace_ttl=true", ".timeout,true)"],
            ..OptionSyntax::renewal_duration(
                ValueSyntax::SECONDS,
                Reach::Receiver,
                &[Argument(".extend"), Keyword { call: ".extend", name: "additional_time" }],
            )
            .requiring(&["replace_ttl=true", ",true)"])
        },
        OptionSyntax {
            unless: &["thread_local=false"],
            ..OptionSyntax::adding(
                "a renewal without thread_local=False",
                Unmodeled::ThreadLocalToken,
                &[Mention(".reacquire"), Mention(".extend")],
            )
            .requiring(&[
                "threading.thread",
                "threading.timer",
                "fromthreadingimport",
                "threadpoolexecutor(",
                "backgroundscheduler(",
            ])
            .reaching(Reach::Receiver)
        },
    ],
    shared_options: schedulers::UNREAD,
    templates: &[
        Template::new(&LEASE, "timeout={}"),
        Template::new(&MAX_WAIT, "blocking_timeout={}").when(|params| params.max_wait.is_some()),
    ],
    ..ConfigSyntax::new(Dialect::Python)
};
