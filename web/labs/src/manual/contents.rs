//! The list of all pages. The headings and links of `docs/README.md` give its groups and their order.

use lightcone_web::base::hooks::media::{NARROW, matches};
use lightcone_web::base::site::manual::{CONTENTS, Manual, Page, Section, href};
use web_sys::Element;
use yew::prelude::*;

use super::title;

pub(super) fn contents(manual: &Manual, open: &str, details: NodeRef) -> Option<Html> {
    let index = manual.page(CONTENTS)?;
    let group = |section: &Section| {
        let entries = linked_page_names(manual, index, section)
            .into_iter()
            .map(|name| entry(manual, name, name == open));
        html! { <><@{format!("h{}", section.level)}>{ section.heading.clone() }</@><ul>{ for entries }</ul></> }
    };

    // Group each section with its subsections. Drop the groups that link to no page of this site, such as the one for
    // contributors.
    let parts = index.sections.get(1..)?.chunk_by(|_, next| next.level > 2);
    let parts =
        parts.filter(|part| part.iter().any(|section| !linked_page_names(manual, index, section).is_empty()));

    // On a phone the list of pages is above the text, so collapse it once the reader has chosen a page.
    let onclick = move |_| {
        if let Some(details) = details.cast::<Element>().filter(|_| matches(NARROW)) {
            let _ = details.remove_attribute("open");
        }
    };
    Some(html! { <nav aria-label="Contents" {onclick}>{ for parts.flatten().map(group) }</nav> })
}

/// The names of the pages that a section of the index links to.
fn linked_page_names<'a>(manual: &'a Manual, index: &Page, section: &Section) -> Vec<&'a str> {
    section.links.iter().filter_map(|link| manual.name_of(&index.resolve(link).0)).collect()
}

fn entry(manual: &Manual, name: &str, is_open: bool) -> Html {
    let title = title(manual, name).unwrap_or(name).to_owned();
    let sections = manual.page(name).into_iter().flat_map(|page| &page.sections);
    let links = sections.filter(|section| section.level == 2).map(|section| {
        html! { <li><a href={href(name, &section.heading)}>{ section.heading.clone() }</a></li> }
    });

    html! {
        <li>
            <a href={href(name, "")} aria-current={is_open.then_some("page")}>{ title }</a>
            if is_open { <ul>{ for links }</ul> }
        </li>
    }
}
