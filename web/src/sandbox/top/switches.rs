//! The protocol's parameters that are on or off, for the menu *What if…*.

use yew::prelude::*;

use crate::base::dom;
use crate::sandbox::diagram::aim::RunProps;
use crate::state::run::protocol;

pub fn switches(RunProps { actions, doc, .. }: &RunProps) -> Html {
    let Some(entry) = protocol(&doc.scenario.protocol) else { return Html::default() };
    let defaults = (entry.default_params)();
    let switch = |&(name, meaning): &(&'static str, &'static str)| {
        let is_on = doc.scenario.params.get(name).or(defaults.get(name))?.as_bool()?;
        let actions = actions.clone();
        let onchange = Callback::from(move |event: Event| {
            let mut changed = (*actions.doc.get().scenario).clone();
            changed.params.insert(name.to_owned(), dom::ticked(&event).into());
            actions.apply(changed);
        });
        Some(html! {
            <label key={name} class="tick" title={meaning}>
                <input type="checkbox" checked={is_on} {onchange} /><span>{ name.replace('_', " ") }</span>
            </label>
        })
    };
    html! { <div role="group" aria-label="The protocol's options">{ for entry.info.params.iter().filter_map(switch) }</div> }
}
