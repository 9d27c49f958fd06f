//! Deposits: the guarantees of a connection, and their limits (Saltzer, Reed and Clark, *End-to-End Arguments in System
//! Design*, 1984, "Duplicate message suppression" and "Guaranteeing FIFO message delivery").
//!
//! Clients send numbered deposits to a server, which adds them to an account on disk and acknowledges them. Within a
//! connection they arrive once and in order. When a connection breaks, the client cannot know which unacknowledged
//! deposits arrived, so resending them may apply them twice. A server that checks the clients' sequence numbers
//! (`numbers`) detects duplicates over any transport.

mod monitors;

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::connection::Connected;
use lightcone_building_blocks::list::List;
use lightcone_building_blocks::params;
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::ids::OpId;
use lightcone_sim::monitor::Monitor;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Info, LogItem, LogView, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words,
};
use lightcone_sim::scenario::{WeightedOp, WorkloadMode};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};

pub type Stream = Connected<Deposits>;

#[derive(Debug)]
pub struct Deposits {
    params: Params,
}

params! {
    pub struct Params {
        /// Clients always send sequence numbers, even if the server does not check them.
        pub numbers: bool = true => "whether the server checks the sequence numbers of the clients' deposits",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Deposit(pub u64);

impl fmt::Display for Deposit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "deposit {}", self.0)
    }
}

impl FromStr for Deposit {
    type Err = String;

    fn from_str(text: &str) -> Result<Deposit, String> {
        let amount =
            text.trim().strip_prefix("deposit ").and_then(|amount| amount.trim().parse::<u32>().ok());
        amount.map(|amount| Deposit(amount.into())).ok_or_else(|| "write `deposit 10`".to_owned())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Deposit {
        number: u32,
        amount: u64,
    },
    /// Acknowledges that a deposit is on disk.
    Done {
        number: u32,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Applied {
    pub from: NodeId,
    pub number: u32,
    pub amount: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// On a client: the last sequence number used.
    numbered: u32,
    balance: u64,
    applied: List<Applied>,
}

impl Disk {
    pub fn applied(&self) -> &List<Applied> {
        &self.applied
    }

    /// Returns the number of the client's last applied deposit, or 0.
    fn last(&self, from: NodeId) -> u32 {
        self.applied.iter().rev().find(|applied| applied.from == from).map_or(0, |applied| applied.number)
    }

    fn has(&self, from: NodeId, number: u32) -> bool {
        self.applied.iter().rev().any(|applied| applied.from == from && applied.number == number)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A client, with its unacknowledged deposits by sequence number.
    Sender(Map<u32, OpId>),
    Receiver,
}

impl Deposits {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(4), ..Scenario::new(Self::NAME, nodes.unwrap_or(1)) };
        scenario.workload.every = Ns::ms(150);
        scenario.workload.mode = WorkloadMode::Open;
        scenario.workload.count = Some(20);
        scenario.workload.ops = vec![WeightedOp { op: "deposit 10".to_owned(), weight: 1 }];
        scenario.network.loss_ppm = 50_000;
        // The partition starts after deposit 6 arrives, and cuts off its acknowledgement.
        let groups = vec![vec![NodeId::server(0)], vec![NodeId::client(0)]];
        let action = Action::Partition { groups, until: Some(Ns::ms(2_400)), one_way: false };
        scenario.push(Ns::ms(770), action);
        scenario
    }

    fn deposit(&self, from: NodeId, number: u32, amount: u64, ctx: &mut Ctx<'_, Deposits>) {
        let me = ctx.me();
        let is_old = number <= ctx.stable().last(from);
        let is_repeat = is_old && ctx.stable().has(from, number);

        if self.params.numbers && is_repeat {
            ctx.note(|| {
                format!("{me} has already applied {from}'s deposit no. {number}, and only confirms it again.")
            });
            ctx.headline(Rank::Turn, ("repeat", from, number), || {
                format!("{me} skips deposit no. {number}: it has applied that number")
            });
        } else if self.params.numbers && is_old {
            ctx.note(|| format!("{me} refuses {from}'s deposit no. {number}: it has applied a later one."));
            return ctx.headline(Rank::Turn, ("refused", from, number), || {
                format!("{me} refuses deposit no. {number}: it has applied a later one")
            });
        } else {
            ctx.persist(|disk| {
                disk.balance = disk.balance.saturating_add(amount);
                disk.applied.push_back(Applied { from, number, amount });
            });

            let balance = ctx.stable().balance;
            let again = if is_repeat { " again" } else { "" };
            let rank = if is_old { Rank::Turn } else { Rank::Step };
            ctx.note(|| {
                format!("{me} applies {from}'s deposit no. {number}{again}: the balance is {balance}.")
            });
            ctx.headline(rank, (is_repeat, from, number), || {
                format!("{me} applies deposit no. {number}{again}: the balance is {balance}")
            });
        }

        ctx.send(from, Msg::Done { number });
    }
}

impl Protocol for Deposits {
    type Params = Params;
    type State = State;
    type Stable = Disk;
    type Msg = Msg;
    type Timer = ();
    type Op = Deposit;
    type Ret = &'static str;
    const NAME: &'static str = "stream";
    const TITLE: &'static str = "Deposits over a connection";
    const SUMMARY: &'static str =
        "A connection delivers messages once and in order, but after a reconnect they may arrive again";
    const INFO: Info = Info {
        scenario: Some(Self::scenario),
        opens_with: &["tidy"],
        ops: &["deposit 10", "deposit 25"],
        spoken: &[("+{} ({}) [{}]", "+{} (no. {}), seq {}"), ("done ({}) [{}]", "done (no. {}), seq {}")],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, _: Nodes) -> Result<Deposits, String> {
        Ok(Deposits { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Deposits>) -> State {
        if ctx.me().is_client() { State::Sender(Map::new()) } else { State::Receiver }
    }

    fn on(&self, state: &mut State, event: Event<'_, Deposits>, ctx: &mut Ctx<'_, Deposits>) {
        let me = ctx.me();
        match (state, event) {
            (State::Sender(unanswered), Event::Op { id, op: Deposit(amount), at }) => {
                ctx.persist(|disk| disk.numbered += 1);
                let number = ctx.stable().numbered;
                ctx.note(|| {
                    format!("{me} gives the deposit the number {number}, and waits for its confirmation.")
                });
                unanswered.insert(number, id);
                ctx.send(at.unwrap_or(NodeId::server(0)), Msg::Deposit { number, amount });
            }
            (State::Sender(unanswered), Event::Message { msg: Msg::Done { number }, .. }) => {
                let Some(id) = unanswered.remove(number) else {
                    return ctx.note(|| {
                        format!("{me} ignores the confirmation: it is not waiting for deposit {number}.")
                    });
                };
                ctx.note(|| format!("Deposit no. {number} is confirmed, so {me}'s call returns."));
                ctx.reply(id, "ok");
            }
            (State::Receiver, Event::Message { from, msg: &Msg::Deposit { number, amount } }) => {
                self.deposit(from, number, amount, ctx);
            }
            _ => {}
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Deposits>>> {
        monitors::all()
    }

    fn promises(&self) -> Promises {
        Promises::invariants(Hazards::ASYNCHRONOUS.without(&[Hazard::ClientRestart]))
    }
}

impl Words for Deposits {
    fn describe(&self, msg: &Msg) -> MsgView {
        let (kind, label, sentence) = match msg {
            Msg::Deposit { number, amount } => (
                "deposit",
                format!("+{amount} ({number})"),
                format!("Add {amount}. It is my deposit {number}."),
            ),
            Msg::Done { number } => {
                ("done", format!("done ({number})"), format!("Your deposit {number} is in the account."))
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }
}

impl Pictures for Deposits {
    fn status(&self, state: &State, _: &Disk) -> Status {
        match state {
            State::Sender(_) => Status { role: "sender", weight: Weight::Thin, epoch: None },
            State::Receiver => Status { role: "receiver", weight: Weight::Thick, epoch: None },
        }
    }

    fn view(&self, state: &State, disk: &Disk) -> View {
        match state {
            State::Sender(unanswered) => {
                let numbers = unanswered.keys().join_or(", ", "none");
                View::default().durable("deposits", disk.numbered).field("unanswered", numbers)
            }
            State::Receiver => {
                let view = View::default().durable("balance", disk.balance);
                View { log: log(disk, 0, u64::MAX), ..view.durable("applied", disk.applied.len()) }
            }
        }
    }

    fn log(&self, _: Option<&State>, disk: &Disk, before: u64, count: u64) -> Option<LogView> {
        Some(LogView { items: log(disk, before, count), length: disk.applied.len() as u64, shared: None })
    }

    fn pictures(&self, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
        if matches!(state, Some(State::Sender(_))) || disk.numbered > 0 {
            return Vec::new();
        }
        let applied = disk.applied.iter().map(|applied| Item::new(applied.number));
        vec![Picture::value("balance", Item::new(disk.balance)), Picture::set("applied", applied)]
    }
}

/// Returns up to `count` applied deposits as log items, skipping the first `before`.
fn log(disk: &Disk, before: u64, count: u64) -> Vec<LogItem> {
    let items = disk.applied.iter().zip(1_u64..);
    let wanted = items.skip(before as usize).take(usize::try_from(count).unwrap_or(usize::MAX));
    let item = |(applied, index): (&Applied, u64)| {
        let Applied { from, number, amount } = applied;
        LogItem { index, epoch: None, text: format!("{from} {number}: +{amount}"), committed: true }
    };
    wanted.map(item).collect_vec()
}
