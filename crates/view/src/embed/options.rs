//! Options for embedding a run.

use locksim_model::StorageCheckKind;
use locksim_params::{
    Controls, EXTRA_CONTROLS, Key, Query, Quiz, QuizSubject, Resolved, ResolvedQuery, ThemeChoice,
    ViewOptions, control_names, options, schema,
};

use super::host::Host;
use crate::text::{scenario_clause, service_name};

/// The URL parameters that users can edit in the summary sentence above the diagram.
const SENTENCE_KEYS: [&str; 6] =
    ["service", "scenario", "storage", "fence-reads", "lease", "pause"];

/// The options that an author chooses when embedding a figure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EmbedOptions {
    /// The target platform.
    pub host: Host,
    /// The npm package to load the script from, or `None` to load it from the site.
    pub package: Option<&'static str>,
    /// The color theme.
    pub theme: ThemeChoice,
    /// The settings that users can change.
    pub editable: EditScope,
    /// The quiz to show before the run continues, if any.
    pub question: Option<QuizSubject>,
    /// The figure title. If it is empty, the title is derived from the run.
    pub title: String,
}

/// The settings that users can change in a figure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EditScope {
    /// No settings.
    Nothing,
    /// The lease and fault durations.
    Numbers,
    /// Every setting in the summary sentence above the diagram.
    Sentence,
    /// Everything that can be changed on the simulator's own page.
    Everything,
}

impl EditScope {
    /// Every edit scope, paired with its label in the UI.
    pub const ALL: [(EditScope, &str); 4] = [
        (EditScope::Numbers, "the numbers"),
        (EditScope::Sentence, "the whole sentence"),
        (EditScope::Everything, "everything"),
        (EditScope::Nothing, "nothing"),
    ];

    /// Returns the value of the `controls` URL parameter for this scope.
    fn controls(self) -> Controls {
        let names: Vec<&str> = match self {
            EditScope::Nothing => Vec::new(),
            EditScope::Numbers => return Controls::default(),
            EditScope::Sentence => SENTENCE_KEYS.into(),
            EditScope::Everything => SENTENCE_KEYS.into_iter().chain(EXTRA_CONTROLS).collect(),
        };
        let names = control_names().filter(|name| names.contains(name));
        names.fold(Controls::NONE, |all, name| all.with(name, false).unwrap_or(all))
    }
}

impl EmbedOptions {
    /// Returns the default options for a platform.
    pub fn new(host: Host) -> EmbedOptions {
        let theme = ThemeChoice::Auto;
        EmbedOptions {
            host,
            package: None,
            theme,
            editable: EditScope::Numbers,
            question: None,
            title: String::new(),
        }
    }

    /// Returns the query for a figure that shows `run` with these options.
    pub fn query(&self, run: &Query) -> ResolvedQuery {
        let quiz = self.question.map(|subject| Quiz { subject, at: None });
        let (theme, controls) = (self.theme, self.editable.controls());
        let view = ViewOptions { embed: false, theme, controls, quiz, analysis: None, ..run.view };
        Query { view, ..*run }.resolve()
    }

    /// Returns the custom title, or else a title derived from the run.
    pub fn figure_title(&self, run: &Resolved) -> String {
        let custom = self.title.split_whitespace().collect::<Vec<&str>>().join(" ");
        let params = run.params();
        match custom.is_empty() {
            true => {
                format!(
                    "{}: {}",
                    service_name(params.service),
                    scenario_clause(params.scenario, run)
                )
            }
            false => custom,
        }
    }
}

/// Returns the settings that a figure shows below its sentence, because its author offers them and
/// it has no Options panel. The storage check is among them only if the Fencing switch cannot
/// express the author's run.
pub fn inline_settings(query: &ResolvedQuery) -> Vec<&'static Key> {
    let (controls, setup) = (query.view.controls, query.run().setup());
    let has_switch = setup.profile().has_tokens
        && matches!(setup.check.kind(), StorageCheckKind::Unchecked | StorageCheckKind::Fencing);
    let storage = (!has_switch).then_some(&schema::STORAGE);
    let keys = storage.into_iter().chain([&schema::FENCE_READS]).chain(options());
    keys.filter(|key| {
        controls.has(key.name) && !controls.is_locked(key.name) && !controls.has("tools")
    })
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(query: &str) -> ResolvedQuery {
        Query::parse(query).0
    }

    #[test]
    fn default_options_leave_query_unchanged() {
        for query in ["", "service=redlock&t=3", "compare=storage:fencing"] {
            assert_eq!(EmbedOptions::new(Host::Iframe).query(&run(query)), run(query), "{query}");
        }
    }

    #[test]
    fn edit_scope_determines_controls() {
        let query_for = |editable| {
            let defaults = EmbedOptions::new(Host::Iframe);
            EmbedOptions { editable, ..defaults }.query(&run("")).print()
        };
        assert_eq!(query_for(EditScope::Nothing), "controls=none");
        assert_eq!(query_for(EditScope::Numbers), "");
        assert_eq!(
            query_for(EditScope::Sentence),
            "controls=service,scenario,storage,fence-reads,lease,pause"
        );
        assert!(query_for(EditScope::Everything).ends_with("pause,steps,tools,next"));
    }

    #[test]
    fn blank_title_is_derived_from_run() {
        let run = run("service=redlock&scenario=clock-jump");
        let defaults = EmbedOptions::new(Host::Iframe);
        let title_for = |title: &str| {
            EmbedOptions { title: title.into(), ..defaults.clone() }.figure_title(run.run())
        };
        assert_eq!(title_for(" "), "Redlock: a clock jumps ahead");
        assert_eq!(title_for(" A \n lock\tfails "), "A lock fails");
    }
}
