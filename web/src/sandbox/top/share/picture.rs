//! The Share section for exporting pictures: SVG, PNG, PDF, TikZ, a ZIP of steps, or a GIF.

use std::rc::{Rc, Weak};

use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use gloo::utils::document;
use lightcone_diagram::Theme;
use lightcone_formats::drawing::file::{with_attributes, without_ground};
use lightcone_formats::export::Format;
use lightcone_formats::link::picture::CarriedRun;
use lightcone_formats::link::public::Withheld;
use lightcone_formats::picture::{FRAMES_PER_S, PictureLayout, Screen, Size};
use lightcone_formats::zip::Archive;
use lightcone_raster::film::Film;
use lightcone_sim::order::Key;
use lightcone_sim::recorded::is_recorded;
use lightcone_sim::{Ns, Scenario};
use serde_json::{Map, Value};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::future_to_promise;
use yew::platform::spawn_local;
use yew::prelude::*;

use super::copy::copy_png;
use super::frames::Frames;
use super::{ShareProps, browser};
use crate::base::dom;
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::parts::pick_list::PickList;
use crate::base::task::pause;
use crate::sandbox::diagram::scroll::span_in_sight;
use crate::state::actions::use_actions;
use crate::state::picture;
use crate::state::run::Run;
use crate::state::shown::Plan;

/// Above this many events, the picture is an overview.
const MAX_DETAILED_EVENTS: usize = 3_000;
/// PNG pixels per CSS px, for sharpness on projectors and in print.
const PNG_PIXEL_RATIO: f64 = 2.0;
/// Warn about a picture longer than this, which fits no screen or page.
const STRIP_PX: f64 = 4_000.0;
/// The limit on step pictures per export. More would take hundreds of megabytes.
const MAX_STEPS: usize = 500;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shown {
    /// The run at the playhead.
    Moment,
    /// The run at its end.
    End,
    /// A picture for each step.
    Steps,
    /// The playhead going through the run.
    Film,
}

const CONTENT_CHOICES: [(Shown, &str, &str); 4] = [
    (Shown::Moment, "moment", "This moment"),
    (Shown::End, "end", "The whole run"),
    (Shown::Steps, "steps", "A picture for each step"),
    (Shown::Film, "film", "A film of the run (GIF)"),
];
const SIZES: [(Size, &str, &str); 4] = [
    (Size::Natural, "natural", "Natural size"),
    (Size::Slide, "slide", "A slide (16:9)"),
    (Size::Column, "column", "A column of a paper"),
    (Size::Page, "page", "A page"),
];
/// ((theme, whether the background is transparent), name, label)
const THEMES: [((Theme, bool), &str, &str); 5] = [
    ((Theme::Light, false), "light", "Light"),
    ((Theme::Dark, false), "dark", "Dark"),
    ((Theme::Auto, false), "auto", "Reader's setting"),
    ((Theme::Light, true), "on-light", "Transparent, on light"),
    ((Theme::Dark, true), "on-dark", "Transparent, on dark"),
];

#[derive(Clone, Debug, PartialEq)]
struct Choice {
    shown: Shown,
    size: Size,
    theme: Theme,
    is_transparent: bool,
    /// The start and end times, as typed.
    span: (String, String),
    /// Whether choosing the size of a slide should also switch to the whole run. True if the visible part probably
    /// misses what the run is about, as when script entries lie after the playhead.
    prefers_whole_run: bool,
}

impl Choice {
    /// Defaults to the time range that is visible in the diagram.
    fn first(ShareProps { doc, view_state, shown: on_page, .. }: &ShareProps) -> Choice {
        let element = document().query_selector(".scroll").ok().flatten().filter(|_| !doc.is_story());
        let span = on_page.plan().zip(element).and_then(|(Plan(layout), element)| {
            let (from, to) = span_in_sight(&element, &layout);
            let is_part = from > Ns::ZERO || to < layout.time_at(layout.length());
            let ms = |at: Ns| Ns::ms(at.0 / 1_000_000).to_string();
            is_part.then(|| (ms(from), ms(to + Ns::ms(1))))
        });
        let (shown, size, theme) = (Shown::Moment, Size::Natural, Theme::Light);
        let is_over = doc.run.session().trace().step(doc.now).is_none();
        let has_more =
            doc.now.at == Ns::ZERO || doc.scenario.script.iter().any(|entry| entry.at > doc.now.at);
        let is_plain =
            picture::Picture::of(doc, view_state) == picture::Picture::AllMessages && !doc.presenting.quiz;
        Choice {
            shown,
            size,
            theme,
            is_transparent: false,
            span: span.unwrap_or_default(),
            prefers_whole_run: is_plain && (is_over || has_more),
        }
    }

    fn span(&self) -> (Option<Ns>, Option<Ns>) {
        let (from, to) = (time(&self.span.0), time(&self.span.1));
        (from, to.filter(|to| from.is_none_or(|from| from < *to)))
    }

    /// Lays out the run as `lightcone draw` does.
    fn lay(
        &self,
        run: &Run,
        view: &Map<String, Value>,
        quiz: bool,
        now: Key,
    ) -> Option<(Screen, Rc<PictureLayout>)> {
        let mut screen = Screen::of(view, quiz).ok()?;
        let is_story = screen.shows_story && matches!(self.shown, Shown::Moment | Shown::End);
        let drawing = &mut screen.picture;
        (drawing.size, drawing.theme) = (self.size, self.theme);
        (drawing.from, drawing.to) = self.span();
        drawing.view.overview = !is_story && count_events_in_span(run, self.span()) > MAX_DETAILED_EVENTS;
        let laid = match self.shown {
            Shown::Moment | Shown::End => screen.still(&*run.session(), now),
            Shown::Steps | Shown::Film => screen.lay(&*run.session()),
        };
        Some((screen, Rc::new(laid)))
    }
}

fn count_events_in_span(run: &Run, (from, to): (Option<Ns>, Option<Ns>)) -> usize {
    let session = run.session();
    let until =
        |at: Option<Ns>, none: usize| at.map_or(none, |at| session.trace().count_until(Key::end_of(at)));
    until(to, run.events()).saturating_sub(until(from, 0))
}

/// The file name without extension: the title of the log or the demo, or else the protocol.
fn name(scenario: &Scenario) -> String {
    let title = scenario.params.get("title").and_then(Value::as_str).filter(|_| is_recorded(scenario));
    let usual = super::names::stem(scenario);
    let stem = title.and_then(|title| title.split(['.', ',']).next()).unwrap_or(&usual);
    let plain = |c: char| if c.is_alphanumeric() || matches!(c, '-' | '_') { c } else { '-' };
    stem.trim().chars().take(60).map(plain).collect()
}

fn time(written: &str) -> Option<Ns> {
    written.parse().ok()
}

#[component]
pub fn Picture(props: &ShareProps) -> Html {
    let choice = use_state_eq(|| Choice::first(props));
    // Dropped on unmount, which cancels any export in progress.
    let open = use_memo((), |()| Rc::new(()));
    let status = use_state_eq(String::new);
    let includes_run = use_state_eq(|| true);
    let is_hosted = use_actions().config.is_hosted;
    let doc = &props.doc;
    let end = Key::end_of(doc.scenario.until);
    let now = if choice.shown == Shown::Moment { doc.now } else { end };
    let laid = use_memo(
        (
            doc.run.clone(),
            props.on_screen(),
            doc.presenting.quiz,
            (*choice).clone(),
            (choice.size == Size::Slide || doc.is_story()).then_some(now),
        ),
        |(run, view, quiz, choice, _)| choice.lay(run, view, *quiz, now),
    );
    // Each new layout has a new address, so the pointer serves as the memo key.
    let place = (*laid).as_ref().map(|(_, laid)| Rc::as_ptr(laid));
    let drawn = use_memo((place, now), |_| {
        let svg = (*laid).as_ref().map(|(_, laid)| laid.svg(&*doc.run.session(), now)).unwrap_or_default();
        let svg = if choice.is_transparent { without_ground(&svg) } else { svg };
        (format!("data:image/svg+xml,{}", js_sys::encode_uri_component(&svg)), svg)
    });
    let carried = use_memo((place, now, doc.hides()), |_| {
        let (screen, _) = (*laid).as_ref().filter(|_| matches!(choice.shown, Shown::Moment | Shown::End))?;
        // A screen shows neither that a lab has set its run as a task, nor that a presentation hides the future.
        Some(match () {
            () if is_hosted => Err(Withheld::Exercise),
            () if doc.hides() => Err(Withheld::HiddenFuture),
            () => CarriedRun::of(&doc.scenario, &*doc.run.session(), screen, now),
        })
    });
    let Some((screen, laid)) = (*laid).clone() else {
        return html! { <p>{ "This view cannot be drawn." }</p> };
    };
    let (sight, svg) = (*drawn).clone();
    let is_whole = choice.span() == (None, None);
    let is_strip = is_whole && choice.size == Size::Natural && laid.length() > STRIP_PX;
    let saving = Saving {
        is_transparent: choice.is_transparent,
        carried: (*carried).clone().and_then(Result::ok).filter(|_| *includes_run),
        laid: laid.clone(),
        run: doc.run.clone(),
        name: name(&doc.scenario),
        screen,
        now,
        status: status.setter(),
        wanted: Rc::downgrade(&open),
    };
    let steps = if choice.shown == Shown::Steps { laid.steps(&*doc.run.session()).len() } else { 0 };
    let too_many = steps > MAX_STEPS;
    let warning = laid.warning(&*doc.run.session(), now);
    html! {
        <>
            { options(&choice, &status) }
            <img class="share-sight" src={sight} alt="The picture" />
            { props.omissions() }
            <p class="small" hidden={!is_strip}>{ "The whole run makes a very long picture. Enter a start and an end time, or choose a size." }</p>
            <p class="small" hidden={warning.is_none()}>{ warning.as_ref().map(|warning| format!("{warning}. Choose a shorter part of the run.")) }</p>
            <p class="small" hidden={!laid.lacks_evidence()}>{ "The picture has no room for all of the evidence. Choose a larger size, or save slides." }</p>
            <p class="small" hidden={steps == 0}>{ format!("{steps} pictures{}", if too_many { format!(": too many at once. Enter a start and an end time that cover at most {MAX_STEPS}.") } else { ".".to_owned() }) }</p>
            <div>{ (*carried).as_ref().map(|carried| run_option(carried, &includes_run)) }</div>
            <div class="row" hidden={too_many}>{ buttons(choice.shown, svg, &saving) }</div>
            <p role="status" class="told">{ (*status).clone() }</p>
        </>
    }
}

fn options(choice: &UseStateHandle<Choice>, status: &UseStateHandle<String>) -> Html {
    let set = |change: fn(&mut Choice, String)| {
        let (choice, status) = (choice.clone(), status.setter());
        Callback::from(move |value: String| {
            let mut next = (*choice).clone();
            change(&mut next, value);
            next.prefers_whole_run &= next.shown == Shown::Moment && next.span == choice.span;
            if next.prefers_whole_run && next.size == Size::Slide {
                (next.shown, next.span, next.prefers_whole_run) = (Shown::End, Default::default(), false);
            }
            status.set(String::new());
            choice.set(next);
        })
    };
    let time = |label: &'static str, hint: &'static str, written: &str, change: fn(&mut Choice, String)| {
        let onchange = set(change).reform(|event: Event| dom::value(&event));
        let wrong = (!written.trim().is_empty() && time(written).is_none()).then_some("true");
        html! { <input type="text" size="7" placeholder={hint} value={written.to_owned()} aria-label={label} aria-invalid={wrong} title="a time such as 300ms" {onchange} /> }
    };
    html! {
        <div class="share-options">
            { list("Show", &CONTENT_CHOICES, choice.shown, set(|choice, word| {
                choice.shown = chosen(&CONTENT_CHOICES, &word);
                if choice.shown == Shown::End {
                    choice.span = Default::default();
                }
            })) }
            { list("For", &SIZES, choice.size, set(|choice, word| choice.size = chosen(&SIZES, &word))) }
            { list("Colours", &THEMES, (choice.theme, choice.is_transparent), set(|choice, word| (choice.theme, choice.is_transparent) = chosen(&THEMES, &word))) }
            <span class="pick-label">{ "Part" }</span>
            <span class="row">
                { time("From", "start", &choice.span.0, |choice, written| choice.span.0 = written) }
                { "to" }
                { time("To", "end", &choice.span.1, |choice, written| choice.span.1 = written) }
            </span>
        </div>
    }
}

fn run_option(carried: &Result<CarriedRun, Withheld>, is_on: &UseStateHandle<bool>) -> Html {
    let onchange = {
        let is_on = is_on.setter();
        Callback::from(move |event: Event| is_on.set(dom::ticked(&event)))
    };
    match carried {
        Ok(_) => html! {
            <label class="tick"><input type="checkbox" checked={**is_on} {onchange} /><span>{ "Include the run, so an SVG or PNG opens here again" }</span></label>
        },
        Err(reason) => {
            html! { <p class="small">{ format!("Lightcone cannot open the saved file: {reason}.") }</p> }
        }
    }
}

/// Renders a dropdown from a table of (value, name, label).
pub(super) fn list<T: Copy + PartialEq>(
    label: &'static str,
    table: &[(T, &'static str, &'static str)],
    value: T,
    onpick: Callback<String>,
) -> Html {
    let choices: Vec<(AttrValue, AttrValue)> =
        table.iter().map(|&(_, name, words)| (name.into(), words.into())).collect();
    let name = table.iter().find(|(one, ..)| *one == value).map_or("", |&(_, name, _)| name);
    html! { <PickList {label} {choices} value={name} {onpick} /> }
}

pub(super) fn chosen<T: Copy>(table: &[(T, &str, &str)], name: &str) -> T {
    table.iter().find(|(_, one, _)| *one == name).unwrap_or(&table[0]).0
}

/// The state of a background export.
#[derive(Clone)]
struct Saving {
    is_transparent: bool,
    carried: Option<CarriedRun>,
    laid: Rc<PictureLayout>,
    run: Run,
    name: String,
    screen: Screen,
    now: Key,
    status: UseStateSetter<String>,
    /// Cannot be upgraded once the section is closed, which cancels the export.
    wanted: Weak<()>,
}

fn buttons(shown: Shown, svg: String, saving: &Saving) -> Html {
    let button = |sign, word: &'static str, does: fn(Saving, String)| {
        let (saving, svg) = (saving.clone(), svg.clone());
        Button::new(sign, word, Callback::from(move |_| does(saving.clone(), svg.clone()))).worded()
    };
    match shown {
        Shown::Moment | Shown::End => html! {
            <>
                { button(Sign::Save, "Save SVG", |saving, svg| saving.svg(&svg)).class("strong").html() }
                { button(Sign::Save, "Save PNG", |saving, svg| saving.go(move |saving| async move { saving.png(&svg).await })).html() }
                { button(Sign::Copy, "Copy picture", Saving::copy).html() }
                { button(Sign::Save, "Save TikZ", |saving, _| saving.tikz()).html() }
                { button(Sign::Copy, "Print or PDF", |saving, svg| saving.go(move |_| async move { browser::print(&[svg]).await })).html() }
            </>
        },
        Shown::Steps => html! {
            <>
                { button(Sign::Save, "Save all (ZIP)", |saving, _| saving.go(|saving| async move { saving.archive().await })).class("strong").html() }
                { button(Sign::Copy, "Print or PDF", |saving, _| saving.go(|saving| async move {
                    let mut steps = Vec::new();
                    let all = saving.steps(|_, svg| {
                        steps.push(svg);
                        Ok(())
                    }).await?;
                    if all { browser::print(&steps).await } else { Ok(()) }
                })).html() }
            </>
        },
        Shown::Film => {
            button(Sign::Save, "Save GIF", |saving, _| saving.go(|saving| async move { saving.film().await }))
                .class("strong")
                .html()
        }
    }
}

fn file(data: &str, kind: &str) -> Blob {
    Blob::new_with_options(data, Some(kind))
}

impl Saving {
    fn go<F: Future<Output = Result<(), JsValue>> + 'static>(self, work: impl FnOnce(Saving) -> F + 'static) {
        spawn_local(async move {
            let status = self.status.clone();
            if work(self).await.is_err() {
                status.set("Your browser could not draw that: it may be too large. Try SVG.".to_owned());
            }
        });
    }

    fn hand_over(&self, ending: &str, file: Blob) {
        dom::hand_over(&format!("{}.{ending}", self.name), file);
    }

    fn svg(&self, svg: &str) {
        let mut svg = with_attributes(svg);
        if let Some(run) = &self.carried {
            svg = run.add_to_svg(&svg);
        }
        self.hand_over("svg", file(&svg, "image/svg+xml"));
    }

    async fn png(&self, svg: &str) -> Result<(), JsValue> {
        let mut png = browser::png(svg, PNG_PIXEL_RATIO).await?;
        if let Some(run) = &self.carried {
            let bytes = read_as_bytes(&png).await.map_err(|error| error.to_string())?;
            png = Blob::new_with_options(run.add_to_png(&bytes).as_slice(), Some("image/png"));
        }
        self.hand_over("png", png);
        Ok(())
    }

    fn copy(self, svg: String) {
        let png = future_to_promise(async move { Ok(browser::png(&svg, PNG_PIXEL_RATIO).await?.into()) });
        spawn_local(async move {
            let refused = "Your browser did not copy the picture. Save it as PNG instead.";
            self.status.set(copy_png(&png).await.map_or(refused, |()| "Copied.").to_owned());
        });
    }

    fn tikz(&self) {
        let text = self.screen.tikz(&*self.run.session(), self.now);
        self.status.set(Format::Tikz.warning(&text).unwrap_or_default());
        self.hand_over("tex", file(&text, "text/x-tex"));
    }

    fn draw(&self, now: Key) -> String {
        let svg = self.laid.svg(&*self.run.session(), now);
        if self.is_transparent { without_ground(&svg) } else { svg }
    }

    /// Passes each step's number (from 1) and SVG to `take`, yielding and reporting progress in between. Returns
    /// `false` if cancelled.
    async fn steps(
        &self,
        mut take: impl FnMut(usize, String) -> Result<(), JsValue>,
    ) -> Result<bool, JsValue> {
        let moments = self.laid.steps(&*self.run.session());
        for (index, &now) in moments.iter().enumerate() {
            pause(|| self.status.set(format!("Picture {} of {}…", index + 1, moments.len()))).await;
            if self.wanted.upgrade().is_none() {
                return Ok(false);
            }
            take(index + 1, self.draw(now))?;
        }
        self.status.set(String::new());
        Ok(true)
    }

    async fn archive(&self) -> Result<(), JsValue> {
        let mut archive = Archive::default();
        let add = |number: usize, svg: String| {
            let name = format!("{}-{number:04}.svg", self.name);
            archive.add(&name, &with_attributes(&svg)).map_err(|error| JsValue::from(error.to_string()))
        };
        if self.steps(add).await? {
            let archive = archive.finish().map_err(|error| error.to_string())?;
            self.hand_over("zip", Blob::new_with_options(archive.as_slice(), Some("application/zip")));
        }
        Ok(())
    }

    async fn film(&self) -> Result<(), JsValue> {
        let moments = self.laid.film();
        let (Some(&last), half) = (moments.last(), moments[moments.len() / 2]) else { return Ok(()) };
        let mut frames = Frames::new(self.screen.picture.theme, self.laid.size())?;
        let (width, height) = frames.size();
        let mut draw = |now: Key| frames.draw(&self.laid.shapes(&*self.run.session(), now));
        // Build the palette from the last frame and a middle one, which has faint colours that the last frame lacks.
        let end = draw(last)?;
        pause(|| self.status.set("Choosing the colours…".to_owned())).await;
        let middle = draw(half)?;
        pause(|| ()).await;
        let text = |error: &dyn std::fmt::Display| JsValue::from(error.to_string());
        let mut film = Film::new(width, height, FRAMES_PER_S, &[&end[..], &middle].concat())
            .map_err(|error| text(&error))?;
        for (index, &now) in moments.iter().enumerate().take(moments.len() - 1) {
            pause(|| self.status.set(format!("Frame {} of {}…", index + 1, moments.len()))).await;
            if self.wanted.upgrade().is_none() {
                return Ok(());
            }
            film.add(&draw(now)?).map_err(|error| text(&error))?;
        }
        let film = film.finish(&end).map_err(|error| text(&error))?;
        self.hand_over("gif", Blob::new_with_options(film.as_slice(), Some("image/gif")));
        self.status.set("Saved.".to_owned());
        Ok(())
    }
}
