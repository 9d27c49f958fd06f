mod causal;
mod dynamo;
mod hat;
mod pbs;
mod search;

use lightcone_check::History;
use lightcone_check::runs::history_of;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_story::Played;

const D: NodeId = NodeId::server(3);
const E: NodeId = NodeId::server(4);
const C1: NodeId = NodeId::client(0);
const C2: NodeId = NodeId::client(1);

fn history(story: &Played) -> History {
    history_of(story.session(), Key::end_of(story.session().scenario().until)).history
}

fn ask(scenario: &mut Scenario, at: Ns, client: NodeId, op: &str, node: NodeId) {
    scenario.push(at, Action::Op { client, op: op.to_owned(), node: Some(node) });
}

fn cut_off(scenario: &mut Scenario, nodes: &[NodeId], from: Ns, until: Ns) {
    let others = scenario.node_set().iter().filter(|node| !nodes.contains(node)).collect();
    let groups = vec![nodes.to_vec(), others];
    scenario.push(from, Action::Partition { groups, until: Some(until), one_way: false });
}
