//! Tracks the states that are still needed because a remaining result is possible in no other state.

use std::collections::BTreeMap;

use super::search::{Call, Spare};
use super::sequential::StateAfter;
use super::table::{Fact, Steps};

/// Nothing.
const NONE: u32 = u32::MAX;
/// Needed states that are looked at after a step, of an object that grows.
const LOOKED_AT: usize = 32;

/// At most so many pairs of a needed state and a write are compared before a search.
const PAIRS: usize = 1 << 20;

/// Stands for all states of an object that grows from which no needed state can grow. Only a write makes a difference to them.
pub(super) const UNSEEN: u32 = u32::MAX - 1;

/// How often a state of an object is still needed, and how many calls can still bring it about.
#[derive(Clone, Copy, Default)]
struct StateDemand {
    needed: u32,
    makers: u32,
}

/// What a call does to these counts.
#[derive(Clone, Copy)]
struct CallEffect {
    needs: u32,
    makes: u32,
    /// What it leaves, if that does not depend on what there was.
    resets: Option<u32>,
    /// How often it can still be done.
    left: u32,
}

/// An object's current value, and the values that later calls need.
struct ObjectState {
    /// The spot of what it holds; [`NONE`] if some call leaves more than one can name.
    now: u32,
    /// Then, the states that are needed and their spots.
    wanted: Vec<(u32, u32)>,
    /// Whether it grows, or begins anew, and does nothing else.
    grows: bool,
    /// Calls to come that leave something that does not depend on what there was.
    resets: u32,
    /// Whether only needed states tell what it held.
    is_plain: bool,
    /// Whether [`Needs::sources`] is known for its needed states.
    has_sources: bool,
}

/// What is still needed. Calls are named by their places, spares by theirs after all calls.
pub(super) struct Needs {
    spots: Vec<StateDemand>,
    objects: Vec<ObjectState>,
    touches: Vec<CallEffect>,
    /// By call, its object.
    owners: Vec<u32>,
    /// By spot of an object that grows, the calls that leave something from which its state can grow.
    sources: Vec<Vec<usize>>,
}

impl Needs {
    /// Counts what is needed and who makes it.
    pub fn new(
        steps: &dyn Steps,
        calls: &[Call],
        is_required: impl Fn(usize) -> bool,
        spares: &[Spare],
        begin: &[u32],
    ) -> Needs {
        let mut facts: Vec<(u32, Option<Fact>, u32)> = Vec::new();
        for (at, call) in calls.iter().enumerate() {
            let with_answer = call.with_answer.filter(|_| is_required(at));
            facts.push((
                call.object,
                with_answer.map(|with_answer| steps.fact(with_answer)),
                u32::from(with_answer.is_some()),
            ));
        }
        for spare in spares {
            let fact = Fact { needs: None, ..steps.fact(spare.call) };
            facts.push((spare.object, Some(fact), spare.members.len() as u32));
        }
        let object = || ObjectState {
            now: 0,
            wanted: Vec::new(),
            grows: true,
            resets: 0,
            is_plain: true,
            has_sources: false,
        };
        let mut objects: Vec<ObjectState> = begin.iter().map(|_| object()).collect();
        for &(object, fact, _) in &facts {
            let Some(fact) = fact else { continue };
            let object = &mut objects[object as usize];
            match fact.leaves {
                StateAfter::Any | StateAfter::In(_) | StateAfter::Out(_) => {
                    (object.now, object.grows, object.is_plain) = (NONE, false, false)
                }
                StateAfter::More => object.now = NONE,
                StateAfter::Maybe(_) => object.is_plain = false,
                StateAfter::Same => object.is_plain &= fact.needs.is_some(),
                StateAfter::This(_) => {}
            }
        }
        let owners = facts.iter().map(|&(object, ..)| object).collect();
        let mut needs =
            Needs { spots: Vec::new(), objects, touches: Vec::new(), owners, sources: Vec::new() };
        let mut numbers = BTreeMap::new();
        for &(object, fact, times) in &facts {
            let touch = needs.touch(object, fact, &mut numbers);
            let is_required = needs.touches.len() < calls.len();
            needs.touches.push(touch);
            needs.count(object, needs.touches.len() - 1, u32::from(is_required), times);
        }
        for (object, &state) in (0..).zip(begin) {
            if needs.objects[object as usize].now != NONE {
                needs.objects[object as usize].now = needs.spot(object, state, &mut numbers);
            }
        }
        needs
    }

    fn spot(&mut self, object: u32, state: u32, numbers: &mut BTreeMap<(u32, u32), u32>) -> u32 {
        *numbers.entry((object, state)).or_insert_with(|| {
            let number = self.spots.len() as u32;
            let kept = &mut self.objects[object as usize];
            let is_open = kept.now == NONE;
            if is_open {
                kept.wanted.push((state, number));
            }
            // Where more is left than one can name, somebody may always make a state.
            self.spots.push(StateDemand { needed: 0, makers: u32::from(is_open) });
            number
        })
    }

    fn touch(
        &mut self,
        object: u32,
        fact: Option<Fact>,
        numbers: &mut BTreeMap<(u32, u32), u32>,
    ) -> CallEffect {
        let needs = fact.and_then(|fact| fact.needs);
        let makes = match fact.map(|fact| fact.leaves) {
            Some(StateAfter::This(state) | StateAfter::Maybe(state)) => Some(state),
            _ => None,
        };
        let is_open = self.objects[object as usize].now == NONE;
        let mut spot = |state: Option<u32>| state.map_or(NONE, |state| self.spot(object, state, numbers));
        CallEffect { needs: spot(needs), makes: spot(makes.filter(|_| !is_open)), resets: makes, left: 0 }
    }

    /// Adds to the counts of a call; [`u32::MAX`] takes one away.
    fn count(&mut self, object: u32, call: usize, needed: u32, makers: u32) {
        let touch = &mut self.touches[call];
        touch.left = touch.left.wrapping_add(makers);
        if let Some(spot) = self.spots.get_mut(touch.needs as usize) {
            spot.needed = spot.needed.wrapping_add(needed);
        }
        if let Some(spot) = self.spots.get_mut(touch.makes as usize) {
            spot.makers = spot.makers.wrapping_add(makers);
        }
        if touch.resets.is_some() {
            let resets = &mut self.objects[object as usize].resets;
            *resets = resets.wrapping_add(makers);
        }
    }

    /// Finds out for texts that are both appended to and overwritten which writes each needed text can grow from.
    ///
    /// Without this a search goes through all orders of concurrent appends for as long as any write is still to come.
    pub fn find_sources(&mut self, steps: &dyn Steps) {
        let mut writes = vec![Vec::new(); self.objects.len()];
        for (call, (touch, &object)) in self.touches.iter().zip(&self.owners).enumerate() {
            writes[object as usize].extend(touch.resets.map(|state| (call, state)));
        }
        self.sources = vec![Vec::new(); self.spots.len()];
        for (object, writes) in self.objects.iter_mut().zip(writes) {
            let pairs = object.wanted.len().saturating_mul(writes.len());
            object.has_sources = object.now == NONE && object.grows && (1..=PAIRS).contains(&pairs);
            for &(state, spot) in object.wanted.iter().filter(|_| object.has_sources) {
                let sources = writes.iter().filter(|&&(_, written)| steps.leads(written, state));
                self.sources[spot as usize] = sources.map(|&(call, _)| call).collect();
            }
        }
    }

    /// The state, or [`UNSEEN`] if that stands for it.
    pub fn merged(&self, steps: &dyn Steps, object: u32, state: u32) -> u32 {
        let is_merged = self.objects[object as usize].has_sources && self.is_unseen(steps, object, state);
        if is_merged { UNSEEN } else { state }
    }

    /// Whether some state is needed more often than it can be there. A call that changes the state it needs uses that up: a
    /// mutex cannot be acquired more often than it is free.
    pub fn is_hopeless(&self) -> bool {
        let mut used = vec![0; self.spots.len()];
        for touch in self.touches.iter().filter(|touch| touch.makes != NONE && touch.makes != touch.needs) {
            used.get_mut(touch.needs as usize).into_iter().for_each(|used| *used += 1);
        }
        let mut is_there = vec![false; self.spots.len()];
        for object in self.objects.iter().filter(|object| object.now != NONE) {
            is_there[object.now as usize] = true;
        }
        let missing = |((spot, &is_there), used): ((&StateDemand, &bool), u32)| {
            used.max(spot.needed.min(1)) > spot.makers + u32::from(is_there)
        };
        self.spots.iter().zip(&is_there).zip(used).any(missing)
    }

    /// Notes that a call was done, with what its object held before and holds now. Returns what is to be given to
    /// [`Needs::undo`], and whether something is lost that is still needed.
    pub fn apply(
        &mut self,
        steps: &dyn Steps,
        call: usize,
        object: u32,
        before: u32,
        next: u32,
    ) -> (u32, bool) {
        let touch = self.touches[call];
        self.count(object, call, u32::MAX, u32::MAX);
        let kept = &mut self.objects[object as usize];
        let spot = kept.now;
        if next == before {
            return (spot, false);
        }
        if spot != NONE {
            kept.now = touch.makes;
            let left = self.spots[spot as usize];
            return (spot, left.needed > 0 && left.makers == 0);
        }
        let ObjectState { grows, resets, has_sources, .. } = self.objects[object as usize];
        let has_source =
            |spot: u32| self.sources[spot as usize].iter().any(|&call| self.touches[call].left > 0);
        let is_far = |&(state, spot): &(u32, u32)| {
            !(has_sources && has_source(spot)) && (next == UNSEEN || !steps.leads(next, state))
        };
        let is_lost =
            grows && (resets == 0 || has_sources) && self.needed(object).take(LOOKED_AT).any(is_far);
        (spot, is_lost)
    }

    /// Takes back that a call was done.
    pub fn undo(&mut self, call: usize, object: u32, spot: u32) {
        self.count(object, call, 1, 1);
        self.objects[object as usize].now = spot;
    }

    /// The states of an object that grows that are still needed.
    fn needed(&self, object: u32) -> impl Iterator<Item = &(u32, u32)> {
        let wanted = self.objects[object as usize].wanted.iter();
        wanted.filter(|&&(_, spot)| self.spots[spot as usize].needed > 0)
    }

    /// Whether nobody will see that an object held this.
    pub fn is_unseen(&self, steps: &dyn Steps, object: u32, state: u32) -> bool {
        let kept = &self.objects[object as usize];
        let is_seen = || self.needed(object).any(|&(needed, _)| steps.leads(state, needed));
        state == UNSEEN || kept.now == NONE && kept.is_plain && !is_seen()
    }
}
