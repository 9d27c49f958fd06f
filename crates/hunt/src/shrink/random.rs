//! Draws edits that remove something, and change something else in the hope that the run still fails.

use lightcone_sim::scenario::Network;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::gaps::shift;
use super::size::has_chance;
use crate::coverage::Moments;
use crate::dice::Dice;
use crate::draw::{self, Mix};
use crate::script::{self, Writer};
use crate::trial::Trial;

pub(super) fn fewer_faults(scenario: &mut Scenario, trial: &Trial, moments: &Moments, dice: &mut Dice) {
    if has_chance(&scenario.network) && dice.percent(60) {
        less_chance(&mut scenario.network, dice);
        return reseed(scenario, dice);
    }

    match dice.between(0, 11) {
        0..=2 => {
            remove_faults(scenario, dice.one_of([1, 2, 2, 3]), dice);
            draw::one_more_fault(scenario, trial, moments, &Mix::like(trial), dice);
        }
        3..=4 => {
            remove_faults(scenario, dice.one_of([0, 1, 1, 3, usize::MAX, usize::MAX]), dice);
            reseed(scenario, dice);
        }
        5..=6 => {
            cut_link(scenario, trial, dice);
        }
        _ => {
            remove_faults(scenario, dice.one_of([0, 1, 1, 1]), dice);
            move_entries(scenario, dice);
        }
    }
}

pub(super) fn fewer_calls(scenario: &mut Scenario, dice: &mut Dice) {
    let share = dice.one_of([10, 30, 60]);
    scenario.script.retain(|entry| !script::is_call(entry) || !dice.percent(share));
    match dice.between(0, 2) {
        0 => reseed(scenario, dice),
        1 => move_entries(scenario, dice),
        _ => {}
    }
}

fn reseed(scenario: &mut Scenario, dice: &mut Dice) {
    scenario.seed = dice.between(1, 9_999);
}

fn less_chance(network: &mut Network, dice: &mut Dice) {
    let late = network.reorder.as_mut().map(|reorder| &mut reorder.ppm);
    for ppm in [&mut network.loss_ppm, &mut network.duplicate_ppm].into_iter().chain(late) {
        *ppm /= dice.one_of([1, 1, 2, 4]);
    }
}

/// Removes up to `count` faults: either consecutive ones, or each picked at random.
fn remove_faults(scenario: &mut Scenario, count: usize, dice: &mut Dice) {
    let mut faults: Vec<_> = script::faults(scenario).iter().map(script::ids).collect();
    let first = dice.index_of(faults.len());
    let is_in_a_row = dice.percent(50);
    for _ in 0..count.min(faults.len()) {
        let index = if is_in_a_row { first.min(faults.len() - 1) } else { dice.index_of(faults.len()) };
        let fault = faults.remove(index);
        scenario.script.retain(|entry| !fault.contains(&entry.id));
    }
}

/// Picks a fault that affects a single message, and replaces it, and perhaps other faults, with a temporary cut of that
/// message's link. Unlike that fault, a cut also stops retries of the message.
fn cut_link(scenario: &mut Scenario, trial: &Trial, dice: &mut Dice) -> Option<()> {
    let mut faults = script::faults(&trial.scenario);
    faults.retain(|fault| script::message_of(fault[0]).is_some());
    let fault = dice.pick(&faults)?;
    let message = script::message_of(fault[0])?;
    let to = trial.session.trace().message(message)?.to;

    scenario.script.retain(|entry| !fault.contains(&entry));
    remove_faults(scenario, dice.one_of([0, 1, 1, usize::MAX]), dice);
    let at = fault[0].at;
    let until = Some(Ns(dice.between(at.0, trial.scenario.until.0)));
    Writer::new(scenario).push(at, Action::Cut { from: message.node, to, until });
    if dice.percent(50) {
        move_entries(scenario, dice);
    }
    Some(())
}

/// Moves an entry: alone, with all earlier ones, or with all later ones. Or moves the end of a cut, or sends a call to
/// another server.
fn move_entries(scenario: &mut Scenario, dice: &mut Dice) {
    let most = dice.one_of([10, 60, 60, 300, 1_000]);
    let later = dice.ms(0, most);
    let earlier = dice.ms(0, most);
    let moved = |at: Ns| (at + later).since(earlier);

    let index = dice.index_of(scenario.script.len());
    let Some(entry) = scenario.script.get_mut(index) else { return };
    let from = entry.at;
    match (&mut entry.action, dice.between(0, 3)) {
        (Action::Op { node: Some(node), .. }, 0) => {
            *node = NodeId::server(dice.index_of(scenario.nodes.into()) as u16)
        }
        (Action::Cut { until: Some(end), .. } | Action::Partition { until: Some(end), .. }, 0) => {
            *end = *end + later
        }
        (_, 1) => entry.at = moved(from),
        (_, 2) => shift(scenario, Ns::ZERO, |at| if at <= from { at + later } else { at }),
        _ => shift(scenario, from, moved),
    }
}
