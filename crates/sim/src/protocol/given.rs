//! The state from which a run starts, as an exam question gives it: "given these logs…".
//!
//! A scenario writes it in the parameter `start`, as a table of servers and their fields. The protocol reads the fields
//! in [`Protocol::start_from`].

use serde_json::{Map, Value};

use crate::ids::{OpId, OpSource, excerpt};
use crate::monitor::{Monitor, Report, Seen};
use crate::scenario::spelling;
use crate::{NodeId, Nodes, Protocol, Scenario};

/// The name of the parameter that holds the given state, unless the protocol has its own parameter of that name.
pub const START: &str = "start";

/// A placeholder ID for any call that was made before the run began. Its client does not exist, so a protocol must not
/// reply to it.
pub const EARLIER_CALL: OpId = OpId { client: NodeId::client(u16::MAX), source: OpSource::Workload(0) };

/// The text of each given field of each server.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Given {
    cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Cell {
    server: NodeId,
    field: String,
    text: String,
}

impl Given {
    /// A scenario's given state; `None` if it has no readable one.
    pub fn of(scenario: &Scenario) -> Option<Given> {
        Given::from_json(scenario.params.get(START)?, scenario.node_set()).ok()
    }

    fn from_json(table: &Value, nodes: Nodes) -> Result<Given, String> {
        let no_table = r#"start: expected servers with their fields, such as {"A": {"log": "1 1 2"}}"#;
        let mut cells = Vec::new();
        for (name, fields) in table.as_object().ok_or(no_table)? {
            let server = server(name, nodes).map_err(|why| format!("start: {why}"))?;
            for (field, value) in fields.as_object().ok_or(no_table)? {
                cells.push(Cell { server, field: field.clone(), text: text_of(value) });
            }
        }
        Ok(Given { cells })
    }

    /// Removes the given state from a protocol's parameters.
    pub(crate) fn take(
        params: &mut Option<Value>,
        defaults: fn() -> Value,
        nodes: Nodes,
    ) -> Result<Option<Given>, String> {
        match params {
            Some(Value::Object(params)) if params.contains_key(START) && defaults().get(START).is_none() => {
                params.remove(START).map(|table| Given::from_json(&table, nodes)).transpose()
            }
            _ => Ok(None),
        }
    }

    /// Replaces a scenario's given state. Leaves out empty fields, and servers that the scenario lacks.
    pub fn write_to(&self, scenario: &mut Scenario) {
        let mut table = Map::new();
        for Cell { server, field, text } in &self.cells {
            if server.number() < scenario.nodes && !text.trim().is_empty() {
                table.entry(server.to_string()).or_insert(Value::Null)[field] = text.trim().into();
            }
        }
        scenario.params.remove(START);
        if !table.is_empty() {
            scenario.params.insert(START.to_owned(), Value::Object(table));
        }
    }

    /// A field's text; empty if the field is not given.
    pub fn get(&self, server: NodeId, field: &str) -> &str {
        let cell = self.cells.iter().find(|cell| cell.server == server && cell.field == field);
        cell.map_or("", |cell| &cell.text)
    }

    /// A field's text at each server that has it.
    pub fn texts<'a>(&'a self, field: &'a str) -> impl Iterator<Item = &'a str> {
        self.cells.iter().filter(move |cell| cell.field == field).map(|cell| cell.text.trim())
    }

    pub fn set(&mut self, server: NodeId, field: &str, text: &str) {
        self.cells.retain(|cell| cell.server != server || cell.field != field);
        self.cells.push(Cell { server, field: field.to_owned(), text: text.to_owned() });
    }

    /// Fails if a field is not among `known`.
    pub fn check_fields(&self, known: &[&str]) -> Result<(), String> {
        let Some(cell) = self.cells.iter().find(|cell| !known.contains(&cell.field.as_str())) else {
            return Ok(());
        };
        let why = expected(&format!("one of the fields {}", known.join(", ")), &cell.field);
        Err(format!("start: {}: {why}{}", cell.server, spelling::hint(&cell.field, known)))
    }

    /// Parses a field, if it is given. An error begins with the field's [`place`].
    pub fn read<T>(
        &self,
        server: NodeId,
        field: &str,
        parse: impl FnOnce(&str) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        match self.get(server, field).trim() {
            "" => Ok(None),
            text => parse(text).map(Some).map_err(|why| place(server, field) + &why),
        }
    }
}

fn text_of(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(text_of).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}

/// The prefix of an error message about a server's field, such as `start: A's log: `.
pub fn place(server: NodeId, field: &str) -> String {
    format!("start: {server}'s {field}: ")
}

/// The error message for input `text` where `wanted` was expected.
pub fn expected(wanted: &str, text: &str) -> String {
    format!("expected {wanted}, not `{}`", excerpt(text))
}

/// Whether a field says that there is nothing: no vote, no promise or no entry.
pub fn is_none(text: &str) -> bool {
    let words = ["", "none", "nil", "null", "nobody", "nothing", "empty", "-", "–", "—", "⊥", "∅"];
    words.iter().any(|word| word.eq_ignore_ascii_case(unbracketed(text)))
}

/// Removes the brackets around a list or a pair.
pub fn unbracketed(text: &str) -> &str {
    let inside = text.strip_prefix(['(', '[', '<', '⟨', '{']);
    inside.and_then(|rest| rest.strip_suffix([')', ']', '>', '⟩', '}'])).unwrap_or(text).trim()
}

/// Parses the name of one of the servers.
pub fn server(name: &str, nodes: Nodes) -> Result<NodeId, String> {
    let last = NodeId::server(nodes.servers.saturating_sub(1));
    let server = name.parse::<NodeId>().ok().filter(|&server| server <= last);
    server.ok_or_else(|| expected(&format!("a server from A to {last}"), name))
}

/// A violation of an invariant by the given state itself, which no ordinary monitor would detect. Acts as a monitor
/// that reports the violation once, when `server` starts.
#[derive(Clone, Debug)]
pub struct Flaw {
    invariant: &'static str,
    server: NodeId,
    text: String,
}

impl Flaw {
    pub fn new(invariant: &'static str, server: NodeId, text: String) -> Flaw {
        Flaw { invariant, server, text }
    }

    pub fn monitor<P: Protocol>(self) -> Box<dyn Monitor<P>> {
        Box::new(self)
    }
}

impl<P: Protocol> Monitor<P> for Flaw {
    fn name(&self) -> &'static str {
        self.invariant
    }

    fn observe(&mut self, seen: Seen<'_, P>, report: &mut Report<'_>) {
        if seen.event.node == self.server && !self.text.is_empty() {
            report.violated(std::mem::take(&mut self.text), []);
        }
    }
}
