//! Slides for PowerPoint and Beamer, one a beat. `run.rs` and `lab.rs` choose each slide's words and scene, and
//! `figures.rs` decides which scenes share a picture. `fit.rs` fits each picture to its slides. `rows.rs` draws
//! the figures of a story, and `upright.rs` redraws the others for a phone.

mod clutter;
mod draft;
mod evidence;
mod figures;
mod fit;
mod lab;
mod lab_words;
mod outcomes;
mod remarks;
mod rows;
mod run;
mod upright;
mod words;

use std::rc::Rc;

use lightcone_diagram::Theme;
use lightcone_formats::link::public::{self, Withheld};
use lightcone_formats::link::{self, Document};
use lightcone_formats::slides::Slide;
use lightcone_labs::{Claim, Lab};
use lightcone_sim::order::Key;
use lightcone_sim::pauses::{NO_PAUSE, Pause};
use lightcone_sim::{Ns, ProtocolEntry, Session};

pub use self::run::{MAX_SLIDES, Pace, moments};
pub use self::words::event_title;
pub use self::words::is_start;
use crate::{Beat, Content, Item};

/// The explanation for a run's slides that have no links in spite of an address.
pub const NO_LINKS: &str =
    "The slides do not link to the live run, because a link would hold the whole log, program or sketch.";

/// Makes the slides of runs, labs and the items of lectures.
#[derive(Clone, Copy)]
pub struct SlideMaker<'a> {
    registry: &'a [ProtocolEntry],
    theme: Theme,
    links: Links<'a>,
    is_for_phone: bool,
    pause: Pause<'a>,
}

/// The target of the slides' links.
#[derive(Clone, Copy)]
enum Links<'a> {
    None,
    /// The address of a published page. The deck goes to other people.
    Published(&'a str),
    /// The page that shows the slides. It holds their run already.
    SamePage,
}

impl<'a> SlideMaker<'a> {
    /// With the `address` of a published page, each slide links to its live run, unless that is [`Withheld`].
    pub fn new(registry: &'a [ProtocolEntry], theme: Theme, address: Option<&'a str>) -> SlideMaker<'a> {
        SlideMaker {
            registry,
            theme,
            links: address.map_or(Links::None, Links::Published),
            is_for_phone: false,
            pause: NO_PAUSE,
        }
    }

    /// For slides that the page shows itself. Each slide's link is the fragment that opens its run.
    pub fn within_page(registry: &'a [ProtocolEntry], theme: Theme) -> SlideMaker<'a> {
        SlideMaker { links: Links::SamePage, ..SlideMaker::new(registry, theme, None) }
    }

    pub fn pausing(self, pause: Pause<'a>) -> SlideMaker<'a> {
        SlideMaker { pause, ..self }
    }

    /// If the item names a lab, the caller reads that lab and passes it in.
    pub async fn item(&self, item: &Item, lab: Option<Rc<Lab>>) -> Result<Vec<Slide>, String> {
        let beats = item.beats(lab, self.registry)?;
        match beats.first().map(|first| &first.content) {
            Some(Content::Words(slide)) => Ok(vec![slide.for_deck()]),
            Some(Content::Story(story)) => self.story(&item.label(), story).await,
            _ => self.lab_beats(&beats).await,
        }
    }

    pub async fn lab(&self, id: &str, lab: &Rc<Lab>) -> Result<Vec<Slide>, String> {
        self.lab_beats(&Beat::of_lab(id, lab, 0..lab.steps.len())).await
    }

    /// Returns a failing claim for each gap in the evidence on a lab's slides.
    pub async fn check(&self, lab: &Rc<Lab>) -> Vec<Claim> {
        let mut claims = Vec::new();
        for (index, step) in lab.steps.iter().enumerate() {
            let gaps = match self.lab_beats(&Beat::of_lab("", lab, index..index + 1)).await {
                Ok(slides) => slides.into_iter().flat_map(|slide| slide.gaps).collect(),
                Err(why) => vec![why],
            };
            let claim = |gap| Claim {
                step: step.title.clone(),
                line: step.line,
                text: format!("on a slide, {gap}"),
                holds: false,
            };
            claims.extend(gaps.into_iter().map(claim));
        }
        claims.dedup();
        claims
    }

    /// The document to link to from slides that show its run between `from` and `to`.
    fn linked(&self, run: &dyn Session, document: &Document, from: Ns, to: Key) -> Option<Document> {
        let scenario = match self.links {
            Links::None => return None,
            Links::Published(_) => public::copy_of_span(run, &document.scenario, from, to).ok()?,
            Links::SamePage => document.scenario.clone(),
        };
        Some(Document { scenario, ..document.clone() })
    }

    fn link(&self, document: &Document, now: Key) -> Option<String> {
        let address = match self.links {
            Links::Published(address) if Withheld::of_source(&document.scenario).is_none() => address,
            Links::SamePage if !lightcone_sim::recorded::is_kept(&document.scenario) => "",
            _ => return None,
        };
        let mut document = Document { playhead: Some(now), sealed: None, ..document.clone() };
        document.view.remove("plays");
        Some(format!("{address}#{}", link::to_fragment(&document, self.registry)))
    }
}
