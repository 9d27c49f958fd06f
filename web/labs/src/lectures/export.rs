//! Hands a lecture out: as a link, as its text, as slides, or as an HTML file with one scene a page.

use std::rc::Rc;

use gloo::file::Blob;
use gloo::timers::future::TimeoutFuture;
use lightcone_lectures::handout::{self, Page};
use lightcone_lectures::{Item, Lecture};
use lightcone_web::base::dom;
use lightcone_web::base::icons::Sign;
use lightcone_web::base::parts::button::Button;
use lightcone_web::sandbox::top::share::link::copy;
use lightcone_web::sandbox::top::share::slides::{FetchedItem, Pending, SaveSlides, Source, file_stem};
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
    let link = format!("{}{}", dom::page(), href(&props.lecture.address(), None));
    let oncopy = {
        let (link, field, copied) = (link.clone(), field.clone(), copied.setter());
        Callback::from(move |_| copy(link.clone(), field.clone(), copied.clone()))
    };
    let onfile =
        use_callback(props.lecture.clone(), |_, lecture| save(lecture, "lecture", &lecture.to_string()));
    let onhandout = use_callback((props.lecture.clone(), status.setter()), |_, (lecture, status)| {
        let (lecture, status) = (lecture.clone(), status.clone());
        spawn_local(
            async move { status.set(save_handout(&lecture, &status).await.err().unwrap_or_default()) },
        );
    });
    html! {
        <section class="lecture-export" aria-label="For students" hidden={props.lecture.items.is_empty()}>
            <h2>{ "For students" }</h2>
            <input ref={field} type="text" readonly=true value={link.clone()} aria-label="Link" />
            <p class="small" hidden={!link::is_too_long(&link)}>{ "Some mail and chat programs cut a link this long. Send the file instead." }</p>
            <div class="row">
                { Button::new(Sign::Link, "Copy link", oncopy).worded().html() }
                { Button::new(Sign::Save, "Save as file", onfile).worded().html() }
                { Button::new(Sign::Book, "Save handout", onhandout).worded().html() }
                <span role="status" class="small">{ if status.is_empty() { *copied } else { status.as_str() } }</span>
            </div>
            <p class="small">{ "The link and the file hold the whole lecture. The handout is one HTML file of still pictures, with the answers. It needs no network. Print it for a PDF with one scene a page." }</p>
        </section>
    }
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
    for (place, item) in lecture.items.iter().enumerate() {
        status.set(format!("Drawing item {} of {}…", place + 1, lecture.items.len()));
        // Yield so that the browser paints the status.
        TimeoutFuture::new(20).await;
        let failed = |why: String| format!("Item {} could not be drawn: {why}", place + 1);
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
