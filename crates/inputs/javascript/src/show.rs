//! Turns a program's state and messages into what the page shows: fields, pictures and labels. Also formats its source
//! as pseudocode.

use std::fmt::Write;

use lightcone_sim::NodeId;
use lightcone_sim::protocol::pictures::{Form, Item, Picture, Standing};
use lightcone_sim::protocol::{Field, LogItem, MsgView, View, call_words};

use crate::api::Effects;
use crate::client::REFUSED;
use crate::declarations::Purpose;
use crate::envelope::Envelope;
use crate::js::{Graph, Heap, Kind, Problem, Result, Value, shorten};
use crate::names::lasting;
use crate::protocol::{Disk, Msg, Own, State};
use crate::server::Server;

/// The maximum lengths, in characters, of a field's value (`MAX_FIELD_CHARS`), an item of a picture (`MAX_ITEM_CHARS`) and a message's
/// label (`MAX_LABEL_CHARS`).
const MAX_FIELD_CHARS: usize = 200;
const MAX_ITEM_CHARS: usize = 24;
const MAX_LABEL_CHARS: usize = 32;
const MAX_FIELDS: usize = 100;
const MAX_WAITING: usize = 8;
/// The maximum number of items in a picture. A larger set ends in "N more", and a longer log shows only its last
/// entries.
const MAX_ITEMS: usize = 24;
/// The fields of a message or a log entry that set its colour.
const EPOCH_FIELDS: [&str; 5] = ["term", "ballot", "epoch", "view", "round"];

/// The name of the field that shows a server's answer to the call that the setting `converges` names.
pub(crate) fn answer_field(own: &Own) -> Option<String> {
    own.rules().settings.converges.as_ref().map(|call| format!("answer to {call}"))
}

/// Shortens a long text and appends its hash, so that different texts stay different.
fn shorten_with_hash(text: &str) -> String {
    let short = shorten(text, MAX_FIELD_CHARS);
    if short == text { short } else { format!("{short} #{:08x}", Value::text(text).summary().hash as u32) }
}

fn converging_value(
    own: &Own,
    server: &Server,
    disk: &Graph,
    name: &str,
) -> std::result::Result<String, Problem> {
    let Some(slot) = server.slot(Purpose::Converge, name) else { return Ok(String::new()) };
    own.script.observe((&own.world, Some(server.me), "converge"), (server, disk), |machine| {
        machine.call_slot(slot, &[]).and_then(|value| machine.heap.words(&value))
    })
}

pub(crate) fn view(own: &Own, state: &State, disk: &Disk) -> View {
    let server = match state {
        State::Server(server) => server,
        State::Client(client) => {
            let call = client.calls.current().map_or("none", |call| &call.op.0);
            return View::default().field("call", call).field("server", client.calls.server());
        }
    };
    let mut view =
        server.failure.iter().fold(View::default(), |view, failure| view.field("exception", failure));

    let graph = server.graph(&disk.stored);
    let mut heap = Heap::of(graph);
    let mut fields = Vec::new();
    for (global, value) in own.script.program.globals().zip(&*server.values).take(MAX_FIELDS) {
        if heap.is_disk(value) && heap.kind(value) == Some(Kind::Object) {
            let entries = heap.thaw(value.clone()).and_then(|root| heap.entries(&root)).unwrap_or_default();
            let names: Option<Vec<_>> =
                entries.iter().map(|(key, _)| own.script.words.get(key.as_text()?)).collect();
            if let Some(names) = names.filter(|names| (1..MAX_FIELDS).contains(&names.len())) {
                fields.extend(
                    names
                        .into_iter()
                        .zip(&entries)
                        .map(|(name, (_, value))| (name, heap.show(value, MAX_FIELD_CHARS), true)),
                );
                continue;
            }
        }
        if !value.is_hole() && (!heap.is_function(value) || heap.has_static_fields(value)) {
            let is_on_disk = matches!(value, Value::Shared(number) if *number < graph.on_disk);
            let is_durable = heap.is_disk(value) || (is_on_disk && !global.is_assigned);
            fields.push((lasting(global.name), heap.show(value, MAX_FIELD_CHARS), is_durable));
        }
    }

    let mut waiting: Vec<String> =
        own.script.program.waiting_calls(&heap, graph).take(MAX_WAITING + 1).collect();
    if let Some(more) = waiting.get_mut(MAX_WAITING) {
        *more = "…".to_owned();
    }
    if !waiting.is_empty() {
        fields.push(("await", waiting.join("; "), false));
    }

    // A hunt checks `converge(name, …)` by comparing all fields called `name`. So if a variable has that name too, drop
    // its field, and show only the value from `converge`.
    fields.retain(|field| !own.watched(Purpose::Converge).any(|name| name == field.0));
    view.fields.extend(fields.into_iter().map(|(name, value, durable)| Field { name, value, durable }));
    for name in own.watched(Purpose::Converge) {
        let text = converging_value(own, server, &disk.stored, name)
            .unwrap_or_else(|problem| format!("error at {}, {problem}", server.me));
        view = view.field(lasting(name), shorten_with_hash(&text));
    }
    if let Some((name, call)) = answer_field(own).zip(own.rules().settings.converges.as_ref()) {
        let answer = own.script.would_answer(&own.world, server, &disk.stored, call);
        view = view.field(
            lasting(&name),
            shorten_with_hash(&answer.unwrap_or_else(|| format!("none at once from {}", server.me))),
        );
    }
    view
}

/// Runs the program's functions for pictures and for `converge` on the initial state, so that an error in them is
/// reported at once.
pub(crate) fn try_pictures(own: &Own) -> std::result::Result<(), Problem> {
    let (server, disk) = (&own.script.sample, &own.script.sample_disk);
    server
        .all(Purpose::Picture)
        .try_for_each(|declared| picture(own, server, disk, &declared.name).map(drop))?;
    own.watched(Purpose::Converge).try_for_each(|name| converging_value(own, server, disk, name).map(drop))
}

/// Returns a server's pictures. For a server that is down, returns only those whose function reads the disk.
pub(crate) fn pictures(own: &Own, state: Option<&State>, disk: &Disk) -> Vec<Picture> {
    let restarted = (state.is_none() && disk.stored.disks > 0).then(|| {
        own.script
            .start(&own.world, disk.owner.unwrap_or(NodeId::server(0)), Effects::Dropped, &disk.stored)
            .0
    });
    let Some(server) = state.and_then(State::server).or(restarted.as_ref()) else { return Vec::new() };
    let shown = server.all(Purpose::Picture).take(8).filter_map(|declared| {
        match picture(own, server, &disk.stored, &declared.name) {
            Ok((picture, reads_disk)) => picture.filter(|_| state.is_some() || reads_disk),
            Err(_) if state.is_none() || server.failure.is_some() => None,
            Err(problem) => Some(Picture::value(
                lasting(&declared.name),
                Item::new(format!("error in line {}", problem.line)),
            )),
        }
    });
    shown.collect()
}

/// Returns the picture, and whether its function has read the disk.
fn picture(
    own: &Own,
    server: &Server,
    disk: &Graph,
    name: &str,
) -> std::result::Result<(Option<Picture>, bool), Problem> {
    let Some(slot) = server.slot(Purpose::Picture, name) else { return Ok((None, false)) };
    own.script.observe((&own.world, Some(server.me), "picture"), (server, disk), |machine| {
        let value = machine.call_slot(slot, &[])?;
        let reads_disk = machine.heap.has_read_disk();

        // Take all servers as the voters only if the function mentions `majority`. The needed count alone does not
        // tell: among three servers, 2 is both a majority and all peers.
        let voters = machine.slot_mentions(slot, "majority")?.then_some(usize::from(own.world.servers));
        Ok((picture_of(&mut machine.heap, lasting(name), &value, voters)?, reads_disk))
    })
}

fn epoch(heap: &mut Heap, value: &Value) -> Option<u64> {
    EPOCH_FIELDS.iter().find_map(|name| heap.field(value, name).ok()?.as_index()).map(|epoch| epoch as u64)
}

/// Formats a value briefly. For an object, lists only its fields' values, and omits the fields named in `EPOCH_FIELDS`.
fn format_briefly(heap: &mut Heap, value: &Value, limit: usize) -> Result<String> {
    if heap.kind(value) != Some(Kind::Object) {
        return Ok(heap.show_bare(value, limit));
    }
    let entries = heap
        .entries(value)?
        .into_iter()
        .filter(|(key, _)| !EPOCH_FIELDS.iter().any(|&name| key.as_text() == Some(name)));
    Ok(shorten(
        &entries.take(limit).map(|(_, value)| heap.show_bare(&value, limit)).collect::<Vec<_>>().join(" "),
        limit,
    ))
}

/// Builds the picture that fits the value's shape. `voters` is the default for the field `of` in a count such as
/// `{ have, need }`.
fn picture_of(
    heap: &mut Heap,
    name: &'static str,
    value: &Value,
    voters: Option<usize>,
) -> Result<Option<Picture>> {
    let [inner, version, have, need, of, log, committed, timer, tentative] =
        ["value", "version", "have", "need", "of", "log", "committed", "timer", "tentative"]
            .map(|key| heap.field(value, key).unwrap_or_default());
    let have = match heap.kind(&have) {
        Some(Kind::Set | Kind::Array) => Some(heap.spread(&have)?.len()),
        _ => have.as_index(),
    };
    let version = if version.is_nullish() {
        epoch(heap, value).map_or(version, |epoch| Value::Number(epoch as f64))
    } else {
        version
    };
    let picture =
        match (heap.kind(value), have.zip(need.as_index()), timer.as_text()) {
            _ if value.is_nullish() || inner.is(&Value::Null) => return Ok(None),
            (None, ..) => Picture::value(name, Item::new(heap.show_bare(value, MAX_ITEM_CHARS))),
            (Some(Kind::Array), ..) => log_picture(heap, name, value, usize::MAX)?,
            (_, Some((have, need)), _) => {
                let of = of.as_index().or(voters).map_or(0, |voters| voters.max(need).max(have));
                Picture::count(name, have.min(99), need.min(99), of.min(99))
            }
            (_, _, Some(timer)) => Picture::timer(name, timer.to_owned()),
            _ if heap.kind(&log) == Some(Kind::Array) => {
                log_picture(heap, name, &log, committed.as_index().unwrap_or(0))?
            }
            _ if !inner.is_nullish() => {
                let item = Item::new(heap.show_bare(&inner, MAX_ITEM_CHARS))
                    .standing(if tentative.is_truthy() { Standing::Tentative } else { Standing::Firm });
                Picture::value(
                    name,
                    if version.is_nullish() {
                        item
                    } else {
                        item.version(heap.show_bare(&version, MAX_ITEM_CHARS))
                    },
                )
            }
            (kind, ..) => {
                let entries = heap.entries(value)?;
                let text = |(key, item): &(Value, Value)| match kind {
                    Some(Kind::Set) => heap.show_bare(key, MAX_ITEM_CHARS),
                    _ => format!(
                        "{}={}",
                        heap.show_bare(key, MAX_ITEM_CHARS),
                        heap.show_bare(item, MAX_ITEM_CHARS)
                    ),
                };
                let more = (entries.len() > MAX_ITEMS).then(|| format!("{} more", entries.len() - MAX_ITEMS));
                return Ok(Some(Picture::set(
                    name,
                    entries.iter().take(MAX_ITEMS).map(text).chain(more).map(Item::new),
                )));
            }
        };
    Ok(Some(epoch(heap, value).into_iter().fold(picture, Picture::of_epoch)))
}

fn log_picture(heap: &mut Heap, name: &'static str, log: &Value, committed: usize) -> Result<Picture> {
    let (mut items, &Value::Live(log)) = (Vec::new(), log) else { return Ok(Picture::set(name, [])) };
    let before = heap.places(log).saturating_sub(MAX_ITEMS);
    for position in before..heap.places(log) {
        let entry = heap.item(log, position)?;
        items.push(LogItem {
            index: position as u64 + 1,
            epoch: epoch(heap, &entry),
            text: format_briefly(heap, &entry, MAX_ITEM_CHARS)?,
            committed: position < committed,
        });
    }
    Ok(Picture::new(name, Form::Log { items, before: before as u64 }))
}

pub(crate) fn describe(own: &Own, msg: &Msg) -> MsgView {
    let plain = |kind, label: &str, sentence| MsgView {
        kind,
        label: shorten(label, MAX_LABEL_CHARS),
        sentence,
        epoch: None,
        routine: false,
    };
    let (kind, body) = match msg {
        Msg::Call { op, .. } => {
            return plain("Call", &op.0, format!("The client calls “{}”.", call_words::<Own>(op)));
        }
        Msg::Answer { text, .. } => {
            return plain("Reply", text, format!("The server answers “{}”.", shorten(text, MAX_FIELD_CHARS)));
        }
        Msg::Refusal { hint: None, .. } => {
            return plain("Refusal", REFUSED, "The server refuses the call.".to_owned());
        }
        Msg::Refusal { hint: Some(hint), .. } => {
            return plain(
                "Refusal",
                &format!("ask {hint}"),
                format!("The server refuses the call, and names {hint}."),
            );
        }
        Msg::Peer { kind, body } => (kind, body),
    };
    let mut heap = Heap::default();
    let live = heap.thaw(body.clone()).unwrap_or_default();
    let envelope = Envelope::open(&own.script.program, &mut heap, &live);
    let is_reply = envelope.as_ref().is_some_and(|envelope| envelope.is_reply);
    let request = kind.strip_suffix("Reply").filter(|_| is_reply).and_then(|kind| own.script.words.get(kind));
    let (sentence, live) = match envelope.map(|envelope| envelope.contents) {
        Some(Value::Undefined) => (kind.to_string(), Value::Undefined),
        Some(contents) => (format!("{kind} {}", heap.show(&contents, 2 * MAX_FIELD_CHARS)), contents),
        None => (format!("{kind} {}", body.show(2 * MAX_FIELD_CHARS)), live),
    };

    let own_label = own.script.sample.slot(Purpose::Label, kind).map(|slot| {
        let label = own.script.observe_system((&own.world, "label"), slot, &[], |machine, _| {
            let body = machine.heap.thaw(body.clone())?;
            let body = Envelope::contents(&own.script.program, &mut machine.heap, body);
            machine.call_slot(slot, &[body]).map(|label| machine.heap.show_bare(&label, MAX_LABEL_CHARS))
        });
        label.unwrap_or_else(|problem| format!("error in line {}", problem.line))
    });
    MsgView {
        kind: own.script.words.get(kind).or_else(|| request.map(|_| lasting(kind))).unwrap_or("message"),
        label: own_label.unwrap_or_else(|| usual_label(&mut heap, kind, &live)),
        sentence,
        epoch: epoch(&mut heap, &live),
        routine: own
            .script
            .settings
            .routine
            .iter()
            .any(|routine| kind == routine.as_str() || request == Some(routine)),
    }
}

/// The default label of a message: its kind, then its first two numbers or strings, then its first two booleans.
fn usual_label(heap: &mut Heap, kind: &str, body: &Value) -> String {
    let entries = heap.entries(body).unwrap_or_default();
    let fields = || entries.iter().map(|(_, value)| value).chain([body]);

    let words = fields().filter(|value| matches!(value, Value::Number(_) | Value::Text(_))).take(2);
    let booleans = fields().filter(|value| matches!(value, Value::Bool(_))).take(2);
    words
        .chain(booleans)
        .fold(kind.to_owned(), |label, value| format!("{label} {}", heap.show_bare(value, 12)))
}

/// The whole numbers among a message's fields.
pub(crate) fn facts(own: &Own, msg: &Msg) -> Vec<(&'static str, i64)> {
    let (Msg::Peer { body, .. }, mut heap) = (msg, Heap::default()) else { return Vec::new() };
    let contents =
        heap.thaw(body.clone()).map(|body| Envelope::contents(&own.script.program, &mut heap, body));
    let entries = contents.and_then(|contents| heap.entries(&contents)).unwrap_or_default();
    let fact = |(key, value): &(Value, Value)| {
        let number = value.as_number().filter(|number| number.fract() == 0.0 && number.abs() < 1e15)?;
        Some((own.script.words.get(key.as_text()?)?, number as i64))
    };
    entries.iter().filter_map(fact).take(MAX_ITEMS).collect()
}

pub(crate) fn with_fact(own: &Own, msg: &Msg, name: &str, value: i64) -> Option<Msg> {
    let (Msg::Peer { kind, body }, mut heap) = (msg, Heap::default()) else { return None };
    facts(own, msg).iter().find(|fact| fact.0 == name && value.unsigned_abs() < 1_000_000_000_000_000)?;
    let body = heap.thaw(body.clone()).ok()?;
    let Value::Live(object) = Envelope::contents(&own.script.program, &mut heap, body.clone()) else {
        return None;
    };
    heap.insert(object, Value::text(name), Value::Number(value as f64)).ok()?;
    Some(Msg::Peer { kind: kind.clone(), body: heap.freeze_data(&body, "a message").ok()? })
}

/// The program in the form of `lightcone_sim::rules`. A line's label is its number.
pub(crate) fn pseudocode(source: &str) -> String {
    let mut text = "# The program | \n".to_owned();
    for (number, line) in (1..).zip(source.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        // In the pseudocode format, an unindented line begins a new rule. Indent closing brackets so that they stay in
        // the rule that they close.
        let indent = if line.starts_with(['}', ')', ']']) { " " } else { "" };
        let _ = writeln!(text, "{number} | {indent}{}", line.replace('\t', "  "));
    }
    text
}
