//! The server side of a compare-and-set record. The server never expires a lease.

use crate::context::Context;
use crate::counter::counters;
use crate::event::{EventKind, LockEndReason};
use crate::fact::{Effect, Fact, LeaseOrigin, MessageFate};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, ProcessId, Token, Version};
use crate::protocol::QUICK_ELECTION;
use crate::protocol::rules::{RecordRules, ReleaseMode};
use crate::protocol::sessions::server::SERVICE_NODE;
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Owner {
    process: ProcessId,
    identity: LockValue,
    token: Token,
}

/// The server that stores the lock record.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RecordService {
    release: ReleaseMode,
    owner: Option<Owner>,
    version: Version,
    next_token: Token,
    /// The number of leader elections in progress.
    active_elections: u8,
    /// Requests that arrived during an election.
    buffered_requests: Vec<(ProcessId, Request, Time)>,
}

counters!(RecordService { version });

impl RecordService {
    /// Creates a record with no holder.
    pub fn new(rules: RecordRules) -> RecordService {
        RecordService {
            release: rules.release,
            owner: None,
            version: Version::default(),
            next_token: Token::FIRST,
            active_elections: 0,
            buffered_requests: Vec::new(),
        }
    }

    /// Handles a client's request, or buffers it during an election.
    pub fn handle_request(
        &mut self,
        process: ProcessId,
        request: Request,
        request_sent_at: Time,
        context: &mut Context,
    ) {
        if self.is_electing() {
            context.fail_request(process, request, MessageFate::Delayed, Effect::Election);
            return self.buffered_requests.push((process, request, request_sent_at));
        }
        let holder = self.owner_identity();
        let reply = match request {
            Request::Get => Reply::Record { holder, version: self.version },
            Request::CompareAndSwap { version, .. } if version != self.version => Reply::Denied,
            Request::CompareAndSwap { identity, version, is_renewal } => {
                let token = self.set_owner(process, identity, context);
                self.version = version.next();
                let origin = if is_renewal {
                    LeaseOrigin::Renewal(request_sent_at)
                } else {
                    LeaseOrigin::Request
                };
                context.begin_lease(process, origin);
                Reply::Swapped { token, is_renewal }
            }
            Request::Release(identity) => {
                if holder == Some(identity) {
                    self.clear_owner(LockEndReason::Released, context);
                } else if holder.is_some() && self.release == ReleaseMode::Naive {
                    self.clear_owner(LockEndReason::Deleted { by: process.client }, context);
                } else {
                    context.emit_about(
                        process,
                        SERVICE_NODE,
                        EventKind::NothingToRelease { client: process.client },
                    );
                }
                Reply::Released
            }
            Request::Acquire(_)
            | Request::Claim(..)
            | Request::Reacquire
            | Request::Confirm(_)
            | Request::Renew(_)
            | Request::Close => {
                return;
            }
        };
        context.send_to(SERVICE_NODE, process, Message::Reply { reply, request_sent_at });
    }

    /// Starts a leader election in the backing store, and returns its duration.
    pub fn lose_leader(&mut self, context: &mut Context) -> Duration {
        self.active_elections += 1;
        if self.active_elections == 1 {
            context.emit(SERVICE_NODE, EventKind::LeaderLost);
        }
        QUICK_ELECTION
    }

    /// Completes a leader election. If no other election is in progress, handles the buffered
    /// requests.
    pub fn elect_leader(&mut self, context: &mut Context) {
        self.active_elections = self.active_elections.saturating_sub(1);
        if self.active_elections == 0 {
            context.emit(SERVICE_NODE, EventKind::LeaderElected);
            for (process, request, sent_at) in std::mem::take(&mut self.buffered_requests) {
                self.handle_request(process, request, sent_at, context);
            }
        }
    }

    /// Clears the record's holder if it is a process of `client`.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        if self.holder().is_some_and(|holder| holder.client == client) {
            self.clear_owner(LockEndReason::Revoked, context);
        }
    }

    /// Returns the holder named in the record, even if its lease has expired.
    pub fn holder(&self) -> Option<ProcessId> {
        self.owner.map(|owner| owner.process)
    }

    /// Returns whether an election is in progress.
    pub fn is_electing(&self) -> bool {
        self.active_elections > 0
    }

    /// Returns the identity under which the holder appears in the record.
    pub fn owner_identity(&self) -> Option<LockValue> {
        self.owner.map(|owner| owner.identity)
    }

    /// Returns the version of the record.
    pub fn version(&self) -> Version {
        self.version
    }

    /// Names `process` as the holder, and returns its token, which changes only with the identity.
    fn set_owner(
        &mut self,
        process: ProcessId,
        identity: LockValue,
        context: &mut Context,
    ) -> Token {
        let Some(owner) = self.owner.as_mut().filter(|owner| owner.identity == identity) else {
            return self.take_over(process, identity, context);
        };
        if owner.process.precedes(process) {
            owner.process = process;
            let inherited = EventKind::LockInherited { client: process.client };
            context.emit_about(process, SERVICE_NODE, inherited);
        }
        owner.token
    }

    fn take_over(
        &mut self,
        process: ProcessId,
        identity: LockValue,
        context: &mut Context,
    ) -> Token {
        if self.owner.is_some() {
            context.report(Fact::ExpiryClaimed(process.client));
        }
        self.clear_owner(LockEndReason::Expired, context);

        let token = self.next_token;
        self.next_token = token.next();
        self.owner = Some(Owner { process, identity, token });
        context.emit_about(
            process,
            SERVICE_NODE,
            EventKind::Granted { client: process.client, token: Some(token) },
        );
        token
    }

    fn clear_owner(&mut self, reason: LockEndReason, context: &mut Context) {
        if let Some(Owner { process, .. }) = self.owner.take() {
            self.version = self.version.next();
            context.emit_about(
                process,
                SERVICE_NODE,
                EventKind::LockEnded { client: process.client, reason },
            );
        }
    }
}
