//! The network: addresses, latencies, cut links, and the journal. It reads no clock and does no I/O.
//!
//! As in Maelstrom, a receiver takes the message that is due first, and waits out its latency before it takes another. So a slow
//! message holds up later ones, even those of clients. The stable latencies that Gossip Glomers asks for depend on this.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use rand::RngExt;

use super::lag::Delays;
use super::{Random, Stream, limits, nanos};
use crate::options::{Distribution, Options, SERVICES};
use crate::record::{
    Counts, Fate, FaultKind, Journal, Loss, Message, MessageId, Nanos, Party, PartyId, Role,
};

const MILLISECOND: Nanos = 1_000_000;

/// A message in flight. Packets are ordered by due time, then by id.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Packet {
    due: Nanos,
    pub id: MessageId,
    is_copy: bool,
    pub src: PartyId,
    pub dest: PartyId,
    pub body: Box<str>,
}

impl Packet {
    fn size(&self) -> usize {
        self.body.len() + limits::OVERHEAD_BYTES
    }
}

#[derive(Default)]
struct Inbox {
    /// The next message to be delivered. The receiver takes no other from `waiting` until this one's latency has
    /// passed.
    taken: Option<Packet>,
    waiting: BinaryHeap<Reverse<Packet>>,
    /// Whether the receiver is a node that is down, or a closed client.
    is_closed: bool,
}

pub(super) struct Network {
    pub parties: Vec<Party>,
    pub journal: Journal,
    pub delays: Delays,
    /// The lines for `--log-net-send` and `--log-net-recv` that have not been printed.
    pub log: Vec<String>,
    logs_sends: bool,
    logs_deliveries: bool,
    addresses: BTreeMap<String, PartyId>,
    node_count: usize,
    inboxes: Vec<Inbox>,
    /// The due time and receiver of each inbox's `taken` message.
    arrivals: BinaryHeap<Reverse<(Nanos, PartyId)>>,
    /// Duplicated and reordered messages. These enter an inbox only when due, so they never delay other messages.
    detours: BinaryHeap<Reverse<Packet>>,
    /// The number of faults that cut each direction, at `src * node_count + dest`.
    cuts: Vec<u8>,
    loss: f64,
    duplicate: f64,
    reorder: f64,
    latency: Nanos,
    distribution: Distribution,
    random: Random,
    bytes_in_flight: usize,
    bytes_in_journal: usize,
}

impl Network {
    pub fn new(options: &Options) -> Network {
        let node_count = options.test.nodes.len();
        let mut network = Network {
            parties: Vec::new(),
            journal: Journal::default(),
            delays: Delays::new(),
            log: Vec::new(),
            logs_sends: options.log_net_send,
            logs_deliveries: options.log_net_recv,
            addresses: BTreeMap::new(),
            node_count,
            inboxes: Vec::new(),
            arrivals: BinaryHeap::new(),
            detours: BinaryHeap::new(),
            cuts: vec![0; node_count * node_count],
            loss: 0.0,
            duplicate: 0.0,
            reorder: 0.0,
            latency: nanos(options.test.latency),
            distribution: options.distribution,
            random: Stream::Network.of(options),
            bytes_in_flight: 0,
            bytes_in_journal: 0,
        };
        for name in &options.test.nodes {
            network.add(name.clone(), Role::Node);
        }
        for name in SERVICES {
            network.add(name.to_owned(), Role::Service);
        }
        network
    }

    fn add(&mut self, name: String, role: Role) -> PartyId {
        let party = self.parties.len() as PartyId;
        self.addresses.insert(name.clone(), party);
        self.parties.push(Party { name, role });
        self.inboxes.push(Inbox::default());
        party
    }

    /// Adds the next client: `c0`, `c1`, …
    pub fn add_client(&mut self, node: PartyId) -> PartyId {
        let number = self.parties.len() - self.node_count - SERVICES.len();
        self.add(format!("c{number}"), Role::Client { node })
    }

    pub fn find(&self, name: &str) -> Option<PartyId> {
        self.addresses.get(name).copied()
    }

    pub fn name(&self, party: PartyId) -> &str {
        &self.parties[party as usize].name
    }

    pub fn role(&self, party: PartyId) -> Role {
        self.parties[party as usize].role
    }

    pub fn is_client(&self, party: PartyId) -> bool {
        matches!(self.role(party), Role::Client { .. })
    }

    /// Drops the party's queued messages, and all new ones until `reopen`.
    pub fn close(&mut self, now: Nanos, party: PartyId) {
        let closed = Inbox { is_closed: true, ..Inbox::default() };
        let inbox = std::mem::replace(&mut self.inboxes[party as usize], closed);
        if inbox.taken.is_some() {
            self.arrivals.retain(|arrival| arrival.0.1 != party);
        }
        for packet in inbox.taken.into_iter().chain(inbox.waiting.into_iter().map(|packet| packet.0)) {
            self.bytes_in_flight -= packet.size();
            self.lose(now, &packet, Loss::Down);
        }
    }

    pub fn reopen(&mut self, party: PartyId) {
        self.inboxes[party as usize].is_closed = false;
    }

    pub fn set_fault(&mut self, fault: &FaultKind, is_on: bool) {
        let share = |share: f64| if is_on { share } else { 0.0 };
        match *fault {
            FaultKind::Partition { ref cut, .. } => {
                for &(src, dest) in cut {
                    let count = &mut self.cuts[src as usize * self.node_count + dest as usize];
                    *count = if is_on { *count + 1 } else { *count - 1 };
                }
            }
            FaultKind::Loss(probability) => self.loss = share(probability),
            FaultKind::Duplicate(probability) => self.duplicate = share(probability),
            FaultKind::Reorder(probability) => self.reorder = share(probability),
            FaultKind::Kill(_) | FaultKind::Pause(_) => {}
        }
    }

    /// Whether the next message between nodes or services will be lost for lack of memory.
    pub fn is_full(&self) -> bool {
        self.bytes_in_flight >= limits::MAX_IN_FLIGHT_BYTES
    }

    pub fn send(&mut self, now: Nanos, src: PartyId, dest: PartyId, body: &str) -> MessageId {
        let id = self.journal.clients.sent + self.journal.servers.sent;
        let has_client = self.is_client(src) || self.is_client(dest);
        let latency = if has_client { 0 } else { self.draw_latency() };
        let mut packet = Packet { due: now + latency, id, is_copy: false, src, dest, body: body.into() };
        self.counts(&packet).sent += 1;
        if self.bytes_in_journal < limits::MAX_JOURNAL_BYTES {
            self.bytes_in_journal += packet.size();
            let (fate, body) = (Fate::InFlight, body.into());
            self.journal.messages.push(Message { src, dest, sent: now, fate, copy_delivered: None, body });
        }
        if self.logs_sends {
            self.log.push(format!("send {id}: {} → {} {body}", self.name(src), self.name(dest)));
        }
        let is_exposed = src != dest && self.link(&packet).is_some();
        if self.is_full() && !self.is_client(dest) {
            self.lose(now, &packet, Loss::Overflow);
        } else if is_exposed && self.happens(self.loss) {
            self.lose(now, &packet, Loss::Random);
        } else {
            if is_exposed && self.happens(self.duplicate) {
                let copy = Packet { due: packet.due + self.draw_detour(), is_copy: true, ..packet.clone() };
                self.bytes_in_flight += copy.size();
                self.detours.push(Reverse(copy));
            }
            self.bytes_in_flight += packet.size();
            if is_exposed && self.happens(self.reorder) {
                packet.due += self.draw_detour();
                self.detours.push(Reverse(packet));
            } else {
                self.enqueue(now, packet);
            }
        }
        id
    }

    /// Returns the time at which `arrival` must next be called.
    pub fn next_due(&self) -> Option<Nanos> {
        let arrival = self.arrivals.peek().map(|arrival| arrival.0.0);
        arrival.into_iter().chain(self.detours.peek().map(|packet| packet.0.due)).min()
    }

    /// The next message that is due. The caller passes it to [`Network::deliver`] or [`Network::lose`].
    pub fn arrival(&mut self, now: Nanos) -> Option<Packet> {
        while self.detours.peek().is_some_and(|packet| packet.0.due <= now) {
            let packet = self.detours.pop()?.0;
            self.enqueue(now, packet);
        }
        let &Reverse((due, dest)) = self.arrivals.peek().filter(|arrival| arrival.0.0 <= now)?;
        self.arrivals.pop();
        let packet = self.inboxes[dest as usize].taken.take()?;
        self.bytes_in_flight -= packet.size();
        if self.latency > 0 && !self.is_client(packet.src) && !self.is_client(dest) {
            self.delays.add(now - due);
        }
        self.take_next(now, due, dest);
        Some(packet)
    }

    pub fn deliver(&mut self, now: Nanos, packet: &Packet) {
        self.counts(packet).received += 1;
        if self.logs_deliveries {
            let Packet { id, src, dest, body, .. } = packet;
            self.log.push(format!("recv {id}: {} → {} {body}", self.name(*src), self.name(*dest)));
        }
        match self.journal.messages.get_mut(packet.id as usize) {
            // Whichever copy arrives first counts as the original.
            Some(message) if matches!(message.fate, Fate::Delivered(_)) => message.copy_delivered = Some(now),
            Some(message) => message.fate = Fate::Delivered(now),
            None => {}
        }
    }

    pub fn lose(&mut self, now: Nanos, packet: &Packet, loss: Loss) {
        let message = self.journal.messages.get_mut(packet.id as usize);
        if let Some(message) = message.filter(|message| !packet.is_copy && message.fate == Fate::InFlight) {
            message.fate = Fate::Lost(now, loss);
        }
    }

    fn enqueue(&mut self, now: Nanos, packet: Packet) {
        let dest = packet.dest;
        let inbox = &mut self.inboxes[dest as usize];
        if inbox.is_closed {
            self.bytes_in_flight -= packet.size();
            return self.lose(now, &packet, Loss::Down);
        }
        inbox.waiting.push(Reverse(packet));
        if inbox.taken.is_none() {
            self.take_next(now, 0, dest);
        }
    }

    /// Takes the next message from the inbox of `dest`, to arrive no earlier than `free_at`. Messages on cut links are
    /// dropped here.
    fn take_next(&mut self, now: Nanos, free_at: Nanos, dest: PartyId) {
        while let Some(Reverse(packet)) = self.inboxes[dest as usize].waiting.pop() {
            if self.link(&packet).is_none_or(|link| self.cuts[link] == 0) {
                self.arrivals.push(Reverse((packet.due.max(free_at), dest)));
                self.inboxes[dest as usize].taken = Some(packet);
                return;
            }
            self.bytes_in_flight -= packet.size();
            self.lose(now, &packet, Loss::Partition);
        }
    }

    /// The index into `cuts`, if the packet goes from a node to a node.
    fn link(&self, packet: &Packet) -> Option<usize> {
        let (src, dest) = (packet.src as usize, packet.dest as usize);
        (src.max(dest) < self.node_count).then(|| src * self.node_count + dest)
    }

    fn counts(&mut self, packet: &Packet) -> &mut Counts {
        let has_client = self.is_client(packet.src) || self.is_client(packet.dest);
        if has_client { &mut self.journal.clients } else { &mut self.journal.servers }
    }

    fn happens(&mut self, probability: f64) -> bool {
        probability > 0.0 && self.random.random_bool(probability)
    }

    /// Draws a latency. Random latencies are rounded down to whole milliseconds, as in Maelstrom.
    fn draw_latency(&mut self) -> Nanos {
        let factor = match self.distribution {
            Distribution::Constant => return self.latency,
            Distribution::Uniform => 2.0 * self.random.random::<f64>(),
            Distribution::Exponential => -(1.0 - self.random.random::<f64>()).ln(),
        };
        (factor * self.latency as f64) as Nanos / MILLISECOND * MILLISECOND
    }

    /// The extra delay of a copy or a reordered message: up to 200 ms plus two latencies.
    fn draw_detour(&mut self) -> Nanos {
        self.random.random_range(MILLISECOND..=200 * MILLISECOND + 2 * self.latency)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn network(flags: &str) -> Network {
        Network::new(&Options::parse(format!("test --bin x --seed 1 {flags}").split_whitespace()).unwrap())
    }

    /// Delivers everything at its due time, and returns each delivery's millisecond and id.
    fn drain(network: &mut Network) -> Vec<(Nanos, MessageId)> {
        let (mut now, mut deliveries) = (0, Vec::new());
        while let Some(due) = network.next_due() {
            now = due.max(now);
            while let Some(packet) = network.arrival(now) {
                network.deliver(now, &packet);
                deliveries.push((now / MILLISECOND, packet.id));
            }
        }
        assert_eq!(network.bytes_in_flight, 0);
        deliveries
    }

    #[test]
    fn a_slow_message_holds_up_a_client_but_only_at_its_receiver() {
        let mut network = network("--latency 100");
        let client = network.add_client(1);
        network.send(0, 0, 1, "{}");
        network.send(10 * MILLISECOND, 2, 1, "{}");
        network.send(20 * MILLISECOND, client, 1, "{}");
        network.send(30 * MILLISECOND, client, 2, "{}");
        assert_eq!(drain(&mut network), [(30, 3), (100, 0), (100, 2), (110, 1)]);
    }

    #[test]
    fn latencies_have_their_mean_and_range() {
        for (name, longest) in [("constant", 100..=100), ("uniform", 195..=200), ("exponential", 600..=2000)]
        {
            let mut network = network(&format!("--latency 100 --latency-dist {name}"));
            let drawn: Vec<Nanos> = (0..10_000).map(|_| network.draw_latency() / MILLISECOND).collect();
            assert!((97..=102).contains(&(drawn.iter().sum::<Nanos>() / 10_000)), "{name}");
            assert!(longest.contains(drawn.iter().max().unwrap()), "{name}");
        }
    }

    #[test]
    fn faults_affect_their_share_of_messages_between_nodes_only() {
        let deliveries = |fault: FaultKind, dest: PartyId| {
            let mut network = network("");
            network.set_fault(&fault, true);
            for time in 0..1000 {
                network.send(time, 0, dest, "{}");
            }
            drain(&mut network).into_iter().map(|(_, id)| id).collect::<Vec<_>>()
        };
        assert!((750..850).contains(&deliveries(FaultKind::Loss(0.2), 1).len()));
        assert!((1150..1250).contains(&deliveries(FaultKind::Duplicate(0.2), 1).len()));
        let reordered = deliveries(FaultKind::Reorder(0.2), 1);
        assert!(reordered.len() == 1000 && !reordered.is_sorted());
        assert_eq!(deliveries(FaultKind::Partition { shape: "one-way", cut: vec![(0, 1)] }, 1).len(), 0);
        assert_eq!(deliveries(FaultKind::Partition { shape: "one-way", cut: vec![(1, 0)] }, 1).len(), 1000);
        let lin_kv = 5;
        assert_eq!(deliveries(FaultKind::Loss(1.0), lin_kv).len(), 1000);
    }

    #[test]
    fn a_flood_fills_neither_the_network_nor_the_journal() {
        let mut network = network("--latency 1000");
        let body = "x".repeat(limits::MIB);
        for time in 0..200 {
            network.send(time, 0, 1, &body);
        }
        assert_eq!((network.journal.servers.sent, network.journal.omitted()), (200, 72));
        assert_eq!(drain(&mut network).len(), 128);
    }
}
