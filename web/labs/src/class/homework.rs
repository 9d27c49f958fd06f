//! The homework page: opens an assignment, then shows it to a student or grades the hand-ins.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::file::Blob;
use gloo::utils::window;
use js_sys::{decode_uri_component, encode_uri_component};
use lightcone_class::program::NAMES;
use lightcone_class::{Assignment, CAVEAT, Grader, MAX_BYTES, Part, Upload};
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::parts::button::Button;
use lightcone_web::base::site::Area;
use lightcone_web::routes::bar::site_bar;
use lightcone_web::routes::lab::place;
use lightcone_web::sandbox::parts::kept_list::KeptList;
use lightcone_web::sandbox::top::share::link::copy;
use lightcone_web::state::texts::{self, Keeper, Kept};
use lightcone_web::state::{code, keep};
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::grading::Grading;
use super::student::{self, Student};
use super::{ARRIVED, INBOX, PROGRAM, ROUTE, is_open, open_files};
use crate::course;
use crate::progress::{Progress, ProgressAction};
use crate::source::describe_refusal;

const KEPT: &str = "lightcone.homework.assignment";
const WRITTEN: &str = "lightcone.homework.written";
const FORGET: &str = "Forget your name, your exercises and programs, and your answers and solutions in all labs? The next student at this \
    browser starts afresh. To keep your work, cancel, hand in, and choose “Export progress” in the list of labs.";
const EXAMPLE: &str = "assignment 1\ntitle Week 3: clocks\nnote Due on Friday.\nlab clocks/vector\nexercise lamport\nexercise vector 5";

pub struct Shared<T>(Rc<T>);

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Shared(self.0.clone())
    }
}

impl<T> PartialEq for Shared<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

#[derive(Clone, Default)]
struct OpenFiles {
    /// The text of the open assignment, already validated.
    text: Option<String>,
    /// The hand-ins: every opened file except the assignment.
    files: Vec<Shared<Upload>>,
    /// The error from the latest batch of opened files.
    refusal: Option<String>,
    /// Whether the reader has left the student's page for the lecturer's.
    is_setting: bool,
}

enum Change {
    Open(Vec<Upload>),
    /// Closes any hand-ins, and shows the lecturer's page.
    Set,
    /// Closes the assignment, and forgets the student.
    Close,
}

impl Reducible for OpenFiles {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        let files = match change {
            Change::Open(files) => files,
            Change::Set => {
                return Rc::new(OpenFiles {
                    is_setting: true,
                    text: self.text.clone(),
                    ..OpenFiles::default()
                });
            }
            Change::Close => {
                store(KEPT, None);
                student::forget();
                return Rc::default();
            }
        };
        let mut desk = OpenFiles { refusal: None, ..(*self).clone() };
        let (inner, outer): (Vec<_>, Vec<_>) =
            files.into_iter().flat_map(Upload::unpack).partition(|file| file.path.contains('/'));
        for file in outer.into_iter().chain(inner) {
            desk.open(file);
        }
        Rc::new(desk)
    }
}

impl OpenFiles {
    fn open(&mut self, file: Upload) {
        let bytes = file.content.as_deref().ok().filter(|bytes| bytes.len() <= MAX_BYTES);
        let text =
            bytes.and_then(|bytes| lightcone_decode::text(bytes).ok()).map(|text| text.text.into_owned());
        let Some(text) = text.filter(|text| Assignment::is_one(text)) else { return self.add_hand_in(file) };
        // An assignment in a folder or an archive can be a student's upload, so it never replaces the lecturer's.
        if let Some(open) = self.text.as_ref().filter(|_| file.path.contains('/')) {
            if *open != text {
                self.refusal =
                    Some(format!("{} is another assignment. To grade by it, open it on its own.", file.path));
            }
            return self.add_hand_in(file);
        }
        match Assignment::read(&text) {
            Ok(_) => {
                store(KEPT, Some(&text));
                (self.text, self.is_setting) = (Some(text), false);
            }
            Err(bad) => self.refusal = Some(format!("{}, {bad}.", file.path)),
        }
    }

    fn add_hand_in(&mut self, file: Upload) {
        self.is_setting = false;
        if self.files.iter().any(|other| **other == file) {
            let advice = "If two students gave you the same file, rename one.";
            self.refusal.get_or_insert(format!("{} is already open, and counts once. {advice}", file.path));
        } else {
            self.files.push(Shared(Rc::new(file)));
        }
    }
}

pub fn stored(key: &str) -> Option<String> {
    keep::browser()?.get_item(key).ok()?
}

/// Writes to browser storage; `None` removes the key. Returns whether the write succeeded.
pub fn store(key: &str, text: Option<&str>) -> bool {
    keep::browser()
        .is_some_and(|it| text.map_or_else(|| it.remove_item(key), |text| it.set_item(key, text)).is_ok())
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub progress: UseReducerHandle<Progress>,
}

#[component]
pub fn Homework(props: &Props) -> Html {
    let desk = use_desk();
    let seed = use_state_eq(|| 1);
    let grader = use_grader(desk.text.clone().map(|text| (text, *seed)));
    let set = use_callback(desk.dispatcher(), |_, desk| desk.dispatch(Change::Set));
    let close = use_callback((desk.dispatcher(), props.progress.dispatcher()), |_, (desk, progress)| {
        if gloo::dialogs::confirm(FORGET) {
            progress.dispatch(ProgressAction::Forget);
            desk.dispatch(Change::Close);
        }
    });
    let open = desk.text.as_ref().filter(|_| !desk.is_setting);
    let ready = open.and(grader.as_ref()).and_then(|grader| grader.as_ref().ok());
    let failure = open.and(grader.as_ref()).and_then(|grader| grader.as_ref().err());
    let is_student = open.is_some() && desk.files.is_empty();
    let body = match (ready, open) {
        (Some(grader), _) if is_student => {
            html! { <Student key={grader.assignment.title.clone()} grader={grader.clone()} progress={props.progress.clone()} /> }
        }
        (Some(grader), _) => {
            html! { <Grading key="grading" grader={grader.clone()} files={desk.files.clone()} /> }
        }
        (None, Some(_)) => {
            html! { <p key="loading" role="status" hidden={failure.is_some()}>{ "Loading the labs…" }</p> }
        }
        (None, None) => {
            html! { <Writing key="writing" opened={desk.text.clone()} has_files={!desk.files.is_empty()} /> }
        }
    };
    let (closing, onclose) = match is_student {
        true => ("Close, and forget my name and answers", close),
        false => ("Close the hand-ins", set.clone()),
    };
    html! {
        <>
            { site_bar(Some(if is_student { Area::Learn } else { Area::Teach }), html! {
                <span hidden={!is_student}><button type="button" class="button quiet" onclick={set}>{ "For lecturers" }</button></span>
            }) }
            <main class="home-main homework">
                <h1>{ ready.map_or("Homework", |grader| grader.assignment.title.as_str()) }</h1>
                <div role="alert">{ desk.refusal.as_ref().or(failure).map(|why| html! { <p class="alert">{ why }</p> }) }</div>
                <div>{ ready.filter(|grader| !is_student && grader.items.iter().any(|item| item.program().is_some())).map(|_| seed_field(&seed)) }</div>
                <div>{ body }</div>
                <div>{ (!is_student).then(opening) }</div>
                <div class="row closing" hidden={!is_student && desk.files.is_empty()}>
                    { Button::new(Sign::Cross, closing, onclose).worded().class("quiet").html() }
                </div>
            </main>
        </>
    }
}

fn seed_field(seed: &UseStateHandle<u64>) -> Html {
    let set = seed.setter();
    let onchange =
        move |event: Event| dom::value(&event).trim().parse().into_iter().for_each(|seed| set.set(seed));
    html! {
        <div class="row">
            <label class="search"><span>{ "Seed for programs" }</span><input type="number" min="0" value={seed.to_string()} {onchange} /></label>
            <span class="small">{ "The students' Check has the seed 1. Another one tries their programs in other random runs." }</span>
        </div>
    }
}

fn opening() -> Html {
    html! {
        <section class="chapter" aria-label="Open and grade">
            <h2>{ "Open and grade" }</h2>
            <p class="home-lead">{ "To grade, drop the assignment and all hand-ins on this page: as files, as a folder, or as the zip archive from Moodle or Canvas. Each hand-in is replayed here. Nothing is sent anywhere." }</p>
            <p class="home-lead">{ CAVEAT }</p>
            <div class="row">{ chooser("Open an assignment or hand-ins…", false) }{ chooser("Open a folder…", true) }</div>
        </section>
    }
}

/// Returns the opened files. Picks up files from `INBOX`, and an assignment from the URL.
#[hook]
fn use_desk() -> UseReducerHandle<OpenFiles> {
    let desk = use_reducer(|| OpenFiles { text: stored(KEPT), ..OpenFiles::default() });
    use_effect_with(desk.dispatcher(), |desk| {
        let desk = desk.clone();
        let take = move || {
            if !is_open() {
                return;
            }
            let mut files = INBOX.take();
            let linked =
                place::take_attached().map(|text| decode_uri_component(&text).map_or(text, String::from));
            files.extend(
                linked.map(|text| Upload { path: "The link".to_owned(), content: Ok(text.into_bytes()) }),
            );
            if !files.is_empty() {
                desk.dispatch(Change::Open(files));
            }
        };
        take();
        let listeners = [ARRIVED, "hashchange"].map(|event| {
            let take = take.clone();
            EventListener::new(&window(), event, move |_| take())
        });
        move || drop(listeners)
    });
    desk
}

type Loaded = Result<Shared<Grader>, String>;

/// Returns the grader for an assignment's text and a seed, or `None` until its labs have loaded.
#[hook]
fn use_grader(text: Option<(String, u64)>) -> Option<Loaded> {
    let made = use_state(|| None::<((String, u64), Loaded)>);
    let (set, latest) = (made.setter(), use_mut_ref(|| None));
    use_effect_with(text.clone(), move |text| {
        latest.replace(text.clone());
        let Some(text) = text.clone() else { return };
        spawn_local(async move {
            let grader = load(&text.0, text.1).await;
            if latest.borrow().as_ref() == Some(&text) {
                set.set(Some((text, grader)));
            }
        });
    });
    (*made).clone().filter(|made| Some(&made.0) == text.as_ref()).map(|made| made.1)
}

async fn load(text: &str, seed: u64) -> Loaded {
    let assignment = Assignment::read(text).map_err(|bad| bad.to_string())?;
    let mut labs = BTreeMap::new();
    for id in assignment.labs() {
        let known = course::fetch(&id.into()).await.map_err(|why| {
            format!("The lab {id} could not be loaded: {}. Reload to try again.", describe_refusal(&why).1)
        })?;
        labs.insert(id.to_owned(), known.lab);
    }
    if assignment.parts.iter().any(|part| matches!(part, Part::Lab(id) if id.starts_with(PROGRAM))) {
        code::programs()
            .await
            .map_err(|_| "The code that runs programs could not be loaded. Reload to try again.")?;
    }
    Grader::new(assignment, labs, &code::loaded()).map(|grader| Shared(Rc::new(grader.with_seed(seed))))
}

#[derive(Properties, PartialEq)]
struct WritingProps {
    opened: Option<String>,
    has_files: bool,
}

/// A field for the text of an assignment. The browser keeps the text, so that the lecturer can come back to it.
#[component]
fn Writing(props: &WritingProps) -> Html {
    let text = use_state_eq(|| {
        let latest = || texts::all(WRITTEN).into_iter().next().map(|kept| kept.text);
        props.opened.clone().or_else(latest).unwrap_or_else(|| EXAMPLE.to_owned())
    });
    let keeper = use_mut_ref(|| Keeper::new(WRITTEN.to_owned(), &text));
    let is_unsaved = keeper.borrow().has_failed;
    let write = {
        let (text, keeper) = (text.setter(), keeper.clone());
        Callback::from(move |written: String| {
            keeper.borrow_mut().edit(&written);
            text.set(written);
        })
    };
    let onopen = {
        let text = text.setter();
        Callback::from(move |kept: Kept| {
            keeper.replace(Keeper::new(WRITTEN.to_owned(), &kept.text));
            text.set(kept.text);
        })
    };
    let title = Callback::from(|kept: Kept| {
        kept.text.lines().find_map(|line| line.strip_prefix("title ")).unwrap_or("Without a title").to_owned()
    });
    let list = texts::all(WRITTEN).iter().any(|kept| kept.text != *text).then(|| {
        html! { <><h2>{ "Your texts" }</h2><KeptList label="Your texts" prefix={WRITTEN} current={(*text).clone()} {title} {onopen} /></> }
});

    let oninput = write.reform(|event: InputEvent| dom::written(&event));
    let add = {
        let text = text.clone();
        write.reform(move |event: InputEvent| format!("{}\nlab {}", text.trim_end(), dom::written(&event)))
    };
    let save = {
        let text = text.clone();
        move |_| dom::hand_over("assignment.txt", Blob::new_with_options(text.as_str(), Some("text/plain")))
    };
    let error = Assignment::read(&text).err();
    html! {
        <>
            <p class="alert" role="status" hidden={!props.has_files}>{ "To grade what you opened, open its assignment too. That is a text file which begins with the line “assignment 1”." }</p>
            <p class="home-lead">{ "An assignment is a short text that names labs and exercises. The exercises are lamport, vector, concurrent, cut and linearizable, with a size from 3 to 8." }{ format!(" A line such as “program abd” asks for a protocol in JavaScript: {}.", NAMES.join(", ")) }</p>
            <textarea aria-label="Assignment" rows={(text.lines().count() + 1).clamp(7, 20).to_string()} spellcheck="false" value={(*text).clone()} {oninput} />
            <div role="status" hidden={!is_unsaved}>{ is_unsaved.then(|| html! { <p class="alert">{ "This browser does not keep your text. Save it as a file." }</p> }) }</div>
            <div role="status">{ error.as_ref().map(|bad| html! { <p class="alert">{ bad.to_string() }</p> }) }</div>
            <div class="row">
                // The key remounts the list when the text's length changes, which resets it to the placeholder.
                <select key={text.len()} aria-label="Add a lab" oninput={add}>
                    <option selected=true disabled=true>{ "Add a lab…" }</option>
                    { for lightcone_labs::course().iter().map(|lab| html! { <option value={lab.id.clone()} selected=false>{ &lab.title }</option> }) }
                </select>
                <a key="open" class="button strong" href={fragment(&text)} hidden={error.is_some()}>{ "Open this assignment" }</a>
                <button key="save" type="button" class="button" onclick={save}>{ icon(Sign::Save) }<span>{ "Save as file" }</span></button>
            </div>
            <div>{ error.is_none().then(|| html! { <Link key={(*text).clone()} text={(*text).clone()} /> }) }</div>
            <div>{ list }</div>
        </>
    }
}

fn fragment(text: &str) -> String {
    format!("#{ROUTE}?{}", String::from(encode_uri_component(text)))
}

fn chooser(label: &'static str, is_folder: bool) -> Html {
    let onchange = |event: Event| {
        let Some(field) = event.target_dyn_into::<HtmlInputElement>() else { return };
        field.files().iter().for_each(|files| open_files(files, Callback::noop()));
        // Clear the input, so that choosing the same files again fires a change event.
        field.set_value("");
    };
    html! {
        <label class="button open-lab">
            { icon(Sign::Folder) }<span>{ label }</span>
            <input type="file" class="unseen" multiple=true webkitdirectory={is_folder} {onchange} />
        </label>
    }
}

#[derive(Properties, PartialEq)]
struct LinkProps {
    text: String,
}

#[component]
fn Link(props: &LinkProps) -> Html {
    let (field, status) = (use_node_ref(), use_state_eq(|| ""));
    // End with an encoded newline, because mail programs cut a trailing full stop off a link.
    let link = format!("{}{}", dom::page(), fragment(&format!("{}\n", props.text.trim())));
    let oncopy = {
        let (link, field, status) = (link.clone(), field.clone(), status.setter());
        Callback::from(move |_| copy(link.clone(), field.clone(), status.clone()))
    };
    html! {
        <div class="row">
            <label class="search"><span>{ "Link for students" }</span><input ref={field} type="text" readonly=true value={link} /></label>
            { Button::new(Sign::Link, "Copy link", oncopy).worded().html() }
            <span role="status" class="small">{ *status }</span>
        </div>
    }
}
