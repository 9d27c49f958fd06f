//! Saves the reader's edited run in session storage.

use gloo::events::EventListener;
use gloo::utils::window;
use lightcone_formats::link::Document;
use lightcone_web::base::hooks::latest::use_latest;
use lightcone_web::state::actions::Actions;
use lightcone_web::state::link;
use lightcone_web::state::pick::Pick;
use lightcone_web::state::storage::Store;
use yew::prelude::*;

use crate::base::course::LoadedLab;

/// Marks a stored run as containing a revealed solution.
const SOLUTION_REVEALED_MARK: &str = "helped";

#[derive(Clone, Debug, PartialEq)]
pub struct SavedRun {
    pub made: Document,
    /// Whether the run contains a revealed solution, and so does not count as the reader's work.
    pub helped: bool,
}

/// Saves the displayed run after each edit, and again with its playhead and view when the reader leaves. `own` is
/// `(step, helped)`, or `None` while the run is not the reader's work. Returns a callback that saves immediately.
#[hook]
pub(crate) fn use_remembering(
    sandbox: &Actions,
    known: &LoadedLab,
    own: Option<(usize, bool)>,
) -> Callback<()> {
    let latest = use_latest(own.map(|own| (own, sandbox.scenes.get().count)));
    let save = use_callback((sandbox.clone(), known.id.clone()), move |(), (sandbox, id)| {
        // Another scene may have opened since the last render, and `own` does not describe that one.
        let own = latest.borrow().filter(|&(_, scene)| scene == sandbox.scenes.get().count);
        if let Some((((step, helped), _), mut made)) = own.zip(sandbox.document()) {
            // `document()` omits the selection. Save it if it is the one that the step opened with, because the step's
            // text may refer to it.
            let selection =
                sandbox.pick.get().filter(|&pick| Some(pick) == sandbox.view_state.get().opens.pick);
            made.view.extend(selection.map(Pick::option));
            store_run(id, step, &made, helped);
        }
    });
    use_effect_with((save.clone(), own, sandbox.doc.get().scenario.clone()), |(save, ..)| save.emit(()));
    use_effect_with(save.clone(), |save| {
        let (on_hide, on_unmount) = (save.clone(), save.clone());
        let listener = EventListener::new(&window(), "pagehide", move |_| on_hide.emit(()));
        move || {
            drop(listener);
            on_unmount.emit(());
        }
    });
    save
}

fn store_run(id: &str, step: usize, made: &Document, helped: bool) {
    let helped = if helped { SOLUTION_REVEALED_MARK } else { "" };
    Store::LabRun.set(&format!("{id} {step}\n{helped}\n{}", link::private_fragment(made)));
}

/// Returns the saved run, if it belongs to this step.
pub fn recall(known: &LoadedLab, step: usize) -> Option<SavedRun> {
    let kept = Store::LabRun.get()?;
    let mut lines = kept.splitn(3, '\n');
    let (place, helped, fragment) = (lines.next()?, lines.next()?, lines.next()?);
    let made = link::from_link(fragment).ok().filter(|_| place == format!("{} {step}", known.id))?;
    // The saved run may come from another lab file, or have another protocol, seed or parameters.
    let is_same = made.scenario.is_same_world(known.lab.scenario_of(step));
    is_same.then_some(SavedRun { made, helped: helped == SOLUTION_REVEALED_MARK })
}
