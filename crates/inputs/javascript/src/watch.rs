//! Watches a program's properties in a run: exceptions, `agree`, `invariant` and `judge`.

use std::collections::BTreeMap;

use lightcone_sim::exploration::explored::Milestone;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen, Violation};
use lightcone_sim::{NodeId, Ns};

use crate::api::{call_object, node_name, word};
use crate::applied::{SAME_ENTRIES, SameEntries};
use crate::client::{Ending, NO_ANSWER};
use crate::declarations::{ONE_LEADER, Purpose};
use crate::js::{Heap, Kind, Problem, Result, Value, refuse, shorten};
use crate::names::lasting;
use crate::protocol::{Disk, Op, Own, State};
use crate::server::Server;
use crate::system::Snapshot;

pub(crate) const NO_EXCEPTION: &str = "no exception";
const PROPERTY_ERROR: &str = "The property itself fails";

/// A judge has one step's fuel for this many calls. It may compare each call with every other, so its fuel grows with
/// the square of their number.
const CALLS_PER_STEP: usize = 200;
/// The most fuel of a judge, in steps. It bounds the time that an endless loop takes.
const MAX_JUDGE_STEPS: usize = 100;

pub(crate) fn monitors(own: &Own) -> Vec<Box<dyn Monitor<Own>>> {
    let mut monitors: Vec<Box<dyn Monitor<Own>>> = vec![Box::new(Exceptions::default())];
    for name in own.agreements() {
        if name == SAME_ENTRIES && own.watches_applied() {
            monitors.push(Box::new(SameEntries::default()));
        } else {
            monitors.push(Box::new(Agreement { name, first: BTreeMap::new(), is_reported: false }));
        }
    }
    for name in own.watched(Purpose::Invariant).map(lasting) {
        monitors.push(Box::new(Invariant { name, servers: BTreeMap::new(), is_broken: false }));
    }
    for name in own.watched(Purpose::Judge).map(lasting) {
        monitors.push(Box::new(Judge {
            name,
            calls: Vec::new(),
            servers: BTreeMap::new(),
            is_reported: false,
        }));
    }
    monitors
}

pub(crate) fn exception(server: &Server) -> Option<String> {
    server.failure.as_ref().map(|problem| {
        format!("{} fails{} {problem}.", server.me, if problem.line > 0 { " in" } else { ":" })
    })
}

pub(crate) fn mistake(problem: &Problem) -> String {
    format!("{PROPERTY_ERROR}, {problem}.")
}

/// Whether a violation reports an error in the property's own code, and so says nothing about the protocol.
pub fn is_property_error(violation: &Violation) -> bool {
    violation.text.starts_with(PROPERTY_ERROR)
}

impl Own {
    /// The names of the properties that are checked by comparing milestones: each `agree`, and the built-in checks of
    /// leaders and of applied entries.
    pub(crate) fn agreements(&self) -> impl Iterator<Item = &'static str> {
        let leaders = self.rules().settings.promises.iter().copied().filter(|&name| name == ONE_LEADER);
        let built_in = leaders.chain(self.watches_applied().then_some(SAME_ENTRIES));
        let taken: Vec<_> = built_in.clone().collect();
        self.watched(Purpose::Agree).map(lasting).filter(move |name| !taken.contains(name)).chain(built_in)
    }

    /// Returns the milestones of `property` that hold in a server's state. If the property's function fails, the error
    /// is a message for the program's author.
    pub(crate) fn reached(
        &self,
        property: &'static str,
        server: &Server,
        disk: &Disk,
    ) -> std::result::Result<Vec<Milestone>, String> {
        if property == SAME_ENTRIES && self.watches_applied() {
            return self.applied_milestones(server, disk);
        }

        let (me, status) = (server.me, server.status);
        if property == ONE_LEADER && self.rules().settings.promises.contains(&property) {
            let term = status.role.eq_ignore_ascii_case("leader").then_some(status.epoch.unwrap_or(0));
            let milestone = |term| Milestone {
                property,
                about: term,
                is: me.number().into(),
                text: format!("{me} leads term {term}"),
            };
            return Ok(term.map(milestone).into_iter().collect());
        }
        let Some(slot) = server.slot(Purpose::Agree, property).filter(|_| server.failure.is_none()) else {
            return Ok(Vec::new());
        };
        let reached =
            self.script.observe((&self.world, Some(me), "agree"), (server, &disk.stored), |machine| {
                let (table, heap) = (machine.call_slot(slot, &[])?, &mut machine.heap);
                let entries = match heap.kind(&table) {
                    Some(Kind::Object | Kind::Map) => heap.entries(&table)?,
                    Some(Kind::Array) => (0..).map(Value::count).zip(heap.spread(&table)?).collect(),
                    None => vec![(Value::text("the value"), table)],
                    _ => {
                        return refuse(
                            "the function must return an object, a Map, an array or a plain value",
                        );
                    }
                };
                let milestone = |(key, value): (Value, Value)| {
                    let (key, value) = (heap.words(&key)?, heap.words(&value)?);
                    let [about, is] = [&key, &value].map(|text| Value::text(text.as_str()).summary().hash);
                    Ok(Milestone {
                        property,
                        about,
                        is,
                        text: format!("{me} has {} = {}", shorten(&key, 40), shorten(&value, 60)),
                    })
                };
                entries.into_iter().filter(|(_, value)| !value.is_nullish()).map(milestone).collect()
            });
        reached.map_err(|problem| mistake(&problem))
    }

    /// Describes how an invariant is broken, if it is.
    pub(crate) fn broken(&self, name: &str, servers: &[Snapshot]) -> Option<String> {
        let slot = self.script.sample.slot(Purpose::Invariant, name)?;
        let broken =
            self.script.observe_system((&self.world, "invariant"), slot, servers, |machine, servers| {
                let nodes = self.script.nodes_value(&mut machine.heap, servers)?;
                match self.script.call_property(machine, slot, &[nodes])? {
                    Value::Bool(holds) => Ok((!holds).then(|| format!("The invariant “{name}” is false."))),
                    Value::Text(sentence) => Ok(Some(shorten(&sentence, 400).to_string())),
                    other => refuse(format!(
                        "the function must return true, false or a sentence, but returns {}",
                        machine.heap.show(&other, 40)
                    )),
                }
            });
        match broken {
            Ok(sentence) => sentence,
            Err(problem) if servers.iter().all(Snapshot::is_up) => Some(mistake(&problem)),
            Err(problem) => {
                Some(format!("{} A server that is down has only its disk: look at `up`.", mistake(&problem)))
            }
        }
    }
}

#[derive(Clone, Default)]
struct Exceptions {
    failed: Vec<NodeId>,
}

impl Monitor<Own> for Exceptions {
    fn name(&self) -> &'static str {
        NO_EXCEPTION
    }

    fn observe(&mut self, seen: Seen<'_, Own>, report: &mut Report<'_>) {
        match seen.state.and_then(State::server).and_then(exception) {
            Some(_) if self.failed.contains(&seen.event.node) => {}
            Some(text) => {
                self.failed.push(seen.event.node);
                report.violated(text, []);
            }
            None => self.failed.retain(|&node| node != seen.event.node),
        }
    }
}

#[derive(Clone)]
struct Agreement {
    name: &'static str,
    /// For each value of `Milestone::about`, such as a term: the first milestone that was reached, and the event that
    /// reached it.
    first: BTreeMap<u64, (Milestone, EventId)>,
    is_reported: bool,
}

impl Monitor<Own> for Agreement {
    fn name(&self) -> &'static str {
        self.name
    }

    fn observe(&mut self, seen: Seen<'_, Own>, report: &mut Report<'_>) {
        let Some(server) = seen.state.and_then(State::server).filter(|_| !self.is_reported) else { return };
        let conflict = |milestone: Milestone| {
            let (first, since) =
                self.first.entry(milestone.about).or_insert_with(|| (milestone.clone(), seen.event));
            (first.is != milestone.is)
                .then(|| (format!("{}, and {}.", first.text, milestone.text), Some(*since)))
        };
        let found = match seen.protocol.reached(self.name, server, seen.stable) {
            Ok(reached) => reached.into_iter().find_map(conflict),
            Err(text) => Some((text, None)),
        };
        if let Some((text, evidence)) = found {
            self.is_reported = true;
            report.violated(text, evidence);
        }
    }
}

#[derive(Clone)]
struct Invariant {
    name: &'static str,
    /// Each server's state, and the event that last changed it.
    servers: BTreeMap<NodeId, (Snapshot, EventId)>,
    is_broken: bool,
}

impl Monitor<Own> for Invariant {
    fn name(&self) -> &'static str {
        self.name
    }

    fn observe(&mut self, seen: Seen<'_, Own>, report: &mut Report<'_>) {
        let (node, snapshot) =
            (seen.event.node, Snapshot::new(seen.state.and_then(State::server), seen.stable));
        if node.is_client() || self.servers.get(&node).is_some_and(|(old, _)| *old == snapshot) {
            return;
        }
        self.servers.insert(node, (snapshot, seen.event));
        // Do not check the invariant after an exception: another monitor reports that.
        let has_failed = seen.state.and_then(State::server).is_some_and(|server| server.failure.is_some());
        if self.servers.len() < report.nodes().servers.into() || has_failed {
            return;
        }
        let (servers, changes): (Vec<_>, Vec<_>) = self.servers.values().cloned().unzip();
        let broken = seen.protocol.broken(self.name, &servers);
        let was_broken = std::mem::replace(&mut self.is_broken, broken.is_some());
        broken
            .filter(|_| !was_broken)
            .into_iter()
            .for_each(|text| report.violated(text, changes.iter().copied()));
    }
}

#[derive(Clone)]
struct Judge {
    name: &'static str,
    calls: Vec<SeenCall>,
    /// Each server's latest state while it was up. Comparing them shows which variables are constants, which the judge
    /// may read.
    servers: BTreeMap<NodeId, Snapshot>,
    is_reported: bool,
}

#[derive(Clone)]
struct SeenCall {
    client: NodeId,
    serial: u32,
    op: Op,
    server: NodeId,
    began: Ns,
    /// The call as the judge gets it, frozen.
    value: Value,
    is_open: bool,
}

impl SeenCall {
    fn describe(&mut self, ending: Option<(&Ending, Ns)>) -> Result<()> {
        let (heap, ms) = (&mut Heap::default(), |at: Ns| Value::Number(at.0 as f64 / 1e6));
        let mut words = self.op.0.split(' ');
        let verb = Value::text(words.next().unwrap_or_default());
        let words =
            words.map(|text| word(heap, text)).collect::<Result<_>>().and_then(|words| heap.array(words))?;
        let call = call_object(heap, self.client, self.serial)?;
        let fields = [
            ("verb", verb),
            ("words", words),
            ("server", node_name(ending.map_or(self.server, |(ending, _)| ending.server))),
            ("outcome", Value::text(ending.map_or("open", |(ending, _)| ending.outcome))),
            ("value", ending.map(|(ending, _)| ending.value.clone()).unwrap_or_default()),
            ("began", ms(self.began)),
            (
                "ended",
                ending
                    .filter(|(ending, _)| ending.outcome != NO_ANSWER)
                    .map_or(Value::Number(f64::INFINITY), |(_, at)| ms(at)),
            ),
        ];
        if let Value::Live(object) = call {
            fields.into_iter().try_for_each(|(key, value)| heap.insert(object, Value::text(key), value))?;
        }
        (self.value, self.is_open) = (heap.freeze_data(&call, "a call")?, ending.is_none());
        Ok(())
    }
}

impl Judge {
    fn position(&self, client: NodeId, serial: u32) -> Option<usize> {
        self.calls.iter().rposition(|call| (call.client, call.serial) == (client, serial))
    }

    /// Runs the judge on `self.calls[index]`. Returns its complaint, if it has one.
    fn verdict(&self, own: &Own, index: usize) -> Option<String> {
        let slot = own.rules().sample.slot(Purpose::Judge, self.name)?;
        let servers: Vec<Snapshot> = self.servers.values().cloned().collect();
        let verdict = own.rules().observe_system((&own.world, "judge"), slot, &servers, |machine, _| {
            let size = self.calls.len().div_ceil(CALLS_PER_STEP);
            machine.heap.allow_steps(size.saturating_mul(size).min(MAX_JUDGE_STEPS));
            let calls = machine.heap.make(Kind::Array, self.calls.iter().map(|call| call.value.clone()))?;
            let call = machine.heap.item(calls, index)?;
            match own.rules().call_property(machine, slot, &[call, Value::Live(calls)])? {
                Value::Text(text) => Ok(Some(shorten(&text, 400))),
                other if !other.is_truthy() => Ok(None),
                _ => refuse("the function must return a sentence about the fault, or nothing"),
            }
        });
        verdict.unwrap_or_else(|problem| Some(mistake(&problem)))
    }

    fn note_call(&mut self, node: NodeId, disk: &Disk, began: Ns) {
        let serial = disk.last_call(node);
        if let Some((op, server)) = disk.asked.clone().filter(|_| self.position(node, serial).is_none()) {
            let mut call =
                SeenCall { client: node, serial, op, server, began, value: Value::Undefined, is_open: true };
            self.calls.extend(call.describe(None).ok().map(|()| call));
        }
    }
}

impl Monitor<Own> for Judge {
    fn name(&self) -> &'static str {
        self.name
    }

    fn observe(&mut self, seen: Seen<'_, Own>, report: &mut Report<'_>) {
        if let Some(server) = seen.state.and_then(State::server).filter(|_| !seen.protocol.has_rules()) {
            self.servers.insert(server.me, Snapshot::new(Some(server), seen.stable));
        }
        if !seen.event.node.is_client() || self.is_reported {
            return;
        }
        if let Some(State::Client(client)) = seen.state
            && let Some(ending) = &client.ended
            && let Some(index) =
                self.position(seen.event.node, ending.serial).filter(|&index| self.calls[index].is_open)
            && self.calls[index].describe(Some((ending, seen.at))).is_ok()
            && let Some(text) = self.verdict(seen.protocol, index)
        {
            self.is_reported = true;
            report.violated(text, []);
        }
        self.note_call(seen.event.node, seen.stable, seen.at);
    }
}
