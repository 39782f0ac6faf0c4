//! Tests of reading lock settings from a text, and of editing them.

use locksim_check::adviser::{Evaluation, Measurement, assess};
use locksim_check::input::{Input, ValueSource};
use locksim_check::reader::{FoundLock, MAX_TEXT_LEN, ReadError, edit, read};
use locksim_check::text::excerpt::{EXAMPLES, excerpt};
use locksim_check::text::lookup::look_up;
use locksim_check::text::{ConstantUsage, Report};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{Key, Params, schema};
use locksim_test_support::{run_query, sample, seconds, sweep};
use proptest::collection::vec;
use proptest::prelude::any;

use crate::support::{Config, configs, query};

fn locks(text: &str) -> Vec<FoundLock> {
    read(text).expect("the text should be short").locks
}

fn queries(text: &str) -> Vec<String> {
    locks(text).iter().map(|it| it.query().print()).collect()
}

/// Returns the lines that the report adds to the only lock in `text`, for these requirements.
fn edited_lines(text: &str, requirements: &str) -> Vec<String> {
    let input = Input::new(Some(locks(text).remove(0)), requirements).0;
    let fix = Report::of(&assess(&input.query))
        .fix
        .map(|fix| fix.with_diff(text, &input, &|_| ConstantUsage::Unknown));
    fix.into_iter().flat_map(|fix| fix.code).flat_map(|code| code.new).collect()
}

#[test]
fn configurations_are_read_exactly() {
    let wrong = configs().filter_map(|Config { text, expected }| {
        let expected: Vec<String> = expected.split(" | ").map(|it| query(it).print()).collect();
        (queries(text) != expected).then(|| format!("{:?} is not {expected:?}", queries(text)))
    });
    assert_eq!(wrong.collect::<Vec<String>>(), [""; 0]);
    assert!(LibrarySpec::all().all(|library| {
        configs()
            .flat_map(|it| locks(it.text))
            .filter(|it| it.kind.library == Some(library.id))
            .count()
            >= 4
    }));
}

/// Asserts that the first lock in each text has no known value for `key`.
fn assert_unknown(key: &Key, texts: &[&str]) {
    let is_read = |text: &&&str| {
        let query = locks(text).first().expect(text).query();
        !query.unknown.contains(key) && !query.assumed.contains(key)
    };
    assert_eq!(texts.iter().filter(is_read).collect::<Vec<_>>(), [&""; 0]);
}

#[test]
fn name_that_can_have_another_value_is_not_a_constant() {
    assert_unknown(
        &schema::LEASE,
        &[
            "if DEBUG:\n    TTL = 5\nr.lock('a', timeout=TTL)",
            "if DEBUG: TTL = 5\nr.lock('a', timeout=TTL)",
            "from app import TTL\nTTL = 5 if x else TTL\nr.lock('a', timeout=TTL)",
            "try:\n    from app import TTL\nexcept ImportError:\n    TTL = 5\nr.lock('a', timeout=TTL)",
            "def f():\n    ttl = 5\ndef g():\n    r.lock('a', timeout=ttl)",
            "@dataclass\nclass A:\n    ttl: int = 5\n    def f(self):\n        r.lock('a', timeout=self.ttl)",
            "def f(self):\n    ttl = 5\n    r.lock('a', timeout=self.ttl)",
            "class A:\n    TTL = 5\nclass B(Base):\n    pass\nr.lock('a', timeout=B.TTL)",
            "ttl = 5\nfor name, ttl in jobs:\n    r.lock(name, timeout=ttl)",
            "class A:\n    def __init__(self):\n        self.ttl = 5\nclass B(C):\n    def f(self):\n        r.lock('a', timeout=self.ttl)",
            "class A(C):\n    def f(self):\n        if self.fast:\n            self.ttl = 5\n        r.lock('a', timeout=self.ttl)",
            "ttl = 60\nttl //= 2\nr.lock('a', timeout=ttl)",
            "let ttl = 1000; ttl <<= 2; redlock.acquire([a], ttl)",
            "let ttl = 1000; ++ttl; redlock.acquire([a], ttl)",
            "const ttl = 1000;\nfunction f(o) { const { ttl } = o; redlock.acquire([a], ttl) }",
            "const ttl = 1000;\nconst f = ({ key, ttl }) => redlock.acquire([key], ttl)",
            "const ttl = 1000;\nfunction f() { redlock.acquire([a], this.ttl) }",
            "@ConfigurationProperties class A { private long ttl = 5; void f() { l.lock(ttl, TimeUnit.SECONDS); } }",
            "interface K { companion object { var T = 5L } }\nl.lock(K.T, TimeUnit.SECONDS);",
            "const ttl = 5\nfunc f() {\n\tvar ttl int\n\tconcurrency.NewSession(c, concurrency.WithTTL(ttl))\n}",
            "l.lock(Duration.ofSeconds(5).getNano(), TimeUnit.NANOSECONDS);",
        ],
    );
}

#[test]
fn constant_is_read_wherever_its_scope_is_clear() {
    for text in [
        "def f():\n    ttl = 30\n    if x:\n        r.lock('a', timeout=ttl)",
        "class A:\n    TTL = 30\n    def f(self):\n        r.lock('a', timeout=self.TTL)",
        "class A:\n    def __init__(self):\n        self.ttl = 30\n    def f(self):\n        r.lock('a', timeout=self.ttl)",
        "class A { void f() { l.lock(TTL, TimeUnit.SECONDS); }\nprivate static final long TTL = 30; }",
        "class A { static final long TTL = 30; }\nl.lock(A.TTL, TimeUnit.SECONDS);",
        "l.lock(TimeUnit.SECONDS.toMillis(30), TimeUnit.MILLISECONDS);",
        "l.lock(TimeUnit.MILLISECONDS.toSeconds(30000), TimeUnit.SECONDS);",
        "const f = async () => {\n  const ttl = 30_000;\n  await redlock.acquire([a], ttl);\n}",
        r#"class A { @SchedulerLock(lockAtMostFor = T) fun f() {} companion object { private const val T = "PT30S" } }"#,
        r#"interface K { String T = "PT30S"; } @SchedulerLock(lockAtMostFor = K.T)"#,
        "class A { private static final java.time.Duration T = Duration.ofSeconds(30);\nvoid f() { l.lock(T.toMillis(), TimeUnit.MILLISECONDS); } }",
        "class A { constructor() { this.ttl = 30000; } f() { redlock.acquire([a], this.ttl); } }",
        r#"ARGS="--leader-elect=true --leader-elect-lease-duration=30s""#,
        "- --leader-elect=false\n---\n- --leader-elect=true\n- --leader-elect-lease-duration=30s",
        r#"{"loop_wait": 5, "a": {"b": "backup --all", "c": "%m #%p"}, "ttl": 30}"#,
        "kube-scheduler --master=https://api:6443 --leader-elect --leader-elect-lease-duration=30s",
        "args: [--paths=/*, --leader-elect, \"--leader-elect-lease-duration=30s\"]",
    ] {
        let query = locks(text).first().expect(text).query();
        assert!(
            query.lock.lease == seconds(30) && !query.unknown.contains(&schema::LEASE),
            "{text}"
        );
    }
}

#[test]
fn setting_that_may_be_made_out_of_sight_does_not_get_its_default() {
    assert_unknown(
        &schema::LEASE,
        &[
            "dcs:\n  <<: *timeouts\n  loop_wait: 5",
            "rs.NewMutex(name, config.WithDefaults())",
            "rs.NewMutex(name, options...)",
            "- args: [--leader-elect=false, --leader-elect-lease-duration=60s]\n- args: [--leader-elect]",
            "manager --leader-elect --lease-duration=5s",
            "a = CuratorFrameworkFactory.builder().sessionTimeoutMs(5000).build();\nb = CuratorFrameworkFactory.builder().build();\nnew InterProcessMutex(b, path);",
        ],
    );
    assert_unknown(
        &schema::TRIES,
        &[
            "import { redlock } from './redis';\nredlock.acquire([a], 5000)",
            "import { redis, redlock, log } from './lib';\nredlock.acquire([a], 5000)",
            "class A { constructor(private redlock: Redlock) {} f() { this.redlock.acquire([a], 5000) } }",
        ],
    );
    assert_unknown(
        &schema::RENEW,
        &[
            "guard = r.lock('a', timeout=5)\nguard.extend(5)",
            "const guard = await redlock.acquire([a], 5000); await guard.extend(5000);",
        ],
    );
}

#[test]
fn method_call_on_a_receiver_that_may_be_the_lock_makes_its_setting_unknown() {
    assert_unknown(
        &schema::MAX_WAIT,
        &[
            "def get(r):\n    return r.lock('a', timeout=5)\nget(r).acquire(blocking=False)",
            "def a():\n    l = r.lock('a', timeout=5)\ndef b():\n    l = Lock()\n    l.acquire(blocking=False)",
        ],
    );
    assert_unknown(
        &schema::RENEW,
        &[
            "def get(r):\n    return r.lock('a', timeout=5)\nl = get(r)\nl.extend(5)",
            "const held = await redlock\n  .acquire([a], 5000);\nheld.extend(more);",
            "let lease = await redlock.acquire([a], 5000);\nlease = await lease.extend(config.ttl);",
            "redlock.acquire([a], 5000).then(keep);\njobLock.extend(config.ttl);",
            "self.lease = None\nself.lease = r.lock('a', timeout=30)\nself.lease.extend(settings.TTL)",
        ],
    );
    assert_eq!(
        queries("with r.lock('a', timeout=5):\n    blocks.extend(ids)"),
        ["library=redis-py&lease=5"]
    );
}

#[test]
fn schedule_with_several_times_is_not_read_as_one_period() {
    assert_unknown(
        &schema::EVERY,
        &[
            "$s->call($a)->hourlyAt([0, 15])->withoutOverlapping();",
            "$s->call($a)->hourlyAt('*/5')->withoutOverlapping();",
            "$s->call($a)->everyMinute()->at('13:00')->withoutOverlapping();",
            "$s->call($a)->daysOfMonth(1, 15)->at('13:00')->withoutOverlapping();",
            "$s->call($a)->weekly()->weekdays()->withoutOverlapping();",
            r#"@Scheduled(cron = "0 0 9 * * *") @Scheduled(cron = "0 5 9 * * *") @SchedulerLock(name = "a")"#,
        ],
    );
}

#[test]
fn time_of_day_keeps_the_period_of_a_schedule_of_whole_days() {
    let job = |schedule: &str| queries(&format!("$s->call($a)->{schedule}->withoutOverlapping();"));
    assert_eq!(job("at('13:00')"), [query("library=laravel&every=24h").print()]);
    for frequency in ["daily()", "weekly()", "monthly()", "yearlyOn(6, 1)"] {
        assert_eq!(job(&format!("{frequency}->at('13:00')")), job(frequency), "{frequency}");
    }
}

#[test]
fn failover_of_irregular_schedule_includes_its_longest_gap() {
    for (cron, gap) in [("0 0 9,10 * * MON-FRI", 48 * 3_600), ("0 * 9-16 * * *", 16 * 3_600 + 60)] {
        let text = format!(r#"@Scheduled(cron = "{cron}") @SchedulerLock(lockAtMostFor = "50s")"#);
        let query = Input::new(locks(&text).pop(), "work=10&wait=2h").0.query;
        assert_eq!(query.longest_gap, Some(seconds(gap)));
        assert!(assess(&query).conflict.is_some(), "{cron}");
    }
}

#[test]
fn longest_gap_includes_a_rest_within_each_hour() {
    let text = r#"@Scheduled(cron = "*/10 0-30 * * * *") @SchedulerLock(lockAtMostFor = "5s")"#;
    assert_eq!(locks(text)[0].query().longest_gap, Some(seconds(29 * 60 + 10)));
}

#[test]
fn read_lock_is_not_taken_for_an_exclusive_lock() {
    assert_eq!(
        assess(&locks("RLock l = r.getReadWriteLock(n).readLock();\nl.lock();")[0].query())
            .current
            .measurements,
        []
    );
}

#[test]
fn options_do_not_leak_between_locks() {
    for (text, expected) in [
        (
            "a = r.lock('a', timeout=5)\nb = r.lock('b', timeout=5, blocking_timeout=2)\na.acquire(blocking=False)\nb.acquire(blocking=True)\nsem.acquire(blocking=False)\nitems.extend(more)",
            ["library=redis-py&lease=5&max-wait=0", "library=redis-py&lease=5&max-wait=2"],
        ),
        (
            "ttl: 60\nloop_wait: 5\n---\nretry_timeout: 4",
            ["library=patroni&lease=60&interval=5", "library=patroni&deadline=4"],
        ),
    ] {
        assert_eq!(queries(text), expected.map(|it| query(it).print()));
    }
}

#[test]
fn disabled_leader_election_is_not_a_lock() {
    for text in [
        "ctrl.Options{LeaderElection: false, LeaderElectionID: id}",
        "ctrl.Options{Scheme: scheme, LeaderElectionID: id}",
        "o := ctrl.Options{Scheme: scheme}\no.LeaderElection = false",
        "leaderElection: false\nrenewDeadline: 20s",
        "leaderElection:\n  leaderElect: False\n  renewDeadline: 20s",
    ] {
        assert_eq!(locks(text), [], "{text}");
    }
    for text in [
        "o := ctrl.Options{LeaderElection: false}\nif ha { o.LeaderElection = true }",
        "o := ctrl.Options{Scheme: scheme}\no.LeaderElection = ha",
        "o := ctrl.Options{Scheme: scheme}\nflag.BoolVar(&o.LeaderElection, name, true, usage)",
        "o := ctrl.Options{Scheme: scheme}\no.LeaderElection, o.LeaderElectionID = true, id",
        "webhooks := ctrl.Options{Scheme: scheme}\nmain := ctrl.Options{LeaderElection: true}",
    ] {
        assert_eq!(locks(text).len(), 1, "{text}");
    }
}

#[test]
fn lease_time_does_not_become_watchdog_timeout_if_renewal_is_stated() {
    let (input, _) = Input::new(locks("l.lock(5, TimeUnit.SECONDS);").pop(), "renew=on");
    assert_eq!(input.source(&schema::LEASE), ValueSource::Unknown);
}

#[test]
fn comment_that_contradicts_the_code_does_not_replace_its_value() {
    let text = "# locksim: lease=60s work=30s\nr.lock('a', timeout=10)";
    let (input, notices) = Input::new(locks(text).pop(), "");
    assert_eq!(notices.len(), 1);
    assert_eq!(input.query.lock.lease.as_millis(), 10_000);
    assert!(!input.contradicts_text());
}

#[test]
fn answers_are_kept_for_the_same_lock_only() {
    let (input, _) = Input::new(locks("r.lock('a', timeout=X)").pop(), "lease=45&work=3");
    assert_eq!(input.overrides(), "lease=45&work=3");
    let source = |text| input.with_found(locks(text).remove(0)).source(&schema::LEASE);
    assert_eq!(source("r.lock('a', timeout=X, sleep=1)"), ValueSource::Stated);
    assert_eq!(source("r.lock('b', timeout=Y)"), ValueSource::Unknown);
}

#[test]
fn edits_leave_alone_what_they_could_break() {
    for (text, requirements) in [
        ("MINUTE = 60\nr.lock('a', timeout=MINUTE)", "work=200"),
        ("T = 60\nlog(f'{T}')\nr.lock('a', timeout=T)", "work=200"),
        ("TTL = 2 * 60\nwith redis.lock('a', timeout=TTL): pass", "work=200"),
        ("RLock l = r.getLock(n);\nl.lock(1, MINUTES);", "work=60&outage=1h"),
        ("redlock.using([key], 5000, handler)", "work=60&pause=2"),
        ("$s->command('a')->hourly()->withoutOverlapping();", "work=5m&wait=2h"),
        ("s, _ := concurrency.NewSession(cli)\nconcurrency.NewMutex(s, k)", "wait=20"),
        ("$s->call($a)->hourly()->withoutOverlapping(other: 1);", "work=5m&wait=2h"),
        ("rs.NewMutex(name, options...)", "lease=8&tries=1&retry=100&work=20"),
        ("redlock.using([a], 5000, { retryCount: 3 }, f)", "work=60&acquire=15"),
        ("args: [--leader-elect]", "outage=20"),
        (
            r#"@Scheduled(cron = "0 * * * * *") @SchedulerLock(lockAtMostForString = "PT50S")"#,
            "work=5&skew=5",
        ),
    ] {
        assert_eq!(edited_lines(text, requirements), [""; 0], "{text}");
    }
}

#[test]
fn placeholder_fallback_is_offered_but_not_assumed() {
    let lock = locks(r#"@SchedulerLock(name = "a", lockAtMostFor = "${a.b:${c:PT2M}}")"#).remove(0);
    let reading = lock.reading(&schema::LEASE).expect("the lease should be found");
    assert_eq!((&reading.value, reading.fallback.as_deref()), (&None, Some("120")));
}

#[test]
fn options_that_are_not_modeled_are_not_taken_for_the_lease() {
    let lock =
        locks("m = new InterProcessMutex(zk, path); m.acquire(5, TimeUnit.HOURS);").remove(0);
    assert!(lock.readings.iter().any(|it| it.name == "acquire" && it.key.is_none()));
    assert!(lock.query().assumed.contains(&schema::LEASE));
}

#[test]
fn stated_values_override_those_that_were_read() {
    let lock = locks("r.lock('a', timeout=30, sleep=0.5, blocking_timeout=WAIT)").pop();
    let (input, notices) = Input::new(lock, "lease=45");
    assert_eq!((input.query.lock.lease, notices), (seconds(45), Vec::new()));
    let sources = [&schema::LEASE, &schema::RETRY, &schema::RENEW, &schema::MAX_WAIT]
        .map(|it| input.source(it));
    assert_eq!(
        sources,
        [ValueSource::Stated, ValueSource::Read, ValueSource::Default, ValueSource::Unknown]
    );
}

#[test]
fn edits_keep_the_style_and_names_of_the_text() {
    for (text, requirements, expected) in [
        (
            "RLock l = r.getLock(n);\nl.tryLock(3, 15, TimeUnit.SECONDS);",
            "work=40&outage=1h",
            "l.tryLock(3, 60, TimeUnit.SECONDS);",
        ),
        (
            "RLock l = r.getLock(n);\nl.lock(10, TimeUnit.MINUTES);",
            "work=12m",
            "l.lock(18, TimeUnit.MINUTES);",
        ),
        ("TTL = 120\nwith redis.lock('a', timeout=TTL): pass", "work=200", "TTL = 300"),
        ("redis.lock('a', timeout=None)", "work=200", "redis.lock('a', timeout=300)"),
        ("const ttl = 5_000;\nredlock.acquire([a], ttl)", "work=10", "const ttl = 16000;"),
        (
            "rs.NewMutex(k, redsync.WithExpiry(1 * time.Minute))",
            "work=60",
            "rs.NewMutex(k, redsync.WithExpiry(90 * time.Second))",
        ),
        (
            "t.opsForValue().setIfAbsent(lockKey, v, Duration.ofMinutes(1));",
            "work=60",
            "t.opsForValue().setIfAbsent(lockKey, v, Duration.ofSeconds(90));",
        ),
    ] {
        assert_eq!(edited_lines(text, requirements), [expected]);
    }
}

/// Returns the lines of `text`, with one placeholder for every number, duration, null and unit.
fn without_literals(text: &str) -> Vec<String> {
    const UNITS: [&str; 8] = [
        "Millisecond",
        "Second",
        "Minute",
        "Hour",
        "ofMillis",
        "ofSeconds",
        "ofMinutes",
        "ofHours",
    ];
    let is_literal = |word: &str| {
        word.trim_start_matches(['P', 'T']).starts_with(|letter: char| letter.is_ascii_digit())
            || ["None", "null"].contains(&word)
            || UNITS.contains(&word)
    };
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let masked = |part: &str| {
        let word = part.trim_end_matches(is_separator);
        if is_literal(word) { part.replacen(word, "#", 1) } else { part.into() }
    };
    let line = |line: &str| line.split_inclusive(is_separator).map(masked).collect::<String>();
    text.split('\n').map(|text| line(text).replace("#.#", "#")).collect()
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn diff_changes_only_literals_and_removes_the_errors_without_adding_one() {
    let mut edited_libraries = Vec::new();
    for requirements in [
        "",
        "work=100&pause=12",
        "work=20&wait=4",
        "work=7&outage=25&skew=10",
        "work=3&wait=26h&acquire=90",
        "wait=25",
        "work=100&pause=3",
    ] {
        for Config { text, .. } in configs() {
            for (index, lock) in locks(text).into_iter().enumerate() {
                let check = |lock: &FoundLock| {
                    assess(&Input::new(Some(lock.clone()), requirements).0.query)
                };
                let before = check(&lock);
                let keys: Vec<&Key> = before.changes().iter().map(|setting| setting.key).collect();
                let Some(edit) = before
                    .proposed
                    .as_ref()
                    .and_then(|fixed| edit(text, &lock, &fixed.query.lock, &keys))
                else {
                    continue;
                };
                assert_eq!(without_literals(&edit.text), without_literals(text));
                let after = check(&locks(&edit.text)[index]).current;
                assert_eq!(after.query, before.after_fix().query, "{}", edit.text);
                assert!(
                    !after.has_errors()
                        && before
                            .fixed_findings()
                            .all(|finding| after.finding(finding.id).is_none()),
                    "{}",
                    edit.text
                );
                let [old, new] = [text, &edit.text].map(|text| {
                    let mut others = queries(text);
                    others.remove(index);
                    others
                });
                assert_eq!(old, new, "other locks changed: {}", edit.text);
                edited_libraries.push(lock.kind.library);
            }
        }
    }
    let mut kinds = LibrarySpec::all().map(|library| Some(library.id)).chain([None]);
    assert!(kinds.all(|kind| edited_libraries.contains(&kind)), "{edited_libraries:?}");
}

#[test]
fn lock_with_known_lease_gets_an_answer_without_any_argument() {
    let queries = configs().flat_map(|config| locks(config.text)).map(|lock| lock.query());
    for query in queries.filter(|query| {
        !query.lacks(&schema::LEASE) && !query.unmodeled.contains(Unmodeled::QueuedJob)
    }) {
        assert_ne!(Report::of(&assess(&query)).limits, [], "{}", query.print());
    }
}

#[test]
fn each_example_of_the_empty_page_is_drawn_failing() {
    for example in EXAMPLES {
        let figures = Report::of(&assess(&locks(example.code)[0].query())).figures;
        assert!(
            run_query(figures[0].query.as_ref().expect("a run")).outcome.class().is_violation(),
            "{}",
            example.title
        );
    }
}

#[test]
fn unrelated_words_elsewhere_do_not_hide_a_lock() {
    for Config { text, .. } in configs() {
        let longer = format!(
            "{text}\n\nlog(hazelcast, etcd, kazoo, pottery, redis_lock, TimeUnit, x, expire=3);"
        );
        assert_eq!(queries(&longer), queries(text));
    }
}

#[test]
fn every_fragment_is_part_of_the_example_client_that_the_harness_runs() {
    for (library, example) in LibrarySpec::all().filter_map(|it| Some((it, it.example_client()?))) {
        for template in library.syntax().templates {
            let compact = |text: &str| text.replace(' ', "");
            let mut parts = template.code.split("{}").map(compact);
            assert!(parts.all(|it| compact(example.template).contains(&it)), "{}", template.code);
        }
    }
}

/// Does everything with `text` that the page does before it asks the adviser.
fn exercise(text: &str) {
    look_up(text);
    for lock in read(text).unwrap_or_default().locks.iter().take(2) {
        excerpt(text, lock);
        let proposed = Params { lease: seconds(120), hold: seconds(7), ..lock.query().lock };
        edit(text, lock, &proposed, &[&schema::LEASE, &schema::HOLD]);
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn mutated_configurations_never_panic() {
    const PIECES: [&str; 24] = [
        "(", ")", "{", "}", "[", "]", ",", "\"", "'", "`", "\\", "\n", "\r\n", "é", "𝄞", "\0",
        "/*", "#", "=", ":", "-", "1e999", "${", "@",
    ];
    let texts: Vec<&str> = configs().map(|it| it.text).collect();
    let mutations = sample((0..texts.len(), vec((0..4u8, any::<[usize; 2]>()), 1..6)));
    for (index, steps) in mutations.take(sweep::input_count(40_000)) {
        let mut text = texts[index].to_string();
        for (kind, [first, second]) in steps {
            let [at, other] =
                [first, second].map(|it| text.floor_char_boundary(it % (text.len() + 1)));
            match kind {
                0 => text.insert_str(at, PIECES[second % PIECES.len()]),
                1 => text.replace_range(at..text.floor_char_boundary(at + second % 12), ""),
                2 => text.insert_str(at, texts[second % texts.len()]),
                _ => text = text[at.min(other)..at.max(other)].to_string(),
            }
        }
        assert!(std::panic::catch_unwind(|| exercise(&text)).is_ok(), "{text:?}");
    }
}

#[test]
fn hostile_text_of_30_kilobytes_gets_an_answer() {
    exercise_hostile_text(30_000);
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn megabyte_of_hostile_text_gets_an_answer() {
    exercise_hostile_text(MAX_TEXT_LEN);
}

/// Exercises texts of up to `len` bytes, each of which repeats one awkward fragment.
fn exercise_hostile_text(len: usize) {
    let prefix =
        "redis.lock('a', timeout=A) @SchedulerLock(lockAtMostFor = A) x->withoutOverlapping(A) ";
    for unit in [
        "(",
        "A = A + ",
        "A,",
        "f(&A,",
        "---\nloop_wait: 1\n",
        "l.extend(1)\n",
        "r.set(k,v,'EX',A);",
        "@Scheduled(cron=A)",
        "// locksim: a\n",
        "items.extend(A)\n",
        "timeout=1,",
        "lockAtMostFor=(",
        "ttl:\n loop_wait: ",
        "@a()",
        "\"",
        ".lock(",
        "->daily()",
        "LeaseDuration:",
        "\u{fffd}",
    ] {
        let repeated = unit.repeat((len - prefix.len()) / unit.len());
        exercise(&[prefix, &repeated].concat());
    }
}

#[test]
fn text_that_is_too_long_or_has_too_many_locks_is_rejected() {
    assert_eq!(read(&"x".repeat(MAX_TEXT_LEN + 1)), Err(ReadError::TooLong));
    assert_eq!(read(&"@SchedulerLock() void a() {}\n".repeat(101)), Err(ReadError::TooManyLocks));
}

/// Returns `text` with each argument or value that decides a duration or a count of `lock` replaced
/// by expressions that the reader cannot evaluate, along with the setting.
fn with_opaque_values(text: &str, lock: &FoundLock) -> Vec<(&'static Key, String)> {
    let expressions: &[&str] = if !text.contains('(') {
        &["$T", "${T}0", "30$T", "30,000", "30 000", "30 * T", "30 / 7", "{{ .T }}", "{ref: T}"]
    } else if text.contains("->") {
        &["$t", "f(30, 1)", "$t = 30", "$t ?: 30", "30 * $t", "...$t", "minutes: 30"]
    } else if text.contains("nx=") || lock.kind.library == Some(LibraryId::RedisPy) {
        &["c.t", "f(30, 1)", "30 if t else 60", "t or 30", "30 * t", "(t := 30)"]
    } else {
        &["c.t", "f(30, 1)", "t = 30", "t ? 30 : 60", "t ?? 30", "30 * t", "t[30]"]
    };
    let values = lock.readings.iter().filter_map(|reading| {
        let (key, code) = (reading.key?, &text[reading.span.clone()]);
        let is_number = reading.value.as_ref()?.starts_with(|letter: char| letter.is_ascii_digit());
        let is_method_name = text[reading.span.end..].starts_with('(');
        let name_len =
            code.find([':', '=']).or(code.find("X ").map(|at| at + 1)).map_or(0, |at| at + 1);
        (is_number && !is_method_name)
            .then_some((key, reading.span.start + name_len..reading.span.end))
    });
    values
        .flat_map(|(key, value)| {
            expressions.iter().map(move |opaque| {
                (key, [&text[..value.start], opaque, &text[value.end..]].concat())
            })
        })
        .collect()
}

#[test]
fn argument_that_cannot_be_evaluated_is_unknown_and_passes_nothing_that_depends_on_it() {
    const REQUIREMENTS: &str = "work=2&pause=1&skew=1&outage=1&wait=2m&acquire=1";
    let (mut unknowns, mut failures) = (Vec::new(), Vec::new());
    for text in configs().map(|config| config.text).chain(EXAMPLES.map(|example| example.code)) {
        for (index, lock) in locks(text).iter().enumerate() {
            for (key, opaque) in with_opaque_values(text, lock) {
                let input = Input::new(locks(&opaque).get(index).cloned(), REQUIREMENTS).0;
                if input.found.is_none() || input.source(key) != ValueSource::Unknown {
                    failures.push(format!("{} is not unknown in {opaque}", key.name));
                }
                unknowns.push((key, input.query));
            }
        }
    }
    unknowns.dedup();
    assert!(unknowns.len() >= 70, "only {} arguments were replaced", unknowns.len());
    // A requirement depends on a setting if some valid value of that setting misses it.
    for (key, query) in unknowns {
        let passed = Evaluation::of(&query).measurements;
        let values = ["1", "3", "200", "5000"].iter().filter_map(|value| key.kind.parse(value));
        let others = values.map(|value| query.with_value(key, value));
        for other in
            others.filter(|other| !passed.is_empty() && other.lock.rule_violation().is_none())
        {
            let known = Evaluation::of(&other);
            let refuted = passed.iter().filter(|(requirement, measured)| {
                measured.is_met == Some(true)
                    && known.measurement(*requirement).is_some_and(Measurement::fails)
            });
            failures.extend(refuted.map(|(requirement, _)| {
                format!("{requirement:?} depends on {} in {}", key.name, other.print())
            }));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
