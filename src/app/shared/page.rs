//! The signals that all components of the page share.

use std::sync::Arc;

use leptos::prelude::*;

mod derived;

use super::browser;
use super::player::Player;
use derived::{derived, first_panel, peers, scene};

use crate::analysis::quiz::Answer;
use crate::course::Position;
use crate::link::presets::{Pick, Picker};
use crate::link::{Chain, Params, Query, Quiz, Subject, View};
use crate::picture::{Held, Picture, Place, Playhead, Question, Scene, Shown, TimeAxis};
use crate::sim::{Duration, Time};
use crate::text::{Verdict, why_unavailable};

/// The width of the picture until it is measured, in pixels.
const FIRST_WIDTH: f64 = 1_080.0;

/// What is shown, and what follows from it.
#[derive(Clone, Copy)]
pub struct Page {
    /// What the address says.
    pub query: RwSignal<Query>,
    /// What is wrong with it.
    pub notices: RwSignal<Vec<String>>,
    /// Where the run is shown.
    pub place: Place,
    /// The run that it stands for, with its story and its end.
    pub scene: Memo<Arc<Scene>>,
    /// Where the story is.
    pub player: Player,
    /// The width of the picture, in pixels.
    pub width: RwSignal<f64>,
    /// The end that is being pulled.
    pub held: RwSignal<Option<Held>>,
    /// What is open below the picture, besides the steps.
    pub panel: RwSignal<Option<Panel>>,
    /// The axis while a fault is pulled in the editor. It holds still, or grows at the edge.
    pub held_axis: RwSignal<Option<TimeAxis>>,
    /// Where the reader is in the history of changes.
    pub changes: RwSignal<Changes>,
    /// When the run and the one below it begin to differ.
    pub difference: RwSignal<Option<Time>>,
    /// What is asked about the run.
    pub asked: RwSignal<Option<Asked>>,
    /// The attack on a student's defence, which is shown instead of the run of the address.
    pub attack: RwSignal<Option<Params>>,
    /// Which stop of the lesson the run is. A figure in another page has no lesson.
    pub stop: Memo<Option<Position>>,
    /// Whether only what A knows is shown.
    pub is_veiled: Memo<bool>,
    /// Whether the run fills the screen.
    pub is_presented: Memo<bool>,
    /// The axis of the picture, while none of its own ends is pulled.
    pub axis: Memo<Arc<TimeAxis>>,
    /// What is to be seen now.
    pub sight: Memo<Arc<Sight>>,
    /// The length that was changed last, if nothing has happened since.
    pub adjusted: StoredValue<Option<&'static str>>,
    /// The run before the last change.
    pub before: StoredValue<Option<Params>>,
    /// How a compared run follows the changes of the other.
    chain: StoredValue<Chain>,
    /// Which values the reader has set, through all choices in the sentence.
    picker: StoredValue<Picker>,
    /// The runs that slides have left behind, each with the turning point at which the next began.
    pub slides: StoredValue<Vec<(Query, usize)>>,
}

/// What can be open below the picture, one at a time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    /// Another run below this one.
    Compare,
    /// What goes wrong.
    Faults,
    /// What can be taken along.
    Share,
    /// The settings that are rarely changed.
    Options,
}

/// What is asked about a run, which is shown no further until it is answered.
#[derive(Clone)]
pub struct Asked {
    /// The question.
    pub question: Arc<Question>,
    /// What the reader has answered.
    pub given: Option<Answer>,
}

/// The changes that a reader has made.
#[derive(Clone, Copy, Default)]
pub struct Changes {
    /// How many can be undone.
    pub done: u32,
    /// How many there would be if all were redone.
    pub all: u32,
}

/// The question, if nobody has answered it.
fn open(asked: Option<Asked>) -> Option<Arc<Question>> {
    asked.filter(|asked| asked.given.is_none()).map(|asked| asked.question)
}

/// What is to be seen now.
pub struct Sight {
    /// The picture.
    pub picture: Picture,
    /// The moment of the story; nothing, if the whole run is shown.
    pub moment: Option<Playhead>,
}

/// How a change gets into the history of the browser.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Change {
    /// One can go back to what was there before.
    Step,
    /// A length is being changed, of this name. That is one step, until anything else happens.
    Adjustment(&'static str),
}

impl Page {
    /// The state that a link stands for.
    pub fn new(link: &str, place: Place) -> Page {
        let (query, notices) = Query::parse(link);
        let panel = RwSignal::new(first_panel(&query));
        let query = RwSignal::new(query);
        let notices = RwSignal::new(notices.iter().map(ToString::to_string).collect());
        let attack = RwSignal::new(None::<Params>);
        let is_presented = Memo::new(move |_| {
            let view = query.get().view;
            view.present && view.exercise == 0 && place == Place::Page
        });
        let is_veiled = Memo::new(move |_| query.get().view.is_veiled());
        let stop = Memo::new(move |_| Position::of(&query.get()).filter(|_| place == Place::Page));
        // A slide enlarges the low picture of a figure.
        let drawn = Memo::new(move |_| if is_presented.get() { Place::Embedded } else { place });
        let scene = scene(
            Signal::derive(move || attack.get().map_or_else(|| query.get(), Query::from)),
            drawn,
        );
        let (width, held_axis) = (RwSignal::new(FIRST_WIDTH), RwSignal::new(None));
        let peers = peers(scene, stop);
        let axis = derived(move |_| {
            held_axis.get().unwrap_or_else(|| scene.get().axis_with(&peers.get(), width.get()))
        });
        let player = Player::new();
        let (held, difference) = (RwSignal::new(None::<Held>), RwSignal::new(None));
        let asked = RwSignal::new(None::<Asked>);
        let sight = derived(move |_| {
            let (scene, axis, held) = (scene.get(), axis.get(), held.get());
            let after = player.now.get().after;
            if let (None, Some(question)) = (after, open(asked.get())) {
                let picture = scene.asked(&question, width.get(), &axis);
                return Sight { picture, moment: Some(question.moment.clone()) };
            }
            let moment = after.map(|after| scene.story.moment(after, &axis));
            let picture = scene.picture(Shown {
                width: width.get(),
                axis: &axis,
                moment: moment.as_ref(),
                has_handles: scene.place == Place::Page && panel.get() != Some(Panel::Faults),
                held: held.as_ref(),
                difference: difference.get(),
            });
            Sight { picture, moment }
        });
        let page = Page {
            query,
            notices,
            place,
            scene,
            player,
            width,
            held,
            panel,
            held_axis,
            changes: RwSignal::default(),
            difference,
            asked,
            attack,
            is_presented,
            stop,
            is_veiled,
            axis,
            sight,
            adjusted: StoredValue::new(None),
            before: StoredValue::new(None),
            chain: StoredValue::default(),
            picker: StoredValue::default(),
            slides: StoredValue::default(),
        };
        page.ask();
        page
    }

    /// Asks what the link wants to be asked.
    fn ask(self) {
        let asks = |quiz| {
            let question = Arc::new(Question::new(&self.scene.get_untracked().run, quiz));
            Asked { question, given: None }
        };
        self.asked.set(self.query.get_untracked().view.quiz.map(asks));
    }

    /// Asks the reader how the run ends.
    pub fn guess_first(self) {
        let mut query = self.query.get_untracked();
        query.view.quiz = Some(Quiz { subject: Subject::Stored, at: None });
        self.panel.set(None);
        self.turn(Change::Step, query);
    }

    /// The question that is still open.
    pub fn question(self) -> Option<Arc<Question>> {
        open(self.asked.get())
    }

    /// Takes the answer to the question, and tells how the run goes on.
    pub fn answer(self, given: Answer) {
        self.asked.update(|asked| {
            if let Some(asked) = asked {
                asked.given = Some(given);
            }
        });
        let mut query = self.query.get_untracked();
        query.view.quiz = None;
        self.query.set(query);
        browser::set_address(&query.print(), false);
        self.play(self.scene.get_untracked().story.decisive());
    }

    /// Whether readers can change a setting or open a panel. In another page, its author decides.
    pub fn offers(self, name: &str) -> bool {
        let controls = self.query.get_untracked().view.controls;
        self.place == Place::Page || controls.has(name) && !controls.is_locked(name)
    }

    /// Follows the back and forward buttons of the browser, and gives the page the colours that its
    /// address asks for. A figure has them from the script beside it.
    pub fn follow_browser(self) {
        // A figure adds no steps to the history, and a saved one has no run in its address.
        if self.place != Place::Page {
            return;
        }
        Effect::new(move || browser::set_theme(self.query.get().view.theme));
        Effect::new(move || self.count_changes(true));
        Effect::new(move || {
            let moved = window_event_listener(leptos::ev::popstate, move |_| {
                self.load(&browser::query_string());
                self.count_changes(false);
            });
            on_cleanup(move || moved.remove());
        });
    }

    /// Shows what a link says, with its question and its moment. The history stays as it is.
    pub fn load(self, link: &str) {
        let (query, notices) = Query::parse(link);
        self.player.show_whole_run();
        self.adjusted.set_value(None);
        self.held.set(None);
        self.before.set_value(Some(self.query.get_untracked().params));
        self.picker.set_value(Picker::default());
        if query.other().is_none() {
            // There is nothing left to compare.
            self.close(Panel::Compare);
        }
        self.query.set(query);
        self.notices.set(notices.iter().map(ToString::to_string).collect());
        self.ask();
        self.show_moment();
    }

    /// Whether the author of a figure lets readers change nothing.
    pub fn is_fixed(self) -> bool {
        self.place == Place::Embedded
            && self.query.get().view.controls == crate::link::Controls::NONE
    }

    /// Goes to the moment that the address names, if it names one. Slides begin at the first.
    pub fn show_moment(self) {
        let at = self.query.get_untracked().view.t;
        if !at.is_zero() {
            self.go_to(Time::ZERO + at);
        } else if self.is_presented.get_untracked() {
            self.player.go(0.0);
        }
    }

    /// Shows the run after a choice of the reader, with the values that come and go with it.
    pub fn pick(self, change: Change, pick: Pick) {
        self.change(change, |params| {
            self.picker.update_value(|picker| *params = picker.pick(params, pick));
        });
    }

    /// Shows only what A knows, or all again.
    pub fn set_veil(self, veil: bool) {
        let mut query = self.query.get_untracked();
        query.view.veil = veil;
        self.turn(Change::Step, query);
    }

    /// Shows the run of another link, in the reader's colours and on the same screen.
    pub fn follow(self, query: Query) {
        let View { theme, present, .. } = self.query.get_untracked().view;
        self.close(Panel::Compare);
        self.picker.set_value(Picker::default());
        self.turn(Change::Step, Query { view: View { theme, present, ..query.view }, ..query });
        if let Some(panel) = first_panel(&query) {
            self.panel.set(Some(panel));
        }
    }

    /// Shows a run with other settings, at rest. A run below it follows, so that the two go on to
    /// differ in nothing else.
    pub fn change(self, change: Change, to: impl FnOnce(&mut Params)) {
        let shown = self.query.get_untracked();
        let (mut params, mut query) = (shown.params, shown);
        to(&mut params);
        self.chain.update_value(|chain| query = chain.turn(shown, params));
        // A student who tries again takes back the claim.
        query.view.impossible = false;
        // A change that would make both runs the same swaps them instead.
        if change == Change::Step && shown.other().is_some() && query.other().is_none() {
            query.put_beside(shown.params);
        }
        self.turn(change, query);
    }

    /// Shows what another link stands for, at rest.
    pub fn turn(self, change: Change, mut query: Query) {
        let before = self.query.get_untracked();
        self.player.show_whole_run();
        let adjusted = match change {
            Change::Step => None,
            Change::Adjustment(length) => Some(length),
        };
        let is_step = adjusted.is_none() || adjusted != self.adjusted.get_value();
        self.adjusted.set_value(adjusted);
        if change == Change::Step {
            self.held.set(None);
        }
        if is_step && query.params != before.params {
            self.before.set_value(Some(before.params));
        }
        query.view.t = Duration::ZERO;
        query.params.library = query.params.library().map(|it| it.id);
        // What was said of an earlier change need not be true any more.
        if query.params != before.params && !self.notices.with_untracked(Vec::is_empty) {
            self.notices.set(Vec::new());
        }
        // What a storage checks may need something that another service does not have.
        if query.params.service != before.params.service
            && query.params.storage == before.params.storage
            && let Some(why) = why_unavailable(before.settled().params.storage, &query.params)
        {
            self.notices.set(vec![format!("{why} So the storage checks nothing now.")]);
        }
        self.query.set(query);
        self.ask();
        let address = query.print();
        if address != before.print() {
            // The history belongs to the page around a figure.
            let is_step = is_step && self.place == Place::Page;
            browser::set_address(&address, is_step);
            self.count_changes(is_step);
        }
    }

    /// Shows the same run in another way, which is no step of the history.
    pub fn set_view(self, to: impl FnOnce(&mut View)) {
        let before = self.query.get_untracked();
        let mut query = before;
        to(&mut query.view);
        if query != before {
            self.query.set(query);
            browser::set_address(&query.print(), false);
        }
    }

    /// Takes note of how many changes can be taken back. After a new one, none can be made again.
    fn count_changes(self, is_new: bool) {
        let done = browser::changes();
        self.changes
            .update(|it| *it = Changes { done, all: if is_new { done } else { it.all.max(done) } });
    }

    /// Closes a panel, if it is open.
    pub fn close(self, panel: Panel) {
        self.panel.update(|open| *open = open.filter(|&open| open != panel));
    }

    /// Plays from where the story is, or pauses.
    pub fn play_or_pause(self) {
        let now = self.player.now.get_untracked();
        if now.is_playing {
            self.player.pause();
        } else {
            self.play(now.after.unwrap_or_default());
        }
    }

    /// Plays from a moment of the story to its end, or to an open question.
    pub fn play(self, from: f64) {
        self.held.set(None);
        self.player.play(self.scene, from, self.tellable());
    }

    /// How many milliseconds of the story can be told without answering an open question.
    fn tellable(self) -> f64 {
        let story = &self.scene.get_untracked().story;
        open(self.asked.get_untracked()).map_or(story.length, |question| {
            story.before(question.puzzle.hidden_from, &self.axis.get_untracked())
        })
    }

    /// Goes to a moment of the run.
    pub fn go_to(self, at: Time) {
        if open(self.asked.get_untracked()).is_some() {
            return;
        }
        let axis = self.axis.get_untracked();
        self.player.go(self.scene.get_untracked().story.until(at, &axis));
    }

    /// Goes some turning points on or back. After the last comes the whole run, or the open question.
    pub fn go_by(self, steps: isize) {
        let (story, end) = (&self.scene.get_untracked().story, self.tellable());
        let last = (0..story.beats.len()).take_while(|&beat| story.after(beat) < end).count();
        let now = self.player.now.get_untracked().after.map(|after| story.told(after) as usize);
        let to = now.unwrap_or(last).saturating_add_signed(steps);
        if to < last {
            self.player.go(story.after(to));
        } else {
            self.player.show_whole_run();
        }
    }

    /// The picture in words, for those who cannot see it.
    pub fn spoken(self) -> String {
        match self.question() {
            Some(question) => format!("Timeline, up to a question. {}", question.moment.caption),
            None => self.scene.get().spoken(),
        }
    }

    /// What is said of the end: the verdict, or the answer to a question.
    pub fn verdict(self) -> Verdict {
        let answer = self.player.now.get().answer;
        answer.unwrap_or_else(|| self.scene.get().verdict.clone())
    }
}
