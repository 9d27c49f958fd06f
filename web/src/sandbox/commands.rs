//! Keyboard commands and their targets.

use gloo::utils::document;
use lightcone_sim::Session;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::trace::Trace;
use lightcone_sim::trace::landmarks::Landmark;
use yew::prelude::*;

use crate::base::dom;
use crate::base::hooks::store::use_store;
use crate::sandbox::choices::focus_choice;
use crate::sandbox::diagram::menu::crash_or_recover;
use crate::sandbox::hooks::keys::{Command, use_keys, use_letting_go};
use crate::sandbox::panels::jump::jump;
use crate::sandbox::top::chrome::toggle_panels;
use crate::sandbox::transport::verbs::choose;
use crate::state::actions::{Actions, Pop};
use crate::state::doc::{DocumentAction, Intervention, OpenDocument, PresentingAction, Wait};
use crate::state::lecture::{Lecture, PlayerCommand};
use crate::state::pick::Pick;
use crate::state::picture::offered;
use crate::state::preferences::PreferencesAction;
use crate::state::requests::Request;
use crate::state::search::SearchAction;
use crate::state::view_state::ViewAction;
use crate::state::words;

#[hook]
pub(crate) fn use_commands(actions: &Actions, has_keys: bool) {
    let keyless = use_store(&actions.preferences).keyless;
    let run = use_callback(actions.clone(), |command, actions| execute(actions, command));
    use_keys(has_keys.then_some(run), keyless);
    use_letting_go(&actions.root);
}

pub(crate) fn execute(actions: &Actions, command: Command) {
    let (doc, pick, pop) = (&*actions.doc.get(), *actions.pick.get(), (*actions.pop.get()).clone());
    // A route that draws its own presentation also handles its keys, so act as if nothing were being presented.
    let Lecture { on: presenting, black: dark, .. } =
        if actions.config.presenter.is_none() { Lecture::default() } else { *actions.lecture.get() };
    let to_player = |command| actions.command(command);
    let dispatch = |action| actions.doc.dispatch(action);
    let toggle = |other: Pop| actions.pop.set((pop.as_ref() != Some(&other)).then_some(other));
    // The import sheet hides the run, so ignore commands that act on the run.
    if matches!(pop, Some(Pop::Files(..))) && !matches!(command, Command::Escape | Command::Large) {
        return;
    }
    if matches!(command, Command::Partition | Command::Crash) && !doc.editing().can_intervene {
        return actions.complain(words::unchangeable(&doc.scenario));
    }
    match command {
        // While the screen is blanked, the first press only unblanks it.
        Command::Space | Command::Step | Command::StepBack | Command::Beat(_) if dark => {
            to_player(PlayerCommand::Black);
        }
        Command::Space if presenting => to_player(PlayerCommand::Step),
        Command::Blank if presenting => to_player(PlayerCommand::Black),
        Command::Laser if presenting => to_player(PlayerCommand::Laser),
        Command::Detour if presenting => to_player(PlayerCommand::Detour),
        Command::Laser | Command::Detour => {}
        Command::Notes | Command::Present if actions.config.presenter.is_none() => {}
        Command::Notes => to_player(PlayerCommand::Notes),
        Command::Present => to_player(PlayerCommand::Present),
        Command::Play | Command::Space | Command::Blank => to_player(PlayerCommand::Play),
        Command::Step => to_player(PlayerCommand::Step),
        Command::StepBack => to_player(PlayerCommand::StepBack),
        Command::Beat(on) => to_player(PlayerCommand::Beat(on)),
        Command::Veil if doc.is_story() => {
            actions.view_state.dispatch(ViewAction::AllMessages);
            actions.present(PresentingAction::Reveal);
        }
        Command::Veil => {
            actions.present(if doc.hides() { PresentingAction::Reveal } else { PresentingAction::Veil });
        }
        Command::ToStart => to_player(PlayerCommand::ToStart),
        Command::ToEnd => dispatch(DocumentAction::ToEnd),
        Command::Faster => actions.preferences.dispatch(PreferencesAction::Faster(true)),
        Command::Slower => actions.preferences.dispatch(PreferencesAction::Faster(false)),
        Command::Undo => dispatch(DocumentAction::Undo),
        Command::Redo => dispatch(DocumentAction::Redo),
        Command::Branch => dispatch(DocumentAction::Branch),
        Command::Over if doc.branches.shown().is_some() => {
            actions.preferences.dispatch(PreferencesAction::TurnOver)
        }
        Command::Over => {}
        Command::Help => toggle(Pop::Help),
        Command::Share => toggle(Pop::Share),
        Command::Partition => toggle(Pop::Partition(None, None)),
        Command::Crash => toggle_node_crash(actions, doc, pick, pop),
        Command::See(sight) => {
            let is_offered = offered(sight, &*doc.run.session()) == sight;
            if is_offered {
                actions.view_state.dispatch(ViewAction::See(sight));
            }
        }
        Command::Large => actions.preferences.dispatch(PreferencesAction::Enlarge),
        Command::Aside => toggle_panels(actions),
        Command::Tools => actions.preferences.dispatch(PreferencesAction::Tools),
        Command::Choose => choose(actions, doc),
        Command::Choice(is_down) => focus_choice(is_down),
        Command::Fit => actions.view_state.dispatch(ViewAction::Fit),
        Command::GoToPick => {
            // Release the borrow of the session before moving: a borrowed session cannot be computed further.
            let key = picked_event(doc, pick).map(|(_, key)| key);
            if let Some(key) = key {
                actions.go(key);
            }
        }
        Command::Escape => {
            // Each press of Escape dismisses only the first of these that applies.
            if pop.is_some() {
                actions.pop.set(None);
            } else if matches!(doc.banners.awaited, Some(Wait::Moves(_))) {
                actions.stop_waiting();
            } else if pick.is_some() {
                actions.pick.set(None);
            } else if actions.view_state.get().is_answering() {
                actions.view_state.dispatch(ViewAction::Ask(None));
            } else if dark {
                to_player(PlayerCommand::Black);
            } else if actions.view_state.get().search.request.is_some() {
                actions.view_state.dispatch(ViewAction::Search(SearchAction::Light(None)));
            } else if doc.computing().is_some_and(|computing| !computing.is_stopped) {
                dispatch(DocumentAction::Cancel);
            } else if !actions.requests.send(Request::CancelHunt) && presenting {
                leave_presented_panel(actions);
            }
        }
        Command::Why => actions.ask_why(),
        Command::Order => actions.ask_order(),
        Command::Search => focus_search_field(),
        Command::Found(back) => {
            actions.view_state.dispatch(ViewAction::Search(SearchAction::Step(back)));
            if actions.view_state.get().search.text.is_empty() {
                actions.requests.send(Request::Difference { is_back: back });
            }
        }
        Command::Trace => dispatch(DocumentAction::Trace),
        Command::Before => actions.toggle_endings(),
        Command::Agree => {
            actions.requests.send(Request::Cut);
        }
        Command::ZoomIn => actions.view_state.dispatch(ViewAction::Nearer(true)),
        Command::ZoomOut => actions.view_state.dispatch(ViewAction::Nearer(false)),
        Command::Menu => open_selection_menu(actions, doc, pick),
        Command::Jump if doc.presenting.quiz => jump(actions, doc, Landmark::Leader),
        Command::Jump => toggle(Pop::Jump),
        Command::NextLeader => jump(actions, doc, Landmark::Leader),
        Command::NextViolation => jump(actions, doc, Landmark::Violation),
        Command::NextHere => {
            let here = pick.map(Pick::node).or_else(|| doc.last_event().map(|id| id.node));
            if let Some(node) = here {
                jump(actions, doc, Landmark::At(node));
            }
        }
        Command::PickEffect | Command::PickCause => {
            let next = {
                let session = doc.run.session();
                let trace = session.trace();
                let from = pick.or(trace.last_event(doc.now).map(Pick::Event));
                let next = if command == Command::PickEffect {
                    from.and_then(|pick| pick.effect(trace))
                } else {
                    from.and_then(|pick| pick.cause(trace))
                };
                next.filter(|next| !doc.hides() || next.happened(trace, doc.now))
            };
            if next.is_some() {
                actions.pick.set(next);
            }
        }
        Command::PickHere | Command::PickNext | Command::PickBefore | Command::PickUp | Command::PickDown => {
            if let Some(event) = pick_by_key(doc, pick, command) {
                actions.pick.set(Some(Pick::Event(event)));
            }
        }
    }
}

/// Focuses the search field. A hidden toolbar cannot take the focus, so show it briefly; the focus then keeps it
/// visible.
fn focus_search_field() {
    let Ok(Some(toolbar)) = document().query_selector(".toolbar") else { return };
    let _ = toolbar.set_attribute("data-called", "");
    dom::focus(".search-field");
    let _ = toolbar.remove_attribute("data-called");
}

/// Crashes or recovers the node whose menu is open or whose event is selected. Otherwise toggles the node chooser.
fn toggle_node_crash(actions: &Actions, doc: &OpenDocument, pick: Option<Pick>, pop: Option<Pop>) {
    let node = match (pop, pick) {
        (Some(Pop::Lane(node, ..)), _) => node,
        (None, Some(Pick::Event(EventId { node, .. }))) if !node.is_client() => node,
        (Some(Pop::Crash), _) => return actions.pop.set(None),
        _ => return actions.pop.set(Some(Pop::Crash)),
    };
    let action = crash_or_recover(&*doc.run.session(), doc.now, node);
    actions.pop.set(None);
    actions.act(Intervention::Now(action));
}

/// Opens the menu of the selection, or else of the latest event's node, next to its mark.
fn open_selection_menu(actions: &Actions, doc: &OpenDocument, pick: Option<Pick>) {
    let session = doc.run.session();
    let trace = session.trace();
    let beside =
        |mark: String| dom::middle(&format!("svg.body [data-target='{mark}']")).unwrap_or((360.0, 180.0));
    let pop = match pick.or(trace.last_event(doc.now).map(Pick::Event)) {
        Some(Pick::Message(id)) => Some(Pop::Message(id, beside(format!("message {id}")))),
        Some(Pick::Event(id)) => {
            let at = beside(format!("event {id}"));
            let fault =
                pick.and_then(|pick| pick.fault(&*session)).filter(|_| !actions.config.arranges_views);
            let lane = trace.event(id).map(|event| Pop::Lane(id.node, at, pick.map(|_| event.at())));
            fault.map(|fault| Pop::Fault(fault, at)).or(lane)
        }
        None => None,
    };
    drop(session);
    actions.pop.set(pop);
}

fn picked_event(doc: &OpenDocument, pick: Option<Pick>) -> Option<(EventId, Key)> {
    let session = doc.run.session();
    let id = pick?.event(session.trace())?;
    session.trace().event(id).map(|event| (id, event.key))
}

/// Returns the event that a key command selects, relative to the selection or else to the latest event.
fn pick_by_key(doc: &OpenDocument, pick: Option<Pick>, command: Command) -> Option<EventId> {
    let picked = picked_event(doc, pick).map(|(id, _)| id);
    let session = doc.run.session();
    let trace = session.trace();
    let here = trace.last_event(doc.now);
    let from = picked.or(here);
    match command {
        Command::PickNext => neighbour(trace, from, 1),
        Command::PickBefore => neighbour(trace, from, -1),
        Command::PickUp => event_in_next_lane(&*session, from, -1),
        Command::PickDown => event_in_next_lane(&*session, from, 1),
        _ => here,
    }
}

/// Returns the event at offset `by` from `from` in the total order.
fn neighbour(trace: &Trace, from: Option<EventId>, by: isize) -> Option<EventId> {
    let order = trace.order();
    let Some(key) = from.and_then(|id| trace.event(id)).map(|event| event.key) else {
        return order.first().copied();
    };
    let index = trace.count_until(key).checked_sub(1)?.checked_add_signed(by)?;
    order.get(index).copied()
}

/// The event of the next lane, up or down, that is nearest in time.
fn event_in_next_lane(session: &dyn Session, from: Option<EventId>, by: isize) -> Option<EventId> {
    let trace = session.trace();
    let from = from?;
    let at = trace.event(from)?.key;
    let node = trace.nodes().at(trace.nodes().index(from.node)?.checked_add_signed(by)?);
    let lane = trace.lane(node)?;
    let before = trace.node_count_until(node, at);
    let candidates =
        [before, before + 1].into_iter().filter(|&index| index > 0 && index as usize <= lane.events.len());
    let distance = |index: &u32| lane.events[*index as usize - 1].at().0.abs_diff(at.at.0);
    candidates.min_by_key(distance).map(|index| EventId { node, index })
}

/// Closes the text or the rules. If neither is open, ends the presentation or its detour.
fn leave_presented_panel(actions: &Actions) {
    let view_state = actions.view_state.get();
    if view_state.has_text {
        actions.view_state.dispatch(ViewAction::Text(false));
    } else if view_state.rule == Some(true) && actions.scenes.get().detour.is_none() {
        actions.view_state.dispatch(ViewAction::Rule(None));
    } else {
        actions.command(PlayerCommand::Back);
    }
}
