//! Scenarios that are written as cues. `docs/reference/exercises.md` lists them.

use std::str::FromStr;

use lightcone_sim::scenario::Latency;
use lightcone_sim::validate::BadScenario;
use lightcone_sim::{Action, NodeId, Ns};

use super::director::Director;
use super::schedule::{Schedule, TICK};
use crate::block::Tally;
use crate::coverage;
use crate::dice::Dice;
use crate::hunt::Hunt;
use crate::trial::Finding;

/// The maximum number of times that a cue lets a server time out in order to win an election or to answer a call.
const MAX_TIMEOUTS_PER_CUE: u64 = 6;

/// A line of a scenario without time, such as `elect A`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cue {
    verb: Verb,
    nodes: Vec<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Verb {
    Connect,
    Elect,
    Call(String),
    Survey(String),
    Serve,
    Timeout,
    Hop,
    Settle,
    Restart,
    Late,
    Latest,
    Repeat,
}

impl FromStr for Cue {
    type Err = String;

    fn from_str(text: &str) -> Result<Cue, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let (verb, names) = match words[..] {
            ["connect", _, ..] => (Verb::Connect, &words[1..]),
            ["elect", _] => (Verb::Elect, &words[1..]),
            ["call", _, _, _, ..] => (Verb::Call(words[3..].join(" ")), &words[1..3]),
            ["survey", _, _, ..] => (Verb::Survey(words[2..].join(" ")), &words[1..2]),
            ["serve", _] => (Verb::Serve, &words[1..]),
            ["timeout", _] => (Verb::Timeout, &words[1..]),
            ["hop"] => (Verb::Hop, &words[1..]),
            ["settle"] => (Verb::Settle, &words[1..]),
            ["restart", _, ..] => (Verb::Restart, &words[1..]),
            ["late", _, _] => (Verb::Late, &words[1..]),
            ["latest", _, _] => (Verb::Latest, &words[1..]),
            ["repeat", _, _] => (Verb::Repeat, &words[1..]),
            _ => {
                return Err(format!(
                    "`{text}` is no cue. There are: connect A B, elect A, call c1 A get x, serve A, timeout A, hop, \
                     settle, restart A, late A B, latest A B, repeat A B, survey c1 get x"
                ));
            }
        };
        let nodes = names.iter().map(|name| name.parse().map_err(|bad| format!("in `{text}`, {bad}")));
        let nodes: Vec<NodeId> = nodes.collect::<Result<_, _>>()?;

        if matches!(verb, Verb::Call(_) | Verb::Survey(_)) && !nodes[0].is_client() {
            return Err(format!("in `{text}`, the first name must be a client, such as c1"));
        }
        Ok(Cue { verb, nodes })
    }
}

impl Cue {
    fn perform(&self, director: &mut Director) {
        let nodes = &self.nodes;
        match &self.verb {
            Verb::Connect => director.connect(nodes.clone()),
            Verb::Elect => _ = director.elect(nodes[0], MAX_TIMEOUTS_PER_CUE),
            Verb::Call(op) => director.call(nodes[0], op.clone(), nodes[1]),
            Verb::Survey(op) => survey(director, nodes[0], op),
            Verb::Serve => director.serve(nodes[0], MAX_TIMEOUTS_PER_CUE),
            Verb::Timeout => director.time_out(nodes[0], false),
            Verb::Hop => director.hop(),
            Verb::Settle => director.settle(),
            Verb::Restart => nodes.iter().for_each(|&node| director.restart(node)),
            Verb::Latest => director.deliver_latest(nodes[0], nodes[1]),
            Verb::Late | Verb::Repeat => {
                let is_copy = self.verb == Verb::Repeat;
                let names = director
                    .old_messages(|it| [it.name.from, it.name.to] == nodes[..] && it.has_arrived == is_copy);
                names.into_iter().for_each(|name| director.deliver(name));
            }
        }
    }
}

/// Elects each server in turn, and has it answer `op`. The first server is asked again at the end, so that its answer
/// comes both before and after each of the others.
fn survey(director: &mut Director, client: NodeId, op: &str) {
    let servers: Vec<NodeId> = coverage::servers(director.schedule.trace()).collect();
    director.connect(servers.clone());
    for &server in servers.iter().chain(servers.first()) {
        if let Some(leader) = director.elect(server, MAX_TIMEOUTS_PER_CUE) {
            director.call(client, op.to_owned(), leader);
            director.serve(leader, MAX_TIMEOUTS_PER_CUE);
            director.settle();
        }
    }
}

impl Hunt {
    /// Performs these cues in the hunted scenario, and judges the run on the promises that do not depend on time. A cue
    /// that the protocol does not allow, such as the election of an outdated server, is tried and then passed over.
    pub fn try_cues(&self, cues: &[Cue]) -> Result<Option<Finding>, BadScenario> {
        if !super::applies(self) {
            return Err(BadScenario("cues need a promise that tolerates delays and wrong clocks".to_owned()));
        }

        let mut scenario = self.scenario.clone();
        scenario.network.latency = Latency::Constant(TICK);
        let mut group = None;
        for Cue { verb, nodes } in cues {
            match (verb, nodes.last()) {
                (Verb::Connect, _) => group = Some(nodes),
                (Verb::Survey(_), _) => group = None,
                (Verb::Call(_) | Verb::Elect | Verb::Serve, Some(server))
                    if group.is_some_and(|group| !group.contains(server)) =>
                {
                    return Err(BadScenario(format!(
                        "a cue needs {server}, which the last `connect` has left out"
                    )));
                }
                _ => {}
            }

            for node in nodes {
                if node.is_client() {
                    scenario.workload.clients = scenario.workload.clients.max(node.number() + 1);
                } else if node.number() >= scenario.nodes {
                    return Err(BadScenario(format!(
                        "a cue names {node}, but `scenario.nodes` is {}",
                        scenario.nodes
                    )));
                }
            }
            // Add the call to the script only so that starting the scenario validates it.
            if let Verb::Call(op) | Verb::Survey(op) = verb {
                scenario.push(
                    Ns::ZERO,
                    Action::Op { client: nodes[0], op: op.clone(), node: nodes.get(1).copied() },
                );
            }
        }

        let like = (self.entry.start)(scenario.clone())?;
        Ok(Schedule::start(&*like, scenario).and_then(|schedule| {
            let mut director = Director::new(schedule, Dice::new(0));
            cues.iter().for_each(|cue| cue.perform(&mut director));
            super::judge(self, director.schedule, &mut Tally::default())
        }))
    }
}
