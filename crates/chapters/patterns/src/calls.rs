//! Client code shared by this chapter: table-driven parsing of operations, and calls with timeouts.
//!
//! Clients never retry, so a server can simply drop a duplicate request: see `Handled`.

use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::hash::Hash;
use std::str::FromStr;

use itertools::Itertools;
use lightcone_building_blocks::tree::TreeSet;
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, NodeId, Ns, Protocol};

use crate::parts::A;

/// The first word of a protocol's operations.
pub trait Verb: Copy + Eq + Hash + Debug + Send + Sync + 'static {
    /// The syntax of each operation. `N` stands for a number, and any other word in capitals for a name.
    const FORMS: &'static [(Self, &'static str)];
}

/// An operation, with at most one name and two numbers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op<V> {
    pub(crate) verb: V,
    pub(crate) name: String,
    pub(crate) numbers: [u32; 2],
}

impl<V: Verb> Op<V> {
    fn read(verb: V, form: &str, text: &str) -> Option<Op<V>> {
        let mut op = Op { verb, name: String::new(), numbers: [0; 2] };
        let mut numbers = op.numbers.iter_mut();
        for (index, pair) in form.split(' ').zip_longest(text.split_whitespace()).enumerate() {
            match pair.both()? {
                (verb, word) if index == 0 => (verb == word).then_some(())?,
                ("N", word) => *numbers.next()? = word.parse().ok()?,
                (_, word) => word.clone_into(&mut op.name),
            }
        }
        Some(op)
    }
}

impl<V: Verb> FromStr for Op<V> {
    type Err = String;

    fn from_str(text: &str) -> Result<Op<V>, String> {
        V::FORMS.iter().find_map(|&(verb, form)| Op::read(verb, form, text)).ok_or_else(|| {
            let forms = V::FORMS.iter().map(|(_, form)| format!("`{form}`")).join(", ");
            format!("the operations are {forms}; N is a whole number below 2^32")
        })
    }
}

impl<V: Verb> fmt::Display for Op<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let form = V::FORMS.iter().find(|(verb, _)| *verb == self.verb).map_or("", |(_, form)| form);
        let mut numbers = self.numbers.iter();
        for (index, word) in form.split(' ').enumerate() {
            match word {
                _ if index == 0 => f.write_str(word)?,
                "N" => write!(f, " {}", numbers.next().unwrap_or(&0))?,
                _ => write!(f, " {}", self.name)?,
            }
        }
        Ok(())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer<T> {
    GiveUp(OpId),
    Own(T),
}

impl<T> Timer<T> {
    pub(crate) fn describe(&self, own: impl FnOnce(&T) -> &'static str) -> String {
        match self {
            Timer::GiveUp(_) => "give up",
            Timer::Own(timer) => own(timer),
        }
        .to_owned()
    }
}

pub(crate) fn after<T, P: Protocol<Timer = Timer<T>>>(wait: Ns, timer: T, ctx: &mut Ctx<'_, P>) {
    ctx.set_timer_after(Timer::Own(timer), wait);
}

/// The result of a call that has timed out. The call may still take effect.
pub(crate) const NO_ANSWER: &str = "no answer";

/// The calls that a server has handled, persisted for detecting duplicates.
pub(crate) type Handled = TreeSet<OpId>;

/// Records the call on disk, and returns whether it was already recorded.
pub(crate) fn is_duplicate<P: Protocol>(
    id: OpId,
    handled: fn(&mut P::Stable) -> &mut Handled,
    ctx: &mut Ctx<'_, P>,
) -> bool {
    let mut is_first = false;
    ctx.persist(|disk| is_first = handled(disk).insert(id));
    if !is_first {
        let me = ctx.me();
        ctx.note(|| format!("{me} ignores the duplicate: it has handled this call already."));
    }
    !is_first
}

/// A client's calls in flight, each with its own state `C`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Calls<C = ()>(pub BTreeMap<OpId, C>);

impl<C> Default for Calls<C> {
    fn default() -> Calls<C> {
        Calls(BTreeMap::new())
    }
}

impl<C> Calls<C> {
    /// Begins a call. With a `timeout` of 0 the client waits for ever.
    pub fn begin<T, P>(&mut self, id: OpId, call: C, timeout: Ns, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Timer = Timer<T>>,
    {
        self.0.insert(id, call);
        if timeout > Ns::ZERO {
            ctx.set_timer_after(Timer::GiveUp(id), timeout);
        }
    }

    pub fn end<T, P>(&mut self, id: OpId, answer: &str, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Timer = Timer<T>, Ret = String>,
    {
        let me = ctx.me();
        if self.0.remove(&id).is_none() {
            return ctx.note(|| format!("{me} ignores this: the call has ended already."));
        }

        ctx.note(|| match answer {
            NO_ANSWER => format!("{me} gives up on its call, which may still take effect."),
            _ => format!("{me} ends its call with the answer “{answer}”."),
        });
        ctx.cancel(Timer::GiveUp(id));
        ctx.reply(id, answer.to_owned());
    }
}

impl Calls {
    pub fn ask<T, P>(&mut self, id: OpId, request: P::Msg, timeout: Ns, ctx: &mut Ctx<'_, P>)
    where
        P: Protocol<Timer = Timer<T>>,
    {
        let me = ctx.me();
        ctx.note(|| format!("{me} sends its call to {A}, and waits for the answer."));
        self.begin(id, (), timeout, ctx);
        ctx.send(A, request);
    }
}

/// A node's memory, in a protocol whose servers keep everything on disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    pub(crate) me: NodeId,
    pub(crate) calls: Calls,
}
