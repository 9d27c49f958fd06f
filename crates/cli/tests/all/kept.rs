//! A run keeps its content on the way through files and links.

use lightcone_formats::link;
use lightcone_lectures::{Item, Lecture, course};
use lightcone_protocols::all;

use crate::common::{lightcone, lightcone_reading};

fn words(input: &str, flags: &[&str]) -> Vec<String> {
    let story = lightcone_reading(input, &[&["story", "-"], flags].concat()).out;
    story.lines().filter_map(|line| Some(line.split_once(" # ")?.1.to_owned())).collect()
}

#[test]
fn a_demo_keeps_its_words_through_a_scenario_a_link_and_a_setting_that_changes_nothing() {
    // A text of moves turns `noop` off, although it is on by default.
    for (head, same, other) in
        [("raft", "noop=false", "noop=true"), ("raft, noop = true", "noop=true", "noop=false")]
    {
        let demo = format!("{head}\ntitle: T\nA times out\nnote: N\n");
        let through = |input: &str, command| lightcone_reading(input, &[command, "-"]).out;
        let scenario = through(&demo, "scenario");
        for input in [&demo, &scenario, &through(&demo, "link"), &through(&scenario, "link")] {
            for flags in [&[][..], &["--set", same], &["--set", "pre_vote=false"], &["--seed", "1"]] {
                assert_eq!(words(input, flags), ["T", "N"], "{flags:?} on {input}");
            }
            let changed = lightcone_reading(input, &["story", "-", "--set", other]);
            assert!(!changed.out.contains('#') && changed.err.contains("notes are left out"), "{changed:?}");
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
    let items: Vec<Item> = course().iter().flat_map(|lecture| lecture.items.clone()).take(12).collect();
    let address = |number| Lecture { title: format!("Week {number}"), items: items.clone() }.address(all());
    let whole = (0..2_000).map(address).find(|link| link.ends_with('_')).expect("such a link");
    let said = lightcone(&["lecture", "check", &format!("#lecture/{}", whole.trim_end_matches('_'))]);
    assert!(said.code == 0 && said.out.starts_with("Week "), "{said:?}");
}
