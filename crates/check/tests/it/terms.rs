//! Tests that no service is described in the terms of another.

use locksim_analysis::{Run, explain};
use locksim_check::adviser::assess;
use locksim_check::query::CheckQuery;
use locksim_check::text::Report;
use locksim_model::ServiceKind;
use locksim_model::limits::Limits;
use locksim_params::library::LimitKind;
use locksim_params::{Keyword as _, Resolved};
use locksim_test_support::menus::menu_columns;
use locksim_test_support::{any_setups, sample, sweep};
use locksim_view::text::limits::{caveats, limit_rows};
use locksim_view::text::{log_text, run_summary, verdict};

/// Returns the terms that belong to `service` alone. One in lowercase matches in any case.
fn own_terms(service: ServiceKind) -> &'static [&'static str] {
    match service {
        ServiceKind::Etcd => &["grpc"],
        ServiceKind::ZooKeeper => &["zookeeper"],
        ServiceKind::Chubby => &["chubby", "jeopardy"],
        ServiceKind::Consul => &["consul"],
        ServiceKind::Redis => &["sentinel"],
        ServiceKind::Redlock => &["redlock"],
        ServiceKind::Kubernetes => {
            &["api server", "renewdeadline", "releaseoncancel", "the Lease", "a Lease"]
        }
        ServiceKind::Postgres => &["advisory", "tcp keepalive", "tcp_", "pgbouncer", "pg_"],
        ServiceKind::ShedLock => &["shedlock", "lock_until"],
    }
}

fn run_text(run: &Resolved) -> String {
    let run = Run::of(run);
    format!("{}\n{}\n{}", run_summary(&run), verdict(&run, &explain(&run)), log_text(&run))
}

fn limits_text(run: &Resolved) -> String {
    let limits = Limits::of(run.setup());
    let rows = limit_rows(&limits, run.setup()).map(|row| row.answer);
    let conditions = [
        run.conditions(LimitKind::Pause, limits.pause.duration),
        run.conditions(LimitKind::Outage, limits.worst_outage().limit.duration),
        run.conditions(LimitKind::Failover, limits.failover.duration),
    ];
    let conditions = conditions.concat().into_iter().map(|condition| condition.clause.into());
    rows.into_iter().chain(conditions).chain(caveats(run.setup()).map(String::from)).collect()
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn no_run_limit_or_check_uses_a_term_of_another_service() {
    let menus = menu_columns().into_iter().flat_map(|column| column.runs);
    let random =
        sample(any_setups()).take(sweep::input_count(3_000)).map(|params| params.resolve());
    let mut texts: Vec<(ServiceKind, String, String)> = menus
        .chain(random)
        .map(|run| (run.params().service, run.print(), run_text(&run)))
        .collect();
    for &service in ServiceKind::ALL {
        for rest in [
            "work=20&wait=2",
            "workload=leader&outage=9",
            "workload=leader&shutdown=release&deadline=9",
            "pool=transaction&work=1",
        ] {
            let text = format!("service={}&lease=10&{rest}", service.keyword());
            // A key that the service lacks only produces a notice.
            let check = CheckQuery::parse(&text).0;
            let report = serde_json::to_string(&Report::of(&assess(&check))).expect("it is JSON");
            texts.push((service, text, report + &limits_text(&check.run())));
        }
    }
    let tuning = "library=etcd&workload=leader&outage=35";
    let report = Report::of(&assess(&CheckQuery::parse(tuning).0));
    let report = serde_json::to_string(&report).expect("it is JSON");
    texts.push((ServiceKind::Etcd, tuning.into(), report));
    for (_, _, text) in &mut texts {
        *text += &text.to_lowercase();
    }
    let mut failures = Vec::new();
    for &owner in ServiceKind::ALL {
        for term in own_terms(owner) {
            let uses = || texts.iter().filter(|(.., text)| text.contains(term));
            let foreign = uses().find(|(service, ..)| *service != owner);
            failures.extend(foreign.map(|(_, query, _)| format!("“{term}” in ?{query}")));
            failures.extend(uses().next().is_none().then(|| format!("no text has “{term}”")));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
