//! The file, its copies and the emails, as the cards show them.

use locksim_analysis::snapshot::{
    ClientState, JobState, Stamp, StorageState, UpdateResult, WriteCounts,
};
use locksim_model::{ClientId, Setup, WorkloadKind};

use super::Emphasis::{Alert, Quiet};
use super::Phrase;

/// The largest number of writes that a line has room to state.
const MAX_COUNT: usize = 99;

/// The file, a copy of it, an email or the inbox. It has at most one line for each client.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Sheet {
    /// Its name.
    pub title: Phrase,
    /// The token, version or lock value that travels with it. Empty unless storage checks one.
    pub stamp: String,
    /// Its content.
    pub lines: Vec<Line>,
}

/// One line of a [`Sheet`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Line {
    /// Its writer, or `None` for a job without an email.
    pub writer: Option<ClientId>,
    /// What it says.
    pub text: String,
    /// What has become of it.
    pub state: LineState,
}

/// What has become of a [`Line`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LineState {
    /// Nothing is wrong with it.
    Intact,
    /// It has been overwritten.
    Lost,
    /// It stands for a job with no email, or with several.
    Wrong,
}

impl Sheet {
    /// Returns what storage contains.
    pub(super) fn stored(storage: &StorageState, setup: &Setup) -> Sheet {
        let workload = setup.workload.kind();
        let (title, lines) = match workload {
            WorkloadKind::Update => ("shopping-list.txt", file_lines(storage, workload)),
            WorkloadKind::Leader => ("shared file", file_lines(storage, workload)),
            WorkloadKind::Cron => ("inbox", inbox_lines(&storage.jobs, setup.client_ids().count())),
        };
        Sheet { title: Quiet.of(title), stamp: String::new(), lines }
    }

    /// Returns the copy that `reader` receives, which has the `lines` with these `writes`.
    pub(super) fn read(
        reader: ClientId,
        lines: &[ClientId],
        writes: WriteCounts,
        workload: WorkloadKind,
    ) -> Sheet {
        Sheet {
            title: Quiet.of(format!("{reader}’s copy")),
            stamp: String::new(),
            lines: lines
                .iter()
                .map(|&writer| line(writer, writes, LineState::Intact, workload))
                .collect(),
        }
    }

    /// Returns the copy that a client edits, or the email of the job that it runs.
    pub(super) fn held_by(client: &ClientState, workload: WorkloadKind) -> Option<Sheet> {
        let stamp = match client.stamp {
            Some(Stamp::Token(token)) => format!("token {token}"),
            // A leader's versions can have many digits.
            Some(Stamp::Version(version)) if workload.is_leader() => format!("v{version}"),
            Some(Stamp::Version(version)) => format!("read v{version}"),
            Some(Stamp::LockValue(value)) => format!("value {value}"),
            None => String::new(),
        };
        if let Some(job) = client.job {
            let is_sent = matches!(
                client.result,
                Some(UpdateResult::Sent | UpdateResult::Accepted { .. } | UpdateResult::Rejected)
            );
            if client.belief.is_none() && !is_sent {
                return None;
            }
            let line = Line {
                writer: Some(client.id),
                text: format!("job {job}"),
                state: LineState::Intact,
            };
            return Some(Sheet { title: Quiet.of("email"), stamp, lines: vec![line] });
        }

        let copy = client.copy.as_ref()?;
        let sheet = Sheet { stamp, ..Sheet::read(client.id, &copy.lines, copy.writes, workload) };
        Some(if copy.is_stale { Sheet { title: Alert.of("old copy"), ..sheet } } else { sheet })
    }
}

/// Returns a client's item on the shopping list or, for a leader, the number of its `writes`.
fn line(writer: ClientId, writes: WriteCounts, state: LineState, workload: WorkloadKind) -> Line {
    let text = match writes.of(writer) {
        _ if !workload.is_leader() => {
            ["apples", "bread", "cheese", "dates", "eggs"][writer.index()].into()
        }
        1 => "1 write".into(),
        count @ ..=MAX_COUNT => format!("{count} writes"),
        _ => "many".into(),
    };
    Line { writer: Some(writer), text, state }
}

/// Returns the lines of the file, and then the lost ones. A leader's lost writes take the place of the rest.
fn file_lines(storage: &StorageState, workload: WorkloadKind) -> Vec<Line> {
    let intact = storage.lines.iter().filter(|writer| !storage.lost_lines.contains(writer));
    let intact = intact.map(|&writer| line(writer, storage.writes, LineState::Intact, workload));
    let lost = storage.lost_lines.iter();
    intact
        .chain(lost.map(|&writer| line(writer, storage.lost_writes, LineState::Lost, workload)))
        .collect()
}

/// Returns up to `room` lines: the latest job, and before it those that went wrong, or else the previous ones.
fn inbox_lines(jobs: &[JobState], room: usize) -> Vec<Line> {
    let Some((latest, earlier)) = jobs.split_last() else { return Vec::new() };
    let is_wrong = |job: &&JobState| job.senders.len() != 1;
    let wrong = earlier.iter().rev().filter(is_wrong);
    let others = earlier.iter().rev().filter(|job| !is_wrong(job));
    let chosen: Vec<&JobState> = wrong.chain(others).take(room - 1).collect();

    let is_shown = |job: &&JobState| chosen.iter().any(|other| other.period == job.period);
    let line = |job: &JobState| {
        let period = job.period;
        let (text, state) = match job.senders.len() {
            0 if period == latest.period => (format!("job {period}: due"), LineState::Intact),
            0 => (format!("job {period}: none"), LineState::Wrong),
            1 => (format!("job {period}"), LineState::Intact),
            count => (format!("job {period}: {count}×"), LineState::Wrong),
        };
        Line { writer: job.senders.last().copied(), text, state }
    };
    earlier.iter().filter(is_shown).chain([latest]).map(line).collect()
}
