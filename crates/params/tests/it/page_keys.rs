//! Tests which keys of a URL are a page's own, likely typos, or foreign.

use locksim_params::alias::{ALIASES, Scope};
use locksim_params::{KEYS, PageKeys, Query};

/// Returns the notices that the simulator's page shows for a query string.
fn notices(query: &str) -> Vec<String> {
    let notices = Query::parse(&PageKeys::of_run().drop_foreign(query)).1;
    notices.iter().map(ToString::to_string).collect()
}

#[test]
fn foreign_keys_are_dropped_wherever_they_stand() {
    let keys = PageKeys::of_run();
    let foreign = "utm_source=a utm_medium=b fbclid=1 gclid= ref=a mc_cid=1 _hsenc=p2 mkt_tok=x%3D s=20 \
                   lang=en _t=1 amp amp;utm_source=a zq7=lease wombat[]=1 =1 %FF=1 ключ=1";
    for pair in foreign.split(' ') {
        assert_eq!(keys.drop_foreign(&format!("?{pair}")), "", "{pair}");
        assert_eq!(keys.drop_foreign(&format!("{pair}&pause=3&{pair}&t=1&{pair}")), "pause=3&t=1");
        assert!(!keys.has_content_key(&format!("{pair}&theme=dark")), "{pair}");
    }
}

#[test]
fn own_keys_and_old_spellings_keep_their_text_and_name_a_run() {
    let old = ALIASES.iter().filter(|alias| alias.scope == Scope::Key).map(|alias| alias.old);
    let names = KEYS.iter().map(|key| key.name).chain(old).chain(["fencing", "compare", "%74"]);
    for name in names {
        let (keys, pair) = (PageKeys::of_run(), format!("{name}=a%26b+c"));
        assert_eq!(keys.drop_foreign(&pair), pair);
        assert_eq!(keys.has_content_key(&pair), name != "theme", "{name}");
    }
}

#[test]
fn likely_typo_gets_a_notice_that_names_the_intended_key() {
    for (typo, key) in [
        ("leese", "lease"),
        ("lese", "lease"),
        ("leases", "lease"),
        ("wrok", "work"),
        ("LEASE", "lease"),
        ("Lock_Dealy", "lock-delay"),
        ("db_time", "db-time"),
        ("clienta", "client-a"),
        ("Clients", "clients"),
        ("vail", "client-view"),
        ("fensing", "fencing"),
        ("amp;pause", "pause"),
        ("amp;amp;t", "t"),
    ] {
        let expected = format!("Unknown key: {typo}. Did you mean {key}? Ignoring {typo}.");
        assert_eq!(notices(&format!("ref=a&{typo}=4")), [expected]);
        assert!(!PageKeys::of_run().has_content_key(&format!("{typo}=4")), "{typo}");
    }
}

#[test]
fn foreign_keys_displace_no_notice() {
    let foreign: String = (0..20).map(|index| format!("utm_{index}=a&")).collect();
    for query in ["lease=0", "compare=color:red"] {
        assert_eq!(notices(&format!("{foreign}{query}")), notices(query));
        assert_eq!(notices(query).len(), 1, "{query}");
    }
}
