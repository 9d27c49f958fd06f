//! Questions on Raft, Paxos and 2PC: their answers, their balance, and where wrong answers lead.

mod drawn;
mod oracle;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use lightcone_exercises::question::{Question, cases, judgements};
use lightcone_exercises::{AnyExercise, Assignment, Grader, HandIn, Mark, sheet};
use lightcone_labs::{Practice, Topic};
use lightcone_protocols::{all, find};
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario};
use serde_json::{Value, json};

fn question(topic: Topic, seed: usize) -> Question {
    Question::new(topic, seed as u64, all()).unwrap()
}

fn agrees_and_is_balanced(protocol: &str, oracle: fn(&Question) -> oracle::Key) {
    let topics = Topic::ALL.iter().filter(|topic| topic.protocol() == protocol).collect_vec();
    for &&topic in &topics {
        let questions =
            (1..=1000_usize.div_ceil(topics.len())).map(|seed| question(topic, seed)).collect_vec();
        let mut answers = BTreeMap::<&str, Vec<&str>>::new();
        for question in &questions {
            let key = oracle(question);
            assert!(!question.parts.is_empty() && !question.rule.is_empty(), "{}", question.case);
            for part in &question.parts {
                let (label, answer) = key.iter().find(|it| part.label.starts_with(it.0)).unwrap();
                assert_eq!(part.answer, *answer, "{}: {:#?}", question.case, question.table(true));
                answers.entry(label).or_default().push(&part.answer);
            }
        }

        let asked: BTreeSet<_> = questions.iter().map(|question| question.case).collect();
        assert_eq!(asked, cases(topic).into_iter().collect());
        // Parts that only one case asks, such as commitIndex after a restart, have one answer.
        for (label, answers) in answers.into_iter().filter(|(_, answers)| answers.len() * 3 > questions.len())
        {
            let (most, answer) = answers.iter().sorted().dedup_with_count().max().unwrap();
            assert!(
                most * 100 <= answers.len() * 60,
                "{topic:?}, {label}: {most} of {} are {answer}",
                answers.len()
            );
        }
    }
}

#[test]
fn a_thousand_raft_questions_agree_with_the_paper() {
    agrees_and_is_balanced("raft", oracle::raft);
}

#[test]
fn a_thousand_paxos_questions_agree_with_the_paper() {
    agrees_and_is_balanced("paxos", oracle::paxos);
}

#[test]
fn a_thousand_2pc_questions_agree_with_the_book() {
    agrees_and_is_balanced("2pc", oracle::two_phase_commit);
}

/// Hand-ins are graded by these. `RENEW_GOLDEN=1` adds lines to the file, but refuses to change one.
#[test]
fn a_topic_and_a_seed_always_give_the_same_question() {
    let mut lines = String::new();
    for &topic in Topic::ALL {
        for seed in (1..=cases(topic).len() as u64).chain([u64::MAX]) {
            let question = Question::new(topic, seed, all()).unwrap();
            let mut table = question.table(false).concat().join(" | ");
            if question.rows.is_empty() {
                table += &format!(" | {:?}", question.moves());
            }
            lines += &format!(
                "{} {seed}: {} | {table} => {:?}\n",
                topic.name(),
                question.heading,
                question.answers()
            );
        }
    }

    let recorded = include_str!("golden.txt");
    if let Some(lost) = recorded.lines().find(|&old| !lines.lines().any(|line| line == old)) {
        panic!(
            "hand-ins rely on this question, which has changed. Put further cases into another topic.\n{lost}"
        );
    }

    if std::env::var_os("RENEW_GOLDEN").is_some() {
        return std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/questions/golden.txt"), lines)
            .unwrap();
    }
    itertools::assert_equal(lines.lines(), recorded.lines());
}

#[test]
fn only_the_answer_of_a_broken_variant_leads_to_damage() {
    let mut found = BTreeSet::new();
    for &topic in Topic::ALL {
        for question in (1..=cases(topic).len()).map(|seed| question(topic, seed)) {
            assert!(question.damage(&question.answers(), all()).is_none(), "{}", question.case);

            let mut damages = Vec::new();
            for (index, part) in question.parts.iter().enumerate() {
                for choice in &part.choices {
                    let mut answers = question.answers();
                    answers[index].clone_from(choice);
                    damages.extend(question.damage(&answers, all()));
                }
            }
            let Some(damage) = damages.into_iter().at_most_one().unwrap() else { continue };
            assert!([360, 860].iter().all(|&width| damage.picture(width).unwrap().contains("violation")));
            found.insert((topic.name(), question.case));
        }
    }
    assert_eq!(found.len(), 13, "{found:?}");
    // A variant goes wrong in these too, but nothing comes of it.
    for harmless in ["Entries from the leader before you", "The most frequent value is not the latest"] {
        assert!(found.iter().all(|it| it.1 != harmless));
    }
}

#[test]
fn each_student_gets_other_questions_and_a_mark_for_them() {
    let assignment = Assignment::read(
        "assignment 1\ntitle Week 7\nexercise Raft-Vote\nexercise lamport\nexercise raft-vote",
    )
    .unwrap();
    let grader = Grader::new(assignment.clone(), BTreeMap::new(), all()).unwrap();
    let ids = grader.items.iter().map(|item| item.id.as_str()).collect_vec();
    assert_eq!(ids, ["exercise raft-vote 1", "exercise lamport 1", "exercise raft-vote 2"]);

    let item = &grader.items[0];
    let [ada, bo] = ["Ada", "Bo"].map(|name| grader.question(item, name).unwrap());
    let mark = |answers| {
        let work =
            HandIn { name: "ada".into(), answers: [(item.id.clone(), answers)].into(), ..HandIn::default() };
        grader.mark(item, &work).mark
    };
    assert_eq!(mark(ada.answers()), Mark::Right);
    assert!(matches!(mark(bo.answers()), Mark::Wrong(why) if why.starts_with(ada.case)));
    assert!(matches!(mark(ada.answers()[..2].to_vec()), Mark::Wrong(why) if why.contains("votedFor")));
    assert_eq!(mark(Vec::new()), Mark::Missing);

    assert!(
        Grader::new(assignment, BTreeMap::new(), &[ProtocolEntry::elsewhere("raft", "Raft", "")]).is_err()
    );
    assert!(Practice::named("raft-vote", Some(4)).unwrap_err().contains("no size"));
    assert!(Practice::named("raft-votes", None).unwrap_err().contains("did you mean `raft-vote`"));
}

#[test]
fn only_the_key_of_a_sheet_has_the_rule() {
    let exercise = AnyExercise::new(Practice::named("raft-vote", None).unwrap(), 1, all()).unwrap();
    let [sheet, key] =
        [sheet::Side::Sheet, sheet::Side::Key { seed: 1 }].map(|side| sheet::svg(&exercise, 1, side));
    assert!(sheet.contains("grant / refuse") && !sheet.contains("Compare the last"));
    assert!(key.contains(">You reply: refuse<") && key.contains("Compare the last"));
}

/// The verdicts on a typed state, with one field given for each server.
fn judged(protocol: &str, field: &str, texts: &[&str], down: &[NodeId]) -> Option<Vec<String>> {
    let mut scenario = Scenario { until: Ns::ZERO, ..Scenario::new(protocol, texts.len() as u16) };
    let start: Value =
        (0..).zip(texts).map(|(it, text)| (NodeId::server(it).to_string(), json!({ field: text }))).collect();
    scenario.params.insert("start".into(), start);

    let mut session = (find(protocol).unwrap().start)(scenario).unwrap();
    session.run_until(Ns::ZERO, u64::MAX);
    Some(judgements(&*session, down)?.1.into_iter().map(|part| part.answer).collect())
}

#[test]
fn a_typed_state_is_judged_unless_it_breaks_an_invariant() {
    let raft = |logs: &[&str]| judged("raft", "log", logs, &[]);
    let figure_8c = raft(&["1 2 4", "1 2", "1 2", "1", "1 3"]).unwrap();
    assert_eq!(figure_8c, ["A; B; C; E", "entry 1 (term 1)"]);
    let figure_8e = raft(&["1 2 4", "1 2 4", "1 2 4", "1", "1 3"]).unwrap();
    assert_eq!(figure_8e, ["A; B; C", "entry 1 (term 1); entry 2 (term 2); entry 3 (term 4)"]);
    assert_eq!(raft(&["1 3", "2 3", "1"]), None);

    assert_eq!(raft(&["1 1", "1 1", "1", "1"]).unwrap(), ["A; B", "entry 1 (term 1); entry 2 (term 1)"]);

    let paxos = |accepted: &[&str]| judged("paxos", "accepted", accepted, &[]).unwrap();
    assert_eq!(paxos(&["1.A foo", "1.A foo", "none"]), ["yes", "foo"]);
    assert_eq!(paxos(&["1.A foo", "2.B foo", "none"]), ["not decided", "foo"]);
    assert_eq!(paxos(&["1.A foo", "none", "none"]), ["no", "foo; any other value"]);

    let voting = judged("2pc", "log", &["start-2pc t1", "yes t1", ""], &[]).unwrap();
    assert_eq!(voting[1..], ["neither, and must wait", "go on with the vote, or abort"]);

    let logs = ["start-2pc t1, commit t1, abort t2", "yes t1, abort t2"];
    assert_eq!(judged("2pc", "log", &logs, &[]).unwrap(), ["only commit"]);
    assert_eq!(judged("2pc", "log", &logs, &[NodeId::server(0)]).unwrap(), ["neither, and must wait"]);
}
