//! What was found, made as short as it can be, and put into an order in which one thing leads to the next.
//!
//! Breadth first, what is found is shortest as it is; a walk that went astray is not. Deeds are dropped as long as the same
//! property still breaks when the others are done again, as far as they can be (delta debugging: Zeller and Hildebrandt,
//! *Simplifying and Isolating Failure-Inducing Input*, IEEE TSE 2002). Then deeds that have nothing to do with each other,
//! which stand in the order in which the search happened to try them, are put where their causes are.

use lightcone_sim::explored::{Broken, Explored};

use crate::choice::{Choice, Intervention, Move};
use crate::search::Counterexample;
use crate::space::{Batch, NEVER_STUCK, Space, StateSpace};

/// What was found, as short as it can be and in causal order.
pub fn minimised<P: Explored>(space: &mut Space<P>, found: &Counterexample) -> Counterexample {
    minimise(space.states_mut(), found)
}

pub(crate) fn minimise(space: &mut StateSpace, found: &Counterexample) -> Counterexample {
    let short = shorten(space, found);
    order(space, &short)
}

/// The same with all deeds dropped that it does not need: no single one can be left out of what remains.
pub fn shortened<P: Explored>(space: &mut Space<P>, found: &Counterexample) -> Counterexample {
    shorten(space.states_mut(), found)
}

/// The same with each deed put behind those that it depends on, as near as can be to the one that led to it.
pub fn in_causal_order<P: Explored>(space: &mut Space<P>, found: &Counterexample) -> Counterexample {
    order(space.states_mut(), found)
}

fn shorten(space: &mut StateSpace, found: &Counterexample) -> Counterexample {
    let Some(mut best) = again(space, found, &found.path) else { return found.clone() };
    let mut size = best.path.len().div_ceil(2);
    while size > 0 {
        let (before, mut at) = (best.path.len(), 0);
        while at < best.path.len() {
            let mut fewer = best.path.clone();
            fewer.drain(at..(at + size).min(fewer.len()));
            match again(space, &best, &fewer) {
                Some(shorter) => best = shorter,
                None => at += size,
            }
        }
        // What was needed may be so no longer, once others are gone.
        let is_done = size > 1 || best.path.len() == before;
        size = if is_done { size / 2 } else { size };
    }
    best
}

fn order(space: &mut StateSpace, found: &Counterexample) -> Counterexample {
    let Some((moves, _)) = play(space, found, &found.path) else { return found.clone() };
    let touched: Vec<Footprint> = moves.iter().map(|&led| Footprint::by(space, led)).collect();
    let depends = |later: usize, on: usize| on < later && touched[later].meets(&touched[on]);
    let mut order: Vec<usize> = Vec::new();
    while order.len() < moves.len() {
        let is_ready = |&deed: &usize| {
            !order.contains(&deed) && (0..deed).all(|on| !depends(deed, on) || order.contains(&on))
        };
        // What the latest deed led to comes next, and otherwise what came first.
        let led_by = |deed: usize| order.iter().rposition(|&on| depends(deed, on));
        let next =
            (0..moves.len()).filter(is_ready).max_by_key(|&deed| (led_by(deed), std::cmp::Reverse(deed)));
        match next {
            Some(next) => order.push(next),
            None => return found.clone(),
        }
    }
    let path: Vec<Choice> = order.into_iter().map(|deed| found.path[deed].clone()).collect();
    // It may break sooner, before what it does not need.
    again(space, found, &path).unwrap_or_else(|| found.clone())
}

/// Does deeds again, those that cannot be done left out, until the same property breaks. `None`: it does not.
fn again(space: &mut StateSpace, found: &Counterexample, deeds: &[Choice]) -> Option<Counterexample> {
    let (moves, text) = play(space, found, deeds)?;
    let path = moves.into_iter().map(|led| space.choice(led)).collect();
    Some(Counterexample { path, text, ..found.clone() })
}

fn play(space: &mut StateSpace, found: &Counterexample, deeds: &[Choice]) -> Option<(Vec<Move>, String)> {
    let mut initial = space.initial();
    if found.start >= initial.len() {
        return None;
    }
    let (mut now, mut batch, mut moves) = (initial.swap_remove(found.start), Batch::default(), Vec::new());
    for deed in deeds {
        space.successors(&now, &mut batch);
        let next = (0..batch.len()).map(|place| batch.get(place));
        let mut next = next.filter(|&(state, led)| space.choice(led) == *deed && space.is_within(state));
        let Some((state, led)) = next.next() else { continue };
        moves.push(led);
        let before = std::mem::replace(&mut now, state.to_vec());
        let is_it = |broken: &Broken| broken.property == found.property;
        let between = space.broken_between(&before, &now).filter(is_it);
        if let Some(broken) = between.or_else(|| space.broken(&now).filter(is_it)) {
            return Some((moves, broken.text));
        }
    }
    space.successors(&now, &mut batch);
    let is_stuck = (0..batch.len()).all(|place| batch.get(place).0 == now) && !space.may_end(&now);
    (found.property == NEVER_STUCK && is_stuck).then(|| (moves, found.text.clone()))
}

/// What a deed has to do with.
struct Footprint {
    /// The node that does it, or that it befalls; `None`: all.
    place: Option<usize>,
    /// Whether it befalls no node at all, but a message alone.
    is_of_message: bool,
    /// Messages that it takes from the network or hands to it.
    messages: Vec<u32>,
}

impl Footprint {
    fn by(space: &StateSpace, led: Move) -> Footprint {
        let place_of = |node| space.tables.nodes.index(node);
        let lie = match led.deed {
            Intervention::Lie(_, lie) => Some(lie),
            _ => None,
        };
        let (place, message) = match led.deed {
            Intervention::Deliver(message) => {
                (Some(usize::from(space.tables.ends(message).1)), Some(message))
            }
            Intervention::Drop(message)
            | Intervention::Duplicate(message)
            | Intervention::Lie(message, _) => (None, Some(message)),
            Intervention::Fire(node, _)
            | Intervention::Call(node, _)
            | Intervention::Crash(node)
            | Intervention::Amnesia(node)
            | Intervention::Restart(node)
            | Intervention::Tick(Some(node)) => (place_of(node), None),
            Intervention::Cut(_) | Intervention::Heal | Intervention::Tick(None) => (None, None),
        };
        let mut messages: Vec<u32> = message.into_iter().chain(lie).collect();
        messages.extend(led.outcome.into_iter().flat_map(|outcome| space.tables.sends(outcome)));
        let is_of_message =
            matches!(led.deed, Intervention::Drop(_) | Intervention::Duplicate(_) | Intervention::Lie(..));
        Footprint { place, is_of_message, messages }
    }

    fn meets(&self, other: &Footprint) -> bool {
        let is_of_all = |touched: &Footprint| touched.place.is_none() && !touched.is_of_message;
        is_of_all(self)
            || is_of_all(other)
            || (self.place.is_some() && self.place == other.place)
            || self.messages.iter().any(|message| other.messages.contains(message))
    }
}
