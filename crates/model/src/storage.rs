//! The shared storage that clients write to.

use super::event::{EventKind, RejectReason, Write};
use super::liveness::PeriodSet;
use super::node::{ClientId, LockValue, Token, Version};
use crate::counter::counters;
use crate::enumerable::enumerable;

enumerable! {
    /// The condition that a write must meet for storage to accept it.
    pub enum StorageCheckKind {
        /// No condition: every write is accepted.
        Unchecked,
        /// The fencing token must be at least the highest one that storage has seen.
        Fencing,
        /// The write must be based on the stored version (compare-and-set).
        Conditional,
        /// The stored lock value must still be the writer's.
        LockValue,
        /// The idempotency key must not have been seen before.
        IdempotencyKey,
        /// The writer must still hold its lock when it commits. The lock and the data are in the
        /// same database.
        Transaction,
    }
}

/// A storage check with its options.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum StorageCheck {
    /// See [`StorageCheckKind::Unchecked`].
    #[default]
    Unchecked,
    /// See [`StorageCheckKind::Fencing`].
    Fencing {
        /// Whether reads also carry the fencing token.
        on_reads: bool,
        /// Whether storage validates the token with the lock service instead of comparing it
        /// locally.
        validates_with_service: bool,
    },
    /// See [`StorageCheckKind::Conditional`].
    Conditional,
    /// See [`StorageCheckKind::LockValue`].
    LockValue,
    /// See [`StorageCheckKind::IdempotencyKey`].
    IdempotencyKey,
    /// See [`StorageCheckKind::Transaction`].
    Transaction,
}

impl StorageCheck {
    /// Returns the kind of check, without its options.
    pub fn kind(self) -> StorageCheckKind {
        match self {
            StorageCheck::Unchecked => StorageCheckKind::Unchecked,
            StorageCheck::Fencing { .. } => StorageCheckKind::Fencing,
            StorageCheck::Conditional => StorageCheckKind::Conditional,
            StorageCheck::LockValue => StorageCheckKind::LockValue,
            StorageCheck::IdempotencyKey => StorageCheckKind::IdempotencyKey,
            StorageCheck::Transaction => StorageCheckKind::Transaction,
        }
    }

    /// Returns `token`, or `None` if storage does not check fencing tokens.
    pub fn checked_token(self, token: Option<Token>) -> Option<Token> {
        if self.kind() == StorageCheckKind::Fencing { token } else { None }
    }

    /// Returns whether storage records the fencing token of a read.
    pub fn fences_reads(self) -> bool {
        matches!(self, StorageCheck::Fencing { on_reads: true, .. })
    }

    /// Returns whether a write uses the connection that holds the lock, so that a partition from the
    /// lock service blocks it. Reads are not modeled that way.
    pub fn shares_lock_connection(self) -> bool {
        self == StorageCheck::Transaction
    }

    fn validates_with_service(self) -> bool {
        matches!(
            self,
            StorageCheck::Fencing { validates_with_service: true, .. } | StorageCheck::Transaction
        )
    }
}

/// A single stored value, with the state needed to validate the next write.
///
/// The check and the write are atomic.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Storage {
    check: StorageCheck,
    value: Option<ClientId>,
    version: Version,
    highest_token: Token,
    /// The lock value most recently recorded by a read.
    lock_value: Option<LockValue>,
    /// Writes that are waiting for the lock service to validate or commit them.
    pending_writes: Vec<Write>,
    /// The idempotency keys of the accepted emails.
    seen_idempotency_keys: PeriodSet,
}

counters!(Storage { version });

impl Storage {
    /// Creates an empty storage.
    pub fn new(check: StorageCheck) -> Storage {
        Storage {
            check,
            value: None,
            version: Version::default(),
            highest_token: Token::default(),
            lock_value: None,
            pending_writes: Vec::new(),
            seen_idempotency_keys: PeriodSet::default(),
        }
    }

    /// Returns whether any write is waiting for the lock service.
    pub fn has_pending_writes(&self) -> bool {
        !self.pending_writes.is_empty()
    }

    /// Returns whether a write of `client` is waiting for the lock service.
    pub fn has_pending_write_of(&self, client: ClientId) -> bool {
        self.pending_writes.iter().any(|write| write.client == client)
    }

    /// Removes and returns the pending writes so that they can be retried.
    pub fn take_pending_writes(&mut self) -> Vec<Write> {
        std::mem::take(&mut self.pending_writes)
    }

    /// Returns the client that wrote the stored value, if any, and the value's version.
    ///
    /// If reads are fenced, storage records `token` and from then on rejects lower tokens.
    /// Junqueira calls this marking the resource. Storage also records the lock value, to compare
    /// it with that of later writes.
    pub fn read(
        &mut self,
        token: Option<Token>,
        value: Option<LockValue>,
    ) -> (Option<ClientId>, Version) {
        if self.check.fences_reads() {
            self.observe_token(token);
        }
        self.lock_value = value.or(self.lock_value);
        (self.value, self.version)
    }

    /// Accepts or rejects a write, and returns the resulting event.
    ///
    /// `is_valid` is whether the lock service considers the write's token valid, or `None` if the
    /// service is unavailable. If the check depends on the service and it is unavailable, the write
    /// is queued and this returns `None`.
    pub fn write(&mut self, write: Write, is_valid: Option<bool>) -> Option<EventKind> {
        if self.check.validates_with_service() && is_valid.is_none() {
            self.pending_writes.push(write);
            return None;
        }
        if let Some(reason) = self.rejection_reason(&write, is_valid == Some(true)) {
            return Some(EventKind::WriteRejected { write, reason });
        }
        self.value = Some(write.client);
        self.version = self.version.next();
        self.observe_token(write.token);
        if let Some(period) = write.period {
            self.seen_idempotency_keys.insert(period);
        }
        Some(EventKind::WriteAccepted { write, version: self.version })
    }

    fn observe_token(&mut self, token: Option<Token>) {
        self.highest_token =
            token.map_or(self.highest_token, |token| token.max(self.highest_token));
    }

    fn rejection_reason(&self, write: &Write, is_valid: bool) -> Option<RejectReason> {
        match self.check.kind() {
            StorageCheckKind::Unchecked => {}
            StorageCheckKind::Transaction => {
                if !is_valid {
                    return Some(RejectReason::TransactionAborted);
                }
            }
            StorageCheckKind::IdempotencyKey => {
                if write.period.is_some_and(|period| self.seen_idempotency_keys.contains(period)) {
                    return Some(RejectReason::Duplicate);
                }
            }
            StorageCheckKind::Fencing if self.check.validates_with_service() => {
                if !is_valid {
                    return Some(RejectReason::InvalidSequencer);
                }
            }
            // A holder may write repeatedly, so a token equal to the highest is accepted.
            StorageCheckKind::Fencing => {
                if write.token.is_none_or(|token| token < self.highest_token) {
                    return Some(RejectReason::StaleToken { highest: self.highest_token });
                }
            }
            StorageCheckKind::Conditional => {
                if write.base_version != self.version {
                    return Some(RejectReason::VersionMismatch { stored: self.version });
                }
            }
            StorageCheckKind::LockValue => {
                if write.value != self.lock_value {
                    return Some(RejectReason::LockValueMismatch { stored: self.lock_value });
                }
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{Generation, ProcessId};
    use crate::time::Time;
    use crate::workload::WorkloadKind;

    const FENCING: StorageCheck =
        StorageCheck::Fencing { on_reads: true, validates_with_service: false };

    const LOW_TOKEN: Token = Token::FIRST;

    fn write(client: ClientId, token: Token, base_version: Version) -> Write {
        let value = Some(LockValue::new(0, ProcessId::first(client)));
        Write {
            client,
            generation: Generation::FIRST,
            workload: WorkloadKind::Update,
            token: Some(token),
            value,
            base_version,
            sent_at: Time::ZERO,
            period: None,
        }
    }

    fn write_rejection(storage: &mut Storage, write: Write) -> Option<RejectReason> {
        match storage.write(write, Some(true)) {
            Some(EventKind::WriteRejected { reason, .. }) => Some(reason),
            _ => None,
        }
    }

    #[test]
    fn fencing_rejects_lower_token_and_accepts_equal_token() {
        let mut storage = Storage::new(FENCING);
        let (high, base) = (LOW_TOKEN.next(), Version::default());
        assert_eq!(write_rejection(&mut storage, write(ClientId::B, high, base)), None);
        assert_eq!(write_rejection(&mut storage, write(ClientId::B, high, base)), None);
        let reason = write_rejection(&mut storage, write(ClientId::A, LOW_TOKEN, base));
        assert_eq!(reason, Some(RejectReason::StaleToken { highest: high }));
        assert_eq!(storage.read(None, None).0, Some(ClientId::B));
    }

    #[test]
    fn fenced_read_raises_highest_token() {
        let mut storage = Storage::new(FENCING);
        storage.read(Some(LOW_TOKEN.next()), None);
        let reason =
            write_rejection(&mut storage, write(ClientId::A, LOW_TOKEN, Version::default()));
        assert_eq!(reason, Some(RejectReason::StaleToken { highest: LOW_TOKEN.next() }));
    }

    #[test]
    fn unchecked_storage_accepts_every_write() {
        let mut storage = Storage::new(StorageCheck::Unchecked);
        let base = Version::default();
        storage.write(write(ClientId::B, LOW_TOKEN.next(), base), Some(true));
        storage.write(write(ClientId::A, LOW_TOKEN, base), Some(false));
        assert_eq!(storage.read(None, None), (Some(ClientId::A), base.next().next()));
    }

    #[test]
    fn conditional_write_rejects_second_writer() {
        let mut storage = Storage::new(StorageCheck::Conditional);
        let base = Version::default();
        assert_eq!(write_rejection(&mut storage, write(ClientId::A, LOW_TOKEN, base)), None);
        let reason = write_rejection(&mut storage, write(ClientId::B, LOW_TOKEN.next(), base));
        assert_eq!(reason, Some(RejectReason::VersionMismatch { stored: base.next() }));
    }

    #[test]
    fn lock_value_check_accepts_only_latest_value() {
        let mut storage = Storage::new(StorageCheck::LockValue);
        let base = Version::default();
        let [a, b] = [ClientId::A, ClientId::B].map(|client| write(client, LOW_TOKEN, base));
        storage.read(None, a.value);
        storage.read(None, b.value);
        assert_eq!(
            write_rejection(&mut storage, a),
            Some(RejectReason::LockValueMismatch { stored: b.value })
        );
        assert_eq!(write_rejection(&mut storage, b), None);
    }
}
