//! How redsync is configured in code.

use crate::library::syntax::Site::{Argument, Call, EmptyCall};
use crate::library::syntax::{
    ConfigSyntax, Dialect, ExternalSetting, LockSyntax, OptionSyntax, Place, Template, ValueSyntax,
};
use crate::schema::{LEASE, RENEW, RETRY, TRIES};

pub static SYNTAX: ConfigSyntax = ConfigSyntax {
    dialect: Dialect::Go,
    excluded_by: &["concurrency.newmutex("],
    locks: &[LockSyntax {
        arguments: 1..=usize::MAX,
        evidence: &["redsync", "rs.newmutex("],
        option_prefix: Some("With"),
        ..LockSyntax::new(".NewMutex")
    }],
    excerpt_markers: &["redsync.WithExpiry", "redsync.WithTries"],
    options: &[
        OptionSyntax::new("WithExpiry", &LEASE, ValueSyntax::NANOS, &[Argument("WithExpiry")]),
        OptionSyntax::new("WithTries", &TRIES, ValueSyntax::Attempts, &[Argument("WithTries")]),
        OptionSyntax::new(
            "WithRetryDelay",
            &RETRY,
            ValueSyntax::NANOS,
            &[Argument("WithRetryDelay")],
        ),
        // A single call does not show that the lock is renewed regularly.
        OptionSyntax::new(
            "Extend()",
            &RENEW,
            ValueSyntax::Opaque,
            &[EmptyCall(".Extend"), Call(".ExtendContext")],
        ),
    ],
    external: &[ExternalSetting { key: &LEASE, unless: &[".newmutex("] }],
    templates: &[
        Template::new(&LEASE, "redsync.WithExpiry({})", Place::LastArgument),
        Template::new(&TRIES, "redsync.WithTries({})", Place::LastArgument)
            .when(|it| it.tries.is_some()),
    ],
};
