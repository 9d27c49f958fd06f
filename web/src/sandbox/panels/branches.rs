//! The branches panel: a tree with controls to rename, compare, switch to and remove branches.

use web_sys::FileList;
use yew::prelude::*;

use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::file_field::FileField;
use crate::state::actions::{Actions, ImportTarget};
use crate::state::doc::branches::Branch;
use crate::state::doc::{DocumentAction, OpenDocument};

pub fn begin(actions: &Actions) -> Html {
    let begin = Button::new(Sign::Branch, "Branch here", actions.on_document_action(DocumentAction::Branch));
    begin.worded().hint("B").class("quiet").html()
}

pub(crate) fn second_log(actions: &Actions) -> Html {
    let actions = actions.clone();
    let onfiles = Callback::from(move |files: Option<FileList>| actions.take(files, ImportTarget::Beside));
    html! { <FileField label="Compare with a log…" {onfiles} /> }
}

pub fn branches(actions: &Actions, doc: &OpenDocument) -> Html {
    let all = &doc.branches;
    let row = |(depth, branch): (usize, &Branch)| {
        let (id, at_work) = (branch.id, branch.id == all.current);
        let is_beside = all.beside == Some(id);
        let onchange = {
            let doc = actions.doc.clone();
            Callback::from(move |event: Event| {
                doc.dispatch(DocumentAction::RenameBranch(id, dom::value(&event)))
            })
        };
        let compare = DocumentAction::Beside((!is_beside).then_some(id));
        html! {
            <li key={id} class={classes!("branch-row", at_work.then_some("at-work"))} ~style={format!("--depth: {depth}")} data-branch={id.to_string()}>
                <input type="text" aria-label="Name of the branch" maxlength="40" value={branch.name.clone()} {onchange} />
                if at_work {
                    <span class="small">{ "at work" }</span>
                } else {
                    { Button::new(Sign::Go, format!("Go to {}", branch.name), actions.on_document_action(DocumentAction::Switch(id))).text("Go").class("quiet").html() }
                    { Button::new(Sign::Eye, format!("Compare with {}", branch.name), actions.on_document_action(compare)).text("Compare").class("quiet").pressed(is_beside).html() }
                    { Button::new(Sign::Cross, format!("Remove {}", branch.name), actions.on_document_action(DocumentAction::DropBranch(id))).class("quiet").html() }
                }
            </li>
        }
    };
    html! {
        <div class="branches">
            <ul aria-label="Branches">{ for all.tree().into_iter().map(row) }</ul>
            <p class="small" hidden={!all.list.is_empty()}>{ if doc.editing().can_branch {
                "There is one branch so far. “Branch here” keeps it and lets you try another beside it."
            } else {
                "Open a second log beside this one. Their differences are highlighted."
            } }</p>
        </div>
    }
}
