//! Checks a protocol's pseudocode against its handlers.

use std::collections::BTreeSet;

use lightcone_sim::rules::{Card, Line, Section};
use lightcone_sim::{Action, Ns, ProtocolEntry, Scenario};

use crate::{A, Played, open_with, trouble, with};

fn play(entry: &ProtocolEntry, scenario: Scenario) -> Played {
    open_with(entry, scenario).unwrap()
}

/// Runs with random faults. In every fourth, A also loses its disk.
fn troubled(entry: &ProtocolEntry, usual: Scenario) -> impl Iterator<Item = Played> {
    (0..1_000).map(move |seed| {
        let mut scenario = trouble(seed, usual.clone(), Ns::s(6));
        if seed % 4 == 3 {
            scenario.push(Ns::ms(100 + seed), Action::Amnesia { node: A });
            scenario.push(Ns::ms(150 + seed), Action::Recover { node: A });
        }
        play(entry, scenario)
    })
}

pub fn lines(card: &Card) -> impl Iterator<Item = &Line> {
    card.sections.iter().flat_map(Section::lines)
}

fn unlit_card(entry: &ProtocolEntry, scenario: Scenario) -> Card {
    Card::at(play(entry, scenario).session(), None).unwrap()
}

/// Plays stories until each of the `missing` lines, by its place on the card, has been lit.
fn assert_reached(mut missing: Vec<(usize, &Line)>, mut stories: impl Iterator<Item = Played>) {
    let mut labels = BTreeSet::new();
    while !missing.is_empty() {
        let story = stories.next().unwrap_or_else(|| panic!("no run lights {missing:?}"));
        let run = story.session();
        let heads =
            run.simulation().pseudocode().unwrap().lines().filter_map(|line| Some(line.split_once('|')?.0));
        let known: BTreeSet<&str> = heads.flat_map(str::split_whitespace).collect();
        for (label, _) in run
            .simulation()
            .pseudocode()
            .unwrap()
            .lines()
            .filter_map(|line| line.strip_prefix("> ")?.split_once(": "))
        {
            assert!(known.contains(label.trim_start_matches('!')), "a purpose has the unknown label {label}");
        }

        for &event in run.trace().order() {
            for mark in
                run.simulation().marks(event).into_iter().filter(|mark| labels.insert(mark.label.clone()))
            {
                assert!(known.contains(mark.label.as_str()), "no line has the label {}", mark.label);
                let card = Card::at(run, Some(event)).unwrap();
                missing.retain(|&(index, _)| !lines(&card).nth(index).unwrap().is_lit);
            }
        }
    }
}

/// Checks that each line fits the card, and that `scripted` or a random run lights it, also in each variant.
pub fn assert_every_line_runs(entry: &ProtocolEntry, usual: Scenario, scripted: Vec<Played>) {
    let correct = unlit_card(entry, usual.clone());
    assert!(lines(&correct).all(|line| !line.is_lit && !line.is_struck));
    for line in lines(&correct) {
        assert!(2 * line.depth + line.text.chars().count() <= 36, "too long for the card: {}", line.text);
    }
    assert_reached(
        lines(&correct).enumerate().collect(),
        scripted.into_iter().chain(troubled(entry, usual.clone())),
    );

    let story = play(entry, usual.clone());
    let heads = story
        .session()
        .simulation()
        .pseudocode()
        .unwrap()
        .lines()
        .filter_map(|line| Some(line.split_once('|')?.0));
    let variants: BTreeSet<&str> =
        heads.flat_map(str::split_whitespace).filter_map(|word| word.strip_prefix(['-', '+'])).collect();
    for variant in variants {
        let broken = with(usual.clone(), "variant", variant);
        let card = unlit_card(entry, broken.clone());
        assert!(lines(&card).any(|line| line.is_struck), "{variant}");
        assert!(story.session().simulation().missing_rule(variant).is_some(), "{variant} names no rule");
        let added = lines(&card)
            .enumerate()
            .filter(|(_, line)| !line.is_struck && lines(&correct).all(|other| other != *line));
        assert_reached(added.collect(), troubled(entry, broken));
    }
}
