//! Programs that run away, and right programs that only have much to do.

use lightcone_exercises::program::{CHECK_WORK, Check, Outcome, Problem};
use lightcone_exercises::{Assignment, Grader, Mark};
use lightcone_formats::link::from_json;
use lightcone_hunt::{FixedParts, Hunt};
use lightcone_protocols::{all, find};
use lightcone_sim::runaway::Runaway;
use lightcone_sim::session::Progress;
use lightcone_sim::{Ns, Scenario};
use lightcone_test_data::input_text;
use serde_json::json;

/// A broadcast that relays each value once. It lacks `push`, which repeats a value until a peer has it.
const FLOOD: &str = r#"
const values = new Set();
function learn(value) {
  if (values.has(value)) return;
  values.add(value);
  for (const peer of peers) push(peer, value);
}
onCall("broadcast", (call, value) => { learn(value); reply(call); });
on("Value", ({ value }, from) => { learn(value); send(from, "Ack", { value }); });"#;

const NAMED_TIMERS: &str = r#"
function push(peer, value) { send(peer, "Value", { value }); setTimer(`retry ${peer} ${value}`, 20); }
onTimer("retry", push);
on("Ack", ({ value }, from) => cancelTimer(`retry ${from} ${value}`));"#;

const PROMISES: &str = r#"
async function push(peer, value) {
  while (true) try { return await rpc(peer, "Offer", { value }, 100); } catch (error) {}
}
onRequest("Offer", ({ value }) => learn(value));"#;

const ONE_TIMER: &str = r#"
const owed = new Map(peers.map((peer) => [peer, new Set()]));
function push(peer, value) { owed.get(peer).add(value); }
every("retry", 20, () => owed.forEach((all, peer) => all.forEach((value) => send(peer, "Value", { value }))));
on("Ack", ({ value }, from) => owed.get(from).delete(value));"#;

fn assert_runs_away(exercise: &str, source: &str, cause: &str) {
    let entry = find("own").unwrap();
    let check = Check::new(&Problem::named(exercise).unwrap(), source, entry, 1, CHECK_WORK);
    let Outcome::Failed(failed) = check.through_all().finish() else { panic!("it passes") };
    assert!(failed.sentence.contains("runs away") && failed.sentence.contains(cause), "{}", failed.sentence);

    let (scenario, _) = failed.run.unwrap();
    let until = scenario.until;
    assert_eq!((entry.start)(scenario).unwrap().run_until(until, 10_000), Progress::Done, "it opens quickly");
}

#[test]
#[ignore = "heavy"]
fn heavy_a_rare_storm_fails_the_check_but_keeps_its_mark() {
    let source = input_text("mistakes/counter-storm.js");
    assert_runs_away("counter", &source, "messages multiply");

    let assignment = Assignment::read("assignment 1\ntitle T\nprogram counter\n").unwrap();
    let grader = Grader::new(assignment, Default::default(), all()).unwrap();
    let work = grader.read_work("counter.js", source.as_bytes()).unwrap();
    assert_eq!(grader.mark(&grader.items[0], &work).mark, Mark::Right);
}

#[test]
#[ignore = "slow"]
fn slow_retries_that_double_fail_the_check() {
    let source = input_text("mistakes/broadcast-doubling.js");
    assert_runs_away("broadcast", &source, "timers multiply");
}

#[test]
#[ignore = "heavy"]
fn heavy_a_rare_timer_loop_fails_the_check() {
    let poll = r#"const boots = durable({ count: 0 });
        if (++boots.count > 2) setTimer("poll", 0);
        onTimer("poll", () => setTimer("poll", 0));"#;
    let source = Problem::named("counter").unwrap().solution + poll;
    assert_runs_away("counter", &source, "time does not advance");
}

#[test]
fn promises_that_fork_stop_a_run_early() {
    let source = input_text("mistakes/fork.js");
    let entry = find("own").unwrap();
    let scenario = json!({ "version": 1, "protocol": "own", "params": { "source": source }, "nodes": 1, "seed": 1, "until": "1s" });
    let mut run = (entry.start)(from_json(&scenario.to_string()).unwrap().scenario).unwrap();
    run.run_until(Ns::s(1), 20_000);
    assert_eq!(run.simulation().runaway(), Some(Runaway::ForkingTimers));
}

/// Five servers, of which three fail. A burst of 32 calls follows, and then five calls a second.
fn long_fault(source: &str, [fault, repair, end]: [&str; 3]) -> Scenario {
    let faults = ["C", "D", "E"].into_iter().flat_map(|node| {
        [json!({ "at": "5ms", "do": fault, "node": node }), json!({ "at": end, "do": repair, "node": node })]
    });
    let calls = (0..100_u64).map(|value| {
        let at = format!("{}ms", 10 + 200 * value.saturating_sub(31));
        let client = format!("c{}", value % 32 + 1);
        json!({ "at": at, "do": "op", "client": client, "node": "A", "op": format!("broadcast {value}") })
    });

    let scenario = json!({
        "version": 1, "protocol": "own", "params": { "source": source }, "nodes": 5, "seed": 1, "until": "65s",
        "workload": { "clients": 32 },
        "script": faults.chain(calls).collect::<Vec<_>>(),
    });
    from_json(&scenario.to_string()).unwrap().scenario
}

#[test]
#[ignore = "heavy"]
fn heavy_steady_retries_through_a_long_fault_are_no_runaway() {
    let crash = ["crash", "recover", "60s"];
    let pause = ["pause", "resume", "60s"];
    // This pause ends before the work limit, and releases more than 50,000 messages at once.
    let short_pause = ["pause", "resume", "10s"];

    for (retries, fault) in
        [(NAMED_TIMERS, crash), (NAMED_TIMERS, pause), (PROMISES, pause), (ONE_TIMER, short_pause)]
    {
        let scenario = long_fault(&format!("{FLOOD}{retries}"), fault);
        let hunt = Hunt::new(find("own").unwrap(), scenario, FixedParts::default()).unwrap();
        let mut block = hunt.beyond(true).fail_runaways(true).block(0);
        assert_eq!(block.step().map(|finding| finding.failure), None, "{fault:?}{retries}");
        assert_eq!(block.tally().overloaded_runs, 1, "{fault:?}{retries}");
    }
}
