//! Imports Chrome's trace-event JSON: a list of events, or an object that holds one. The list may be truncated, since
//! the traced program may have been killed.
//!
//! Each thread becomes a lane. Slices, instants and asynchronous operations (`b` to `e`) become events at their start
//! time, the longest first on a tie. Flows become messages between the slices that they bind to, by time or by
//! `bind_id`. A flow into a slice that had already begun cannot have caused it, so it is dropped with a warning.
//! Counters and samples are ignored.
//!
//! Numbers may be written as strings, which trace viewers also accept.

mod ends;
mod flows;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use self::ends::Bound;
use self::flows::{BindingPoint, Flows, Point, Role};
use super::attributes::push_value;
use super::json::Json;
use super::lax::{id, text, us_as_ns};
use super::{BadTrace, Detail, Event, ExternalTrace, Lanes, counted};

#[derive(Deserialize)]
struct Entry {
    #[serde(default, deserialize_with = "text")]
    ph: String,
    #[serde(default, deserialize_with = "text")]
    name: String,
    #[serde(default, deserialize_with = "text")]
    cat: String,
    #[serde(default)]
    pid: Value,
    #[serde(default)]
    tid: Value,
    #[serde(default)]
    ts: Value,
    #[serde(default)]
    dur: Value,
    #[serde(default)]
    id: Value,
    #[serde(default)]
    id2: Value,
    #[serde(default, deserialize_with = "text")]
    bp: String,
    #[serde(default)]
    bind_id: Value,
    #[serde(default)]
    flow_in: Value,
    #[serde(default)]
    flow_out: Value,
    #[serde(default)]
    args: Value,
}

/// `from` and `to` are in ns, and `line` is the line in the file.
struct Slice {
    lane: u32,
    from: i64,
    to: i64,
    name: String,
    line: u32,
    /// True for instants and asynchronous operations. Flows bind to these only if no ordinary slice matches.
    is_point: bool,
    /// The category and id of an asynchronous operation. Operations with the same value nest.
    operation: Option<String>,
    /// `(bind_id, flow_in, flow_out)`.
    flow: Option<(String, bool, bool)>,
    /// The slice's `args`, one `key=value` per line.
    attributes: String,
    /// The span's true duration, if Lightcone exported it. The export may have shortened the slice to fit inside the
    /// enclosing one.
    exact_ns: Option<u64>,
}

#[derive(Default)]
struct Entries {
    /// Keyed by `pid/tid`.
    threads: Lanes,
    /// The process of each thread.
    processes: Vec<String>,
    thread_names: BTreeMap<String, String>,
    process_names: BTreeMap<String, String>,
    slices: Vec<Slice>,
    /// Beginnings and ends that are still to be paired.
    bounds: Vec<Bound>,
    points: Vec<Point>,
    /// Whether Lightcone exported this trace. If so, instants and asynchronous slices are not separate events.
    is_ours: bool,
    /// The number of ignored entries, by phase.
    others: BTreeMap<String, u32>,
}

pub(super) async fn read(text: &str, pause: &impl AsyncFn()) -> Result<ExternalTrace, BadTrace> {
    let (mut json, mut entries) = (Json::new(text).allow_truncation(), Entries::default());
    let mut each = |json: &mut Json<'_>| {
        let line = json.line();
        entries.take(json.value()?, line);
        Ok(())
    };
    let start = json.clone();
    let read = match json.begins(b'[') {
        true => json.list(pause, &mut each).await,
        false => json.list_named("traceEvents", pause, &mut each).await,
    };
    let is_trace = read.or_else(|error| json.recover(start, error).map(|()| true))?;
    if !is_trace {
        return Err(BadTrace::new(1, "a trace is a list of events, or an object with a list `traceEvents`"));
    }
    if !json.is_over() {
        return Err(json.expected("nothing more"));
    }
    entries.slices.extend(ends::pair(std::mem::take(&mut entries.bounds)));
    if entries.is_ours {
        entries.slices.retain(|slice| !slice.is_point);
    }
    json.cuts.check(entries.slices.len())?;
    if entries.slices.is_empty() {
        return Err(BadTrace::new(None, entries.why_empty()));
    }
    let names = entries.drop_empty_lanes();
    entries.slices.sort_by_key(|slice| (slice.lane, slice.from, Reverse(slice.to), slice.line));
    pause().await;
    let flows = flows::connect(&entries.slices, &mut entries.points, &entries.processes);
    pause().await;
    // If there are negative timestamps, shift all times to start at 0.
    let first = entries.slices.iter().map(|slice| slice.from).min().unwrap_or(0).min(0);
    let event = |slice: &mut Slice| {
        let at = Some(slice.from.abs_diff(first));
        Event { lane: slice.lane, label: std::mem::take(&mut slice.name), at, line: slice.line }
    };
    let events = entries.slices.iter_mut().map(event).collect();
    let mut trace = with_flows(names, events, flows, pause).await?;
    let parents = parents(&entries.slices, &trace.messages);
    let detail = |((slice, parent), event): ((Slice, Option<u32>), u32)| {
        let ns = slice.to.checked_sub(slice.from).filter(|&ns| ns > 0 && slice.to < i64::MAX);
        let Slice { exact_ns, attributes, .. } = slice;
        let failed = attributes.lines().any(|line| line == "error=true");
        Detail { event, lasted: exact_ns.or(ns.map(|ns| ns as u64)), parent, failed, attributes }
    };
    trace.details = entries.slices.into_iter().zip(parents).zip(0..).map(detail).collect();
    Ok(json.cuts.noted(trace))
}

/// Builds the trace. Flows that go back in time are kept unless they create a cycle.
async fn with_flows(
    names: Vec<String>,
    events: Vec<Event>,
    Flows { messages, backward, late }: Flows,
    pause: &impl AsyncFn(),
) -> Result<ExternalTrace, BadTrace> {
    let lanes = || Lanes { names: names.clone(), ..Lanes::default() };
    let mut whole = None;
    if !backward.is_empty() {
        let all = [&messages[..], &backward].concat();
        whole = ExternalTrace::of_messages(lanes(), events.clone(), all, pause).await.ok();
    }
    let (mut trace, lost) = match whole {
        Some(trace) => (trace, late),
        None => (ExternalTrace::of_messages(lanes(), events, messages, pause).await?, late + backward.len()),
    };
    if lost > 0 {
        let flows = counted(lost, "flow was", "flows were");
        trace.note(format!("{flows} left out: the receiving slice had begun before the flow did"));
    }
    Ok(trace)
}

/// Returns each slice's parent: the enclosing slice on its thread, or else a slice that sent it a flow and ends no
/// earlier. `slices` must be sorted by thread and start time.
fn parents(slices: &[Slice], messages: &[(u32, u32)]) -> Vec<Option<u32>> {
    let mut parents = vec![None; slices.len()];
    // Stacks of open slices: one for the thread itself (key `None`), and one per asynchronous operation.
    let mut stacks: BTreeMap<Option<&str>, Vec<u32>> = BTreeMap::new();
    for (slice, index) in slices.iter().zip(0..) {
        let open = stacks.entry(slice.operation.as_deref()).or_default();
        let is_around =
            |outer: &Slice| outer.lane == slice.lane && outer.to > slice.from && outer.to >= slice.to;
        while open.last().is_some_and(|&last| !is_around(&slices[last as usize])) {
            open.pop();
        }
        parents[index as usize] = open.last().copied();
        if slice.to > slice.from {
            open.push(index);
        }
    }
    for &(from, to) in messages {
        let waits = slices[from as usize].to >= slices[to as usize].to && !slices[from as usize].is_point;
        if parents[to as usize].is_none() && waits {
            parents[to as usize] = Some(from);
        }
    }
    parents
}

impl Entries {
    fn lane(&mut self, entry: &Entry) -> u32 {
        let thread = thread(entry);
        let lane = self.threads.index_of(&thread);
        if lane as usize == self.processes.len() {
            self.processes.push(id(&entry.pid).unwrap_or_default());
        }
        lane
    }

    fn slice(&mut self, entry: Entry, line: u32) -> Slice {
        let from = ns(&entry.ts);
        let is_async = matches!(entry.ph.as_str(), "b" | "n" | "e" | "S" | "T" | "p" | "F");
        Slice {
            lane: self.lane(&entry),
            from,
            to: from,
            line,
            is_point: !matches!(entry.ph.as_str(), "X" | "B" | "E"),
            operation: is_async.then(|| format!("{} {}", entry.cat, flow_id(&entry).unwrap_or_default())),
            flow: id(&entry.bind_id).map(|flow| (flow, is_set(&entry.flow_in), is_set(&entry.flow_out))),
            attributes: arguments(&entry.args),
            exact_ns: entry.args["duration_ns"].as_u64().filter(|_| self.is_ours),
            name: entry.name,
        }
    }

    fn take(&mut self, entry: Entry, line: u32) {
        match entry.ph.as_str() {
            "X" => {
                self.is_ours |= !entry.args["true_ns"].is_null() && !entry.args["lamport"].is_null();
                let to = ns(&entry.ts).saturating_add(ns(&entry.dur));
                let slice = self.slice(entry, line);
                self.slices.push(Slice { to, ..slice });
            }
            phase @ ("B" | "E" | "b" | "e" | "S" | "F") => {
                let is_end = matches!(phase, "E" | "e" | "F");
                let slice = self.slice(entry, line);
                let track = slice.operation.clone().unwrap_or_else(|| slice.lane.to_string());
                self.bounds.push(Bound { track, is_end, slice });
            }
            "i" | "I" | "R" | "n" | "T" | "p" => {
                let slice = self.slice(entry, line);
                self.slices.push(slice);
            }
            phase @ ("s" | "t" | "f") => {
                let Some(id) = flow_id(&entry) else { return };
                let flow = format!("{} {} {id}", entry.cat, entry.name);
                let (index, lane) = (self.points.len(), self.lane(&entry));
                let tie =
                    if phase == "f" && entry.bp != "e" { BindingPoint::Next } else { BindingPoint::Around };
                let role = Role::of(phase != "s", phase != "f");
                self.points.push(Point { flow, index, at: ns(&entry.ts), lane, slice: None, role, tie });
            }
            "M" => {
                let name = entry.args["name"].as_str().map(str::trim).filter(|name| !name.is_empty());
                let Some(name) = name else { return };
                match entry.name.as_str() {
                    "thread_name" => drop(self.thread_names.insert(thread(&entry), name.to_owned())),
                    "process_name" => {
                        drop(self.process_names.insert(id(&entry.pid).unwrap_or_default(), name.to_owned()))
                    }
                    _ => {}
                }
            }
            _ => *self.others.entry(entry.ph).or_default() += 1,
        }
    }

    /// Names each lane after its thread, its process or both, so that the names are unique.
    fn names(&self) -> Vec<String> {
        let count = |names: &[Option<String>]| {
            let mut counts: BTreeMap<String, u32> = BTreeMap::new();
            names.iter().flatten().for_each(|name| *counts.entry(name.clone()).or_default() += 1);
            counts
        };
        let own: Vec<_> =
            self.threads.names.iter().map(|thread| self.thread_names.get(thread).cloned()).collect();
        let process: Vec<_> = self.processes.iter().map(|id| self.process_names.get(id).cloned()).collect();
        let both = own
            .iter()
            .zip(&process)
            .map(|(own, process)| Some(format!("{} {}", process.as_ref()?, own.as_ref()?)));
        // With one process per node, the process name is more useful than a thread name such as `main`.
        let counts = count(&process);
        let both: Vec<_> = both.collect();
        let as_node = |(process, both): (&Option<String>, &Option<String>)| {
            process.clone().filter(|name| counts[name] == 1).or(both.clone())
        };
        let first =
            if counts.len() > 1 { process.iter().zip(&both).map(as_node).collect() } else { own.clone() };
        let choices = [first, own.clone(), process.clone(), both].map(|names| (count(&names), names));
        let name = |(lane, id): (usize, &String)| {
            let unique = choices
                .iter()
                .find_map(|(counts, names)| names[lane].clone().filter(|name| counts.get(name) == Some(&1)));
            unique.unwrap_or_else(|| match &process[lane] {
                Some(process) => format!("{process} {id}"),
                None => id.clone(),
            })
        };
        self.threads.names.iter().enumerate().map(name).collect()
    }

    /// Removes the threads that have no slices, such as one that only ends operations begun elsewhere. Returns the
    /// names of the remaining threads.
    fn drop_empty_lanes(&mut self) -> Vec<String> {
        let mut is_used = vec![false; self.processes.len()];
        self.slices.iter().for_each(|slice| is_used[slice.lane as usize] = true);
        let used: Vec<u32> = (0..is_used.len() as u32).filter(|&lane| is_used[lane as usize]).collect();
        let place = |lane: u32| used.partition_point(|&other| other < lane) as u32;
        self.points.retain(|point| is_used[point.lane as usize]);
        self.points.iter_mut().for_each(|point| point.lane = place(point.lane));
        self.slices.iter_mut().for_each(|slice| slice.lane = place(slice.lane));
        let keep = |all: &[String]| used.iter().map(|&lane| all[lane as usize].clone()).collect();
        (self.threads.names, self.processes) = (keep(&self.threads.names), keep(&self.processes));
        self.names()
    }

    fn why_empty(&self) -> String {
        match self.others.iter().max_by_key(|&(_, count)| count) {
            Some((phase, count)) => format!(
                "there is no slice, instant or operation in this trace, but {count} entries of the phase `{}` (counters, samples and memory are not shown)",
                crate::text::excerpt(phase)
            ),
            None => "there is no event in this trace: was it saved before anything was recorded?".to_owned(),
        }
    }
}

fn thread(entry: &Entry) -> String {
    let part = |value: &Value| id(value).filter(|id| !id.is_empty());
    match (part(&entry.pid), part(&entry.tid)) {
        (Some(process), Some(thread)) => format!("{process}/{thread}"),
        (Some(one), None) | (None, Some(one)) => one,
        // A global instant has neither process nor thread.
        (None, None) => "trace".to_owned(),
    }
}

fn arguments(args: &Value) -> String {
    let mut lines = String::new();
    for (key, value) in args.as_object().into_iter().flatten() {
        push_value(&mut lines, key, value);
    }
    lines
}

fn is_set(flag: &Value) -> bool {
    flag.as_bool().unwrap_or_else(|| flag.as_str() == Some("true") || flag.as_i64() == Some(1))
}

/// Returns a flow's id. A process-local id is prefixed with the pid.
fn flow_id(entry: &Entry) -> Option<String> {
    let own = [&entry.id, &entry.id2["global"]].into_iter().find_map(id);
    own.or_else(|| Some(format!("{}/{}", id(&entry.pid)?, id(&entry.id2["local"])?)))
}

fn ns(us: &Value) -> i64 {
    us_as_ns(us).unwrap_or(0)
}
