//! No command destroys a file.

use std::fs;
use std::path::{Path, PathBuf};

use crate::common::{Printed, lightcone};

const SCRIPT: &str = "//sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\nbegin();";
const STORE: &str = include_str!("../../../inputs/javascript/programs/start.js");
const WEEK: &str = "assignment 2\ntitle Week 3\nexercise lamport points 2\n";

/// An empty folder for one test.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Folder {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("outputs").join(name);
        let _ = fs::remove_dir_all(&path);
        fs::create_dir_all(&path).unwrap();
        Folder(path)
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::create_dir_all(self.0.join(name).parent().unwrap()).unwrap();
        fs::write(self.0.join(name), content).unwrap();
    }

    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.0.join(name)).unwrap()
    }

    fn hand_in(&self, name: &str) {
        let work = format!(r#"{{"lightcone-hand-in":1,"assignment":"Week 3","name":"{name}"}}"#);
        self.write(&format!("in/{name}.json"), work);
    }

    /// Runs a command in which `@name` is a file of this folder.
    fn run(&self, command: &str) -> Printed {
        let path = |name| self.0.join(name).display().to_string();
        let words = command.split(' ').map(|word| word.strip_prefix('@').map_or(word.to_owned(), path));
        lightcone(&words.collect::<Vec<_>>().iter().map(String::as_str).collect::<Vec<_>>())
    }

    fn assert_refused(&self, command: &str, file: &str, cause: &str) {
        let before = self.read(file);
        let said = self.run(command);
        assert!(said.code == 2 && said.err.contains(cause), "{command}: {said:?}");
        assert!(self.read(file) == before, "{command} has changed {file}");
    }

    /// Checks a command that writes `file`, and has `N` where a number changes the content.
    fn assert_replaces_only_its_own(&self, command: &str, file: &str, foreign: &[u8]) {
        let with = |number: &str| command.replace('N', number);
        self.write(file, foreign);
        self.assert_refused(&with("1"), file, "--force");

        let mut before = foreign.to_vec();
        for command in [with("1") + " --force", with("2")] {
            let said = self.run(&command);
            assert!(said.code < 2 && !said.err.contains("--force"), "{command}: {said:?}");
            assert!(self.read(file) != before, "{command} has not changed {file}");
            before = self.read(file);
        }
    }
}

/// A file as another program writes it, by its ending.
fn foreign(file: &str) -> Vec<u8> {
    let text = match file.rsplit('.').next().unwrap() {
        "png" => {
            let mut png = Vec::new();
            png::Encoder::new(&mut png, 1, 1).write_header().unwrap().write_image_data(&[7]).unwrap();
            return png;
        }
        "pptx" | "zip" => {
            let mut archive = lightcone_formats::zip::Archive::default();
            archive
                .add(if file.ends_with("zip") { "ada.json" } else { "ppt/presentation.xml" }, "mine")
                .unwrap();
            let mut archive = archive.finish().unwrap();
            // PowerPoint saves its files with the date 1980-01-01.
            archive[12] = if file.ends_with("pptx") { 0x21 } else { 0 };
            return archive;
        }
        "pdf" => "%PDF-1.5\n/BaseFont /LightconeSans\n%%EOF",
        "gif" => "GIF89a;",
        "svg" => "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"9\" height=\"9\"/>",
        "html" => "<!DOCTYPE html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<h1>Lightcone</h1>",
        "tex" => "% My talk\n\\documentclass{beamer}",
        "mmd" => "sequenceDiagram\n%% mine\nA->>B: hello\n",
        "log" => "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\nshop {\"shop\": 1}\nsells\n",
        "json" => r#"{"version": 1, "protocol": "raft", "nodes": 3}"#,
        "csv" => "Student,ID,SIS User ID,SIS Login ID,Section,Week 3 (9),Final Score\n",
        "lecture" => "lecture 1\ntitle Mine\n",
        _ => WEEK,
    };
    text.into()
}

fn assert_all_replace_only_their_own(folder: &Folder, commands: &[(&str, &str)]) {
    for (command, file) in commands {
        folder.assert_replaces_only_its_own(&format!("{command} @{file}"), file, &foreign(file));
    }
}

#[test]
fn an_export_replaces_an_earlier_one_and_no_other_file() {
    let folder = Folder::new("exports");
    folder.write("page-one.js", SCRIPT);
    let formats = [
        ("mermaid", "mmd"),
        ("plantuml", "puml"),
        ("tikz", "tex"),
        ("shiviz", "log"),
        ("otlp", "json"),
        ("chrome", "json"),
        ("jsonl", "jsonl"),
        ("rust-test", "rs"),
    ];
    for (format, ending) in formats {
        let command = format!("export 2pc --until N00ms --seed N --format {format} -o");
        assert_all_replace_only_their_own(&folder, &[(&command, &format!("out.{ending}"))]);
    }

    folder.write("1.txt", WEEK);
    folder.write("2.txt", WEEK.replace("Week 3", "Week 4"));
    assert_all_replace_only_their_own(
        &folder,
        &[
            ("draw 2pc --until N0ms -o", "out.svg"),
            ("draw 2pc --until N0ms -o", "out.tex"),
            ("draw 2pc --until N0ms --chart throughput -o", "out.svg"),
            ("save 2pc --until N0ms --page @page-one.js -o", "out.html"),
            ("exercise lamport --seed N -o", "out.html"),
            ("lecture export course-N -o", "out.lecture"),
            ("lab assign @N.txt -o", "week5.txt"),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn slow_a_picture_a_deck_or_a_failure_replaces_an_earlier_one_and_no_other_file() {
    let folder = Folder::new("pictures");
    for number in [1, 2] {
        folder.write(&format!("{number}.lecture"), format!("lecture 1\ntitle Week {number}\nnote Hello\n"));
        folder.write(&format!("{number}.js"), format!("{STORE}// {number}\n"));
    }
    assert_all_replace_only_their_own(
        &folder,
        &[
            ("draw 2pc --until N0ms -o", "out.png"),
            ("draw 2pc --until N0ms --no-run -o", "out.png"),
            ("draw 2pc --until N0ms -o", "out.pdf"),
            ("draw 2pc --until N0ms --size 300x200 -o", "out.gif"),
            ("draw 2pc --until N00ms --pages -o", "out.pdf"),
            ("draw 2pc --until N00ms -o", "out.pptx"),
            ("measure 2pc --until Ns -o", "out.svg"),
            ("lecture export @N.lecture -o", "out.html"),
            ("lecture export @N.lecture -o", "out.pdf"),
            ("lab sheet clocks/vector --steps N -o", "out.png"),
            ("hunt @N.js -o", "out.json"),
        ],
    );
}

#[test]
fn no_command_writes_to_its_input_even_by_force() {
    let folder = Folder::new("inputs");
    folder.write("design.md", "Private.\n\n```mermaid\nsequenceDiagram\nA->>B: hello\n```\n");
    folder.write("store.js", STORE);
    folder.write("x.lecture", "lecture 1\n# for me\nnote Hello\n");
    folder.write("a.log", "a {\"a\":1}\nsends\n");
    folder.write("b.log", "b {\"a\":1,\"b\":1}\ngets\n");
    folder.write("week6.txt", "assignment 2\ntitle Week 6\nprogram tickets\n");
    assert_eq!(folder.run("program new @tickets").code, 0);
    assert_eq!(folder.run("draw 2pc --until 20ms -o @run.svg").code, 0);
    fs::hard_link(folder.0.join("design.md"), folder.0.join("linked.md")).unwrap();

    for (command, file) in [
        ("export @design.md --format mermaid -o", "design.md"),
        ("export @design.md --format mermaid -o", "linked.md"),
        ("export @design.md --format mermaid -o", "tickets/../design.md"),
        ("export @a.log @b.log --format shiviz -o", "b.log"),
        ("hunt @store.js -o", "store.js"),
        ("lecture export @x.lecture -o", "x.lecture"),
        ("lab assign @week6.txt -o", "week6.txt"),
        ("lab assign @week6.txt -o", "tickets/solution.js"),
        ("draw @run.svg --theme dark -o", "run.svg"),
    ] {
        for force in ["", " --force"] {
            folder.assert_refused(&format!("{command} @{file}{force}"), file, "reads that file");
        }
    }
}

#[test]
fn grading_replaces_earlier_marks_and_no_work_of_a_student() {
    let folder = Folder::new("grading");
    folder.write("week3.txt", WEEK);
    folder.write("submissions.zip", foreign("submissions.zip"));
    folder.hand_in("ada");
    folder.hand_in("bob");

    // The lecturer has forgotten the name after the option, so it takes the first file of `in/*`.
    for option in ["--csv", "--gradescope", "--feedback"] {
        let command = format!("lab grade @week3.txt {option} @in/ada.json @in/bob.json");
        folder.assert_refused(&command, "in/ada.json", "--force");
    }
    folder.assert_refused(
        "lab grade @week3.txt --feedback @in @in/bob.json",
        "in/ada.json",
        "a student's work",
    );
    folder.assert_refused("lab grade @week3.txt --csv @submissions.zip", "submissions.zip", "--force");
    folder.assert_refused(
        "lab grade @week3.txt @in --csv @in/ada.json --force",
        "in/ada.json",
        "reads that file",
    );
    folder.assert_refused(
        "lab grade @week3.txt @in --csv @week3.txt --force",
        "week3.txt",
        "reads that file",
    );

    // The second grading finds an answer.
    for (number, answers) in [(1, "{}"), (2, r#"{"exercise lamport 1":["1"]}"#)] {
        let work =
            format!(r#"{{"lightcone-hand-in":1,"assignment":"Week 3","name":"Ada","answers":{answers}}}"#);
        folder.write(&format!("{number}/ada_7_1_work.json"), work);
        let roster =
            format!("Student,ID,SIS User ID,Section,Week 3 ({number})\nPoints Possible,,,,2\nAda,7,,,\n");
        folder.write(&format!("{number}.csv"), roster);
    }
    assert_all_replace_only_their_own(
        &folder,
        &[
            ("lab grade @week3.txt @N --csv", "grades.csv"),
            ("lab grade @week3.txt @N --gradescope", "results.json"),
            ("lab grade @week3.txt @N --feedback", "feedback.zip"),
            ("lab grade @week3.txt @N --canvas @N.csv --marks", "marks.csv"),
        ],
    );
    let feedback = "lab grade @week3.txt @N --feedback @feedback";
    folder.assert_replaces_only_its_own(feedback, "feedback/for-ada.txt", b"Dear Ada");
}

#[test]
fn the_page_replaces_an_earlier_page_and_no_website() {
    let folder = Folder::new("page");
    for number in [1, 2] {
        let worker = include_str!("../../../../web/sw.js");
        folder.write(&format!("{number}/sw.js"), format!("const VERSION = \"{number}\";\n{worker}"));
        folder.write(
            &format!("{number}/index.html"),
            format!("{}{number}", include_str!("../../../../index.html")),
        );
    }
    folder.write("site/index.html", foreign("index.html"));
    folder.assert_replaces_only_its_own("page @site --page @N", "site/sw.js", b"const VERSION = 1; // mine");

    folder.write("site/index.html", foreign("index.html"));
    folder.assert_refused("page @site --page @1", "site/index.html", "--force");
    folder.assert_refused(
        "page @site --page @1 --for @site/index.html --force",
        "site/index.html",
        "reads that file",
    );
    folder.assert_refused("page @1 --page @1 --force", "1/index.html", "reads that file");

    folder.write("site/data.csv", "1");
    folder.write("site/data.csv.gz", "2");
    assert_eq!(folder.run("page @site --page @1 --for @site/data.csv --force").code, 0);
    assert_eq!(folder.read("site/data.csv.gz"), b"2");
}

#[test]
fn a_new_exercise_replaces_an_edited_one_only_by_force() {
    let folder = Folder::new("exercise");
    folder.write("lock/solution.js", "mine");
    folder.assert_refused("program new @lock", "lock/solution.js", "--force");
    assert!(!folder.0.join("lock/task.toml").exists());
    assert_eq!(folder.run("program new @lock --force").code, 0);
    assert_ne!(folder.read("lock/solution.js"), b"mine");
}
