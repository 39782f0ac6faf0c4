//! The checker's report.

use std::sync::Arc;

use leptos::either::Either;
use leptos::prelude::*;
use locksim_check::adviser::{Likelihood, Severity};
use locksim_check::query::CheckQuery;
use locksim_check::symptoms::{Cause, symptom_info};
use locksim_check::text::form::CheckForm;
use locksim_check::text::{
    Cell, CodeSnippet, FindingText, LinkedText, QuestionText, Recommendation, Report, Row,
};
use locksim_params::Keyword;

use super::fields::OfferButton;
use super::figures::{Figures, Plots};
use super::requests::ReportRequest;
use super::{CheckState, focus_field, scroll_to_report};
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

/// A complete report: the finding, the fix and its cost, then the table, the diagrams and the rest.
#[component]
pub fn ReportView(check: CheckState, response: Arc<Response<ReportRequest>>) -> impl IntoView {
    let (query, report) = (response.request.0, response.reply.clone());
    let Report {
        headline,
        findings,
        fixed,
        questions,
        relaxations,
        proposed,
        tradeoffs,
        alternatives,
        rows,
        caveats,
        figures,
        caption,
        ..
    } = report.clone();
    let is_error = |it: &FindingText| it.severity == Severity::Error;
    let is_failure = findings.iter().any(is_error);
    let (prominent, warnings): (Vec<FindingText>, _) =
        findings.into_iter().partition(|it| is_error(it) || fixed.contains(&it.id));
    let (also_fixed, other_errors): (Vec<FindingText>, _) = prominent
        .into_iter()
        .filter(|it| headline.finding.as_ref() != Some(&it.id))
        .partition(|it| fixed.contains(&it.id));
    let advised = proposed.as_deref().map_or(query, |it| CheckQuery::parse(it).0);
    let columns = if proposed.is_some() { &["current", "proposed"][..] } else { &["current"] };
    let question = move |question| view! { <QuestionItem check query question /> };
    let (is_complete, example, assumptions) =
        (questions.is_empty(), report.example_code.clone(), report.assumptions.clone());
    view! {
        <h2 class:failing=is_failure>{headline.title}</h2>
        <p>{headline.explanation}</p>
        {(!is_complete).then(|| view! { <ul class="questions">{questions.into_iter().map(question).collect_view()}</ul> })}
        <Alternatives check title="Choose an alternative" links=relaxations />
        <Changes check report />
        {(!tradeoffs.is_empty()).then(|| view! { <h3>"Trade-offs"</h3><ul>{tradeoffs.into_iter().map(|it| view! { <li>{it}</li> }).collect_view()}</ul> })}
        <Alternatives check title="Alternatives" links=alternatives />
        {(!also_fixed.is_empty()).then(|| view! { <h3>"What else this fixes"</h3><Findings findings=also_fixed /> })}
        {(!other_errors.is_empty()).then(|| view! { <h3>"Other errors in your current settings"</h3><Findings findings=other_errors /> })}
        {(!rows.is_empty()).then(|| view! {
            <RequirementsTable rows columns />
            <p class="small">
                "Each number links to its run. "
                {proposed.map(|query| view! { <CheckLink check query class="" text="Check the proposed settings".into() /> })}
            </p>
            {caveats.into_iter().map(|it| view! { <p class="small">{it}</p> }).collect_view()}
        })}
        {(!figures.is_empty()).then(|| view! { <Figures figures caption resource=query.drawn_resource() /> })}
        {(!warnings.is_empty()).then(|| view! { <details><summary>"Warnings (" {warnings.len()} ")"</summary><Findings findings=warnings /></details> })}
        {example.filter(|it| it.is_code).map(|it| view! { <details><summary>"Complete example"</summary><Snippet code=CodeSnippet::new(&it.provenance, &it.text) /></details> })}
        {(is_complete && advised.lock.profile().expires()).then(|| view! { <Plots query=advised /> })}
        {is_complete.then(|| view! {
            <details>
                <summary>"Run this check in CI"</summary>
                {move || view! { <Snippet code=CodeSnippet::new("Fails on an error. With --deny-warnings, also on any warning that you do not --allow", &check.input().command()) /> }}
                <p class="small">"To install the command, run " <code>"cargo install --locked --path crates/cli"</code> " in a clone of this project."</p>
            </details>
            <details>
                <summary>"Assumptions"</summary>
                <ul>{assumptions.into_iter().map(|it| view! { <li>{it}</li> }).collect_view()}</ul>
                <p><a href="conformance.html">"How the model compares with real runs"</a></p>
            </details>
        })}
    }
}

/// Other queries to check, as buttons.
#[component]
fn Alternatives(check: CheckState, title: &'static str, links: Vec<LinkedText>) -> impl IntoView {
    let link = move |LinkedText { text, query }| {
        query.map(|query| view! { <CheckLink check query class="btn" text /> })
    };
    (!links.is_empty()).then(|| view! { <div class="alternatives"><h3>{title}</h3>{links.into_iter().map(link).collect_view()}</div> })
}

/// A missing value, as a button that leads to its field.
#[component]
fn QuestionItem(check: CheckState, query: CheckQuery, question: QuestionText) -> impl IntoView {
    CheckForm::of(&query).find(&question.key).map(|input| {
        view! {
            <li>
                <button class="txt line" on:click=move |_| focus_field(input.key())>"Enter “" {input.label(&query)} "”"</button>
                " " <OfferButton check input />
            </li>
        }
    })
}

/// The recommended steps, as edits of the pasted text where possible.
#[component]
fn Changes(check: CheckState, report: Report) -> impl IntoView {
    let found = Memo::new(move |_| check.input().found);
    let steps = Memo::new(move |_| match found.get() {
        Some(lock) => report.clone().with_edits(&check.text.read(), &lock).recommendations,
        None => report.recommendations.clone(),
    });
    let step = |Recommendation { title, explanation, code, .. }| {
        view! {
            <li>
                <p><b>{title}</b></p>
                {code.into_iter().map(|code| view! { <Snippet code /> }).collect_view()}
                <p>{explanation}</p>
            </li>
        }
    };
    move || {
        (!steps.read().is_empty()).then(|| view! { <ol class="changes">{steps.get().into_iter().map(step).collect_view()}</ol> })
    }
}

#[component]
fn Findings(findings: Vec<FindingText>) -> impl IntoView {
    let item = |it: FindingText| {
        view! {
            <li>
                <b>{it.title()}</b> " " {it.explanation} " "
                {it.witness.map(|query| view! { <a href=format!("./?{query}")>"View run"</a> })}
                " " <code>{it.id}</code>
            </li>
        }
    };
    view! { <ul class="findings">{findings.into_iter().map(item).collect_view()}</ul> }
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
    let cell = |Cell { text, condition, is_met, run }| {
        let mark = is_met.map(|is_met| {
            let (mark, label) =
                if is_met { ("✓\u{a0}", "met:") } else { ("✕\u{a0}", "not met:") };
            view! { <span role="img" aria-label=label>{mark}</span> }
        });
        view! {
            <td>
                <a href=run.map(|it| format!("./?{it}")) class:failing=is_met == Some(false)>{mark}{text}</a>
                {condition.map(|it| view! { " " <small>{it}</small> })}
            </td>
        }
    };
    let row = |Row { name, required, cells, note }| {
        view! {
            <tr><th scope="row">{name}</th><td>{if required.is_empty() { Either::Left(view! { <small>"not stated"</small> }) } else { Either::Right(required) }}</td>{cells.into_iter().map(cell).collect_view()}</tr>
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
