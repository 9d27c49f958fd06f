//! The logs of Maelstrom's nodes open as a run, whichever library wrote them.

use lightcone_formats::import::{self, ExternalTrace, Kind};

fn open(text: &str) -> ExternalTrace {
    assert_eq!(Kind::of(text), Some(Kind::Maelstrom));
    let trace = import::open(Kind::Maelstrom, text, None).unwrap().remove(0).trace;
    import::scenario(&trace, "logs").unwrap();
    trace
}

fn arrows(trace: &ExternalTrace) -> Vec<String> {
    let arrow = |&(from, to): &(u32, u32)| {
        let [from, to] = [from, to].map(|event| &trace.events()[event as usize]);
        format!("{} > {}: {}", trace.lanes()[from.lane as usize], trace.lanes()[to.lane as usize], to.label)
    };
    trace.messages().iter().map(arrow).collect()
}

#[test]
fn every_library_gives_the_same_arrows() {
    let go = r#"2024/01/31 12:00:00 Received {c1 n0 {"type":"broadcast","message":7,"msg_id":1}}
2024/01/31 12:00:00 Sent {"src":"n0","dest":"n1","body":{"message":7,"type":"gossip"}}
2024/01/31 12:00:00 Received {n0 n1 {"type":"gossip","message":7}}"#;
    let ruby = r#"Received {:dest=>"n0", :body=>{:type=>"broadcast", :message=>7, :msg_id=>1}, :src=>"c1", :id=>4}
Sent {:dest=>"n1", :src=>"n0", :body=>{:type=>"gossip", :message=>7}}
Received {dest: "n1", src: "n0", body: {type: "gossip", message: 7}, id: 5}"#;
    let python = "2024-01-31 12:00:00.1 Received\n{'body': {'message': 7, 'msg_id': 1, 'type': 'broadcast'},\n 'dest': 'n0',\n \
        'src': 'c1'}\nSent\n{'body': {'message': 7, 'type': 'gossip'}, 'dest': 'n1', 'src': 'n0'}\n\
        Received\n{'body': {'message': 7, 'type': 'gossip'}, 'dest': 'n1', 'src': 'n0'}\n";
    let javascript = r#"Got {"id":4,"src":"c1","dest":"n0","body":{"type":"broadcast","message":7,"msg_id":1}}
Sending {
  src: 'n0',
  dest: 'n1',
  body: { type: 'gossip', message: 7 }
}
Got {"id":5,"src":"n0","dest":"n1","body":{"type":"gossip","message":7}}"#;
    for log in [go, ruby, python, javascript] {
        let trace = open(log);
        assert_eq!(arrows(&trace), ["c1 > n0: broadcast 7 from c1", "n0 > n1: gossip 7 from n0"], "{log}");
        assert_eq!((trace.events().len(), trace.notes().len()), (4, 0), "{log}");
    }
}

#[test]
fn lost_messages_services_and_other_lines_are_shown() {
    let log = r#"starting
Sent {"src":"n0","dest":"n1","body":{"type":"ping"}}
Sent {"src":"n0","dest":"n1","body":{"type":"ping"}}
Sent {"src":"n0","dest":"lin-kv","body":{"type":"read","key":1,"msg_id":1}}
Received {n0 n1 {"type":"ping"}}
Sent {"src":"n1","dest":"lin-kv","body":{"type":"read","key":1,"msg_id":1}}
Sent {"src":"n1","dest":"n0","bo"#;
    let trace = open(log);
    assert_eq!(trace.lanes(), ["n0", "n1", "lin-kv for n0", "lin-kv for n1"]);
    assert_eq!(trace.notes(), ["a message was sent but never received"]);
    let words = |lane| trace.lane(lane).iter().map(|&event| &*trace.events()[event as usize].label);
    assert!(words(0).eq(["starting", "ping to n1", "ping to n1, never received", "read 1 to lin-kv"]));
    assert_eq!(trace.events().last().map(|event| (event.lane, event.line)), Some((1, 7)));
    for end in (0..log.len()).filter(|&end| Kind::of(&log[..end]) == Some(Kind::Maelstrom)) {
        open(&log[..end]);
    }
}

#[test]
fn other_logs_with_these_words_are_left_alone() {
    assert_eq!(Kind::of("A {\"A\": 1}\nSent {\"to\": \"B\"}\n"), Some(Kind::ShiViz));
    assert_eq!(Kind::of(&format!("Received {}", "{a: [".repeat(10_000))), None);
}

#[test]
fn a_forwarded_request_comes_from_the_node_that_forwarded_it() {
    let log = r#"Received {c1 n0 {"type":"read","msg_id":1}}
Sent {"src":"c1","dest":"n1","body":{"type":"read","msg_id":1}}
Received {c1 n1 {"type":"read","msg_id":1}}"#;
    assert_eq!(arrows(&open(log)), ["c1 > n0: read from c1", "n0 > n1: read from n0"]);
}
