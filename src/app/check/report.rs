//! The checker's report.

use std::sync::Arc;

use leptos::either::Either;
use leptos::prelude::*;
use locksim_check::query::CheckQuery;
use locksim_check::text::symptoms::{Cause, Likelihood, symptom_info};
use locksim_check::text::{Cell, CodeSnippet, LinkedText, Recommendation, Report, Row};
use locksim_params::Keyword;

use super::figures::{Figures, Plots};
use super::requests::ReportRequest;
use super::{CheckState, scroll_to_report};
use crate::app::browser;
use crate::app::browser::clipboard::copy;
use crate::app::tasks::worker::Response;

/// The list of possible causes of the user's symptom. Once the report is ready, each cause shows
/// how likely it is.
#[component]
pub fn Causes(
    check: CheckState,
    current: Signal<Option<Arc<Response<ReportRequest>>>>,
) -> impl IntoView {
    let symptom = Memo::new(move |_| check.query.read().symptom);
    let cause = move |(index, cause): (usize, &'static Cause)| {
        let likelihood = move || current.get().and_then(|it| it.reply.causes.get(index).copied());
        view! {
            <li class:likely=move || likelihood() == Some(Likelihood::Likely)>
                {cause.text} " " <small>{move || likelihood().map(Likelihood::label)}</small>
            </li>
        }
    };
    move || {
        symptom.get().map(|id| {
            view! {
                <div class="causes">
                    <p><a href=format!("incidents.html#{}", id.keyword())>"Your symptom"</a> " has these possible causes, most common first:"</p>
                    <ol>{symptom_info(id).causes.iter().enumerate().map(cause).collect_view()}</ol>
                </div>
            }
        })
    }
}

/// A complete report, from its headline to its assumptions.
#[component]
pub fn ReportView(check: CheckState, response: Arc<Response<ReportRequest>>) -> impl IntoView {
    let Report {
        headline,
        explanation,
        is_failure,
        caption,
        figures,
        relaxations,
        recommendations,
        proposed,
        rows,
        tradeoffs,
        risks,
        example_code,
        assumptions,
        ..
    } = response.reply.clone();
    let advised = proposed.as_deref().map_or(response.request.0, |it| CheckQuery::parse(it).0);
    let columns = if proposed.is_some() { &["current", "proposed"][..] } else { &["current"] };
    let relaxation = move |LinkedText { text, query }| {
        query.map(|query| view! { <CheckLink check query class="btn" text /> })
    };
    let risk = |LinkedText { text, query }| view! { <li>{text} " " {query.map(|it| view! { <a href=format!("./?{it}")>"View run"</a> })}</li> };
    let example = example_code.map(|it| CodeSnippet {
        label: it.provenance,
        old: Vec::new(),
        new: it.text.lines().map(String::from).collect(),
    });
    view! {
        <h2 class:failing=is_failure>{headline}</h2>
        <p>{explanation}</p>
        {(!relaxations.is_empty()).then(|| view! { <div class="alternatives"><h3>"Choose an alternative"</h3>{relaxations.into_iter().map(relaxation).collect_view()}</div> })}
        {(!figures.is_empty()).then(|| view! { <Figures figures caption resource=response.request.0.protected_resource() /> })}
        {(!recommendations.is_empty()).then(|| view! { <ol class="changes">{recommendations.into_iter().map(|step| view! { <RecommendationItem step /> }).collect_view()}</ol> })}
        <RequirementsTable rows columns />
        <p class="small">
            "Each number links to its run. "
            {proposed.map(|query| view! { <CheckLink check query class="" text="Check the proposed settings".into() /> })}
        </p>
        {(!tradeoffs.is_empty()).then(|| view! { <h3>"Trade-offs"</h3><p>{tradeoffs.join(" ")}</p> })}
        {(!risks.is_empty()).then(|| view! { <h3>"Remaining risks"</h3><ul>{risks.into_iter().map(risk).collect_view()}</ul> })}
        {example.map(|code| view! { <details><summary>"Complete example"</summary><Snippet code /></details> })}
        {advised.lock.profile().expires().then(|| view! { <Plots query=advised /> })}
        <details>
            <summary>"Assumptions"</summary>
            <ul>{assumptions.into_iter().map(|it| view! { <li>{it}</li> }).collect_view()}</ul>
            <p><a href="conformance.html#clients">"How the model compares with real runs"</a></p>
        </details>
    }
}

/// A link that loads other settings into the checker without reloading the page.
#[component]
fn CheckLink(check: CheckState, query: String, class: &'static str, text: String) -> impl IntoView {
    let href = format!("?{query}");
    let open = move |event: web_sys::MouseEvent| {
        if browser::is_plain_click(&event) {
            event.prevent_default();
            check.open(&query);
            scroll_to_report();
        }
    };
    view! { <a class=class href=href on:click=open>{text}</a> }
}

#[component]
fn RecommendationItem(step: Recommendation) -> impl IntoView {
    let mut code = step.code.into_iter();
    let other = |code: CodeSnippet| view! { <details><summary>{code.label.clone()}</summary><Snippet code /></details> };
    view! {
        <li>
            <p><b>{step.title}</b> " " {step.explanation}</p>
            {code.next().map(|code| view! { <Snippet code /> })}
            {code.map(other).collect_view()}
        </li>
    }
}

/// A code snippet, displayed as a diff if it replaces existing lines. The button copies the new
/// lines.
#[component]
fn Snippet(code: CodeSnippet) -> impl IntoView {
    let (status, copied) = (RwSignal::new(String::new()), code.new.join("\n"));
    let lines = match code.old.is_empty() {
        true => Either::Left(copied.clone()),
        false => Either::Right((
            code.old.into_iter().map(|line| view! { <del>{line}</del> }).collect_view(),
            code.new.into_iter().map(|line| view! { <ins>{line}</ins> }).collect_view(),
        )),
    };
    view! {
        <div class="snippet">
            <div>
                <span>{code.label} " " <b role="status">{status}</b></span>
                <button class="txt line" on:click=move |_| copy(copied.clone(), status)>"Copy"</button>
            </div>
            <pre class="code" tabindex="0">{lines}</pre>
        </div>
    }
}

#[component]
fn RequirementsTable(rows: Vec<Row>, columns: &'static [&'static str]) -> impl IntoView {
    let span = columns.len() + 2;
    let cell = |Cell { text, is_met, run }| {
        let (mark, label) = if is_met { ("✓\u{a0}", "met:") } else { ("✕\u{a0}", "not met:") };
        view! { <td><a href=run.map(|it| format!("./?{it}")) class:failing=!is_met><span role="img" aria-label=label>{mark}</span>{text}</a></td> }
    };
    let row = |Row { name, required, cells, note }| {
        view! {
            <tr><th scope="row">{name}</th><td>{required}</td>{cells.into_iter().map(cell).collect_view()}</tr>
            {(!note.is_empty()).then(|| view! { <tr class="note"><td colspan=span>{note}</td></tr> })}
        }
    };
    view! {
        <table class="requirements">
            <thead><tr><td></td><th scope="col">"required"</th>{columns.iter().map(|&it| view! { <th scope="col">{it}</th> }).collect_view()}</tr></thead>
            <tbody>{rows.into_iter().map(row).collect_view()}</tbody>
        </table>
    }
}
