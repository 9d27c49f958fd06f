//! Tests that all parsers and checkers compare values by EDN's rules.

use lightcone_check::{Data, History, Model, Question, Verdict, judge, read, runs, write};

/// The successful operations of one client: (function, argument, result), in EDN.
type Calls<'a> = [(&'a str, &'a str, &'a str)];

/// The history as `history.edn`, as `history.txt`, and as the JSON lines that `lightcone history` makes of it.
fn histories(calls: &Calls<'_>) -> [History; 3] {
    let read = |line: &dyn Fn(&str, &str, &str) -> String| {
        let lines = calls.iter().map(|(f, asked, told)| line("invoke", f, asked) + &line("ok", f, told));
        read::history(lines.collect::<String>().as_bytes(), None).unwrap()
    };
    let edn = read(&|kind, f, value| format!("{{:process 0, :type :{kind}, :f :{f}, :value {value}}}\n"));
    let log = read(&|kind, f, value| format!("0\t:{kind}\t:{f}\t{value}\n"));
    let mut json = Vec::new();
    write::json_lines(&edn, &mut json).unwrap();
    [edn, log, read::history(&json, None).unwrap()]
}

fn verdicts(data: Data, calls: &Calls<'_>) -> Vec<(Model, Verdict)> {
    histories(calls)
        .iter()
        .flat_map(|history| judge(history, &Question::all(data)).unwrap().verdicts)
        .collect()
}

/// Returns the verdicts for histories that write `stored` and read back `returned`, over several data types.
fn round_trips(stored: &str, returned: &str) -> Vec<(Model, Verdict)> {
    let (write, append) = (format!("[[:w 1 {stored}]]"), format!("[[:append 1 {stored}]]"));
    let (read, list) = (format!("[[:r 1 {returned}]]"), format!("[[:r 1 [{returned}]]]"));
    [
        verdicts(Data::Register, &[("write", stored, stored), ("read", "nil", returned)]),
        verdicts(Data::Kv, &[("put", stored, stored), ("get", "nil", returned)]),
        verdicts(Data::Queue, &[("enqueue", stored, stored), ("dequeue", "nil", returned)]),
        verdicts(Data::Set, &[("add", stored, stored), ("read", "nil", &format!("#{{{returned}}}"))]),
        verdicts(Data::RwRegister, &[("txn", &write, &write), ("txn", "[[:r 1 nil]]", &read)]),
        verdicts(Data::ListAppend, &[("txn", &append, &append), ("txn", "[[:r 1 nil]]", &list)]),
    ]
    .concat()
}

#[test]
fn values_that_are_equal_in_edn_are_equal_for_every_checker() {
    for (stored, returned) in [
        ("#{1 2}", "#{2 1}"),
        ("#{#{:b :a} [1] \"c\" nil 1.5}", "#{1.5 nil \"c\" (1) #{:a :b}}"),
        ("{:a 1, #{1 2} 2}", "{#{2 1} 2, :a 1}"),
        ("[1 2 3]", "(1 2 3)"),
        (r#""\ud83d\ude00""#, "\"😀\""),
        (r"\u0041", r"\A"),
        ("5", "5N"),
        ("99999999999999999999999", "99999999999999999999999N"),
        ("0.0", "-0.0"),
        (":r", ":r"),
    ] {
        for (model, verdict) in round_trips(stored, returned) {
            assert_eq!(verdict.holds(), Some(true), "{stored} and {returned}, {model}: {verdict:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn slow_values_that_differ_in_edn_differ_for_every_checker() {
    let values = [
        "5",
        "\"5\"",
        "5.0",
        "5M",
        "true",
        "\"true\"",
        ":a",
        "\"a\"",
        "a",
        r"\a",
        "\":a\"",
        "#uuid \"a\"",
        r#""\u0000:a""#,
        "#{5}",
        "[5]",
        "\"[5]\"",
        "{5 1}",
        "{\"5\" 1}",
        "{:a 1}",
        "{\"a\" 1}",
        "{[5] 1}",
        "{#{5} 1}",
        r#""\ud83d\ude00""#,
        r#""\ud83d\ude01""#,
        r#""\ud83d""#,
        r#""\ud83e""#,
        ":w",
        "\"w\"",
    ];
    for (index, stored) in values.into_iter().enumerate() {
        for returned in values.into_iter().skip(index + 1).take(6) {
            for (model, verdict) in round_trips(stored, returned) {
                assert_eq!(verdict.holds(), Some(false), "{stored} and {returned}, {model}");
            }
        }
    }
}

#[test]
fn a_sentence_shows_how_two_values_differ() {
    let counter = verdicts(Data::Counter, &[("add", "5", "5"), ("read", "nil", "\"5\"")]);
    let bank =
        verdicts(Data::Bank, &[("transfer", "{:amount 5}", "{:amount 5}"), ("read", "nil", "{0 \"5\"}")]);
    let numbers = [round_trips("5", "\"5\""), counter, bank].concat();
    for (verdicts, shown) in [(numbers, "\"5\""), (round_trips(":a", "\"a\""), "\"a\"")] {
        for (model, verdict) in verdicts {
            let Verdict::Violated(evidence) = verdict else { panic!("{model}: {verdict:?}") };
            assert!(evidence.text.contains(shown), "{model}: {}", evidence.text);
        }
    }
}

/// Simulated runs write all numbers as strings.
#[test]
fn a_counter_may_write_all_its_numbers_as_texts() {
    for (sum, expected) in [("\"5\"", true), ("\"6\"", false), ("5", false)] {
        let verdicts = verdicts(Data::Counter, &[("add", "\"5\"", "\"5\""), ("read", "nil", sum)]);
        assert!(verdicts.iter().all(|(_, verdict)| verdict.holds() == Some(expected)), "{sum}: {verdicts:?}");
    }
}

#[test]
fn a_set_may_be_read_as_a_set_and_as_a_list() {
    let calls = [("add", "1", "1"), ("read", "nil", "#{1}"), ("read", "nil", "[1]"), ("read", "nil", "#{1}")];
    assert_eq!(runs::data(&histories(&calls)[0]), Some(Data::Set));
    assert!(verdicts(Data::Set, &calls).iter().all(|(_, verdict)| verdict.holds() == Some(true)));
}

#[test]
fn a_set_of_two_is_no_key_with_its_value() {
    let source = read::open(b"0 :invoke :write #{1 2}\n0 :ok :write #{1 2}\n", None).unwrap();
    assert_eq!((&source.file.history.operations[0].key, source.notes.len()), (&None, 0));
}

#[test]
fn reads_alone_tell_the_type_by_what_they_return() {
    for (returned, data) in [
        ("[]", Data::Set),
        ("#{}", Data::Set),
        ("0", Data::Counter),
        ("{0 5}", Data::Bank),
        ("nil", Data::RegisterMap),
    ] {
        let calls = [("read", "nil", returned); 2];
        assert!(histories(&calls).iter().all(|history| runs::data(history) == Some(data)), "{returned}");
        assert!(
            verdicts(data, &calls).iter().all(|(_, verdict)| verdict.holds() == Some(true)),
            "{returned}"
        );
    }
}
