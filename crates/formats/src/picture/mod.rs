//! A run as a picture: the diagram as SVG with real text and no scripts, sized for where it goes. The page and the command
//! line both draw by this, so that their files are the same bytes.

mod fit;

use std::fmt;
use std::str::FromStr;

use lightcone_diagram::{
    Caption, Flow, Frame, Layout, PRESENTER_TEXT_PX, Scene, Sheet, Theme, View, lit, overview, svg_on,
    svg_with_caption,
};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;
use serde_json::{Map, Value};

#[doc(hidden)]
pub use crate::compat::picture::*;

/// The least distance between lanes, in px, so that words lie over nothing else.
const LANE_GAP_PX: f64 = 76.0;
/// The same on paper, where room is scarce.
const PAPER_GAP_PX: f64 = 52.0;
/// The frames of an animation in a second.
pub const FRAMES_PER_S: u32 = 12;
/// How far the playhead goes in a second of an animation, in px.
const PX_PER_S: f64 = 110.0;
/// An animation is never longer, in seconds: the playhead then goes faster.
const MOST_S: f64 = 25.0;

/// Where a picture goes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Size {
    /// As large as the run wants it.
    #[default]
    Natural,
    /// So many px wide, as nearly as marks that keep apart let it; as high as it wants.
    Wide(u32),
    /// A slide: 1280 px by 720, with text for an audience.
    Slide,
    /// A column of a paper with two: 3.5 inches wide. Time runs down.
    Column,
    /// A paper's page: 6.5 inches wide.
    Page,
    /// Exactly so many px wide and high.
    Box(u32, u32),
}

impl FromStr for Size {
    type Err = String;

    fn from_str(text: &str) -> Result<Size, String> {
        let side = |text: &str| text.parse().ok().filter(|side| (100..=20_000).contains(side));
        let sides = || {
            let (width, height) = text.split_once(['x', '×'])?;
            Some(Size::Box(side(width)?, side(height)?))
        };
        match text {
            "slide" => Ok(Size::Slide),
            "column" => Ok(Size::Column),
            "page" => Ok(Size::Page),
            _ => sides().ok_or_else(|| {
                "a size is slide, column, page, or width and height from 100 to 20000 px, such as 1920x1080".to_owned()
            }),
        }
    }
}

impl Size {
    /// The room that there is, in px, if it is limited; and whether all of it is filled.
    fn room(self) -> Option<((f64, f64), bool)> {
        match self {
            Size::Natural | Size::Wide(_) => None,
            Size::Slide => Some(((1_280.0, 720.0), true)),
            Size::Column => Some(((336.0, 864.0), false)),
            Size::Page => Some(((624.0, 864.0), false)),
            Size::Box(width, height) => Some(((f64::from(width), f64::from(height)), true)),
        }
    }
}

/// What to draw of a run, and how.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// How the run is looked at.
    pub view: View,
    /// Where the picture goes.
    pub size: Size,
    /// For a light or a dark ground.
    pub theme: Theme,
    /// Where it begins; `None`: at the beginning of the run. A view with a focus shows the frame of that instead.
    pub from: Option<Ns>,
    /// Where it ends; `None`: at the end of the run.
    pub to: Option<Ns>,
}

/// The view that a document was saved with is none.
#[derive(Debug)]
pub struct BadView(serde_json::Error);

impl fmt::Display for BadView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the view that the scenario was saved with does not read: {}", self.0)
    }
}

impl std::error::Error for BadView {}

impl Picture {
    /// All of a run, looked at as a document's options say; as a quiz, it shows nothing of what is still to come.
    ///
    /// # Errors
    /// If the options are none of a view.
    pub fn of(options: &Map<String, Value>, quiz: bool) -> Result<Picture, BadView> {
        let mut view: View = serde_json::from_value(Value::Object(options.clone())).map_err(BadView)?;
        view.hide_future |= quiz;
        Ok(Picture { view, size: Size::Natural, theme: Theme::Light, from: None, to: None })
    }

    /// Gives everything its place, once for all moments.
    pub fn lay(&self, session: &dyn Session) -> PictureLayout {
        let mut view = self.view.clone();
        let gap = if matches!(self.size, Size::Column | Size::Page) { PAPER_GAP_PX } else { LANE_GAP_PX };
        view.lane_gap_px = view.lane_gap_px.max(gap);
        match self.size {
            Size::Slide => view.text_px = PRESENTER_TEXT_PX,
            Size::Column => view.flow = Flow::TopToBottom,
            _ => {}
        }
        let span = (self.from, self.to);
        let (layout, sheet) = match self.size.room() {
            room if view.focus.is_some() && !view.overview => {
                let width = if let Size::Wide(width) = self.size { Some(f64::from(width)) } else { None };
                let layout = fit::framed(session, &view, room, width);
                let sheet = room.map(|(room, fills)| fit::sheet(&layout, span, room, fills));
                (layout, sheet)
            }
            None => {
                let width = if let Size::Wide(width) = self.size { Some(f64::from(width)) } else { None };
                (fit::natural(session, view, width), None)
            }
            Some((room, fills)) => {
                let layout = fit::within(session, &view, span, (room, fills));
                let sheet = fit::sheet(&layout, span, room, fills);
                (layout, Some(sheet))
            }
        };
        let part = fit::part(&layout, span);
        let until = session.trace().reached().max(session.scenario().until);
        let first = self.from.map_or(Key::START, Key::end_of);
        let last = Key::end_of(self.to.map_or(until, |to| to.min(until)));
        PictureLayout { layout, part, sheet, theme: self.theme, ends: (first, last) }
    }
}

/// A picture of one run in which everything has its place. It can be drawn at any moment of that run, always of one size.
#[derive(Debug)]
pub struct PictureLayout {
    layout: Layout,
    /// What is seen of the time axis, in px of the body.
    part: (f64, f64),
    sheet: Option<(f64, f64)>,
    theme: Theme,
    /// The first and the last moment that are seen.
    ends: (Key, Key),
}

impl PictureLayout {
    /// The picture at a moment: what comes later is faint. It is a complete SVG document.
    pub fn svg(&self, session: &dyn Session, now: Key) -> String {
        svg_on(&self.scene(session, now), self.theme, self.part, self.sheet)
    }

    /// The same for a page, which gives it room: light or dark as its reader has it, and with a caption.
    pub fn figure(&self, session: &dyn Session, now: Key, caption: Caption<'_>) -> String {
        svg_with_caption(&self.scene(session, now), self.part, caption)
    }

    /// The same as shapes, and where they stand in the picture.
    pub fn shapes(&self, session: &dyn Session, now: Key) -> (Scene, Sheet) {
        let scene = self.scene(session, now);
        let sheet = Sheet::of(&scene, self.part, self.sheet);
        (scene, sheet)
    }

    fn scene(&self, session: &dyn Session, now: Key) -> Scene {
        let is_part = self.part != (0.0, self.layout.length()) && !self.layout.is_overview();
        let frame = Frame { window: is_part.then_some(self.part), ..Frame::at(now) };
        let mut scene = if self.layout.is_overview() {
            overview(&self.layout, session, &frame).scene(&self.layout, session)
        } else {
            self.layout.scene(session, &frame)
        };
        // A file has the state of all lanes, however many they are.
        if let Some(tail) = self.layout.state(session, now, (0.0, f64::INFINITY)) {
            scene.heads.pop();
            scene.heads.push(tail);
        }
        let request = self.layout.view().request;
        scene.layers.extend(request.and_then(|request| lit::layer(&self.layout, session, request)));
        scene
    }

    /// How long the whole run is in the picture, or the frame of its focus, in px.
    pub fn length(&self) -> f64 {
        self.layout.window().map_or(self.layout.length(), |(from, to)| to - from)
    }

    /// The width and height of the picture, in px.
    pub fn size(&self) -> (f64, f64) {
        self.sheet.unwrap_or_else(|| fit::extent(&self.layout, self.part))
    }

    /// How large the smallest text is, in px of the picture.
    pub fn text_px(&self) -> f64 {
        self.layout.view().text_px / self.scale()
    }

    /// How much smaller than natural the picture is.
    fn scale(&self) -> f64 {
        self.sheet.map_or(1.0, |sheet| fit::scale(fit::extent(&self.layout, self.part), sheet))
    }

    /// The moments between steps, from before the first that is seen to after the last.
    pub fn steps(&self, session: &dyn Session) -> Vec<Key> {
        let next = |now: &Key| session.trace().step(*now).filter(|next| *next <= self.ends.1);
        std::iter::successors(Some(self.ends.0), next).collect()
    }

    /// The moments of an animation in which the playhead goes across the picture at one pace, [`FRAMES_PER_S`] a second.
    pub fn film(&self) -> Vec<Key> {
        let from = self.part.0;
        let way = (self.layout.x_of(self.ends.1.instant()).min(self.part.1) - from).max(0.0);
        let seconds = (way / self.scale() / PX_PER_S).clamp(1.0, MOST_S);
        let count = (seconds * f64::from(FRAMES_PER_S)).round();
        let moment = |place: u32| self.layout.time_at(from + way * f64::from(place) / count);
        (0..=count as u32).map(|place| Key::end_of(moment(place))).collect()
    }
}
