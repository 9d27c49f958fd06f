//! Implements `Session` for the engine. States, pending events and explanations are derived on demand.

use std::any::Any;
use std::hash::Hash;

use super::Engine;
use super::line::Form;
use super::machine::EffectInWords;
use super::replay::{Past, Playback};
use crate::hash::PortableHasher;
use crate::ids::{EventId, MsgId, OpId, OpSource, TimerId};
use crate::measured::Blueprint;
use crate::order::Key;
use crate::protocol::call::TypedCall;
use crate::protocol::fact::Phrase;
use crate::protocol::illustration::{Illustration, Kind};
use crate::protocol::numbers::{Gauge, Served};
use crate::protocol::pictures::{Legend, Picture};
use crate::protocol::promise::Promises;
use crate::protocol::{Awaited, Effect, LogView, MsgView};
use crate::rules::Mark;
use crate::runaway::Runaway;
use crate::session::{Condition, EventExplanation, NodeView, Pending, PendingItem, Progress, Simulation};
use crate::trace::{Cause, EventKind, FateKind, Instant, MARK_EVERY, NEVER, Trace};
use crate::{NodeId, Ns, Scenario, Session, sorted, words};

impl Session for Engine {
    fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    fn trace(&self) -> &Trace {
        &self.trace
    }

    fn run_until(&mut self, until: Ns, max_events: u64) -> Progress {
        self.compute(until, max_events)
    }

    fn as_any(&self) -> &dyn Any {
        self
    }

    fn simulation(&self) -> &dyn Simulation {
        self
    }

    fn node(&self, node: NodeId, now: Key) -> Option<NodeView> {
        let index = self.trace.nodes.index(node)?;
        let past = self.node_after(index, self.trace.node_count_until(node, now));
        let clock = &self.trace.lanes[index].clock;
        let condition = match past {
            Past { is_up: false, .. } => Condition::Down,
            Past { is_paused: true, .. } => Condition::Paused,
            _ => Condition::Up,
        };
        let (protocol, state) = (&self.machine.protocol, past.memory.state());
        Some(NodeView {
            condition,
            status: state.map(|state| protocol.status(node, state, past.memory.stable())),
            view: state.map(|state| protocol.view(state, past.memory.written())),
            local: clock.wall(now.at, now.rank),
            drift_ppm: clock.drift_ppm(now.at, now.rank),
        })
    }

    fn log(&self, node: NodeId, now: Key, before: u64, count: u64) -> Option<LogView> {
        let index = self.trace.nodes.index(node).filter(|_| !node.is_client())?;
        let past = self.node_after(index, self.trace.node_count_until(node, now));
        self.machine.protocol.log(past.memory.state(), past.memory.written(), before, count)
    }

    fn pending(&self, now: Key) -> Vec<Pending> {
        let mut pending: Vec<Pending> =
            self.messages_under_way(now).filter_map(|id| self.pending_message(id)).collect();
        for index in 0..self.trace.nodes.len() {
            let node = self.trace.nodes.at(index);
            let timers = self.timers_after(index, self.trace.node_count_until(node, now));
            pending.extend(timers.filter_map(|seq| self.pending_timer(TimerId { node, seq })));
        }
        sorted::sort_by_key(&mut pending, |pending| (pending.due.unwrap_or(NEVER), pending.what));
        pending
    }

    fn explain(&self, event: EventId) -> Option<EventExplanation> {
        let record = self.trace.event(event)?;
        let sentence = match (record.kind, record.cause) {
            (EventKind::Message, Cause::Message(id)) => self.named_view(id).map(|view| view.sentence),
            (kind, _) => kind.in_words().map(|(_, meaning)| meaning.to_owned()),
        };
        let named = |text| self.scenario.named(text);
        let of_all = |text| self.scenario.named_of_all(text);
        let mut explained = EventExplanation {
            title: words::title(self, event),
            sentence: named(sentence.unwrap_or_default()),
            ..EventExplanation::default()
        };
        let mut sent = self.trace.sends(event);
        for effect in self.effects_of(event) {
            match effect {
                Effect::Note(note) => explained.notes.push(named(note)),
                effect => {
                    let message = if let Effect::Send { .. } = effect { sent.next() } else { None };
                    explained.effects.push(of_all(self.effect_sentence(event.node, effect, message)));
                }
            }
        }
        if self.trace.loses_write(event) {
            explained.notes.push("The write under way is lost, and so is the rest of that step.".to_owned());
        }
        if self.trace.begins_write(event) {
            explained.notes.push(named(format!(
                "Then {} writes to its disk, and waits until that is done.",
                event.node
            )));
        }
        explained.cut_short = self.plan.crashes_inside.contains_key(&event) && record.kind.is_activation();
        Some(explained)
    }

    fn message(&self, id: MsgId) -> Option<MsgView> {
        self.recent_views.get_or_describe((id, self.trace.order.len()), || {
            let view = self.named_view(id)?;
            let [label, sentence] =
                [self.spoken_label(id, view.label), view.sentence].map(|it| self.scenario.named(it));
            Some(MsgView { label, sentence, ..view })
        })
    }

    fn message_kind(&self, id: MsgId) -> Option<&'static str> {
        Some(self.named_view(id)?.kind)
    }

    fn written_label(&self, id: MsgId) -> Option<String> {
        Some(self.scenario.named(self.named_view(id)?.label))
    }

    fn op(&self, id: OpId) -> Option<(String, Option<String>)> {
        let (index, position) = self.find_call(id)?;
        if self.scenario.features().speaks_calls {
            self.spoken_call(index, position)
        } else {
            self.machine.op(index, position, false)
        }
    }

    fn call_words(&self, id: OpId) -> Option<(String, Option<String>)> {
        let (index, position) = self.find_call(id)?;
        self.named_call(index, position)
    }

    fn typed_call(&self, id: OpId) -> Option<TypedCall> {
        let (index, position) = self.find_call(id)?;
        self.machine.typed_call(index, position, self.scenario())
    }

    fn hash_of(&self, event: EventId) -> [u8; 32] {
        let mut hasher = PortableHasher::default();
        self.hash_event(event, &mut hasher);
        hasher.finish_all()
    }

    fn hashes(&self, moments: &[Key]) -> Vec<[u8; 32]> {
        let last = moments.last().copied().unwrap_or(Key::START);
        let fates = self.trace.messages().filter(|(_, message)| message.fate.kind != FateKind::InFlight);
        let fates = fates.map(|(id, message)| (Key::fate(message.fate.at, message.to, id), id));
        let mut fates: Vec<(Key, MsgId)> = fates.filter(|&(key, _)| key <= last).collect();
        sorted::sort(&mut fates);
        let (mut fates, mut events) =
            (fates.into_iter().peekable(), self.trace.order.iter().copied().peekable());
        let mut hasher = PortableHasher::default();
        let up_to = |&moment: &Key| {
            // Hash events and fates in the total order, so that one pass gives the hash of every prefix.
            loop {
                let event = events.peek().and_then(|&event| self.trace.event(event)).map(|event| event.key);
                let event = event.filter(|&key| key <= moment);
                let fate = fates.peek().map(|&(key, _)| key).filter(|&key| key <= moment);
                match (event, fate) {
                    (Some(event), fate) if fate.is_none_or(|fate| event < fate) => {
                        events.next().into_iter().for_each(|event| self.hash_event(event, &mut hasher));
                    }
                    (_, Some(_)) => {
                        fates.next().into_iter().for_each(|(_, id)| self.hash_fate(id, &mut hasher))
                    }
                    (_, None) => return hasher.clone().finish_all(),
                }
            }
        };
        moments.iter().map(up_to).collect()
    }
}

impl Simulation for Engine {
    fn runaway(&self) -> Option<Runaway> {
        self.guard.found
    }

    fn effort(&self) -> u64 {
        self.machine.protocol.effort().unwrap_or(0)
    }

    fn legend(&self) -> Legend {
        self.machine.factory.info.legend
    }

    fn pictures(&self, node: NodeId, now: Key) -> Vec<Picture> {
        let Some(index) = self.trace.nodes.index(node) else { return Vec::new() };
        let past = self.node_after(index, self.trace.node_count_until(node, now));
        self.machine.protocol.pictures(past.memory.state(), past.memory.written())
    }

    fn illustrations(&self) -> &'static [Kind] {
        self.machine.protocol.illustrations()
    }

    fn aside(&self) -> Option<Kind> {
        self.machine.protocol.aside()
    }

    fn illustrate(&self, kind: Kind, now: Key) -> Option<Illustration> {
        if !self.illustrations().contains(&kind) {
            return None;
        }

        let mut playback = Playback::new(self);
        playback.seek(self, now);
        self.machine.protocol.illustrate(kind, self, &mut playback, now)
    }

    fn gauges(&self, node: NodeId, now: Key) -> Vec<Gauge> {
        let Some(index) = self.trace.nodes.index(node) else { return Vec::new() };
        self.machine.gauges(&self.node_after(index, self.trace.node_count_until(node, now)).memory)
    }

    fn served(&self, event: EventId) -> Vec<Served> {
        let ctx = self.repeated(event).filter(|_| !self.trace.begins_write(event));
        ctx.and_then(|ctx| ctx.served).unwrap_or_default()
    }

    fn missing_rule(&self, variant: &str) -> Option<&'static str> {
        (self.machine.factory.info.missing_rule)(variant)
    }

    fn pseudocode(&self) -> Option<&str> {
        self.machine.protocol.pseudocode()
    }

    fn marks(&self, event: EventId) -> Vec<Mark> {
        let mut marks = self.repeated(event).map_or_else(Vec::new, |ctx| ctx.marks);
        // If the step stopped just before a pseudocode line's effect, keep that line only if the effect is a slow disk
        // write, which has then begun. If the step stopped because of a crash, the effect never happened.
        marks.retain(|mark| !mark.is_at_stop || self.trace.begins_write(event));
        for (values, _) in marks.iter_mut().filter_map(|mark| mark.condition.as_mut()) {
            *values = self.scenario.named_of_all(std::mem::take(values));
        }
        marks
    }

    fn phrases(&self, event: EventId) -> Vec<Phrase> {
        let ctx = self.repeated(event).filter(|_| !self.trace.begins_write(event));
        let declared = ctx.and_then(|ctx| ctx.headlines).unwrap_or_default();
        declared.into_iter().filter_map(|headline| Some(*headline.phrase?)).collect()
    }

    fn reads_clock(&self, event: EventId) -> bool {
        self.repeated(event).is_some_and(|ctx| ctx.has_read_clock.into_inner())
    }

    fn call_of(&self, id: MsgId) -> Option<OpId> {
        self.machine.protocol.call_of(self.payload(id)?)
    }

    fn blueprint(&self) -> Option<Blueprint> {
        Some(Blueprint(self.machine.factory))
    }

    fn words_if_call(&self, text: String) -> String {
        self.look_up_call(text)
    }

    fn is_forged(&self, id: MsgId) -> bool {
        let index = self.trace.nodes.index(id.node);
        index.is_some_and(|index| self.machine.lines[index].is_forged(id.into()))
    }

    fn facts(&self, id: MsgId) -> Vec<(&'static str, i64)> {
        let index = self.trace.nodes.index(id.node);
        index.map_or(Vec::new(), |index| self.machine.facts(index, id.into()))
    }

    fn timer(&self, id: TimerId) -> Option<String> {
        Some(self.scenario.named(self.set_for(id)?))
    }

    fn timer_name(&self, id: TimerId) -> Option<String> {
        Some(self.machine.protocol.timer_name(self.timer_for(id)?))
    }

    fn awaited(&self, id: TimerId) -> Option<Awaited> {
        self.machine.protocol.awaited(self.timer_for(id)?)
    }

    fn epoch_name(&self, epoch: u64) -> String {
        self.machine.protocol.epoch_name(epoch)
    }

    fn epoch_noun(&self) -> &'static str {
        self.machine.factory.info.epoch
    }

    fn monitors(&self) -> Vec<&'static str> {
        let mut names = self.declared_monitors();
        names.retain(|name| self.machine.protocol.checks(name));
        names
    }

    fn declared_monitors(&self) -> Vec<&'static str> {
        self.machine.monitor_names()
    }

    fn promises(&self) -> Option<Promises> {
        Some(self.machine.protocol.promises())
    }
}

impl Engine {
    /// The index of a call's client, and the call's index among that client's calls.
    fn find_call(&self, id: OpId) -> Option<(usize, usize)> {
        let index = self.trace.nodes.index(id.client)?;
        let ops = &self.trace.lanes[index].ops;
        // The n-th workload operation must be among the first n operations plus the number of scripted ones, so search
        // backward from there.
        let end = match id.source {
            OpSource::Workload(n) => (n as usize + self.plan.ops.len()).min(ops.len()),
            OpSource::Entry(_) => ops.len(),
        };
        let position = ops[..end].iter().rposition(|op| op.id == id)?;
        Some((index, position))
    }

    /// The messages in flight at `now`. The candidates are those that were in flight at the previous entry of the
    /// sparse index `marks`, and those sent since.
    fn messages_under_way(&self, now: Key) -> impl Iterator<Item = MsgId> + '_ {
        let count = self.trace.count_until(now);
        let marks = count / MARK_EVERY;
        let kept = marks.checked_sub(1).map_or(&[][..], |mark| &self.marks[mark]);
        let since = self.trace.order[marks * MARK_EVERY..count].iter().flat_map(|&event| {
            let copies = self.trace.lane(event.node).map(|lane| &lane.copies);
            self.trace.sends(event).flat_map(move |seq| {
                let twins =
                    copies.into_iter().flat_map(move |copies| copies.range((seq, 0)..=(seq, u32::MAX)));
                let twins = twins.map(move |(&(_, copy), _)| MsgId { node: event.node, seq, copy });
                std::iter::once(MsgId::new(event.node, seq)).chain(twins)
            })
        });
        let instant = now.instant();
        kept.iter().copied().chain(since).filter(move |&id| {
            self.trace
                .message(id)
                .is_some_and(|message| message.is_under_way(instant) && !self.has_come(id, now))
        })
    }

    /// Describes a message with the built-in node names (A, B, …), not the scenario's.
    fn named_view(&self, id: MsgId) -> Option<MsgView> {
        Some(self.machine.protocol.describe(self.payload(id)?))
    }

    pub fn payload(&self, id: MsgId) -> Option<&dyn Any> {
        self.machine.lines[self.trace.nodes.index(id.node)?].message(id.into())
    }

    pub fn timer_for(&self, id: TimerId) -> Option<&dyn Any> {
        self.machine.lines[self.trace.nodes.index(id.node)?].timer(id.seq)
    }

    pub fn op_and_result(&self, id: OpId) -> Option<(&dyn Any, Option<&dyn Any>)> {
        let line = &self.machine.lines[self.trace.nodes.index(id.client)?];
        let call = line.calls.iter().find(|call| call.id == id)?;
        Some((&*call.op, call.ret.as_deref().map(|ret| ret as &dyn Any)))
    }

    /// Describes a timer with the built-in node names (A, B, …), not the scenario's.
    fn set_for(&self, id: TimerId) -> Option<String> {
        Some(self.machine.protocol.describe_timer(self.timer_for(id)?))
    }

    /// Whether the message has arrived or been lost by `now`, judged by the key of its fate.
    fn has_come(&self, id: MsgId, now: Key) -> bool {
        self.trace.message(id).is_some_and(|message| Key::fate(message.fate.at, message.to, id) <= now)
    }

    fn pending_message(&self, id: MsgId) -> Option<Pending> {
        let message = self.trace.message(id)?;
        let view = self.message(id)?;
        let doomed = matches!(message.fate.kind, FateKind::Dropped | FateKind::Cut);
        Some(Pending {
            what: PendingItem::Message { id, to: message.to },
            due: due(message.fate.at),
            doomed,
            label: view.label,
            epoch: view.epoch,
            routine: view.routine,
        })
    }

    fn pending_timer(&self, id: TimerId) -> Option<Pending> {
        let timer = self.trace.timer(id)?;
        let label = self.timer(id)?;
        let what = PendingItem::Timer(id);
        Some(Pending { what, due: due(timer.due), doomed: false, label, epoch: None, routine: false })
    }

    fn effect_sentence(&self, me: NodeId, effect: EffectInWords, message: Option<u32>) -> String {
        match effect {
            Effect::Persist => "writes to disk".to_owned(),
            Effect::Send { to, msg } => match message.map(|seq| MsgId::new(me, seq)) {
                Some(id) => format!("sends {} to {to} ({id})", self.spoken_label(id, msg)),
                None => format!("sends {} to {to}", self.look_up_call(msg)),
            },
            Effect::SetTimer { timer, after } => format!("sets {timer} for {after}"),
            Effect::Cancel(timer) => format!("cancels {timer}"),
            Effect::Reply { op, ret } => {
                let (call, result) = self.call_words(op).unwrap_or_default();
                format!("“{call}” returns {}", result.unwrap_or(ret))
            }
            Effect::Note(note) => note,
        }
    }

    fn hash_fate(&self, id: MsgId, hasher: &mut PortableHasher) {
        if let Some(message) = self.trace.message(id) {
            (id, message.fate.kind, message.fate.at, message.fate.event).hash(hasher);
            // Payloads are hashed with the sending event. Only a forged one needs hashing here.
            if let Some(sender) = self.trace.nodes.index(id.node).filter(|_| self.is_forged(id)) {
                self.machine.hash_message(sender, id.into(), hasher);
            }
        }
    }

    /// Hashes an event with its clocks, messages and timers, but not the messages' fates.
    fn hash_event(&self, event: EventId, hasher: &mut PortableHasher) {
        let Some(record) = self.trace.event(event) else { return };
        (event, record.key, record.kind, record.cause, record.local, record.lamport).hash(hasher);
        self.trace.vector(event).hash(hasher);
        let Some(index) = self.trace.nodes.index(event.node) else { return };
        for seq in self.trace.sends(event) {
            let position = seq as usize - 1;
            self.trace.lanes[index].messages[position].to.hash(hasher);
            self.machine.hash_message(index, Form { seq, copy: 1 }, hasher);
            #[cfg(feature = "planted")]
            if self.flaw == Some(crate::planted::Flaw::FateInSend) {
                self.trace.lanes[index].messages[position].fate.kind.hash(hasher);
            }
        }
        for seq in self.trace.timers_set(event) {
            let position = seq as usize - 1;
            self.trace.lanes[index].timers[position].deadline.hash(hasher);
            self.machine.lines[index].timers.hash_at(position, hasher);
        }
    }
}

fn due(at: Instant) -> Option<Instant> {
    (at != NEVER).then_some(at)
}
