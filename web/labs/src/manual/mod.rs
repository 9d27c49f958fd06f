//! The manual and the glossary, with a list of all pages beside them.

mod contents;
mod glossary;
mod markdown;

use gloo::utils::document;
use lightcone_web::base::hooks::media::{NARROW, use_media};
use lightcone_web::base::lazy::{self, Lazy};
use lightcone_web::base::parts::retry::Retry;
use lightcone_web::base::site::Area;
use lightcone_web::base::site::manual::{CONTENTS, GLOSSARY, Manual, ROUTE, anchor, use_manual};
use lightcone_web::base::{dom, style};
use lightcone_web::routes::bar::site_bar;
use lightcone_web::state::preferences::use_dark;
use yew::prelude::*;

use self::contents::contents;
use self::markdown::Renderer;
use crate::base::appearance::use_preferences;

lazy::chunk! {
    static MANUAL: manual(String) = |route| {
        style::adopt_file("manual.css");
        html! { <Reader route={route.clone()} /> }
    };
}

pub fn page(route: &str) -> Html {
    html! { <Lazy key={ROUTE} part={MANUAL.with(route.to_owned())} /> }
}

#[derive(Properties, PartialEq)]
struct Props {
    route: String,
}

#[component]
fn Reader(Props { route }: &Props) -> Html {
    let mut parts = route.split('/').skip(1);
    let (name, section) = (parts.next().unwrap_or(CONTENTS), parts.next().unwrap_or_default());
    let (fetched, again) = use_manual();
    let shade = use_preferences().shade;
    let (dark, narrow) = (use_dark(shade), use_media(NARROW));
    let manual = fetched.as_ref().and_then(|fetched| fetched.as_deref().ok());

    let moved = manual.and_then(|manual| manual.moved_to(name, section));
    let (name, section) = moved.unwrap_or((name, section));

    let page_title = manual.and_then(|manual| title(manual, name)).map(str::to_owned);
    use_effect_with((page_title, element_id(section)), |(title, id)| {
        let before = document().title();
        document().set_title(&format!("{} · Lightcone", title.as_deref().unwrap_or("Manual")));
        reveal(id);
        move || document().set_title(&before)
    });
    let details = use_node_ref();
    let body = match &fetched {
        _ if name == GLOSSARY => glossary::page(section),
        None => html! { <p role="status">{ "Loading the manual…" }</p> },
        Some(Err(why)) => {
            html! { <div role="alert"><p>{ format!("The manual could not be loaded: {why}.") }</p><Retry {again} /></div> }
        }
        Some(Ok(manual)) => match manual.page(name) {
            Some(page) => Renderer::new(manual, page, dark).content(),
            None => missing_page(manual, name),
        },
    };
    html! {
        <div class="home">
            { site_bar(Some(Area::Manual), Html::default()) }
            <div class="manual">
                <details key="contents" ref={details.clone()} class="manual-contents" open={!narrow}>
                    <summary>{ "Contents" }</summary>
                    { manual.and_then(|manual| contents(manual, name, details.clone())) }
                </details>
                // The key makes Yew create new iframes for each page. Changing the `src` of an existing one would add
                // to the browser's history.
                <main key={format!("{name} {dark}")} class="manual-page" tabindex="-1">{ body }</main>
            </div>
        </div>
    }
}

/// The DOM id of a heading. The prefix prevents clashes with the app's other ids.
fn element_id(heading: &str) -> String {
    format!("manual-{}", anchor(heading))
}

/// Scrolls to a section, or else to the top. The text takes the focus, so that keys scroll it.
fn reveal(id: &str) {
    if dom::middle(".site-search:focus-within .topics").is_none() {
        dom::focus(".manual-page");
    }
    let top = || document().query_selector(".site-bar").ok().flatten();
    if let Some(element) = document().get_element_by_id(id).or_else(top) {
        element.scroll_into_view();
    }
}

fn title<'a>(manual: &'a Manual, name: &str) -> Option<&'a str> {
    if name == GLOSSARY { Some("Glossary") } else { Some(manual.page(name)?.title()) }
}

fn missing_page(manual: &Manual, name: &str) -> Html {
    let sentence = match manual.path_for_contributors(name) {
        Some(path) => html! {
            <>{ "This page is for contributors. It is the file " }<code translate="no">{ path.to_owned() }</code>{ " in Lightcone's source code." }</>
        },
        None => format!("The manual has no page “{name}”. Choose one from its contents.").into(),
    };
    html! { <p role="alert">{ sentence }</p> }
}
