//! Draws the player's current beat for the audience, and describes it in the presenter window.

mod caption;
mod fit;

use lightcone_labs::paragraphs;
use lightcone_lectures::{Beat, Content, intro};
use lightcone_sim::order::Key;
use lightcone_web::base::hooks::store::{use_store, use_store_by};
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::player::Player;
use lightcone_web::player::channel::{NOT_OPENED, PresenterState, use_channel};
use lightcone_web::player::stage::over_all;
use lightcone_web::state::code;
use lightcone_web::state::lecture::{Caption, PlayerCommand};
use yew::prelude::*;

use self::caption::LabSlide;

#[derive(Clone, Properties, PartialEq)]
pub struct SlideProps {
    pub player: Player,
    pub execute: Callback<PlayerCommand>,
    /// A link that the last beat offers.
    pub onward: Option<Html>,
    /// Whether the reader has edited this step's run, which the presentation does not show.
    #[prop_or_default]
    pub is_edited: bool,
}

impl SlideProps {
    fn onward(&self) -> Option<Html> {
        self.onward.clone().filter(|_| self.player.is_at_end())
    }
}

pub fn classes(player: &Player) -> Option<Classes> {
    let lecture = player.actions.lecture.get();
    let has_no_run = matches!(player.beat().content, Content::Words { .. });
    lecture.on.then(|| {
        classes!(
            "lecturing",
            has_no_run.then_some("no-run"),
            lecture.laser.then_some("pointing"),
            player.is_on_detour().then_some("detour")
        )
    })
}

#[component]
pub fn Slide(props: &SlideProps) -> Html {
    let (player, beat) = (&props.player, props.player.beat());
    use_store(&player.sequence.position);
    use_store(&player.actions.lecture);
    use_store(&player.actions.scenes);
    use_memo(player.clone(), Player::track_edits);
    let doc = use_store(&player.actions.doc);
    let text = match &beat.content {
        Content::Lab(beat) => {
            return html! { <LabSlide key={&*beat.id} slide={props.clone()} beat={beat.clone()} /> };
        }
        Content::Words { heading, text } => html! {
            <><h1 hidden={heading.is_empty()}>{ heading }</h1><p>{ text }</p><p>{ props.onward() }</p></>
        },
        Content::Story(story) => {
            let stop = &story.stops[beat.press];
            // The keys j and l may have moved the playhead away from this beat's moment, where its prepared caption
            // applies.
            let is_at_stop = stop.document.playhead.is_some_and(|at| at.at == doc.now.at);
            let (first, more) = match stop.says.split_first().filter(|_| is_at_stop) {
                Some((first, more)) => (first.clone().into(), more.join(" ")),
                None => (Caption::at(&*doc.run.session(), doc.now).text, String::new()),
            };
            html! {
                <>
                    <p class="caption-step">{ place_in_item(beat) }</p>
                    <h1 class="event-caption">{ first }</h1>
                    <p class="caption-question">{ more }</p>
                </>
            }
        }
    };
    framed(props, None, html! { <div class="caption-told" aria-live="polite">{ text }</div> })
}

pub(crate) fn place_in_item(beat: &Beat) -> String {
    format!("{} · {} of {}", beat.label, beat.press + 1, beat.presses)
}

/// Returns the caption of the event at the playhead while the presenter is on a detour, and `None`
/// otherwise.
#[hook]
fn use_detour(player: &Player) -> Option<Caption> {
    let is_on_detour = player.is_on_detour();
    let doc = use_store_by(&player.actions.doc, move |doc| {
        (doc.run.clone(), is_on_detour.then(|| (doc.now, doc.notice.clone())))
    });
    is_on_detour.then(|| match doc.notice.clone() {
        Some(text) => Caption { text, is_wrong: false },
        None => Caption::at(&*doc.run.session(), doc.now),
    })
}

/// Adds the buttons, the dark screen and the pointer dot to a slide's text. `part` names the kind of a lab's beat.
fn framed(props: &SlideProps, part: Option<&'static str>, text: Html) -> Html {
    let player = &props.player;
    let lecture = *player.actions.lecture.get();
    let press = |order: PlayerCommand| props.execute.reform(move |_: MouseEvent| order);
    let onward = part.and_then(|_| props.onward());
    let has_why = player.has_tools() && player.beat().open_question().is_none();
    let actions = player.actions.clone();
    let onwhy = Callback::from(move |_| actions.ask_why());
    html! {
        <div class="caption-place">
            <section class="caption-lab" aria-label="Lecture" data-beat={part} data-lecture={if lecture.black { "black" } else { "on" }}>
                { text }
                <div class="caption-buttons">
                    <p class="small" role="status">{ lecture.is_blocked.then_some(NOT_OPENED) }</p>
                    <div class="row" role="group" aria-label="Lecture">
                        <button type="button" class="button" title="Why this, or why not yet? (y)" hidden={!has_why} onclick={onwhy}>{ "Why?" }</button>
                        <button type="button" class="button" title="Take this run to the sandbox's tools, and come back (i)" hidden={!player.has_tools()} onclick={press(PlayerCommand::Detour)}>{ "What if…" }</button>
                        <span hidden={onward.is_none()}>{ onward }</span>
                        <button type="button" class="button quiet" aria-label="Previous part" title="Previous part (←, Page Up)" onclick={press(PlayerCommand::StepBack)}>{ icon(Sign::StepBack) }</button>
                        <button type="button" class="button quiet" aria-label="Next part" title="Next part (→, Space, Page Down)" onclick={press(PlayerCommand::Step)}>{ icon(Sign::Step) }</button>
                        <button type="button" class="button quiet" aria-label="Notes" title="A second window with notes (n)" onclick={press(PlayerCommand::Notes)}>{ icon(Sign::Screen) }</button>
                        <button type="button" class="button quiet" aria-label="End the lecture" title="End the lecture (Esc)" onclick={press(PlayerCommand::Present)}>{ icon(Sign::Cross) }</button>
                    </div>
                </div>
                { (!player.is_on_detour()).then(|| over_all(lecture)) }
            </section>
        </div>
    }
}

/// Keeps the presenter window up to date, and passes its commands to `execute`. `whole` is "lab" or "lecture", and `place` describes
/// the player's position in it.
#[hook]
pub(crate) fn use_presenter_window(
    player: &Player,
    whole: &'static str,
    place: fn(&Player) -> String,
    execute: Callback<PlayerCommand>,
) {
    let lecture = *player.actions.lecture.get();
    let index = player.index();
    let detour = use_detour(player);
    let notes = use_memo((lecture.window, index), |(window, _)| window.map(|_| notes(player.beat())));
    let presenter_state = (*notes).clone().map(|prose| {
        let (place, now) = (place(player), sentence(player.beat()));
        let (place, now, next) = match (detour, player.beats().get(index + 1)) {
            (Some(detour), _) => (
                format!("detour from {place}"),
                detour.text.to_string(),
                format!("The next event of this run. Escape returns to: {now}"),
            ),
            (None, None) => (place, now, format!("The {whole} is over.")),
            (None, Some(next)) if next.press == 0 => (place, now, format!("Next item: {}", next.label)),
            (None, Some(next)) => (place, now, sentence(next)),
        };
        PresenterState {
            title: player.beats()[0].label.clone(),
            place,
            now,
            next,
            prose,
            black: lecture.black,
            ..PresenterState::default()
        }
    });
    use_channel(lecture.window, presenter_state, execute);
}

/// The presenter's notes for a beat. If a later step asks a question about the lab's first run, they include the lab's
/// opening paragraphs, which introduce that run.
fn notes(beat: &Beat) -> Vec<String> {
    let mut notes = beat.notes(&code::loaded());
    if let Some(beat) = beat.in_lab().filter(|beat| beat.step > 0) {
        notes.extend(paragraphs(&intro(&beat.lab, beat.step, beat.first_step)));
    }
    notes
}

/// Returns the beat's own sentence, or else the caption of its last event.
fn sentence(beat: &Beat) -> String {
    match (beat.sentence(), &beat.content) {
        (None, Content::Story(story)) => {
            let at = story.stops[beat.press].document.playhead.unwrap_or(Key::START);
            Caption::at(&*story.run, at).text.to_string()
        }
        (sentence, _) => sentence.unwrap_or_default(),
    }
}
