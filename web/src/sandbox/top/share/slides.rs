//! Saves a run, a lab or a lecture as slides. The code that writes PDF and PowerPoint, and its fonts, load at the first
//! click.

use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use gloo::file::Blob;
use gloo::utils::window;
use lightcone_diagram::Theme;
use lightcone_formats::link::Document;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::{Deck, Slide};
use lightcone_labs::Lab;
use lightcone_lectures::deck::{MAX_SLIDES, NO_LINKS, Pace, SlideMaker, moments};
use lightcone_lectures::{Item, Lecture};
use lightcone_sim::ProtocolEntry;
use lightcone_sim::order::Key;
use yew::prelude::*;

use super::ShareProps;
use super::link::copy;
use super::names::{self, file_stem};
use super::picture::{chosen, list};
use crate::base::icons::Sign;
use crate::base::parts::button::Button;
use crate::base::task::{self, Task};
use crate::base::{dom, lazy};
use crate::state::code;
use crate::state::doc::OpenDocument;
use crate::state::run::Run;

/// The longest run, in events, that can become slides. A slide's layout reads the whole run, and blocks the page meanwhile.
pub const MAX_EVENTS: usize = 50_000;
const NOT_LOADED: &str = "The writer could not be loaded: a download failed. Try again.";
const PACES: [(Pace, &str, &str); 2] =
    [(Pace::Highlights, "highlights", "Each outcome"), (Pace::Steps, "steps", "Each step")];
const END_CHOICES: [(bool, &str, &str); 2] =
    [(false, "moment", "This moment"), (true, "end", "The end of the run")];

pub type Pending<T> = LocalBoxFuture<'static, Result<T, String>>;
/// The downloads for an item of a lecture: its lab, if it names one, and the protocols whose code is loaded.
pub type FetchedItem = (Option<Rc<Lab>>, Vec<ProtocolEntry>);

#[derive(Clone, PartialEq)]
pub enum Source {
    Run(Run, Rc<Document>, Vec<Key>),
    Lab(Rc<str>, Rc<Lab>),
    Lecture(Rc<Lecture>, Callback<Item, Pending<FetchedItem>>),
}

#[derive(Clone, Properties, PartialEq)]
pub struct SaveProps {
    pub title: String,
    pub source: Source,
}

#[derive(Clone)]
struct Job {
    of: SaveProps,
    theme: Theme,
    is_pdf: bool,
    status: UseStateSetter<String>,
    percent: UseStateSetter<usize>,
    latex: UseStateSetter<String>,
}

lazy::chunk! {
    static SAVE: save_slides(Job) -> Pending<String> = |job| Box::pin(job.clone().save());
}

lazy::chunk! {
    static PDF: slides_as_pdf((Job, Rc<Deck>)) -> LocalBoxFuture<'static, (Vec<u8>, String)> = |both| {
        let (job, deck) = both.clone();
        Box::pin(async move { deck.pdf(lightcone_raster::FONTS, &|done, all| job.pause(done, all)).await })
    };
}

/// Whether a run's slides go on past the playhead. An improvised run ends there, but a prepared one has script entries ahead.
pub fn is_prepared(doc: &OpenDocument) -> bool {
    let has_begun = doc.main_beats().first().is_some_and(|&first| first <= doc.now);
    doc.run.session().trace().is_sketch()
        || !has_begun
        || doc.scenario.script.iter().any(|entry| entry.at > doc.now.at)
}

/// The Share section.
#[component]
pub fn Slides(props: &ShareProps) -> Html {
    let doc = &props.doc;
    let session = doc.run.session();
    let trace = session.trace();
    let pace = use_state_eq(|| Pace::Highlights);
    let is_whole = use_state_eq(|| is_prepared(doc));
    let has_rule = use_state_eq(|| crate::sandbox::rule::is_shown() && !doc.is_story());
    if doc.run.events() > MAX_EVENTS {
        return html! { <p>{ "This run has more than 50,000 events, too many for slides. Shorten it, or save a part of it under Picture." }</p> };
    }
    let mut document = Document { view: props.on_screen(), ..Document::from((*doc.scenario).clone()) };
    document.view.insert("rule".to_owned(), (*has_rule).into());
    document.view.remove("pick");
    document.view.insert("story".to_owned(), (doc.is_story() && *pace == Pace::Highlights).into());
    let end = if *is_whole { Key::end_of(doc.scenario.until) } else { doc.now };
    let moments =
        Screen::of(&document.view, true).map_or(Vec::new(), |screen| moments(&*session, &screen, *pace, end));
    let count = match moments.len() {
        1 => "One slide".to_owned(),
        count if count > MAX_SLIDES => format!("The first {MAX_SLIDES} of {count} slides"),
        count => format!("{count} slides"),
    };
    let further = if doc.narration.is_some() { ", and one for the demo's title," } else { "" };
    let title = names::title(&doc.scenario);
    let (set_pace, set_whole, set_rule) = (pace.setter(), is_whole.setter(), has_rule.setter());
    html! {
        <>
            <p>{ format!("{count}{further} in 16:9, with the future hidden. Paging through them plays the run.") }</p>
            <div class="share-options" hidden={trace.is_sketch()}>
                { list("A slide for", &PACES, *pace, Callback::from(move |name: String| set_pace.set(chosen(&PACES, &name)))) }
                { list("Up to", &END_CHOICES, *is_whole, Callback::from(move |name: String| set_whole.set(chosen(&END_CHOICES, &name)))) }
            </div>
            <label class="tick" hidden={session.simulation().pseudocode().is_none()}>
                <input type="checkbox" checked={*has_rule} onchange={move |event: Event| set_rule.set(dom::ticked(&event))} />
                <span>{ "With the rule that each event follows" }</span>
            </label>
            { props.omissions() }
            <SaveSlides {title} source={Source::Run(doc.run.clone(), Rc::new(document), moments)} />
        </>
    }
}

#[component]
pub fn SaveSlides(props: &SaveProps) -> Html {
    let (status, latex, copied) = (use_state_eq(String::new), use_state_eq(String::new), use_state_eq(|| ""));
    let is_dark = use_state_eq(|| false);
    let field = use_node_ref();
    let percent = use_state_eq(|| 0);
    let running = use_state(|| None::<Task>);

    let button = |label: &'static str, is_pdf: bool| {
        let job = Job {
            of: props.clone(),
            theme: if *is_dark { Theme::Dark } else { Theme::Light },
            is_pdf,
            status: status.setter(),
            percent: percent.setter(),
            latex: latex.setter(),
        };
        let running = running.clone();
        let onclick = Callback::from(move |_| {
            if running.is_none() {
                running.set(Some(job.clone().start(running.setter())));
            }
        });
        Button::new(Sign::Save, label, onclick).worded()
    };
    let oncancel = {
        let running = running.setter();
        let status = status.setter();
        Callback::from(move |_| {
            running.set(None);
            status.set("Cancelled.".to_owned());
        })
    };
    let oncopy = {
        let (line, field, copied) = ((*latex).clone(), field.clone(), copied.setter());
        Callback::from(move |_| copy(line.clone(), field.clone(), copied.clone()))
    };
    let set_dark = is_dark.setter();
    let may_have_private_notes = match &props.source {
        Source::Run(_, document, _) => document.scenario.has_private_notes(),
        Source::Lecture(..) => true,
        Source::Lab(..) => false,
    };
    html! {
        <div class="save-slides">
            <p hidden={!may_have_private_notes}>{ "The PowerPoint file is for you: its speaker's notes hold your private notes. The PDF lacks them, so you can give it to students." }</p>
            <label>
                <input type="checkbox" checked={*is_dark} onchange={move |event: Event| set_dark.set(dom::ticked(&event))} />
                <span>{ "On a dark background" }</span>
            </label>
            <div class="row">
                { button("Save PowerPoint", false).class("strong").html() }
                { button("Save PDF for Beamer", true).html() }
            </div>
            <p class="small" aria-live="polite">
                { if status.is_empty() { "PowerPoint gets shapes that you can edit, and speaker's notes. The PDF has no notes." } else { status.as_str() } }
            </p>
            <div class="row" hidden={running.is_none()}>
                <progress max="100" value={percent.to_string()} aria-label="Progress"></progress>
                { Button::new(Sign::Cross, "Cancel", oncancel).worded().html() }
            </div>
            <div>
                if !latex.is_empty() {
                    <p>{ "Put the PDF beside your LaTeX file, and this line between two frames:" }</p>
                    <textarea ref={field} class="link" readonly=true rows="4" aria-label="LaTeX" value={(*latex).clone()} />
                    <div class="row">
                        { Button::new(Sign::Copy, "Copy LaTeX", oncopy).worded().html() }
                        <span role="status" class="told">{ *copied }</span>
                    </div>
                }
            </div>
        </div>
    }
}

/// The sandbox's address, unless only this machine can open it.
pub(super) fn published_address() -> Option<String> {
    let host = window().location().hostname().ok()?;
    let is_local = host.ends_with("localhost")
        || host.starts_with("127.")
        || ["[::1]", "[::]", "0.0.0.0"].contains(&host.as_str());
    Some(dom::home()).filter(|address| address.starts_with("http") && !is_local)
}

impl Job {
    fn start(self, running: UseStateSetter<Option<Task>>) -> Task {
        self.status.set("Drawing the slides…".to_owned());
        self.percent.set(0);
        Task::spawn(async move {
            self.status.set(match SAVE.fetch().await {
                Ok(save) => save(&self).await.unwrap_or_else(|why| why),
                Err(_) => NOT_LOADED.to_owned(),
            });
            running.set(None);
        })
    }

    /// The job's [`Pause`](lightcone_sim::pauses::Pause).
    fn pause(&self, done: usize, all: usize) -> LocalBoxFuture<'static, ()> {
        let percent = self.percent.clone();
        task::showing(move |new| percent.set(new))(done, all)
    }

    /// Builds and downloads the slides. Returns the status message to show afterwards.
    async fn save(self) -> Result<String, String> {
        let slides = self.slides().await.map_err(|why| format!("The slides could not be drawn: {why}"))?;
        let deck = Rc::new(Deck::new(&self.of.title, self.theme, slides));
        let name = format!("{}.{}", file_stem(&deck.title), if self.is_pdf { "pdf" } else { "pptx" });

        self.status.set("Writing the file…".to_owned());
        let (bytes, missing) = match self.is_pdf {
            true => PDF.fetch().await.map_err(|_| NOT_LOADED)?(&(self.clone(), deck.clone())).await,
            false => (deck.pptx(&|done, all| self.pause(done, all)).await?, String::new()),
        };
        dom::hand_over(&name, Blob::new_with_options(bytes.as_slice(), Some("application/octet-stream")));
        self.latex.set(if self.is_pdf { deck.beamer_frame(&name) } else { String::new() });
        let mut sentences = vec![format!("Saved {name}.")];
        sentences.extend(deck.warning());
        if let Source::Lab(_, lab) = &self.of.source {
            sentences.extend(lab.export_warning());
        }
        if published_address().is_none() {
            sentences.push(
                "The slides do not link to the live run, because only this machine can open this page."
                    .to_owned(),
            );
        } else if matches!(self.of.source, Source::Run(..)) && deck.slides.iter().all(|it| it.link.is_none())
        {
            sentences.push(NO_LINKS.to_owned());
        }
        if !missing.is_empty() {
            sentences.push(format!(
                "The PDF's font lacks {missing}. PowerPoint and the command line use your machine's fonts."
            ));
        }
        Ok(sentences.join(" "))
    }

    #[expect(clippy::await_holding_refcell_ref, reason = "a run that is borrowed waits with its next slice")]
    async fn slides(&self) -> Result<Vec<Slide>, String> {
        let (registry, address) = (code::loaded(), published_address());
        let pause = |done, all| self.pause(done, all);
        let maker = SlideMaker::new(&registry, self.theme, address.as_deref()).pausing(&pause);
        match &self.of.source {
            Source::Run(run, document, moments) => {
                let screen = Screen::of(&document.view, true).map_err(|bad| bad.to_string())?;
                Ok(maker.run(&self.of.title, &*run.session(), document, &screen, moments).await)
            }
            Source::Lab(id, lab) => maker.lab(id, lab).await,
            Source::Lecture(lecture, fetch) => {
                let mut slides = vec![Slide::new(&lecture.title, Vec::new())];
                for (done, item) in lecture.items.iter().enumerate() {
                    let failed = |why| format!("item {}: {why}", done + 1);
                    let pause = |_, _| self.pause(done, lecture.items.len());
                    let (lab, registry) = fetch.emit(item.clone()).await.map_err(failed)?;
                    let maker = SlideMaker::new(&registry, self.theme, address.as_deref()).pausing(&pause);
                    slides.extend(maker.item(item, lab).await.map_err(failed)?);
                }
                Ok(slides)
            }
        }
    }
}
