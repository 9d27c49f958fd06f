//! A running protocol, with its nodes' states and payloads.
//!
//! The engine refers to payloads by number: a message by its sender's lane, sequence number and copy; a timer or an
//! operation by its position among those of its node.

use std::fmt::Display;
use std::hash::Hasher;

use super::adapter::{AnyEvent, AnyMonitors, AnyProtocol, AnySeen, Factory};
use super::line::{Call, Form, Line};
use super::memory::{Handler, Memory};
use crate::chance::Chance;
use crate::ids::{EventId, OpId};
use crate::monitor::{Environment, Report, Violation};
use crate::protocol::any::Text;
use crate::protocol::any_ctx::{AnyCtx, Detail, Setting};
use crate::protocol::call::{Answer, TypedCall, is_stored_in};
use crate::protocol::headline::Observed;
use crate::protocol::numbers::{CallResult, Gauge, Served};
use crate::protocol::{Effect, Status, stretch};
use crate::scenario::plan::Plan;
use crate::trace::{Cause, Instant};
use crate::validate::BadScenario;
use crate::{NodeId, Nodes, Ns, Scenario};

/// The details of an event that monitors receive.
#[derive(Clone, Copy)]
pub(super) struct MonitoredEvent<'a> {
    pub event: EventId,
    pub now: Instant,
    /// Used to look up which links are cut.
    pub plan: &'a Plan,
    /// The index of the operation invoked at this event, if any.
    pub op: Option<u32>,
    pub is_byzantine: bool,
}

pub(super) type EffectInWords = Effect<String, String, String>;

/// The state of all nodes and monitors at one moment.
pub(super) struct Memories {
    pub nodes: Vec<Memory>,
    pub monitors: Box<dyn AnyMonitors>,
}

impl Clone for Memories {
    fn clone(&self) -> Memories {
        Memories { nodes: self.nodes.clone(), monitors: self.monitors.copy() }
    }
}

pub(crate) struct Machine {
    pub(super) factory: &'static Factory,
    pub protocol: Box<dyn AnyProtocol>,
    nodes: Nodes,
    pub(super) memories: Memories,
    pub lines: Vec<Line>,
    /// The context of the latest activation, including its effects.
    pub(super) ctx: AnyCtx,
    /// Timer names with the factors by which the parameter [`stretch`] multiplies their durations.
    stretch: Vec<(String, u64)>,
}

impl Machine {
    /// Builds the scenario's protocol, with no node booted yet. Fails on invalid parameters.
    pub(super) fn new(factory: &'static Factory, scenario: &Scenario) -> Result<Machine, BadScenario> {
        let protocol = crate::validate::any_protocol(factory, scenario)?;
        let nodes = scenario.node_set();
        let memories = Memories {
            nodes: nodes.iter().map(|node| Memory::before_start(&*protocol, node)).collect(),
            monitors: protocol.monitors(),
        };
        let lines = nodes.iter().map(|_| Line::new(factory)).collect();
        let setting =
            Setting { chance: Chance::new(scenario.seed), ..Setting::alone(nodes.at(0), nodes, Ns::ZERO) };
        let ctx = AnyCtx::new(setting, (factory.messages)(), (factory.timers)());
        let stretch = stretch::factors(scenario).map_err(BadScenario)?;
        Ok(Machine { factory, protocol, nodes, memories, lines, ctx, stretch })
    }

    /// The real duration of the timer `ctx.timers[index]`: the duration `after` that the handler asked for, times the
    /// timer's `stretch` factor, if it has one.
    pub(super) fn stretched(&self, ctx: &AnyCtx, index: usize, after: Ns) -> Ns {
        if self.stretch.is_empty() {
            return after;
        }
        let name = self.protocol.timer_name(ctx.timers.at(index));
        let found = self.stretch.iter().find(|(other, _)| *other == name);
        found.map_or(after, |&(_, factor)| Ns(after.0.saturating_mul(factor)))
    }

    /// The current value of `Measures::effort`; `before` is an earlier one. If `before` is `None`, the protocol never
    /// reports effort, so this returns 0 without calling the protocol.
    pub fn effort_after(&self, before: Option<u64>) -> u64 {
        before.and_then(|_| self.protocol.effort()).unwrap_or(0)
    }

    pub fn memory(&self, index: usize) -> &Memory {
        &self.memories.nodes[index]
    }

    pub fn gauges(&self, memory: &Memory) -> Vec<Gauge> {
        memory.state().map_or(Vec::new(), |state| self.protocol.gauges(state, memory.stable()))
    }

    /// The requests that a node has not finished. `now` is its monotonic time.
    pub(super) fn unfinished(&self, memory: &Memory, now: Ns) -> Vec<Served> {
        memory.state().map_or(Vec::new(), |state| self.protocol.unfinished(state, now))
    }

    pub fn operator_ops(&self) -> &'static [&'static str] {
        self.factory.info.operator_ops
    }

    pub(super) fn outcome(&self, verb: &str, ret: &dyn Text, scenario: &Scenario) -> CallResult {
        self.protocol.outcome(ret).unwrap_or_else(|| self.answer(&verb, ret, scenario).status.into())
    }

    fn answer(&self, op: &dyn Display, ret: &dyn Text, scenario: &Scenario) -> Answer {
        self.protocol.typed_answer(ret).unwrap_or_else(|| {
            Answer::of_words(&op.to_string(), &ret.to_string(), &|text| is_stored_in(scenario, text))
        })
    }

    pub(super) fn typed_call(&self, index: usize, position: usize, scenario: &Scenario) -> Option<TypedCall> {
        let call = self.lines.get(index)?.calls.get(position)?;
        let answer = call.ret.as_deref().map(|ret| self.answer(&call.op, ret, scenario));
        Some(TypedCall { request: self.protocol.typed_request(&*call.op), answer })
    }

    pub(super) fn replay_ctx(&self) -> AnyCtx {
        let setting = Setting { detail: Detail::State, ..self.ctx.setting };
        AnyCtx::new(setting, (self.factory.messages)(), (self.factory.timers)())
    }

    /// Runs a node's step, or continues one that waited for its disk. Adds the messages to the node's `Line`, and
    /// leaves the effects in `ctx`. Returns whether the step is waiting for a write.
    #[inline]
    pub(super) fn activate(&mut self, index: usize, cause: Cause) -> bool {
        let Machine { protocol, nodes, memories, lines, ctx, .. } = self;
        let memory = &mut memories.nodes[index];
        ctx.clear();
        // Usually the handler writes its messages straight into the node's `Line`. That is impossible if it handles a
        // message from itself, which is stored in the same `Line`, or if a slow disk makes the handler run twice.
        let reads_own = matches!(cause, Cause::Message(id) if id.node == ctx.setting.me);
        if !reads_own && !memory.steps_in_parts(&ctx.setting) {
            std::mem::swap(&mut ctx.messages, &mut lines[index].messages);
            memory.step(&handler(&**protocol, lines, *nodes, index, cause), ctx);
            std::mem::swap(&mut ctx.messages, &mut lines[index].messages);
            ctx.message_count = 0;
            return false;
        }
        let waits = memory.step(&handler(&**protocol, lines, *nodes, index, cause), ctx);
        for effect in &ctx.effects {
            if let Effect::Send { msg, .. } = *effect {
                lines[index].messages.push_copy(ctx.messages.at(msg));
            }
        }
        waits
    }

    /// Replays one step on a past state of a node, with the setting in `ctx`.
    #[inline]
    pub(super) fn repeat(&self, memory: &mut Memory, index: usize, cause: Cause, ctx: &mut AnyCtx) {
        ctx.clear();
        memory.step(&handler(&*self.protocol, &self.lines, self.nodes, index, cause), ctx);
    }

    /// Runs the monitors on an event. Returns the node's status and clock correction; `None` if it is down.
    #[inline]
    pub(super) fn observe(
        &mut self,
        index: usize,
        observed: MonitoredEvent<'_>,
        violations: &mut Vec<Violation>,
        outcomes: &mut Vec<Observed>,
    ) -> Option<(Status, i64)> {
        let MonitoredEvent { event, now, plan, op, is_byzantine } = observed;
        let Memories { nodes: all, monitors } = &mut self.memories;
        let is_up = |index: usize| all[index].state().is_some();
        let environment = Environment { nodes: self.nodes, plan, now, is_up: &is_up };
        let asked = op.map(|position| &*self.lines[index].calls[position as usize].op as _);
        let (state, stable) = (all[index].state(), all[index].stable());
        let seen = AnySeen { event, at: now.0, asked, state, stable, is_byzantine };
        let mut report = Report { event, environment, violations, outcomes, is_unsigned: false };
        self.protocol.observe(&mut **monitors, &seen, &mut report)
    }

    pub(super) fn monitor_names(&self) -> Vec<&'static str> {
        (0..).map_while(|index| self.memories.monitors.name(index)).collect()
    }

    /// Parses an operation and adds it to the client's calls. Returns false if it does not parse.
    pub(super) fn ask(&mut self, index: usize, id: OpId, op: &str, at: Option<NodeId>) -> bool {
        let call = (self.factory.parse_op)(op).map(|op| Call { id, op, at, ret: None });
        call.map(|call| self.lines[index].calls.push(call)).is_ok()
    }

    /// A message's size in bytes.
    pub(super) fn size(&self, index: usize, seq: u32) -> u32 {
        self.protocol.size(self.lines[index].messages.at(seq as usize - 1))
    }

    /// The named numeric fields of a message.
    pub fn facts(&self, index: usize, form: Form) -> Vec<(&'static str, i64)> {
        self.lines[index].message(form).map_or(Vec::new(), |msg| self.protocol.facts(msg))
    }

    /// Creates the forged message `to`: a copy of `form` with the numeric field `fact` set to `value`. Returns false if
    /// the protocol does not support that, or if it changes nothing.
    pub fn rewrite(&mut self, index: usize, form: Form, to: Form, fact: &str, value: i64) -> bool {
        let Some(msg) = self.lines[index].message(form) else { return false };
        let mut made = (self.factory.messages)();
        self.protocol.with_fact(msg, fact, value, &mut *made);
        let other = made.get(0).filter(|_| !made.is_at(0, msg));
        other.map(|other| self.lines[index].forge(to, other)).is_some()
    }

    /// Forges `to` with the payload of `form`. Returns false if `form` does not exist.
    pub fn repeat_form(&mut self, index: usize, form: Form, to: Form) -> bool {
        let Some(msg) = self.lines[index].message(form) else { return false };
        let mut copy = (self.factory.messages)();
        copy.push_copy(msg);
        self.lines[index].forge(to, copy.at(0));
        true
    }

    pub(super) fn in_words(&self, ctx: &AnyCtx) -> Vec<EffectInWords> {
        let timer = |index| self.protocol.describe_timer(ctx.timers.at(index));
        let in_words = ctx.effects.iter().map(|effect| match *effect {
            Effect::Persist => Effect::Persist,
            Effect::Send { to, msg } => {
                Effect::Send { to, msg: self.protocol.describe(ctx.messages.at(msg)).label }
            }
            Effect::SetTimer { timer: index, after } => {
                Effect::SetTimer { timer: timer(index), after: self.stretched(ctx, index, after) }
            }
            Effect::Cancel(index) => Effect::Cancel(timer(index)),
            Effect::Reply { op, ref ret } => Effect::Reply { op, ret: ret.to_string() },
            Effect::Note(ref note) => Effect::Note(note.clone()),
        });
        in_words.collect()
    }

    /// The texts of a call and its answer. If `is_spoken`, both use the alternate format `{:#}`.
    pub(super) fn op(
        &self,
        index: usize,
        position: usize,
        is_spoken: bool,
    ) -> Option<(String, Option<String>)> {
        let call = self.lines.get(index)?.calls.get(position)?;
        let words = |it: &dyn std::fmt::Display| if is_spoken { format!("{it:#}") } else { it.to_string() };
        Some((words(&call.op), call.ret.as_ref().map(|ret| words(ret))))
    }

    pub(super) fn hash_message(&self, index: usize, form: Form, hasher: &mut dyn Hasher) {
        let (column, position) = self.lines[index].find(form);
        column.hash_at(position, hasher);
    }
}

#[inline(always)]
fn handler<'a>(
    protocol: &'a dyn AnyProtocol,
    lines: &'a [Line],
    nodes: Nodes,
    index: usize,
    cause: Cause,
) -> Handler<'a> {
    let event = match cause {
        Cause::Message(id) => {
            let msg = nodes.index(id.node).and_then(|sender| lines[sender].message(id.into()));
            msg.map(|msg| AnyEvent::Message { from: id.node, msg })
        }
        Cause::Timer(seq) => lines[index].timer(seq).map(AnyEvent::Timer),
        Cause::Op(position) => {
            let Call { id, op, at, .. } = &lines[index].calls[position as usize];
            Some(AnyEvent::Op { id: *id, op: &**op, at: *at })
        }
        Cause::Start | Cause::Entry(_) | Cause::Chance | Cause::Local | Cause::Write(_) => None,
    };
    Handler { protocol, event }
}
