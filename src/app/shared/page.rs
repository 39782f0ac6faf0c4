//! The signals that all components of the page share.

use std::sync::Arc;

use leptos::prelude::*;

mod derived;
mod playing;
mod scenes;

use derived::{derived, first_panel, is_fixed, peers, wanted_follow_up};
use locksim_analysis::quiz::Answer;
use locksim_model::{Duration, Time};
use locksim_params::presets::{Pick, Picker};
use locksim_params::{Chain, Params, Query, Quiz, Subject, View};
use locksim_view::course::Position;
use locksim_view::diagram::{
    Held, Picture, Place, Playhead, Question, Scene, Shown, Story, TimeAxis,
};
use locksim_view::text::{Verdict, sentence, why_unavailable};
use scenes::Scenes;

use super::browser;
use super::next::Deferred;
use super::player::Player;
use super::requests::FollowUpTo;
use super::worker::Replies;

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
    /// Where that comes from. While a long run is worked out, it is still the one before.
    pub scenes: Scenes,
    /// What is offered after the run.
    pub follow_ups: Replies<FollowUpTo>,
    /// A press of the next button that came before that.
    pub deferred: StoredValue<Option<Deferred>>,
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
        let scenes = Scenes::of(
            Signal::derive(move || attack.get().map_or_else(|| query.get(), Query::from)),
            drawn,
        );
        let scene = scenes.shown;
        let (width, held_axis) = (RwSignal::new(FIRST_WIDTH), RwSignal::new(None));
        let peers = peers(scene, stop);
        let axis = derived(move |_| {
            held_axis.get().unwrap_or_else(|| scene.get().axis_with(&peers.get(), width.get()))
        });
        let player = Player::new();
        let (held, difference) = (RwSignal::new(None::<Held>), RwSignal::new(None));
        let asked = RwSignal::new(None::<Asked>);
        let follow_ups = Replies::to(Memo::new(move |_| {
            wanted_follow_up(&query.get(), place, stop.get().is_some(), held.read().is_some())
        }));
        let sight = derived(move |_| {
            let (scene, axis, held) = (scene.get(), axis.get(), held.get());
            let after = player.now.get().after;
            if let (None, Some(question)) = (after, open(asked.get())) {
                let picture = scene.asked(&question, width.get(), &axis);
                return Sight { picture, moment: Some(question.moment.clone()) };
            }
            let moment = after.map(|after| scene.story().moment(after, &axis));
            let follow_up = held.as_ref().and_then(|_| follow_ups.recent());
            let picture = scene.picture(Shown {
                width: width.get(),
                axis: &axis,
                moment: moment.as_ref(),
                has_handles: scene.place == Place::Page && panel.get() != Some(Panel::Faults),
                held: held.as_ref(),
                losses: follow_up.as_ref().map_or(&[], |it| &it.reply.losses),
                difference: difference.get(),
            });
            Sight { picture, moment }
        });
        let page = Page {
            query,
            notices,
            place,
            scene,
            scenes,
            follow_ups,
            deferred: StoredValue::default(),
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
        let ask = move || {
            let asks = |quiz| {
                let question = Arc::new(Question::new(&self.scene.get_untracked().run, quiz));
                Asked { question, given: None }
            };
            self.asked.set(self.query.get_untracked().view.quiz.map(asks));
        };
        // A question about the run that stands in is not shown, but it hides all that would tell.
        ask();
        if self.scenes.is_pending.get_untracked() {
            self.scenes.when_shown(ask);
        }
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
        self.play(Story::decisive);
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
        is_fixed(&self.query.get(), self.place)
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

    /// The picture in words, for those who cannot see it.
    pub fn spoken(self) -> String {
        if let Some(status) = self.scenes.status() {
            return status.into();
        }
        match self.question() {
            Some(question) => format!("Timeline, up to a question. {}", question.moment.caption),
            None => self.scene.get().spoken(),
        }
    }

    /// The run as a sentence without controls, once its scene is there.
    pub fn sentence(self) -> Option<String> {
        (!self.scenes.is_pending.get()).then(|| sentence(&self.scene.get().run))
    }

    /// The line below the picture: what happens at the moment that is shown, or how the run ends.
    pub fn caption(self) -> String {
        match (self.scenes.status(), &self.sight.get().moment) {
            (Some(status), _) => status.into(),
            (None, Some(moment)) => moment.caption.clone(),
            (None, None) => self.verdict().title,
        }
    }

    /// Whether that line is about harm.
    pub fn tells_harm(self) -> bool {
        let is_bad = || {
            self.sight
                .get()
                .moment
                .as_ref()
                .map_or_else(|| self.verdict().is_bad, |it| it.tells_loss)
        };
        !self.scenes.is_pending.get() && is_bad()
    }

    /// What is said of the end: the verdict, or the answer to a question.
    pub fn verdict(self) -> Verdict {
        let answer = self.player.now.get().answer;
        answer.unwrap_or_else(|| self.scene.get().verdict.clone())
    }
}
