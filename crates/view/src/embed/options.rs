//! Options for embedding a run.

use locksim_params::schema::name;
use locksim_params::{
    Controls, EXTRA_CONTROLS, Key, Params, PauseMeaning, Query, Quiz, QuizSubject, Resolved,
    ResolvedQuery, ThemeChoice, ViewOptions, control_names, schema,
};

use super::controls::fits_fencing_switch;
use super::host::Host;
use crate::text::{run_title, service_name};

/// The URL parameters that users can edit in the summary sentence above the diagram.
const SENTENCE_KEYS: [&str; 6] =
    ["service", "scenario", "storage", "fence-reads", "lease", "pause"];

/// The options that an author chooses when embedding a figure.
#[derive(Clone, PartialEq, Debug)]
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
    /// Whether the figure explains its headline.
    pub has_explanation: bool,
    /// Whether the figure has the state view, and lets the reader pause client A.
    pub has_state_view: bool,
    /// Whether to add fencing tokens to the run's reads.
    pub fences_reads: bool,
    /// The figure title. If it is empty, the title is the heading, or is derived from the run.
    pub title: String,
}

/// The settings that users can change in a figure.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum EditScope {
    /// No settings.
    Nothing,
    /// The setting with this key.
    Only(&'static Key),
    /// The lease and fault durations.
    Numbers,
    /// Every setting in the summary sentence above the diagram.
    Sentence,
    /// Everything that can be changed on the simulator's own page.
    Everything,
}

impl EditScope {
    /// Returns the scopes that give a reader of `run` something to change, and `Nothing`.
    pub fn offered(run: &Resolved) -> Vec<EditScope> {
        let keys = [
            &schema::STORAGE,
            &schema::PAUSE,
            &schema::LEASE,
            &schema::SERVICE,
            &schema::SCENARIO,
            &schema::FENCE_READS,
            &schema::CHECK,
            &schema::RENEW,
        ];
        let single =
            keys.into_iter().filter(|key| (key.is_relevant)(run.params())).map(EditScope::Only);
        let others = [EditScope::Sentence, EditScope::Everything, EditScope::Nothing];
        [EditScope::Numbers].into_iter().chain(single).chain(others).collect()
    }

    /// Returns the words that complete "Readers can change".
    pub fn label(self, run: &Resolved) -> String {
        match self {
            EditScope::Nothing => "nothing".into(),
            EditScope::Only(key) => ["only ", control_name(key, run)].concat(),
            EditScope::Numbers => "the numbers".into(),
            EditScope::Sentence => "the whole sentence".into(),
            EditScope::Everything => "everything".into(),
        }
    }

    /// Returns the value of the `controls` URL parameter for this scope.
    pub fn controls(self) -> Controls {
        let names: Vec<&str> = match self {
            EditScope::Nothing => Vec::new(),
            EditScope::Only(key) => vec![key.name],
            EditScope::Numbers => return Controls::default(),
            EditScope::Sentence => SENTENCE_KEYS.into(),
            EditScope::Everything => SENTENCE_KEYS.into_iter().chain(EXTRA_CONTROLS).collect(),
        };
        let names = control_names().filter(|name| names.contains(name));
        names.fold(Controls::NONE, |all, name| all.with(name, false).unwrap_or(all))
    }
}

fn control_name(key: &'static Key, run: &Resolved) -> &'static str {
    match key.name {
        name::STORAGE if fits_fencing_switch(run) => "the Fencing switch",
        name::STORAGE => "the storage check",
        name::PAUSE if run.params().pause_meaning() == Some(PauseMeaning::Pause) => "the pause",
        name::PAUSE => "the duration",
        name::LEASE => "the lease",
        name::SERVICE => "the service",
        name::SCENARIO => "the scenario",
        name::FENCE_READS => "tokens on reads",
        name::CHECK => "the lease check",
        name::RENEW => "the renewal",
        other => other,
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
            has_explanation: true,
            has_state_view: false,
            fences_reads: false,
            title: String::new(),
        }
    }

    /// Returns the query for a figure that shows `run` with these options.
    pub fn query(&self, run: &Query) -> ResolvedQuery {
        let quiz = self.question.map(|subject| Quiz { subject, at: None });
        let view = ViewOptions {
            theme: self.theme,
            controls: self.editable.controls(),
            quiz,
            search: None,
            explanation: self.has_explanation,
            state: self.has_state_view,
            ..run.view
        };
        let params =
            Params { fence_reads: run.params.fence_reads || self.fences_reads, ..run.params };
        Query { params, view }.resolve()
    }

    /// Returns the custom title or the heading, or else a title that tells the figure apart from others in a post. It
    /// never reveals the outcome.
    pub fn figure_title(&self, run: &Query) -> String {
        let custom = self.title.split_whitespace().collect::<Vec<&str>>().join(" ");
        if !custom.is_empty() {
            return custom;
        }
        if let Some(heading) = run.view.heading.get() {
            return heading.into();
        }
        let query = self.query(run);
        let run = query.run();
        if query.view.is_client_view() {
            return format!("{}: what client A sees", service_name(run.params().service));
        }

        let mut activities = Vec::new();
        if let Some(subject) = self.question {
            activities.push(["guess ", question_name(subject)].concat());
        }
        if let EditScope::Only(key) = self.editable {
            activities.push(["try ", control_name(key, run)].concat());
        }
        if query.compared().is_some() {
            activities.push("comparison".into());
        }
        if query.shows_map() {
            activities.push("failure map".into());
        }

        match activities.join(", ").as_str() {
            "" => run_title(run),
            activities => format!("{} ({activities})", run_title(run)),
        }
    }
}

/// Returns what a quiz asks, such as "who holds the lock".
pub fn question_name(subject: QuizSubject) -> &'static str {
    match subject {
        QuizSubject::Stored => "what will be stored",
        QuizSubject::Holder => "who holds the lock",
        QuizSubject::Loss => "whether an update is lost",
    }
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
        assert_eq!(query_for(EditScope::Only(&schema::STORAGE)), "controls=storage");
        assert_eq!(
            query_for(EditScope::Sentence),
            "controls=service,scenario,storage,fence-reads,lease,pause"
        );
        assert!(query_for(EditScope::Everything).ends_with("pause,steps,tools,next,act"));
    }

    #[test]
    fn blank_title_is_derived_from_run() {
        let run = run("service=redlock&scenario=clock-jump");
        let defaults = EmbedOptions::new(Host::Iframe);
        let title_for = |title: &str| {
            EmbedOptions { title: title.into(), ..defaults.clone() }.figure_title(&run)
        };
        assert_eq!(title_for(" "), "Redlock: a clock jumps ahead");
        assert_eq!(title_for(" A \n lock\tfails "), "A lock fails");
    }
}
