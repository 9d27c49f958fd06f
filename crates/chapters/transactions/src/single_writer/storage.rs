//! The storage: a single record, updated by compare-and-swap.

use lightcone_sim::protocol::{Ctx, Event};

use super::{Msg, Params, SingleWriter, Topic, Variant};

pub(super) fn on(params: &Params, event: Event<'_, SingleWriter>, ctx: &mut Ctx<'_, SingleWriter>) {
    let Event::Message { from, msg } = event else { return };
    let record = ctx.stable().clone();
    let (t, last) = (record.database.t, record.database.last);
    let about = match msg {
        Msg::Look(id) => id.map_or(Topic::Anything, Topic::Transaction),
        Msg::TakeOver(..) => Topic::Writer,
        Msg::Store(next) => next.last.map_or(Topic::Anything, Topic::Transaction),
        _ => return,
    };
    match msg {
        Msg::Look(_) if record.writer == Some(from) => ctx.persist(|record| record.beats += 1),
        Msg::TakeOver(epoch, beats) if (*epoch, *beats) == (record.epoch, record.beats) => {
            ctx.persist(|record| {
                record.epoch += 1;
                record.writer = Some(from);
                record.beats = 0;
            });
        }
        Msg::TakeOver(..) => {
            ctx.note(|| "The storage refuses the takeover: a writer has been active since.".to_owned())
        }
        Msg::Store(next) if next.t == t + 1 || params.variant == Variant::NoCompare => {
            ctx.persist(|record| record.database = next.clone());
        }
        Msg::Store(next) if next.last != last => ctx.note(|| {
            format!(
                "The storage refuses this database: it was made from t={}, but t={t} is stored.",
                next.t.saturating_sub(1)
            )
        }),
        _ => {} // A reader looks, or this database came twice.
    }
    let record = ctx.stable().clone();
    ctx.send(from, Msg::Is(record, about));
}
