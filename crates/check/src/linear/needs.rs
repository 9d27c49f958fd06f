//! Prunes the search by tracking *needed* states: those that a remaining call requires in order to return its result.

use std::collections::BTreeMap;

use super::search::{Call, Spare};
use super::sequential::StateAfter;
use super::table::{Fact, Steps};

const NONE: u32 = u32::MAX;
/// For an object that grows by appends, the maximum number of needed states that are checked after each step.
const LOOKED_AT: usize = 32;

/// The maximum number of (needed state, write) pairs that are compared before a search.
const MAX_COMPARED_PAIRS: usize = 1 << 20;

/// A placeholder for all states that no appends can turn into a needed state. The object stays in it until it is
/// overwritten.
pub(super) const UNSEEN: u32 = u32::MAX - 1;

/// For one state of an object, the numbers of remaining calls that need it and that can produce it.
#[derive(Clone, Copy, Default)]
struct StateDemand {
    needed: u32,
    makers: u32,
}

/// The indices in `Needs::spots` of the states that a call needs and produces, or `NONE`.
#[derive(Clone, Copy)]
struct CallEffect {
    needs: u32,
    makes: u32,
    /// The state that the call writes, if that is independent of the previous state.
    resets: Option<u32>,
    /// The number of times that the call can still be applied.
    left: u32,
}

/// An object's current value, and the values that later calls need.
struct ObjectState {
    /// The index of the current state in `Needs::spots`. `NONE` if some call's resulting state is not known in advance,
    /// as with an append.
    now: u32,
    /// The needed states, each with its index in `Needs::spots`. Used only if `now` is `NONE`.
    wanted: Vec<(u32, u32)>,
    /// Whether the object changes only by growing or by being overwritten.
    grows: bool,
    /// The number of remaining calls that overwrite the state.
    resets: u32,
    /// Whether every call that observes the object needs one specific state.
    is_plain: bool,
    /// Whether `Needs::sources` has been computed for this object.
    has_sources: bool,
}

/// The states that the remaining calls need. Calls are identified by index. Groups of optional calls (`Spare`) are
/// numbered after all calls.
pub(super) struct Needs {
    spots: Vec<StateDemand>,
    objects: Vec<ObjectState>,
    touches: Vec<CallEffect>,
    /// The object of each call.
    owners: Vec<u32>,
    /// For each entry of `spots` that belongs to a growing object, the writes whose value can grow into that state.
    sources: Vec<Vec<usize>>,
}

impl Needs {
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
            // If the states that this object's calls produce are not known in advance, assume that some call can always
            // produce this state.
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

    /// Adds `needed` to the count of the state that a call needs, and `makers` to that of the state it produces. The
    /// addition wraps, so pass `u32::MAX` to subtract one.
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

    /// Finds the writes that each needed string can grow from, for strings that are both appended to and overwritten.
    ///
    /// Without this, the search tries all orders of concurrent appends as long as any write remains.
    pub fn find_sources(&mut self, steps: &dyn Steps) {
        let mut writes = vec![Vec::new(); self.objects.len()];
        for (call, (touch, &object)) in self.touches.iter().zip(&self.owners).enumerate() {
            writes[object as usize].extend(touch.resets.map(|state| (call, state)));
        }
        self.sources = vec![Vec::new(); self.spots.len()];
        for (object, writes) in self.objects.iter_mut().zip(writes) {
            let pairs = object.wanted.len().saturating_mul(writes.len());
            object.has_sources =
                object.now == NONE && object.grows && (1..=MAX_COMPARED_PAIRS).contains(&pairs);
            for &(state, spot) in object.wanted.iter().filter(|_| object.has_sources) {
                let sources = writes.iter().filter(|&&(_, written)| steps.leads(written, state));
                self.sources[spot as usize] = sources.map(|&(call, _)| call).collect();
            }
        }
    }

    /// Returns `UNSEEN` if `state` is known not to lead to any needed state, and `state` otherwise.
    pub fn merged(&self, steps: &dyn Steps, object: u32, state: u32) -> u32 {
        let is_merged = self.objects[object as usize].has_sources && self.is_unseen(steps, object, state);
        if is_merged { UNSEEN } else { state }
    }

    /// Returns whether some state is needed more often than it can occur. A call that changes the state it needs
    /// consumes that state: a mutex cannot be acquired more often than it becomes free.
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

    /// Records that a call took `object` from state `before` to `next`. Returns the `spot` to pass to `undo`, and
    /// whether a needed state has become unreachable.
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

    pub fn undo(&mut self, call: usize, object: u32, spot: u32) {
        self.count(object, call, 1, 1);
        self.objects[object as usize].now = spot;
    }

    fn needed(&self, object: u32) -> impl Iterator<Item = &(u32, u32)> {
        let wanted = self.objects[object as usize].wanted.iter();
        wanted.filter(|&&(_, spot)| self.spots[spot as usize].needed > 0)
    }

    /// Returns whether no remaining call can observe that the object was in `state`.
    pub fn is_unseen(&self, steps: &dyn Steps, object: u32, state: u32) -> bool {
        let kept = &self.objects[object as usize];
        let is_seen = || self.needed(object).any(|&(needed, _)| steps.leads(state, needed));
        state == UNSEEN || kept.now == NONE && kept.is_plain && !is_seen()
    }
}
