//! What the reader's lock survives at the worst moment.

use leptos::prelude::*;

use crate::analysis::limits::{LeaseOffer, Report};
use crate::app::shared::background::{Background, Task};
use crate::app::shared::browser;
use crate::app::shared::clipboard::copy;
use crate::app::shared::page::{Change, Page};
use crate::app::simulator::live::Live;
use crate::link::{Params, Query};
use crate::text::library::{Printed, printed};
use crate::text::limits::{ASSUMPTIONS, Row};
use crate::text::seconds;

/// It takes one step. As a task, it waits until the reader has stopped dragging.
impl Task for Report {
    type Input = Params;

    fn begin(params: &Params) -> Report {
        Report::of(params)
    }

    fn advance(&mut self, _: u64) -> bool {
        false
    }

    fn progress(&self) -> f64 {
        1.0
    }
}

/// The main answer, and the limits with the reader's lease and with the shortest one that fits.
#[component]
pub fn Limits(page: Page) -> impl IntoView {
    // The first report is made at once, for the static HTML. The task begins with the first change.
    let input = move || page.query.with(|query| query.params.settled());
    let initial = untrack(input);
    let params = Memo::new(move |before: Option<&Option<_>>| {
        Some(input()).filter(|now| *now != initial || before.is_some_and(Option::is_some))
    });
    let work = Background::<Report>::new(params.into(), browser::is_visible("own"));
    let first = Report::begin(&initial);
    let report = Memo::new(move |_| work.with(Report::clone).unwrap_or_else(|| first.clone()));
    let shown = RwSignal::new(None::<Query>);
    Effect::watch(move || report.track(), move |(), _, _| shown.set(None), false);
    let is_bad = move || {
        report.with(|report| {
            !report.is_met_by(&report.own)
                || report.own.loss.is_expected()
                || !report.stops_in_time()
        })
    };
    view! {
        <div class="limits" aria-busy=move || work.is_stale.get().to_string()>
            <div role="status" id="limits-summary" tabindex="-1">
                <p class="say-it" class:no=is_bad>{move || report.read().summary().0}</p>
                <p>{move || report.read().summary().1} " " <a href="#which" data-id="code">"Choose a check, with code"</a></p>
            </div>
            {move || table(&report.read(), shown)}
            <Show when=move || shown.read().is_some()>
                <figure class="live" id="witness"><Live run=Signal::derive(move || shown.get().unwrap_or_default()) /></figure>
            </Show>
            <p class="row">
                <span class="small">"Press an answer to watch the run at that limit."</span>
                <UseLease page report />
            </p>
            {move || report.read().settings().as_ref().and_then(printed).map(|printed| view! { <Settings printed caption=report.read().code_caption() /> })}
            <p class="small">{ASSUMPTIONS}</p>
        </div>
    }
}

/// The settings that fit, to copy.
#[component]
fn Settings(printed: Printed, caption: &'static str) -> impl IntoView {
    let Printed { text, origin, is_code } = printed;
    let (says, copied) = (RwSignal::new(String::new()), text.clone());
    let action = if is_code { "Copy the code" } else { "Copy the settings" };
    view! {
        <p>{caption} " " {origin} " " {is_code.then(|| view! { <a href="conformance.html#clients">"See the real runs"</a> })}</p>
        <div class="snippet">
            <pre class="code" tabindex="0">{text}</pre>
            <button class="txt line" on:click=move |_| copy(copied.clone(), says)>{action}</button>
        </div>
        <p class="small" role="status">{says}</p>
    }
}

/// A link to the run at a limit. A plain click shows it below the table, so that the reader's own
/// settings stay as they are.
#[component]
fn Witness(run: Option<Params>, text: String, shown: RwSignal<Option<Query>>) -> impl IntoView {
    let run = run.map(Query::from);
    let show = move |event: web_sys::MouseEvent| {
        if browser::is_plain_click(&event) {
            event.prevent_default();
            event.stop_propagation();
            shown.set(run);
            request_animation_frame(|| browser::reveal("#witness"));
        }
    };
    view! { <a href=run.map(|run| format!("?{}", run.print())) on:click=show>{text}</a> }
}

fn table(report: &Report, shown: RwSignal<Option<Query>>) -> impl IntoView + use<> {
    let cell = |Row { answer, is_bad, witness, .. }| {
        view! { <td class:no=is_bad><Witness run=witness text=answer shown /></td> }
    };
    let mut fitting = report.fitting.iter().flat_map(|limits| report.rows(limits));
    let rows = report.rows(&report.own).map(|own| {
        view! { <tr><th scope="row">{own.question}</th>{cell(own)}{fitting.next().map(cell)}</tr> }
    });
    let own = report
        .own
        .lease
        .finite()
        .map_or("your lock".into(), |it| format!("your lease: {}", seconds(it)));
    let run = Some(report.lease.witness);
    let shortest = report.lease.length.ok().map(|lease| {
        let others = report.advice.and_then(LeaseOffer::besides_lease).map(|it| format!(", {it}"));
        view! { <th scope="col">"shortest that fits: " <Witness run text=seconds(lease) shown />{others}</th> }
    });
    view! {
        <table>
            <thead><tr><td></td><th scope="col">{own}</th>{shortest}</tr></thead>
            <tbody>{rows}</tbody>
        </table>
    }
}

/// Applies the lease that fits, and changes nothing that the button does not name.
#[component]
fn UseLease(page: Page, report: Memo<Report>) -> impl IntoView {
    let offer = Memo::new(move |_| report.read().offer());
    let apply = move |_| {
        if let Some(offer) = offer.get_untracked() {
            page.change(Change::Step, |params| *params = offer.applied(*params));
        }
        // The button is about to disappear.
        browser::focus("#limits-summary");
    };
    view! {
        <button class="btn" data-id="use-lease" hidden=move || offer.get().is_none() on:click=apply>
            {move || offer.get().map(LeaseOffer::says)}
        </button>
    }
}
