//! The manual's text: the pages of `docs/`, which the build puts into one file (`crates/tools/xtask/src/manual.rs`).

use std::cell::RefCell;
use std::rc::Rc;

use lightcone_labs::search::has_all_words;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use serde::Deserialize;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::dom;
use crate::base::fetch::{at_hand, beside_labs, fetched};

/// The manual's route in the labs' page. `manual/using/all-keys` is a section of a page.
pub const ROUTE: &str = "manual";
/// The name of the page that lists the others.
pub const CONTENTS: &str = "readme";
pub const GLOSSARY: &str = "glossary";
const GLOSSARY_PATH: &str = "crates/course/labs/src/glossary.toml";
const EXCERPT_WORDS: usize = 18;

#[derive(Deserialize, PartialEq)]
pub struct Manual {
    pages: Vec<Page>,
    /// The paths of the pages that only the repository has.
    for_contributors: Vec<String>,
    /// The text of `docs/moved.txt`.
    moved: String,
}

#[derive(Deserialize, PartialEq)]
#[serde(from = "(String, String)")]
pub struct Page {
    /// The file's path in the repository.
    path: String,
    /// The file's name in lower case, without `.md`.
    pub name: String,
    pub markdown: String,
    /// One for each heading. The first has the page's title.
    pub sections: Vec<Section>,
}

#[derive(Default, PartialEq)]
pub struct Section {
    pub level: usize,
    pub heading: String,
    /// The targets of the section's links, as written.
    pub links: Vec<String>,
    text: String,
}

pub(crate) struct Found {
    pub title: String,
    pub excerpt: String,
    pub href: String,
}

pub fn parse(markdown: &str) -> Parser<'_> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES)
}

/// A heading's anchor, as GitHub makes it, but in ASCII.
pub fn anchor(heading: &str) -> String {
    let mut anchor = heading.to_lowercase().replace(' ', "-");
    anchor.retain(|sign| sign.is_ascii_alphanumeric() || matches!(sign, '-' | '_'));
    anchor
}

/// The address of a page's section, or of the page if `heading` is empty.
pub fn href(page: &str, heading: &str) -> String {
    super::in_labs(format!("{ROUTE}/{page}/{}", anchor(heading)).trim_end_matches('/'))
}

fn page_name(path: &str) -> String {
    path.rsplit('/').next().unwrap_or(path).trim_end_matches(".md").to_lowercase()
}

impl From<(String, String)> for Page {
    fn from((path, markdown): (String, String)) -> Page {
        let mut sections = Vec::new();
        let mut in_heading = false;
        for event in parse(&markdown) {
            if let Event::Start(Tag::Heading { level, .. }) = event {
                in_heading = true;
                sections.push(Section { level: level as usize, ..Section::default() });
            }
            let Some(section) = sections.last_mut() else { continue };
            match event {
                Event::End(TagEnd::Heading(_)) => in_heading = false,
                Event::Text(text) | Event::Code(text) if in_heading => section.heading.push_str(&text),
                Event::Text(text) | Event::Code(text) => section.text.push_str(&text),
                Event::Start(Tag::Link { dest_url, .. }) => section.links.push(dest_url.into_string()),
                Event::SoftBreak | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableCell) => {
                    section.text.push(' ')
                }
                _ => {}
            }
        }
        Page { name: page_name(&path), path, markdown, sections }
    }
}

impl Page {
    /// Turns one of this page's relative links into a path in the repository and an anchor.
    pub fn resolve<'a>(&self, link: &'a str) -> (String, &'a str) {
        let (relative, anchor) = link.split_once('#').unwrap_or((link, ""));
        if relative.is_empty() {
            return (self.path.clone(), anchor);
        }

        let mut parts: Vec<&str> = self.path.split('/').collect();
        parts.pop();
        for part in relative.split('/').filter(|part| *part != ".") {
            if part == ".." {
                parts.pop();
            } else {
                parts.push(part);
            }
        }
        (parts.join("/"), anchor)
    }

    pub fn title(&self) -> &str {
        self.sections.first().map_or(&self.name, |section| &section.heading)
    }
}

impl Manual {
    pub fn page(&self, name: &str) -> Option<&Page> {
        self.pages.iter().find(|page| page.name == name)
    }

    /// The name of the page that shows this file of the repository.
    pub fn name_of(&self, path: &str) -> Option<&str> {
        if path == GLOSSARY_PATH {
            return Some(GLOSSARY);
        }
        self.pages.iter().find(|page| page.path == path).map(|page| page.name.as_str())
    }

    pub fn path_for_contributors(&self, name: &str) -> Option<&str> {
        self.for_contributors.iter().map(String::as_str).find(|path| page_name(path) == name)
    }

    /// The page and section to which the address of a former page leads. An address that names a section keeps it.
    pub fn moved_to<'a>(&'a self, name: &str, section: &'a str) -> Option<(&'a str, &'a str)> {
        let target = self.moved.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))?;
        let (page, start) = target.split_once('#').unwrap_or((target, ""));
        Some((page, if section.is_empty() { start } else { section }))
    }

    /// Returns the sections that contain all of `words`. Those with all of them in their heading come first.
    pub(crate) fn find(&self, words: &str) -> Vec<Found> {
        let Some(first) = words.split_whitespace().next().filter(|_| words.len() > 1) else {
            return Vec::new();
        };
        let sections =
            self.pages.iter().flat_map(|page| page.sections.iter().map(move |section| (page, section)));
        let (named, others): (Vec<_>, Vec<_>) = sections
            .filter(|(_, section)| has_all_words(words, [section.heading.as_str(), &section.text]))
            .partition(|(_, section)| has_all_words(words, [section.heading.as_str()]));
        let found = |(page, section): (&Page, &Section)| Found {
            title: match section.level {
                1 => section.heading.clone(),
                _ => format!("{} › {}", page.title(), section.heading),
            },
            excerpt: excerpt(&section.text, first),
            href: href(&page.name, &section.heading),
        };
        named.into_iter().chain(others).map(found).collect()
    }
}

fn excerpt(text: &str, around: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let index = words.iter().position(|word| has_all_words(around, [*word]));
    let start = index.unwrap_or(0).saturating_sub(EXCERPT_WORDS / 3);
    let end = words.len().min(start + EXCERPT_WORDS);
    let dots = |is_cut| if is_cut { "…" } else { "" };
    format!("{}{}{}", dots(start > 0), words[start..end].join(" "), dots(end < words.len()))
}

/// The manual or the reason why it is missing. `None` while it loads.
type Fetched = Option<Result<Rc<Manual>, String>>;

thread_local! {
    static LOADED: RefCell<Option<Rc<Manual>>> = const { RefCell::new(None) };
}

async fn fetch() -> Result<Rc<Manual>, String> {
    if dom::is_saved_file() || at_hand().is_some() {
        return Err("a page on a disk or in a sandboxed frame cannot fetch it".to_owned());
    }
    let json = fetched(&beside_labs("manual.json")).await?;
    let manual: Rc<Manual> = Rc::new(serde_json::from_str(&json).map_err(|bad| bad.to_string())?);
    LOADED.set(Some(manual.clone()));
    Ok(manual)
}

/// Fetches the manual once. Also returns a retry callback.
#[hook]
pub fn use_manual() -> (Fetched, Callback<MouseEvent>) {
    let fetched = use_state(|| LOADED.with_borrow(Clone::clone).map(Ok));
    let set = fetched.setter();
    use_effect_with(fetched.is_none(), move |&is_wanted| {
        if is_wanted {
            spawn_local(async move { set.set(Some(fetch().await)) });
        }
    });
    ((*fetched).clone(), Callback::from(move |_| fetched.set(None)))
}
