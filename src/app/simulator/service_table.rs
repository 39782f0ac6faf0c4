//! Every lock in every scenario: what becomes of the data without a check, and with one.

use leptos::prelude::*;

use crate::analysis::table::{best_check, column, has_usual_lengths, rows, settings};
use crate::app::shared::browser;
use crate::app::shared::page::Page;
use crate::link::{Params, Scenario};
use crate::sim::{Outcome, OutcomeClass, Policy, ServiceKind};
use crate::text::{
    capital, check_word, class_meaning, class_name, scenario_name, seconds, service_name,
};

/// What the storage can check in the second column of each service.
const CHECKS: [(Option<Policy>, &str); 4] = [
    (None, "what suits the service"),
    (Some(Policy::Fencing), "fencing tokens"),
    (Some(Policy::Conditional), "versions"),
    (Some(Policy::Value), "lock values"),
];

/// More services side by side would not fit a phone, so the others get a second table.
const SERVICES_PER_TABLE: usize = 5;

/// The table, with the other settings of the run above.
#[component]
pub fn ServiceTable(page: Page) -> impl IntoView {
    // Somebody may have chosen before the program was there.
    let chosen = browser::chosen("check").and_then(|place| place.parse().ok());
    let check = RwSignal::new(chosen.unwrap_or(0_usize));
    // What the table itself goes through makes no difference to it.
    let params = Memo::new(move |_| {
        let Params { service, scenario, storage, faults, .. } = Params::default();
        Params { service, scenario, storage, faults, ..page.query.get().params }
    });
    let table = move || tables(&params.get(), CHECKS[check.get().min(CHECKS.len() - 1)].0);
    let option = |(place, (_, says)): (usize, (Option<Policy>, &'static str))| {
        view! { <option value=place.to_string() selected=move || check.get() == place>{says}</option> }
    };
    view! {
        {table}
        <p class="small">
            "Press a field to see its run. Lease "{move || seconds(params.get().lease)}", and "
            {move || seconds(params.get().pause)} " of trouble"
            {move || has_usual_lengths(&params.get()).then_some(" (more with Kubernetes and Consul)")}
            ". In the second column, the storage checks "
            <select
                name="check"
                data-id="check"
                class="word"
                aria-label="What the storage checks in the second column"
                on:change:target=move |event| check.set(event.target().value().parse().unwrap_or_default())
            >
                {CHECKS.into_iter().enumerate().map(option).collect_view()}
            </select>
            "."
        </p>
    }
}

/// The check in the second column of a service.
fn second(service: ServiceKind, params: &Params, check: Option<Policy>) -> Policy {
    check.unwrap_or_else(|| best_check(&Params { service, ..*params }))
}

fn tables(params: &Params, check: Option<Policy>) -> impl IntoView + use<> {
    let mut used = Vec::new();
    let tables = ServiceKind::ALL
        .chunks(SERVICES_PER_TABLE)
        .map(|services| table(services, params, check, &mut used))
        .collect_view();
    let key = OutcomeClass::ALL.into_iter().filter(|class| used.contains(class)).map(|class| {
        view! { <li><i class=class_name(class)></i>{capital(class_meaning(class))}</li> }
    });
    view! { {tables} <ul class="key">{key.collect_view()}</ul> }
}

/// Adds the classes that it shows to `used`.
fn table(
    services: &[ServiceKind],
    params: &Params,
    check: Option<Policy>,
    used: &mut Vec<OutcomeClass>,
) -> impl IntoView + use<> {
    let mut field = |service: ServiceKind, scenario: Scenario, storage: Policy| {
        let column = column(params, service);
        let settled = settings(&column.into(), service, scenario, storage);
        let word = check_word(storage);
        if settled.params.storage != storage {
            return view! { <td><span class="none">"no "{word}</span></td> }.into_any();
        }
        if settled.params.lease != column.lease {
            return view! { <td><span class="none">"needs a lease"</span></td> }.into_any();
        }
        let class = Outcome::of(settled.setup()).class();
        used.push(class);
        let with = if storage == Policy::Any { word.into() } else { format!("with {word}") };
        let label = format!("{}, {with}: {}", service_name(service), class_name(class));
        let link = ["?", &settled.print()].concat();
        view! {
            <td><a class=class_name(class) href=link aria-label=label><span>{class_name(class)}</span></a></td>
        }
        .into_any()
    };
    let lines: Vec<_> = rows(params.workload)
        .map(|scenario| {
            let pair = |&service: &ServiceKind| {
                let without = field(service, scenario, Policy::Any);
                let with = field(service, scenario, second(service, params, check));
                view! { {without} {with} }
            };
            let fields = services.iter().map(pair).collect_view();
            view! { <tr><th scope="row">{scenario_name(scenario)}</th>{fields}</tr> }
        })
        .collect();
    let names = services.iter().map(|&service| {
        view! { <th class="s" colspan="2" scope="colgroup">{service_name(service)}</th> }
    });
    let checks = services.iter().map(|&service| {
        let with = check_word(second(service, params, check));
        view! { <th class="k" scope="col">"no check"</th> <th class="k" scope="col">{with}</th> }
    });
    view! {
        <table class="grid">
            <thead>
                <tr><td class="first" rowspan="2"></td>{names.collect_view()}</tr>
                <tr>{checks.collect_view()}</tr>
            </thead>
            <tbody>{lines}</tbody>
        </table>
    }
}
