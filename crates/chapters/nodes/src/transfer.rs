//! A bank transfer over a network that may alter messages, and two guards against that.
//!
//! A client orders its bank, A, to pay an amount to an account. An order carries a token that the bank checks:
//!
//! - `none`: there is no token, and the bank trusts every order.
//! - `checksum`: the sum of the numbers in the message, like the Internet checksum (RFC 1071). It detects accidental
//!   corruption, but an attacker can recompute it.
//! - `signature`: a message authentication code, like HMAC (RFC 2104), computed from the content and a secret that only
//!   the client and the bank have. It cannot be forged without the secret.
//!
//! **This is a model, not cryptography.** The secret is in the source, and the mixing function would not withstand an
//! attack. The model captures who can compute what: neither the network nor a script is given the valid token for a
//! forged order.
//!
//! The bank refuses an order with an invalid token. The client retries after a refusal or a timeout. The token also
//! covers the order's serial number, and the bank executes each serial number once, so replays are harmless.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::client::{Call, Calls};
use lightcone_building_blocks::params;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{
    Forgery, Info, LogItem, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words,
};
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

#[derive(Debug)]
pub struct Transfer {
    params: Params,
}

params! {
    pub struct Params {
        pub guard: Guard = Guard::Checksum => "what guards a message: none, checksum or signature",
        pub patience: Ns = Ns::ms(200)
            => "how long a client waits before it sends an order again, in ns of local time",
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Guard {
    None,
    Checksum,
    Signature,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Order {
    /// The client's sequence number, from 1.
    pub serial: u32,
    pub account: u32,
    pub amount: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Order { order: Order, token: i64 },
    Paid { serial: u32, token: i64 },
    Refused,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Pay {
    pub account: u32,
    pub amount: u32,
}

impl fmt::Display for Pay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "pay {} to {}", self.amount, self.account)
    }
}

impl FromStr for Pay {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Pay, &'static str> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let number = |text: &str| text.parse::<u32>().ok().filter(|&number| number <= MOST);
        let ["pay", amount, "to", account] = words[..] else {
            return Err("write `pay`, an amount, `to` and an account: `pay 100 to 7`");
        };
        match (number(amount), number(account)) {
            (Some(amount), Some(account)) => Ok(Pay { account, amount }),
            _ => Err("amounts and accounts are numbers up to 1000000"),
        }
    }
}

const MOST: u32 = 1_000_000;
const CHECKSUM: i64 = 1_000;
/// The signing key. In the model, only the clients and the bank know it.
const SECRET: u64 = 0x5851_f42d_4c95_7f2d;

impl Guard {
    fn token(self, client: NodeId, numbers: &[u32]) -> i64 {
        match self {
            Guard::None => 0,
            Guard::Checksum => numbers.iter().map(|&number| i64::from(number)).sum::<i64>() % CHECKSUM,
            Guard::Signature => {
                let mut mixed = SECRET ^ u64::from(client.number());
                for &number in numbers {
                    mixed = (mixed ^ u64::from(number)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
                    mixed ^= mixed >> 29;
                }
                (mixed >> 24) as i64 // Ten digits or so, to be read.
            }
        }
    }

    const fn fact(self) -> Option<&'static str> {
        match self {
            Guard::None => None,
            Guard::Checksum => Some("checksum"),
            Guard::Signature => Some("signature"),
        }
    }
}

impl Order {
    fn numbers(self) -> [u32; 3] {
        [self.serial, self.account, self.amount]
    }
}

/// A client's volatile state. A crash loses only the pending calls.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    calls: Calls<Pay>,
    order: Option<Order>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ledger {
    /// A client's last serial number.
    serial: u32,
    /// The orders that the bank has paid, by client and serial number.
    paid: Map<(NodeId, u32), Order>,
    last: Option<(NodeId, Order)>,
}

const BANK: NodeId = NodeId::server(0);

impl Transfer {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::s(3), ..Scenario::new(Self::NAME, nodes.unwrap_or(1)) };
        scenario.names.insert(BANK, "bank".to_owned());
        scenario.network.corrupt_ppm = 300_000;
        scenario.workload.every = Ns::ms(300);
        scenario.workload.start = Ns::ms(100);
        scenario.workload.ops = vec![WeightedOp { op: "pay {n}0 to 7".to_owned(), weight: 1 }];
        scenario
    }

    fn next(&self, client: &mut Client, ctx: &mut Ctx<'_, Transfer>) {
        let Some(call) = client.calls.start_next() else { return };
        let Pay { account, amount } = call.op;
        ctx.persist(|ledger| ledger.serial += 1);
        client.order = Some(Order { serial: ctx.stable().serial, account, amount });
        self.ask(client, ctx);
    }

    fn ask(&self, client: &Client, ctx: &mut Ctx<'_, Transfer>) {
        let Some(order) = client.order else { return };
        let token = self.params.guard.token(ctx.me(), &order.numbers());
        ctx.send(BANK, Msg::Order { order, token });
        ctx.set_timer_after((), self.params.patience);
    }

    fn on_client(&self, client: &mut Client, event: Event<'_, Transfer>, ctx: &mut Ctx<'_, Transfer>) {
        let me = ctx.me();
        match event {
            Event::Op { id, op, at } => {
                ctx.note(|| match (client.order, self.params.guard.fact()) {
                    (Some(order), _) => {
                        format!("{me} queues the call: order {} is not confirmed yet.", order.serial)
                    }
                    (None, Some(guard)) => format!("{me} numbers the order, and sends it with a {guard}."),
                    (None, None) => {
                        format!("{me} numbers the order, and sends it with no checksum or signature.")
                    }
                });
                client.calls.submit(Call { id, op, at });
                self.next(client, ctx);
            }
            Event::Timer(()) => {
                ctx.note(|| {
                    format!("{me} has no answer, and resends the order with the same serial number.")
                });
                self.ask(client, ctx);
                if let Some(Order { serial, .. }) = client.order {
                    ctx.headline(Rank::Step, ("resend", serial), || {
                        format!("{me} resends order {serial}: it has no confirmation")
                    });
                }
            }
            Event::Message { msg: Msg::Refused, .. } if client.order.is_some() => {
                ctx.note(|| format!("The bank refused the order, so {me} sends it again."));
                self.ask(client, ctx);
            }
            Event::Message { msg: &Msg::Paid { serial, token }, .. } => {
                let fits = token == self.params.guard.token(me, &[serial]);
                if !fits || client.order.is_none_or(|order| order.serial != serial) {
                    return ctx.note(|| {
                        format!("{me} ignores the answer: it is for another order, or was altered.")
                    });
                }

                ctx.note(|| format!("The bank confirms order {serial}, so {me} stops resending it."));
                client.order = None;
                ctx.cancel(());
                if let Some(call) = client.calls.finish() {
                    ctx.reply(call.id, "paid");
                }
                self.next(client, ctx);
            }
            Event::Message { .. } => ctx.note(|| format!("{me} ignores the message: no order is under way.")),
        }
    }

    fn on_bank(&self, event: Event<'_, Transfer>, ctx: &mut Ctx<'_, Transfer>) {
        let me = ctx.me();
        let Event::Message { from, msg: &Msg::Order { order, token } } = event else { return };
        let Order { serial, account, amount } = order;
        let guard = self.params.guard;

        let fitting = guard.token(from, &order.numbers());
        if token != fitting {
            ctx.note(|| match guard {
                Guard::Signature => format!("{me} refuses the order: the signature is not {from}'s."),
                _ => format!(
                    "{me} refuses the order: its checksum is {token}, but its numbers add up to {fitting}."
                ),
            });
            ctx.headline(Rank::Turn, ("refused", from, order), || match guard {
                Guard::Signature => format!("{me} refuses {amount} to {account}: the signature is wrong"),
                _ => format!("{me} refuses {amount} to {account}: checksum {token}, but sum {fitting}"),
            });
            return ctx.send(from, Msg::Refused);
        }

        match ctx.stable().paid.contains_key(&(from, serial)) {
            true => {
                ctx.note(|| format!("{me} has already paid this order, and only confirms it again."));
                ctx.headline(Rank::Turn, ("repeat", from, serial), || {
                    format!("{me} does not pay again: order {serial} is paid")
                });
            }
            false => {
                ctx.note(|| format!("{me} pays {amount} to account {account}."));
                ctx.persist(|ledger| {
                    ledger.paid.insert((from, serial), order);
                    ledger.last = Some((from, order));
                });
                ctx.headline(Rank::Step, ("paid", from, serial), || match guard.fact() {
                    Some(guard) => format!("{me} pays {amount} to {account}: the {guard} fits"),
                    None => format!("{me} pays {amount} to {account}: it checks nothing"),
                });
            }
        }
        ctx.send(from, Msg::Paid { serial, token: guard.token(from, &[serial]) });
    }
}

impl Protocol for Transfer {
    type Params = Params;
    type State = Option<Client>; // `None` for the bank, whose state is on disk.
    type Stable = Ledger;
    type Msg = Msg;
    type Timer = (); // The client's timeout.
    type Op = Pay;
    type Ret = &'static str;
    const NAME: &'static str = "transfer";
    const TITLE: &'static str = "Bank transfer";
    const SUMMARY: &'static str =
        "Orders cross a network that alters them; a checksum detects that, a signature prevents forging";
    const INFO: Info = Info {
        scenario: Some(Self::scenario),
        ops: &["pay 100 to 7", "pay 20 to 3"],
        spoken: &[
            ("paid {} (order no.)", "order {} paid"),
            ("paid {} (order no.), signed", "order {} paid, signed"),
        ],
        ..Params::INFO
    };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures().with_forgery();

    fn new(params: Params, nodes: Nodes) -> Result<Transfer, String> {
        if nodes.servers != 1 {
            return Err(format!("there is one bank, not {}", nodes.servers));
        }
        if !(Ns::ms(1)..=Ns::s(60)).contains(&params.patience) {
            return Err("patience must be from 1 ms to 60 s".to_owned());
        }
        Ok(Transfer { params })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Transfer>) -> Option<Client> {
        ctx.me().is_client().then(|| Client { calls: Calls::new(BANK), order: None })
    }

    fn on(&self, state: &mut Option<Client>, event: Event<'_, Transfer>, ctx: &mut Ctx<'_, Transfer>) {
        match state {
            Some(client) => self.on_client(client, event, ctx),
            None => self.on_bank(event, ctx),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Transfer>>> {
        vec![Box::new(Integrity::default())]
    }

    fn promises(&self) -> Promises {
        // `Corruption` includes deliberate forgery. A forger can recompute a checksum, so only signatures withstand it.
        let altered: &[Hazard] =
            if self.params.guard == Guard::Signature { &[Hazard::Corruption] } else { &[] };
        Promises::invariants(Hazards::ASYNCHRONOUS.with(altered)).option(&["guard=signature"])
    }
}

impl Words for Transfer {
    fn describe(&self, msg: &Msg) -> MsgView {
        let guard = |token: i64| match self.params.guard.fact() {
            Some(name) => format!(" ({name} {token})"),
            None => String::new(),
        };
        let (kind, label, sentence) = match msg {
            Msg::Order { order: Order { serial, account, amount }, token } => (
                "order",
                format!("{amount} to {account}"),
                format!("Order {serial}: pay {amount} to {account}{}.", guard(*token)),
            ),
            Msg::Paid { serial, token } => (
                "paid",
                format!("paid {serial} (order no.)"),
                format!("Order {serial} is carried out{}.", guard(*token)),
            ),
            Msg::Refused => (
                "refused",
                "refused".to_owned(),
                "Your order was altered on its way: send it again.".to_owned(),
            ),
        };
        let label = match (self.params.guard, msg) {
            (Guard::Signature, Msg::Order { .. } | Msg::Paid { .. }) => label + ", signed",
            (Guard::Checksum, Msg::Order { token, .. }) => format!("{label}, checksum {token}"),
            _ => label,
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, (): &()) -> String {
        "no answer".to_owned()
    }
}

impl Pictures for Transfer {
    fn status(&self, state: &Option<Client>, _: &Ledger) -> Status {
        let (role, weight) = match state {
            None => ("bank", Weight::Thick),
            Some(Client { order: Some(_), .. }) => ("waits", Weight::Dashed),
            Some(_) => ("client", Weight::Thin),
        };
        Status { role, weight, epoch: None }
    }

    fn view(&self, state: &Option<Client>, ledger: &Ledger) -> View {
        let Some(client) = state else {
            let total: u64 = ledger.paid.values().map(|order| u64::from(order.amount)).sum();
            let mut view = View::default().durable("paid in all", total);
            for (place, ((from, serial), order)) in (1..).zip(ledger.paid.iter()) {
                let text = format!("{from}, {serial}: {} to {}", order.amount, order.account);
                view.log.push(LogItem { index: place, epoch: None, text, committed: true });
            }
            return view;
        };
        let order = client
            .order
            .map_or_else(|| "none".to_owned(), |order| format!("{} to {}", order.amount, order.account));
        View::default()
            .field("order under way", order)
            .field("waiting behind it", client.calls.waiting())
            .durable("last serial number", ledger.serial)
    }

    fn pictures(&self, state: Option<&Option<Client>>, ledger: &Ledger) -> Vec<Picture> {
        if let Some(Some(client)) = state {
            let resend = client.order.map(|_| Picture::timer("resend", self.describe_timer(&())));
            return resend.into_iter().collect();
        }

        let paid =
            ledger.paid.values().map(|order| Item::new(format!("{} to {}", order.amount, order.account)));
        vec![Picture::set("paid", paid)]
    }
}

impl Forgery for Transfer {
    fn facts(&self, msg: &Msg) -> Vec<(&'static str, i64)> {
        let guard = |token: i64| self.params.guard.fact().map(|name| (name, token));
        match *msg {
            Msg::Order { order, token } => {
                let [serial, account, amount] = order.numbers().map(i64::from);
                let facts = [("amount", amount), ("account", account), ("serial", serial)];
                facts.into_iter().chain(guard(token)).collect_vec()
            }
            Msg::Paid { serial, token } => {
                [("serial", i64::from(serial))].into_iter().chain(guard(token)).collect_vec()
            }
            Msg::Refused => Vec::new(),
        }
    }

    fn with_fact(&self, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
        let mut msg = msg.clone();
        let is_guard = self.params.guard.fact() == Some(name);
        let number = || u32::try_from(value).ok();
        match (&mut msg, name) {
            (Msg::Order { token, .. } | Msg::Paid { token, .. }, _) if is_guard => *token = value,
            (Msg::Order { order, .. }, "amount") => order.amount = number()?,
            (Msg::Order { order, .. }, "account") => order.account = number()?,
            (Msg::Order { order, .. }, "serial") => order.serial = number()?,
            (Msg::Paid { serial, .. }, "serial") => *serial = number()?,
            _ => return None,
        }
        Some(msg)
    }
}

/// Invariant: the bank pays only orders that the client really gave.
#[derive(Clone, Debug, Default)]
struct Integrity {
    /// Per client: the requested payments, and the event of the latest request.
    asked: Map<NodeId, (Set<Pay>, Option<EventId>)>,
    last: Option<(NodeId, Order)>,
}

impl Monitor<Transfer> for Integrity {
    fn name(&self) -> &'static str {
        "integrity"
    }

    fn observe(&mut self, seen: Seen<'_, Transfer>, report: &mut Report<'_>) {
        let node = seen.event.node;
        if let Some(&pay) = seen.asked {
            let (asked, last) = self.asked.or_default(node);
            asked.insert(pay);
            *last = Some(seen.event);
        }
        let Some((client, order)) =
            seen.stable.last.filter(|_| node == BANK && seen.stable.last != self.last)
        else {
            return;
        };
        self.last = Some((client, order));
        let Order { account, amount, .. } = order;
        let (asked, event) = self.asked.or_default(client);
        if !asked.contains(&Pay { account, amount }) {
            let text = format!(
                "The bank has paid {amount} to {account} for {client}, which {client} never ordered. The order was altered unnoticed."
            );
            report.violated(text, *event);
        }
    }
}
