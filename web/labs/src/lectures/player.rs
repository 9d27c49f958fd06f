//! Presents a lecture. One sandbox frame and one channel to the presenter window serve all its items.

use std::rc::Rc;

use gloo::utils::window;
use lightcone_lectures::Lecture;
use lightcone_web::lecture::channel::{Slip, open_window, use_channel};
use lightcone_web::lecture::state::{Lecture as Audience, LectureAction};
use lightcone_web::{dom, keep};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::deck::{Content, Deck};
use super::parts::{LabPart, StoryPart, sentences, words};
use super::{Spot, go, href, parse};
use crate::lab::frame::{Frame, use_document, use_frame};
use crate::lab::keys::use_keys;
use crate::lab::staging::before_audience;
use crate::lecture::detour::{self, use_detour};
use crate::lecture::{Command, Lecturing, notes, obeying};

/// The tab keeps the presenter window's number here, so that the window still works after a reload.
const NOTES: &str = "lightcone.lecture.notes";
/// The tab keeps the route of the last place here.
pub const LAST: &str = "lightcone.lecture.last";

/// Properties of [`Loading`].
#[derive(Clone, Properties, PartialEq)]
pub struct Props {
    /// The lecture's address.
    pub address: AttrValue,
    /// The lecture.
    pub lecture: Rc<Lecture>,
    /// The place that the address asks for.
    pub spot: Spot,
}

/// The presentation, once its items are here.
#[component]
pub fn Loading(props: &Props) -> Html {
    let deck = use_state_eq(|| None);
    use_effect_with(props.lecture.clone(), {
        let set = deck.setter();
        move |lecture| {
            let lecture = lecture.clone();
            spawn_local(async move { set.set(Some(Deck::load(&lecture).await)) });
        }
    });
    match (*deck).clone() {
        Some(deck) => {
            html! { <Player address={props.address.clone()} spot={deck.clamp(props.spot)} deck={deck.clone()} /> }
        }
        None => {
            html! { <main class="waiting"><p role="status">{ format!("Loading “{}”…", props.lecture.title) }</p></main> }
        }
    }
}

#[derive(Clone, Properties, PartialEq)]
struct PlayerProps {
    address: AttrValue,
    spot: Spot,
    deck: Deck,
}

#[component]
fn Player(props: &PlayerProps) -> Html {
    let PlayerProps { address, spot, deck } = props;
    let (node, moved) = (use_node_ref(), use_state_eq(|| None));
    let onopen = use_callback(moved.setter(), |(), moved| moved.set(None));
    let frame = use_frame(&node, onopen).bare(true);
    let (lecturing, number) = use_lecturing(props, &frame);
    use_keys(&frame, true, lecturing.obey.clone());
    use_effect_with((deck.clone(), *spot, lecturing.returns), {
        let (frame, address) = (frame.clone(), address.clone());
        move |(deck, spot, _)| {
            keep::set(LAST, &href(&address, Some(*spot)));
            match &deck.0[spot.0].content {
                Content::Words(..) => {}
                Content::Lab(known, beats) => {
                    let (step, beat) = beats[spot.1];
                    frame.open(&before_audience(&known.lab, step, beat));
                }
                Content::Story(story) => frame.open(&story.stops[spot.1].document),
            }
        }
    });
    let now = use_document(&frame, (spot.0, spot.1 as u32, true)).and_then(|made| made.playhead);
    let slip = lecturing.lecture.notes.then(|| slip(deck, *spot, &lecturing));
    use_channel(number, slip, obeying(&lecturing.obey));
    let (slide, key) = (&deck.0[spot.0], spot.0.to_string());
    let place = place(deck, *spot);
    let part = match slide.content.clone() {
        Content::Words(heading, text) => {
            let onward = next_lecture(address).filter(|_| spot.0 + 1 == deck.0.len());
            words((&heading, &text), onward, &lecturing)
        }
        Content::Lab(known, beats) => {
            let (step, beat) = beats[spot.1];
            html! { <LabPart {key} {known} {step} first_step={beats[0].0} {beat} {now} {frame} {moved} lecturing={lecturing.clone()} /> }
        }
        Content::Story(_) => {
            html! { <StoryPart {key} deck={deck.clone()} spot={*spot} {place} {now} lecturing={lecturing.clone()} /> }
        }
    };
    let has_no_run = matches!(slide.content, Content::Words(..));
    let practice = match &slide.content {
        Content::Lab(known, beats) => {
            let (step, beat) = beats[spot.1];
            let exercise = known.lab.steps[step].exercise;
            exercise.map(|practice| html! { <div key={spot.0}>{ crate::class::practice(practice, step, Some(beat)) }</div> })
        }
        _ => None,
    };
    let class = classes!(
        "lab",
        "lecturing",
        "presented",
        has_no_run.then_some("no-run"),
        lecturing.lecture.laser.then_some("pointing"),
        lecturing.detour.as_ref().map(|_| "detour"),
    );
    html! {
        <main {class} data-spot={format!("{}.{}", spot.0, spot.1 + 1)}>
            <section class={classes!("stage-frame", practice.is_some().then_some("practising"))} aria-label="Sandbox">
                <iframe ref={node} title="Sandbox: the run of this item"></iframe>
                <div>{ practice }</div>
            </section>
            <div class="presented-part">{ part }</div>
        </main>
    }
}

/// The state of the presentation, and the number of its presenter window.
#[hook]
fn use_lecturing(props: &PlayerProps, frame: &Frame) -> (Lecturing, u64) {
    let kept = *use_memo((), |()| keep::get(NOTES).and_then(|number| number.parse::<u64>().ok()));
    let number = *use_memo((), |()| kept.unwrap_or_else(dom::chance));
    let audience = use_reducer(|| Audience { on: true, notes: kept.is_some(), ..Audience::default() });
    let (blocked, returns) = (use_state_eq(|| false), use_state_eq(|| 0));
    let has_run = |deck: &Deck, spot: Spot| !matches!(deck.0[spot.0].content, Content::Words(..));
    let detour = use_detour(frame, has_run(&props.deck, props.spot), (props.spot, *returns));
    let (frame, dispatch) = (frame.clone(), audience.dispatcher());
    let (block, back) = (blocked.setter(), returns.setter());
    let given = (props.address.clone(), props.deck.clone(), audience.black, *returns);
    let obey = use_callback(given, move |command, (address, deck, is_dark, returns)| {
        // The address is ahead of what is rendered, so a quick hand loses no press.
        let here = deck.clamp(parse(&dom::fragment()).and_then(|route| route.1).unwrap_or_default());
        // A press takes no entry of the browser's history: Back leaves the lecture.
        let show = |spot| drop(window().location().replace(&href(address, Some(spot))));
        let is_detour = has_run(deck, here) && frame.edited().is_some();
        match command {
            Command::Go(by) if is_detour => detour::step(&frame, by),
            Command::Click(by) if is_detour => detour::leap(&frame, by),
            Command::Go(by) | Command::Click(by) => show(deck.after(here, by)),
            Command::ToStart => show((0, 0)),
            Command::Present | Command::Back if *is_dark => dispatch.dispatch(LectureAction::Black),
            Command::Back if is_detour => back.set(returns + 1),
            Command::Present | Command::Back => {
                dom::full_screen(false);
                go(&href(address, None));
            }
            Command::Black => dispatch.dispatch(LectureAction::Black),
            Command::Laser => dispatch.dispatch(LectureAction::Laser),
            Command::Notes => {
                let is_open = open_window("../", number);
                block.set(!is_open);
                if is_open {
                    keep::set(NOTES, &number.to_string());
                    dispatch.dispatch(LectureAction::Notes);
                }
            }
        }
    });
    (Lecturing { lecture: *audience, beat: 0, blocked: *blocked, detour, returns: *returns, obey }, number)
}

fn place(deck: &Deck, (slide, press): Spot) -> String {
    format!("{} · {} of {}", deck.0[slide].label, press + 1, deck.0[slide].presses())
}

/// After a lecture of the course, a link that presents the next.
fn next_lecture(address: &str) -> Option<Html> {
    let next = format!("course-{}", address.strip_prefix("course-")?.parse::<usize>().ok()? + 1);
    let title = Lecture::at_address(&next).ok()?.title;
    Some(html! { <a href={href(&next, Some((0, 0)))}>{ format!("Next lecture: {title}") }</a> })
}

/// What the presenter window shows.
fn slip(deck: &Deck, spot: Spot, lecturing: &Lecturing) -> Slip {
    let line = |(slide, press): Spot| match &deck.0[slide].content {
        Content::Words(..) => deck.0[slide].label.clone(),
        Content::Lab(known, beats) => notes::line(&known.lab.steps[beats[press].0], beats[press].1),
        Content::Story(story) => sentences(story, press, None).0,
    };
    let slide = &deck.0[spot.0];
    let prose = match &slide.content {
        Content::Words(..) => Vec::new(),
        Content::Lab(known, beats) => {
            let step = beats[spot.1].0;
            notes::prose(&known.lab, step, &known.lab.steps[step])
        }
        Content::Story(story) => story.notes.clone(),
    };
    let next = match deck.after(spot, 1) {
        _ if lecturing.detour.is_some() => {
            format!("The next event of the edited run. Escape returns to: {}", line(spot))
        }
        same if same == spot => "The lecture is over.".to_owned(),
        next if next.0 == spot.0 => line(next),
        next => format!("Next item: {}", deck.0[next.0].label),
    };
    let items = deck.0.len() - 2;
    let is_item = (1..=items).contains(&spot.0);
    Slip {
        title: deck.0[0].label.clone(),
        place: if is_item {
            format!("item {} of {items} · {}", spot.0, place(deck, spot))
        } else {
            String::new()
        },
        now: lecturing.detour.as_ref().map_or_else(|| line(spot), |detour| detour.text.to_string()),
        next,
        prose,
        black: lecturing.lecture.black,
        ..Slip::default()
    }
}
