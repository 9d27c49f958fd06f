//! `lightcone state`

use std::io::{self, Write};

use lightcone_sim::order::Key;
use lightcone_sim::protocol::{LogItem, View};
use lightcone_sim::session::{Condition, Pending, PendingItem};
use lightcone_sim::{NodeId, Ns, Session};
use serde_json::{Map, Value, json};

use crate::Streams;
use crate::args::Budget;
use crate::failure::{Code, Failure, unless_closed};
use crate::simulation::Simulation;
use crate::source::Source;

pub(super) fn run(
    source: Source<'_>,
    budget: Budget,
    at: Option<Ns>,
    json: bool,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let until = source.document.scenario.until;
    let at = at.unwrap_or(until);
    if at > until {
        return Failure::bad(format!(
            "--at {at} is after the end of the run, {until}. --until makes it longer"
        ));
    }
    let simulation = Simulation::up_to(source, budget, at)?;
    // Print nothing if the run stopped early: its last state could be mistaken for the state at `at`.
    if simulation.is_finished() {
        let run = simulation.session.as_ref();
        let moment = Moment { run, now: Key::end_of(at), pending: run.pending(Key::end_of(at)) };
        let written =
            if json { writeln!(streams.out, "{:#}", moment.json()) } else { moment.write(streams.out) };
        unless_closed(written)?;
    }
    Ok(simulation.conclude(streams.err)?)
}

struct Moment<'a> {
    run: &'a dyn Session,
    now: Key,
    pending: Vec<Pending>,
}

impl Moment<'_> {
    fn timers(&self, node: NodeId) -> impl Iterator<Item = (String, &Pending)> {
        self.pending.iter().filter_map(move |pending| match pending.what {
            PendingItem::Timer(id) if id.node == node => Some((id.to_string(), pending)),
            _ => None,
        })
    }

    /// Returns the node's full log if available, otherwise the entries in its view.
    fn log(&self, node: NodeId, view: &View) -> Vec<LogItem> {
        self.run.log(node, self.now, 0, u32::MAX.into()).map_or_else(|| view.log.clone(), |log| log.items)
    }

    fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        for node in self.run.scenario().node_set().iter() {
            let Some(state) = self.run.node(node, self.now) else { continue };
            let name =
                self.run.scenario().names.get(&node).map_or(String::new(), |name| format!(" ({name})"));
            let role = state.status.map(|status| self.run.role_words(status)).filter(|role| !role.is_empty());
            let role = role.map_or(String::new(), |role| format!(", {role}"));
            writeln!(out, "{node}{name}: {}{role}", condition(state.condition))?;
            let view = state.view.unwrap_or_default();
            for field in &view.fields {
                let disk = if field.durable { " (on disk)" } else { "" };
                writeln!(out, "  {}: {}{disk}", field.name, field.value)?;
            }
            for item in self.log(node, &view) {
                let epoch = item
                    .epoch
                    .map_or(String::new(), |it| format!(" [{}]", self.run.simulation().epoch_name(it)));
                let committed = if item.committed { " (committed)" } else { "" };
                writeln!(out, "  log {}{epoch}: {}{committed}", item.index, item.text)?;
            }
            for (id, timer) in self.timers(node) {
                writeln!(out, "  timer {id}: {}, {}", timer.label, due(timer))?;
            }
        }
        for pending in &self.pending {
            if let PendingItem::Message { id, to } = pending.what {
                let kind = self.run.message(id).map_or("", |view| view.kind);
                writeln!(out, "message {id} to {to}: {kind} ({}), {}", pending.label, due(pending))?;
            }
        }
        Ok(())
    }

    fn json(&self) -> Value {
        let nodes = self.run.scenario().node_set().iter();
        let nodes: Vec<Value> = nodes.filter_map(|node| self.node_json(node)).collect();
        let messages = self.pending.iter().filter_map(|pending| {
            let PendingItem::Message { id, to } = pending.what else { return None };
            Some(json!({
                "id": id.to_string(), "from": id.node, "to": to, "kind": self.run.message(id)?.kind,
                "label": pending.label, "due_ns": pending.due.map(|due| due.0), "lost": pending.doomed,
            }))
        });
        json!({ "at_ns": self.now.at, "nodes": nodes, "messages": Value::from_iter(messages) })
    }

    fn node_json(&self, node: NodeId) -> Option<Value> {
        let state = self.run.node(node, self.now)?;
        let view = state.view.unwrap_or_default();
        let fields = view.fields.iter().map(|field| (field.name.to_owned(), field.value.as_str().into()));
        let on_disk = view.fields.iter().filter(|field| field.durable).map(|field| field.name);
        let log = self.log(node, &view).into_iter().map(|item| {
            json!({ "index": item.index, "epoch": item.epoch, "text": item.text, "committed": item.committed })
        });
        let timers = self.timers(node).map(
            |(id, timer)| json!({ "id": id, "purpose": timer.label, "due_ns": timer.due.map(|due| due.0) }),
        );
        Some(json!({
            "node": node, "name": self.run.scenario().names.get(&node), "condition": condition(state.condition),
            "role": state.status.map(|status| status.role), "epoch": state.status.and_then(|status| status.epoch),
            "local_ns": state.local, "fields": Map::from_iter(fields), "on_disk": Value::from_iter(on_disk),
            "log": Value::from_iter(log), "timers": Value::from_iter(timers),
        }))
    }
}

fn condition(condition: Condition) -> &'static str {
    match condition {
        Condition::Up => "up",
        Condition::Paused => "paused",
        Condition::Down => "down",
    }
}

fn due(pending: &Pending) -> String {
    match pending.due {
        _ if pending.doomed => "will be lost".to_owned(),
        Some((at, _)) => format!("due at {at}"),
        None => "held".to_owned(),
    }
}
