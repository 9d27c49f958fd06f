//! Random walks: each starts in an initial state and picks a random successor at every step.

use lightcone_sim::exploration::explored::Broken;

use super::back::stuck;
use super::exploration::Exploration;
use super::visited::NONE;
use super::{Counterexample, Progress, WALK};
use crate::choice::Choice;
use crate::intern::scattered;
use crate::space::{StateSpace, TooBig};

#[derive(Debug, Default)]
pub(super) struct Walk {
    begun: u64,
    /// Whether a walk is in progress. Its current state is `Exploration::state`.
    is_under_way: bool,
    start: usize,
    path: Vec<Choice>,
    drawn: u64,
}

impl Walk {
    fn draw(&mut self, seed: u64, count: usize) -> usize {
        self.drawn += 1;
        let word = scattered(scattered(seed).wrapping_add(scattered(self.drawn)));
        ((u128::from(word) * count as u128) >> 64) as usize
    }
}

impl Exploration {
    pub(super) fn walk_on(&mut self, space: &mut StateSpace, walks: u64, seed: u64) -> Result<(), TooBig> {
        if !self.walk.is_under_way {
            if self.walk.begun == walks {
                self.progress = Progress::Limit;
                return Ok(());
            }
            let mut initial = space.initial();
            self.walk.begun += 1;
            self.walk.is_under_way = true;
            self.walk.path.clear();
            self.walk.start = self.walk.draw(seed, initial.len());
            self.state = initial.swap_remove(self.walk.start);
            return Ok(());
        }
        let deepest = if self.limits.depth == u32::MAX { WALK } else { self.limits.depth };
        if self.walk.path.len() as u32 + 1 >= deepest || !space.is_within(&self.state) {
            self.walk.is_under_way = false;
            return Ok(());
        }
        space.successors(&self.state, &mut self.batch);
        space.check_ends()?;
        self.expanded += 1;
        let moves: Vec<usize> =
            (0..self.batch.len()).filter(|&index| self.batch.get(index).0 != self.state).collect();
        if moves.is_empty() {
            self.walk.is_under_way = false;
            if !space.may_end(&self.state) {
                self.end_walk(stuck());
            }
            return Ok(());
        }
        let index = moves[self.walk.draw(seed, moves.len())];
        let (successor, led) = self.batch.get(index);
        self.walk.path.push(space.choice(led));
        let between = space.broken_between(&self.state, successor);
        self.state.clear();
        self.state.extend_from_slice(successor);
        self.generated += 1;
        self.depth = self.depth.max(self.walk.path.len() as u32 + 1);
        if self.visited.len() >= NONE as usize {
            return Err(TooBig("there are too many states".to_owned()));
        }
        match between {
            Some(broken) => self.end_walk(broken),
            None => self.visit_walking(space),
        }
        Ok(())
    }

    fn visit_walking(&mut self, space: &mut StateSpace) {
        if !space.is_within(&self.state) {
            return;
        }
        let mut room = std::mem::take(&mut self.room);
        room.clear();
        room.extend_from_slice(&self.state);
        let alike = space.canonical(&mut room);
        if self.visited.is_new(space.print(&room)) {
            self.stand_for += alike;
            self.sometimes |= space.sometimes(&self.state);
            // No parent link is needed, since the walk keeps its own path.
            self.visited.add(NONE, 0);
        }
        self.room = room;
        match space.broken(&self.state) {
            Some(broken) => self.end_walk(broken),
            None => self.look_at_limits(space),
        }
    }

    fn end_walk(&mut self, broken: Broken) {
        let (start, path) = (self.walk.start, std::mem::take(&mut self.walk.path));
        self.found = Some(Counterexample { property: broken.property, text: broken.text, start, path });
        self.progress = Progress::Broken;
    }
}
