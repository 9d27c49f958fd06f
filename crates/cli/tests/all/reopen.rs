//! Pictures that carry their run, and open again.

use std::fs;

use serde_json::{Value, json};

use crate::common::{Printed, TempFile, lightcone, lightcone_reading, printed};
use crate::slides::written;

const MOVES: &str = "raft with 3 servers\nA times out\nput x 1 at A\n";
const DEMO: &str = "raft with 3 servers\nA times out\nask: Who leads next?\nA crashes\nB times out\n";
const MERMAID: &str = "sequenceDiagram\nA->>B: hello\n";

/// Draws the input, and returns the file.
fn drawn(name: &str, input: &str, words: &[&str]) -> Vec<u8> {
    let file = TempFile::new(name, "");
    let said = lightcone_reading(input, &[&["draw", "-o", file.path()], words].concat());
    assert!(said.code <= 1, "{name}: {}", said.err);
    fs::read(file.path()).unwrap()
}

fn opened(name: &str, bytes: &[u8], words: &[&str]) -> Printed {
    let file = TempFile::new(name, "");
    fs::write(file.path(), bytes).unwrap();
    lightcone(&[words, &[file.path()]].concat())
}

fn has_run(picture: &[u8]) -> bool {
    String::from_utf8_lossy(picture).contains("lightcone-run")
}

fn svg(name: &str) -> String {
    String::from_utf8(drawn(name, MOVES, &["-"])).unwrap()
}

fn link_in(svg: &str) -> &str {
    svg.split_once("lightcone-run ").unwrap().1.split_once('<').unwrap().0
}

/// A PNG of one pixel, with the text chunk that `add` gives it.
fn png_with(add: impl FnOnce(&mut png::Encoder<'_, &mut Vec<u8>>)) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut encoder = png::Encoder::new(&mut bytes, 1, 1);
    add(&mut encoder);
    encoder.write_header().unwrap().write_image_data(&[0]).unwrap();
    bytes
}

#[test]
fn a_picture_opens_with_its_moves() {
    let scenario = lightcone_reading(MOVES, &["scenario", "-"]).out;
    for name in ["moves.svg", "moves.png"] {
        let said = opened(name, &drawn(name, MOVES, &["-"]), &["scenario"]);
        assert_eq!((said.out.as_str(), said.err.as_str()), (scenario.as_str(), ""), "{name}");
    }

    let png = drawn("valid.png", MOVES, &["-"]);
    let reader = png::Decoder::new(std::io::Cursor::new(&png)).read_info().unwrap();
    assert_eq!(reader.info().uncompressed_latin1_text[0].text, link_in(&svg("valid.svg")));
}

#[test]
fn a_picture_opens_with_its_view() {
    let raft = ["raft", "--until", "400ms"];
    for (input, run, view, size) in [
        (
            "",
            &raft[..],
            &["--at", "300ms", "--scale", "logical", "--labels", "kinds", "--flow", "tb"][..],
            "page",
        ),
        ("", &raft, &["--view", "cluster", "--rule"], "slide"),
        ("", &raft, &["--view", "states"], "slide"),
        ("", &raft, &["--view", "story", "--to", "300ms"], "slide"),
        ("", &raft, &["--view", "story", "--stamps", "lamport"], "slide"),
        ("", &raft, &["--focus", "auto", "--ink", "axis", "--state", "log"], "slide"),
        ("", &raft, &["--light-cone", "B:2", "--stamps", "vector"], "page"),
        ("", &raft, &[], "slide"),
        (MOVES, &["-"], &[], "slide"),
        (MERMAID, &["-"], &[], "page"),
    ] {
        let first = drawn("view.svg", input, &[run, view, &["--size", size]].concat());
        let again = opened("view.svg", &first, &["draw", "-o", "-", "--size", size]);
        assert!(has_run(&first) && again.out.as_bytes() == first, "{run:?} {view:?}: {}", again.err);
    }
}

#[test]
fn a_part_of_a_run_is_carried_as_the_range_in_sight() {
    let svg = printed(&["draw", "raft", "--until", "400ms", "--from", "100ms", "--to", "300ms", "-o", "-"]);
    let document = lightcone_formats::link::from_fragment(link_in(&svg), lightcone_protocols::all()).unwrap();
    assert_eq!(Value::from(document.view), json!({ "as": "space-time", "from": "100ms", "to": "300ms" }));
}

#[test]
fn a_picture_gives_nothing_away() {
    let puzzle = include_str!("../../../course/exercises/puzzles/abandoned-value.moves");
    let log = "A {\"A\":1}\nsends\nB {\"A\":1, \"B\":1}\nreceives\n";
    let history =
        "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n";
    let quiz = "#raft?until=400ms&t=200ms&quiz";
    let hidden = "#raft?until=400ms&t=200ms&view.hide_future=true";

    for ending in ["svg", "png"] {
        for (what, input, words) in [
            ("quiz", "", &[quiz][..]),
            ("hidden-future", "", &[hidden]),
            ("question", "", &["raft", "--until", "400ms", "--ask", "why"]),
            ("fog", "", &["raft", "--until", "400ms", "--ask", "as A"]),
            ("open-question", DEMO, &["-", "--at", "1ms"]),
            ("puzzle", puzzle, &["-"]),
            ("log", log, &["-"]),
            ("history", history, &["-"]),
            ("program", "", &["own", "--until", "100ms"]),
            ("part-of-a-sketch", MERMAID, &["-", "--at", "1ms"]),
            ("on-request", MOVES, &["-", "--no-run"]),
            ("chart", "", &["raft", "--until", "3s", "--chart", "p99"]),
        ] {
            assert!(!has_run(&drawn(&format!("secret-{what}.{ending}"), input, words)), "{what}.{ending}");
        }
    }
    assert!(has_run(&drawn("answered.svg", DEMO, &["-"])));
}

#[test]
fn exercises_frames_and_decks_carry_no_run() {
    assert!(
        crate::slides::unzipped(&written("bare.pptx", &["draw", "-"]))
            .values()
            .all(|it| !has_run(it.as_bytes()))
    );

    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("bare-frames");
    fs::create_dir_all(&folder).unwrap();
    lightcone_reading(MERMAID, &["draw", "-", "--frames", "-o", folder.join("step.svg").to_str().unwrap()]);
    lightcone(&["exercise", "lamport", "-o", folder.join("quiz.svg").to_str().unwrap()]);
    for name in ["step-0001.svg", "quiz-1.svg", "quiz-1-key.svg"] {
        assert!(!has_run(&fs::read(folder.join(name)).unwrap()), "{name}");
    }
    fs::remove_dir_all(folder).unwrap();
}

#[test]
fn a_picture_opens_after_another_program_has_saved_it() {
    let svg = svg("saved.svg");
    let link = link_in(&svg);
    let prolog = "<?xml version=\"1.0\"?>\n<!-- Created with an editor -->\n<!DOCTYPE svg PUBLIC \"-//W3C//DTD SVG 1.1//EN\" \"\">\n";
    let wrapped = format!("\n    {}\n    {}\n  ", &link[..40], &link[40..]);
    let utf16 = format!("\u{feff}{svg}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let (key, text) = (|| "lightcone-run".to_owned(), || link.to_owned());

    let hash = lightcone_reading(MOVES, &["hash", "-"]).out;
    for (what, bytes) in [
        ("prolog", format!("{prolog}{svg}").into_bytes()),
        ("prefixes", svg.replace("<svg", "<ns0:svg").replace("metadata", "ns0:metadata").into_bytes()),
        ("wrapped", svg.replace(link, &wrapped).replace('\n', "\r\n").into_bytes()),
        ("utf-16", utf16),
        ("zTXt", png_with(|png| png.add_ztxt_chunk(key(), text()).unwrap())),
        ("iTXt", png_with(|png| png.add_itxt_chunk(key(), text()).unwrap())),
    ] {
        let said = opened("saved.txt", &bytes, &["hash"]);
        assert_eq!((said.out.as_str(), said.err.as_str()), (hash.as_str(), ""), "{what}");
    }
}

#[test]
fn a_picture_that_does_not_open_says_why() {
    let (svg, png) = (svg("bad.svg"), drawn("bad.png", MOVES, &["-"]));
    let link = link_in(&svg);
    let other = printed(&["draw", "2pc", "--until", "100ms", "-o", "-"]);

    for (bytes, cause) in [
        (drawn("bad.svg", MOVES, &["-", "--no-run"]), "this picture carries no run"),
        (png_with(|_| ()), "this picture carries no run"),
        (b"\xff\xd8\xff\xe0\0\x10JFIF\0".to_vec(), "this is a JPEG picture, and only SVG and PNG"),
        (b"GIF89a\x01\0\x01\0".to_vec(), "this is a GIF picture"),
        (svg.replace(link, &link[..link.len() / 2]).into_bytes(), "the run in this picture is damaged"),
        (svg.replace(link, "#raft").into_bytes(), "the run in this picture is damaged"),
        (png[..100].to_vec(), "this picture is cut off"),
        (svg.replace("#2~", "#99~").into_bytes(), "saved in format 99 by a newer release"),
        (svg.replacen("<style>", &format!("{other}<style>"), 1).into_bytes(), "several runs"),
    ] {
        let said = opened("bad.picture", &bytes, &["run"]);
        assert!(said.code == 2 && said.err.contains(cause), "{cause}: {}", said.err);
    }
}
