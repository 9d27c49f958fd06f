//! Version 2 of assignments: points, a lecturer's own exercise, and plain programs.

use std::rc::Rc;

use lightcone_exercises::program::Problem;
use lightcone_exercises::{Assignment, Grader, Grades, HandIn, Linked, Mark};
use lightcone_protocols::{all, find};

const WEEK: &str = "assignment 2\ntitle Week 6\n# SECRET remark\nprogram tally points 10 # SECRET\n";

/// Everything that students must not get has the word SECRET or the number 7919.
const TASK: &str = r#"
title = "A tally"
task = ["Count each add once."]
part = [{ name = "Adding" }, { name = "Restarts" }]

[[case]]
name = "One add"
part = "Adding"
scenario.until = "1s"
scenario.script = [
  { at = "10ms", do = "op", client = "c1", op = "add 5" },
  { at = "500ms", do = "op", client = "c1", op = "read" },
]
answers = ["ok", "5"]

# A SECRET comment.
[[case]]
name = "A restart"
part = "Restarts"
hidden = true
scenario.until = "2s"
scenario.script = [
  { at = "10ms", do = "op", client = "c1", op = "add 7919" },
  { at = "500ms", do = "crash", node = "A" },
  { at = "600ms", do = "recover", node = "A" },
  { at = "1s", do = "op", client = "c1", op = "read" },
]
answers = ["ok", "7919"]
why = "A SECRET reason."

[[mistake]]
name = "a SECRET mistake"
replace = [["SECRET", "x"]]
found = "A restart"
"#;
const RULES: &str = include_str!("../../programs/counter/rules.js");
const START: &str = include_str!("../../programs/counter/start.js");

/// Passes only the first part.
const FORGETFUL: &str = r#"const it = ({ sum: 0 });
onCall("add", (call, amount) => { it.sum += amount; reply(call); });
onCall("read", (call) => reply(call, it.sum));
"#;

fn files() -> [String; 4] {
    let solution = Problem::named("counter").unwrap().solution + "  let SECRET; /* # |\n\n| file x\n*/\n";
    [TASK, RULES, START, &solution].map(str::to_owned)
}

fn own_text() -> String {
    Assignment::with_exercise(WEEK, "tally", &files())
}

fn grader(text: &str) -> Grader {
    let homework = Assignment::read(text).unwrap();
    let lab = |id: &str| lightcone_labs::read(id, lightcone_labs::find(id).unwrap(), all()).unwrap();
    let labs = homework.labs().map(|id| (id.to_owned(), Rc::new(lab(id)))).collect();
    Grader::new(homework, labs, all()).unwrap()
}

fn graded(grader: &Grader, works: &[HandIn]) -> Grades {
    let mut grades = Grades::default();
    for work in works {
        grader.grade(&mut grades, "file", work.write().as_bytes());
    }
    grades
}

#[test]
fn each_item_has_the_points_of_its_line() {
    let grader = grader(
        "assignment 2\ntitle T\nExercise vector 5 Points: 1,5\nexercise cut\nprogram raft\nlab clocks/vector points .25",
    );
    let points: Vec<String> = grader.items.iter().map(|item| grader.possible(item).to_string()).collect();
    let of_raft = Problem::named("raft").unwrap().points().to_string();
    assert_eq!(points[..5], ["1.5", "1", &of_raft, "0.25", "0.25"]);

    let item = &grader.items[0];
    let mut work = HandIn { assignment: "T".into(), name: "Ada".into(), ..HandIn::default() };
    let blanks = grader.exercise(item, "Ada").unwrap().blanks;
    work.answers.insert(item.id.clone(), blanks.into_iter().map(|blank| blank.answer).collect());
    assert!(work.write().starts_with(r#"{"lightcone-hand-in":1,"#));
    assert!(grader.csv(&graded(&grader, &[work])).contains("\"Ada\",\"file\",1.5,1.5,,"));
}

#[test]
fn version_1_keeps_one_point_an_item_and_its_table() {
    let text = "assignment 1\n# A remark\ntitle Ten points\nprogram counter # points 5\nexercise cut\n";
    let homework = Assignment::read_with(text, |_| Ok(Some(files()))).unwrap();
    assert_eq!(homework, Assignment::read(text).unwrap());
    assert_eq!(homework.for_students(), "assignment 1\ntitle Ten points\nprogram counter\nexercise cut\n");

    let grader = grader(text);
    let work = grader.read_work("ada.js", START.as_bytes()).unwrap();
    let score = grader.score(&grader.items[0], &work);
    assert_eq!(grader.total().to_string(), "2");
    assert!(score.parts.is_empty());
    assert!(
        matches!(score.mark, Mark::Wrong(why) if why.starts_with("In the scenario “An answer is lost”: "))
    );
    assert_eq!(
        grader.csv(&graded(&grader, &[work])),
        "\u{feff}\"name\",\"file\",\"points\",\"program counter\",\"exercise cut 1\"\r\n\"ada\",\"file\",0,0,\r\n"
    );
}

#[test]
fn a_bad_line_gets_advice() {
    for (version, line, advice) in [
        (1, "exercise cut points 2", "`assignment 2`"),
        (1, "program lock", "`assignment 2`"),
        (1, "file lock/task.toml", "`assignment 2`"),
        (2, "exercise cut points -1", "two decimals"),
        (2, "exercise cut points 1,000", "two decimals"),
        (2, "exercise cut points 10001", "two decimals"),
        (2, "exercise cut points", "two decimals"),
        (2, "program lock", "put the folder `lock` beside"),
        (2, "program ../lock", "cannot name an exercise"),
        (2, "| stray", "follow a line"),
        (2, "file lock/notes.txt", "one of task.toml"),
        (2, "file lock/task.toml", "Add the line `program lock`"),
        (2, "program lock\nfile lock/task.toml", "`file lock/rules.js` is missing"),
    ] {
        let bad = Assignment::read(&format!("assignment {version}\ntitle T\n{line}")).unwrap_err();
        assert!(bad.line == 3 && bad.text.contains(advice), "{line}: {bad}");
    }
    assert!(Assignment::read("assignment 3").unwrap_err().text.contains("has version 3"));
}

#[test]
fn an_own_exercise_cannot_take_a_name_of_the_course() {
    let text = "assignment 2\ntitle T\nprogram raft";
    let beside = Assignment::read_with(text, |_| Ok(Some(files())));
    let carried = Assignment::read(&Assignment::with_exercise(text, "raft", &files()));
    for read in [beside, carried] {
        assert!(read.unwrap_err().text.contains("such as `my-raft`"));
    }
}

#[test]
fn a_text_carries_a_folder_unchanged_and_adding_it_again_replaces_it() {
    let beside = Assignment::read_with(WEEK, |_| Ok(Some(files()))).unwrap();
    assert_eq!(Assignment::read(&own_text().replace('\n', "\r\n")).unwrap(), beside);

    let outdated = Assignment::with_exercise(WEEK, "tally", &["old"; 4].map(str::to_owned));
    assert_eq!(Assignment::with_exercise(&outdated, "tally", &files()), own_text());
    assert_eq!(grader(&Assignment::with_exercise(&own_text(), "second", &files())).items.len(), 2);
}

fn linked(fragment: &str) -> Linked {
    Linked::read(fragment.strip_prefix("#homework?").unwrap())
}

#[test]
fn a_link_says_that_it_was_cut_wherever_it_ends() {
    for text in ["assignment 1\ntitle Révision\nexercise cut\nexercise vector 5\n", &own_text()] {
        let fragment = Assignment::read(text).unwrap().fragment();
        assert_eq!(linked(&fragment).warning(), None);
        for end in "#homework?".len()..fragment.len() {
            assert_eq!(linked(&fragment[..end]), Linked::Cut, "{}", &fragment[..end]);
        }
    }
}

#[test]
fn a_released_link_opens_unless_it_is_surely_cut() {
    let text = |version| format!("assignment {version}\ntitle W\nexercise lamport");
    let link = |version, end| {
        linked(&format!("#homework?assignment%20{version}%0Atitle%20W%0Aexercise%20lamport{end}"))
    };
    assert_eq!(link(1, "%0A"), Linked::Whole(text(1) + "\n"));
    assert_eq!(link(2, "%0A"), Linked::Whole(text(2) + "\n"));
    assert_eq!(link(1, ""), Linked::PerhapsCut(text(1)));
    assert_eq!([link(2, ""), link(2, "%0"), link(1, "%")], [Linked::Cut, Linked::Cut, Linked::Cut]);
}

#[test]
fn nothing_that_students_get_has_a_hidden_case_or_the_solution() {
    let homework = Assignment::read(&own_text()).unwrap();
    let lecturer = grader(&own_text());
    let item = &lecturer.items[0];
    let problem = lecturer.problem(item).unwrap();
    let work = lecturer.read_work("ada.js", problem.file(FORGETFUL).as_bytes()).unwrap();

    let score = lecturer.score(item, &work);
    let hidden = &score.parts[1].report.cases[0];
    assert_eq!((hidden.name.as_str(), hidden.verdict.word()), ("A restart", "failed"));
    assert_eq!(linked(&homework.fragment()), Linked::Whole(homework.for_students()));

    let given = [
        homework.for_students(),
        format!("{:?}", problem.scenario(find("own").unwrap(), START)),
        work.write(),
        format!("{score:?}"),
        format!("{:?}", graded(&lecturer, &[work])),
    ];
    for secret in ["secret", "7919"] {
        assert!(format!("{problem:?}").to_lowercase().contains(secret));
        for text in &given {
            assert!(!text.to_lowercase().contains(secret), "{secret} in {text}");
        }
    }
}

#[test]
fn the_students_copy_has_the_points_but_cannot_grade() {
    let text = Assignment::read(&own_text()).unwrap().for_students();
    assert_eq!(Assignment::read(&text).unwrap().for_students(), text);

    let copy = grader(&text);
    let shares: Vec<String> =
        copy.parts(&copy.items[0]).iter().map(|part| part.possible.to_string()).collect();
    assert_eq!(shares, ["3.33", "3.33", "3.34"]);

    let grades = graded(&copy, &[copy.read_work("ada.js", FORGETFUL.as_bytes()).unwrap()]);
    assert!(grades.rows.is_empty());
    assert!(grades.refused[0].ends_with("Grade with your own file"));
}

#[test]
#[ignore = "slow"]
fn slow_parts_earn_the_same_points_on_any_number_of_threads_and_run_by_run() {
    let alone = grader(&own_text());
    let works = [
        ("ada.js", FORGETFUL.replace("= (", "= durable(")),
        ("bob.js", FORGETFUL.to_owned()),
        ("cy.js", FORGETFUL.to_owned()),
        ("dee.js", "while (true) {}".to_owned()),
        ("eve.js", format!("// The task\r\n{START}\n// Lightcone exercise: tally\n")),
    ];
    let works = works.map(|(path, source)| alone.read_work(path, source.as_bytes()).unwrap());
    let expected = graded(&alone, &works);
    let csv = alone.csv(&expected);
    let points: Vec<&str> = csv.lines().skip(1).filter_map(|line| line.rsplit(',').next()).collect();
    assert_eq!(points, ["6.66", "3.33", "3.33", "0", ""]);

    for threads in [1, 4] {
        let grader = grader(&own_text());
        let mut reported = Vec::new();
        grader.check_programs_with(&works, threads, |done, all| reported.push((done, all)));
        assert_eq!(reported, [(1, 3), (2, 3), (3, 3)]);
        assert_eq!(graded(&grader, &works), expected);
        assert_eq!(grader.csv(&expected), csv);
    }

    let stepped = grader(&own_text());
    let mut marking = stepped.markings(&works[0]).remove(0);
    while marking.step() {}
    assert!(stepped.markings(&works[0]).is_empty());
    assert_eq!(stepped.score(&stepped.items[0], &works[0]), alone.score(&alone.items[0], &works[0]));
}

#[test]
#[ignore = "heavy"]
fn heavy_a_program_that_is_not_proved_wrong_keeps_its_points() {
    // Only the hunt adds 1, and that starts a flood of timers.
    let flood = "if (amount === 1) setInterval(() => { for (let i = 0; i < 9000; i++); }, 1);";
    let solution = Problem::named("counter").unwrap().solution;
    let source = solution.replace("(call, amount) => {", &format!("(call, amount) => {{ {flood}"));

    let grader = grader(&own_text());
    let work = grader.read_work("ada.js", source.as_bytes()).unwrap();
    let score = grader.score(&grader.items[0], &work);
    assert_eq!(score.earned.to_string(), "10", "{:?}", score.mark);

    let mut grades = Grades::default();
    grader.grade(&mut grades, "ada.js", source.as_bytes());
    assert!(grader.undecided(&grades).concat().contains("read the program"));
}

#[test]
fn a_plain_program_is_matched_by_its_mark_or_its_name_and_never_guessed() {
    let grader = grader("assignment 2\ntitle T\nprogram raft\nprogram abd");
    let read = |path: &str, text: &str| match grader.read_work(path, text.as_bytes()) {
        Ok(work) => format!("{}: {}", work.name, work.answers.keys().next().unwrap()),
        Err(why) => why,
    };
    assert_eq!(read("class/Ada/Raft.JS", "let a;"), "Ada: program raft");
    assert_eq!(read("ada_1_2_abd-1.js", "let a;"), "ada_1_2_abd-1: program abd");
    assert_eq!(
        read("Li Wei_7_assignsubmission_file/raft.js", "// Lightcone exercise: abd"),
        "Li Wei: program abd"
    );
    assert!(read("raft.js", "// Lightcone exercise: paxos").contains("not assigned"));
    assert!(read("draft.js", "let a;").ends_with("Name it abd.js or raft.js"));
    assert!(read("raft-abd.js", "let a;").starts_with("does not say"));

    let utf_16: Vec<u8> = "\u{feff}let zähler;\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [&utf_16[..], b"let z\xe4hler;\r\n"] {
        assert_eq!(
            grader.read_work("abd.js", bytes).unwrap().answers["program abd"][0].trim(),
            "let zähler;"
        );
    }
}
