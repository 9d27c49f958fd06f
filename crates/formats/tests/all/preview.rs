use lightcone_formats::import::Parser;
use lightcone_formats::import::preview::{DELIMITER, KNOWN, Line, LineKind, preview};

const LOG: &str = "alice {\"alice\": 1}\nasks for 90\n\nbob {\"bob\": 1, \"alice\": 1}\nlooks for 90 – füür\r\nnobody knows\n{\"bob\": 2} stray\n";

fn groups(line: &Line) -> Vec<(&str, &str)> {
    line.groups.iter().map(|(name, range)| (name.as_str(), &line.text[range.clone()])).collect()
}

#[test]
fn each_line_tells_what_was_found_on_it_or_why_it_is_left_out() {
    let lines = preview(LOG, 11, KNOWN[0].1, None).expect("an expression");
    assert_eq!(lines.iter().map(|line| line.number).collect::<Vec<_>>(), (11..=17).collect::<Vec<_>>());
    assert_eq!(groups(&lines[0]), [("host", "alice"), ("clock", "{\"alice\": 1}")]);
    assert_eq!(groups(&lines[1]), [("event", "asks for 90")]);
    assert_eq!(lines[2].kind, LineKind::Blank);
    assert_eq!(groups(&lines[4]), [("event", "looks for 90 – füür")]);
    assert_eq!(lines[4].kind, LineKind::Event);
    let why = |line: &Line| match &line.kind {
        LineKind::Unread(why) => why.clone(),
        other => panic!("{other:?}"),
    };
    assert!(why(&lines[5]).contains("no vector clock"), "{lines:?}");
    assert!(why(&lines[6]).contains("there is a clock"), "{lines:?}");
}

#[test]
fn what_is_no_clock_is_told_where_it_stands() {
    let lines =
        preview("A now\nhappens\n", 1, r"(?<host>\S*) (?<clock>.*)\n(?<event>.*)", None).expect("lines");
    assert!(matches!(&lines[0].kind, LineKind::Unread(why) if why.contains("no vector clock")), "{lines:?}");
    assert_eq!(lines[1].kind, LineKind::Event);
}

#[test]
fn a_bad_expression_is_refused_as_it_is_for_the_whole_log() {
    for pattern in ["(?<host>.*", "(?<host>.*) (?<clock>.*)", "("] {
        let refused = preview(LOG, 1, pattern, None).expect_err(pattern);
        assert_eq!(refused, Parser::new(pattern, None).expect_err(pattern));
    }
}

#[test]
fn expressions_mean_what_they_do_in_shiviz() {
    let groups = |event: &str| {
        let lines = preview("12:01 a-b.c {\"a-b.c\": 1} süß, {} and 7\n", 1, event, None).expect(event);
        groups(&lines[0]).into_iter().map(|(_, text)| text.to_owned()).collect::<Vec<_>>()
    };
    let all = ["a-b.c", "{\"a-b.c\": 1}", "süß, {} and 7"];
    assert_eq!(groups(r"(?<host>[\w-.]+) (?<clock>{.*?}) (?<event>[^\n]*)"), all);
    assert_eq!(groups(r"(?<host>\S+) (?<clock>{[^}]*}) (?<event>\D{2,}.*)$"), all);
    assert_eq!(
        groups(r"(?<host>\b[^\s\d]+) (?<clock>{.*?}) (?<event>s\W*)"),
        ["a-b.c", "{\"a-b.c\": 1}", "süß, {} "]
    );
}

#[test]
fn the_expression_that_fits_best_is_guessed() {
    let below = "asks\nalice {\"alice\": 1}\nlooks\nbob {\"bob\": 1}\n";
    let server = "10.0.0.1 5/27/2013 10:53:39 AM GET /timeline\nalice {\"alice\":1}\n";
    let akka = "[INFO] [10/13/2014 04:23:20.113] [x-4] [akka://x/user/node0] {\"node0\" : 1} Initiating\n";
    let last = "12:01 asks for {\"x\": \"y\"} alice {\"alice\": 1}\n12:02 looks bob {\"bob\": 1}\n12:03 waits bob {\"bob\": 2}\n";
    let found = |log: &str| {
        let parser = Parser::found(log).expect("an expression");
        KNOWN.iter().position(|&(_, event)| event == parser.event())
    };
    assert_eq!([LOG, below, server, last, akka].map(found), [0, 1, 3, 5, 6].map(Some));
    assert!(Parser::found("nothing to see\n").is_err());
}

#[test]
fn executions_are_parted() {
    let log = "=== one ===\nA {\"A\": 1}\nx\n=== two ===\nA {\"A\": 1}\ny\n";
    let lines = preview(log, 1, KNOWN[0].1, Some(DELIMITER)).expect("lines");
    let parts = lines.iter().filter(|line| line.kind == LineKind::Delimiter).map(|line| line.number);
    assert_eq!(parts.collect::<Vec<_>>(), [1, 4]);
}
