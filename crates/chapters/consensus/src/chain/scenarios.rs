//! The default scenario and the examples.

use lightcone_building_blocks::register;
use lightcone_sim::{Action, NodeId, Ns, Protocol, Scenario};

use super::Chain;

pub(super) fn usual(nodes: Option<u16>) -> Scenario {
    let mut scenario = register::usual_scenario(Chain::NAME, Some(nodes.unwrap_or(4)), 2);
    scenario.workload.start = Ns::ms(200); // The master has confirmed the chain by then.
    scenario
}

pub(super) fn examples() -> Vec<(&'static str, Scenario)> {
    let crash = |index: u16| {
        let mut scenario = usual(None);
        scenario.push(Ns::s(1), Action::Crash { node: NodeId::server(index) });
        scenario.push(Ns::ms(2_800), Action::Recover { node: NodeId::server(index) });
        scenario
    };
    let mut craq = usual(None);
    craq.params.insert("reads".to_owned(), "any".into());
    vec![
        ("The head crashes", crash(0)),
        ("A middle server crashes", crash(1)),
        ("The tail crashes", crash(2)),
        ("CRAQ: every server answers reads", craq),
    ]
}
