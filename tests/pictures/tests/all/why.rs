//! The answers to “Why?”, read as a student reads them, against the trace's records.

use std::collections::BTreeMap;

use lightcone_formats::link::{from_fragment, quiet};
use lightcone_protocols::{all, find};
use lightcone_sim::ask::{Answer, LaneAnswer, Question, Subject};
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::program;
use lightcone_sim::session::Condition;
use lightcone_sim::story::Story;
use lightcone_sim::trace::{FateKind, Trace};
use lightcone_sim::{Action, NodeId, Ns, Scenario, Session, words};
use lightcone_tests::random::Random;
use lightcone_tests::run::run;

/// A lane's words, and the fate that they claim for a message. The first match counts.
const CLAIMS: [(&str, FateKind); 13] = [
    ("was down when", FateKind::ToCrashed),
    ("was lost: the link was cut", FateKind::Cut),
    ("was lost: ", FateKind::ToCrashed),
    ("” was lost", FateKind::Dropped),
    ("; its answer was lost", FateKind::Dropped),
    ("is on its way", FateKind::InFlight),
    ("is held back", FateKind::InFlight),
    ("” waits: ", FateKind::InFlight),
    ("counted: it sent", FateKind::Delivered),
    ("” ended the wait", FateKind::Delivered),
    ("answered “", FateKind::Delivered),
    ("got “", FateKind::Delivered),
    ("refused: ", FateKind::Delivered),
];

fn why(session: &dyn Session, story: &Story, subject: Subject, now: Key) -> Answer {
    let answer = Question::Why(subject).answer(session, story, now);
    answer.unwrap_or_else(|| panic!("{}: no answer for {subject:?} at {now}", session.scenario().protocol))
}

pub fn faulty_runs() -> impl Iterator<Item = Box<dyn Session>> {
    let own = find(program::NAME).expect("the protocol of programs");
    let source = include_str!("../../../../crates/inputs/javascript/programs/abd-await.js");
    let taught = ["raft", "paxos", "2pc", "3pc", "abd", "vr", "multi_paxos"]
        .into_iter()
        .filter_map(find)
        .cycle()
        .take(42);
    let built_in = all().iter().chain(taught).map(|entry| ((entry.scenario)(None), entry.info.ops));
    let programs = std::iter::repeat_n((program::scenario(own, source), &["get x"][..]), 4);

    built_in.chain(programs).zip(0..).map(|((usual, ops), seed)| {
        let mut scenario =
            Scenario { seed, until: usual.until.min(Ns::ms(1_500)), script: Vec::new(), ..usual };
        scenario.network.loss_ppm = 100_000;
        scenario.network.duplicate_ppm = if seed % 3 == 0 { 0 } else { 250_000 };
        let calm = run(&scenario);
        Random::new(seed).add_faults(&mut scenario, &*calm, ops);

        // A server pauses while it handles the first call.
        let request = calm.trace().messages().find(|(id, it)| id.node.is_client() && it.fate.event > 0);
        if let Some((_, request)) = request.filter(|_| seed % 2 == 0) {
            let [from, to] = [1, 400].map(|ms| (request.fate.at.0 + Ns::ms(ms)).min(scenario.until));
            scenario.push(from, Action::Pause { node: request.to, vm: false });
            scenario.push(to, Action::Resume { node: request.to });
        }
        run(&scenario)
    })
}

fn has_happened(trace: &Trace, event: EventId, now: Key) -> bool {
    trace.event(event).is_some_and(|it| it.key <= now)
}

/// `None` before the message is sent.
fn fate(trace: &Trace, id: MsgId, now: Key) -> Option<FateKind> {
    trace.sender(id).filter(|&sender| has_happened(trace, sender, now))?;
    let message = trace.message(id)?;
    let is_over = match message.fate.kind {
        FateKind::Delivered => {
            has_happened(trace, EventId { node: message.to, index: message.fate.event }, now)
        }
        _ => message.fate.lost.min(message.fate.at) <= now.instant(),
    };
    Some(if is_over { message.fate.kind } else { FateKind::InFlight })
}

/// Whether a message that is said to travel has arrived, or one that is said to be lost has a twin that got through.
fn is_misleading(session: &dyn Session, id: MsgId, words: &str, now: Key) -> bool {
    let trace = session.trace();
    let message = trace.message(id).expect("a message");
    let request = |id| trace.received_at(trace.sender(id)?).next().map(MsgId::original);
    let is_twin = |other: MsgId| {
        other.original() == id.original()
            || request(id).is_some()
                && request(other) == request(id)
                && request(id).is_some_and(|it| it.node == message.to)
                && session.message(other).expect("a message").label
                    == session.message(id).expect("a message").label
    };

    let mut on_link = trace.messages().filter(|(other, it)| other.node == id.node && it.to == message.to);
    words.contains(" way") && message.arrived <= now.at
        || words.contains("lost")
            && on_link
                .any(|(other, _)| fate(trace, other, now) == Some(FateKind::Delivered) && is_twin(other))
}

/// The kind of each claim in the sentence of a wait, and whether it holds for all nodes that it names.
fn judge_sentence(session: &dyn Session, answer: &Answer, now: Key) -> Vec<(String, bool)> {
    let trace = session.trace();
    let judge = |clause: &str| {
        let clause =
            clause.trim().replace(" are ", " is ").replace(" were ", " was ").replace("their", "its");
        let words = ["is paused", "is down", "is on its way", "was lost", "was cut"]
            .into_iter()
            .find(|it| clause.ends_with(it))?;
        let is_named = |&node: &NodeId| {
            clause.split([' ', ',', '\'']).any(|word| word == words::name(session.scenario(), node))
        };
        let has_message = |node: NodeId, fates: &[FateKind]| {
            answer.messages.iter().any(|&id| {
                node == if clause.contains("answer") {
                    id.node
                } else {
                    trace.message(id).expect("a message").to
                } && fates.contains(&fate(trace, id, now).expect("a message"))
                    && !is_misleading(session, id, words, now)
            })
        };

        let holds = trace.nodes().iter().filter(is_named).all(|node| match words {
            "is paused" => session.node(node, now).expect("a node").condition == Condition::Paused,
            "is down" => trace.status(node, now).is_none(),
            "is on its way" => has_message(node, &[FateKind::InFlight]),
            "was cut" => has_message(node, &[FateKind::Cut]),
            _ => has_message(node, &[FateKind::Dropped, FateKind::Cut, FateKind::ToCrashed]),
        });
        Some((format!("sentence {words}"), holds))
    };

    // The first sentence names the wait. One that quotes a message is also a lane's.
    let causes = answer
        .sentence
        .split(". ")
        .skip(1)
        .filter(|it| answer.title == "Why not?" && !it.contains(['“', ':']));
    causes.flat_map(|it| it.trim_end_matches('.').split(';')).filter_map(judge).collect()
}

/// The kind of a lane's claim, and whether a message with the quoted label bears it out. A wait, and a counted reply, must light that message.
fn judge(session: &dyn Session, answer: &Answer, lane: &LaneAnswer, now: Key) -> Option<(String, bool)> {
    let trace = session.trace();
    let text = &lane.text;
    if text.starts_with("is down") && trace.status(lane.node, now).is_some() {
        return Some(("down".to_owned(), false));
    }

    let &(words, claimed) = CLAIMS.iter().find(|(words, _)| text.contains(words))?;
    let own = format!("{}'s “", words::name(session.scenario(), lane.node));
    let is_answer = ["its answer", "its “", "it sent", "answered “"].iter().any(|it| text.contains(it))
        || text.starts_with(&own);
    let label = text.split(['“', '”', '…']).nth(1).filter(|_| !text.contains("refused")).unwrap_or_default();
    let holds = trace.messages().any(|(id, message)| {
        lane.node == if is_answer { id.node } else { message.to }
            && (answer.title == "Why?" && !matches!(words, "counted: it sent" | "” ended the wait")
                || answer.messages.contains(&id))
            && fate(trace, id, now) == Some(claimed)
            && !is_misleading(session, id, words, now)
            && session.message(id).is_some_and(|it| it.label.replace(['“', '”'], "").starts_with(label))
    });

    // A proposer may refuse itself, without a message.
    let is_own_refusal = words == "refused: " && answer.events.iter().any(|it| it.node == lane.node);
    Some((format!("{} {words}", if is_answer { "answer" } else { "request" }), holds || is_own_refusal))
}

/// Some steps, each at its own moment, and some calls while they wait.
fn questions(trace: &Trace) -> Vec<(EventId, Key)> {
    let key = |id| Some(trace.event(id)?.key);
    let steps = trace.order().iter().filter(|id| !id.node.is_client()).step_by(trace.order().len() / 40 + 1);
    let mut all: Vec<_> = steps.filter_map(|&id| Some((id, key(id)?))).collect();
    for call in trace.ops().take(8) {
        let event = EventId { node: call.id.client, index: call.invoked };
        let end = call
            .returned
            .and_then(|index| key(EventId { index, ..event }))
            .unwrap_or(Key::end_of(trace.reached()));
        let moments = [10, 30, 50, 80, 150, 300, 700]
            .into_iter()
            .filter_map(|ms| Some(Key::end_of(key(event)?.at + Ns::ms(ms))));
        all.extend(moments.filter(|&now| now < end).map(|now| (event, now)));
    }
    all
}

#[test]
fn each_lane_and_sentence_agrees_with_the_fates_of_the_messages() {
    let mut kinds: BTreeMap<String, usize> = BTreeMap::new();
    let mut wrong = Vec::new();
    for session in faulty_runs() {
        let trace = session.trace();
        let story = Story::of(trace);
        let Scenario { protocol, seed, until, .. } = session.scenario();
        for (event, now) in questions(trace) {
            let answer = why(&*session, &story, Subject::Event(event), now);
            for lane in &answer.lanes {
                let Some((kind, holds)) = judge(&*session, &answer, lane, now) else { continue };
                *kinds.entry(kind).or_default() += 1;
                wrong.extend((!holds).then(|| format!("{protocol}/{seed}, {event} at {now}: {lane:?}")));
            }
            for (kind, holds) in judge_sentence(&*session, &answer, now) {
                *kinds.entry(kind).or_default() += 1;
                wrong.extend(
                    (!holds).then(|| format!("{protocol}/{seed}, {event} at {now}: {}", answer.sentence)),
                );
            }

            for answer in [answer, why(&*session, &story, Subject::Present, now)] {
                assert!(answer.messages.iter().all(|&id| fate(trace, id, now).is_some()), "{answer:?}");
                assert!(answer.events.iter().all(|&id| has_happened(trace, id, now)), "{answer:?}");
            }
        }

        let end = Key::end_of(*until);
        let episodes = story.episodes(end).into_iter().take(20).map(|it| Subject::Episode(it.first()));
        for subject in episodes.chain(trace.messages().take(10).map(|(id, _)| Subject::Message(id))) {
            assert!(
                why(&*session, &story, subject, end).sentence.len() > 1,
                "{protocol}/{seed}: {subject:?}"
            );
        }
    }

    println!("{kinds:#?}");
    assert!(wrong.is_empty(), "{wrong:#?}");
    let of_both = ["” was lost", "was lost: the link was cut", "is on its way"].into_iter();
    let of_both = of_both.flat_map(|words| [format!("request {words}"), format!("answer {words}")]);
    let of_sentences =
        ["is paused", "is down", "is on its way", "was lost"].map(|words| format!("sentence {words}"));
    for kind in of_both.chain(of_sentences).chain(CLAIMS.map(|(words, _)| words.to_owned())) {
        assert!(kinds.keys().any(|it| it.ends_with(&kind)), "no lane says “{kind}”");
    }
}

fn saved_board(name: &str) -> (Box<dyn Session>, Story, Key) {
    let link = lightcone_test_data::input_text(&format!("boards/{name}.link"));
    let document = from_fragment(link.trim(), all()).expect("a link");
    let session = run(&document.scenario);
    let story = Story::of(session.trace());
    (session, story, document.playhead.unwrap_or(Key::end_of(document.scenario.until)))
}

#[test]
fn a_refusal_has_one_reason_on_its_event_its_arrow_and_in_the_caption() {
    let (session, story, now) = saved_board("raft-stale-log");
    let arrow: MsgId = "C#1".parse().unwrap();
    let event = session.trace().sender(arrow).unwrap();
    let reason = words::refusal(&*session, arrow).unwrap();
    assert!(reason.starts_with("C refuses A its vote: A's log is behind"), "{reason}");

    let key = session.trace().event(event).unwrap().key;
    assert!(words::caption(&*session, key, &words::Names(&*session)).contains(&reason));
    let purpose = "The voter's log might hold a committed entry that the candidate lacks. If not, the others may still elect it.";
    for subject in [Subject::Event(event), Subject::Message(arrow)] {
        assert_eq!(why(&*session, &story, subject, now).sentence, format!("{reason} {purpose}"));
    }
}

#[test]
fn a_refusal_lights_the_message_that_set_the_deciding_field() {
    for (name, reason, label) in
        [("paxos-duel", "rejects tea", "prepare 1.C"), ("raft-one-follower", "log is behind", "x=1")]
    {
        let (session, story, _) = saved_board(name);
        let is_refusal = |&id: &MsgId| words::refusal(&*session, id).is_some_and(|it| it.contains(reason));
        let arrow = session.trace().messages().map(|(id, _)| id).find(is_refusal).unwrap();
        let answer = why(&*session, &story, Subject::Message(arrow), Key::end_of(session.scenario().until));
        assert!(
            answer.messages.iter().any(|&id| session.message(id).unwrap().label.contains(label)),
            "{answer:?}"
        );
    }
}

#[test]
fn a_call_without_a_majority_says_how_many_are_up() {
    let (session, story, now) = saved_board("raft-no-majority");
    let call = session.trace().ops().next().unwrap();
    let answer =
        why(&*session, &story, Subject::Event(EventId { node: call.id.client, index: call.invoked }), now);
    assert!(answer.sentence.contains("Only 2 of 5 are up"), "{answer:?}");
}

#[test]
fn no_count_seems_to_wait_once_a_leader_has_settled_in() {
    for name in ["raft", "multi_paxos", "vr", "zab"] {
        let usual = (find(name).unwrap().scenario)(None);
        let mut scenario = Scenario { until: Ns::s(3), ..quiet(usual) };
        scenario.network.loss_ppm = 0;
        let session = run(&scenario);
        let answer =
            why(&*session, &Story::of(session.trace()), Subject::Present, Key::end_of(scenario.until));
        assert_eq!(answer.title, "Why?", "{name}: {answer:?}");
    }
}

#[test]
fn a_series_of_timeouts_is_explained_by_its_last_attempt() {
    let mut scenario = Scenario { until: Ns::s(2), ..quiet((find("raft").unwrap().scenario)(None)) };
    for node in [2, 3, 4].map(NodeId::server) {
        scenario.push(Ns::ms(1), Action::Crash { node });
    }

    let session = run(&scenario);
    let series = Subject::Episode(Key::end_of(Ns::ms(1_500)));
    let answer = why(&*session, &Story::of(session.trace()), series, Key::end_of(scenario.until));
    assert!(answer.sentence.contains("Only 2 of 5 are up"), "{answer:?}");
}

#[test]
fn the_present_step_tells_the_purpose_of_its_rule_unless_another_rule_is_off() {
    let tells_purpose = |variant: &str| {
        let mut scenario = Scenario { until: Ns::s(1), ..(find("paxos").unwrap().scenario)(None) };
        scenario.params.insert("variant".to_owned(), variant.into());
        let session = run(&scenario);
        let trace = session.trace();
        let story = Story::of(trace);
        let mut moments = trace.order().iter().map(|&id| trace.event(id).unwrap().key);
        moments.any(|now| {
            why(&*session, &story, Subject::Present, now).sentence.contains("makes this report final")
        })
    };
    assert!(tells_purpose("correct"));
    assert!(!tells_purpose("quorum-too-small"));
}

#[test]
fn a_redirected_call_leads_to_the_leaders_tally_and_its_furthest_attempts() {
    let [a, b, c, d, e] = [0, 1, 2, 3, 4].map(NodeId::server);
    let client: NodeId = "c1".parse().unwrap();
    let mut scenario = Scenario { until: Ns::s(1), ..quiet((find("raft").unwrap().scenario)(None)) };
    for node in [a, d] {
        scenario.push(Ns::ms(500), Action::Crash { node });
    }
    scenario.push(Ns::ms(510), Action::Op { client, op: "put x 1".to_owned(), node: Some(e) });

    // The first append to B is lost, and so is the answer to its retry.
    let mut lost = Vec::new();
    for (from, to) in [(c, b), (b, c)] {
        let session = run(&scenario);
        let (message, record) = session
            .trace()
            .messages()
            .find(|&(id, it)| {
                id.node == from
                    && it.to == to
                    && it.sent.0 > Ns::ms(510)
                    && !session.message(id).unwrap().routine
            })
            .unwrap();
        scenario.push(record.sent.0 + Ns(1), Action::Drop { message });
        lost.push((message, Key::end_of(record.natural.0)));
    }

    let session = run(&scenario);
    let call = Subject::Event(EventId { node: client, index: session.trace().ops().next().unwrap().invoked });
    for ((message, now), text) in
        lost.into_iter().zip(["C's “append x=1” was lost", "its answer “ok 2” was lost"])
    {
        let answer = why(&*session, &Story::of(session.trace()), call, now);
        assert!(
            answer.sentence.starts_with("C cannot commit x=1") && answer.messages.contains(&message),
            "{answer:?}"
        );
        assert_eq!(answer.lanes[1].text, text);
    }
}

#[test]
fn a_wait_for_the_calls_own_request_is_not_blamed_on_another_calls_loss() {
    let usual = (find("hat").unwrap().scenario)(None);
    let client = NodeId::client(0);
    let [write_x, write_y] = [1, 2].map(|seq| MsgId::new(client, seq));
    let cases = [
        (Action::Drop { message: write_x }, "c1's “x=11” to A was lost."),
        (Action::Drop { message: write_y }, "c1's “y=11” to A was lost."),
        (Action::Hold { message: write_y }, "c1's “y=11” to A is held back."),
    ];

    for (fault, reason) in cases {
        let mut scenario = Scenario { seed: 0, until: Ns::ms(300), ..usual.clone() };
        scenario.push(Ns(2), fault);
        // C passes the writes of c3 on to A, and one of them is lost.
        scenario.push(Ns::ms(147), Action::Drop { message: MsgId::new(NodeId::server(2), 2) });

        let session = &*run(&scenario);
        let call = Subject::Event(session.trace().sender(write_x).unwrap());
        let answer = why(session, &Story::of(session.trace()), call, Key::end_of(scenario.until));
        assert!(answer.sentence.starts_with("A hides") && answer.sentence.ends_with(reason), "{answer:?}");
    }
}
