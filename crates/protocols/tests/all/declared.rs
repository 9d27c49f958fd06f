//! The units, buttons and timers' keys that protocols declare.

use lightcone_protocols::{all, find};
use lightcone_sim::Session;
use lightcone_sim::protocol::call::CallStatus;
use lightcone_sim::protocol::stretch;

fn usual_run(protocol: &str) -> Box<dyn Session> {
    let entry = find(protocol).unwrap();
    let scenario = (entry.scenario)(None);
    let mut session = (entry.start)(scenario.clone()).unwrap();
    session.run_until(scenario.until, u64::MAX);
    session
}

#[test]
fn the_help_of_each_duration_names_its_unit() {
    let connected = all().iter().filter_map(|entry| Some(entry.connected?()));
    for entry in all().iter().chain(connected) {
        let in_ns = entry.info.params.iter().filter(|(_, help)| help.contains(" in ns"));
        assert_eq!(entry.durations(), in_ns.map(|&(name, _)| name).collect::<Vec<_>>(), "{}", entry.name);
    }
}

#[test]
fn each_button_is_an_operation() {
    assert_eq!(find("ids").unwrap().info.buttons, ["new 1", "find"]);
    for entry in all() {
        for button in entry.info.buttons {
            assert_eq!((entry.check_op)(&button.replace("{n}", "1")).err(), None, "{}", entry.name);
        }
    }
}

/// Each line of the file has a protocol and the released keys of its usual run.
#[test]
fn saved_stretch_keys_still_name_their_timers() {
    for line in include_str!("stretch_keys.txt").lines() {
        let (protocol, keys) = line.split_once(' ').unwrap();
        let timers = stretch::timers(&*usual_run(protocol));
        for key in keys.split(' ') {
            assert!(
                timers.keys().any(|name| name == key),
                "{protocol}: keep `{key}` with `Words::timer_name`"
            );
        }
    }
}

#[test]
fn a_saga_that_is_undone_is_aborted() {
    let run = usual_run("saga");
    let statuses: Vec<_> = run.trace().ops().map(|op| run.typed_call(op.id).unwrap().status()).collect();
    assert_eq!(statuses, [CallStatus::Ok, CallStatus::Aborted]);
}
