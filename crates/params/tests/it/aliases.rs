//! The old spellings of URL parameters and values are equivalent to the current spellings.

use locksim_params::alias::{ALIASES, Scope};
use locksim_params::search::parse_kinds;
use locksim_params::{KEYS, Query};

#[test]
fn old_spelling_parses_like_current_spelling_and_is_never_printed() {
    for (old, current) in [
        (
            "storage=fencing&mark=on&obey=on&again=on",
            "storage=fencing&fence-reads=on&abort=on&retry-work=on",
        ),
        (
            "scenario=outage&down=refuse&veil=on",
            "scenario=outage&outage-mode=refuse&client-view=on",
        ),
        ("service=shedlock&dbtime=on&unlucky=on", "service=shedlock&db-time=on&worst-backoff=on"),
        ("service=zookeeper&maxsession=9", "service=zookeeper&max-session=9"),
        ("service=chubby&lockdelay=9", "service=chubby&lock-delay=9"),
        ("library=redsync&tries=endless", "library=redsync&tries=unlimited"),
        (
            "scenario=custom&faults=cut:A-service:2:7,cu:B-se:1,pa:A:1:2&job=checks",
            "scenario=custom&faults=partition:A-service:2:7,partition:B-service:1,pause:A:1:2&client-a=checks",
        ),
        ("compare=obey:on;again:on", "compare=abort:on;retry-work:on"),
        ("controls=mark:locked,obey", "controls=fence-reads:locked,abort"),
    ] {
        let (query, notices) = Query::parse(old);
        assert_eq!(notices, [], "{old}");
        assert_eq!(query, Query::parse(current).0, "{old}");
        assert_eq!(query.print(), current);
    }
}

#[test]
fn search_accepts_old_fault_keyword() {
    let current = parse_kinds("pause.partition", '.').expect("both are fault kinds");
    assert_eq!(parse_kinds("pause.cut", '.'), Ok(current));
}

#[test]
fn parameter_given_in_both_spellings_is_reported_as_duplicate() {
    assert_eq!(Query::parse("obey=off&abort=on"), Query::parse("abort=off&abort=on"));
}

#[test]
fn aliases_refer_to_existing_parameters_and_do_not_shadow_any() {
    let is_key = |name| KEYS.iter().any(|key| key.name == name);
    for alias in ALIASES.iter().filter(|alias| alias.scope == Scope::Key) {
        assert!(is_key(alias.current) && !is_key(alias.old), "{alias:?}");
    }
}
