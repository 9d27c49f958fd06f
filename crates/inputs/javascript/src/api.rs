//! The functions and values that Lightcone gives a program. A program reaches nothing else.

use std::collections::BTreeSet;

use ecow::{EcoString, eco_format};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Ctx, NodeId, Ns};
use serde_json::Value as Json;

use crate::declarations::{Declared, Purpose, Settings, time};
use crate::headline::Headline;
use crate::js::{Graph, Heap, Host, Kind, Result, Value, refuse};
use crate::names::LONGEST;
use crate::protocol::{Msg, Own, World};
use crate::quorums::Quorums;

pub(crate) const VALUES: [&str; 4] = ["me", "servers", "peers", "majority"];

pub(crate) const NAMES: [&str; 30] = [
    "me",
    "servers",
    "peers",
    "majority",
    "on",
    "send",
    "onCall",
    "reply",
    "refuse",
    "setTimer",
    "onTimer",
    "cancelTimer",
    "every",
    "durable",
    "now",
    "pick",
    "param",
    "note",
    "headline",
    "toward",
    "agree",
    "invariant",
    "converge",
    "judge",
    "reportApplied",
    "picture",
    "drawing",
    "label",
    "role",
    "protocol",
];

/// The fuel that a message, a timer or a note costs. They cost extra because the engine stores each for the whole run.
const FUEL_PER_EFFECT: usize = 40;
const MAX_DECLARED: usize = 100;
/// The maximum number of `if` conditions that a step reports when it is replayed to explain it to the reader.
const MAX_CONDITIONS: usize = 300;
/// The longest answer to a client, in bytes.
const LONGEST_ANSWER: usize = 100_000;

pub(crate) enum Effects<'a, 'c> {
    Real(&'a mut Ctx<'c, Own>),
    /// The step is only tried, and its effects are dropped.
    Dropped,
    /// The function, such as an invariant, may only read state. Holds the API name that declared it, for error
    /// messages.
    Forbidden(&'static str),
}

/// The handlers, properties and settings that the program's top-level code has declared so far.
#[derive(Default)]
pub(crate) struct Declarations {
    pub declared: Vec<Declared>,
    pub functions: Vec<Value>,
    pub settings: Settings,
    /// The number of calls of `durable` so far.
    disks: usize,
}

pub(crate) struct Api<'a, 'c> {
    world: &'a World,
    /// The server that runs the code. `None` in a function that looks at the whole system, such as an invariant.
    me: Option<NodeId>,
    pub effects: Effects<'a, 'c>,
    pub declarations: Option<Declarations>,
    /// The last value given to `reply`, if effects are dropped.
    pub answer: Option<Value>,
    /// `servers` and `peers`, once the step has used them.
    lists: [Option<Value>; 2],
    reported_lines: BTreeSet<u32>,
    conditions: usize,
    /// The program's calls of `headline` and `toward` that have not been reported yet. Each waits until the earlier
    /// changes to the disk are written, since a crash may prevent that write.
    headlines: Vec<Headline>,
    has_called_toward: bool,
}

/// Converts one word of a client's call (`put x 1`) or of a timer's name into an argument for its handler. A number
/// becomes a number, `nil` becomes `null`, and any other word a string.
pub(crate) fn word(heap: &mut Heap, word: &str) -> Result<Value> {
    let number = word.parse::<f64>().ok().filter(|number| number.is_finite()).map(Value::Number);
    match number {
        Some(number) if heap.text_of(&number)? == word => Ok(number),
        _ if word == "nil" => Ok(Value::Null),
        _ => heap.text(word),
    }
}

pub(crate) fn node_name(node: NodeId) -> Value {
    // `peers` needs these names in most steps, and formatting is slow.
    let index = usize::from(node.number());
    match "ABCDEFGHIJKLMNOPQRSTUVWXYZ".get(index..=index) {
        Some(letter) if !node.is_client() => Value::text(letter),
        _ => Value::Text(eco_format!("{node}")),
    }
}

/// Builds `{ id, client, number }`, the first argument of an `onCall` handler.
pub(crate) fn call_object(heap: &mut Heap, client: NodeId, serial: u32) -> Result<Value> {
    let id = Value::Text(eco_format!("{client}.{serial}"));
    heap.object(&[("id", id), ("client", node_name(client)), ("number", Value::Number(serial.into()))])
}

fn name(heap: &Heap, function: &str, value: &Value) -> Result<EcoString> {
    match value {
        Value::Text(name) if (1..=LONGEST).contains(&name.len()) && !name.contains(char::is_control) => {
            Ok(name.clone())
        }
        _ => refuse(format!("`{function}` needs a short name in quotes, but got {}", heap.show(value, 40))),
    }
}

impl<'a, 'c> Api<'a, 'c> {
    pub fn new(world: &'a World, me: Option<NodeId>, effects: Effects<'a, 'c>) -> Api<'a, 'c> {
        Api {
            world,
            me,
            effects,
            declarations: None,
            answer: None,
            lists: [None, None],
            reported_lines: BTreeSet::new(),
            conditions: 0,
            headlines: Vec::new(),
            has_called_toward: false,
        }
    }

    fn me(&self) -> Result<NodeId> {
        self.me.map_or_else(
            || refuse("this function sees the whole system, so it has no `me` and no `peers`"),
            Ok,
        )
    }

    fn list(&mut self, heap: &mut Heap, name: &'static str) -> Result<Value> {
        let (index, without) = if name == "peers" { (1, Some(self.me()?)) } else { (0, None) };
        if self.lists[index].is_none() {
            let servers =
                (0..self.world.servers).map(NodeId::server).filter(|&server| Some(server) != without);
            self.lists[index] = Some(heap.fixed_array(name, servers.map(node_name).collect())?);
        }
        Ok(self.lists[index].clone().unwrap_or_default())
    }

    /// Returns the engine's context, through which the API function `function` has its effect. Returns `None` if
    /// effects are dropped, and an error if they are forbidden.
    fn ctx(&mut self, function: &str) -> Result<Option<&mut Ctx<'c, Own>>> {
        match &mut self.effects {
            Effects::Real(ctx) => Ok(Some(ctx)),
            Effects::Dropped => Ok(None),
            Effects::Forbidden(kind) => {
                refuse(format!("`{kind}` only looks at state, so it cannot call `{function}`"))
            }
        }
    }

    fn declarations(&mut self, function: &str) -> Result<&mut Declarations> {
        self.declarations
            .as_mut()
            .map_or_else(|| refuse(format!("call `{function}` at the top level, not in a handler")), Ok)
    }

    /// Writes the program's changes to the disk, if there are any.
    pub fn write_disk(&mut self, heap: &mut Heap) -> Result<()> {
        if std::mem::take(&mut heap.has_unwritten) {
            self.persist(&heap.freeze_disk()?);
        }
        Ok(())
    }

    pub fn persist(&mut self, stored: &Graph) {
        if let Effects::Real(ctx) = &mut self.effects
            && ctx.stable().stored != *stored
        {
            ctx.persist(|disk| {
                disk.stored = stored.clone();
                disk.owner = self.me;
            });
        }
    }

    fn server(&self, heap: &Heap, value: &Value) -> Result<NodeId> {
        match value.as_text().and_then(|name| name.parse::<NodeId>().ok()) {
            Some(node) if node.is_client() => {
                refuse("a client gets no messages. Answer its call with `reply(call, value)`")
            }
            Some(node) if node.number() < self.world.servers => Ok(node),
            _ => refuse(format!("{} is not the name of a server", heap.show(value, 40))),
        }
    }

    fn emit(&mut self, heap: &mut Heap, function: &str, receivers: &[NodeId], msg: &Msg) -> Result<()> {
        heap.burn(FUEL_PER_EFFECT * receivers.len())?;
        self.write_disk(heap)?;
        self.declare_headlines();
        if let Some(ctx) = self.ctx(function)? {
            receivers.iter().for_each(|&to| ctx.send(to, msg.clone()));
        }
        Ok(())
    }

    fn send(&mut self, heap: &mut Heap, [to, kind, body]: [&Value; 3]) -> Result<()> {
        let receivers = if heap.kind(to).is_some() { heap.spread(to)? } else { vec![to.clone()] };
        let receivers = receivers.iter().map(|to| self.server(heap, to)).collect::<Result<Vec<_>>>()?;
        let body = if body.is(&Value::Undefined) { heap.object(&[])? } else { body.clone() };
        let msg = Msg::Peer {
            kind: name(heap, "send(to, kind, m)", kind)?,
            body: heap.freeze_data(&body, "a message")?,
        };
        self.emit(heap, "send", &receivers, &msg)
    }

    fn answer(&mut self, heap: &mut Heap, function: &str, call: &Value, value: &Value) -> Result<()> {
        let id = heap.field(call, "id")?;
        let parts = id.as_text().and_then(|id| id.split_once('.'));
        let parts =
            parts.and_then(|(client, serial)| Some((client.parse::<NodeId>().ok()?, serial.parse().ok()?)));
        let Some((client, serial)) =
            parts.filter(|(client, _)| client.is_client() && client.number() < self.world.clients)
        else {
            return refuse(format!(
                "`{function}` needs the call that `onCall` got, but got {}",
                heap.show(call, 40)
            ));
        };
        let msg = if function == "refuse" {
            Msg::Refusal {
                serial,
                hint: (!value.is_nullish()).then(|| self.server(heap, value)).transpose()?,
            }
        } else {
            self.answer = Some(value.clone());
            let text = if value.is(&Value::Undefined) { "ok".to_owned() } else { heap.words(value)? };
            if text.len() > LONGEST_ANSWER {
                return refuse("an answer may have 100 kB at most");
            }
            Msg::Answer {
                serial,
                text: text.replace(char::is_control, " ").into(),
                value: heap.freeze_data(value, "an answer")?,
            }
        };
        self.emit(heap, function, &[client], &msg)
    }

    fn set_timer(&mut self, heap: &mut Heap, [timer, min, max]: [&Value; 3]) -> Result<()> {
        let (timer, least) = (name(heap, "setTimer", timer)?, time(heap, min, "a timer's delay")?);
        let most =
            if max.is(&Value::Undefined) { least } else { time(heap, max, "a timer's longest delay")? };
        if most < least {
            return refuse("a timer's longest delay must not be below its shortest");
        }
        heap.burn(FUEL_PER_EFFECT)?;
        self.ctx("setTimer")
            .map(|ctx| ctx.into_iter().for_each(|ctx| ctx.set_timer(timer.clone(), least, most)))
    }

    fn declare(&mut self, heap: &Heap, function: &str, declared: Declared, handler: &Value) -> Result<()> {
        let declarations = self.declarations(function)?;
        if !heap.is_function(handler) {
            return refuse(format!(
                "`{function}` needs a function, but got {}. Leave out the `()` after its name",
                heap.show(handler, 40)
            ));
        }
        if declarations
            .declared
            .iter()
            .any(|other| (other.purpose, &other.name) == (declared.purpose, &declared.name))
        {
            return refuse(format!("`{function}` was already called for \"{}\"", declared.name));
        }
        if declarations.declared.len() >= MAX_DECLARED {
            return refuse("a program may have 100 handlers, properties and pictures");
        }
        declarations.declared.push(declared);
        declarations.functions.push(handler.clone());
        Ok(())
    }

    fn every(&mut self, heap: &mut Heap, [timer, period, handler]: [&Value; 3]) -> Result<()> {
        let (name, ns) = (name(heap, "every", timer)?, time(heap, period, "the period of `every`")?);
        if ns < Ns::ms(1) {
            return refuse("the period of `every` must be 1 ms or more");
        }
        self.declare(heap, "every", Declared { purpose: Purpose::Timer, name, period: Some(ns) }, handler)?;
        self.set_timer(heap, [timer, period, period])
    }

    fn durable(&mut self, heap: &mut Heap, initial: &Value) -> Result<Value> {
        if !matches!(heap.kind(initial), Some(Kind::Object | Kind::Array | Kind::Map | Kind::Set)) {
            return refuse("`durable` takes an object, as in `const disk = durable({ term: 0 })`");
        }
        let declarations = self.declarations("durable")?;
        declarations.disks += 1;
        heap.durable(declarations.disks - 1, initial)
    }

    fn param(&mut self, heap: &mut Heap, key: &Value, usual: &Value) -> Result<Value> {
        let key = name(heap, "param", key)?.to_string();
        let json = match usual {
            Value::Bool(value) => Json::from(*value),
            Value::Number(number) if number.fract() == 0.0 && number.abs() < 1e15 => {
                Json::from(*number as i64)
            }
            Value::Number(number) if number.is_finite() => Json::from(*number),
            Value::Text(text) if text.len() <= LONGEST => Json::from(text.as_str()),
            _ => {
                return refuse(
                    "the usual value of a `param` must be a number, a short string, true or false",
                );
            }
        };
        heap.burn(1_000)?;
        self.declarations("param")?.settings.params.insert(key.clone(), json);
        match (self.world.values.get(&key), usual) {
            (None, _) => Ok(usual.clone()),
            (Some(Json::Bool(value)), Value::Bool(_)) => Ok(Value::Bool(*value)),
            (Some(Json::Number(number)), Value::Number(_)) => {
                Ok(Value::Number(number.as_f64().unwrap_or_default()))
            }
            (Some(Json::String(text)), Value::Text(_)) => heap.text(text),
            _ => refuse(format!(
                "the scenario gives `{key}` a value of another type than {}",
                heap.show(usual, 40)
            )),
        }
    }

    fn pick(&mut self, heap: &Heap, bound: &Value) -> Result<Value> {
        let Some(bound) = bound.as_index().filter(|&bound| bound > 0) else {
            return refuse(format!(
                "`pick` takes a whole number from 1, but got {}. For a list, write `list[pick(list.length)]`",
                heap.show(bound, 40)
            ));
        };
        Ok(Value::Number(self.ctx("pick")?.map_or(0, |ctx| ctx.pick(bound as u64)) as f64))
    }

    /// `Math.random`. Picks a quarter of the range from 0 to 1, then samples a number within it. The explorer tries
    /// every `pick` but only the middle of a `sample`, so it tries four values.
    fn random(&mut self, heap: &Heap) -> Result<f64> {
        const PLACES: u64 = 1 << 50;
        // Even a step whose effects are dropped needs varying values, or a loop that draws until two differ would never
        // end.
        let Some(ctx) = self.ctx("Math.random")? else {
            return Ok((Value::count(heap.burnt).summary().hash % PLACES) as f64 / PLACES as f64);
        };
        let quarter = ctx.pick(4);
        let index = ctx.sample(&Latency::Uniform { min: Ns(0), max: Ns(PLACES) }).0 % PLACES;
        Ok((quarter * PLACES + index) as f64 / (4 * PLACES) as f64)
    }

    /// Each request's id contains a counter of the server's starts. Returns the counter's initial value: 0, or a random
    /// number if the disk was lost, so that the ids from before the loss are not repeated.
    fn first_start_number(&mut self) -> Result<f64> {
        let ctx = self.ctx("rpc")?.filter(|ctx| !ctx.is_first_step() && ctx.stable().stored.disks == 0);
        Ok(ctx.map_or(0, |ctx| ctx.sample(&Latency::Uniform { min: Ns(1 << 20), max: Ns(1 << 40) }).0) as f64)
    }

    fn note(&mut self, heap: &mut Heap, values: &[Value]) -> Result<()> {
        heap.burn(FUEL_PER_EFFECT * values.len().max(1) / 2)?;
        if let Effects::Real(ctx) = &mut self.effects {
            ctx.note(|| {
                values.iter().map(|value| heap.show_bare(value, 1_000)).collect::<Vec<_>>().join(" ")
            });
        }
        Ok(())
    }

    fn headline(&mut self, heap: &mut Heap, function: &str, arguments: [&Value; 3]) -> Result<()> {
        heap.burn(FUEL_PER_EFFECT / 2)?;
        self.ctx(function)?;
        self.headlines.push(Headline::read(heap, function, arguments)?);
        self.has_called_toward |= function == "toward";
        if !heap.has_unwritten {
            self.declare_headlines();
        }
        Ok(())
    }

    pub fn declare_headlines(&mut self) {
        if let Effects::Real(ctx) = &mut self.effects {
            self.headlines.drain(..).for_each(|headline| headline.declare(ctx));
        }
    }

    pub fn declare_quorums(&mut self, before: &Quorums, after: &Quorums) {
        let Effects::Real(ctx) = &mut self.effects else { return };
        after.tell_ends(before, ctx);
        if !self.has_called_toward {
            after.tell_counts(before, ctx);
        }
    }

    /// Calls one of the functions that return nothing.
    fn perform(&mut self, heap: &mut Heap, function: &'static str, arguments: [&Value; 3]) -> Result<()> {
        let [first, second, _] = arguments;
        let purpose = match function {
            "send" => return self.send(heap, arguments),
            "reply" | "refuse" => return self.answer(heap, function, first, second),
            "setTimer" => return self.set_timer(heap, arguments),
            "headline" | "toward" => return self.headline(heap, function, arguments),
            "every" => return self.every(heap, arguments),
            "protocol" => return self.declarations(function)?.settings.read(heap, first),
            "cancelTimer" => {
                let timer = name(heap, function, first)?;
                heap.burn(FUEL_PER_EFFECT)?;
                return self
                    .ctx(function)
                    .map(|ctx| ctx.into_iter().for_each(|ctx| ctx.cancel(timer.clone())));
            }
            "role" | "reportApplied" => {
                let purpose = if function == "role" { Purpose::Role } else { Purpose::Applied };
                return self.declare(
                    heap,
                    function,
                    Declared { purpose, name: function.into(), period: None },
                    first,
                );
            }
            "on" => Purpose::Message,
            "onCall" => Purpose::Call,
            "onTimer" => Purpose::Timer,
            "agree" => Purpose::Agree,
            "invariant" => Purpose::Invariant,
            "converge" => Purpose::Converge,
            "judge" => Purpose::Judge,
            "picture" => Purpose::Picture,
            "drawing" if !matches!(first.as_text(), Some("ring" | "tree")) => {
                return refuse("a `drawing` is a \"ring\" or a \"tree\"");
            }
            "drawing" => Purpose::Drawing,
            _ => Purpose::Label,
        };
        self.declare(
            heap,
            function,
            Declared { purpose, name: name(heap, function, first)?, period: None },
            second,
        )
    }
}

impl Host for Api<'_, '_> {
    fn call(&mut self, heap: &mut Heap, function: &'static str, arguments: &[Value]) -> Result<Value> {
        let three = [0, 1, 2].map(|index| arguments.get(index).unwrap_or(&Value::Undefined));
        match function {
            "me" => self.me().map(node_name),
            "servers" | "peers" => self.list(heap, function),
            "majority" => Ok(Value::Number((self.world.servers / 2 + 1).into())),
            "Math.random" => self.random(heap).map(Value::Number),
            "firstStartNumber" => self.first_start_number().map(Value::Number),
            "now" | "Date.now" => {
                Ok(Value::Number(self.ctx(function)?.map_or(0, |ctx| ctx.now().div_euclid(1_000_000)) as f64))
            }
            "pick" => self.pick(heap, three[0]),
            "durable" => self.durable(heap, three[0]),
            "param" => self.param(heap, three[0], three[1]),
            "note" => self.note(heap, arguments).map(|()| Value::Undefined),
            _ => self.perform(heap, function, three).map(|()| Value::Undefined),
        }
    }

    fn is_inspected(&self) -> bool {
        matches!(&self.effects, Effects::Real(ctx) if ctx.is_inspected())
    }

    fn line(&mut self, line: u32) {
        if let (Effects::Real(ctx), true) = (&mut self.effects, self.reported_lines.insert(line)) {
            ctx.rule(&line.to_string());
        }
    }

    fn condition(&mut self, line: u32, values: String, holds: bool) {
        self.conditions += 1;
        if let (Effects::Real(ctx), ..=MAX_CONDITIONS) = (&mut self.effects, self.conditions) {
            ctx.check(&line.to_string(), holds, || values);
        }
    }

    fn evaluated(&mut self, heap: &Heap, globals: &[Value], line: u32, may_write: bool) {
        if let Ok(Some(probe)) = self.world.probe.lock().as_deref_mut() {
            probe.follow(heap, globals, line, may_write);
        }
    }

    fn missing(&self, name: &str) -> Option<String> {
        let advice = match self.effects {
            _ if self.me.is_some() => return None,
            Effects::Forbidden("judge" | "label") => "Use only its arguments".to_owned(),
            _ => format!("Use its argument, as in `nodes[0].{name}`"),
        };
        Some(format!("each server has its own `{name}`, and this function sees the whole system. {advice}"))
    }
}
