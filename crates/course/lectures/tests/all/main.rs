mod documents;

use std::rc::Rc;

use lightcone_diagram::Theme;
use lightcone_labs::{Step, catalog, find, read};
use lightcone_lectures::deck::SlideMaker;
use lightcone_lectures::handout::{self, Page};
use lightcone_lectures::{Beat, Item, LabBeat, Lecture, course, is_lecture};
use lightcone_protocols::all;
use pollster::FutureExt;

fn example() -> &'static str {
    let manual = include_str!("../../../../../docs/reference/teaching.md");
    manual.split("```text\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example")
}

fn lecture(text: &str) -> Lecture {
    Lecture::read(text).expect("a lecture")
}

#[test]
fn a_lecture_reads_back_from_its_text_and_its_link() {
    let typed = lecture(example());
    let kinds: Vec<_> = typed.items.iter().map(Item::keyword).collect();
    assert_eq!(kinds, ["slide", "sketch", "lab", "demo", "demo", "run", "slide"]);
    assert!(matches!(&typed.items[2], Item::Lab { steps, .. } if *steps == (1..3)));
    assert_eq!(lecture(&typed.to_string()), typed);
    let address = typed.address(all());
    assert_eq!(Lecture::at_address(&address), Ok(typed.for_students(all())));
    assert!(Lecture::at_address(&address[..address.len() - 8]).is_err_and(|why| why.contains("damaged")));
    assert!(is_lecture("x.txt", example()) && !is_lecture("x.md", "+++\ntitle = 'lecture 1'"));
}

#[test]
fn other_spellings_read_like_clean_ones() {
    let clean = lecture(
        "lecture 1\ntitle T\nlab raft/election 2-3\nlab raft/election 2\nrun #raft\nsketch\n  A -> B\n",
    );
    let typed = "Title: T\r\n\r\n LAB\u{a0}Raft/Election steps 2 – 3 \rlab https://a.example/labs/#raft/election/2\n\
                 # remark\nRun https://a.example/#raft\nSketch:\n\tA -> B";
    assert_eq!(lecture(typed), clean);
}

#[test]
fn errors_name_their_line_and_the_right_form() {
    for (text, line, words) in [
        ("", 1, "empty"),
        ("lecture 3", 1, "newer release"),
        ("title T\n\nlab raft/electoin", 3, "did you mean `raft/election`"),
        ("lab raft/election 3-2", 1, "has steps 1 to"),
        ("lab raft/election 0", 1, "has steps 1 to"),
        ("lab raft/election 99", 1, "has steps 1 to"),
        ("note a\nlesosn x", 2, "did you mean `lesson`"),
        ("lesson x", 1, "The lessons are"),
        ("run", 1, "needs a link"),
        ("sketch\nA -> B", 1, "indented"),
        ("title T\nsketch\n\n  A -> B\n  A@5 -> B@3", 5, ""),
    ] {
        let bad = Lecture::read(text).expect_err(text);
        assert!(bad.line == line && bad.text.contains(words), "{text}: {bad}");
    }
}

#[test]
fn a_text_with_line_ends_adds_no_item() {
    let written = Lecture { title: "a\nlab x".to_owned(), items: vec![Item::Slide("b\rrun\n".to_owned())] };
    assert_eq!(lecture(&written.to_string()).items, [Item::Slide("b\nrun\n".to_owned())]);
}

#[test]
fn the_course_has_every_lab_once_in_lectures_of_about_an_hour() {
    let lectures = course();
    let items: Vec<Item> = lectures.iter().flat_map(|lecture| lecture.items.clone()).collect();
    for lab in lightcone_labs::course() {
        let count = items.iter().filter(|item| **item == Item::lab(lab)).count();
        assert_eq!(count, 1, "{} in crates/course/lectures/src/course.txt", lab.id);
    }
    assert_eq!(lectures[30].title, "Rollouts, chaos and retry storms", "later lectures are appended");
    for lecture in &lectures {
        assert!(lecture.minutes() <= 95, "{}: {} minutes", lecture.title, lecture.minutes());
    }
    assert_eq!(Lecture::at_address("course-2").as_ref(), Ok(&lectures[1]));
    assert!(Lecture::at_address("course-0").is_err());
}

#[test]
fn a_run_goes_from_the_moment_of_its_link_to_its_end() {
    let story = lecture("run #raft?t=1s&until=3s").items[0].story(all()).expect("it runs").expect("a story");
    let moments: Vec<_> = story.stops.iter().filter_map(|stop| stop.document.playhead).collect();
    assert_eq!(moments[0].at.0, 1_000_000_000);
    assert!(moments.len() > 1 && moments.is_sorted_by(|one, other| one < other));
    assert_eq!(story.run.trace().step(moments[moments.len() - 1]), None);
    assert!(lecture("run #rafd").items[0].story(all()).is_err());
}

fn stops_ns(fragment: &str) -> Vec<u64> {
    let story = lecture(&format!("run {fragment}")).items[0].story(all()).expect("it runs").expect("a story");
    story.stops.iter().filter_map(|stop| Some(stop.document.playhead?.at.0)).collect()
}

/// A link such as `#lecture/mine/1.4` counts stops. The times are those of `lecture export --address` at c14cffc8.
#[test]
fn a_saved_link_into_a_run_opens_at_the_same_moment() {
    assert_eq!(
        stops_ns("#raft?t=1s&until=3s"),
        [
            1000000000, 1452888854, 1473748967, 1924825849, 1947828555, 2396190064, 2422023633, 2877361163,
            2890600433, 2992910834
        ]
    );
    assert_eq!(
        stops_ns("#paxos?until=1s"),
        [
            0, 120181188, 128190434, 157275132, 163457314, 185474288, 201724804, 205727050, 211949776,
            215321303
        ]
    );
    assert_eq!(
        stops_ns("#2pc?until=1s"),
        [0, 120181188, 179624527, 215221130, 226420322, 235473892, 253488620]
    );
}

#[test]
fn a_run_that_is_shown_as_a_story_stops_once_for_a_commit_and_its_answer() {
    assert_eq!(
        stops_ns("#raft?t=1s&until=3s&view.story=true"),
        [1000000000, 1473748967, 1947828555, 2422023633, 2890600433, 2992910834]
    );
}

#[test]
fn a_sketch_stops_at_each_of_its_times() {
    let story =
        lecture(example()).items[1].story(&[lightcone_sketch::ENTRY]).expect("it runs").expect("a story");
    assert_eq!(story.stops.len(), 4);
}

#[test]
fn a_handout_asks_on_one_page_and_answers_on_the_next() {
    let lab = read("lab", find("raft/election").expect("a lab"), all()).expect("it reads");
    let pages = handout::pages(&lecture("lab raft/election 1").items[0], Some(&lab), all()).expect("pages");
    let has = |page: &Page, start: &str| page.text.iter().any(|text| text.starts_with(start));
    assert!(has(&pages[0], "Question:") && !has(&pages[0], "Answer:") && has(&pages[1], "Answer:"));
    assert!(has(&pages[0], "Point at a node") && !pages[0].text.concat().contains("Server C"));
    assert_ne!(pages[0].figure, pages[1].figure);
    let html = handout::html("<script>", &[Page::title("<script>")]);
    assert!(!html.contains("<script") && html.contains("&lt;script&gt;"));
}

#[test]
fn a_handout_has_exercises_with_their_keys_and_tables_with_their_cells() {
    let pages_of = |id: &str, is_wanted: fn(&Step) -> bool| {
        let lab = read("lab", find(id).expect("a lab"), all()).expect("it reads");
        let index = lab.steps.iter().position(is_wanted).expect("such a step");
        let item = &lecture(&format!("lab {id} {}", index + 1)).items[0];
        (handout::pages(item, Some(&lab), all()).expect("pages"), lab.steps[index].clone())
    };
    let (pages, _) = pages_of("clocks/lamport", |step| step.exercise.is_some());
    assert!(pages.iter().all(|page| page.figure.as_ref().is_some_and(|svg| svg.contains(">R<"))));
    assert!(pages[1].text[0].starts_with("a: 1;") && pages[0].figure != pages[1].figure);

    let (pages, step) = pages_of("raft/reads", |step| !step.tables.is_empty());
    let (page, row) =
        (pages.iter().find(|page| !page.table.is_empty()).expect("a table"), &step.tables[0].rows[0]);
    assert_eq!(page.table[1][..2], [row.name.as_str(), row.cells[0].is.as_str()]);
    assert!(handout::html("", &pages).contains(&format!("<td>{}</td>", row.cells[0].is)));
    assert!(page.pictures()[1].0.contains(&format!(">{}<", row.cells[0].is)));
}

#[test]
fn a_handout_says_that_a_rule_is_switched_off_at_the_start_and_at_each_question_about_that_run() {
    let lab = read("lab", find("raft/safety").expect("a lab"), all()).expect("it reads");
    let headings = |steps: &str| {
        let item = &lecture(&format!("lab raft/safety {steps}")).items[0];
        let pages = handout::pages(item, Some(&lab), all()).expect("pages").into_iter();
        pages
            .filter(|page| page.text.concat().contains("we switch it off"))
            .map(|page| page.heading)
            .collect::<Vec<_>>()
    };
    assert_eq!(headings("1-5"), ["x is stored by two", "A majority has x"]);
    assert_eq!(headings("4"), ["And it is gone"]);
}

#[test]
fn a_handout_shows_the_whole_logs_that_a_question_is_about() {
    let lab = read("lab", find("raft/replication").expect("a lab"), all()).expect("it reads");
    let pages =
        handout::pages(&lecture("lab raft/replication 1").items[0], Some(&lab), all()).expect("pages");
    assert_eq!(pages[0].table.len(), 1 + 7);
    assert_eq!(pages[0].table[3][..6], ["C", "1", "1", "1", "4", ""]);
}

#[test]
fn a_lab_has_a_beat_for_each_press_and_hides_the_answer_from_the_class() {
    let lab = read("election.md", find("raft/election").unwrap(), all()).unwrap();
    let beats = lecture("title T\nlab raft/election 1\n").items[0].beats(Some(lab.into()), all()).unwrap();
    let [_, question, answer] = &beats[..] else { panic!("{} beats", beats.len()) };
    assert!(question.sentence().starts_with("Question: "));
    assert_eq!(question.notes(all()).iter().filter(|note| note.starts_with('✓')).count(), 1);
    let (asked, answered) = (question.scene(all()).unwrap(), answer.scene(all()).unwrap());
    assert!(asked.quiz && !asked.view.contains_key("plays"));
    assert!(answered.playhead == asked.playhead && answered.view.contains_key("plays"));
}

/// Whether a text has a word for working the page. The list is wider than the rule that removes directions.
fn speaks_of_the_page(text: &str) -> bool {
    const WORDS: [&str; 11] = [
        "click",
        "press",
        "tap",
        "drag",
        "button",
        "buttons",
        "slider",
        "sliders",
        "panel",
        "menu",
        "arrowhead",
    ];
    const PHRASES: [&str; 7] =
        ["Select ", " select ", "Switch ", "Start again", "Try to break it", "Choose the next", "Try it."];
    let has_word = text.to_lowercase().split(|it: char| !it.is_alphabetic()).any(|it| WORDS.contains(&it));
    has_word || PHRASES.iter().any(|phrase| text.contains(phrase))
}

/// A step's notes hold all the text from which its slides and pages are made.
#[test]
fn no_lab_tells_a_class_to_work_the_page() {
    let mut said = Vec::new();
    for (id, text) in catalog() {
        let lab = Rc::new(read(&id, text, all()).expect("a lab"));
        for beat in Beat::of_lab(&id, &lab, 0..lab.steps.len()) {
            said.push(beat.sentence());
            if beat.in_lab().is_some_and(LabBeat::opens_step) {
                // Without protocols, no run is computed to mark the right choice.
                said.extend(beat.notes(&[]));
            }
        }
    }

    said.retain(|text| speaks_of_the_page(text));
    assert!(said.is_empty(), "{said:#?}");
}

#[test]
fn slides_and_handouts_keep_the_task_and_the_story_without_the_directions() {
    const STORY: &str = "Users load a page, click twice, and wait.";
    let text = find("nodes/reading").expect("a lab").replace("This picture is not a drawing.", STORY);
    let lab = Rc::new(read("reading", &text, all()).expect("a lab"));
    let summary = lightcone_labs::course().iter().find(|it| it.id == "nodes/reading").expect("its summary");
    let item = Item::Lab { lab: summary, steps: 0..lab.steps.len() };

    let pages = handout::pages(&item, Some(&lab), all()).expect("a handout");
    let slides =
        SlideMaker::new(all(), Theme::Light, None).item(&item, Some(lab.clone())).block_on().expect("slides");
    let printed: Vec<_> = pages.into_iter().flat_map(|page| page.text).collect();
    let shown: Vec<_> =
        slides.into_iter().flat_map(|it| [vec![it.title], it.text, it.notes].concat()).collect();
    let tasks = [
        "Task: Make both records true: the shop answers",
        "What does the monitor know if the echo is lost?\n",
    ];
    for (text, task) in [printed.join("\n"), shown.join("\n")].into_iter().zip(tasks) {
        assert!(text.contains(task) && text.contains(STORY), "{text}");
        assert!(!speaks_of_the_page(&text.replace(STORY, "")), "{text}");
    }

    for (own, shown) in lab.steps.iter().zip(lab.for_audience().steps) {
        assert_eq!(own.pauses(), shown.pauses());
    }
}
