//! The echo algorithm: a wave through a network that leaves a spanning tree behind (Chang, *Echo Algorithms: Depth Parallel
//! Operations on General Graphs*, 1982; Merz's specification `Echo`). Here every node is every other's neighbour.

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, Searched};
use lightcone_explore::Network;
use lightcone_sim::exploration::explored::{Broken, Explored, Names, World, permuted_bits};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Protocol, Scenario};

use crate::invariant::Invariant;
use crate::{AT_ONCE, NoParams, Rules, SOON, bits, enable, names, quiet, set};

/// The specification. A is the initiator.
#[derive(Debug)]
pub struct Echo;

/// The specification's `pc`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProgramCounter {
    N0,
    N1,
    /// All neighbours have been heard from.
    N2,
    /// Finished, after notifying the parent, if any.
    Done,
    /// A client, which takes no part.
    Idle,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    pub at: ProgramCounter,
    /// The sender of the first message received. The initiator has none.
    pub parent: Option<NodeId>,
    /// A bitmask of server numbers.
    pub children: u32,
    pub rcvd: u16,
    /// Messages buffered until the first step.
    waiting: Vec<(NodeId, Kind)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// The wave.
    M,
    /// "You are my parent."
    C,
}

/// If X lists Y as a child, then Y's parent is X.
const PARENT_CHILD: &str = "parent and child";

const ROOT: NodeId = NodeId::server(0);

const LEGEND: Legend = Legend {
    columns: &[
        ("parent", "The neighbour whose wave reached the node first."),
        ("heard from", "The node needs one message from each of its neighbours."),
    ],
    others: &[("children", "These neighbours have echoed to the node.")],
    ..Legend::EMPTY
};

impl Echo {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        quiet::<Echo>(nodes.unwrap_or(4))
    }

    fn receive(&self, state: &mut State, from: NodeId, kind: Kind, ctx: &mut Ctx<'_, Echo>) {
        let me = ctx.me();
        state.rcvd += 1;
        if ctx.me() != ROOT && state.rcvd == 1 {
            ctx.note(|| {
                format!("{me} takes {from} as its parent, and passes the wave on to its other neighbours.")
            });
            state.parent = Some(from);
            ctx.headline(Rank::Step, ("parent", from), || {
                format!("{me} takes {from} as parent: its wave came first")
            });
            for peer in ctx.peers().filter(|&peer| peer != from) {
                ctx.send(peer, Kind::M);
            }
        }
        if kind == Kind::C {
            state.children |= 1 << from.number();
        }

        let have = state.rcvd;
        let all = ctx.server_count() - 1;
        ctx.note(|| match kind {
            Kind::C => {
                format!("{me} adds {from} to its children, and counts {have} of {all} messages.")
            }
            Kind::M => format!("{me} counts {have} of {all} messages: it expects one from each neighbour."),
        });
        if me == ROOT && usize::from(have) < all {
            ctx.headline(Rank::Step, "waits", || {
                format!("{me} still waits: it has heard from {have} of {all}")
            });
        } else if kind == Kind::C || state.parent != Some(from) {
            ctx.toward(("done", state.parent), || {
                format!("{me} waits for neighbours: {have} of {all} messages")
            });
        }
    }
}

fn enabled(state: &State, servers: usize) -> Rules<Echo> {
    match state.at {
        ProgramCounter::N0 => vec![((), SOON)],
        ProgramCounter::N1 if usize::from(state.rcvd) + 1 >= servers => vec![((), AT_ONCE)],
        ProgramCounter::N2 => vec![((), AT_ONCE)],
        ProgramCounter::N1 | ProgramCounter::Done | ProgramCounter::Idle => Vec::new(),
    }
}

impl Protocol for Echo {
    type Params = NoParams;
    type State = State;
    type Stable = ();
    type Msg = Kind;
    type Timer = (); // Triggers a step that needs no message.
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "echo";
    const TITLE: &'static str = "Echo algorithm";
    const SUMMARY: &'static str =
        "Builds a spanning tree: a wave goes out from one node, and its echoes come back";
    const INFO: Info =
        Info { chapter: super::CHAPTER, scenario: Some(Self::scenario), legend: LEGEND, ..Info::NONE };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(_: NoParams, nodes: Nodes) -> Result<Echo, String> {
        match nodes.servers {
            1..=32 => Ok(Echo),
            servers => Err(format!("1 to 32 nodes, not {servers}")),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Echo>) -> State {
        let at = if ctx.me().is_client() { ProgramCounter::Idle } else { ProgramCounter::N0 };
        let state = State { at, parent: None, children: 0, rcvd: 0, waiting: Vec::new() };
        enable(ctx, &Vec::new(), enabled(&state, ctx.server_count()));
        state
    }

    fn on(&self, state: &mut State, event: Event<'_, Echo>, ctx: &mut Ctx<'_, Echo>) {
        let me = ctx.me();
        let was = set(enabled(state, ctx.server_count()), &event);
        match (event, state.at) {
            (Event::Message { from, msg }, ProgramCounter::N0) => {
                ctx.note(|| format!("{me} has not taken its first step, so the message waits in its inbox."));
                ctx.toward(("parent", from), || format!("{me} has not begun: {from}'s message waits"));
                state.waiting.push((from, *msg));
            }
            (Event::Message { from, msg }, _) => self.receive(state, from, *msg, ctx),
            (Event::Timer(()), ProgramCounter::N0) => {
                state.at = ProgramCounter::N1;
                if ctx.me() == ROOT {
                    ctx.note(|| format!("{me} is the initiator, and sends the wave to all its neighbours."));
                    for peer in ctx.peers() {
                        ctx.send(peer, Kind::M);
                    }
                    ctx.headline(Rank::Step, "start", || {
                        format!("{me} starts the wave: to all its neighbours")
                    });
                } else if state.waiting.is_empty() {
                    ctx.note(|| format!("{me} is not the initiator, and waits for the wave."));
                }
                for (from, kind) in std::mem::take(&mut state.waiting) {
                    self.receive(state, from, kind, ctx);
                }
            }
            (Event::Timer(()), ProgramCounter::N1) => {
                ctx.note(|| {
                    format!("{me} has counted as many messages as it has neighbours, and stops waiting.")
                });
                state.at = ProgramCounter::N2;
            }
            (Event::Timer(()), _) => {
                state.at = ProgramCounter::Done;
                if let Some(parent) = state.parent {
                    ctx.note(|| format!("{me} has heard from all its neighbours, and tells its parent."));
                    ctx.send(parent, Kind::C);
                } else {
                    ctx.note(|| {
                        format!("The initiator {me} has heard from all its neighbours, and is done.")
                    });
                }
                ctx.headline(Rank::Step, ("done", state.parent), || match state.parent {
                    Some(parent) => format!("{me} echoes to {parent}: it has heard from all"),
                    None => format!("{me} ends the wave: it has heard from all"),
                });
            }
            (Event::Op { id, .. }, _) => return ctx.reply(id, "nobody asks a process"),
        }
        enable(ctx, &was, enabled(state, ctx.server_count()));
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Echo>>> {
        let check = |servers: &[(NodeId, State)]| wrong(servers.iter().map(|(node, state)| (*node, state)));
        vec![Box::new(Invariant::<State>::new(PARENT_CHILD, check))]
    }

    fn promises(&self) -> Promises {
        // The specification has no faults, only steps in any order.
        Promises::invariants(Hazards::of(&[Hazard::Pause, Hazard::Timer, Hazard::Drift]))
    }
}

impl Words for Echo {
    fn describe(&self, msg: &Kind) -> MsgView {
        let (kind, label, sentence) = match msg {
            Kind::M => ("m", "wave", "The wave: pass it on."),
            Kind::C => ("c", "child (echo)", "You are my parent, and all behind me have heard."),
        };
        MsgView { kind, label: label.to_owned(), sentence: sentence.to_owned(), epoch: None, routine: false }
    }

    fn describe_timer(&self, (): &()) -> String {
        "takes its next step".to_owned()
    }
}

impl Pictures for Echo {
    fn status(&self, state: &State, (): &()) -> Status {
        let (role, weight) = match state.at {
            ProgramCounter::Done => ("done", Weight::Thick),
            ProgramCounter::Idle => ("client", Weight::Thin),
            _ if state.rcvd > 0 => ("reached", Weight::Dashed),
            _ => ("quiet", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, state: &State, (): &()) -> View {
        View::default()
            .field("parent", names(state.parent.iter().map(|parent| parent.number())))
            .field("children", names(bits(state.children)))
            .field("rcvd", state.rcvd)
    }

    fn pictures(&self, state: Option<&State>, (): &()) -> Vec<Picture> {
        let Some(state) = state.filter(|state| state.at != ProgramCounter::Idle) else { return Vec::new() };
        let children = bits(state.children).map(|child| Item::new(NodeId::server(child)));
        let plural = if state.rcvd == 1 { "" } else { "s" };
        vec![
            Picture::set("parent", state.parent.map(Item::new)),
            Picture::set("children", children),
            Picture::value("heard from", Item::new(format!("{} neighbour{plural}", state.rcvd))),
        ]
    }
}

fn wrong<'a>(nodes: impl Iterator<Item = (NodeId, &'a State)> + Clone) -> Option<String> {
    nodes.clone().find_map(|(parent, state)| {
        let children = nodes.clone().filter(|(node, _)| state.children >> node.number() & 1 == 1);
        let (child, _) = children.into_iter().find(|(_, child)| child.parent != Some(parent))?;
        Some(format!("{child} is {parent}'s child, and {parent} is not its parent."))
    })
}

impl Explored for Echo {
    const PROPERTIES: &'static [&'static str] = &[PARENT_CHILD];
    const LOOKS_AT_ALL: bool = true;

    fn always(&self, world: &World<'_, Echo>) -> Result<(), Broken> {
        let nodes = world.nodes.iter().filter_map(|(node, local)| Some((*node, local.state.as_ref()?)));
        wrong(nodes).map_or(Ok(()), |text| Err(Broken { property: PARENT_CHILD, text }))
    }

    fn looks_alike(&self, one: &Local<Echo>, other: &Local<Echo>) -> bool {
        let shown = |local: &Local<Echo>| local.state.as_ref().map(|it| (it.parent, it.children));
        shown(one) == shown(other)
    }

    fn takes(&self, _me: NodeId, local: &Local<Echo>, _msg: &Kind) -> bool {
        local.state.as_ref().is_none_or(|state| state.at == ProgramCounter::N1)
    }

    fn interchangeable(&self, nodes: Nodes) -> Result<Vec<Vec<NodeId>>, &'static str> {
        Ok(vec![(1..nodes.servers).map(NodeId::server).collect_vec()])
    }

    fn renamed(&self, local: &Local<Echo>, names: &Names<'_>) -> Local<Echo> {
        let mut renamed = local.clone();
        if let Some(state) = &mut renamed.state {
            state.parent = state.parent.map(names);
            state.children = permuted_bits(state.children, 0, names);
            for (from, _) in state.waiting.iter_mut() {
                *from = names(*from);
            }
        }
        renamed
    }
}

impl Searched for Echo {
    const MODEL: Model = Model {
        network: Network::InboxSet,
        settings: &[("nodes", "nodes, each the neighbour of all", 3)],
        ..Model::new::<Echo>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    context.search::<Echo>(NoParams {}, context.number("nodes")?)
}
