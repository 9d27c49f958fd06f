//! A collapsible panel.

use yew::prelude::*;

use crate::actions::Actions;
use crate::icons::{Sign, icon};
use crate::store::preferences::PreferencesAction;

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
                <h2 id={format!("head-{name}")}>
                    <button type="button" class="fold" aria-expanded={if folded { "false" } else { "true" }}
                        onclick={actions.preferring(PreferencesAction::Fold(name.to_owned()))}>
                        { icon(if folded { Sign::Right } else { Sign::Down }) }
                        <span>{ title }</span>
                    </button>
                </h2>
                <div class="panel-aside">{ aside }</div>
            </header>
            <div class="panel-body" hidden={folded}>
                { if folded { Html::default() } else { body() } }
            </div>
        </section>
    }
}
