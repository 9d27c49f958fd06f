//! Holds each `after_effects(n)` of a fact against the effects of its handler.

use std::collections::BTreeSet;
use std::path::Path;
use std::{env, fs};

use lightcone_protocols::all;
use lightcone_sim::{Action, Ns, Scenario, skipped};
use lightcone_story::{A, trouble, with};
use lightcone_tests::run::run;

const CALL: &str = "after_effects(";

/// The parameters that some facts need.
const SETTINGS: [(&str, &str, &str); 4] = [
    ("2pc", "phases", "true"),
    ("2pc", "variant", "decision-not-forced"),
    ("3pc", "variant", "decide-alone"),
    ("lease", "fencing", "true"),
];

/// The examples and labs of each protocol with pseudocode, and runs with random faults.
fn scenarios() -> Vec<Scenario> {
    let mut prepared = Vec::new();
    for entry in all().iter().filter(|entry| !entry.is_program()) {
        let usual = (entry.scenario)(None);
        if (entry.start)(usual.clone()).expect("a run").simulation().pseudocode().is_none() {
            continue;
        }

        prepared.extend((entry.info.examples)().into_iter().map(|(_, example)| example));
        for lab in lightcone_labs::course().iter().filter(|lab| lab.protocol == entry.name) {
            let lab = lightcone_labs::read(&lab.id, lightcone_labs::find(&lab.id).expect("its text"), all())
                .expect("a lab");
            prepared.extend(lab.steps.into_iter().filter_map(|step| step.scenario).chain([lab.scenario]));
        }
        for &(_, name, value) in SETTINGS.iter().filter(|(protocol, ..)| *protocol == entry.name) {
            let usual = if value == "true" {
                with(usual.clone(), name, true)
            } else {
                with(usual.clone(), name, value)
            };
            prepared.extend((0..40).map(|seed| trouble(seed, usual.clone(), Ns::s(6))));
            prepared.push(usual);
        }
        prepared.extend((0..12).map(|seed| {
            let mut scenario = trouble(seed, usual.clone(), Ns::s(6));
            if seed % 4 == 3 {
                scenario.push(Ns::ms(400), Action::Amnesia { node: A });
                scenario.push(Ns::ms(450), Action::Recover { node: A });
            }
            scenario
        }));
    }
    prepared
}

/// The Rust files below a folder, by their paths from `root`.
fn sources(root: &Path, folder: &str) -> BTreeSet<String> {
    let names = fs::read_dir(root.join(folder)).expect(folder).map(|it| it.expect(folder).file_name());
    let paths = names.map(|name| format!("{folder}/{}", name.display()));
    let files =
        paths.flat_map(|path| if root.join(&path).is_dir() { sources(root, &path) } else { [path].into() });
    files.filter(|path| path.ends_with(".rs")).collect()
}

#[test]
#[ignore = "slow"]
fn slow_each_fact_passes_over_the_effects_on_record() {
    let scenarios = scenarios();
    let calls = skipped::during(|| scenarios.iter().for_each(|scenario| drop(run(scenario))));

    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../crates");
    let mut table = String::new();
    for file in sources(&root, "chapters") {
        for (number, line) in (1..).zip(fs::read_to_string(root.join(&file)).unwrap().lines()) {
            for (offset, _) in line.match_indices(CALL) {
                let own = calls.iter().filter(|(call, _)| {
                    Path::new(call.file()).ends_with(&file)
                        && (call.line(), call.column() as usize) == (number, offset + 1)
                });
                let effects: Vec<String> = own.map(|(_, kinds)| format!("[{}]", kinds.join(" "))).collect();
                let code: String = line[offset + CALL.len() - 1..].chars().take(44).collect();
                let effects = if effects.is_empty() { "unreached".to_owned() } else { effects.join(" ") };
                table += &format!("{}\t{code}\t{effects}\n", file.rsplit("src/").next().unwrap());
            }
        }
    }

    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/skipped.tsv");
    if env::var_os("RENEW_GOLDEN").is_some() {
        fs::write(path, &table).unwrap();
    }
    assert!(!table.contains("unreached") && !table.contains("nothing"), "{table}");
    let stored = fs::read_to_string(path).unwrap();
    assert!(
        stored.lines().eq(table.lines()),
        "run this test with RENEW_GOLDEN=1, and check each changed row"
    );
}
