//! The types that describe how a library is configured in source code. Each library's `syntax.rs`
//! has the data, and the reader in `locksim-check` applies it to a text.

use std::ops::RangeInclusive;

use crate::keyword_enum;
use crate::params::Params;
use crate::schema::{Key, LEASE};

keyword_enum! {
    /// Something in a text that changes how its lock behaves, and that the model does not have.
    Unmodeled {
        /// The shared side of a read-write lock.
        ReadLock = "read-lock",
        /// A Laravel task that only dispatches a job to a queue.
        QueuedJob = "queued-job",
        /// A Curator client that decides differently when its connection counts as lost.
        ErrorPolicy = "error-policy",
        /// A ShedLock provider for a store other than a SQL database.
        Provider = "provider",
        /// A redsync option that changes when a renewal succeeds.
        RenewalOptions = "renewal-options",
        /// A renewal that adds to the remaining lease, instead of starting a new one.
        AdditiveRenewal = "additive-renewal",
        /// A renewal for a duration that is not known to be the lease.
        RenewalDuration = "renewal-duration",
        /// A redis-py renewal in a thread that may not have the lock's token.
        ThreadLocalToken = "thread-local-token",
        /// A waiter's own backoff or time limit.
        Backoff = "backoff",
        /// Another way to choose the next holder, such as a fair lock's queue or a spin lock's backoff.
        Succession = "succession",
        /// A job whose text does not release its lock, which may be left to expire.
        NoRelease = "no-release",
        /// A job that waits for its lock without a time limit, instead of skipping its run.
        BlockingJob = "blocking-job",
        /// A scheduler whose period is not read, and which may decide when the lock is requested.
        Scheduler = "scheduler",
        /// Patroni's `failsafe_mode`.
        Failsafe = "failsafe",
        /// Patroni on ZooKeeper, where `ttl` is a session timeout that the server caps.
        SessionStore = "session-store",
        /// Patroni on Kubernetes, Consul or its own Raft, whose clients retry differently.
        OtherDcs = "other-dcs",
        /// Patroni on version 2 of etcd's API, whose keys expire by a wall clock.
        EtcdV2 = "etcd-v2",
        /// A timeout at the top level of Patroni's own file, where Patroni does not read it.
        IgnoredSetting = "ignored-setting",
        /// Patroni's required watchdog.
        Watchdog = "watchdog",
        /// Another `safety_margin` than Patroni's default, with which its watchdog may reset the host
        /// before the primary would lose its key.
        WatchdogMargin = "watchdog-margin",
        /// A timeout of zero, which is read as the minimum that the library uses instead.
        ZeroTimeout = "zero-timeout",
        /// A duration whose spelling ShedLock rejects, and which is read as it was meant.
        RejectedSpelling = "rejected-spelling",
        /// A Redisson watchdog whose timeout is shorter than one tick of its timer.
        ShortWatchdog = "short-watchdog",
    }
}

/// How one library's locks and settings appear in code and configuration files.
///
/// *Evidence* is a list of lowercase strings, any of which must occur in the text once its comments
/// and whitespace have been removed.
#[derive(Debug)]
pub struct ConfigSyntax {
    /// The language in which the library is usually configured.
    pub dialect: Dialect,
    /// Strings that show that a text without any code is YAML or a command line instead.
    pub yaml_markers: &'static [&'static str],
    /// Evidence that the text uses this library. A whole source file without it has no lock of this
    /// library. Empty if the names of the `locks` are distinctive enough.
    pub package: &'static [&'static str],
    /// The usual names of a client. If there are any, a lock on another receiver is ambiguous unless
    /// the text names the library's service.
    pub usual_receivers: &'static [&'static str],
    /// The constructs that create one lock each.
    pub locks: &'static [LockSyntax],
    /// The options that turn a lock off if they are `false`.
    pub switches: &'static [&'static str],
    /// The calls that create a client. With several, the text does not show which one a lock uses.
    pub clients: &'static [&'static str],
    /// The calls that create a connection to the service. Without one, its settings are guesses, and with
    /// several, the text does not show to which one an option belongs.
    pub connections: &'static [&'static str],
    /// How to give each setting of the connection its tuned value.
    pub tuning: &'static [(&'static Key, &'static str)],
    /// The names of the options that change how all locks of an application behave, and that are
    /// usually in another file than those locks.
    pub providers: &'static [&'static str],
    /// Evidence that the text creates the provider that is modeled.
    pub default_provider: &'static [&'static str],
    /// Evidence of a call that waits for the lock without a time limit, if no option sets one.
    pub blocking_calls: &'static [&'static str],
    /// Evidence that the text gives the [`blocking_calls`](Self::blocking_calls) a time limit.
    pub time_limits: &'static [&'static str],
    /// Evidence of a call that makes one attempt, in place of the [`blocking_calls`](Self::blocking_calls).
    pub single_attempts: &'static [&'static str],
    /// The calls whose first argument limits their wait, and which wait unless that is 0.
    pub timed_calls: &'static [&'static str],
    /// The names that identify the library in an excerpt that has none of the `locks`.
    pub excerpt_markers: &'static [&'static str],
    /// Whether a lock is a line with a bare `SET … NX` command, rather than one of the `locks`.
    pub is_command: bool,
    /// The options to look for.
    pub options: &'static [OptionSyntax],
    /// Further options, which several libraries have in common.
    pub shared_options: &'static [OptionSyntax],
    /// The settings that may be made elsewhere if the text omits them.
    pub external: &'static [ExternalSetting],
    /// The code that makes a setting, for a check without a text. The first template that applies is used.
    pub templates: &'static [Template],
}

impl ConfigSyntax {
    /// Returns the library's own and its shared options.
    pub fn all_options(&self) -> impl Iterator<Item = &'static OptionSyntax> + use<> {
        self.options.iter().chain(self.shared_options)
    }

    /// Returns whether `option` is one of the [`providers`](Self::providers).
    pub fn is_provider(&self, option: &OptionSyntax) -> bool {
        self.providers.contains(&option.name)
    }

    /// Returns whether a text that does not show the setting `key` can be checked with its default.
    pub fn can_assume(&self, key: &Key) -> bool {
        self.external.iter().any(|setting| setting.key == key && setting.is_usually_default)
    }

    pub(super) const fn new(dialect: Dialect) -> ConfigSyntax {
        ConfigSyntax {
            dialect,
            yaml_markers: &[],
            package: &[],
            usual_receivers: &[],
            locks: &[],
            switches: &[],
            clients: &[],
            connections: &[],
            tuning: &[],
            providers: &[],
            default_provider: &[],
            blocking_calls: &[],
            time_limits: &[],
            single_attempts: &[],
            timed_calls: &[],
            excerpt_markers: &[],
            is_command: false,
            options: &[],
            shared_options: &[],
            external: &[],
            templates: &[],
        }
    }
}

/// A family of languages with the same comments and duration syntax.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialect {
    /// Go.
    Go,
    /// Java and Kotlin.
    Java,
    /// JavaScript and TypeScript.
    JavaScript,
    /// PHP.
    Php,
    /// Python.
    Python,
    /// YAML, JSON and command lines, which have no constants.
    Yaml,
}

/// A call, annotation or struct literal that creates a lock.
#[derive(Debug)]
pub struct LockSyntax {
    /// The name before the opening bracket, with any required qualifier, such as `.using` or
    /// `concurrency.NewSession`.
    pub call: &'static str,
    /// The code that configures this lock and no other.
    pub scope: LockScope,
    /// The allowed number of arguments.
    pub arguments: RangeInclusive<usize>,
    /// Evidence that the call belongs to this library, within the call or the lines that declare its
    /// receiver. Empty if the name is distinctive enough.
    pub evidence: &'static [&'static str],
    /// Evidence in the same places that the call belongs to another library.
    pub foreign: &'static [&'static str],
    /// Whether the call creates no lock unless one of the [`ConfigSyntax::switches`] turns it on.
    pub needs_switch: bool,
    /// The types and factory methods from which the call's receiver must come. Empty for any.
    pub receivers: &'static [&'static str],
    /// The prefix of the functional options that follow the first argument, with their package. Any
    /// other argument may hide an option.
    pub option_prefix: Option<&'static str>,
}

impl LockSyntax {
    pub(super) const fn new(call: &'static str) -> LockSyntax {
        LockSyntax {
            call,
            scope: LockScope::Arguments,
            arguments: 0..=usize::MAX,
            evidence: &[],
            foreign: &[],
            needs_switch: false,
            receivers: &[],
            option_prefix: None,
        }
    }
}

/// The extent of the code that configures one lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockScope {
    /// The arguments of the call.
    Arguments,
    /// All annotations of the same method.
    Annotations,
    /// The statement, which is a chain of calls.
    Statement,
}

/// One option of a library.
#[derive(Debug)]
pub struct OptionSyntax {
    /// The library's name for the option.
    pub name: &'static str,
    /// The URL parameter that the option sets. `None` for an option that is not modeled, but that
    /// could be mistaken for one that is.
    pub key: Option<&'static Key>,
    /// What the option adds to the lock, unless it is switched off.
    pub adds: Option<Unmodeled>,
    /// The places in which the option can be written.
    pub sites: &'static [Site],
    /// How the option's value is written.
    pub value: ValueSyntax,
    /// The locks that the option applies to if it is written outside the scope of any lock.
    pub reach: Reach,
    /// Another URL parameter that the presence of the option sets, and its value.
    pub implies: Option<(&'static Key, &'static str)>,
    /// The URL parameter and value that a null or negative value stands for.
    pub if_unset: Option<(&'static Key, &'static str)>,
    /// The URL value that the library uses instead of zero.
    pub if_zero: Option<&'static str>,
    /// The duration in seconds below which the library cannot work, and what such a value adds.
    pub if_below: Option<(f64, Unmodeled)>,
    /// The URL value that zero stands for, if it turns the option off or selects its default.
    pub zero_keyword: Option<&'static str>,
    /// How the setting follows from the option's value, unless the two are the same.
    pub derivation: Option<Derivation>,
    /// A setting, and the URL value of the option if it has the same name or value as that setting.
    /// An option that [`adds`](Self::adds) something does so only if it differs from that setting.
    pub if_same_as: Option<(&'static Key, &'static str)>,
    /// Evidence without which the option belongs to something else. Empty if its name is distinctive.
    pub requires: &'static [&'static str],
    /// Evidence that cancels the option.
    pub unless: &'static [&'static str],
    /// The names of the options that decide the setting instead, if the same lock has one of them.
    pub yields_to: &'static [&'static str],
    /// Returns whether the library can parse a string as the option's value.
    pub accepts_text: fn(&str) -> bool,
    /// Returns whether a new value for these settings can be written in place of the old one.
    pub is_editable: fn(&Params) -> bool,
}

impl OptionSyntax {
    /// Describes an option whose presence changes the behavior of every lock in the text.
    pub(super) const fn adding(
        name: &'static str,
        feature: Unmodeled,
        sites: &'static [Site],
    ) -> OptionSyntax {
        let option = OptionSyntax::unmodeled(name, ValueSyntax::Fixed("on"), sites);
        OptionSyntax { adds: Some(feature), reach: Reach::AllLocks, ..option }
    }

    /// Describes the duration that a call renews a lock for, which is modeled only if it is the lease.
    pub(super) const fn renewal_duration(
        value: ValueSyntax,
        reach: Reach,
        sites: &'static [Site],
    ) -> OptionSyntax {
        OptionSyntax {
            adds: Some(Unmodeled::RenewalDuration),
            if_same_as: Some((&LEASE, "off")),
            ..OptionSyntax::unmodeled("the renewal’s duration", value, sites).reaching(reach)
        }
    }

    pub(super) const fn new(
        name: &'static str,
        key: &'static Key,
        value: ValueSyntax,
        sites: &'static [Site],
    ) -> OptionSyntax {
        OptionSyntax { key: Some(key), ..OptionSyntax::unmodeled(name, value, sites) }
    }

    /// Describes an option of the connection, which all locks in the text share.
    pub(super) const fn of_connection(
        name: &'static str,
        key: &'static Key,
        value: ValueSyntax,
        sites: &'static [Site],
    ) -> OptionSyntax {
        OptionSyntax::new(name, key, value, sites).reaching(Reach::AllLocks)
    }

    pub(super) const fn unmodeled(
        name: &'static str,
        value: ValueSyntax,
        sites: &'static [Site],
    ) -> OptionSyntax {
        OptionSyntax {
            name,
            key: None,
            adds: None,
            sites,
            value,
            reach: Reach::None,
            implies: None,
            if_unset: None,
            if_zero: None,
            if_below: None,
            zero_keyword: None,
            derivation: None,
            if_same_as: None,
            requires: &[],
            unless: &[],
            yields_to: &[],
            accepts_text: |_| true,
            is_editable: |_| true,
        }
    }

    pub(super) const fn reaching(self, reach: Reach) -> OptionSyntax {
        OptionSyntax { reach, ..self }
    }

    pub(super) const fn implying(self, key: &'static Key, value: &'static str) -> OptionSyntax {
        OptionSyntax { implies: Some((key, value)), ..self }
    }

    pub(super) const fn zero_means(self, value: &'static str) -> OptionSyntax {
        OptionSyntax { if_zero: Some(value), ..self }
    }

    pub(super) const fn zero_selects(self, keyword: &'static str) -> OptionSyntax {
        OptionSyntax { zero_keyword: Some(keyword), ..self }
    }

    pub(super) const fn derived(self, derivation: Derivation) -> OptionSyntax {
        OptionSyntax { derivation: Some(derivation), ..self }
    }

    pub(super) const fn requiring(self, evidence: &'static [&'static str]) -> OptionSyntax {
        OptionSyntax { requires: evidence, ..self }
    }

    pub(super) const fn unset_means(self, key: &'static Key, value: &'static str) -> OptionSyntax {
        OptionSyntax { if_unset: Some((key, value)), ..self }
    }
}

/// How a setting follows from the value of an option. Durations are in seconds.
#[derive(Clone, Copy, Debug)]
pub enum Derivation {
    /// The setting is a multiple of the value.
    Scaled {
        /// The factor.
        factor: f64,
        /// The least result.
        min: f64,
    },
    /// The setting is the sum of the value and that of another option.
    Sum {
        /// The least value that the library uses for this option.
        min: f64,
        /// The name of the other option.
        other: &'static str,
        /// The value of the other option if it is missing or zero.
        default: f64,
    },
    /// The setting is the value, as long as another option does not exceed a limit.
    UnlessAbove {
        /// The name of the other option.
        other: &'static str,
        /// The limit.
        max: f64,
    },
    /// Any value but zero also depends on something that is not read.
    ZeroOnly,
}

/// A place in which an option can be written. A call is named as in [`LockSyntax::call`].
#[derive(Clone, Copy, Debug)]
pub enum Site {
    /// `name: value` or `name = value` anywhere. A name that starts with `--` is a flag.
    Named(&'static str),
    /// `name: value` at the top level of a YAML document.
    TopLevel(&'static str),
    /// `name: value` within a YAML mapping.
    Entry {
        /// The key of the entry.
        name: &'static str,
        /// The keys of the mappings in which it is known to apply. Empty for any.
        parents: &'static [&'static str],
    },
    /// The first argument of a call.
    Argument(&'static str),
    /// A positional argument of a call.
    Positional {
        /// The call.
        call: &'static str,
        /// The position of the argument, from 0.
        index: usize,
        /// The number of arguments of the overload, or `None` for any.
        count: Option<usize>,
    },
    /// A keyword argument of a call.
    Keyword {
        /// The call.
        call: &'static str,
        /// The keyword.
        name: &'static str,
    },
    /// A property of the options object of a call. It has the name of the option.
    Property {
        /// The call.
        call: &'static str,
        /// The position of the object, from 0.
        index: usize,
        /// The number of arguments if the object is present.
        count: usize,
    },
    /// A call, whatever its arguments.
    Call(&'static str),
    /// A call, unless one of its arguments ends with certain evidence.
    CallWithout {
        /// The call.
        call: &'static str,
        /// The evidence.
        without: &'static str,
    },
    /// A call whose argument is a Go context that derives from one of certain calls.
    CallWithResultOf {
        /// The call.
        call: &'static str,
        /// Evidence of those calls.
        origins: &'static [&'static str],
    },
    /// A call without arguments.
    EmptyCall(&'static str),
    /// A name, whether it is called or only passed on.
    Mention(&'static str),
    /// An annotation of a method or class that makes a certain call.
    Annotation {
        /// The name of the annotation.
        name: &'static str,
        /// The call.
        around: &'static str,
        /// Evidence in the annotation's arguments that cancels it.
        without: &'static str,
    },
    /// The argument that follows this word of a Redis command, in upper or lower case.
    AfterWord(&'static str),
    /// `name: value` with exactly this value.
    Pair {
        /// The key of the entry.
        name: &'static str,
        /// The value, without quotes.
        value: &'static str,
    },
    /// `name: value` with a value that counts as true in YAML or Patroni, such as `True`, `yes` or `1`.
    Enabled(&'static str),
    /// `name: value` with a number that is zero or negative.
    NotPositive(&'static str),
    /// `name: value` with any value but `except`.
    PairExcept {
        /// The key of the entry.
        name: &'static str,
        /// The value that does not count, without quotes.
        except: &'static str,
    },
}

/// How an option's value is written.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ValueSyntax {
    /// A duration. A bare number counts units of this many seconds.
    Duration(f64),
    /// A number of the `TimeUnit` that is the call's last argument.
    DurationWithTimeUnit,
    /// A duration in milliseconds, or in the `timeUnit` of the same annotation.
    SpringDuration,
    /// A cron expression, which stands for the shortest gap between its runs.
    Cron,
    /// A number that the setting has as it is, such as that of the attempts.
    Count,
    /// A number of retries, which excludes the first attempt.
    Retries,
    /// An array, which stands for its length.
    Length,
    /// A Boolean, and the URL value for `false` and for `true`.
    Switch([&'static str; 2]),
    /// No value: the option's presence stands for this URL value.
    Fixed(&'static str),
    /// A method that schedules a task with this period, unless an argument lists several times.
    Frequency(&'static str),
    /// The option affects its setting in a way that cannot be read, for the given reason.
    Opaque(&'static str),
}

impl ValueSyntax {
    /// A call that renews the lock once.
    pub(super) const RENEWAL: ValueSyntax =
        ValueSyntax::Opaque("one call does not show that the lock is renewed throughout the work");
    pub(super) const NANOS: ValueSyntax = ValueSyntax::Duration(1e-9);
    pub(super) const MILLIS: ValueSyntax = ValueSyntax::Duration(1e-3);
    pub(super) const SECONDS: ValueSyntax = ValueSyntax::Duration(1.0);
    pub(super) const MINUTES: ValueSyntax = ValueSyntax::Duration(60.0);
}

/// The locks to which an option applies if it is written outside the scope of any lock. For other
/// locks, its setting becomes unknown, unless they set it themselves.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reach {
    /// No lock, because the text does not show where the value ends up.
    None,
    /// The lock on which the option's method is called, if the text shows which one that is.
    Receiver,
    /// The locks of the method that the option annotates.
    Method,
    /// The locks whose key is an argument of the option's call, on the same client.
    SameKey,
    /// The locks that contain the option, or whose receiver or last argument is assigned from it.
    Factory,
    /// The lock of a text that has only one.
    SoleLock,
    /// All locks, because the option configures the client or the server.
    AllLocks,
}

/// A setting that may be made where the reader cannot see it.
#[derive(Debug)]
pub struct ExternalSetting {
    /// The URL parameter of the setting.
    pub key: &'static Key,
    /// Evidence that the setting may be made elsewhere. Empty if it normally is.
    pub when: &'static [&'static str],
    /// Evidence that the text includes the place where the setting would be made.
    pub unless: &'static [&'static str],
    /// Whether most users leave the setting at its default, so that an answer for that is useful.
    pub is_usually_default: bool,
}

impl ExternalSetting {
    pub(super) const fn unless(key: &'static Key, evidence: &'static [&'static str]) -> Self {
        ExternalSetting { key, when: &[], unless: evidence, is_usually_default: false }
    }

    pub(super) const fn when(key: &'static Key, evidence: &'static [&'static str]) -> Self {
        ExternalSetting { when: evidence, ..ExternalSetting::unless(key, &[]) }
    }

    pub(super) const fn usually_default(self) -> Self {
        ExternalSetting { is_usually_default: true, ..self }
    }
}

/// The smallest piece of code that makes a setting. It must be part of the example client, if the
/// library has one.
#[derive(Debug)]
pub struct Template {
    /// The URL parameter of the setting.
    pub key: &'static Key,
    /// Returns whether the code is right for these settings.
    pub applies: fn(&Params) -> bool,
    /// The code, with `{}` in place of the value.
    pub code: &'static str,
}

impl Template {
    pub(super) const fn new(key: &'static Key, code: &'static str) -> Template {
        Template { key, applies: |_| true, code }
    }

    pub(super) const fn when(self, applies: fn(&Params) -> bool) -> Template {
        Template { applies, ..self }
    }
}
