//! FIFO channels, for protocols whose papers assume them.
//!
//! Lamport's mutual exclusion (1978) and Chandy and Lamport's snapshots (1985) assume that all messages between two
//! processes arrive, in the order sent. The simulated network reorders, duplicates and loses messages. So a channel
//! numbers its messages, buffers those that arrive early, and drops duplicates. A lost message blocks its channel for
//! ever, unless retransmission is on ([`Channels::new`]).

use lightcone_sim::protocol::MsgView;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Ns, Protocol};

/// The maximum number of messages that a channel retransmits at a time, oldest first.
const REPEATED_AT_ONCE: usize = 4;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Packet<M> {
    /// A message with its number on the channel, from 1.
    Numbered(u32, M),
    /// A cumulative acknowledgement. Sent only if retransmission is on.
    Received(u32),
}

impl<M> Packet<M> {
    /// Describes the packet for display, using `body` for the payload.
    pub fn describe(&self, body: impl FnOnce(&M) -> MsgView) -> MsgView {
        match self {
            Packet::Numbered(_, message) => body(message),
            Packet::Received(upto) => MsgView {
                kind: "received",
                label: format!("got {upto}"),
                sentence: format!("I have your messages up to number {upto}."),
                epoch: None,
                routine: true,
            },
        }
    }
}

/// The timer after which unacknowledged messages are repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Again;

/// One node's ends of its channels.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Channels<M> {
    /// The retransmission interval; 0: never retransmit.
    resend: Ns,
    /// Whether messages that arrive out of order are held back.
    in_order: bool,
    outgoing: Map<NodeId, Outgoing<M>>,
    incoming: Map<NodeId, Incoming<M>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Outgoing<M> {
    sent: u32,
    /// Unacknowledged messages; empty if retransmission is off.
    open: Vec<(u32, M)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Incoming<M> {
    /// All messages up to this number have arrived.
    upto: u32,
    /// Messages that arrived out of order.
    early: Map<u32, M>,
}

impl<M> Default for Outgoing<M> {
    fn default() -> Outgoing<M> {
        Outgoing { sent: 0, open: Vec::new() }
    }
}

impl<M> Default for Incoming<M> {
    fn default() -> Incoming<M> {
        Incoming { upto: 0, early: Map::new() }
    }
}

impl<M: Clone> Channels<M> {
    /// Creates channels that retransmit unacknowledged messages every `resend` of local time. With 0 there are no
    /// acknowledgements or retransmissions, as in the papers, and a lost message blocks its channel. With `in_order`
    /// false, messages are delivered on arrival, which deliberately breaks the papers' assumption.
    pub fn new(resend: Ns, in_order: bool) -> Channels<M> {
        Channels { resend, in_order, outgoing: Map::new(), incoming: Map::new() }
    }

    pub fn send<P>(&mut self, to: NodeId, message: M, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Msg = Packet<M>, Timer: From<Again>>,
    {
        let was_idle = self.is_idle();
        let channel = self.outgoing.or_default(to);
        channel.sent += 1;
        let number = channel.sent;
        if self.resend > Ns::ZERO {
            channel.open.push((number, message.clone()));
            if was_idle {
                ctx.set_timer_after(Again.into(), self.resend);
            }
        }
        ctx.send(to, Packet::Numbered(number, message));
    }

    fn is_idle(&self) -> bool {
        self.outgoing.values().all(|channel| channel.open.is_empty())
    }

    /// Handles a packet, and returns the messages that are ready for delivery, in order.
    pub fn receive<P>(&mut self, from: NodeId, packet: &Packet<M>, ctx: &mut Ctx<'_, P>) -> Vec<M>
    where
        P: Protocol<Msg = Packet<M>, Timer: From<Again>>,
    {
        match packet {
            Packet::Received(upto) => {
                self.outgoing.or_default(from).open.retain(|(number, _)| number > upto);
                if self.is_idle() {
                    ctx.cancel(Again.into());
                }
                Vec::new()
            }
            Packet::Numbered(number, message) => {
                let ready = self.incoming.or_default(from).take(*number, message, self.in_order);
                let upto = self.incoming.or_default(from).upto;
                if self.resend > Ns::ZERO {
                    ctx.send(from, Packet::Received(upto));
                }
                let number = *number;
                if ready.is_empty() && number > upto {
                    ctx.note(|| {
                        format!("{from}'s message {number} waits until its message {} has arrived.", upto + 1)
                    });
                } else if ready.is_empty() {
                    ctx.note(|| format!("{from}'s message {number} is a duplicate, and is ignored."));
                }
                ready
            }
        }
    }

    /// Retransmits unacknowledged messages. Call this when [`Again`] fires.
    pub fn repeat<P>(&mut self, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Msg = Packet<M>, Timer: From<Again>>,
    {
        for (&to, channel) in &self.outgoing {
            for (number, message) in channel.open.iter().take(REPEATED_AT_ONCE) {
                ctx.send(to, Packet::Numbered(*number, message.clone()));
            }
        }
        ctx.set_timer_after(Again.into(), self.resend);
    }

    /// The number of messages held back behind a gap.
    pub fn early(&self) -> usize {
        if self.in_order { self.incoming.values().map(|channel| channel.early.len()).sum() } else { 0 }
    }
}

impl<M: Clone> Incoming<M> {
    fn take(&mut self, number: u32, message: &M, in_order: bool) -> Vec<M> {
        let mut ready = Vec::new();
        if number <= self.upto || self.early.contains_key(&number) {
            return ready;
        }
        if !in_order {
            ready.push(message.clone());
        }
        self.early.insert(number, message.clone());
        while let Some(message) = self.early.remove(&(self.upto + 1)) {
            self.upto += 1;
            if in_order {
                ready.push(message);
            }
        }
        ready
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn handled(numbers: &[u32], in_order: bool) -> Vec<Vec<u32>> {
        let mut channel = Incoming::default();
        numbers.iter().map(|&number| channel.take(number, &number, in_order)).collect()
    }

    #[test]
    fn what_comes_early_waits_for_its_turn() {
        assert_eq!(handled(&[1, 3, 4, 2], true), [vec![1], vec![], vec![], vec![2, 3, 4]]);
        assert_eq!(handled(&[3, 1, 2], false), [vec![3], vec![1], vec![2]]);
    }

    #[test]
    fn a_copy_is_not_handled_again() {
        assert_eq!(handled(&[1, 1, 3, 3, 2, 3], true), [vec![1], vec![], vec![], vec![], vec![2, 3], vec![]]);
        assert_eq!(handled(&[2, 2, 1, 2, 1], false), [vec![2], vec![], vec![1], vec![], vec![]]);
    }
}
