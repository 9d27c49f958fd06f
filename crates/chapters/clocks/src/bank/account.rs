//! An account: it pays others at random, and takes part in snapshots.

use itertools::Itertools;
use lightcone_building_blocks::fifo::Channels;
use lightcone_sim::ids::OpId;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::{Ctx, NodeId, Ns};

use super::facts::AccountFact as Fact;
use super::messages::{Body, Ledger, Part, Snapshot, Timer, Total};
use super::{Bank, Method};

const PAYMENT_MAX: u64 = 30;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Account {
    pub books: Ledger,
    /// This account's recording for each initiator's latest snapshot.
    pub recordings: Map<NodeId, Recording>,
    /// The snapshot for which this account last recorded its state.
    pub last: Option<Snapshot>,
    /// The number of snapshots that this account has initiated.
    pub begun: u32,
    /// The parts reported so far for this account's own snapshot. `None` if none is in progress.
    pub gathered: Option<Map<NodeId, Part>>,
    /// The result of this account's last completed snapshot.
    pub result: Option<SnapshotTotals>,
    /// Queued snapshot requests. The snapshot in progress answers the first request in the queue.
    pub callers: Vec<OpId>,
    pub channels: Channels<Body>,
}

/// An account's part of a snapshot, while it is being recorded and after.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Recording {
    pub snapshot: Snapshot,
    pub part: Part,
    /// The peers whose marker has not arrived. Their payments are still being recorded.
    pub open: Set<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SnapshotTotals {
    pub snapshot: Snapshot,
    pub total: Total,
    pub balances: Map<NodeId, u64>,
    /// The money recorded on channels.
    pub on_the_way: u64,
}

impl Account {
    pub(super) fn new(bank: &Bank, channels: Channels<Body>, ctx: &mut Ctx<'_, Bank>) -> Account {
        let books = Ledger { balance: bank.params.initial, ..Ledger::default() };
        let account = Account {
            books,
            recordings: Map::new(),
            last: None,
            begun: 0,
            gathered: None,
            result: None,
            callers: Vec::new(),
            channels,
        };
        account.pay_later(bank, ctx);
        account
    }

    fn pay_later(&self, bank: &Bank, ctx: &mut Ctx<'_, Bank>) {
        let pause = bank.params.pause;
        if pause > Ns::ZERO {
            ctx.set_timer(Timer::Pay, pause, pause + pause);
        }
    }

    pub(super) fn pay(&mut self, bank: &Bank, ctx: &mut Ctx<'_, Bank>) {
        self.pay_later(bank, ctx);
        let peers = ctx.peers().collect_vec();
        let most = self.books.balance.min(PAYMENT_MAX);
        if peers.is_empty() || most == 0 {
            return ctx.report(Fact::CannotPay);
        }

        let to = peers[ctx.pick(peers.len() as u64) as usize];
        let amount = 1 + ctx.pick(most);
        self.books.balance -= amount;
        self.books.paid.or_default(to).add(amount);

        ctx.report(Fact::Pays { payee: to, amount, balance: self.books.balance });
        self.channels.send(to, Body::Pay(amount), ctx);
    }

    pub(super) fn handle(&mut self, bank: &Bank, from: NodeId, body: Body, ctx: &mut Ctx<'_, Bank>) {
        match body {
            Body::Pay(amount) => self.on_payment(from, amount, ctx),
            Body::Marker(snapshot) => self.on_marker(bank, from, snapshot, ctx),
            Body::WriteDown(snapshot) => self.record(bank, snapshot, None, ctx),
            Body::Report(snapshot, part) => self.gather(bank, from, snapshot, part, ctx),
            Body::Take(op) => {
                self.callers.push(op);
                self.begin(bank, ctx);
            }
            Body::Counted(..) => {}
        }
    }

    fn on_payment(&mut self, from: NodeId, amount: u64, ctx: &mut Ctx<'_, Bank>) {
        self.books.balance += amount;
        self.books.got.or_default(from).add(amount);

        for (_, recording) in
            self.recordings.iter_mut().filter(|(_, recording)| recording.open.contains(&from))
        {
            let payments = recording.part.channels.or_default(from);
            payments.push(amount);
            ctx.report(Fact::RecordsInFlight {
                snapshot: recording.snapshot,
                from,
                amount,
                index: payments.len(),
            });
        }
        ctx.report(Fact::Credits { amount, balance: self.books.balance });
    }

    fn begin(&mut self, bank: &Bank, ctx: &mut Ctx<'_, Bank>) {
        let me = ctx.me();
        if self.callers.is_empty() {
            return;
        }
        if self.gathered.is_some() {
            return ctx.report(Fact::QueuesCall);
        }

        self.begun += 1;
        self.gathered = Some(Map::new());
        self.record(bank, Snapshot { number: self.begun, initiator: me }, None, ctx);
    }

    /// Records the account's state and applies the *marker-sending rule*: a marker goes out on every channel before any
    /// other message. `via` is the sender of the marker that triggered this.
    fn record(&mut self, bank: &Bank, snapshot: Snapshot, via: Option<NodeId>, ctx: &mut Ctx<'_, Bank>) {
        let me = ctx.me();
        let with_markers = bank.params.snapshot == Method::ChandyLamport;
        let peers = ctx.peers().filter(|&peer| with_markers && Some(peer) != via);
        let open: Set<NodeId> = peers.collect();

        let part = Part { books: self.books.clone(), channels: Map::new() };
        self.recordings.insert(snapshot.initiator, Recording { snapshot, part, open });
        self.last = Some(snapshot);

        ctx.report(Fact::Records { snapshot, via, balance: self.books.balance, with_markers });

        if with_markers || snapshot.initiator == me {
            let body = if with_markers { Body::Marker(snapshot) } else { Body::WriteDown(snapshot) };
            for peer in ctx.peers() {
                self.channels.send(peer, body.clone(), ctx);
            }
        }
        self.finish_part(bank, snapshot, ctx);
    }

    /// The *marker-receiving rule*: a process that has not recorded its state does so, and records that channel as empty.
    /// Otherwise the channel's state is the messages received since it recorded.
    fn on_marker(&mut self, bank: &Bank, from: NodeId, snapshot: Snapshot, ctx: &mut Ctx<'_, Bank>) {
        let known = self.recordings.get_mut(&snapshot.initiator);
        let Some(recording) = known.filter(|recording| recording.snapshot >= snapshot) else {
            return self.record(bank, snapshot, Some(from), ctx);
        };

        if recording.snapshot == snapshot && recording.open.remove(&from) {
            ctx.report(Fact::ClosesChannel { from, recording });
            self.finish_part(bank, snapshot, ctx);
        }
    }

    fn finish_part(&mut self, bank: &Bank, snapshot: Snapshot, ctx: &mut Ctx<'_, Bank>) {
        let me = ctx.me();
        let Some(recording) = self.recordings.get(&snapshot.initiator) else { return };
        if !recording.open.is_empty() {
            return ctx.report(Fact::LacksMarkers { recording });
        }

        let part = recording.part.clone();
        if snapshot.initiator == me {
            ctx.report(Fact::KeepsOwnPart);
            self.gather(bank, me, snapshot, part, ctx);
        } else {
            ctx.report(Fact::ReportsPart { snapshot });
            self.channels.send(snapshot.initiator, Body::Report(snapshot, part), ctx);
        }
    }

    fn gather(&mut self, bank: &Bank, from: NodeId, snapshot: Snapshot, part: Part, ctx: &mut Ctx<'_, Bank>) {
        let Some(parts) = self.gathered.as_mut().filter(|_| snapshot.number == self.begun) else { return };
        parts.insert(from, part);

        if parts.len() < ctx.server_count() {
            return ctx.report(Fact::LacksParts { snapshot, parts });
        }

        let Some(parts) = self.gathered.take() else { return };
        let balances: Map<NodeId, u64> =
            parts.iter().map(|(&node, part)| (node, part.books.balance)).collect();
        let on_the_way = parts.values().map(Part::on_the_way).sum::<u64>();
        let counted = balances.values().sum::<u64>() + on_the_way;
        let total = Total { counted, issued: bank.issued() };
        let result = SnapshotTotals { snapshot, total, balances, on_the_way };

        ctx.report(Fact::Counts { result: &result, method: bank.params.snapshot });
        self.result = Some(result);
        if !self.callers.is_empty() {
            let op = self.callers.remove(0);
            self.channels.send(op.client, Body::Counted(op, total), ctx);
        }
        self.begin(bank, ctx);
    }
}
