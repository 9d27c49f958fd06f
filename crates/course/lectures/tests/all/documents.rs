//! A lecture as a document: its readable text, its slides, and what earlier releases have saved.

use lightcone_diagram::Theme;
use lightcone_formats::link::{from_fragment, from_moves};
use lightcone_formats::slides::{Marker, Paragraph};
use lightcone_lectures::deck::SlideMaker;
use lightcone_lectures::{Item, Lecture, TextSlide, handout, named_demo};
use lightcone_protocols::all;
use pollster::FutureExt;

use crate::lecture;

const DEMO: &str =
    "raft with 3 servers\ntitle: A first write\nA times out\nsay: Let them vote.\nwrite x=1 at A\n";

fn slide(item: &Item) -> TextSlide {
    TextSlide::read(item.text().expect("a text"))
}

#[test]
fn a_run_is_kept_as_its_text_unless_that_would_lose_something() {
    let mut document = from_moves(DEMO, all()).unwrap();
    let item = Item::of_run(&document, all());
    assert_eq!((item.text(), item.label().as_str()), (Some(DEMO), "A first write"));
    let file = Lecture { title: "Week 5".to_owned(), items: vec![item] }.to_string();
    assert!(
        file.starts_with("lecture 2\ntitle Week 5\n\ndemo\n  raft with 3 servers\n  title: A first write\n"),
        "{file}"
    );

    document.view.insert("states".to_owned(), true.into());
    let linked = Item::of_run(&document, all());
    assert_eq!((linked.text(), linked.label().as_str()), (None, "A first write"));
    assert_eq!(linked.story(all()).unwrap().unwrap().stops[1].private_note, "Let them vote.");
    assert_eq!(Item::of_run(&from_fragment("raft?seed=3", all()).unwrap(), all()).text(), None);
}

#[test]
fn a_stored_lecture_of_version_1_gets_the_texts_and_titles_of_its_demos() {
    let stored = lecture(include_str!("released/stored.lecture"));
    let items: Vec<Item> = stored.items.iter().map(|item| item.with_text(all())).collect();
    assert_eq!(items.iter().map(Item::label).collect::<Vec<_>>(), ["A leader in the minority", "Raft"]);
    assert!(items[0].text().is_some_and(|text| text.contains("\nA is cut off\n")));
    assert_eq!(items[1], stored.items[1]);

    let sentences = |item: &Item| -> Vec<String> {
        item.story(all()).unwrap().unwrap().stops.into_iter().map(|stop| stop.sentence).collect()
    };
    assert_eq!(sentences(&items[0]), sentences(&stored.items[0]));
}

#[test]
fn titles_and_notes_of_version_1_stay_plain_text() {
    for text in [
        "2 * 3 * 4 = 24",
        "# of nodes",
        "- minus",
        "1. Read <b>this</b> &amp; `that`",
        "say: hello",
        "a_b_c [x](y) #",
    ] {
        let old = lecture(&format!("lecture 1\ntitle T\ntitle {text}\nnote {text}\n"));
        let saved = lecture(&old.for_students(all()).to_string());
        assert_eq!(slide(&saved.items[0]), TextSlide::plain(text, ""));
        assert_eq!(slide(&saved.items[1]), TextSlide::plain("", text));
    }
}

#[test]
fn the_names_of_demos_open_them_from_lectures_and_from_saved_links() {
    for (name, link) in include_str!("released/named-links.txt").lines().filter_map(|it| it.split_once(' ')) {
        let item = &lecture(&format!("lesson {name}")).items[0];
        let stops = item.story(all()).unwrap().unwrap().stops;
        assert!(stops.iter().any(|stop| !stop.private_note.is_empty()), "{name}");

        let mut saved = from_fragment(link, all()).unwrap().scenario;
        assert_eq!(named_demo(name, &saved), item.text(), "{name}");
        assert_eq!(lecture(&format!("run {link}")).items[0].story(all()).unwrap().unwrap().stops, stops);

        saved.seed += 1;
        assert_eq!(named_demo(name, &saved), None, "an edited run opens as it was saved");
    }
}

#[test]
fn a_slide_has_its_bullets_emphasis_and_code_in_every_form() {
    let text = "slide\n  # Quorums\n  - *Any* two **overlap**\n    1. if `R + W > N`\n  say: Draw it.\n\n  ```\n  if a <b:\n    go\n  ```\n";
    let item = &lecture(text).items[0];
    let read = slide(item);
    let shape = |it: &Paragraph| (it.text(), it.depth, it.marker);
    assert_eq!(
        read.paragraphs.iter().map(shape).collect::<Vec<_>>(),
        [
            ("Any two overlap".to_owned(), 1, Some(Marker::Bullet)),
            ("if R + W > N".to_owned(), 2, Some(Marker::Number(1))),
            ("if a <b:".to_owned(), 0, None),
            ("  go".to_owned(), 0, None),
        ]
    );

    let pages = handout::pages(item, None, all()).unwrap();
    let (html, pdf) = (handout::html("", &pages), &pages[0].pictures()[0].0);
    assert!(
        html.contains("<em>Any</em> two <strong>overlap</strong>")
            && html.contains("<code>if a &lt;b:</code>")
    );
    assert!(pdf.contains(">overlap<") && pdf.contains(">•<") && !pdf.contains('*'));
    assert!(!html.contains("Draw it") && !pdf.contains("Draw it"));

    let slides = SlideMaker::new(all(), Theme::Light, None).item(item, None).block_on().unwrap();
    assert_eq!((slides[0].title.as_str(), &slides[0].notes[..]), ("Quorums", &["Draw it.".to_owned()][..]));
    assert_eq!(slides[0].prose, read.paragraphs);
}

#[test]
fn a_draft_keeps_an_item_that_is_still_wrong() {
    let draft = "sketch\n  A@5 -> B@3\ndemo\n  raft\n  A tiems out\nslide\n";
    assert_eq!(Lecture::read(draft).unwrap_err().line, 2);

    let items = Lecture::read_draft(draft).unwrap().items;
    assert_eq!(
        items.iter().map(|item| item.mistake(all()).map(|it| it.line)).collect::<Vec<_>>(),
        [Some(1), Some(2), None]
    );
    assert!(items[1].mistake(all()).unwrap().text.contains("Did you mean `A times out`?"));
}

#[test]
fn a_demos_handout_has_no_page_of_empty_lanes() {
    let pages = handout::pages(&lecture("lesson minority-leader").items[0], None, all()).unwrap();
    assert_eq!(pages.len(), 3);
    assert!(pages[0].text[0].starts_with("A partition cuts off the leader."));
    assert!(pages.iter().all(|it| it.heading == "A leader in the minority" && it.figure.as_ref().unwrap().contains("x=1")));
}
