//! The faults that can be added to a run.

use crate::sim::{ClientId, Direction, Duration, FaultKind, Params, Route, ServerId, Setup};

/// How long a crashed server is gone, unless the reader chooses another length.
const DOWN: Duration = Duration::from_secs(1);

/// To whom a fault happens.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Whose {
    /// To a client.
    Client(ClientId),
    /// To the lock service, with all its servers.
    Service,
}

/// All kinds of faults for a client or the service, each long enough to show an effect.
pub(super) fn kinds(setup: &Setup, whose: Whose) -> Vec<FaultKind> {
    let Params { pause, .. } = *setup.params();
    let length = if pause.is_zero() { DOWN } else { pause };
    let servers = || ServerId::first(setup.servers());
    match whose {
        Whose::Client(client) => {
            let mut kinds = vec![
                FaultKind::Pause { client, length },
                FaultKind::Crash { client },
                FaultKind::Delay { client, route: Route::ToStorage, by: Some(length) },
                FaultKind::Partition { client, server: None, length: Some(length) },
            ];
            if setup.servers() > 1 {
                kinds.extend(servers().map(|server| FaultKind::Partition {
                    client,
                    server: Some(server),
                    length: Some(length),
                }));
            }
            let by = setup.params().finite_lease();
            let set = |to| FaultKind::SetClock { client, to, by };
            kinds.extend([Direction::Back, Direction::Ahead].map(set));
            kinds.push(FaultKind::Split { client, length: Some(length) });
            kinds.extend([Some(length), None].map(|length| FaultKind::Hang { client, length }));
            kinds.extend([FaultKind::Stop { client }, FaultKind::Revoke { client }]);
            kinds
        }
        Whose::Service => {
            let by = setup.params().finite_lease() + Duration::from_secs(1);
            let mut kinds = vec![FaultKind::Failover];
            kinds.extend(servers().map(|server| FaultKind::Jump { server, by }));
            let down = Some(DOWN);
            kinds.extend(servers().map(|server| FaultKind::ServerCrash { server, down }));
            kinds.push(FaultKind::Outage { length });
            kinds
        }
    }
}
