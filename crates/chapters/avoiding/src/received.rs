//! Tracks delivered messages for `broadcast` and `plumtree`, and checks two properties: no server delivers a message
//! twice, and servers that stay up end with the same messages (Hadzilacos and Toueg, *A Modular Approach to
//! Fault-Tolerant Broadcasts and Related Problems*, 1994).

use ecow::EcoString;
use itertools::Itertools;
use lightcone_building_blocks::digest::digest;
use lightcone_building_blocks::tree::TreeMap;
use lightcone_sim::exploration::explored::{Milestone, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::View;
use lightcone_sim::protocol::pictures::{Item, Picture};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, NodeId, Protocol};

/// No server delivers a message twice (*integrity*).
pub const ONCE: &str = "no message is taken twice";

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Received {
    pub starts: u32,
    /// The delivered messages, keyed by their unique text.
    pub messages: Map<EcoString, Arrival>,
}

/// The first receipt of a message at a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Arrival {
    /// Another server, or the client that started the broadcast.
    pub from: NodeId,
    /// Counts only hops between servers.
    pub hops: u32,
    /// The server's boot count (`Received::starts`) when the message arrived.
    pub life: u32,
}

pub fn start<P: Protocol<Stable = Received>>(forgets: bool, ctx: &mut Ctx<'_, P>) {
    ctx.persist(|disk| {
        disk.starts += 1;
        if forgets {
            disk.messages = Map::default();
        }
    });
}

/// Records a message as delivered and returns `hops`, or `None` for a duplicate.
pub fn take<P: Protocol<Stable = Received>>(
    text: &EcoString,
    from: NodeId,
    hops: u32,
    ctx: &mut Ctx<'_, P>,
) -> Option<u32> {
    let disk = ctx.stable();
    if disk.messages.contains_key(text) {
        return None;
    }
    let arrival = Arrival { from, hops, life: disk.starts };
    ctx.persist(|disk| {
        disk.messages.insert(text.clone(), arrival);
    });

    let me = ctx.me();
    ctx.reached(text, || format!("{me} delivers “{text}”: from {from}"));
    Some(hops)
}

pub fn view(view: View, disk: &Received) -> View {
    disk.messages.keys().fold(view, |view, text| view.durable("message", text))
}

pub(crate) fn picture(disk: &Received, announced: impl Iterator<Item = Item>) -> Option<Picture> {
    let items = disk.messages.keys().map(Item::new).chain(announced).collect_vec();
    (!items.is_empty()).then(|| Picture::set("messages", items))
}

/// Checks [`ONCE`] in a run. After a lost disk, a second arrival can equal the first, so [`milestones`] would miss it.
#[derive(Clone, Debug, Default)]
pub struct TakenOnce {
    /// The messages on each server's disk at its last event.
    stored: Map<NodeId, Map<EcoString, Arrival>>,
    /// The sender and the event of each server's first delivery of a message.
    first: TreeMap<(NodeId, EcoString), (NodeId, EventId)>,
}

impl<P: Protocol<Stable = Received>> Monitor<P> for TakenOnce {
    fn name(&self) -> &'static str {
        ONCE
    }

    fn observe(&mut self, seen: Seen<'_, P>, report: &mut Report<'_>) {
        let (me, messages) = (seen.event.node, &seen.stable.messages);
        let before = self.stored.insert(me, messages.clone()).unwrap_or_default();
        for (text, arrival) in messages.iter().filter(|(text, arrival)| before.get(*text) != Some(*arrival)) {
            let key = (me, text.clone());
            match self.first.get(&key) {
                Some(&(from, event)) => report.violated(
                    format!("{me} took “{text}” from {from}, and takes it again from {}.", arrival.from),
                    [event],
                ),
                None => _ = self.first.insert(key, (arrival.from, seen.event)),
            }
        }
    }
}

/// Returns one milestone per delivered message. Two different arrivals of one message at a server violate [`ONCE`].
pub fn milestones<P: Protocol<Stable = Received>>(me: NodeId, local: &Local<P>) -> Vec<Milestone> {
    let taken = |(text, arrival): (&EcoString, &Arrival)| {
        let text_of_it = format!("{me} took “{text}” from {}", arrival.from);
        Milestone { property: ONCE, about: digest((me, text)), is: digest(arrival), text: text_of_it }
    };
    local.stable.messages.iter().map(taken).collect_vec()
}

/// Whether all servers that never went down have the same messages (*agreement*).
pub(crate) fn all_agree<P: Protocol<Stable = Received>>(world: &World<'_, P>) -> bool {
    let is_sound = |local: &Local<P>| local.state.is_some() && local.stable.starts == 1;
    let servers = world.nodes.iter().filter(|(node, local)| !node.is_client() && is_sound(local));
    let mut texts = servers.map(|(_, local)| local.stable.messages.keys().collect_vec());
    let first = texts.next();
    texts.all(|other| Some(&other) == first.as_ref())
}
