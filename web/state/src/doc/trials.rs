//! Finds out whether a delivery or a skew has any effect, by trying it on a copy of the run.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session};

use crate::doc::{Intervention, OpenDocument};
use crate::run::{Run, protocol};
use crate::words;

/// Limits the total number of events that trial runs may compute, because more would block the page.
const MAX_EVENTS: usize = 20_000;

impl OpenDocument {
    /// Returns the held `messages` that would change nothing if they arrived next. Tries only as many as `MAX_EVENTS`
    /// allows. A reply to the message that was just delivered is never included, since the reader is waiting for it.
    pub fn futile(&self, messages: impl Iterator<Item = MsgId>) -> Vec<MsgId> {
        let trials = MAX_EVENTS / self.run.events().max(100);
        let is_answer = |id| {
            let session = self.run.session();
            let trace = session.trace();
            trace.sender(id).is_some_and(|sender| {
                Some(sender) == self.last_event() && trace.received_at(sender).next().is_some()
            })
        };
        messages
            .filter(|&id| !is_answer(id))
            .take(trials)
            .filter(|&id| self.is_futile(id) == Some(true))
            .collect()
    }

    fn is_futile(&self, id: MsgId) -> Option<bool> {
        let (scenario, at) = self.resolve(Intervention::Deliver(id));
        let run = self.run.edited(&Scenario { until: at?.at, ..scenario }).ok()?;
        let session = run.session();
        let message = session.trace().message(id)?;
        let node = message.to;
        if message.fate.event == 0 {
            // The message was not handled. It counts as lost, and so as futile, unless it is still under way or waits
            // for a paused or busy receiver.
            return Some(!message.is_under_way(at?.instant()) && message.waits_from().is_none());
        }

        let event = EventId { node, index: message.fate.event };
        let state = |now| {
            (
                session.node(node, now).map(|state| (state.status, state.view)),
                session.simulation().pictures(node, now),
            )
        };
        let is_silent = session.explain(event)?.effects.is_empty() && session.headlines(event).is_empty();
        Some(is_silent && state(self.now) == state(at?))
    }

    /// Whether the protocol reads wall clocks, as far as the beginning of its usual workload shows.
    pub fn reads_wall_clocks(&self) -> bool {
        const SAMPLE: u64 = 400;
        let mut scenario = Scenario { script: Vec::new(), ..(*self.scenario).clone() };
        scenario.forget_moves();
        scenario.workload.count = None;

        let Some(mut run) = protocol(&scenario.protocol).and_then(|entry| (entry.start)(scenario).ok())
        else {
            return true;
        };
        run.run_until(Ns::s(5), SAMPLE);
        run.trace().order().iter().any(|&id| run.simulation().reads_clock(id))
    }

    /// Explains why the last change of a node's clock up to the playhead has no effect. `None` if it may have one.
    pub fn why_skew_is_idle(&self, node: NodeId) -> Option<String> {
        let skews = self.scenario.script.iter().filter(|entry| {
            matches!(entry.action, Action::Clock { node: own, .. } if own == node)
                && (entry.at, entry.rank) <= self.now.instant()
        });
        let skew = skews.max_by_key(|entry| (entry.at, entry.rank))?;
        if self.presenting.quiz
            || self.editing().ends_with_edits
            || !self.run.is_done()
            || self.run.events() > MAX_EVENTS
        {
            return None;
        }

        let session = self.run.session();
        let events = (1..).zip(&session.trace().lane(node)?.events);
        let mut later = events.filter(|(_, event)| event.key.instant() >= (skew.at, skew.rank));
        if later.any(|(index, event)| {
            event.kind.is_activation() && session.simulation().reads_clock(EventId { node, index })
        }) {
            return None;
        }

        if session.trace().ops().next().is_none() && self.reads_wall_clocks() {
            return Some("No effect yet: make a call.".to_owned());
        }

        let name = words::name(&self.scenario, node);
        if matches!(skew.action, Action::Clock { drift_ppm: None, .. }) {
            return Some(format!(
                "No effect: {name} does not read its wall clock in the rest of this run. Timers use the monotonic clock, so change how fast it runs."
            ));
        }

        let (without, _) = self.resolve(Intervention::Remove(skew.id));
        let without = Run::whole(&Scenario { until: self.run.wanted(), ..without }).ok()?;
        let is_same = steps(&*session, node) == steps(&*without.session(), node);
        is_same.then(|| {
            format!("No effect yet: it moves no timer of {name} that fires in this run, and {name} does not read its wall clock. Try a larger skew, or make a call.")
        })
    }
}

/// The moment and the effects of each of a node's steps.
fn steps(session: &dyn Session, node: NodeId) -> Vec<(Key, Vec<String>)> {
    let events = (1..).zip(session.trace().lane(node).into_iter().flat_map(|lane| &lane.events));
    let steps = events.filter(|(_, event)| event.kind.is_activation());
    steps
        .filter_map(|(index, event)| Some((event.key, session.explain(EventId { node, index })?.effects)))
        .collect()
}
