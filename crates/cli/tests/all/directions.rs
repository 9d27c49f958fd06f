//! The sentences that a lab's slides leave out.

use std::fs;

use crate::common::{TempFile, lightcone};
use crate::slides::{slides, unzipped};

const FACTS: [&str; 3] = [
    "Select a quorum, and any other quorum overlaps it.",
    "Click streams are a typical workload.",
    "Pressing the button twice sends two requests.",
];

/// Returns the slides' XML and the warnings.
fn export(lab: &str) -> (String, String) {
    let source = TempFile::new("directions.md", lab);
    let deck = TempFile::new("directions.pptx", "");
    let said = lightcone(&["draw", source.path(), "-o", deck.path()]);
    assert_eq!(said.code, 0, "{}", said.err);

    let parts = unzipped(&fs::read(deck.path()).unwrap());
    (slides(&parts).into_iter().cloned().collect(), said.err)
}

#[test]
fn format_1_names_the_dropped_sentences_and_format_2_drops_only_marked_ones() {
    let lab = lightcone_test_data::input_text("labs/directions.md");

    let (shown, warnings) = export(&lab);
    for fact in FACTS {
        assert!(!shown.contains(fact) && warnings.contains(fact), "{fact}: {warnings}");
    }

    let marked =
        lab.replace("format = 1", "format = 2").replace("C leads.", "C leads. <page>Look left.</page>");
    let (shown, warnings) = export(&marked);
    for fact in FACTS {
        assert!(shown.contains(fact), "{fact}");
    }
    assert!(!shown.contains("Look left") && !warnings.contains("directions"), "{warnings}");
}
