//! The options for embedding a run.

use locksim_params::{
    Controls, PARTS, Query, Quiz, Resolved, ResolvedQuery, Subject, ThemeChoice, View,
    control_names,
};

use super::host::Host;
use crate::text::{happens, service_name};

/// The keys that the sentence above the picture has controls for.
const IN_SENTENCE: [&str; 6] = ["service", "scenario", "storage", "mark", "lease", "pause"];

/// What an embedder has chosen.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choices {
    /// For which kind of page.
    pub host: Host,
    /// The npm package that the script comes from. Without one, it comes from the site.
    pub package: Option<&'static str>,
    /// The colours.
    pub theme: ThemeChoice,
    /// What readers can change.
    pub freedom: Freedom,
    /// What readers are asked before the run goes on.
    pub question: Option<Subject>,
    /// The title of the figure. If it is empty, the figure is named after its run.
    pub title: String,
}

/// What readers of a figure can change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Freedom {
    /// Readers can change nothing.
    Nothing,
    /// How long the lease and the fault last.
    Numbers,
    /// Every word of the sentence above the picture.
    Sentence,
    /// All that readers of the simulator's own page can.
    Everything,
}

impl Freedom {
    /// Each with the words for it.
    pub const ALL: [(Freedom, &str); 4] = [
        (Freedom::Numbers, "the numbers"),
        (Freedom::Sentence, "the whole sentence"),
        (Freedom::Everything, "everything"),
        (Freedom::Nothing, "nothing"),
    ];

    /// The controls that a link lists for it.
    fn controls(self) -> Controls {
        let names: Vec<&str> = match self {
            Freedom::Nothing => Vec::new(),
            Freedom::Numbers => return Controls::default(),
            Freedom::Sentence => IN_SENTENCE.into(),
            Freedom::Everything => IN_SENTENCE.into_iter().chain(PARTS).collect(),
        };
        let names = control_names().filter(|name| names.contains(name));
        names.fold(Controls::NONE, |all, name| all.with(name, false).unwrap_or(all))
    }
}

impl Choices {
    /// The default choices for a kind of page.
    pub fn new(host: Host) -> Choices {
        let theme = ThemeChoice::Auto;
        Choices {
            host,
            package: None,
            theme,
            freedom: Freedom::Numbers,
            question: None,
            title: String::new(),
        }
    }

    /// The query of the figure that shows a run in this way.
    pub fn query(&self, run: &Query) -> ResolvedQuery {
        let quiz = self.question.map(|subject| Quiz { subject, at: None });
        let (theme, controls) = (self.theme, self.freedom.controls());
        let view = View { embed: false, theme, controls, quiz, ask: None, ..run.view };
        Query { view, ..*run }.resolve()
    }

    /// What the figure of a run is called.
    pub fn name(&self, run: &Resolved) -> String {
        let given = self.title.split_whitespace().collect::<Vec<&str>>().join(" ");
        let params = run.params();
        match given.is_empty() {
            true => {
                format!("{}: {}", service_name(params.service), happens(params.scenario, run))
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
            assert_eq!(Choices::new(Host::Iframe).query(&run(link)), run(link), "{link}");
        }
    }

    #[test]
    fn readers_can_change_what_the_author_lets_them() {
        let of = |freedom| {
            let usual = Choices::new(Host::Iframe);
            Choices { freedom, ..usual }.query(&run("")).print()
        };
        assert_eq!(of(Freedom::Nothing), "controls=none");
        assert_eq!(of(Freedom::Numbers), "");
        assert_eq!(of(Freedom::Sentence), "controls=service,scenario,storage,mark,lease,pause");
        assert!(of(Freedom::Everything).ends_with("pause,steps,tools"));
    }

    #[test]
    fn a_figure_is_called_after_its_run_unless_it_has_a_title() {
        let run = run("service=redlock&scenario=clock-jump");
        let usual = Choices::new(Host::Iframe);
        let called = |title: &str| Choices { title: title.into(), ..usual.clone() }.name(run.run());
        assert_eq!(called(" "), "Redlock: a clock jumps ahead");
        assert_eq!(called(" A \n lock\tfails "), "A lock fails");
    }
}
