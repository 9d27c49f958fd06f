//! A single copy: only server A stores the registers.
//!
//! A executes all operations one at a time, so they are trivially linearizable (Herlihy and Wing, *Linearizability: A
//! Correctness Condition for Concurrent Objects*, 1990). The price is availability: a client that cannot reach A can
//! neither read nor write.
//!
//! The other servers forward requests to A, or tell the client to ask A.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::register::{self, Answer, Client, NoStaleRead, Op, Registers, Ret};
use lightcone_building_blocks::tree::TreeSet;
use lightcone_building_blocks::{hunted, params};
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{
    Info, Measures, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words, call,
};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

/// The server that stores the registers.
const COPY: NodeId = NodeId::server(0);

#[derive(Debug)]
pub struct Single {
    params: Params,
}

params! {
    pub struct Params {
        pub forward: bool = true => "whether the other servers forward requests; otherwise they refuse them",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Ask(OpId, Op),
    /// Sent directly to the client, even if the request was forwarded.
    Answer(Answer<u64>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Copy,
    Other,
    Client(Client<u64>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// For each key: the sequence number and value of its last write.
    registers: Map<EcoString, (u64, EcoString)>,
    /// All executed writes, to detect duplicates.
    made: TreeSet<OpId>,
}

impl Protocol for Single {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = (); // The client's timeout.
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "single";
    const TITLE: &'static str = "One copy";
    const SUMMARY: &'static str =
        "Keeps all data on one server: no read is stale, but nobody is served while that server is away";
    const INFO: Info = Info {
        chapter: "Availability and consistency",
        scenario: Some(Self::scenario),
        examples: Self::examples,
        opens_with: &["tidy"],
        ops: &["put x 1", "put x 2", "get x"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_measures();

    fn new(params: Params, nodes: Nodes) -> Result<Single, String> {
        match nodes.servers {
            0 => Err("somebody must keep the copy: there is no server".to_owned()),
            _ => Ok(Single { params }),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Single>) -> State {
        match ctx.me() {
            COPY => State::Copy,
            me if me.is_client() => State::Client(Client::boot(ctx)),
            _ => State::Other,
        }
    }

    fn on(&self, state: &mut State, event: Event<'_, Single>, ctx: &mut Ctx<'_, Single>) {
        let me = ctx.me();
        match (state, event) {
            (State::Client(client), Event::Message { msg: Msg::Answer(answer), .. }) => {
                client.on_answer(answer, ctx);
            }
            (State::Client(client), event) => client.on(event, ctx),
            (State::Copy, Event::Message { msg: Msg::Ask(id, op), .. }) => serve(*id, op, ctx),
            (State::Other, Event::Message { msg: msg @ Msg::Ask(id, _), .. }) => {
                if self.params.forward {
                    ctx.note(|| format!("{me} has no copy, so it forwards the call to {COPY}."));
                    return ctx.send(COPY, msg.clone());
                }

                ctx.note(|| {
                    format!("{me} has no copy, so it refuses the call: {} must ask {COPY}.", id.client)
                });
                let ret = Ret::Refused(format!("ask {COPY}").into());
                ctx.send(id.client, Msg::Answer(Answer { id: *id, ret, version: None }));
            }
            (State::Copy | State::Other, _) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Single>>> {
        vec![Box::new(NoStaleRead::default())]
    }

    fn promises(&self) -> Promises {
        Promises::default()
            .model("linearizable", Hazards::ASYNCHRONOUS)
            .service(Hazards::ASYNCHRONOUS)
            .sizes(&[1, 3])
            .workload(hunted::REGISTERS)
    }
}

impl Single {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        register::usual_scenario(Self::NAME, nodes, 3)
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let mut cut = Self::scenario(None);
        let others = (1..cut.nodes).map(NodeId::server).collect_vec();
        let groups = vec![vec![COPY], others];
        cut.push(Ns::s(1), Action::Partition { groups, until: Some(Ns::ms(2_500)), one_way: false });
        let mut crash = Self::scenario(None);
        crash.push(Ns::s(1), Action::Crash { node: COPY });
        crash.push(Ns::ms(2_500), Action::Recover { node: COPY });
        vec![("Cut off from the only copy", cut), ("The only copy is down", crash)]
    }
}

impl Words for Single {
    fn describe(&self, msg: &Msg) -> MsgView {
        match msg {
            Msg::Ask(_, op) => register::describe_ask(op),
            Msg::Answer(answer) => register::describe_answer(&answer.ret),
        }
    }

    fn describe_timer(&self, (): &()) -> String {
        register::DESCRIBE_PATIENCE.to_owned()
    }
}

impl Pictures for Single {
    fn status(&self, state: &State, _: &Disk) -> Status {
        let (role, weight) = match state {
            State::Copy => ("copy", Weight::Thick),
            State::Other => ("server", Weight::Thin),
            State::Client(_) => ("client", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state {
            State::Client(client) => client.view(),
            State::Other => View::default(),
            State::Copy => {
                let view = View::default().durable("writes", disk.made.len());
                let register = |view: View, (key, (_, value)): (&EcoString, &(u64, EcoString))| {
                    view.durable("register", format!("{key}={value}"))
                };
                disk.registers.iter().fold(view, register)
            }
        }
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        if matches!(state, Some(State::Client(_) | State::Other)) {
            return Vec::new();
        }
        let store = disk.registers.iter().map(|(key, (_, value))| Item::new(format!("{key}={value}")));
        vec![Picture::set("store", store)]
    }
}

impl Measures for Single {
    fn typed_answer(&self, ret: &Ret) -> Option<call::Answer> {
        Some(ret.into())
    }
}

impl Registers for Single {
    type Version = u64;

    fn ask(id: OpId, op: Op) -> Msg {
        Msg::Ask(id, op)
    }

    fn patience() {}

    fn client(state: &State) -> Option<&Client<u64>> {
        match state {
            State::Client(client) => Some(client),
            State::Copy | State::Other => None,
        }
    }
}

fn serve(id: OpId, op: &Op, ctx: &mut Ctx<'_, Single>) {
    let had = ctx.stable().registers.get(op.key()).cloned();
    let (ret, version) = match op {
        Op::Get(key) => {
            let (version, value) = had.unzip();
            let shown = value.as_deref().unwrap_or("nil");
            ctx.note(|| format!("{COPY} reads {key}={shown} from the only copy, and answers {}.", id.client));
            (Ret::Value(value), version)
        }
        Op::Put(..) if ctx.stable().made.contains(&id) => {
            return ctx.note(|| {
                format!("{COPY} ignores the duplicate: it has already made and acknowledged this write.")
            });
        }
        Op::Put(key, value) => {
            let number = ctx.stable().made.len() as u64 + 1;
            ctx.persist(|disk| {
                disk.made.insert(id);
                disk.registers.insert(key.clone(), (number, value.clone()));
            });

            ctx.note(|| {
                format!(
                    "{COPY} writes {key}={value} to disk, and acknowledges it. Reads see it from this moment."
                )
            });
            ctx.headline(Rank::Step, ("write", id), || {
                format!("{key}={value} takes effect: {COPY} has the only copy")
            });
            (Ret::Ok, Some(number))
        }
    };

    ctx.send(id.client, Msg::Answer(Answer { id, ret, version }));
}
