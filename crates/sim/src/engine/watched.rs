//! Reports a traced run to an observer, in the same way as an untraced one.

use super::Engine;
use crate::Ns;
use crate::ids::{EventId, OpSource};
use crate::measured::{OpOrigin, Watch};
use crate::protocol::numbers::Served;
use crate::session::Progress;
use crate::trace::{Cause, EventKind};

impl Engine {
    /// Like `compute`, but reports each event to `watch`.
    pub fn compute_watched(&mut self, until: Ns, max_events: u64, watch: &mut Watch<'_>) -> Progress {
        self.machine.ctx.served.get_or_insert_default();
        for _ in 0..max_events {
            let known = self.trace.order.len();
            let progress = self.compute(until, 1);
            // Processing one queued key runs at most one handler, so `machine.ctx` still holds that handler's effects.
            let is_activation =
                |&&id: &&EventId| self.trace.event(id).is_some_and(|it| it.kind.is_activation());
            if let Some(&event) = self.trace.order[known..].iter().find(is_activation) {
                self.tell(event, watch);
            }
            self.trace.order[known..].iter().for_each(|&event| self.report_state(event, watch));
            if progress == Progress::Done || self.guard.found.is_some() {
                return progress;
            }
        }
        Progress::More
    }

    pub fn unfinished(&self, index: usize) -> Vec<Served> {
        let now = Ns(self.plan.clocks[index].monotonic(self.trace.reached()));
        self.machine.unfinished(self.machine.memory(index), now)
    }

    fn report_state(&self, event: EventId, watch: &mut Watch<'_>) {
        let Some((index, record)) = self.trace.nodes.index(event.node).zip(self.trace.event(event)) else {
            return;
        };
        if matches!(record.kind, EventKind::Crash | EventKind::Amnesia) {
            let before = self.node_after(index, event.index - 1);
            let now = Ns(self.plan.clocks[index].monotonic(record.at()));
            watch.observer.crashed(event.node, record.at(), &self.machine.unfinished(&before.memory, now));
        } else if record.kind.is_activation() {
            watch
                .observer
                .stepped(event.node, record.at(), &|| self.machine.gauges(self.machine.memory(index)));
        }
    }

    fn tell(&self, event: EventId, watch: &mut Watch<'_>) {
        let (Some(index), Some(record)) = (self.trace.nodes.index(event.node), self.trace.event(event))
        else {
            return;
        };
        if let Cause::Op(position) = record.cause {
            let id = self.machine.lines[index].calls[position as usize].id;
            let written = match id.source {
                OpSource::Entry(entry) => self.plan.ops.get(&entry).map(|op| OpOrigin::Script(&op.text)),
                OpSource::Workload(number) => {
                    self.scenario.workload.which(self.chance, id.client, number).map(OpOrigin::Workload)
                }
            };
            written.into_iter().for_each(|written| watch.begin(id, record.at(), written));
        }
        for effect in &self.machine.ctx.effects {
            if let crate::protocol::Effect::Reply { op, ret } = effect
                && op.client == event.node
            {
                watch.end(*op, record.at(), |verb| self.machine.outcome(verb, &**ret, &self.scenario));
            }
        }
        // A step that waits for a disk write will run again, so report its served requests only after its last part.
        if !self.trace.begins_write(event) {
            for &served in self.machine.ctx.served.iter().flatten() {
                watch.observer.served(event.node, record.at(), served);
            }
        }
    }
}
