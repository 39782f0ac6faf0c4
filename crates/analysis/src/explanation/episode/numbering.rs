//! Groups the parts of a run's episodes into the numbered steps that a reader sees.

use std::ptr;

use locksim_model::causes::ObservedFault;

use super::Episodes;
use crate::explanation::chain::Chain;
use crate::explanation::step::{Step, StepKind};
use crate::sort::CompactSort as _;

/// One step as a reader sees it, with a number and a marker.
#[derive(Clone, PartialEq, Debug)]
pub struct NumberedStep<'a> {
    /// The index in the trace of the event that has the marker.
    pub event: usize,
    /// What the step says.
    pub content: StepContent<'a>,
}

/// What a numbered step says.
#[derive(Clone, PartialEq, Debug)]
pub enum StepContent<'a> {
    /// These parts of one episode, in the order of their events.
    Parts(&'a Chain, Vec<&'a Step>),
    /// The faults of the episodes for which no step is left.
    Rest(Vec<ObservedFault>),
}

impl Episodes {
    /// The largest number of steps of a run.
    pub const MAX_STEPS: usize = 8;

    /// Returns at most [`Episodes::MAX_STEPS`] steps, in the order of their events.
    pub fn numbered_steps(&self) -> Vec<NumberedStep<'_>> {
        let mut steps = detailed_steps(&self.worst);
        let room = Episodes::MAX_STEPS - steps.len();
        let told = if self.others.len() > room { room - 1 } else { self.others.len() };
        let (told, rest) = self.others.split_at(told);

        // A step whose faults all precede another episode is told before it, unless that would make it
        // run ahead of what other clients do.
        for step in &mut steps {
            if let StepContent::Parts(_, parts) = &step.content
                && parts
                    .iter()
                    .all(|part| !matches!(part.kind, StepKind::Rival(..) | StepKind::Ending(..)))
                && let Some(last) = parts.iter().rfind(|part| part.fault().is_some())
                && told.iter().any(|chain| (last.event..step.event).contains(&chain.first_event()))
            {
                step.event = last.event;
            }
        }

        steps.extend(told.iter().map(|chain| NumberedStep {
            event: chain.first_event(),
            content: StepContent::Parts(chain, chain.parts()),
        }));
        steps.compact_sort_by_key(|step| step.event);
        if let Some((last, previous)) = rest.last().zip(steps.last()) {
            let faults = rest.iter().flat_map(Chain::faults).collect();
            let event = last.first_event().max(previous.event);
            steps.push(NumberedStep { event, content: StepContent::Rest(faults) });
        }
        steps
    }
}

/// Returns up to [`Chain::MAX_STEPS`] steps for an episode. A complication for which there is no
/// room joins the fault before it, or else the step after it.
fn detailed_steps(chain: &Chain) -> Vec<NumberedStep<'_>> {
    let parts = chain.parts();
    let is_told_with_exit = |exit: &&Step, part: &&Step| {
        exit.event == part.event && matches!(part.kind, StepKind::Restart(..))
    };
    let mut groups: Vec<Vec<&Step>> = parts.chunk_by(is_told_with_exit).map(Vec::from).collect();
    let is_complication =
        |part: &&Step| chain.complications.iter().any(|other| ptr::eq(other, *part));
    while groups.len() > Chain::MAX_STEPS
        && let Some(index) = groups.iter().position(|group| group.iter().all(is_complication))
    {
        let follows_fault =
            index > 0 && groups[index - 1].iter().all(|part| part.fault().is_some());
        let first = if follows_fault || index + 1 == groups.len() { index - 1 } else { index };
        let second = groups.remove(first + 1);
        groups[first].extend(second);
    }

    let steps = groups.into_iter().map(|parts| {
        let main = parts.iter().copied().find(|part| !is_complication(part)).unwrap_or(parts[0]);
        NumberedStep { event: main.event, content: StepContent::Parts(chain, parts) }
    });
    steps.collect()
}
