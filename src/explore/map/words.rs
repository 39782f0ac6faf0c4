//! A map in words.

use super::Map;
use super::axes::{Axes, Range, Setting};
use super::sweep::Cross;
use crate::link::schema::PAUSE;
use crate::show::words::{
    class_meaning, exact, grouped, list, policy_name, rounded, scenario_name, service_name,
    stored_name,
};
use crate::sim::{Boundary, Duration, OutcomeClass, Params, Scenario, Setup, Workload};

/// What a setting of a run is called.
fn name(setting: Setting, params: &Params) -> &'static str {
    match setting {
        Setting::Lease => "Lease",
        Setting::Pause if (PAUSE.matters)(params) => "Pause",
        Setting::Pause => "Length of the first fault",
        Setting::Work => "Work",
        Setting::Latency => "Latency",
    }
}

/// The title of its axis.
pub fn title(setting: Setting, params: &Params) -> &'static str {
    match setting {
        Setting::Pause if params.scenario == Scenario::Late => "B is late by",
        Setting::Pause if params.scenario == Scenario::Outage => "The outage lasts",
        Setting::Pause if (PAUSE.matters)(params) => "A is away for",
        Setting::Lease | Setting::Pause | Setting::Work | Setting::Latency => name(setting, params),
    }
}

/// A value of a setting with its unit.
pub fn value(setting: Setting, value: Duration) -> String {
    match setting {
        Setting::Lease | Setting::Pause | Setting::Work => exact(value),
        Setting::Latency => format!("{} ms", value * 1_000),
    }
}

fn lower(name: &str) -> String {
    name.to_lowercase()
}

/// Why there is no map over the pause, if there is none.
pub fn missing(params: &Params) -> Option<String> {
    if Setting::Pause.of(params).is_some() {
        return None;
    }
    let scenario = scenario_name(params.scenario);
    Some(format!(
        "There is no map over the pause, since nothing in the scenario “{scenario}” lasts as long \
         as that says."
    ))
}

/// What a map was worked out for, apart from its two settings.
pub fn basis(map: &Map) -> String {
    let params = &map.params;
    let mut said = vec![
        service_name(params.service).to_string(),
        scenario_name(params.scenario).to_string(),
        format!("the storage checks {}", policy_name(params.storage)),
        format!("{} clients", params.clients),
    ];
    for setting in [Setting::Lease, Setting::Pause, Setting::Work, Setting::Latency] {
        let is_an_axis = [map.axes.across, map.axes.up].contains(&setting);
        if let Some(length) = setting.of(params).filter(|_| !is_an_axis) {
            let name = lower(name(setting, params));
            said.push(format!("{name} {}", value(setting, length)));
        }
    }
    format!("Worked out for {}; all else as in the run above.", said.join("; "))
}

/// The values at two places of a map, and how the run ends with them; empty, if it is not known
/// yet.
pub fn cell_in_words(map: &Map, cell: (usize, usize)) -> String {
    let (Some(class), Some(stored)) = (map.class(cell.0, cell.1), map.stored(cell.0, cell.1))
    else {
        return String::new();
    };
    let params = map.params_of(cell);
    let granted = rounded(Setup::new(params).unwrap_or_default().granted_lease());
    let said = |setting: Setting| {
        let length = setting.of(&params).unwrap_or_default();
        let is_other = setting == Setting::Lease && granted != rounded(length);
        let granted = if is_other { format!(" ({granted} s granted)") } else { String::new() };
        [name(setting, &params), " ", &value(setting, length), &granted].concat()
    };
    let (across, up) = (said(map.axes.across), said(map.axes.up));
    let ends = class_meaning(class);
    if params.workload == Workload::Cron {
        return format!("{across}, {}: {ends}.", lower(&up));
    }
    format!("{across}, {}: {ends}. Stored in the end: {}.", lower(&up), stored_name(stored))
}

/// What a map is called.
pub fn axes_name(axes: Axes, params: &Params) -> String {
    format!("{} against {}", name(axes.across, params), lower(name(axes.up, params)))
}

/// Where a run begins to end differently along either axis of a map, in two sentences.
pub fn cross_in_words(map: &Map, params: &Params, cross: &Cross) -> [String; 2] {
    let Axes { across, up } = map.axes;
    [
        line_in_words(params, across, up, cross.up(), &map.up),
        line_in_words(params, up, across, cross.across(), &map.across),
    ]
}

/// Where a run begins to end differently along a setting, while another one stays as it is.
fn line_in_words(
    params: &Params,
    fixed: Setting,
    along: Setting,
    found: &[Boundary],
    range: &Range,
) -> String {
    let ends = |boundary: &Boundary| class_meaning(boundary.class);
    let (fixed_name, name) = (lower(name(fixed, params)), lower(name(along, params)));
    let at = value(fixed, fixed.of(params).unwrap_or_default());
    let with = format!("With {}{fixed_name} of {at}", article(&fixed_name));
    match found {
        [] => String::new(),
        [only] => {
            let (first, last) = (value(along, range.first), value(along, range.last()));
            format!("{with}: {} with any {name} from {first} to {last}.", ends(only))
        }
        [first, second, rest @ ..] => {
            let from =
                |next: &Boundary| format!(", from {} {}", value(along, next.from), ends(next));
            let rest: String = [second].into_iter().chain(rest).map(from).collect();
            format!(
                "{with}: from {}{name} of {} {}{rest}.",
                article(&name),
                value(along, range.first),
                ends(first)
            )
        }
    }
}

/// What a finished map shows, for those who cannot see it.
pub fn summary(map: &Map) -> String {
    let (columns, rows) = (map.across.count, map.up.count);
    let runs = columns * rows;
    let cells = || (0..columns).flat_map(|column| (0..rows).map(move |row| (column, row)));
    // Some results occur only on a boundary, between the runs that are counted.
    let occurring: Vec<OutcomeClass> = map.classes().collect();
    let part = |&class: &OutcomeClass| {
        let ends = |(column, row): &(usize, usize)| map.class(*column, *row) == Some(class);
        let share = match &occurring[..] {
            [_] => "all".into(),
            _ => share(cells().filter(ends).count(), runs),
        };
        format!("in {share} {}", class_meaning(class))
    };
    let parts: Vec<String> = occurring.iter().map(part).collect();
    let axis = |setting: Setting, from: Duration, to: Duration| {
        let name = lower(name(setting, &map.params));
        let (from, to) = (value(setting, from), value(setting, to));
        [article(&name), &name, " from ", &from, " to ", &to].concat()
    };
    format!(
        "Of {} runs with {} and {}, {}.",
        grouped(runs as u64),
        axis(map.axes.across, map.across.first, map.across.last()),
        axis(map.axes.up, map.up.first, map.up.last()),
        list(&parts)
    )
}

/// The article before the name of a setting, if it needs one.
fn article(name: &str) -> &'static str {
    if name == "work" { "" } else { "a " }
}

/// The share of one result in percent. There are others too, so it is never 0 or 100.
fn share(part: usize, whole: usize) -> String {
    match (part * 200 + whole) / (whole * 2).max(1) {
        0 => "less than 1 %".into(),
        100 => "more than 99 %".into(),
        percent => format!("{percent} %"),
    }
}
