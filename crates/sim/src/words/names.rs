//! The parts of a sentence: nodes, messages, timers and moments.

use crate::ids::{MsgId, TimerId};
use crate::scenario::Words;
use crate::trace::Trace;
use crate::{NodeId, Ns, Scenario, Session};

pub fn name(scenario: &Scenario, node: NodeId) -> String {
    scenario.names.get(&node).cloned().unwrap_or_else(|| node.to_string())
}

/// Formats nodes as `A, B and C`.
pub fn list(nodes: &[NodeId], scenario: &Scenario) -> String {
    let mut text = String::new();
    for (index, &node) in nodes.iter().enumerate() {
        if index > 0 {
            text.push_str(if index + 1 == nodes.len() { " and " } else { ", " });
        }
        text.push_str(&name(scenario, node));
    }
    text
}

/// Formats a moment in seconds, truncated to three decimals: `0.260 s`.
pub fn clock(at: Ns) -> String {
    let ms = at.0 / 1_000_000;
    format!("{}.{:03} s", ms / 1_000, ms % 1_000)
}

/// Like [`clock`], but gives a position in a sketch or in a log without timestamps.
pub fn moment(trace: &Trace, at: Ns) -> String {
    if trace.is_timed() { clock(at) } else { trace.when(at) }
}

/// Parts per million of drift as a percentage.
pub fn percent(ppm: i64) -> String {
    let sign = if ppm < 0 { "−" } else { "+" };
    let ppm = ppm.unsigned_abs();
    let fraction = format!("{:04}", ppm % 10_000);
    let fraction = fraction.trim_end_matches('0');
    let point = if fraction.is_empty() { "" } else { "." };
    format!("{sign}{}{point}{fraction} %", ppm / 10_000)
}

/// Words for a run's script entries, without the ids that mean nothing to an audience.
pub struct Names<'a>(pub &'a dyn Session);

impl Words for Names<'_> {
    fn node(&self, node: NodeId) -> String {
        name(self.0.scenario(), node)
    }

    fn message(&self, id: MsgId) -> String {
        match self.0.message(id).zip(self.0.trace().message(id)) {
            Some((view, record)) => {
                format!("{} → {} {}", self.node(id.node), self.node(record.to), view.label)
            }
            None => id.to_string(),
        }
    }

    fn timer(&self, id: TimerId) -> String {
        format!(
            "{} of {}",
            self.0.simulation().timer(id).unwrap_or_else(|| "timer".to_owned()),
            self.node(id.node)
        )
    }

    fn call(&self, written: &str) -> String {
        self.0.simulation().words_if_call(written.to_owned())
    }

    fn clock(&self, at: Ns) -> String {
        moment(self.0.trace(), at)
    }

    fn span(&self, span: Ns) -> String {
        span.to_string()
    }

    fn percent(&self, ppm: i64) -> String {
        percent(ppm)
    }
}
