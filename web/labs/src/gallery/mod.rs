//! The gallery: a card for each demo, by chapter and protocol. It is a chunk, and draws its pictures from the runs.

pub(crate) mod card;
mod parts;
pub(crate) mod picture;

use std::rc::Rc;

use gloo::utils::window;
use lightcone_protocols::{all, chunk, find};
use lightcone_sim::recorded::SKETCH;
use lightcone_sim::{ProtocolEntry, Scenario};
use lightcone_web::base::dom;
use lightcone_web::base::lazy::{self, Lazy};
use lightcone_web::base::parts::retry::Retry;
use lightcone_web::base::site::{Area, DEMOS};
use lightcone_web::routes::bar::site_bar;
use lightcone_web::sandbox::demos::files::{self, Demo};
use lightcone_web::sandbox::top::share::mine::Own;
use wasm_bindgen_futures::JsFuture;
use yew::platform::spawn_local;
use yew::prelude::*;

use self::card::{Card, Shown};
use self::parts::Part;

lazy::chunk! {
    static GALLERY: gallery(String) = |part| html! { <Gallery part={Part::named(part)} /> };
}

pub fn page(part: &str) -> Html {
    html! { <Lazy key={DEMOS} part={GALLERY.with(part.to_owned())} /> }
}

#[derive(Properties, PartialEq)]
struct Props {
    part: Part,
}

#[component]
fn Gallery(&Props { part }: &Props) -> Html {
    let download = use_state(|| None::<Result<Rc<[Demo]>, String>>);
    use_effect_with(download.is_none(), {
        let download = download.setter();
        move |&is_wanted| {
            if is_wanted {
                spawn_local(async move { download.set(Some(files::all().await.map(Rc::from))) });
            }
        }
    });
    use_effect_with(matches!(*download, Some(Ok(_))), |&is_here| {
        if is_here {
            spawn_local(fetch_for_offline_use());
        }
    });

    let content = match (&*download, part) {
        (None, _) => html! { <p role="status">{ "Loading the demos…" }</p> },
        (Some(Err(why)), _) => {
            let text = format!("The demos could not be loaded: {why}.");
            html! { <div role="alert"><p>{ text }</p><Retry again={Callback::from(move |_| download.set(None))} /></div> }
        }
        (Some(Ok(demos)), Part::First) => cards(parts::first(demos).map(Shown::of_demo)),
        (Some(Ok(demos)), Part::Own) => own(demos),
        (Some(Ok(demos)), Part::Chapter(chapter)) => chapter_of(demos, chapter),
    };
    let link = |other: Part| {
        html! { <a href={format!("#{}", other.route())} aria-current={(other == part).then_some("page")}>{ other.title() }</a> }
    };
    html! {
        <div key={part.title()} class="home">
            { site_bar(Some(Area::Demos), Html::default()) }
            <div class="gallery">
                <nav aria-label="Chapters">{ for Part::all().map(link) }</nav>
                <main>
                    <h1 class="unseen">{ "Demos" }</h1>
                    <h2 class="unseen">{ format!("Demos: {}", part.title()) }</h2>
                    { content }
                </main>
            </div>
        </div>
    }
}

/// Fetches the sandbox's page, and then the code of each protocol and of sketches. The service worker keeps what a page has used.
async fn fetch_for_offline_use() {
    let _ = JsFuture::from(window().fetch_with_str(&dom::home())).await;
    for entry in all().iter().chain(find(SKETCH)) {
        if chunk::fetch(&Scenario::new(entry.name, 1)).await.is_err() {
            return;
        }
    }
}

fn cards(all: impl Iterator<Item = Shown>) -> Html {
    html! { <ul class="demo-cards">{ for all.map(|shown| html! { <Card {shown} /> }) }</ul> }
}

fn chapter_of(demos: &[Demo], chapter: &str) -> Html {
    // The sketches are about causality, so they open the chapter of the clocks.
    let sketches = find(SKETCH).filter(|_| find("lww").is_some_and(|clocks| clocks.info.chapter == chapter));
    let entries = || sketches.into_iter().chain(all().iter().filter(|entry| entry.info.chapter == chapter));
    let jump = |entry: &ProtocolEntry| {
        let heading = format!("#demos-of-{}", entry.name);
        html! { <button type="button" class="button" onclick={move |_| dom::focus(&heading)}>{ entry.title }</button> }
    };
    html! {
        <>
            <div class="row" role="group" aria-label="Protocols of this chapter">{ for entries().map(jump) }</div>
            <>{ for entries().map(|entry| section(demos, entry)) }</>
        </>
    }
}

fn section(demos: &[Demo], entry: &ProtocolEntry) -> Html {
    let own = demos.iter().filter(|demo| demo.protocol == entry.name);
    html! {
        <section key={entry.name} aria-labelledby={format!("demos-of-{}", entry.name)}>
            <h2 id={format!("demos-of-{}", entry.name)} tabindex="-1">{ entry.title }</h2>
            <p>{ entry.summary.trim_end_matches('.') }{ ". " }<a href={format!("{}#{}", dom::home(), entry.menu_link())}>{ if entry.name == SKETCH { "Draw your own" } else { "Make your own moves" } }</a></p>
            { cards(own.map(Shown::of_demo)) }
        </section>
    }
}

/// The reader's own runs, and the demos of the protocol that readers write themselves.
fn own(demos: &[Demo]) -> Html {
    let items = Own::all().into_iter().filter_map(|own| own.read().ok()).flat_map(|lecture| lecture.items);
    let shown: Vec<Shown> = items.filter_map(|item| Shown::of_item(&item)).collect();
    html! {
        <>
            <p>
                { "The demos and sketches of " }<a href={format!("#{}", crate::route::LECTURES)}>{ "your lectures" }</a>
                { " stand here. Make one in the sandbox, and press Share › Add to lecture." }
            </p>
            { cards(shown.into_iter()) }
            <>{ for all().iter().filter(|entry| entry.is_program()).map(|entry| section(demos, entry)) }</>
        </>
    }
}
