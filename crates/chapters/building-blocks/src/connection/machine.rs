//! An endpoint's state machine: RFC 9293 §3.5 (handshake), §3.8 (retransmission, window) and §3.10.7 (arriving
//! segments).

use std::fmt;

use lightcone_sim::protocol::layer::Layer;
use lightcone_sim::{Ctx, Event, NodeId, Ns, Protocol};

use super::end::{End, Phase, Refused};
use super::segment::{Number, Pair, Segment};
use super::usual::{ConnectionDefaults, Transport};
use super::{Connected, Host, Timer};
use crate::list::List;

/// The cap on the retransmission time-out, as a multiple of its initial value.
const MAX_BACKOFF: u64 = 16;

type HostOf<P> = Host<<P as Protocol>::State, <P as Protocol>::Msg>;
type EndOf<P> = End<<P as Protocol>::Msg>;
type SegmentOf<P> = Segment<<P as Protocol>::Msg>;

/// Adds a note to the event. Routing all notes through this one closure reduces code size, since this file is compiled
/// once per protocol.
fn note<P: Protocol>(ctx: &mut Ctx<'_, P>, text: fmt::Arguments<'_>) {
    ctx.note(|| format!("{text}"));
}

/// Says what happens to the unacknowledged messages of a broken connection.
fn describe_unacknowledged(count: usize, resend: bool) -> String {
    match (count, resend) {
        (0, _) => "Every message was acknowledged.".to_owned(),
        (_, true) => format!("Unacknowledged: {count}, to be sent again on a new connection."),
        (_, false) => format!("Unacknowledged: {count}, given up. They may have arrived or not."),
    }
}

impl<P: Protocol, U: ConnectionDefaults> Connected<P, U> {
    /// Sends a message of the inner protocol, opening a connection if needed.
    pub(super) fn hand_in(&self, host: &mut HostOf<P>, to: NodeId, msg: P::Msg, ctx: &mut Ctx<'_, Self>) {
        // A node needs no connection to itself.
        if self.options.transport == Transport::Datagrams || to == ctx.me() {
            return ctx.send(to, Segment::Datagram(msg));
        }
        match host.ends.get_mut(&to) {
            Some(end) => {
                end.queue.push_back(msg);
                self.flush(to, end, ctx);
            }
            None => {
                let mut queue = List::new();
                queue.push_back(msg);
                self.open(host, to, queue, ctx);
            }
        }
    }

    fn end(&self, phase: Phase, queue: List<P::Msg>, ctx: &mut Ctx<'_, Self>) -> EndOf<P> {
        let number = Number(1_000 + ctx.pick(9_000) as u16);
        End::new(phase, number, queue, self.options.window, self.options.rto)
    }

    fn open(&self, host: &mut HostOf<P>, peer: NodeId, queue: List<P::Msg>, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let mut end = self.end(Phase::SynSent, queue, ctx);
        note(
            ctx,
            format_args!("{me} has no connection to {peer}, and opens one with the number {}.", end.mine),
        );
        ctx.send(peer, Segment::Syn(end.mine));
        self.watch(peer, &mut end, ctx);
        host.ends.insert(peer, end);
    }

    /// Sends queued messages as far as the peer's window allows.
    fn flush(&self, peer: NodeId, end: &mut EndOf<P>, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        while end.phase == Phase::Established && end.sent < end.limit && end.waiting() > 0 {
            end.sent += 1;
            Self::send_data(peer, end, end.sent, ctx);
        }
        if end.phase == Phase::Established && end.waiting() > 0 {
            let (waiting, flying) = (end.waiting(), end.in_flight());
            note(
                ctx,
                format_args!(
                    "{peer}'s window is full, with {flying} unacknowledged: {me} holds back {waiting}."
                ),
            );
        }
        self.watch(peer, end, ctx);
    }

    /// Keeps the retransmission timer running while a reply is outstanding (RFC 6298 §5).
    fn watch(&self, peer: NodeId, end: &mut EndOf<P>, ctx: &mut Ctx<'_, Self>) {
        let is_owed = end.is_owed();
        if is_owed && !end.timed {
            ctx.set_timer_after(Timer::Retransmission(peer), end.rto);
        } else if !is_owed && end.timed {
            ctx.cancel(Timer::Retransmission(peer));
        }
        end.timed = is_owed;
    }

    fn send_data(peer: NodeId, end: &EndOf<P>, seq: u32, ctx: &mut Ctx<'_, Self>) {
        if let Some(data) = end.data(seq) {
            ctx.send(peer, data);
        }
    }

    fn send_ack(&self, peer: NodeId, end: &EndOf<P>, ctx: &mut Ctx<'_, Self>) {
        let limit = end.room(self.options.window, self.options.read == Ns::ZERO);
        if let Some(pair) = end.pair() {
            ctx.send(peer, Segment::Ack { pair, next: end.received + 1, limit });
        }
    }

    pub(super) fn segment(
        &self,
        host: &mut HostOf<P>,
        from: NodeId,
        segment: &SegmentOf<P>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        match *segment {
            Segment::Datagram(ref msg) => self.step_inside(host, Event::Message { from, msg }, ctx),
            Segment::Syn(number) => self.syn(host, from, number, ctx),
            Segment::SynAck(pair) => self.syn_ack(host, from, pair, ctx),
            Segment::Ack { pair, next, limit } => {
                if let Some(end) = self.belongs(host, from, pair, ctx) {
                    self.ack(from, end, next, limit, ctx);
                }
            }
            Segment::Data { pair, seq, ref msg } => {
                if let Some(end) = self.belongs(host, from, pair, ctx) {
                    self.data(from, end, seq, msg, ctx);
                    self.read_on(host, from, ctx);
                }
            }
            Segment::Rst(pair) => {
                if host.ends.get(&from).is_some_and(|end| end.is(pair)) {
                    self.break_off(host, from, "has been reset", ctx);
                }
            }
        }
    }

    fn syn(&self, host: &mut HostOf<P>, from: NodeId, number: Number, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let agree = |end: &mut EndOf<P>, ctx: &mut Ctx<'_, Self>| {
            note(
                ctx,
                format_args!(
                    "{me} agrees to {from}'s connection {number}, and waits for an acknowledgement."
                ),
            );
            end.phase = Phase::SynReceived;
            end.yours = Some(number);
            ctx.send(from, Segment::SynAck(Pair { mine: end.mine, yours: number }));
            self.watch(from, end, ctx);
        };
        match host.ends.get_mut(&from) {
            None => {
                let mut end = self.end(Phase::SynReceived, List::new(), ctx);
                agree(&mut end, ctx);
                host.ends.insert(from, end);
            }
            // Simultaneous open (figure 7 of RFC 9293).
            Some(end) if end.phase == Phase::SynSent => agree(end, ctx),
            Some(end) if end.phase == Phase::SynReceived && end.yours == Some(number) => agree(end, ctx),
            Some(end) => {
                note(
                    ctx,
                    format_args!(
                        "{me} already has a connection with {from}. If {from} has forgotten it, {from} will reset it."
                    ),
                );
                self.send_ack(from, end, ctx);
            }
        }
    }

    fn syn_ack(&self, host: &mut HostOf<P>, from: NodeId, pair: Pair, ctx: &mut Ctx<'_, Self>) {
        let end = match host.ends.get_mut(&from) {
            Some(end) if end.phase == Phase::SynSent && end.mine == pair.yours || end.is(pair) => end,
            _ => return self.reset(host, from, pair, ctx),
        };
        end.yours = Some(pair.mine);
        self.establish(from, end, ctx);
        self.send_ack(from, end, ctx);
        self.flush(from, end, ctx);
    }

    fn establish(&self, peer: NodeId, end: &mut EndOf<P>, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        if end.phase == Phase::Established {
            return;
        }
        if let Some(Pair { mine, yours }) = end.pair() {
            note(
                ctx,
                format_args!(
                    "The connection is established: its number is {mine} at {me}, and {yours} at {peer}."
                ),
            );
        }
        end.phase = Phase::Established;
        (end.tries, end.rto) = (0, self.options.rto);
        self.restart(peer, end, ctx);
    }

    fn restart(&self, peer: NodeId, end: &mut EndOf<P>, ctx: &mut Ctx<'_, Self>) {
        if end.is_owed() {
            end.timed = false;
        }
        self.watch(peer, end, ctx);
    }

    /// Returns the endpoint for an incoming segment, and marks it established. If the segment belongs to an unknown
    /// connection, replies with a reset and returns `None`.
    fn belongs<'a>(
        &self,
        host: &'a mut HostOf<P>,
        from: NodeId,
        pair: Pair,
        ctx: &mut Ctx<'_, Self>,
    ) -> Option<&'a mut EndOf<P>> {
        if !host.ends.get(&from).is_some_and(|end| end.is(pair)) {
            self.reset(host, from, pair, ctx);
            return None;
        }
        let end = host.ends.get_mut(&from)?;
        self.establish(from, end, ctx);
        Some(end)
    }

    fn reset(&self, host: &mut HostOf<P>, to: NodeId, pair: Pair, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        note(ctx, format_args!("{me} does not know {to}'s connection {}, and resets it.", pair.mine));
        ctx.send(to, Segment::Rst(pair.turned()));
        // The stray segment shows that the peer is reachable. If this node's own SYN is still unanswered, reset the
        // back-off so that the SYN is resent soon (figure 9 of RFC 9293).
        if let Some(end) = host.ends.get_mut(&to)
            && end.phase == Phase::SynSent
        {
            (end.tries, end.rto) = (0, self.options.rto);
            self.restart(to, end, ctx);
        }
    }

    fn ack(&self, from: NodeId, end: &mut EndOf<P>, next: u32, limit: u32, ctx: &mut Ctx<'_, Self>) {
        let was_shut = end.limit <= end.acked;
        end.tries = 0;
        end.limit = end.limit.max(limit);
        let news = end.acknowledged(next);
        if news {
            end.rto = self.options.rto;
        }
        // Retransmit without waiting for the timer in two cases: the ACK covers only some of the messages sent before
        // the last time-out (RFC 6582), or a closed window has reopened and its probe is still unacknowledged.
        let is_missing = news && end.acked < end.recover || was_shut && end.limit > end.acked;
        if is_missing && end.in_flight() > 0 {
            end.rto = self.options.rto;
            Self::send_data(from, end, end.acked + 1, ctx);
            self.restart(from, end, ctx);
        } else if news {
            self.restart(from, end, ctx);
        }
        self.flush(from, end, ctx);
    }

    /// Handles a data segment. The message is acknowledged on arrival, even if the application never reads it.
    fn data(&self, from: NodeId, end: &mut EndOf<P>, seq: u32, msg: &P::Msg, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let room = end.room(self.options.window, self.options.read == Ns::ZERO);
        let refused = end.take_in(seq, msg, room).err();
        let missing = end.received + 1;
        match refused {
            Some(Refused::Known) => {
                note(ctx, format_args!("{me} drops segment {seq}: it is a duplicate."));
            }
            Some(Refused::NoRoom) => note(ctx, format_args!("{me} drops segment {seq}: its window is full.")),
            Some(Refused::Early) => {
                note(ctx, format_args!("{me} holds segment {seq} until segment {missing} arrives."));
            }
            None => {}
        }
        self.send_ack(from, end, ctx);
    }

    /// Delivers in-order messages to the inner protocol: at once, or at the pace set by `options.read`.
    fn read_on(&self, host: &mut HostOf<P>, from: NodeId, ctx: &mut Ctx<'_, Self>) {
        let pace = self.options.read;
        if pace == Ns::ZERO {
            while let Some(msg) = host.ends.get_mut(&from).and_then(End::read) {
                self.step_inside(host, Event::Message { from, msg: &msg }, ctx);
            }
        } else if let Some(end) = host.ends.get_mut(&from)
            && !end.reading
        {
            end.reading = !end.inbox.is_empty();
            if end.reading {
                ctx.set_timer_after(Timer::Read(from), pace);
            }
        }
    }

    /// Handles the read timer: delivers one message, and tells the peer if that reopens the window.
    pub(super) fn reads(&self, host: &mut HostOf<P>, from: NodeId, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let Some(end) = host.ends.get_mut(&from) else { return };
        end.reading = false;
        let was_full = end.room(self.options.window, false) <= end.received;
        let msg = end.read();
        if was_full {
            note(ctx, format_args!("{me} tells {from} that its window is open again."));
            self.send_ack(from, end, ctx);
        }
        if let Some(msg) = &msg {
            self.step_inside(host, Event::Message { from, msg }, ctx);
        }
        self.read_on(host, from, ctx);
    }

    pub(super) fn time_out(&self, host: &mut HostOf<P>, peer: NodeId, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let Some(end) = host.ends.get_mut(&peer) else { return };
        end.timed = false;
        if end.tries >= self.options.retries {
            return self.break_off(host, peer, "has timed out", ctx);
        }
        end.tries += 1;
        let (rto, most) = (end.rto, self.options.rto.0.saturating_mul(MAX_BACKOFF));
        end.rto = Ns(rto.0.saturating_mul(2).min(most));
        let again = match (end.phase, end.yours) {
            (Phase::SynSent, _) => Some(Segment::Syn(end.mine)),
            (Phase::SynReceived, Some(yours)) => Some(Segment::SynAck(Pair { mine: end.mine, yours })),
            _ => {
                // If nothing is in flight, the timer was running because the peer's window is closed. In that case,
                // send the next message as a window probe.
                end.sent = end.sent.max(end.acked + 1);
                end.recover = end.sent;
                end.data(end.acked + 1)
            }
        };
        let doubled = end.rto;
        note(
            ctx,
            format_args!(
                "{peer} has not answered within {rto}: {me} retransmits, and doubles its timeout to {doubled}."
            ),
        );
        if let Some(segment) = again {
            ctx.send(peer, segment);
        }
        self.watch(peer, end, ctx);
    }

    /// Tears down a connection. Unacknowledged messages may or may not have arrived; they are resent if `resend` is
    /// set.
    fn break_off(&self, host: &mut HostOf<P>, peer: NodeId, why: &str, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let Some(end) = host.ends.remove(&peer) else { return };
        if end.timed {
            ctx.cancel(Timer::Retransmission(peer));
        }
        if end.reading {
            ctx.cancel(Timer::Read(peer));
        }
        host.broken += 1;
        let (name, count, resend) = (end.mine, end.queue.len(), self.options.resend);
        ctx.note(|| {
            format!("{me}'s connection {name} with {peer} {why}. {}", describe_unacknowledged(count, resend))
        });
        if resend && count > 0 {
            self.open(host, peer, end.queue, ctx);
        } else {
            host.given_up += count as u32;
        }
    }
}
