//! Headings and notes for the controller's decisions. A decision and its adoption share one topic.

use lightcone_building_blocks::words::{TextOr, servers};
use lightcone_sim::Ctx;
use lightcone_sim::protocol::Rank;

use super::{Kafka, Metadata};
use crate::captions::agreeing;

fn in_sync(metadata: &Metadata) -> String {
    match metadata.isr.len() {
        1 => format!("only {} is in sync", servers(&metadata.isr)),
        _ => format!("{} are in sync", servers(&metadata.isr)),
    }
}

pub(super) fn decided(old: &Metadata, new: &Metadata, ctx: &mut Ctx<'_, Kafka>) {
    let me = ctx.me();
    let decision = || {
        let dropped: Vec<_> = old.isr.iter().filter(|broker| !new.isr.contains(broker)).collect();
        let added: Vec<_> = new.isr.iter().filter(|broker| !old.isr.contains(broker)).collect();
        match new.leader {
            None if old.leader.is_some() => {
                format!(
                    "{me} finds no leader: {} {} silent",
                    servers(&new.isr),
                    agreeing(new.isr.len(), "is", "are")
                )
            }
            Some(leader) if new.leader != old.leader && !old.isr.contains(&leader) => {
                format!("{me} elects {leader} uncleanly: it was not in sync")
            }
            Some(leader) if new.leader != old.leader => format!("{me} elects {leader}: {}", in_sync(new)),
            _ if !dropped.is_empty() => format!("{me} drops {}: {}", servers(dropped), in_sync(new)),
            _ if !added.is_empty() => format!("{me} adds {}: {}", servers(added), in_sync(new)),
            _ => format!("{me} starts epoch {}: a broker has lost its disk", new.epoch),
        }
    };
    ctx.note(|| decision() + ".");
    ctx.headline(Rank::Turn, ("metadata", new.version), decision);
}

pub(super) fn adopted(metadata: &Metadata, was_leader: bool, ctx: &mut Ctx<'_, Kafka>) {
    let me = ctx.me();
    let epoch = metadata.epoch;
    let leads = || format!("{} leads epoch {epoch}", metadata.leader.text_or("nobody"));
    ctx.note(|| format!("{me} learns that {}, and that {}.", leads(), in_sync(metadata)));

    let topic = ("metadata", metadata.version);
    match (was_leader, metadata.leader == Some(me)) {
        (false, true) => ctx.headline(Rank::Turn, topic, leads),
        (true, false) => ctx.headline(Rank::Turn, topic, || format!("{me} steps down: {}", leads())),
        _ => {}
    }
}
