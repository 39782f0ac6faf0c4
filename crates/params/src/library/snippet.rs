//! Renders a library's example client with the values of a run, and extracts the excerpts that the
//! page shows.

use locksim_model::Duration;

use crate::library::{ExampleClient, Field, LibrarySpec, Unit, Variant};
use crate::{CONNECTION_KEYS, Key, Params, Query, schema};

/// The highest latency for which code is shown. The tuned example clients time out after 0.5 s, so they
/// would not work on a much slower network.
const MAX_LATENCY: Duration = Duration::from_millis(200);

/// The URL parameters that describe the client's code, as opposed to its environment and the
/// faults.
static CLIENT_CODE_KEYS: &[&Key] = &[
    &schema::WORKLOAD,
    &schema::LEASE,
    &schema::RENEW,
    &schema::CHECK,
    &schema::ABORT,
    &schema::HOLD,
    &schema::INTERVAL,
    &schema::DEADLINE,
    &schema::UNLOCK,
    &schema::SHUTDOWN,
    &schema::DB_TIME,
    &schema::NODES,
    &schema::RETRY,
    &schema::TRIES,
    &schema::MAX_WAIT,
    &schema::ONCE,
    &schema::SCHEDULE,
    &schema::RENEW_THRESHOLD,
    &schema::USING,
    &schema::MANAGER,
    &schema::TOKEN,
    &schema::RELEASE,
    &schema::EXTEND,
    &schema::RECHECK,
];

/// An excerpt of an example client that matches a run's settings.
#[derive(Clone, Debug)]
pub struct Snippet {
    /// The variant of the example client that this excerpt shows. The harness has run it against
    /// the real library.
    pub variant: &'static Variant,
    /// The source code of the excerpt, with the run's values filled in.
    pub code: String,
}

impl Params {
    /// Returns the example code for the selected library. Only tested code is shown, so this
    /// returns `None` unless the harness has run a variant with the same settings. Numeric values,
    /// such as the lease duration, may differ.
    pub fn snippet(&self) -> Option<Snippet> {
        let (library, example, variant) = self.matching_variant()?;
        Some(Snippet {
            variant,
            code: extract_regions(&library.render_example(example, self), variant.name),
        })
    }

    /// Returns whether each connection setting has its default or its tuned value.
    fn has_example_connection(&self) -> bool {
        CONNECTION_KEYS.iter().all(|key| {
            let value = self.effective_connection().get(key);
            value == self.connection_defaults().get(key)
                || value == self.tuned_connection().get(key)
        })
    }

    fn matching_variant(
        &self,
    ) -> Option<(&'static LibrarySpec, &'static ExampleClient, &'static Variant)> {
        let library = self.library()?;
        let example = library.example_client()?;
        if self.latency + self.jitter > MAX_LATENCY || !self.has_example_connection() {
            return None;
        }

        let variant = example.variants.iter().find(|variant| {
            let tested = library.id.params_with(variant.query);
            let template = extract_regions(example.template, variant.name);
            CLIENT_CODE_KEYS.iter().all(|key| library.is_equivalent(key, &template, self, &tested))
        })?;
        Some((library, example, variant))
    }

    /// Returns the URL parameters that the application must implement itself, because they differ
    /// from the library's defaults and the library has no setting for them.
    pub fn application_level_keys(&self) -> impl Iterator<Item = &'static Key> {
        let defaults = self.library().map(|library| (library, library.id.default_params()));
        CLIENT_CODE_KEYS.iter().copied().filter(move |key| {
            let Some((library, defaults)) = defaults else {
                return false;
            };
            if *key == &schema::WORKLOAD || library.field(key, self).is_some() {
                return false;
            }
            let defaults = Params { workload: self.workload, ..defaults };
            !library.is_equivalent(key, "", self, &defaults)
        })
    }
}

impl LibrarySpec {
    /// Returns the full source of an example client, with the values of `params` filled in.
    pub fn render_example(&self, example: &ExampleClient, params: &Params) -> String {
        // The job period is not a setting of any lock library, but of the scheduler.
        const PERIOD: Field = Field::new("period", &schema::EVERY, Unit::Iso8601);
        let connection = params.connection.or(params.connection_defaults());
        let is_tuned = |name: &str| {
            let mut keys = CONNECTION_KEYS.iter().filter(|key| key.name == name);
            keys.any(|key| connection.get(key) == self.connection.tuned.get(key))
        };
        let source = select_branches(example.template, is_tuned);
        self.fields.iter().chain([&PERIOD]).fold(source, |text, field| {
            text.replace(&placeholder(field.key), &field.expression(params))
        })
    }

    /// Returns whether two runs have equivalent values for the URL parameter `key`. Different
    /// numbers are equivalent if `template` has a placeholder for them.
    fn is_equivalent(&self, key: &Key, template: &str, one: &Params, other: &Params) -> bool {
        let is_same = |value: &dyn Fn(&Params) -> String| value(one) == value(other);
        match self.field(key, one) {
            _ if key == &schema::RENEW => one.renewal() == other.renewal(),
            Some(field) if matches!(field.unit, Unit::Choice(_)) => {
                is_same(&|params| field.print(params))
            }
            Some(field)
                if template.contains(&placeholder(key)) && field.has_numeric_value(other) =>
            {
                field.has_numeric_value(one)
            }
            Some(_) | None => {
                !(key.is_relevant)(one)
                    || is_same(&|params| key.kind.print((key.get)(&Query::from(*params))))
            }
        }
    }
}

fn placeholder(key: &Key) -> String {
    format!("__{}__", key.name.replace('-', "").to_ascii_uppercase())
}

/// Returns the text of a line comment, or an empty string for any other line.
fn comment_text(line: &str) -> &str {
    let comment = line.trim().strip_prefix(['#', '/']).unwrap_or_default();
    comment.trim_start_matches(['/', ' '])
}

/// Resolves the comments `if tuned: KEY …`, `else` and `endif` in `text`. They cannot be nested.
pub fn select_branches(text: &str, is_tuned: impl Fn(&str) -> bool) -> String {
    let mut selected = String::new();
    let mut is_used = true;
    for line in text.split_inclusive('\n') {
        match comment_text(line) {
            "else" => is_used = !is_used,
            "endif" => is_used = true,
            comment if let Some(keys) = comment.strip_prefix("if tuned: ") => {
                is_used = keys.split(' ').any(&is_tuned);
            }
            _ if is_used => selected.push_str(line),
            _ => {}
        }
    }
    selected
}

/// Returns the lines of `text` between the comments `region: <name>` and `endregion`, with their
/// common indentation removed. Several regions with the same name are joined.
fn extract_regions(text: &str, name: &str) -> String {
    let mut lines = Vec::new();
    let mut is_inside = false;
    for line in text.lines() {
        let comment = comment_text(line);
        if comment == "endregion" {
            is_inside = false;
        } else if let Some(names) = comment.strip_prefix("region: ") {
            is_inside = names.split(' ').any(|region| region == name);
        } else if is_inside {
            lines.push(line);
        }
    }

    let indents = lines.iter().filter_map(|line| line.find(|letter| letter != ' '));
    let indent = indents.min().unwrap_or_default();
    let lines = lines.iter().map(|line| line.get(indent..).unwrap_or_default());
    lines.collect::<Vec<_>>().join("\n").trim().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_branch_for_the_setting_remains() {
        let text =
            "a\n  // if tuned: one\nb\n  // else\nc\n  // endif\n# if tuned: two\nd\n# endif\ne\n";
        assert_eq!(select_branches(text, |key| key == "one"), "a\nb\ne\n");
        assert_eq!(select_branches(text, |key| key == "two"), "a\nc\nd\ne\n");
    }

    #[test]
    fn named_regions_are_joined_without_markers_or_indent() {
        let text = "a\n  // region: one two\n  b\n\n  // endregion\nc\n  # region: two\n    d\n# endregion";
        assert_eq!(extract_regions(text, "one"), "b");
        assert_eq!(extract_regions(text, "two"), "b\n\n  d");
        assert_eq!(extract_regions(text, "tw"), "");
    }
}
