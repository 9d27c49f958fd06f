//! No required text is lost in silence, and nearly all pictures have no finding at all.

use lightcone_diagram::audit::Kind;
use lightcone_pictures::{SOURCES, Tally};
use lightcone_test_data::{is_sample, sample_step};

fn audit_every(nth: usize) {
    let mut tally = Tally::default();
    let mut lost = Vec::new();
    for (source, draw) in SOURCES {
        let mut own = Tally::default();
        draw(nth, &mut |picture| {
            tally.add(&picture.report);
            own.add(&picture.report);
            let findings = picture.report.findings.iter();
            let silent = findings.filter(|finding| matches!(finding.kind, Kind::Missing | Kind::TooSmall));
            lost.extend(silent.map(|finding| format!("{}, {}: {finding}", picture.name, picture.size)));
        });
        // The larger sources must not hide a bad one.
        assert!(is_sample() || own.clean * 100 >= own.pictures * 96, "{source}: {own}");
    }

    assert_eq!(lost, [""; 0]);
    if is_sample() {
        return;
    }

    assert!(tally.pictures * nth > 5_000, "{tally}");
    assert!(tally.clean * 100 >= tally.pictures * 98, "{tally}");
    // A picture without its optional texts would be clean too easily.
    assert!(tally.optional_shown * 100 >= tally.optional * 90, "{tally}");
}

#[test]
fn sweep_every_seventh_picture_is_readable() {
    audit_every(7 * sample_step());
}

#[test]
#[ignore = "heavy"]
fn heavy_all_pictures_are_readable() {
    audit_every(1);
}
