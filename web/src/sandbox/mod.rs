//! The sandbox: the diagram with its bar, panels, transport and menus.
//!
//! A route creates [`Actions`] and mounts [`Sandbox`]. It gives commands by calling the actions, and observes the sandbox by
//! subscribing to their stores.

pub mod ask;
pub mod chart;
pub(crate) mod choices;
pub mod commands;
pub mod demos;
pub mod diagram;
pub mod find;
mod footer;
pub mod handover;
pub mod hooks;
pub mod import;
pub mod moves;
pub mod open;
pub mod panels;
pub mod parts;
pub mod pictures;
pub(crate) mod pointing;
pub(crate) mod popped;
pub mod program;
pub mod puzzle;
pub(crate) mod reading;
pub mod rule;
pub mod sketch;
mod story;
pub mod top;
pub mod topics;
pub(crate) mod transport;
pub mod views;

use std::rc::Rc;

use web_sys::DragEvent;
use yew::prelude::*;

use self::choices::choices;
use self::commands::use_commands;
use self::diagram::inbox::HasInboxes;
use self::diagram::other::Elsewhere;
use self::footer::Footer;
use self::hooks::throttle::use_throttled;
use self::moves::margin::{self, IsWritable};
use self::panels::explore::use_written;
use self::panels::side::{SideProps, panels};
use self::pictures::Views;
use self::top::banner::{banners, hidden_lanes};
use self::top::bar::Bar;
use self::top::chrome::{Chrome, use_panel_list};
use self::top::options::order;
use self::transport::progress::progress;
use crate::base::dom;
use crate::base::hooks::measure::use_size;
use crate::base::hooks::media::{NARROW_PX, hall_px};
use crate::base::hooks::store::{use_store, use_store_by};
use crate::state::actions::{Actions, ImportTarget, Pop, use_actions};
use crate::state::doc::OpenDocument;
use crate::state::gesture;
use crate::state::pick::Pick;
use crate::state::preferences::use_dark;

/// The factor by which the key `t` enlarges the text of a presentation.
const LARGER: f64 = 1.25;

#[derive(Properties, PartialEq)]
pub struct SandboxProps {
    pub actions: Actions,
    #[prop_or_default]
    pub embedding: Option<Rc<Embedding>>,
}

/// Makes the sandbox a figure in another page: it has no bar or panels, and leaves keys and dropped files to the route.
/// Unlike the route's configuration, these values change while the sandbox is mounted.
#[derive(PartialEq)]
pub struct Embedding {
    pub class: Classes,
    pub dark: bool,
    pub narrow: bool,
    pub text_px: f64,
    /// Whether to show the pseudocode if the document does not say.
    pub wants_rule: bool,
    /// Whether a lab's charts replace the protocol's default ones.
    pub has_own_charts: bool,
    /// The step on the screen, from 1.
    pub step: usize,
    /// Replaces the sandbox's transport and banners.
    pub transport: Html,
}

/// The sandbox's root component. Fills its positioned parent, and handles keyboard shortcuts for the whole page.
#[component]
pub(crate) fn Sandbox(SandboxProps { actions, embedding }: &SandboxProps) -> Html {
    // If the sandbox fills the window, the first render need not wait for a measurement.
    let size = use_size(&actions.root).or_else(|| actions.config.fills_window.then(dom::window_size));
    use_commands(actions, embedding.is_none());
    sketch::use_paste(actions);
    let is_own_page = actions.config.fills_window && embedding.is_none();
    use_effect_with(actions.clone(), move |actions| {
        if is_own_page && let Some(file) = handover::receive() {
            actions.pop.set(Some(Pop::Files(vec![file], ImportTarget::Here)));
        }
    });
    let ondrop = use_callback(actions.clone(), |event: DragEvent, actions| {
        let files = event.data_transfer().and_then(|data| data.files());
        let name = files.as_ref().and_then(|files| files.get(0)).map(|file| file.name().to_lowercase());
        let is_for_route =
            |name: String| actions.config.own_files.iter().any(|ending| name.ends_with(ending));
        if !name.is_some_and(is_for_route) {
            event.prevent_default();
            event.stop_propagation();
            actions.take(files, ImportTarget::Here);
        }
    });
    let ondragover = Callback::from(|event: DragEvent| event.prevent_default());
    let (ondragover, ondrop) = embedding.is_none().then_some((ondragover, ondrop)).unzip();
    html! {
        <ContextProvider<Actions> context={actions.clone()}>
            <div class="sandbox" ref={actions.root.clone()} {ondragover} {ondrop}>
                if let Some(size) = size {
                    <Layout embedding={embedding.clone()} narrow={size.0 <= NARROW_PX} spare_columns={rule::spare_columns(size.0)} hall_px={hall_px(size, actions.config.is_hosted)} />
                }
            </div>
        </ContextProvider<Actions>>
    }
}

#[derive(Properties, PartialEq)]
struct LayoutProps {
    embedding: Option<Rc<Embedding>>,
    narrow: bool,
    spare_columns: u8,
    /// The text size for a presentation.
    hall_px: f64,
}

fn holds_all(doc: &OpenDocument) -> bool {
    gesture::holds_all(&*doc.run.session(), doc.now)
}

/// Arranges the sandbox's parts. Stepping does not re-render this component, because the parts that show the playhead
/// have their own subscriptions.
#[component]
fn Layout(&LayoutProps { ref embedding, narrow, spare_columns, hall_px }: &LayoutProps) -> Html {
    let actions = use_actions();
    let doc = use_store_by(&actions.doc, |doc| (doc.without_playhead(), holds_all(doc), doc.computing()));
    let (view_state, preferences) = (use_store(&actions.view_state), use_store(&actions.preferences));
    let (pick, pop, lecture) =
        (use_store(&actions.pick), use_store(&actions.pop), use_store(&actions.lecture));
    let elsewhere = use_state_eq(|| None::<Elsewhere>);
    let onelsewhere = use_callback(elsewhere.setter(), |elsewhere, set| set.set(elsewhere));
    let dark = use_dark(preferences.shade);

    let embedding = embedding.as_deref();
    let is_embedded = embedding.is_some();
    let dark = embedding.map_or(dark, |embedding| embedding.dark);
    let narrow = embedding.map_or(narrow, |embedding| embedding.narrow);
    let is_hosted = actions.config.is_hosted;
    demos::named::use_named(&actions, view_state.lesson.clone().filter(|_| !is_hosted && !is_embedded));
    use_panel_list(&actions);

    let is_bare = lecture.on || (view_state.bare && is_hosted);
    // A selection made by the lab, rather than the reader, opens no panel, because the lab's text is about the diagram.
    let is_lab_pick = is_hosted && *pick == view_state.opens.pick;
    let seeks_second_event = view_state.pair().is_some() && matches!(*pick, Some(Pick::Event(_)));
    let is_looking = pick.is_some() && !is_lab_pick && !seeks_second_event;
    let chrome = if is_embedded {
        Chrome::default()
    } else {
        Chrome::new(&actions.config, &doc, &view_state, &preferences, is_looking || elsewhere.is_some())
    };
    let has_stage = lecture.on && actions.config.presenter.is_some();
    let is_choosing = is_bare
        && (has_stage || (chrome.is_slim && chrome.shows("next")))
        && holds_all(&doc)
        && !chrome.has_inboxes;
    let has_own_charts = embedding.map_or(is_hosted, |embedding| embedding.has_own_charts);
    // The pseudocode can share a column with a few panels, but needs another column when all panels are shown. In a
    // presentation's large type, waiting messages and a lab's text also take priority over it.
    let has_room = spare_columns > u8::from(if is_bare { chrome.has_inboxes } else { chrome.only.is_none() });
    let is_cramped = narrow || (is_bare && !has_room);
    let has_editor = chrome.has_editor == Some(true) && !is_bare && doc.branches.shown().is_none();
    let wants_rule = embedding.is_some_and(|embedding| embedding.wants_rule);
    // The rules' buttons would solve a puzzle.
    let is_puzzle = doc.puzzle.is_some();
    let can_show_rules = !has_editor && !is_puzzle;
    let has_rule = can_show_rules && rule::is_wanted(&doc, &view_state, is_cramped, wants_rule);
    let is_strip_usual = spare_columns > 0 && rule::is_usual(&actions.config, &doc, &view_state);
    let has_strip = can_show_rules && !has_rule && rule::is_wanted(&doc, &view_state, true, is_strip_usual);
    let has_side = !is_bare && chrome.only.as_ref().is_none_or(|only| !only.is_empty());
    let is_taken = is_bare || is_embedded || has_side || has_rule || has_editor || view_state.has_text;
    let has_demos = !is_taken && doc.offers_demos() && demos::are_offered(&actions, &doc.scenario);
    let has_aside = spare_columns > 0
        && !(narrow || has_side || has_rule || has_editor || has_demos || is_choosing || view_state.has_text)
        && views::has_aside(&actions.config, &doc, &view_state);
    let is_writable = margin::is_text(&actions, &doc) && !is_bare && !is_embedded && !view_state.has_text;
    let class = classes!(
        "page",
        if dark { "dark" } else { "light" },
        (preferences.large || (is_bare && !is_embedded)).then_some("large"),
        chrome.classes(),
        is_looking.then_some("looking"),
        is_choosing.then_some("choosing"),
        narrow.then_some("narrow"),
        has_editor.then_some("programming"),
        has_rule.then_some("ruled"),
        has_demos.then_some("listing"),
        has_aside.then_some("illustrated"),
        is_puzzle.then_some("puzzled"),
        doc.narration.as_ref().map(|_| "narrated"),
        (has_rule && (is_choosing || (has_side && spare_columns < 2))).then_some("rule-above"),
        is_hosted.then_some("framed"),
        is_bare.then_some("presenting"),
        embedding.map(|embedding| embedding.class.clone()),
        // These are classes because `:has()` would restyle the whole page whenever a mark is added or removed.
        (has_stage && lecture.laser).then_some("pointing"),
        (has_stage && lecture.window.is_some()).then_some("noted"),
        doc.computing().filter(|computing| computing.is_awaited && !is_embedded).map(|_| "awaiting"),
        pictures::compared(&doc, &view_state, &preferences).0.map(|_| "comparing"),
        view_state.viewer().map(|_| "in-fog"),
        view_state.before.as_ref().map(|_| "both-endings"),
        chart::wanted(&doc, &view_state, has_own_charts).map(|_| "charted"),
    );
    let hall_px = hall_px * if preferences.large { LARGER } else { 1.0 };
    let text_px = if is_bare { hall_px } else { preferences.text_px() };
    let text_px = embedding.map_or(text_px, |embedding| embedding.text_px);
    let font = if has_stage || is_embedded { format!("; font-size: {text_px}px") } else { String::new() };
    let style =
        format!("--aside-width: {}px{font}", (lightcone_diagram::Aside::WIDTH_EM * text_px).ceil() + 2.0);
    html! {
        <div {class} ~style={style} data-step={embedding.map(|embedding| embedding.step.to_string())}>
            <>{ is_puzzle.then(|| puzzle::frame(is_embedded)) }</>
            if !is_embedded {
                if !chrome.is_slim && !is_puzzle {
                    <Bar scenario={doc.scenario.clone()} narration={doc.narration.clone()} can_undo={doc.can_undo()} can_redo={doc.can_redo()} chrome={chrome.clone()} pop={(*pop).clone()} />
                }
                { banners(&actions, &doc) }
                { hidden_lanes(&actions, &doc, &view_state) }
            }
            <>{ program::workbench(has_editor, narrow) }</>
            <@{if actions.config.fills_window { "main" } else { "div" }} class="main">
                <ContextProvider<HasInboxes> context={HasInboxes(chrome.has_inboxes)}>
                    <ContextProvider<IsWritable> context={IsWritable(is_writable)}>
                        <Views {text_px} {narrow} {dark} {is_bare} {has_own_charts} {onelsewhere} steady={actions.config.restarts_scenes} />
                    </ContextProvider<IsWritable>>
                </ContextProvider<HasInboxes>>
                if !is_embedded {
                    { progress(&actions, doc.computing()) }
                    <Aside {narrow} {is_lab_pick} {is_choosing} elsewhere={(*elsewhere).clone()} only={chrome.only.clone()} />
                }
                <>{ has_rule.then(rule::place) }</>
                <>{ has_demos.then(demos::beside_board) }</>
                <>{ has_aside.then(|| views::aside_place(text_px)) }</>
            </@>
            <rule::RuleSign has_card={has_rule} />
            <Footer {has_strip} {is_bare} is_narrow={narrow} {chrome} own_transport={embedding.map(|embedding| embedding.transport.clone())} />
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
    let (doc, view_state, pick) =
        (use_throttled(&actions.doc), use_store(&actions.view_state), use_store(&actions.pick));
    let preferences = use_store(&actions.preferences);
    use_written(&actions, &view_state);
    let side = panels(SideProps {
        doc: doc.clone(),
        preferences: preferences.latest(),
        pick: *pick,
        is_lab_pick: props.is_lab_pick,
        elsewhere: props.elsewhere.clone(),
        lanes: order(&view_state, &doc),
        narrow: props.narrow,
        request: view_state.search.request,
        written: view_state.written.clone(),
        only: props.only.clone(),
    });
    let choices = props.is_choosing.then(|| choices(&actions, &doc));
    html! { <>{ side }{ choices.unwrap_or_else(|| html! { <span key="no choices" hidden=true /> }) }</> }
}
