//! A frame's content, step by step: a run from the moment at which its link opens, or a lab.

use lightcone_diagram::MIN_TEXT_PX;
use lightcone_formats::link::Document;
use lightcone_protocols::chunk;

use crate::embed::lesson::{LESSON, Lesson};
use crate::lab::code;
use crate::lab::place::Place;
use crate::lab::text;
use crate::link;
use crate::sandbox::open::ready;
use crate::store::look::{Look, ViewKind};
use crate::store::work::Work;

/// How labs begin among addresses.
const LAB: &str = "lab/";
/// The largest text in a diagram, in px.
const LARGEST: f64 = 48.0;

/// What a frame shows.
pub enum Content {
    /// A run.
    Run(Box<Document>),
    /// A lab, by its id.
    Lab(String, Lesson),
}

impl Content {
    /// Loads the content that a fragment or a whole address names. Also returns the requested step, from 0.
    pub async fn fetch(address: &str) -> Result<(Content, usize), String> {
        // The fragment may contain another `#`, in the name of a message.
        let whole = if address.contains("://") { address.split_once('#') } else { None };
        let (page, fragment) = whole.unwrap_or(("", address));
        // The address of a lab on the page of the labs.
        let is_labs =
            page.split('?').next().is_some_and(|page| page.trim_end_matches("index.html").ends_with("labs/"));
        let lab = if is_labs { Some(fragment) } else { fragment.strip_prefix(LAB) };
        match lab.map(Place::parse) {
            Some(Place::Lab { id, step }) => {
                let lesson =
                    lesson(&id).await.map_err(|why| format!("The lab {id} could not be opened: {why}."))?;
                let step = step.min(lesson.beats.len() - 1);
                Ok((Content::Lab(id, lesson), step))
            }
            Some(Place::Home) => Err("This address names no lab.".to_owned()),
            None => Ok((Content::Run(Box::new(run(fragment).await?)), 0)),
        }
    }

    /// What is shown, in a few words.
    pub fn title(&self) -> String {
        match self {
            Content::Run(document) => {
                let name = &document.scenario.protocol;
                crate::store::run::protocol(name).map_or(name.as_str(), |entry| entry.title).to_owned()
            }
            Content::Lab(_, lesson) => lesson.beats[0].label.clone(),
        }
    }

    /// A step as it will stand in a frame. `number` is its number among all that the frame has shown.
    pub fn open(&self, number: u32, step: usize, view: Option<ViewKind>) -> Result<(Work, Look), String> {
        let document = match self {
            Content::Run(document) => (**document).clone(),
            Content::Lab(_, lesson) => (lesson.scene)(&lesson.beats[step]).ok_or("This step has no run.")?,
        };
        let (mut work, look) = ready(number, &document)?;
        work.playing = false;
        Ok((work, shaped(look, view)))
    }
}

/// The diagram alone, and as what the address wants it.
fn shaped(look: Look, view: Option<ViewKind>) -> Look {
    Look { bare: true, sight: view.unwrap_or(look.sight), ..look }
}

/// The size of the smallest text in a frame of this size: it grows with the frame, so that a wall is read from afar.
pub fn text_px((width, height): (f64, f64)) -> f64 {
    (width / 71.0).min(height / 30.0).round().clamp(MIN_TEXT_PX, LARGEST)
}

/// Whether time runs down in a frame of this size.
pub fn is_narrow((width, height): (f64, f64)) -> bool {
    width < 760.0 && height > width * 1.2
}

/// What a link opens, with the code that runs it.
async fn run(fragment: &str) -> Result<Document, String> {
    let read = || match fragment {
        "" => link::first().ok_or_else(|| "There is no protocol here.".to_owned()),
        _ => link::from_link(fragment),
    };
    let bad = |why: String| format!("This link could not be opened: {}.", why.trim_end_matches('.'));
    chunk::fetch(&read().map_err(bad)?.scenario).await.map_err(|why| bad(why.to_string()))?;
    // Only with that code it is sure to be right.
    read().map_err(bad)
}

async fn lesson(id: &str) -> Result<Lesson, String> {
    if !id.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '/' | '-' | '_')) {
        return Err("this is not a valid lab name".to_owned());
    }
    let text = text::of_course(id).await?;
    code::fetch(&text).await.map_err(|why| why.to_string())?;
    LESSON.fetch().await.map_err(|why| why.to_string())?(&(id.to_owned(), text))
}
