//! Implements `Model` for a concrete protocol.
//!
//! This module is compiled once per protocol, so code that does not need the types belongs elsewhere. It uses plain
//! loops, because iterator adapters would also be compiled per protocol.

use std::any::Any;
use std::fmt::{Debug, Display};

use lightcone_sim::exploration::explored::{Broken, Contents, Explored, Milestone, Names, World};
use lightcone_sim::exploration::single_step::{Answers, Local, Trigger, step};
use lightcone_sim::ids::{MsgId, OpId, OpSource, TimerId};
use lightcone_sim::protocol::{Effect, Parts, View};
use lightcone_sim::{NodeId, Nodes, Ns, Session};

use crate::assumptions::{Narrowed, Watched};
use crate::intern::{number_of, print_of, scattered};
use crate::linear::{first_unexplained, history};
use crate::model::{Model, Step, StepEffects, SystemState, Traits};
use crate::played::{Runs, typed};
use crate::tables::{Input, LocalInfo, Tables};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Envelope<M> {
    pub from: NodeId,
    pub to: NodeId,
    pub msg: M,
}

/// A protocol with its interned values, indexed by number.
pub(crate) struct Typed<P: Explored> {
    pub protocol: P,
    nodes: Nodes,
    /// The operations of all clients, concatenated.
    ops: Vec<P::Op>,
    narrowed: Option<Narrowed<P>>,
    /// See [`AnyModel::single_out`].
    singled_out: Option<NodeId>,
    /// The (node index, node state) pairs.
    locals: Vec<(u16, Local<P>)>,
    envelopes: Vec<Envelope<P::Msg>>,
    timers: Vec<P::Timer>,
    rets: Vec<P::Ret>,
}

/// A type-erased protocol that is ready to be searched. Code that uses it is compiled once for all protocols.
pub struct AnyModel {
    pub(crate) model: Box<dyn Model>,
    pub(crate) nodes: Nodes,
    /// The number of operations of each client.
    pub(crate) calls: Vec<usize>,
    pub(crate) traits: Traits,
    pub(crate) is_narrowed: bool,
    pub(crate) runs: Runs,
}

impl AnyModel {
    /// Creates a model without client operations. Use `add_client` to add them.
    pub fn new<P: Explored>(
        protocol: P,
        nodes: Nodes,
        narrowed: Option<Narrowed<P>>,
        runs: Runs,
    ) -> AnyModel {
        let is_narrowed = narrowed.is_some();
        let (ops, locals, envelopes, timers, rets) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new(), Vec::new());
        let model = Box::new(Typed {
            protocol,
            nodes,
            ops,
            narrowed,
            singled_out: None,
            locals,
            envelopes,
            timers,
            rets,
        });
        AnyModel { model, nodes, calls: Vec::new(), traits: Typed::<P>::traits(), is_narrowed, runs }
    }

    /// Whether an invariant has anything to check with the protocol's parameters.
    pub fn checks(&self, invariant: &str) -> bool {
        self.model.checks(invariant)
    }

    pub(crate) fn with_ops<P: Explored>(
        protocol: P,
        nodes: Nodes,
        narrowed: Option<Narrowed<P>>,
        runs: Runs,
        ops: Vec<Vec<P::Op>>,
    ) -> AnyModel {
        let mut any = AnyModel::new(protocol, nodes, narrowed, runs);
        any.calls = ops.iter().map(Vec::len).collect();
        let model: &mut dyn Any = &mut *any.model;
        if let Some(typed) = model.downcast_mut::<Typed<P>>() {
            typed.ops = ops.concat();
        }
        any
    }

    /// Sets the operations that the next client calls in sequence. Fails on the first one that does not parse.
    pub fn add_client(&mut self, calls: &[String]) -> Result<(), String> {
        calls.iter().try_for_each(|text| self.model.add_op(text))?;
        self.calls.push(calls.len());
        Ok(())
    }

    /// Narrows the search to one node's initiative: only its timers fire, and only it counts for [`Watched::Shown`].
    pub fn single_out(&mut self, node: NodeId) {
        self.is_narrowed = true;
        self.model.single_out(node);
    }

    /// Makes the search skip [`Explored::between`]. Use it if, with the protocol's parameters, that method has nothing
    /// to check.
    pub fn skip_between(&mut self) {
        self.traits.looks_between = false;
    }

    pub fn runs(&self) -> &Runs {
        &self.runs
    }
}

impl<P: Explored> Typed<P> {
    pub fn traits() -> Traits {
        Traits {
            sometimes: P::SOMETIMES,
            looks_at_all: P::LOOKS_AT_ALL,
            looks_between: P::LOOKS_BETWEEN,
            stays_broken: P::STAYS_BROKEN,
            has_object: P::OBJECT.is_some(),
        }
    }

    pub fn local(&self, number: u32) -> &Local<P> {
        &self.locals[number as usize].1
    }

    pub fn envelope(&self, number: u32) -> &Envelope<P::Msg> {
        &self.envelopes[number as usize]
    }

    pub fn world<'a>(&'a self, locals: &[u32], milestones: &[&'a Milestone]) -> World<'a, P> {
        let nodes = Vec::with_capacity(locals.len());
        let mut world = World { protocol: &self.protocol, nodes, milestones: copied(milestones) };
        for &local in locals {
            world.nodes.push((self.nodes.at(world.nodes.len()), self.local(local)));
        }
        world
    }

    fn number_local(&mut self, tables: &mut Tables, index: usize, local: Local<P>) -> u32 {
        let item = (index as u16, local);
        // Mix the bits here, once, so that a system state's fingerprint can be a plain sum.
        let print = scattered(print_of(&item) ^ index as u64);
        let (number, is_new) = number_of(&mut tables.locals, &mut self.locals, item, print);
        if is_new {
            self.describe(tables, number);
        }
        number
    }

    fn describe(&mut self, tables: &mut Tables, number: u32) {
        let (index, local) = &self.locals[number as usize];
        let (protocol, me) = (&self.protocol, self.nodes.at(usize::from(*index)));
        let milestones = protocol.milestones(me, local);
        let counts = self.singled_out.unwrap_or(me) == me;
        let mut timers = Vec::new();
        for timer in &local.timers {
            let print = print_of(timer);
            let (number, _) = number_of(&mut tables.timers, &mut self.timers, timer.clone(), print);
            let is_left_out =
                matches!(&self.narrowed, Some(narrowed) if !(narrowed.fires)(protocol, me, local, timer));
            if counts && local.may_fire(timer) && !is_left_out {
                timers.push(number);
            }
        }
        let shows = match (&tables.watched, &local.state) {
            (Watched::Shown(shown), Some(state)) if counts && !me.is_client() => shown
                .is_in(Parts::pictures(protocol).status(state, &local.stable), &|| {
                    Parts::pictures(protocol).view(state, &local.stable)
                }),
            _ => false,
        };
        let about = LocalInfo {
            is_up: local.state.is_some(),
            is_within: protocol.is_within(me, local),
            has_milestones: false,
            shows,
            ticks: tick_count(local.clock, local.ticks),
            sometimes: bits(P::SOMETIMES, protocol.sometimes(me, local)),
        };
        tables.describe_local(about, timers, milestones);
    }

    fn number_envelope(&mut self, tables: &mut Tables, from: NodeId, to: NodeId, msg: P::Msg) -> u32 {
        let envelope = Envelope { from, to, msg };
        let print = tables.network.mark(print_of(&envelope));
        let (number, is_new) = number_of(&mut tables.envelopes, &mut self.envelopes, envelope, print);
        if is_new {
            tables.describe_envelope(from, to);
        }
        number
    }

    fn number_ret(&mut self, tables: &mut Tables, ret: P::Ret) -> u32 {
        let print = print_of(&ret);
        number_of(&mut tables.rets, &mut self.rets, ret, print).0
    }
}

impl<P: Explored> Model for Typed<P> {
    fn first_local(
        &mut self,
        tables: &mut Tables,
        index: usize,
        ticks: Option<Ns>,
        is_synchronous: bool,
    ) -> u32 {
        let mut local = Local::new(&self.protocol, self.nodes.at(index));
        (local.ticks, local.is_synchronous) = (ticks, is_synchronous);
        self.number_local(tables, index, local)
    }

    fn single_out(&mut self, node: NodeId) {
        self.singled_out = Some(node);
    }

    fn add_op(&mut self, text: &str) -> Result<(), String> {
        match text.parse::<P::Op>() {
            Ok(op) => self.ops.push(op),
            Err(why) => return Err(no_operation(text, &why)),
        }
        Ok(())
    }

    fn local_in(&mut self, tables: &mut Tables, run: &dyn Session, node: NodeId) -> Option<u32> {
        let index = self.nodes.index(node)?;
        Some(self.number_local(tables, index, typed::<P>(run).local(node)?))
    }

    fn envelope_in(&mut self, tables: &mut Tables, run: &dyn Session, id: MsgId, to: NodeId) -> Option<u32> {
        Some(self.number_envelope(tables, id.node, to, typed::<P>(run).payload(id)?.clone()))
    }

    fn step(&mut self, tables: &mut Tables, wanted: Step, answers: Answers) -> StepEffects {
        let me = self.nodes.at(wanted.index);
        let mut local = self.local(wanted.local).clone();
        let trigger = match wanted.input {
            // Only `Boot` occurs here: crashes and ticks go through `befall`.
            Input::Boot | Input::Crash | Input::Amnesia | Input::Tick => Trigger::Boot,
            Input::Message(number) | Input::AtOnce(number) => {
                let envelope = &self.envelopes[number as usize];
                Trigger::Message { from: envelope.from, msg: &envelope.msg }
            }
            Input::Timer(number) => Trigger::Timer(&self.timers[number as usize]),
            Input::Op(number) => Trigger::Op {
                id: OpId { client: me, source: OpSource::Entry(tables.entry_of(me, number)) },
                op: &self.ops[tables.op_index(me.number(), number)],
            },
        };
        let done = step(&self.protocol, self.nodes, me, &mut local, trigger, answers, wanted.crash_after);
        let mut stepped = StepEffects::new(&done.answers, done.effects_in_all);
        for effect in &done.effects {
            match effect {
                Effect::Send { to, msg } => {
                    stepped.sends.push(self.number_envelope(tables, me, *to, msg.clone()))
                }
                Effect::Reply { ret, .. } => {
                    stepped.replies += 1;
                    // The constant condition compiles this out for protocols without an `OBJECT`.
                    if const { P::OBJECT.is_some() } && wanted.is_judged {
                        stepped.returned.push(self.number_ret(tables, ret.clone()));
                    }
                }
                _ => {}
            }
        }
        stepped.local = self.number_local(tables, wanted.index, local);
        stepped
    }

    fn befall(&mut self, tables: &mut Tables, index: usize, local: u32, what: Input) -> u32 {
        let mut local = self.local(local).clone();
        match what {
            Input::Tick => local.tick(),
            _ => local.crash(),
        }
        if what == Input::Amnesia {
            local.stable = P::Stable::default();
        }
        self.number_local(tables, index, local)
    }

    fn takes(&self, index: usize, local: u32, envelope: u32) -> bool {
        self.protocol.takes(self.nodes.at(index), self.local(local), &self.envelope(envelope).msg)
    }

    fn may_arrive(&self, index: usize, local: u32, envelope: u32) -> bool {
        let (me, local, msg) = (self.nodes.at(index), self.local(local), &self.envelope(envelope).msg);
        self.narrowed.is_none_or(|narrowed| (narrowed.arrives)(&self.protocol, me, local, msg))
    }

    fn sees_at_once(&self, node: NodeId) -> bool {
        self.protocol.sees_at_once(node)
    }

    fn checks(&self, invariant: &str) -> bool {
        self.protocol.checks(invariant)
    }

    // In `always` and `between`, a constant condition compiles out the body for most protocols.
    fn always(&self, property: Option<&str>, whole: &SystemState<'_>) -> Option<Broken> {
        if const { !P::LOOKS_AT_ALL } {
            return None;
        }
        let world = self.world(whole.locals, &whole.milestones);
        match property {
            Some(property) => self.protocol.holds(property, &world).err(),
            None => self.protocol.always(&world).err(),
        }
    }

    fn between(&self, before: &SystemState<'_>, after: &SystemState<'_>) -> Option<Broken> {
        if const { !P::LOOKS_BETWEEN } {
            return None;
        }
        let before = self.world(before.locals, &before.milestones);
        self.protocol.between(&before, &self.world(after.locals, &after.milestones)).err()
    }

    fn may_end(&self, whole: &SystemState<'_>) -> bool {
        self.protocol.may_end(&self.world(whole.locals, &whole.milestones))
    }

    fn looks_alike(&self, one: u32, other: u32) -> bool {
        self.protocol.looks_alike(self.local(one), self.local(other))
    }

    fn perform(&mut self, tables: &mut Tables, contents: &mut Contents, op: usize) -> u32 {
        if const { P::OBJECT.is_none() } {
            return 0;
        }
        let Some(object) = P::OBJECT else { return 0 };
        let ret = object(contents, &self.ops[op]);
        self.number_ret(tables, ret)
    }

    fn facts(&self, envelope: u32) -> Vec<(&'static str, i64)> {
        Parts::forgery(&self.protocol).facts(&self.envelope(envelope).msg)
    }

    fn lie(&mut self, tables: &mut Tables, envelope: u32, name: &str, value: i64) -> Option<u32> {
        let &Envelope { from, to, ref msg } = self.envelope(envelope);
        let msg = Parts::forgery(&self.protocol).with_fact(msg, name, value)?;
        Some(self.number_envelope(tables, from, to, msg))
    }

    fn is_lie(&self, envelope: u32, name: &str, value: i64, lie: u32) -> bool {
        Parts::forgery(&self.protocol).with_fact(&self.envelope(envelope).msg, name, value).as_ref()
            == Some(&self.envelope(lie).msg)
    }

    fn interchangeable(&self) -> Result<Vec<Vec<NodeId>>, &'static str> {
        self.protocol.interchangeable(self.nodes)
    }

    fn renamed_local(&mut self, tables: &mut Tables, local: u32, names: &Names<'_>) -> u32 {
        let (index, local) = &self.locals[local as usize];
        let index = usize::from(*index);
        let there = self.nodes.index(names(self.nodes.at(index))).unwrap_or(index);
        let renamed = self.protocol.renamed(local, names);
        self.number_local(tables, there, renamed)
    }

    fn renamed_envelope(&mut self, tables: &mut Tables, envelope: u32, names: &Names<'_>) -> u32 {
        let &Envelope { from, to, ref msg } = self.envelope(envelope);
        let (from, to, msg) = (names(from), names(to), self.protocol.renamed_msg(msg, names));
        self.number_envelope(tables, from, to, msg)
    }

    fn fields(&self, local: u32) -> (usize, Vec<(&'static str, String)>) {
        let (index, local) = &self.locals[local as usize];
        let view =
            local.state.as_ref().map(|state| Parts::pictures(&self.protocol).view(state, &local.stable));
        (usize::from(*index), fields_of(view))
    }

    fn milestone(&self, local: u32, which: u32) -> Option<Milestone> {
        let (index, local) = &self.locals[local as usize];
        nth(self.protocol.milestones(self.nodes.at(usize::from(*index)), local), which)
    }

    fn envelope_words(&self, envelope: u32) -> (NodeId, NodeId, String) {
        let envelope = self.envelope(envelope);
        (envelope.from, envelope.to, Parts::words(&self.protocol).describe(&envelope.msg).label)
    }

    fn envelope_in_full(&self, envelope: u32) -> String {
        in_full(&self.envelope(envelope).msg)
    }

    fn timer_words(&self, timer: u32) -> String {
        Parts::words(&self.protocol).describe_timer(&self.timers[timer as usize])
    }

    fn timer_in_full(&self, timer: u32) -> String {
        in_full(&self.timers[timer as usize])
    }

    fn op_words(&self, op: usize) -> String {
        in_words(&self.ops[op])
    }

    fn ret_words(&self, ret: u32) -> String {
        in_words(&self.rets[ret as usize])
    }

    fn is_envelope(&self, run: &dyn Session, id: MsgId, to: NodeId, envelope: u32) -> bool {
        let envelope = self.envelope(envelope);
        (id.node, to) == (envelope.from, envelope.to) && typed::<P>(run).payload(id) == Some(&envelope.msg)
    }

    fn is_timer(&self, run: &dyn Session, id: TimerId, timer: u32) -> bool {
        typed::<P>(run).timer_for(id) == Some(&self.timers[timer as usize])
    }

    fn is_explained(&self, run: &dyn Session) -> bool {
        // A constant condition: for most protocols the rest is not compiled.
        if const { P::OBJECT.is_none() } {
            return false;
        }
        P::OBJECT.is_some_and(|object| first_unexplained(object, &history(typed::<P>(run))).is_none())
    }

    fn bytes(&self) -> u64 {
        (self.locals.capacity() * size_of::<(u16, Local<P>)>()
            + self.envelopes.capacity() * size_of::<Envelope<P::Msg>>()
            + self.timers.capacity() * size_of::<P::Timer>()
            + self.rets.capacity() * size_of::<P::Ret>()) as u64
    }
}

fn bits(all: &[&str], some: Vec<&str>) -> u32 {
    all.iter().zip(0..32).filter(|(name, _)| some.contains(name)).fold(0, |bits, (_, bit)| bits | 1 << bit)
}

fn tick_count(clock: Ns, unit: Option<Ns>) -> u8 {
    unit.map_or(0, |unit| (clock.0 / unit.0) as u8)
}

fn copied<'a>(milestones: &[&'a Milestone]) -> Vec<&'a Milestone> {
    milestones.to_vec()
}

fn nth(milestones: Vec<Milestone>, which: u32) -> Option<Milestone> {
    milestones.into_iter().nth(which as usize)
}

fn no_operation(text: &str, why: &dyn Display) -> String {
    format!("`{text}` is not an operation: {why}")
}

fn fields_of(view: Option<View>) -> Vec<(&'static str, String)> {
    view.unwrap_or_default().fields.into_iter().map(|field| (field.name, field.value)).collect()
}

fn in_words(thing: &dyn Display) -> String {
    thing.to_string()
}

fn in_full(thing: &dyn Debug) -> String {
    format!("{thing:?}")
}
