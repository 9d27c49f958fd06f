use lightcone_check::availability::Availability;
use lightcone_check::{Data, Operation, read, runs, write};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::WeightedOp;
use lightcone_sim::{Ns, ProtocolEntry, Scenario, Session};
use lightcone_test_data::{is_sample, sample};

const MAX_EVENTS: u64 = 50_000;

/// Returns a protocol's default scenario, one whose clients use every operation, and its examples.
fn scenarios(entry: &ProtocolEntry) -> Vec<Scenario> {
    let mut busy = (entry.scenario)(None);
    busy.workload.clients = busy.workload.clients.max(2);
    busy.workload.ops =
        entry.info.ops.iter().map(|op| WeightedOp { op: (*op).to_owned(), weight: 1 }).collect();
    let examples = (entry.info.examples)().into_iter().map(|(_, scenario)| scenario);
    [(entry.scenario)(None), busy].into_iter().chain(examples).collect()
}

fn ran(entry: &ProtocolEntry, scenario: Scenario) -> Option<Box<dyn Session>> {
    let until = scenario.until;
    let mut session = (entry.start)(scenario).ok()?;
    session.run_until(until, MAX_EVENTS);
    Some(session)
}

/// Compares two operations, ignoring process numbers (which a file may change), results and positions.
fn is_same((one, other): (&Operation, &Operation)) -> bool {
    let what = |one: &Operation| (one.index, one.f.clone(), one.key.clone(), one.outcome);
    // Reading a history of broadcasts marks each client's last read as final.
    what(one) == what(other) && (one.asked == other.asked || one.f == "read" && one.asked == "final")
}

#[test]
fn sweep_every_protocol_leaves_a_history_that_can_be_read_back() {
    let (mut told, mut without) = (0, Vec::new());
    for entry in sample(lightcone_protocols::all()) {
        let mut operations = 0;
        for session in scenarios(entry).into_iter().filter_map(|scenario| ran(entry, scenario)) {
            let now = session.trace().reached();
            let history = runs::history_of(session.as_ref(), Key::end_of(now)).history;
            let mut lines = Vec::new();
            write::json_lines(&history, &mut lines).unwrap();
            let again = read::history(&lines, None).unwrap_or_else(|error| panic!("{}: {error}", entry.name));
            assert_eq!(again.operations.len(), history.operations.len(), "{}", entry.name);
            assert!(again.operations.iter().zip(&history.operations).all(is_same), "{}", entry.name);
            operations += history.operations.len();

            let found = Availability::new(session.as_ref(), Ns::ZERO..now, Ns::ms(500));
            assert_eq!(found.told.history, history, "{}", entry.name);
        }
        told += operations;
        without.extend((operations == 0).then_some(entry.name));
    }
    println!("{told} operations; none in {without:?}");
    assert!(
        is_sample() || told > 1_000 && without.len() < lightcone_protocols::all().len() / 2,
        "{told} {without:?}"
    );
}

#[test]
fn what_a_history_is_about_is_seen_from_its_operations() {
    let about = |lines: &[&str]| {
        let events = lines.iter().flat_map(|event| ["invoke", "ok"].map(|kind| event.replace("TYPE", kind)));
        let text = events.collect::<Vec<_>>().join("\n");
        runs::data(&read::history(text.as_bytes(), None).unwrap()).map(Data::name)
    };
    let cas = r#"{"process":0,"type":"TYPE","f":"cas","value":[1,2]}"#;
    let cas_of_x = r#"{"process":0,"type":"TYPE","f":"cas","key":"x","value":[1,2]}"#;
    let transfer = r#"{"process":0,"type":"TYPE","f":"transfer","value":{"from":0,"to":1,"amount":5}}"#;
    let read = r#"{"process":1,"type":"TYPE","f":"read","value":null}"#;
    assert_eq!(about(&[cas, read]), Some("cas-register"));
    assert_eq!(about(&[cas_of_x]), Some("kv"));
    assert_eq!(about(&[read, transfer]), Some("bank"));
}
