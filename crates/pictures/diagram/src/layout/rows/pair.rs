//! Lays out a run before and after an edit, for comparison: the two *endings* of the edit. Both pictures have one order of
//! lanes, begin at one moment, and have their rows equally far apart.

use lightcone_sim::ask::Endings;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::{Ns, Session};

use super::plan::{Plan, Source};
use super::{Height, Rows, across};
use crate::base::ink::Ink;
use crate::base::view::{AUTO_STATE, Space, View};
use crate::content::borders::after_outcome;
use crate::content::cast::NEVER;
use crate::content::sides::partitions_until;
use crate::layout::Layout;

/// If the edit changes a setting, the pictures begin this many episodes before the one in which the endings differ.
const LEAD_IN: usize = 2;

/// Returns the layouts before and after the edit, each with the moment at which to draw it. `space` is that of one.
pub(crate) fn lay(endings: &Endings, after: &dyn Session, view: &View, space: Space) -> [(Layout, Key); 2] {
    let (sessions, stories) = ([&*endings.before, after], &endings.stories);
    let ends = [0, 1].map(|run| end_of_section(sessions[run], &stories[run], endings.rests[run]));

    // Begin with the last episode before the edit. A changed setting has no time of its own, so in that case begin shortly
    // before the outcomes that differ.
    let [old, new] = [0, 1].map(|run| end_of_section(sessions[run], &stories[run], endings.moments[run]));
    let earlier = match endings.edit_at {
        Ns::ZERO => stories[1].episodes(old.min(new)).into_iter().nth_back(LEAD_IN + 1),
        at => stories[1].episodes(Key::end_of(at).min(old).min(new)).into_iter().nth_back(1),
    };
    let start = earlier.map_or(Key::START, |it| end_of_section(after, &stories[1], it.end()));

    let View { flow, text_px, labels, order, hidden_nodes, hidden_kinds, state, .. } = view.clone();
    let state = state.or_else(|| Some(vec![AUTO_STATE.to_owned()]));
    let mut view =
        View { flow, text_px, labels, order, hidden_nodes, hidden_kinds, state, ..View::default() };
    let partitions = [1, 0].map(|run| partitions_until(sessions[run], Ns::NEVER)).concat();
    view.order = across::order(after.trace(), &view, &partitions);

    // The outcomes that differ are the evidence.
    let sources = [0, 1].map(|run| {
        let mut view = view.clone();
        view.unfolded.extend(stories[run].episodes(endings.moments[run]).pop().map(|it| it.event()));
        let rows = Rows { told: start, height: Height::AtLeast, ..Rows::of(start.min(ends[run]), ends[run]) };
        Source {
            partitions: partitions.clone(),
            ..Source::new(sessions[run], &stories[run], rows, &view, space)
        }
    });
    let fitted = sources.each_ref().map(|source| Layout::fitted_rows(None, source));
    let spread =
        fitted.iter().flat_map(|it| &it.rows).map(|it| it.pieces.spread).fold(f64::INFINITY, f64::min);

    [0, 1].map(|run| {
        let rows = fitted[run].rows.as_ref().expect("the layout of a story has rows");
        let plan = Plan::new(&sources[run], &rows.served, Some((&fitted[run], &rows.feet)));
        let pieces = plan.pass(spread);
        (plan.finished(pieces, rows.fit, rows.start, rows.served.clone()), ends[run])
    })
}

/// The end of the section of the latest episode that has begun by `moment`, but never earlier than `moment`.
fn end_of_section(session: &dyn Session, story: &Story, moment: Key) -> Key {
    let episodes = story.episodes(NEVER);
    let (begun, later) = episodes.split_at(episodes.partition_point(|episode| episode.first() <= moment));
    begun.last().map_or(moment, |&last| {
        after_outcome(session, story, Ink::of_run(session.trace()), last, later.first().copied()).max(moment)
    })
}
