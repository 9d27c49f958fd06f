//! The storage that the lock protects. It never talks to the ensemble.

use ecow::EcoString;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId};

use super::{Locks, Msg, Token, Variant};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Storage {
    /// The value, and the token that it was written with.
    pub(super) value: Option<(EcoString, Token)>,
    pub(super) highest: Token,
    /// Each client's latest accepted write, so that a repeated one has no effect.
    serials: Map<NodeId, u64>,
}

pub(super) fn on(variant: Variant, event: Event<'_, Locks>, ctx: &mut Ctx<'_, Locks>) {
    let Event::Message { from, msg: &Msg::Write { serial, token, ref value } } = event else { return };
    let me = ctx.me();
    let highest = ctx.stable().storage.highest;
    let is_repeated = ctx.stable().storage.serials.get(&from).is_some_and(|latest| *latest >= serial);
    let is_fenced = !is_repeated && token < highest && variant != Variant::NoFencing;

    let topic = ("write", from, serial);
    if is_repeated {
        ctx.note(|| {
            format!("{me} does not write {value}: it has accepted this write of {from}, or a later one.")
        });
    } else if is_fenced {
        ctx.note(|| format!("{me} refuses token {token}: it has seen token {highest}."));
        ctx.headline(Rank::Turn, topic, || {
            format!("{me} refuses token {token}: it has seen token {highest}")
        });
    } else {
        ctx.persist(|disk| {
            disk.storage.serials.insert(from, serial);
            disk.storage.value = Some((value.clone(), token));
            disk.storage.highest = highest.max(token);
        });
        if token < highest {
            ctx.note(|| format!("{me} takes token {token}, although it has seen token {highest}."));
            ctx.headline(Rank::Turn, topic, || {
                format!("{me} writes {value}: with token {token}, after token {highest}")
            });
        } else {
            ctx.note(|| format!("{me} writes {value}: it has seen no token above {token}."));
            ctx.headline(Rank::Step, topic, || format!("{me} writes {value}: with {from}'s token {token}"));
        }
    }
    ctx.send(from, Msg::Written(serial, !is_fenced));
}
