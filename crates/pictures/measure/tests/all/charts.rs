use lightcone_measure::Chart;
use serde_json::json;

use crate::calls::raft;
use crate::{assert_near, job, plot, scenario, value};

#[test]
fn a_chart_over_time_grows_in_slices_to_the_same_plot() {
    let scenario = raft(&json!([{ "at": "8s", "do": "load", "percent": 0, "until": "12s" }]));
    let chart = json!({ "plot": ["median", "p99", "load"], "window": "2s" });
    let (mut sliced, mut counts) = (job(&scenario, chart.clone()), Vec::new());
    while !sliced.advance(700).unwrap() {
        counts.push(sliced.plot().panels[0].lines[0].points.len());
    }
    assert!(counts.is_sorted() && counts[0] < 3 && counts.len() > 3, "{counts:?}");
    let plot = plot(&scenario, chart);
    assert_eq!(sliced.plot(), plot);
    assert_eq!(plot.panels.iter().map(|panel| panel.lines.len()).collect::<Vec<_>>(), [2, 1]);
    assert_eq!((plot.panels[0].lines[0].points[4].y, plot.panels[1].lines[0].points[4].y), (None, Some(0.0)));
    assert_eq!((&*plot.marks[0].name, plot.marks[0].from, plot.marks[0].to), ("load 0 %", 8.0, 12.0));
}

#[test]
fn an_overload_does_not_seem_to_pass_at_the_end_of_the_run() {
    let workload = json!({ "clients": 1, "mode": { "poisson": 200 }, "start": "0s" });
    let params = json!({ "tiers": [{ "name": "db", "workers": 1, "work": "10ms" }] });
    let scenario = scenario("services", &json!({ "until": "10s", "workload": workload, "params": params }));
    let plot = plot(&scenario, json!({ "plot": ["mean", "load"], "window": "1s" }));
    let values = |panel: usize| plot.panels[panel].lines[0].points.iter().filter_map(|point| point.y);
    // Calls arrive twice as fast as the server can answer, so those from the second half of the run are still queued at
    // its end.
    assert!(values(0).is_sorted(), "{:?}", values(0).collect::<Vec<_>>());
    assert!((4..=6).contains(&values(0).count()));
    assert_eq!(values(1).count(), 10);
}

#[test]
fn a_point_of_a_sweep_is_the_mean_of_its_seeds_and_names_one_of_their_runs() {
    let sweep = json!({ "key": "params.heartbeat_interval", "values": ["60ms", "40ms"] });
    let line = json!([{ "name": "three", "scenario": { "nodes": 3 } }, { "name": "five" }]);
    let chart =
        json!({ "plot": ["p90"], "sweep": sweep, "seeds": 3, "line": line, "scenario": { "until": "5s" } });
    let read: Chart = serde_json::from_value(chart.clone()).unwrap();
    assert_eq!(serde_json::to_value(read).unwrap(), chart);
    let mut job = job(&raft(&json!([])), chart);
    job.advance(u64::MAX).unwrap();
    let plot = job.plot();
    let (line, point) = (&plot.panels[0].lines[0], plot.panels[0].lines[0].points[1]);
    let cause = point.cause.unwrap();
    let mut run = job.scenario(cause.run);
    assert_eq!(
        (&*line.name, point.x, run.nodes, &run.params["heartbeat_interval"]),
        ("three", 60.0, 3, &json!(60_000_000))
    );
    assert_near((cause.to - cause.from).0 as f64 / 1e6, value(&run, json!("p90")), 1e-6);
    let first = raft(&json!([])).seed;
    let mut each = [0, 1, 2].map(|more| {
        run.seed = first + more;
        value(&run, json!("p90"))
    });
    each.sort_by(f64::total_cmp);
    assert_near(point.y.unwrap(), each.iter().sum::<f64>() / 3.0, 1e-6);
    assert_eq!(point.spread, Some((each[0], each[2])));
}

#[test]
fn a_histogram_holds_all_calls_and_a_cdf_passes_through_the_median() {
    let scenario = raft(&json!([]));
    for is_logarithmic in [false, true] {
        let plot = plot(&scenario, json!({ "kind": "histogram", "log-x": is_logarithmic }));
        assert_near(plot.panels[0].lines[0].points.iter().filter_map(|bin| bin.y).sum(), 100.0, 1e-6);
    }
    let plot = plot(&scenario, json!({ "kind": "cdf" }));
    let half = plot.panels[0].lines[0].points.iter().find(|point| point.y >= Some(50.0)).unwrap();
    assert_near(half.x, value(&scenario, json!("median")), 2.0);
}

#[test]
fn a_crash_lasts_until_its_recovery_and_a_line_does_not_hide_its_twin() {
    let at = |at: &str, action: &str| json!({ "at": at, "do": action, "node": "A" });
    let call = json!({ "at": "7s", "do": "op", "client": "c1", "op": "put x 1" });
    let scenario = raft(&json!([at("4s", "recover"), at("2s", "crash"), at("6s", "crash"), call]));
    let line =
        json!([{ "name": "one" }, { "name": "its twin" }, { "name": "other", "scenario": { "seed": 9 } }]);
    let plot = plot(&scenario, json!({ "plot": ["load"], "line": line, "scenario": { "until": "8s" } }));
    let marks: Vec<_> = plot.marks.iter().map(|mark| (&*mark.name, mark.from, mark.to)).collect();
    assert_eq!(marks, [("crash A", 2.0, 4.0), ("crash A", 6.0, 6.0), ("write x=1", 7.0, 7.0)]);
    assert_eq!(plot.lines().map(|(_, line)| line.dash).collect::<Vec<_>>(), [0, 1, 0]);
}

#[test]
fn a_server_keeps_its_colour_if_an_earlier_one_has_no_line() {
    // A is the router, which stores no keys.
    let scenario = scenario("sharding", &json!({ "until": "1s" }));
    let plot = plot(&scenario, json!({ "plot": [{ "gauge": { "name": "keys", "by": "node" } }] }));
    let hues: Vec<_> = plot.panels[0].lines.iter().map(|line| (&*line.name, line.hue)).collect();
    assert_eq!(hues[..2], [("B", 1), ("C", 2)]);
}
