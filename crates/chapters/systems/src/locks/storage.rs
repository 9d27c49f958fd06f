//! The storage that the lock protects. It never talks to the ensemble.

use ecow::EcoString;
use lightcone_sim::ids::NodeId;
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::sorted::Map;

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
    let (me, Storage { highest, serials, .. }) = (ctx.me(), &ctx.stable().storage);
    let (highest, is_repeated) = (*highest, serials.get(&from).is_some_and(|latest| *latest >= serial));
    let is_fenced = !is_repeated && token < highest && variant != Variant::NoFencing;
    if is_fenced {
        ctx.note(|| format!("{me} refuses token {token}: it has seen token {highest}."));
    } else if !is_repeated {
        if token < highest {
            ctx.note(|| format!("{me} takes token {token}, although it has seen token {highest}."));
        }
        ctx.persist(|disk| {
            disk.storage.serials.insert(from, serial);
            (disk.storage.value, disk.storage.highest) = (Some((value.clone(), token)), highest.max(token));
        });
    }
    ctx.send(from, Msg::Written(serial, !is_fenced));
}
