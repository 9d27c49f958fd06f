//! The sheet that stands in for a file while it is read.

use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::state::actions::Actions;

/// *Cancel* closes the sheet. The component that shows it must stop its work when it is unmounted.
pub fn reading_sheet(actions: &Actions, name: &str, percent: usize) -> Html {
    html! {
        <div class="sheet reading" role="dialog" aria-label={format!("Reading {name}")} data-sheet="reading">
            <p role="status">{ if percent < 100 { format!("Reading {name}: {percent} %") } else { format!("Putting {name} in order…") } }</p>
            <progress max="100" value={percent.to_string()} aria-label="Reading" />
            { Button::new(Sign::Cross, "Cancel", actions.popping(None)).worded().hint("Esc").html() }
        </div>
    }
}
