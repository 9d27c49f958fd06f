//! "Who can be elected?": searches the elections that one Raft server can call from a scenario's first state.

use crate::consensus::raft::{Msg, Raft, Timer};
use lightcone_explore::{AnyModel, Budgets, Limits, Narrowed, Network, ROLE, Runs, Shown, Strategy, Watched};
use lightcone_sim::protocol::{TRANSPORT, start_session};
use lightcone_sim::{NodeId, Scenario, validate};

use crate::exploration::from_run::setup;
use crate::exploration::{Query, RunQuestion};

/// Delivers only election messages, so that the logs stay as given. If appends arrived too, any server could catch up
/// and then win.
const ONLY_VOTES: Narrowed<Raft> = Narrowed {
    words: "one server calls elections, and only requests for votes and their answers arrive",
    fires: |_, _, _, timer| *timer == Timer::Election,
    arrives: |_, _, local, msg| {
        let term = local.stable.current_term;
        match msg {
            Msg::RequestVote(_) | Msg::PreVote(_) | Msg::PreVoteReply(_) => true,
            Msg::RequestVoteReply(reply) => reply.term > term || reply.term == term && reply.vote_granted,
            _ => false,
        }
    },
};

/// The question that [`ask_election`] answers. It allows two time-outs, which is all that a candidate needs: it learns
/// the highest term from the replies in its first election, and nobody has voted in the term after that.
pub fn election_question(limits: Limits) -> RunQuestion {
    RunQuestion {
        at: None,
        calls: 0,
        network: Network::Multiset,
        budgets: Budgets { timers: Some(2), ..Budgets::default() },
        watched: Watched::Shown(Shown { field: ROLE.to_owned(), value: "leader".to_owned(), servers: 1 }),
        limits,
        strategy: Strategy::default(),
    }
}

/// Builds the search for a run in which `candidate` leads before any log changes. All servers are up.
pub fn ask_election(scenario: &Scenario, candidate: NodeId, limits: Limits) -> Result<Query, String> {
    if scenario.params.contains_key(TRANSPORT) {
        return Err("runs over connections cannot be explored".to_owned());
    }
    let scenario = Scenario { script: Vec::new(), ..scenario.clone() };
    let raft: Raft = validate::protocol(&scenario).map_err(|error| error.0)?;
    let runs = Runs::of::<Raft>(start_session::<Raft>);
    let mut model = AnyModel::new(raft, scenario.node_set(), Some(ONLY_VOTES), runs);
    model.single_out(candidate);
    setup(&scenario, &election_question(limits), &[], &[]).query(model, None, Some(ONLY_VOTES.words))
}

/// The servers that would not vote for `candidate` because its log is less up to date than theirs. Empty if the
/// scenario's Raft parameters are invalid.
pub fn refusers(scenario: &Scenario, candidate: NodeId) -> Vec<NodeId> {
    validate::protocol::<Raft>(scenario).map(|raft| raft.refusers(candidate)).unwrap_or_default()
}
