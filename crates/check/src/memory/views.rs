//! An exact check of causal memory when values were written more than once.
//!
//! The definition (Bouajjani et al. 2017, section 3.3) requires one causal order and, for each read, a sequence (a
//! *view*) that explains that read and its client's earlier reads. Different views may explain the same read by
//! different writes of the same value. So the search picks a source for each read in each view, and every source in a
//! view happens before the view's own read.
//!
//! Fixing one source per read would reject some valid histories. They are rare, so this check runs only when simpler
//! ones cannot decide.

use std::collections::BTreeSet;

use super::graph::Reason;
use super::meter::{Exhausted, Meter};
use super::registers::{Access, Registers};
use super::rules::{ResolvedHistory, Rule};
use super::sources::{Search, contradiction};

/// Returns whether a history satisfies causal memory, given that `operations` conflict under every fixed reads-from
/// relation.
pub(super) fn explain(
    registers: &Registers,
    operations: &BTreeSet<u32>,
    meter: &mut Meter,
) -> Result<bool, Exhausted> {
    for weaker in [Rule::Causal, Rule::Pram] {
        if contradiction(&registers.only(operations), weaker, meter)?.is_some() {
            return Ok(false);
        }
    }
    // Try the conflicting operations first: if they fail, so does the whole history.
    Ok(Views::new(&registers.only(operations)).hold(meter)? && Views::new(registers).hold(meter)?)
}

/// A read as it appears in the view of `at`, which is the same read or a later one of the same client.
#[derive(Clone, Copy)]
struct ReadInView {
    read: u32,
    at: u32,
}

/// Choices that contradict each other, and operations that show it.
type Conflict = (Vec<u32>, BTreeSet<u32>);

struct Views<'a> {
    registers: &'a Registers,
    choices: Vec<ReadInView>,
}

impl Views<'_> {
    fn new(registers: &Registers) -> Views<'_> {
        let before = |(at, now): (u32, _)| {
            let is_visible = move |&(read, access): &(u32, &Access)| read == at || access.is_before(now);
            registers.reads().filter(is_visible).map(move |(read, _)| ReadInView { read, at })
        };
        Views { registers, choices: registers.reads().flat_map(before).collect() }
    }

    fn hold(&self, meter: &mut Meter) -> Result<bool, Exhausted> {
        meter.hold(self.choices.len() * 64)?;
        let options = self.registers.sources();
        let mut search =
            Search::new(self.choices.iter().map(|choice| options[choice.read as usize].clone()).collect());
        while let Some((choices, operations)) = self.clash(&search.sources(), meter)? {
            if search.learn(&choices, operations, meter)?.is_some() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn clash(&self, sources: &[Option<u32>], meter: &mut Meter) -> Result<Option<Conflict>, Exhausted> {
        let nothing = vec![None; self.registers.accesses.len()];
        let mut graph = ResolvedHistory::new(self.registers, &nothing, meter)?.happened_before(|_| false);
        for (choice, source) in self.choices.iter().zip(sources) {
            if let Some(from) = *source {
                graph.add(from, choice.at, Reason::Read);
            }
        }
        if let Some(cycle) = graph.cycle(meter)? {
            return Ok(Some(self.blame(graph.reasons(&cycle, meter)?, None)));
        }
        let mut pasts = graph.pasts(meter)?;
        let mut first = 0;
        for view in self.choices.chunk_by(|one, other| one.at == other.at) {
            let mut known = nothing.clone();
            for (choice, source) in view.iter().zip(&sources[first..]) {
                known[choice.read as usize] = *source;
            }
            first += view.len();
            let reads: Vec<u32> = view.iter().map(|choice| choice.read).collect();
            let known = ResolvedHistory::new(self.registers, &known, meter)?;
            if let Some(clash) = known.view(&reads, &mut graph, &mut pasts, [None; 2], meter)? {
                return Ok(Some(self.blame(clash.operations, Some(view[0].at))));
            }
        }
        Ok(None)
    }

    /// Collects the choices of a read's source that may have caused a conflict among `operations`. These are all
    /// choices in the view of any of `operations`, and the choices for the reads among `operations` in `view`, the view
    /// that failed.
    fn blame(&self, operations: BTreeSet<u32>, view: Option<u32>) -> Conflict {
        let is_used = |choice: &ReadInView| {
            operations.contains(&choice.at) || Some(choice.at) == view && operations.contains(&choice.read)
        };
        let choices = (0..).zip(&self.choices).filter(|(_, choice)| is_used(choice)).map(|(at, _)| at);
        (choices.collect(), operations)
    }
}
