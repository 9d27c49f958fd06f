//! Hands a lecture out: as a link, as its text, as slides, or as an HTML file with one scene a page.

use std::rc::Rc;

use gloo::file::Blob;
use lightcone_formats::link::public::Withheld;
use lightcone_lectures::handout::{self, Page};
use lightcone_lectures::{Item, Lecture};
use lightcone_web::base::dom;
use lightcone_web::base::icons::Sign;
use lightcone_web::base::parts::button::Button;
use lightcone_web::base::task::Task;
use lightcone_web::sandbox::top::share::lecture::for_students;
use lightcone_web::sandbox::top::share::link::copy;
use lightcone_web::sandbox::top::share::names::file_stem;
use lightcone_web::sandbox::top::share::slides::{FetchedItem, Pending, SaveSlides, Source};
use lightcone_web::state::link;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{deck, href};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub lecture: Rc<Lecture>,
}

#[component]
pub fn Export(props: &Props) -> Html {
    let (field, copied, status) = (use_node_ref(), use_state_eq(|| ""), use_state_eq(String::new));
    let public = use_students_copy(&props.lecture, status.setter());
    let link = public
        .as_ref()
        .map(|public| format!("{}{}", dom::page(), href(&public.address(&deck::registry()), None)));
    let link = link.unwrap_or_default();
    let oncopy = {
        let (link, field, copied) = (link.clone(), field.clone(), copied.setter());
        Callback::from(move |_| copy(link.clone(), field.clone(), copied.clone()))
    };
    let has_private_parts =
        public.as_ref().is_none_or(|public| public.to_string() != props.lecture.to_string());
    let files = public.map(|public| match has_private_parts {
        true => file_button("Save the file for students", "lecture", public),
        false => file_button("Save as file", "lecture", props.lecture.clone()),
    });
    let has_source = use_memo(props.lecture.clone(), |lecture| {
        let registry = deck::registry();
        let runs = lecture.items.iter().filter(|item| matches!(item, Item::Run { .. }));
        runs.filter_map(|item| item.needs(&registry)).any(|scenario| Withheld::of_source(&scenario).is_some())
    });
    let onhandout = use_callback((props.lecture.clone(), status.setter()), |_, (lecture, status)| {
        let (lecture, status) = (lecture.clone(), status.clone());
        spawn_local(
            async move { status.set(save_handout(&lecture, &status).await.err().unwrap_or_default()) },
        );
    });
    html! {
        <>
        <section class="lecture-export" aria-label="For students" hidden={props.lecture.items.is_empty()}>
            <h2>{ "For students" }</h2>
            <input ref={field} type="text" readonly=true value={link.clone()} aria-label="Link" />
            <p class="small" hidden={!link::is_too_long(&link)}>{ "Some mail and chat programs cut a link this long. Send the file instead." }</p>
            <div class="row">
                { Button::new(Sign::Link, "Copy link", oncopy).worded().disabled(link.is_empty()).html() }
                { files }
                { Button::new(Sign::Book, "Save handout", onhandout).worded().html() }
                <span role="status" class="small">{ if status.is_empty() { *copied } else { status.as_str() } }</span>
            </div>
            <p class="small" hidden={!*has_source}>{ "This lecture has a run of a log or a program. The link and the file share all of its text." }</p>
            <p class="small">{ "The link and the students' file hold every item, without private notes, comments or the solutions of puzzles. The handout is one HTML file of still pictures, with the answers. It needs no network. Print it for a PDF with one scene a page." }</p>
        </section>
        <section class="lecture-slides" aria-label="For you" hidden={!has_private_parts || props.lecture.items.is_empty()}>
            <h2>{ "For you" }</h2>
            { file_button("Save your own copy", "own-copy.lecture", props.lecture.clone()) }
        </section>
        </>
    }
}

/// `None` until the copy of this very lecture is ready.
#[hook]
fn use_students_copy(lecture: &Rc<Lecture>, status: UseStateSetter<String>) -> Option<Rc<Lecture>> {
    let copied = use_state(|| None::<(Rc<Lecture>, Rc<Lecture>)>);
    let set = copied.setter();
    use_effect_with(lecture.clone(), move |lecture| {
        let lecture = lecture.clone();
        let task = Task::spawn(async move {
            match for_students(&lecture).await {
                Ok(public) => set.set(Some((lecture, Rc::new(public)))),
                Err(why) => status.set(format!("The link could not be made: {why}.")),
            }
        });
        move || drop(task)
    });
    (*copied).clone().filter(|(own, _)| own == lecture).map(|(_, public)| public)
}

fn file_button(label: &'static str, ending: &'static str, lecture: Rc<Lecture>) -> Html {
    let onclick = Callback::from(move |_| save(&lecture, ending, &lecture.to_string()));
    Button::new(Sign::Save, label, onclick).worded().html()
}

#[component]
pub fn Slides(Props { lecture }: &Props) -> Html {
    html! {
        <section class="lecture-slides" aria-label="Slides" hidden={lecture.items.is_empty()}>
            <h2>{ "Slides" }</h2>
            <SaveSlides title={lecture.title.clone()} source={Source::Lecture(lecture.clone(), Callback::from(fetch))} />
        </section>
    }
}

fn fetch(item: Item) -> Pending<FetchedItem> {
    Box::pin(async move { Ok((deck::fetch(&item).await?.map(|known| known.lab), deck::registry())) })
}

async fn save_handout(lecture: &Lecture, status: &UseStateSetter<String>) -> Result<(), String> {
    let mut pages = vec![Page::title(&lecture.title)];
    for (index, item) in lecture.items.iter().enumerate() {
        status.set(format!("Drawing item {} of {}…", index + 1, lecture.items.len()));
        let failed = |why: String| format!("Item {} could not be drawn: {why}", index + 1);
        let known = deck::fetch(item).await.map_err(failed)?;
        pages.extend(
            handout::pages(item, known.as_ref().map(|known| &*known.lab), &deck::registry())
                .map_err(failed)?,
        );
    }
    save(lecture, "html", &handout::html(&lecture.title, &pages));
    Ok(())
}

fn save(lecture: &Lecture, ending: &str, content: &str) {
    let name = file_stem(&lecture.title);
    // Given a text MIME type, some browsers append `.txt`.
    dom::hand_over(
        &format!("{name}.{ending}"),
        Blob::new_with_options(content, Some("application/octet-stream")),
    );
}
