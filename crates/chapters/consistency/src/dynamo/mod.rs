//! N, R and W: a store whose reads and writes each wait for so many servers only (DeCandia et al., *Dynamo: Amazon's Highly
//! Available Key-value Store*, SOSP 2007).
//!
//! The servers form a ring. A key has a place on it, and its **preference list** are the `n` servers from there on (§4.3).
//! The server that receives a client's request **coordinates** (§4.5): it sends a write to those n and is content when `w`
//! of them have stored it; it asks all n for a value, and the first `r` answers decide. If r + w > n, the two sets have a
//! server in common, and a read finds the last write. Of two versions the one with the later timestamp stays (§6,
//! *timestamp based reconciliation*); how to keep both is the subject of [`versions`](lightcone_clocks::versions).
//!
//! What happens while servers are down or cut off is a matter of parameters:
//!
//! - with `sloppy`, a server that does not answer is replaced by the next server of the ring, so that a quorum is n
//!   *healthy*
//!   servers and not always the same ones (§4.6). Its stand-in keeps the write apart with a **hint** whose it is, and hands it
//!   over later. This keeps the store available, and breaks the promise of r + w > n;
//! - with `read_repair`, a coordinator waits for the answers beyond the first r, and tells those who were behind (§5);
//! - with `exchange`, servers now and then tell one another what they have. With `merkle` they compare hashes first, and send only
//!   the keys in which they differ (§4.7).
//!
//! Here each server has one place on the ring, where Dynamo gives it many, and a key's place is the sum of its bytes, which can
//! be told by hand: with five servers x belongs to A, B and C, y to B, C and D.
//!
//! - [`coordinator`]: requests under way, and whom they ask;
//! - [`replica`]: what a server keeps, for itself and for others;
//! - [`merkle`]: how two servers find the keys in which they differ;
//! - [`monitors`]: what one would wish for beside no stale read.

use ecow::EcoString;
use lightcone_kit::digest::Digest;
use lightcone_kit::hunted;
use lightcone_kit::params;
use lightcone_kit::register::{Answer, Client, NoStaleRead, Op, Registers, Ret, usual_scenario};
use lightcone_kit::tree::TreeSet;
use lightcone_sim::ids::{NodeId, Nodes, OpId};
use lightcone_sim::monitor::Monitor;
use lightcone_sim::pictures::Picture;
use lightcone_sim::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Ctx, Event, MsgView, Protocol, Status, View};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::sorted::Map;
use lightcone_sim::time::{LocalNs, Ns};

use coordinator::Coordinator;
use merkle::Place;

pub mod coordinator;
mod describe;
mod examples;
pub mod merkle;
pub mod monitors;
pub mod replica;

/// The store.
#[derive(Debug)]
pub struct Dynamo {
    params: Params,
}

params! {
    pub struct Params {
        pub n: u16 = 3 => "how many servers keep a key",
        pub r: u16 = 2 => "how many of them must answer a read",
        pub w: u16 = 2 => "how many of them must have stored a write",
        pub sloppy: bool = true
            => "whether other servers stand in for those that do not answer, and hand over later",
        pub read_repair: bool = true => "whether a coordinator updates the replicas that were behind",
        pub timeout: Ns = Ns::ms(100) => "how long a coordinator waits for a server, in ns of local time",
        pub retry: Ns = Ns::ms(400)
            => "time until a server that did not answer is tried again, in ns of local time",
        pub exchange: Ns = Ns::ZERO
            => "how often a server tells another one what it has (anti-entropy), in ns of local time; 0: never",
        pub merkle: bool = false
            => "whether it compares Merkle trees, and sends only the keys in which the two differ",
    }
}

/// What tells a newer version from an older one: when its coordinator took it in, by that one's clock; and for two at one
/// instant, which call it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp(pub LocalNs, pub OpId);

/// A value with its version.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Written {
    /// The version.
    pub stamp: Stamp,
    /// The value.
    pub value: EcoString,
}

/// What nodes say. A copy belongs to a server on the preference list: the receiver, or the server that the receiver stands
/// in for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// A client asks.
    Ask(OpId, Op),
    /// It is answered.
    Answer(Answer<Stamp>),
    /// A coordinator: store this.
    Write {
        /// The client's call.
        id: OpId,
        /// The key.
        key: EcoString,
        /// Its new value.
        written: Written,
        /// Whose copy it is.
        home: NodeId,
    },
    /// It is stored.
    Stored(OpId),
    /// A coordinator: what do you have of this key?
    Read(OpId, EcoString),
    /// This, or nothing.
    Value(OpId, Option<Written>),
    /// A coordinator: you are behind.
    Repair {
        /// The key.
        key: EcoString,
        /// What others have of it.
        written: Written,
        /// Whose copy it is.
        home: NodeId,
    },
    /// A stand-in: this is yours, I have kept it for you.
    HandOver(EcoString, Written),
    /// I have it now.
    Taken(EcoString, Stamp),
    /// This is what I have, as far as it concerns you.
    Exchange(Map<EcoString, Written>),
    /// My Merkle trees have these hashes at these places.
    Hashes(Vec<(Place, Digest)>),
    /// We differ at these leaves, and this is what I have there. What do you have?
    Differ(Vec<Place>, Map<EcoString, Written>),
}

/// What timers are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A client has heard nothing.
    Patience,
    /// A coordinator has waited long enough for those who are silent.
    Silent(OpId),
    /// Time to hand over what was kept for others.
    HandOver,
    /// Time to tell another one what one has.
    Exchange,
}

/// What is on a server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// What it keeps because it is on the key's preference list.
    pub store: Map<EcoString, Written>,
    /// What it keeps for others, by whose it is.
    pub hints: Map<(NodeId, EcoString), Written>,
    /// The writes that it has coordinated. One that the network brings twice would come back with a later timestamp than what
    /// was written in between.
    pub taken: TreeSet<OpId>,
}

/// A node's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Of a server: the requests that it coordinates.
    Server(Coordinator),
    /// Of a client.
    Client(Client<Stamp>),
}

impl Registers for Dynamo {
    type Version = Stamp;

    fn ask(id: OpId, op: Op) -> Msg {
        Msg::Ask(id, op)
    }

    fn patience() -> Timer {
        Timer::Patience
    }

    fn client(state: &State) -> Option<&Client<Stamp>> {
        match state {
            State::Client(client) => Some(client),
            State::Server(_) => None,
        }
    }
}

impl Protocol for Dynamo {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    const NAME: &'static str = "dynamo";
    const TITLE: &'static str = "Dynamo: N, R and W";
    const CHAPTER: &'static str = "Availability and consistency";
    const SUMMARY: &'static str =
        "Reads and writes wait for R and W of N servers, and other servers stand in for unreachable ones";
    const PARAMS: &'static [(&'static str, &'static str)] = Params::HELP;
    const OPS: &'static [&'static str] = &["get x", "put x 1", "put x 2", "get y", "put y 1"];

    fn new(params: Params, nodes: Nodes) -> Result<Dynamo, String> {
        let Params { n, r, w, timeout, retry, exchange, .. } = params;
        if n == 0 || n > nodes.servers {
            return Err(format!("`n` is {n}, and there are {} servers to keep a key", nodes.servers));
        }
        if r == 0 || w == 0 || r > n || w > n {
            return Err(format!("`r` is {r} and `w` is {w}: each is from 1 to `n`, which is {n}"));
        }
        if timeout < Ns::ms(1) || retry < Ns::ms(1) || exchange > Ns::ZERO && exchange < Ns::ms(1) {
            return Err("`timeout`, `retry` and `exchange` are a millisecond at least".to_owned());
        }
        Ok(Dynamo { params })
    }

    fn scenario(nodes: Option<u16>) -> Scenario {
        usual_scenario(Self::NAME, nodes.or(Some(5)), 2)
    }

    fn examples() -> Vec<(&'static str, Scenario)> {
        examples::all()
    }

    fn boot(&self, ctx: &mut Ctx<'_, Dynamo>) -> State {
        if ctx.me().is_client() {
            return State::Client(Client::boot(ctx));
        }
        replica::boot(&self.params, ctx);
        State::Server(Coordinator::default())
    }

    fn on(&self, state: &mut State, event: Event<'_, Dynamo>, ctx: &mut Ctx<'_, Dynamo>) {
        match (state, event) {
            (State::Client(client), Event::Message { msg: Msg::Answer(answer), .. }) => {
                client.on_answer(answer, ctx);
            }
            (State::Client(client), event) => client.on(event, ctx),
            (State::Server(coordinator), Event::Message { from, msg }) => {
                coordinator.hears_of(from);
                match msg {
                    Msg::Ask(id, op) => coordinator.on_ask(&self.params, (from, *id, op), ctx),
                    Msg::Stored(id) => coordinator.on_answer(&self.params, *id, (from, None), ctx),
                    Msg::Value(id, had) => {
                        coordinator.on_answer(&self.params, *id, (from, had.clone()), ctx);
                    }
                    _ => replica::on_message(&self.params, from, msg, ctx),
                }
            }
            (State::Server(coordinator), Event::Timer(Timer::Silent(id))) => {
                coordinator.on_silence(&self.params, id, ctx);
            }
            (State::Server(_), Event::Timer(timer)) => replica::on_timer(&self.params, timer, ctx),
            (State::Server(_), Event::Op { .. }) => {}
        }
    }

    fn status(&self, state: &State, disk: &Disk) -> Status {
        describe::status(state, disk)
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        describe::view(state, disk)
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        describe::pictures(&self.params, state, disk)
    }

    fn describe(&self, msg: &Msg) -> MsgView {
        describe::message(msg)
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        describe::timer(timer)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Dynamo>>> {
        vec![Box::<NoStaleRead<Stamp>>::default(), Box::<monitors::NothingLost>::default()]
    }

    fn promises(&self) -> Promises {
        // The later timestamp wins, so a write needs a true clock.
        let true_clocks = Hazards::ASYNCHRONOUS.without(&[Hazard::Skew, Hazard::Jump, Hazard::Drift]);
        // Even with r + w > n, a read can miss what an earlier read saw of a write that is unfinished or has failed.
        Promises::invariants(true_clocks)
            .invariant("no stale read", None)
            .service(Hazards::ASYNCHRONOUS)
            .option(&["sloppy=false"])
            .option(&["r=1 w=3", "r=3 w=1"])
            .option(&["exchange=300ms", "exchange=300ms merkle=true"])
            .workload(hunted::REGISTERS)
    }
}
