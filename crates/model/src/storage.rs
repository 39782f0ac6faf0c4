//! The storage that the clients write to.

use super::event::{EventKind, RejectReason, Write};
use super::liveness::PeriodSet;
use super::node::{ClientId, LockValue, Token, Version};
use crate::enumerable::enumerable;

enumerable! {
    /// What the storage asks of a write.
    pub enum StorageCheckKind {
        /// Nothing: every write is accepted.
        Unchecked,
        /// A token no lower than the highest it has seen.
        Fencing,
        /// That the writer has read the version that is stored.
        Conditional,
        /// That nobody has left another lock value since the writer left its own.
        LockValue,
        /// That no message with the same idempotency key has arrived before.
        IdempotencyKey,
        /// That the writer still has its lock, which is in the same database.
        Transaction,
    }
}

/// What the storage checks, with the options of that check.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum StorageCheck {
    /// See [`StorageCheckKind::Unchecked`].
    #[default]
    Unchecked,
    /// See [`StorageCheckKind::Fencing`].
    Fencing {
        /// Whether clients show their token when they read, too.
        on_reads: bool,
        /// Whether the storage asks the lock service about a token, and does not compare it.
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
    /// Which check it is, without its options.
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

    /// Whether the token of a read counts as seen.
    pub fn fences_reads(self) -> bool {
        matches!(self, StorageCheck::Fencing { on_reads: true, .. })
    }

    fn validates_with_service(self) -> bool {
        matches!(
            self,
            StorageCheck::Fencing { validates_with_service: true, .. } | StorageCheck::Transaction
        )
    }
}

/// One value, and what the storage knows to judge the next write by.
///
/// The check and the write are one step: nothing comes between them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Storage {
    check: StorageCheck,
    value: Option<ClientId>,
    version: Version,
    highest_token: Token,
    /// The lock value that a client has left here last.
    lock_value: Option<LockValue>,
    /// Writes on whose tokens the lock service has not said anything yet.
    pending_writes: Vec<Write>,
    /// The idempotency keys of the e-mails that have arrived.
    seen_idempotency_keys: PeriodSet,
}

impl Storage {
    /// An empty storage.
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

    /// Whether writes wait for an answer of the lock service.
    pub fn has_pending_writes(&self) -> bool {
        !self.pending_writes.is_empty()
    }

    /// The writes that have waited, to be decided on again.
    pub fn take_pending_writes(&mut self) -> Vec<Write> {
        std::mem::take(&mut self.pending_writes)
    }

    /// Who wrote the stored value, if anybody has, and its version.
    ///
    /// A token that comes with the request counts as seen. Junqueira calls this marking the
    /// resource. A lock value is kept here, and compared with that of each write.
    pub fn read(
        &mut self,
        token: Option<Token>,
        value: Option<LockValue>,
    ) -> (Option<ClientId>, Version) {
        self.observe_token(token.filter(|_| self.check.fences_reads()));
        self.lock_value = value.or(self.lock_value);
        (self.value, self.version)
    }

    /// Takes or refuses a write. `vouched` is what the lock service says about its token. If that
    /// matters and nobody answers, the write waits, and there is no verdict yet.
    pub fn write(&mut self, write: Write, vouched: Option<bool>) -> Option<EventKind> {
        if self.check.validates_with_service() && vouched.is_none() {
            self.pending_writes.push(write);
            return None;
        }
        if let Some(reason) = self.rejection_reason(&write, vouched == Some(true)) {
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

    fn rejection_reason(&self, write: &Write, vouched: bool) -> Option<RejectReason> {
        let (highest, version, value) = (self.highest_token, self.version, self.lock_value);
        match self.check.kind() {
            StorageCheckKind::Unchecked => None,
            StorageCheckKind::Transaction => (!vouched).then_some(RejectReason::TransactionAborted),
            StorageCheckKind::IdempotencyKey => write
                .period
                .filter(|it| self.seen_idempotency_keys.contains(*it))
                .map(|_| RejectReason::Duplicate),
            StorageCheckKind::Fencing if self.check.validates_with_service() => {
                (!vouched).then_some(RejectReason::InvalidSequencer)
            }
            // A holder may write often, so its own token is let through again and again.
            StorageCheckKind::Fencing => {
                let low = write.token.is_none_or(|token| token < highest);
                low.then_some(RejectReason::StaleToken { highest })
            }
            StorageCheckKind::Conditional => (write.base_version != version)
                .then_some(RejectReason::VersionMismatch { stored: version }),
            StorageCheckKind::LockValue => {
                (write.value != value).then_some(RejectReason::LockValueMismatch { stored: value })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Time;

    const FENCING: StorageCheck =
        StorageCheck::Fencing { on_reads: true, validates_with_service: false };

    const LOW_TOKEN: Token = Token::FIRST;

    fn write(client: ClientId, token: Token, base_version: Version) -> Write {
        let value = Some(LockValue::new(0, client));
        Write { client, token: Some(token), value, base_version, sent_at: Time::ZERO, period: None }
    }

    fn write_rejection(storage: &mut Storage, write: Write) -> Option<RejectReason> {
        match storage.write(write, Some(true)) {
            Some(EventKind::WriteRejected { reason, .. }) => Some(reason),
            _ => None,
        }
    }

    #[test]
    fn with_fencing_a_lower_token_is_refused_and_an_equal_one_is_not() {
        let mut storage = Storage::new(FENCING);
        let (high, base) = (LOW_TOKEN.next(), Version::default());
        assert_eq!(write_rejection(&mut storage, write(ClientId::B, high, base)), None);
        assert_eq!(write_rejection(&mut storage, write(ClientId::B, high, base)), None);
        let why = write_rejection(&mut storage, write(ClientId::A, LOW_TOKEN, base));
        assert_eq!(why, Some(RejectReason::StaleToken { highest: high }));
        assert_eq!(storage.read(None, None).0, Some(ClientId::B));
    }

    #[test]
    fn a_token_that_came_with_a_read_counts_as_seen() {
        let mut storage = Storage::new(FENCING);
        storage.read(Some(LOW_TOKEN.next()), None);
        let why = write_rejection(&mut storage, write(ClientId::A, LOW_TOKEN, Version::default()));
        assert_eq!(why, Some(RejectReason::StaleToken { highest: LOW_TOKEN.next() }));
    }

    #[test]
    fn without_a_check_every_write_is_taken() {
        let mut storage = Storage::new(StorageCheck::Unchecked);
        let base = Version::default();
        storage.write(write(ClientId::B, LOW_TOKEN.next(), base), Some(true));
        storage.write(write(ClientId::A, LOW_TOKEN, base), Some(false));
        assert_eq!(storage.read(None, None), (Some(ClientId::A), base.next().next()));
    }

    #[test]
    fn with_conditional_writes_the_first_of_two_writers_wins() {
        let mut storage = Storage::new(StorageCheck::Conditional);
        let base = Version::default();
        assert_eq!(write_rejection(&mut storage, write(ClientId::A, LOW_TOKEN, base)), None);
        let why = write_rejection(&mut storage, write(ClientId::B, LOW_TOKEN.next(), base));
        assert_eq!(why, Some(RejectReason::VersionMismatch { stored: base.next() }));
    }

    #[test]
    fn with_lock_values_only_the_last_client_to_store_its_value_can_write() {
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
