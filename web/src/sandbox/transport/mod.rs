//! The transport: step, play, speed, the scrubber, and where in the run the playhead is.

pub mod audit;
pub mod caption;
pub mod health;
pub mod progress;
pub mod verbs;

use lightcone_sim::decimal;
use lightcone_sim::order::Key;
use lightcone_sim::time::Ns;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::sandbox::transport::health::Health;
use crate::state::actions::Actions;
use crate::state::lecture::{Caption, Order};
use crate::state::preferences::{PreferencesAction, SPEEDS};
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
    pub health: Health,
    /// A banner that says why nobody is served.
    pub advice: Html,
    /// Extra buttons at the end of the row.
    pub buttons: Html,
}

pub fn transport(actions: &Actions, shown: &Transport) -> Html {
    html! {
        <section class="transport" aria-label="Transport">
            { shown.advice.clone() }
            <div class={classes!("transport-words", shown.health.is_violated().then_some("has-violation"))}>
                <p class={classes!("last-event", shown.caption.is_wrong.then_some("wrong"))}>{ shown.caption.text.clone() }</p>
                <span class="place" data-place={shown.place.0.to_string()}>{ place(shown) }</span>
                { shown.health.html(actions) }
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
