//! My protocol: servers vote, and the server with the votes of a majority leads from then on.
//!
//! Say here what the protocol promises, under which assumptions, and which paper it comes from. This one is a small example to
//! start from: replace it part by part.
//!
//! - `cargo lightcone run my_protocol` prints a run, and `cargo xtask serve --draft` shows it in the page.
//! - `cargo lightcone explore my_protocol` searches all schedules of a small system.
//! - `cargo lightcone explore my_protocol --set variant=1 --set crashes=1` shows what the rule is for that the variant leaves out.
//! - `cargo test --profile quick -p lightcone-consensus --lib my_protocol` runs the tests at the end of this file.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use lightcone_sim::explored::{Explored, Milestone, Modelled, Setting, System, monitors};
use lightcone_sim::ids::{NodeId, Nodes, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::promise::Promises;
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, View, Weight};
use lightcone_sim::scenario::{Scenario, WeightedOp};
use lightcone_sim::single_step::Local;
use lightcone_sim::time::Ns;
use serde::{Deserialize, Serialize};

/// The protocol, with what all nodes have agreed on beforehand.
#[derive(Clone, Debug)]
pub struct MyProtocol {
    params: Params,
}

/// What a person can set, on the command line with `--set patience=300ms`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Params {
    /// How long a server waits for a leader, at least, before it wants to lead. At most it waits twice as long.
    pub patience: Ns,
    /// The rule that is left out.
    pub variant: Variant,
}

impl Default for Params {
    fn default() -> Params {
        Params { patience: Ns::ms(200), variant: Variant::Correct }
    }
}

/// The protocol, or the protocol without one of its rules: that shows what the rule is for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Variant {
    /// With all rules.
    #[default]
    Correct,
    /// A server does not write its vote to its disk, so a crash makes it forget for whom it voted.
    VoteInMemory,
}

/// What a server has on its disk. It survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// For whom it voted. It votes only once.
    pub vote: Option<NodeId>,
}

/// What a node has in its memory. A crash loses it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A server votes, and may come to lead.
    Server(Server),
    /// A client asks who leads.
    Client,
}

/// A server's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    /// What it does.
    pub role: Role,
    /// For whom it voted.
    pub vote: Option<NodeId>,
    /// Who leads, as far as it has heard.
    pub leader: Option<NodeId>,
}

/// What a server does.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// It waits for a leader.
    Follower,
    /// It wants to lead, and has these votes.
    Candidate(BTreeSet<NodeId>),
    /// It leads.
    Leader,
}

/// Protocol messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Vote for me.
    VoteForMe,
    /// You have my vote.
    Vote,
    /// I lead.
    ILead,
    /// A client asks who leads.
    Who(OpId),
    /// The answer.
    Leader(OpId, Option<NodeId>),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// No leader has been heard of for long.
    NoLeader,
}

/// What clients call. It is written as text: `who`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Who;

impl fmt::Display for Who {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("who")
    }
}

impl FromStr for Who {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Who, &'static str> {
        if text.trim() == "who" { Ok(Who) } else { Err("the one operation is `who`: who leads?") }
    }
}

impl MyProtocol {
    /// A server takes one step.
    fn on_server(&self, server: &mut Server, event: Event<'_, MyProtocol>, ctx: &mut Ctx<'_, MyProtocol>) {
        match event {
            Event::Timer(Timer::NoLeader) => self.stand(server, ctx),
            Event::Message { from, msg: Msg::VoteForMe } if server.vote.is_none_or(|voted| voted == from) => {
                self.vote(server, from, ctx);
                ctx.send(from, Msg::Vote);
            }
            Event::Message { from, msg: Msg::VoteForMe } if server.role == Role::Leader => {
                ctx.send(from, Msg::ILead); // It was down, or has missed that.
            }
            Event::Message { from, msg: Msg::VoteForMe } => {
                // Notes explain a step to the reader on the page. They change nothing.
                ctx.note(|| format!("{from} does not get my vote: I have given it away."));
            }
            Event::Message { from, msg: Msg::Vote } => self.count(server, from, ctx),
            Event::Message { from, msg: Msg::ILead } => {
                (server.role, server.leader) = (Role::Follower, Some(from));
                ctx.cancel(Timer::NoLeader);
            }
            Event::Message { from, msg: Msg::Who(id) } => ctx.send(from, Msg::Leader(*id, server.leader)),
            Event::Message { msg: Msg::Leader(..), .. } | Event::Op { .. } => {}
        }
    }

    /// Nobody leads, so this server wants to: unless it has voted for another one.
    fn stand(&self, server: &mut Server, ctx: &mut Ctx<'_, MyProtocol>) {
        let me = ctx.me();
        if server.leader.is_some() || server.vote.is_some_and(|voted| voted != me) {
            return;
        }
        self.vote(server, me, ctx);
        server.role = Role::Candidate(BTreeSet::new());
        for peer in ctx.peers() {
            ctx.send(peer, Msg::VoteForMe);
        }
        self.wait(ctx); // Votes may be lost: then it asks again.
        self.count(server, me, ctx);
    }

    fn vote(&self, server: &mut Server, candidate: NodeId, ctx: &mut Ctx<'_, MyProtocol>) {
        server.vote = Some(candidate);
        // The rule: the vote is on the disk before anybody hears of it.
        if self.params.variant != Variant::VoteInMemory {
            ctx.persist(|disk| disk.vote = Some(candidate));
        }
    }

    /// A vote has come. With those of a majority, the candidate leads.
    fn count(&self, server: &mut Server, from: NodeId, ctx: &mut Ctx<'_, MyProtocol>) {
        let Role::Candidate(votes) = &mut server.role else { return };
        votes.insert(from);
        if votes.len() <= ctx.server_count() / 2 {
            return;
        }
        server.role = Role::Leader;
        server.leader = Some(ctx.me());
        ctx.cancel(Timer::NoLeader);
        for peer in ctx.peers() {
            ctx.send(peer, Msg::ILead);
        }
    }

    fn wait(&self, ctx: &mut Ctx<'_, MyProtocol>) {
        let patience = self.params.patience;
        // How long exactly is drawn at random, so that two servers seldom begin at once.
        ctx.set_timer(Timer::NoLeader, patience, patience + patience);
    }
}

impl Protocol for MyProtocol {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Who;
    type Ret = String;
    const NAME: &'static str = "my_protocol";
    const TITLE: &'static str = "My protocol";
    const CHAPTER: &'static str = "Consensus";
    const SUMMARY: &'static str = "Servers vote, and the one with a majority of votes leads";
    const PARAMS: &'static [(&'static str, &'static str)] = &[
        ("patience", "how long a server waits for a leader, at least, in ns"),
        ("variant", "the rule that is left out: correct (none), vote-in-memory"),
    ];
    const OPS: &'static [&'static str] = &["who"];

    fn new(params: Params, _: Nodes) -> Result<MyProtocol, String> {
        if params.patience == Ns::ZERO {
            return Err("`patience` must be more than 0".to_owned());
        }
        Ok(MyProtocol { params })
    }

    /// What `lightcone run my_protocol` runs, and what the page opens with.
    fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 1;
        (scenario.workload.start, scenario.workload.every) = (Ns::s(1), Ns::s(1));
        scenario.workload.ops = vec![WeightedOp { op: "who".to_owned(), weight: 1 }];
        scenario
    }

    /// A node starts, for the first time or after a crash.
    fn boot(&self, ctx: &mut Ctx<'_, MyProtocol>) -> State {
        if ctx.me().is_client() {
            return State::Client;
        }
        self.wait(ctx);
        State::Server(Server { role: Role::Follower, vote: ctx.stable().vote, leader: None })
    }

    fn on(&self, state: &mut State, event: Event<'_, MyProtocol>, ctx: &mut Ctx<'_, MyProtocol>) {
        match (state, event) {
            (State::Server(server), event) => self.on_server(server, event, ctx),
            (State::Client, Event::Op { id, at, .. }) => {
                ctx.send(at.unwrap_or(NodeId::server(0)), Msg::Who(id));
            }
            (State::Client, Event::Message { msg: Msg::Leader(id, leader), .. }) => {
                ctx.reply(*id, leader.map_or_else(|| "nobody".to_owned(), |leader| leader.to_string()));
            }
            (State::Client, _) => {}
        }
    }

    /// How the node's lane is drawn.
    fn status(&self, state: &State, _: &Disk) -> Status {
        let (role, weight) = match state {
            State::Client => ("client", Weight::Thin),
            State::Server(Server { role: Role::Follower, .. }) => ("follower", Weight::Thin),
            State::Server(Server { role: Role::Candidate(_), .. }) => ("candidate", Weight::Dashed),
            State::Server(Server { role: Role::Leader, .. }) => ("leader", Weight::Thick),
        };
        Status { role, weight, epoch: None }
    }

    /// What the inspector shows of a node.
    fn view(&self, state: &State, disk: &Disk) -> View {
        let name = |node: Option<NodeId>| node.map_or_else(|| "nobody".to_owned(), |node| node.to_string());
        match state {
            State::Client => View::default(),
            State::Server(server) => {
                View::default().durable("vote", name(disk.vote)).field("leader", name(server.leader))
            }
        }
    }

    /// How a message is shown: on its arrow, and as a sentence.
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::VoteForMe => ("VoteForMe", "vote for me".to_owned(), "Vote for me.".to_owned()),
            Msg::Vote => ("Vote", "vote".to_owned(), "You have my vote.".to_owned()),
            Msg::ILead => ("ILead", "I lead".to_owned(), "I lead from now on.".to_owned()),
            Msg::Who(_) => ("Who", "who leads?".to_owned(), "Who leads?".to_owned()),
            Msg::Leader(_, None) => ("Leader", "nobody".to_owned(), "I know of no leader.".to_owned()),
            Msg::Leader(_, Some(leader)) => ("Leader", leader.to_string(), format!("{leader} leads.")),
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, _: &Timer) -> String {
        "no leader".to_owned()
    }

    /// The invariants that runs are held to: those that are written below, for the search through all schedules.
    fn monitors(&self) -> Vec<Box<dyn Monitor<MyProtocol>>> {
        monitors()
    }

    /// What `lightcone hunt` tries to break, and with which faults. The default promises the invariants under all faults but lost
    /// disks, corruption and lies. Add `.model("linearizable", …)` or `.service(…)` if clients can rely on that, too.
    fn promises(&self) -> Promises {
        Promises::default().sizes(&[3, 5])
    }
}

/// The invariant: never do two servers lead, not even one after the other.
const ONE_LEADER: &str = "one leader";
/// What must be so in some schedule. Otherwise the protocol would be safe only because it does nothing.
const ELECTED: &str = "a leader is elected";

impl Explored for MyProtocol {
    const PROPERTIES: &'static [&'static str] = &[ONE_LEADER];
    const SOMETIMES: &'static [&'static str] = &[ELECTED];

    /// What a node's state makes true for ever. Two milestones of a property that are `about` the same thing must say the same
    /// of it (`is`): here, which node it is that leads. An invariant over the states of several nodes at one moment goes into
    /// `always` instead.
    fn milestones(&self, me: NodeId, local: &Local<MyProtocol>) -> Vec<Milestone> {
        let text = format!("{me} leads");
        let leads = Milestone { property: ONE_LEADER, about: 0, is: u64::from(me.number()), text };
        if is_leader(local) { vec![leads] } else { Vec::new() }
    }

    fn sometimes(&self, _: NodeId, local: &Local<MyProtocol>) -> Vec<&'static str> {
        if is_leader(local) { vec![ELECTED] } else { Vec::new() }
    }
}

fn is_leader(local: &Local<MyProtocol>) -> bool {
    matches!(local.state, Some(State::Server(Server { role: Role::Leader, .. })))
}

/// A small system, all schedules of which can be searched: `lightcone explore my_protocol`.
impl Modelled for MyProtocol {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 3),
        ("variant", "the rule that is left out: 0 none, 1 vote-in-memory", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 2),
    ];
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1), ("crashes", 1)], ONE_LEADER)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<MyProtocol>, String> {
        let variant = match set("variant") {
            0 => Variant::Correct,
            1 => Variant::VoteInMemory,
            _ => return Err("there are variants 0 and 1".to_owned()),
        };
        // Each client has a list of calls, such as `vec![vec!["who".to_owned()]]`. This system has no clients.
        let calls = Vec::new();
        Ok(System { params: Params { variant, ..Params::default() }, servers: set("nodes"), calls })
    }
}

#[cfg(test)]
mod tests {
    use lightcone_sim::run::Run;
    use lightcone_sim::scenario::Action;

    use super::*;

    fn play(scenario: Scenario) -> Run<MyProtocol> {
        let until = scenario.until;
        let mut run = Run::start(scenario).expect("a valid scenario");
        run.run_until(until, u64::MAX);
        run
    }

    #[test]
    fn a_client_hears_who_leads() {
        let run = play(MyProtocol::scenario(None));
        let client = run.trace().lane(NodeId::client(0)).expect("there is a client");
        assert!(!client.ops.is_empty() && client.ops.iter().all(|op| op.returned.is_some()));
        assert!(run.trace().violations().is_empty());
    }

    /// The runs, of 300, in which two servers lead: three in ten messages are lost, and each server crashes once.
    fn with_two_leaders(variant: &str) -> usize {
        let runs = (0..300).map(|seed| {
            let mut scenario = Scenario { seed, ..MyProtocol::scenario(None) };
            scenario.params.insert("variant".to_owned(), variant.into());
            scenario.network.loss_ppm = 300_000;
            for (number, at) in [(0, 500), (1, 700), (2, 900)] {
                let node = NodeId::server(number);
                scenario.push(Ns::ms(at), Action::Crash { node });
                scenario.push(Ns::ms(at + 50), Action::Recover { node });
            }
            play(scenario)
        });
        runs.filter(|run| !run.trace().violations().is_empty()).count()
    }

    #[test]
    fn votes_must_be_on_disk() {
        assert_eq!(with_two_leaders("correct"), 0);
        assert!(with_two_leaders("vote-in-memory") > 0);
    }
}
