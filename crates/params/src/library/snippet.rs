//! The program of a library with the values of a run, and the parts of it that the page prints.

use locksim_model::Duration;

use crate::library::{ExampleClient, LibrarySpec, Unit, Variant};
use crate::{Key, Params, Query, schema};

/// The programs wait 0.5 s for an answer, so they cannot work on a much slower network.
const MAX_LATENCY: Duration = Duration::from_millis(200);

/// The keys that say what the client's program does, and not what happens to it.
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
    &schema::ONCE,
    &schema::TOKEN,
    &schema::RELEASE,
    &schema::EXTEND,
    &schema::RECHECK,
];

/// The code for the settings of a run.
#[derive(Clone, Debug)]
pub struct Snippet {
    /// The combination of settings with which it was run.
    pub variant: &'static Variant,
    /// The parts of the program that belong to that, with the values of the run.
    pub code: String,
}

impl Params {
    /// The code of its library. `None` unless the harness has run that code with this combination of
    /// settings, so that only numbers differ.
    pub fn snippet(&self) -> Option<Snippet> {
        let (library, program, variant) = self.matching_variant()?;
        Some(Snippet {
            variant,
            code: extract_regions(&library.render_example(program, self), variant.name),
        })
    }

    /// The lines of its library's code that have some settings. `None` if no such code was run.
    pub fn code_lines_for(&self, keys: &[&Key]) -> Option<Vec<String>> {
        // No snippet has a lock without expiry, but the same code can take one.
        let finite =
            Params { lease: self.lease.finite().unwrap_or(self.profile().finite_lease()), ..*self };
        let (library, program, usage) = finite.matching_variant()?;
        let fields = || keys.iter().filter_map(|key| library.field(key, self));
        let has_field = |line: &str| {
            let is_marked = |mark: &&str| line.contains(mark);
            !line.starts_with(['/', '#'])
                && fields().any(|it| {
                    line.contains(&placeholder(it.key)) || it.line_markers.iter().any(is_marked)
                })
        };
        let [template, code] = [program.template, &library.render_example(program, self)]
            .map(|it| extract_regions(it, usage.name));
        let lines = template.lines().zip(code.lines()).filter(|(line, _)| has_field(line.trim()));
        Some(lines.map(|(_, line)| line.trim().into()).collect())
    }

    fn matching_variant(
        &self,
    ) -> Option<(&'static LibrarySpec, &'static ExampleClient, &'static Variant)> {
        let library = self.library()?;
        let program =
            library.example_client().filter(|_| self.latency + self.jitter <= MAX_LATENCY)?;
        let usage = program.variants.iter().find(|usage| {
            let (tried, template) = (
                library.id.params_with(usage.query),
                extract_regions(program.template, usage.name),
            );
            CLIENT_CODE_KEYS.iter().all(|key| library.is_equivalent(key, &template, self, &tried))
        })?;
        Some((library, program, usage))
    }

    /// What the clients of this run do, though no setting of their library makes them do it.
    pub fn application_level_keys(&self) -> impl Iterator<Item = &'static Key> {
        let usual = self.library().map(|it| (it, it.id.default_params()));
        CLIENT_CODE_KEYS.iter().copied().filter(move |key| {
            usual.is_some_and(|(library, usual)| {
                *key != &schema::WORKLOAD
                    && library.field(key, self).is_none()
                    && !library.is_equivalent(
                        key,
                        "",
                        self,
                        &Params { workload: self.workload, ..usual },
                    )
            })
        })
    }
}

impl LibrarySpec {
    /// The whole text of its program, with the values of a run.
    pub fn render_example(&self, program: &ExampleClient, params: &Params) -> String {
        self.fields.iter().fold(program.template.into(), |text, field| {
            text.replace(&placeholder(field.key), &field.expression(params))
        })
    }

    /// Whether two runs are the same in a key, except for a number that the template takes.
    fn is_equivalent(&self, key: &Key, template: &str, one: &Params, other: &Params) -> bool {
        let is_same = |value: &dyn Fn(&Params) -> String| value(one) == value(other);
        match self.field(key, one) {
            _ if key == &schema::RENEW => one.renewal() == other.renewal(),
            Some(field) if matches!(field.unit, Unit::Choice(_)) => is_same(&|it| field.print(it)),
            Some(field)
                if template.contains(&placeholder(key)) && field.has_numeric_value(other) =>
            {
                field.has_numeric_value(one)
            }
            Some(_) | None => {
                !(key.is_relevant)(one)
                    || is_same(&|it| key.kind.print((key.get)(&Query::from(*it))))
            }
        }
    }
}

fn placeholder(key: &Key) -> String {
    format!("__{}__", key.name.replace('-', "").to_ascii_uppercase())
}

/// The regions of a program that have a name, without their common indent.
fn extract_regions(text: &str, name: &str) -> String {
    let (mut lines, mut is_inside) = (Vec::new(), false);
    for line in text.lines() {
        let comment = line.trim_start().strip_prefix(['#', '/']).unwrap_or_default();
        match comment.trim_start_matches(['/', ' ']) {
            "endregion" => is_inside = false,
            words => match words.strip_prefix("region: ") {
                Some(names) => is_inside = names.split(' ').any(|it| it == name),
                None => lines.extend(is_inside.then_some(line)),
            },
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
    fn the_regions_with_a_name_are_joined_without_their_marks_and_their_indent() {
        let text = "a\n  // region: one two\n  b\n\n  // endregion\nc\n  # region: two\n    d\n# endregion";
        assert_eq!(extract_regions(text, "one"), "b");
        assert_eq!(extract_regions(text, "two"), "b\n\n  d");
        assert_eq!(extract_regions(text, "tw"), "");
    }
}
