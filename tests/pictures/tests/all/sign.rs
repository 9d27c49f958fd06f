//! The sign of a rule that is switched off.

use lightcone_formats::picture::{Screen, Size};
use lightcone_protocols::{all, find};
use lightcone_sim::order::Key;
use lightcone_sim::rules::{self, VARIANT};
use lightcone_sim::{Ns, ProtocolEntry, Session};

fn start(entry: &ProtocolEntry, variant: &str) -> Option<Box<dyn Session>> {
    let mut scenario = (entry.scenario)(None);
    scenario.params.insert(VARIANT.to_owned(), variant.into());
    (entry.start)(scenario).ok()
}

#[test]
fn every_variant_has_a_sign_unless_it_is_a_sound_design() {
    let mut unsigned = Vec::new();
    for entry in all() {
        let Some((_, help)) = entry.info.params.iter().find(|(name, _)| *name == VARIANT) else { continue };
        for name in help.split([' ', ',']) {
            let Some(run) = start(entry, name) else { continue };
            let is_default = (entry.default_params)()[VARIANT] == name;
            match rules::sign(&*run) {
                // A phone has room for two short lines.
                Some(sign) => assert!(!is_default && sign.chars().count() <= 64, "{sign}"),
                None => unsigned.extend((!is_default).then_some(name)),
            }
        }
    }
    unsigned.sort_unstable();
    assert_eq!(unsigned, ["herd", "no-prune"]);
}

#[test]
fn a_variant_keeps_its_sign_over_connections() {
    for (protocol, variant) in
        [("raft", "vote-without-log-check"), ("paxos", "ignore-accepted"), ("2pc", "decide-alone")]
    {
        let entry = find(protocol).unwrap();
        let plain = start(entry, variant).unwrap();
        let mut scenario = plain.scenario().clone();
        scenario.params.insert("transport".to_owned(), "connections".into());

        let sign = rules::sign(&*(entry.start)(scenario).unwrap());
        assert!(sign.is_some(), "{protocol}");
        assert_eq!(sign, rules::sign(&*plain));
    }
}

#[test]
fn a_picture_has_the_sign_at_any_size_and_keeps_its_type() {
    let now = Key::end_of(Ns::ms(100));
    let mut run = start(find("paxos").unwrap(), "ignore-accepted").unwrap();
    run.run_until(now.at, u64::MAX);

    for size in [Size::Natural, Size::Slide, Size::Column, Size::Page, Size::Box(900, 600)] {
        for (view, shows_rule) in [("", false), ("", true), ("cluster", false)] {
            let [plain, signed] = [false, true].map(|shows_sign| {
                let mut screen = Screen::of(&[].into_iter().collect(), false).unwrap();
                screen.picture.size = size;
                screen.view = view.to_owned();
                screen.shows_story = true;
                screen.shows_rule = shows_rule;
                screen.shows_sign = shows_sign;

                let laid = screen.still(&*run, now);
                assert_eq!(laid.svg(&*run, now).contains("Rule off: “adopt"), shows_sign);
                let (_, sheet) = laid.shapes(&*run, now);
                sheet.size.0 / sheet.ground[2]
            });
            assert!(signed >= plain.min(1.0) - 0.001, "{size:?} {view} {shows_rule}: {signed} for {plain}");
        }
    }
}
