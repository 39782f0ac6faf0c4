//! The options for embedding a run.

use locksim_params::{
    Controls, EXTRA_CONTROLS, Query, Quiz, QuizSubject, Resolved, ResolvedQuery, ThemeChoice,
    ViewOptions, control_names,
};

use super::host::Host;
use crate::text::{scenario_clause, service_name};

/// The keys that the sentence above the picture has controls for.
const SENTENCE_KEYS: [&str; 6] =
    ["service", "scenario", "storage", "fence-reads", "lease", "pause"];

/// What an embedder has chosen.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EmbedOptions {
    /// For which kind of page.
    pub host: Host,
    /// The npm package that the script comes from. Without one, it comes from the site.
    pub package: Option<&'static str>,
    /// The colours.
    pub theme: ThemeChoice,
    /// What readers can change.
    pub editable: EditScope,
    /// What readers are asked before the run goes on.
    pub question: Option<QuizSubject>,
    /// The title of the figure. If it is empty, the figure is named after its run.
    pub title: String,
}

/// What readers of a figure can change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EditScope {
    /// Readers can change nothing.
    Nothing,
    /// How long the lease and the fault last.
    Numbers,
    /// Every word of the sentence above the picture.
    Sentence,
    /// All that readers of the simulator's own page can.
    Everything,
}

impl EditScope {
    /// Each with the words for it.
    pub const ALL: [(EditScope, &str); 4] = [
        (EditScope::Numbers, "the numbers"),
        (EditScope::Sentence, "the whole sentence"),
        (EditScope::Everything, "everything"),
        (EditScope::Nothing, "nothing"),
    ];

    /// The controls that a link lists for it.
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
    /// The default choices for a kind of page.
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

    /// The query of the figure that shows a run in this way.
    pub fn query(&self, run: &Query) -> ResolvedQuery {
        let quiz = self.question.map(|subject| Quiz { subject, at: None });
        let (theme, controls) = (self.theme, self.editable.controls());
        let view = ViewOptions { embed: false, theme, controls, quiz, analysis: None, ..run.view };
        Query { view, ..*run }.resolve()
    }

    /// What the figure of a run is called.
    pub fn figure_title(&self, run: &Resolved) -> String {
        let given = self.title.split_whitespace().collect::<Vec<&str>>().join(" ");
        let params = run.params();
        match given.is_empty() {
            true => {
                format!(
                    "{}: {}",
                    service_name(params.service),
                    scenario_clause(params.scenario, run)
                )
            }
            false => given,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(link: &str) -> ResolvedQuery {
        Query::parse(link).0
    }

    #[test]
    fn a_run_is_shown_as_it_is_unless_something_is_chosen() {
        for link in ["", "service=redlock&t=3", "compare=storage:fencing"] {
            assert_eq!(EmbedOptions::new(Host::Iframe).query(&run(link)), run(link), "{link}");
        }
    }

    #[test]
    fn readers_can_change_what_the_author_lets_them() {
        let of = |editable| {
            let usual = EmbedOptions::new(Host::Iframe);
            EmbedOptions { editable, ..usual }.query(&run("")).print()
        };
        assert_eq!(of(EditScope::Nothing), "controls=none");
        assert_eq!(of(EditScope::Numbers), "");
        assert_eq!(
            of(EditScope::Sentence),
            "controls=service,scenario,storage,fence-reads,lease,pause"
        );
        assert!(of(EditScope::Everything).ends_with("pause,steps,tools"));
    }

    #[test]
    fn a_figure_is_called_after_its_run_unless_it_has_a_title() {
        let run = run("service=redlock&scenario=clock-jump");
        let usual = EmbedOptions::new(Host::Iframe);
        let called = |title: &str| {
            EmbedOptions { title: title.into(), ..usual.clone() }.figure_title(run.run())
        };
        assert_eq!(called(" "), "Redlock: a clock jumps ahead");
        assert_eq!(called(" A \n lock\tfails "), "A lock fails");
    }
}
