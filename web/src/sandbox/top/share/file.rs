//! The Share section for saving and opening files.

use lightcone_formats::link::Document;
use lightcone_sim::recorded::whole;
use web_sys::FileList;
use yew::prelude::*;

use super::ShareProps;
use super::page::SavePage;
use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::file_field::FileField;
use crate::state::actions::{ImportTarget, use_actions};
use crate::state::link;

#[component]
pub fn File(props: &ShareProps) -> Html {
    let actions = use_actions();
    let onfiles = Callback::from(move |files: Option<FileList>| actions.take(files, ImportTarget::Here));
    let onsave = Callback::from({
        let document = link::document(&props.doc, &props.view_state);
        move |_| {
            let name = format!("{}.lightcone.json", document.scenario.protocol);
            let scenario = whole(&document.scenario).unwrap_or_else(|_| document.scenario.clone());
            let whole = Document { scenario, ..document.clone() };
            dom::download(&name, &lightcone_formats::link::to_json(&whole));
        }
    });
    html! {
        <>
            <p>{ "A file holds the whole run, however many edits it has." }</p>
            <div class="row">
                { Button::new(Sign::Save, "Save file", onsave).worded().html() }
                <FileField label="Open file" {onfiles} />
            </div>
            <SavePage ..props.clone() />
            <p class="small">{ "You can also drop a file anywhere on the page. Logs and traces of real systems (ShiViz, OpenTelemetry, Perfetto, P, PGo; compressed or not) open as runs. Client histories (JSON lines, Jepsen’s EDN, an etcd log) are shown and checked." }</p>
        </>
    }
}
