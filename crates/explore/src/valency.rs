//! Valency analysis and an adversary that prevents any decision: Fischer, Lynch and Paterson, *Impossibility of
//! Distributed Consensus with One Faulty Process* (JACM 32(2), 1985), §3.
//!
//! A state is *bivalent* if two decisions are reachable from it, and *univalent* if only one is. The adversary starts
//! in a bivalent state and works in stages. Each stage follows a path that ends with the oldest pending event and leads
//! to another bivalent state. By Lemma 3, such a path exists if the protocol tolerates one crash. So every event
//! eventually happens and no node crashes, yet no node decides.
//!
//! The decisions are the `is` values of one property's milestones ([`lightcone_sim::exploration::explored::Milestone`]).

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;

use lightcone_sim::exploration::explored::Explored;

use crate::choice::{Choice, Intervention};
use crate::search::Counterexample;
use crate::space::{Batch, Space, StateSpace};

/// The decisions that are reachable from a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Valency {
    /// Sorted in ascending order.
    pub decisions: Vec<u64>,
    /// Whether `decisions` is known to be complete. The search stops early at two decisions, or at its state limit.
    pub is_all: bool,
}

impl Valency {
    pub fn is_bivalent(&self) -> bool {
        self.decisions.len() > 1
    }
}

/// The reason why the adversary cannot continue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AdversaryStuck(pub String);

impl fmt::Display for AdversaryStuck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for AdversaryStuck {}

/// A state on the adversary's path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stop {
    pub state: Vec<u32>,
    /// The enabled actions, oldest first.
    pub waiting: Vec<Intervention>,
}

/// The path that the adversary takes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// The index of the initial state.
    pub start: usize,
    pub path: Vec<Choice>,
    /// The initial state, and the state after each step.
    pub stops: Vec<Stop>,
    /// The path length at the end of each stage. A stage ends with the event that was oldest when it began.
    pub stages: Vec<usize>,
}

impl Schedule {
    /// Converts the schedule to a `Counterexample`, for replay as a scenario. Its property name matches no monitor.
    pub fn found(&self) -> Counterexample {
        let text = "Either decision can still be reached.".to_owned();
        Counterexample { property: "bivalence", text, start: self.start, path: self.path.clone() }
    }
}

/// The FLP adversary: schedules events so that a protocol never decides.
pub struct Adversary<P: Explored> {
    space: Space<P>,
    game: Game,
}

impl<P: Explored> Adversary<P> {
    /// The milestones of `property` are the decisions. Each internal search visits about `limit` states at most.
    pub fn new(space: Space<P>, property: &'static str, limit: usize) -> Adversary<P> {
        Adversary { space, game: Game { property, limit, known: BTreeMap::new() } }
    }

    pub fn space(&self) -> &Space<P> {
        &self.space
    }

    pub fn initial(&mut self) -> Vec<Valency> {
        self.game.initial(self.space.states_mut())
    }

    pub fn valency(&mut self, state: &[u32]) -> Valency {
        self.game.valency(self.space.states_mut(), state)
    }

    /// Runs whole stages until the schedule has at least `steps` steps. Fails if it finds no bivalent continuation.
    pub fn play(&mut self, steps: usize) -> Result<Schedule, AdversaryStuck> {
        self.game.play(self.space.states_mut(), steps)
    }
}

/// The part of `Adversary` that is independent of the protocol's types.
struct Game {
    property: &'static str,
    limit: usize,
    /// Caches valencies by state fingerprint.
    known: BTreeMap<u64, Valency>,
}

impl Game {
    fn initial(&mut self, space: &mut StateSpace) -> Vec<Valency> {
        space.initial().iter().map(|state| self.valency(space, state)).collect()
    }

    fn decided(&self, space: &StateSpace, state: &[u32]) -> Vec<u64> {
        let milestones = space.milestones(state).into_iter();
        milestones
            .filter(|milestone| milestone.property == self.property)
            .map(|milestone| milestone.is)
            .collect()
    }

    fn valency(&mut self, space: &mut StateSpace, state: &[u32]) -> Valency {
        let print = space.print(state);
        if let Some(valency) = self.known.get(&print) {
            return valency.clone();
        }
        let valency = self.look(space, state);
        self.known.insert(print, valency.clone());
        valency
    }

    /// Explores from a state until it finds two decisions, runs out of states, or hits the limit.
    fn look(&mut self, space: &mut StateSpace, state: &[u32]) -> Valency {
        let mut decisions: BTreeSet<u64> = self.decided(space, state).into_iter().collect();
        let mut met = BTreeSet::from([space.print(state)]);
        let (mut next, mut batch) = (VecDeque::from([state.to_vec()]), Batch::default());
        let (mut is_all, mut is_deep) = (true, false);
        // Alternate between breadth first, which is sure to reach a decision, and depth first, which may reach one
        // sooner.
        while decisions.len() < 2 {
            is_deep = !is_deep;
            let Some(state) = (if is_deep { next.pop_back() } else { next.pop_front() }) else { break };
            space.successors(&state, &mut batch);
            for index in 0..batch.len() {
                let successor = batch.get(index).0;
                let print = space.print(successor);
                if !space.is_within(successor) || !met.insert(print) {
                    continue;
                }
                match self.known.get(&print) {
                    Some(valency) => {
                        decisions.extend(&valency.decisions);
                        is_all &= valency.is_all;
                    }
                    None => {
                        decisions.extend(self.decided(space, successor));
                        next.push_back(successor.to_vec());
                    }
                }
            }
            if met.len() > self.limit {
                is_all = false;
                break;
            }
        }
        is_all &= decisions.len() < 2;
        Valency { decisions: decisions.into_iter().collect(), is_all }
    }

    fn play(&mut self, space: &mut StateSpace, steps: usize) -> Result<Schedule, AdversaryStuck> {
        let initial = space.initial();
        let start = (0..initial.len()).find(|&start| self.valency(space, &initial[start]).is_bivalent());
        let start = start.ok_or_else(|| AdversaryStuck("no initial state is bivalent".to_owned()))?;
        let first = Self::stop(space, initial[start].clone(), &[], None);
        let mut schedule = Schedule { start, path: Vec::new(), stops: vec![first], stages: Vec::new() };
        while schedule.path.len() < steps {
            let Some(here) = schedule.stops.last() else { break };
            let event = *here
                .waiting
                .first()
                .ok_or_else(|| AdversaryStuck("nothing can happen any more".to_owned()))?;
            let stage = self.stage(space, here, event)?;
            for (choice, stop) in stage {
                schedule.path.push(choice);
                schedule.stops.push(stop);
            }
            schedule.stages.push(schedule.path.len());
        }
        Ok(schedule)
    }

    /// Builds the `Stop` for `state`, with its enabled actions oldest first. Those in `before`, the previous state's
    /// list, keep their order. Newly enabled actions go last, as does `done`, the action just taken, if it is still
    /// enabled.
    fn stop(
        space: &mut StateSpace,
        state: Vec<u32>,
        before: &[Intervention],
        done: Option<Intervention>,
    ) -> Stop {
        let mut batch = Batch::default();
        space.successors(&state, &mut batch);
        let now: Vec<Intervention> = (0..batch.len()).map(|index| batch.get(index).1.deed).collect();
        let old = before.iter().copied().filter(|deed| Some(*deed) != done && now.contains(deed));
        let mut waiting: Vec<Intervention> = old.collect();
        for deed in now {
            if !waiting.contains(&deed) {
                waiting.push(deed);
            }
        }
        Stop { state, waiting }
    }

    /// Returns the shortest path that ends with `event` and leads to a bivalent state.
    fn stage(
        &mut self,
        space: &mut StateSpace,
        from: &Stop,
        event: Intervention,
    ) -> Result<Vec<(Choice, Stop)>, AdversaryStuck> {
        // The states reached without `event`, each with its parent's index and the choice taken.
        let mut met: Vec<(Stop, Option<(usize, Choice)>)> = vec![(from.clone(), None)];
        let mut prints = BTreeSet::from([space.print(&from.state)]);
        let (mut index, mut batch) = (0, Batch::default());
        while index < met.len() && met.len() < self.limit {
            let here = met[index].0.clone();
            space.successors(&here.state, &mut batch);
            let moves: Vec<_> = (0..batch.len()).map(|choice| batch.get(choice)).collect();
            let moves: Vec<_> = moves.into_iter().map(|(state, led)| (state.to_vec(), led)).collect();
            for (state, led) in &moves {
                if led.deed == event && self.valency(space, state).is_bivalent() {
                    let choice = space.choice(*led);
                    let last = Self::stop(space, state.clone(), &here.waiting, Some(event));
                    let mut way = vec![(choice, last)];
                    let mut back = index;
                    while let Some((before, choice)) = &met[back].1 {
                        way.push((choice.clone(), met[back].0.clone()));
                        back = *before;
                    }
                    way.reverse();
                    return Ok(way);
                }
            }
            for (state, led) in moves {
                if led.deed != event && prints.insert(space.print(&state)) {
                    let choice = space.choice(led);
                    let stop = Self::stop(space, state, &here.waiting, Some(led.deed));
                    met.push((stop, Some((index, choice))));
                }
            }
            index += 1;
        }
        let words = space.words(event);
        Err(AdversaryStuck(format!(
            "after {words}, only one decision is possible, whatever happens before it"
        )))
    }
}
