//! Tests that the consistency map matches the published one, and that the verdicts inferred from it are correct.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_check::map::{Availability, Colour, Family, HEIGHT, MAP, Obstacle, WIDTH, colours};
use lightcone_check::{Model, Report, Verdict};

fn published(model: Model) -> &'static str {
    match model {
        Model::CausalMemory => "causal",
        Model::Pram => "PRAM",
        model => model.name(),
    }
}

/// The map of <https://jepsen.io/consistency>: each model with its availability, its family, and the models that it implies.
const JEPSEN: [(&str, &str, &str, &[&str]); 16] = [
    ("strict-serializable", "unavailable", "both", &["serializable", "linearizable"]),
    ("serializable", "unavailable", "transactional", &["repeatable-read", "snapshot-isolation"]),
    ("repeatable-read", "unavailable", "transactional", &["monotonic-atomic-view", "cursor-stability"]),
    ("snapshot-isolation", "unavailable", "transactional", &["monotonic-atomic-view"]),
    ("cursor-stability", "unavailable", "transactional", &["read-committed"]),
    ("monotonic-atomic-view", "total", "transactional", &["read-committed"]),
    ("read-committed", "total", "transactional", &["read-uncommitted"]),
    ("read-uncommitted", "total", "transactional", &[]),
    ("linearizable", "unavailable", "single-object", &["sequential"]),
    ("sequential", "unavailable", "single-object", &["causal"]),
    ("causal", "sticky", "single-object", &["writes-follow-reads", "PRAM"]),
    ("PRAM", "sticky", "single-object", &["monotonic-reads", "monotonic-writes", "read-your-writes"]),
    ("read-your-writes", "sticky", "single-object", &[]),
    ("writes-follow-reads", "total", "single-object", &[]),
    ("monotonic-reads", "total", "single-object", &[]),
    ("monotonic-writes", "total", "single-object", &[]),
];

/// The obstacles to each model's availability: Bailis et al., *Highly Available Transactions* (VLDB 2014), Table 3. The
/// reasons were written down from memory of the table's marks.
const UNAVAILABLE: [(Obstacle, &[&str]); 3] = [
    (
        Obstacle::LostUpdate,
        &[
            "cursor-stability",
            "snapshot-isolation",
            "repeatable-read",
            "one-copy-serializability",
            "strong-1SR",
        ],
    ),
    (Obstacle::WriteSkew, &["repeatable-read", "one-copy-serializability", "strong-1SR"]),
    (Obstacle::Recency, &["recency", "safe", "regular", "linearizability", "strong-1SR"]),
];

#[test]
fn the_map_is_the_published_one() {
    let expected = BTreeSet::from(JEPSEN.map(|(id, availability, family, _)| [id, availability, family]));
    let ours = MAP.iter().map(|node| {
        let availability = match node.availability {
            Availability::Total => "total",
            Availability::Sticky => "sticky",
            Availability::Unavailable => "unavailable",
        };
        let family = match node.family {
            Family::Transactions => "transactional",
            Family::Objects => "single-object",
            Family::Both => "both",
        };
        [published(node.model), availability, family]
    });
    assert_eq!(ours.collect::<BTreeSet<_>>(), expected);

    let expected: BTreeSet<(&str, &str)> =
        JEPSEN.iter().flat_map(|&(id, .., implied)| implied.iter().map(move |&weak| (id, weak))).collect();
    let ours =
        MAP.iter().flat_map(|node| node.implies.iter().map(|&weak| (published(node.model), published(weak))));
    assert_eq!(ours.collect::<BTreeSet<_>>(), expected);

    for (obstacle, expected) in UNAVAILABLE {
        for node in MAP {
            let id = match node.model {
                Model::StrictSerializable => "strong-1SR",
                Model::Serializable => "one-copy-serializability",
                Model::Linearizable => "linearizability",
                model => published(model),
            };
            assert_eq!(node.obstacles.contains(&obstacle), expected.contains(&id), "{id}: {obstacle:?}");
        }
    }
}

#[test]
fn every_model_has_a_place_of_its_own_above_those_that_it_implies() {
    let places: BTreeMap<Model, (u8, u8)> = MAP.iter().map(|node| (node.model, node.at)).collect();
    for node in MAP {
        let (x, y) = node.at;
        assert!((1..WIDTH).contains(&x) && y < HEIGHT, "{}", node.name);
        let overlaps = |(&other, &(left, top)): (&Model, &(u8, u8))| {
            other != node.model && top == y && left.abs_diff(x) < 2
        };
        assert!(!places.iter().any(overlaps), "{}", node.name);
        assert!(node.implies.iter().all(|weaker| places[weaker].1 > y), "{}", node.name);
    }
}

fn colour(report: &Report, model: Model) -> (Colour, Option<Model>) {
    let coloured = colours(report).into_iter().find(|coloured| coloured.node.model == model).unwrap();
    (coloured.colour, coloured.because)
}

#[test]
fn a_verdict_speaks_of_others_along_the_arrows_and_no_further() {
    let report = |model, verdict| Report { verdicts: vec![(model, verdict)], anomalies: Vec::new() };
    let violated = report(Model::Linearizable, Verdict::Violated(Default::default()));
    assert_eq!(colour(&violated, Model::StrictSerializable), (Colour::Violated, Some(Model::Linearizable)));
    assert_eq!(colour(&violated, Model::Sequential), (Colour::Unknown, None));
    let holds = report(Model::Linearizable, Verdict::Holds(Vec::new()));
    assert_eq!(colour(&holds, Model::MonotonicReads), (Colour::Holds, Some(Model::Linearizable)));
    assert_eq!(colour(&holds, Model::Serializable), (Colour::Unknown, None));
    // CC implies neither CM (the map's "causal") nor PRAM.
    let causal = report(Model::Causal, Verdict::Holds(Vec::new()));
    assert_eq!(colour(&causal, Model::CausalMemory), (Colour::Unknown, None));
    assert_eq!(colour(&causal, Model::Pram), (Colour::Unknown, None));
    let unknown = report(Model::Pram, Verdict::Unknown("it takes too long".to_owned()));
    assert!(colours(&unknown).iter().all(|coloured| coloured.colour == Colour::Unknown));
}

/// Asserts that the colours inferred from the `known` verdicts do not contradict the full report.
#[track_caller]
pub fn follows(report: &Report, known: impl Fn(usize) -> bool) {
    let some =
        report.verdicts.iter().enumerate().filter(|&(at, _)| known(at)).map(|(_, verdict)| verdict.clone());
    let some = Report { verdicts: some.collect(), anomalies: Vec::new() };
    for coloured in colours(&some) {
        let model = coloured.node.model;
        let verdict = report
            .verdicts
            .iter()
            .find(|(other, _)| *other == model)
            .and_then(|(_, verdict)| verdict.holds());
        let Some(holds) = verdict else { continue };
        let wrong = if holds { Colour::Violated } else { Colour::Holds };
        assert_ne!(coloured.colour, wrong, "{model} follows from {:?}", coloured.because);
    }
}
