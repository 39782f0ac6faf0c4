//! The gallery of runs that were rebuilt from public reports.

use lock_simulator::site::{INCIDENTS, Incident, SYMPTOMS};
use locksim_analysis::Run;
use locksim_check::query::CheckQuery;
use locksim_model::{Outcome, OutcomeClass};
use locksim_params::library::{LibrarySpec, SymptomId};
use locksim_params::{Keyword, Query};
use locksim_view::diagram::Scene;
use locksim_view::text::log_text;

fn outcome(query: &str) -> Outcome {
    Outcome::of(*Query::parse(query).0.run().setup())
}

fn incident(label: &str) -> &'static Incident {
    INCIDENTS.iter().find(|one| one.reference.label == label).expect(label)
}

fn queries() -> impl Iterator<Item = &'static str> {
    INCIDENTS.iter().flat_map(|incident| [incident.query, incident.remedy_query])
}

#[test]
fn there_are_at_least_twelve_incidents_and_no_two_are_the_same() {
    assert!(INCIDENTS.len() >= 12);
    let parts: [fn(&Incident) -> &str; 3] =
        [|one| one.title, |one| one.reference.url, |one| one.query];
    for part in parts {
        let mut all: Vec<&str> = INCIDENTS.iter().map(part).collect();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), INCIDENTS.len());
    }
}

#[test]
fn every_query_is_in_order_and_written_in_the_shortest_way() {
    for text in queries() {
        let (query, notices) = Query::parse(text);
        assert_eq!(notices, [], "{text}");
        assert_eq!(query.print(), text);
    }
}

#[test]
fn data_is_lost_in_what_happened() {
    for Incident { title, query, .. } in INCIDENTS {
        assert_eq!(outcome(query).class(), OutcomeClass::Corrupted, "{title}");
    }
}

#[test]
fn every_run_ends_better_with_the_remedy() {
    for Incident { title, query: happened, remedy_query, .. } in INCIDENTS {
        let [before, after] = [happened, remedy_query].map(|query| outcome(query).class());
        assert!(after > before, "{title}: {after:?} after {before:?}");
    }
}

#[test]
fn every_run_comes_to_its_end() {
    for text in queries() {
        let outcome = outcome(text);
        assert!(outcome.unfinished.is_empty() && outcome.waiting.is_empty(), "{text}");
    }
}

#[test]
fn every_incident_names_a_report_with_its_address_and_year() {
    for Incident { title, reference, year, .. } in INCIDENTS {
        let (project, number) = reference.label.split_once('#').expect(title);
        let path = reference.url.strip_prefix("https://github.com/").expect(title);
        assert!(path.ends_with(&format!("/issues/{number}")), "{title}");
        assert!(path.contains(&format!("{project}/")), "{title}");
        assert!((2010..=2026).contains(year), "{title}");
    }
}

#[test]
fn every_incident_can_be_read_in_half_a_minute() {
    for Incident { title, description, remedy, .. } in INCIDENTS {
        let words = description.split_whitespace().count() + remedy.split_whitespace().count();
        assert!((45..=70).contains(&words), "{title} has {words} words");
    }
}

#[test]
fn every_run_has_the_lengths_of_its_report() {
    for (label, lengths) in [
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
            for length in lengths.split(' ') {
                assert!(query.split('&').any(|setting| setting == length), "{label}: {length}");
            }
        }
    }
}

/// What the stories say that the runs show, in the words of their logs.
#[test]
fn the_runs_show_what_the_stories_tell() {
    for (label, happened, remedied) in [
        (
            "bigdata#25",
            &["A freezes for 49.7 s", "“from B” is lost", "A is disconnected from ZooKeeper"][..],
            "The storage refuses A’s write: token 33 is lower than 34",
        ),
        ("redbeat#218", &["A’s library hears that the lock is lost"], "stops without writing"),
        (
            "etcd#11457",
            &["“from B” is lost"],
            "A read version 0, and the storage has version 1 by now",
        ),
        ("redsync#6", &["A’s key expires", "“from B” is lost"], "A’s lease of 8 s is renewed"),
        ("ShedLock#1502", &["A’s key expires", "“from B” is lost"], "A’s lease of 60 s is renewed"),
        ("redisson#5698", &["A cannot reach Redis for 35 s"], "stops without writing"),
        (
            "laravel#26213",
            &["A deletes the key without looking whose it is. It is B’s", "gives the lock to C"],
            "Redis has nothing to take back. A’s lock was gone already",
        ),
        (
            "redlock-rb#36",
            &["Redis sets A’s key again", "“from B” is lost"],
            "A hears that it has lost the lock",
        ),
        ("redisson#3636", &["“from B” is lost"], "token 33 is lower than 34"),
        (
            "curator#727",
            &["A is disconnected from ZooKeeper", "“from B” is lost"],
            "A takes no chance, and stops without writing",
        ),
        (
            "consul#9788",
            &["Chubby gives the lock to nobody until 30.02 s", "“from B” is lost"],
            "A takes no chance, and stops without writing",
        ),
        ("redbeat#163", &["So A’s lock is gone"], "etcd has a new leader"),
        ("redis#416", &["jumps ahead by 48 h", "A’s key expires"], "little by little"),
        (
            "etcd#9921",
            &["B’s session is over", "gives the lock to C", "“from C” is lost"],
            "B’s library reports its session as lost. B stops waiting",
        ),
    ] {
        let Incident { query: before, remedy_query: after, .. } = incident(label);
        let log = |query| log_text(&Run::of(Query::parse(query).0.run()));
        for part in happened {
            assert!(log(before).contains(part), "{label}: {part}");
        }
        assert!(log(after).contains(remedied), "{label}: {remedied}");
    }
}

#[test]
fn two_clients_may_rely_on_the_lock_only_where_a_story_blames_the_service_or_a_release() {
    for Incident { reference, query, .. } in INCIDENTS {
        let told = ["laravel#26213", "redlock-rb#36", "redbeat#163", "redis#416"];
        let blamed = told.contains(&reference.label);
        assert_eq!(!outcome(query).lease_overlap.is_zero(), blamed, "{}", reference.label);
    }
}

/// The page with all of them, without its head.
fn gallery() -> String {
    let page = super::generated("incidents.html");
    let (_, body) = page.split_once("<body>").expect("it has a body");
    body.split_once("</body>").expect("it ends").0.to_string()
}

#[test]
fn the_gallery_links_every_run_with_what_became_of_the_data() {
    let gallery = gallery();
    for text in queries() {
        let (run, href) =
            (Run::of(Query::parse(text).0.run()), text.replace('&', super::AMPERSAND));
        let (_, rest) = gallery.split_once(&format!("<a href=\"./?{href}\"")).expect(text);
        let (said, _) = rest.split_once("</a>").expect(text);
        assert!(said.ends_with(&Scene::new(run.resolved).verdict.title), "{said}");
    }
}

#[test]
fn every_element_of_the_gallery_is_closed_and_every_ampersand_escaped() {
    let gallery = gallery();
    let mut open: Vec<&str> = Vec::new();
    for tag in gallery.split('<').skip(1) {
        let (tag, text) = tag.split_once('>').expect("a tag ends");
        assert!(!text.contains('>'), "{text}");
        match tag.strip_prefix('/') {
            Some(name) => assert_eq!(open.pop(), Some(name)),
            None => open.extend(tag.split(' ').next().filter(|name| *name != "img")),
        }
    }
    assert!(open.is_empty(), "{open:?}");
    // Messages of libraries keep their plain apostrophes.
    assert!(!gallery.replace(super::AMPERSAND, "").replace("&#39;", "").contains('&'));
    assert!(!gallery.contains(['\'', '`']), "quotation marks and apostrophes are typographic");
}

#[test]
fn every_symptom_has_a_run_with_a_harm_that_the_check_mends_or_warns_of() {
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
            // No setting brings back the period in which a job was killed.
            let is_one_crash = after.missed == 1 && outcome(symptom.run_query).missed > 100;
            assert!(after.class() >= OutcomeClass::Protected || is_one_crash, "{fixed}");
        }
        assert!(symptom.incidents.len() + symptom.reports.len() > 0, "{}", symptom.check_query);
    }
}

#[test]
fn each_message_of_a_library_stands_under_its_symptom_with_a_real_run_that_caused_it() {
    let page = super::generated("incidents.html").replace("&#39;", "'");
    for message in LibrarySpec::all().flat_map(|library| library.messages) {
        let symptom = page.split("<li id=\"").find(|it| it.starts_with(message.symptom.keyword()));
        let shown = format!("<samp>{}</samp>", message.text);
        let (_, after) = symptom.and_then(|it| it.split_once(&shown)).expect(message.text);
        let causes = after.split("</p>").next().unwrap_or_default();
        assert!(causes.contains("<a href=\"./?library="), "{}", message.text);
    }
}
