//! `lightcone measure`, and charts from `lightcone draw`.

use serde_json::Value;

use crate::common::{TempFile, lightcone, printed};

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

#[test]
fn the_summary_names_a_call_that_can_be_drawn() {
    let summary = printed(&words("measure raft --load 5"));
    let row = summary.lines().find(|row| row.starts_with("p99 ")).unwrap();
    let call = format!("call {}", row.split_once("such as call ").unwrap().1.split(' ').next().unwrap());
    assert!(
        summary.lines().any(|row| row.starts_with("goodput") && row.ends_with("per second")),
        "{summary}"
    );
    let run = TempFile::new(
        "measured.json",
        &printed(&["scenario", "raft"])
            .replace("\"closed\"", "{\"poisson\":5}")
            .replace("\"open\"", "{\"poisson\":5}"),
    );
    assert_eq!(printed(&["measure", run.path()]), summary);
    assert!(printed(&["draw", run.path(), "--focus", &call, "-o", "-"]).starts_with("<svg"));
}

#[test]
fn a_sweep_gives_the_same_numbers_on_any_number_of_threads() {
    let sweep = "measure raft --sweep load=2..6:2 --seeds 3 --plot load";
    let json = printed(&words(&format!("{sweep} --json --threads 1")));
    assert_eq!(json, printed(&words(&format!("{sweep} --json --threads 4"))));
    let points: Vec<Value> = serde_json::from_str(&json).unwrap();
    assert_eq!(points.iter().map(|point| point["x"].as_f64().unwrap()).collect::<Vec<_>>(), [2.0, 4.0, 6.0]);
    for point in &points {
        let [x, value, least, most] =
            ["x", "value", "least", "most"].map(|field| point[field].as_f64().unwrap());
        assert!(least < value && value < most && (value / x - 1.0).abs() < 0.35, "{point}");
    }
    let file = TempFile::new("sweep.svg", "");
    let told = lightcone(&[words(&format!("{sweep} --csv --progress -o")), vec![file.path()]].concat());
    assert_eq!(told.out.lines().count(), 4);
    assert!(
        told.out.starts_with("line,unit,x,") && told.err.ends_with("100 %: 9 of 9 runs\n"),
        "{}",
        told.err
    );
    assert!(file.content().contains(">load (calls/s)<"));
}

#[test]
fn a_label_in_csv_stays_text() {
    for (label, cell) in [("=1+1", "'=1+1"), ("@A1", "'@A1"), ("a;=1+1", "\"a;=1+1\""), ("slow", "slow")] {
        let csv = printed(&words(&format!("measure raft --load 5 --plot p99:label={label} --csv")));
        assert!(csv.lines().nth(1).unwrap().starts_with(&format!("{cell},ms,")), "{csv}");
    }
}

#[test]
fn draw_makes_a_chart_of_quantities() {
    let svg = printed(&words("draw raft --chart p99 --chart goodput:within=1s --at 3s -o -"));
    assert!(
        [">p99 (ms)<", ">goodput (per second)<", ">time (s)<"].iter().all(|text| svg.contains(text)),
        "{svg}"
    );
}

#[test]
fn what_cannot_be_measured_is_refused_with_the_right_form() {
    for (flags, hint) in [
        ("--plot p101", "there is no quantity `p101`"),
        ("--plot gauge", "needs its `name`"),
        ("--plot p99:tier=web", "there is no tier `web`"),
        ("--plot p99:is=take", "`get`"),
        ("--sweep load=9..1", "from `from` up to `to`"),
        ("--sweep heartbeet=1..3", "heartbeet"),
        ("--window 1us", "more than 5000 points"),
        ("--from 99s", "the run ends at"),
        ("--kind cdf --plot load", "plots durations"),
        ("-o chart.gif", ".svg, .png or .pdf"),
    ] {
        let told = lightcone(&words(&format!("measure raft {flags}")));
        assert!(told.code == 2 && told.out.is_empty() && told.err.contains(hint), "{flags}: {}", told.err);
    }
}
