//! Draws the examples of a few protocols, as a story and with all messages: `cargo gallery [PROTOCOL…]`.
//!
//! After an edit of the diagram, this compiles only the diagram.

use std::error::Error;
use std::path::Path;
use std::{env, fs};

use lightcone_diagram::{
    AUTO_STATE, Flow, Frame, Height, Layout, Rows, Space, Theme, View, svg, svg_between,
};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

const PROTOCOLS: [&str; 3] = ["raft", "paxos", "2pc"];
/// The examples of each of [`PROTOCOLS`]. A protocol that is named gets all its examples.
const EXAMPLES_PER_PROTOCOL: usize = 2;
/// About the diagram's room in a window of 1280×720, in px.
const WIDTH: f64 = 1180.0;
const HEIGHT: f64 = 480.0;

fn main() -> Result<(), Box<dyn Error>> {
    let named: Vec<String> = env::args().skip(1).collect();
    let (names, examples) = if named.is_empty() {
        (PROTOCOLS.map(String::from).into(), EXAMPLES_PER_PROTOCOL)
    } else {
        (named, usize::MAX)
    };
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../target/gallery");
    fs::create_dir_all(&folder)?;

    let mut page = "<!DOCTYPE html><meta charset=utf-8><title>Gallery</title>\n".to_owned();
    for name in names {
        let entry = lightcone_protocols::find(&name).ok_or(format!("there is no protocol {name}"))?;
        let usual = ("The usual run", (entry.scenario)(None));
        for (number, (title, scenario)) in
            [usual].into_iter().chain((entry.info.examples)().into_iter().take(examples)).enumerate()
        {
            let until = scenario.until;
            let mut session = (entry.start)(scenario).map_err(|bad| bad.to_string())?;
            session.run_until(until, u64::MAX);

            page += &format!("<h2>{name}: {}</h2>\n", title.replace('&', "&amp;").replace('<', "&lt;"));
            for (kind, picture) in pictures(&*session, Key::end_of(until)) {
                let file = format!("{name}-{number}-{kind}.svg");
                fs::write(folder.join(&file), picture)?;
                page += &format!("<p><img src=\"{file}\" alt=\"{kind}\"></p>\n");
            }
        }
    }

    let index = folder.canonicalize()?.join("index.html");
    fs::write(&index, page)?;
    println!("Open {}", index.display());
    Ok(())
}

/// The story at its last stop, and the first screen of all messages.
fn pictures(session: &dyn Session, end: Key) -> [(&'static str, String); 2] {
    let space = Space { along_px: WIDTH, across_px: HEIGHT, px_per_s: Layout::natural_zoom(session) };
    let story = Story::of(session.trace());
    let now = story.main_beats().last().copied().unwrap_or(end);
    let view = View { state: Some(vec![AUTO_STATE.to_owned()]), flow: Flow::TopToBottom, ..View::default() };
    let rows = Rows { height: Height::Exactly, ..Rows::of(Key::START, now) };
    let board = Layout::rows(
        None,
        session,
        &story,
        rows,
        &view,
        Space { along_px: HEIGHT, across_px: WIDTH, ..space },
    );

    let first_screen = Frame { window: Some((0.0, WIDTH)), ..Frame::at(end) };
    let messages = Layout::new(session, &View::default(), space).scene(session, &first_screen);
    [
        ("story", svg(&board.scene(session, &Frame::at(now)), Theme::Light)),
        ("messages", svg_between(&messages, Theme::Light, (0.0, WIDTH))),
    ]
}
