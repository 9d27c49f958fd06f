//! Runs a program as a server: its top level at each start, and one handler for each event.

use std::cell::RefCell;
use std::sync::Arc;

use lightcone_sim::protocol::{Status, Weight};
use lightcone_sim::{Ctx, Event, NodeId};

use crate::api::{Api, Declarations, Effects, call_object, node_name, word};
use crate::declarations::{Declared, Purpose, Settings};
use crate::envelope::Envelope;
use crate::js::{Graph, Heap, Kind, Machine, Problem, Program, Result, Value, refuse};
use crate::names::Words;
use crate::protocol::{Msg, Own, World};
use crate::quorums::Quorums;

/// A server's lane is drawn as a thick line while it has one of these roles.
const LEADER_ROLES: [&str; 5] = ["leader", "primary", "coordinator", "master", "sequencer"];

const DEFAULT_STATUS: Status = Status { role: "node", weight: Weight::Thin, epoch: None };

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub(crate) me: NodeId,
    /// The top-level variables, and then the function of each entry of `declared`.
    pub(crate) values: Arc<[Value]>,
    pub(crate) declared: Arc<[Declared]>,
    pub(crate) status: Status,
    /// The exception that has stopped the server. It ignores all events until it restarts.
    pub(crate) failure: Option<Arc<Problem>>,
    /// The objects that `values` refer to: the in-memory copy of the disk, and the objects with several owners. `None`
    /// if there are no shared objects, because the graph on the node's disk then serves instead.
    shared: Option<Graph>,
    quorums: Quorums,
}

/// A parsed program, with the settings and the state that result from running its top-level code once, without effects.
pub(crate) struct Script {
    pub program: Arc<Program>,
    pub words: Arc<Words>,
    pub settings: Settings,
    /// Server A after its first start.
    pub sample: Server,
    pub sample_disk: Graph,
}

impl Server {
    fn failed(self, problem: Problem) -> Server {
        Server {
            status: Status { role: "failed", ..DEFAULT_STATUS },
            failure: Some(Arc::new(problem)),
            ..self
        }
    }

    /// Returns the graph into which the references in `values` point.
    pub(crate) fn graph<'a>(&'a self, disk: &'a Graph) -> &'a Graph {
        self.shared.as_ref().unwrap_or(disk)
    }

    pub(crate) fn all(&self, purpose: Purpose) -> impl Iterator<Item = &Declared> {
        self.declared.iter().filter(move |declared| declared.purpose == purpose)
    }

    /// The index of a declared function in `values`.
    pub(crate) fn slot(&self, purpose: Purpose, name: &str) -> Option<usize> {
        let index =
            self.declared.iter().position(|declared| declared.purpose == purpose && declared.name == name)?;
        Some(self.values.len() - self.declared.len() + index)
    }
}

impl Machine<'_> {
    pub(crate) fn call_slot(&mut self, slot: usize, arguments: &[Value]) -> Result<Value> {
        let function = self.heap.thaw(self.globals[slot].clone())?;
        self.globals[slot] = function.clone();
        self.call(&function, arguments)
    }

    /// Calls the handler for `text`, which is a client's call such as `put x 1`, or a timer's name. The first word
    /// selects the handler. The handler gets `arguments`, and then the remaining words.
    fn call_by_words(
        &mut self,
        server: &Server,
        purpose: Purpose,
        text: &str,
        mut arguments: Vec<Value>,
    ) -> Result<Value> {
        let (verb, rest) =
            text.split_once(' ').filter(|_| server.slot(purpose, text).is_none()).unwrap_or((text, ""));
        let Some(slot) = server.slot(purpose, verb) else {
            let (event, function) = if purpose == Purpose::Call {
                ("A client calls", "onCall")
            } else {
                ("A timer is named", "onTimer")
            };
            return refuse(format!("{event} \"{text}\", but the program has no `{function}(\"{verb}\", …)`"));
        };
        for text in rest.split_whitespace() {
            arguments.push(word(&mut self.heap, text)?);
        }
        self.call_slot(slot, &arguments)
    }
}

type Parsed = (Arc<Program>, Arc<Words>);

/// Remembers the latest programs. A hunt starts the same one for every run, and parsing costs as much as a short run.
fn parse(source: &str) -> std::result::Result<Parsed, Problem> {
    const KEPT: usize = 4;
    thread_local! {
            static LATEST: RefCell<Vec<(String, Parsed)>> = const { RefCell::new(Vec::new()) };
    }

    LATEST.with_borrow_mut(|latest| {
        if let Some((_, parsed)) = latest.iter().find(|(text, _)| text == source) {
            return Ok(parsed.clone());
        }
        let program = Program::parse(source)?;
        let words = Words::of(program.words());
        let parsed = (Arc::new(program), Arc::new(words));

        latest.truncate(KEPT - 1);
        latest.insert(0, (source.to_owned(), parsed.clone()));
        Ok(parsed)
    })
}

impl Script {
    /// Parses a program and starts it once, without effects. If that fails, the sample holds the failure.
    pub fn new(source: &str, world: &World) -> std::result::Result<Script, Problem> {
        let (program, words) = parse(source)?;
        let sample = Server {
            me: NodeId::server(0),
            values: [].into(),
            declared: [].into(),
            status: DEFAULT_STATUS,
            failure: None,
            shared: None,
            quorums: Quorums::default(),
        };

        let mut script =
            Script { program, words, settings: Settings::default(), sample, sample_disk: Graph::default() };
        (script.sample, script.sample_disk, script.settings) =
            script.start(world, NodeId::server(0), Effects::Dropped, &Graph::default());
        Ok(script)
    }

    /// Starts a server: runs the program's top-level code, with `stored` as the disk's contents. Returns the server,
    /// its disk and the program's settings.
    pub fn start<'a>(
        &self,
        world: &'a World,
        me: NodeId,
        effects: Effects<'a, '_>,
        stored: &Graph,
    ) -> (Server, Graph, Settings) {
        let mut api = Api::new(world, Some(me), effects);
        api.declarations = Some(Declarations::default());
        let mut machine = Machine::new(&self.program, &mut api, Heap::of(stored), Vec::new());
        let problem = machine.run_top_level().err().map(|stop| machine.failure(&stop));
        let (mut heap, mut values) = (machine.heap, machine.globals);
        let Declarations { declared, functions, settings, .. } = api.declarations.take().unwrap_or_default();
        values.extend(functions);
        let blank = Server {
            me,
            values: vec![Value::Hole; values.len()].into(),
            declared: declared.into(),
            status: DEFAULT_STATUS,
            failure: None,
            shared: None,
            quorums: Quorums::default(),
        };
        let server = self.finish(world, &mut api, (&mut heap, values), blank, problem);
        heap.burnt = 0;
        let disk = heap.freeze_disk().unwrap_or_default();
        (self.with_role(world, server, &disk), disk, settings)
    }

    /// Ends a step: writes the disk, and freezes the variables. If the step threw an exception, the variables keep the
    /// values that they had when it was thrown.
    fn finish(
        &self,
        world: &World,
        api: &mut Api<'_, '_>,
        (heap, mut values): (&mut Heap, Vec<Value>),
        before: Server,
        problem: Option<Problem>,
    ) -> Server {
        let quorums = before.quorums.after_step(&self.program, heap, &values);

        // Reset the fuel before freezing, so that the reader can see the state even after an endless loop has used it
        // all up.
        world.spend(std::mem::take(&mut heap.burnt));
        let (graph, unkept) = heap.freeze_memory(&mut values, &before.values, &self.program);
        let spent = std::mem::take(&mut heap.burnt);

        // If `graph` contains only the `durable` values, with no shared references or functions, write it to disk
        // directly. Otherwise the disk must be frozen separately.
        let is_plain = graph.is_plain();
        let unwritten = if is_plain && unkept.is_none() && !graph.has_function() {
            api.persist(&graph);
            None
        } else {
            api.write_disk(heap).err()
        };
        api.declare_headlines();
        api.declare_quorums(&before.quorums, &quorums);
        world.spend(spent + heap.burnt);

        let server =
            Server { values: values.into(), shared: (!is_plain).then_some(graph), quorums, ..before };
        let stop = unwritten.or(unkept);
        match problem.or_else(|| stop.map(|stop| Problem { line: stop.line, text: heap.explain(&stop) })) {
            Some(problem) => server.failed(problem),
            None => server,
        }
    }

    pub fn handle(&self, world: &World, server: &mut Server, event: Event<'_, Own>, ctx: &mut Ctx<'_, Own>) {
        if server.failure.is_some() {
            return ctx.note(|| "An exception has stopped this server.".to_owned());
        }
        if let Event::Timer(name) = &event
            && let Some(period) =
                server.all(Purpose::Timer).find(|timer| timer.name == *name).and_then(|timer| timer.period)
        {
            ctx.set_timer_after(name.clone(), period);
        }
        let (me, heap) = (ctx.me(), Heap::of(server.graph(&ctx.stable().stored)));
        let mut api = Api::new(world, Some(me), Effects::Real(ctx));
        let mut machine = Machine::new(&self.program, &mut api, heap, server.values.to_vec());
        let result = dispatch(&self.program, &mut machine, server, &event).and_then(|_| machine.run_jobs());
        let problem = result.err().map(|stop| machine.failure(&stop));
        let (mut heap, values) = (machine.heap, machine.globals);
        let has_changed_shared = server.shared.as_ref().is_some_and(|graph| heap.has_changed_shared(graph));
        let after = self.finish(world, &mut api, (&mut heap, values), server.clone(), problem);
        if has_changed_shared {
            // The step changed an object with several owners. Release c14cffc changed only one owner's copy, so a run
            // that it saved may have had different states from here on.
            ctx.mark_revised();
        }
        *server = self.with_role(world, after, &ctx.stable().stored);
    }

    /// Runs code that only looks at a server's state. `me` is `None` if it looks at the whole system.
    pub fn observe<T>(
        &self,
        (world, me, kind): (&World, Option<NodeId>, &'static str),
        (server, disk): (&Server, &Graph),
        look: impl FnOnce(&mut Machine<'_>) -> Result<T>,
    ) -> std::result::Result<T, Problem> {
        let mut api = Api::new(world, me, Effects::Forbidden(kind));
        let mut machine =
            Machine::new(&self.program, &mut api, Heap::of(server.graph(disk)), server.values.to_vec());
        let result = look(&mut machine).map_err(|stop| machine.problem(&stop));
        world.spend(machine.heap.burnt + server.values.len() / 4);
        result.map_err(|problem| Problem { text: format!("in `{kind}`: {}", problem.text), ..problem })
    }

    /// Tries out a client's call without effects, and returns the server's answer as text, with the items of an array
    /// or a set sorted. Returns `None` if the server does not answer within the same step.
    pub fn would_answer(&self, world: &World, server: &Server, disk: &Graph, call: &str) -> Option<String> {
        let mut api = Api::new(world, Some(server.me), Effects::Dropped);
        let mut machine =
            Machine::new(&self.program, &mut api, Heap::of(server.graph(disk)), server.values.to_vec());
        let object = call_object(&mut machine.heap, NodeId::client(0), u32::MAX).ok()?;
        let result =
            machine.call_by_words(server, Purpose::Call, call, vec![object]).and_then(|_| machine.run_jobs());
        let mut heap = machine.heap;
        world.spend(heap.burnt);
        let answer = result.ok().and(api.answer)?;
        if !matches!(heap.kind(&answer), Some(Kind::Array | Kind::Set)) {
            return heap.words(&answer).ok();
        }
        let mut items = heap
            .spread(&answer)
            .ok()?
            .iter()
            .map(|item| heap.words(item).ok())
            .collect::<Option<Vec<_>>>()?;
        items.sort();
        Some(format!("[{}]", items.join(" ")))
    }

    fn with_role(&self, world: &World, server: Server, disk: &Graph) -> Server {
        let Some(slot) = server.slot(Purpose::Role, "role").filter(|_| server.failure.is_none()) else {
            return server;
        };
        let status = self.observe((world, Some(server.me), "role"), (&server, disk), |machine| {
            let role = machine.call_slot(slot, &[])?;
            let name = if role.is_primitive() { role.clone() } else { machine.heap.field(&role, "name")? };
            let Some(name) = name.as_text().and_then(|name| self.words.get(name)) else {
                return refuse(format!(
                    "the name must be a string that stands in the program, but it is {}",
                    machine.heap.show(&name, 40)
                ));
            };
            let weight = match name {
                _ if LEADER_ROLES.iter().any(|role| role.eq_ignore_ascii_case(name)) => Weight::Thick,
                _ if name.eq_ignore_ascii_case(Status::CANDIDATE) => Weight::Dashed,
                _ => Weight::Thin,
            };
            Ok(Status {
                role: name,
                weight,
                epoch: machine.heap.field(&role, "epoch")?.as_index().map(|epoch| epoch as u64),
            })
        });
        match status {
            Ok(status) => Server { status, ..server },
            Err(problem) => server.failed(problem),
        }
    }
}

fn dispatch(
    program: &Program,
    machine: &mut Machine<'_>,
    server: &Server,
    event: &Event<'_, Own>,
) -> Result<Value> {
    match event {
        Event::Message { from, msg: Msg::Peer { kind, body } } => {
            let body = machine.heap.thaw(body.clone())?;
            if let Some(envelope) = Envelope::open(program, &mut machine.heap, &body) {
                let function = if envelope.is_reply { "takeReply" } else { "takeRequest" };
                return machine.call_library(function, &[body, node_name(*from), Value::Text(kind.clone())]);
            }

            let Some(slot) = server.slot(Purpose::Message, kind) else {
                return refuse(format!(
                    "{from} has sent \"{kind}\", but the program has no `on(\"{kind}\", …)`"
                ));
            };

            machine.call_slot(slot, &[body, node_name(*from)])
        }
        Event::Message { from, msg: Msg::Call { serial, op } } => {
            let call = call_object(&mut machine.heap, *from, *serial)?;
            machine.call_by_words(server, Purpose::Call, &op.0, vec![call])
        }
        Event::Timer(name) => {
            if let Some(take) = program.library_function("takeTimer")
                && machine.call(&take, &[Value::Text(name.clone())])?.is_truthy()
            {
                return Ok(Value::Undefined);
            }
            machine.call_by_words(server, Purpose::Timer, name, Vec::new())
        }
        _ => Ok(Value::Undefined),
    }
}
