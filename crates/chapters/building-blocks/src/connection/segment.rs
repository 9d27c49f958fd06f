//! The segments that endpoints exchange (RFC 9293 §3.1), and their display text.

use std::fmt;

use lightcone_sim::protocol::MsgView;

/// One endpoint's number for a connection, drawn at random for each attempt so that stale segments can be recognised.
/// Plays the role of TCP's initial sequence number (RFC 9293 §3.4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Number(pub u16);

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Identifies a connection by the numbers of both endpoints. In a segment, `mine` is the sender's number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Pair {
    pub mine: Number,
    pub yours: Number,
}

impl Pair {
    /// Returns the pair from the peer's point of view.
    pub(crate) fn turned(self) -> Pair {
        Pair { mine: self.yours, yours: self.mine }
    }

    /// Selects the connection's colour. Both endpoints compute the same value.
    fn epoch(self) -> u64 {
        u64::from(self.mine.0) + u64::from(self.yours.0)
    }
}

/// A message of the connection layer. Sequence numbers start at 1 and count messages, not bytes as in TCP.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Segment<M> {
    /// A message sent without a connection.
    Datagram(M),
    /// Requests a connection, with the sender's number for it.
    Syn(Number),
    SynAck(Pair),
    /// Acknowledges all messages before `next`.
    Ack {
        pair: Pair,
        /// The sequence number that is expected next (RCV.NXT).
        next: u32,
        /// The highest sequence number within the receive window.
        limit: u32,
    },
    Data {
        pair: Pair,
        seq: u32,
        msg: M,
    },
    /// Reset: the sender does not know this connection.
    Rst(Pair),
}

impl<M> Segment<M> {
    pub(super) fn message(&self) -> Option<&M> {
        match self {
            Segment::Datagram(msg) | Segment::Data { msg, .. } => Some(msg),
            _ => None,
        }
    }

    pub(super) fn carrying(&self, msg: M) -> Segment<M> {
        match *self {
            Segment::Data { pair, seq, .. } => Segment::Data { pair, seq, msg },
            _ => Segment::Datagram(msg),
        }
    }

    /// Describes the segment for display. `inside` describes the payload; `has_colour` colours the segment by its
    /// connection.
    pub(super) fn describe(&self, inside: impl Fn(&M) -> MsgView, has_colour: bool) -> MsgView {
        let described = match *self {
            Segment::Datagram(ref msg) => Segment::Datagram(inside(msg)),
            Segment::Syn(number) => Segment::Syn(number),
            Segment::SynAck(pair) => Segment::SynAck(pair),
            Segment::Ack { pair, next, limit } => Segment::Ack { pair, next, limit },
            Segment::Data { pair, seq, ref msg } => Segment::Data { pair, seq, msg: inside(msg) },
            Segment::Rst(pair) => Segment::Rst(pair),
        };
        described.view(has_colour)
    }
}

impl Segment<MsgView> {
    /// The non-generic part of `describe`, split off so that it is compiled once.
    fn view(self, has_colour: bool) -> MsgView {
        let colour = |pair: Pair| has_colour.then(|| pair.epoch());
        let make_view = |kind, label: String, sentence: String, epoch, routine| MsgView {
            kind,
            label,
            sentence,
            epoch,
            routine,
        };
        match self {
            Segment::Datagram(view) => view,
            Segment::Syn(number) => {
                let sentence = format!("I want to open a connection. I call it {number}.");
                make_view("SYN", format!("SYN {number}"), sentence, None, false)
            }
            Segment::SynAck(pair) => {
                let sentence = format!("Agreed: what you call {} I call {}.", pair.yours, pair.mine);
                make_view("SYN-ACK", format!("SYN-ACK {}", pair.mine), sentence, colour(pair), false)
            }
            Segment::Ack { pair, next, limit } => {
                let window = limit.saturating_add(1).saturating_sub(next);
                let label = if window == 0 { format!("ACK {next}, full") } else { format!("ACK {next}") };
                let sentence = format!(
                    "I have everything before {next}, and room for {window} more. \
                     That it has come does not say that the application has seen it."
                );
                make_view("ACK", label, sentence, colour(pair), true)
            }
            Segment::Data { pair, seq, msg: view } => {
                // The payload's label comes first: if space is short, only the first word is shown.
                let sentence = format!("Number {seq} of this connection: {}", view.sentence);
                let epoch = view.epoch.or_else(|| colour(pair));
                make_view(view.kind, format!("{} [{seq}]", view.label), sentence, epoch, view.routine)
            }
            Segment::Rst(pair) => {
                let sentence = format!("I know of no connection that you call {}.", pair.yours);
                make_view("RST", "RST".to_owned(), sentence, colour(pair), false)
            }
        }
    }
}
