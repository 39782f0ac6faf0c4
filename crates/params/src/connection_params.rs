//! The settings of a client's connection, as a URL states them.

use locksim_model::Duration;
use locksim_model::protocol::RequestTimeout;

use crate::choices::RenewRetry;
use crate::ranges;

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

    /// Returns only those settings that `other` has too.
    pub(crate) fn restricted_to(self, other: ConnectionParams) -> ConnectionParams {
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
