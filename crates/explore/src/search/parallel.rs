//! Several threads that look up what may happen next, each in its part of a level.
//!
//! Nearly all that is looked up has been worked out before, and nearly all states that come of it have been met before: so the
//! threads read and one of them writes. What they find is taken up in the order of the level, and a state in which something is
//! missing is gone on from at its place: so a search comes to the same report by the same steps, however many threads there are.

use std::panic::resume_unwind;
use std::thread;

use lightcone_sim::explored::Broken;

use super::back::stuck;
use super::exploration::Exploration;
use super::level::Level;
use super::visited::Visited;
use super::{Order, Progress};
use crate::intern::Lists;
use crate::space::{Batch, StateSpace, TooBig};

/// So many states each thread looks at before what was found is taken up.
const PART: u64 = 8_192;
/// For fewer a thread is not worth its while.
const LEAST: u64 = 64;

/// What a thread has found in its part of a level.
#[derive(Default)]
struct Expansion {
    states: Vec<State>,
    /// Successors that had not been met when the thread looked, of all states one behind the other.
    news: Lists,
    about: Vec<NewState>,
}

/// One state that was looked at.
struct State {
    /// Whether all that may happen next was known. Otherwise nothing else counts.
    is_known: bool,
    /// How many successors it has.
    successors: usize,
    is_stuck: bool,
    /// Where its successors that had not been met end.
    news: usize,
    /// What a step from it breaks first, and the choice.
    broken: Option<(usize, Broken)>,
}

/// A state that had not been met.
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

    /// Goes on from at most so many states.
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
            let threads = u64::from(self.strategy.threads).min(waiting / LEAST).max(1);
            let count = waiting.min(states).min(threads * PART);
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

    /// Looks at so many states of this level.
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

    /// Takes up what a thread has found, until something is broken or a limit is reached.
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
            for place in news {
                let NewState { choice, print, broken: here } = &looked.about[place];
                if !self.visited.is_new(*print) {
                    continue;
                }
                let successor = looked.news.get(place as u32);
                self.stand_for += 1;
                self.sometimes |= space.sometimes(successor);
                self.visited.add(parent, *choice);
                self.next.push(successor);
                // As where one thread does it all: a step that breaks something counts before what it leads to.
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

/// Looks at the states of a level from one place to another.
fn look_at(space: &StateSpace, visited: &Visited, now: &Level, from: usize, to: usize) -> Expansion {
    let (mut looked, mut batch, mut room) = (Expansion::default(), Batch::default(), Vec::new());
    let mut unpacked = Vec::new();
    for place in from..to {
        now.read(place, &mut unpacked);
        let state = &unpacked[..];
        let is_known = space.look_up(state, &mut batch);
        let (mut moves, mut broken) = (false, None);
        visited.expect((0..batch.len()).filter_map(|choice| batch.print(choice)));
        for choice in (0..batch.len()).filter(|&choice| is_known && !batch.is_idle(choice)) {
            moves = moves || space.moves(&batch, choice, &mut room);
            if !space.stays_within(&batch, choice) {
                continue;
            }
            if broken.is_none() && space.looks_between() {
                room.clear();
                space.write_out(&batch, choice, &mut room);
                broken = space.broken_between(state, &room).map(|broken| (choice, broken));
            }
            let print = space.print_of(&batch, choice);
            if !visited.has(print) {
                room.clear();
                space.write_out(&batch, choice, &mut room);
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
