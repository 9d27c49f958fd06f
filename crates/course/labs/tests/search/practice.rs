use lightcone_labs::Practice;
use lightcone_labs::search::practice_topics;

#[test]
fn words_for_practice_find_its_page_and_no_topic() {
    for question in ["practice", "Practise", "pract", "exam", "practice exam questions", "quiz"] {
        assert_eq!(practice_topics(question), Some(Vec::new()), "{question}");
    }
}

#[test]
fn other_questions_find_no_practice() {
    for question in
        ["", "vector clocks", "example", "practical byzantine", "paxos in practice", "programming exercises"]
    {
        assert_eq!(practice_topics(question), None, "{question}");
    }
}

#[test]
fn a_topic_is_found_by_its_subject() {
    for (question, name) in [
        ("practise vector clocks", "vector"),
        ("two-phase commit exam questions", "2pc-vote"),
        ("quiz on linearisability", "linearizable"),
        ("Raft voting exercises", "raft-vote"),
    ] {
        assert_eq!(practice_topics(question).unwrap()[0].name(), name, "{question}");
    }

    for practice in Practice::all() {
        let topics = practice_topics(&format!("practise {}", practice.title())).unwrap();
        assert!(topics.iter().take(3).any(|&topic| topic == practice), "{}", practice.title());
    }
}
