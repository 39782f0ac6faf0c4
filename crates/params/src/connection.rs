//! The URL parameters that describe a client's connection, and the connection that they select.

use locksim_model::Duration;
use locksim_model::protocol::{ClientConnection, RequestTimeout};

use crate::choices::RenewRetry;
use crate::library::ConnectionSpec;
use crate::schema::value::AUTO;
use crate::{Key, Params, Resolved, Value, ranges, schema};

/// The URL parameters of a connection.
pub static CONNECTION_KEYS: [&Key; 5] = [
    &schema::REQUEST_TIMEOUT,
    &schema::SILENCE_TIMEOUT,
    &schema::RECONNECT,
    &schema::REQUEST_RETRIES,
    &schema::RENEW_RETRY,
];

/// The settings of a client's connection. `None` leaves one to the client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionParams {
    /// How long a request may go unanswered.
    pub request_timeout: Option<RequestTimeout>,
    /// How long a connection that has gone silent stays in use, which can be [`Duration::FOREVER`].
    pub silence_timeout: Option<Duration>,
    /// The longest backoff before a new connection.
    pub reconnect: Option<Duration>,
    /// How often the client resends a failed request, which can be [`Self::UNLIMITED_RETRIES`].
    pub request_retries: Option<u32>,
    /// What a renewal loop does after an error.
    pub renew_retry: Option<RenewRetry>,
}

impl ConnectionParams {
    /// Every setting is left to the client.
    pub const AUTO: ConnectionParams = ConnectionParams {
        request_timeout: None,
        silence_timeout: None,
        reconnect: None,
        request_retries: None,
        renew_retry: None,
    };

    /// The number of retries of a client that retries for as long as it has time.
    pub const UNLIMITED_RETRIES: u32 = u32::MAX;

    /// Returns these settings, with those of `fallback` for any that are left open.
    #[must_use]
    pub fn or(self, fallback: ConnectionParams) -> ConnectionParams {
        ConnectionParams {
            request_timeout: self.request_timeout.or(fallback.request_timeout),
            silence_timeout: self.silence_timeout.or(fallback.silence_timeout),
            reconnect: self.reconnect.or(fallback.reconnect),
            request_retries: self.request_retries.or(fallback.request_retries),
            renew_retry: self.renew_retry.or(fallback.renew_retry),
        }
    }

    /// Returns the value of one of the [`CONNECTION_KEYS`], unless it is left open.
    pub fn get(self, key: &Key) -> Option<Value> {
        let value = Params { connection: self, ..Params::default() }.get(key);
        if value == Value::Keyword(AUTO) { None } else { Some(value) }
    }

    /// Returns only those settings that `other` has too.
    fn restricted_to(self, other: ConnectionParams) -> ConnectionParams {
        ConnectionParams {
            request_timeout: other.request_timeout.and(self.request_timeout),
            silence_timeout: other.silence_timeout.and(self.silence_timeout),
            reconnect: other.reconnect.and(self.reconnect),
            request_retries: other.request_retries.and(self.request_retries),
            renew_retry: other.renew_retry.and(self.renew_retry),
        }
    }

    /// Clamps every number to its range.
    pub(crate) fn clamped(self) -> ConnectionParams {
        let clamp = |value: Duration, range: std::ops::RangeInclusive<Duration>| {
            value.finite().map_or(value, |value| value.clamp(*range.start(), *range.end()))
        };
        ConnectionParams {
            request_timeout: self.request_timeout.map(|timeout| match timeout {
                RequestTimeout::After(time) => {
                    RequestTimeout::After(clamp(time, ranges::REQUEST_TIMEOUT))
                }
                RequestTimeout::HalfDeadline => timeout,
            }),
            silence_timeout: self.silence_timeout.map(|time| clamp(time, ranges::SILENCE_TIMEOUT)),
            reconnect: (self.reconnect)
                .map(|time| time.clamp(*ranges::RECONNECT.start(), *ranges::RECONNECT.end())),
            request_retries: self.request_retries.map(|count| match count {
                Self::UNLIMITED_RETRIES => count,
                _ => count.min(*ranges::REQUEST_RETRIES.end()),
            }),
            renew_retry: self.renew_retry,
        }
    }
}

impl Params {
    /// Returns the default of each connection setting that applies to this run. Without a library, it is
    /// that of the service's usual client.
    pub fn connection_defaults(&self) -> ConnectionParams {
        let all = self.connection_spec().map_or(ConnectionParams::AUTO, |spec| spec.defaults(self));
        if self.renews() { all } else { ConnectionParams { renew_retry: None, ..all } }
    }

    /// Returns the stated connection settings that apply to this run.
    fn stated_connection(&self) -> ConnectionParams {
        self.connection.restricted_to(self.connection_defaults())
    }

    /// Returns the value of each connection setting that applies to this run.
    pub fn effective_connection(&self) -> ConnectionParams {
        self.stated_connection().or(self.connection_defaults())
    }

    /// Returns the connection settings that the example client has if it is tuned, as far as they apply
    /// to this run.
    pub fn tuned_connection(&self) -> ConnectionParams {
        let tuned = self.connection_spec().map_or(ConnectionParams::AUTO, |spec| spec.tuned);
        tuned.restricted_to(self.connection_defaults())
    }

    /// Returns the spec that describes the connection of a run, or `None` if the run has an ideal one.
    fn active_connection_spec(&self) -> Option<&'static ConnectionSpec> {
        let is_ideal =
            self.library().is_none() && self.stated_connection() == ConnectionParams::AUTO;
        if is_ideal { None } else { self.connection_spec() }
    }

    /// Returns the clients' connection, or `None` if it is the service's own.
    pub(crate) fn client_connection(&self) -> Option<ClientConnection> {
        let real = self.active_connection_spec().map(|spec| spec.connect(self));
        if !self.retries_watch() || self.watch_retry.is_zero() {
            return real;
        }
        let connection = real.unwrap_or(self.profile().connection);
        Some(ClientConnection { watch_retry: Some(self.watch_retry), ..connection })
    }

    /// Returns whether chance decides how soon a client reaches the service after an outage.
    pub(crate) fn recovers_at_random(&self) -> bool {
        self.client_connection().is_some_and(|connection| connection.recovers_at_random())
    }
}

impl Resolved {
    /// Returns the run with a real connection. If it has the ideal one, it gets that of its service's
    /// usual client, if there is one.
    #[must_use]
    pub fn with_real_connection(&self) -> Resolved {
        if self.params().active_connection_spec().is_some() {
            return *self;
        }
        self.edit(|params| params.connection = params.connection_defaults())
    }
}
