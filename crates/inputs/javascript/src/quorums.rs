//! Reports to the story how many answers each of a server's calls of `quorum` has collected.
//!
//! This module reads the counts from the variables of `programs/library/requests.js`. If that JavaScript reported them
//! itself, it would burn the program's fuel, and the list of voters would become part of the state's hash.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use ecow::EcoString;
use lightcone_sim::protocol::fact::Count;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId};

use crate::js::{Heap, Program, Value};
use crate::protocol::Own;

/// The open calls of `quorum`, by the id of their request. They never affect a step, so comparing and hashing states
/// ignores them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Quorums(Map<EcoString, Arc<Quorum>>);

impl PartialEq for Quorums {
    fn eq(&self, _: &Quorums) -> bool {
        true
    }
}

impl Eq for Quorums {}

impl Hash for Quorums {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[derive(Debug)]
struct Quorum {
    kind: EcoString,
    voters: Vec<NodeId>,
    silent: Vec<NodeId>,
    needed: usize,
}

impl Quorum {
    /// Reads a quorum's progress from one of the library's open requests. Returns `before`, the previous result, if no
    /// answer has arrived since. Returns `None` if the request was made by `rpc`.
    fn read(heap: &Heap, request: &Value, before: Option<&Arc<Quorum>>) -> Option<Arc<Quorum>> {
        let field = |name| heap.peek_field(request, name);
        let silent = field("silent")?;
        if before.is_some_and(|before| before.silent.len() == heap.peek_entries(silent).count()) {
            return before.cloned();
        }

        // A request of `quorum` has a second timer, for resending. A request of `rpc` has none.
        heap.peek_item(field("timers")?, 1)?;
        let Value::Number(needed) = field("need")? else { return None };
        let silent: Vec<NodeId> =
            heap.peek_entries(silent).filter_map(|(name, _)| name.parse().ok()).collect();
        Some(Arc::new(Quorum {
            kind: field("kind")?.as_text()?.into(),
            voters: before.map_or(&silent, |before| &before.voters).clone(),
            silent,
            needed: needed.ceil() as usize,
        }))
    }

    fn tell(&self, topic: impl Hash, ctx: &mut Ctx<'_, Own>) {
        let me = ctx.me();
        let Quorum { kind, voters, silent, needed } = self;
        let counted = || voters.iter().copied().filter(|voter| !silent.contains(voter));
        let count = || Count::new(voters.iter().copied(), counted(), *needed);
        ctx.count(topic, count, || {
            format!("{me} has no quorum for {kind}: it counts {} of {}", counted().count(), voters.len())
        });
    }
}

impl Quorums {
    /// Returns the quorums that are open at the end of a step. `self` holds those that were open at its start.
    pub fn after_step(&self, program: &Program, heap: &Heap, globals: &[Value]) -> Quorums {
        let Some(requests) = program.open_requests_slot().and_then(|slot| globals.get(slot)) else {
            return Quorums::default();
        };
        let open = heap
            .peek_entries(requests)
            .filter_map(|(id, request)| Some((id.clone(), Quorum::read(heap, request, self.0.get(id))?)));
        Quorums(open.collect())
    }

    /// Reports the count of each quorum that has begun, or has got an answer.
    pub fn tell_counts(&self, before: &Quorums, ctx: &mut Ctx<'_, Own>) {
        for (id, quorum) in self.0.iter() {
            if before.0.get(id).is_none_or(|old| !Arc::ptr_eq(old, quorum)) {
                quorum.tell((ctx.me(), id), ctx);
            }
        }
    }

    /// Tells the story to stop waiting for each quorum that was reached or timed out in this step.
    pub fn tell_ends(&self, before: &Quorums, ctx: &mut Ctx<'_, Own>) {
        for id in before.0.keys().filter(|&id| !self.0.contains_key(id)) {
            ctx.stop_waiting((ctx.me(), id));
        }
    }
}
