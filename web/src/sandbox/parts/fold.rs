//! A collapsible panel.

use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::base::store::Store;
use crate::state::actions::Actions;
use crate::state::preferences::{Preferences, PreferencesAction};

/// `name` identifies the panel in tests and preferences. `aside` appears beside the heading. `body` is called only
/// while the panel is expanded.
pub fn fold(
    actions: &Actions,
    name: &'static str,
    title: impl Into<AttrValue>,
    aside: Html,
    folded: bool,
    body: &dyn Fn() -> Html,
) -> Html {
    let title: AttrValue = title.into();
    html! {
        <section class="panel" data-panel={name} id={format!("panel-{name}")} aria-labelledby={format!("head-{name}")}>
            <header class="panel-head">
                <Heading preferences={actions.preferences.clone()} {name} {title} {folded} />
                <div class="panel-aside">{ aside }</div>
            </header>
            <div class="panel-body" hidden={folded}>
                { if folded { Html::default() } else { body() } }
            </div>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct HeadingProps {
    preferences: Store<Preferences>,
    name: &'static str,
    title: AttrValue,
    folded: bool,
}

/// A separate component, so that it is not re-rendered at each step of the playhead.
#[component]
fn Heading(props: &HeadingProps) -> Html {
    let (preferences, name) = (props.preferences.clone(), props.name);
    let onclick = move |_: MouseEvent| preferences.dispatch(PreferencesAction::Fold(name.to_owned()));
    html! {
        <h2 id={format!("head-{name}")}>
            <button type="button" class="fold" aria-expanded={(!props.folded).to_string()} {onclick}>
                { icon(if props.folded { Sign::Right } else { Sign::Down }) }
                <span>{ props.title.clone() }</span>
            </button>
        </h2>
    }
}
