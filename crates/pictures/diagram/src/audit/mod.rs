//! Finds the texts of a finished picture that are missing or hard to read, and the arrows that mislead.
//!
//! The audit reads only the scene's shapes and the list of texts that was collected before placing. It shares no
//! decision with the placer.

mod collisions;
pub(crate) mod flaws;
mod illusions;
mod owners;
mod reading;

use std::fmt;

use lightcone_sim::Session;

use crate::audit::collisions::collisions;
use crate::audit::owners::Body;
use crate::audit::reading::{Written, texts};
use crate::base::classes::Class;
use crate::base::place::at;
use crate::base::scene::{Scene, Target};
use crate::base::view::Frame;
use crate::layout::Layout;
use crate::layout::geometry::Area;
use crate::layout::names::name_at;

pub use illusions::{Illusion, illusions};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Kind {
    /// A required text is not there.
    Missing,
    /// A required text is not there, but the picture's notice lists it among the texts that did not fit.
    LeftOut,
    /// Only a part of a required text is there.
    Shortened,
    TooSmall,
    /// The text reaches beyond the picture's edge.
    Cut,
    OverText,
    OverMark,
    /// The text lies across a strong arrow that is not its own.
    AcrossArrow,
    /// The text is nearer to another mark than to its own, and has no leader line to its own.
    Misplaced,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    pub kind: Kind,
    pub text: String,
    /// The text's first CSS class, which says what it is: `label`, `violation-text`.
    pub class: String,
    /// The text or the class of mark that it collides with. Empty for other findings.
    pub other: String,
}

impl Finding {
    fn new(kind: Kind, class: &str, text: &str) -> Finding {
        Finding { kind, text: text.to_owned(), class: class.to_owned(), other: String::new() }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\" ", self.text)?;
        match self.kind {
            Kind::Missing => write!(f, "is missing"),
            Kind::LeftOut => write!(f, "has no room, and is left out"),
            Kind::Shortened => write!(f, "is shortened"),
            Kind::TooSmall => write!(f, "is too small"),
            Kind::Cut => write!(f, "is cut by the picture's edge"),
            Kind::OverText => write!(f, "overlaps \"{}\"", self.other),
            Kind::OverMark => write!(f, "covers a mark ({})", self.other),
            Kind::AcrossArrow => write!(f, "lies across another arrow"),
            Kind::Misplaced => write!(f, "is nearer to another mark than to its own"),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    pub findings: Vec<Finding>,
    /// The number of required texts.
    pub required: usize,
    /// The number of other texts, not counting repeats.
    pub optional: usize,
    /// The number of those other texts that the picture shows.
    pub optional_shown: usize,
    /// The number of texts with a leader line.
    pub tied: usize,
}

impl Report {
    /// Counts `wording` as a required text, and adds a finding unless one of the `candidates` shows it in full.
    fn require<'a>(&mut self, class: &str, wording: &str, candidates: impl Iterator<Item = &'a Written<'a>>) {
        self.required += 1;
        match candidates.map(|text| text.reads(wording)).max() {
            Some(true) => {}
            Some(false) => self.findings.push(Finding::new(Kind::Shortened, class, wording)),
            None => self.findings.push(Finding::new(Kind::Missing, class, wording)),
        }
    }

    /// Changes a finding from `Missing` to `LeftOut` if the picture's notice about texts that did not fit lists the
    /// text in its tooltip.
    fn read_notice(&mut self, written: &[Written<'_>]) {
        let notices = written.iter().filter(|text| text.shape.has(Class::LeftOut));
        for listed in notices.filter_map(|notice| notice.shape.title.as_ref()) {
            let is_listed =
                |finding: &&mut Finding| finding.kind == Kind::Missing && listed.contains(&finding.text);
            self.findings.iter_mut().filter(is_listed).for_each(|finding| finding.kind = Kind::LeftOut);
        }
    }
}

/// Audits `scene`, which is a space-time diagram of `layout` at `frame`. Without a window in the frame, audits the
/// focus, or else the whole length.
pub fn diagram(scene: &Scene, layout: &Layout, session: &dyn Session, frame: &Frame) -> Report {
    let window = frame.window.or(layout.window()).unwrap_or((0.0, layout.length()));
    let mut report = match layout.is_story() {
        true => rows(scene, layout, session, frame),
        false => Body::read(scene, layout, window).audit(session, frame),
    };

    let heads = texts(&scene.heads);
    let bounds = Area::between(scene.flow, at(0.0, 0.0), at(layout.pinned(), layout.across()));
    report.findings.extend(collisions(&heads, &scene.heads, bounds, layout.view.text_px, &|_, _| false));
    for &node in layout.lanes.shown().iter() {
        let is_name = |text: &&Written<'_>| {
            text.shape.has(Class::HeadName) && text.shape.target == Some(Target::Lane(node))
        };
        report.require(
            Class::HeadName.name(),
            &name_at(session, &layout.lanes, node),
            heads.iter().filter(is_name),
        );
    }

    report.read_notice(&heads);
    report
}

/// Audits the body of a story. All its texts are required.
fn rows(scene: &Scene, layout: &Layout, session: &dyn Session, frame: &Frame) -> Report {
    let mut report = view(scene, &[], layout.view.text_px);
    let unplaced = layout.unplaced(session, frame);
    report.required = texts(&scene.layers).len() + unplaced.len();
    report
        .findings
        .extend(unplaced.iter().map(|text| Finding::new(Kind::LeftOut, Class::Label.name(), text)));
    report
}

/// Audits a view that has no time axis. It must show the `required` texts, and no type under `least_px`.
pub fn view(scene: &Scene, required: &[String], least_px: f64) -> Report {
    let written = texts(&scene.layers);
    let bounds = Area::upright(scene.width / 2.0, scene.height / 2.0, scene.width / 2.0, scene.height / 2.0);
    let findings = collisions(&written, &scene.layers, bounds, least_px, &|_, _| false);

    let mut report = Report { findings, ..Report::default() };
    for wording in required {
        report.require("", wording, written.iter().filter(|text| text.reads(wording)));
    }
    report.read_notice(&written);
    report
}
