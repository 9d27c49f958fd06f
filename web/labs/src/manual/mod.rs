//! The manual and the glossary, with a list of all pages beside them. `docs/README.md` gives the order.

mod glossary;
mod markdown;

use gloo::utils::document;
use lightcone_web::base::hooks::media::{NARROW, matches, use_media};
use lightcone_web::base::lazy::{self, Lazy};
use lightcone_web::base::parts::retry::Retry;
use lightcone_web::base::site::Area;
use lightcone_web::base::site::manual::{
    CONTENTS, GLOSSARY, Manual, ROUTE, Section, anchor, href, use_manual,
};
use lightcone_web::base::{dom, style};
use lightcone_web::routes::bar::site_bar;
use lightcone_web::state::preferences::use_dark;
use web_sys::Element;
use yew::prelude::*;

use self::markdown::{Renderer, moved_to, page_name};
use crate::base::appearance::use_preferences;

lazy::chunk! {
    static MANUAL: manual(String) = |route| {
        style::adopt(include_str!("manual.css"));
        html! { <Reader route={route.clone()} /> }
    };
}

pub fn is_route(id: &str) -> bool {
    id.split('/').next() == Some(ROUTE)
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

    let moved = manual.and_then(|manual| moved_to(manual.page(name)?, section));
    let (name, section) = moved.as_ref().map_or((name, section), |(name, section)| (name.as_str(), *section));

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
            None => {
                html! { <p role="alert">{ format!("The manual has no page “{name}”. Choose one from its contents.") }</p> }
            }
        },
    };
    html! {
        <div class="home">
            { site_bar(Some(Area::Manual), Html::default()) }
            <div class="manual">
                <details key="contents" ref={details.clone()} class="manual-contents" open={!narrow}>
                    <summary>{ "Contents" }</summary>
                    { manual.map(|manual| contents(manual, name, details.clone())) }
                </details>
                // The key gives each page fresh frames: a frame that changes its address would add to the history.
                <main key={format!("{name} {dark}")} class="manual-page" tabindex="-1">{ body }</main>
            </div>
        </div>
    }
}

/// Headings get a prefix, because the page has ids of its own.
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

fn contents(manual: &Manual, open: &str, details: NodeRef) -> Html {
    let sections = |name: &str| {
        manual.page(name).into_iter().flat_map(|page| &page.sections).filter(|section| section.level == 2)
    };
    let entry = |link: &String| {
        let name = page_name(link)?;
        let (title, is_open) = (title(manual, &name)?.to_owned(), name == open);
        let within = |section: &Section| html! { <li><a href={href(open, &section.heading)}>{ section.heading.clone() }</a></li> };
        Some(html! {
            <li>
                <a href={href(&name, "")} aria-current={is_open.then_some("page")}>{ title }</a>
                if is_open { <ul>{ for sections(open).map(within) }</ul> }
            </li>
        })
    };
    let group = |section: &Section| html! { <><h2>{ section.heading.clone() }</h2><ul>{ for section.links.iter().filter_map(entry) }</ul></> };
    // On a phone the list stands above the text, so a choice folds it.
    let onclick = move |_| {
        if let Some(details) = details.cast::<Element>().filter(|_| matches(NARROW)) {
            let _ = details.remove_attribute("open");
        }
    };
    html! { <nav aria-label="Contents" {onclick}>{ for sections(CONTENTS).map(group) }</nav> }
}
