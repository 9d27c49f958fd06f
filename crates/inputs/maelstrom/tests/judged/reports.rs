//! The store's files and the printed story.

use std::fs;
use std::path::PathBuf;

use lightcone_check::{OpStatus, Question, read, runs};
use lightcone_formats::link::{self, Document};
use lightcone_maelstrom::judge::judge;
use lightcone_maelstrom::record::{
    Ending, Fate, Fault, FaultKind, LogLine, Loss, Party, Problem, Record, Role, Workload,
};
use lightcone_maelstrom::report::{self, Report};
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Ns, Session, recorded};
use serde_json::{Value, json};

use crate::script::{MS, Script};

struct Store(Report, PathBuf);

impl Store {
    fn of(record: &Record, name: &str) -> Store {
        let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("judged").join(name);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        let page = format!("//sha256-{}=\n", "A".repeat(43));
        Store(report::write(record, &folder, Some(&page)).unwrap(), folder)
    }

    fn file(&self, name: &str) -> String {
        fs::read_to_string(self.1.join(name)).unwrap()
    }

    fn says(&self, text: &str) {
        assert!(self.0.text.contains(text), "`{text}` is not in\n{}", self.0.text);
    }

    fn run(&self) -> (Document, Box<dyn Session>) {
        let html = fs::read_to_string(self.0.html.as_ref().unwrap()).unwrap();
        let fragment = html.split("data-run=\"").nth(1).unwrap().split('"').next().unwrap();
        let document = link::from_fragment(fragment, |_: &str| None).unwrap();
        let mut session = (recorded::ENTRY.start)(document.scenario.clone()).unwrap();
        session.run_until(Ns::NEVER, u64::MAX);
        (document, session)
    }
}

/// n0 receives 7 and forwards it to n1, but n2's final read lacks it. `to_n2` scripts the messages from n1 to n2.
fn lost_broadcast(to_n2: impl FnOnce(&mut Script, &Value)) -> Record {
    let (mut script, gossip) =
        (Script::new(Workload::Broadcast, 3), json!({"type": "gossip", "values": [7]}));
    script.wait(100).call(0, "broadcast", json!(7), OpStatus::Ok).send((0, 1), &gossip, Fate::Delivered);
    to_n2(script.wait(1), &gossip);
    script.wait(1_000).send(
        (1, 2),
        &json!({"type": "gossip", "msg_id": 7, "values": [17, 70]}),
        Fate::Delivered,
    );
    script.final_reads(&[json!([7]), json!([7]), json!([])]);
    script.record
}

fn cut(script: &mut Script, gossip: &Value) {
    script.send((1, 2), gossip, |at| Fate::Lost(at, Loss::Partition));
    let kind = FaultKind::Partition { shape: "one", cut: vec![(0, 2), (1, 2), (2, 0), (2, 1)] };
    script.record.faults.push(Fault { from: 50 * MS, until: Some(900 * MS), kind });
}

#[test]
fn a_lost_broadcast_names_the_message_that_was_cut() {
    let store = Store::of(&lost_broadcast(cut), "cut");
    assert_eq!(store.0.exit_code, 1);
    store.says("Failure (lost): n0 acknowledged 7, but the final read of n2 lacks it.");
    store.says("0.100 s to 0.101 s  client 0 at n0: broadcast 7 → ok");
    store.says("In their last reads, n0 and n1 had 7; n2 did not.");
    store.says("n1 sent n2 a message with 7 in it at 0.111 s, but the partition cut it. n1 never sent it to n2 again.");
    assert!(store.file("story.svg").contains("partition (n0 and n1 from n2)"));
    assert!(store.file("results.edn").contains(":lost (7)"));
    assert!(
        store.file("latency.svg").contains(">partition<") && store.file("rate.svg").contains(">read ok<")
    );
    let (document, session) = store.run();
    assert_eq!(document.scenario.params["title"], "Invalid: broadcast (Maelstrom)");
    assert!(store.file("jepsen.log").lines().last().unwrap().starts_with("Analysis invalid!"));
    let picked = document.view["pick"].as_str().unwrap().parse().unwrap();
    assert_eq!(session.words(picked), Some("gossip [7] to n2: the partition cut it"));
    assert_eq!(session.trace().event(picked).unwrap().at(), Ns::ms(111));
    assert!((Ns::ms(111)..Ns::ms(120)).contains(&document.playhead.unwrap().at));
    assert_eq!(session.trace().messages().filter(|(_, it)| it.fate.kind == FateKind::Cut).count(), 1);
}

#[test]
fn a_lost_broadcast_may_have_other_causes() {
    Store::of(&lost_broadcast(|_, _| ()), "unsent").says("No node sent n2 a message with 7 in it.");
    let twice = lost_broadcast(|script, gossip| (0..2).for_each(|_| cut(script.wait(100), gossip)));
    Store::of(&twice, "twice")
        .says("n1 sent n2 2 messages with 7 in them, and none arrived. The last left at 0.311 s");
    let two_links = lost_broadcast(|script, gossip| {
        cut(script, gossip);
        script.send((0, 2), gossip, |at| Fate::Lost(at, Loss::Random));
    });
    Store::of(&two_links, "links").says("It was also lost on one other link.");
    let mut received = lost_broadcast(|script, gossip| {
        cut(script, gossip);
        script.wait(9).send((1, 2), gossip, Fate::Delivered);
    });
    let store = Store::of(&received, "received");
    store.says("n2 got a message with 7 in it from n1 at 0.120 s.");
    assert!(!store.0.text.contains("never sent"));
    received.faults.push(Fault { from: 500 * MS, until: Some(600 * MS), kind: FaultKind::Kill(vec![2]) });
    Store::of(&received, "killed").says("n2 was killed at 0.500 s, and lost its memory.");
}

#[test]
fn a_count_of_hops_is_not_the_lost_value() {
    let mut script = Script::new(Workload::Broadcast, 3);
    for value in 0..3 {
        let gossip = |hops: u32| json!({"type": "gossip", "value": value, "hops": hops});
        script.wait(100).call(0, "broadcast", json!(value), OpStatus::Ok).send(
            (0, 1),
            &gossip(0),
            Fate::Delivered,
        );
        match value {
            1 => cut(script.wait(1), &gossip(1)),
            _ => _ = script.wait(1).send((1, 2), &gossip(1), Fate::Delivered),
        }
    }
    script.final_reads(&[json!([0, 1, 2]), json!([0, 1, 2]), json!([0, 2])]);
    Store::of(&script.record, "hops")
        .says("n1 sent n2 a message with 1 in it at 0.222 s, but the partition cut it.");
}

#[test]
fn a_wrong_sum_names_the_partition_that_lost_a_delta() {
    let mut script = Script::new(Workload::GCounter, 3);
    script.record.test.nemeses = vec!["partition".to_owned(), "loss".to_owned()];
    cut(script.wait(100).call(1, "add", json!(4), OpStatus::Ok), &json!({"type": "tell", "delta": 4}));
    script.final_reads(&[json!(4), json!(4), json!(0)]);
    let store = Store::of(&script.record, "delta");
    store.says("n1 got a delta of 4. Then n1 sent a message to n2 at 0.110 s, but the partition cut it.");
    store.says("from 0.050 s to 0.900 s: partition (n0 and n1 from n2)");
    store.says("No message was lost by `--nemesis loss`");
    assert!(!store.0.text.contains("No message was cut"));
}

#[test]
fn a_wrong_sum_names_the_stale_reply_of_seq_kv() {
    let mut script = Script::new(Workload::GCounter, 2);
    script.record.parties.push(Party { name: "seq-kv".to_owned(), role: Role::Service });
    script.call(0, "add", json!(2), OpStatus::Ok).call(0, "add", json!(3), OpStatus::Ok);
    for (node, request, reply) in [
        (0, json!({"type": "write", "key": "sum", "value": 2}), json!({"type": "write_ok"})),
        (0, json!({"type": "cas", "key": "sum", "from": 2, "to": 5}), json!({"type": "cas_ok"})),
        (1, json!({"type": "read", "key": "sum"}), json!({"type": "read_ok", "value": 2})),
    ] {
        script.wait(1).send((node, 4), &request, Fate::Delivered);
        script.wait(1).send((4, node), &reply, Fate::Delivered);
    }
    script.final_reads(&[json!(5), json!(2)]);
    Store::of(&script.record, "stale")
        .says(r#"seq-kv answered n1 from an old state at 0.026 s: key "sum" was 2 there, but its newest value was 5."#);
}

#[test]
fn a_timeout_on_a_busy_machine_is_doubted() {
    let mut script = Script::new(Workload::Echo, 1);
    script.call(0, "echo", json!("a"), OpStatus::Unknown).record.lag.max = 900 * MS;
    Store::of(&script.record, "busy").says("This machine was too busy, which may explain the timeout");
}

#[test]
fn a_long_run_keeps_the_part_around_its_story() {
    let record = lost_broadcast(|script, gossip| {
        let noise = json!({"type": "noise", "text": "\"x".repeat(200)});
        (0..4_000).for_each(|_| _ = script.wait(1).send((0, 1), &noise, Fate::Delivered));
        cut(script, gossip);
    });
    let store = Store::of(&record, "long");
    store.says("of 4011 messages that are nearest to the story");
    let (_, session) = store.run();
    assert!((1_000..4_000).contains(&session.trace().messages().count()));
    assert!(session.trace().messages().any(|(_, it)| it.fate.kind == FateKind::Cut));
}

#[test]
fn a_story_is_told_though_its_messages_were_not_kept() {
    let mut record = lost_broadcast(cut);
    record.journal.messages.truncate(2);
    let store = Store::of(&record, "omitted");
    store.says("those after 0.101 s were not examined");
    assert!(!store.0.text.contains("sent no message"));
    let (document, session) = store.run();
    assert_eq!(
        session.words(document.view["pick"].as_str().unwrap().parse().unwrap()),
        Some("final read: []")
    );
}

#[test]
fn a_programs_text_stays_text() {
    let text = "</script></text><b>&\"\\\u{1b}[2J\n\u{ffff}";
    let mut script = Script::new(Workload::Echo, 1);
    script.ok(0, "echo", json!("a"), json!({"echo": text, text: 1}));
    script.record.logs.push(LogLine { time: MS, node: 0, text: text.to_owned() });
    script.record.logs.push(LogLine {
        time: MS,
        node: 0,
        text: r#"Received {c0 n0 {"type":"echo"}}"#.to_owned(),
    });
    let store = Store::of(&script.record, "text");
    assert!(!store.0.text.contains('\u{1b}'));
    for name in ["story.svg", "messages.svg", "run.html"] {
        assert!(
            !store.file(name).contains("<b>") && !store.file(name).contains(['\u{1b}', '\u{ffff}']),
            "{name}"
        );
    }
    let history = read::history(store.file("history.edn").as_bytes(), None).unwrap();
    assert_eq!(history.operations[0].told, json!({"echo": text, text: 1}));
    let (_, session) = store.run();
    let words: Vec<&str> = session.trace().order().iter().filter_map(|&event| session.words(event)).collect();
    assert!(words.iter().any(|words| words.starts_with("</script></text><b>")), "{words:?}");
    assert!(!words.iter().any(|words| words.starts_with("Received")), "{words:?}");
}

#[test]
fn check_reads_each_history_back_and_agrees() {
    let run = |workload, calls: &[(&'static str, Value, Value)]| {
        let mut script = Script::new(workload, 1);
        calls.iter().for_each(|(f, asked, told)| _ = script.ok(0, f, asked.clone(), told.clone()));
        script.call(0, calls[0].0, calls[0].1.clone(), OpStatus::Unknown);
        script.record
    };
    let mut counter = Script::new(Workload::GCounter, 1);
    counter.call(0, "add", json!(2), OpStatus::Ok).read(0, json!(0)).final_reads(&[json!(2)]);
    let (send, sent) = (json!([["send", "9", 1]]), json!([["send", "9", [0, 1]]]));
    let (append, list) = (json!([["append", 1, 1]]), json!([["r", 1, [1]]]));
    let records = [
        (lost_broadcast(cut), ":f :read, :value [], :final? true}"),
        (counter.record, ":type :ok, :process 0, :f :add, :value 2}"),
        (run(Workload::Echo, &[("echo", json!("a"), json!({"echo": "a"}))]), r#":value {:echo "a"}"#),
        (run(Workload::UniqueIds, &[("generate", Value::Null, json!(["r", 1]))]), r#":value ["r" 1]"#),
        (
            run(
                Workload::Kafka,
                &[("send", send, sent), ("poll", json!([["poll"]]), json!([["poll", {"9": [[0, 1]]}]]))],
            ),
            r#"[[:poll {"9" [[0 1]]}]]"#,
        ),
        (
            run(
                Workload::LinKv,
                &[("write", json!([0, 1]), json!([0, 1])), ("cas", json!([0, [2, 3]]), json!([0, [2, 3]]))],
            ),
            ":value [0 1], :error :net-timeout}",
        ),
        (
            run(
                Workload::TxnListAppend,
                &[("txn", json!([["r", 1, null]]), list), ("txn", append.clone(), append)],
            ),
            "[[:r 1 [1]]]",
        ),
    ];
    for (record, line) in records {
        let store = Store::of(&record, record.test.workload.name());
        assert!(store.file("history.edn").contains(line), "{}", store.file("history.edn"));
        let history = read::history(store.file("history.edn").as_bytes(), None).unwrap();
        let logged = read::history(store.file("history.txt").as_bytes(), None).unwrap();
        assert_eq!(
            (history.operations.len(), logged.operations.len()),
            (record.history.len() / 2, record.history.len() / 2)
        );
        let log = read::history(store.file("jepsen.log").as_bytes(), None).unwrap();
        assert!(
            log.operations.iter().map(|it| &it.asked).eq(history.operations.iter().map(|it| &it.asked)),
            "{line}"
        );
        let mut question = Question::all(runs::data(&history).unwrap());
        question.models.retain(|model| {
            ["valid", "strict-serializable"].contains(&model.name())
                || record.test.workload == Workload::LinKv
        });
        let holds = lightcone_check::judge(&history, &question).unwrap().verdicts[0].1.holds();
        assert_eq!(holds, Some(judge(&record).workload.failures.is_empty()), "{line}");
    }
}

#[test]
fn a_crash_before_the_workload_is_reported_without_a_page() {
    let mut record = Script::new(Workload::Echo, 1).record;
    (record.began, record.ending) = (None, Ending::Aborted);
    let (sentence, lines) = ("n0 exited with code 1.".to_owned(), vec!["KeyError: 'body'".to_owned()]);
    record.problems.push(Problem {
        time: MS,
        node: 0,
        sentence,
        lines,
        count: 1,
        silences: false,
        is_bad_message: false,
    });
    let folder = Store::of(&record, "crash").1;
    let report = report::write(&record, &folder, None).unwrap();
    assert_eq!((report.exit_code, report.html), (255, None));
    assert!(report.text.contains("n0 exited with code 1.\n  | KeyError: 'body'"), "{}", report.text);
    assert!(report.text.contains("built without its page"));
    let error = report::write(&record, &folder.join("missing"), None).unwrap_err().to_string();
    assert!(error.starts_with("cannot write ") && error.contains("missing"), "{error}");
}

#[test]
fn a_forwarded_request_leaves_the_node_that_forwarded_it() {
    let mut script = Script::new(Workload::Echo, 2);
    script.invoke(0, "echo", json!("a")).send((2, 1), &json!({"type": "echo"}), Fate::Delivered);
    script.complete(0, "echo", OpStatus::Ok, json!({"echo": "a"}));
    let (document, session) = Store::of(&script.record, "forwarded").run();
    let name = |node| document.scenario.names.get(&node).unwrap().as_str();
    let to_n1 = session.trace().messages().filter(|(_, it)| name(it.to) == "n1");
    assert_eq!(to_n1.map(|(id, _)| name(id.node)).collect::<Vec<_>>(), ["n0"]);
}
