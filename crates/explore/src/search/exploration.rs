//! The search loop, independent of the protocol's types.

use lightcone_sim::exploration::explored::Broken;

use super::back::stuck;
use super::level::Level;
use super::visited::{NONE, Visited};
use super::walk::Walk;
use super::{Counterexample, Limits, Order, Progress, Report, Strategy};
use crate::space::{Batch, StateSpace, TooBig};

/// The number of expansions between two checks of the memory limit.
const EXPANSIONS_PER_MEMORY_CHECK: u64 = 256;

/// The visited set, frontier and counters of a search. The state space is passed to each method.
pub(super) struct Exploration {
    pub(super) limits: Limits,
    pub(super) strategy: Strategy,
    pub(super) visited: Visited,
    /// The states to expand: the current level (breadth first) or the stack (depth first).
    pub(super) now: Level,
    pub(super) next: Level,
    /// The mean state length of each level, in words. Breadth first only.
    pub(super) lengths: Vec<f64>,
    /// The (number, depth) of each state on the stack. Depth first only.
    pub(super) waiting: Vec<(u32, u32)>,
    /// The number of the current level's first state. `done` counts the level's expanded states.
    pub(super) first: u32,
    pub(super) done: usize,
    pub(super) depth: u32,
    /// Whether the depth limit left a state unexpanded.
    pub(super) cut_off: bool,
    pub(super) expanded: u64,
    pub(super) generated: u64,
    pub(super) stand_for: u64,
    /// A bit mask of the [`lightcone_sim::exploration::explored::Explored::SOMETIMES`] properties satisfied so far.
    pub(super) sometimes: u32,
    pub(super) walk: Walk,
    pub(super) batch: Batch,
    /// Scratch buffers: `state` for the state being expanded, and `room` for a successor.
    pub(super) state: Vec<u32>,
    pub(super) room: Vec<u32>,
    pub(super) progress: Progress,
    pub(super) found: Option<Counterexample>,
}

impl Exploration {
    pub fn new(space: &mut StateSpace, limits: Limits, strategy: Strategy) -> Exploration {
        let (mut visited, mut now, mut waiting, mut stand_for, mut sometimes) =
            (Visited::default(), Level::default(), Vec::new(), 0, 0);
        let initial = space.initial();
        let generated = initial.len() as u64;
        let mut found = None;
        for (start, mut state) in initial.into_iter().enumerate() {
            if !space.is_within(&state) {
                continue;
            }
            if let Some(broken) = space.broken(&state).filter(|_| found.is_none()) {
                found = Some(Counterexample {
                    property: broken.property,
                    text: broken.text,
                    start,
                    path: Vec::new(),
                });
            }
            let alike = space.canonical(&mut state);
            if !visited.is_new(space.print(&state)) {
                continue;
            }
            stand_for += alike;
            sometimes |= space.sometimes(&state);
            waiting.push((visited.add(NONE, u16::try_from(start).unwrap_or(u16::MAX)), 1));
            now.push(&state);
        }
        let progress = match found {
            Some(_) => Progress::Broken,
            None if limits.depth <= 1 => Progress::Limit,
            None => Progress::More,
        };
        Exploration {
            limits,
            strategy,
            visited,
            now,
            next: Level::default(),
            lengths: Vec::new(),
            waiting,
            first: 0,
            done: 0,
            depth: 1,
            cut_off: false,
            expanded: 0,
            generated,
            stand_for,
            sometimes,
            walk: Walk::default(),
            batch: Batch::default(),
            state: Vec::new(),
            room: Vec::new(),
            progress,
            found,
        }
    }

    pub fn run(&mut self, space: &mut StateSpace, states: u64) -> Result<Progress, TooBig> {
        space.check_ends()?;
        #[cfg(not(target_family = "wasm"))]
        if self.is_parallel() {
            return self.run_parallel(space, states);
        }
        for _ in 0..states {
            if self.progress != Progress::More {
                break;
            }
            match self.strategy.order {
                Order::Breadth if self.done == self.now.len() => self.go_deeper(),
                Order::Breadth => self.expand_breadth(space)?,
                Order::Depth => self.expand_depth(space)?,
                Order::Random { walks, seed } => self.walk_on(space, walks, seed)?,
            }
        }
        Ok(self.progress)
    }

    pub(super) fn go_deeper(&mut self) {
        if self.next.len() == 0 {
            self.progress = Progress::All;
            return;
        }
        self.depth += 1;
        if self.depth >= self.limits.depth {
            self.progress = Progress::Limit;
        }
        self.first += self.now.len() as u32;
        self.done = 0;
        self.now = std::mem::take(&mut self.next);
        self.lengths.push(self.now.mean_length());
    }

    pub(super) fn expand_breadth(&mut self, space: &mut StateSpace) -> Result<(), TooBig> {
        self.now.read(self.done, &mut self.state);
        space.look_ahead(&self.state, &mut self.batch);
        let parent = self.pass_state();
        self.expand(space, parent, self.depth)
    }

    /// Advances past the level's next state, and returns that state's number.
    pub(super) fn pass_state(&mut self) -> u32 {
        self.done += 1;
        self.now.release(self.done);
        self.first + self.done as u32 - 1
    }

    fn expand_depth(&mut self, space: &mut StateSpace) -> Result<(), TooBig> {
        let Some((parent, depth)) = self.waiting.pop() else {
            self.progress = if self.cut_off { Progress::Limit } else { Progress::All };
            return Ok(());
        };
        self.now.pop(&mut self.state);
        self.depth = self.depth.max(depth);
        if depth >= self.limits.depth {
            self.cut_off = true;
            return Ok(());
        }
        space.look_ahead(&self.state, &mut self.batch);
        self.expand(space, parent, depth)
    }

    /// Visits the successors of `parent`, which must already be in `self.batch`.
    fn expand(&mut self, space: &mut StateSpace, parent: u32, depth: u32) -> Result<(), TooBig> {
        space.check_ends()?;
        self.expanded += 1;
        self.has_room(self.batch.len())?;
        let enough = if self.strategy.por { self.enough(space) } else { None };
        let (mut moves, mut broken) = (enough.is_some(), None);
        match enough {
            Some(choices) => {
                self.generated += choices.len() as u64;
                for choice in choices {
                    self.visit(space, choice, parent, depth, &mut broken);
                }
            }
            None => {
                self.visited.expect(self.batch.prints());
                self.generated += self.batch.len() as u64;
                for index in 0..self.batch.active().len() {
                    let choice = self.batch.active()[index] as usize;
                    moves = moves || space.moves(&self.batch, choice, &mut self.room);
                    self.visit(space, choice, parent, depth, &mut broken);
                }
            }
        }
        if !moves && !space.may_end(&self.batch.before) {
            self.trace_back(space, parent, None, stuck());
        } else if let Some((choice, broken)) = broken {
            self.trace_back(space, parent, Some(choice), broken);
        } else {
            self.look_at_limits(space);
        }
        Ok(())
    }

    /// Fails if this many successors would overflow the choice index or the state numbers.
    pub(super) fn has_room(&self, successors: usize) -> Result<(), TooBig> {
        if successors > usize::from(u16::MAX) || self.visited.len() + successors >= NONE as usize {
            return Err(TooBig("there are too many states, or too many choices in one".to_owned()));
        }
        Ok(())
    }

    pub(super) fn look_at_limits(&mut self, space: &StateSpace) {
        if self.visited.len() as u64 >= self.limits.states
            || (self.expanded.is_multiple_of(EXPANSIONS_PER_MEMORY_CHECK)
                && self.bytes(space) > self.limits.bytes)
        {
            self.progress = Progress::Limit;
        }
    }

    /// Returns the successors that partial-order reduction keeps, or `None` if all are needed.
    fn enough(&mut self, space: &mut StateSpace) -> Option<Vec<usize>> {
        let Exploration { batch, visited, room, .. } = self;
        space.write_all(batch);
        space.enough(&batch.before, batch, &mut |space, successor| {
            room.clear();
            room.extend_from_slice(successor);
            space.canonical(room);
            !visited.has(space.print(room))
        })
    }

    /// Visits one successor. Stores the first violation in `broken`, with the choice that leads to it.
    #[inline(always)]
    fn visit(
        &mut self,
        space: &mut StateSpace,
        choice: usize,
        parent: u32,
        depth: u32,
        broken: &mut Option<(usize, Broken)>,
    ) {
        let Exploration { visited, batch, room, .. } = self;
        if !space.stays_within(batch, choice) {
            return;
        }
        room.clear();
        if broken.is_none() && space.looks_between() {
            space.append_successor(batch, choice, room);
            *broken = space.broken_between(&batch.before, room).map(|broken| (choice, broken));
        }
        let mut alike = 1;
        let print = if self.strategy.symmetry {
            room.clear();
            space.append_successor(batch, choice, room);
            alike = space.canonical(room);
            space.print(room)
        } else {
            space.print_of(batch, choice)
        };
        if !visited.is_new(print) {
            return;
        }
        let number = visited.add(parent, choice as u16);
        let is_deep = self.strategy.order == Order::Depth;
        self.waiting.extend(is_deep.then_some((number, depth + 1)));
        if !self.strategy.symmetry {
            room.clear();
            space.append_successor(batch, choice, room);
        }
        let (level, successor) = (if is_deep { &mut self.now } else { &mut self.next }, &room[..]);
        level.push(successor);
        self.stand_for += alike;
        self.sometimes |= space.sometimes(successor);
        if broken.is_none() {
            *broken = space.broken(successor).map(|broken| (choice, broken));
        }
    }

    fn bytes(&self, space: &StateSpace) -> u64 {
        self.visited.bytes() + self.now.bytes() + self.next.bytes() + space.bytes()
    }

    pub fn report(&self, space: &StateSpace) -> Report {
        let frontier = match self.strategy.order {
            Order::Breadth => self.now.len() - self.done + self.next.len(),
            Order::Depth => self.now.len(),
            Order::Random { .. } => 0,
        };
        Report {
            distinct: self.visited.len() as u64,
            stand_for: self.stand_for,
            generated: self.generated,
            depth: self.depth,
            frontier: frontier as u64,
            bytes: self.bytes(space),
            finished: self.progress == Progress::All,
            found: self.found.clone(),
            sometimes: self.sometimes(space),
        }
    }

    fn sometimes(&self, space: &StateSpace) -> Vec<(&'static str, bool)> {
        let named = space.rules.traits.sometimes.iter().zip(0..32);
        let named = named.filter(|(name, _)| space.tables.watched.has(name));
        let all = named.map(|(name, bit)| (*name, self.sometimes >> bit & 1 == 1));
        // Partial-order reduction preserves violations but skips states, so it cannot show that a property never holds.
        all.filter(|(_, is_so)| *is_so || !self.strategy.por).collect()
    }
}
