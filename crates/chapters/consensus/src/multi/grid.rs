//! The quorum that elected the latest leader, and the quorum that chose its latest command.

use itertools::Itertools;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::illustration::{Form, Grid, Illustration, Replay};

use super::{Msg, Multi};

pub(super) fn illustrate(multi: &Multi, run: &Replay<'_, Multi>) -> Illustration {
    let highest = multi.members().filter_map(|node| run.disk(node)?.promised).max();
    let leader = highest.map(|ballot| ballot.proposer);
    let (mut promised, mut accepted, mut latest) = (Vec::from_iter(leader), Vec::new(), None);
    for (from, msg) in leader.into_iter().flat_map(|node| run.events(node)).filter_map(|it| run.received(it))
    {
        match *msg {
            Msg::Promise { ballot, .. } if Some(ballot) == highest => promised.push(from),
            Msg::Accepted { ballot, slot } if Some(ballot) == highest && Some(slot) >= latest => {
                if latest.replace(slot) != Some(slot) {
                    accepted = Vec::from_iter(leader);
                }
                accepted.push(from);
            }
            _ => {}
        }
    }
    let electing = first_quorum(promised, |nodes| multi.can_elect(|node| nodes.contains(&node)));
    let choosing = first_quorum(accepted, |nodes| multi.have_chosen(&nodes.iter().copied().collect()));
    let list = |nodes: &[NodeId]| nodes.iter().sorted().join(", ");
    let sentence = match (leader, &electing, &choosing) {
        (Some(leader), Some(electing), Some(choosing)) => {
            format!(
                "{leader} was elected by {}. Its command was chosen by {}.",
                list(electing),
                list(choosing)
            )
        }
        (Some(leader), Some(electing), None) => format!("{leader} was elected by {}.", list(electing)),
        (Some(leader), None, _) => format!("{leader} wants to lead, and has no quorum of promises."),
        (None, ..) => "No server has tried to lead yet.".to_owned(),
    };
    let sets = [("phase 1", electing), ("phase 2", choosing)];
    let grid = Grid {
        columns: if multi.params.grid > 0 { multi.params.grid.into() } else { multi.servers.min(7) },
        nodes: multi.members().collect(),
        sets: sets.into_iter().filter_map(|(name, nodes)| Some((name.to_owned(), nodes?))).collect(),
    };
    Illustration { form: Form::Grid(grid), sentence }
}

/// The quorum that was complete first, among servers in the order of their answers.
fn first_quorum(mut nodes: Vec<NodeId>, suffices: impl Fn(&[NodeId]) -> bool) -> Option<Vec<NodeId>> {
    for index in (0..nodes.len()).rev() {
        let node = nodes.remove(index);
        if !suffices(&nodes) {
            nodes.insert(index, node);
        }
    }
    suffices(&nodes).then_some(nodes)
}
