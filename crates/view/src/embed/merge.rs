//! Merges an author's changes to a figure's query with the user's changes.

use std::borrow::Cow;

use locksim_params::Query;

/// Returns the query that a figure should show after the page's author changes its parameters from
/// `before` to `after`.
///
/// `shown` is the current query, which includes the user's changes. Those changes are kept, unless
/// the author changed the same parameter.
pub fn merge_queries(before: &str, after: &str, shown: &Query) -> String {
    // An answer to one exercise does not apply to another.
    if value(before, "exercise") != value(after, "exercise") {
        return after.into();
    }

    let initial = Query::parse(before).0.print();
    let shown = shown.print();
    let is_user_change = |key: &str| {
        value(before, key) == value(after, key) && value(&initial, key) != value(&shown, key)
    };
    form_urlencoded::Serializer::new(String::new())
        .extend_pairs(pairs(after).filter(|(key, _)| !is_user_change(key)))
        .extend_pairs(pairs(&shown).filter(|(key, _)| is_user_change(key)))
        .finish()
}

fn pairs(query: &str) -> form_urlencoded::Parse<'_> {
    form_urlencoded::parse(query.as_bytes())
}

fn value<'a>(query: &'a str, key: &str) -> Option<Cow<'a, str>> {
    pairs(query).find(|(name, _)| name == key).map(|(_, value)| value)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merge(before: &str, after: &str, shown: &str) -> String {
        merge_queries(before, after, &Query::parse(shown).0)
    }

    #[test]
    fn keeps_user_changes_unless_author_changes_same_parameter() {
        assert_eq!(merge("", "storage=fencing", "pause=3"), "storage=fencing&pause=3");
        assert_eq!(merge("pause=3", "pause=3&lease=2", ""), "lease=2");
        assert_eq!(merge("pause=3", "pause=4", "pause=9"), "pause=4");
        assert_eq!(merge("exercise=1", "exercise=2", "exercise=1&pause=9"), "exercise=2");
        assert_eq!(merge("pause=3", "", "pause=9"), "");
    }

    #[test]
    fn author_change_overrides_user_change_even_through_alias() {
        assert_eq!(
            merge("outage-mode=hang", "outage-mode=forget", "outage-mode=refuse"),
            "outage-mode=forget"
        );
    }

    #[test]
    fn keeps_author_value_that_failed_validation() {
        assert_eq!(
            merge("service=redis&storage=fencing", "storage=fencing", "service=redis"),
            "storage=fencing"
        );
        assert_eq!(merge("lease=0", "lease=0&pause=3", ""), "lease=0&pause=3");
    }
}
