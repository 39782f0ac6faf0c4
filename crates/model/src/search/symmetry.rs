//! Symmetry reduction: a fault on one of several interchangeable lock servers represents the same
//! fault on each of them.

use crate::node::ServerId;
use crate::setup::Setup;

/// A set of lock servers.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ServerSet(u8);

impl ServerSet {
    /// Returns the servers that are interchangeable because no fault in `setup` targets them
    /// individually. With jitter, the set is empty, because each server's messages have their own
    /// latency.
    pub fn symmetric(setup: &Setup) -> ServerSet {
        let mut servers = ServerSet(0);
        if setup.jitter.is_zero() {
            servers.0 = (1 << setup.servers()) - 1;
        }
        for fault in setup.faults.iter() {
            if let Some(server) = fault.target.server() {
                servers.remove(server);
            }
        }
        servers
    }

    pub fn remove(&mut self, server: ServerId) {
        self.0 &= !(1 << server.index());
    }

    pub fn contains(self, server: ServerId) -> bool {
        self.0 & 1 << server.index() != 0
    }

    pub fn is_first(self, server: ServerId) -> bool {
        self.0.trailing_zeros() as usize == server.index()
    }

    pub fn count(self) -> u32 {
        self.0.count_ones()
    }
}
