//! One endpoint of a connection: the transmission control block of RFC 9293 §3.3.1.

use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::sorted::Map;
use lightcone_sim::{NodeId, Ns};

use super::segment::{Number, Pair, Segment};
use crate::list::List;

/// The handshake state of an endpoint. There is no CLOSED state: a node without an endpoint for a peer counts as
/// CLOSED, and accepts that peer's SYN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Phase {
    SynSent,
    SynReceived,
    Established,
}

impl Phase {
    const fn word(self) -> &'static str {
        match self {
            Phase::SynSent => "SYN-SENT",
            Phase::SynReceived => "SYN-RECEIVED",
            Phase::Established => "ESTABLISHED",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct End<M: Clone> {
    pub(super) phase: Phase,
    pub(super) mine: Number,
    /// The peer's number for the connection; `None` until its SYN or SYN-ACK arrives.
    pub(super) yours: Option<Number>,

    /// The last message that the other end has acknowledged (SND.UNA − 1).
    pub(super) acked: u32,
    /// The highest sequence number sent (SND.NXT − 1).
    pub(super) sent: u32,
    /// The highest sequence number within the peer's window (SND.UNA + SND.WND − 1).
    pub(super) limit: u32,
    /// Messages from `acked + 1` on: first those in flight, then those not yet sent.
    pub(super) queue: List<M>,
    /// Messages up to this sequence number were sent before the last time-out, and may be lost.
    pub(super) recover: u32,
    pub(super) rto: Ns,
    /// The number of consecutive unanswered retransmissions.
    pub(super) tries: u32,
    /// Whether the retransmission timer is set.
    pub(super) timed: bool,

    /// The highest sequence number received without a gap (RCV.NXT − 1).
    pub(super) received: u32,
    /// The highest sequence number that the application has read.
    pub(super) read: u32,
    /// Messages received in order but not yet read.
    pub(super) inbox: List<M>,
    /// Messages received out of order, by sequence number.
    pub(super) early: Map<u32, M>,
    /// Whether the application is busy reading.
    pub(super) reading: bool,
}

impl<M: Clone> End<M> {
    pub(super) fn new(phase: Phase, mine: Number, queue: List<M>, window: u32, rto: Ns) -> End<M> {
        End {
            phase,
            mine,
            yours: None,
            acked: 0,
            sent: 0,
            limit: window,
            queue,
            recover: 0,
            rto,
            tries: 0,
            timed: false,
            received: 0,
            read: 0,
            inbox: List::new(),
            early: Map::new(),
            reading: false,
        }
    }

    /// The connection's identifier; `None` until the peer's number is known.
    pub fn pair(&self) -> Option<Pair> {
        self.yours.map(|yours| Pair { mine: self.mine, yours })
    }

    /// Whether an incoming segment that carries `pair` belongs to this connection.
    pub(super) fn is(&self, pair: Pair) -> bool {
        self.pair() == Some(pair.turned())
    }

    pub(crate) fn in_flight(&self) -> u32 {
        self.sent - self.acked
    }

    pub(crate) fn waiting(&self) -> u32 {
        (self.queue.len() as u32).saturating_sub(self.in_flight())
    }

    /// Whether a reply from the peer is outstanding, so that the retransmission timer must run. The timer also runs
    /// while the window is closed, because the window update may be lost (RFC 9293 §3.8.6.1).
    pub(super) fn is_owed(&self) -> bool {
        self.phase != Phase::Established || !self.queue.is_empty()
    }

    pub(super) fn data(&self, seq: u32) -> Option<Segment<M>> {
        let msg = self.queue.get(seq.checked_sub(self.acked + 1)? as usize)?.clone();
        Some(Segment::Data { pair: self.pair()?, seq, msg })
    }

    /// Drops the messages before `next` from the queue. Returns whether any were newly acknowledged.
    pub(super) fn acknowledged(&mut self, next: u32) -> bool {
        let acked = next.saturating_sub(1).min(self.sent);
        let news = acked > self.acked;
        while self.acked < acked {
            self.queue.pop_front();
            self.acked += 1;
        }
        news
    }

    /// The highest sequence number within the receive window. With `reads_at_once`, received messages count as already
    /// read, so they do not fill the window.
    pub(super) fn room(&self, window: u32, reads_at_once: bool) -> u32 {
        window + if reads_at_once { self.received } else { self.read }
    }

    /// Buffers an incoming message. Returns an error unless the message is next in order.
    pub(super) fn take_in(&mut self, seq: u32, msg: &M, room: u32) -> Result<(), Refused> {
        if seq <= self.received || self.early.contains_key(&seq) {
            return Err(Refused::Known);
        }
        if seq > room {
            return Err(Refused::NoRoom);
        }
        self.early.insert(seq, msg.clone());
        while let Some(msg) = self.early.remove(&(self.received + 1)) {
            self.received += 1;
            self.inbox.push_back(msg);
        }
        if seq > self.received { Err(Refused::Early) } else { Ok(()) }
    }

    pub(super) fn read(&mut self) -> Option<M> {
        let msg = self.inbox.pop_front()?;
        self.read += 1;
        Some(msg)
    }

    pub(super) fn summary(&self) -> Summary {
        let End { phase, mine, yours, sent, limit, received, .. } = *self;
        let (in_flight, waiting) = (self.in_flight(), self.waiting());
        let (unread, early) = (self.inbox.len(), self.early.len());
        Summary { phase, mine, yours, sent, limit, in_flight, waiting, received, unread, early }
    }
}

/// An endpoint's counters. Not generic over the message type, so the formatting code is compiled once.
pub(super) struct Summary {
    phase: Phase,
    mine: Number,
    yours: Option<Number>,
    sent: u32,
    limit: u32,
    in_flight: u32,
    waiting: u32,
    received: u32,
    unread: usize,
    early: usize,
}

/// Draws a node's buffered messages, summed over its connections; `None` if it has no connection.
pub(super) fn picture(ends: &mut dyn Iterator<Item = Summary>) -> Option<Picture> {
    let held = ends.map(|end| [end.in_flight as usize, end.waiting as usize, end.early]);
    let counts = held.reduce(|sum, more| [0, 1, 2].map(|index| sum[index] + more[index]))?;
    let counts = counts.into_iter().zip(["unacked", "waiting", "early"]).filter(|(count, _)| *count > 0);
    let item = |(count, what)| Item::new(format!("{count} {what}")).standing(Standing::Tentative);
    Some(Picture::set("buffers", counts.map(item)))
}

impl Summary {
    pub(super) fn in_words(self, peer: NodeId) -> String {
        let Summary { phase, mine, yours, sent, limit, in_flight, waiting, received, unread, early } = self;
        let name = yours.map_or_else(|| mine.to_string(), |yours| format!("{mine}–{yours}"));
        let (phase, window) = (phase.word(), limit.saturating_sub(sent));
        let mut text =
            format!("{peer}: {name} {phase}, sent {sent}, unacknowledged {in_flight}, window {window}");
        if waiting > 0 {
            text += &format!(", waiting {waiting}");
        }
        text += &format!(", received {received}");
        if unread > 0 {
            text += &format!(", unread {unread}");
        }
        if early > 0 {
            text += &format!(", early {early}");
        }
        text
    }
}

/// The reason why an incoming message is not delivered to the application yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Refused {
    /// The message is a duplicate.
    Known,
    /// The message is beyond the receive window.
    NoRoom,
    /// The message is out of order, and is buffered until the gap is filled.
    Early,
}
