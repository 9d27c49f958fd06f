//! The state of the second branch in a comparison: its run, playhead and selection.

use std::rc::Rc;

use lightcone_diagram::differences::Differences;
use lightcone_sim::order::Key;
use yew::prelude::*;

use crate::base::hooks::store::{Handle, use_own_store};
use crate::sandbox::hooks::computing::use_computing;
use crate::state::actions::{Actions, use_actions};
use crate::state::doc::branches::Branch;
use crate::state::doc::{DocumentAction, OpenDocument};
use crate::state::pick::Pick;

/// Opens the other branch in its own store, and writes edits back to the branch. Ends the comparison if the branch
/// cannot be opened, as happens to a long log after a reload.
#[hook]
pub(crate) fn use_other(branch: &Branch, doc: &Handle<OpenDocument>) -> Handle<OpenDocument> {
    let actions = use_actions();
    let other = use_own_store(|| opened(branch, doc).unwrap_or_else(|_| (**doc).clone()));
    use_computing(&other);
    use_effect_with((branch.id, branch.scenario.clone(), doc.hides()), {
        let (other, branch, doc, actions) = (other.clone(), branch.clone(), doc.clone(), actions.clone());
        move |_| {
            let (doc, shown) = (doc.latest(), other.latest());
            if Rc::ptr_eq(&shown.scenario, &branch.scenario) && shown.presenting.quiz == doc.hides() {
                return;
            }
            match opened(&branch, &doc) {
                Ok(opened) => other.store().dispatch(DocumentAction::Replace(Box::new(opened))),
                Err(bad) => {
                    actions.doc.dispatch(DocumentAction::Beside(None));
                    actions.complain(format!("{} cannot be shown: {bad}", branch.name));
                }
            }
        }
    });
    use_effect_with(other.scenario.clone(), {
        let (actions, kept, id) = (actions.clone(), branch.scenario.clone(), branch.id);
        move |scenario| {
            if !Rc::ptr_eq(scenario, &kept) {
                actions.doc.dispatch(DocumentAction::EditBranch(id, scenario.clone()));
            }
        }
    });
    other
}

#[derive(Clone, Debug)]
pub struct Compared(pub Rc<Differences>);

impl PartialEq for Compared {
    fn eq(&self, other: &Compared) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Synchronises two playheads in both directions. Simulated runs share a time axis; for logs, `compared` maps between
/// positions. Returns a callback that sets both playheads.
#[hook]
pub(crate) fn use_together(
    doc: &Handle<OpenDocument>,
    other: &Handle<OpenDocument>,
    compared: Option<Compared>,
) -> Callback<[Key; 2]> {
    let actions = use_actions();
    // The last synchronised playheads, and the mapping that was used.
    let both = use_mut_ref(|| ([doc.now, other.now], None::<Compared>));
    let across = {
        let (runs, compared) = ([doc.run.clone(), other.run.clone()], compared.clone());
        move |run: usize, now: Key| {
            let sessions = runs.each_ref().map(|run| run.session());
            let traces = [sessions[0].trace(), sessions[1].trace()];
            compared.as_ref().map_or(now, |compared| compared.0.across(traces, run, now))
        }
    };
    use_effect_with((doc.now, compared), {
        let (other, both, across) = (other.clone(), both.clone(), across.clone());
        move |(now, compared)| {
            let (known, by) = both.borrow().clone();
            if known[0] == *now && by == *compared {
                return;
            }
            let there = across(0, *now);
            *both.borrow_mut() = ([*now, there], compared.clone());
            if other.latest().now != there {
                other.store().dispatch(DocumentAction::Go(there));
            }
        }
    });
    let before = use_mut_ref(|| other.now);
    use_effect_with(other.now, {
        let (actions, both) = (actions.clone(), both.clone());
        move |&now| {
            let has_moved = before.replace(now) != now;
            if has_moved && both.borrow().0[1] != now {
                let here = across(1, now);
                both.borrow_mut().0 = [here, now];
                actions.go(here);
            }
        }
    });
    let other = other.store();
    Callback::from(move |at: [Key; 2]| {
        both.borrow_mut().0 = at;
        other.dispatch(DocumentAction::Go(at[1]));
        actions.go(at[0]);
    })
}

/// Opens `branch` at the playhead of the active branch, `beside`. The future is hidden if `beside` hides it.
fn opened(branch: &Branch, beside: &OpenDocument) -> Result<OpenDocument, String> {
    let scenario = (*branch.scenario).clone();
    let mut doc =
        OpenDocument::open(branch.id, scenario, Some(beside.now), beside.hides(), beside.run.clock())?;
    doc.scenario = branch.scenario.clone();
    Ok(doc)
}

/// A selection in the other branch.
#[derive(Clone, PartialEq)]
pub struct Elsewhere {
    pub name: AttrValue,
    /// The branch, as a document of its own.
    pub doc: Handle<OpenDocument>,
    /// Actions bound to the other branch's document and selection.
    pub actions: Actions,
    pub pick: Pick,
}

/// Returns the other branch's selection, which is cleared when a mark is selected in the active branch.
#[hook]
pub(crate) fn use_theirs(
    pick: Option<Pick>,
    name: &str,
    actions: &Actions,
    other: &Handle<OpenDocument>,
    onchange: &Callback<Option<Elsewhere>>,
) -> Handle<Option<Pick>> {
    let theirs = use_own_store(|| None::<Pick>);
    use_effect_with(pick, {
        let theirs = theirs.store();
        move |pick| {
            if pick.is_some() {
                theirs.set(None);
            }
        }
    });
    let elsewhere = theirs.filter(|pick| pick.exists(other.run.session().trace())).map(|pick| Elsewhere {
        name: name.to_owned().into(),
        doc: other.clone(),
        actions: Actions { doc: other.store(), pick: theirs.store(), ..actions.clone() },
        pick,
    });
    use_effect_with(elsewhere, {
        let onchange = onchange.clone();
        move |elsewhere| onchange.emit(elsewhere.clone())
    });
    let onchange = onchange.clone();
    use_effect_with((), move |()| move || onchange.emit(None));
    theirs
}
