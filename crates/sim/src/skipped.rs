//! Records which effects each call of [`after_effects`](crate::protocol::fact::Teller::after_effects) skips, that is, the
//! handler's next `count` effects. A test can then check `count` against the effects that the handler really has.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::Location;

use crate::protocol::Effect;
use crate::protocol::any_ctx::AnyCtx;

/// The source location of an `after_effects` call, and the indices of the effects that it skips.
pub(crate) type Skip = (&'static Location<'static>, Range<u32>);

/// Each call's source location, with the kinds of the effects that it skipped. The kind is `nothing` if the handler had
/// no such effect.
pub type Skipped = BTreeSet<(&'static Location<'static>, Vec<&'static str>)>;

thread_local! {
    static RECORD: RefCell<Option<Skipped>> = const { RefCell::new(None) };
}

/// Runs `play`, and returns the `after_effects` calls made in the runs that it computes.
pub fn during(play: impl FnOnce()) -> Skipped {
    RECORD.set(Some(Skipped::new()));
    play();
    RECORD.take().unwrap_or_default()
}

/// Moves a finished step's `after_effects` calls into the record. Ignores a step that was cut short, or replayed for a
/// reader.
pub(crate) fn take_from(step: &mut AnyCtx) {
    let is_whole = step.effects.len() == step.effect_count as usize;
    let kind = |index: u32| match step.effects.get(index as usize) {
        Some(Effect::Persist) => "write",
        Some(Effect::Send { .. }) => "send",
        Some(Effect::SetTimer { .. }) => "timer",
        Some(Effect::Cancel(_)) => "cancel",
        Some(Effect::Reply { .. }) => "reply",
        Some(Effect::Note(_)) | None => "nothing",
    };
    for (call, places) in step.skips.drain(..).filter(|_| is_whole) {
        RECORD.with_borrow_mut(|record| {
            record.as_mut().map(|it| it.insert((call, places.map(kind).collect())))
        });
    }
}
