//! Tests of the incident gallery, which reproduces incidents from public bug reports.

use lock_simulator::site::{INCIDENTS, Incident, SYMPTOMS};
use locksim_analysis::Run;
use locksim_check::query::CheckQuery;
use locksim_model::{Outcome, OutcomeClass};
use locksim_params::library::{LibrarySpec, SymptomId};
use locksim_params::{Keyword, Query};
use locksim_view::diagram::Scene;
use locksim_view::text::log_text;

fn outcome(query: &str) -> Outcome {
    Outcome::of(Query::parse(query).0.run().setup())
}

fn incident(label: &str) -> &'static Incident {
    INCIDENTS.iter().find(|it| it.reference.label == label).expect(label)
}

fn queries() -> impl Iterator<Item = &'static str> {
    INCIDENTS.iter().flat_map(|incident| [incident.query, incident.remedy_query])
}

#[test]
fn has_at_least_twelve_distinct_incidents() {
    assert!(INCIDENTS.len() >= 12);
    let parts: [fn(&Incident) -> &str; 3] = [|it| it.title, |it| it.reference.url, |it| it.query];
    for part in parts {
        let mut all: Vec<&str> = INCIDENTS.iter().map(part).collect();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), INCIDENTS.len());
    }
}

#[test]
fn queries_are_valid_and_canonical() {
    for text in queries() {
        let (query, notices) = Query::parse(text);
        assert_eq!(notices, [], "{text}");
        assert_eq!(query.print(), text);
    }
}

#[test]
fn every_incident_loses_data() {
    for Incident { title, query, .. } in INCIDENTS {
        assert_eq!(outcome(query).class(), OutcomeClass::Corrupted, "{title}");
    }
}

#[test]
fn every_fix_improves_outcome() {
    for Incident { title, query: original, remedy_query, .. } in INCIDENTS {
        let [before, after] = [original, remedy_query].map(|query| outcome(query).class());
        assert!(after > before, "{title}: {after:?} after {before:?}");
    }
}

#[test]
fn every_run_completes() {
    for text in queries() {
        let outcome = outcome(text);
        assert!(outcome.unfinished.is_empty() && outcome.waiting.is_empty(), "{text}");
    }
}

#[test]
fn every_incident_cites_report_with_url_and_year() {
    for Incident { title, reference, year, .. } in INCIDENTS {
        let (project, number) = reference.label.split_once('#').expect(title);
        let path = reference.url.strip_prefix("https://github.com/").expect(title);
        assert!(path.ends_with(&format!("/issues/{number}")), "{title}");
        assert!(path.contains(&format!("{project}/")), "{title}");
        assert!((2010..=2026).contains(year), "{title}");
    }
}

#[test]
fn every_incident_has_45_to_70_words() {
    for Incident { title, description, remedy, .. } in INCIDENTS {
        let words = description.split_whitespace().count() + remedy.split_whitespace().count();
        assert!((45..=70).contains(&words), "{title} has {words} words");
    }
}

#[test]
fn runs_use_settings_from_reports() {
    for (label, settings) in [
        ("bigdata#25", "pause=49.7"),
        ("redbeat#218", "lease=25"),
        ("etcd#11457", "lease=2 work=2"),
        ("redsync#6", "lease=8 pause=10"),
        ("ShedLock#1502", "lease=60 pause=300 clients=3"),
        ("redisson#5698", "lease=30 work=300"),
        ("laravel#26213", "lease=10 clients=3"),
        ("redisson#3636", "lease=30"),
        ("consul#9788", "lease=15 lock-delay=15 pause=120"),
        ("etcd#9921", "work=20"),
    ] {
        for query in [incident(label).query, incident(label).remedy_query] {
            for expected in settings.split(' ') {
                assert!(query.split('&').any(|setting| setting == expected), "{label}: {expected}");
            }
        }
    }
}

/// Checks that each incident's step log contains the events that its description mentions.
#[test]
fn logs_match_incident_descriptions() {
    for (label, in_original, in_fixed) in [
        (
            "bigdata#25",
            &["A pauses for 49.7 s", "It replaces B’s line", "A is disconnected from ZooKeeper"][..],
            "Storage rejects A’s write because it carries token 33, and storage has already seen 34",
        ),
        (
            "redbeat#218",
            &["A’s renewal is denied because the lock is lost"],
            "aborts its work without writing",
        ),
        ("etcd#11457", &["It replaces B’s line"], "A read version 0, but the current version is 1"),
        (
            "redsync#6",
            &["A’s key expires", "It replaces B’s line"],
            "Client A renews its 8 s lease.",
        ),
        (
            "ShedLock#1502",
            &["A’s key expires", "It replaces B’s line"],
            "Client A renews its 60 s lease.",
        ),
        (
            "redisson#5698",
            &["A is partitioned from Redis for 35 s"],
            "aborts its work without writing",
        ),
        (
            "laravel#26213",
            &[
                "A deletes the key without checking its owner, which is now B",
                "grants the lock to C",
            ],
            "Redis has nothing to release because A no longer holds the lock",
        ),
        (
            "redlock-rb#36",
            &["Redis recreates A’s key", "It replaces B’s line"],
            "A learns that it has lost the lock",
        ),
        ("redisson#3636", &["It replaces B’s line"], "token 33, and storage has already seen 34"),
        (
            "curator#727",
            &["A is disconnected from ZooKeeper", "It replaces B’s line"],
            "A aborts its work as a precaution, without writing",
        ),
        (
            "consul#9788",
            &["Chubby will not grant the lock until 30.02 s", "It replaces B’s line"],
            "A aborts its work as a precaution, without writing",
        ),
        ("redbeat#163", &["As a result, A’s lock is lost"], "etcd has a new leader"),
        ("redis#416", &["jumps forward by 48 h", "A’s key expires"], "gradually gains"),
        (
            "etcd#9921",
            &["B’s session ends", "grants the lock to C", "It replaces C’s line"],
            "B’s library reports that the session is lost, so B stops waiting",
        ),
    ] {
        let Incident { query: before, remedy_query: after, .. } = incident(label);
        let log = |query| log_text(&Run::of(Query::parse(query).0.run()));
        for part in in_original {
            assert!(log(before).contains(part), "{label}: {part}");
        }
        assert!(log(after).contains(in_fixed), "{label}: {in_fixed}");
    }
}

#[test]
fn leases_overlap_only_if_service_or_release_is_at_fault() {
    for Incident { reference, query, .. } in INCIDENTS {
        let overlapping = ["laravel#26213", "redlock-rb#36", "redbeat#163", "redis#416"];
        let expects_overlap = overlapping.contains(&reference.label);
        assert_eq!(!outcome(query).lease_overlap.is_zero(), expects_overlap, "{}", reference.label);
    }
}

/// Returns the body of the incidents page.
fn gallery() -> String {
    let page = super::generated("incidents.html");
    let (_, body) = page.split_once("<body>").expect("the page should have a body");
    body.split_once("</body>").expect("the body should be closed").0.to_string()
}

#[test]
fn gallery_links_every_run_with_its_verdict() {
    let gallery = gallery();
    for text in queries() {
        let (run, href) =
            (Run::of(Query::parse(text).0.run()), text.replace('&', super::AMPERSAND));
        let (_, rest) = gallery.split_once(&format!("<a href=\"./?{href}\"")).expect(text);
        let (link_text, _) = rest.split_once("</a>").expect(text);
        assert!(link_text.ends_with(&Scene::new(run.resolved).verdict.title), "{link_text}");
    }
}

#[test]
fn gallery_closes_elements_and_escapes_ampersands() {
    let gallery = gallery();
    let mut open: Vec<&str> = Vec::new();
    for tag in gallery.split('<').skip(1) {
        let (tag, text) = tag.split_once('>').expect("the tag should be closed");
        assert!(!text.contains('>'), "{text}");
        match tag.strip_prefix('/') {
            Some(name) => assert_eq!(open.pop(), Some(name)),
            None => open.extend(tag.split(' ').next().filter(|name| *name != "img")),
        }
    }
    assert!(open.is_empty(), "{open:?}");
    // Log messages quoted from libraries keep their ASCII apostrophes.
    assert!(!gallery.replace(super::AMPERSAND, "").replace("&#39;", "").contains('&'));
    assert!(
        !gallery.contains(['\'', '`']),
        "quotation marks and apostrophes should be typographic"
    );
}

#[test]
fn every_symptom_has_failing_run_with_fix_or_warning() {
    assert!(SYMPTOMS.iter().map(|it| it.id).eq(SymptomId::ALL.iter().copied()));
    for symptom in SYMPTOMS {
        assert!(
            outcome(symptom.run_query).class() < OutcomeClass::Protected,
            "{}",
            symptom.run_query
        );
        let (fix, (check, notices)) = (symptom.fix(), CheckQuery::parse(symptom.check_query));
        assert_eq!(notices, [], "{}", symptom.check_query);
        assert_eq!(check.lock, CheckQuery::of_run(Query::parse(symptom.run_query).0.run()).lock);
        assert_eq!(fix.warning.is_some(), symptom.risk.is_some(), "{}", symptom.check_query);
        assert!(fix.run_query.is_some() || fix.warning.is_some(), "{}", symptom.check_query);
        for fixed in fix.run_query.iter() {
            let after = outcome(fixed);
            // No setting can make up for the scheduled run that the crash interrupted.
            let is_one_crash = after.missed == 1 && outcome(symptom.run_query).missed > 100;
            assert!(after.class() >= OutcomeClass::Protected || is_one_crash, "{fixed}");
        }
        assert!(symptom.incidents.len() + symptom.reports.len() > 0, "{}", symptom.check_query);
    }
}

#[test]
fn library_messages_are_listed_under_their_symptom_and_link_to_run() {
    let page = super::generated("incidents.html").replace("&#39;", "'");
    for message in LibrarySpec::all().flat_map(|library| library.guide().messages) {
        let symptom = page.split("<li id=\"").find(|it| it.starts_with(message.symptom.keyword()));
        let shown = format!("<samp translate=\"no\">{}</samp>", message.text);
        let (_, after) = symptom.and_then(|it| it.split_once(&shown)).expect(message.text);
        let causes = after.split("</p>").next().unwrap_or_default();
        assert!(causes.contains("<a href=\"./?library="), "{}", message.text);
    }
}
