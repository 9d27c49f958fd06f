//! The lecturer's page: the text of an assignment, and the link and the files that come from it.

use gloo::file::Blob;
use lightcone_exercises::program::NAMES;
use lightcone_exercises::puzzle::ladder;
use lightcone_exercises::{Assignment, Upload};
use lightcone_labs::Topic;
use lightcone_web::base::dom;
use lightcone_web::base::icons::{Sign, icon};
use lightcone_web::base::parts::button::Button;
use lightcone_web::sandbox::parts::kept_list::KeptList;
use lightcone_web::sandbox::top::share::link::copy;
use lightcone_web::state::storage::Store;
use lightcone_web::state::texts::{self, Keeper, Kept};
use wasm_bindgen_futures::spawn_local;
use web_sys::File;
use yew::prelude::*;

use super::desk::{Change, Desk, FOR_STUDENTS, Folder};
use super::files::read_file;
use super::homework::{chooser, use_latest};
use crate::base::grader;

const EXAMPLE: &str = "assignment 2\ntitle Week 3: clocks\nnote Due on Friday.\nlab clocks/vector\nexercise lamport\nexercise vector 5";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub opened: Option<String>,
    pub added: Option<Folder>,
    pub has_files: bool,
    pub is_afresh: bool,
    pub desk: UseReducerDispatcher<Desk>,
}

/// A field for the text of an assignment. The browser keeps the text, so that the lecturer can come back to it.
#[component]
pub(crate) fn Writing(props: &Props) -> Html {
    let text = use_state_eq(|| {
        let latest = || {
            texts::all(Store::Written).into_iter().next().filter(|_| !props.is_afresh).map(|kept| kept.text)
        };
        props.opened.clone().or_else(latest).unwrap_or_else(|| EXAMPLE.to_owned())
    });
    let keeper = use_mut_ref(|| Keeper::new(Store::Written.at(""), &text));
    let is_unsaved = keeper.borrow().has_failed;
    let write = {
        let text = text.setter();
        let keeper = keeper.clone();
        Callback::from(move |written: String| {
            keeper.borrow_mut().edit(&written);
            text.set(written);
        })
    };
    use_effect_with(props.added.clone(), {
        let text = text.clone();
        let write = write.clone();
        let desk = props.desk.clone();
        move |added| {
            if let Some(Folder { name, files }) = added {
                write.emit(Assignment::with_exercise(&text, name, files));
                desk.dispatch(Change::Added);
            }
        }
    });

    let onopen = {
        let text = text.setter();
        Callback::from(move |kept: Kept| {
            keeper.replace(Keeper::new(Store::Written.at(""), &kept.text));
            text.set(kept.text);
        })
    };
    let title = Callback::from(|kept: Kept| {
        kept.text.lines().find_map(|line| line.strip_prefix("title ")).unwrap_or("Without a title").to_owned()
    });
    let list = texts::all(Store::Written).iter().any(|kept| kept.text != *text).then(|| {
        html! { <><h2>{ "Your texts" }</h2><KeptList label="Your texts" store={Store::Written} current={(*text).clone()} {title} {onopen} /></> }
    });

    let oninput = write.reform(|event: InputEvent| dom::written(&event));
    let add = |keyword: &'static str| {
        let text = text.clone();
        write.reform(move |event: InputEvent| {
            let (head, files) = text.split_at(text.find("\n\nfile ").unwrap_or(text.len()));
            format!("{}\n{keyword} {}{files}", head.trim_end(), dom::written(&event))
        })
    };
    // Embedded files make the assignment long. Keep the field short, so that the warning below it, not to give the
    // lecturer's copy to students, stays in view.
    let most_rows = if Assignment::carries_files(&text) { 9 } else { 20 };
    let read = use_validated(&text);
    let homework = read.as_ref().and_then(|read| read.as_ref().ok());
    let error = read.as_ref().and_then(|read| read.as_ref().err());
    html! {
        <>
            <p class="alert" role="status" hidden={!props.has_files}>{ "To grade what you opened, open its homework file too. That is a text file which begins with the line “assignment 1” or “assignment 2”." }</p>
            <p class="home-lead">{ "Homework is a short text that names labs, questions and exercises. The line “exercise vector” sets a question on a topic of practice." }{ format!(" These ask one question each: {}.", Vec::from_iter(Topic::ALL.iter().map(|it| it.name())).join(", ")) }{ format!(" A line such as “program abd” asks for a protocol in JavaScript: {}.", NAMES.join(", ")) }{ " A line such as “puzzle two-leaders” assigns a " }<a href="#manual/moves/puzzles">{ "puzzle" }</a>{ "." }</p>
            <p class="home-lead">{ "An item can have points, as in “program abd points 20”. To assign a programming exercise of your own, add its folder or drop it here." }</p>
            <textarea aria-label="Text of the homework" rows={(text.lines().count() + 1).clamp(7, most_rows).to_string()} spellcheck="false" value={(*text).clone()} {oninput} />
            <div role="status" hidden={!is_unsaved}>{ is_unsaved.then(|| html! { <p class="alert">{ "This browser does not keep your text. Save it as a file." }</p> }) }</div>
            <div role="status">{ error.map(|why| html! { <p class="alert">{ why }</p> }) }</div>
            <div class="row">
                // The key remounts the list when the text's length changes, which resets it to the placeholder.
                <select key={text.len()} aria-label="Add a lab" oninput={add("lab")}>
                    <option selected=true disabled=true>{ "Add a lab…" }</option>
                    { for lightcone_labs::course().iter().map(|lab| html! { <option value={lab.id.clone()} selected=false>{ &lab.title }</option> }) }
                </select>
                <select key={format!("puzzle {}", text.len())} aria-label="Add a puzzle" oninput={add("puzzle")}>
                    <option selected=true disabled=true>{ "Add a puzzle…" }</option>
                    { for ladder().map(|rung| html! { <option value={rung.name} selected=false>{ rung.puzzle.title }</option> }) }
                </select>
                <div key="folder">{ folder_chooser(props.desk.clone()) }</div>
                <div key="open">{ homework.map(|homework| open_link(homework, &text, props.desk.clone())) }</div>
            </div>
            <div>{ homework.map(|homework| html! { <Link key={(*text).clone()} fragment={homework.fragment()} /> }) }</div>
            <div>{ save_controls(&text, homework) }</div>
            <div>{ list }</div>
        </>
    }
}

/// Reads the text and validates it, as `lightcone lab assign` does. Returns `None` until that is done.
#[hook]
fn use_validated(text: &str) -> Option<Result<Assignment, String>> {
    let read = Assignment::read(text).map_err(|bad| bad.to_string());
    // Only the lecturer's own exercises and puzzles can fail, so other homework keeps its link during typing.
    let own = read.clone().ok().filter(|_| Assignment::carries_files(text));
    let has_own = own.is_some();
    let validated = use_latest(own, async |homework| grader::validate(&homework).await.map(|()| homework));
    if has_own { validated } else { Some(read) }
}

/// The link that opens the assignment. Its URL holds only the students' copy, so a plain click ignores the URL and
/// opens the lecturer's whole text.
fn open_link(homework: &Assignment, text: &str, desk: UseReducerDispatcher<Desk>) -> Html {
    let text = text.to_owned();
    let onclick = move |event: MouseEvent| {
        if !event.ctrl_key() && !event.meta_key() && !event.shift_key() {
            event.prevent_default();
            let file = Upload { path: "The text".to_owned(), content: Ok(text.clone().into_bytes()) };
            desk.dispatch(Change::Open(vec![file]));
        }
    };
    html! { <a class="button strong" href={homework.fragment()} {onclick}>{ "Open this homework" }</a> }
}

fn folder_chooser(desk: UseReducerDispatcher<Desk>) -> Html {
    chooser("Add an exercise's folder…", true, move |list| {
        let chosen: Vec<File> = (0..list.length()).filter_map(|index| list.get(index)).collect();
        let desk = desk.clone();
        spawn_local(async move {
            let mut files = Vec::new();
            for file in &chosen {
                files.extend(read_file(file).await);
            }
            desk.dispatch(Change::Add(files));
        });
    })
}

/// `homework` is `None` unless the text is valid.
fn save_controls(text: &str, homework: Option<&Assignment>) -> Html {
    let is_public = homework.is_some_and(|homework| homework.for_students().trim() == text.trim());
    if is_public && !Assignment::carries_files(text) {
        return html! { <div class="row">{ save_button("Save as file", "assignment.txt".to_owned(), text.to_owned()) }</div> };
    }

    let is_own = homework.is_none_or(|homework| homework.withheld() == 0);
    let note = if is_own {
        "The text above is your own copy: keep it to grade with, and do not pass it on. The link and the file for students have no comments, hidden cases, mistakes or solutions."
    } else {
        "The text above is the students' copy, which lacks the hidden cases. To grade, open your own file, or add the exercise's folder again."
    };
    html! {
        <>
            <div class="row">
                { homework.map(|homework| save_button("Save the file for students", format!("assignment{FOR_STUDENTS}"), homework.for_students())) }
                { is_own.then(|| save_button("Save your own copy, with solutions", "assignment.lecturer-only.txt".to_owned(), text.to_owned())) }
            </div>
            <p class="note">{ note }</p>
        </>
    }
}

fn save_button(label: &'static str, name: String, text: String) -> Html {
    let onclick = move |_| dom::hand_over(&name, Blob::new_with_options(text.as_str(), Some("text/plain")));
    html! { <button type="button" class="button" {onclick}>{ icon(Sign::Save) }<span>{ label }</span></button> }
}

#[derive(Properties, PartialEq)]
struct LinkProps {
    fragment: String,
}

#[component]
fn Link(props: &LinkProps) -> Html {
    let field = use_node_ref();
    let status = use_state_eq(|| "");
    let link = dom::page() + &props.fragment;
    let oncopy = {
        let link = link.clone();
        let field = field.clone();
        let status = status.setter();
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
