//! Notes and headings that the protocols with groups share.

use std::hash::Hash;

use lightcone_building_blocks::replicated::command_words;
use lightcone_consensus::multi::{self, Multi};
use lightcone_sim::protocol::layer::InnerEffect;
use lightcone_sim::protocol::{Effect, Rank};
use lightcone_sim::{Ctx, NodeId, Protocol};

use super::asking::Call;

/// The topic of the step that serves a request which had to wait.
pub(crate) fn grant(call: &Call) -> (&'static str, Call) {
    ("grant", *call)
}

/// Declares that a request waits, and counts it toward the step that serves it. Another wave may end the wait.
pub(crate) fn tell_wait<P: Protocol>(
    ctx: &mut Ctx<'_, P>,
    call: &Call,
    grant: impl Hash,
    heading: impl Fn() -> String,
) {
    ctx.headline(Rank::Turn, ("wait", call), &heading);
    ctx.toward(grant, heading);
}

pub(crate) fn not_leader(me: NodeId, leader: Option<NodeId>) -> String {
    match leader {
        Some(leader) => format!("{me} does not lead its group, so it refers the sender to {leader}."),
        None => format!("{me} rejects the request: it knows of no leader that is ready."),
    }
}

pub(crate) fn taking_office(me: NodeId) -> String {
    format!("{me} holds the request back: as a new leader, it must first catch up with its group's log.")
}

pub(crate) fn late_answer(me: NodeId) -> String {
    format!("{me} ignores the answer: it no longer waits for that request.")
}

pub(crate) fn queued_call(me: NodeId) -> String {
    format!("{me} queues the call: it runs one transaction at a time.")
}

/// Says what a message of phase 2 does to a record. Multi-Paxos's own notes name only slots. `disk` is the disk before
/// the step, and `done` holds the step's effects.
pub(super) fn replication(
    me: NodeId,
    msg: &multi::Msg,
    disk: &multi::Stable,
    done: &[InnerEffect<Multi>],
) -> Option<String> {
    let open = disk.chosen.last_index().next();
    let written = done.iter().rev().find_map(|(_, disk)| disk.as_ref());
    let chosen = written.and_then(|disk| disk.chosen.get(open));
    let is_acknowledged = done
        .iter()
        .any(|(effect, _)| matches!(effect, Effect::Send { msg: multi::Msg::Accepted { .. }, .. }));

    match (msg, chosen) {
        (multi::Msg::Accept { slot, proposal, .. }, _) if is_acknowledged => Some(format!(
            "{me} accepts “{}” for slot {slot} of its group's log.",
            command_words(&proposal.command)
        )),
        (multi::Msg::Accepted { .. }, Some(entry)) => Some(format!(
            "{me} has a majority for “{}”, which is now chosen in slot {open} of its group's log.",
            command_words(&entry.command)
        )),
        (multi::Msg::Accepted { slot, .. }, None) if *slot < open => {
            Some(format!("{me} does not need this acknowledgement: slot {slot} is chosen already."))
        }
        (multi::Msg::Accepted { slot, .. }, None) => {
            Some(format!("{me} does not yet know slot {slot} to be chosen."))
        }
        _ => None,
    }
}
