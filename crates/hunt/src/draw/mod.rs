//! Generates random runs: an initial system, and faults to add to an existing run.

mod calls;
mod faults;
mod lasting;
mod messages;
mod scales;
mod storm;
mod system;

use lightcone_sim::protocol::promise::Hazards;
use lightcone_sim::{Ns, Scenario};

pub(crate) use self::calls::{Calls, LARGEST_BURST};
use self::faults::{Aim, Kind};
pub(crate) use self::lasting::lasting_fault;
pub(crate) use self::scales::Draft;
pub(crate) use self::storm::storm;
pub use self::system::setting_value;
pub(crate) use self::system::{clients, clocks, configuration, system};
use crate::coverage::{Moment, Moments, Situation};
use crate::dice::Dice;
use crate::script;
use crate::trial::Trial;

/// The minimum time that a run continues after its last added fault. The next run in the chain aims its faults at
/// events of this one, so it needs some to choose from.
const LOOK_AHEAD: Ns = Ns::ms(500);

#[derive(Clone, Copy, Debug)]
enum MomentKind {
    /// A server begins to lead.
    Lead,
    /// A server changes its role or epoch.
    Change,
    /// A node or a link comes back.
    Return,
    /// A message arrives. Each kind of message is as likely as any other.
    Receipt,
    Any,
}

impl MomentKind {
    /// The list to draw from. An entry that is listed twice is twice as likely.
    const ALL: [MomentKind; 9] = {
        use MomentKind::{Any, Change, Lead, Receipt, Return};
        [Lead, Lead, Change, Change, Return, Receipt, Receipt, Receipt, Any]
    };
}

/// The settings from which one chain of runs draws its faults.
#[derive(Clone, Debug)]
pub(crate) struct Mix {
    /// The hazards that the chain's runs must stay within.
    hazards: Hazards,
    /// The kinds to draw from. A kind that is listed twice is twice as likely.
    kinds: Vec<Kind>,
    /// The preferred kind of moment to aim a fault at. Half of the draws use it.
    favourite: MomentKind,
    /// The maximum number of client calls added with each run's new faults.
    calls: u64,
    /// The typical duration of a fault.
    span: Ns,
    /// Two lists of operation templates: the workload's, and the protocol's `rare_ops`, such as changes of membership.
    ops: [Vec<String>; 2],
    /// Script entries with smaller ids belong to the original scenario, and are never removed.
    first_entry: u32,
    sets_client_clocks: bool,
    /// Whether each fault starts right after the chosen moment, and targets the server at which that moment occurred.
    is_clustered: bool,
}

impl Mix {
    /// Picks a random subset of the allowed fault kinds, and a favourite kind of moment. Omitting kinds keeps one fault
    /// from masking another.
    pub fn draw_kinds(&mut self, dice: &mut Dice) {
        let allowed = Kind::ALL.into_iter().filter(|kind| kind.needs().is_within(self.hazards));
        let allowed: Vec<Kind> =
            allowed.filter(|&kind| kind != Kind::RareCall || !self.ops[1].is_empty()).collect();
        self.kinds.clear();
        for &kind in &allowed {
            if dice.percent(kind.share()) {
                self.kinds.extend(std::iter::repeat_n(kind, dice.one_of([1, 1, 2, 4]) * kind.weight()));
            }
        }
        if self.kinds.len() < 2 {
            self.kinds = allowed;
        }
        self.favourite = dice.one_of(MomentKind::ALL);
    }

    /// Returns a mix of all fault kinds that stay within the hazards of `trial`.
    pub fn like(trial: &Trial) -> Mix {
        let hazards = trial.promises.hazards(&trial.scenario);
        let kinds = Kind::ALL.into_iter().filter(|kind| kind.needs().is_within(hazards)).collect();
        let ops = trial.scenario.workload.ops.iter().map(|op| op.op.clone()).collect();
        Mix {
            hazards,
            kinds,
            favourite: MomentKind::Any,
            calls: 0,
            span: Ns::ms(500),
            ops: [ops, Vec::new()],
            first_entry: 0,
            sets_client_clocks: false,
            is_clustered: false,
        }
    }
}

/// Extends `parent` with an attack on a deposed or re-elected leader, or on a restarted server, soon after `from`.
/// Returns `None` if no such attack is possible, and sometimes at random.
pub(crate) fn mislead(
    parent: &Trial,
    moments: &Moments,
    mix: &Mix,
    (from, situation): (Ns, Option<Situation>),
    dice: &mut Dice,
) -> Option<(Scenario, [Ns; 2])> {
    let soon = |list: &[Moment], only_answers: bool| -> Vec<Moment> {
        list.iter()
            .copied()
            .filter(|&(at, event)| at >= from && (!only_answers || event.node.is_client()))
            .take(3)
            .collect()
    };
    let moment = match situation.filter(|_| dice.percent(85)) {
        Some(Situation::Reelected { .. } | Situation::Overtaken(_) | Situation::TwoLeaders(_)) => {
            *soon(&moments.leads, false).first()?
        }
        Some(Situation::Rivals { is_answer, .. }) => *dice.pick(&soon(&moments.rivals, is_answer))?,
        Some(Situation::Rejoined(_)) => *soon(&moments.rejoins, false).first()?,
        _ => return None,
    };
    let mut scenario = Scenario { until: moment.0 + LOOK_AHEAD, ..parent.scenario.clone() };
    forget_after(&mut scenario, moment.0, mix.first_entry);
    let mut aim = Aim { parent, moments, moment, mix, dice };
    match situation? {
        Situation::Reelected { kind, .. } => aim.mislead_reelected_leader(&mut scenario, kind),
        Situation::Rivals { old_message, .. } => aim.mislead_deposed_leader(&mut scenario, old_message),
        Situation::Rejoined(kind) => aim.mislead_restarted_server(&mut scenario, kind),
        Situation::TwoLeaders(_) => aim.split_brain(&mut scenario),
        _ => aim.mislead_deposed_leader(&mut scenario, None),
    }?;
    parent.promises.hazards(&scenario).is_within(mix.hazards).then_some((scenario, [moment.0 + Ns(1); 2]))
}

/// Extends `parent` with more faults after `from`. Also returns the times of the first and the last of them.
pub(crate) fn more_faults(
    parent: &Trial,
    moments: &Moments,
    mix: &Mix,
    from: Ns,
    dice: &mut Dice,
) -> (Scenario, [Ns; 2]) {
    let mut scenario = parent.scenario.clone();
    let (mut first, mut last) = (from, from);
    for round in 0..dice.one_of([1, 1, 1, 1, 1, 1, 2, 2, 3, 8]) {
        let Some(moment) = moment(moments, last, mix.span, mix.favourite, dice) else { break };
        last = moment.0;
        if round == 0 {
            first = last;
            forget_after(&mut scenario, first, mix.first_entry);
            Aim { parent, moments, moment, mix, dice }.add_calls(&mut scenario);
        }
        for _ in 0..dice.one_of([1, 1, 1, 2, 2, 3]) {
            add_fault(&mut scenario, Aim { parent, moments, moment, mix, dice });
        }
    }
    scenario.until = last + LOOK_AHEAD.max(mix.span);
    (scenario, [first, last])
}

pub(crate) fn one_more_fault(
    scenario: &mut Scenario,
    parent: &Trial,
    moments: &Moments,
    mix: &Mix,
    dice: &mut Dice,
) {
    if let Some(moment) = moment(moments, Ns::ZERO, parent.scenario.until, mix.favourite, dice) {
        add_fault(scenario, Aim { parent, moments, moment, mix, dice });
    }
}

/// Tries up to four times to add a random fault from the mix. An attempt fails if the fault has no target or exceeds
/// the mix's hazards.
fn add_fault(scenario: &mut Scenario, mut aim: Aim<'_>) {
    for _ in 0..4 {
        let Some(&kind) = aim.dice.pick(&aim.mix.kinds) else { return };
        let length = scenario.script.len();
        if aim.add(kind, scenario).is_some()
            && aim.parent.promises.hazards(scenario).is_within(aim.mix.hazards)
        {
            return;
        }
        scenario.script.truncate(length);
    }
}

/// Removes generated faults that begin after `at`: the events that they target may not happen again.
pub(crate) fn forget_after(scenario: &mut Scenario, at: Ns, first_entry: u32) {
    let later = script::faults(scenario).into_iter().filter(|fault| fault[0].at > at).flatten();
    let later: Vec<_> = later.map(|entry| entry.id).collect();
    scenario.script.retain(|entry| entry.id.0 < first_entry || !later.contains(&entry.id));
}

/// Picks an interesting moment, preferably soon after `from`.
fn moment(moments: &Moments, from: Ns, span: Ns, favourite: MomentKind, dice: &mut Dice) -> Option<Moment> {
    let reach = dice.one_of([Ns::ms(60), Ns(span.0 / 2), span, span + span]);
    for _ in 0..6 {
        let list = match if dice.percent(50) { favourite } else { dice.one_of(MomentKind::ALL) } {
            MomentKind::Lead => &moments.leads,
            MomentKind::Change => &moments.changes,
            MomentKind::Return => &moments.returns,

            MomentKind::Receipt => {
                moments.receipts.values().nth(dice.index_of(moments.receipts.len())).unwrap_or(&moments.all)
            }
            MomentKind::Any => &moments.all,
        };
        let later = &list[list.partition_point(|&(at, _)| at < from)..];
        let near = later.partition_point(|&(at, _)| at <= from + reach).max(2).min(later.len());
        if let Some(&moment) = dice.pick(&later[..near]) {
            return Some(moment);
        }
    }
    dice.pick(&moments.all).copied()
}
