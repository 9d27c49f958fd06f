use std::io::Write;
use std::rc::Rc;

use lightcone_exercises::{Assignment, Edits, Grader, Grades, HandIn, Mark, Subject, Upload};
use lightcone_labs::{Lab, course, find, read};
use lightcone_protocols::all;
use lightcone_sim::Ns;

const WEEK: &str = "assignment 1\ntitle Week 3\nlab clocks/vector\nexercise lamport\nexercise lamport 5\n";
const QUESTION: &str = "clocks/vector/4 question";
const TASK: &str = "clocks/vector/4 task";

fn lab(id: &str) -> Lab {
    read(id, find(id).unwrap(), all()).unwrap()
}

fn grader(text: &str) -> Grader {
    let assignment = Assignment::read(text).unwrap();
    let labs = assignment.labs().map(|id| (id.to_owned(), Rc::new(lab(id)))).collect();
    Grader::new(assignment, labs, all()).unwrap()
}

/// A hand-in that solves every task and exercise, and answers no question.
fn solved(grader: &Grader, name: &str) -> HandIn {
    let mut work = HandIn { assignment: "Week 3".into(), name: name.into(), ..HandIn::default() };
    for item in &grader.items {
        if let Some(exercise) = grader.exercise(item, name) {
            work.answers
                .insert(item.id.clone(), exercise.blanks.into_iter().map(|blank| blank.answer).collect());
        } else if let Subject::Task(id, step) = &item.subject {
            let lab = lab(id);
            let mut edits = Edits::of(lab.scenario_of(*step));
            edits.script.extend(lab.steps[*step].task.clone().unwrap().solution);
            work.edits.insert(item.id.clone(), edits);
        }
    }
    work
}

fn grades(grader: &Grader, files: &[String]) -> Grades {
    let mut grades = Grades::default();
    for (number, text) in files.iter().enumerate() {
        grader.grade(&mut grades, &format!("{number}.json"), text.as_bytes());
    }
    grades
}

#[test]
fn an_assignment_reads_as_people_type_it_and_errors_name_their_line() {
    let typed = "# For Friday\n\nAssignment 1\r\n  TITLE:  Week   3\nLab\tClocks/Vector # hard\nexercise: Lamport\nExercise lamport  5 \n";
    let [typed, tidy] = [typed, WEEK].map(|text| Assignment::read(text).unwrap());
    assert_eq!((typed.title, typed.notes, typed.parts), (tidy.title, tidy.notes, tidy.parts));
    for (line, says) in [
        ("exercise vektor", "line 6: there is no exercise `vektor`: did you mean `vector`?"),
        ("exercise cut 9", "line 6: an exercise's size is from 3 to 8"),
        ("lab clocks", "line 6: the course has no lab `clocks`"),
        ("lab clocks/vector", "line 6: the lab `clocks/vector` is already assigned"),
        ("due Friday", "line 6: a line begins with"),
    ] {
        let error = Assignment::read(&format!("{WEEK}{line}")).unwrap_err().to_string();
        assert!(error.starts_with(says), "{error}");
    }
}

#[test]
fn hand_ins_are_replayed_and_a_damaged_one_spoils_no_other() {
    let grader = grader(WEEK);
    let place = |id: &str| grader.items.iter().position(|item| item.id == id).unwrap();
    let mut ada = solved(&grader, "Ada");
    ada.answers.insert(QUESTION.into(), vec!["Yes, through B".into()]);
    // Bob copies Ada's hand-in, changes one answer, and moves her last edit so late that it fails the task.
    let mut bob = HandIn { name: "Bob".into(), ..ada.clone() };
    bob.answers.insert(QUESTION.into(), vec!["No: C has not received it yet".into()]);
    bob.edits.get_mut(TASK).unwrap().script.last_mut().unwrap().at = Ns::ms(300);
    let claims = r#"{"lightcone-hand-in":1,"assignment":"week 3","name":"=1+1","points":9}"#;
    let other = HandIn { assignment: "Week 2".into(), ..ada.clone() };
    let files =
        [bob.write(), ada.write()[..80].into(), ada.write(), claims.into(), other.write(), "hello".into()];
    let grades = grades(&grader, &files);

    let points: Vec<_> = grades.rows.iter().map(|row| (row.work.name.as_str(), row.points())).collect();
    assert_eq!(points, [("=1+1", 0), ("Ada", 5), ("Bob", 1)]);
    assert_eq!(grades.common_mistakes(place(QUESTION)), [("No: C has not received it yet", 1)]);
    assert_eq!(grades.common_mistakes(place(TASK)), [("Too late: C has already read B's answer.", 1)]);
    assert_eq!(grades.rows[2].cells[place(TASK)].run.as_ref().unwrap().script, bob.edits[TASK].script);
    assert_eq!(grades.refused.len(), 3);
    for (refused, begins) in
        grades.refused.iter().zip(["1.json is damaged", "4.json is for “Week 2”", "5.json is not"])
    {
        assert!(refused.starts_with(begins), "{refused}");
    }
    assert!(grades.csv(&grader.items).contains("\r\n\"'=1+1\",\"3.json\",0,,"));
}

#[test]
fn two_hand_ins_with_one_name_are_told_apart() {
    let grader = grader(WEEK);
    let second = HandIn { name: " ADA ".into(), ..solved(&grader, "Ada") };
    let grades = grades(&grader, &[solved(&grader, "Ada").write(), second.write()]);
    assert_eq!([grades.label(0), grades.label(1)], ["Ada (0.json)", "ADA (1.json)"]);
    assert_eq!(grades.rows[0].cells, grades.rows[1].cells);
}

#[test]
fn the_solutions_of_a_chapter_survive_the_file() {
    let ids = course().iter().map(|lab| &lab.id).filter(|id| id.starts_with("clocks/"));
    let grader =
        grader(&ids.fold("assignment 1\ntitle Week 3\n".to_owned(), |text, id| text + "lab " + id + "\n"));
    let grades = grades(&grader, &[solved(&grader, "Ada").write()]);
    for (item, cell) in grader.items.iter().zip(&grades.rows[0].cells) {
        let is_task = matches!(item.subject, Subject::Task(..));
        assert_eq!(cell.mark, if is_task { Mark::Right } else { Mark::Missing }, "{}", item.id);
    }
}

/// If this fails, existing hand-ins would get different marks.
#[test]
fn a_name_keeps_its_exercises() {
    let grader = grader(
        "assignment 1\ntitle Week 3\nexercise lamport\nexercise vector\nexercise concurrent\nexercise cut\nexercise linearizable",
    );
    let exercises = grader.items.iter().map(|item| grader.exercise(item, "Ada").unwrap());
    let texts: Vec<String> = exercises.map(|it| format!("{}{}\n", it.sketch, it.question)).collect();
    assert_eq!(texts.concat(), include_str!("ada.txt"));
}

#[test]
fn an_accent_counts_the_same_whether_composed_or_not() {
    let (composed, apart) = ("\u{e9}", "e\u{301}");
    let grader = grader(&format!("assignment 1\ntitle R{apart}vision\nexercise vector"));
    let work = HandIn {
        assignment: format!("R{composed}vision"),
        name: format!("Ren{apart}e"),
        ..solved(&grader, &format!("Ren{composed}e"))
    };
    let grades = grades(&grader, &[work.write()]);
    assert_eq!(grades.refused, [""; 0]);
    assert_eq!(grades.rows[0].points(), 1);
}

const CUT: &str = "assignment 1\ntitle Week 3\nexercise cut";

#[test]
fn namesakes_with_equal_answers_get_two_rows_and_a_warning() {
    let grader = grader(CUT);
    let grades = grades(&grader, &["Li Wei", "Lì Wei", "Li Wei"].map(|name| solved(&grader, name).write()));
    assert_eq!([0, 1, 2].map(|row| grades.label(row)), ["Li Wei (0.json)", "Li Wei (2.json)", "Lì Wei"]);
    assert_eq!(
        grades.warnings(),
        ["2 hand-ins have the name “Li Wei” and the same answers, and each has a row: 0.json, 2.json"]
    );
}

#[test]
fn names_are_sorted_by_their_base_letters() {
    let names = ["Đức", "Ella", "Émile", "eva", "İpek", "Łukasz", "Mia", "Øystein", "Šimon", "Zoe", "李"];
    let grader = grader(CUT);
    let files: Vec<_> = names.iter().rev().map(|name| solved(&grader, name).write()).collect();
    assert_eq!(grades(&grader, &files).rows.iter().map(|row| &row.work.name).collect::<Vec<_>>(), names);
}

fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut archive = rawzip::ZipArchiveWriter::new(Vec::new());
    for &(name, bytes) in files {
        let file = archive.new_file(name).compression_method(rawzip::CompressionMethod::DEFLATE);
        let (mut entry, config) = file.start().unwrap();
        let mut writer =
            config.wrap(flate2::write::DeflateEncoder::new(&mut entry, flate2::Compression::fast()));
        writer.write_all(bytes).unwrap();
        let (encoder, descriptor) = writer.finish().unwrap();
        encoder.finish().unwrap();
        entry.finish(descriptor).unwrap();
    }
    archive.finish().unwrap()
}

#[test]
fn archives_of_moodle_and_canvas_are_graded_and_each_bad_file_is_named() {
    let grader = grader(CUT);
    let work = |name| solved(&grader, name).write().into_bytes();
    let own = zip(&[("w.json", &work("Cy")), ("__MACOSX/._w.json", b"x")]);
    let archive = zip(&[
        ("Ada L_7_assignsubmission_file/w.json", &work("Ada")),
        ("bob_LATE_12_345_w-1.json", &work("Bob")),
        ("cy_13_346_w.ZIP", &own),
        (". Dev_8_assignsubmission_file/w.json", &work("Dev")),
        (".DS_Store", b"x"),
        ("essay.docx", &own),
        ("cut.zip", &own[..40]),
        ("empty.zip", &zip(&[])),
        ("scan.pdf", &vec![0; lightcone_exercises::MAX_BYTES + 1]),
        ("a.zip", &zip(&[("b.zip", &zip(&[("c.zip", &own)]))])),
    ]);
    let mut grades = Grades::default();
    for file in (Upload { path: "all.zip".into(), content: Ok(archive) }).unpack() {
        grader.grade_upload(&mut grades, &file);
    }
    let points: Vec<_> = grades.rows.iter().map(|row| (row.work.name.as_str(), row.points())).collect();
    assert_eq!(points, [("Ada", 1), ("Bob", 1), ("Cy", 1), ("Dev", 1)]);
    assert_eq!(grades.rows[2].file, "all.zip/cy_13_346_w.ZIP/w.json");
    let reasons = [
        "essay.docx is not",
        "cut.zip is damaged: its end is missing",
        "empty.zip holds no",
        "scan.pdf is too large",
        "c.zip is inside 3",
    ];
    assert_eq!(grades.refused.len(), reasons.len());
    for (refused, reason) in grades.refused.iter().zip(reasons) {
        assert!(refused.contains(reason), "{refused}");
    }
}
