//! The checker's report.

use std::sync::Arc;

use leptos::either::Either;
use leptos::prelude::*;
use locksim_check::adviser::{Likelihood, PossibleCause, RequirementStatusKind, Severity};
use locksim_check::query::{CheckQuery, KeySet};
use locksim_check::text::form::CheckForm;
use locksim_check::text::{
    AdviceText, Cell, CiStep, CodeSnippet, ConfirmationText, ConstantUsage, FindingText, FixText,
    LinkedText, Report, Row, Unchecked, status_label,
};
use locksim_params::Keyword;
use locksim_params::library::CaveatOwner;
use locksim_params::library::SymptomId;

use super::fields::OfferButton;
use super::figures::{Figures, Plots};
use super::requests::ReportRequest;
use super::{CheckState, focus_field, scroll_to_report};
use crate::app::browser;
use crate::app::components::copy_button::CopyButton;
use crate::app::tasks::worker::Response;

/// The possible causes of the user's symptom, each with its likelihood and a run.
#[component]
fn Causes(symptom: SymptomId, causes: Vec<PossibleCause>) -> impl IntoView {
    let item = |PossibleCause { cause, likelihood, run }| {
        view! {
            <li class:likely=likelihood == Likelihood::Likely>
                {cause.text()} " " <small>{likelihood.label()} ". " <a href=format!("./?{run}")>"Example"</a></small>
            </li>
        }
    };
    view! {
        <div class="causes">
            <p><a href=format!("incidents.html#{}", symptom.keyword())>"Your symptom"</a> " has these possible causes, most common first:"</p>
            <ol>{causes.into_iter().map(item).collect_view()}</ol>
        </div>
    }
}

/// The conditions of the numbers above.
#[component]
fn ConditionList(conditions: Vec<String>) -> impl IntoView {
    conditions.into_iter().map(|text| view! { <p class="condition">{text}</p> }).collect_view()
}

/// The short answer: the headline, where the lock breaks, and what was not checked.
#[component]
pub fn Answer(check: CheckState, response: Arc<Response<ReportRequest>>) -> impl IntoView {
    let ReportRequest { input, pasted } = &response.request;
    let query = input.query;
    let report = response.reply.clone();
    let has_lock = !pasted.document.locks.is_empty() || !pasted.document.others.is_empty();
    let is_other_lock = has_lock && input.found.is_none();
    let differs_from_text = input.contradicts_text() || is_other_lock;
    let headline = report.headline();
    let error = report.findings_of(Severity::Error).next().cloned();

    let limits = report.limits.into_iter().map(|LinkedText { text, .. }| text);
    let sentences: Vec<String> =
        limits.chain(report.results).filter(|text| *text != headline).collect();
    let scope = if report.rows.is_empty() { "" } else { " Only timing was checked." };
    let mut paragraphs =
        error.iter().map(|error| error.explanation.clone()).chain([sentences.join(" ") + scope]);
    let first = paragraphs.next();
    let second = paragraphs.next();

    view! {
        {differs_from_text.then(|| view! { <p class="small">"This result is for the values in the form, which differ from your text."</p> })}
        <h2 class="cap" data-tone=error.is_some().then_some("failure")>{headline}</h2>
        <p><b id="status">{status_label(report.status)}</b> " " {first}</p>
        {second.map(|text| view! { <p>{text}</p> })}
        <Confirmation check query guesses=report.unconfirmed />
        <ConditionList conditions=report.conditions.answer />
        {report.unchecked.into_iter().map(|entry| view! { <UncheckedItem check query entry /> }).collect_view()}
    }
}

/// The guessed values on which a pass depends, with a button that confirms them.
#[component]
fn Confirmation(check: CheckState, query: CheckQuery, guesses: KeySet) -> impl IntoView {
    let confirm = move |_| {
        check.update(check.current_input().confirmed(guesses), None);
        // The button disappears, so the focus needs a new place.
        browser::focus("#answer");
    };
    ConfirmationText::of(guesses, &query).map(|ConfirmationText { request, button }| {
        view! { <p class="unchecked">{request} " " <button class="txt" on:click=confirm>{button}</button></p> }
    })
}

/// The rest of a report: the fix, the diagrams, the other findings, the advice and folded sections.
#[component]
pub fn Details(check: CheckState, response: Arc<Response<ReportRequest>>) -> impl IntoView {
    let ReportRequest { input, pasted } = &response.request;
    let query = input.query;
    let mut report = response.reply.clone();
    report.cite_sources(input);
    let findings_of = |severity| report.findings_of(severity).cloned();
    let Report { fix, conflict, advice, rows, figures, caption, example_code, assumptions, .. } =
        report.clone();
    let conditions = report.conditions.clone();
    let causes = report.causes.clone();
    let fix = fix.map(|fix| fix.with_diff(&pasted.text, input, &|_| ConstantUsage::Unknown));
    let ci_step = CiStep::of(input, &pasted.document);
    let explained_symptom = if causes.is_empty() { None } else { query.symptom };

    let fixed = fix.as_ref().map_or(query, |fix| CheckQuery::parse(&fix.query).0);
    let columns = if fix.is_some() { &["now", "after the fix"][..] } else { &["now"] };
    let has_plots = report.has_all_limits && fixed.lock.profile().expires();

    let figures = if figures.is_empty() {
        None
    } else {
        Some(view! { <Figures figures caption resource=query.drawn_resource() /> })
    };
    // What to do about an error comes before its diagram.
    let (first_figures, later_figures) = if findings_of(Severity::Error).next().is_none() {
        (figures, None)
    } else {
        (None, figures)
    };

    view! {
        {explained_symptom.map(|symptom| view! { <Causes symptom causes /> })}
        {fix.map(|fix| view! { <Fix check fix conditions=conditions.fix /> })}
        {conflict.map(|text| view! { <h3>"No fix"</h3><p>{text}</p> })}
        {first_figures}
        {findings_section("Other errors", findings_of(Severity::Error).skip(1).collect())}
        {findings_section("Warnings", findings_of(Severity::Warning).collect())}
        {advice_section(check, advice)}
        {later_figures}
        {notes_section(findings_of(Severity::Note).collect())}
        {limits_section(rows, columns, conditions.table)}
        {example_code.filter(|example| example.is_code).map(|example| view! { <details><summary>"Tested example"</summary><Snippet code=CodeSnippet::new(&example.provenance, &example.text) /></details> })}
        {has_plots.then(|| view! { <Plots query=fixed /> })}
        <details>
            <summary>"Run this check in CI"</summary>
            {ci_step.note(input).map(|note| view! { <p>{note}</p> })}
            {ci_step.snippets(input).into_iter().map(|code| view! { <Snippet code /> }).collect_view()}
            <p class="small">"To install the command, run " <code translate="no">"cargo install --locked --path crates/cli"</code> " in a clone of this project."</p>
        </details>
        <details>
            <summary>"Assumptions"</summary>
            <ul>{assumptions.into_iter().map(|text| view! { <li>{text}</li> }).collect_view()}</ul>
            <p><a href=CaveatOwner::of(&query.lock).url()>"What else the model leaves out"</a></p>
            <p><a href="conformance.html">"How the model compares with real runs"</a></p>
        </details>
    }
}

/// Renders findings under a heading, if there are any.
fn findings_section(title: &'static str, findings: Vec<FindingText>) -> Option<impl IntoView> {
    if findings.is_empty() {
        return None;
    }
    Some(view! { <h3>{title}</h3><Findings findings /> })
}

/// Renders the advice under a heading, if there is any.
fn advice_section(check: CheckState, advice: Vec<AdviceText>) -> Option<impl IntoView> {
    if advice.is_empty() {
        return None;
    }
    Some(
        view! { <h3>"Advice"</h3><ul class="advice">{advice.into_iter().map(|advice| view! { <AdviceItem check advice /> }).collect_view()}</ul> },
    )
}

/// Renders the notes as a folded section, if there are any.
fn notes_section(notes: Vec<FindingText>) -> Option<impl IntoView> {
    if notes.is_empty() {
        return None;
    }
    Some(
        view! { <details><summary>"Notes (" {notes.len()} ")"</summary><Findings findings=notes /></details> },
    )
}

/// Renders the table of limits and its conditions as a folded section, if the table has rows.
fn limits_section(
    rows: Vec<Row>,
    columns: &'static [&'static str],
    conditions: Vec<String>,
) -> Option<impl IntoView> {
    if rows.is_empty() {
        return None;
    }
    Some(
        view! { <details><summary>"All limits"</summary><RequirementsTable rows columns /><ConditionList conditions /><p class="small">"Each number links to its run."</p></details> },
    )
}

/// What was not checked, with a button that leads to the field of the missing value.
#[component]
fn UncheckedItem(check: CheckState, query: CheckQuery, entry: Unchecked) -> impl IntoView {
    let buttons = entry.key.and_then(|key| CheckForm::of(&query).find(&key)).map(|input| {
        view! {
            <button class="txt" on:click=move |_| focus_field(input.key())>"Enter “" {input.label(&query)} "”"</button>
            " " <OfferButton check input />
        }
    });
    view! { <p class="unchecked">{entry.text} " " {buttons}</p> }
}

/// The fix and its cost, as a diff of the pasted text where possible.
#[component]
fn Fix(check: CheckState, fix: FixText, conditions: Vec<String>) -> impl IntoView {
    let label = fix.label();
    let FixText { title, code, notes, gain, costs, query } = fix;
    view! {
        <div class="fix">
            <h3>{label} ": " {title}</h3>
            {code.into_iter().map(|code| view! { <Snippet code /> }).collect_view()}
            <p>{notes.join(" ")}</p>
            {gain.map(|gain| view! { <p><b>"Gain. "</b> {gain}</p> })}
            {(!costs.is_empty()).then(|| view! { <p><b>"Cost. "</b> {costs.join(" ")}</p> })}
            <ConditionList conditions />
            <p class="small"><CheckLink check query text="Check the new settings" /></p>
        </div>
    }
}

#[component]
fn AdviceItem(check: CheckState, advice: AdviceText) -> impl IntoView {
    view! {
        <li>
            <p><b>{advice.title}</b> " " {advice.explanation} " " {advice.query.map(|query| view! { <CheckLink check query text="Check this design" /> })}</p>
            {advice.example.map(|code| view! { <Snippet code /> })}
        </li>
    }
}

#[component]
fn Findings(findings: Vec<FindingText>) -> impl IntoView {
    let item = |finding: FindingText| {
        view! {
            <li>
                <b>{finding.title()}</b> " " {finding.explanation} " "
                {finding.witness.map(|query| view! { <a href=format!("./?{query}")>"View run"</a> })}
                " " <code translate="no">{finding.id}</code>
            </li>
        }
    };
    view! { <ul class="findings">{findings.into_iter().map(item).collect_view()}</ul> }
}

/// A link that loads other settings into the checker without reloading the page.
#[component]
fn CheckLink(check: CheckState, query: String, text: &'static str) -> impl IntoView {
    let href = format!("?{query}");
    let open = move |event: web_sys::MouseEvent| {
        if browser::is_plain_click(&event) {
            event.prevent_default();
            check.open(&query);
            scroll_to_report();
        }
    };
    view! { <a href=href on:click=open>{text}</a> }
}

/// A code snippet, displayed as a diff if it replaces existing lines. The button copies the new
/// lines.
#[component]
fn Snippet(code: CodeSnippet) -> impl IntoView {
    let copied = code.new.join("\n");
    let lines = if code.old.is_empty() {
        Either::Left(copied.clone())
    } else {
        Either::Right((
            code.old.into_iter().map(|line| view! { <del>{line}</del> }).collect_view(),
            code.new.into_iter().map(|line| view! { <ins>{line}</ins> }).collect_view(),
        ))
    };
    view! {
        <div class="snippet">
            <div>
                <span>{code.label}</span>
                <CopyButton label="Copy" text=Signal::stored(copied) />
            </div>
            <pre class="code" translate="no" tabindex="0">{lines}</pre>
        </div>
    }
}

#[component]
fn RequirementsTable(rows: Vec<Row>, columns: &'static [&'static str]) -> impl IntoView {
    let span = columns.len() + 2;
    let cell = |Cell { text, condition, status, run }| {
        let mark = match status {
            Some(RequirementStatusKind::Met) => Some(("✓\u{a0}", "met:")),
            Some(RequirementStatusKind::Missed) => Some(("✕\u{a0}", "not met:")),
            Some(RequirementStatusKind::Accepted) => Some(("(✕)\u{a0}", "not met, but accepted:")),
            Some(RequirementStatusKind::NotChecked) | None => None,
        };
        let mark =
            mark.map(|(mark, label)| view! { <span role="img" aria-label=label>{mark}</span> });
        view! {
            <td>
                <a href=run.map(|query| format!("./?{query}")) class:failing=status == Some(RequirementStatusKind::Missed)>{mark}{text}</a>
                {condition.map(|condition| view! { " " <small>{condition}</small> })}
            </td>
        }
    };
    let row = |Row { name, required, cells, note }| {
        let note_row = if note.is_empty() {
            None
        } else {
            Some(view! { <tr class="note"><td colspan=span>{note}</td></tr> })
        };
        view! {
            <tr><th scope="row">{name}</th><td>{if required.is_empty() { Either::Left(view! { <small>"not stated"</small> }) } else { Either::Right(required) }}</td>{cells.into_iter().map(cell).collect_view()}</tr>
            {note_row}
        }
    };
    view! {
        <table class="requirements">
            <thead><tr><td></td><th scope="col">"required"</th>{columns.iter().map(|&column| view! { <th scope="col">{column}</th> }).collect_view()}</tr></thead>
            <tbody>{rows.into_iter().map(row).collect_view()}</tbody>
        </table>
    }
}
