//! Layers: a protocol that wraps another, as a connection carries an application's messages.
//!
//! To the engine a layer is an ordinary protocol, with ordinary messages, state and timers. So it is fully visible,
//! subject to every fault, and obeys the light-cone law.
//!
//! The inner protocol runs in its own [`Ctx`] ([`Ctx::inner`]). The layer receives its effects in order, and carries
//! out or replaces each. A crash inside the activation falls between two of the layer's effects, and the disk keeps the
//! earlier writes.

use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::value::Serializer as ToValue;
use serde_json::{Map, Value};

use crate::ids::OpId;
use crate::monitor::{Copied, Monitor, Report, Seen};
use crate::protocol::any::cast;
use crate::protocol::any_ctx::AnyCtx;
use crate::protocol::call::{Answer, Request};
use crate::protocol::numbers::{CallResult, Gauge, Served};
use crate::protocol::parts::MESSAGE_BYTES;
use crate::protocol::{Effect, EffectOf, Forgery, Measures, Parts};
use crate::scenario::params;
use crate::{Ctx, Event, NodeId, Ns, Protocol};

/// An effect of the inner protocol and, for [`Effect::Persist`], the disk after the write.
pub type InnerEffect<Q> = (EffectOf<Q>, Option<<Q as Protocol>::Stable>);

impl<P: Protocol> Ctx<'_, P> {
    /// Runs a step of an inner protocol on its own disk, and returns its effects for the caller to carry out. Random
    /// picks come from this context.
    pub fn inner<Q: Protocol, R>(
        &mut self,
        mut disk: Q::Stable,
        step: impl FnOnce(&mut Ctx<'_, Q>) -> R,
    ) -> (R, Vec<InnerEffect<Q>>) {
        let mut any = AnyCtx::of::<Q>(self.any.setting);
        self.any.enter(&mut any);
        let result = step(&mut Ctx { any: &mut any, stable: &mut disk });
        self.any.leave(&mut any);
        (result, done::<Q>(&any))
    }
}

fn done<Q: Protocol>(any: &AnyCtx) -> Vec<InnerEffect<Q>> {
    let (mut done, mut writes) = (Vec::with_capacity(any.effects.len()), 0);
    for effect in &any.effects {
        let mut disk = None;
        if let (Effect::Persist, Some(disks)) = (effect, &any.disks) {
            disk = Some(cast::<Q::Stable>(&*disks[writes]).clone());
            writes += 1;
        }
        done.push((any.typed::<Q>(effect), disk));
    }
    done
}

/// A protocol that wraps another, and shares its disk, operations and results. It gets the inner protocol's
/// [`Measures`] and [`Forgery`].
pub trait Layer:
    Protocol<
        Stable = <<Self as Layer>::Inner as Protocol>::Stable,
        Op = <<Self as Layer>::Inner as Protocol>::Op,
        Ret = <<Self as Layer>::Inner as Protocol>::Ret,
    >
{
    type Inner: Protocol;

    fn inside(&self) -> &Self::Inner;

    fn state_inside(state: &Self::State) -> &<Self::Inner as Protocol>::State;

    fn state_inside_mut(state: &mut Self::State) -> &mut <Self::Inner as Protocol>::State;

    /// The inner protocol's message that `msg` carries, if any.
    fn message_inside(msg: &Self::Msg) -> Option<&<Self::Inner as Protocol>::Msg>;

    /// A copy of `msg` that carries another inner message.
    fn with_message(msg: &Self::Msg, inside: <Self::Inner as Protocol>::Msg) -> Self::Msg;

    fn timer_of(timer: <Self::Inner as Protocol>::Timer) -> Self::Timer;

    /// Sends a message on behalf of the inner protocol.
    fn send_for(
        &self,
        state: &mut Self::State,
        to: NodeId,
        msg: <Self::Inner as Protocol>::Msg,
        ctx: &mut Ctx<'_, Self>,
    );

    /// Boots the inner protocol. `around` wraps the inner state in the layer's state.
    fn boot_inside(
        &self,
        ctx: &mut Ctx<'_, Self>,
        around: impl FnOnce(<Self::Inner as Protocol>::State) -> Self::State,
    ) -> Self::State {
        let (state, done) = ctx.inner(ctx.stable().clone(), |inner| self.inside().boot(inner));
        let mut state = around(state);
        self.carry_out(&mut state, done, ctx);
        state
    }

    /// Passes an event to the inner protocol, and carries out its effects.
    fn step_inside(&self, state: &mut Self::State, event: Event<'_, Self::Inner>, ctx: &mut Ctx<'_, Self>) {
        let ((), done) = ctx.inner(ctx.stable().clone(), |inner| {
            self.inside().on(Self::state_inside_mut(state), event, inner);
        });
        self.carry_out(state, done, ctx);
    }

    fn carry_out(
        &self,
        state: &mut Self::State,
        done: Vec<InnerEffect<Self::Inner>>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        for (effect, written) in done {
            match effect {
                Effect::Persist => ctx.persist(|disk| {
                    if let Some(written) = written {
                        *disk = written;
                    }
                }),
                Effect::Send { to, msg } => self.send_for(state, to, msg, ctx),
                // The duration has already been drawn.
                Effect::SetTimer { timer, after } => ctx.set_timer_after(Self::timer_of(timer), after),
                Effect::Cancel(timer) => ctx.cancel(Self::timer_of(timer)),
                Effect::Reply { op, ret } => ctx.reply(op, ret),
                Effect::Note(why) => ctx.note(|| why),
            }
        }
    }

    fn monitors_inside(&self) -> Vec<Box<dyn Monitor<Self>>> {
        let mut monitors: Vec<Box<dyn Monitor<Self>>> = Vec::new();
        for monitor in &self.inside().monitors() {
            monitors.push(Box::new(InnerMonitor(monitor.copied())));
        }
        monitors
    }
}

#[deny(clippy::missing_trait_methods)]
impl<L: Layer> Measures for L {
    fn typed_request(&self, op: &L::Op) -> Request {
        Parts::measures(self.inside()).typed_request(op)
    }

    fn typed_answer(&self, ret: &L::Ret) -> Option<Answer> {
        Parts::measures(self.inside()).typed_answer(ret)
    }

    fn outcome(&self, ret: &L::Ret) -> Option<CallResult> {
        Parts::measures(self.inside()).outcome(ret)
    }

    fn call_of(&self, msg: &L::Msg) -> Option<OpId> {
        Parts::measures(self.inside()).call_of(L::message_inside(msg)?)
    }

    fn gauges(&self, state: &L::State, stable: &L::Stable) -> Vec<Gauge> {
        Parts::measures(self.inside()).gauges(L::state_inside(state), stable)
    }

    fn unfinished(&self, state: &L::State, now: Ns) -> Vec<Served> {
        Parts::measures(self.inside()).unfinished(L::state_inside(state), now)
    }

    fn size(&self, msg: &L::Msg) -> u32 {
        L::message_inside(msg).map_or(MESSAGE_BYTES, |msg| Parts::measures(self.inside()).size(msg))
    }

    fn effort(&self) -> Option<u64> {
        Parts::measures(self.inside()).effort()
    }
}

#[deny(clippy::missing_trait_methods)]
impl<L: Layer> Forgery for L {
    fn facts(&self, msg: &L::Msg) -> Vec<(&'static str, i64)> {
        L::message_inside(msg).map_or(Vec::new(), |msg| Parts::forgery(self.inside()).facts(msg))
    }

    fn with_fact(&self, msg: &L::Msg, name: &str, value: i64) -> Option<L::Msg> {
        let forged = Parts::forgery(self.inside()).with_fact(L::message_inside(msg)?, name, value)?;
        Some(L::with_message(msg, forged))
    }
}

/// Adapts an inner protocol's monitor by showing it only the inner state.
struct InnerMonitor<Q: Protocol>(Box<dyn Monitor<Q>>);

impl<Q: Protocol> Clone for InnerMonitor<Q> {
    fn clone(&self) -> Self {
        InnerMonitor(Copied::copied(&*self.0))
    }
}

impl<L: Layer> Monitor<L> for InnerMonitor<L::Inner> {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn observe(&mut self, seen: Seen<'_, L>, report: &mut Report<'_>) {
        let Seen { protocol, event, at, asked, state, stable, is_byzantine } = seen;
        let (protocol, state) = (protocol.inside(), state.map(L::state_inside));
        self.0.observe(Seen { protocol, event, at, asked, state, stable, is_byzantine }, report);
    }
}

/// A parameter's name, and what it means.
pub type Meaning = (&'static str, &'static str);

/// The parameters of a layer and those of the protocol inside, written side by side in one object.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LayerParams<L, Q> {
    pub layer: L,
    pub inside: Q,
}

fn require_object(params: serde_json::Result<Value>) -> serde_json::Result<Map<String, Value>> {
    match params? {
        Value::Object(params) => Ok(params),
        _ => Err(serde::ser::Error::custom("parameters are an object")),
    }
}

fn merged(layer: serde_json::Result<Value>, inside: serde_json::Result<Value>) -> serde_json::Result<Value> {
    let mut all = require_object(layer)?;
    all.extend(require_object(inside)?);
    Ok(Value::Object(all))
}

impl<L: Serialize, Q: Serialize> Serialize for LayerParams<L, Q> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let all = merged(self.layer.serialize(ToValue), self.inside.serialize(ToValue));
        all.map_err(serde::ser::Error::custom)?.serialize(to)
    }
}

impl<'de, L, Q> Deserialize<'de> for LayerParams<L, Q>
where
    L: Default + Serialize + DeserializeOwned,
    Q: DeserializeOwned,
{
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let [layer, inside] =
            split(L::default().serialize(ToValue), Map::deserialize(from)?).map_err(custom)?;
        Ok(LayerParams {
            layer: params::read(layer).map_err(custom)?,
            inside: params::read(inside).map_err(custom)?,
        })
    }
}

fn custom<E: serde::de::Error>(error: serde_json::Error) -> E {
    E::custom(error)
}

/// Splits the parameters `given` into two objects: the layer's, merged over its defaults `usual`, and the remaining
/// ones, which go to the inner protocol.
fn split(usual: serde_json::Result<Value>, given: Map<String, Value>) -> serde_json::Result<[Value; 2]> {
    let (mut layer, mut inside) = (require_object(usual)?, Map::new());
    for (name, value) in given {
        let part = if layer.contains_key(&name) { &mut layer } else { &mut inside };
        part.insert(name, value);
    }
    Ok([layer, inside].map(Value::Object))
}

/// Concatenates two parameter lists, padded to length `N` with empty entries.
pub const fn joined<const N: usize>(one: &[Meaning], other: &[Meaning]) -> [Meaning; N] {
    let mut all = [("", ""); N];
    let mut index = 0;
    while index < one.len() + other.len() {
        all[index] = if index < one.len() { one[index] } else { other[index - one.len()] };
        index += 1;
    }
    all
}
