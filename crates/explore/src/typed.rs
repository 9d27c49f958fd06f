//! A protocol's own types behind the numbers of a [`Model`]. This is compiled once for each protocol: what does not need the types
//! stands elsewhere, and loops are plain ones, because iterator adapters would be compiled for each protocol too.

use std::fmt::Debug;

use lightcone_sim::current::Here;
use lightcone_sim::explored::{Broken, Contents, Explored, Milestone, Names, World};
use lightcone_sim::ids::{MsgId, NodeId, Nodes, OpId, OpSource, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::{Effect, View};
use lightcone_sim::run::{Run, Starter};
use lightcone_sim::scenario::Scenario;
use lightcone_sim::session::{Pending, Session};
use lightcone_sim::single_step::{Answers, Local, Trigger, step};
use lightcone_sim::time::Ns;
use lightcone_sim::trace::Trace;

use crate::assumptions::{Narrowed, Shown, Watched};
use crate::intern::{number_of, print_of, scattered};
use crate::linear::{first_unexplained, history};
use crate::model::{Model, Played, Reached, Step, Stepped, Traits, Whole};
use crate::tables::{About, Input, Tables};

/// A message with its ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Letter<M> {
    pub from: NodeId,
    pub to: NodeId,
    pub msg: M,
}

/// A protocol, and its things by number.
pub(crate) struct Typed<P: Explored> {
    pub protocol: P,
    nodes: Nodes,
    ops: Vec<Vec<P::Op>>,
    narrowed: Option<Narrowed<P>>,
    starter: Starter<P>,
    /// Where it begins, if not where all nodes start.
    pub start: Option<Here<P>>,
    /// Nodes' states, each with its node's place.
    locals: Vec<(u16, Local<P>)>,
    letters: Vec<Letter<P::Msg>>,
    timers: Vec<P::Timer>,
    rets: Vec<P::Ret>,
}

impl<P: Explored> Typed<P> {
    pub fn new(
        protocol: P,
        nodes: Nodes,
        ops: Vec<Vec<P::Op>>,
        narrowed: Option<Narrowed<P>>,
        starter: Starter<P>,
    ) -> Typed<P> {
        let (locals, letters, timers, rets) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        Typed { protocol, nodes, ops, narrowed, starter, start: None, locals, letters, timers, rets }
    }

    /// What the protocol says once and for all.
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

    pub fn letter(&self, number: u32) -> &Letter<P::Msg> {
        &self.letters[number as usize]
    }

    /// A state of the whole, with the protocol's types.
    pub fn world<'a>(&'a self, locals: &[u32], milestones: Vec<&'a Milestone>) -> World<'a, P> {
        let mut nodes = Vec::with_capacity(locals.len());
        for (place, &local) in locals.iter().enumerate() {
            nodes.push((self.nodes.at(place), self.local(local)));
        }
        World { protocol: &self.protocol, nodes, milestones }
    }

    fn number_local(&mut self, tables: &mut Tables, place: usize, local: Local<P>) -> u32 {
        let item = (place as u16, local);
        // Scattered here, once, so that fingerprints of whole states are plain sums.
        let print = scattered(print_of(&item) ^ place as u64);
        let (number, is_new) = number_of(&mut tables.locals, &mut self.locals, item, print);
        if is_new {
            self.describe(tables, number);
        }
        number
    }

    /// Asks the protocol all that is to be known of a node's state.
    fn describe(&mut self, tables: &mut Tables, number: u32) {
        let (place, local) = &self.locals[number as usize];
        let (protocol, me) = (&self.protocol, self.nodes.at(usize::from(*place)));
        let milestones = protocol.milestones(me, local);
        let mut timers = Vec::new();
        for timer in &local.timers {
            let print = print_of(timer);
            let (number, _) = number_of(&mut tables.timers, &mut self.timers, timer.clone(), print);
            let fires = |narrowed: &Narrowed<P>| (narrowed.fires)(protocol, me, local, timer);
            if local.may_fire(timer) && self.narrowed.as_ref().is_none_or(fires) {
                timers.push(number);
            }
        }
        let shows = match &tables.watched {
            Watched::Shown(shown) => shown.is_shown(protocol, me, local),
            _ => false,
        };
        let about = About {
            is_up: local.state.is_some(),
            is_within: protocol.is_within(me, local),
            has_milestones: false,
            shows,
            ticks: local.ticks.map_or(0, |unit| (local.clock.0 / unit.0) as u8),
            sometimes: bits(P::SOMETIMES, &protocol.sometimes(me, local)),
        };
        tables.describe_local(about, timers, milestones);
    }

    fn number_letter(&mut self, tables: &mut Tables, from: usize, letter: Letter<P::Msg>) -> u32 {
        let to = letter.to;
        let print = tables.network.mark(print_of(&letter));
        let (number, is_new) = number_of(&mut tables.letters, &mut self.letters, letter, print);
        if is_new {
            tables.describe_letter(from, to);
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
        place: usize,
        ticks: Option<Ns>,
        is_synchronous: bool,
    ) -> u32 {
        let mut local = Local::new(&self.protocol, self.nodes.at(place));
        (local.ticks, local.is_synchronous) = (ticks, is_synchronous);
        self.number_local(tables, place, local)
    }

    fn start(&mut self, tables: &mut Tables) -> Option<Reached> {
        let start = self.start.take()?;
        let (mut locals, mut letters) = (Vec::new(), Vec::new());
        for local in &start.nodes {
            locals.push(self.number_local(tables, locals.len(), local.clone()));
        }
        for &(from, to, ref msg) in &start.under_way {
            let place = self.nodes.index(from).unwrap_or_default();
            letters.push(self.number_letter(tables, place, Letter { from, to, msg: msg.clone() }));
        }
        self.start = Some(start);
        Some(Reached { locals, letters })
    }

    fn step(&mut self, tables: &mut Tables, wanted: Step, answers: Answers) -> Stepped {
        let me = self.nodes.at(wanted.place);
        let mut local = self.local(wanted.local).clone();
        let trigger = match wanted.input {
            // What befalls a node is no step of its own.
            Input::Boot | Input::Crash | Input::Amnesia | Input::Tick => Trigger::Boot,
            Input::Message(number) | Input::AtOnce(number) => {
                let letter = &self.letters[number as usize];
                Trigger::Message { from: letter.from, msg: &letter.msg }
            }
            Input::Timer(number) => Trigger::Timer(&self.timers[number as usize]),
            Input::Op(number) => Trigger::Op {
                id: OpId { client: me, source: OpSource::Entry(tables.entry_of(me, number)) },
                op: &self.ops[usize::from(me.number())][number as usize],
            },
        };
        let done = step(&self.protocol, self.nodes, me, &mut local, trigger, answers, wanted.crash_after);
        let (mut sends, mut replies, mut told) = (Vec::new(), 0, Vec::new());
        for effect in done.effects {
            match effect {
                Effect::Send { to, msg } => {
                    sends.push(self.number_letter(tables, wanted.place, Letter { from: me, to, msg }));
                }
                Effect::Reply { ret, .. } => {
                    replies += 1;
                    if wanted.is_judged {
                        told.push(self.number_ret(tables, ret));
                    }
                }
                _ => {}
            }
        }
        let local = self.number_local(tables, wanted.place, local);
        let (answers, effects_in_all) = (done.answers, done.effects_in_all);
        Stepped { local, sends, replies, told, answers, effects_in_all }
    }

    fn befall(&mut self, tables: &mut Tables, place: usize, local: u32, what: Input) -> u32 {
        let mut local = self.local(local).clone();
        match what {
            Input::Tick => local.tick(),
            _ => local.crash(),
        }
        if what == Input::Amnesia {
            local.stable = P::Stable::default();
        }
        self.number_local(tables, place, local)
    }

    fn takes(&self, place: usize, local: u32, letter: u32) -> bool {
        self.protocol.takes(self.nodes.at(place), self.local(local), &self.letter(letter).msg)
    }

    fn may_arrive(&self, place: usize, local: u32, letter: u32) -> bool {
        let (me, local, msg) = (self.nodes.at(place), self.local(local), &self.letter(letter).msg);
        self.narrowed.is_none_or(|narrowed| (narrowed.arrives)(&self.protocol, me, local, msg))
    }

    fn sees_at_once(&self, node: NodeId) -> bool {
        self.protocol.sees_at_once(node)
    }

    fn always(&self, property: Option<&str>, whole: Whole<'_>) -> Option<Broken> {
        let world = self.world(whole.locals, whole.milestones);
        match property {
            Some(property) => self.protocol.holds(property, &world).err(),
            None => self.protocol.always(&world).err(),
        }
    }

    fn between(&self, before: Whole<'_>, after: Whole<'_>) -> Option<Broken> {
        let before = self.world(before.locals, before.milestones);
        let after = self.world(after.locals, after.milestones);
        self.protocol.between(&before, &after).err()
    }

    fn may_end(&self, whole: Whole<'_>) -> bool {
        self.protocol.may_end(&self.world(whole.locals, whole.milestones))
    }

    fn looks_alike(&self, one: u32, other: u32) -> bool {
        self.protocol.looks_alike(self.local(one), self.local(other))
    }

    fn perform(&mut self, tables: &mut Tables, contents: &mut Contents, (client, op): (u16, u32)) -> u32 {
        let Some(object) = P::OBJECT else { return 0 };
        let ret = object(contents, &self.ops[usize::from(client)][op as usize]);
        self.number_ret(tables, ret)
    }

    fn lies(&mut self, tables: &mut Tables, letter: u32) -> Vec<u32> {
        let Letter { from, to, msg } = self.letter(letter).clone();
        let place = usize::from(tables.ends(letter).0);
        let mut lies = Vec::new();
        for (name, value) in one_off(self.protocol.facts(&msg)) {
            if let Some(msg) = self.protocol.with_fact(&msg, name, value) {
                lies.push(self.number_letter(tables, place, Letter { from, to, msg }));
            }
        }
        lies
    }

    fn lie_of(&self, letter: u32, lie: u32) -> Option<(&'static str, i64)> {
        let (truth, lie) = (&self.letter(letter).msg, &self.letter(lie).msg);
        let makes_it: &dyn Fn(&(&str, i64)) -> bool =
            &|&(name, value)| self.protocol.with_fact(truth, name, value).as_ref() == Some(lie);
        one_off(self.protocol.facts(truth)).into_iter().find(makes_it)
    }

    fn interchangeable(&self) -> Result<Vec<Vec<NodeId>>, &'static str> {
        self.protocol.interchangeable(self.nodes)
    }

    fn renamed_local(&mut self, tables: &mut Tables, local: u32, names: &Names<'_>) -> u32 {
        let (place, local) = &self.locals[local as usize];
        let place = usize::from(*place);
        let there = self.nodes.index(names(self.nodes.at(place))).unwrap_or(place);
        let renamed = self.protocol.renamed(local, names);
        self.number_local(tables, there, renamed)
    }

    fn renamed_letter(&mut self, tables: &mut Tables, letter: u32, names: &Names<'_>) -> u32 {
        let from = usize::from(tables.ends(letter).0);
        let Letter { from: sender, to, msg } = self.letter(letter);
        let msg = self.protocol.renamed_msg(msg, names);
        let renamed = Letter { from: names(*sender), to: names(*to), msg };
        let from = self.nodes.index(renamed.from).unwrap_or(from);
        self.number_letter(tables, from, renamed)
    }

    fn fields(&self, local: u32) -> (usize, Vec<(&'static str, String)>) {
        let (place, local) = &self.locals[local as usize];
        let view = local.state.as_ref().map(|state| self.protocol.view(state, &local.stable));
        (usize::from(*place), fields_of(view))
    }

    fn milestone(&self, local: u32, which: u32) -> Option<Milestone> {
        let (place, local) = &self.locals[local as usize];
        let milestones = self.protocol.milestones(self.nodes.at(usize::from(*place)), local);
        milestones.into_iter().nth(which as usize)
    }

    fn letter_words(&self, letter: u32) -> (NodeId, NodeId, String) {
        let letter = self.letter(letter);
        (letter.from, letter.to, self.protocol.describe(&letter.msg).label)
    }

    fn letter_in_full(&self, letter: u32) -> String {
        in_full(&self.letter(letter).msg)
    }

    fn timer_words(&self, timer: u32) -> String {
        self.protocol.describe_timer(&self.timers[timer as usize])
    }

    fn timer_in_full(&self, timer: u32) -> String {
        in_full(&self.timers[timer as usize])
    }

    fn op_words(&self, client: NodeId, number: u32) -> String {
        self.ops[usize::from(client.number())][number as usize].to_string()
    }

    fn ret_words(&self, ret: u32) -> String {
        self.rets[ret as usize].to_string()
    }

    fn play(&self, scenario: Scenario, until: Ns) -> Result<Box<dyn Played + '_>, String> {
        let mut run = (self.starter)(scenario).map_err(|error| error.0)?;
        run.run_until(until, u64::MAX);
        Ok(Box::new(Replay { run, model: self }))
    }

    fn bytes(&self) -> u64 {
        (self.locals.capacity() * size_of::<(u16, Local<P>)>()
            + self.letters.capacity() * size_of::<Letter<P::Msg>>()
            + self.timers.capacity() * size_of::<P::Timer>()
            + self.rets.capacity() * size_of::<P::Ret>()) as u64
    }
}

/// One bit for each of `all` that is among `some`.
fn bits(all: &[&str], some: &[&str]) -> u32 {
    all.iter().zip(0..32).filter(|(name, _)| some.contains(name)).fold(0, |bits, (_, bit)| bits | 1 << bit)
}

fn fields_of(view: Option<View>) -> Vec<(&'static str, String)> {
    view.unwrap_or_default().fields.into_iter().map(|field| (field.name, field.value)).collect()
}

/// Each of these numbers, one less and one more.
fn one_off(facts: Vec<(&'static str, i64)>) -> Vec<(&'static str, i64)> {
    facts
        .into_iter()
        .flat_map(|(name, value)| [(name, value.wrapping_sub(1)), (name, value.wrapping_add(1))])
        .collect()
}

fn in_full(thing: &dyn Debug) -> String {
    format!("{thing:?}")
}

/// A run, and the model whose numbers it is asked by.
struct Replay<'a, P: Explored> {
    run: Run<P>,
    model: &'a Typed<P>,
}

impl<P: Explored> Played for Replay<'_, P> {
    fn trace(&self) -> &Trace {
        self.run.trace()
    }

    fn pending(&self) -> Vec<Pending> {
        self.run.pending(Key::end_of(self.run.trace().reached()))
    }

    fn is_letter(&self, id: MsgId, to: NodeId, letter: Option<u32>) -> bool {
        let Some(msg) = self.run.payload(id) else { return false };
        let letter = letter.map(|number| self.model.letter(number));
        letter.is_none_or(|letter| (id.node, to) == (letter.from, letter.to) && *msg == letter.msg)
    }

    fn is_timer(&self, id: TimerId, timer: u32) -> bool {
        self.run.timer_for(id) == Some(&self.model.timers[timer as usize])
    }

    fn shows(&self, node: NodeId, shown: &Shown) -> bool {
        self.run.local(node).is_some_and(|local| shown.is_shown(self.run.protocol(), node, &local))
    }

    fn watches(&self, property: &str) -> bool {
        self.run.monitor_names().contains(&property)
    }

    fn is_explained(&self) -> bool {
        // A constant condition: for most protocols the rest is not compiled.
        if const { P::OBJECT.is_none() } {
            return false;
        }
        P::OBJECT.is_some_and(|object| first_unexplained(object, &history(&self.run)).is_none())
    }
}
