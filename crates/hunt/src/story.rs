//! Describes a failing run in words: its faults, its leaders, and the clients' calls and results.

use lightcone_sim::ids::{EventId, MsgId, NodeId, TimerId};
use lightcone_sim::protocol::Weight;
use lightcone_sim::scenario::{Action, Scenario, Words};
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::script::{self, Fault};
use crate::trial::Failure;

#[derive(Clone, Debug, PartialEq, Eq)]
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
    for (place, (key, value)) in scenario.params.iter().enumerate() {
        // Assume that a value of 1,000,000 or more is a time in nanoseconds.
        let time = value
            .as_u64()
            .map(Ns)
            .filter(|&time| time >= Ns::ms(1))
            .map(|time| time.to_string().replace(' ', ""));
        let value = time.or_else(|| value.as_str().map(str::to_owned)).unwrap_or_else(|| value.to_string());
        text += &format!("{} {key}={value}", if place == 0 { ", with" } else { "," });
    }
    text += &format!(". Messages take {}.", scenario.network.latency);
    let network = &scenario.network;
    let late = network.reorder.map_or(0, |reorder| reorder.ppm);
    let rates = [
        (network.loss_ppm, "lost"),
        (network.duplicate_ppm, "copied"),
        (network.corrupt_ppm, "corrupted"),
        (late, "late"),
    ];
    for (ppm, fate) in rates.into_iter().filter(|&(ppm, _)| ppm > 0) {
        text += &format!(" {} % of them are {fate}.", f64::from(ppm) / 1e4);
    }
    for (node, clock) in scenario.clocks.iter().filter(|(_, clock)| clock.offset != 0) {
        let way = if clock.offset < 0 { "behind" } else { "ahead" };
        text += &format!(" {node}'s clock is {} {way}.", Ns(clock.offset.unsigned_abs()));
    }
    scenario.named_of_all(text)
}

/// Describes a computed run up to its failure, in time order.
pub fn story(session: &dyn Session, failure: &Failure) -> Vec<Line> {
    let (trace, words) = (session.trace(), Names(session));
    let mut lines: Vec<Line> = Vec::new();
    for fault in script::faults(session.scenario()) {
        lines.extend(words.fault(&fault).into_iter().map(|(at, text)| Line { at, text, is_fault: true }));
    }
    let mut add = |node: NodeId, index: u32, text: String| {
        let at = trace.event(EventId { node, index }).map_or(Ns::ZERO, |event| event.at());
        lines.push(Line { at, text: format!("{} {text}", words.node(node)), is_fault: false });
    };
    for (node, lane) in trace.lanes().filter(|(node, _)| !node.is_client()) {
        for &(index, status) in lane.statuses.iter().filter(|&&(index, _)| index > 1) {
            if let Some(status) =
                status.filter(|status| status.weight == Weight::Thick && status.epoch.is_some())
            {
                add(node, index, format!("takes the role “{}”", session.role_words(status)));
            }
        }
    }
    for (client, lane) in trace.lanes() {
        // A client makes one call at a time. The next one waits for the answer.
        let mut free = 0;
        for call in &lane.ops {
            let Some((op, answer)) = session.op(call.id) else { continue };
            let begins = if call.returned.is_some_and(|end| end < free) {
                call.invoked
            } else {
                call.invoked.max(free)
            };
            add(client, begins, format!("calls “{op}”"));
            if let Some((index, answer)) = call.returned.zip(answer) {
                add(client, index, format!("gets “{answer}” for “{op}”"));
                free = free.max(index);
            }
        }
    }
    for (id, form) in trace.messages().filter(|&(id, _)| id.copy == 0 && session.is_forged(id)) {
        let label = session.message(id).map(|view| view.label).unwrap_or_default();
        let text = format!("{} is corrupted to “{label}”", words.message(id.original()));
        lines.push(Line { at: form.sent.0, text, is_fault: true });
    }
    lines.retain(|line| line.at <= failure.at);
    lines.sort_by_key(|line| line.at);
    lines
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
        self.0.scenario().named_of_all(node.to_string())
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
            .timer(id)
            .map_or_else(|| id.to_string(), |purpose| format!("{}'s timer “{purpose}”", self.node(id.node)))
    }

    fn clock(&self, at: Ns) -> String {
        format!("{:.3} s", at.as_secs_f64())
    }

    fn span(&self, span: Ns) -> String {
        span.to_string()
    }

    fn percent(&self, ppm: i64) -> String {
        format!("{} %", 100 + ppm / 10_000)
    }
}
