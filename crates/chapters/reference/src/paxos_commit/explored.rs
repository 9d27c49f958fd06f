//! Explorer support for Paxos Commit: its property, symmetries and model.

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};
use lightcone_explore::Network;
use lightcone_sim::exploration::explored::{Explored, Milestone, Names, permuted};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::sorted::sort;
use lightcone_sim::{NodeId, Nodes};

use super::{Instance, Msg, Params, PaxosCommit, Rule, State};
use crate::{CONSISTENCY, decided};

impl Explored for PaxosCommit {
    const PROPERTIES: &'static [&'static str] = &[CONSISTENCY];

    fn milestones(&self, me: NodeId, local: &Local<PaxosCommit>) -> Vec<Milestone> {
        decided(me, local)
    }

    fn sees_at_once(&self, node: NodeId) -> bool {
        node == self.leader()
    }

    fn interchangeable(&self, _: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        Ok(vec![self.rms().collect_vec(), self.acceptors().collect_vec()])
    }

    fn renamed(&self, local: &Local<PaxosCommit>, names: &Names<'_>) -> Local<PaxosCommit> {
        let mut renamed = local.clone();
        match &mut renamed.state {
            Some(State::Acceptor(parts)) => *parts = permuted(parts, 0, names),
            Some(State::Leader { instances, .. }) => {
                for Instance { promises, votes, .. } in instances.iter_mut() {
                    for (_, who, _) in promises.iter_mut() {
                        *who = names(*who);
                    }
                    sort(promises);
                    for (_, _, who) in votes.iter_mut() {
                        *who = names(*who);
                    }
                    sort(votes);
                }
                *instances = permuted(instances, 0, names);
            }
            _ => {}
        }
        for rule in &mut renamed.timers {
            if let Rule::Phase1a { ins, .. } | Rule::Phase2a { ins, .. } = rule {
                *ins = names(NodeId::server(*ins)).number();
            }
        }
        renamed
    }

    fn renamed_msg(&self, msg: &Msg, names: &Names<'_>) -> Msg {
        let mut renamed = *msg;
        match &mut renamed {
            Msg::Phase1a { ins, .. }
            | Msg::Phase1b { ins, .. }
            | Msg::Phase2a { ins, .. }
            | Msg::Phase2b { ins, .. } => *ins = names(NodeId::server(*ins)).number(),
            Msg::Commit | Msg::Abort => {}
        }
        renamed
    }
}

impl Searched for PaxosCommit {
    const MODEL: Model = Model {
        network: Network::Set,
        settings: &[
            ("rms", "resource managers", 2),
            ("acceptors", "acceptors", 3),
            ("ballots", "ballots of each instance", 2),
        ],
        of_runs: Some(ScenarioSearch {
            grows: true,
            few: |few| {
                // One resource manager, a leader and three acceptors.
                few.nodes = 5;
                few.params.insert("rms".to_owned(), 1.into());
            },
            ..ScenarioSearch::usual::<PaxosCommit>()
        }),
        ..Model::new::<PaxosCommit>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let (rms, acceptors): (u16, u16) = (context.number("rms")?, context.number("acceptors")?);
    let params = Params { rms, ballots: context.number("ballots")? };
    context.search::<PaxosCommit>(params, rms.saturating_add(acceptors).saturating_add(1))
}
