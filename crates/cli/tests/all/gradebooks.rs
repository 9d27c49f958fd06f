//! `lab grade` with the archives and rosters of Canvas and Moodle, for Gradescope, and with feedback.

use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use lightcone_exercises::{Assignment, Grader, HandIn};
use serde_json::Value;

use crate::common::{Printed, lightcone, printed};
use crate::slides::unzipped;

const CUTS: &str = "assignment 1\ntitle Cuts\nexercise cut\nexercise cut\n";
const PROGRAMS: &str = "assignment 1\ntitle Cuts\nexercise cut\nprogram abd\nprogram paxos\n";
const CANVAS: &str = "\
Student,ID,SIS User ID,SIS Login ID,Section,Essay (70),Cuts (71),Current Score
,,,,,,Manual Posting,
    Points Possible,,,,,15.00,2.00,(read only)
\"Zola, Émile\",11,007,ez,A,9.00,,60.00
\"Li, Wei\",12,008,wl,A,,0.50,
\"Li, Wei\",13,009,wl2,B,,1.00,
=1+1,14,010,x,B,,,
\"Noether, Emmy\",15,011,en,B,,EX,
";
const MOODLE: &str = "\
Identifier,Full name,Status,Group,Grade,Maximum Grade,Grade can be changed,Last modified (grade),Feedback comments
Participant 1,Ann O'Neil,Submitted for grading - 2 hours late,Red,,2.00,Yes,-,- see me
Participant 2,Bo Ek,Submitted for grading,Blue,1.00,2.00,Yes,\"Monday, 2 March 2026, 9:00 AM\",
Participant 3,Cy ?uk,Submitted for grading,Blue,,2.00,Yes,-,
Participant 4,Di Wu,Submitted for grading,Green,,2.00,No,-,
";

/// A lecturer's folder. The hand-ins are in `in`.
struct Course(PathBuf);

impl Course {
    fn new(name: &str, assignment: &str, roster: &str) -> Course {
        let course = Course(Path::new(env!("CARGO_TARGET_TMPDIR")).join("gradebooks").join(name));
        let _ = fs::remove_dir_all(&course.0);
        course.write("week.txt", assignment);
        course.write("roster.csv", roster);
        course
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        let path = self.0.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap()
    }

    /// An option that begins with `./` is a path in the folder.
    fn grade(&self, options: &str) -> Printed {
        let folder = format!("{}/", self.0.display());
        let line = format!("lab grade ./week.txt ./in {options}");
        let words: Vec<String> = line.split_whitespace().map(|word| word.replace("./", &folder)).collect();
        lightcone(&words.iter().map(String::as_str).collect::<Vec<_>>())
    }

    fn canvas(&self, options: &str) -> Printed {
        self.grade(&format!("--canvas ./roster.csv --marks ./marks.csv {options}"))
    }

    fn moodle(&self, options: &str) -> Printed {
        self.grade(&format!("--moodle ./roster.csv --marks ./marks.csv {options}"))
    }

    fn marks(&self) -> Vec<String> {
        self.read("marks.csv").lines().skip(1).map(str::to_owned).collect()
    }
}

/// A hand-in that solves the first exercises, and leaves the others out.
fn hand_in(name: &str, solved: usize) -> Vec<u8> {
    let grader = Grader::new(Assignment::read(CUTS).unwrap(), BTreeMap::new(), &[]).unwrap();
    let mut work = HandIn { assignment: "Cuts".to_owned(), name: name.to_owned(), ..HandIn::default() };
    for item in &grader.items[..solved] {
        let exercise = grader.exercise(item, name).unwrap();
        work.answers
            .insert(item.id.clone(), exercise.blanks.iter().map(|blank| blank.answer.clone()).collect());
    }
    work.write().into_bytes()
}

fn zip(files: &[(&str, Vec<u8>)]) -> Vec<u8> {
    let mut archive = rawzip::ZipArchiveWriter::new(Vec::new());
    for (name, bytes) in files {
        let (mut entry, config) = archive.new_file(*name).start().unwrap();
        let mut writer = config.wrap(&mut entry);
        writer.write_all(bytes).unwrap();
        let (_, descriptor) = writer.finish().unwrap();
        entry.finish(descriptor).unwrap();
    }
    archive.finish().unwrap()
}

#[track_caller]
fn assert_has(text: &str, pieces: &[&str]) {
    for piece in pieces {
        assert!(text.contains(piece), "no “{piece}” in:\n{text}");
    }
}

#[test]
fn canvas_gets_marks_by_id_and_no_row_for_an_absent_or_excused_student() {
    let course = Course::new("canvas_13_2026_spring", CUTS, CANVAS);
    let archive = zip(&[
        ("zolaémile_LATE_11_901_cuts.json", hand_in("Wei Li", 2)),
        ("liwei_12_902_work.zip", zip(&[("hw_1_2_final/cuts.json", hand_in("Wei Li", 1))])),
        ("11_14_903_cuts.json", hand_in("X", 0)),
        ("noetheremmy_15_904_cuts.json", hand_in("Emmy", 1)),
    ]);
    course.write("in/submissions.zip", archive);

    let graded = course.canvas("--feedback ./out");
    assert_eq!(graded.code, 0, "{}", graded.err);
    assert_eq!(
        course.read("marks.csv"),
        "\u{feff}Student,ID,SIS User ID,SIS Login ID,Section,Cuts (71)\n\
         \"Zola, Émile\",11,007,ez,A,2\n\"Li, Wei\",12,008,wl,A,1\n'=1+1,14,010,x,B,0\n"
    );
    assert_has(&graded.err, &["No hand-in: Li, Wei (id 13)", "Late: Zola", "(id 15) is excused"]);
    assert_has(&graded.err, &["(id 12) had 0.50, and gets 1", "2 hand-ins have the name “Wei Li”", "3 of 5"]);
    assert_has(&course.read("out/for-li-wei_12_902_feedback.txt"), &["Points: 1 of 2", "Not tried"]);
}

#[test]
fn doubtful_work_is_named_and_gets_no_mark() {
    let course = Course::new("doubts", CUTS, CANVAS);
    course.write("in/zola_11_901_a.json", hand_in("Émile", 1));
    course.write("in/zola_11_902_b.json", hand_in("Émile", 2));
    course.write("in/li_12_903_a.json", hand_in("Wei", 1));
    course.write("in/li_12_904_b.json", &hand_in("Wei", 2)[..40]);
    course.write("in/li_13_905_a.zip", zip(&[("x_14_1_a.json", hand_in("X", 0))]));
    course.write("in/x_14_906_a.json", hand_in("X", 2));
    course.write("in/x_14_907_copy.json", hand_in("X", 2));
    course.write("in/x_14_908_report.pdf", "%PDF");
    course.write("in/gone_99_909_a.zip", zip(&[("x_14_1_a.json", hand_in("X", 0))]));
    course.write("in/anon_00014_910_a.json", hand_in("X", 0));
    course.write("in/emmy.json", hand_in("Noether, Emmy", 2));

    let graded = course.canvas("");
    assert_eq!(graded.code, 1);
    assert_eq!(course.marks(), ["'=1+1,14,010,x,B,2"]);
    assert_has(
        &graded.err,
        &[
            "(id 11): zola_11_901_a.json and zola_11_902_b.json are different hand-ins",
            "(id 12): li_12_904_b.json may hold work",
            "li_12_904_b.json is damaged",
            "the ids of two students, 13 and 14",
            "No mark: Li, Wei (id 13)",
            "report.pdf is not a file",
            "the id 99, which is not in the roster",
            "910_a.json is anonymous",
            "emmy.json has no student's id",
        ],
    );
}

#[test]
fn a_roster_reads_the_same_however_a_spreadsheet_saved_it() {
    let course = Course::new("saved", CUTS, "");
    course.write("in/zola_11_901_a.json", hand_in("Émile", 1));
    let saved = "sep=;\r\nMy course;;;;\r\n\r\nLastName;FirstName;ID;Section;Cuts (71)\r\n\
                 Points Possible;;;;7,50\r\n;;;;\r\nZola;Émile; 11,0 ;A\r\n\r\n";
    let latin: Vec<u8> = saved.chars().map(|letter| letter as u8).collect();
    let with_tabs = format!("\u{feff}{}", saved.replace(';', "\t"));
    let utf16: Vec<u8> = with_tabs.encode_utf16().flat_map(u16::to_le_bytes).collect();

    for roster in [latin, utf16, saved.replace('\n', "").into_bytes()] {
        course.write("roster.csv", roster);
        let graded = course.canvas("--scale");
        assert_eq!(graded.code, 0, "{}", graded.err);
        assert_eq!(course.marks(), ["\"Zola, Émile\",11,,,A,3.75"]);
    }
}

#[test]
fn bad_rosters_and_outputs_fail_before_any_program_is_checked() {
    let course = Course::new("early", PROGRAMS, CANVAS);
    course.write("in/zola_11_901_abd.js", "(");
    let earlier = "Student,ID,SIS User ID,SIS Login ID,Section,Essay (70)\nZola,11,,,,2\n";
    course.write("marks.csv", earlier);

    for (from, to, options, error) in [
        ("", "", "", "the maximum grade is 2, but the assignment's points add up to 3"),
        ("=1+1,14", "\n\nX,12", "--scale", "lines 5 and 9 both have the id 12"),
        (",13,", ",1.3E+17,", "--scale", "line 6: the ID of “Li, Wei” must be a whole number"),
        ("\"Zola, Émile\"", "Zola, Émile", "--scale", "line 4: the row has 9 cells"),
        ("2.00", "\"1,000\"", "--scale", "line 3: the maximum grade must be a number"),
        ("Essay", "Cuts", "--scale", "several columns"),
        ("Cuts", "Week 3", "--scale", "--column: “Essay (70)”, “Week 3 (71)”"),
        (CANVAS, MOODLE, "--scale", "a gradebook from Canvas has"),
        ("", "", "--scale --feedback ./week.txt/out", "cannot write"),
        ("", "", "--scale --feedback ./in", "uses that path twice"),
        ("", "", "--scale --csv ./roster.csv", "reads that file"),
    ] {
        course.write("roster.csv", CANVAS.replace(from, to));
        let graded = course.canvas(options);
        assert_eq!(graded.code, 2, "{error}");
        assert_has(&graded.err, &[error]);
        assert!(!graded.err.contains("Programs checked"));
        assert_eq!(course.read("marks.csv"), earlier);
    }

    assert_has(&course.canvas("--scale --column 70").err, &["Programs checked: 1 of 1", "had 9.00"]);
}

#[test]
fn moodle_gets_marks_with_their_dates_and_without_comments() {
    let course = Course::new("moodle", CUTS, MOODLE);
    course.write("in/Ann ONeil_1_assignsubmission_file/a.json", hand_in("Ann", 1));
    course.write("in/Blue-Bo Ek_2_assignsubmission_file_/deep/a.json", hand_in("Bo", 2));
    course.write("in/Cy Żuk_3_assignsubmission_file_a.json", hand_in("Cy", 0));
    course.write("in/Participant_4_assignsubmission_file/a.json", hand_in("Di", 2));

    let graded = course.moodle("--feedback ./out");
    assert_eq!(graded.code, 0, "{}", graded.err);
    assert_eq!(
        course.read("marks.csv"),
        "\u{feff}Identifier,Full name,Last modified (grade),Grade\nParticipant 1,Ann O'Neil,-,1\n\
         Participant 2,Bo Ek,\"Monday, 2 March 2026, 9:00 AM\",2\nParticipant 3,Cy ?uk,-,0\n"
    );
    assert_has(&graded.err, &["2 hours late", "Di Wu (id 4) has a locked grade"]);
    assert_has(&course.read("out/for-bo-ek_2_assignsubmission_file_feedback.txt"), &["Points: 2 of 2"]);
}

#[test]
fn a_moodle_groups_id_is_not_taken_for_a_students() {
    let course = Course::new("groups", CUTS, &MOODLE.replace("Ann O'Neil", "?? ??"));
    course.write("in/Blue_1_assignsubmission_file/a.json", hand_in("Bo and Cy", 2));
    course.write("in/Pink_4_assignsubmission_file/a.json", hand_in("Others", 1));

    let graded = course.moodle("");
    assert_eq!(
        course.marks(),
        ["Participant 2,Bo Ek,\"Monday, 2 March 2026, 9:00 AM\",2", "Participant 3,Cy ?uk,-,2"]
    );
    assert_has(&graded.err, &["No hand-in: ?? ?? (id 1)", "has the name “Pink”, but the id of Di Wu"]);
}

#[test]
fn no_moodle_gives_a_groups_feedback_to_a_participant_outside_it() {
    let course = Course::new("namesake-ids", CUTS, MOODLE);
    // Participant 1 is in the group Red, and participant 4 in Green.
    course.write("in/Blue_1_assignsubmission_file/a.json", hand_in("Bo and Cy", 2));
    course.write("in/Green_4_assignsubmission_file/a.json", hand_in("Di", 1));

    let graded = course.moodle("--feedback ./out.zip");
    let files = unzipped(&fs::read(course.0.join("out.zip")).unwrap());
    assert_eq!(
        Vec::from_iter(files.keys()),
        ["for-blue-1.txt", "for-green_4_assignsubmission_file_feedback.txt"]
    );
    assert_has(&graded.err, &["upload for-blue-1.txt by hand", "the same id as Ann O'Neil"]);
    assert_eq!(course.marks().len(), 2);
}

#[test]
fn late_work_and_drafts_are_named_in_any_language() {
    let roster = "Identifiant,Nom complet,Statut,Groupe,Note,Note maximale,Modifiée\n\
                  Participant1,Ada,Remis - 2 heures 5 min en retard - Noté,TD - 1,,2,-\n\
                  Participant2,Bo,Brouillon (non remis),TD - 1,,2,-\n\
                  Participant3,Cy,Remis - Noté,TD - 1,,2,-\n\
                  Participant4,Di,Remis - Prolongation : 2 mars 2026 09:00,TD - 1,,2,-\n";
    let course = Course::new("french", CUTS, roster);
    for (id, name) in (1..).zip(["Ada", "Bo", "Cy", "Di"]) {
        course.write(&format!("in/{name}_{id}_assignsubmission_file/a.json"), hand_in(name, 1));
    }

    let graded = course.moodle("");
    assert_has(&graded.err, &["Ada (id 1) has the status “Remis - 2", "Bo (id 2) has the status “Brouillon"]);
    assert_eq!(graded.err.matches("has the status").count(), 2, "{}", graded.err);
}

#[test]
fn a_translated_worksheet_keeps_its_headings() {
    let roster = "ID;Name;Matrikel;Status;Bewertung;Bestwertung;Änderbar;Zuletzt geändert;Kommentar\n\
                  Teilnehmer/in7;Jörg Maß;4711;Abgegeben;;15,00;Ja;-;Siehe Blatt 2\n";
    let course = Course::new("german", CUTS, roster);
    course.write("in/Jo\u{308}rg Maß_7_assignsubmission_file/a.json", hand_in("Jörg", 1));

    assert_eq!(course.moodle("--scale").code, 0);
    assert_eq!(
        course.read("marks.csv"),
        "\u{feff}ID,Name,Zuletzt geändert,Bewertung\nTeilnehmer/in7,Jörg Maß,-,7.5\n"
    );
}

#[test]
fn a_group_that_is_named_after_a_marker_gives_no_mark_to_that_markers_students() {
    let roster = "ID;Name;Status;Gruppe;Bewerter/in;Bewertung;Bestwertung;Zuletzt geändert\n\
                  Teilnehmer/in1;Ada;Abgegeben;Blau;Tom;;2,00;-\nTeilnehmer/in2;Bo;Abgegeben;Tom;Tom;;2,00;-\n";
    let course = Course::new("marker", CUTS, roster);
    course.write("in/Tom_7_assignsubmission_file/a.json", hand_in("Bo", 1));

    assert_has(&course.moodle("").err, &["a group's and a marker's", "0 of 2"]);
}

#[test]
fn gradescope_joins_a_students_files_unless_they_compete() {
    let course = Course::new("gradescope", PROGRAMS, "");
    course.write("in/abd.js", "throw new Error('first program');");
    course.write("in/cuts.json", hand_in("Ada", 1));
    course.write("in/paxos.js", "throw new Error('second program');");

    assert_eq!(course.grade("--gradescope ./results.json").code, 0);
    let results: Value = serde_json::from_str(&course.read("results.json")).unwrap();
    assert_eq!(results["score"], 1.0);
    assert_eq!(results["tests"][1]["score"], 0.0);
    assert_eq!(results["tests"][1]["max_score"], 1.0);
    assert_has(&results["tests"][1]["output"].to_string(), &["first program"]);
    assert_has(&results["tests"][2]["output"].to_string(), &["second program"]);

    course.write("in/abd-old.js", "(");
    assert_eq!(course.grade("--gradescope ./results.json").code, 1);
    assert_has(&course.read("results.json"), &["\"score\": 0.0", "abd-old.js and abd.js differ"]);
}

#[test]
fn feedback_files_have_safe_and_distinct_names() {
    let course = Course::new("names", CUTS, "");
    for (number, name) in ["../../Ada", "ADA", "ada", "NUL", "?", &"𠀀".repeat(100)].iter().enumerate() {
        course.write(&format!("in/{number}.json"), hand_in(name, 1));
    }
    course.write("in/out/old.txt", "");

    let graded = course.grade("--feedback ./in/out");
    assert_eq!(graded.code, 0, "{}", graded.err);
    assert_has(&graded.out, &["  1  2   points  name\n  +  .      1/2  ../../Ada\n"]);
    assert_has(&graded.err, &["old.txt is not from this grading"]);
    assert_eq!(fs::read_dir(course.0.join("in/out")).unwrap().count(), 7);
    for file in ["for-ada.txt", "for-ada.2.txt", "for-ada.3.txt", "for-nul.txt", "for.txt"] {
        assert_has(&course.read(&format!("in/out/{file}")), &["Points: 1 of 2"]);
    }
}

#[test]
fn a_feedback_archive_has_the_files_of_a_feedback_folder() {
    let course = Course::new("feedback-archive", CUTS, "");
    course.write("in/1.json", hand_in("Ada", 1));
    course.write("in/2.json", hand_in("Émile", 2));
    course.write("folder.zip/old.txt", "");

    // The last grading must not take the earlier archive for a hand-in.
    for output in ["folder.zip", "in/feedback.zip", "in/feedback.zip"] {
        let graded = course.grade(&format!("--feedback ./{output}"));
        assert_eq!(graded.code, 0, "{}", graded.err);
    }
    let refused = course.grade("./in/feedback.zip --feedback ./in/feedback.zip");
    assert_has(&refused.err, &["uses that path twice"]);

    let files = unzipped(&fs::read(course.0.join("in/feedback.zip")).unwrap());
    assert_eq!(Vec::from_iter(files.keys()), ["for-ada.txt", "for-émile.txt"]);
    for (name, text) in files {
        assert_eq!(text, course.read(&format!("folder.zip/{name}")));
    }
}

#[test]
fn feedback_links_to_visible_failures_and_only_names_hidden_ones() {
    let course = Course::new("hidden", "assignment 2\ntitle Cuts\nprogram register\n", "");
    let abd = Path::new(env!("CARGO_MANIFEST_DIR")).join("../course/exercises/programs/abd");
    for file in ["task.toml", "rules.js", "start.js", "solution.js"] {
        course.write(&format!("register/{file}"), fs::read(abd.join(file)).unwrap());
    }
    let case = r#"
        [[case]]
        name = "A surprise"
        part = "Puts and gets"
        hidden = true
        answers = ["ok"]
        why = "The zebra must be stored."
        [case.scenario]
        until = "1s"
        script = [{ at = "100ms", do = "op", client = "c1", op = "put zebra 2", node = "C" }]
    "#;
    let task = course.read("register/task.toml") + case;
    course.write("register/task.toml", &task);
    // This program tries to smuggle the hidden key out in an error.
    let spy = "if (key.length > 1) throw new Error(key); reply(call);";
    course.write("in/ada.js", course.read("register/start.js").replace("reply(call);", spy));

    let options = "--gradescope ./results.json --feedback ./out --address https://example.org/";
    let graded = course.grade(options);
    assert_eq!(graded.code, 0, "{}", graded.err);
    assert_has(&graded.out, &["/10  Student", "worth 10"]);

    let feedback = course.read("out/for-student.txt");
    assert_has(&feedback, &["Failed: A surprise (hidden)\n\n", "Passed: No faults", "Puts and gets: 0 of 2"]);
    let links = feedback.lines().filter_map(|line| line.trim().strip_prefix("See the run: "));
    let runs: String = links.map(|link| printed(&["scenario", link])).collect();
    assert_has(&runs, &[spy]);
    for text in [feedback, runs, course.read("results.json")] {
        assert!(!text.contains("zebra") && !text.contains("isNewer"), "{text}");
    }

    // The search finds the case once it is visible.
    course.write("register/task.toml", task.replace("hidden = true", ""));
    course.grade(options);
    assert_has(&course.read("results.json"), &["zebra"]);
}

#[test]
fn the_name_of_the_class_archive_is_no_students() {
    for name in
        ["submissions_2026_12_31.zip", "cs_12_2026_hw5.zip", "cs_451_2026_hw5/all.zip", "hw_12_11_2026.zip"]
    {
        let course = Course::new("dated", CUTS, CANVAS);
        course.write(&format!("in/{name}"), zip(&[("zolaémile_11_901_a.json", hand_in("Émile", 1))]));
        assert_eq!(course.canvas("").code, 0, "{name}");
        assert_eq!(course.marks(), ["\"Zola, Émile\",11,007,ez,A,1"], "{name}");
    }
}

#[test]
fn numbers_of_groups_questions_and_files_are_no_ids_of_canvas() {
    for (name, owner) in [
        ("team_3_11_901_a.json", Some(",11,")),
        ("team_12_LATE_11_901_a.json", Some(",11,")),
        ("zolaémile_11_12_2026_a.json", Some(",11,")),
        ("zola_mile11_question_12_901_a.json", Some(",11,")),
        ("gone_ann911_question_12_901_a.json", None),
        ("team_12_11_901_a.json", None),
        ("team_12_99_901_a.json", None),
        ("gone_99_12_1_a.json", None),
    ] {
        let course = Course::new("numbers", CUTS, CANVAS);
        course.write(&format!("in/{name}"), hand_in("Émile", 1));
        assert_eq!(course.canvas("").code == 0, owner.is_some(), "{name}");
        let marks = course.marks();
        assert!(
            owner.map_or(marks.is_empty(), |id| marks.len() == 1 && marks[0].contains(id)),
            "{name}: {marks:?}"
        );
    }
}

#[test]
fn a_moodle_group_needs_its_exact_name_and_gets_one_feedback_file() {
    let course = Course::new("exact", CUTS, &MOODLE.replace("Red", "Team 11").replace("Blue", "R&D_1"));
    course.write("in/Team 1.1_8_assignsubmission_file/a.json", hand_in("Others", 2));
    course.write("in/Ann ONeil fan club_1_assignsubmission_file/a.json", hand_in("Fans", 2));
    course.write("in/Ramp;D 1_9_assignsubmission_file/a.json", hand_in("Bo and Cy", 1));

    assert_has(&course.moodle("--feedback ./out").err, &["No hand-in: Ann O'Neil", "2 of 4"]);
    assert_has(&course.read("out/for-r-d-1_9_assignsubmission_file_feedback.txt"), &["Points: 1 of 2"]);
    assert_eq!(fs::read_dir(course.0.join("out")).unwrap().count(), 1);
}

#[test]
fn a_missing_or_damaged_archive_and_a_huge_roster_leave_earlier_marks_alone() {
    let course = Course::new("mistyped", CUTS, CANVAS);
    course.write("marks.csv", "earlier marks");
    assert_eq!(course.canvas("").code, 2);
    course.write("in/submissions.zip", "PK, and cut off");
    assert_eq!(course.canvas("").code, 2);
    course.write("roster.csv", CANVAS.to_owned() + &" ".repeat(16 << 20));
    assert_has(&course.canvas("").err, &["the limit is 16 MiB"]);
    assert_eq!(course.read("marks.csv"), "earlier marks");
}

#[test]
#[ignore = "slow"]
fn slow_a_student_with_very_many_files_crowds_out_nobody() {
    for count in [19_999, 20_001] {
        let names: Vec<String> = (0..count).map(|number| format!("venv/{number}.py")).collect();
        let many: Vec<_> = names.iter().map(|name| (name.as_str(), Vec::new())).collect();
        let few = zip(&[("a.json", hand_in("Wei", 1)), ("notes.md", Vec::new())]);
        let course = Course::new("crowd", CUTS, CANVAS);
        course.write("in/all.zip", zip(&[("zola_11_901_a.zip", zip(&many)), ("li_13_902_a.zip", few)]));

        let graded = course.canvas("");
        assert_eq!(course.marks(), ["\"Li, Wei\",13,009,wl2,B,1"]);
        assert_has(&graded.err, &["No mark: Zola"]);
        assert!(graded.err.lines().count() < 20);
    }
}

#[test]
fn a_project_folder_counts_unless_another_file_may_hold_the_work() {
    let program = "onCall('get', () => { throw new Error('my own'); });";
    let start = lightcone_exercises::program::Problem::named("abd").unwrap().start;
    let course = Course::new("project", "assignment 1\ntitle Cuts\nexercise cut\nprogram abd\n", "");
    let results = || {
        course.grade("--gradescope ./results.json");
        course.read("results.json")
    };
    course.write("in/cuts.json", hand_in("Ada", 1));
    course.write("in/start.js", format!("/* Ada */ {start}"));
    course.write("in/package.json", "{}");
    course.write("in/eslint.config.js", "export default [];");
    course.write("in/helper.js", "console.log(1);");
    course.write("in/README.md", program);
    assert_has(&results(), &["No mark: README.md may hold work"]);

    course.write("in/lightcone", b"\x7fELF\0\0\0");
    course.write("in/abd.js.png", b"\x89PNG\0\0\0");
    course.write("in/src/abd.MJS.txt", program);
    assert_has(
        &results(),
        &["Points: 1 of 2", "my own", "helper.js handles no calls", "\"output_format\": \"text\""],
    );

    course.write("in/final.tar.gz", "");
    assert_has(&results(), &["No mark: final.tar.gz may hold work"]);
}

#[test]
fn a_heading_that_canvas_would_drop_keeps_only_its_id() {
    let course = Course::new("final", CUTS, &CANVAS.replace("Cuts", "Lab Final Score"));
    course.write("in/zola_11_901_a.json", hand_in("Émile", 1));
    course.canvas("--column 71");
    assert_has(&course.read("marks.csv"), &["Section,Assignment (71)\n"]);
}
