//! The symptoms page, which maps an error message or an observed problem to its cause and fix.

use askama::Template;
use locksim_analysis::{Run, explain};
use locksim_check::adviser::{FindingId, assess, replay_with_settings};
use locksim_check::query::CheckQuery;
use locksim_check::symptoms::{SymptomInfo, VALIDATION_RULES, VARIABLE_PART, symptom_info};
use locksim_check::text::lookup::{KNOWN_MESSAGE_TEXT, SHARED_WORDS_TEXT};
use locksim_check::text::{FindingText, Report};
use locksim_conformance::campaign::predicts_lost_lock;
use locksim_conformance::clients::Case;
use locksim_params::library::{LibrarySpec, LogMessage, SymptomId};
use locksim_params::{Keyword, Query};
use locksim_view::text::library::message_trigger;
use locksim_view::text::{Verdict, service_name, verdict};

use super::article::Figures;
use super::incidents::{INCIDENTS, Incident};

/// A symptom of a lock failure.
pub struct Symptom {
    /// The symptom's ID, which is also the HTML `id` of its entry on the page.
    pub id: SymptomId,
    /// The most common cause.
    pub cause: &'static str,
    /// The query of a run that reproduces the symptom.
    pub run_query: &'static str,
    /// The example settings to run the checker on, as a query string. The checker's recommendations
    /// are shown as the fix.
    pub check_query: &'static str,
    /// The risk that the checker must warn about, if no setting can prevent the symptom.
    pub risk: Option<FindingId>,
    /// The labels of the related [`INCIDENTS`].
    pub incidents: &'static [&'static str],
    /// Additional reports, as GitHub URL paths.
    pub reports: &'static [&'static str],
}

/// The checker's advice for a symptom.
pub struct Fix {
    /// The checker's report.
    pub answer: Report,
    /// The warning about the symptom's risk, if it has one.
    pub warning: Option<String>,
    /// The query of a run that repeats the symptom's example with the fix and the advice. `None` if
    /// the checker proposes no change.
    pub run_query: Option<String>,
    /// The query that opens this example in the checker.
    pub check_query: String,
}

impl Symptom {
    /// Runs the checker on the symptom's example and returns its advice.
    pub fn fix(&self) -> Fix {
        let query = CheckQuery { symptom: Some(self.id), ..CheckQuery::parse(self.check_query).0 };
        let assessment = assess(&query);
        let settings = assessment.after_fix();
        let finding = self.risk.and_then(|id| settings.finding(id));
        let risk = finding.map(|finding| FindingText::of(finding, settings));

        // Of two alternatives for one setting, the first applies.
        let improved = assessment.advice.iter().rfold(settings.query, |query, advice| {
            query.with_value(advice.key, advice.query.lock.get(advice.key))
        });
        let run_query = if improved == query {
            None
        } else {
            Some(replay_with_settings(Query::parse(self.run_query).0.run(), &improved).print())
        };

        Fix {
            answer: Report::of(&assessment),
            warning: risk.map(|risk| format!("{} {}", risk.title(), risk.explanation)),
            run_query,
            check_query: query.print(),
        }
    }

    fn text(&self) -> SymptomInfo {
        symptom_info(self.id)
    }

    /// Returns a comma-separated list of the libraries and services that show this symptom.
    fn systems(&self) -> String {
        let others = self.text().other_messages.iter().map(|(_, lock)| *lock);
        let queries = [self.check_query].into_iter().chain(others);
        let from_queries = queries.map(|query| {
            let lock = CheckQuery::parse(query).0.lock;
            lock.library().map_or(service_name(lock.service), |library| library.name)
        });
        let from_messages = self.library_messages().map(|(library, _)| library.name);

        let mut names: Vec<&str> = Vec::new();
        for name in from_queries.chain(from_messages) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names.join(", ")
    }

    /// Returns the log messages that libraries emit for this symptom.
    fn library_messages(
        &self,
    ) -> impl Iterator<Item = (&'static LibrarySpec, &'static LogMessage)> {
        let all = LibrarySpec::all().flat_map(|library| {
            library.guide().messages.iter().map(move |message| (library, message))
        });
        all.filter(|(_, message)| message.symptom == self.id)
    }

    fn related_incidents(&self) -> impl Iterator<Item = &'static Incident> {
        INCIDENTS.iter().filter(|incident| self.incidents.contains(&incident.reference.label))
    }
}

/// The page that lists all symptoms.
#[derive(Template)]
#[template(path = "symptoms.html")]
pub struct SymptomsPage<'a> {
    /// The recorded runs of real libraries, which show what triggers each log message.
    pub recorded_cases: &'a [Case],
    /// The diagrams that the template has requested.
    pub figures: &'a Figures,
}

impl SymptomsPage<'_> {
    /// Returns the causes that made `library` log `message` in the recorded runs. Each item is a
    /// description of the fault and the query of the first run that shows it.
    fn causes(&self, library: &LibrarySpec, message: &LogMessage) -> Vec<(&'static str, String)> {
        let mut causes: Vec<(&str, String)> = Vec::new();
        for case in self.recorded_cases {
            if case.find_log_line(message).is_none() {
                continue;
            }

            let run = case.resolved();
            let cause = message_trigger(run.setup().faults.first().map(|fault| fault.kind));
            let is_same_library = run.params().library() == Some(library);
            let is_new = causes.iter().all(|(known, _)| *known != cause);
            // A fault is not the cause if the lock is lost without it too.
            let is_bystander = || {
                !run.setup().faults.is_empty() && predicts_lost_lock(&run.setup().with_faults([]))
            };
            if is_same_library && is_new && !is_bystander() {
                causes.push((cause, run.print()));
            }
        }
        causes
    }
}

fn verdict_of(query: &str) -> Verdict {
    let run = Run::of(Query::parse(query).0.run());
    verdict(&run, &explain(&run))
}

/// All symptoms. The outcome of each run is computed by the model.
pub static SYMPTOMS: &[Symptom] = &[
    Symptom {
        id: SymptomId::LeaderElectionLost,
        cause: "The leader could not renew its Lease within RenewDeadline, so it deliberately stepped down. The default is 10 s, and a control plane restart can take longer than that.",
        run_query: "library=client-go&scenario=outage&pause=60",
        check_query: "library=client-go&outage=60&protects=work",
        risk: None,
        incidents: &[],
        reports: &["Mellanox/network-operator/pull/3256", "rabbitmq/cluster-operator/issues/1083"],
    },
    Symptom {
        id: SymptomId::PrimaryDemoted,
        cause: "The primary could not renew its leader key within retry_timeout, so it deliberately stopped accepting writes. The default is 10 s. If your settings violate Patroni’s timing rule, it logs a warning and lowers them.",
        run_query: "library=patroni&scenario=outage&pause=19",
        check_query: "library=patroni&outage=19&protects=work",
        risk: None,
        incidents: &[],
        reports: &["patroni/patroni/issues/1195", "patroni/patroni/issues/2167"],
    },
    Symptom {
        id: SymptomId::WaiterGivesUp,
        cause: "The waiter ran out of retries while the holder was still working. node-redlock gives up after about 2 s, and redsync after about 5 s. Both report the same error if the lock is already gone when it is released.",
        run_query: "library=node-redlock&scenario=normal&work=3",
        check_query: "library=node-redlock&lease=5&work=3&acquire=8&protects=work",
        risk: None,
        incidents: &[],
        reports: &["mike-marcacci/node-redlock/issues/168", "mike-marcacci/node-redlock/issues/51"],
    },
    Symptom {
        id: SymptomId::JobRanTwice,
        cause: "The first instance finished and released the lock. The second instance’s timer fired slightly later and found the lock free. As a result, emails or invoices were sent twice even though the jobs never overlapped.",
        run_query: "library=shedlock&scenario=late&pause=2",
        check_query: "library=shedlock&lease=10m&every=1h&work=30&skew=2&protects=effect",
        risk: None,
        incidents: &[],
        reports: &["lukas-krecan/ShedLock/issues/8", "lukas-krecan/ShedLock/issues/231"],
    },
    Symptom {
        id: SymptomId::LockNotOwned,
        cause: "The Redis lock expired during the work, so another worker could acquire it. The error appears only on release, after the damage is done. In this example, the work takes 40 s and the timeout is 30 s. With Redisson, the error usually means that the lease time is shorter than the work, but unlocking from another thread also causes it.",
        run_query: "library=redis-py&scenario=normal&lease=30&work=40",
        check_query: "library=redis-py&lease=30&work=40&protects=work",
        risk: None,
        incidents: &["redsync#6", "ShedLock#1502"],
        reports: &["dimagi/commcare-hq/pull/10749"],
    },
    Symptom {
        id: SymptomId::PgBouncer,
        cause: "In transaction pooling mode, the lock belongs to a pooled server connection. Another worker that uses the same connection also acquires the lock, and unlocking on a different connection has no effect.",
        run_query: "service=postgres&scenario=normal&pool=transaction",
        check_query: "service=postgres&pool=transaction&work=1&protects=work",
        risk: None,
        incidents: &[],
        reports: &["goauthentik/authentik/issues/23876", "alphagov/govuk-puppet/pull/7920"],
    },
    Symptom {
        id: SymptomId::JobStopped,
        cause: "The job was killed while it held the lock, so every later run is skipped until the lock expires. Laravel’s default expiry is 24 h.",
        run_query: "library=laravel&scenario=crash&every=10m",
        check_query: "library=laravel&every=10m&work=40&wait=20m&protects=work",
        risk: None,
        incidents: &[],
        reports: &["laravel/framework/issues/36964", "laravel/framework/pull/40135"],
    },
    Symptom {
        id: SymptomId::Stuck,
        cause: "The work hangs, but the library keeps renewing the lock from another thread. All other clients wait until that process exits.",
        run_query: "library=redisson&scenario=hang",
        check_query: "library=redisson&work=40&protects=work",
        risk: Some(FindingId::HungHolder),
        incidents: &[],
        reports: &["redisson/redisson/issues/1626", "redisson/redisson/issues/5115"],
    },
    Symptom {
        id: SymptomId::RenewalFailed,
        cause: "The holder could not reach the lock service for a full lease period, but it could still reach its database and kept working. node-redlock also refuses to extend a lock if acquiring it took longer than the lock duration.",
        run_query: "library=redisson&scenario=partition&pause=60",
        check_query: "library=redisson&work=60&outage=60&protects=work",
        risk: None,
        incidents: &["redisson#5698", "redisson#3636", "curator#727", "consul#9788"],
        reports: &[],
    },
    Symptom {
        id: SymptomId::SessionExpired,
        cause: "Garbage collection or a suspended machine paused the client, which also stopped its renewals. After it resumes, the client can write once more before it notices.",
        run_query: "library=curator&pause=50",
        check_query: "library=curator&work=1&pause=50&protects=data",
        risk: None,
        incidents: &["bigdata#25", "redbeat#218", "etcd#11457", "etcd#9921"],
        reports: &[],
    },
    Symptom {
        id: SymptomId::TwoHolders,
        cause: "Redis lost the key early, either because it had not been replicated before a failover or because the server’s clock jumped past its expiry time.",
        run_query: "service=redis&scenario=failover",
        check_query: "service=redis&lease=5&work=1&pause=1&protects=data",
        risk: Some(FindingId::LockLostInFailover),
        incidents: &["redbeat#163", "redis#416", "redlock-rb#36"],
        reports: &[],
    },
    Symptom {
        id: SymptomId::ForeignRelease,
        cause: "A client whose lock had expired deleted the key without checking its owner. A third client then acquired the lock while the second was still working.",
        run_query: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7&release=naive",
        check_query: "service=redis&lease=10&release=naive&clients=3&work=5&pause=7&protects=work",
        risk: None,
        incidents: &["laravel#26213"],
        reports: &[],
    },
];
