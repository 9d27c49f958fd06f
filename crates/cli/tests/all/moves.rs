//! A text of moves wherever the command line takes a scenario.

use std::path::Path;

use lightcone_test_data::input_text;

use crate::common::{lightcone, lightcone_reading};

fn output(input: &str, words: &[&str]) -> String {
    let said = lightcone_reading(input, words);
    assert_eq!((said.code, said.err.as_str()), (0, ""), "{words:?}");
    said.out
}

fn file(name: &str, text: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, text).expect("a temporary file");
    path.display().to_string()
}

#[test]
fn moves_are_told_drawn_and_linked() {
    let text = input_text("moves/figure-8.moves");
    let story = output(&text, &["story", "-"]);
    assert!(
        story.contains("> write x=1 at A, reaching B\n") && story.contains("B and C delete x=1"),
        "{story}"
    );
    assert_eq!(lightcone(&["story", output(&text, &["link", "-"]).trim()]).out, story);
    assert_eq!(output(&output(&text, &["scenario", "-"]), &["story", "-"]), story);

    let slide = output(&text, &["draw", "-", "--size", "slide", "-o", "-"]);
    for words in [">E times out<", ">voted<", ">Earlier: ", ">y=2 is on a majority,<"] {
        assert!(slide.contains(words), "{words}");
    }
    assert!(!slide.contains(">0.00"), "a move has no time");
}

#[test]
fn a_flag_replays_the_moves() {
    let text = input_text("moves/longer-log.moves");
    assert_eq!(lightcone_reading(&text, &["story", "-", "--set", "variant=vote-without-log-check"]).code, 1);

    let refused = lightcone_reading(&text, &["story", "-", "--nodes", "1"]);
    assert!(refused.code == 2 && refused.err.contains("“B times out”, does not apply"), "{}", refused.err);
}

#[test]
fn a_replay_keeps_the_end_and_the_workload_that_flags_give() {
    let long = output("raft; A times out", &["scenario", "-", "--until", "5s"]);
    assert!(output(&long, &["run", "-", "--seed", "9"]).lines().count() > 100);

    let busy = lightcone_reading(&long, &["story", "-", "--set", "workload.count=2"]);
    assert!(
        busy.out.contains("is committed") && busy.err.contains("plain script"),
        "{}{}",
        busy.out,
        busy.err
    );
}

#[test]
fn a_program_takes_its_moves_from_a_second_file() {
    let story = output("", &["run", "own", "--moves", &file("own.moves", "own\nB crashes\n")]);
    assert!(story.contains("crash"), "{story}");
}

#[test]
fn a_lecture_has_moves() {
    let check = |last| {
        lightcone(&[
            "lecture",
            "check",
            &file("moves.lecture", &format!("lecture 1\nmoves A vote\n  raft\n  A times out\n  {last}\n")),
        ])
    };
    assert_eq!(check("A crashes").code, 0);
    assert!(check("A recovers").err.contains("A is up"));
}

#[test]
fn a_lab_has_moves() {
    let lab = r#"+++
format = 2
title = "A vote"
chapter = "Consensus"
claim = "A candidate needs a majority."

[scenario]
protocol = "raft"
moves = "raft; A times out; put x 1 at A, reaching REACH"
+++

A wins, and takes a write.

## The write

```shows
that = { operation = { is = "put x 1", answer = "ok" } }
```
"#;
    let check = |reach| lightcone(&["lab", "check", &file("moves.md", &lab.replace("REACH", reach))]);
    let said = check("B");
    assert_eq!(said.code, 0, "{}{}", said.out, said.err);
    assert_ne!(check("nobody").code, 0);
}
