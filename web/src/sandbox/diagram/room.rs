//! Keeps the diagram still under the pointer when a click selects a mark.
//!
//! The selection opens a panel, which shrinks the pane. The pane keeps the layout for its former size until something
//! else, such as the run or the playhead, changes.

use gloo::utils::document_element;
use lightcone_sim::order::Key;
use web_sys::Element;
use yew::prelude::*;

use crate::base::hooks::measure::use_size;
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::run::Run;
use crate::state::view_state::ViewState;

type Size = (f64, f64);

pub(super) struct Room {
    /// The size to lay the diagram out for.
    pub size: Option<Size>,
    /// Whether a click in this pane made the selection.
    pub is_clicked: bool,
    /// The pane's size, if the pane has shrunk since the selection was made and still shows the same picture.
    pub shrunk: Option<Size>,
    /// Call this before a click selects a mark.
    pub onpick: Callback<Pick>,
}

/// The state at a click that opened the panels.
struct Before {
    size: Size,
    window: Size,
    /// The pane keeps its former layout until one of these changes: the run, the playhead, `OpenDocument::gone`,
    /// `ViewState::replaced`, and whether zoom to fit is on.
    picture: (Run, Key, u32, u32, bool),
}

#[hook]
pub(super) fn use_room(
    node: &NodeRef,
    doc: &OpenDocument,
    view_state: &ViewState,
    pick: Option<Pick>,
) -> Room {
    let measured = use_size(node);
    let clicked = use_mut_ref(|| None::<Pick>);
    let before = use_mut_ref(|| None::<Before>);
    let redraw = use_force_update();
    let picture =
        (doc.run.clone(), doc.now, doc.playback.gone, view_state.replaced, view_state.fitted.is_some());
    before.borrow_mut().take_if(|before| {
        let has_grown = measured.is_some_and(|size| size.0 > before.size.0 || size.1 > before.size.1);
        has_grown || before.picture != picture || before.window != size_of(&document_element())
    });
    use_effect_with((pick, measured), {
        let (node, clicked, before) = (node.clone(), clicked.clone(), before.clone());
        move |&(pick, measured)| {
            clicked.borrow_mut().take_if(|clicked| Some(*clicked) != pick);
            // When the panel closes, `measured` lags a frame behind. Keep the former size until it has caught up.
            let is_over = |_: &mut Before| pick.is_none() && node.cast().as_ref().map(size_of) == measured;
            if before.borrow_mut().take_if(is_over).is_some() {
                redraw.force_update();
            }
        }
    });
    let size = before.borrow().as_ref().map(|before| before.size).or(measured);
    let is_clicked = pick.is_some() && *clicked.borrow() == pick;
    // The measured size lags a frame behind the opening panel too.
    let at_pick = use_memo(pick, |_| (measured, picture.clone()));
    // After a slow render, the pane may be measured as smaller before `pick` changes. So prefer the size that was
    // recorded at the click.
    let at_click = before.borrow().as_ref().filter(|_| is_clicked).map(|before| before.size);
    let former = at_click.or(at_pick.0.filter(|_| at_pick.1 == picture));
    let shrunk = measured.filter(|now| former.is_some_and(|former| now.0 < former.0 || now.1 < former.1));

    let node = node.clone();
    let onpick = Callback::from(move |pick| {
        clicked.replace(Some(pick));
        if node.cast::<Element>().and_then(|element| element.closest(".no-side").ok()?).is_some() {
            let window = size_of(&document_element());
            before.replace(size.map(|size| Before { size, window, picture: picture.clone() }));
        }
    });
    Room { size, is_clicked, shrunk, onpick }
}

fn size_of(element: &Element) -> Size {
    (f64::from(element.client_width()), f64::from(element.client_height()))
}
