//! Ben-Or's consensus (Ben-Or, *Another Advantage of Free Choice*, PODC 1983, protocol A), with or without randomness.
//!
//! With n processes, f is the largest number below n / 2. Each round has two phases:
//!
//! 1. A process broadcasts its value and waits for n - f reports. If more than n / 2 report the same value, it proposes
//!    that value. Otherwise it sends an empty proposal.
//! 2. The process waits for n - f proposals. It decides a value that has f + 1 proposals, and adopts a value that has
//!    at least one. If all proposals are empty, it flips a coin.
//!
//! [`Coin::Other`] replaces the coin with the value that another process reported last. The protocol is then
//! deterministic, and an adversary that schedules the messages can keep it undecided forever (Fischer, Lynch and
//! Paterson, 1985).
//!
//! A process that has decided takes part in one more round, by the end of which all have decided. A crashed process
//! does not rejoin.

use std::cmp::Ordering;

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, Searched};
use lightcone_building_blocks::params;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, World, monitors};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::Promises;
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::sorted::sort;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

/// The topic of all decisions. Other headlines have their round, phase and value as the topic.
const DECISION: &str = "decision";

#[derive(Clone, Debug)]
pub struct BenOr {
    params: Params,
    servers: u16,
}

params! {
    pub struct Params {
        /// Each digit is 0 or 1. A process without a digit begins with 0.
        pub inputs: String = "001".to_owned() => "the initial values, one digit per process: 001",
        pub coin: Coin = Coin::Flip
            => "if nobody proposes: flip (a coin), or other (take the value that the last other process reported)",
        pub rounds: u32 = 0 => "after how many rounds a process gives up; 0: never",
    }
}

/// The source of a process's next value when all proposals of a round are empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Coin {
    #[default]
    Flip,
    /// The last value reported by another process.
    Other,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Phase {
    Report,
    Propose,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Msg {
    /// Starts at 1.
    pub round: u32,
    pub phase: Phase,
    /// `None` in an empty proposal.
    pub value: Option<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// Starts at 1.
    pub round: u32,
    pub phase: Phase,
    pub value: u8,
    /// The last value reported by another process in this round.
    other: u8,
    /// The values received in this phase, starting with the process's own.
    heard: Vec<(NodeId, Option<u8>)>,
    /// Buffered messages for later phases. Sorted, so that the state does not depend on arrival order.
    pub early: Vec<(Msg, NodeId)>,
    pub decision: Option<u8>,
    pub is_out: bool,
}

impl BenOr {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(1), ..Scenario::new(Self::NAME, nodes.unwrap_or(3)) };
        scenario.workload.clients = 0;
        if nodes.is_some_and(|nodes| nodes < 3) {
            // The default inputs need three processes.
            let fewer = "01"[..usize::from(nodes.unwrap_or(0).min(2))].to_owned();
            scenario.params.insert("inputs".to_owned(), fewer.into());
        }
        scenario
    }

    fn input(&self, node: NodeId) -> u8 {
        let digit = self.params.inputs.as_bytes().get(usize::from(node.number()));
        u8::from(digit == Some(&b'1'))
    }

    /// The number of crashed processes that the protocol tolerates.
    fn f(&self) -> usize {
        usize::from(self.servers.saturating_sub(1) / 2)
    }

    /// The number of messages that completes a phase, including the process's own.
    fn enough(&self) -> usize {
        usize::from(self.servers) - self.f()
    }

    fn say(&self, process: &mut Process, value: Option<u8>, ctx: &mut Ctx<'_, BenOr>) {
        let msg = Msg { round: process.round, phase: process.phase, value };
        for peer in ctx.peers() {
            ctx.send(peer, msg);
        }
        process.heard = vec![(ctx.me(), value)];
    }

    /// Handles buffered messages for the current phase, and advances through every phase that has enough messages.
    fn proceed(&self, process: &mut Process, ctx: &mut Ctx<'_, BenOr>) {
        while !process.is_out {
            if process.heard.len() >= self.enough() {
                match process.phase {
                    Phase::Report => self.propose(process, ctx),
                    Phase::Propose => self.end_round(process, ctx),
                }
                continue;
            }
            let now = (process.round, process.phase);
            process.early.retain(|(msg, _)| (msg.round, msg.phase) >= now);
            let due = process.early.iter().position(|(msg, _)| (msg.round, msg.phase) == now);
            let Some(index) = due else { return };
            let (msg, from) = process.early.remove(index);
            self.hear(process, from, msg);
        }
        process.heard = Vec::new();
        process.early = Vec::new();
    }

    fn hear(&self, process: &mut Process, from: NodeId, msg: Msg) {
        if let (Phase::Report, Some(value)) = (msg.phase, msg.value) {
            process.other = value;
        }
        process.heard.push((from, msg.value));
    }

    /// Explains a message that does not complete its phase.
    fn explain_count(&self, process: &Process, ctx: &mut Ctx<'_, BenOr>) {
        let me = ctx.me();
        let have = process.heard.len();
        let enough = self.enough();
        if have < enough {
            let Process { round, phase, .. } = *process;
            let kind = if phase == Phase::Report { "reports" } else { "proposals" };
            ctx.note(|| {
                format!(
                    "{me} has {have} of the {enough} {kind} that it needs in round {round}, its own included."
                )
            });

            // The phase's outcome is still open, so the message counts toward each possible one.
            let heard = || process.heard.iter().map(|&(from, _)| from);
            let count = || Count::new((0..self.servers).map(NodeId::server), heard(), enough);
            let so_far = || format!("{me} waits in round {round}: it has {have} of {enough} {kind}");
            for value in [None, Some(0_u8), Some(1)] {
                ctx.count((round, phase, value), count, so_far);
            }
            if phase == Phase::Propose {
                ctx.count(DECISION, count, so_far);
            }
        }
    }

    fn propose(&self, process: &mut Process, ctx: &mut Ctx<'_, BenOr>) {
        let me = ctx.me();
        let count = |value: u8| process.heard.iter().filter(|(_, other)| *other == Some(value)).count();
        let most = [0, 1].into_iter().find(|&value| 2 * count(value) > usize::from(self.servers));
        ctx.note(|| match most {
            Some(value) => format!("More than half reported {value}: {me} proposes it."),
            None => format!("{me} has heard both values, and proposes nothing."),
        });

        // If buffered proposals end the round in this same step, the round's outcome is the headline.
        let round = process.round;
        let buffered =
            process.early.iter().filter(|(msg, _)| (msg.round, msg.phase) == (round, Phase::Propose));
        if process.decision.is_none() && 1 + buffered.count() < self.enough() {
            ctx.headline(Rank::Step, (round, Phase::Report, most), || match most {
                Some(value) => format!("{me} proposes {value}: a majority in round {round}"),
                None => format!("{me} proposes nothing: it saw no majority in round {round}"),
            });
        }

        process.phase = Phase::Propose;
        self.say(process, most, ctx);
    }

    fn end_round(&self, process: &mut Process, ctx: &mut Ctx<'_, BenOr>) {
        let me = ctx.me();
        let round = process.round;
        let had_decided = process.decision.is_some();
        let count = |value: u8| process.heard.iter().filter(|(_, other)| *other == Some(value)).count();
        let proposed = [0, 1].into_iter().find(|&value| count(value) > 0);

        match proposed {
            _ if had_decided => {
                ctx.note(|| format!("{me} has helped the others for one more round, and stops."))
            }
            Some(value) if count(value) > self.f() => {
                let have = count(value);
                let all = self.servers;
                ctx.note(|| format!("{have} of {all} processes proposed {value}: {me} decides it."));
                ctx.headline(Rank::Turn, DECISION, || {
                    format!("{me} decides {value}: it counts {have} of {all} proposals")
                });
                process.decision = Some(value);
            }
            Some(value) => {
                ctx.note(|| format!("Some process proposed {value}, but too few to decide: {me} adopts it."));
                ctx.headline(Rank::Step, (round, Phase::Propose, Some(value)), || {
                    format!("{me} adopts {value}: proposed, but by too few to decide")
                });
            }
            None => {}
        }

        process.value = proposed.unwrap_or_else(|| match self.params.coin {
            Coin::Flip => ctx.pick(2) as u8,
            Coin::Other => process.other,
        });
        let value = process.value;
        let coin = self.params.coin;
        if proposed.is_none() && !had_decided {
            ctx.note(|| match coin {
                Coin::Flip => format!("{me} has heard no proposal. It flips a coin, and gets {value}."),
                Coin::Other => {
                    format!("{me} has heard no proposal. It takes {value}, which the other process reported.")
                }
            });
            ctx.headline(Rank::Step, (round, Phase::Propose, Some(value)), || match coin {
                Coin::Flip => format!("{me} flips a {value}: it saw no proposal in round {round}"),
                Coin::Other => format!("{me} copies a {value}: it saw no proposal in round {round}"),
            });
        }

        process.is_out = had_decided || round == self.params.rounds;
        process.round += 1;
        process.phase = Phase::Report;
        // Reset, so that a value from a finished round does not distinguish states.
        process.other = 0;
        if !process.is_out {
            self.say(process, Some(value), ctx);
        }
    }
}

impl Protocol for BenOr {
    type Params = Params;
    type State = Process;
    type Stable = bool; // Whether the node has run before.
    type Msg = Msg;
    type Timer = ();
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "benor";
    const TITLE: &'static str = "Ben-Or's consensus";
    const SUMMARY: &'static str =
        "Lets processes agree on 0 or 1 with no leader and no timeout, by flipping coins to break ties";
    const INFO: Info = Info {
        chapter: "Consensus",
        scenario: Some(Self::scenario),
        epoch: "value",
        plain_clients: true,
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<BenOr, String> {
        if let Some(wrong) = params.inputs.chars().find(|digit| !matches!(digit, '0' | '1')) {
            return Err(format!("`inputs` are digits, 0 or 1, such as 001, and not {wrong}"));
        }
        if params.inputs.len() > usize::from(nodes.servers) {
            return Err(format!("there are {} inputs for {} processes", params.inputs.len(), nodes.servers));
        }
        Ok(BenOr { params, servers: nodes.servers })
    }

    fn boot(&self, ctx: &mut Ctx<'_, BenOr>) -> Process {
        let me = ctx.me();
        let value = self.input(me);
        let is_out = me.is_client() || *ctx.stable();
        let mut process = Process {
            round: 1,
            phase: Phase::Report,
            value,
            other: 0,
            heard: Vec::new(),
            early: Vec::new(),
            decision: None,
            is_out,
        };
        if is_out {
            if !me.is_client() {
                ctx.note(|| format!("{me} has forgotten its round and its value, so it does not rejoin."));
            }
            return process;
        }

        ctx.note(|| format!("{me} begins round 1, and reports its input, {value}."));
        ctx.persist(|started| *started = true);
        self.say(&mut process, Some(value), ctx);
        self.proceed(&mut process, ctx);
        process
    }

    fn on(&self, process: &mut Process, event: Event<'_, BenOr>, ctx: &mut Ctx<'_, BenOr>) {
        let me = ctx.me();
        let (from, msg) = match event {
            Event::Message { from, msg } => (from, *msg),
            Event::Op { id, .. } => return ctx.reply(id, "nobody asks a process"),
            Event::Timer(()) => return,
        };
        if process.is_out {
            return ctx.note(|| format!("{me} takes no further part, and ignores the message."));
        }

        match (msg.round, msg.phase).cmp(&(process.round, process.phase)) {
            Ordering::Less => {
                ctx.note(|| format!("{me} ignores it: it has finished that phase of round {}.", msg.round))
            }
            Ordering::Greater => {
                ctx.note(|| format!("{from} is ahead of {me}, which keeps the message for later."));
                if !process.early.contains(&(msg, from)) {
                    process.early.push((msg, from));
                    sort(&mut process.early);
                }
            }
            Ordering::Equal if process.heard.iter().any(|(other, _)| *other == from) => {
                ctx.note(|| format!("{me} has already counted {from} in this phase."));
            }
            Ordering::Equal => {
                self.hear(process, from, msg);
                self.explain_count(process, ctx);
                self.proceed(process, ctx);
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<BenOr>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        Promises::default().option(&["inputs=011", "inputs=111", "inputs=010"])
    }
}

impl Words for BenOr {
    fn describe(&self, msg: &Msg) -> MsgView {
        let round = msg.round;
        let (kind, label, sentence) = match (msg.phase, msg.value) {
            (Phase::Propose, None) => {
                ("proposal", format!("proposal {round}: –"), format!("In round {round}, I propose nothing."))
            }
            (Phase::Propose, Some(value)) => (
                "proposal",
                format!("proposal {round}: {value}!"),
                format!("In round {round}, I propose {value}."),
            ),
            (Phase::Report, value) => {
                let value = value.unwrap_or(0);
                (
                    "report",
                    format!("report {round}: {value}"),
                    format!("In round {round}, my value is {value}."),
                )
            }
        };
        MsgView { kind, label, sentence, epoch: msg.value.map(u64::from), routine: false }
    }
}

impl Pictures for BenOr {
    fn status(&self, process: &Process, _: &bool) -> Status {
        let (role, weight) = match (process.decision, process.is_out) {
            (Some(_), _) => ("decided", Weight::Thick),
            (None, true) => ("out", Weight::Thin),
            (None, false) => ("undecided", Weight::Thin),
        };
        Status { role, weight, epoch: Some(u64::from(process.decision.unwrap_or(process.value))) }
    }

    fn view(&self, process: &Process, _: &bool) -> View {
        let decision = process.decision.text_or("not yet");
        let phase = if process.phase == Phase::Report { "report" } else { "propose" };
        View::default()
            .field("round", process.round)
            .field("phase", phase)
            .field("x", process.value)
            .field("decision", decision)
    }

    fn pictures(&self, process: Option<&Process>, _: &bool) -> Vec<Picture> {
        let Some(process) = process else { return Vec::new() };
        let value = process.decision.unwrap_or(process.value);
        let item = match process.decision {
            Some(_) => Item::new(value).version("decided"),
            None => {
                Item::new(value).version(format!("round {}", process.round)).standing(Standing::Tentative)
            }
        };
        vec![Picture::value("value", item).of_epoch(u64::from(value))]
    }
}

/// No two processes decide different values.
const AGREEMENT: &str = "agreement";
/// The decided value was the input of some process.
const VALIDITY: &str = "validity";

impl BenOr {
    fn invalid(&self, node: NodeId, process: &Process) -> Option<String> {
        let decision = process.decision?;
        let is_input = (0..self.servers).any(|index| self.input(NodeId::server(index)) == decision);
        (!is_input).then(|| format!("{node} decided {decision}, with which nobody began."))
    }
}

impl Explored for BenOr {
    const PROPERTIES: &'static [&'static str] = &[AGREEMENT, VALIDITY];
    const LOOKS_AT_ALL: bool = true;

    fn milestones(&self, me: NodeId, local: &Local<BenOr>) -> Vec<Milestone> {
        let decision = local.state.as_ref().and_then(|process| process.decision);
        let of = |value: u8| Milestone {
            property: AGREEMENT,
            about: 0,
            is: u64::from(value),
            text: format!("{me} has decided {value}"),
        };
        decision.map(of).into_iter().collect_vec()
    }

    fn always(&self, world: &World<'_, BenOr>) -> Result<(), Broken> {
        let wrong = world.nodes.iter().find_map(|(node, local)| self.invalid(*node, local.state.as_ref()?));
        wrong.map_or(Ok(()), |text| Err(Broken { property: VALIDITY, text }))
    }
}

impl Searched for BenOr {
    const MODEL: Model = Model {
        settings: &[
            ("nodes", "processes: the last begins with 1, the others with 0", 3),
            ("rounds", "rounds after which a process gives up; 0: never", 1),
            (
                "coin",
                "if nobody proposes: 0 flip a coin, 1 take the value that the last other process reported",
                0,
            ),
        ],
        of_runs: None,
        ..Model::new::<BenOr>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let nodes: u16 = context.number("nodes")?;
    let inputs = format!("{}1", "0".repeat(usize::from(nodes.saturating_sub(1))));
    let coin = match context.number::<u64>("coin")? {
        0 => Coin::Flip,
        _ => Coin::Other,
    };
    let params = Params { inputs, coin, rounds: context.number("rounds")? };
    context.search::<BenOr>(params, nodes)
}
