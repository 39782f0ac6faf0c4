//! The runs that have a picture, for figures that are loading or cannot load.

use std::collections::BTreeMap;

use crate::explore::table::{cells, settings};
use crate::link::Query;
use crate::sim::Policy;
use crate::tools::embed::picture;

/// The queries of these runs, each by the name of its picture.
pub fn presets() -> BTreeMap<String, Query> {
    let with_each = |(service, scenario)| {
        Policy::ALL
            .iter()
            .map(move |&storage| settings(&Query::default(), service, scenario, storage))
    };
    let named = |query| Some((picture(&query)?, query));
    cells().flat_map(with_each).filter_map(named).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_preset_is_a_valid_query_and_has_a_name_of_its_own() {
        let presets = presets();
        for preset in presets.values() {
            let (parsed, notices) = Query::parse(&preset.print());
            assert!(notices.is_empty(), "{}", preset.print());
            assert_eq!(parsed, *preset);
        }
        assert_eq!(presets.len(), (9 + 5) * 9);
    }

    #[test]
    fn only_services_with_tokens_have_pictures_with_a_storage_that_checks_them() {
        let presets = presets();
        for name in ["etcd-pause", "etcd-pause-fencing", "redis-clock-jump", "chubby-crash-fencing"]
        {
            assert!(presets.contains_key(name), "{name}");
        }
        assert!(!presets.keys().any(|name| name.starts_with("red") && name.ends_with("fencing")));
    }
}
