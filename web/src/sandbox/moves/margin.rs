//! Makes the margin of a story the text of its moves: a button over each title, and a place to type below the last.

use lightcone_diagram::{Flow, Layout};
use lightcone_moves::other_entries;
use lightcone_sim::order::Key;
use yew::prelude::*;

use super::{PARTS, Part};
use crate::base::icons::{Sign, icon};
use crate::base::lazy::Lazy;
use crate::state::actions::Actions;
use crate::state::doc::OpenDocument;
use crate::state::margin::{Spot, moment_after, moves_at};

/// The height of a closed line, and that of an open one with its advice, in text heights.
const LINE: f64 = 2.1;
const OPEN: f64 = 13.0;
/// The least and the greatest width of a line, in text heights.
const WIDTH: (f64, f64) = (15.0, 32.0);

/// The most moves after the playhead that are named.
const MAX_LATER: usize = 3;

/// Provided as context: whether the reader can type in the margin of a story.
#[derive(Clone, Copy, PartialEq)]
pub struct IsWritable(pub bool);

/// Whether the margin is the text of this run. An author's run and a puzzle are changed only with their buttons.
pub fn is_text(actions: &Actions, doc: &OpenDocument) -> bool {
    doc.editing().has_text && doc.puzzle.is_none() && !actions.config.arranges_views
}

/// The open line. It closes with its document, and when the margin goes.
#[hook]
pub fn use_spot(document: u32, is_writable: bool) -> UseStateHandle<Option<Spot>> {
    let spot = use_state_eq(|| None);
    let close = spot.setter();
    use_effect_with((document, is_writable), move |_| close.set(None));
    spot
}

pub struct Margin<'a> {
    pub actions: &'a Actions,
    pub doc: &'a OpenDocument,
    pub layout: &'a Layout,
    /// The open line.
    pub spot: &'a UseStateHandle<Option<Spot>>,
}

impl Margin<'_> {
    /// The px along the time axis that the lines after the present take.
    pub fn length(&self) -> f64 {
        let em = self.layout.view().text_px;
        if self.layout.view().flow == Flow::LeftToRight {
            return (WIDTH.0 + 1.0) * em;
        }
        let lines = 1 + other_entries(&self.doc.scenario).count() + self.later_lines().len();
        let open = self.spot.map(|_| self.corner().1 + OPEN * em - self.layout.present_end(self.doc.now));
        open.unwrap_or(0.0).max((LINE * lines as f64 + 0.4) * em)
    }

    /// The left and the top of the open line, or else of the field for the next move.
    fn corner(&self) -> (f64, f64) {
        let Margin { doc, layout, spot, .. } = *self;
        let em = layout.view().text_px;
        let end = layout.present_end(doc.now);
        let open = layout.move_titles(doc.now).find(|&(at, _)| **spot == Some(Spot::Move(at)));
        match (open, layout.margin_edges()) {
            (Some((_, [left, top, ..])), _) => (left, top - 0.3 * em),
            (None, Some((left, _))) => (left, end + 0.2 * em),
            (None, None) => (end + 0.5 * em, 0.2 * em),
        }
    }

    /// The first moves after the playhead: the words of each line, and the number of moves that have begun at its end. A
    /// demo only counts its later moves, which could answer its question.
    fn later_lines(&self) -> Vec<(String, usize)> {
        let moves = self.doc.scenario.moves.as_deref().unwrap_or_default();
        let begun = moves_at(&self.doc.scenario, self.doc.now).end;
        let is_secret = self.doc.narration.is_some() || self.doc.presenting.quiz;
        let named = moves.len().min(begun + if is_secret { 0 } else { MAX_LATER });

        let mut lines: Vec<_> = (begun..named).map(|index| (moves[index].title.clone(), index + 1)).collect();
        lines.retain(|(title, _)| !title.is_empty());
        match moves.len() - named {
            0 => {}
            1 => lines.push(("1 more move".to_owned(), moves.len())),
            rest => lines.push((format!("{rest} more moves"), moves.len())),
        }
        lines
    }

    pub fn html(&self) -> Html {
        let Margin { doc, layout, spot, .. } = *self;
        let em = layout.view().text_px;
        let (left, top) = self.corner();
        let width =
            layout.margin_edges().map_or(0.0, |(left, right)| right - left).clamp(WIDTH.0 * em, WIDTH.1 * em);
        let is_under_way = doc.now < moment_after(&doc.scenario, moves_at(&doc.scenario, doc.now).end);
        html! {
            <div key="margin" class="episodes margin" role="group" aria-label="Moves" onclick={|event: MouseEvent| event.stop_propagation()}
                onpointerdown={|event: PointerEvent| event.stop_propagation()} ~style={format!("--gutter: {}px; font-size: {em}px", layout.gutter().ceil())}>
                <>{ for layout.move_titles(doc.now).map(|(at, area)| self.title(at, area)) }</>
                <div class={classes!("margin-end", (is_under_way && spot.is_none()).then_some("under-way"))} ~style={format!("left: {left:.0}px; top: {top:.0}px; width: {width:.0}px")}>
                    if let Some(spot) = **spot {
                        <Lazy key="open" part={PARTS.with(Part::Line(spot, self.opening(None)))} />
                    } else {
                        { self.closed_end() }
                    }
                </div>
            </div>
        }
    }

    fn closed_end(&self) -> Html {
        let later = self.later_lines();
        let invitation = if later.is_empty() { "Type the next move…" } else { "Insert a move…" };
        let has_other_edits = other_entries(&self.doc.scenario).next().is_some();
        let is_veiled = self.doc.presenting.quiz;
        html! {
            <>
                <button type="button" class="next-move" onclick={self.opening(Some(Spot::Next)).reform(drop)}>{ invitation }</button>
                <>{ for later.into_iter().map(|(words, count)| html! {
                    <button type="button" class="later-move" title="Go there" disabled={is_veiled} onclick={self.going(count)}>{ words }</button>
                }) }</>
                <>{ has_other_edits.then(|| html! { <Lazy part={PARTS.with(Part::OtherEdits(self.doc.run.clone()))} /> }) }</>
            </>
        }
    }

    /// A click on an earlier move goes to its end. One on the current move, or on the pencil of any, opens its line.
    fn title(&self, at: Key, [left, top, width, height]: [f64; 4]) -> Html {
        let scenario = &self.doc.scenario;
        let moves = moves_at(scenario, at);
        let words = scenario.moves.iter().flat_map(|all| &all[moves.clone()]).map(|it| it.title.as_str());
        let words = Vec::from_iter(words).join("; ");
        let is_current = moves == moves_at(scenario, self.doc.now);
        let change = self.opening(Some(Spot::Move(at))).reform(drop);
        html! {
            <div key={moves.start} class="move-line" ~style={format!("left: {left:.0}px; top: {top:.0}px; height: {height:.0}px")}>
                <button type="button" aria-label={words.clone()} aria-current={is_current.then_some("step")} title={(!is_current).then_some("Go back to this move")}
                    onclick={if is_current { change.clone() } else { self.going(moves.end) }} ~style={format!("width: {width:.0}px")} />
                <button type="button" class="change-move" aria-label={format!("Change: {words}")} title="Change or delete this move" onclick={change}>{ icon(Sign::Pen) }</button>
            </div>
        }
    }

    /// A click handler that goes to the end of the first `count` moves.
    fn going(&self, count: usize) -> Callback<MouseEvent> {
        let actions = self.actions.clone();
        let end = moment_after(&self.doc.scenario, count);
        self.opening(None).reform(move |_| actions.go(end))
    }

    fn opening(&self, spot: Option<Spot>) -> Callback<()> {
        let open = self.spot.setter();
        Callback::from(move |()| open.set(spot))
    }
}
