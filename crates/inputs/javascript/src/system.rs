//! Runs the functions that belong to no server: invariants, judges, drawings and labels.
//!
//! These functions run in the memory of `Script::sample`, which is server A after its first start. They can read a
//! top-level variable only if it is never assigned, is not a result of `durable`, and is equal at all running servers.

use lightcone_sim::NodeId;

use crate::api::node_name;
use crate::js::{Graph, Heap, Machine, Problem, Result, Value, refuse, refuse_in};
use crate::protocol::{Disk, World};
use crate::server::{Script, Server};

/// A server's memory, if it is up, and its disk.
#[derive(Clone, PartialEq)]
pub(crate) struct Snapshot {
    server: Option<Server>,
    disk: Graph,
}

impl Snapshot {
    pub fn new(server: Option<&Server>, disk: &Disk) -> Snapshot {
        Snapshot {
            server: server.filter(|server| server.failure.is_none()).cloned(),
            disk: disk.stored.clone(),
        }
    }

    pub fn is_up(&self) -> bool {
        self.server.is_some()
    }
}

/// A server's snapshot, loaded into the observing machine's heap at offset `base`. If the server is down, `server` is
/// `None` and only its disk is loaded.
pub(crate) struct Loaded<'a> {
    server: Option<&'a Server>,
    disks: usize,
    base: usize,
}

impl Script {
    /// Prepares a machine to run the function in `slot` of `Script::sample`, with the states of all `servers` loaded.
    /// `look` then calls that function.
    pub fn observe_system<T>(
        &self,
        (world, kind): (&World, &'static str),
        slot: usize,
        servers: &[Snapshot],
        look: impl FnOnce(&mut Machine<'_>, &[Loaded<'_>]) -> Result<T>,
    ) -> std::result::Result<T, Problem> {
        self.observe((world, None, kind), (&self.sample, &self.sample_disk), |machine| {
            let mut loaded = Vec::with_capacity(servers.len());
            for Snapshot { server, disk } in servers {
                let graph = server.as_ref().map_or(disk, |server| server.graph(disk));
                loaded.push(Loaded {
                    server: server.as_ref(),
                    disks: graph.disks,
                    base: machine.heap.load(graph),
                });
            }
            self.hide_state(machine, slot, &loaded)?;
            look(machine, &loaded)
        })
    }

    fn hide_state(&self, machine: &mut Machine<'_>, slot: usize, servers: &[Loaded<'_>]) -> Result<()> {
        let Machine { heap, globals, .. } = machine;
        let running = || servers.iter().filter_map(|loaded| Some((loaded.server?, loaded.base)));

        for (index, (value, global)) in globals.iter_mut().zip(self.program.globals()).enumerate() {
            let theirs = running().map(|(server, base)| (&server.values[index], base));
            if global.is_assigned || heap.is_disk(value) || !heap.unify(value, theirs)? {
                *value = Value::Hole;
            }
        }

        // A function that captures no variable needs no further check. A closure could reach one server's state through
        // its captured variables, so these must be equal at all running servers too.
        if matches!(globals[slot], Value::Function(_)) {
            return Ok(());
        }
        let declared = &self.sample.declared[slot + self.sample.declared.len() - globals.len()];
        let theirs = running().filter_map(|(server, base)| {
            Some((&server.values[server.slot(declared.purpose, &declared.name)?], base))
        });
        if heap.unify(&mut globals[slot], theirs)? {
            return Ok(());
        }
        refuse_in(
            self.program.line_of(heap, &globals[slot]),
            "this function sees the whole system, but uses a local variable of one server. Move that variable to the top level, and read it from the argument, as in `nodes[0].name`",
        )
    }

    /// Calls an invariant or a judge. Fails if that function changes a variable outside itself, because the change
    /// would be lost before its next call.
    pub fn call_property(
        &self,
        machine: &mut Machine<'_>,
        slot: usize,
        arguments: &[Value],
    ) -> Result<Value> {
        let result = machine.call_slot(slot, arguments)?;

        let Machine { heap, globals, .. } = machine;
        let base = heap.load(self.sample.graph(&self.sample_disk));
        for (index, (value, first)) in globals.iter_mut().zip(&*self.sample.values).enumerate() {
            if matches!(value, Value::Live(_)) && !heap.unify(value, [(first, base)].into_iter())? {
                let global = self.program.globals().nth(index);
                let name =
                    global.map_or("a variable outside it".to_owned(), |global| format!("`{}`", global.name));
                return refuse(format!(
                    "this function changes {name}, but keeps nothing from one call to the next. Change a copy, or let the servers keep the history"
                ));
            }
        }
        Ok(result)
    }

    /// Builds the argument of an invariant: an object for each server, with `me`, `up` and the server's variables. A
    /// server that is down has only the variables that hold its disk. If it has lost its disk, they have their initial
    /// values.
    pub fn nodes_value(&self, heap: &mut Heap, servers: &[Loaded<'_>]) -> Result<Value> {
        let mut nodes = Vec::new();
        for (number, &Loaded { server, disks, base }) in (0..).zip(servers) {
            let mut fields =
                vec![("me", node_name(NodeId::server(number))), ("up", Value::Bool(server.is_some()))];
            for (global, value) in self.program.globals().zip(&*server.unwrap_or(&self.sample).values) {
                let base = match *value {
                    _ if server.is_some() => base,
                    Value::Shared(disk) if disk < self.sample_disk.disks.min(disks) => base,
                    Value::Shared(disk) if disk < self.sample_disk.disks => heap.load(&self.sample_disk),
                    _ => continue,
                };
                let value =
                    if value.is_linked() { heap.thaw_at(value.clone(), base)? } else { value.clone() };
                if !value.is_hole() && !heap.is_function(&value) {
                    fields.push((global.name, value));
                }
            }
            nodes.push(heap.object(&fields)?);
        }
        heap.array(nodes)
    }
}
