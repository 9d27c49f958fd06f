//! Mutual exclusion with logical clocks as a specification (Lamport, *Time, Clocks, and the Ordering of Events in a
//! Distributed System*, 1978; Merz's specification `LamportMutex`). The course's implementation is
//! `lightcone_clocks::mutex`.
//!
//! It needs links that keep the order of messages.

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, ScenarioSearch, Searched};
use lightcone_building_blocks::params;
use lightcone_building_blocks::words::JoinOr;
use lightcone_explore::Network;
use lightcone_sim::exploration::explored::{Broken, Explored, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

use crate::{AT_ONCE, Rules, SOON, bits, enable, names, quiet, set};

#[derive(Debug)]
pub struct LamportMutex {
    params: Params,
}

params! {
    pub struct Params {
        pub max_clock: u64 = 6 => "the largest clock value in a search; a run has no limit",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    pub clock: u64,
    /// The known request timestamp of each process; 0 means no request.
    pub req: Vec<u64>,
    /// A bitmask of the processes that have acknowledged this process's request.
    pub ack: u32,
    pub crit: bool,
    /// This server's number, or `u16::MAX` on a client.
    me: u16,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A request, with its timestamp.
    Req(u64),
    Ack,
    Rel,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    Request,
    Enter,
    Exit,
}

const MUTUAL_EXCLUSION: &str = "mutual exclusion";

impl Process {
    /// Whether this process's request precedes `other`, given as (process, timestamp). Ties go to the lower process
    /// number.
    fn beats(&self, mine: u64, other: (u16, u64)) -> bool {
        other.1 == 0 || (mine, self.me) < (other.1, other.0)
    }

    /// Returns the timestamp of this process's request (0 if it has none), or `None` on a client.
    fn mine(&self) -> Option<u64> {
        self.req.get(usize::from(self.me)).copied()
    }

    fn ask(&mut self, time: u64) {
        if let Some(mine) = self.req.get_mut(usize::from(self.me)) {
            *mine = time;
        }
    }

    fn requests(&self) -> impl Iterator<Item = (u16, u64)> {
        (0..).zip(self.req.iter().copied())
    }
}

impl LamportMutex {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = quiet::<LamportMutex>(nodes.unwrap_or(3));
        // A constant latency keeps messages in order.
        scenario.network.latency = Latency::Constant(Ns::ms(20));
        scenario
    }

    fn enabled(&self, process: &Process) -> Rules<LamportMutex> {
        let Some(mine) = process.mine() else { return Vec::new() };
        let all = (1_u32 << process.req.len()) - 1;
        let mut others = process.requests().filter(|&(other, _)| other != process.me);
        let may_enter = process.ack == all && others.all(|other| process.beats(mine, other));
        match (mine, process.crit) {
            (_, true) => vec![(Rule::Exit, SOON)],
            (0, _) => vec![(Rule::Request, SOON)],
            (1.., _) if may_enter => vec![(Rule::Enter, AT_ONCE)],
            _ => Vec::new(),
        }
    }

    fn follow(&self, rule: Rule, process: &mut Process, ctx: &mut Ctx<'_, LamportMutex>) {
        let me = ctx.me();
        match rule {
            Rule::Request => {
                let clock = process.clock;
                ctx.note(|| format!("{me} asks to enter the critical section, with timestamp {clock}."));
                process.ask(clock);
                process.ack = 1 << process.me;
                for peer in ctx.peers() {
                    ctx.send(peer, Msg::Req(clock));
                }
            }
            Rule::Enter => {
                ctx.note(|| {
                    format!("All have acknowledged, and {me} knows of no earlier request: it enters.")
                });
                process.crit = true;
                ctx.headline(Rank::Step, ("enter", me, process.mine()), || {
                    let is_tie = |(other, time)| other != process.me && Some(time) == process.mine();
                    let tie = if process.requests().any(is_tie) { ", and wins the tie by name" } else { "" };
                    format!("{me} enters: it knows no earlier request{tie}")
                });
            }
            Rule::Exit => {
                ctx.note(|| format!("{me} leaves the critical section, and sends a release to all."));
                ctx.headline(Rank::Step, ("exit", me, process.mine()), || {
                    format!("{me} leaves: it sends a release to all")
                });
                process.ask(0);
                process.crit = false;
                process.ack = 0;
                for peer in ctx.peers() {
                    ctx.send(peer, Msg::Rel);
                }
            }
        }
    }
}

impl Protocol for LamportMutex {
    type Params = Params;
    type State = Process;
    type Stable = ();
    type Msg = Msg;
    type Timer = Rule;
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "lamport_mutex";
    const TITLE: &'static str = "Mutual exclusion (LamportMutex)";
    const SUMMARY: &'static str =
        "The specification of Lamport's lock: processes enter one at a time, if links keep messages in order";
    const INFO: Info = Info { chapter: super::CHAPTER, scenario: Some(Self::scenario), ..Params::INFO };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<LamportMutex, String> {
        match nodes.servers {
            1..=16 => Ok(LamportMutex { params }),
            servers => Err(format!("1 to 16 processes, not {servers}")),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, LamportMutex>) -> Process {
        let me = if ctx.me().is_client() { u16::MAX } else { ctx.me().number() };
        let process = Process { clock: 1, req: vec![0; ctx.server_count()], ack: 0, crit: false, me };
        enable(ctx, &Vec::new(), self.enabled(&process));
        process
    }

    fn on(&self, process: &mut Process, event: Event<'_, LamportMutex>, ctx: &mut Ctx<'_, LamportMutex>) {
        let me = ctx.me();
        let was = set(self.enabled(process), &event);
        match event {
            Event::Message { from, msg: &Msg::Req(clock) } => {
                process.req[usize::from(from.number())] = clock;
                process.clock = process.clock.max(clock) + 1;
                ctx.note(|| format!("{me} records {from}'s request at time {clock}, and acknowledges it."));
                ctx.send(from, Msg::Ack);
            }
            Event::Message { from, msg: Msg::Ack } => {
                process.ack |= 1 << from.number();

                let have = process.ack.count_ones() as usize;
                let all = process.req.len();
                ctx.note(|| format!("{me} has {have} of {all} acknowledgements, counting its own."));
                if let Some(time) = process.mine().filter(|&time| time > 0 && have == all) {
                    ctx.headline(Rank::Step, ("acks", me, time), || {
                        format!("{me} has all acks: for its request at time {time}")
                    });
                }
            }
            Event::Message { from, msg: Msg::Rel } => {
                process.req[usize::from(from.number())] = 0;
                ctx.note(|| format!("{me} removes {from}'s request."));
                ctx.toward(("enter", me, process.mine()), || format!("{me} removes {from}'s request"));
            }
            Event::Timer(rule) => self.follow(rule, process, ctx),
            Event::Op { id, .. } => return ctx.reply(id, "nobody asks a process"),
        }
        enable(ctx, &was, self.enabled(process));
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<LamportMutex>>> {
        vec![Box::new(Exclusion::default())]
    }

    fn promises(&self) -> Promises {
        // The specification has no faults, only steps in any order. A pause can break the order of a channel: a message that
        // arrives at the instant at which the pause ends is handled before those that have waited.
        Promises::invariants(Hazards::of(&[Hazard::Timer, Hazard::Drift])).in_order()
    }
}

impl Words for LamportMutex {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Req(clock) => {
                ("req", format!("req {clock}"), format!("I want to enter: my request has time {clock}."))
            }
            Msg::Ack => ("ack", "ack".to_owned(), "I have your request.".to_owned()),
            Msg::Rel => ("rel", "rel (release)".to_owned(), "I have left: take my request out.".to_owned()),
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, rule: &Rule) -> String {
        match rule {
            Rule::Request => "asks to enter",
            Rule::Enter => "enters",
            Rule::Exit => "leaves",
        }
        .to_owned()
    }
}

impl Pictures for LamportMutex {
    fn status(&self, process: &Process, (): &()) -> Status {
        let (role, weight) = match (process.mine(), process.crit) {
            (_, true) => ("inside", Weight::Thick),
            (Some(1..), _) => ("waiting", Weight::Dashed),
            (Some(0), _) => ("outside", Weight::Thin),
            (None, _) => ("client", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, process: &Process, (): &()) -> View {
        let requests = process.requests().filter(|&(_, time)| time > 0);
        let requests = requests
            .map(|(node, time)| format!("{} at {time}", NodeId::server(node)))
            .join_or(", ", "nobody");
        View::default()
            .field("clock", process.clock)
            .field("req", requests)
            .field("ack", names(bits(process.ack)))
    }

    fn pictures(&self, process: Option<&Process>, (): &()) -> Vec<Picture> {
        let Some(process) = process.filter(|process| process.mine().is_some()) else { return Vec::new() };
        let requests =
            process.requests().filter(|&(_, time)| time > 0).sorted_by_key(|&(node, time)| (time, node));
        let mut pictures = vec![Picture::set(
            "req",
            requests.map(|(node, time)| Item::new(NodeId::server(node)).version(time)),
        )];
        if process.ack != 0 {
            pictures.push(Picture::count(
                "ack",
                bits(process.ack).count(),
                process.req.len(),
                process.req.len(),
            ));
        }
        pictures
    }
}

#[derive(Clone, Debug, Default)]
struct Exclusion {
    inside: Vec<(NodeId, EventId)>,
}

impl Monitor<LamportMutex> for Exclusion {
    fn name(&self) -> &'static str {
        MUTUAL_EXCLUSION
    }

    fn observe(&mut self, seen: Seen<'_, LamportMutex>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let was = self.inside.iter().any(|&(other, _)| other == node);
        let is = seen.state.is_some_and(|process| process.crit);
        if is && !was {
            if let Some((other, at)) = self.inside.first() {
                report.violated(format!("{other} and {node} are both in the critical section."), [*at]);
            }
            self.inside.push((node, seen.event));
        } else if !is {
            self.inside.retain(|&(other, _)| other != node);
        }
    }
}

impl Explored for LamportMutex {
    const PROPERTIES: &'static [&'static str] = &[MUTUAL_EXCLUSION];
    const LOOKS_AT_ALL: bool = true;

    fn always(&self, world: &World<'_, LamportMutex>) -> Result<(), Broken> {
        let mut inside =
            world.nodes.iter().filter(|(_, local)| local.state.as_ref().is_some_and(|process| process.crit));
        match (inside.next(), inside.next()) {
            (Some((one, _)), Some((two, _))) => Err(Broken {
                property: MUTUAL_EXCLUSION,
                text: format!("{one} and {two} are both in the critical section."),
            }),
            _ => Ok(()),
        }
    }

    fn looks_alike(&self, one: &Local<LamportMutex>, other: &Local<LamportMutex>) -> bool {
        let crit = |local: &Local<LamportMutex>| local.state.as_ref().is_some_and(|process| process.crit);
        crit(one) == crit(other)
    }

    fn is_within(&self, _me: NodeId, local: &Local<LamportMutex>) -> bool {
        local.state.as_ref().is_none_or(|process| process.clock <= self.params.max_clock)
    }
}

impl Searched for LamportMutex {
    const MODEL: Model = Model {
        network: Network::Fifo,
        settings: &[("nodes", "processes", 3), ("max_clock", "no clock goes beyond this", 6)],
        of_runs: Some(ScenarioSearch {
            grows: true,
            few: |few| _ = few.params.insert("max_clock".to_owned(), 4.into()),
            ..ScenarioSearch::usual::<LamportMutex>()
        }),
        ..Model::new::<LamportMutex>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let params = Params { max_clock: context.number("max_clock")? };
    context.search::<LamportMutex>(params, context.number("nodes")?)
}
