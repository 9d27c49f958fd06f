//! The one [`Machine`]: a protocol with all that its nodes hold and say in one run.
//!
//! All of this is compiled once for each protocol. Keep it small: no decisions, no words, no loops that could stand in the
//! engine. Loops are plain ones, because the library's adapters would be compiled for each protocol as well.

use std::any::Any;
use std::hash::{Hash, Hasher};

use super::forms::Forms;
use super::machine::{Done, EffectInWords, Extent, Form, Input, Machine, Observed, Step};
use super::node::{Around, Node};
use super::part::{EffectKind, Part};
use crate::ids::{EntryId, NodeId, Nodes, OpId};
use crate::monitor::{Monitor, Report, Seen, Surroundings, Violation};
use crate::protocol::{Ctx, Effect, EffectOf, Event, LogView, MsgView, Protocol, Status, View};
use crate::scenario::Scenario;
use crate::validate::BadScenario;

/// A protocol in a run.
pub(crate) struct Adapter<P: Protocol> {
    pub protocol: P,
    set: Nodes,
    pub nodes: Vec<Memory<P>>,
    pub lines: Vec<Line<P>>,
    monitors: Vec<Box<dyn Monitor<P>>>,
    /// Room for the effects of one activation.
    effects: Vec<EffectOf<P>>,
}

/// What a node holds.
pub(crate) struct Memory<P: Protocol> {
    /// Volatile state; `None` while the node is down.
    pub state: Option<P::State>,
    pub stable: P::Stable,
    /// Of a step that waits for its disk: what is on the disk so far, and how many effects have happened. All else, and what
    /// others see, stays as it was before that step until it is done.
    unfinished: Option<Box<(P::Stable, u32)>>,
}

// Derived, this would ask `P: Clone`, which nothing needs.
impl<P: Protocol> Clone for Memory<P> {
    #[inline(never)]
    fn clone(&self) -> Self {
        Memory { state: self.state.clone(), stable: self.stable.clone(), unfinished: self.unfinished.clone() }
    }
}

impl<P: Protocol> Memory<P> {
    #[inline(never)]
    fn before_start(protocol: &P, node: NodeId) -> Memory<P> {
        Memory { state: None, stable: protocol.disk(node), unfinished: None }
    }

    #[inline(never)]
    fn lose(&mut self, with_disk: bool) {
        self.state = None;
        if let Some(unfinished) = self.unfinished.take() {
            self.stable = unfinished.0;
        }
        if with_disk {
            self.stable = P::Stable::default();
        }
    }
}

/// What a node has said, set and called, and its memory as it was kept now and then.
pub(crate) struct Line<P: Protocol> {
    pub messages: Vec<P::Msg>,
    /// What copies say that do not say what their message says, in the order in which they were made.
    forged: Vec<P::Msg>,
    /// Which of them stands where.
    forms: Forms,
    pub timers: Vec<P::Timer>,
    pub ops: Vec<Call<P>>,
    kept: Vec<Memory<P>>,
}

// Derived, this would ask `P: Default`.
impl<P: Protocol> Default for Line<P> {
    fn default() -> Self {
        Line {
            messages: Vec::new(),
            forged: Vec::new(),
            forms: Forms::default(),
            timers: Vec::new(),
            ops: Vec::new(),
            kept: Vec::new(),
        }
    }
}

impl<P: Protocol> Line<P> {
    /// What a message, a copy of it or a forged form of it says.
    pub fn message(&self, form: Form) -> Option<&P::Msg> {
        match self.forms.place(form) {
            Some(place) => self.forged.get(place),
            None => self.messages.get((form.seq as usize).wrapping_sub(1)),
        }
    }

    /// The timer of this value is no longer set, if it was: its number.
    fn unset(&self, node: &mut Node, timer: &P::Timer) -> Option<u32> {
        for place in 0..node.timers.len() {
            if self.timers[node.timers[place] as usize - 1] == *timer {
                return Some(node.timers.remove(place));
            }
        }
        None
    }

    /// An operation returns: its place, unless it has returned before.
    fn answer(&mut self, op: OpId, ret: P::Ret) -> Option<u32> {
        let mut place = self.ops.len();
        while place > 0 {
            place -= 1;
            let call = &mut self.ops[place];
            if call.id == op {
                if call.ret.is_some() {
                    return None;
                }
                call.ret = Some(ret);
                return Some(place as u32);
            }
        }
        None
    }
}

/// An operation that was asked of a client, and what it was told if it has returned.
pub(crate) struct Call<P: Protocol> {
    id: OpId,
    pub op: P::Op,
    /// The server to ask first.
    at: Option<NodeId>,
    pub ret: Option<P::Ret>,
}

impl<P: Protocol> Clone for Call<P> {
    fn clone(&self) -> Self {
        Call { id: self.id, op: self.op.clone(), at: self.at, ret: self.ret.clone() }
    }
}

/// A node in its past, and what its last step did there.
struct Past<P: Protocol> {
    memory: Memory<P>,
    effects: Vec<EffectOf<P>>,
}

/// Nodes and monitors at a snapshot.
struct Kept<P: Protocol> {
    nodes: Vec<Memory<P>>,
    monitors: Vec<Box<dyn Monitor<P>>>,
}

#[inline(never)]
fn copied<P: Protocol>(monitors: &[Box<dyn Monitor<P>>]) -> Vec<Box<dyn Monitor<P>>> {
    let mut copies = Vec::with_capacity(monitors.len());
    for monitor in monitors {
        copies.push(monitor.copied());
    }
    copies
}

/// The first of these, with room for as many more. (A plain loop compiles to a tenth of what the library's copying does.)
#[inline(never)]
fn beginning<T: Clone>(all: &[T], count: usize) -> Vec<T> {
    let mut beginning = Vec::with_capacity(all.len());
    for item in &all[..count] {
        beginning.push(item.clone());
    }
    beginning
}

impl<P: Protocol> Adapter<P> {
    /// The protocol of a scenario, with nodes that have not started yet; or what is wrong with its parameters.
    pub fn boxed(scenario: &Scenario) -> Result<Box<dyn Machine>, BadScenario> {
        let protocol = crate::validate::protocol::<P>(scenario)?;
        let mut adapter = Box::new(Adapter {
            set: scenario.node_set(),
            nodes: Vec::new(),
            lines: Vec::new(),
            monitors: protocol.monitors(),
            effects: Vec::new(),
            protocol,
        });
        for index in 0..adapter.set.len() {
            let memory = Memory::before_start(&adapter.protocol, adapter.set.at(index));
            adapter.nodes.push(memory);
            adapter.lines.push(Line::default());
        }
        Ok(adapter)
    }

    /// What a node held in a past that this protocol's machine made.
    pub fn memory(past: &dyn Any) -> Option<&Memory<P>> {
        Some(&past.downcast_ref::<Past<P>>()?.memory)
    }

    fn line(&self, index: usize) -> Option<&Line<P>> {
        self.lines.get(index)
    }

    /// A form of a node's message becomes this.
    #[inline(never)]
    fn make(&mut self, index: usize, form: Form, says: P::Msg) {
        let line = &mut self.lines[index];
        line.forms.add(form, line.forged.len());
        line.forged.push(says);
    }
}

/// What the handler is told; `None`: to start.
fn event<P: Protocol>(lines: &[Line<P>], index: usize, input: Input) -> Option<Event<'_, P>> {
    match input {
        Input::Boot => None,
        Input::Message { sender, from, form } => {
            Some(Event::Message { from, msg: lines[sender].message(form)? })
        }
        Input::Timer(seq) => Some(Event::Timer(lines[index].timers[seq as usize - 1].clone())),
        Input::Op(place) => {
            let Call { id, op, at, .. } = &lines[index].ops[place as usize];
            Some(Event::Op { id: *id, op: op.clone(), at: *at })
        }
    }
}

/// Runs one handler. `effects` receives what happened, in order. Live and derived again, it is this very code.
#[inline(never)]
fn handle<P: Protocol>(
    handler: &Handler<'_, P>,
    memory: &mut Memory<P>,
    around: &Around,
    effects: &mut Vec<EffectOf<P>>,
) {
    let (protocol, event) = (handler.protocol, event(handler.lines, handler.index, handler.input));
    let mut ctx = Ctx { own: around.own(), stable: &mut memory.stable, effects, lost: None, disks: None };
    match (&mut memory.state, event) {
        (Some(state), Some(event)) => protocol.on(state, event, &mut ctx),
        (state, _) => *state = Some(protocol.boot(&mut ctx)),
    }
    if let Some(disk) = ctx.lost.take() {
        memory.stable = disk;
    }
}

/// A handler with its input.
struct Handler<'a, P: Protocol> {
    protocol: &'a P,
    lines: &'a [Line<P>],
    /// The node's place.
    index: usize,
    input: Input,
}

/// Lets a node take a step, up to the next write to a slow disk. Returns whether it waits for such a write.
fn step<P: Protocol>(
    handler: &Handler<'_, P>,
    memory: &mut Memory<P>,
    around: &Around,
    effects: &mut Vec<EffectOf<P>>,
) -> bool {
    if around.is_disk_slow || memory.unfinished.is_some() {
        return step_to_write(handler, memory, around, effects);
    }
    handle(handler, memory, around, effects);
    false
}

/// A handler cannot stop in its middle, so it runs twice from where the step began. The first run finds the next write, and
/// the second leaves the disk as it is before that write.
#[cold]
fn step_to_write<P: Protocol>(
    handler: &Handler<'_, P>,
    memory: &mut Memory<P>,
    around: &Around,
    effects: &mut Vec<EffectOf<P>>,
) -> bool {
    let done = memory.unfinished.take().map(|unfinished| unfinished.1);
    let mut changed = memory.clone();
    handle(handler, &mut changed, &Around { crash: None, ..*around }, effects);
    let mut kinds = Vec::with_capacity(effects.len());
    for effect in &*effects {
        kinds.push(EffectKind::of(effect));
    }
    let part = Part::of(&kinds, done, around);
    if let Some(after) = part.stops_after {
        effects.clear();
        changed = memory.clone();
        handle(handler, &mut changed, &Around { crash: Some((after, EntryId::CHANCE)), ..*around }, effects);
    }
    effects.truncate(part.to);
    let count = effects.len().saturating_sub(part.from);
    for place in 0..count {
        effects.swap(place, part.from + place);
    }
    effects.truncate(count);
    match part.waits_for {
        Some(write) => memory.unfinished = Some(Box::new((changed.stable, write))),
        None => *memory = changed,
    }
    part.waits_for.is_some()
}

impl<P: Protocol> Machine for Adapter<P> {
    fn as_any(&self) -> &dyn Any {
        self
    }

    fn activate(&mut self, index: usize, node: &mut Node, around: &Around, input: Input, done: &mut Done) {
        let handler = Handler { protocol: &self.protocol, lines: &self.lines, index, input };
        done.writes = step(&handler, &mut self.nodes[index], around, &mut self.effects);
        let line = &mut self.lines[index];
        for effect in &mut self.effects {
            match std::mem::replace(effect, Effect::Persist) {
                Effect::Send { to, msg } => {
                    line.messages.push(msg);
                    done.steps.push(Step::Send(to));
                }
                Effect::SetTimer { timer, after } => {
                    done.end(line.unset(node, &timer));
                    line.timers.push(timer);
                    node.set_timer();
                    done.steps.push(Step::SetTimer(after));
                }
                Effect::Cancel(timer) => done.end(line.unset(node, &timer)),
                Effect::Reply { op, ret } => done.reply(line.answer(op, ret)),
                Effect::Persist | Effect::Note(_) => {}
            }
        }
        self.effects.clear();
    }

    fn lose(&mut self, index: usize, with_disk: bool) {
        self.nodes[index].lose(with_disk);
    }

    fn observe(
        &mut self,
        index: usize,
        seen: Observed<'_>,
        violations: &mut Vec<Violation>,
    ) -> Option<(Status, i64)> {
        let Observed { event, now, plan, op, is_byzantine } = seen;
        let all = &self.nodes;
        let Memory { state, stable, .. } = &all[index];
        let state = state.as_ref();
        let is_up = |index: usize| all[index].state.is_some();
        let surroundings = Surroundings { nodes: self.set, plan, now, is_up: &is_up };
        let mut asked = None;
        if let Some(place) = op
            && let Some(call) = self.lines[index].ops.get(place as usize)
        {
            asked = Some(&call.op);
        }
        let (protocol, at) = (&self.protocol, now.0);
        let mut report = Report { event, surroundings, violations, is_unsigned: false };
        for monitor in &mut self.monitors {
            monitor.observe(Seen { protocol, event, at, asked, state, stable, is_byzantine }, &mut report);
            if report.is_unsigned {
                report.sign(monitor.name());
            }
        }
        let state = state?;
        Some((self.protocol.status(state, stable), self.protocol.correction(state)))
    }

    fn keep(&mut self, index: usize) {
        self.lines[index].kept.push(self.nodes[index].clone());
    }

    fn ask(&mut self, index: usize, id: OpId, op: &str, at: Option<NodeId>) -> bool {
        let Ok(op) = op.parse() else { return false };
        self.lines[index].ops.push(Call { id, op, at, ret: None });
        true
    }

    fn size(&self, index: usize, seq: u32) -> u32 {
        self.protocol.size(&self.lines[index].messages[seq as usize - 1])
    }

    fn facts(&self, index: usize, form: Form) -> Vec<(&'static str, i64)> {
        match self.lines[index].message(form) {
            Some(msg) => self.protocol.facts(msg),
            None => Vec::new(),
        }
    }

    fn rewrite(&mut self, index: usize, form: Form, to: Form, fact: &str, value: i64) -> bool {
        let Some(said) = self.lines[index].message(form) else { return false };
        let Some(other) = self.protocol.with_fact(said, fact, value) else { return false };
        let differs = other != *said;
        if differs {
            self.make(index, to, other);
        }
        differs
    }

    fn repeat_form(&mut self, index: usize, form: Form, to: Form) -> bool {
        let Some(said) = self.lines[index].message(form) else { return false };
        let says = said.clone();
        self.make(index, to, says);
        true
    }

    fn is_forged(&self, index: usize, form: Form) -> bool {
        self.line(index).is_some_and(|line| line.forms.place(form).is_some())
    }

    fn past(&self, index: usize) -> Box<dyn Any> {
        let memory = Memory::before_start(&self.protocol, self.set.at(index));
        Box::new(Past::<P> { memory, effects: Vec::new() })
    }

    fn recall(&self, past: &mut dyn Any, index: usize, kept: usize) {
        let Some(past) = past.downcast_mut::<Past<P>>() else { return };
        past.memory = match kept.checked_sub(1) {
            Some(place) => self.lines[index].kept[place].clone(),
            None => Memory::before_start(&self.protocol, self.set.at(index)),
        };
    }

    fn repeat(&self, past: &mut dyn Any, index: usize, node: &mut Node, around: &Around, input: Input) {
        let Some(Past { memory, effects }) = past.downcast_mut::<Past<P>>() else { return };
        effects.clear();
        let handler = Handler { protocol: &self.protocol, lines: &self.lines, index, input };
        step(&handler, memory, around, effects);
        for effect in &*effects {
            match effect {
                Effect::SetTimer { timer, .. } => {
                    self.lines[index].unset(node, timer);
                    node.set_timer();
                }
                Effect::Cancel(timer) => {
                    self.lines[index].unset(node, timer);
                }
                _ => {}
            }
        }
    }

    fn lose_past(&self, past: &mut dyn Any, with_disk: bool) {
        if let Some(past) = past.downcast_mut::<Past<P>>() {
            past.memory.lose(with_disk);
        }
    }

    fn effects(&self, past: &dyn Any) -> Vec<EffectInWords> {
        let mut in_words = Vec::new();
        let Some(past) = past.downcast_ref::<Past<P>>() else { return in_words };
        for effect in &past.effects {
            in_words.push(match effect {
                Effect::Persist => Effect::Persist,
                Effect::Send { to, msg } => Effect::Send { to: *to, msg: self.protocol.describe(msg).label },
                Effect::SetTimer { timer, after } => {
                    Effect::SetTimer { timer: self.protocol.describe_timer(timer), after: *after }
                }
                Effect::Cancel(timer) => Effect::Cancel(self.protocol.describe_timer(timer)),
                Effect::Reply { op, ret } => Effect::Reply { op: *op, ret: ret.to_string() },
                Effect::Note(note) => Effect::Note(note.clone()),
            });
        }
        in_words
    }

    fn look(&self, past: &dyn Any) -> Option<(Status, View)> {
        let Memory { state, stable, .. } = Self::memory(past)?;
        let state = state.as_ref()?;
        Some((self.protocol.status(state, stable), self.protocol.view(state, stable)))
    }

    fn log(&self, past: &dyn Any, before: u64, count: u64) -> Option<LogView> {
        let Memory { state, stable, .. } = Self::memory(past)?;
        self.protocol.log(state.as_ref(), stable, before, count)
    }

    fn snapshot(&self) -> Box<dyn Any> {
        Box::new(Kept::<P> {
            nodes: beginning(&self.nodes, self.nodes.len()),
            monitors: copied(&self.monitors),
        })
    }

    fn restore(&mut self, snapshot: &dyn Any) {
        if let Some(kept) = snapshot.downcast_ref::<Kept<P>>() {
            self.nodes = beginning(&kept.nodes, kept.nodes.len());
            self.monitors = copied(&kept.monitors);
        }
    }

    fn take_over(&mut self, from: &dyn Machine, index: usize, extent: Extent) {
        let Some(from) = from.as_any().downcast_ref::<Adapter<P>>() else { return };
        let line = &from.lines[index];
        let (forms, forged) = line.forms.up_to(extent.messages as u32);
        self.lines[index] = Line {
            messages: beginning(&line.messages, extent.messages),
            forged: beginning(&line.forged, forged),
            forms,
            timers: beginning(&line.timers, extent.timers),
            ops: beginning(&line.ops, extent.ops),
            kept: beginning(&line.kept, extent.checkpoints),
        };
    }

    fn forget_answer(&mut self, index: usize, place: usize) {
        self.lines[index].ops[place].ret = None;
    }

    fn message(&self, index: usize, form: Form) -> Option<MsgView> {
        Some(self.protocol.describe(self.line(index)?.message(form)?))
    }

    fn timer(&self, index: usize, seq: u32) -> Option<String> {
        let timer = self.line(index)?.timers.get((seq as usize).checked_sub(1)?)?;
        Some(self.protocol.describe_timer(timer))
    }

    fn op(&self, index: usize, place: usize) -> Option<(String, Option<String>)> {
        let call = self.line(index)?.ops.get(place)?;
        let mut told = None;
        if let Some(ret) = &call.ret {
            told = Some(ret.to_string());
        }
        Some((call.op.to_string(), told))
    }

    fn epoch_name(&self, epoch: u64) -> String {
        self.protocol.epoch_name(epoch)
    }

    fn monitor(&self, place: usize) -> Option<&'static str> {
        Some(self.monitors.get(place)?.name())
    }

    fn hash_input(&self, index: usize, input: Input, mut hasher: &mut dyn Hasher) {
        match input {
            Input::Boot => {}
            Input::Message { sender, form, .. } => {
                if let Some(msg) = self.lines[sender].message(form) {
                    msg.hash(&mut hasher);
                }
            }
            Input::Timer(seq) => self.lines[index].timers[seq as usize - 1].hash(&mut hasher),
            Input::Op(place) => self.lines[index].ops[place as usize].op.hash(&mut hasher),
        }
    }

    #[cfg(feature = "planted")]
    fn insert_copy(&mut self, index: usize, seq: u32) {
        let messages = &mut self.lines[index].messages;
        messages.insert(seq as usize, messages[seq as usize - 1].clone());
    }

    #[cfg(feature = "planted")]
    fn forget_observations(&mut self) {
        self.monitors = self.protocol.monitors();
    }
}
