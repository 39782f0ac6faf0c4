//! How long should my lease be?

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use super::asked::Asked;
use super::pauses::{Measured, Sentence};
use super::{Question, Remedy};
use crate::app::background::{Background, Progress, Stage, Task};
use crate::app::browser;
use crate::app::page::{Change, Page};
use crate::app::sentence::Length;
use crate::explore::planner::{
    self, Answer, Check, Costs, Line, MARKS, Study, answer, head, lines, place, row,
};
use crate::link::{Inquiry, schema};
use crate::show::Verdict;
use crate::show::phrases::seconds;
use crate::show::words::grouped;
use crate::sim::{Duration, Outcome, Params, Scenario, Setup};

/// A run, and what is asked about it.
type Wanted = (Params, planner::Question);

impl Task for Study {
    type Wanted = Wanted;

    fn begin((params, question): &Wanted) -> Study {
        Study::new(params, question)
    }

    fn turn_to(&mut self, (params, question): &Wanted) -> bool {
        self.covers(params, question)
    }

    fn advance(&mut self, steps: u64) -> bool {
        self.advance(steps)
    }

    fn part(&self) -> f64 {
        self.progress() as f64 / self.total().max(1) as f64
    }
}

/// What is known of the leases.
#[derive(Clone, Copy)]
pub struct Known {
    page: Page,
    /// What is asked.
    pub asked: Asked<planner::Question>,
    study: Background<Study>,
    costs: RwSignal<Vec<Costs>>,
    answer: RwSignal<Option<Answer>>,
}

impl Known {
    fn new(page: Page, is_open: Memo<bool>) -> Known {
        let asked = Asked::<planner::Question>::new(page, is_open);
        let wanted = Memo::new(move |_| Some((page.query.get().params, asked.details.get())));
        let study = Background::<Study>::new(wanted.into(), browser::is_visible("answers"));
        let (costs, answer) = (RwSignal::new(Vec::new()), RwSignal::new(None));
        let known = Known { page, asked, study, costs, answer };
        if cfg!(feature = "ssr") {
            known.update();
        }
        // In a task of its own, so that the page can do what else it has to in between.
        Effect::new(move |_| {
            study.news.track();
            Timeout::new(0, move || known.update()).forget();
        });
        known
    }

    /// Updates the costs and the answer from the study.
    fn update(self) {
        let (params, question) =
            untrack(|| (self.page.query.get().params, self.asked.details.get()));
        let known = |study: &Study| (study.costs(), answer(&params, &question, study));
        if let Some((costs, answer)) = untrack(|| self.study.with_present(known)) {
            self.costs.set(costs);
            self.answer.set(answer);
        }
    }

    /// The lease that is advised.
    fn advised(self) -> Option<Duration> {
        self.answer.get().and_then(|answer| answer.lease)
    }
}

/// The question, and the answer for the run above.
#[component]
pub fn Lease(page: Page, open: RwSignal<Option<Inquiry>>) -> impl IntoView {
    let is_open = Memo::new(move |_| open.get() == Some(Inquiry::Lease));
    let known = Known::new(page, is_open);
    let short = move || match known.answer.get().filter(|_| !known.study.is_behind.get()) {
        Some(answer) => (answer.short, answer.is_bad),
        None => ("…".into(), false),
    };
    let plain = move || known.answer.get().map(|answer| answer.plain);
    let advised = Memo::new(move |_| known.advised());
    // Where the storage refuses every late write, pauses do no harm.
    let is_safe =
        Memo::new(move |_| page.query.with(|query| Check::of(&query.params).refuses_all()));
    view! {
        <Question
            open
            inquiry=Inquiry::Lease
            title="How long should my lease be?"
            answer=Signal::derive(short)
        >
            <div class="ans" aria-busy=move || known.study.is_behind.get().to_string()>
                <div>
                    {known.asked.complaint()}
                    {move || match is_safe.get() {
                        true => view! { <OwnWork page /> }.into_any(),
                        false => view! { <Sentence known /> }.into_any(),
                    }}
                    <p role="status">{plain}</p>
                    <p class="row">
                        {move || match advised.get() {
                            Some(lease) => view! { <Take known lease says="Use a lease of " /> }.into_any(),
                            None => view! { <Remedy page /> }.into_any(),
                        }}
                        <Progress work=known.study label="How many of the leases have been tried" />
                    </p>
                    <Show when=move || !is_safe.get()><Measured known /></Show>
                    <SmallPrint known />
                </div>
                <Show when=move || !is_safe.get()><Chart known /></Show>
            </div>
        </Question>
    }
}

/// How long the work takes, where nothing else matters for the lease.
#[component]
fn OwnWork(page: Page) -> impl IntoView {
    let is_longer = Memo::new(move |_| {
        page.query.with(|query| planner::work(&query.params) != query.params.work)
    });
    let label = "How long the work takes, in seconds";
    view! {
        <p class="tale">
            "My work takes "
            {move || match is_longer.get() {
                true => view! { <Length page key=&schema::PAUSE label /> }.into_any(),
                false => view! { <Length page key=&schema::WORK label /> }.into_any(),
            }}
            "."
        </p>
    }
}

/// A button that takes a lease, and shows the longest freeze that it is meant for.
#[component]
fn Take(known: Known, lease: Duration, says: &'static str) -> impl IntoView {
    view! {
        <button class="btn" on:click=move |_| take(known, lease)>
            {says}
            {seconds(lease)}
        </button>
    }
}

/// Gives the run above a lease, and the longest freeze that does no harm with it.
fn take(known: Known, lease: Duration) {
    let Known { page, costs, .. } = known;
    // Where the storage refuses every late write, no freeze does harm.
    let run = page.query.get_untracked().params;
    if Check::of(&run).refuses_all() {
        page.change(Change::Step, |params| params.lease = lease);
        return browser::show_stage();
    }
    let harmless = costs.with_untracked(|costs| {
        costs.iter().find(|costs| costs.lease == lease).map(|costs| costs.harmless)
    });
    let quarter = Duration::from_millis(250);
    let steps = harmless.unwrap_or_default().as_micros() / quarter.as_micros();
    page.change(Change::Step, |params| {
        let work = planner::work(params);
        let held =
            Params { lease, scenario: Scenario::Pause, pause: quarter * steps, work, ..*params };
        let is_safe = Setup::new(held).is_ok_and(|setup| {
            let outcome = Outcome::of(setup);
            outcome.late_accepted == 0 && outcome.lost_updates == 0
        });
        *params = if is_safe { held } else { Params { lease, ..*params } };
    });
    if !page.scene.get_untracked().verdict.is_bad {
        page.player.answer(Some(Verdict {
            says: format!("A lease of {} holds.", seconds(lease)),
            why: format!(
                "The freeze is {} now, the longest that this lease is meant for.",
                seconds(quarter * steps)
            ),
            is_bad: false,
        }));
    }
    browser::show_stage();
}

/// The leases around the one that is advised, each with what it costs.
#[component]
fn Chart(known: Known) -> impl IntoView {
    let risk = move || known.asked.details.get().risk.probability();
    let limit = move || format!("left: {:.1}%", place(risk() * 1e6));
    let shown = move || {
        let check = Check::of(&known.page.query.get().params);
        known.costs.with(|costs| lines(costs, check, risk(), known.advised()))
    };
    let marks = || MARKS.map(|mark| format!("left: {:.1}%", place(mark)));
    let names = ["0.01".to_string(), "1".into(), "100".into(), grouped(10_000)];
    let names = names.into_iter().zip(marks()).map(|(name, at)| view! { <em style=at>{name}</em> });
    let line = move |Line { lease, at, losses, is_over, wait }: Line| {
        let at = format!("left: {at:.1}%");
        let marks = marks().map(|at| view! { <i class="tick" style=at></i> }).collect_view();
        view! {
            <button class:no=is_over class:me=known.advised() == Some(lease) on:click=move |_| take(known, lease)>
                <span>{seconds(lease)}</span>
                <span class="b">
                    {marks} <i class="limit" style=limit()></i> <b style=at.clone()></b>
                    <em style=at>{losses}</em>
                </span>
                <span>{wait}</span>
            </button>
        }
    };
    view! {
        <div class="bars">
            <div class="h">
                <span>"Lease"</span>
                <span>"Losses, if the lock is taken a million times"</span>
                <span>"Wait after a crash"</span>
            </div>
            <div class="scale"><span></span><span class="b">{names.collect_view()}</span><span></span></div>
            {move || shown().into_iter().map(line).collect_view()}
            <p class="small">"The dashed line is what you accept. From one line to the next, there are a hundred times as many losses."</p>
        </div>
    }
}

/// The small print: all costs in a table, and what they assume.
#[component]
fn SmallPrint(known: Known) -> impl IntoView {
    let Known { page, study, costs, answer, .. } = known;
    let list =
        |said: Vec<String>| said.into_iter().map(|said| view! { <li>{said}</li> }).collect_view();
    let sentences = move || list(answer.get().map(|answer| answer.sentences).unwrap_or_default());
    let notes = move || list(answer.get().map(|answer| answer.notes).unwrap_or_default());
    let is_resting = Memo::new(move |_| matches!(study.stage.get(), Stage::Stopped | Stage::Done));
    let table = move || {
        let names = head(&page.query.get_untracked().params);
        let names =
            names.into_iter().map(|name| view! { <th scope="col">{name}</th> }).collect_view();
        let line = |costs: &Costs| {
            let cells = row(costs).into_iter().map(|cell| view! { <td>{cell}</td> });
            view! { <tr>{cells.collect_view()}</tr> }
        };
        let rows = costs.with(|costs| costs.iter().map(line).collect_view());
        view! { <table class="reference"><thead><tr>{names}</tr></thead><tbody>{rows}</tbody></table> }
    };
    view! {
        <details class="fine">
            <summary>"The small print"</summary>
            <ul>{sentences}</ul>
            <div class="wrap" tabindex="0" role="region" aria-label="What each lease comes to">
                {move || is_resting.get().then(table)}
            </div>
            <ul>{notes}</ul>
        </details>
    }
}
