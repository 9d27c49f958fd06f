//! A run keeps its content on the way through files and links.

use lightcone_formats::link;
use lightcone_protocols::all;

use crate::common::{lightcone, lightcone_reading};

fn words(input: &str, flags: &[&str]) -> Vec<String> {
    let story = lightcone_reading(input, &[&["story", "-"], flags].concat()).out;
    story.lines().filter_map(|line| Some(line.split_once(" # ")?.1.to_owned())).collect()
}

#[test]
fn a_demo_keeps_its_words_through_a_scenario_a_link_and_a_setting_that_changes_nothing() {
    for head in ["raft", "raft, noop = true", "raft, pre_vote = true"] {
        let demo = format!("{head}\ntitle: T\nA times out\nnote: N\n");
        let through = |input: &str, command| lightcone_reading(input, &[command, "-"]).out;
        let scenario = through(&demo, "scenario");
        for input in [&demo, &scenario, &through(&demo, "link"), &through(&scenario, "link")] {
            for flags in [&[][..], &["--set", "noop=true"], &["--set", "election_timeout_min=150ms"]] {
                assert_eq!(words(input, flags), ["T", "N"], "{flags:?} on {input}");
            }
            assert_eq!(words(input, &["--set", "noop=false"]), [""; 0], "the words are about another run");
        }
    }
}

#[test]
fn a_link_that_lost_its_last_underscore_opens() {
    let mut shortened = 0;
    for number in 0..300 {
        let document = link::from_moves(&format!("2pc, seed {number}\nA crashes"), all()).unwrap();
        let whole = link::to_fragment(&document, all());
        if let Some(rest) = whole.strip_suffix('_') {
            assert_eq!(link::from_fragment(rest, all()).unwrap().scenario, document.scenario);
            shortened += 1;
        }
        assert!(link::from_fragment(&whole[..whole.len() - 4], all()).is_err());
    }
    assert!(shortened > 0);
}

#[test]
fn a_lecture_that_lost_its_last_underscore_opens() {
    let link = |number| {
        lightcone_reading(
            &format!("lecture 1\ntitle Week {number}\nnote Hello, class {number}"),
            &["lecture", "link", "-"],
        )
        .out
    };
    let whole = (0..2_000).map(link).find(|link| link.ends_with("_\n")).expect("such a link");
    let said = lightcone(&["lecture", "check", whole.trim_end_matches(['_', '\n'])]);
    assert!(said.code == 0 && said.out.starts_with("Week "), "{said:?}");
}
