//! Interaction with a story's columns: the buttons over their headings, sliding the board back to earlier episodes, and
//! the animation when columns move.

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_diagram::{Column, Flow, Fold, Layout, Telling};
use lightcone_sim::Nodes;
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::order::Key;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::layout::use_layout_effect;
use crate::base::hooks::media::{STILL, matches};
use crate::sandbox::diagram::pane::{PaneProps, selected};
use crate::sandbox::diagram::scene::{animate, stretch_from};
use crate::sandbox::diagram::scroll::offset;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::picture::Picture;
use crate::state::shown::Plan;
use crate::state::view_state::ViewAction;
use crate::state::view_state::ViewState;

const MOTION_MS: f64 = 220.0;

/// One turn of the wheel sends many events. The board slides at most once in this time.
const WHEEL_MS: f64 = 350.0;

#[derive(Clone)]
pub struct Columns {
    /// `None` while the pane shows all messages.
    pub telling: Option<Telling>,
    /// The episode whose heading the reader has asked about.
    asked: Option<Key>,
    /// The episodes that the reader has slid back to, in order. The last one applies.
    trail: Vec<Key>,
    ontrail: Callback<Vec<Key>>,
    last_wheel: Rc<RefCell<f64>>,
    actions: Actions,
}

/// Tracks the episode that the reader has slid back to or asked about. Sliding is undone when the playhead moves or the
/// run changes.
#[hook]
pub(crate) fn use_columns(
    doc: &OpenDocument,
    picture: Picture,
    view_state: &ViewState,
    failure: Option<Key>,
) -> Columns {
    let question = view_state.question;
    let actions = use_actions();
    let visited = use_state_eq(|| (Vec::new(), (0, Key::START)));
    let last_wheel = use_mut_ref(|| 0.0);
    let here = (doc.number, doc.now);
    let trail = if visited.1 == here { visited.0.clone() } else { Vec::new() };

    use_effect_with((here, doc.scenario.clone()), {
        let visited = visited.setter();
        move |_| visited.set((Vec::new(), (0, Key::START)))
    });

    let asked = match question {
        Some(Question::Why(Subject::Episode(first))) => Some(first),
        _ => None,
    };
    let mut telling = picture.telling(doc.now);
    if let Some(telling) = &mut telling {
        telling.unfolded = asked.or(trail.last().copied());
        telling.failure = failure;
        telling.ink = view_state.ink;
    }
    let ontrail = Callback::from(move |trail| visited.set((trail, here)));
    Columns { telling, asked, trail, ontrail, last_wheel, actions }
}

impl Columns {
    pub fn buttons(&self, layout: &Layout) -> Html {
        let columns = layout.columns().iter().filter(|_| self.telling.is_some()).filter(|column| {
            column.episodes > 0
                || column.fold == Fold::Strip && column.from > 0.0 && self.has_slid_back()
                || !column.heading.title.is_empty()
        });
        let style = format!("--gutter: {}px; font-size: {}px", layout.gutter().ceil(), layout.view().text_px);
        html! {
            <div key="episodes" class="episodes" role="group" aria-label="Episodes" hidden={self.telling.is_none()} ~style={style}>
                { for columns.map(|column| self.button(column)) }
            </div>
        }
    }

    fn button(&self, column: &Column) -> Html {
        let Column { first, from, to, episodes, .. } = *column;
        let heading = column.heading.to_string();
        let slide = |trail: Vec<Key>| {
            let columns = self.clone();
            Callback::from(move |_| columns.slide(trail.clone()))
        };
        let why = |subject| self.actions.asking(Question::Why(subject));
        let is_left_out = from > 0.0 && !self.has_slid_back();
        let (name, hint, expanded, act) = match column.fold {
            Fold::Strip if is_left_out => {
                (format!("{episodes} left out"), "Slide back", None, slide(self.on_to(first)))
            }
            Fold::Strip if from > 0.0 => (format!("{episodes} later"), "Slide on", None, slide(self.back())),
            Fold::Strip => (format!("{episodes} earlier"), "Slide back", None, slide(self.on_to(first))),
            _ if self.asked == Some(first) => (
                heading,
                "Close the answer",
                Some("true"),
                self.actions.on_view_action(ViewAction::Ask(None)),
            ),
            Fold::Narrow => (heading, "Why?", Some("false"), why(Subject::Episode(first))),
            _ => (heading, "Why?", None, why(Subject::Episode(first))),
        };

        let onclick = Callback::from(move |event: MouseEvent| {
            event.stop_propagation();
            act.emit(event);
        });
        html! {
            <button key={if column.fold == Fold::Strip && !is_left_out { hint.to_owned() } else { first.to_string() }} type="button" title={format!("{name}\n{hint}")} aria-label={name} aria-expanded={expanded} {onclick}
                ~style={format!("--from: {from}px; --length: {}px", to - from)} />
        }
    }

    /// Whether the reader has slid the board back to an earlier episode. This decides the meaning of a `Fold::Strip`
    /// after the first column: the later episodes if so, and otherwise the episodes that a failure's story leaves out.
    fn has_slid_back(&self) -> bool {
        self.telling.is_some_and(|telling| telling.unfolded.is_some())
    }

    fn slide(&self, trail: Vec<Key>) {
        if self.asked.is_some() {
            self.actions.view_state.dispatch(ViewAction::Ask(None));
        }
        self.ontrail.emit(trail);
    }

    fn on_to(&self, episode: Key) -> Vec<Key> {
        [&self.trail[..], &[episode]].concat()
    }

    fn back(&self) -> Vec<Key> {
        self.trail[..self.trail.len().saturating_sub(1)].to_vec()
    }

    /// Returns a wheel handler that slides the board to earlier or later episodes. It slides back only once the pane
    /// has scrolled to its start.
    pub(crate) fn onwheel(&self, plan: Option<Plan>, node: &NodeRef) -> Option<Callback<WheelEvent>> {
        let Plan(layout) = plan.filter(|_| self.telling.is_some())?;
        let columns = self.clone();
        let node = node.clone();
        Some(Callback::from(move |event: WheelEvent| {
            let is_back = event.delta_x() + event.delta_y() < 0.0;
            let outer = if is_back { layout.columns().first() } else { layout.columns().last() };
            let is_scrolling =
                is_back && node.cast().is_some_and(|pane| offset(&pane, layout.view().flow) > 0.0);
            if let Some(strip) =
                outer.filter(|it| it.fold == Fold::Strip && !is_scrolling && !event.ctrl_key())
                && event.time_stamp() > *columns.last_wheel.borrow() + WHEEL_MS
            {
                columns.last_wheel.replace(event.time_stamp());
                columns.slide(if is_back { columns.on_to(strip.first) } else { columns.back() });
            }
        }))
    }
}

pub(crate) fn is_on_folded_count(event: &MouseEvent) -> bool {
    event.target_dyn_into::<Element>().is_some_and(|mark| mark.matches(".folded-count") == Ok(true))
}

/// Switches from the story to all messages while the reader inspects a mark that the story omits, a consistency verdict
/// or an edit's light cone. If the story drops a mark only after it was selected, the story stays.
#[hook]
pub(crate) fn use_inspection(props: &PaneProps, plan: Option<Plan>, is_clicked: bool) {
    let store = use_actions().view_state;
    let run = props.doc.run.clone();
    // Count a clicked or latest event as visible even if the story draws no mark for it, because a band or a bar may
    // represent it.
    let is_in_sight = is_clicked || props.pick == props.doc.last_event().map(Pick::Event);
    let has_overlay = props.marks.is_some() || props.doc.changed() == Some(true);
    let applies = !props.fixed && plan.is_some() && props.view_state.story == Some(true);

    use_effect_with((props.pick, has_overlay, applies), move |&(pick, ..)| {
        let Some(Plan(layout)) = plan.filter(|_| applies) else { return };
        let is_folded = |pick| {
            store.get().is_inspecting || !(is_in_sight || layout.draws(run.session().trace(), selected(pick)))
        };
        store.dispatch(ViewAction::Inspect(has_overlay || pick.is_some_and(is_folded)));
    });
}

/// Animates the change when columns narrow or slide, or lanes change places.
#[hook]
pub(crate) fn use_column_motion(node: &NodeRef, plan: Option<Plan>, doc: &OpenDocument) {
    let before = use_mut_ref(|| None::<Plan>);
    let node = node.clone();
    let nodes = doc.run.nodes();

    use_layout_effect(plan.filter(|_| doc.is_story() && !doc.playback.is_dragged), move |plan| {
        if let (Some(Plan(old)), Some(Plan(new)), Some(pane)) =
            (before.replace(plan.clone()), plan, node.cast())
            && (old.view().flow, old.across().round()) == (new.view().flow, new.across().round())
            && !matches(STILL)
        {
            move_columns(&pane, &old, new);
            move_lanes(&pane, &old, new, nodes);
        }
    });
}

/// Animates the columns that are in both layouts, from their old positions to their new ones.
fn move_columns(pane: &Element, old: &Layout, new: &Layout) -> Option<()> {
    let is_drawn = |column: &&Column| column.fold != Fold::Strip && column.episodes > 0;
    let mut pairs = new.columns().iter().filter(is_drawn).filter_map(|column| {
        Some((old.columns().iter().filter(is_drawn).find(|old| old.first == column.first)?, column))
    });
    let first = pairs.next()?;
    let (was, is) = pairs.next_back().unwrap_or(first);

    // When the board slides, shift it without scaling. This also spares the browser from laying the texts out again.
    let slides = first.0.from != first.1.from;
    let factor =
        if slides { 1.0 } else { ((was.to - first.0.from) / (is.to - first.1.from)).clamp(0.5, 2.0) };
    let has_moved = was.from != is.from || was.fold != is.fold;
    if has_moved && (was.to - is.to).abs() > new.view().text_px {
        stretch_from(pane, new.view().flow, (factor, was.to - is.to * factor), 1.0, MOTION_MS);
    }
    Some(())
}

fn move_lanes(pane: &Element, old: &Layout, new: &Layout, nodes: Nodes) -> Option<()> {
    let shifts = nodes.iter().filter_map(|node| Some((node, old.lane_y(node)? - new.lane_y(node)?)));
    for (node, shift) in shifts.filter(|(_, shift)| shift.abs() > 1.0) {
        let (x, y) = if new.view().flow == Flow::LeftToRight { (0.0, shift) } else { (shift, 0.0) };
        let frames = format!(r#"{{"translate":["{x}px {y}px","0 0"],"easing":"ease-out"}}"#);
        let marks = pane
            .query_selector_all(&format!("[data-target='lane {node}'], [data-target^='event {node}:']"))
            .ok()?;
        for index in 0..marks.length() {
            animate(marks.item(index)?.unchecked_ref(), &frames, MOTION_MS);
        }
    }
    Some(())
}
