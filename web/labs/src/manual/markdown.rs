//! Renders a page of the manual as elements. Links between the repository's files become links within the site.

use gloo::utils::document;
use lightcone_web::base::fetch::beside_labs;
use lightcone_web::base::site::manual::{Manual, Page, Section, href, parse};
use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use yew::prelude::*;

use super::{element_id, title};

const LABS_DIRECTORY: &str = "crates/course/labs/labs/";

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
                Event::Code(text) => html! { <code translate="no">{ text.into_string() }</code> },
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
            Tag::CodeBlock(_) => {
                html! { <pre tabindex="0"><code translate="no">{ self.content() }</code></pre> }
            }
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

        let (path, section) = self.page.resolve(target);
        if let Some(lab) = path.strip_prefix(LABS_DIRECTORY).and_then(|file| file.strip_suffix(".md")) {
            return html! { <a href={format!("#{lab}")}>{ text }</a> };
        }
        if let Some(name) = self.manual.name_of(&path) {
            let title = title(self.manual, name).filter(|_| text.ends_with(".md"));
            return html! { <a href={href(name, section)}>{ title.map_or(text, str::to_owned) }</a> };
        }

        // The repository's other files are not in the site, so the reader gets their paths.
        let code = html! { <code translate="no">{ path.clone() }</code> };
        if path.ends_with(&text) {
            code
        } else {
            html! { <>{ text }{ " (" }{ code }{ ")" }</> }
        }
    }

    fn picture(&mut self, source: &str) -> Html {
        let caption = self.plain_text(TagEnd::Image);
        let picture = match source.strip_prefix("live:") {
            None => {
                let (path, _) = self.page.resolve(source);
                html! { <img src={beside_labs(path.trim_start_matches("docs/"))} alt={caption.clone()} /> }
            }
            Some(fragment) => {
                let theme = if self.dark { "dark" } else { "light" };
                // With `build` in its URL, the iframe gets the same build as this page from the service worker.
                let build = document().document_element().and_then(|page| page.get_attribute("data-build"));
                let src = format!("../?embed&theme={theme}&build={}#{fragment}", build.unwrap_or_default());
                html! { <iframe loading="lazy" title={caption.clone()} allow="fullscreen" {src} /> }
            }
        };
        html! { <span class="manual-figure">{ picture }<span aria-hidden="true">{ caption }</span></span> }
    }
}
