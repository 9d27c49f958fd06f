//! Splits a handler's step into parts if the node's disk is slow. Each part runs up to the next disk write, and the
//! next part begins when that write completes.

use crate::protocol::Effect;
use crate::protocol::any_ctx::Setting;

/// The part of a step that happens at one event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Part {
    /// The part covers `from..to` of the step's effects.
    pub from: usize,
    pub to: usize,
    /// The number of effects, counted from the start of the step, after which a write or a crash stops this part;
    /// `None` if it runs to the end.
    pub stops_after: Option<u32>,
    /// The effect number of the write to wait for; `None` if the step ends or the node crashes.
    pub waits_for: Option<u32>,
}

impl Part {
    /// Returns the next part of a step. `done` is the number of effects before the write that has just completed, with
    /// which this part begins; `None` for the first part. Notes are not crash points, so they do not count as effects.
    pub fn of<M, T, R>(effects: &[Effect<M, T, R>], done: Option<u32>, setting: &Setting) -> Part {
        let counted = || {
            effects.iter().enumerate().filter(|(_, effect)| !matches!(effect, Effect::Note(_))).zip(0u32..)
        };
        let first = done.map_or(0, |done| done + 1);
        let write = counted().find(|&((_, effect), number)| {
            setting.is_disk_slow && number >= first && matches!(effect, Effect::Persist)
        });
        let write = write.map(|((index, _), number)| (index, number));
        let crash = setting.crash_after.map(|after| done.unwrap_or(0).saturating_add(after));
        let begin = done.and_then(|done| counted().nth(done as usize)).map_or(0, |((index, _), _)| index);
        Part {
            from: begin,
            to: write.map_or(usize::MAX, |(index, _)| index),
            stops_after: write.map(|(_, number)| number).into_iter().chain(crash).min(),
            waits_for: write.map(|(_, number)| number).filter(|_| crash.is_none()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{NodeId, Nodes, Ns};

    fn setting(is_disk_slow: bool, crash_after: Option<u32>) -> Setting {
        let alone = Setting::alone(NodeId::server(0), Nodes { servers: 1, clients: 0 }, Ns::ZERO);
        Setting { crash_after, is_disk_slow, ..alone }
    }

    #[test]
    fn a_step_stops_at_each_write() {
        use Effect::{Cancel, Persist};
        let note = || Effect::<(), (), ()>::Note(String::new());
        let step = [note(), Cancel(()), note(), Persist, Cancel(()), Persist, Cancel(())];
        let part = |done, slow, crash| {
            let Part { from, to, stops_after, waits_for } = Part::of(&step, done, &setting(slow, crash));
            (from, to.min(step.len()), stops_after, waits_for)
        };
        assert_eq!(part(None, true, None), (0, 3, Some(1), Some(1)));
        assert_eq!(part(Some(1), true, None), (3, 5, Some(3), Some(3)));
        assert_eq!(part(Some(3), true, None), (5, 7, None, None));
        // The disk is quick again: the rest happens at once.
        assert_eq!(part(Some(1), false, None), (3, 7, None, None));
        // Crashes: before the write, and while it is under way.
        assert_eq!(part(None, true, Some(0)), (0, 3, Some(0), None));
        assert_eq!(part(None, true, Some(9)), (0, 3, Some(1), None));
        assert_eq!(part(Some(1), true, Some(1)), (3, 5, Some(2), None));
    }
}
