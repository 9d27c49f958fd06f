//! Follows causes: the path of a call, and the evidence of a violation.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::monitor::is_named;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{Cause, OpRecord};
use lightcone_sim::{NodeId, Ns};

use crate::content::focus::search::Search;

/// The maximum number of hops over which messages are attributed to a call.
const MAX_HOPS: usize = 8;

impl Search<'_> {
    /// The causal chain of messages that led to `event`, latest first, back to `since`.
    pub fn chain(&self, mut event: EventId, since: Ns) -> Vec<MsgId> {
        let mut chain = Vec::new();
        while let (Some(record), Some(cause)) = (self.trace.event(event), self.trace.cause(event)) {
            match record.cause {
                Cause::Message(id) if record.at() >= since => chain.push(id),
                Cause::Write(_) => {}
                _ => break,
            }
            event = cause;
        }
        chain
    }

    /// Adds the calls whose text starts with `words` or whose id is `words`, optionally only those of `client`.
    pub fn add_calls(&mut self, client: Option<NodeId>, words: &str) -> Result<(), String> {
        let split = |text: &str| -> Vec<String> {
            let words = text.split(|letter: char| !letter.is_alphanumeric());
            words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
        };
        let (mut found, mut others) = (Vec::new(), Vec::new());
        // A call named by its id may have ended before the span, since servers can work on it long after the client has
        // given up.
        let began = |op: &&OpRecord| words.contains('/') && self.time(ends(op).0) <= self.to;
        let named = self.trace.ops().filter(began).find(|op| op.id.to_string() == words);
        for op in named.map_or_else(|| self.ops(), |&op| vec![op]) {
            let asks = self.session.op(op.id).map(|(asks, _)| asks).unwrap_or_default();
            let spoken = self.session.call_words(op.id).map(|(words, _)| words);
            let is_meant = [Some(asks.as_str()), spoken.as_deref(), self.trace.written_call(op.id)]
                .into_iter()
                .flatten()
                .any(|it| split(it).starts_with(&split(words)))
                || named.is_some();
            if client.is_none_or(|client| client == op.id.client) && is_meant {
                found.push(op);
            } else if others.len() < 8 && words.contains('/') {
                others.push(format!("`call {}`", op.id));
            } else if others.len() < 8 {
                others.push(format!("`call {} {asks}`", op.id.client));
            }
        }
        let mut paths = self.paths(&found.iter().map(|op| op.id).collect());
        for op in &found {
            self.add_call(op, paths.remove(&op.id));
        }
        let hint = if others.is_empty() { String::new() } else { format!(", only {}", others.join(", ")) };
        if found.is_empty() { Err(format!("no such call is open {}{hint}", self.when())) } else { Ok(()) }
    }

    /// The calls that are open at some time of the span.
    pub fn ops(&self) -> Vec<OpRecord> {
        let is_open = |op: &&OpRecord| {
            let (called, returned) = ends(op);
            let (began, ended) = (self.time(called), returned.map_or(Ns::NEVER, |id| self.time(id)));
            self.holds(began) || began < self.from && ended > self.from
        };
        self.trace.ops().filter(is_open).copied().collect()
    }

    /// Adds a call and its messages within the span. `named` lists the messages tagged with the call's id. If `named`
    /// is `None`, the messages are inferred from causality.
    fn add_call(&mut self, op: &OpRecord, named: Option<Vec<MsgId>>) {
        let (called, returned) = ends(op);
        let returned = returned.filter(|&id| self.time(id) <= self.to);
        let until = returned.map_or(self.to, |id| self.time(id));
        self.marks.ops.insert(op.id);
        let mut path = named.unwrap_or_else(|| self.caused(called, returned, until));
        path.retain(|&id| self.trace.message(id).is_some_and(|record| self.meets(record)));
        path.into_iter().for_each(|id| self.add_message(id));
        self.reach(until.max(self.from));
        for end in returned.into_iter().chain([called]) {
            if self.holds(self.time(end)) {
                self.add_event(end);
            }
        }
    }

    /// The messages of a call: those that the client sends, those that follow from them, and those that led to the
    /// reply.
    fn caused(&self, called: EventId, returned: Option<EventId>, until: Ns) -> Vec<MsgId> {
        let mut path = Vec::new();
        let own = (called.index..returned.map_or(u32::MAX, |id| id.index.max(called.index + 1)))
            .map(|index| EventId { index, ..called })
            .take_while(|&id| self.time(id) <= until);
        let mut front: Vec<EventId> = own.collect();
        let mut seen: Set<EventId> = front.iter().copied().collect();
        for _ in 0..MAX_HOPS {
            for event in std::mem::take(&mut front) {
                for id in self.trace.sends(event).map(|seq| MsgId::new(event.node, seq)) {
                    let to = self.trace.message(id).map_or(called.node, |record| record.to);
                    if !self.is_routine(id) && (!to.is_client() || to == called.node) {
                        path.push(id);
                        let next = self.handler(id).filter(|&next| self.time(next) < until);
                        front.extend(next.filter(|&next| seen.insert(next)));
                    }
                }
            }
        }
        path.extend(
            returned.iter().flat_map(|&id| self.chain(id, self.time(called)).into_iter().take(MAX_HOPS)),
        );
        path
    }

    /// Adds the violations of the invariant `name` (all if empty), their evidence, and the messages that those events
    /// handled.
    pub fn add_violations(&mut self, name: &str) -> Result<(), String> {
        let is_meant = |invariant: &str| {
            invariant.eq_ignore_ascii_case(name) || is_named(invariant, &name.to_lowercase())
        };
        let (mut is_found, mut others) = (false, Vec::new());
        for (index, violation) in self.trace.violations().iter().enumerate() {
            let at = self.time(violation.event);
            if !self.holds(at) || !name.is_empty() && !is_meant(violation.monitor) {
                others.push(format!("`violation {}` at {at}", violation.monitor));
                continue;
            }
            is_found = true;
            self.marks.violations.insert(index);
            for &event in violation.evidence.iter().chain([&violation.event]) {
                self.add_event(event);
                self.trace.received_at(event).for_each(|id| self.add_message(id));
            }
        }
        others.truncate(4);
        let hint = if others.is_empty() { String::new() } else { format!(", only {}", others.join(", ")) };
        if is_found { Ok(()) } else { Err(format!("no such violation happens {}{hint}", self.when())) }
    }
}

/// The events at which a call is made and returns.
pub(super) fn ends(op: &OpRecord) -> (EventId, Option<EventId>) {
    let event = |index| EventId { node: op.id.client, index };
    (event(op.invoked), op.returned.map(event))
}
