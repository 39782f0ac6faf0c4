//! The page of symptoms: from an error text or a complaint to its cause and its fix.

use askama::Template;
use locksim_analysis::{Run, explain};
use locksim_check::adviser::{Risk, advise};
use locksim_check::query::CheckQuery;
use locksim_check::text::symptoms::{SymptomInfo, symptom_info};
use locksim_check::text::{Report, describe_risk};
use locksim_conformance::clients::Case;
use locksim_params::library::{LibrarySpec, LogMessage, SymptomId};
use locksim_params::{Keyword, Query};
use locksim_view::text::library::message_trigger;
use locksim_view::text::{Verdict, service_name, verdict};

use super::article::Figures;
use super::incidents::{INCIDENTS, Incident};

/// Something that people see when their lock fails.
pub struct Symptom {
    /// Its anchor on the page.
    pub id: SymptomId,
    /// The usual cause.
    pub cause: &'static str,
    /// The query of a run that shows it.
    pub run_query: &'static str,
    /// The query of the check whose changes are the fix.
    pub check_query: &'static str,
    /// What that check has to warn of, since no setting rules it out.
    pub risk: Option<Risk>,
    /// The labels of the [`INCIDENTS`] that belong here.
    pub incidents: &'static [&'static str],
    /// More reports, as paths on GitHub.
    pub reports: &'static [&'static str],
}

/// What the check says about a symptom.
pub struct Fix {
    /// Its answer.
    pub answer: Report,
    /// What it says about the symptom's risk.
    pub warning: Option<String>,
    /// The query of the symptom's run with the proposed settings, if those are others.
    pub run_query: Option<String>,
    /// The query that opens the check.
    pub check_query: String,
}

impl Symptom {
    /// Asks the check.
    pub fn fix(&self) -> Fix {
        let query = CheckQuery { symptom: Some(self.id), ..CheckQuery::parse(self.check_query).0 };
        let advice = advise(&query);
        let risk = advice.risks.iter().find(|(risk, _)| Some(*risk) == self.risk);
        let run = advice.proposed_run.and(advice.replay(Query::parse(self.run_query).0.run()));
        Fix {
            answer: Report::of(&advice),
            warning: risk.map(|(risk, run)| describe_risk(*risk, run.setup())),
            run_query: run.map(|it| it.print()),
            check_query: query.print(),
        }
    }

    fn text(&self) -> SymptomInfo {
        symptom_info(self.id)
    }

    /// The libraries and services with which it is seen.
    fn systems(&self) -> String {
        let others = self.text().other_messages.iter().map(|(_, lock)| *lock);
        let locks =
            [self.check_query].into_iter().chain(others).map(|it| CheckQuery::parse(it).0.lock);
        let named = locks.map(|it| it.library().map_or(service_name(it.service), |it| it.name));
        let mut names: Vec<&str> = Vec::new();
        for name in named.chain(self.library_messages().map(|(it, _)| it.name)) {
            names.extend((!names.contains(&name)).then_some(name));
        }
        names.join(", ")
    }

    /// The messages that libraries print for it.
    fn library_messages(
        &self,
    ) -> impl Iterator<Item = (&'static LibrarySpec, &'static LogMessage)> {
        let all = LibrarySpec::all()
            .flat_map(|library| library.messages.iter().map(move |it| (library, it)));
        all.filter(|(_, message)| message.symptom == self.id)
    }

    fn related_incidents(&self) -> impl Iterator<Item = &'static Incident> {
        INCIDENTS.iter().filter(|incident| self.incidents.contains(&incident.reference.label))
    }
}

/// All of them, as a page.
#[derive(Template)]
#[template(path = "symptoms.html")]
pub struct SymptomsPage<'a> {
    /// The real runs, which show what brings each message about.
    pub recorded_cases: &'a [Case],
    /// The pictures that the template has asked for.
    pub figures: &'a Figures,
}

impl SymptomsPage<'_> {
    /// For each kind of fault after which a library has printed a message: its name, and the link of
    /// the first such case.
    fn causes(&self, library: &LibrarySpec, message: &LogMessage) -> Vec<(&'static str, String)> {
        let mut causes = Vec::new();
        for case in self.recorded_cases.iter().filter(|it| it.find_log_line(message).is_some()) {
            let run = case.resolved();
            let cause = message_trigger(run.setup().faults.first().map(|fault| fault.kind));
            if run.params().library() == Some(library)
                && causes.iter().all(|(known, _)| *known != cause)
            {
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

/// All symptoms. The model says how each run ends.
pub static SYMPTOMS: &[Symptom] = &[
    Symptom {
        id: SymptomId::LeaderElectionLost,
        cause: "The leader could not renew its Lease within RenewDeadline, so it stopped on purpose. The default is 10 s. A restart of the control plane can take longer.",
        run_query: "library=client-go&scenario=outage&pause=60",
        check_query: "library=client-go&outage=60&protects=work",
        risk: None,
        incidents: &[],
        reports: &["Mellanox/network-operator/pull/3256", "rabbitmq/cluster-operator/issues/1083"],
    },
    Symptom {
        id: SymptomId::PrimaryDemoted,
        cause: "The primary could not renew its leader key within retry_timeout, so it stopped taking writes on purpose. The default is 10 s. If your settings break its rule, Patroni warns and lowers them.",
        run_query: "library=patroni&scenario=outage&pause=19",
        check_query: "library=patroni&outage=19&protects=work",
        risk: None,
        incidents: &[],
        reports: &["patroni/patroni/issues/1195", "patroni/patroni/issues/2167"],
    },
    Symptom {
        id: SymptomId::WaiterGivesUp,
        cause: "The holder worked for longer than the waiter tried. node-redlock gives up after about 2 s, and redsync after about 5 s. Both use the same words if a release finds the lock gone.",
        run_query: "library=node-redlock&scenario=normal&work=3",
        check_query: "library=node-redlock&work=3&protects=work",
        risk: None,
        incidents: &[],
        reports: &["mike-marcacci/node-redlock/issues/168", "mike-marcacci/node-redlock/issues/51"],
    },
    Symptom {
        id: SymptomId::JobRanTwice,
        cause: "The first instance finished and released the lock. The second timer fired a little later, and found it free. So e-mails or invoices were sent twice, though the jobs never overlapped.",
        run_query: "library=shedlock&scenario=late&pause=2",
        check_query: "library=shedlock&work=30&skew=2",
        risk: None,
        incidents: &[],
        reports: &["lukas-krecan/ShedLock/issues/8", "lukas-krecan/ShedLock/issues/231"],
    },
    Symptom {
        id: SymptomId::LockNotOwned,
        cause: "The Redis lock expired during the work, and another worker could get in. The error comes only at the release, after the harm. Here the work takes 40 s, and the timeout is 30 s. With Redisson, it mostly means a lease time below the work; unlocking from another thread gives the same error.",
        run_query: "library=redis-py&scenario=normal&lease=30&work=40",
        check_query: "library=redis-py&lease=30&work=40&protects=work",
        risk: None,
        incidents: &["redsync#6", "ShedLock#1502"],
        reports: &["dimagi/commcare-hq/pull/10749"],
    },
    Symptom {
        id: SymptomId::PgBouncer,
        cause: "In transaction mode, the lock belongs to a connection of the pool. Another worker on that connection gets the lock too. An unlock on another connection frees nothing.",
        run_query: "service=postgres&scenario=normal&pool=transaction",
        check_query: "service=postgres&pool=transaction&work=1&protects=work",
        risk: None,
        incidents: &[],
        reports: &["goauthentik/authentik/issues/23876", "alphagov/govuk-puppet/pull/7920"],
    },
    Symptom {
        id: SymptomId::JobStopped,
        cause: "The job was killed while it had the lock. Every later run is skipped until the lock expires. Laravel’s default is 24 h.",
        run_query: "library=laravel&scenario=crash&every=10m",
        check_query: "library=laravel&every=10m&work=40&protects=work",
        risk: None,
        incidents: &[],
        reports: &["laravel/framework/issues/36964", "laravel/framework/pull/40135"],
    },
    Symptom {
        id: SymptomId::Stuck,
        cause: "The work hangs, but the library renews the lock from another thread. Everybody else waits until that process ends.",
        run_query: "library=redisson&scenario=hang",
        check_query: "library=redisson&work=40&protects=work",
        risk: Some(Risk::Hang),
        incidents: &[],
        reports: &["redisson/redisson/issues/1626", "redisson/redisson/issues/5115"],
    },
    Symptom {
        id: SymptomId::RenewalFailed,
        cause: "The holder could not reach the lock service for a whole lease, and worked on. It could still reach its database. node-redlock also refuses to extend a lock for which it has waited longer than its duration.",
        run_query: "library=redisson&scenario=partition&pause=60",
        check_query: "library=redisson&work=60&outage=60&protects=work",
        risk: Some(Risk::WorkAfterLeaseLoss),
        incidents: &["redisson#5698", "redisson#3636", "curator#727", "consul#9788"],
        reports: &[],
    },
    Symptom {
        id: SymptomId::SessionExpired,
        cause: "A garbage collection or a suspended machine froze the client and its renewals. It can write once more before it notices.",
        run_query: "library=curator&pause=50",
        check_query: "library=curator&work=1&pause=50",
        risk: None,
        incidents: &["bigdata#25", "redbeat#218", "etcd#11457", "etcd#9921"],
        reports: &[],
    },
    Symptom {
        id: SymptomId::TwoHolders,
        cause: "Redis lost the key before its time. A replica had not copied it yet, or the server’s clock jumped past its expiry.",
        run_query: "service=redis&scenario=failover",
        check_query: "service=redis&work=1&pause=1",
        risk: Some(Risk::LockLostOnRestart),
        incidents: &["redbeat#163", "redis#416", "redlock-rb#36"],
        reports: &[],
    },
    Symptom {
        id: SymptomId::ForeignRelease,
        cause: "A late client deleted the key without checking its owner. That let a third client in beside the second.",
        run_query: "service=redis&scenario=custom&lease=10&work=5&clients=3&seed=3&faults=pause:A:write~0.01:7&release=naive",
        check_query: "service=redis&lease=10&release=naive&clients=3&work=5&pause=7&protects=work",
        risk: None,
        incidents: &["laravel#26213"],
        reports: &[],
    },
];
