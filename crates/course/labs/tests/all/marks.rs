//! An author's marks in format 2, and the guesses that stand for them in format 1.

use lightcone_labs::{BadLab, Lab, labs_of, paragraphs, read};
use lightcone_protocols::all;

/// `step` begins in line 11.
fn lab(format: u32, step: &str) -> Result<Lab, BadLab> {
    let head = "title = 'T'\nchapter = 'Consensus'\nclaim = 'C'\n[scenario]\nprotocol = 'raft'";
    read(
        "my.md",
        &format!("+++\nformat = {format}\n{head}\n+++\n## Where this model differs\n\n{step}\n"),
        all(),
    )
}

fn task(keys: &str) -> String {
    let solution = "solution = [{ at = '1s', do = 'pause', node = 'A' }]";
    format!("```challenge\n{keys}\nwhen = {{ safe = true }}\n{solution}\n```")
}

#[test]
fn readers_see_directions_and_an_audience_does_not() {
    let prose =
        "Select a quorum. <page>Look *left*.[](at:1s)</page> A has `<page>`.\n\n- <page>Scroll.</page>\n- B";
    let task = task("goal = '<page>Look.</page> Stop A.'\nhint = '<page>Scroll.</page>'");
    let lab = lab(2, &format!("{prose}\n\n{task}")).unwrap();

    let page = &lab.steps[0];
    assert_eq!(paragraphs(&page.prose), ["Select a quorum. Look left. A has <page>.", "Scroll.", "B"]);
    assert_eq!(page.task.as_ref().unwrap().goal, "Look. Stop A.");

    let slide = lab.for_audience().steps.remove(0);
    assert_eq!(paragraphs(&slide.prose), ["Select a quorum. A has <page>.", "B"]);
    assert_eq!(slide.pauses(), page.pauses());
    assert_eq!(slide.task.map(|task| (task.goal, task.hint)), Some(("Stop A.".to_owned(), None)));
}

#[test]
fn format_1_guesses_the_marks_and_format_2_guesses_nothing() {
    let decisions = |format, step: &str| {
        let lab = lab(format, step).unwrap();
        let step = &lab.steps[0];
        let folds: Vec<_> = step.prose.iter().filter_map(|block| step.aside(block)).collect();
        (lab.directions(), folds, lab.tools(0).unwrap().len())
    };
    let bare = "A leads. Click it.\n\n- One\n\nRun `lightcone hunt`.\n\nThe model is small.\n\n".to_owned()
        + &task("goal = 'Stop A. Press Crash.'");
    let marked =
        "A leads. <page>Click it.</page>\n\n<!-- fold: differences -->\n- One\n\n<!-- fold: command -->\n\
                  Run `lightcone hunt`.\n\n<!-- fold: limits -->\nThe model is small.\n\n"
            .to_owned()
            + &task("goal = 'Stop A. <page>Press Crash.</page>'\ntools = ['crash']");

    let guessed = decisions(1, &bare);
    assert_eq!((guessed.0.len(), guessed.1.len(), guessed.2), (2, 3, 2));
    assert_eq!(decisions(2, &marked), guessed);
    assert_eq!(decisions(2, &bare), (vec![], vec![], 1));
    assert_eq!(paragraphs(&lab(1, "A <page> is 4 kB.").unwrap().steps[0].prose), ["A <page> is 4 kB."]);
}

#[test]
fn a_bad_mark_is_reported_with_its_line() {
    for (step, line, says) in [
        ("One.\nTwo <page>three.\n\nFour.</page>", 12, "not closed"),
        ("<page>One.\n<page>Two.</page>", 11, "not closed"),
        ("- <page>One.\n- Two.</page>", 11, "not closed"),
        ("One.</page>", 11, "no `<page>` before"),
        ("<page>One *two</page> three*", 11, "cannot stand inside"),
        ("## A <page>B</page>", 11, "cannot stand inside"),
        ("<page>\nOne.\n</page>", 11, "same line"),
        ("<!-- fold: limit -->\nOne.", 11, "did you mean `limits`?"),
        ("<!-- fold: limits\nOne.", 11, "a line of its own"),
        ("<!-- fold: limits -->\n## Next\nOne.", 11, "before a paragraph"),
        ("One.\n\n<!-- fold: limits -->", 13, "before a paragraph"),
        (&task("goal = 'G'\nhint = '<page>H'"), 13, "not closed"),
        (&task("goal = 'G'\nlate = '<page>L</page>'"), 13, "`late` takes no"),
        (&task("goal = 'G'\ntools = ['crush']"), 13, "did you mean `crash`?"),
    ] {
        let bad = lab(2, step).unwrap_err();
        assert!(bad.line == line && bad.text.contains(says), "{step}: {bad}");
    }

    let bad = read("my.md", "+++\nnovelty = 1\nformat=3\n+++\n", all()).unwrap_err();
    assert_eq!(bad.to_string(), "my.md:3: this lab is of format 3, and this release reads formats 1 and 2");
}

#[test]
fn a_protocols_runs_tell_which_step_lists_the_differences() {
    let lab = labs_of("raft").into_iter().find(|lab| lab.id == "raft/replication").unwrap();
    assert_eq!(lab.differences, [5]);
}
