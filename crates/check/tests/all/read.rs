use std::cell::RefCell;
use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;
use lightcone_check::read::{self, Format};
use lightcone_check::{Budget, Data, History, OpStatus, Question, judge, runs, write};
use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};
use lightcone_test_data::{is_sample, sample};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde_json::{Value, json};

#[test]
fn every_history_of_the_index_is_read() {
    let Some(folder) = lightcone_test_data::find("histories") else { return };
    let index = std::fs::read_to_string(folder.join("index.jsonl")).unwrap();
    let mut files = 0;
    for entry in index.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()) {
        let name = entry["file"].as_str().unwrap();
        let bytes = std::fs::read(folder.join(name)).unwrap();
        let history = read::history(&bytes, None).unwrap_or_else(|error| panic!("{name}: {error}"));
        let nemesis = if name == "other/bank.jsonl" { 38 } else { 0 };
        assert_eq!(history.times.len() as u64 + nemesis, entry["events"].as_u64().unwrap(), "{name}");
        files += 1;
    }
    assert!(files >= 398, "{files} files");
}

fn history(text: &str) -> History {
    read::history(text.as_bytes(), None).unwrap_or_else(|error| panic!("{text}: {error}"))
}

fn refused(text: &str) -> String {
    let error = read::history(text.as_bytes(), None).expect_err(text).to_string();
    assert!(!error.contains(char::is_control), "{error:?}");
    error
}

const JSONL: &str = r#"{"index":0,"process":0,"type":"invoke","f":"write","value":1,"time":5}
{"index":1,"process":1,"type":"invoke","f":"cas","value":[1,2]}
{"index":2,"process":0,"type":"ok","f":"write","value":1}
{"index":3,"process":0,"type":"invoke","f":"read","value":null}
{"index":4,"process":1,"type":"info","f":"cas","value":null,"error":"timeout"}
{"index":5,"process":0,"type":"ok","f":"read","value":2}
"#;

const EDN: &str = r#"{:index 0, :time 5, :process 0, :type :invoke, :f :write, :value 1}
#jepsen.history.Op{:index 1, :process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 0, :type :ok, :f :write, :value 1} ; told
{:process 0, :type :invoke, :f :read, :value nil}
{:process 1, :type :info, :f :cas, :value [1 2], :error [:timeout #object[a.B 0x12 "x\"}"]]}
#_{:process 7} {:process 0, :type :ok, :f :read, :value 2}
"#;

const ETCD: &str = "INFO  jepsen.util - 0\t:invoke\t:write\t1
INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]
INFO  jepsen.util - 0\t:ok\t:write\t1
INFO  jepsen.util - 0\t:invoke\t:read\tnil
INFO  jepsen.util - 1\t:info\t:cas\t:timed-out
INFO  jepsen.util - 0\t:ok\t:read\t2
";

const KV: &str = r#"{:process 0, :type :invoke, :f :append, :key "0", :value "x 0 0 y"}
{:process 0, :type :ok, :f :append, :key "0", :value "x 0 0 y"}
{:process 1, :type :invoke, :f :get, :key "0", :value nil}
{:process 1, :type :ok, :f :get, :key "0", :value "x 0 0 y"}
"#;

const TXN: &str = r#"{"index":0,"process":0,"type":"invoke","f":"txn","value":[["append","x",1],["r","y",null]]}
{"index":1,"process":1,"type":"invoke","f":"txn","value":[["append","y",1],["r","x",null]]}
{"index":2,"process":0,"type":"ok","f":"txn","value":[["append","x",1],["r","y",[]]]}
{"index":3,"process":1,"type":"ok","f":"txn","value":[["append","y",1],["r","x",[]]]}
{"index":4,"process":0,"type":"invoke","f":"txn","value":[["r","x",null],["r","y",null]]}
{"index":5,"process":0,"type":"ok","f":"txn","value":[["r","x",[1]],["r","y",[1]]]}
"#;

#[test]
fn one_history_is_the_same_in_three_formats() {
    let expected = history(JSONL);
    let [write, cas, read] = &expected.operations[..] else { panic!("{expected:?}") };
    assert_eq!((write.f.as_str(), &write.asked, write.began, write.ended), ("write", &json!(1), 0, Some(2)));
    assert_eq!((&cas.asked, cas.outcome, cas.ended), (&json!([1, 2]), OpStatus::Unknown, None));
    assert_eq!((read.index, read.outcome, &read.told), (3, OpStatus::Ok, &json!(2)));
    assert_eq!(expected.times, [Some(5), None, None, None, None, None]);
    assert_eq!(history(EDN), expected);
    assert_eq!(history(&format!("[{EDN}]")), expected, "all in one vector");
    let untimed = History { times: vec![None; 6], ..expected };
    assert_eq!(history(ETCD), untimed);
}

#[test]
fn an_array_of_events_is_read_however_it_is_laid_out() {
    let expected = history(JSONL);
    let events: Vec<&str> = JSONL.lines().collect();
    assert_eq!(history(&format!("[{}]", events.join(","))), expected, "on one line");
    assert_eq!(history(&format!("[\n  {}\n]\n", events.join(",\n  "))), expected, "an event a line");
    let whole: Value = serde_json::from_str(&format!("[{}]", events.join(","))).unwrap();
    let pretty = serde_json::to_string_pretty(&whole).unwrap();
    assert_eq!(history(&pretty), expected, "a field a line");
    assert_eq!(read::file(pretty.as_bytes(), None).unwrap().lines[..2], [2, 10], "{pretty}");

    let bare = pretty.replace("\"f\": \"read\"", "\"f\": read");
    assert!(refused(&bare).contains(": no JSON from column 10 on ("), "{}", refused(&bare));
    let after = format!("[{}\n] what", events[0]);
    assert_eq!(refused(&after), "line 2: `what` stands behind the end of the history");
}

#[test]
fn a_nemesis_is_no_client() {
    let read = history(
        "{:process :nemesis, :type :info, :f :start, :value nil}
         {:process 3, :type :invoke, :f :read, :value nil}
         {:process :nemesis, :type :info, :f :start, :value [:isolated {:n1 #{:n2}}]}",
    );
    assert_eq!((read.operations.len(), read.processes[0].as_str(), read.times.len()), (1, "3", 1));
    assert_eq!(read.operations[0].index, 1, "by its place in the file, where that says nothing else");
    let log =
        history("INFO jepsen.util - :nemesis\t:info\t:start\tnil\nINFO jepsen.util - 3\t:invoke\t:read\tnil");
    assert_eq!(log.operations, read.operations);
}

#[test]
fn keys_of_independent_objects_are_taken_out_of_the_values() {
    let many = history(
        "{:process 0, :type :invoke, :f :read, :value [4 nil]}
         {:process 0, :type :ok, :f :read, :value [4 7]}
         {:process 1, :type :invoke, :f :cas, :value [5 [1 2]]}
         {:process 1, :type :fail, :f :cas, :value [5 [1 2]]}",
    );
    let [read, cas] = &many.operations[..] else { panic!("{many:?}") };
    assert_eq!((read.key.as_deref(), &read.asked, &read.told), (Some("4"), &Value::Null, &json!(7)));
    assert_eq!((cas.key.as_deref(), &cas.asked), (Some("5"), &json!([1, 2])));

    let one = history("{:process 0, :type :invoke, :f :cas, :value [1 2]}");
    assert_eq!((one.operations[0].key.as_deref(), &one.operations[0].asked), (None, &json!([1, 2])));
    let txn = history("{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 3]]}");
    assert_eq!(txn.operations[0].asked, json!([["r", 1, null], ["append", 2, 3]]));
}

#[test]
fn values_of_edn_become_those_of_json() {
    let value = |edn: &str| {
        let read = history(&format!("{{:process 0 :type :invoke :f :add :value {edn}}}"));
        read.operations[0].asked.clone()
    };
    for (edn, json) in [
        (r#""a\"b\n\u00e9""#, json!("a\"b\né")),
        ("-12", json!(-12)),
        ("18446744073709551615N", json!(u64::MAX)),
        ("99999999999999999999999N", json!("99999999999999999999999N")),
        ("1.5", json!(1.5)),
        ("2.5M", json!("2.5M")),
        ("(1 :a b)", json!([1, "a", "b"])),
        ("#{}", json!([])),
        ("{0 10, :x nil}", json!({"0": 10, "x": null})),
        ("#:a{:x {:y 1}, :b/y 2, :_/z 3, s 4}", json!({"a/x": {"y": 1}, "b/y": 2, "z": 3, "a/s": 4})),
        (r#"#:a {"x" 1, -2 2, true 3}"#, json!({"x": 1, "-2": 2, "true": 3})),
        (r#"#inst "2026""#, json!("2026")),
        (r"[\a \) true ##NaN]", json!(["a", ")", true, "##NaN"])),
    ] {
        assert_eq!(value(edn), json, "{edn}");
    }
}

#[test]
fn a_namespaced_map_equals_its_long_form() {
    let short = history("#:op{:process 0 :type :invoke :f :write :value #:a{:x 1}}");
    assert_eq!(short, history("{:process 0 :type :invoke :f :write :value {:a/x 1}}"));
}

#[test]
fn an_error_names_the_line_and_the_reason() {
    for (text, expected) in [
        ("{\"process\":0}\n", "line 1: `type` is missing; it must be invoke, ok, fail or info"),
        (
            "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n{\"process\":0,\"type\":\"invoke\",\"f\":\"write\"}",
            "line 2: process 0 begins `write`, and its `read` of line 1 has not ended; a process has one open operation at most",
        ),
        (
            "\n{\"process\":0,\"type\":\"ok\",\"f\":\"read\"}\n{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}",
            "line 2: process 0 ends `read`, and it has begun nothing that could end",
        ),
        (
            &ETCD.replace("0\t:ok\t:read", "1\t:ok\t:cas"),
            "line 6: process 1 ends `cas`, and it has begun nothing",
        ),
        (
            &JSONL.replace("\"ok\",\"f\":\"read\"", "\"ok\",\"f\":\"write\""),
            "line 6: process 0 ends `write`, and what it began",
        ),
        (&JSONL.replace("\"value\":2}", "\"value\":2]"), "line 6: no JSON from column"),
        ("{:process 0\n :type}", "line 2: nothing follows the key `type`; a value must"),
        (
            "[{:process 0, :type :invoke, :f :read\n",
            "line 2: the text ends before the `{` of line 1 has its `}`",
        ),
        ("{:process 0 ]", "line 1: `]` stands where the `{` of line 1 wants its `}`"),
        ("hello\n", "line 1: `hello` begins no history"),
    ] {
        let error = refused(text);
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_what_would_take_all_memory_is_refused() {
    let mut bomb = GzEncoder::new(Vec::new(), Compression::fast());
    let zeros = vec![b' '; 1 << 20];
    (0..129).for_each(|_| bomb.write_all(&zeros).unwrap());
    let bomb = bomb.finish().unwrap();
    assert!(bomb.len() < 2 << 20);
    let error = read::history(&bomb, None).unwrap_err().to_string();
    assert_eq!(error, "this is more than the 128 MB that are read");
    let deep = "[".repeat(1 << 20);
    assert_eq!(refused(&format!("{{:value {deep}")), "line 1: more than 127 values stand in one another");
    assert_eq!(
        refused(&format!("{{:value {}", "#_".repeat(1 << 20))),
        "line 1: more than 127 values stand in one another"
    );
    assert!(refused(&format!("{{\"value\":{deep}")).contains("recursion limit exceeded"));
    let wide = "{},".repeat(1_000_000);
    assert!(refused(&format!("{{:value [{wide}")).starts_with("line 1: an event has more than"));
    assert!(refused(&format!("{{\"value\":[{wide}")).starts_with("line 1: up to here there are more than"));
}

#[test]
fn what_is_written_is_read_as_the_same_history() {
    let expected = history(JSONL);
    let mut lines = Vec::new();
    write::json_lines(&expected, &mut lines).unwrap();
    let mut again = read::history(&lines, None).unwrap();
    // The writer omits the `info` line, which shifts later positions. Undo that shift before comparing.
    again.times.insert(4, None);
    again.operations[2].ended = Some(5);
    assert_eq!(again, expected);
}

struct FileMutator {
    chance: Xoshiro256PlusPlus,
    good: Vec<Vec<u8>>,
}

impl FileMutator {
    /// Tokens to insert: common ones, and ones that tend to break parsers.
    const WORDS: [&str; 28] = [
        "{",
        "}",
        "[",
        "]",
        "(",
        ")",
        "\"",
        "\\",
        "\\u12",
        "#",
        "#_",
        "#{",
        ":",
        ",",
        "\n",
        "\t",
        "nil",
        "null",
        "-1",
        "1e999",
        "99999999999999999999",
        ":invoke",
        ":ok",
        "info",
        "\"txn\"",
        "é",
        "\u{0}",
        "[[\"r\",\"x\",null]]",
    ];

    fn below(&mut self, end: usize) -> usize {
        self.chance.random_range(0..end.max(1))
    }

    fn part(&mut self, of: &[u8]) -> std::ops::Range<usize> {
        let from = self.below(of.len());
        from..(from + self.below(60)).min(of.len())
    }

    /// Changes random digits. The file usually still parses, but may describe an impossible history.
    fn renumber(&mut self, file: &mut [u8]) {
        for _ in 0..=self.below(4) {
            let from = self.below(file.len());
            if let Some(digit) = file[from..].iter_mut().find(|byte| byte.is_ascii_digit()) {
                *digit = b'0' + self.below(4) as u8;
            }
        }
    }

    fn file(&mut self) -> Vec<u8> {
        let which = self.below(self.good.len());
        let mut file = self.good[which].clone();
        if self.below(4) == 0 {
            self.renumber(&mut file);
            return file;
        }
        for _ in 0..=self.below(4) {
            let (part, word) = (self.part(&file), Self::WORDS[self.below(Self::WORDS.len())].as_bytes());
            match self.below(9) {
                0 => file.truncate(part.start),
                1 => drop(file.drain(part)),
                2 => drop(file.splice(part.start..part.start, word.iter().copied())),
                3 => drop(file.splice(part.clone(), word.iter().copied())),
                4 => file.extend_from_within(part),
                5 => drop(file.splice(part.start..part.start, word.repeat(200))),
                6 => {
                    let which = self.below(self.good.len());
                    let other = self.good[which].clone();
                    let taken = self.part(&other);
                    file.splice(part, other[taken].iter().copied());
                }
                7 => file.iter_mut().skip(part.start).take(3).for_each(|byte| *byte = self.chance.random()),
                _ => {
                    let (line, other) = (self.below(12), self.below(12));
                    let mut lines: Vec<&[u8]> = file.split(|&byte| byte == b'\n').collect();
                    if line.max(other) < lines.len() {
                        lines.swap(line, other);
                    }
                    file = lines.join(&b'\n');
                }
            }
        }
        file
    }
}

fn packed(text: &[u8]) -> Vec<u8> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
    packer.write_all(text).expect("memory takes it");
    packer.finish().expect("memory takes it")
}

#[test]
fn sweep_spoiled_files_are_read_or_refused_in_a_sentence() {
    let mut good: Vec<Vec<u8>> = [JSONL, EDN, ETCD, KV, TXN].map(|text| text.as_bytes().to_vec()).to_vec();
    good.extend([packed(JSONL.as_bytes()), packed(TXN.as_bytes())]);
    for file in &good {
        assert!(read::history(file, None).is_ok(), "{}", String::from_utf8_lossy(file));
    }
    let mut spoiler = FileMutator { chance: Xoshiro256PlusPlus::seed_from_u64(6), good };
    let all: Vec<Data> = Data::all().collect();
    let budget = Budget { steps: 200, bytes: 1 << 20 };
    let (mut refused, mut judged) = (0, 0);
    for round in sample(0..12_000) {
        let file = spoiler.file();
        let format =
            [None, None, None, Some(Format::Jsonl), Some(Format::Edn), Some(Format::Etcd)][round % 6];
        match read::history(&file, format) {
            Err(error) => {
                let sentence = error.to_string();
                let is_one =
                    !sentence.contains(char::is_control) && (10..400).contains(&sentence.chars().count());
                assert!(is_one, "{sentence:?}");
                refused += 1;
            }
            Ok(history) => {
                let any = all[spoiler.below(all.len())];
                let data = runs::data(&history).filter(|_| round % 4 > 0).unwrap_or(any);
                let question = Question { budget, ..Question::all(data) };
                judged += u32::from(judge(&history, &question).is_ok());
            }
        }
    }
    println!("{refused} refused, {judged} judged");
    assert!(is_sample() || refused > 8_000 && judged > 350, "{refused} refused, {judged} judged");
}

#[test]
fn a_long_history_of_any_format_pauses_with_a_growing_share() {
    let json = |kind| json!({ "process": 0, "type": kind, "f": "write", "value": 1 });
    let calls = [
        format!("{}\n{}\n", json("invoke"), json("ok")),
        "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n"
            .to_owned(),
        "INFO  jepsen.util - 0 :invoke :write 1\nINFO  jepsen.util - 0 :ok :write 1\n".to_owned(),
    ];
    let mut texts = calls.map(|call| call.repeat(5_000)).to_vec();
    texts.push(format!("[{}]", texts[0].trim_end().replace('\n', ",")));

    for text in texts {
        let shares = RefCell::new(Vec::new());
        let pause: Pause<'_> = &|done, all| {
            shares.borrow_mut().push(100 * done / all);
            NO_PAUSE(done, all)
        };
        let source = at_once(read::open_with_pauses(text.as_bytes(), None, pause)).unwrap();
        assert_eq!(source.file.history.operations.len(), 5_000);

        let shares = shares.take();
        assert!(shares.len() >= 5 && shares.is_sorted_by(|a, b| a < b), "{shares:?}");
        assert!((80..100).contains(shares.last().unwrap()), "{shares:?}");
    }
}
