//! Tests truncated and pathological files. Cost is measured as the parser's total and peak allocation.

#![allow(clippy::unwrap_used)]

use lightcone_check::read::{self, Format};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

const JSON: &str = r#"{"process":0,"type":"invoke","f":"write","value":{"a":["\u0001",-1.5]}}
{"process":"nemesis","type":"info","f":"start","value":null}
{"process":0,"type":"ok","f":"write","value":{"a":["\u0001",-1.5]}}
"#;

const EDN: &str = r#"{:process 0, :type :invoke, :f :write, :value {:a #{"\u00e9" \b}}}
{:process :nemesis, :type :info, :f :start, :value #inst "1"} ; c
#jepsen.history.Op{:process 0, :type :ok, :f :write, :value {:a #{"\u00e9" #_1 \b}}}
"#;

const LOG: &str = "INFO jepsen.util - 0\t:invoke\t:write\t{:a #{\"b\" 1}}
INFO jepsen.util - :nemesis\t:info\t:start\tnil
INFO jepsen.util - 0\t:ok\t:write\t{:a #{\"b\" 1}}
";

fn files() -> [(Format, String); 6] {
    let events: Vec<serde_json::Value> =
        JSON.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    [
        (Format::Jsonl, JSON.to_owned()),
        (Format::Jsonl, events.iter().map(|event| format!("{event:#}\n")).collect()),
        (Format::Jsonl, serde_json::to_string_pretty(&events).unwrap()),
        (Format::Edn, EDN.to_owned()),
        (Format::Edn, format!("[{}]", EDN.trim_end())),
        (Format::Etcd, LOG.to_owned()),
    ]
}

#[test]
fn a_history_that_is_cut_in_its_last_record_opens_with_a_warning() {
    for (_, file) in files() {
        let whole = file.trim_end();
        for end in whole.rfind("write").unwrap()..whole.len() {
            let cut = &whole[..end];
            let source = read::open(cut.as_bytes(), None).unwrap_or_else(|bad| panic!("{bad}: {cut}"));
            assert_eq!(source.file.history.operations.len(), 1, "{cut}");
            assert!(source.notes.iter().any(|note| note.contains("cut short")), "{cut}: {:?}", source.notes);
        }
        assert_eq!(read::open(whole.as_bytes(), None).unwrap().notes, [""; 0]);
    }
}

#[test]
fn a_result_at_the_very_end_of_a_log_may_be_cut() {
    let notes = |end: &str| {
        read::open(format!("0 :invoke :read nil\n0 :ok :read {end}").as_bytes(), None).unwrap().notes
    };
    for end in ["12", "ni", ""] {
        assert!(notes(end)[0].contains("cut short"), "{end}");
    }
    assert!(notes("12\n").is_empty() && notes("nil").is_empty() && notes("[12]").is_empty());
}

#[test]
fn a_record_that_is_broken_further_up_is_refused() {
    for (text, line) in [
        (EDN.replacen("#inst \"1\"}", "#inst \"1\"", 1), 4),
        (JSON.replacen("null}", "null", 1), 2),
        (JSON.replacen("null}", "[", 1), 2),
        (LOG.replacen("1}}", "1", 1), 1),
    ] {
        assert_eq!(read::open(text.as_bytes(), None).expect_err(&text).line, Some(line), "{text}");
    }
}

/// Asserts that parsing allocates memory in proportion to the text's size. Returns whether parsing succeeded.
fn assert_linear(text: &str, format: Format) -> bool {
    let mut is_read = false;
    let cost = allocation_counter::measure(|| is_read = read::open(text.as_bytes(), Some(format)).is_ok());
    let size = text.len() as u64 + 100;
    // The factors are large because 5 bytes of text can make a one-entry map of 700 bytes.
    assert!(
        cost.bytes_max < 400 * size && cost.bytes_total < 1_000 * size,
        "{cost:?} for {size} bytes: {text:.300}"
    );
    is_read
}

#[test]
fn mutated_files_cost_in_proportion_to_their_size() {
    const PAIRS: [(&str, &str); 9] = [
        ("[", "]"),
        ("{", " 1}"),
        ("{:a ", "}"),
        ("{\"a\":", "}"),
        ("#{", "}"),
        ("#{{", " \"\\\\\"}}"),
        ("#t ", ""),
        ("#_", ""),
        ("\"", "\""),
    ];
    let mut chance = Xoshiro256PlusPlus::seed_from_u64(36);
    for (format, file) in files() {
        let mut read = 0;
        for _ in 0..400 {
            let mut text = file.clone();
            for _ in 0..chance.random_range(1..=2) {
                let from = chance.random_range(0..text.len());
                let to = (from + chance.random_range(1..80)).min(text.len());
                let (open, close) = PAIRS[chance.random_range(0..PAIRS.len())];
                let times = chance.random_range(1..60);
                // Find a `1`, which can be replaced by any nested value.
                let one = text[from..].find('1').map_or(from, |at| from + at);
                match chance.random_range(0..5) {
                    0 => text.replace_range(from..to, " "),
                    1 => text.insert_str(to, &text[from..to].repeat(times)),
                    2 => text.insert_str(from, &open.repeat(times * 20)),
                    _ => text
                        .replace_range(one..=one, &format!("{}1{}", open.repeat(times), close.repeat(times))),
                }
            }
            read += u32::from(assert_linear(&text, format));
        }
        assert!(read > 10, "{read} were read of {file}");
    }
}

#[test]
fn maps_as_keys_and_faults_that_never_end_cost_in_proportion() {
    for field in ["x", "value"] {
        let keys = format!("{}:a{}", "{".repeat(120), " \"1\"}".repeat(120));
        assert!(assert_linear(
            &format!("{{:process 0 :type :invoke :f :write :{field} {keys}}}"),
            Format::Edn
        ));
    }
    let faults: String = (0..6_000).map(|number| format!(":nemesis :info :f{number} nil\n")).collect();
    assert!(assert_linear(&faults, Format::Etcd));
}
