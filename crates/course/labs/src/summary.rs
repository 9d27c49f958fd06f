//! A lab's summary, available before the lab is fetched. `build.rs` includes this module too, so it must not depend on
//! the rest of the crate.

use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Parser, Tag, TagEnd};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// The file's path below `labs/`, without `.md`: `raft/election`.
    pub id: String,
    pub title: String,
    pub chapter: String,
    /// The position in the chapter. Labs without one come last, ordered by id.
    pub place: Option<u32>,
    pub claim: String,
    /// An introductory sentence that does not give the answer away.
    #[serde(default)]
    pub opening: Option<String>,
    #[serde(default)]
    pub keywords: Vec<String>,
    pub protocol: String,
    pub steps: Vec<Outline>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    pub title: String,
    pub challenge: bool,
}

#[derive(Deserialize)]
struct Head {
    title: String,
    chapter: String,
    place: Option<u32>,
    claim: String,
    opening: Option<String>,
    #[serde(default)]
    keywords: Vec<String>,
    scenario: Scenario,
}

#[derive(Deserialize)]
struct Scenario {
    protocol: String,
}

/// Normalizes invisible differences: line endings, spaces around `+++`, and non-breaking spaces in indentation and
/// heading markers. Line numbers are preserved.
pub(crate) fn tidied(text: &str) -> String {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let mut tidy = String::with_capacity(text.len() + 1);
    for line in text.lines() {
        let line = if line.trim() == "+++" || line.trim().is_empty() { line.trim() } else { line };
        let rest = line.trim_start_matches(|c: char| c.is_whitespace() || c == '#');
        let marks = &line[..line.len() - rest.len()];
        tidy.extend(marks.chars().map(|c| if c.is_ascii() { c } else { ' ' }));
        tidy.extend([if rest.starts_with("```") { rest.trim_end() } else { rest }, "\n"]);
    }
    tidy
}

/// The name in a line such as `<!-- fold: limits -->`.
pub(crate) fn fold_name(line: &str) -> Option<&str> {
    let comment = line.trim().strip_prefix("<!--")?.strip_suffix("-->")?;
    Some(comment.trim().strip_prefix("fold:")?.trim())
}

impl Summary {
    #[allow(dead_code, reason = "the build only writes summaries")]
    pub fn lead(&self) -> &str {
        self.opening.as_ref().unwrap_or(&self.claim)
    }

    /// Extracts the summary from a lab's text, without validating the rest.
    pub fn of(id: &str, text: &str) -> Result<Summary, String> {
        let text = tidied(text);
        let parts = text.strip_prefix("+++\n").and_then(|rest| rest.split_once("\n+++\n"));
        let (head, body) = parts.ok_or("a lab begins with its head, between two lines `+++`")?;
        let head: Head = toml::from_str(head).map_err(|error| error.to_string())?;
        Ok(Summary {
            id: id.to_owned(),
            title: head.title,
            chapter: head.chapter,
            place: head.place,
            claim: head.claim.trim().to_owned(),
            opening: head.opening.map(|opening| opening.trim().to_owned()),
            keywords: head.keywords,
            protocol: head.scenario.protocol,
            steps: steps(body),
        })
    }
}

fn steps(body: &str) -> Vec<Outline> {
    const STEP: HeadingLevel = HeadingLevel::H2;
    let mut steps: Vec<Outline> = Vec::new();
    let mut in_heading = false;
    for event in Parser::new(body) {
        match event {
            Event::Start(Tag::Heading { level: STEP, .. }) => {
                in_heading = true;
                steps.push(Outline { title: String::new(), challenge: false });
            }
            Event::End(TagEnd::Heading(STEP)) => in_heading = false,
            Event::Text(words) | Event::Code(words) if in_heading => {
                steps.iter_mut().last().into_iter().for_each(|step| step.title.push_str(&words));
            }
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(kind))) if &*kind == "challenge" => {
                steps.iter_mut().last().into_iter().for_each(|step| step.challenge = true);
            }
            _ => {}
        }
    }
    steps
}
