//! Parallel breadth-first search: each thread computes the successors for a part of a level.
//!
//! Nearly all steps are already cached and nearly all successors already visited, so the workers only read. The calling
//! thread merges their results in level order, and itself expands any state that had a cache miss. The search is
//! therefore the same for any number of threads.

use std::panic::resume_unwind;
use std::thread;

use lightcone_sim::exploration::explored::Broken;

use super::back::stuck;
use super::exploration::Exploration;
use super::level::Level;
use super::visited::Visited;
use super::{Order, Progress};
use crate::intern::Lists;
use crate::space::{Batch, StateSpace, TooBig};

/// The maximum number of states per thread between two merges.
const MAX_STATES_PER_THREAD: u64 = 8_192;
/// The minimum number of states that justifies a thread.
const MIN_STATES_PER_THREAD: u64 = 64;

/// One worker's results for its part of a level.
#[derive(Default)]
struct Expansion {
    states: Vec<State>,
    /// The successors that were unvisited when the worker checked, concatenated for all its states.
    news: Lists,
    about: Vec<NewState>,
}

struct State {
    /// Whether all steps from this state were cached. If not, the other fields are meaningless.
    is_known: bool,
    successors: usize,
    is_stuck: bool,
    /// The end index of this state's entries in the worker's `news` list.
    news: usize,
    /// The first violation by a transition from this state, with the index of its choice.
    broken: Option<(usize, Broken)>,
}

struct NewState {
    choice: u16,
    print: u64,
    broken: Option<Broken>,
}

impl Exploration {
    pub(super) fn is_parallel(&self) -> bool {
        let strategy = self.strategy;
        strategy.threads > 1 && strategy.order == Order::Breadth && !strategy.symmetry && !strategy.por
    }

    pub(super) fn run_parallel(
        &mut self,
        space: &mut StateSpace,
        mut states: u64,
    ) -> Result<Progress, TooBig> {
        while states > 0 && self.progress == Progress::More {
            let waiting = (self.now.len() - self.done) as u64;
            if waiting == 0 {
                self.go_deeper();
                continue;
            }
            let threads = u64::from(self.strategy.threads).min(waiting / MIN_STATES_PER_THREAD).max(1);
            let count = waiting.min(states).min(threads * MAX_STATES_PER_THREAD);
            states -= count;
            if threads == 1 {
                for _ in 0..count {
                    if self.progress == Progress::More {
                        self.expand_breadth(space)?;
                    }
                }
                continue;
            }
            for looked in self.look(space, count as usize, threads as usize) {
                self.take_up(space, &looked)?;
            }
        }
        Ok(self.progress)
    }

    fn look(&self, space: &StateSpace, count: usize, threads: usize) -> Vec<Expansion> {
        let Exploration { visited, now, .. } = self;
        let (from, to) = (self.done, self.done + count);
        let part = count.div_ceil(threads);
        thread::scope(|scope| {
            let start =
                |from: usize| scope.spawn(move || look_at(space, visited, now, from, (from + part).min(to)));
            let all: Vec<_> = (from..to).step_by(part).map(start).collect();
            all.into_iter().map(|one| one.join().unwrap_or_else(|panic| resume_unwind(panic))).collect()
        })
    }

    /// Merges a worker's results. Stops at a violation or a limit.
    fn take_up(&mut self, space: &mut StateSpace, looked: &Expansion) -> Result<(), TooBig> {
        let mut first = 0;
        for state in &looked.states {
            if self.progress != Progress::More {
                return Ok(());
            }
            let news = first..state.news;
            first = state.news;
            if !state.is_known {
                self.expand_breadth(space)?;
                continue;
            }
            self.has_room(state.successors)?;
            let parent = self.pass_state();
            self.expanded += 1;
            self.generated += state.successors as u64;
            let mut broken = state.broken.clone();
            for index in news {
                let NewState { choice, print, broken: here } = &looked.about[index];
                if !self.visited.is_new(*print) {
                    continue;
                }
                let successor = looked.news.get(index as u32);
                self.stand_for += 1;
                self.sometimes |= space.sometimes(successor);
                self.visited.add(parent, *choice);
                self.next.push(successor);
                // Match the single-threaded order: a transition's violation comes before that of its target state.
                if let Some(here) = here
                    && broken.as_ref().is_none_or(|(first, _)| usize::from(*choice) < *first)
                {
                    broken = Some((usize::from(*choice), here.clone()));
                }
            }
            if state.is_stuck {
                self.trace_back(space, parent, None, stuck());
            } else if let Some((choice, broken)) = broken {
                self.trace_back(space, parent, Some(choice), broken);
            } else {
                self.look_at_limits(space);
            }
        }
        Ok(())
    }
}

/// Computes the successors of the states `from..to` of a level, using only cached steps.
fn look_at(space: &StateSpace, visited: &Visited, now: &Level, from: usize, to: usize) -> Expansion {
    let (mut looked, mut batch, mut room) = (Expansion::default(), Batch::default(), Vec::new());
    let mut unpacked = Vec::new();
    for index in from..to {
        now.read(index, &mut unpacked);
        let state = &unpacked[..];
        let is_known = space.look_up(state, &mut batch);
        let (mut moves, mut broken) = (false, None);
        visited.expect(batch.prints());
        for choice in batch.active().iter().filter(|_| is_known).map(|&choice| choice as usize) {
            moves = moves || space.moves(&batch, choice, &mut room);
            if !space.stays_within(&batch, choice) {
                continue;
            }
            if broken.is_none() && space.looks_between() {
                room.clear();
                space.append_successor(&batch, choice, &mut room);
                broken = space.broken_between(state, &room).map(|broken| (choice, broken));
            }
            let print = space.print_of(&batch, choice);
            if !visited.has(print) {
                room.clear();
                space.append_successor(&batch, choice, &mut room);
                looked.news.push(room.iter().copied());
                let broken = space.broken(&room);
                looked.about.push(NewState { choice: choice as u16, print, broken });
            }
        }
        looked.states.push(State {
            is_known,
            successors: batch.len(),
            is_stuck: is_known && !moves && !space.may_end(state),
            news: looked.about.len(),
            broken,
        });
    }
    looked
}
