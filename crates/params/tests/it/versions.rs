//! Checks that the meaning of `v1/` URLs never changes, because external pages rely on them.

use std::fmt::Write as _;

use locksim_model::Outcome;
use locksim_params::{KEYS, Key, Keyword, Query};

/// Representative URLs, as they may appear in external pages that will never be updated.
const V1_URLS: &[&str] = &[
    "",
    "service=zookeeper",
    "service=redis&scenario=check-pause",
    "service=redlock&scenario=clock-jump",
    "service=chubby&scenario=partition&lock-delay=10",
    "scenario=overrun&renew=on&abort=on",
    "scenario=delay&storage=fencing&fence-reads=on",
    "scenario=crash&clients=3",
    "service=redis&scenario=failover&token=incr&storage=fencing",
    "service=redlock&scenario=failover&nodes=7&restart=delayed&retry=300",
    "storage=conditional&pause=12&lease=7&work=2",
    "service=redis&storage=value&release=naive&extend=naive&renew=on",
    "service=chubby&storage=fencing&sequencer=checked",
    "service=zookeeper&tick=3&lease=4&check=on",
    "recheck=off&clients=3&starts=0,1,2",
    "retry-work=on&storage=fencing",
    "service=redis&clock=slew&scenario=clock-jump",
    "clock=slew&slew=83333&scenario=clock-jump&lease=30&work=29&renew=off",
    "service=redis&scenario=custom&lag=500&faults=failover:service:work~0.1",
    "fencing=on&latency=50&jitter=20&seed=7",
    "scenario=custom&faults=pause:A:work~0.25:8,crash:B:2,delay:A-storage:write:3",
    "scenario=custom&client-a=renews&pause=4&faults=partition:A-service:2:7,failover:service:1",
    "service=redlock&scenario=custom&faults=jump:redis3:acquired:10,crash:redis1:4:2",
    "service=redis&workload=cron&scenario=late&every=10m&lease=2h&hold=10&storage=idempotent",
    "workload=leader&scenario=outage&lease=30&interval=5&deadline=2",
    "service=redis&lease=none&scenario=stop&shutdown=keep&unlock=early",
    "scenario=custom&faults=outage:service:7:14,hang:A:500ms:3,revoke:A:3,stop:B:6",
    "t=3.5&theme=dark&controls=pause,service:locked,steps&quiz=holder~5",
    "compare=storage:fencing",
    "ask=search",
    "service=kubernetes&workload=leader&scenario=crash&lease=15&worst-backoff=on",
    "service=postgres&pool=transaction&keepalive=30",
    "service=shedlock&db-time=on&storage=transaction",
    "service=consul&lease=15&pause=60",
    "service=consul&lease=15&scenario=failover&watch-retry=3",
    "service=redis&scenario=outage&outage-mode=forget&pause=1",
    "scenario=custom&faults=refuse:service:7:14,forget:service:30:1,leak:A:0",
    "service=consul&lease=15&scenario=partition&node-check=off",
    "library=node-redlock&renew=on&using=retried",
    "library=patroni&standby=off&start-timeout=30",
    "library=laravel&cache=shared",
    "library=shedlock&scheduler-threads=4&scheduled-jobs=3",
    "service=postgres&query-check=10&user-timeout=30",
    "present=on",
    "scenario=check-pause&client-view=on",
    "exercise=7&service=redis&scenario=normal&impossible=on",
    "controls=storage&explanation=off",
    "state=on",
    "names=A:billing-1,storage:invoices&heading=Invoice+4711",
    "library=client-go",
    "library=shedlock",
    "library=redisson",
    "library=redis-py",
    "library=node-redlock",
    "library=redsync",
    "library=laravel",
    "library=curator",
    "library=etcd",
    "library=patroni",
    "library=curator&max-session=60&pause=50",
    "library=laravel&scenario=late&once=on",
    "service=redlock&nodes=1&tries=3",
    "pause=5.5&pause-at=read&map=on",
    "lease=10&pause-at=work~3.25&work=6",
    "scenario=custom&check=on&faults=pause:A:done:8,pause:B:unlock:1",
    "library=shedlock&schedule=fixed-delay&scenario=normal",
    "library=redis-py&workload=cron&lease=5&max-wait=2&scenario=normal",
    "library=node-redlock&renew=on&renew-threshold=3",
    "library=client-go&manager=on",
    "library=client-go&scenario=outage&outage-mode=drop&pause=3&request-timeout=half&silence-timeout=0",
    "workload=leader&lease=60&scenario=custom&reconnect=0.2&faults=drop:service:7:30",
    "library=redis-py&lease=9&renew=on&work=20&request-retries=0&renew-retry=next&scenario=outage",
];

/// Describes what a URL means: the parameters that differ from their defaults, and the outcome of
/// the run. For the empty URL, all parameters are listed.
fn meaning(url: &str) -> String {
    let (query, notices) = Query::parse(url);
    assert!(notices.is_empty(), "{url}: {notices:?}");
    let mut text = format!("?{url}\n");
    let is_listed = |key: &&&Key| url.is_empty() || (key.get)(&query) != key.default_value();
    for key in KEYS.iter().filter(is_listed) {
        let value = key.kind.print((key.get)(&query));
        writeln!(text, "  {} = {value}", key.name).expect("writing to a String cannot fail");
    }
    let compared = query.compared_query().map(|other| other.print()).unwrap_or_default();
    writeln!(text, "  compare = {compared}").expect("writing to a String cannot fail");
    let outcome = Outcome::of(query.run().setup());
    let class = outcome.class().keyword();
    let stored = outcome.stored.map(|client| client.to_string()).unwrap_or_default();
    writeln!(text, "  ends {class}, stored {stored}").expect("writing to a String cannot fail");
    text
}

/// The meaning of these URLs becomes final with version 1.0.0, which is not released yet. Until
/// then, the snapshot may be updated to fix a mistake. After that, any change in meaning requires a
/// `v2/`.
#[test]
fn v1_urls_keep_their_meaning() {
    let meanings: Vec<String> = V1_URLS.iter().map(|url| meaning(url)).collect();
    insta::assert_snapshot!("links_of_v1", meanings.join("\n"));
}

/// Every new URL parameter needs an example in [`V1_URLS`].
#[test]
fn every_parameter_appears_in_v1_urls() {
    for key in KEYS {
        let has_key = |url: &&str| {
            let mut pairs = url.split('&').filter_map(|pair| pair.split_once('='));
            pairs.any(|(name, _)| name == key.name)
        };
        assert!(V1_URLS.iter().any(has_key), "{}", key.name);
    }
}
