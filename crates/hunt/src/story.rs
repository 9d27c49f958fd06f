//! Describes a failing run in words: its faults, its leaders, the deciding events, and the clients' calls and results.

use std::collections::BTreeMap;

use lightcone_sim::ids::{EventId, MsgId, TimerId};
use lightcone_sim::protocol::{Weight, program};
use lightcone_sim::scenario::{LinkSpec, Words};
use lightcone_sim::trace::EventKind;
use lightcone_sim::words::{self, clock, name, reasons};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session, why};
use serde::{Deserialize, Serialize};

use crate::script::{self, Fault};
use crate::trial::Failure;

/// The most fields that a story names as lost in one restart.
const LOST_FIELDS: usize = 3;
/// The most events that a story quotes from a violation's evidence.
const MAX_QUOTED_EVENTS: usize = 6;
const RANDOM_FATES: [&str; 4] = ["lost", "copied", "corrupted", "late"];

/// One sentence of a [`story()`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Line {
    pub at: Ns,
    pub text: String,
    pub is_fault: bool,
}

/// The system of a run in a few sentences: its nodes, parameters, network and clocks.
pub fn system(scenario: &Scenario) -> String {
    let count = |number: u16, noun: &str| format!("{number} {noun}{}", if number == 1 { "" } else { "s" });
    let mut text =
        format!("{} and {}", count(scenario.nodes, "server"), count(scenario.workload.clients, "client"));
    let params = match program::source(scenario) {
        Some(_) => scenario.params.get(program::VALUES).and_then(|values| values.as_object()),
        None => Some(&scenario.params),
    };
    for (index, (key, value)) in params.into_iter().flatten().enumerate() {
        // Assume that a value of 1,000,000 or more is a time in nanoseconds.
        let time = value
            .as_u64()
            .map(Ns)
            .filter(|&time| time >= Ns::ms(1))
            .map(|time| time.to_string().replace(' ', ""));
        let value = time.or_else(|| value.as_str().map(str::to_owned)).unwrap_or_else(|| value.to_string());
        text += &format!("{} {key}={value}", if index == 0 { ", with" } else { "," });
    }
    text += &format!(". Messages take {}.", scenario.network.latency);
    let network = &scenario.network;
    let late = network.reorder.map_or(0, |reorder| reorder.ppm);
    let rates = [network.loss_ppm, network.duplicate_ppm, network.corrupt_ppm, late];
    for (ppm, fate) in rates.into_iter().zip(RANDOM_FATES).filter(|&(ppm, _)| ppm > 0) {
        text += &format!(" {} % of them are {fate}.", percent(ppm));
    }
    text.extend(network.links.iter().map(link_settings));
    for (node, clock) in scenario.clocks.iter().filter(|(_, clock)| clock.offset != 0) {
        let way = if clock.offset < 0 { "behind" } else { "ahead" };
        text += &format!(" {node}'s clock is {} {way}.", Ns(clock.offset.unsigned_abs()));
    }
    scenario.named_of_all(text)
}

/// A sentence for the link's own latency, and for each of its own rates of random faults.
fn link_settings(link: &LinkSpec) -> String {
    let latency = link.latency.as_ref().map(|latency| format!("messages take {latency}"));
    let rates =
        [link.loss_ppm, link.duplicate_ppm, link.corrupt_ppm, link.reorder.map(|reorder| reorder.ppm)];
    let faults = rates
        .into_iter()
        .zip(RANDOM_FATES)
        .filter_map(|(ppm, fate)| Some(format!("{} % are {fate}", percent(ppm?))));
    latency
        .into_iter()
        .chain(faults)
        .map(|setting| format!(" From {} to {}, {setting}.", link.from, link.to))
        .collect()
}

fn percent(ppm: u32) -> f64 {
    f64::from(ppm) / 1e4
}

/// Describes a computed run up to its failure, in time order. The failure itself gets no line: print [`Failure::text`] last.
///
/// A line may name an event by its node and number: `B:2` is B's second event.
pub fn story(session: &dyn Session, failure: &Failure) -> Vec<Line> {
    let (trace, words) = (session.trace(), Names(session));
    let mut lines: Vec<Line> = Vec::new();
    for fault in script::faults(session.scenario()) {
        lines.extend(words.fault(&fault).into_iter().map(|(at, text)| Line { at, text, is_fault: true }));
    }
    let mut add = |node: NodeId, index: u32, text: String| {
        let at = trace.event(EventId { node, index }).map_or(Ns::ZERO, |event| event.at());
        lines.push(Line { at, text, is_fault: false });
    };
    for (node, lane) in trace.lanes().filter(|(node, _)| !node.is_client()) {
        for &(index, status) in lane.statuses.iter().filter(|&&(index, _)| index > 1) {
            if let Some(status) =
                status.filter(|status| status.weight == Weight::Thick && status.epoch.is_some())
            {
                add(
                    node,
                    index,
                    format!("{} takes the role “{}”", words.node(node), session.role_words(status)),
                );
            }
        }
    }
    for (client, lane) in trace.lanes() {
        // A client makes one call at a time. The next one waits for the answer.
        let mut free = 0;
        for call in &lane.ops {
            let Some((start, answer)) = words::call(session, call.id) else { continue };
            let begins = if call.returned.is_some_and(|end| end < free) {
                call.invoked
            } else {
                call.invoked.max(free)
            };
            add(client, begins, start);
            if let Some((index, answer)) = call.returned.zip(answer) {
                add(client, index, answer);
                free = free.max(index);
            }
        }
    }
    for (id, form) in trace.messages().filter(|&(id, _)| id.copy == 0 && session.simulation().is_forged(id)) {
        let label = session.message(id).map(|view| view.label).unwrap_or_default();
        let text = format!("{} is corrupted to “{label}”", words.message(id.original()));
        lines.push(Line { at: form.sent.0, text, is_fault: true });
    }
    if program::source(session.scenario()).is_some() {
        lines.extend(headlines(session, failure));
    }
    lines.extend(deciding_events(session, failure));
    lines.retain(|line| line.at <= failure.at);
    lines.sort_by_key(|line| line.at);
    lines
}

/// Quotes the outcomes that a program's servers declare before the failure. Skips one that repeats its server's
/// previous headline.
fn headlines(session: &dyn Session, failure: &Failure) -> Vec<Line> {
    let trace = session.trace();
    let mut latest = BTreeMap::new();
    let mut lines = Vec::new();

    for &id in trace.order() {
        let Some((lane, event)) = trace.lane(id.node).zip(trace.event(id)) else { continue };
        let first = lane.headlines.partition_point(|headline| headline.event < id.index);
        let declared = lane.headlines[first..].iter().take_while(|headline| headline.event == id.index);

        // Fetching the headlines' texts replays the step, so do it only if one of them is an outcome.
        if !id.node.is_client() && declared.clone().any(|headline| headline.rank.is_some()) {
            for (headline, text) in declared.zip(session.headlines(id)) {
                let is_repeat = latest.insert(id.node, text.clone()).as_ref() == Some(&text);
                if headline.rank.is_some() && !is_repeat {
                    lines.push(Line { at: event.at(), text, is_fault: false });
                }
            }
        }
        if Some(id) == failure.event {
            break;
        }
    }
    lines
}

/// Quotes the notes of the events that prove the failure. Also describes each restart that lost state and happens
/// before one of those events.
fn deciding_events(session: &dyn Session, failure: &Failure) -> Vec<Line> {
    let trace = session.trace();
    let violation = trace.violations().iter().find(|violation| Some(violation.event) == failure.event);
    let evidence =
        violation.into_iter().flat_map(|violation| violation.evidence.iter().rev().take(MAX_QUOTED_EVENTS));
    let mut events: Vec<EventId> = evidence.copied().chain(failure.event).collect();
    // If the failure shows at a client, also quote the event that sent the answer: the decision was made there.
    events.extend(failure.event.filter(|id| id.node.is_client()).and_then(|id| trace.cause(id)));
    let mut sentences = Vec::new();
    for &id in trace.order() {
        let matters = events.iter().any(|&later| id == later || trace.happens_before(id, later));
        if matters && let Some((text, origins)) = state_lost_at_restart(session, id) {
            sentences.push((id, text));
            events.extend(origins);
        }
    }
    events.sort();
    events.dedup();
    sentences.extend(events.into_iter().filter_map(|id| Some((id, reasons(session, id)?))));
    sentences.sort_by_key(|&(id, _)| trace.event(id).map(|event| event.key));
    let line = |(id, text)| Some(Line { at: trace.event(id)?.at(), text, is_fault: false });
    sentences.into_iter().filter_map(line).collect()
}

/// If `boot` is a restart that lost state, returns a sentence about the loss, and the events that had set that state.
fn state_lost_at_restart(session: &dyn Session, boot: EventId) -> Option<(String, Vec<EventId>)> {
    let (trace, node) = (session.trace(), boot.node);
    trace.event(boot).filter(|event| event.kind == EventKind::Boot)?;
    let view = |index| session.node(node, trace.event(EventId { node, index })?.key)?.view;
    let (first, before, after) = (view(1)?, (1..boot.index).rev().find_map(view)?, view(boot.index)?);
    let is_reset = |name| after.fields.iter().any(|field| field.name == name && first.fields.contains(field));
    let lost = before.fields.iter().filter(|field| !after.fields.contains(field) && is_reset(field.name));
    let (mut names, mut origins) = (Vec::new(), Vec::new());
    for field in lost.take(LOST_FIELDS) {
        names.push(format!("“{} {}”", field.name, field.value));
        origins.extend(why::last_change(session, boot, field.name).map(|reason| reason.event));
    }
    let text = session.scenario().named_of_all(format!("{node} restarts without {}.", names.join(" and ")));
    (!names.is_empty()).then_some((text, origins))
}

struct Names<'a>(&'a dyn Session);

impl Names<'_> {
    /// Describes a fault. A hold and its delivery are merged into one line.
    fn fault(&self, fault: &Fault<'_>) -> Vec<(Ns, String)> {
        let actions: Vec<&Action> = fault.iter().map(|entry| &entry.action).collect();
        match actions[..] {
            [&Action::Hold { message }, Action::Deliver { .. }] => {
                vec![(
                    fault[0].at,
                    format!("{} is delayed until {}", self.message(message), self.clock(fault[1].at)),
                )]
            }
            [&Action::Duplicate { message }, Action::Hold { .. }, Action::Deliver { .. }] => {
                vec![(
                    fault[2].at,
                    format!("{}, sent at {}, arrives again", self.message(message), self.clock(fault[0].at)),
                )]
            }
            _ => fault.iter().map(|entry| (entry.at, entry.action.sentence(self))).collect(),
        }
    }
}

impl Words for Names<'_> {
    fn node(&self, node: NodeId) -> String {
        name(self.0.scenario(), node)
    }

    fn message(&self, id: MsgId) -> String {
        match self.0.message(id).zip(self.0.trace().message(id)) {
            Some((view, record)) => {
                format!("{}'s “{}” to {}", self.node(id.node), view.label, self.node(record.to))
            }
            None => id.to_string(),
        }
    }

    fn timer(&self, id: TimerId) -> String {
        self.0
            .simulation()
            .timer(id)
            .map_or_else(|| id.to_string(), |purpose| format!("{}'s timer “{purpose}”", self.node(id.node)))
    }

    fn clock(&self, at: Ns) -> String {
        clock(at)
    }

    fn span(&self, span: Ns) -> String {
        span.to_string()
    }

    fn percent(&self, ppm: i64) -> String {
        format!("{} %", 100 + ppm / 10_000)
    }
}
