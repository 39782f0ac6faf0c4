//! A Proptest strategy for played runs, which are what a reader makes by breaking machines while the
//! clock runs.

use locksim_model::trace::SpanKind;
use locksim_model::{
    ClientId, Duration, Extent, Fault, FaultKind, Route, ServerId, ServiceKind, Setup, Start,
    StorageCheckKind, Target, Time, Trace, WorkloadKind,
};
use locksim_params::presets::service_defaults;
use locksim_params::{Params, Scenario};
use proptest::prelude::*;
use proptest::sample::{Index, select};

/// The precision with which a reader picks a moment.
const MOMENT_STEP: Duration = Duration::from_millis(100);

/// For how many of those steps a reader watches a holder at most before the next fault.
const MAX_MOMENTS: usize = 70;

/// The durations of faults, in tenths of the lease. Half of them outlast it.
const LEASE_TENTHS: &[u64] = &[2, 4, 6, 8, 12, 16, 20, 30];

/// The random choices behind one fault, which take their meaning from the run so far.
#[derive(Clone, Debug)]
struct Action {
    moment: Index,
    machine: Machine,
    fault: Index,
    client: Index,
    server: Index,
    lease_tenths: u64,
}

/// The machine that a reader breaks.
#[derive(Clone, Copy, Debug)]
enum Machine {
    Holder,
    AnyClient,
    Service,
}

prop_compose! {
    fn actions()(
        [moment, fault, client, server] in any::<[Index; 4]>(),
        machine in prop_oneof![
            6 => Just(Machine::Holder),
            1 => Just(Machine::AnyClient),
            3 => Just(Machine::Service),
        ],
        lease_tenths in select(LEASE_TENTHS),
    ) -> Action {
        Action { moment, machine, fault, client, server, lease_tenths }
    }
}

prop_compose! {
    /// Generates runs without faults, whose work is long enough to interrupt.
    fn quiet_setups()(
        service in select(ServiceKind::ALL),
        workload in select(WorkloadKind::ALL),
        clients in 2..=3_u8,
        is_fenced in proptest::bool::weighted(0.25),
    ) -> Params {
        let params = Params {
            workload,
            scenario: Scenario::Custom,
            clients,
            work: Duration::from_secs(3),
            retry_work: workload.is_leader(),
            ..service_defaults(service)
        };
        let storage = StorageCheckKind::Fencing;
        if is_fenced && params.supports_storage_check(storage) {
            Params { storage, ..params }
        } else {
            params
        }
    }
}

/// Generates runs of any service and workload with two to four faults. Each fault starts later than
/// the one before, at a moment when some client holds the lock, and most hit that client.
pub fn played_setups() -> impl Strategy<Value = Params> {
    let actions = proptest::collection::vec(actions(), 2..=4);
    (quiet_setups(), actions).prop_filter_map("no holder is left", |(quiet, actions)| {
        let mut params = *quiet.resolve().params();
        let mut now = Time::ZERO;
        for action in actions {
            let setup = *params.resolve().setup();
            let moments = holding_moments(&setup, now);
            if moments.is_empty() {
                break;
            }
            let (at, holder) = *action.moment.get(&moments);
            let fault = action.to_fault(&setup, holder).with_start(Start::At(at));
            params.faults = params.faults.with(fault)?;
            now = at;
        }
        if params.faults.len() < 2 { None } else { Some(*params.resolve().params()) }
    })
}

/// Returns the first moments after `now` at which a client holds the lock, each with that client.
fn holding_moments(setup: &Setup, now: Time) -> Vec<(Time, ClientId)> {
    // A job or a leader would otherwise stop as soon as it repeats itself.
    let patience = setup.workload.period().unwrap_or_default() * 3 + Duration::from_secs(60);
    let is_recurring = setup.workload.kind().repeats();
    let min_duration = if is_recurring { now.since(Time::ZERO) + patience } else { Duration::ZERO };
    let spans = Trace::of(&Setup { min_duration, ..*setup }).spans();

    let tenures = spans.iter().filter(|span| span.kind == SpanKind::Ownership);
    let moments = tenures.flat_map(|tenure| {
        let start = tenure.from.max(now).since(Time::ZERO) + MOMENT_STEP;
        let first = Time::ZERO + start.round_up(MOMENT_STEP);
        let times = (0..).map(move |step| first + MOMENT_STEP * step);
        times.take_while(|at| *at < tenure.to).map(|at| (at, tenure.client))
    });
    // A reader soon tires of a holder that has already been broken.
    let is_broken = |(at, holder): &(Time, ClientId)| {
        !spans.iter().any(|span| {
            (span.kind, span.client) == (SpanKind::Belief, *holder)
                && (span.from..span.to).contains(at)
        })
    };
    let is_kept = |(index, moment): &(usize, _)| index % 4 == 0 || !is_broken(moment);
    moments.enumerate().filter(is_kept).map(|(_, moment)| moment).take(MAX_MOMENTS).collect()
}

impl Action {
    /// Returns the fault of this action, which still starts at time zero.
    fn to_fault(&self, setup: &Setup, holder: ClientId) -> Fault {
        let profile = setup.profile();
        let lease = profile.lease().unwrap_or(Duration::from_secs(5));
        let amount = (lease * self.lease_tenths / 10).round_up(MOMENT_STEP);
        let any_client = *self.client.get(&Vec::from_iter(setup.client_ids()));
        let server = *self.server.get(&Vec::from_iter(ServerId::first(profile.servers)));

        let mut faults = match self.machine {
            Machine::Holder => client_faults(holder, amount),
            Machine::AnyClient => client_faults(any_client, amount),
            Machine::Service => service_faults(server, amount),
        };
        match self.machine {
            Machine::Holder | Machine::AnyClient if profile.uses_client_clocks() => {
                let target = Target::Client(any_client);
                faults.push(Fault::new(FaultKind::ClockJump, target, Extent::By(amount)));
            }
            Machine::Service if profile.servers > 1 => {
                let target = Target::Connection(holder, Some(server));
                faults.push(Fault::new(FaultKind::Partition, target, Extent::For(amount)));
            }
            Machine::Holder | Machine::AnyClient | Machine::Service => {}
        }
        faults.retain(|fault| fault.is_possible(&profile, setup.clients.count()));
        *self.fault.get(&faults)
    }
}

fn client_faults(client: ClientId, duration: Duration) -> Vec<Fault> {
    let process = Target::Client(client);
    let extent = Extent::For(duration);
    let pause = Fault::pause(client, duration);
    let partition = Fault::new(FaultKind::Partition, Target::Connection(client, None), extent);
    let restart = Fault::new(FaultKind::Crash, process, extent);
    // The most common actions are listed twice.
    vec![
        pause,
        pause,
        partition,
        partition,
        restart,
        restart,
        Fault::crash(client),
        Fault::new(FaultKind::Shutdown, process, extent),
        Fault::new(FaultKind::Delay, Target::Message(client, Route::ToStorage), extent),
    ]
}

fn service_faults(server: ServerId, amount: Duration) -> Vec<Fault> {
    vec![
        Fault::outage(amount),
        Fault::new(FaultKind::Failover, Target::Service, Extent::Instant),
        Fault::new(FaultKind::ClockJump, Target::Server(server), Extent::By(amount)),
        Fault::new(FaultKind::Restart, Target::Server(server), Extent::For(amount)),
    ]
}
