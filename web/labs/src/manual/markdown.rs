//! Renders a page of the manual as elements. Links between the repository's files become links within the site.

use gloo::utils::document;
use lightcone_web::base::fetch::beside_labs;
use lightcone_web::base::site::manual::{GLOSSARY, Manual, Page, Section, href, parse};
use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use yew::prelude::*;

use super::{element_id, title};

/// The labs' folder and the glossary's file, as `docs/` links to them.
const LABS: &str = "../crates/labs/labs/";
const TERMS: &str = "../crates/labs/src/glossary.toml";

/// The name that a linked file would have in the manual.
pub fn page_name(path: &str) -> Option<String> {
    match path {
        TERMS => Some(GLOSSARY.to_owned()),
        _ => Some(path.rsplit('/').next()?.strip_suffix(".md")?.to_lowercase()),
    }
}

/// The page and section to which a section has moved: the target of the link directly after its `<a id>`.
pub fn moved_to<'a>(page: &'a Page, section: &str) -> Option<(String, &'a str)> {
    let (_, link) = page.markdown.split_once(&format!("<a id=\"{section}\"></a>["))?;
    let (target, _) = link.split_once("](")?.1.split_once(')')?;
    let (path, section) = target.split_once('#').unwrap_or((target, ""));
    Some((page_name(path)?, section))
}

/// Renders the HTML that the manual may hold: an anchor, and a line break in a table's cell.
fn inline_html(tag: &str) -> Html {
    match tag.strip_prefix("<a id=\"").and_then(|rest| rest.strip_suffix("\">")) {
        Some(anchor) => html! { <span id={element_id(anchor)}></span> },
        None if tag == "<br>" => html! { <br /> },
        None => Html::default(),
    }
}

pub struct Renderer<'a> {
    manual: &'a Manual,
    page: &'a Page,
    dark: bool,
    events: Parser<'a>,
    /// The sections whose headings are still to come.
    sections: std::slice::Iter<'a, Section>,
    in_table_head: bool,
}

impl<'a> Renderer<'a> {
    pub fn new(manual: &'a Manual, page: &'a Page, dark: bool) -> Renderer<'a> {
        let (events, sections) = (parse(&page.markdown), page.sections.iter());
        Renderer { manual, page, dark, events, sections, in_table_head: false }
    }

    /// Renders everything up to the end of the open element, or of the page.
    pub fn content(&mut self) -> Html {
        let mut children = Vec::new();
        while let Some(event) = self.events.next() {
            children.push(match event {
                Event::End(_) => break,
                Event::Start(tag) => self.element(tag),
                Event::Text(text) => text.into_string().into(),
                Event::Code(text) => html! { <code>{ text.into_string() }</code> },
                Event::InlineHtml(tag) => inline_html(&tag),
                Event::SoftBreak | Event::HardBreak => " ".into(),
                _ => continue,
            });
        }
        children.into_iter().collect()
    }

    fn plain_text(&mut self, end: TagEnd) -> String {
        let events = self.events.by_ref().take_while(|event| *event != Event::End(end));
        let texts = events.filter_map(|event| match event {
            Event::Text(text) | Event::Code(text) => Some(text.into_string()),
            Event::SoftBreak => Some(" ".to_owned()),
            _ => None,
        });
        texts.collect()
    }

    fn element(&mut self, tag: Tag<'a>) -> Html {
        match tag {
            Tag::Heading { level, .. } => {
                let id = self.sections.next().map(|section| element_id(&section.heading));
                html! { <@{level.to_string()} {id}>{ self.content() }</@> }
            }
            Tag::Paragraph => html! { <p>{ self.content() }</p> },
            Tag::Emphasis => html! { <em>{ self.content() }</em> },
            Tag::Strong => html! { <strong>{ self.content() }</strong> },
            Tag::BlockQuote(_) => html! { <blockquote>{ self.content() }</blockquote> },
            Tag::CodeBlock(_) => html! { <pre tabindex="0"><code>{ self.content() }</code></pre> },
            Tag::List(Some(start)) => html! { <ol start={start.to_string()}>{ self.content() }</ol> },
            Tag::List(None) => html! { <ul>{ self.content() }</ul> },
            Tag::Item => html! { <li>{ self.content() }</li> },
            Tag::Table(_) => {
                html! { <div class="manual-table" tabindex="0"><table>{ self.content() }</table></div> }
            }
            Tag::TableHead | Tag::TableRow => {
                self.in_table_head = tag == Tag::TableHead;
                html! { <tr>{ self.content() }</tr> }
            }
            Tag::TableCell if self.in_table_head => html! { <th scope="col">{ self.content() }</th> },
            Tag::TableCell => html! { <td>{ self.content() }</td> },
            Tag::Link { dest_url, .. } => self.link(&dest_url),
            Tag::Image { dest_url, .. } => self.picture(&dest_url),
            _ => self.content(),
        }
    }

    fn link(&mut self, target: &str) -> Html {
        let text = self.plain_text(TagEnd::Link);
        if target.starts_with("https://") {
            return html! { <a href={target.to_owned()} rel="noreferrer">{ text }</a> };
        }
        if let Some(lab) = target.strip_prefix(LABS).and_then(|file| file.strip_suffix(".md")) {
            return html! { <a href={format!("#{lab}")}>{ text }</a> };
        }
        let (path, section) = target.split_once('#').unwrap_or((target, ""));
        let name = if path.is_empty() { Some(self.page.name.clone()) } else { page_name(path) };
        // The repository's other files are not in the site.
        let Some(name) = name else { return text.into() };
        let title = title(self.manual, &name).filter(|_| text.ends_with(".md"));
        html! { <a href={href(&name, section)}>{ title.map_or(text, str::to_owned) }</a> }
    }

    fn picture(&mut self, source: &str) -> Html {
        let caption = self.plain_text(TagEnd::Image);
        let picture = match source.strip_prefix("live:") {
            None => html! { <img src={beside_labs(source)} alt={caption.clone()} /> },
            Some(fragment) => {
                let theme = if self.dark { "dark" } else { "light" };
                // The service worker then gives the frame the same build as this page.
                let build = document().document_element().and_then(|page| page.get_attribute("data-build"));
                let src = format!("../?embed&theme={theme}&build={}#{fragment}", build.unwrap_or_default());
                html! { <iframe loading="lazy" title={caption.clone()} allow="fullscreen" {src} /> }
            }
        };
        html! { <span class="manual-figure">{ picture }<span aria-hidden="true">{ caption }</span></span> }
    }
}
