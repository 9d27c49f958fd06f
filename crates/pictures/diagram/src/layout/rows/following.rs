//! Lays out the story that a reader steps through. The picture is laid out well ahead of the playhead and then only
//! revealed, so a step moves nothing. A short run is laid out whole. A long one has a *window* around the playhead, and gets
//! another when the playhead nears its edge.

use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::skew::Skew;
use lightcone_sim::story::Story;

use super::pieces::Pieces;
use super::plan::{Plan, Source};
use super::{AMPLE_SPREAD, Fit, Height, Rows, SPREADS, folding};
use crate::base::ink::Ink;
use crate::base::view::{Space, View};
use crate::content::cast::{NEVER, events_between, key_of};
use crate::content::excerpt::Span;
use crate::layout::Layout;

/// The lengths of a window, in steps. It reaches `AHEAD` beyond the playhead, and `BEHIND` before it. It keeps its start
/// until that is `MAX_BEHIND` away. The playhead stays `EDGE` away from both ends.
const AHEAD: usize = 110;
const BEHIND: usize = 80;
const MAX_BEHIND: usize = 160;
const EDGE: usize = 40;
/// So many routine events count as one step. This bounds the search in a run that is mostly heartbeats.
const ROUTINE_PER_STEP: usize = 25;

/// The position of a reader in a story, and what the story shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Telling {
    pub now: Key,
    /// Whether it shows the nodes' states at each outcome, in place of messages.
    pub states: bool,
    /// The moment of a failure to explain. Until the playhead passes it, the view's [unfolded](View::unfolded) events are
    /// its evidence, and the rest folds away to keep them in sight.
    pub failure: Option<Key>,
    /// The kinds of marks that an author asks for.
    pub ink: Ink,
}

impl Telling {
    pub fn at(now: Key) -> Telling {
        Telling { now, states: false, failure: None, ink: Ink::NONE }
    }
}

impl Layout {
    /// Lays out `story`, which must come from the trace of `session`, for a reader at `telling.now`. The result also serves
    /// the other moments that it [tells](Layout::tells). Ignores the zoom, and the view's scale and focus.
    ///
    /// `known` is the story that the reader saw last, of this run or of the run before an edit. The result begins where that
    /// did, with rows as far apart, so that what is drawn stays.
    pub fn story(
        known: Option<&Layout>,
        session: &dyn Session,
        story: &Story,
        telling: &Telling,
        view: &View,
        space: Space,
    ) -> Layout {
        let (trace, now) = (session.trace(), telling.now);
        let view = &View { focus: None, ..view.clone() };
        let ink = telling.ink | Ink::PLAYHEAD | Ink::CHANGES;
        let rows = |after, end| Rows {
            is_revealed: true,
            shows_states: telling.states,
            ink,
            ..Rows::of(after, end)
        };

        if let Some(end) =
            telling.failure.filter(|&end| now <= end && !telling.states && trace.viewer().is_none())
        {
            let rows = Rows { height: Height::AtLeast, failure: Some(end), ..rows(Key::START, end) };
            let layout = Layout::rows(None, session, story, rows, view, space);
            if layout.tells(now) {
                return layout;
            }
        }

        let known = known
            .and_then(|it| Some((it, it.rows.as_ref()?)))
            .filter(|(_, it)| it.rows.height == Height::Any);
        let start = known.map_or(Key::START, |(_, known)| known.start);
        let (window, served) = window(session, story, now, start);
        let ink = ink | Ink::BACKGROUND | Ink::AXIS.when(Skew::has_begun(trace, window.end));
        let source = Source::new(session, story, Rows { ink, ..rows(window.after, window.end) }, view, space);
        let plan = Plan::new(&source, &folding::with_evidence(&source, window), None);

        let is_alike = |it: &Layout| {
            (it.view.text_px, it.view.flow) == (source.view.text_px, source.view.flow)
                && (it.space.along_px / space.along_px - 1.0).abs() < 0.25
        };
        let pieces =
            match known.filter(|(it, known)| is_alike(it) && known.rows.shows_states == telling.states) {
                Some((_, known)) => plan.pass(known.pieces.spread),
                None => first_pass(&plan, &source),
            };
        plan.finished(pieces, Fit::Roomy, window.after, vec![served])
    }

    /// Whether this is a story that a reader at `now` can go on using.
    pub fn tells(&self, now: Key) -> bool {
        self.rows.iter().flat_map(|rows| &rows.served).any(|span| span.after <= now && now <= span.end)
    }
}

/// A prepared demo is known whole, so it spreads as far as lets it end on the whole picture.
fn first_pass(plan: &Plan<'_>, source: &Source<'_>) -> Pieces {
    if source.session.scenario().narration().is_none() || source.rows.shows_states {
        return plan.pass(AMPLE_SPREAD);
    }
    let mut spread = SPREADS[1..].iter().chain(&[1.0]).map(|&spread| plan.pass(spread));
    spread.find(|it| it.length <= plan.room()).unwrap_or_else(|| plan.pass(SPREADS[4]))
}

/// The span to lay out for a reader at `now`, and the part of it that the playhead may reach. It keeps `start` if it can.
fn window(session: &dyn Session, story: &Story, now: Key, start: Key) -> (Span, Span) {
    let trace = session.trace();
    // The moment that lies so many steps into `events`. `None` if they end before.
    let reach = |events: &mut dyn Iterator<Item = &EventId>, steps: usize| {
        let mut left = steps * ROUTINE_PER_STEP;
        let mut events = events.copied();
        let last = events.find(|&id| {
            left = left.saturating_sub(if story.is_routine(session, id) { 1 } else { ROUTINE_PER_STEP });
            left == 0
        });
        last.map(|id| key_of(trace, id))
    };
    let back = |from, steps| reach(&mut events_between(trace, Key::START, from).iter().rev(), steps);
    let ahead = |from, steps| reach(&mut events_between(trace, from, NEVER).iter(), steps);

    let first_served = |start| if start == Key::START { start } else { ahead(start, EDGE).unwrap_or(NEVER) };
    let keeps_start = first_served(start) <= now && back(now, MAX_BEHIND).is_none_or(|it| it <= start);
    let after = if keeps_start { start } else { back(now, BEHIND).unwrap_or(Key::START) };

    let end = ahead(now, AHEAD);
    let last_served = end.and_then(|end| back(end, EDGE)).map_or(NEVER, |it| it.max(now));
    (
        Span { after, end: end.unwrap_or(Key::end_of(trace.reached())) },
        Span { after: first_served(after).min(now), end: last_served },
    )
}
