//! Draws a fault that never ends, but leaves a quorum.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::protocol::promise::Guarantee;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use crate::dice::Dice;
use crate::quorum;
use crate::script::Writer;
use crate::trial::Trial;

/// Extends `parent` by permanently crashing or isolating servers that a quorum can spare. Clients keep their links.
/// Returns `None` if no server can be spared, or if the protocol promises no service under this fault.
pub(crate) fn lasting_fault(parent: &Trial, dice: &mut Dice) -> Option<Scenario> {
    let Trial { promises, session, .. } = parent;
    let under = promises.list.iter().find(|one| one.guarantee == Guarantee::ServiceDuringFaults)?.under?;
    let end = parent.scenario.until.0 / Ns::ms(1).0;
    let (trace, at) = (session.trace(), dice.ms(end / 2, end));
    let leads = |&node: &NodeId| {
        trace.status(node, Key::end_of(at)).is_some_and(|status| status.weight == Weight::Thick)
    };
    let (mut groups, needed) = quorum::groups(trace, promises);
    let mut missing = Vec::new();
    for group in &mut groups {
        while group.len() > needed && (missing.is_empty() || dice.percent(85)) {
            let leader = group.iter().position(leads).filter(|_| dice.percent(75));
            missing.push(group.remove(leader.unwrap_or_else(|| dice.index_of(group.len()))));
        }
    }
    if missing.is_empty() {
        return None;
    }
    missing.sort();
    let mut scenario = Scenario { until: at, ..parent.scenario.clone() };
    let mut writer = Writer::new(&mut scenario);
    if dice.percent(75) {
        writer.push(
            at,
            Action::Partition { groups: vec![groups.concat(), missing], until: None, one_way: false },
        );
    } else {
        for node in missing {
            writer.push(at, Action::Crash { node });
        }
    }
    promises.hazards(&scenario).is_within(under).then_some(scenario)
}
