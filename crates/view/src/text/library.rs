//! The settings of a library in words.

use locksim_model::FaultKind;
use locksim_params::Resolved;
use locksim_params::library::{Relation, RuleViolation};

use super::names::format_exact;
use super::settings::describe_setting;

/// What a reader gets to copy.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
pub struct LibraryConfig {
    /// Code, or else a line for each setting.
    pub text: String,
    /// Whether that was run, and with which version.
    pub provenance: String,
    /// Whether it is code that was run.
    pub is_code: bool,
}

/// The settings of a run for its library. `None` without a library.
pub fn library_config(run: &Resolved) -> Option<LibraryConfig> {
    let params = run.params();
    let library = params.library()?;
    let (name, version) = (library.name, library.version);
    if let Some(snippet) = params.snippet() {
        let provenance = format!("We ran this code with {name} {version}, with other numbers.");
        return Some(LibraryConfig { text: snippet.code, provenance, is_code: true });
    }
    let fields = library.fields.iter().filter(|field| field.applies(params)).map(|field| {
        let value = field.print(params);
        let is_number = value.starts_with(|it: char| it.is_ascii_digit());
        let unit = if is_number { field.unit.symbol() } else { "" };
        format!("{}: {value} {unit}", field.name).trim_end().into()
    });
    let duties =
        params.application_level_keys().map(|key| format!("Also: {}.", describe_setting(key, run)));
    let provenance = match library.example_client() {
        Some(_) => {
            "We did not run this combination of settings, so there is no code for it.".into()
        }
        None => format!("We did not run {name}. All that we say about it is from its source."),
    };
    let text = fields.chain(duties).collect::<Vec<String>>().join("\n");
    Some(LibraryConfig { text, provenance, is_code: false })
}

/// Why the library would not accept these settings, if it would not.
pub fn validation_error(run: &Resolved) -> Option<String> {
    let RuleViolation { library, field, relation, value, bound, bound_name } =
        run.params().rule_violation()?;
    let relation = match relation {
        Relation::Below => "must be below",
        Relation::AtMost => "must not be above",
        Relation::AtLeast => "must be at least",
        Relation::Above => "must be above",
    };
    let bound = match bound_name {
        None => format_exact(bound),
        Some(name) => format!("{name}, {}", format_exact(bound)),
    };
    let verb =
        if library.adjusts_invalid_settings { "adjusts its settings with" } else { "refuses" };
    Some(format!(
        "{} {verb} {}={value}: {} {relation} {bound}.",
        library.name, field.key.name, field.name
    ))
}

/// When a message came, by the first fault of its run.
pub fn message_trigger(fault: Option<FaultKind>) -> &'static str {
    match fault {
        None => "without any fault",
        Some(FaultKind::Pause | FaultKind::Hang) => "after a freeze",
        Some(FaultKind::Crash | FaultKind::Shutdown) => "after the holder had ended",
        Some(FaultKind::Outage) => "when requests hung",
        Some(FaultKind::RefusingOutage) => "when requests were refused",
        Some(FaultKind::StateLossOutage | FaultKind::Restart) => "after a restart of the server",
        Some(FaultKind::Partition | FaultKind::Delay | FaultKind::MessageLoss) => {
            "when a client was cut off"
        }
        Some(FaultKind::Failover | FaultKind::SplitBrain) => "after a failover",
        Some(FaultKind::ClockJump | FaultKind::ClockRollback) => "with a wrong clock",
        Some(FaultKind::Revoke) => "after a forced unlock",
        Some(FaultKind::ReleaseFailure) => "after a release that failed",
    }
}
