use std::collections::BTreeSet;

use lightcone_check::{Data, Question, judge, read};
use serde_json::Value;

#[test]
fn every_verdict_of_others_is_ours_and_every_bad_pattern() {
    let Some(folder) = lightcone_test_data::find("histories") else { return };
    let index = std::fs::read_to_string(folder.join("index.jsonl")).unwrap();
    let (mut files, mut verdicts) = (0, 0);
    for line in index.lines() {
        let entry: Value = serde_json::from_str(line).unwrap();
        let file = entry["file"].as_str().unwrap();
        if !file.starts_with("memory/") {
            continue;
        }
        files += 1;
        let history = read::history(&std::fs::read(folder.join(file)).unwrap(), None).unwrap();
        let data: Data = entry["model"].as_str().unwrap().parse().unwrap();
        // Linearizable and sequential have tests of their own.
        let models = data.models()[2..].to_vec();
        let report = judge(&history, &Question { models, ..Question::all(data) }).unwrap();
        for (model, verdict) in &report.verdicts {
            let expected = entry["expect"][model.name()].as_bool();
            assert_eq!(verdict.holds(), expected, "{file}: {model}: {verdict:?}");
            verdicts += 1;
        }
        if let Some(patterns) = entry["causal_bad_patterns"].as_array() {
            let expected: BTreeSet<&str> = patterns.iter().map(|name| name.as_str().unwrap()).collect();
            let found: BTreeSet<&str> = report.anomalies.into_iter().collect();
            assert_eq!(found, expected, "{file}");
        }
    }
    assert!(files >= 92, "{files} files");
    assert_eq!(verdicts, 12 * files);
}
