//! The search field.

use lightcone_sim::Session;
use lightcone_sim::recorded::is_recorded;
use yew::prelude::*;

use super::{FIND, Find};
use crate::base::dom;
use crate::base::hooks::store::Handle;
use crate::base::icons::Sign;
use crate::base::lazy::Lazy;
use crate::base::parts::button::Button;
use crate::state::actions::{Actions, Pop};
use crate::state::doc::OpenDocument;
use crate::state::pick::Pick;
use crate::state::search::{Search, SearchAction};
use crate::state::view_state::ViewAction;

const SYNTAX_HELP: &str = "Words, “some text”, host:, kind:, after:12s, before:, longer:200ms, is:error, pattern:a>b,b>a, -word. Enter goes to the next match, Shift+Enter to the previous one. Key: /";

pub fn field(actions: &Actions, doc: &Handle<OpenDocument>, search: &Search, pick: Option<Pick>) -> Html {
    let act = {
        let view_state = actions.view_state.clone();
        move |action| view_state.dispatch(ViewAction::Search(action))
    };
    let oninput = {
        let act = act.clone();
        Callback::from(move |event: InputEvent| act(SearchAction::Write(dom::written(&event).into())))
    };
    let onkeydown = {
        let act = act.clone();
        Callback::from(move |event: KeyboardEvent| match event.key().as_str() {
            "Enter" => act(SearchAction::Step(event.shift_key())),
            "Escape" => {
                event.prevent_default();
                act(SearchAction::Write(AttrValue::default()));
                dom::let_go(&event);
            }
            _ => {}
        })
    };
    let slowest = Callback::from(move |_: MouseEvent| act(SearchAction::Slowest));
    let is_log = is_recorded(&doc.scenario);
    let offers_slowest = !is_log || has_requests(&*doc.run.session());
    let class = if is_log { "quiet slowest worded" } else { "quiet slowest" };
    let results = Find::results(doc.clone(), search.clone(), pick);
    html! {
        <span key="search" class="search" role="search">
            <input type="text" class="search-field" placeholder="Search" aria-label="Search the events" title={SYNTAX_HELP} spellcheck="false" autocomplete="off" value={search.text.clone()} {oninput} {onkeydown} />
            if !search.text.trim().is_empty() { <Lazy part={FIND.with(results)} /> }
            <span hidden={!is_log} data-pops="" class={classes!(is_log.then_some("draw-pattern"))}>{ Button::new(Sign::Pen, "Draw a pattern to search for", actions.popping(Some(Pop::Pattern))).class("quiet").html() }</span>
            <span hidden={!offers_slowest}>{ Button::new(Sign::Hourglass, "Find the slowest request, and what it waited for", slowest).text("Slowest").class(class).html() }</span>
        </span>
    }
}

/// Whether the run has any client operation, or a span among its first `LOOKED_AT` events.
fn has_requests(session: &dyn Session) -> bool {
    const LOOKED_AT: usize = 1_000;
    let trace = session.trace();
    trace.ops().next().is_some()
        || trace.order().iter().take(LOOKED_AT).any(|&id| session.spans().lasted(id).is_some())
}
