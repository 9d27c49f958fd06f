use crate::common::{raft, run, troubled};
use lightcone_diagram::search::{Index, Query};
use lightcone_diagram::table::SORTS;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::words::sentence;
use lightcone_sim::{Ns, Session};

const END: Key = Key::end_of(Ns::ms(1_500));

fn found(session: &dyn Session, text: &str) -> Vec<EventId> {
    let query = Query::read(text, session).unwrap_or_else(|bad| panic!("{text}: {bad:?}"));
    Index::new(session, END).find(session, &query)
}

/// The offending part of a bad query, and the error message.
fn wrong(session: &dyn Session, text: &str) -> (String, String) {
    let bad = Query::read(text, session).expect_err(text);
    (text[bad.at].to_owned(), bad.text)
}

#[test]
fn words_stand_in_any_order_and_quoted_text_as_it_is() {
    let run = run(raft(1));
    let all = found(&*run, "");
    assert_eq!(all.len(), run.trace().order().len());
    let both = found(&*run, "ELECTION timeout");
    assert!(!both.is_empty());
    assert_eq!(both, found(&*run, "timeout election"));
    assert_eq!(both, found(&*run, "\"election timeout\""));
    assert!(found(&*run, "\"timeout election\"").is_empty());
    for id in &both {
        assert!(sentence(&*run, *id, END).to_lowercase().contains("election timeout"));
    }
    assert_eq!(found(&*run, "-election").len() + found(&*run, "election").len(), all.len());
}

#[test]
fn each_key_finds_what_it_says() {
    let run = run(troubled(1));
    let trace = run.trace();
    let holds = |text: &str, is: &dyn Fn(EventId) -> bool| {
        let hits = found(&*run, text);
        assert!(!hits.is_empty(), "{text}");
        let expected: Vec<EventId> = trace.order().iter().copied().filter(|&id| is(id)).collect();
        assert_eq!(hits, expected, "{text}");
    };
    let at = |id| trace.event(id).expect("it happened").at();
    let is_of = |id, sort: usize| SORTS[sort].1.contains(&trace.event(id).expect("it happened").kind);
    holds("host:a", &|id| id.node.to_string() == "A");
    holds("host:A,c -kind:message", &|id| {
        ["A", "C"].contains(&id.node.to_string().as_str()) && !is_of(id, 0)
    });
    holds("kind:timer after:500ms before:0.9s", &|id| {
        is_of(id, 1) && (Ns::ms(500)..Ns::ms(900)).contains(&at(id))
    });
    holds("kind:fault", &|id| is_of(id, 4));
    assert!(!found(&*run, "is:lost").is_empty());
    let requests = found(&*run, "is:request");
    let slowest = found(&*run, "is:slowest");
    assert!(slowest.len() == 1 && requests.contains(&slowest[0]));
    let long = found(&*run, "longer:1ms is:request");
    assert!(long.contains(&slowest[0]));
}

#[test]
fn an_arrow_finds_events_that_a_message_joins_and_a_double_one_what_can_have_caused_what() {
    let run = run(raft(1));
    let trace = run.trace();
    let joined = found(&*run, "election timeout -> host:b");
    let (timeouts, heard): (Vec<EventId>, Vec<EventId>) =
        joined.iter().copied().partition(|id| found(&*run, "\"election timeout\"").contains(id));
    assert!(!timeouts.is_empty() && !heard.is_empty(), "{joined:?}");
    for id in heard {
        let cause = trace.cause(id).expect("a message came");
        assert!(id.node.to_string() == "B" && timeouts.contains(&cause), "{id}");
    }
    // `=>` finds exactly the message events that causally follow a call.
    let calls = found(&*run, "kind:call");
    let caused = |id: EventId| calls.iter().any(|&call| trace.happens_before(call, id));
    let after = found(&*run, "kind:call => kind:message");
    let messages = found(&*run, "kind:message");
    assert!(messages.iter().any(|&id| caused(id)) && messages.iter().any(|&id| !caused(id)));
    assert!(messages.iter().all(|&id| caused(id) == after.contains(&id)));
    assert_eq!(wrong(&*run, "vote ->").0, "->");
    assert_eq!(wrong(&*run, "=> vote").0, "=>");
}

#[test]
fn a_wrong_question_is_told_with_its_place_and_what_would_be_right() {
    let run = run(raft(1));
    let (part, text) = wrong(&*run, "lease befor:12s");
    assert_eq!(part, "befor");
    assert!(text.contains("before:"), "{text}");
    let (part, text) = wrong(&*run, "host:zebra vote");
    assert_eq!(part, "zebra");
    assert!(text.contains("A, B, C"), "{text}");
    assert_eq!(wrong(&*run, "after:12").0, "12");
    assert_eq!(wrong(&*run, "longer:soon").0, "soon");
    assert_eq!(wrong(&*run, "vote \"lost lea").0, "\"lost lea");
    assert_eq!(wrong(&*run, "-is:").0, "is:");
    // These parse as plain text, despite their special characters.
    for text in ["http://a/b", "12:30", "\"befor:\"", "-", "é"] {
        assert!(Query::read(text, &*run).is_ok(), "{text}");
    }
}
