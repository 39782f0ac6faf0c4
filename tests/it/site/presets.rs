//! Tests of the preset runs for embedded figures.

use lock_simulator::site::presets;
use locksim_model::ServiceKind;
use locksim_params::{Params, Query};
use locksim_view::diagram::{Placement, Scene, SceneSpec};

#[test]
fn presets_are_valid_uniquely_named_and_fast_to_compute() {
    let presets = presets();
    for preset in presets.values() {
        let (parsed, notices) = Query::parse(&preset.print());
        assert!(notices.is_empty(), "{}", preset.print());
        assert_eq!(parsed, *preset);
        // A prerendered figure cannot wait for a background computation, so its scene must be
        // available immediately.
        assert!(
            Scene::try_quick(SceneSpec::of(preset), Placement::Embedded).is_some(),
            "{}",
            preset.print()
        );
    }
    let has_tokens =
        |&&service: &&ServiceKind| Params { service, ..Params::default() }.profile().has_tokens;
    let locks = ServiceKind::ALL.len() + ServiceKind::ALL.iter().filter(has_tokens).count();
    assert_eq!(presets.len(), locks * 9);
}

#[test]
fn only_services_with_tokens_have_fencing_presets() {
    let presets = presets();
    for name in
        ["etcd-pause-any", "etcd-pause-fencing", "redis-clock-jump-any", "chubby-crash-fencing"]
    {
        assert!(presets.contains_key(name), "{name}");
    }
    assert!(!presets.keys().any(|name| name.starts_with("red") && name.ends_with("fencing")));
}
