//! Humming Consensus (Fritchie, *Chain Replication Management in Machi*, 2015): servers agree on the members of a
//! chain, without a leader and without a vote.
//!
//! # The idea
//!
//! Each server stores one *projection*: an epoch and the servers of a chain. It replaces its projection only with one
//! of a higher epoch. Each server periodically polls the others for their projections, and treats those that answer as
//! live. It then examines the latest projection:
//!
//! - If it lists exactly the live servers and **all of them store it**, it is in force.
//! - If it lists the live servers but some lack it, the server sends it to them.
//! - If it lists other servers, or another projection has the same epoch, the server writes a new projection with the
//!   next epoch to all live servers.
//!
//! Servers that see the same live servers write the same projection. Otherwise they retry with the next epoch, at
//! random intervals. Convergence may take long, but safety holds in the meantime.
//!
//! # Two modes
//!
//! A chain works only while all its members store its projection. In *consistent* mode a projection must list a
//! majority of the servers. Any two projections then share a server, so only one chain works at a time. In *available*
//! mode any size is allowed: each side of a partition continues with its own chain, and the data must be merged later.
//!
//! This protocol only manages membership; see `chain` and `corfu` for replication. Machi also copies data to joining
//! servers.

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::params;
use lightcone_building_blocks::quorum::majority;
use lightcone_building_blocks::words::{JoinOr, TextOr};
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World, monitors};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

/// The time after which a client gives up on a request.
const PATIENCE: Ns = Ns::ms(500);

#[derive(Clone, Debug)]
pub struct Humming {
    params: Params,
    servers: u16,
}

params! {
    pub struct Params {
        pub mode: Mode = Mode::Consistent
            => "how many servers a chain must have: consistent (more than half of all), available (any number)",
        /// The wait is random, from 1 to 1.5 times this value.
        pub every: Ns = Ns::ms(100)
            => "how long a server waits for answers before it looks at them, in ns of local time",
    }
}

/// The minimum size of a chain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    /// A majority of all servers.
    #[default]
    Consistent,
    /// A single server.
    Available,
}

/// A version of the chain's membership.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Projection {
    /// A server accepts a projection only if its epoch is higher than the stored one.
    pub epoch: u64,
    /// The head first, the tail last.
    pub chain: Vec<NodeId>,
}

impl fmt::Display for Projection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.chain.iter().join(" → "))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The last projection that was written here.
    pub kept: Projection,
    /// Whether all members of `kept` store that projection, as far as this server knows.
    pub is_in_force: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// The projections that peers have reported in the current polling interval.
    Server(Map<NodeId, Projection>),
    /// A client's unanswered calls.
    Client(Set<OpId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    /// Asks a server for its stored projection.
    Which,
    Kept(Projection),
    Write(Projection),
    Ask(OpId),
    /// The chain, if this server is in one.
    Chain(OpId, Option<Projection>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Ends a server's polling interval.
    Look,
    Patience(OpId),
}

impl Humming {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, nodes.unwrap_or(5)) };
        scenario.workload.every = Ns::ms(500);
        scenario.workload.ops = vec![WeightedOp { op: "chain".to_owned(), weight: 1 }];
        scenario
    }

    pub(crate) fn examples() -> Vec<(&'static str, Scenario)> {
        let mut cut = Humming::scenario(None);
        let servers: Vec<NodeId> = (0..5).map(NodeId::server).collect_vec();
        let groups = vec![servers[..2].to_vec(), servers[2..].to_vec()];
        cut.push(Ns::s(1), Action::Partition { groups, until: Some(Ns::s(2)), one_way: false });
        let mut available = cut.clone();
        available.params.insert("mode".to_owned(), "available".into());
        vec![("Consistent mode: a minority has no chain", cut), ("Available mode: two chains", available)]
    }

    /// Evaluates the answers to the last poll, writes a projection if needed, and polls again.
    fn look(&self, answers: &mut Map<NodeId, Projection>, ctx: &mut Ctx<'_, Humming>) {
        let me = ctx.me();
        answers.insert(ctx.me(), ctx.stable().kept.clone());
        let up = answers.keys().copied().collect_vec();
        let last = answers.values().max().cloned().unwrap_or_default();
        let has_twin = answers.values().any(|kept| kept.epoch == last.epoch && *kept != last);

        if self.params.mode == Mode::Consistent && up.len() < majority(usize::from(self.servers)) {
            let count = up.len();
            ctx.note(|| {
                format!("{me} reaches {count} of {} servers. That is too few for a chain.", self.servers)
            });
            if ctx.stable().is_in_force {
                ctx.persist(|disk| disk.is_in_force = false);
                ctx.headline(Rank::Turn, "too few", || {
                    format!("{me} leaves its chain: it reaches {count} of {}", self.servers)
                });
            }
        } else if last.chain != up || has_twin {
            let new = Projection { epoch: last.epoch + 1, chain: up };
            ctx.note(|| {
                let why = if has_twin {
                    "two projections have the same epoch"
                } else {
                    "these are the servers that it reaches"
                };
                format!("{me} suggests projection {}, {new}: {why}.", new.epoch)
            });
            self.write(&new, answers, ctx);
            ctx.headline(Rank::Turn, ("suggestion", &new), || {
                format!("{me} suggests epoch {}: {new}", new.epoch)
            });
        } else if answers.values().any(|kept| *kept != last) {
            ctx.note(|| {
                format!(
                    "{me} agrees with projection {}, and writes it to the members that lack it.",
                    last.epoch
                )
            });
            self.write(&last, answers, ctx);
        } else if !ctx.stable().is_in_force {
            ctx.note(|| format!("All of {last} keep projection {}: it is in force.", last.epoch));
            ctx.persist(|disk| disk.is_in_force = true);
            ctx.headline(Rank::Turn, ("adoption", &last), || {
                format!("{me} adopts epoch {}: {last}", last.epoch)
            });
        } else {
            ctx.note(|| {
                format!(
                    "{me} finds that all of {last} still keep projection {}, and polls again.",
                    last.epoch
                )
            });
        }

        *answers = Map::new();
        self.ask(ctx);
    }

    fn on_message(
        &self,
        answers: &mut Map<NodeId, Projection>,
        from: NodeId,
        msg: &Msg,
        ctx: &mut Ctx<'_, Humming>,
    ) {
        let me = ctx.me();
        let mine = ctx.stable().kept.epoch;
        match msg {
            Msg::Which => {
                ctx.note(|| format!("{me} answers with projection {mine}."));
                ctx.send(from, Msg::Kept(ctx.stable().kept.clone()));
            }
            Msg::Kept(kept) => {
                ctx.note(|| format!("{me} counts {from} as live, with projection {}.", kept.epoch));
                answers.insert(from, kept.clone());
            }
            Msg::Write(new) if new.epoch > mine => {
                ctx.note(|| {
                    format!(
                        "{me} stores projection {}, and serves no chain until all members have it.",
                        new.epoch
                    )
                });
                keep(new, ctx);
                ctx.headline(Rank::Step, ("suggestion", new), || {
                    format!("{me} stores epoch {}: {new}", new.epoch)
                });
            }
            Msg::Write(_) => {
                ctx.note(|| format!("{me} ignores it: it already stores a projection of epoch {mine}."))
            }
            Msg::Ask(id) => {
                let disk = ctx.stable();
                let chain = disk.is_in_force.then(|| disk.kept.clone());
                ctx.note(|| match &chain {
                    Some(chain) => {
                        format!("{me} answers with {chain}: as far as it knows, all members store that.")
                    }
                    None => format!("{me} has no chain: its projection {mine} is not in force."),
                });
                ctx.headline(Rank::Step, ("call", id), || match &chain {
                    Some(chain) => format!("{me} names its chain: {chain}"),
                    None => format!("{me} has no chain: epoch {mine} is not in force"),
                });
                ctx.send(from, Msg::Chain(*id, chain));
            }
            Msg::Chain(..) => {}
        }
    }

    fn ask(&self, ctx: &mut Ctx<'_, Humming>) {
        for peer in ctx.peers().collect_vec() {
            ctx.send(peer, Msg::Which);
        }
        ctx.set_timer(Timer::Look, self.params.every, Ns(self.params.every.0 * 3 / 2));
    }

    fn write(&self, new: &Projection, answers: &Map<NodeId, Projection>, ctx: &mut Ctx<'_, Humming>) {
        keep(new, ctx);
        for member in new.chain.iter().filter(|member| **member != ctx.me()).copied().collect_vec() {
            if answers.get(&member) != Some(new) {
                ctx.send(member, Msg::Write(new.clone()));
            }
        }
    }
}

/// Stores `new` if it has a higher epoch. This takes the server out of its previous chain.
fn keep(new: &Projection, ctx: &mut Ctx<'_, Humming>) {
    if new.epoch > ctx.stable().kept.epoch {
        ctx.persist(|disk| *disk = Disk { kept: new.clone(), is_in_force: false });
    }
}

impl Protocol for Humming {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = Timer;
    type Op = String;
    type Ret = String;
    const NAME: &'static str = "humming";
    const TITLE: &'static str = "Humming Consensus";
    const SUMMARY: &'static str = "Agrees on a chain's members without a leader or a vote: servers rewrite the list until all copies match";
    const INFO: Info = Info {
        chapter: "Consensus",
        scenario: Some(Self::scenario),
        examples: Self::examples,
        ops: &["chain"],
        buttons: &["chain"],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<Humming, String> {
        if nodes.servers == 0 {
            return Err("there must be a server".to_owned());
        }
        if params.every < Ns::ms(1) || params.every > Ns::s(3_600) {
            return Err(format!("`every` is {}; it must be from {} to an hour", params.every, Ns::ms(1)));
        }
        Ok(Humming { params, servers: nodes.servers })
    }

    fn disk(&self, node: NodeId) -> Disk {
        if node.is_client() {
            return Disk::default();
        }
        Disk {
            kept: Projection { epoch: 1, chain: (0..self.servers).map(NodeId::server).collect_vec() },
            is_in_force: true,
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, Humming>) -> State {
        if ctx.me().is_client() {
            return State::Client(Set::new());
        }
        self.ask(ctx);
        State::Server(Map::new())
    }

    fn on(&self, state: &mut State, event: Event<'_, Humming>, ctx: &mut Ctx<'_, Humming>) {
        let me = ctx.me();
        match (state, event) {
            (State::Server(answers), Event::Timer(_)) => self.look(answers, ctx),
            (State::Server(answers), Event::Message { from, msg }) => {
                self.on_message(answers, from, msg, ctx)
            }
            (State::Client(calls), Event::Op { id, at, .. }) => {
                let server = at.unwrap_or(NodeId::server(0));
                ctx.note(|| format!("{me} asks {server} for its chain."));
                calls.insert(id);
                ctx.send(server, Msg::Ask(id));
                ctx.set_timer_after(Timer::Patience(id), PATIENCE);
            }
            (State::Client(calls), Event::Message { msg: Msg::Chain(id, chain), .. })
                if calls.contains(id) =>
            {
                ctx.note(|| format!("{me} has its answer, which is that one server's view."));
                calls.remove(id);
                ctx.cancel(Timer::Patience(*id));
                ctx.reply(*id, chain.as_ref().text_or("no chain"));
            }
            (State::Client(calls), Event::Timer(Timer::Patience(id))) if calls.contains(&id) => {
                ctx.note(|| format!("{me} gives up: it has had no answer for {PATIENCE}."));
                calls.remove(&id);
                ctx.reply(id, "no answer".to_owned());
            }
            (State::Client(_), _) => ctx.note(|| format!("{me} ignores it: that call is over.")),
            (State::Server(_), Event::Op { .. }) => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Humming>>> {
        monitors()
    }

    fn promises(&self) -> Promises {
        let is_consistent = self.params.mode == Mode::Consistent;
        Promises::invariants(if is_consistent { Hazards::ASYNCHRONOUS } else { Hazards::NONE })
            .sizes(&[3, 4, 5])
    }
}

impl Words for Humming {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence, epoch) = match msg {
            Msg::Which => {
                ("Which", "projection?".to_owned(), "Which projection do you keep?".to_owned(), None)
            }
            Msg::Kept(kept) => (
                "Kept",
                format!("epoch {}", kept.epoch),
                format!("I keep projection {}: {kept}.", kept.epoch),
                Some(kept.epoch),
            ),
            Msg::Write(new) => {
                ("Write", new.to_string(), format!("Keep projection {}: {new}.", new.epoch), Some(new.epoch))
            }
            Msg::Ask(_) => ("Ask", "chain?".to_owned(), "Who belongs to your chain?".to_owned(), None),
            Msg::Chain(_, Some(kept)) => {
                ("Chain", kept.to_string(), format!("My chain is {kept}."), Some(kept.epoch))
            }
            Msg::Chain(_, None) => ("Chain", "no chain".to_owned(), "I am in no chain.".to_owned(), None),
        };
        MsgView { kind, label, sentence, epoch, routine: matches!(msg, Msg::Which | Msg::Kept(_)) }
    }

    fn describe_timer(&self, timer: &Timer) -> String {
        match timer {
            Timer::Look => "look at the answers",
            Timer::Patience(_) => "the client's patience",
        }
        .to_owned()
    }
}

impl Pictures for Humming {
    fn status(&self, state: &State, disk: &Disk) -> Status {
        let (role, weight) = match state {
            State::Client(_) => return Status { role: "client", weight: Weight::Thin, epoch: None },
            State::Server(_) if disk.is_in_force => ("chain", Weight::Thick),
            State::Server(_) => ("undecided", Weight::Thin),
        };
        Status { role, weight, epoch: Some(disk.kept.epoch) }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state {
            State::Client(calls) => View::default().field("calls", calls.len()),
            State::Server(answers) => {
                let answers =
                    answers.iter().map(|(node, kept)| format!("{node}: {}", kept.epoch)).join_or(", ", "–");
                View::default()
                    .durable("epoch", disk.kept.epoch)
                    .durable("chain", &disk.kept)
                    .durable("in force", if disk.is_in_force { "yes" } else { "no" })
                    .field("answers", answers)
            }
        }
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        let Some(State::Server(_)) = state else { return Vec::new() };
        let standing = if disk.is_in_force { Standing::Firm } else { Standing::Tentative };
        vec![Picture::value("chain", Item::new(&disk.kept).standing(standing)).of_epoch(disk.kept.epoch)]
    }
}

/// At most one chain works at a time. A chain works when all its members consider its projection in force.
const ONE_CHAIN: &str = "one chain";

const CHANGED: &str = "another projection is in force";

impl Explored for Humming {
    const PROPERTIES: &'static [&'static str] = &[ONE_CHAIN];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[CHANGED];

    fn always(&self, world: &World<'_, Humming>) -> Result<(), Broken> {
        let disks = world.nodes.iter().filter(|(node, _)| !node.is_client());
        let disks = disks.map(|(node, local)| (*node, &local.stable)).collect_vec();
        let serves = |member: &NodeId, kept: &Projection| {
            disks.iter().any(|(node, disk)| node == member && disk.is_in_force && disk.kept == *kept)
        };
        let works =
            |kept: &&Projection| !kept.chain.is_empty() && kept.chain.iter().all(|node| serves(node, kept));
        let working: Set<&Projection> = disks.iter().map(|(_, disk)| &disk.kept).filter(works).collect();
        let mut working = working.iter();
        match (working.next(), working.next()) {
            (Some(one), Some(other)) => Err(Broken {
                property: ONE_CHAIN,
                text: format!("There are two chains: {one}, and {other}."),
            }),
            _ => Ok(()),
        }
    }

    fn sometimes(&self, _: NodeId, local: &Local<Humming>) -> Vec<&'static str> {
        (local.stable.is_in_force && local.stable.kept.epoch > 1).then_some(CHANGED).into_iter().collect_vec()
    }

    fn looks_alike(&self, one: &Local<Humming>, other: &Local<Humming>) -> bool {
        one.stable == other.stable
    }
}

impl Modelled for Humming {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "servers", 2),
        ("mode", "how many servers a chain must have: 0 one is enough, 1 more than half of all", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 3),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    /// Each of the two servers finishes two polls without an answer, and forms its own chain.
    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("timeouts", 4)], ONE_CHAIN)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Humming>, String> {
        let mode = numbered("modes", set("mode"), &[Mode::Available, Mode::Consistent])?;
        let params = Params { mode, ..Params::default() };
        Ok(System { params, servers: set("nodes"), calls: Vec::new() })
    }
}
