//! Checks that every kind of SVG renders with the right colours in resvg (used by Typst) and librsvg (used by Pandoc
//! for LaTeX and Word).

use std::io::{ErrorKind, Write};
use std::process::{Command, Stdio};

use lightcone_diagram::{Caption, critical};
use lightcone_formats::picture::Picture;
use lightcone_raster::Painter;
use lightcone_sim::order::Key;
use lightcone_sim::pauses;
use lightcone_sim::recorded::{self, Detail, LoggedEvent, Recording};

use crate::common::drawn;

pub const LIGHT: [u8; 4] = [0xfb, 0xfc, 0xfe, 0xff];
const DARK: [u8; 4] = [0x10, 0x16, 0x1f, 0xff];
/// A shape gets this colour if its style is missing or not understood. No theme has it.
const BLACK: [u8; 4] = [0, 0, 0, 0xff];

/// Renders a PNG with librsvg, which `cargo xtask test` installs. If librsvg is missing, returns `None`, or panics in
/// CI.
fn by_librsvg(svg: &str) -> Option<Vec<u8>> {
    let started = Command::new("rsvg-convert").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    if started.as_ref().is_err_and(|error| error.kind() == ErrorKind::NotFound) {
        assert!(std::env::var_os("CI").is_none(), "rsvg-convert is missing: install librsvg2-bin");
        return None;
    }
    let mut convert = started.unwrap();
    convert.stdin.take().unwrap().write_all(svg.as_bytes()).unwrap();
    Some(convert.wait_with_output().unwrap().stdout)
}

pub fn pixels(png: &[u8]) -> Vec<[u8; 4]> {
    let mut decoder = png::Decoder::new(std::io::Cursor::new(png));
    decoder.set_transformations(png::Transformations::ALPHA);
    let mut reader = decoder.read_info().unwrap();
    let mut bytes = vec![0; reader.output_buffer_size().unwrap()];
    assert_eq!(reader.next_frame(&mut bytes).unwrap().color_type, png::ColorType::Rgba);
    bytes.as_chunks().0.to_vec()
}

/// Asserts that both renderers produce the background `ground`, no black pixels, and a similar share of foreground
/// pixels.
pub fn assert_drawn(name: &str, svg: &str, ground: [u8; 4]) {
    let pngs = [("resvg", Some(Painter::new(svg).png(svg, 1.0).unwrap())), ("librsvg", by_librsvg(svg))];
    let mut inks = Vec::new();
    for (program, png) in pngs {
        let Some(png) = png else { continue };
        let pixels = pixels(&png);
        let share = |is: &dyn Fn([u8; 4]) -> bool| {
            pixels.iter().filter(|&&pixel| is(pixel)).count() as f64 / pixels.len() as f64
        };
        assert_eq!(share(&|pixel| pixel == BLACK), 0.0, "{name} has black in {program}");
        assert!(share(&|pixel| pixel == ground) > 0.2, "{name} lacks its ground in {program}");
        let ink = share(&|pixel| pixel[0].abs_diff(ground[0]) > 40);
        assert!((0.002..0.5).contains(&ink), "{name} has {ink} ink in {program}");
        inks.push(ink);
    }
    // The tolerance is wide because the renderers use different fonts.
    assert!(inks.iter().all(|ink| (0.6..1.6).contains(&(ink / inks[0]))), "{name}: {inks:?}");
}

#[test]
#[ignore = "slow"]
fn slow_pictures_have_their_colours_in_every_theme() {
    for (theme, ground) in [("light", LIGHT), ("dark", DARK), ("auto", LIGHT)] {
        for more in [&["--at", "170ms"][..], &["--overview"]] {
            let words =
                ["draw", "raft", "--until", "300ms", "--size", "640x360", "-o", "-", "--theme", theme];
            assert_drawn(&format!("{theme} {more:?}"), &drawn(&[&words, more].concat()), ground);
        }
    }
}

#[test]
fn a_figure_with_a_critical_path_has_its_colours() {
    let spans = [("GET /", None, 0, 9_000_000), ("query", Some(0), 2_000_000, 5_000_000)];
    let events = spans.map(|(words, _, at, _)| LoggedEvent { lane: 0, at: Some(at), words });
    let details = spans.iter().zip(0..).map(|(&(_, parent, _, lasted), event)| Detail {
        event,
        lasted: Some(lasted),
        parent,
        ..Detail::default()
    });
    let (hosts, details) = (vec!["web".to_owned()], details.collect::<Vec<_>>());
    let recording = pauses::at_once(Recording::with_details(hosts, &events, &details, &[], &pauses::none));
    let scenario = recorded::scenario(recording.unwrap().0, "");
    let until = scenario.until;
    let mut run = (recorded::ENTRY.start)(scenario).unwrap();
    run.run_until(until, u64::MAX);

    let mut picture = Picture::of(&serde_json::Map::new(), false).unwrap();
    picture.view.request = critical::slowest(&*run);
    let caption = Caption { heading: "A request", text: "The query takes most of its time." };
    let svg = picture.lay(&*run).figure(&*run, Key::end_of(until), caption);
    assert!(svg.contains("class=\"layer-lit\""));
    assert_drawn("the figure", &svg, LIGHT);
}
