//! Tracks the messages that servers have received, for the protocols that send every message to everybody. Both promise the
//! same (Hadzilacos and Toueg, *A Modular Approach to Fault-Tolerant Broadcasts and Related Problems*, 1994): nobody takes
//! a message twice, and the servers that stay up all have the same messages in the end.

use ecow::EcoString;
use itertools::Itertools;
use lightcone_kit::digest::digest;
use lightcone_sim::explored::{Milestone, World};
use lightcone_sim::ids::NodeId;
use lightcone_sim::pictures::{Item, Picture};
use lightcone_sim::protocol::{Ctx, Protocol, View};
use lightcone_sim::single_step::Local;
use lightcone_sim::sorted::Map;

/// Nobody takes a message twice (*integrity*).
pub const ONCE: &str = "no message is taken twice";

/// A server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Received {
    /// How often the server has started.
    pub starts: u32,
    /// Its messages by their text, which tells them apart.
    pub messages: Map<EcoString, Arrival>,
}

/// How a message came to a server first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Arrival {
    /// Who sent it: another server, or the client that began it.
    pub from: NodeId,
    /// Over how many links between servers it has come.
    pub hops: u32,
    /// In which of the server's lives it came.
    pub life: u32,
}

/// A server starts. With `forgets`, it begins without the messages that it had before.
pub fn start<P: Protocol<Stable = Received>>(forgets: bool, ctx: &mut Ctx<'_, P>) {
    ctx.persist(|disk| {
        disk.starts += 1;
        if forgets {
            disk.messages = Map::default();
        }
    });
}

/// Keeps a message. Says over how many links it has come; `None`: the server had it already.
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
    Some(hops)
}

/// Adds a server's messages to its view.
pub fn view(view: View, disk: &Received) -> View {
    disk.messages.keys().fold(view, |view, text| view.durable("message", text))
}

/// A server's messages, and after them others that it has only heard of. Without any, nothing is drawn.
pub(crate) fn picture(disk: &Received, announced: impl Iterator<Item = Item>) -> Option<Picture> {
    let items = disk.messages.keys().map(Item::new).chain(announced).collect_vec();
    (!items.is_empty()).then(|| Picture::set("messages", items))
}

/// The messages that a server has taken: two that speak of one message and two arrivals break [`ONCE`].
pub fn milestones<P: Protocol<Stable = Received>>(me: NodeId, local: &Local<P>) -> Vec<Milestone> {
    let taken = |(text, arrival): (&EcoString, &Arrival)| {
        let text_of_it = format!("{me} took “{text}” from {}", arrival.from);
        Milestone { property: ONCE, about: digest((me, text)), is: digest(arrival), text: text_of_it }
    };
    local.stable.messages.iter().map(taken).collect_vec()
}

/// Whether all servers that never went down have the same messages (*agreement*).
pub fn all_agree<P: Protocol<Stable = Received>>(world: &World<'_, P>) -> bool {
    let is_sound = |local: &Local<P>| local.state.is_some() && local.stable.starts == 1;
    let servers = world.nodes.iter().filter(|(node, local)| !node.is_client() && is_sound(local));
    let mut texts = servers.map(|(_, local)| local.stable.messages.keys().collect_vec());
    let first = texts.next();
    texts.all(|other| Some(&other) == first.as_ref())
}
