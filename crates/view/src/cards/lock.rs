//! The words on the card of the lock service.

use locksim_analysis::run::Failover;
use locksim_analysis::snapshot::{
    EndedLock, FailoverPhase, LeaseState, LockState, ServerState, ServiceState,
};
use locksim_model::event::LockEndReason;
use locksim_model::service::LeaseClock;
use locksim_model::{ClientId, Duration, ServerId, Setup};

use super::Emphasis::{Alert, Quiet};
use super::{OptionalParts, Phrase, describe_offset, format_tenths};
use crate::diagram::text_width;
use crate::text::{labels, server_name, service_name, service_text};

/// The width that the tiles share on the narrowest screen, in pixels of a 12 px font.
const TILES_WIDTH: f64 = 281.0;

/// The card of the lock service.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LockCard {
    /// The name of the service, and what is wrong with it.
    pub service: Phrase,
    /// The holder and its lease.
    pub meter: Meter,
    /// The servers of a multi-server lock or of a failover.
    pub tiles: Vec<ServerTile>,
}

/// The bar that drains with a lease or a lock-delay.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Meter {
    /// The client whose color it has.
    pub holder: Option<ClientId>,
    /// Who holds the lock, or why nobody does.
    pub label: String,
    /// The time that is left, or why there is no countdown.
    pub countdown: String,
    /// How full it is, from 0 to 1,000.
    pub permille: u64,
}

/// One lock server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerTile {
    /// The client whose lock it stores.
    pub owner: Option<ClientId>,
    /// The clients whose keys it had, if it is free and the run is over.
    pub past_owners: Vec<ClientId>,
    /// What it stores or had, or that it is down.
    pub content: Phrase,
    /// Its name, if the run treats the servers differently. It stands out if its clock is off.
    pub label: Option<Phrase>,
}

impl LockCard {
    pub(super) fn of(
        service: &ServiceState,
        setup: &Setup,
        parts: OptionalParts,
        is_over: bool,
    ) -> LockCard {
        let tiles = match parts.failover {
            Some(failover) => failover_tiles(service, &failover),
            None if setup.servers() > 1 => key_tiles(service, setup, parts, is_over),
            None => Vec::new(),
        };
        LockCard { service: condition(service, setup), meter: meter(service, setup), tiles }
    }
}

fn servers(service: &ServiceState) -> impl Iterator<Item = (ServerId, &ServerState)> {
    ServerId::first(ServerId::MAX).zip(&service.servers)
}

fn condition(service: &ServiceState, setup: &Setup) -> Phrase {
    let name = service_name(setup.service.kind());
    let backend = service_text(setup.service.kind()).backend.trim_start_matches("the ");
    let profile = setup.profile();
    let ignores_jumps =
        profile.has_lease() && profile.lease_clock == LeaseClock::Monotonic && setup.slew.is_none();
    let down = servers(service).filter(|(_, server)| server.is_down);
    let server_fault = down.chain(servers(service)).find_map(|(id, server)| {
        let name = if setup.servers() > 1 { server_name(id, setup) } else { backend.into() };
        match describe_offset(server.clock, setup) {
            _ if server.is_down => Some(Alert.of(format!("{name} is down"))),
            Some(_) if ignores_jumps => Some(Quiet.of(format!("{name} ignores clock jump"))),
            Some(offset) => Some(Alert.of(format!("{name}: clock {offset}"))),
            None if server.has_restarted => Some(Alert.of(format!("{name} has restarted"))),
            None => None,
        }
    });

    match (service.failover, server_fault) {
        _ if service.has_outage => Alert.of(format!("{backend} outage")),
        (Some(FailoverPhase::Electing), _) => Alert.of(format!("{name}: election")),
        (Some(FailoverPhase::SplitBrain(_)), _) => Alert.of(format!("{name}: split brain")),
        (_, Some(fault)) => fault,
        (Some(FailoverPhase::Complete), None) => Quiet.of(format!("{name}, after a failover")),
        (None, None) if setup.servers() > 1 => {
            Quiet.of(format!("{name}, {} servers", setup.servers()))
        }
        (None, None) => Quiet.of(name),
    }
}

fn meter(service: &ServiceState, setup: &Setup) -> Meter {
    let profile = setup.profile();
    let still = |label: String, countdown: &str, permille| Meter {
        holder: service.lock.holder(),
        label,
        countdown: countdown.into(),
        permille,
    };
    let draining = |label, left: Duration, whole: Duration| {
        let permille = left.as_micros() * 1_000 / whole.max(left).as_micros();
        still(label, &format!("{} left", format_tenths(left)), permille)
    };
    let keys = |client| {
        let count = service.servers.iter().filter(|server| server.key == Some(client)).count();
        if count == 0 {
            return None;
        }
        Some(format!("{count} of {}", profile.servers))
    };

    match service.lock {
        LockState::Unused => still("Nobody holds the lock".into(), "", 0),
        LockState::Delayed(left) => {
            draining("Lock-delay: no holder".into(), left, profile.lock_delay())
        }
        LockState::Free(end) => match keys(end.client) {
            Some(keys) => still(format!("No holder: {} has only {keys}", end.client), "", 0),
            None => still(format!("Free: {}", describe_end(end)), "", 0),
        },
        LockState::Held { holder, token, lease } => {
            let holder = holder.client;
            let token = setup.check.checked_token(token);
            let label = match token.map(|token| format!("token {token}")).or(keys(holder)) {
                _ if service.is_holder_replaced => format!("{holder}’s old process holds it"),
                Some(detail) => format!("{holder} holds the lock, {detail}"),
                None => format!("{holder} holds the lock"),
            };
            match lease {
                LeaseState::Unlimited => still(label, "no expiry", 1_000),
                LeaseState::Remaining(left) => draining(label, left, profile.granted_lease),
                LeaseState::Suspended => still(label, "timer off", 1_000),
                LeaseState::Expired => {
                    still(format!("{holder}’s lease has expired"), "not yet noticed", 0)
                }
            }
        }
    }
}

fn describe_end(EndedLock { client, reason }: EndedLock) -> String {
    match reason {
        LockEndReason::Released => format!("{client} has released the lock"),
        LockEndReason::Expired => format!("{client}’s lease has expired"),
        LockEndReason::StateLost => format!("no record of {client}’s lock"),
        LockEndReason::Revoked => format!("{client}’s lock was revoked"),
        LockEndReason::Disconnected => format!("{client}’s connection has closed"),
        LockEndReason::NodeFailed => format!("{client}’s node has failed"),
        LockEndReason::ConnectionReused => format!("{client}’s connection was reused"),
        LockEndReason::Deleted { by } => format!("{by} has deleted {client}’s lock"),
    }
}

/// Names the clients whose keys a server had, in as many words as fit into `width` pixels.
fn describe_past_owners(owners: &[ClientId], width: f64) -> String {
    let letters: Vec<String> = owners.iter().map(ClientId::to_string).collect();
    let long = match &letters[..] {
        [only] => format!("had {only}"),
        _ => letters.join(" then "),
    };
    let mut variants = [long, letters.join(", ")].into_iter();
    variants.find(|text| text_width(text, 12, false) <= width).unwrap_or_else(|| letters.concat())
}

/// Returns a tile for each server. Once the run `is_over`, a free one recalls its keys, because those
/// explain the outcome.
fn key_tiles(
    service: &ServiceState,
    setup: &Setup,
    parts: OptionalParts,
    is_over: bool,
) -> Vec<ServerTile> {
    let tile_width = TILES_WIDTH / f64::from(setup.servers());
    let label = |id: ServerId, server: &ServerState| {
        let emphasis = if server.clock.forward == server.clock.backward { Quiet } else { Alert };
        let name = server_name(id, setup);
        let fits = text_width(&name, 12, emphasis != Quiet) <= tile_width;
        emphasis.of(if fits { name } else { id.number().to_string() })
    };
    let tile = |(id, server): (ServerId, &ServerState)| {
        let mut past_owners = Vec::new();
        let content = match server.key {
            Some(owner) => Quiet.of(owner.letter()),
            None if server.is_down || service.has_outage => Alert.of("down"),
            None if is_over && !server.past_owners.is_empty() => {
                past_owners.clone_from(&server.past_owners);
                Quiet.of(describe_past_owners(&past_owners, tile_width))
            }
            None => Quiet.of("free"),
        };
        let label = if parts.has_server_names { Some(label(id, server)) } else { None };
        ServerTile { owner: server.key, past_owners, content, label }
    };
    servers(service).map(tile).collect()
}

fn failover_tiles(service: &ServiceState, failover: &Failover) -> Vec<ServerTile> {
    let storing = |role: &str, owner: Option<ClientId>| ServerTile {
        owner,
        past_owners: Vec::new(),
        content: Quiet.of(owner.map_or("no lock".into(), |owner| format!("{owner}’s lock"))),
        label: Some(Quiet.of(role)),
    };
    let [first, second] = labels::failover_roles(failover);
    let [old, new] = if failover.is_election {
        ["Old leader", "New leader"]
    } else {
        ["Old primary", "Replica, now primary"]
    };
    let replaced = |content: &str| ServerTile { content: Alert.of(content), ..storing(old, None) };

    let holder = service.lock.holder();
    Vec::from(match service.failover {
        None => [storing(first, holder), storing(second, service.replicated_holder)],
        Some(FailoverPhase::Electing) => [replaced("down"), storing("Followers, electing", holder)],
        Some(FailoverPhase::SplitBrain(client)) => {
            [replaced(&format!("still serves {client}")), storing(new, holder)]
        }
        Some(FailoverPhase::Complete) => [replaced("down"), storing(new, holder)],
    })
}
