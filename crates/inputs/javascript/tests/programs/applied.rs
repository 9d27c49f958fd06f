//! `reportApplied`, in runs and in the explorer.

use lightcone_explore::{Assumptions, Budgets, Limits, Network, Progress, Search, Space, Watched};
use lightcone_javascript::Own;
use lightcone_sim::{Ns, validate};
use serde_json::json;

use crate::stories::{action, play};
use crate::{complaint, run, scenario};

/// A program whose servers do `first`, and later `second`. A is the quickest.
fn program(first: &str, second: &str) -> String {
    format!(
        r#"protocol({{ servers: 2, clients: 0 }});
        const applied = [], shared = {{ n: 1 }};
        reportApplied(() => applied);
        setTimer("first", me === "A" ? 10 : 20);
        onTimer("first", () => {{ {first}; setTimer("second", 100); }});
        onTimer("second", () => {{ {second}; }});"#
    )
}

/// The property that some schedule with one crash breaks.
fn explored(source: &str) -> Option<&'static str> {
    let scenario = scenario(source);
    let assumptions = Assumptions {
        nodes: scenario.node_set(),
        network: Network::InboxSet,
        budgets: Budgets { crashes: 1, timers: None, ..Budgets::default() },
        ops: Vec::new(),
        watched: Watched::All,
        idle_waits: false,
        ticks: None,
        narrowed: None,
    };
    let space = Space::new(validate::protocol::<Own>(&scenario).unwrap(), assumptions).unwrap();
    let mut search = Search::new(space, Limits::default());
    while search.run(1_000).unwrap() == Progress::More {}
    search.report().found.map(|found| found.property)
}

#[test]
fn a_list_that_diverges_changes_or_shrinks_is_caught() {
    for (first, second, sentence) in [
        ("applied.push(7, me)", "", "A has applied A as entry 2, but B applies B there."),
        ("applied.push({ n: 1 })", "applied[0].n++", "{n=1} as entry 1, but changes it to {n=2}."),
        ("applied.push(shared)", "shared.n++", "changes it to {n=2}."),
        ("applied.push([shared])", "shared.n++", "changes it to [{n=2}]."),
        ("applied.push(1, 2)", "applied.pop()", "its list shrinks from 2 to 1."),
    ] {
        let source = program(first, second);
        assert!(complaint(&source).ends_with(sentence), "{first}: {}", complaint(&source));
        assert_eq!(explored(&source), Some("state machine safety"), "{first}");
    }
}

#[test]
fn the_order_of_fields_does_not_count() {
    let source = program(r#"applied.push(me === "A" ? { a: 1, b: 2 } : { b: 2, a: 1 })"#, "applied.push(3)");
    assert_eq!(complaint(&source), "");
    assert_eq!(explored(&source), None);
}

#[test]
fn a_restart_begins_the_list_again_but_must_repeat_it() {
    for (entry, violations) in [("1", 0), ("now() > 500", 1)] {
        let mut scenario = scenario(&program(&format!("applied.push({entry})"), ""));
        scenario.push(Ns::ms(500), action(json!({ "do": "crash", "node": "A" })));
        scenario.push(Ns::ms(600), action(json!({ "do": "recover", "node": "A" })));
        assert_eq!(play(scenario).broken().len(), violations, "{entry}");
    }
}

#[test]
fn a_report_is_an_array_or_the_committed_part_of_a_log() {
    assert_eq!(complaint("reportApplied(() => ({ log: [1, me], committed: 1 }));"), "");
    assert!(complaint("reportApplied(() => ({ log: [1, me], committed: 2 }));").contains("entry 2"));
    assert!(complaint("reportApplied(() => 3);").contains("must return an array"));
    assert_eq!(complaint("function reportApplied() {} reportApplied(() => [me]);"), "");
}

#[test]
fn a_long_log_costs_less_than_one_event_for_each_entry() {
    let growing = r#"protocol({ servers: 1, clients: 0 }); const disk = durable({ log: [] });
        every("grow", 5, () => disk.log.push({ term: 1, call: { number: disk.log.length } }));"#;
    let reporting =
        format!("{growing} reportApplied(() => ({{ log: disk.log, committed: disk.log.length }}));");
    let effort = |source| run(source).unwrap().session().simulation().effort();
    let cost = effort(&reporting) - effort(growing);
    assert!((1..600).contains(&cost), "600 entries cost {cost} events");
}
