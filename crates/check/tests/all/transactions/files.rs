use std::fs;

use lightcone_check::{Data, History, Model, OpStatus, Operation, Question, judge};
use serde_json::Value;

pub fn read(text: &str) -> History {
    let mut history = History::default();
    let mut open: Vec<Option<usize>> = Vec::new();
    for (at, line) in (0..).zip(text.lines()) {
        let event: Value = serde_json::from_str(line).unwrap();
        history.times.push(event["time"].as_u64());
        let name = event["process"].to_string();
        let process = history.processes.iter().position(|known| *known == name).unwrap_or_else(|| {
            history.processes.push(name.into());
            open.push(None);
            open.len() - 1
        });
        let value = event["value"].clone();
        if event["type"] == "invoke" {
            open[process] = Some(history.operations.len());
            history.operations.push(Operation {
                index: event["index"].as_u64().unwrap(),
                process: process as u32,
                f: event["f"].as_str().unwrap().into(),
                key: event["key"].as_str().map(Into::into),
                asked: value,
                told: Value::Null,
                outcome: OpStatus::Unknown,
                began: at,
                ended: None,
            });
            continue;
        }
        let operation = &mut history.operations[open[process].take().unwrap()];
        match event["type"].as_str().unwrap() {
            "ok" => (operation.outcome, operation.told, operation.ended) = (OpStatus::Ok, value, Some(at)),
            "fail" => (operation.outcome, operation.ended) = (OpStatus::Fail, Some(at)),
            _ => {}
        }
    }
    history
}

#[test]
fn every_judged_history_from_outside_gets_its_verdicts() {
    let Some(folder) = lightcone_test_data::find("histories") else { return };
    let index = fs::read_to_string(folder.join("index.jsonl")).unwrap();
    let (mut files, mut wrong) = (0, Vec::new());
    for line in index.lines().filter(|line| line.contains("\"txn/")) {
        let row: Value = serde_json::from_str(line).unwrap();
        let file = row["file"].as_str().unwrap();
        let data: Data = row["model"].as_str().unwrap().parse().unwrap();
        let history = read(&fs::read_to_string(folder.join(file)).unwrap());
        let report = judge(&history, &Question::all(data)).unwrap();
        files += 1;
        for (name, expected) in row["expect"].as_object().unwrap() {
            let model: Model = name.parse().unwrap();
            let verdict = report.verdicts.iter().find(|(judged, _)| *judged == model).unwrap().1.holds();
            if !expected.is_null() && verdict != expected.as_bool() {
                wrong.push(format!("{file}: {name} is {verdict:?}, not {expected}"));
            }
        }
        // The expected anomalies include neither the `-process` and `-realtime` variants nor write skew and long fork,
        // so filter those out.
        let is_named = |anomaly: &&str| {
            let shapes = ["write-skew", "long-fork"];
            !anomaly.ends_with("-process") && !anomaly.ends_with("-realtime") && !shapes.contains(anomaly)
        };
        let mut met: Vec<&str> = report.anomalies.iter().copied().filter(is_named).collect();
        met.sort_unstable();
        if let Some(expected) = row["anomalies"].as_array() {
            let expected: Vec<&str> = expected.iter().filter_map(Value::as_str).collect();
            if met != expected {
                wrong.push(format!("{file}: met {met:?}, not {expected:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(files >= 148, "{files} files");
}
