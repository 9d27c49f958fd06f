//! Lectures: sequences of labs, lessons, runs and sketches to present in class. Start with `Lecture` in this file, then
//! `read.rs`. `docs/reference/teaching.md` describes the format.
//!
//! - [`Lecture::read`] parses the text, and `Display` writes it. [`Lecture::address`] packs it into a link.
//! - [`course`](fn@course) divides the labs into lectures of about an hour.
//! - [`Story`] splits a lesson, a run or a sketch into clicker presses.
//! - [`handout`] draws one scene per page, and [`deck`] one beat per slide.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod beats;
mod course;
pub mod deck;
pub mod handout;
mod intro;
mod link;
mod read;
mod scene;
mod story;

use std::fmt;
use std::ops::Range;

use lightcone_labs::{OFFERED, Summary};
use lightcone_sim::recorded::is_sketch;
use lightcone_sim::{ProtocolEntry, Scenario};
use lightcone_sketch::{Remark, Sketch};

pub use beats::{Beat, Content, LabBeat, step_text};
pub use course::course;
pub use intro::intro;
pub use link::ROUTE;
pub use read::is_lecture;
pub use scene::scene_document;
pub use story::{Stop, Story};

pub const FORMAT: u32 = 1;

pub const MAX_BYTES: usize = 1 << 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lecture {
    pub title: String,
    pub items: Vec<Item>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Item {
    /// A heading on a slide of its own.
    Title(String),
    /// A few sentences on a slide of their own.
    Note(String),
    Lab {
        lab: &'static Summary,
        /// The steps to show, from 0. Never empty.
        steps: Range<usize>,
    },
    /// The name of a lesson from the page's *Lessons* list.
    Lesson(String),
    Run {
        /// The run's link fragment, without `#`.
        fragment: String,
        /// May be empty.
        title: String,
    },
    Sketch(String),
}

impl Default for Lecture {
    fn default() -> Lecture {
        Lecture { title: "My lecture".to_owned(), items: Vec::new() }
    }
}

impl Lecture {
    pub fn minutes(&self) -> usize {
        self.items.iter().map(Item::seconds).sum::<usize>().div_ceil(60)
    }
}

impl Item {
    pub fn lab(lab: &'static Summary) -> Item {
        Item::Lab { lab, steps: 0..lab.steps.len() }
    }

    /// Converts a scenario to a sketch item. `None` unless it is a valid, non-empty sketch.
    pub fn of_sketch(scenario: &Scenario) -> Option<Item> {
        let text = lightcone_sketch::text_of(scenario);
        let is_valid = is_sketch(scenario) && !text.trim().is_empty() && Sketch::read(text).is_ok();
        is_valid.then(|| Item::Sketch(text.to_owned()))
    }

    /// Sets the title of a run or a sketch. Leaves a sketch unchanged if it would not parse with this title.
    pub fn rename(&mut self, name: &str) {
        match self {
            Item::Run { title, .. } => name.clone_into(title),
            Item::Sketch(text) => {
                let (name, is_title) =
                    (one_line(name), |line| read::first_word(line).0.eq_ignore_ascii_case("title"));
                let mut lines: Vec<&str> = text.lines().filter(|&line| !is_title(line)).collect();
                let is_header = |line: &&str| {
                    ["sketch", "sequenceDiagram", "@startuml"].contains(&read::first_word(line).0)
                };
                let title = format!("title {name}");
                if !name.is_empty() {
                    lines.insert(lines.iter().position(is_header).map_or(0, |header| header + 1), &title);
                }
                let renamed = lines.join("\n") + "\n";
                if Sketch::read(&renamed).is_ok() {
                    *text = renamed;
                }
            }
            _ => {}
        }
    }

    /// The warnings of a sketch, or of a run that links to one. Lines count from the start of the sketch's text.
    pub fn warnings(&self, registry: &[ProtocolEntry]) -> Vec<Remark> {
        let scenario = self.needs(registry).filter(is_sketch);
        let sketch = scenario.and_then(|scenario| Sketch::read(lightcone_sketch::text_of(&scenario)).ok());
        sketch.map(|sketch| sketch.warnings).unwrap_or_default()
    }

    pub fn keyword(&self) -> &'static str {
        match self {
            Item::Title(_) => "title",
            Item::Note(_) => "note",
            Item::Lab { .. } => "lab",
            Item::Lesson(_) => "lesson",
            Item::Run { .. } => "run",
            Item::Sketch(_) => "sketch",
        }
    }

    pub fn label(&self) -> String {
        match self {
            Item::Title(text) | Item::Note(text) => text.clone(),
            Item::Lab { lab, steps } if steps.len() == lab.steps.len() => lab.title.clone(),
            Item::Lab { lab, steps } if steps.len() == 1 => format!("{}, step {}", lab.title, steps.end),
            Item::Lab { lab, steps } => format!("{}, steps {} to {}", lab.title, steps.start + 1, steps.end),
            Item::Lesson(name) => OFFERED
                .iter()
                .find(|lesson| lesson.0 == name)
                .map_or(name.as_str(), |lesson| lesson.1)
                .to_owned(),
            Item::Run { title, .. } if title.is_empty() => "A run".to_owned(),
            Item::Run { title, .. } => title.clone(),
            Item::Sketch(text) => {
                let title = Sketch::read(text).map(|sketch| sketch.title).unwrap_or_default();
                if title.is_empty() { "A sketch".to_owned() } else { title }
            }
        }
    }

    fn seconds(&self) -> usize {
        match self {
            Item::Title(_) => 0,
            Item::Note(_) => 60,
            Item::Lab { steps, .. } => 150 * steps.len(),
            Item::Lesson(_) | Item::Run { .. } | Item::Sketch(_) => 300,
        }
    }
}

/// Writes the item's lines, each with its line end.
impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rest = match self {
            Item::Title(text) | Item::Note(text) | Item::Lesson(text) => text.clone(),
            Item::Lab { lab, steps } if steps.len() == lab.steps.len() => lab.id.clone(),
            Item::Lab { lab, steps } if steps.len() == 1 => format!("{} {}", lab.id, steps.end),
            Item::Lab { lab, steps } => format!("{} {}-{}", lab.id, steps.start + 1, steps.end),
            Item::Run { fragment, title } => format!("#{} {title}", fragment.replace(' ', "%20")),
            Item::Sketch(text) => {
                writeln!(f, "sketch")?;
                return text.lines().try_for_each(|line| writeln!(f, "  {line}"));
            }
        };
        writeln!(f, "{} {}", self.keyword(), one_line(&rest))
    }
}

impl fmt::Display for Lecture {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "lecture {FORMAT}\ntitle {}\n", one_line(&self.title))?;
        self.items.iter().try_for_each(|item| item.fmt(f))
    }
}

fn one_line(text: &str) -> String {
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}
