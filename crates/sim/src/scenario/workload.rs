//! What clients call unasked: which operation, and when.

use std::fmt::Write;

use crate::chance::Chance;
use crate::ids::NodeId;
use crate::scenario::{Workload, WorkloadMode};
use crate::time::Ns;

impl Workload {
    pub(crate) fn is_closed(&self) -> bool {
        self.mode == WorkloadMode::Closed
    }

    /// When the client with this number calls first: clients begin evenly spread over one period.
    pub(crate) fn first_call(&self, number: u16) -> Ns {
        self.start
            + Ns((u128::from(self.every.0) * u128::from(number) / u128::from(self.clients.max(1))) as u64)
    }

    /// Whether a client that has called `calls` times calls again.
    pub(crate) fn has_more(&self, calls: u32) -> bool {
        !self.ops.is_empty() && self.count.is_none_or(|count| calls < count)
    }

    /// The client's n-th operation, drawn by weight.
    pub(crate) fn choose(&self, chance: Chance, client: NodeId, n: u32) -> Option<String> {
        let total: u64 = self.ops.iter().map(|op| u64::from(op.weight)).sum();
        let mut left = chance.workload(client, n, 0, total);
        let op = self.ops.iter().find(|op| match left.checked_sub(u64::from(op.weight)) {
            Some(rest) => {
                left = rest;
                false
            }
            None => true,
        })?;
        Some(fill(&op.op, client, n))
    }
}

/// The operation's text with the client's count and number in it.
pub(crate) fn fill(template: &str, client: NodeId, n: u32) -> String {
    let mut parts = template.split('{');
    let mut text = String::with_capacity(template.len() + 8);
    text.extend(parts.next());
    for part in parts {
        // Writing to a string cannot fail.
        let _ = match (part.strip_prefix("n}"), part.strip_prefix("c}")) {
            (Some(rest), _) => write!(text, "{n}{rest}"),
            (_, Some(rest)) => write!(text, "{}{rest}", client.number() + 1),
            _ => write!(text, "{{{part}"),
        };
    }
    text
}
