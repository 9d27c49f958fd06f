//! The sandbox: the diagram with its bar, panels, transport and menus.
//!
//! A route creates [`Actions`] and mounts [`Sandbox`]. It gives commands by calling the actions, and observes the sandbox by
//! subscribing to their stores. An embedded run mounts only the [`Views`](views::Views) and the menus.

mod footer;
pub mod open;
pub mod views;

use web_sys::DragEvent;
use yew::prelude::*;

use self::footer::Footer;
use self::views::Views;
use crate::actions::{Actions, ImportTarget, use_actions};
use crate::commands::use_commands;
use crate::diagram::inbox::HasInboxes;
use crate::diagram::other::Elsewhere;
use crate::hooks::measure::use_size;
use crate::hooks::media::{NARROW_PX, hall_px, use_dark};
use crate::hooks::store::{use_store, use_store_by};
use crate::hooks::throttle::use_throttled;
use crate::lab::place::is_labs;
use crate::panels::explore::use_written;
use crate::panels::side::{SideProps, panels};
use crate::player::choices::choices;
use crate::store::gesture;
use crate::store::work::Work;
use crate::top::banner::banners;
use crate::top::bar::Bar;
use crate::top::chrome::Chrome;
use crate::top::options::order;
use crate::top::teach::{teach, use_lesson};
use crate::transport::progress::progress;
use crate::{chart, dom, program, rule, sketch};

/// The factor by which the key `t` enlarges the text of a presentation.
const LARGER: f64 = 1.25;

#[derive(Properties, PartialEq)]
pub struct SandboxProps {
    pub actions: Actions,
}

/// The sandbox's root component. Fills its positioned parent, and handles keyboard shortcuts for the whole page.
#[component]
pub fn Sandbox(SandboxProps { actions }: &SandboxProps) -> Html {
    // Outside the labs the sandbox fills the window, so the first render need not wait for a measurement.
    let size = use_size(&actions.root).or_else(|| (!is_labs()).then(dom::window_size));
    use_commands(actions);
    sketch::use_paste(&actions.open);
    let ondrop = use_callback(actions.clone(), |event: DragEvent, actions| {
        let files = event.data_transfer().and_then(|data| data.files());
        let name = files.as_ref().and_then(|files| files.get(0)).map(|file| file.name().to_lowercase());
        // The labs open their own kinds of files.
        if !(is_labs() && name.is_some_and(|name| name.ends_with(".md") || name.ends_with(".lecture"))) {
            event.prevent_default();
            event.stop_propagation();
            actions.take(files, ImportTarget::Here);
        }
    });
    html! {
        <ContextProvider<Actions> context={actions.clone()}>
            <div class="sandbox" ref={actions.root.clone()} ondragover={|event: DragEvent| event.prevent_default()} {ondrop}>
                if let Some(size) = size {
                    <Layout narrow={size.0 <= NARROW_PX} spare_columns={rule::spare_columns(size.0)} hall_px={hall_px(size, dom::is_hosted())} />
                }
            </div>
        </ContextProvider<Actions>>
    }
}

#[derive(Properties, PartialEq)]
struct LayoutProps {
    narrow: bool,
    spare_columns: u8,
    /// The text size for a presentation.
    hall_px: f64,
}

fn holds_all(work: &Work) -> bool {
    gesture::holds_all(&*work.run.session(), work.now)
}

/// Arranges the sandbox's parts. Stepping does not re-render this component, because the parts that show the playhead
/// have their own subscriptions.
#[component]
fn Layout(&LayoutProps { narrow, spare_columns, hall_px }: &LayoutProps) -> Html {
    let actions = use_actions();
    let work = use_store_by(&actions.work, |work| {
        (
            work.without_playhead(),
            holds_all(work).then(|| work.scene().is_some()),
            work.is_answered(),
            work.computing(),
        )
    });
    let (look, preferences) = (use_store(&actions.look), use_store(&actions.preferences));
    let (pick, pop, lecture) =
        (use_store(&actions.pick), use_store(&actions.pop), use_store(&actions.lecture));
    let elsewhere = use_state_eq(|| None::<Elsewhere>);
    let onelsewhere = use_callback(elsewhere.setter(), |elsewhere, set| set.set(elsewhere));
    let (dark, is_hosted) = (use_dark(preferences.shade), dom::is_hosted());
    let lesson = look.lesson.clone().filter(|_| !is_hosted);
    use_lesson(&actions, &lesson);
    use_written(&look);

    let is_bare = lecture.on || (look.bare && is_hosted);
    // A selection made by the lab, rather than the reader, opens no panel, because the lab's text is about the diagram.
    let is_lab_pick = is_hosted && *pick == look.opens.pick;
    let is_looking = pick.is_some() && !is_lab_pick;
    let chrome = Chrome::new(&work, &look, &preferences, is_looking || elsewhere.is_some());
    // The labs draw their own slides around the sandbox.
    let has_stage = lecture.on && !is_labs();
    let is_choosing = is_bare
        && (has_stage || (chrome.is_slim && chrome.shows("next")))
        && holds_all(&work)
        && !chrome.has_inboxes;
    let has_own_charts = is_hosted || look.lesson.is_some();
    // The pseudocode shares a column with a few panels, but gives way to all of them.
    // In a presentation's large type, it also gives way to waiting messages and to a lab's text.
    let has_room = spare_columns > u8::from(if is_bare { chrome.has_inboxes } else { chrome.only.is_none() });
    let is_cramped = narrow || (is_bare && !has_room);
    let has_editor = chrome.has_editor == Some(true) && !is_bare && work.branches.shown().is_none();
    let has_rule =
        !has_editor && rule::is_wanted(&work, &look, is_cramped, has_room && rule::is_usual(&work, &look));
    let has_side = !is_bare && chrome.only.as_ref().is_none_or(|only| !only.is_empty());
    let class = classes!(
        "page",
        if dark { "dark" } else { "light" },
        preferences.large.then_some("large"),
        chrome.classes(),
        is_looking.then_some("looking"),
        is_choosing.then_some("choosing"),
        narrow.then_some("narrow"),
        has_editor.then_some("programming"),
        has_rule.then_some("ruled"),
        (has_rule && (is_choosing || (has_side && spare_columns < 2))).then_some("rule-above"),
        is_hosted.then_some("framed"),
        is_bare.then_some("presenting large"),
        // These are classes because `:has()` would restyle the whole page whenever a mark is added or removed.
        (has_stage && lecture.laser).then_some("pointing"),
        (has_stage && lecture.window.is_some()).then_some("noted"),
        work.computing().filter(|computing| computing.is_awaited).map(|_| "awaiting"),
        views::compared(&work, &look, &preferences).0.map(|_| "comparing"),
        lesson.as_ref().map(|_| "teaching"),
        chart::wanted(&work, &look, has_own_charts).map(|_| "charted"),
    );
    let hall_px = hall_px * if preferences.large { LARGER } else { 1.0 };
    let text_px = if is_bare { hall_px } else { preferences.text_px() };
    let style = if has_stage { format!("font-size: {hall_px}px") } else { String::new() };
    html! {
        <div {class} ~style={style}>
            if !chrome.is_slim {
                <Bar scenario={work.scenario.clone()} origin={work.origin.clone()} can_undo={work.can_undo()} can_redo={work.can_redo()} chrome={chrome.clone()} pop={(*pop).clone()} />
            }
            { teach(&actions, &lesson, &work) }
            { banners(&actions, &work) }
            <@{if is_labs() { "div" } else { "main" }} class="main">
                <>{ program::editor(has_editor) }</>
                <ContextProvider<HasInboxes> context={HasInboxes(chrome.has_inboxes)}>
                    <Views {text_px} {narrow} {dark} {is_bare} {has_own_charts} {onelsewhere} />
                </ContextProvider<HasInboxes>>
                { progress(&actions, work.computing()) }
                <Aside {narrow} {is_lab_pick} {is_choosing} elsewhere={(*elsewhere).clone()} only={chrome.only.clone()} />
                { has_rule.then(rule::place) }
            </@>
            <Footer {chrome} {lesson} />
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct AsideProps {
    narrow: bool,
    is_lab_pick: bool,
    is_choosing: bool,
    elsewhere: Option<Elsewhere>,
    only: Option<Vec<&'static str>>,
}

/// The panels, and the list from which an audience chooses the next message.
#[component]
fn Aside(props: &AsideProps) -> Html {
    let actions = use_actions();
    let (work, look, pick) =
        (use_throttled(&actions.work), use_store(&actions.look), use_store(&actions.pick));
    let preferences = use_store(&actions.preferences);
    let side = panels(SideProps {
        work: work.clone(),
        preferences: preferences.latest(),
        pick: *pick,
        is_lab_pick: props.is_lab_pick,
        elsewhere: props.elsewhere.clone(),
        lanes: order(&look, &work),
        narrow: props.narrow,
        request: look.search.request,
        written: look.written.clone(),
        only: props.only.clone(),
    });
    let choices = props.is_choosing.then(|| choices(&actions, &work));
    html! { <>{ side }{ choices.unwrap_or_else(|| html! { <span key="no choices" hidden=true /> }) }</> }
}
