//! The storage: a single record, updated by compare-and-swap.

use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event};

use super::{Database, Msg, Params, SingleWriter, Topic, Variant};

pub(super) fn on(params: &Params, event: Event<'_, SingleWriter>, ctx: &mut Ctx<'_, SingleWriter>) {
    let Event::Message { from, msg } = event else { return };
    let record = ctx.stable().clone();
    let me = ctx.me();
    let Database { t, last, .. } = record.database;
    let about = match msg {
        Msg::Look(id) => id.map_or(Topic::Anything, Topic::Transaction),
        Msg::TakeOver(..) => Topic::Writer,
        Msg::Store(next) => next.last.map_or(Topic::Anything, Topic::Transaction),
        _ => return,
    };

    match msg {
        Msg::Look(_) if record.writer == Some(from) => ctx.persist(|record| record.beats += 1),
        Msg::TakeOver(epoch, beats) if (*epoch, *beats) == (record.epoch, record.beats) => {
            ctx.note(|| {
                format!("{me} makes {from} the writer: no writer has been active since {from} looked.")
            });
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
            if next.t == t + 1 {
                ctx.note(|| format!("{me} stores {next}, because it directly follows the stored t={t}."));
                ctx.headline(Rank::Step, ("stored", next.t, next.last), || {
                    format!("{me} stores {next}: it follows t={t}")
                });
            } else {
                ctx.note(|| {
                    format!("{me} does not compare, so {next} from {from} overwrites the stored t={t}.")
                });
                ctx.headline(Rank::Turn, ("overwritten", next.t, next.last), || {
                    format!("{me} overwrites t={t}: with {from}'s {next}")
                });
            }
        }
        Msg::Store(next) if next.last != last => {
            ctx.note(|| {
                format!(
                    "The storage refuses this database: it was made from t={}, but t={t} is stored.",
                    next.t.saturating_sub(1)
                )
            });
            ctx.headline(Rank::Turn, ("refused", next.t, next.last), || {
                format!("{me} refuses {from}'s {next}: it has t={t} already")
            });
        }
        Msg::Store(_) => {
            ctx.note(|| format!("{me} has stored this transaction already, and only repeats its answer."))
        }
        _ => ctx.note(|| format!("{me} sends its record, with the database t={t}.")),
    }

    let record = ctx.stable().clone();
    ctx.send(from, Msg::Is(record, about));
}
