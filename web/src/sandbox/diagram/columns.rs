//! A story's columns in the pane: the buttons over their headings, unfolding, and the motion when they move.

use lightcone_diagram::{Column, Flow, Fold, Layout, Telling};
use lightcone_sim::ids::Nodes;
use lightcone_sim::order::Key;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::layout::use_layout_effect;
use crate::base::hooks::media::{STILL, matches};
use crate::sandbox::diagram::click::place;
use crate::sandbox::diagram::pane::{PaneProps, selected};
use crate::sandbox::diagram::scene::{animate, stretch_from};
use crate::state::actions::{Actions, use_actions};
use crate::state::look::LookAction;
use crate::state::pick::Pick;
use crate::state::picture::Picture;
use crate::state::pointer::Click;
use crate::state::shown::Plan;
use crate::state::work::Work;

const MOTION_MS: f64 = 150.0;

#[derive(Clone)]
pub struct Columns {
    /// `None` while the pane shows all messages.
    pub telling: Option<Telling>,
    unfold: Callback<Option<Key>>,
    actions: Actions,
}

/// An episode stays unfolded until the playhead moves.
#[hook]
pub fn use_columns(work: &Work, picture: Picture) -> Columns {
    let actions = use_actions();
    let unfolded = use_state_eq(|| None::<(Key, (u32, Key))>);
    let here = (work.number, work.now);

    let mut telling = picture.telling(work.now);
    if let Some(telling) = &mut telling {
        telling.unfolded = unfolded.filter(|&(_, there)| there == here).map(|(first, _)| first);
    }
    let unfold = Callback::from(move |first: Option<Key>| unfolded.set(first.zip(Some(here))));
    Columns { telling, unfold, actions }
}

impl Columns {
    pub fn buttons(&self, layout: &Layout) -> Html {
        let columns = layout.columns().iter().filter(|column| column.episodes > 0);
        let style = format!("--gutter: {}px; font-size: {}px", layout.gutter().ceil(), layout.view().text_px);
        html! {
            <div key="episodes" class="episodes" role="group" aria-label="Episodes" hidden={self.telling.is_none()} ~style={style}>
                { for columns.map(|column| self.button(column)) }
            </div>
        }
    }

    fn button(&self, column: &Column) -> Html {
        let is_unfolded = self.telling.is_some_and(|telling| telling.unfolded == Some(column.first));
        let (expanded, hint) = match column.fold {
            _ if is_unfolded => (Some("true"), "Fold it"),
            Fold::Open => (None, "Go to this moment"),
            _ => (Some("false"), "Unfold it"),
        };
        let name = match column.fold {
            Fold::Strip => format!("{} more", column.episodes),
            _ => column.heading.to_string(),
        };

        let Columns { unfold, actions, .. } = self.clone();
        let Column { first, end, from, to, .. } = *column;
        let onclick = Callback::from(move |event: MouseEvent| {
            event.stop_propagation();
            if expanded.is_some() { unfold.emit((!is_unfolded).then_some(first)) } else { actions.go(end) }
        });
        html! {
            <button key={first.to_string()} type="button" title={format!("{name}\n{hint}")} aria-label={name} aria-expanded={expanded} {onclick}
                ~style={format!("--from: {from}px; --length: {}px", to - from)} />
        }
    }

    /// Handles a click on the count of folded messages, or on the empty part of a folded column. Returns whether it
    /// was one.
    pub fn take_click(&self, layout: &Layout, node: &NodeRef, click: &Click, event: &MouseEvent) -> bool {
        let is_count =
            event.target_dyn_into::<Element>().is_some_and(|mark| mark.matches(".folded-count") == Ok(true));
        if is_count {
            self.actions.look.dispatch(LookAction::AllMessages);
            return true;
        }

        let point = place(node, f64::from(event.client_x()), f64::from(event.client_y()));
        let Some((x, y)) = point.filter(|_| matches!(click, Click::Pick(None))) else { return false };
        let along = if layout.view().flow == Flow::LeftToRight { x } else { y };
        let is_hit =
            |column: &&Column| column.fold != Fold::Open && (column.from..column.to).contains(&along);
        layout.columns().iter().find(is_hit).inspect(|column| self.unfold.emit(Some(column.first))).is_some()
    }
}

/// Shows all messages while the reader inspects a folded mark, a consistency verdict or an edit's light cone. A
/// selected mark that folds later changes nothing.
#[hook]
pub fn use_inspection(props: &PaneProps, plan: Option<Plan>, is_clicked: bool) {
    let store = use_actions().look;
    let run = props.work.run.clone();
    // A band or a bar stands for events that have no mark of their own.
    let is_in_sight = is_clicked || props.pick == props.work.last_event().map(Pick::Event);
    let has_overlay = props.marks.is_some() || props.work.changed() == Some(true);
    let applies = !props.fixed && plan.is_some() && props.look.story == Some(true);

    use_effect_with((props.pick, has_overlay, applies), move |&(pick, ..)| {
        let Some(Plan(layout)) = plan.filter(|_| applies) else { return };
        let is_folded = |pick| {
            store.get().is_inspecting || !(is_in_sight || layout.draws(run.session().trace(), selected(pick)))
        };
        store.dispatch(LookAction::Inspect(has_overlay || pick.is_some_and(is_folded)));
    });
}

/// Lets the eye follow when columns fold or lanes change places.
#[hook]
pub fn use_column_motion(node: &NodeRef, plan: Option<Plan>, work: &Work) {
    let before = use_mut_ref(|| None::<Plan>);
    let node = node.clone();
    let nodes = work.run.nodes();

    use_layout_effect(plan.filter(|_| work.is_story() && !work.is_dragged), move |plan| {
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

/// Stretches the picture so that the newest column of both layouts starts from its old place.
fn move_columns(pane: &Element, old: &Layout, new: &Layout) -> Option<()> {
    let pair = |column: &Column| {
        Some((old.columns().iter().find(|old| old.first == column.first)?.from, column.from))
    };
    let (was, is) = new.columns().iter().rev().find_map(pair)?;
    if (was - is).abs() > new.view().text_px && was.min(is) > 0.0 {
        stretch_from(pane, new.view().flow, ((was / is).clamp(0.5, 2.0), 0.0), 1.0, MOTION_MS);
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
        for place in 0..marks.length() {
            animate(marks.item(place)?.unchecked_ref(), &frames, MOTION_MS);
        }
    }
    Some(())
}
