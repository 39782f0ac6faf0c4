//! Text for a client library's configuration, validation errors and log messages.

use locksim_model::{FaultKind, ServiceKind};
use locksim_params::library::{LibraryId, Relation, Renewer, RuleViolation};
use locksim_params::{Params, Resolved};

use super::assumption::PATRONI_CAVEAT;
use super::precision::format_exact;
use super::services::CONSUL_LOCK_CAVEAT;
use super::settings::describe_setting;

/// A library configuration that the user can copy.
#[derive(Clone, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
pub struct LibraryConfig {
    /// A code snippet or, if none is available, one line per setting.
    pub text: String,
    /// A sentence that says whether we tested the configuration, and with which library version.
    pub provenance: String,
    /// Whether `text` is tested code rather than a list of settings.
    pub is_code: bool,
}

/// Returns what renews a holder's lease, as in "A’s *library*".
pub fn renewer_name(params: &Params) -> &'static str {
    match params.renewer() {
        Renewer::Library => "library",
        Renewer::Component(name) => name,
        Renewer::Application => "own code",
    }
}

/// Returns a run's settings as configuration for its library, or `None` if no library is selected.
pub fn library_config(run: &Resolved) -> Option<LibraryConfig> {
    let params = run.params();
    let library = params.library()?;
    let name = library.name;
    if let Some(snippet) = params.snippet() {
        let version = library.version;
        let provenance =
            format!("We tested this code with {name} {version}, using different values.");
        return Some(LibraryConfig { text: snippet.code, provenance, is_code: true });
    }

    let fields = library.fields.iter().filter(|field| field.applies(params)).map(|field| {
        let value = field.print(params);
        let is_number = value.starts_with(|first: char| first.is_ascii_digit());
        let unit = if is_number { field.unit.symbol() } else { "" };
        format!("{}: {value} {unit}", field.name).trim_end().into()
    });
    let application_settings =
        params.application_level_keys().map(|key| format!("Also: {}.", describe_setting(key, run)));
    let provenance = match library.example_client() {
        Some(_) => "We have not tested this combination of settings, so no code is shown.".into(),
        None => format!("We have not tested {name}. This information is based on its source code."),
    };
    let text = fields.chain(application_settings).collect::<Vec<String>>().join("\n");
    Some(LibraryConfig { text, provenance, is_code: false })
}

/// Explains why the library would reject or adjust the settings. Returns `None` if they are valid.
pub fn validation_error(run: &Resolved) -> Option<String> {
    let RuleViolation { library, field, relation, value, bound, bound_name } =
        run.params().rule_violation()?;
    let relation = match relation {
        Relation::Below => "must be less than",
        Relation::AtMost => "must not exceed",
        Relation::AtLeast => "must be at least",
        Relation::Above => "must be greater than",
    };
    let bound = match bound_name {
        None => format_exact(bound),
        Some(name) => format!("{name} ({})", format_exact(bound)),
    };
    let verb = if library.adjust.is_some() { "adjusts" } else { "rejects" };
    Some(format!(
        "{} {verb} these settings: {} is {}, but {relation} {bound}.",
        library.name,
        field.name,
        format_exact(value)
    ))
}

/// Returns the warning for a tool that holds the lock on behalf of a child process, which survives
/// a crash or pause of the tool. The model stops both, so it shows one writer where there are two.
pub fn child_process_caveat(params: &Params) -> Option<&'static str> {
    if params.library().is_some_and(|library| library.id == LibraryId::Patroni) {
        Some(PATRONI_CAVEAT)
    } else if params.service == ServiceKind::Consul {
        Some(CONSUL_LOCK_CAVEAT)
    } else {
        None
    }
}

/// Says when a library logged a message, such as "after a pause". `fault` is the first fault of the
/// run that produced the message.
pub fn message_trigger(fault: Option<FaultKind>) -> &'static str {
    match fault {
        None => "without any fault",
        Some(FaultKind::Pause | FaultKind::Hang) => "after a pause",
        Some(FaultKind::Crash | FaultKind::Shutdown) => "after the holder exited",
        Some(FaultKind::Outage) => "when requests hung",
        Some(FaultKind::RefusingOutage) => "when requests were refused",
        Some(FaultKind::DroppingOutage) => "when connections went silent",
        Some(FaultKind::StateLossOutage | FaultKind::Restart) => "after a server restart",
        Some(FaultKind::Partition) => "during a network partition",
        Some(FaultKind::Delay) => "after a delayed message",
        Some(FaultKind::MessageLoss) => "after a lost message",
        Some(FaultKind::Failover | FaultKind::SplitBrain) => "after a failover",
        Some(FaultKind::ClockJump | FaultKind::ClockRollback) => "with an incorrect clock",
        Some(FaultKind::Revoke) => "after a forced unlock",
        Some(FaultKind::ReleaseFailure) => "after a failed release",
    }
}
