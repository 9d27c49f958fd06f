//! A button that opens files from the reader's machine.

use web_sys::{FileList, HtmlInputElement};
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;

#[derive(Properties, PartialEq)]
pub struct FileFieldProps {
    pub label: AttrValue,
    /// Appended to the tooltip.
    #[prop_or_default]
    pub hint: &'static str,
    pub onfiles: Callback<Option<FileList>>,
}

#[component]
pub(crate) fn FileField(props: &FileFieldProps) -> Html {
    let field = use_node_ref();
    let onclick = {
        let field = field.clone();
        Callback::from(move |_| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.click();
            }
        })
    };
    let onchange = {
        let onfiles = props.onfiles.clone();
        Callback::from(move |event: Event| {
            let Some(field) = event.target_dyn_into::<HtmlInputElement>() else { return };
            onfiles.emit(field.files());
            // Clear the input, so that choosing the same file again fires a change event.
            field.set_value("");
        })
    };
    html! {
        <span class="open-file">
            { Button::new(Sign::Folder, props.label.clone(), onclick).worded().hint(props.hint).html() }
            <input ref={field} type="file" multiple=true accept=".json,.jsonl,.edn,.log,.txt,.moves,.gz,.svg,.png" class="unseen" tabindex="-1" aria-label="File to open" {onchange} />
        </span>
    }
}
