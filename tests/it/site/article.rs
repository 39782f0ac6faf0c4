//! Tests that the prerendered pages describe the runs that they link to correctly.

use locksim_analysis::table::{TableCheck, cells, run_for_cell};
use locksim_model::{Outcome, OutcomeClass, StorageCheckKind};
use locksim_params::{Params, Query};
use locksim_view::course::CHAPTERS;

use super::{generated, links};

/// The result that the article claims for each linked run: the query string, the stored value and
/// the outcome class.
const CLAIMS: &[(&str, &str, OutcomeClass)] = &[
    ("service=redis&scenario=normal&lease=none&work=2", "from B", OutcomeClass::Safe),
    ("storage=fencing&pause-at=write&renew=off&work=2", "from B", OutcomeClass::Protected),
    (
        "storage=fencing&pause=4.5&pause-at=write&renew=off&work=2",
        "from B",
        OutcomeClass::Corrupted,
    ),
    ("service=redis&scenario=crash", "from B", OutcomeClass::Safe),
    ("scenario=check-pause&client-view=on", "from A", OutcomeClass::Corrupted),
    ("lease=10&pause-at=work~3.25&work=6", "from B", OutcomeClass::Corrupted),
    ("renew=off&work=2&map=on", "from A", OutcomeClass::Corrupted),
    ("service=redlock&scenario=normal", "from B", OutcomeClass::Safe),
    ("service=kubernetes&workload=leader&lease=15&pause=30", "from B", OutcomeClass::Corrupted),
    ("service=postgres", "from B", OutcomeClass::Safe),
    ("service=postgres&scenario=normal&pool=transaction", "from B", OutcomeClass::Corrupted),
    ("service=postgres&scenario=failover&storage=transaction", "from B", OutcomeClass::Protected),
    ("service=shedlock&workload=cron&scenario=clock-jump", "from B", OutcomeClass::Duplicated),
    ("service=consul&scenario=crash&lease=15", "from B", OutcomeClass::Safe),
    ("workload=cron&scenario=late&lease=30&pause=2", "from B", OutcomeClass::Duplicated),
    ("workload=cron&scenario=late&lease=30&pause=2&hold=5", "from A", OutcomeClass::Safe),
    (
        "workload=cron&scenario=late&storage=idempotent&lease=30&pause=2",
        "from A",
        OutcomeClass::Protected,
    ),
    (
        "service=redis&workload=cron&scenario=crash&lease=24h&every=10m",
        "from B",
        OutcomeClass::Interrupted,
    ),
    ("service=redis&scenario=crash&lease=none", "empty", OutcomeClass::Stuck),
    ("scenario=hang", "empty", OutcomeClass::Stuck),
    ("workload=leader&scenario=outage&lease=15&deadline=2", "from B", OutcomeClass::Interrupted),
    ("workload=leader&scenario=outage&lease=15&deadline=10", "from A", OutcomeClass::Safe),
    ("workload=leader&scenario=crash&lease=15", "from B", OutcomeClass::Safe),
    ("scenario=failover", "from B", OutcomeClass::Safe),
    ("scenario=failover&compare=service:redis", "from B", OutcomeClass::Safe),
    ("", "from A", OutcomeClass::Corrupted),
    ("pause=3", "from B", OutcomeClass::Safe),
    ("scenario=delay&renew=off&check=on&work=2", "from A", OutcomeClass::Corrupted),
    ("scenario=overrun", "from B", OutcomeClass::Safe),
    ("service=redis&scenario=overrun", "from A", OutcomeClass::Corrupted),
    ("scenario=check-pause", "from A", OutcomeClass::Corrupted),
    ("scenario=clock-jump", "from B", OutcomeClass::Safe),
    ("scenario=partition&abort=on", "from B", OutcomeClass::Safe),
    ("storage=fencing", "from B", OutcomeClass::Protected),
    ("storage=fencing&pause=5.2", "from B", OutcomeClass::Corrupted),
    ("storage=fencing&fence-reads=on&pause=5.2", "from B", OutcomeClass::Protected),
    ("storage=conditional", "from B", OutcomeClass::Protected),
    ("storage=conditional&pause=5.2", "from A", OutcomeClass::Protected),
    (
        "service=chubby&storage=fencing&lock-delay=10&sequencer=checked",
        "from B",
        OutcomeClass::Protected,
    ),
    ("service=zookeeper&storage=fencing", "from B", OutcomeClass::Protected),
    ("service=chubby&lock-delay=10", "from B", OutcomeClass::AtRisk),
    ("service=redis&scenario=failover", "from B", OutcomeClass::Corrupted),
    ("service=redlock&scenario=clock-jump", "from B", OutcomeClass::Corrupted),
    ("service=redlock&scenario=clock-jump&clock=slew", "from B", OutcomeClass::Safe),
    ("service=redlock&storage=value", "from B", OutcomeClass::Protected),
    ("service=redis&scenario=delay&storage=conditional&work=2", "from B", OutcomeClass::Protected),
    (
        "service=redis&workload=cron&scenario=failover&work=3&every=10&starts=0,2",
        "from A",
        OutcomeClass::Duplicated,
    ),
    (
        "storage=conditional&pause=4.5&pause-at=write&renew=off&retry-work=on&work=2",
        "from B",
        OutcomeClass::Protected,
    ),
];

#[test]
fn linked_runs_match_article_claims() {
    // The links to incidents are tested in `incidents.rs`.
    for link in CHAPTERS.iter().flat_map(|chapter| links(chapter.section_html)) {
        let claim = CLAIMS.iter().find(|(query, ..)| *query == link);
        let (query, stored, class) = claim.unwrap_or_else(|| panic!("no claim for ?{link}"));
        let outcome = Outcome::of(Query::parse(query).0.run().setup());
        let writer = outcome.stored.map_or("empty".into(), |client| format!("from {client}"));
        assert_eq!((writer.as_str(), outcome.class()), (*stored, *class), "{link}");
    }
}

#[test]
fn run_links_are_valid_and_canonical() {
    let pages = ["learn.html", "table.html", "incidents.html"].map(generated);
    let mut links: Vec<String> = pages.iter().flat_map(|page| links(page)).collect();
    links.retain(|link| !link.starts_with("step="));
    assert!(links.len() > 130, "{}", links.len());
    for link in links {
        let (query, notices) = Query::parse(&link);
        assert!(notices.is_empty(), "{link}: {notices:?}");
        assert_eq!(query.print(), link);
    }
}

#[test]
fn every_service_can_lose_data_unless_writes_are_conditional() {
    for (service, scenario) in cells() {
        let cell = |service, scenario| {
            run_for_cell(&Params::default(), service, scenario, TableCheck::Unchecked)
        };
        let conditional =
            Params { storage: StorageCheckKind::Conditional, ..*cell(service, scenario).params() };
        assert_ne!(
            Outcome::of(conditional.resolve().setup()).class(),
            OutcomeClass::Corrupted,
            "{service:?}, {scenario:?}"
        );
        let loses_data = |(other, scenario)| {
            other == service
                && Outcome::of(cell(other, scenario).setup()).class() == OutcomeClass::Corrupted
        };
        assert!(cells().any(loses_data), "{service:?} never loses data");
    }
}
