//! Reconstructs the path from an initial state to a violation.

use lightcone_sim::exploration::explored::Broken;

use super::exploration::Exploration;
use super::{Counterexample, Progress};
use crate::space::{NEVER_STUCK, StateSpace};

impl Exploration {
    /// Records a counterexample. Its path ends in `state` or, if `last` is given, in the successor of `state` with that
    /// index.
    pub(super) fn trace_back(
        &mut self,
        space: &mut StateSpace,
        state: u32,
        last: Option<usize>,
        broken: Broken,
    ) {
        let (start, mut choices) = self.visited.path_to(state);
        choices.extend(last.map(|choice| choice as u16));
        let mut path = Vec::new();
        // `real` follows the actual run. `kept` is its canonical form under symmetry, which the stored choices refer
        // to.
        let mut real = space.initial().swap_remove(start);
        let mut before = real.clone();
        let mut kept = real.clone();
        space.canonical(&mut kept);
        for choice in choices {
            space.successors(&kept, &mut self.batch);
            let mut wanted = self.batch.get(usize::from(choice)).0.to_vec();
            space.canonical(&mut wanted);
            if self.strategy.symmetry {
                space.successors(&real, &mut self.batch);
            }
            let index =
                if self.strategy.symmetry { self.index_of(space, &wanted) } else { usize::from(choice) };
            let (successor, led) = self.batch.get(index);
            path.push(space.choice(led));
            before = std::mem::replace(&mut real, successor.to_vec());
            kept = wanted;
        }
        // Check the actual state again, so that the message names the run's nodes rather than permuted ones.
        let of_run = || space.broken_between(&before, &real).or_else(|| space.broken(&real));
        let Broken { property, text } =
            if broken.property == NEVER_STUCK { broken } else { of_run().unwrap_or(broken) };
        self.found = Some(Counterexample { property, text, start, path });
        self.progress = Progress::Broken;
    }

    fn index_of(&mut self, space: &mut StateSpace, wanted: &[u32]) -> usize {
        let Exploration { batch, room, .. } = self;
        let is_alike = |&index: &usize| {
            room.clear();
            room.extend_from_slice(batch.get(index).0);
            space.canonical(room);
            *room == wanted
        };
        (0..batch.len()).find(is_alike).unwrap_or(0)
    }
}

pub(super) fn stuck() -> Broken {
    let text = "Nothing can happen any more, and the work is not done.".to_owned();
    Broken { property: NEVER_STUCK, text }
}
