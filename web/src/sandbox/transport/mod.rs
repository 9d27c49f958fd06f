//! The transport: step, play, speed, the scrubber, and where in the run the playhead is.

pub mod caption;
pub mod progress;
pub mod verbs;

use lightcone_sim::decimal;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::Violation;
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::base::icons::{Sign, icon};
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::panels::checks;
use crate::state::actions::Actions;
use crate::state::lecture::{Caption, Order};
use crate::state::pick::Pick;
use crate::state::preferences::{PreferencesAction, SPEEDS};
use crate::state::run::is_program;
use crate::state::words;
use crate::state::work::WorkAction;
use crate::state::work::computing::Computing;

pub const NEXT_HIGHLIGHT: &str = "Next highlight";

pub struct Transport {
    pub caption: Caption,
    pub now: Key,
    /// The playhead, formatted for display.
    pub when: String,
    pub until: Ns,
    /// (events up to the playhead, events in the run)
    pub place: (usize, usize),
    /// Whether the whole run has been computed.
    pub is_done: bool,
    /// The progress of a slow computation.
    pub computing: Option<Computing>,
    pub keys: Html,
    /// Whether the future is hidden.
    pub quiz: bool,
    pub speeds: Html,
    pub health: HealthData,
    /// Extra buttons at the end of the row.
    pub buttons: Html,
}

pub fn transport(actions: &Actions, shown: &Transport) -> Html {
    html! {
        <section class="transport" aria-label="Transport">
            <div class={classes!("transport-words", shown.health.first.is_some().then_some("has-violation"))}>
                <p class={classes!("last-event", shown.caption.is_wrong.then_some("wrong"))}>{ shown.caption.text.clone() }</p>
                <span class="place" data-place={shown.place.0.to_string()}>{ place(shown) }</span>
                { health(actions, &shown.health, shown.quiz) }
            </div>
            <div class="transport-row">
                { scrubber(actions, shown.now, shown.until, shown.when.clone()) }
                { shown.keys.clone() }
                <output class="clock" aria-label="True time" data-now={shown.now.to_string()}>{ shown.when.clone() }</output>
                <span class="speed">{ shown.speeds.clone() }</span>
                { shown.buttons.clone() }
            </div>
        </section>
    }
}

pub fn keys(actions: &Actions, playing: bool) -> Html {
    let (play, label) = if playing { (Sign::Pause, "Pause") } else { (Sign::Play, "Play") };
    html! {
        <div class="transport-keys" role="group" aria-label="Playhead">
            { Button::new(play, label, actions.ordering(Order::Play)).worded().hint("Space").class("strong main-key").html() }
            { Button::new(Sign::StepBack, "Step back", actions.ordering(Order::StepBack)).hint("←").html() }
            { Button::new(Sign::Step, "Step", actions.ordering(Order::Step)).worded().hint("→").html() }
            { Button::new(Sign::Next, NEXT_HIGHLIGHT, actions.ordering(Order::Highlight(true))).hint("d").html() }
        </div>
    }
}

/// Renders the event counter, in separate spans so that parts that do not fit can be dropped whole.
fn place(shown: &Transport) -> Html {
    let (so_far, in_all) = shown.place;
    let in_all = match (shown.quiz, shown.is_done) {
        (true, _) => String::new(),
        (false, true) => format!("of {in_all}"),
        (false, false) => format!("of {in_all} so far"),
    };
    let gap = if in_all.is_empty() { "" } else { " " };
    html! { <>{ format!("event {so_far}{gap}") }<span>{ in_all }</span><span class="still">{ still(shown) }</span></> }
}

/// The counter's suffix during computation. Phones show only the progress bar.
fn still(shown: &Transport) -> &'static str {
    let is_stopped = shown.computing.is_some_and(|computing| computing.is_stopped);
    if shown.is_done || shown.quiz || is_stopped { "" } else { ", still computing" }
}

pub fn speeds(actions: &Actions, speed: f64) -> Html {
    let choices: Vec<(AttrValue, AttrValue)> =
        SPEEDS.iter().map(|speed| (speed.to_string().into(), format!("{speed}×").into())).collect();
    let onpick = {
        let preferences = actions.preferences.clone();
        Callback::from(move |value: String| {
            if let Some(speed) = decimal::read(&value) {
                preferences.dispatch(PreferencesAction::Speed(speed));
            }
        })
    };
    html! { <PickList label="Speed" labelled={false} {choices} value={speed.to_string()} {onpick} name="speed" /> }
}

fn scrubber(actions: &Actions, now: Key, until: Ns, value_text: String) -> Html {
    let work = actions.work.clone();
    let onchange = Callback::from(move |_: Event| work.dispatch(WorkAction::Pause));
    let work = actions.work.clone();
    let ms = |at: Ns| (at.0 / 1_000_000).to_string();
    let oninput = Callback::from(move |event: InputEvent| {
        let field = event.target_dyn_into::<HtmlInputElement>();
        if let Some(ms) = field.and_then(|field| field.value().parse::<u64>().ok()) {
            work.dispatch(WorkAction::Drag(if ms == 0 { Key::START } else { Key::end_of(Ns::ms(ms)) }));
        }
    });
    let share = now.at.as_secs_f64() / until.as_secs_f64().max(1e-9) * 100.0;
    html! {
        <input type="range" class="scrubber" min="0" max={ms(until)} step="1" value={ms(now.at)} {oninput} {onchange}
            ~style={format!("--share: {share:.2}%")} aria-label="Moment of the run" aria-valuetext={value_text} />
    }
}

/// The status of the invariants at the playhead.
#[derive(Clone, Debug, PartialEq)]
pub struct HealthData {
    pub watched: usize,
    /// Whether the run is of a program without properties, so that only its exceptions are watched.
    is_bare_program: bool,
    pub broken: usize,
    /// The first violation: (description, event, key).
    pub first: Option<(String, EventId, Key)>,
    /// The first violation if it lies after the playhead: (event, key, formatted time).
    pub ahead: Option<(EventId, Key, String)>,
}

impl HealthData {
    pub fn at(session: &dyn Session, now: Key) -> HealthData {
        let trace = session.trace();
        let first = trace.violations().iter().find_map(|broken: &Violation| {
            let key = trace.event(broken.event).map(|event| event.key).filter(|&key| key <= now)?;
            Some((words::violation(broken), broken.event, key))
        });
        let broken = if first.is_some() { checks::broken(session, now) } else { 0 };
        let ahead = trace.violations().first().filter(|_| first.is_none()).and_then(|broken| {
            let key = trace.event(broken.event)?.key;
            Some((broken.event, key, words::moment(trace, key.at)))
        });
        let watched = session.monitors().len();
        let is_bare_program = watched == 1 && is_program(session.scenario());
        HealthData { watched, is_bare_program, broken, first, ahead }
    }
}

/// Renders the invariants' status. A violation is a button that goes to its event. Future violations are included, as
/// in the diagram, unless the future `is_hidden`.
fn health(actions: &Actions, health: &HealthData, is_hidden: bool) -> Html {
    let leading = |class: &'static str, word: String, title: String, event: EventId, key: Key| {
        let actions = actions.clone();
        let onclick = Callback::from(move |_| {
            actions.go(key);
            actions.pick.set(Some(Pick::Event(event)));
        });
        html! { <button type="button" {class} {title} {onclick}>{ icon(Sign::Alert) }<span>{ word }</span></button> }
    };
    match (&health.first, &health.ahead) {
        (Some((text, event, key)), _) => {
            let word = match health.watched {
                _ if health.is_bare_program => "an exception".to_owned(),
                0 | 1 => "the invariant is violated".to_owned(),
                watched => format!("{} of {watched} invariants violated", health.broken.max(1)),
            };
            leading("health violated", word, text.clone(), *event, *key)
        }
        (None, Some((event, key, when))) if !is_hidden => leading(
            "health ahead",
            format!("violation ahead, at {when}"),
            "Go there".to_owned(),
            *event,
            *key,
        ),
        // Without invariants, do not suggest that the run is correct.
        _ if health.watched == 0 || health.is_bare_program => {
            html! { <span class="health small">{ "no invariants to check" }</span> }
        }
        _ => {
            let word = holding(health.watched) + if is_hidden { " so far" } else { "" };
            html! { <span class="health holds" title={word.clone()}>{ icon(Sign::Check) }<span>{ word }</span></span> }
        }
    }
}

fn holding(watched: usize) -> String {
    match watched {
        1 => "the invariant holds".to_owned(),
        _ => format!("{watched} invariants hold"),
    }
}
