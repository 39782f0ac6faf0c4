//! `locksim limits`: what a lock tolerates, and how long a crash blocks it.

use std::collections::BTreeMap;

use locksim_analysis::bounds::{Bound, with_earliest_disconnect, with_longest_wait};
use locksim_model::Setup;
use locksim_model::limits::{DataLoss, Limit, LimitValue, Limits, OutageLimit, pause_tolerance};
use locksim_params::library::LimitKind;
use locksim_params::{Keyword as _, ResolvedQuery};
use locksim_view::text::format_exact;
use locksim_view::text::limits::{
    ASSUMPTIONS, caveats, describe_bound, describe_deployment, limit_rows,
};
use serde_json::{Value, json};

/// The limits of a real lock with the settings of a query.
pub struct RealLimits<'a> {
    query: &'a ResolvedQuery,
    limits: Limits,
    /// What makes a limit worse than in any simulated run.
    bounds: Vec<(LimitKind, Bound)>,
}

impl<'a> RealLimits<'a> {
    pub fn of(query: &'a ResolvedQuery) -> RealLimits<'a> {
        let run = query.run();
        let mut limits = Limits::of(run.setup());
        let paused = with_longest_wait(run, LimitKind::Pause);
        if paused != *run.setup() {
            limits.pause = pause_tolerance(&paused);
        }
        // No real client recovers from an outage as the ideal connection does.
        let real = with_earliest_disconnect(&run.with_real_connection());
        let exposed = with_longest_wait(&real, LimitKind::Outage);
        if exposed != *run.setup() {
            limits.outages = OutageLimit::all(&exposed);
        }

        let bounded =
            [(LimitKind::Pause, &mut limits.pause), (LimitKind::Failover, &mut limits.failover)];
        let bounds = bounded
            .into_iter()
            .filter_map(|(kind, limit)| Some((kind, Bound::apply(run, kind, limit)?)));
        let bounds = bounds.collect();
        RealLimits { query, limits, bounds }
    }

    fn bound(&self, kind: LimitKind) -> Option<Bound> {
        self.bounds.iter().find(|entry| entry.0 == kind).map(|entry| entry.1)
    }

    /// Returns the query string of a witness, which may have the connection of the service's usual client.
    /// Returns `None` if that run falls short of its limit.
    fn witness_query(&self, witness: &Setup) -> Option<String> {
        if self.bound(LimitKind::Failover).is_some() && *witness == self.limits.failover.witness {
            return None;
        }
        let run = self.query.run();
        run.query_for(witness).or_else(|| run.with_real_connection().query_for(witness))
    }

    /// Returns the sentences that say what a limit with this `value` relies on.
    fn conditions(&self, kind: LimitKind, value: LimitValue) -> Vec<String> {
        let run = self.query.run();
        let mut sentences =
            Vec::from_iter(self.bound(kind).map(|bound| describe_bound(bound, run)));
        sentences.extend(describe_deployment(run, kind));
        let conditions = run.conditions(kind, value).into_iter();
        sentences
            .extend(conditions.map(|condition| format!("This assumes that {}.", condition.clause)));
        sentences
    }

    /// Formats the limits as a table, followed by what they rely on.
    pub fn to_text(&self) -> String {
        let limits = &self.limits;
        let lock = self.query.run().setup();
        let mut text = format!("Lease: {}\n", format_exact(limits.lease));
        for row in limit_rows(limits, lock) {
            text += &format!("  {:<42}{}\n", row.question, row.answer);
            if let Some(witness) = row.witness.and_then(|witness| self.witness_query(&witness)) {
                text += &format!("    locksim run '{witness}'\n");
            }
        }

        let kinds = [
            (LimitKind::Pause, limits.pause),
            (LimitKind::Outage, limits.worst_outage().limit),
            (LimitKind::Failover, limits.failover),
        ];
        for (kind, limit) in kinds {
            for sentence in self.conditions(kind, limit.duration) {
                if !text.contains(&sentence) {
                    text += &(sentence + "\n");
                }
            }
        }

        let mut notes = vec![ASSUMPTIONS];
        notes.extend(caveats(lock));
        format!("{text}\n{}", notes.join(" "))
    }

    /// Formats the limits as a JSON object, in which each has its witness and its conditions.
    pub fn to_json(&self) -> String {
        let limits = &self.limits;
        let OutageLimit { mode, limit: worst } = limits.worst_outage();
        let forms = limits.outages.iter().map(|outage| {
            (outage.mode.keyword(), self.limit_json(LimitKind::Outage, outage.limit))
        });
        let mut outage = self.limit_json(LimitKind::Outage, worst);
        outage["form"] = mode.keyword().into();
        outage["forms"] = json!(forms.collect::<BTreeMap<_, _>>());

        let witness = limits.loss.witness().and_then(|witness| self.witness_query(&witness));
        let json = json!({
            "query": self.query.print(),
            "pause": self.limit_json(LimitKind::Pause, limits.pause),
            "outage": outage,
            "takeover": self.limit_json(LimitKind::Failover, limits.failover),
            "loss": { "ruled_out": limits.loss == DataLoss::RuledOut, "witness": witness },
        });
        format!("{json:#}")
    }

    fn limit_json(&self, kind: LimitKind, limit: Limit) -> Value {
        let witness = self.witness_query(&limit.witness);
        let mut json = match limit.duration {
            LimitValue::Finite(duration) => json!({ "us": duration, "witness": witness }),
            reason => json!({ "us": null, "why": reason, "witness": witness }),
        };
        json["conditions"] = self.conditions(kind, limit.duration).into();
        json
    }
}
