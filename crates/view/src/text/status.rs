//! Who has the lock at a moment, and what is stored, in a sentence or two.

use locksim_analysis::Run;
use locksim_model::{ClientId, Time, WorkloadKind};

use super::names::join_clients;
use super::phrases::join_possessives;

/// Who has the lock, who only thinks so, and whose data is stored.
pub fn status_at(run: &Run, at: Time) -> String {
    let holder = run.tenure_at(at).map(|turn| turn.client);
    let others: Vec<ClientId> = run.presumed_holders(at).filter(|it| Some(*it) != holder).collect();
    let holder = holder.map_or_else(|| "Nobody".into(), |holder| holder.to_string());
    let but = match others.len() {
        0 => String::new(),
        1 => format!(", but {} thinks that it has it", join_clients(&others)),
        _ => format!(", but {} think that they have it", join_clients(&others)),
    };
    let stored = match run.accepted_writes.iter().rfind(|saved| saved.at <= at) {
        _ if run.workload() == WorkloadKind::Cron => {
            format!("E-mails so far: {}.", run.accepted_writes.partition_point(|it| it.at <= at))
        }
        Some(saved) => format!("The storage has {} data.", join_possessives(&saved.authors)),
        None => "The storage is empty.".into(),
    };
    format!("{holder} has the lock{but}. {stored}")
}

#[cfg(test)]
mod tests {
    use locksim_model::Duration;
    use locksim_params::Resolved;

    use super::*;

    #[test]
    fn somebody_who_has_lost_the_lock_still_thinks_that_it_has_it() {
        let run = Run::of(&Resolved::default());
        let said = |seconds| status_at(&run, Time::ZERO + Duration::from_secs(seconds));
        assert_eq!(said(0), "Nobody has the lock. The storage is empty.");
        assert_eq!(said(6), "B has the lock, but A thinks that it has it. The storage is empty.");
        assert_eq!(said(9), "Nobody has the lock. The storage has A’s data.");
    }
}
