//! Finds the event and the line that last changed a variable.
//!
//! A run records neither. So a [`Probe`] compares the variable after each event of a replay, and then after each
//! assignment and call of the event that it has found.

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::{Cursor, NodeId, Run, Session};

use crate::js::{Heap, Value};
use crate::protocol::{Own, State};
use crate::server::Script;

/// The search looks back over at most this many of the server's events.
const SEARCHED_EVENTS: u32 = 5_000;
/// The most bytes of one value's text that are compared. `MAX_COMPARED` limits the total for one search.
const MAX_VALUE_TEXT_BYTES: usize = 200_000;
const MAX_COMPARED: usize = 50_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Change {
    pub event: EventId,
    /// `None` if the line is not known.
    pub line: Option<u32>,
}

/// Finds the last change, up to `now`, of the variable `name` that the page shows for `server`. Returns `None` if the
/// session runs no program, the program has no such variable, or the change is too far back.
pub fn last_change(
    session: &dyn Session,
    server: NodeId,
    now: Key,
    name: &str,
    is_durable: bool,
) -> Option<Change> {
    let run = session.as_any().downcast_ref::<Run<Own>>()?;
    let own = run.protocol();

    let mut cursor = Cursor::new(run);
    cursor.seek(run, now);
    let (state, disk) = cursor.state(run, server)?;
    let current = state?.server()?.clone();
    let heap = Heap::of(current.graph(&disk.stored));
    let unused = Probe::new(&own.script, &heap, &current.values, name, is_durable)?;

    let last = session.trace().node_count_until(server, now);
    let first = last.saturating_sub(SEARCHED_EVENTS) + 1;
    let mut probe = unused.clone();
    let mut changed = None;
    for event in (first..=last).map(|index| EventId { node: server, index }) {
        cursor.seek(run, session.trace().event(event)?.key);
        let (state, disk) = cursor.state(run, server)?;
        let has_changed = match state.and_then(State::server) {
            Some(up) => probe.has_changed(&Heap::of(up.graph(&disk.stored)), &up.values),
            // The server is down, but its step may have written the disk before it crashed.
            None if heap.is_disk(&current.values[probe.slot]) && disk.stored.disks > 0 => {
                probe.has_changed(&Heap::of(&disk.stored), &current.values)
            }
            None if is_durable && disk.stored.disks > 0 => false,
            None => probe.value.take().is_some(),
        };
        changed = has_changed.then_some(event).or(changed);
    }
    let event = changed.filter(|event| (first == 1 || event.index > first) && !probe.is_spent())?;

    // Install a fresh probe. `session.marks` then runs the event's handler again, and the probe records the line of the
    // change.
    *own.world.probe.lock().ok()? = Some(unused);
    session.simulation().marks(event);
    let probe = own.world.probe.lock().ok()?.take()?;
    Some(Change { event, line: probe.line.filter(|_| !probe.is_spent()) })
}

/// Watches one variable, or one field of a disk.
#[derive(Clone)]
pub(crate) struct Probe {
    slot: usize,
    field: Option<String>,
    /// The line of the variable's declaration.
    declared: u32,
    /// The value that the probe saw last: its hash, if that is known, and its text.
    value: Option<(Option<u64>, String)>,
    /// The line of the latest change within a step.
    line: Option<u32>,
    compared: usize,
}

impl Probe {
    fn new(script: &Script, heap: &Heap, values: &[Value], name: &str, is_durable: bool) -> Option<Probe> {
        let has_field = |value| is_durable && heap.is_disk(value) && heap.peek_field(value, name).is_some();
        let disk = values.iter().position(has_field);
        let slot = disk.or_else(|| script.program.globals().position(|global| global.name == name))?;
        Some(Probe {
            slot,
            field: disk.map(|_| name.to_owned()),
            declared: script.program.globals().nth(slot)?.line,
            value: None,
            line: None,
            compared: 0,
        })
    }

    fn is_spent(&self) -> bool {
        self.compared > MAX_COMPARED
    }

    /// Whether the value differs from the one at the previous call.
    fn has_changed(&mut self, heap: &Heap, values: &[Value]) -> bool {
        let Some(variable) = values.get(self.slot).filter(|value| !value.is_hole() && !self.is_spent())
        else {
            return self.value.take().is_some();
        };
        let value = match &self.field {
            Some(name) => heap.peek_field(variable, name).unwrap_or(&Value::Undefined),
            None => variable,
        };

        let hash = heap.known_hash(value, 0);
        let hashes = hash.zip(self.value.as_ref().and_then(|(old, _)| *old));
        if hashes.is_some_and(|(new, old)| new == old) {
            return false;
        }

        let text = heap.show(value, MAX_VALUE_TEXT_BYTES);
        self.compared += text.len();
        let has_changed = hashes.is_some() || self.value.as_ref().is_none_or(|(_, old)| *old != text);
        self.value = Some((hash, text));
        has_changed
    }

    /// Called after each expression of the replayed step. Records `line` if the expression has changed the variable.
    pub fn follow(&mut self, heap: &Heap, values: &[Value], line: u32, may_write: bool) {
        if self.value.is_some() {
            if may_write && self.has_changed(heap, values) {
                self.line = Some(line);
            }
        } else if !self.has_changed(heap, values) {
            // The top level is running, and has yet to declare the variable.
            self.line = Some(self.declared);
        }
    }
}
