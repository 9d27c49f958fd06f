use lightcone_measure::{Cause, Stretch};
use lightcone_protocols::find;
use lightcone_sim::Ns;
use lightcone_sim::ids::EventId;
use lightcone_sim::measured::Measured;
use serde_json::json;

use crate::{scenario, series};

#[test]
fn the_stretch_around_the_slowest_request_shows_whom_it_waited_for() {
    let changes = json!({
        "until": "60s", "script": [], "network": { "latency": { "constant": "1ms" } },
        "workload": { "mode": { "poisson": 80 }, "ops": [{ "op": "get" }] },
        "params": { "clients": {}, "tiers": [{ "name": "db", "workers": 1, "work": "10ms" }] },
    });
    let scenario = scenario("services", &changes);
    let slowest = series(&scenario, json!({ "max": { "from": "50s" } }))[0].samples[0].example.unwrap();
    let cause = Cause { run: 0, call: slowest.call, from: slowest.from, to: slowest.to };
    let session = (find("services").unwrap().start)(scenario).unwrap();
    let mut stretch = Stretch::new(Measured::of(&*session).unwrap(), cause);
    while !stretch.advance(1_000) {}
    assert!(stretch.events() > 15_000);

    let recording = stretch.recording().unwrap();
    let mut run = (find(&recording.protocol).unwrap().start)(recording.clone()).unwrap();
    run.run_until(recording.until, u64::MAX);
    let lengths = |words: &str| -> Vec<Ns> {
        let has_words = |id: &&EventId| run.words(**id).is_some_and(|its| its.starts_with(words));
        run.trace().order().iter().filter(has_words).filter_map(|&id| run.spans().lasted(id)).collect()
    };
    let took = cause.to.since(cause.from);
    let waited = took.since(Ns::ms(12));
    assert_eq!(lengths("call"), [took]);
    assert_eq!(lengths("waits"), [waited]);
    let others = lengths("works on another").len() as u64;
    assert!(others >= 3 && others.abs_diff(waited.0 / Ns::ms(10).0) <= 1, "{others} others in {waited}");
    assert!(run.trace().order().len() < 50);
    assert_eq!(recording.names.values().collect::<Vec<_>>(), ["c1", "db", "db, others"]);
}
