//! What the audience reads for each kind of item.

use lightcone_labs::Beat;
use lightcone_lectures::Story;
use lightcone_sim::order::Key;
use lightcone_web::lab::stage;
use lightcone_web::lecture::stage::over_all;
use lightcone_web::transport::caption::Caption as Sentence;
use yew::prelude::*;

use super::Spot;
use super::deck::{Content, Deck};
use crate::course::Known;
use crate::lab::charts::Charts;
use crate::lab::controls::{Moved, use_controls};
use crate::lab::frame::Frame;
use crate::lecture::caption::keys;
use crate::lecture::{Caption, Lecturing};

/// Properties of [`LabPart`].
#[derive(Properties, PartialEq)]
pub struct LabProps {
    /// The lab.
    pub known: Known,
    /// The step, from 0.
    pub step: usize,
    /// The step at which the lecture enters the lab.
    pub first_step: usize,
    /// What is shown of it.
    pub beat: Beat,
    /// The playhead of the sandbox.
    pub now: Option<Key>,
    /// The sandbox.
    pub frame: Frame,
    /// The settings of the step's controls.
    pub moved: UseStateHandle<Option<Moved>>,
    /// The presentation.
    pub lecturing: Lecturing,
}

/// A lab's charts and caption.
#[component]
pub fn LabPart(props: &LabProps) -> Html {
    let LabProps { known, frame, moved, lecturing, .. } = props;
    let (step, beat, of) = (props.step, props.beat, &known.lab.steps[props.step]);
    let is_asked = of.prediction.is_some() && matches!(beat, Beat::Tell | Beat::Table | Beat::Ask);
    let controls = use_controls(frame, known, step, moved, is_asked, true);
    let onrun = use_callback(frame.clone(), |scenario, frame| frame.open(&stage::whole(scenario)));
    let ongo = use_callback(frame.clone(), |at, frame| {
        frame.document().iter().for_each(|made| frame.show(&stage::at(made, Key::end_of(at), None)));
    });
    let charts = Charts { step: (of, step), controls: &controls, now: props.now.map(|key| key.at), ongo };
    let charts = charts.before_audience(beat).filter(|_| lecturing.detour.is_none());
    html! {
        <>
            <div class="lecture-charts" hidden={charts.is_none()}>{ charts }</div>
            <div class="caption-place">
                <Caption known={known.clone()} {step} first_step={props.first_step} {beat} is_edited=false {controls} lecturing={lecturing.clone()} {onrun} />
            </div>
        </>
    }
}

/// The main sentence of a stop, and those that follow it. `now` is the playhead, which the keys j and l may have moved.
pub fn sentences(story: &Story, press: usize, now: Option<Key>) -> (String, &[String]) {
    let stop = &story.stops[press];
    let at = stop.document.playhead.unwrap_or(Key::START);
    let now = now.unwrap_or(at);
    match stop.says.split_first().filter(|_| now.at == at.at) {
        Some((first, more)) => (first.clone(), more),
        None => (Sentence::at(&*story.run, now).text.to_string(), &[]),
    }
}

/// Properties of [`StoryPart`].
#[derive(Properties, PartialEq)]
pub struct StoryProps {
    /// The slides.
    pub deck: Deck,
    /// The place in them.
    pub spot: Spot,
    /// That place in words.
    pub place: String,
    /// The playhead of the sandbox.
    pub now: Option<Key>,
    /// The presentation.
    pub lecturing: Lecturing,
}

/// The caption of a lesson, a run or a sketch.
#[component]
pub fn StoryPart(props: &StoryProps) -> Html {
    let StoryProps { deck, spot, place, now, lecturing } = props;
    let Content::Story(story) = &deck.0[spot.0].content else { return html! { <div /> } };
    let (first, more) = match &lecturing.detour {
        Some(happened) => (happened.text.to_string(), &[][..]),
        None => sentences(story, spot.1, *now),
    };
    let content = html! {
        <>
            <p class="caption-step"><strong class="detour-mark" hidden={lecturing.detour.is_none()}>{ "Detour" }</strong>{ " " }{ place }</p>
            <h1 class="detour-caption">{ first }</h1>
            <p class="caption-question">{ more.join(" ") }</p>
        </>
    };
    caption(content, lecturing)
}

/// A slide without a diagram.
pub fn words((heading, text): (&str, &str), onward: Option<Html>, lecturing: &Lecturing) -> Html {
    caption(
        html! { <><h1 hidden={heading.is_empty()}>{ heading }</h1><p>{ text }</p><p>{ onward }</p></> },
        lecturing,
    )
}

fn caption(content: Html, lecturing: &Lecturing) -> Html {
    html! {
        <div class="caption-place">
            <section class="caption-lab" aria-label="Lecture" data-lecture={if lecturing.lecture.black { "black" } else { "on" }}>
                <div class="caption-told" aria-live="polite">{ content }</div>
                { keys(lecturing, "Back to the lecture", None) }
                { over_all(lecturing.lecture) }
                <div class="pointing-over" hidden={!lecturing.lecture.laser} />
            </section>
        </div>
    }
}
