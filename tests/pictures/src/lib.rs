//! The pictures that the audit reads: every beat of the course, random runs with faults of every protocol, and random
//! sketches. Each is drawn at four sizes. `examples/audit.rs` prints the counts.

mod course;
mod runs;
mod sketches;
mod stories;
mod tally;
mod views;

use lightcone_diagram::audit::{self, Report};
use lightcone_diagram::{Flow, Frame, Layout, PRESENTER_TEXT_PX, Scene, Space, View};
use lightcone_labs::Room;
use lightcone_sim::Session;

pub use course::lab_pictures;
pub use runs::moments;
pub use sketches::sketch;
pub use tally::Tally;

/// The diagram's room at each size.
const SIZES: [(&str, Room); 4] = [
    ("desk", Room::DESK),
    ("phone", Room::PHONE),
    ("present", Room { width: 1280.0, height: 560.0, text_px: PRESENTER_TEXT_PX, ..Room::DESK }),
    // On a slide of 1280 px, 19 px are just over 14 pt.
    ("slide", Room { width: 1200.0, height: 540.0, text_px: 19.0, ..Room::DESK }),
];

#[derive(Debug)]
pub struct Picture {
    pub name: String,
    pub size: &'static str,
    pub scene: Scene,
    /// The range of the time axis that is in sight.
    pub window: (f64, f64),
    pub report: Report,
}

/// Draws the pictures of every `nth` lab, run or sketch, and hands each to `take`.
pub type Source = fn(nth: usize, take: &mut dyn FnMut(Picture));

pub const SOURCES: &[(&str, Source)] = &[
    ("course", course::pictures),
    ("runs", runs::pictures),
    ("stories", stories::pictures),
    ("sketches", sketches::pictures),
    ("views", views::pictures),
    ("history", views::histories::pictures),
];

impl Picture {
    fn of(name: &str, size: &'static str, layout: &Layout, session: &dyn Session, frame: &Frame) -> Picture {
        let scene = layout.scene(session, frame);
        let report = audit::diagram(&scene, layout, session, frame);
        Picture {
            name: name.to_owned(),
            size,
            scene,
            window: frame.window.unwrap_or((0.0, layout.length())),
            report,
        }
    }
}

/// The default view and zoom in a room.
fn in_room(session: &dyn Session, room: Room) -> (View, Space) {
    let (along_px, across_px) = match room.flow {
        Flow::LeftToRight => (room.width, room.height),
        Flow::TopToBottom => (room.height, room.width),
    };
    let view = View { flow: room.flow, text_px: room.text_px, ..View::default() };
    (view, Space { along_px, across_px, px_per_s: Layout::natural_zoom(session) })
}
