//! Slides show less rather than shrink their type, and say what they lack. Sizes are read from the PowerPoint file.

use lightcone_test_data::{is_sample, sample};

use roxmltree::{Document, Node};

use crate::common::{TempFile, lightcone_reading};
use crate::slides::{slides, unzipped};

#[derive(Debug)]
pub struct Slide {
    pub title: String,
    foot: String,
    /// The XML of the speaker's notes.
    notes: String,
    /// The figure's texts, a line each.
    figure: Vec<String>,
    smallest_pt: f64,
}

impl Slide {
    fn read(xml: &str, notes: &str) -> Slide {
        let document = Document::parse(xml).expect("XML");
        let texts = |name: &str| -> Vec<String> {
            let identity = document.descendants().find(|node| node.attribute("name") == Some(name));
            let shape = identity.and_then(|node| node.ancestors().nth(2));
            let nodes = shape.iter().flat_map(Node::descendants).filter(|node| node.tag_name().name() == "t");
            nodes.filter_map(|node| node.text().map(str::to_owned)).collect()
        };
        let sizes = document.descendants().filter_map(|node| node.attribute("sz")?.parse::<f64>().ok());
        Slide {
            title: texts("Title").concat(),
            foot: texts("Footer").concat(),
            notes: notes.to_owned(),
            figure: texts("Figure"),
            smallest_pt: sizes.reduce(f64::min).expect("a text") / 100.0,
        }
    }

    pub fn shows(&self, words: &str) -> bool {
        format!(" {} ", self.figure.join(" ")).contains(&format!(" {words} "))
    }

    fn is_overfull(&self) -> bool {
        self.notes.contains("Too full")
    }
}

/// Returns the slides and the warnings.
pub fn deck(name: &str, input: &str, words: &[&str]) -> (Vec<Slide>, String) {
    let file = TempFile::new(&format!("legible-{name}.pptx"), "");
    let said = lightcone_reading(input, &[words, &["-o", file.path()]].concat());
    assert_eq!(said.code, 0, "{}", said.err);
    let parts = unzipped(&std::fs::read(file.path()).expect("the file"));
    let notes = (1..).map(|number| &parts[&format!("ppt/notesSlides/notesSlide{number}.xml")]);
    (slides(&parts).into_iter().zip(notes).map(|(xml, notes)| Slide::read(xml, notes)).collect(), said.err)
}

fn legible_deck(name: &str, input: &str, words: &[&str]) -> Vec<Slide> {
    let (slides, warnings) = deck(name, input, words);
    for slide in &slides {
        assert!(slide.smallest_pt >= 14.0 && !slide.is_overfull(), "{slide:?}");
    }
    assert_eq!(warnings, "");
    slides
}

fn broadcast(receivers: usize) -> String {
    (1..=receivers).map(|number| format!("Hub@1 -> N{number}@2: hi\n")).collect()
}

#[test]
#[ignore = "slow"]
fn slow_each_of_thirteen_lanes_is_drawn_or_named_at_the_foot() {
    let slides = legible_deck("lanes", "", &["draw", "gossip/epidemic"]);
    let folded: Vec<_> =
        slides.iter().filter_map(|slide| Some((slide, slide.foot.split_once("Not shown: ")?.1))).collect();
    assert!(folded.len() > 5);
    for (slide, omitted) in folded {
        for lane in "A B C D E F G H I J K L c1".split(' ') {
            let is_drawn = slide.figure.iter().any(|text| text == lane);
            assert_ne!(is_drawn, omitted.contains(lane), "{lane}: {slide:?}");
            assert!(is_drawn || !slide.title.contains(&format!(" {lane} ")), "{lane}: {slide:?}");
        }
    }
}

#[test]
fn lanes_that_fill_their_room_exactly_stay_on_one_slide() {
    let slides = legible_deck("exact", "", &["draw", "raft/learners"]);
    assert!(slides.iter().any(|slide| slide.title == "It learns first"));
}

#[test]
#[ignore = "slow"]
fn slow_a_long_rule_keeps_its_verdict_and_counts_the_lines_that_it_leaves_out() {
    let slides = legible_deck("rule", "", &["draw", "raft/election"]);
    assert!(slides.iter().any(|slide| slide.shows("majority(B, C, E) is true") && slide.shows("Not shown:")));
}

#[test]
fn a_long_sketch_takes_several_pictures_and_a_note_is_a_title() {
    let labels = ["oak", "elm", "ash", "yew", "fir", "box", "bay", "fig"]
        .map(|tree| format!("please plant the {tree}"));
    let messages = labels.clone().map(|label| format!("Shop->>Farm: {label}\nFarm->>Shop: done\n")).concat();
    let sketch = format!("sequenceDiagram\nNote over Shop: An order comes in\n{messages}");

    let slides = legible_deck("sketch", &sketch, &["draw", "-"]);
    assert_eq!(slides[0].title, "An order comes in");
    for label in labels {
        assert!(slides.iter().any(|slide| slide.shows(&label)), "{label}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_the_message_that_a_title_names_has_its_label() {
    let mut slides = legible_deck("label", "", &["draw", "2pc", "--view", "space-time"]);
    slides.extend(legible_deck("routine", "", &["draw", "raft", "--frames", "--until", "400ms"]));
    assert!(slides.iter().any(|slide| slide.title == "B got work t2 from A"));
    for slide in &slides {
        let named = slide.title.split_once(" got ").and_then(|(_, rest)| rest.rsplit_once(" from "));
        assert!(named.is_none_or(|(label, _)| slide.shows(label)), "{slide:?}");
    }
}

/// A lab on two-phase commit with one step, which ends in `block`.
fn lab(name: &str, block: &str) -> TempFile {
    let head = "format = 1\ntitle = 'Commits'\nchapter = 'Transactions'\nplace = 1\n\
        claim = 'All agree.'\n[scenario]\nprotocol = '2pc'\nuntil = '10s'";
    TempFile::new(name, &format!("+++\n{head}\n+++\n\n## Everything\n\nWatch.\n\n{block}\n"))
}

#[test]
#[ignore = "slow"]
fn slow_a_long_scene_of_a_lab_continues_on_further_slides() {
    let lab = lab("long-scene.md", "```look\nfrom = '0s'\nto = '10s'\nfocus = ['all']\n```");
    let slides = legible_deck("scene", "", &["draw", lab.path()]);
    assert!(slides[1].title.starts_with("Everything (1 of "), "{slides:?}");
    for label in ["work t1", "work t2", "work t3", "work t4"] {
        assert!(slides.iter().any(|slide| slide.shows(label)), "{label}: {slides:?}");
    }
}

#[test]
fn a_long_table_continues_below_its_headings() {
    let rows: String = (1..=24)
        .map(|seed| format!("[[row]]\nname = 'seed {seed}'\nscenario = {{ seed = {seed} }}\nare = ['yes']\n"))
        .collect();
    let column = "[[column]]\nname = 'answered'\nwhen = { operation = { client = 'c1', answered = true } }";
    let lab = lab("long-table.md", &format!("```table\ncaption = 'Seeds'\n{column}\n{rows}```"));

    let mut slides = legible_deck("table", "", &["draw", lab.path()]);
    slides.retain(|slide| slide.title.contains("Seeds"));
    assert!(slides.len() == 2 && slides.iter().all(|slide| slide.shows("answered")), "{slides:?}");
    for seed in 1..=24 {
        assert_eq!(slides.iter().filter(|slide| slide.shows(&format!("seed {seed}"))).count(), 1);
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_crowded_run_shows_the_node_that_the_title_tells_of() {
    let slides = legible_deck(
        "crowd",
        "",
        &["draw", "raft", "--nodes", "15", "--until", "250ms", "--view", "space-time"],
    );
    assert!(slides.iter().any(|slide| slide.foot.contains("Not shown: other events; lanes")), "{slides:?}");
    for slide in slides.iter().filter(|slide| slide.title.contains(" has heard no leader")) {
        assert!(slide.shows(&slide.title[..1]), "{slide:?}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_story_that_gains_lanes_keeps_them_all() {
    let slides = legible_deck("gain", "", &["draw", "shards", "--until", "2s", "--ink", "lanes"]);
    assert!(
        slides[0].shows("y2 and y3 promise") && slides.iter().all(|slide| !slide.foot.contains("Not shown")),
        "{slides:?}"
    );
}

#[test]
fn a_slide_that_nothing_helps_gives_the_size_of_its_type() {
    let (slides, warnings) = deck("full", &broadcast(20), &["draw", "-"]);
    assert!(!slides[0].foot.contains("Too full"));
    let size = slides[0].notes.split_once("Too full: type of ").and_then(|(_, rest)| rest.split_once(" pt"));
    let size: f64 = size.expect("a size").0.parse().expect("a number");
    assert!(size < 14.0 && (size - slides[0].smallest_pt).abs() < 0.11, "{slides:?}");
    assert!(
        warnings.contains("smaller than 14 pt on slide") && warnings.contains(&format!("{size} pt")),
        "{warnings}"
    );
}

#[test]
fn a_single_picture_that_must_shrink_says_so() {
    for (name, size, least) in
        [("full.svg", "slide", "14 pt"), ("full.tex", "slide", "14 pt"), ("box.svg", "800x450", "12 px")]
    {
        let file = TempFile::new(name, "");
        let draw = |receivers| {
            lightcone_reading(&broadcast(receivers), &["draw", "-", "--size", size, "-o", file.path()])
        };
        assert_eq!(draw(2).err, "");
        let said = draw(14);
        assert!(
            said.code == 0 && said.err.contains(&format!("cannot hold its content in type of {least}")),
            "{said:?}"
        );
    }
}

#[test]
fn long_sweep_the_decks_of_the_course_have_type_of_14_pt_or_say_that_they_cannot() {
    let mut all = Vec::new();
    for number in sample(1..=lightcone_lectures::course().len()) {
        let (slides, warnings) = deck("course", "", &["lecture", "export", &format!("course-{number}")]);
        for slide in &slides {
            assert_eq!(
                slide.smallest_pt < 14.0,
                slide.notes.contains("Too full: type"),
                "course-{number}: {slide:?}"
            );
        }
        assert_eq!(
            slides.iter().any(Slide::is_overfull),
            !warnings.is_empty() && !warnings.starts_with("Left out: step "),
            "course-{number}: {warnings}"
        );
        all.extend(slides);
    }

    let overfull: Vec<_> = all.iter().filter(|slide| slide.is_overfull()).map(|slide| &slide.title).collect();
    assert!(is_sample() || overfull.len() * 100 <= all.len(), "{overfull:?}");

    // Idle clients and needless messages are left out on purpose. The foot lists servers before them.
    let intended = ["lane c", "lanes c", "other messages", "the outcome of open calls"];
    let omissions = all.iter().filter_map(|slide| Some(slide.foot.split_once("Not shown: ")?.1));
    let folded = omissions.filter(|text| !intended.iter().any(|start| text.starts_with(start))).count();
    assert!(is_sample() || folded * 10 <= all.len(), "{folded} of {}", all.len());
}

#[test]
fn long_sweep_the_slides_of_the_course_label_their_subjects_and_have_whole_broadcasts() {
    for lab in sample(lightcone_labs::course().iter()) {
        let checked = crate::common::lightcone(&["lab", "check", "--quiet", "--slides", &lab.id]);
        assert_eq!(checked.code, 0, "{}", checked.out);
    }
}
