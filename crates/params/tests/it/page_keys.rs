//! Tests which keys of a URL are a page's own, likely typos, or foreign.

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
fn own_keys_keep_their_text_and_name_a_run() {
    let names = KEYS.iter().map(|key| key.name).chain(["fencing", "compare", "%6Cease"]);
    for name in names.filter(|name| *name != "t") {
        let (keys, pair) = (PageKeys::of_run(), format!("{name}=a%26b+c"));
        assert_eq!(keys.drop_foreign(&pair), pair);
        assert_eq!(keys.has_content_key(&pair), name != "theme", "{name}");
    }
}

#[test]
fn likely_typo_gets_a_notice_that_names_the_intended_key() {
    for (typo, value, key) in [
        ("leese", "4", "lease"),
        ("lese", "4", "lease"),
        ("leases", "4", "lease"),
        ("wrok", "4", "work"),
        ("LEASE", "4", "lease"),
        ("Lock_Dealy", "4", "lock-delay"),
        ("db_time", "on", "db-time"),
        ("clienta", "checks", "client-a"),
        ("Clients", "4", "clients"),
        ("fensing", "on", "fencing"),
        ("comprae", "lease:4", "compare"),
        ("fault", "crash:C:2", "faults"),
        ("storag", "transaction", "storage"),
        ("amp;pause", "4", "pause"),
        ("amp;amp;t", "4", "t"),
    ] {
        let expected = format!("Unknown key: {typo}. Did you mean {key}? Ignoring {typo}.");
        assert_eq!(notices(&format!("ref=a&{typo}={value}")), [expected]);
        assert!(!PageKeys::of_run().has_content_key(&format!("{typo}={value}")), "{typo}");
    }
}

#[test]
fn similar_key_is_foreign_if_its_value_does_not_fit() {
    for pair in ["feed=rss", "word=lock", "cause=spam", "theme_=7", "faulty=1", "compares=2"] {
        assert_eq!(PageKeys::of_run().drop_foreign(pair), "", "{pair}");
        assert!(!Query::parse(pair).1[0].to_string().contains("Did you mean"), "{pair}");
    }
}

#[test]
fn time_is_foreign_unless_it_is_valid() {
    let keys = PageKeys::of_run();
    for pair in ["t=1700000000", "t=Zq7-x_9", "t=", "%74=x"] {
        assert_eq!(keys.drop_foreign(&format!("pause=3&{pair}")), "pause=3", "{pair}");
        assert_eq!(Query::parse(pair).1.len(), 1, "{pair}");
    }
    for pair in ["t=6.5", "t=1h+30m", "%74=1"] {
        assert_eq!(keys.drop_foreign(pair), pair);
        assert!(keys.has_content_key(pair), "{pair}");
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
