//! The storage that the clients write to.

use super::event::{EventKind, Refusal, Write};
use super::liveness::Periods;
use super::node::{ClientId, LockValue, Token, Version};
use crate::enumerable::enumerable;

enumerable! {
    /// What the storage asks of a write.
    pub enum Policy {
        /// Nothing: every write is accepted.
        Any,
        /// A token no lower than the highest it has seen.
        Fencing,
        /// That the writer has read the version that is stored.
        Conditional,
        /// That nobody has left another lock value since the writer left its own.
        Value,
        /// That no message with the same idempotency key has arrived before.
        Idempotent,
        /// That the writer still has its lock, which is in the same database.
        Transaction,
    }
}

/// What the storage checks, with the options of that check.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Check {
    /// See [`Policy::Any`].
    #[default]
    Nothing,
    /// See [`Policy::Fencing`].
    Fencing {
        /// Whether clients show their token when they read, too.
        on_reads: bool,
        /// Whether the storage asks the lock service about a token, and does not compare it.
        asks_service: bool,
    },
    /// See [`Policy::Conditional`].
    Version,
    /// See [`Policy::Value`].
    LockValue,
    /// See [`Policy::Idempotent`].
    IdempotencyKey,
    /// See [`Policy::Transaction`].
    Transaction,
}

impl Check {
    /// Which check it is, without its options.
    pub fn policy(self) -> Policy {
        match self {
            Check::Nothing => Policy::Any,
            Check::Fencing { .. } => Policy::Fencing,
            Check::Version => Policy::Conditional,
            Check::LockValue => Policy::Value,
            Check::IdempotencyKey => Policy::Idempotent,
            Check::Transaction => Policy::Transaction,
        }
    }

    /// Whether the token of a read counts as seen.
    pub fn fences_reads(self) -> bool {
        matches!(self, Check::Fencing { on_reads: true, .. })
    }

    fn asks_service(self) -> bool {
        matches!(self, Check::Fencing { asks_service: true, .. } | Check::Transaction)
    }
}

/// One value, and what the storage knows to judge the next write by.
///
/// The check and the write are one step: nothing comes between them.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Storage {
    check: Check,
    value: Option<ClientId>,
    version: Version,
    highest: Token,
    /// The lock value that a client has left here last.
    lock_value: Option<LockValue>,
    /// Writes on whose tokens the lock service has not said anything yet.
    waiting: Vec<Write>,
    /// The idempotency keys of the e-mails that have arrived.
    received: Periods,
}

impl Storage {
    /// An empty storage.
    pub fn new(check: Check) -> Storage {
        Storage {
            check,
            value: None,
            version: Version::default(),
            highest: Token::default(),
            lock_value: None,
            waiting: Vec::new(),
            received: Periods::default(),
        }
    }

    /// Whether writes wait for an answer of the lock service.
    pub fn is_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// The writes that have waited, to be decided on again.
    pub fn take_waiting(&mut self) -> Vec<Write> {
        std::mem::take(&mut self.waiting)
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
        self.see(token.filter(|_| self.check.fences_reads()));
        self.lock_value = value.or(self.lock_value);
        (self.value, self.version)
    }

    /// Takes or refuses a write. `vouched` is what the lock service says about its token. If that
    /// matters and nobody answers, the write waits, and there is no verdict yet.
    pub fn write(&mut self, write: Write, vouched: Option<bool>) -> Option<EventKind> {
        if self.check.asks_service() && vouched.is_none() {
            self.waiting.push(write);
            return None;
        }
        if let Some(why) = self.refusal(&write, vouched == Some(true)) {
            return Some(EventKind::WriteRejected { write, why });
        }
        self.value = Some(write.client);
        self.version = self.version.next();
        self.see(write.token);
        if let Some(period) = write.period {
            self.received.insert(period);
        }
        Some(EventKind::WriteAccepted { write, version: self.version })
    }

    fn see(&mut self, token: Option<Token>) {
        self.highest = token.map_or(self.highest, |token| token.max(self.highest));
    }

    fn refusal(&self, write: &Write, vouched: bool) -> Option<Refusal> {
        let (highest, version, value) = (self.highest, self.version, self.lock_value);
        match self.check.policy() {
            Policy::Any => None,
            Policy::Transaction => (!vouched).then_some(Refusal::Transaction),
            Policy::Idempotent => {
                write.period.filter(|it| self.received.contains(*it)).map(|_| Refusal::Duplicate)
            }
            Policy::Fencing if self.check.asks_service() => {
                (!vouched).then_some(Refusal::Sequencer)
            }
            // A holder may write often, so its own token is let through again and again.
            Policy::Fencing => {
                let low = write.token.is_none_or(|token| token < highest);
                low.then_some(Refusal::Token { highest })
            }
            Policy::Conditional => {
                (write.base != version).then_some(Refusal::Version { stored: version })
            }
            Policy::Value => (write.value != value).then_some(Refusal::Value { stored: value }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Time;

    const FENCING: Check = Check::Fencing { on_reads: true, asks_service: false };

    const LOW: Token = Token::FIRST;

    fn write(client: ClientId, token: Token, base: Version) -> Write {
        let value = Some(LockValue::new(0, client));
        Write { client, token: Some(token), value, base, sent: Time::ZERO, period: None }
    }

    fn refused(storage: &mut Storage, write: Write) -> Option<Refusal> {
        match storage.write(write, Some(true)) {
            Some(EventKind::WriteRejected { why, .. }) => Some(why),
            _ => None,
        }
    }

    #[test]
    fn with_fencing_a_lower_token_is_refused_and_an_equal_one_is_not() {
        let mut storage = Storage::new(FENCING);
        let (high, base) = (LOW.next(), Version::default());
        assert_eq!(refused(&mut storage, write(ClientId::B, high, base)), None);
        assert_eq!(refused(&mut storage, write(ClientId::B, high, base)), None);
        let why = refused(&mut storage, write(ClientId::A, LOW, base));
        assert_eq!(why, Some(Refusal::Token { highest: high }));
        assert_eq!(storage.read(None, None).0, Some(ClientId::B));
    }

    #[test]
    fn a_token_that_came_with_a_read_counts_as_seen() {
        let mut storage = Storage::new(FENCING);
        storage.read(Some(LOW.next()), None);
        let why = refused(&mut storage, write(ClientId::A, LOW, Version::default()));
        assert_eq!(why, Some(Refusal::Token { highest: LOW.next() }));
    }

    #[test]
    fn without_a_check_every_write_is_taken() {
        let mut storage = Storage::new(Check::Nothing);
        let base = Version::default();
        storage.write(write(ClientId::B, LOW.next(), base), Some(true));
        storage.write(write(ClientId::A, LOW, base), Some(false));
        assert_eq!(storage.read(None, None), (Some(ClientId::A), base.next().next()));
    }

    #[test]
    fn with_conditional_writes_the_first_of_two_writers_wins() {
        let mut storage = Storage::new(Check::Version);
        let base = Version::default();
        assert_eq!(refused(&mut storage, write(ClientId::A, LOW, base)), None);
        let why = refused(&mut storage, write(ClientId::B, LOW.next(), base));
        assert_eq!(why, Some(Refusal::Version { stored: base.next() }));
    }

    #[test]
    fn with_lock_values_only_the_last_client_to_store_its_value_can_write() {
        let mut storage = Storage::new(Check::LockValue);
        let base = Version::default();
        let [a, b] = [ClientId::A, ClientId::B].map(|client| write(client, LOW, base));
        storage.read(None, a.value);
        storage.read(None, b.value);
        assert_eq!(refused(&mut storage, a), Some(Refusal::Value { stored: b.value }));
        assert_eq!(refused(&mut storage, b), None);
    }
}
