//! State invariants for the explorer: agreement (§2.1).

use itertools::Itertools;
use lightcone_building_blocks::digest::digest;
use lightcone_sim::exploration::explored::{Broken, Contents, Explored, Milestone, Names, Object, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, Nodes};

use super::messages::{Op, Ret, Value};
use super::proposer::Phase;
use super::{Paxos, State};

/// *Only a single value is chosen.*
const AGREEMENT: &str = "agreement";
/// The `Milestone::about` key for learned values. Every other milestone records one acceptor's acceptance.
const LEARNED: u64 = 0;

const CHOSEN: &str = "a value is learned";

/// The sequential specification: the first proposed value is chosen, and every call returns it.
fn consensus(contents: &mut Contents, op: &Op) -> Ret {
    let Op::Propose(value) = op;
    let chosen = contents.entry(String::new()).or_insert_with(|| value.to_string());
    Ret::Chosen(Value::new(chosen))
}

impl Explored for Paxos {
    const PROPERTIES: &'static [&'static str] = &[AGREEMENT];
    const LOOKS_AT_ALL: bool = true;
    // Acceptances are recorded as milestones, so a violation cannot disappear later.
    const STAYS_BROKEN: bool = true;
    const SOMETIMES: &'static [&'static str] = &[CHOSEN];
    const OBJECT: Option<Object<Paxos>> = Some(consensus);

    fn milestones(&self, me: NodeId, local: &Local<Paxos>) -> Vec<Milestone> {
        let accepted = local.stable.accepted.as_ref().map(|proposal| Milestone {
            property: AGREEMENT,
            about: digest((me, proposal)),
            is: digest(proposal),
            text: proposal.value.to_string(),
        });
        let learned = match &local.state {
            Some(State::Server(server)) => server.learner.learned.as_ref(),
            _ => None,
        };
        let learned = learned.map(|value| Milestone {
            property: AGREEMENT,
            about: LEARNED,
            is: digest(value),
            text: format!("{me} learned that {value} was chosen"),
        });
        accepted.into_iter().chain(learned).collect_vec()
    }

    fn sometimes(&self, _: NodeId, local: &Local<Paxos>) -> Vec<&'static str> {
        let learned = match &local.state {
            Some(State::Server(server)) => server.learner.learned.is_some(),
            _ => false,
        };
        learned.then_some(CHOSEN).into_iter().collect_vec()
    }

    fn interchangeable(&self, nodes: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        // Proposers are distinguished by their ballots. Other servers with the same roles are interchangeable.
        let others =
            (0..nodes.servers).map(NodeId::server).filter(|&node| !Self::plays(&self.proposers, node));
        let roles = |node: NodeId| (self.is_acceptor(node), Self::plays(&self.learners, node));
        let (mut groups, mut all) = (Vec::new(), Vec::new());
        for node in others {
            match all.iter().position(|&of| of == roles(node)) {
                Some(index) => {
                    let group: &mut Vec<NodeId> = &mut groups[index];
                    group.push(node);
                }
                None => {
                    all.push(roles(node));
                    groups.push(vec![node]);
                }
            }
        }
        if groups.iter().all(|group| group.len() < 2) {
            return Err("each proposer is told apart by its ballots: set `proposers` to fewer than all");
        }
        Ok(groups)
    }

    fn renamed(&self, local: &Local<Paxos>, names: &Names<'_>) -> Local<Paxos> {
        let mut renamed = local.clone();
        if let Some(State::Server(server)) = &mut renamed.state {
            let heard = std::mem::take(&mut server.learner.heard);
            let of = |who: &Set<NodeId>| who.iter().map(|&node| names(node)).collect::<Set<NodeId>>();
            server.learner.heard = heard.iter().map(|(proposal, who)| (proposal.clone(), of(who))).collect();
            if let Some(proposer) = &mut server.proposer {
                proposer.waiting = proposer.waiting.iter().map(|&node| names(node)).collect();
                if let Phase::Prepare { promises, .. } = &mut proposer.phase {
                    *promises = promises.iter().map(|(&node, said)| (names(node), said.clone())).collect();
                }
            }
        }
        renamed
    }

    fn always(&self, world: &World<'_, Paxos>) -> Result<(), Broken> {
        let accepted = || world.milestones.iter().filter(|milestone| milestone.about != LEARNED);
        // A proposal is chosen once a majority has accepted it, even if those acceptors later change state.
        let is_chosen = |proposal: &&&Milestone| {
            accepted().filter(|other| other.is == proposal.is).count() >= self.majority()
        };
        let mut chosen = accepted().filter(is_chosen);
        let Some(first) = chosen.next() else { return Ok(()) };
        match chosen.find(|other| other.text != first.text) {
            Some(other) => {
                let text = format!("Two values were chosen: {} and {}.", first.text, other.text);
                Err(Broken { property: AGREEMENT, text })
            }
            None => Ok(()),
        }
    }
}
