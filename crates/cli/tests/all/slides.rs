//! Decks, and pictures that show what the screen shows.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

use flate2::read::{DeflateDecoder, ZlibDecoder};
use roxmltree::Document;

use crate::common::{TempFile, lightcone, lightcone_reading, printed};

const SKETCH: &str = "title Handshake\nnodes Client, Server\nclocks vector\nClient -> Server: hello\n\
    note Server: remembers\nServer -> Client: <b>&\nClient: t₄\n";

/// Runs a command that may read `SKETCH`, and returns the file that it writes.
pub fn written(name: &str, words: &[&str]) -> Vec<u8> {
    let file = TempFile::new(name, "");
    let said = lightcone_reading(SKETCH, &[words, &["-o", file.path()]].concat());
    assert_eq!(said.code, 0, "{}", said.err);
    std::fs::read(file.path()).expect("the file")
}

pub fn unzipped(bytes: &[u8]) -> BTreeMap<String, String> {
    let archive = rawzip::ZipArchive::from_slice(bytes).expect("an archive");
    let mut parts = BTreeMap::new();
    for entry in archive.entries() {
        let (entry, mut text) = (entry.expect("an entry"), String::new());
        let data = archive.get_entry(entry.wayfinder()).expect("its data");
        DeflateDecoder::new(data.data()).read_to_string(&mut text).expect("text");
        parts.insert(String::from_utf8_lossy(entry.file_path().as_ref()).into_owned(), text);
    }
    parts
}

pub fn slides(parts: &BTreeMap<String, String>) -> Vec<&String> {
    (1..).map_while(|number| parts.get(&format!("ppt/slides/slide{number}.xml"))).collect()
}

pub fn values(xml: &str, element: &str, attribute: &str) -> Vec<String> {
    let document = Document::parse(xml).expect("XML");
    let nodes = document.descendants().filter(|node| node.tag_name().name() == element);
    nodes.filter_map(|node| node.attribute(attribute).map(str::to_owned)).collect()
}

/// The texts of an SVG or a slide, without the numbers of the time axis, which depend on the size.
fn texts(xml: &str) -> Vec<String> {
    let document = Document::parse(xml).expect("XML");
    let nodes = document.descendants().filter(|node| ["text", "t"].contains(&node.tag_name().name()));
    let nodes = nodes.filter(|node| node.attribute("class").is_none_or(|class| !class.contains("number")));
    nodes.filter_map(|node| node.last_child()?.text().map(str::to_owned)).collect()
}

/// The characters that a PDF's fonts have drawn.
fn letters(pdf: &[u8]) -> BTreeSet<char> {
    let letter = |line: &str| {
        char::from_u32(u32::from_str_radix(line.split_once("> <")?.1.strip_suffix('>')?, 16).ok()?)
    };
    String::from_utf8_lossy(pdf).lines().filter_map(letter).collect()
}

/// The number of texts on a PDF's last page.
fn text_count(pdf: &[u8]) -> usize {
    let count = |start: usize| {
        let stream = pdf[start..].strip_prefix(b"\nstream\n")?;
        Some(std::io::read_to_string(ZlibDecoder::new(stream)).ok()?.matches("0 Tr").count())
    };
    (0..pdf.len()).rev().filter_map(count).find(|&count| count > 0).expect("a page")
}

#[test]
fn every_format_has_the_words_of_the_scene() {
    let text = |name, words: &[&str]| String::from_utf8(written(name, words)).expect("text");
    let scene = texts(&text("words.svg", &["draw", "-", "--size", "slide"]));
    for words in ["Client", "hello", "remembers", "<b>&", "t₄", "[1 0]"] {
        assert!(scene.iter().any(|text| text == words), "{words}: {scene:?}");
    }
    let slide = texts(slides(&unzipped(&written("words.pptx", &["draw", "-"]))).last().expect("a slide"));
    let pdf = written("words.pdf", &["draw", "-", "--pages"]);
    let (letters, tikz) = (letters(&pdf), text("words.tex", &["export", "-", "--format", "tikz"]));
    assert_eq!(text_count(&pdf), slide.len());
    for words in &scene {
        assert!(slide.contains(words), "{words}: {slide:?}");
        assert!(words.chars().all(|letter| letters.contains(&letter)), "{words}");
        let latex = words.replace("<b>&", r"\textless{}b\textgreater{}\&").replace('₄', r"\textsubscript{4}");
        assert!(tikz.contains(&format!("{{{latex}}};")), "{latex}");
    }
    for format in ["mermaid", "plantuml"] {
        let text = text("words.txt", &["export", "-", "--format", format]);
        for words in ["title Handshake", "Client", "hello", "remembers", "t₄", "clocks"] {
            assert!(text.contains(words) && !text.contains("(A)"), "{words}: {text}");
        }
    }
}

#[test]
fn a_deck_gives_powerpoint_nothing_to_repair() {
    let parts =
        unzipped(&written("lab.pptx", &["draw", "crdt/counters", "--address", "https://example.org/"]));
    for name in values(&parts["[Content_Types].xml"], "Override", "PartName") {
        assert!(parts.contains_key(&name[1..]), "{name}");
    }
    for (name, xml) in &parts {
        let ids = values(xml, "cNvPr", "id");
        assert_eq!(BTreeSet::from_iter(&ids).len(), ids.len(), "{name}");
        for colour in values(xml, "srgbClr", "val") {
            assert!(colour.len() == 6 && u32::from_str_radix(&colour, 16).is_ok(), "{colour}");
        }
        for target in values(xml, "Relationship", "Target") {
            let is_part = parts.keys().any(|part| part.ends_with(target.trim_start_matches("../")));
            assert!(is_part || target.starts_with("https://example.org/#"), "{name}: {target}");
        }
    }
    assert!(parts["ppt/presentation.xml"].contains("<p:notesMasterIdLst>"));
    assert_eq!(values(&parts["ppt/notesMasters/notesMaster1.xml"], "ph", "type"), ["sldImg", "body"]);
    assert!(parts["ppt/notesMasters/_rels/notesMaster1.xml.rels"].contains("theme2"));
    for slide in &slides(&parts)[1..] {
        assert!(
            ["type=\"title\"", "descr=\"A space-time", "hlinkClick"].iter().all(|part| slide.contains(part))
        );
    }
    assert!(parts["ppt/notesSlides/notesSlide3.xml"].contains("✓ Two likes"));
}

#[test]
fn a_link_that_is_too_long_is_left_out_with_a_warning() {
    let (file, address) =
        (TempFile::new("long.pptx", ""), format!("https://example.org/{}", "a".repeat(2_000)));
    let said = lightcone_reading(SKETCH, &["draw", "-", "--address", &address, "-o", file.path()]);
    assert!(said.err.contains("2,000 characters"), "{said:?}");
    let parts = unzipped(&std::fs::read(file.path()).expect("the file"));
    assert!(parts.values().all(|xml| !xml.contains("example.org") && !xml.contains("hlinkClick")));
}

#[test]
fn slides_hide_the_future_and_keep_the_past_in_place() {
    let parts = unzipped(&written("steps.pptx", &["draw", "-"]));
    let slides = slides(&parts);
    let place =
        |slide: &str| Some(slide.split_once("name=\"hello\"")?.1.split_once("</a:xfrm>")?.0.to_owned());
    let (second, last) = (slides[1], slides[slides.len() - 1]);
    assert!(place(second).is_some() && place(second) == place(last));
    assert!(!second.contains("t₄") && last.contains("t₄"));
}

#[test]
fn a_picture_has_the_view_and_the_rule_and_a_slide_no_playhead() {
    let draw =
        |more: &[&str]| printed(&[&["draw", "--until", "1s", "--size", "slide", "-o", "-"], more].concat());
    assert!(draw(&["#raft?view.as=logs"]).contains("<title id=\"title\">Logs"));
    let ruled = draw(&["paxos", "--rule"]);
    assert!(ruled.contains(">The rule") && !ruled.contains("class=\"now-line\""));
    for bad in [&["--view", "ring"][..], &["--pages"], &["--address", "example.org"]] {
        assert_eq!(lightcone(&[&["draw", "2pc", "-o", "-"], bad].concat()).code, 2, "{bad:?}");
    }
}

#[test]
fn a_letter_that_no_font_has_gets_a_warning() {
    for name in ["emoji.pdf", "emoji.png", "emoji.tex"] {
        let file = TempFile::new(name, "");
        let said = lightcone_reading("A -> B: ✅ \u{50000}", &["draw", "-", "-o", file.path()]);
        assert!(said.code == 0 && said.err.contains('\u{50000}'), "{said:?}");
    }
}

#[test]
fn a_view_without_a_time_axis_stops_at_the_end_of_the_range() {
    let draw = |more: &[&str]| {
        printed(&[&["draw", "raft", "--until", "1s", "--view", "table", "-o", "-"], more].concat())
    };
    assert_eq!(draw(&["--to", "300ms"]), draw(&["--at", "300ms"]));
    assert_eq!(draw(&["--to", "600ms", "--at", "300ms"]), draw(&["--at", "300ms"]));
}

#[test]
fn a_lab_refuses_flags_that_choose_a_scene() {
    let file = TempFile::new("refused.pptx", "");
    for flag in [&["--from", "1s"][..], &["--view", "table"], &["--rule"], &["--frames"]] {
        let said = lightcone(&[&["draw", "crdt/counters", "-o", file.path()], flag].concat());
        assert!(said.code == 2 && said.err.contains(&format!("Leave out {}", flag[0])), "{said:?}");
    }
}

#[test]
fn a_lab_refuses_flags_that_set_up_a_run() {
    let file = TempFile::new("set-up.pptx", "");
    let said = lightcone(&["draw", "crdt/counters", "--seed", "4", "--until", "1s", "-o", file.path()]);
    assert!(said.code == 2 && said.err.contains("Leave out --seed, --until"), "{said:?}");
}

#[test]
fn a_name_of_both_a_lab_and_a_protocol_says_how_to_get_the_run() {
    let file = TempFile::new("ambiguous.pptx", "");
    let said = lightcone(&["draw", "chain", "--to", "300ms", "-o", file.path()]);
    assert!(said.code == 2 && said.err.contains(r##"write "#chain""##), "{said:?}");

    let said = lightcone(&["draw", "#chain", "--to", "300ms", "-o", file.path()]);
    assert!(said.code == 0 && !said.err.contains("lab"), "{said:?}");
}

#[test]
fn a_file_name_that_latex_misreads_gets_a_warning() {
    let file = TempFile::new("100%.pdf", "");
    let said = lightcone_reading(SKETCH, &["draw", "-", "--pages", "-o", file.path()]);
    assert!(said.code == 0 && said.err.contains("LaTeX misreads the %"), "{said:?}");
}

#[test]
fn the_bundled_fonts_have_the_letters_that_the_manual_promises() {
    use lightcone_formats::slides::{Deck, Slide};

    let slide = Slide::new("Yêu cầu bỏ phiếu", vec!["ṣẹ ǎ ș ə ɗ ґ қ ἀρχῇ 票".to_owned()]);
    let deck = Deck::new("", lightcone_diagram::Theme::Light, vec![slide]);
    assert_eq!(
        pollster::block_on(deck.pdf(lightcone_raster::FONTS, lightcone_sim::pauses::NO_PAUSE)).1,
        "票"
    );
}

#[test]
#[ignore = "slow"]
fn slow_the_word_paused_stands_over_the_pause_beside_an_arrow() {
    let lecture = TempFile::new("pause.lecture", "lecture 1\ntitle A pause\n\nlab clocks/wall/4\n");
    let parts = unzipped(&written("pause.pptx", &["lecture", "export", lecture.path()]));
    let answer = slides(&parts).into_iter().find(|xml| xml.contains("Answer: Yes, once")).expect("a slide");

    let document = Document::parse(answer).expect("XML");
    let left = |name: &str| {
        let mut nodes = document.descendants().skip_while(|node| node.attribute("name") != Some(name));
        nodes.find_map(|node| node.attribute("x")?.parse::<i64>().ok()).expect("a shape")
    };
    assert!(left("paused") >= left("still ground"));
}
