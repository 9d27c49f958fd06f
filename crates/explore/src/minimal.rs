//! Shortens a counterexample and sorts it into causal order.
//!
//! Breadth-first search finds shortest paths, but the other strategies do not. Actions are removed as long as replaying
//! the rest still violates the same property (delta debugging: Zeller and Hildebrandt, *Simplifying and Isolating
//! Failure-Inducing Input*, IEEE TSE 2002). Then independent actions, whose order is arbitrary, are moved next to their
//! causes.

use lightcone_sim::exploration::explored::{Broken, Explored};

use crate::choice::{Choice, Intervention, Move};
use crate::search::Counterexample;
use crate::space::{Batch, NEVER_STUCK, Space, StateSpace};

pub fn minimised<P: Explored>(space: &mut Space<P>, found: &Counterexample) -> Counterexample {
    minimise(space.states_mut(), found)
}

pub(crate) fn minimise(space: &mut StateSpace, found: &Counterexample) -> Counterexample {
    let short = shorten(space, found);
    order(space, &short)
}

/// Removes actions from a counterexample until no single one can be removed.
pub fn shortened<P: Explored>(space: &mut Space<P>, found: &Counterexample) -> Counterexample {
    shorten(space.states_mut(), found)
}

/// Reorders a counterexample so that each action follows its cause as closely as possible.
pub fn in_causal_order<P: Explored>(space: &mut Space<P>, found: &Counterexample) -> Counterexample {
    order(space.states_mut(), found)
}

fn shorten(space: &mut StateSpace, found: &Counterexample) -> Counterexample {
    let Some(mut best) = replay_to_counterexample(space, found, &found.path) else { return found.clone() };
    let mut size = best.path.len().div_ceil(2);
    while size > 0 {
        let (before, mut at) = (best.path.len(), 0);
        while at < best.path.len() {
            let mut fewer = best.path.clone();
            fewer.drain(at..(at + size).min(fewer.len()));
            match replay_to_counterexample(space, &best, &fewer) {
                Some(shorter) => best = shorter,
                None => at += size,
            }
        }
        // Repeat the pass of size 1 until nothing changes: one removal can enable another.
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
        // Prefer the action that depends on the latest action in `order`. Break ties by the original order.
        let led_by = |deed: usize| order.iter().rposition(|&on| depends(deed, on));
        let next =
            (0..moves.len()).filter(is_ready).max_by_key(|&deed| (led_by(deed), std::cmp::Reverse(deed)));
        match next {
            Some(next) => order.push(next),
            None => return found.clone(),
        }
    }
    let path: Vec<Choice> = order.into_iter().map(|deed| found.path[deed].clone()).collect();
    // Replay, since the new order may reach the violation earlier.
    replay_to_counterexample(space, found, &path).unwrap_or_else(|| found.clone())
}

/// Replays actions, skipping disabled ones, until the same property is violated. Returns `None` if it never is.
fn replay_to_counterexample(
    space: &mut StateSpace,
    found: &Counterexample,
    deeds: &[Choice],
) -> Option<Counterexample> {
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
        let next = (0..batch.len()).map(|index| batch.get(index));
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
    let is_stuck = (0..batch.len()).all(|index| batch.get(index).0 == now) && !space.may_end(&now);
    (found.property == NEVER_STUCK && is_stuck).then(|| (moves, found.text.clone()))
}

/// The node and the messages that an action affects.
struct Footprint {
    /// The index of the affected node. `None` means no node if `is_of_message` is set, and all nodes otherwise.
    index: Option<usize>,
    /// Whether the action affects only messages.
    is_of_message: bool,
    /// The messages that the action consumes or sends.
    messages: Vec<u32>,
}

impl Footprint {
    fn by(space: &StateSpace, led: Move) -> Footprint {
        let place_of = |node| space.tables.nodes.index(node);
        let lie = match led.deed {
            Intervention::Lie(_, lie) => Some(lie),
            _ => None,
        };
        let (index, message) = match led.deed {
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
        Footprint { index, is_of_message, messages }
    }

    fn meets(&self, other: &Footprint) -> bool {
        let is_of_all = |touched: &Footprint| touched.index.is_none() && !touched.is_of_message;
        is_of_all(self)
            || is_of_all(other)
            || (self.index.is_some() && self.index == other.index)
            || self.messages.iter().any(|message| other.messages.contains(message))
    }
}
