//! The file, its copies and the emails, as the cards show them.

use std::ops::RangeInclusive;

use locksim_analysis::snapshot::{ClientState, JobState, Stamp, StorageState, UpdateResult};
use locksim_model::{ClientId, Setup, WorkloadKind};

use super::Emphasis::{Alert, Quiet};
use super::Phrase;

/// The largest number of writes for which a line has room beside the number of lost ones.
const MAX_TOTAL: usize = 99;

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
    /// Its writer, or `None` for a job that does not have exactly one email.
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
    /// It says that some writes are lost, or that a job has several emails.
    Wrong,
}

impl Sheet {
    /// Returns what storage contains.
    pub(super) fn stored(storage: &StorageState, setup: &Setup) -> Sheet {
        let (title, lines) = match setup.workload.kind() {
            WorkloadKind::Update => ("shopping-list.txt", list_lines(storage)),
            WorkloadKind::Leader => (
                "shared file",
                setup.client_ids().filter_map(|id| leader_line(id, storage)).collect(),
            ),
            WorkloadKind::Cron => ("inbox", inbox_lines(&storage.jobs, setup.client_ids().count())),
        };
        Sheet { title: Quiet.of(title), stamp: String::new(), lines }
    }

    /// Returns the copy of the shopping list that `reader` receives, which has the lines of `writers`.
    pub(super) fn read(reader: ClientId, writers: &[ClientId]) -> Sheet {
        Sheet {
            title: copy_title(reader),
            stamp: String::new(),
            lines: writers.iter().map(|&writer| list_item(writer, LineState::Intact)).collect(),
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
        let line = |&writer: &ClientId| {
            if !workload.is_leader() {
                return list_item(writer, LineState::Intact);
            }
            // A copy is narrower than the file.
            let count = copy.writes.of(writer);
            let text = if count < 10 { count_writes(count) } else { count.to_string() };
            Line { writer: Some(writer), text, state: LineState::Intact }
        };
        let title = if copy.is_stale { Alert.of("old copy") } else { copy_title(client.id) };
        Some(Sheet { title, stamp, lines: copy.lines.iter().map(line).collect() })
    }
}

fn copy_title(owner: ClientId) -> Phrase {
    Quiet.of(format!("{owner}’s copy"))
}

fn list_item(writer: ClientId, state: LineState) -> Line {
    let text = ["apples", "bread", "cheese", "dates", "eggs"][writer.index()].into();
    Line { writer: Some(writer), text, state }
}

fn count_writes(count: usize) -> String {
    if count == 1 { "1 write".into() } else { format!("{count} writes") }
}

/// Returns the items of the shopping list, and then the lost ones.
fn list_lines(storage: &StorageState) -> Vec<Line> {
    let intact = storage.lines.iter().map(|&writer| list_item(writer, LineState::Intact));
    let lost = storage.lost_lines.iter().map(|&writer| list_item(writer, LineState::Lost));
    intact.chain(lost).collect()
}

/// Returns how often a leader has written, and how many of those writes the file lacks.
fn leader_line(writer: ClientId, storage: &StorageState) -> Option<Line> {
    let total = storage.accepted.of(writer);
    let lost = total - storage.writes.of(writer);
    let (text, state) = match (total, lost) {
        (0, _) => return None,
        (_, 0) => (count_writes(total), LineState::Intact),
        (..=MAX_TOTAL, _) => (format!("{lost} of {total} lost"), LineState::Wrong),
        _ => (format!("{lost} lost"), LineState::Wrong),
    };
    Some(Line { writer: Some(writer), text, state })
}

/// Returns up to `room` lines: the latest job, and before it those with several emails, then those with
/// none, and then the previous ones. A job without an email may still get one, so only a repeat is wrong.
fn inbox_lines(jobs: &[JobState], room: usize) -> Vec<Line> {
    let Some((latest, earlier)) = jobs.split_last() else { return Vec::new() };
    let with_emails = |counts: RangeInclusive<usize>| {
        earlier.iter().rev().filter(move |job| counts.contains(&job.senders.len()))
    };
    let by_rank = [2..=usize::MAX, 0..=0, 1..=1].into_iter().flat_map(with_emails);
    let chosen: Vec<&JobState> = by_rank.take(room - 1).collect();

    let is_shown = |job: &&JobState| chosen.iter().any(|other| other.period == job.period);
    let line = |JobState { period, senders }: &JobState| {
        let (writer, text, state) = match senders[..] {
            [] if *period == latest.period => {
                (None, format!("job {period}: due"), LineState::Intact)
            }
            [] => (None, format!("job {period}: none"), LineState::Intact),
            [sender] => (Some(sender), format!("job {period}"), LineState::Intact),
            [_, _] => (None, format!("job {period}: twice"), LineState::Wrong),
            [..] => (None, format!("job {period}: {} times", senders.len()), LineState::Wrong),
        };
        Line { writer, text, state }
    };
    earlier.iter().filter(is_shown).chain([latest]).map(line).collect()
}
