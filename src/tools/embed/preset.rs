//! The file names of the runs that have a picture.

use crate::link::{KEYS, Query};
use crate::sim::{Params, Policy, Workload};

/// The file name of the picture of a run, without its extension. Only presets have a picture: a
/// service with a scenario, and defaults for all else. Such a run also has one with fencing tokens,
/// if its service has tokens by default.
pub fn picture(query: &Query) -> Option<String> {
    let settled = query.settled();
    let Params { service, scenario, storage, .. } = settled.params;
    let preset = Params { service, scenario, storage, ..Params::default() };
    let preset = Query { params: preset, ..Query::default() };
    let is_preset = KEYS
        .iter()
        .filter(|key| key.is_of_run() && (key.matters)(&settled.params))
        .all(|key| (key.get)(&settled) == (key.get)(&preset));
    let ending = match storage {
        Policy::Any => "",
        Policy::Fencing => "-fencing",
        Policy::Conditional | Policy::Value | Policy::Idempotent | Policy::Transaction => {
            return None;
        }
    };
    let has_one = is_preset
        && Workload::Update.scenarios().contains(&scenario)
        && query.view.compare.is_none();
    has_one.then(|| [service.word(), "-", scenario.word(), ending].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(link: &str) -> Option<String> {
        picture(&Query::parse(link).0)
    }

    #[test]
    fn presets_have_a_picture_however_they_are_shown() {
        assert_eq!(of("").as_deref(), Some("etcd-pause"));
        assert_eq!(of("storage=fencing&t=3&theme=dark").as_deref(), Some("etcd-pause-fencing"));
        assert_eq!(
            of("service=redlock&scenario=clock-jump").as_deref(),
            Some("redlock-clock-jump")
        );
    }

    #[test]
    fn what_makes_no_difference_takes_no_picture_away() {
        assert_eq!(of("scenario=crash&pause=3&tick=4").as_deref(), Some("etcd-crash"));
        assert_eq!(of("service=redlock&storage=fencing").as_deref(), Some("redlock-pause"));
    }

    #[test]
    fn runs_that_are_not_presets_have_no_picture() {
        for link in [
            "pause=3",
            "storage=conditional",
            "scenario=custom&faults=crash:A:1",
            "service=redis&token=incr&storage=fencing",
            "compare=storage:fencing",
            "starts=1,0",
        ] {
            assert_eq!(of(link), None, "{link}");
        }
    }
}
