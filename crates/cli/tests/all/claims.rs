//! A slide shows the evidence for its claim, and a picture suits other programs.

use crate::common::{TempFile, lightcone, lightcone_reading};
use crate::slides::{slides, unzipped, values, written};

const BLOCKED: &str = r#"{"version":1,"protocol":"2pc","nodes":3,"seed":1,"until":"2s",
    "workload":{"clients":1,"mode":"closed","every":0,"start":0,"ops":[]},
    "script":[{"at":"100ms","do":"op","client":"c1","op":"run","node":"A"},
    {"at":"190ms","do":"crash","node":"A"},{"at":"900ms","do":"recover","node":"A"}]}"#;

#[test]
fn blocked_participants_stand_beside_a_vote_and_the_crash() {
    let run = TempFile::new("blocked.json", BLOCKED);
    let deck = unzipped(&written("blocked.pptx", &["draw", run.path()]));
    let first = |title: &str| slides(&deck).into_iter().find(|slide| slide.contains(title)).expect(title);

    for evidence in [">yes t1<", ">crash<", ">blocked t1<"] {
        assert!(first("are blocked on t1: they know").contains(evidence), "{evidence}");
    }
    assert!(first("A recovers. A aborts t1").contains(">aborted t1<"), "a reply in flight has its label");

    let whole = lightcone(&["draw", run.path(), "--size", "slide", "-o", "-"]).out;
    assert!(whole.contains(">yes t1<") && whole.contains(">decided? t1<"), "narrow columns have labels");
}

#[test]
fn only_the_check_of_slides_fails_on_a_cut_broadcast() {
    let lab = "+++\nformat = 2\ntitle = 'Beats'\nchapter = 'Consensus'\nclaim = 'C leads.'\n[scenario]\nprotocol = 'raft'\n\
        until = '3s'\n+++\n\n## One\n\nC leads.\n\n```look\nfrom = '1.97s'\nat = '2s'\nto = '2.13s'\nfocus = ['\"heartbeat\" from C']\n```\n";
    assert_eq!(lightcone_reading(lab, &["lab", "check", "-"]).code, 0);

    let cut = lightcone_reading(lab, &["lab", "check", "--slides", "-"]);
    assert!(cut.code == 1 && cut.out.contains("broadcast “heartbeat” is cut"), "{}", cut.out);
    assert_eq!(lightcone_reading(&lab.replace("1.97s", "1.95s"), &["lab", "check", "--slides", "-"]).code, 0);
}

#[test]
fn a_sketch_keeps_its_dashes_and_its_order() {
    let text = "sequenceDiagram\nA->>B: ask\nNote over A: knows\nB-->>A: thanks\n";
    let svg = lightcone_reading(text, &["draw", "-", "-o", "-"]).out;
    let arrows: Vec<String> =
        values(&svg, "line", "class").into_iter().filter(|it| it.starts_with("arrow")).collect();
    assert_eq!(Vec::from_iter(arrows.iter().map(|it| it.contains("dashed"))), [false, true]);

    let file = TempFile::new("notes.mmd", text);
    let deck = unzipped(&written("notes.pptx", &["draw", file.path()]));
    assert!(slides(&deck).iter().all(|slide| slide.contains(">knows<") == slide.contains(">ask<")));
}

#[test]
fn an_svg_has_its_colours_as_attributes_and_may_lack_its_background() {
    let draw =
        |flags: &[&str]| lightcone(&[&["draw", "raft", "--until", "300ms", "-o", "-"], flags].concat()).out;
    let has_ground = |svg: &str| values(svg, "rect", "class").contains(&"ground".to_owned());
    assert!(has_ground(&draw(&[])) && !has_ground(&draw(&["--transparent"])));
    assert_eq!(lightcone(&["draw", "raft", "--transparent", "-o", "none.gif"]).code, 2);

    let svg = draw(&["--theme", "dark"]);
    assert_eq!(values(&svg, "rect", "fill")[0], "#10161f");
    assert!(values(&svg, "line", "stroke").contains(&"#4ba3df".to_owned()));
    assert_eq!(values(&svg, "text", "fill").len(), values(&svg, "text", "class").len());
}

#[test]
fn a_lecture_has_dark_slides_but_no_dark_handout() {
    let file = TempFile::new("dark.lecture", "lecture 1\ntitle Night\nlesson leader-crash\n");
    let words = ["lecture", "export", file.path(), "--theme", "dark"];
    assert!(unzipped(&written("dark.pptx", &words))["ppt/theme/theme1.xml"].contains("4BA3DF"));
    assert!(lightcone(&[&words[..], &["-o", "none.html"]].concat()).err.contains("only slides"));
}

fn lab_deck(id: &str) -> Vec<String> {
    let file =
        TempFile::new(&format!("{}.md", id.replace('/', "-")), lightcone_labs::find(id).expect("a lab"));
    let deck = unzipped(&written(&format!("{}.pptx", id.replace('/', "-")), &["draw", file.path()]));
    slides(&deck).iter().map(ToString::to_string).collect()
}

#[test]
fn a_table_after_a_question_waits_for_the_answer() {
    let deck = lab_deck("raft/prevote");
    let place = |text: &str| deck.iter().position(|slide| slide.contains(text)).expect(text);
    assert!(place("Answer: B takes its place") < place("B returns to an idle cluster"));
}

#[test]
fn logs_that_were_given_as_terms_show_no_commands() {
    let figure_7 = &lab_deck("raft/replication")[1];
    assert!(figure_7.matches(">6<").count() > 9 && !figure_7.contains(">no-op<"));
}

#[test]
fn a_slide_names_a_broken_invariant_and_shows_the_rule_of_a_selected_message() {
    let deck = lab_deck("raft/safety").concat();
    assert!(deck.contains(">“leader completeness”") && !deck.contains(">E leads in term 5"));
    assert!(deck.contains(">The rule that B follows<"));
}
