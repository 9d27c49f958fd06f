//! What only a story does in the pane: the buttons over its sentences, the switch to all messages, and the motion of its lanes.

use lightcone_diagram::{Flow, Layout, Outcome};
use lightcone_sim::Nodes;
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::order::Key;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::layout::use_layout_effect;
use crate::base::hooks::media::{STILL, matches};
use crate::sandbox::diagram::pane::{PaneProps, selected};
use crate::sandbox::diagram::scene::animate;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::shown::Plan;
use crate::state::view_state::ViewAction;

pub(super) const MOTION_MS: f64 = 220.0;

/// A button over each outcome's sentence, which asks why. A scene's board has none.
pub(super) fn buttons(actions: &Actions, layout: &Layout, now: Key, question: Option<Question>) -> Html {
    let button = |Outcome { episode, words, area: [left, top, width, height], .. }| {
        let why = Question::Why(Subject::Episode(episode));
        let is_asked = question == Some(why);
        let (hint, act) = match is_asked {
            true => ("Close the answer", actions.on_view_action(ViewAction::Ask(None))),
            false => ("Why?", actions.asking(why)),
        };
        let onclick = Callback::from(move |event: MouseEvent| {
            event.stop_propagation();
            act.emit(event);
        });
        html! {
            <button key={episode.to_string()} type="button" title={hint} aria-label={words.to_owned()} aria-expanded={is_asked.then_some("true")} {onclick}
                ~style={format!("left: {left:.0}px; top: {top:.0}px; width: {width:.0}px; height: {height:.0}px")} />
        }
    };
    let has_buttons = layout.is_story() && !layout.is_board();
    html! {
        <div key="episodes" class="episodes" role="group" aria-label="Episodes" hidden={!has_buttons} ~style={format!("--gutter: {}px", layout.gutter().ceil())}>
            { for layout.outcomes(now).filter(|_| has_buttons).map(button) }
        </div>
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
    let now = props.doc.now;
    // Count a clicked or latest event as visible even if the story draws no mark for it, because a band or a bar may
    // represent it.
    let is_in_sight = is_clicked || props.pick == props.doc.last_event().map(Pick::Event);
    let has_overlay = props.marks.is_some() || props.doc.changed() == Some(true);
    let applies = !props.fixed && plan.is_some() && props.view_state.story == Some(true);

    use_effect_with((props.pick, has_overlay, applies), move |&(pick, ..)| {
        let Some(Plan(layout)) = plan.filter(|_| applies) else { return };
        let is_folded = |pick: Pick| {
            let session = run.session();
            let is_drawn =
                pick.happened(session.trace(), now) && layout.draws(session.trace(), selected(pick));
            store.get().is_inspecting || !(is_in_sight || is_drawn)
        };
        store.dispatch(ViewAction::Inspect(has_overlay || pick.is_some_and(is_folded)));
    });
}

/// Animates the change when lanes change places.
#[hook]
pub(crate) fn use_lane_motion(node: &NodeRef, plan: Option<Plan>, doc: &OpenDocument) {
    let before = use_mut_ref(|| None::<Plan>);
    let node = node.clone();
    let nodes = doc.run.nodes();

    use_layout_effect(plan.filter(|_| doc.is_story() && !doc.playback.is_dragged), move |plan| {
        if let (Some(Plan(old)), Some(Plan(new)), Some(pane)) =
            (before.replace(plan.clone()), plan, node.cast())
            && (old.view().flow, old.across().round()) == (new.view().flow, new.across().round())
            && !matches(STILL)
        {
            move_lanes(&pane, &old, new, nodes);
        }
    });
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
