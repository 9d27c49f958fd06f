//! FloodMin: agreement in synchronous rounds despite crashes (Lynch, *Distributed Algorithms*, 1996, §7.1.2 with k = 1;
//! the proof is that of FloodSet, §6.2.1).
//!
//! In every round, each process broadcasts the smallest value it knows. After f + 1 rounds it decides on that value.
//! With at most f crashes, some round has no crash, and after that round all processes have the same minimum. This
//! assumes that every message arrives within its round. Each process ends a round by its own clock.

use lightcone_building_blocks::params;
use lightcone_building_blocks::words::TextOr;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::Timing;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

#[derive(Debug)]
pub struct FloodMin {
    params: Params,
    servers: u16,
}

params! {
    pub struct Params {
        pub rounds: u32 = 2 => "after how many rounds they decide: f + 1 to withstand f crashes",
        pub round: Ns = Ns::ms(100) => "how long a round is, in ns of local time",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// The current round, from 1.
    pub round: u32,
    pub min: u64,
    pub decision: Option<u64>,
    /// Whether the process has restarted after a crash, and so takes no further part.
    pub is_out: bool,
}

/// The least value that the sender knew of in a round.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Least {
    round: u32,
    value: u64,
}

fn input(node: NodeId) -> u64 {
    u64::from(node.number())
}

impl FloodMin {
    /// Only A knows the smallest value, and it crashes partway through its first broadcast.
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::ms(400), ..Scenario::new(Self::NAME, nodes.unwrap_or(4)) };
        scenario.network.timing = Timing::Synchronous { round: Params::default().round };
        scenario.workload.clients = 0;
        let first = EventId { node: NodeId::server(0), index: 1 };
        scenario.push(Ns::ZERO, Action::CrashInside { event: first, after: 2 });
        scenario
    }

    fn flood(&self, process: &Process, ctx: &mut Ctx<'_, FloodMin>) {
        let me = ctx.me();
        let Process { round, min: value, .. } = *process;
        ctx.note(|| format!("Round {round}: {me} sends its smallest value, {value}, to all others."));
        for peer in ctx.peers() {
            ctx.send(peer, Least { round, value });
        }
        ctx.set_timer_after((), self.params.round);
    }
}

impl Protocol for FloodMin {
    type Params = Params;
    type State = Process;
    type Stable = bool; // Whether the node has run before.
    type Msg = Least;
    type Timer = (); // The end of the round.
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "floodmin";
    const TITLE: &'static str = "FloodMin";
    const SUMMARY: &'static str =
        "Agreement in rounds despite crashes: each node sends all others the smallest value it knows";
    const INFO: Info =
        Info { scenario: Some(Self::scenario), epoch: "value", plain_clients: true, ..Params::INFO };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<FloodMin, String> {
        match params {
            Params { rounds: 0, .. } => Err("`rounds` must be at least 1".to_owned()),
            Params { round: Ns::ZERO, .. } => Err("`round` must be longer than nothing".to_owned()),
            _ => Ok(FloodMin { params, servers: nodes.servers }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, FloodMin>) -> Process {
        let me = ctx.me();
        let is_out = *ctx.stable();
        let process = Process { round: 1, min: input(me), decision: None, is_out };
        if me.is_client() {
            return process;
        }
        if is_out {
            ctx.note(|| format!("{me} takes no further part: in this model a crashed process stays out."));
            return process;
        }
        ctx.persist(|started| *started = true);
        self.flood(&process, ctx);
        process
    }

    fn on(&self, process: &mut Process, event: Event<'_, FloodMin>, ctx: &mut Ctx<'_, FloodMin>) {
        let me = ctx.me();
        match event {
            Event::Op { id, .. } => ctx.reply(id, "nobody asks a process"),
            _ if process.is_out => {
                ctx.note(|| format!("{me} ignores the message: a crashed process stays out."))
            }
            Event::Message { from, msg: &Least { round, value } } => {
                let mine = process.round;
                let least = process.min;
                if process.decision.is_some() {
                    ctx.note(|| format!("{from}'s value {value} comes too late: {me} has already decided."));
                    if value < least {
                        ctx.headline(Rank::Turn, ("late", value), || {
                            format!("{me} gets {value} too late: it has decided {least}")
                        });
                    }
                    return;
                }

                ctx.note(|| {
                    if round < mine {
                        format!(
                            "The message is late: it belongs to round {round}, and {me} is in round {mine}."
                        )
                    } else if value < least {
                        format!("{me} takes {from}'s value {value}, which is smaller than its own {least}.")
                    } else {
                        format!("{me} keeps its value {least}: {from}'s {value} is not smaller.")
                    }
                });
                if value < least {
                    process.min = value;

                    let learns = || format!("{me} learns {value}: from {from}, in round {mine}");
                    if mine < self.params.rounds {
                        ctx.headline(Rank::Step, ("min", value, mine), learns);
                    } else {
                        ctx.toward(("decision", value), learns);
                    }
                }
            }
            Event::Timer(()) if process.round >= self.params.rounds => {
                let rounds = self.params.rounds;
                let min = process.min;
                ctx.note(|| format!("Round {rounds} was the last: {me} decides {min}."));
                process.decision = Some(min);
                ctx.headline(Rank::Turn, ("decision", min), || {
                    format!("{me} decides {min}: after round {rounds}")
                });
            }
            Event::Timer(()) => {
                process.round += 1;
                self.flood(process, ctx);
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<FloodMin>>> {
        vec![Box::new(Agreement::default()), Box::new(Validity)]
    }

    fn promises(&self) -> Promises {
        Promises::invariants(Hazards::of(&[Hazard::Crash, Hazard::Duplicate]))
            .faulty(u16::try_from(self.params.rounds - 1).unwrap_or(u16::MAX))
            .latency(self.params.round)
            .sizes(&[3, 4, 5])
            .option(&["rounds=3"])
    }
}

impl Words for FloodMin {
    fn describe(&self, msg: &Least) -> MsgView {
        MsgView {
            kind: "least",
            label: msg.value.to_string(),
            sentence: format!("In round {}, my smallest value is {}.", msg.round, msg.value),
            epoch: Some(msg.value),
            routine: false,
        }
    }

    fn describe_timer(&self, (): &()) -> String {
        "end of round".to_owned()
    }
}

impl Pictures for FloodMin {
    fn status(&self, process: &Process, _: &bool) -> Status {
        let (role, weight) = match (process.is_out, process.decision) {
            (true, _) => ("out", Weight::Thin),
            (false, Some(_)) => ("decided", Weight::Thin),
            (false, None) => ("undecided", Weight::Dashed),
        };
        Status { role, weight, epoch: (!process.is_out).then_some(process.decision.unwrap_or(process.min)) }
    }

    fn view(&self, process: &Process, _: &bool) -> View {
        let decision = process.decision.text_or("not yet");
        View::default().field("round", process.round).field("min", process.min).field("decision", decision)
    }

    fn pictures(&self, process: Option<&Process>, _: &bool) -> Vec<Picture> {
        let Some(process) = process.filter(|process| !process.is_out) else { return Vec::new() };
        let standing = if process.decision.is_some() { Standing::Firm } else { Standing::Tentative };
        vec![
            Picture::value("min", Item::new(process.min).standing(standing)).of_epoch(process.min),
            Picture::timer("round", self.describe_timer(&())),
        ]
    }
}

/// No two processes decide differently, including processes that crash later.
#[derive(Clone, Debug, Default)]
struct Agreement {
    decided: Map<NodeId, (u64, EventId)>,
}

impl Monitor<FloodMin> for Agreement {
    fn name(&self) -> &'static str {
        "agreement"
    }

    fn observe(&mut self, seen: Seen<'_, FloodMin>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let Some(value) = seen.state.and_then(|process| process.decision) else { return };
        if self.decided.contains_key(&node) {
            return;
        }
        if let Some((other, &(theirs, event))) = self.decided.iter().find(|(_, (theirs, _))| *theirs != value)
        {
            report.violated(format!("{other} decided {theirs}, and {node} decided {value}."), [event]);
        }
        self.decided.insert(node, (value, seen.event));
    }
}

/// Every decision is the input of some process.
#[derive(Clone, Copy, Debug)]
struct Validity;

impl Monitor<FloodMin> for Validity {
    fn name(&self) -> &'static str {
        "validity"
    }

    fn observe(&mut self, seen: Seen<'_, FloodMin>, report: &mut Report<'_>) {
        let decision = seen.state.and_then(|process| process.decision);
        if let Some(value) = decision.filter(|value| *value >= u64::from(seen.protocol.servers)) {
            report.violated(format!("{} decided {value}, which nobody began with.", seen.event.node), []);
        }
    }
}
