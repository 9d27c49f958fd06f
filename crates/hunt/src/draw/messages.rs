use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::promise::Hazard;
use lightcone_sim::trace::{Cause, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario};

use super::faults::{Aim, Kind};
use crate::coverage::{self, Moment};
use crate::script::Writer;

impl Aim<'_> {
    /// Drops or delays either the message that the target event receives, or some that it sends.
    pub fn touch_messages(&mut self, writer: &mut Writer<'_>, kind: Kind, until: Ns) -> Option<()> {
        let (trace, event) = (self.trace(), self.moment.1);
        let mut messages: Vec<MsgId> = trace.sends(event).map(|seq| MsgId::new(event.node, seq)).collect();
        if messages.is_empty() || self.dice.percent(30) {
            messages = vec![received(trace, event)?];
        }
        // Leave a random subset of the messages unharmed, but never all of them.
        let spared = self.dice.index_of(messages.len());
        for _ in 0..spared {
            messages.swap_remove(self.dice.index_of(messages.len()));
        }
        for message in messages {
            let sent = trace.message(message).filter(|record| !record.by_hand)?.sent.0;
            if kind == Kind::Lose { writer.lose(message, sent) } else { writer.delay(message, sent, until) }
        }
        Some(())
    }

    /// Replays old messages of one kind: those to `node`, those from it, or any. A duplicate has no effect before it
    /// arrives, so the run up to the target moment is unchanged.
    pub fn repeat(&mut self, writer: &mut Writer<'_>, node: NodeId, at: Ns) -> Option<()> {
        let trace = self.trace();
        let last = EventId { node, index: trace.node_count_until(node, Key::end_of(at)) };
        let changed = trace.event(EventId { node, index: coverage::last_change(trace, last)?.0 })?.at();
        // Prefer messages from before the node's last status change.
        let before = if self.dice.percent(75) && changed > Ns::ZERO { changed } else { at };
        let way = self.dice.between(0, 5);
        let fits = |event: EventId, message: MsgId| {
            [event.node, event.node, message.node, message.node, message.node, node][way as usize] == node
        };
        let kinds = self.moments.receipts.values().map(|receipts| self.old_messages(receipts, before, fits));
        let kinds: Vec<Vec<MsgId>> = kinds.filter(|old| !old.is_empty()).collect();
        let old = self.dice.pick(&kinds)?;
        self.repeat_some(writer, old, at)
    }

    fn old_messages(
        &self,
        receipts: &[Moment],
        before: Ns,
        fits: impl Fn(EventId, MsgId) -> bool,
    ) -> Vec<MsgId> {
        let events = receipts.iter().take_while(|&&(then, _)| then < before);
        events
            .filter_map(|&(_, event)| received(self.trace(), event).filter(|&message| fits(event, message)))
            .collect()
    }

    /// Replays a few consecutive messages of `old`, usually the last ones.
    fn repeat_some(&mut self, writer: &mut Writer<'_>, old: &[MsgId], at: Ns) -> Option<()> {
        let end = if self.dice.percent(60) { old.len() } else { 1 + self.dice.index_of(old.len()) };
        let some = old
            .get(end.saturating_sub(self.dice.one_of([1, 2, 4, 6]))..end)
            .filter(|some| !some.is_empty())?;
        for (&message, index) in some.iter().zip(0..) {
            writer.repeat(message, self.trace().message(message)?.sent.0, at + Ns::us(index));
        }
        Some(())
    }

    /// Attacks a deposed leader that does not know of its successor, in one of three ways:
    ///
    /// - replays its old messages of one kind, and lets the answers through;
    /// - makes a client write at the successor;
    /// - makes the client that was just answered read at the deposed leader.
    pub fn mislead_deposed_leader(
        &mut self,
        scenario: &mut Scenario,
        old_message: Option<&'static str>,
    ) -> Option<()> {
        let (trace, (now, event)) = (self.trace(), self.moment);
        let (deposed, at) = (coverage::deposed_leader(trace, Key::end_of(now))?, self.next_millisecond());
        if let Some(kind) = old_message {
            let (later, receipts) = (at + self.dice.ms(0, 60), self.moments.receipts.get(kind)?);
            let old = self.old_messages(receipts, now, |_, message| message.node == deposed);
            self.end_faults(scenario, later, true, true);
            return self.repeat_some(&mut Writer::new(scenario), &old, later);
        }
        let answered = trace.lane(event.node)?.ops.iter().find(|op| op.returned == Some(event.index));
        let answered = answered.and_then(|op| self.parent.session.op(op.id)).map(|(op, _)| op);
        // If the target event answered a client's call, pick a read of the same key. Otherwise pick a write. A template
        // counts as a write if it contains the call number `{n}`.
        let fits = |op: &&String| match &answered {
            Some(answered) => {
                !op.contains("{n}")
                    && op
                        .split([' ', ','])
                        .skip(1)
                        .any(|word| answered.split([' ', ',']).any(|own| own == word))
            }
            None => op.contains("{n}"),
        };
        let fitting: Vec<&String> = self.mix.ops[0].iter().filter(fits).collect();
        let template = self.dice.pick(&fitting).copied().or_else(|| self.dice.pick(&self.mix.ops[0]))?;
        let mut writer = Writer::new(scenario);
        let call = self.call_of(template, &writer, if answered.is_some() { deposed } else { event.node })?;
        writer.push(at, call);
        // Isolate the deposed leader, so that it does not learn of its successor during the write.
        if answered.is_none() && self.mix.hazards.has(Hazard::Partition) {
            writer.push(at, isolate(trace, deposed, at + Ns::ms(300)));
        }
        Some(())
    }

    /// Replays a re-elected leader's old messages of one kind, and may partition the leader once they are answered.
    pub fn mislead_reelected_leader(&mut self, scenario: &mut Scenario, kind: &'static str) -> Option<()> {
        let (now, leader) = (self.moment.0, self.moment.1.node);
        let latency = scenario.network.latency.usual();
        let at = self.next_millisecond() + latency + latency + self.dice.ms(0, 30);
        let old =
            self.old_messages(self.moments.receipts.get(kind)?, now, |_, message| message.node == leader);
        self.end_faults(scenario, self.next_millisecond(), true, false);
        let mut writer = Writer::new(scenario);
        self.repeat_some(&mut writer, &old, at)?;
        if self.mix.hazards.has(Hazard::Partition) && self.dice.percent(70) {
            let cut = at + latency + self.dice.ms(1, 30);
            let until = cut + Ns::ms(400) + self.duration();
            writer.push(cut, self.partition(leader, until)?);
        }
        Some(())
    }

    /// Restarts a server again, and replays the messages that completed its previous recovery. Before the restart, it
    /// may isolate another server to make that one fall behind. After the restart, it may isolate the leader.
    pub fn mislead_restarted_server(&mut self, scenario: &mut Scenario, kind: &'static str) -> Option<()> {
        let (now, node) = (self.next_millisecond(), self.moment.1.node);
        let old = self.old_messages(self.moments.receipts.get(kind)?, now, |event, _| event.node == node);
        let (crash, mut writer) = (now + self.dice.ms(30, 300), Writer::new(scenario));
        let back = crash + Ns::ms(1);
        let may_split = self.mix.hazards.has(Hazard::Partition);
        let other = self.server();
        if may_split && other != node {
            writer.push(now, isolate(self.trace(), other, back));
        }
        writer.push(crash, Action::Crash { node });
        writer.push(back, Action::Recover { node });
        self.repeat_some(&mut writer, &old, back + Ns::ms(1))?;
        let leader = coverage::servers(self.trace())
            .find(|&server| coverage::leads(self.trace().status(server, Key::end_of(now))));
        if let Some(leader) = leader.filter(|_| may_split && self.dice.percent(70)) {
            writer
                .push(back + Ns::ms(2), isolate(self.trace(), leader, back + Ns::ms(400) + self.duration()));
        }
        Some(())
    }
}

fn isolate(trace: &Trace, server: NodeId, until: Ns) -> Action {
    let groups = vec![vec![server], coverage::servers(trace).filter(|&node| node != server).collect()];
    Action::Partition { groups, until: Some(until), one_way: false }
}

/// Returns the id of the original message that `event` handles, even if a copy arrived.
pub(super) fn received(trace: &Trace, event: EventId) -> Option<MsgId> {
    match trace.event(event)?.cause {
        Cause::Message(message) => Some(message.original()),
        _ => None,
    }
}
