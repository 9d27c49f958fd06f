//! A lecturer who improvises with moves.

use lightcone_moves::{Fate, Gesture};
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::pauses::{NO_PAUSE, at_once};
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_test_data::input_text;
use lightcone_web_state::calls::verbs;
use lightcone_web_state::doc::{DocumentAction, Fault, Intervention};
use lightcone_web_state::link;
use lightcone_web_state::opening::Opening;
use lightcone_web_state::run::protocol;

use crate::reader::{A, B, C, Reader, assert_says};

impl Reader {
    pub fn of_moves(text: &str) -> Reader {
        let mut reader =
            Reader::with_clock(&at_once(Opening::Moves(text.to_owned()).document(NO_PAUSE)).unwrap(), || 0.0);
        reader.press(DocumentAction::WantStory(true));
        reader
    }

    /// Presses buttons and clicks lanes. Each step is a word and its node, such as `crash A`.
    #[track_caller]
    pub fn does(&mut self, steps: &str) {
        for step in steps.split(", ") {
            let (word, name) = step.rsplit_once(' ').unwrap_or((step, "A"));
            let node: NodeId = name.parse().unwrap();
            match word {
                "next" => [DocumentAction::Beat(true), DocumentAction::Pause]
                    .into_iter()
                    .for_each(|it| self.press(it)),
                "time-out" => self.choose(name, ""),
                "lane" => self.press(DocumentAction::Move(Gesture::Reach(node))),
                "late" => self.press(DocumentAction::Move(Gesture::Fate(self.message_to(node), Fate::Late))),
                "arrive" => self.press(DocumentAction::Move(Gesture::Late(Fate::Arrives))),
                "crash" => self.act(Action::Crash { node }),
                "crash-and-lose" => self.press(DocumentAction::Move(Gesture::CrashAndLose(node))),
                "recover" => self.act(Action::Recover { node }),
                "fast" => self.act(Action::clock(node, None, Some(5_000_000))),
                "ahead" => self.act(Action::clock(node, Some(120_000_000), None)),
                op => self.press(DocumentAction::Call { op: op.to_owned(), server: node, is_still: true }),
            }
            assert_eq!(self.doc.banners.trouble, None, "{step}\n{}", self.text());
        }
    }

    fn message_to(&self, node: NodeId) -> MsgId {
        let is_to_node = |&id: &MsgId| self.doc.run.session().trace().message(id).unwrap().to == node;
        self.doc.messages_under_way().into_iter().find(is_to_node).unwrap()
    }

    fn text(&self) -> String {
        lightcone_moves::write(&self.doc.scenario, protocol(&self.doc.scenario.protocol).unwrap()).unwrap()
    }

    fn hash(&self) -> [u8; 32] {
        self.doc.run.session().hash(Key::end_of(self.doc.scenario.until))
    }
}

#[test]
fn clicks_give_the_same_run_as_the_text() {
    for (name, steps) in [
        (
            "stale-candidate",
            "time-out A, next, put x 1 A, lane C, next, crash A, time-out C, next, time-out B",
        ),
        ("split-vote", "time-out A, lane C, lane D, time-out D, lane A, lane B, next, time-out A"),
        ("leader-crash", "time-out A, next, put x 1 A, next, crash A, next, next"),
        (
            "figure-8",
            "time-out A, next, put x 1 A, lane C, lane D, lane E, next, crash A, time-out E, next, put y 2 E, lane B, lane C, \
             lane D, crash E, recover A, time-out A, lane D, next, time-out A, lane D, next, next, crash A, recover E, \
             time-out E, next, time-out E",
        ),
        (
            "longer-log",
            "time-out A, next, put x 1 A, next, put x 2 A, lane B, lane C, put x 3 A, lane B, lane C, crash A, time-out B, next, \
             put y 9 B, next, crash B, recover A, time-out A, next, time-out A",
        ),
        ("adoption", "propose tea A, lane C, next, next, crash A, propose coffee C"),
        ("overtaken", "propose tea A, next, late B, late C, propose coffee C, lane A, next, next, arrive"),
        ("blocked", "run A, next, next, crash-and-lose A, next, next, recover A"),
        ("fast-clock", "time-out A, next, fast C, next, next"),
        ("lww-offset", "ahead A, put x 1 A, next, put x 2 B"),
    ] {
        let text = input_text(&format!("moves/{name}.moves"));
        let mut reader = Reader::of_moves(text.lines().next().unwrap());
        reader.does(steps);
        assert!(reader.hash() == Reader::of_moves(&text).hash(), "{name}:\n{}", reader.text());
    }
}

#[test]
fn an_election_waits_with_its_requests_under_way_and_then_takes_one_press() {
    let mut reader = Reader::at(&protocol("raft").unwrap().menu_link());
    assert_says(&reader.caption(), "Press Time out and click a server.");

    reader.does("time-out B");
    assert_eq!((reader.doc.messages_under_way().len(), reader.doc.reachable()), (2, vec![A, C]));
    reader.does("next");
    assert_eq!((reader.role(B), reader.doc.messages_under_way()), ("leader", Vec::new()));
    assert_says(&reader.caption(), "term 1");

    reader.does("next");
    assert_eq!(reader.text(), "raft with 3 servers\nB times out\n", "heartbeats are not worth waiting for");
}

#[test]
fn a_second_proposer_overtakes_the_accepts_of_the_first() {
    let mut reader = Reader::of_moves("paxos");
    reader.does("propose tea A, next, propose coffee C");
    assert_says(&reader.text(), "propose tea at A, its accept to B C late\npropose coffee at C\n");
}

#[test]
fn undo_takes_back_one_gesture_and_a_second_click_does_too() {
    let mut reader = Reader::of_moves("raft");
    reader.does("time-out A, lane B, late C");
    assert_says(&reader.text(), "A times out, reaching C, its vote? to C late\n");

    reader.press(DocumentAction::Undo);
    assert_says(&reader.text(), "A times out, reaching C\n");
    reader.does("lane B");
    assert_says(&reader.text(), "A times out\n");
}

#[test]
fn a_move_in_the_past_replaces_the_later_moves_and_says_so() {
    let mut reader = Reader::of_moves("raft; A times out; put x 1 at A; B times out");
    let whole = reader.text();
    reader.press(DocumentAction::Go(reader.doc.beats()[0]));
    reader.act(Action::Crash { node: B });

    assert_says(&reader.doc.banners.trouble.clone().unwrap().text, "replaces those from “write x=1 at A” on");
    assert_eq!(reader.text(), "raft with 3 servers\nA times out\nB crashes\n");
    reader.press(DocumentAction::Undo);
    assert_eq!(reader.text(), whole);
}

#[test]
fn a_time_of_arrival_has_a_line() {
    let mut reader = Reader::of_moves("raft");
    reader.does("time-out A");
    let [to_b, to_c] = [B, C].map(|node| reader.message_to(node));
    reader.press(DocumentAction::Do(Intervention::Delay(to_b, Ns::ms(20))));
    reader.press(DocumentAction::Do(Intervention::Delay(to_b, Ns::ms(100))));
    let sent = reader.doc.run.session().trace().message(to_c).unwrap().sent.0;
    reader.press(DocumentAction::Do(Intervention::Arrive(to_c, sent + Ns(40_000))));

    let text =
        "raft with 3 servers\nA times out, its vote? to B late by 120 ms, its vote? to C early by 60 µs\n";
    assert_eq!(reader.text(), text);
    assert_eq!(reader.hash(), Reader::of_moves(text).hash());

    let delivery =
        reader.doc.scenario.script.iter().find(|it| it.action == Action::Deliver { message: to_b });
    reader.press(DocumentAction::Do(Intervention::Remove(delivery.unwrap().id)));
    assert_eq!(reader.text(), "raft with 3 servers\nA times out, its vote? to C early by 60 µs\n");
}

#[test]
fn a_pinned_note_survives_putting_a_rule_back_and_editing_the_text() {
    let mut reader = Reader::of_moves("raft, variant = vote-not-persisted; A times out; B crashes");
    let note = Action::Note { event: "A:2".parse().unwrap(), text: "Who votes?".to_owned() };
    reader.press(DocumentAction::Do(Intervention::At(Ns::ms(1), note.clone())));
    let notes = |reader: &Reader| reader.doc.scenario.script.iter().filter(|it| it.action == note).count();

    let mut sound = (*reader.doc.scenario).clone();
    sound.params.remove("variant");
    reader.press(DocumentAction::Apply(Box::new(sound)));
    assert_eq!(
        (notes(&reader), reader.text().as_str()),
        (1, "raft with 3 servers\nA times out\nB crashes\n")
    );

    let registry = [*protocol("raft").unwrap()];
    let checked =
        lightcone_moves::check(&(reader.text() + "B recovers"), &registry, Some(&reader.doc.scenario));
    reader.press(DocumentAction::Apply(Box::new(checked.scenario.unwrap())));
    assert_eq!((notes(&reader), reader.doc.run.session().trace().moves().len()), (1, 3));
}

#[test]
fn a_replay_removes_an_edit_that_is_no_move_and_says_so() {
    let mut reader = Reader::of_moves("raft");
    reader.does("time-out A");
    reader.act(Action::clock(C, Some(5), Some(5)));
    reader.does("next, put x 1 A");
    assert_says(&reader.text(), "# This text lacks the edits that are no moves");

    reader.press(DocumentAction::Apply(Box::new(Scenario { nodes: 5, ..(*reader.doc.scenario).clone() })));
    assert_says(&reader.caption(), "without your edits that are no moves");
    assert_eq!(reader.text(), "raft with 5 servers\nA times out\nwrite x=1 at A\n");
}

#[test]
fn both_endings_replay_the_moves_without_a_fault() {
    let mut reader = Reader::of_moves("raft; A times out; put x 1 at A, reaching B; A crashes; C times out");
    reader.press(DocumentAction::Reach(Ns::s(2)));
    let changes = reader.doc.changes();
    assert_eq!(changes[1].0, "write x=1 at A, reaching B");
    assert_says(
        &reader.doc.run.endings(&changes[1].1).unwrap().sentence,
        "With “write x=1 at A”: C wins term 2",
    );
}

#[test]
fn choosing_each_message_makes_moves() {
    let mut reader = Reader::of_moves("raft");
    reader.act(Action::HoldAll { on: true });
    reader.choose("A", "election");
    reader.choose("A → C", "vote?");
    reader.choose("C → A", "yes");

    assert_eq!(reader.role(A), "leader");
    assert_says(
        &reader.text(),
        "every message is late\nA times out\nA's vote? to C arrives\nC's yes to A arrives\n",
    );
    assert_eq!(Reader::of_moves(&reader.text()).hash(), reader.hash());
}

#[test]
fn only_a_link_with_moves_has_version_2_and_it_can_be_played_on() {
    let fragment = |reader: &Reader| link::fragment(&link::document(&reader.doc, &reader.view_state));
    let mut plain = Reader::at("raft?quiet");
    plain.act(Action::Crash { node: A });
    assert!(fragment(&plain).starts_with("1~"));

    let mut reader = Reader::of_moves("paxos");
    reader.does("propose tea A");
    assert!(fragment(&reader).starts_with("2~"));
    let mut other = Reader::at(&fragment(&reader));
    other.does("lane C");
    assert_eq!(other.text(), "paxos with 3 servers\npropose tea at A, reaching B\n");
}

#[test]
fn each_message_travels_once_also_a_lost_one() {
    let mut reader = Reader::of_moves("raft; A times out, reaching B");
    reader.press(DocumentAction::Go(Key::end_of(Ns::ms(1))));
    let mut step = || {
        let before = reader.doc.now;
        reader.press(DocumentAction::Step);
        reader.doc.travellers(before).iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    assert_eq!(step(), ["A#1", "A#2"]);
    assert_eq!(step(), ["B#1"]);
}

#[test]
fn a_crash_acts_between_two_votes() {
    let mut reader = Reader::of_moves("2pc");
    reader.does("run A");
    (0..3).for_each(|_| reader.press(DocumentAction::Step));
    reader.does("crash A");
    assert_eq!(reader.text(), "2pc with 3 servers\ntransact at A\nA crashes after B's yes arrives\n");
}

#[test]
fn next_says_your_move_before_it_lets_time_pass() {
    let mut reader = Reader::of_moves("raft; A times out; A crashes");
    let until = reader.doc.scenario.until;
    reader.does("next");
    assert_says(&reader.caption(), "Your move");
    assert_eq!(reader.doc.scenario.until, until);

    reader.does("next");
    assert!(reader.doc.scenario.until > until);
}

#[test]
fn next_stops_at_a_violation_whose_caption_names_it() {
    let text =
        input_text("moves/figure-8.moves").replacen("servers", "servers, variant = commit-older-term", 1);
    let mut reader = Reader::of_moves(&text);
    let session = reader.doc.run.session();
    let violation = session.trace().event(session.trace().violations()[0].event).unwrap().key;
    drop(session);

    reader.press(DocumentAction::ToStart);
    while reader.doc.now < violation {
        reader.does("next");
    }
    let caption = reader.doc.caption_at(reader.doc.now);
    assert!(reader.doc.now == violation && caption.is_wrong, "{caption:?}");
}

#[test]
fn after_a_reset_the_first_call_is_invited_again() {
    let mut reader = Reader::of_moves("paxos");
    reader.does("propose tea A, next");
    reader.press(DocumentAction::Reset);
    assert_eq!(reader.doc.invitation().unwrap().advice, "Press Propose and click a server.");
}

#[test]
fn both_endings_name_the_difference() {
    for (text, change, difference) in [
        (
            "lww; A's clock is 1 s ahead; put x 1 at A; put x 2 at B; get x at C",
            "A's clock is 1 s ahead",
            "x=2",
        ),
        (
            "raft; A times out, reaching B; B loses its disk; B recovers; C times out",
            "B crashes and loses its disk",
            "C has not won",
        ),
        ("raft; A times out; C's clock is 1 s ahead; put x 1 at A", "C's clock is 1 s ahead", "are the same"),
    ] {
        let mut reader = Reader::of_moves(text);
        reader.press(DocumentAction::Reach(Ns::s(2)));
        let (name, patch) = reader.doc.changes().swap_remove(0);
        assert_eq!(name, change);
        assert_says(&reader.doc.run.endings(&patch).unwrap().sentence, difference);
    }
}

#[test]
fn a_fault_for_a_while_has_a_line() {
    let mut reader = Reader::of_moves("raft; A times out");
    reader.press(DocumentAction::Do(Intervention::Span(B, Fault::Pause, Ns::ZERO, Ns::ms(20))));
    assert_says(&reader.text(), "B pauses for 20 ms");
}

#[test]
fn a_message_of_a_timed_run_is_late_or_lost_and_arrives_after_all() {
    let mut reader = Reader::at("raft");
    let (id, _) = reader.doc.run.session().trace().messages().next().unwrap();
    reader.step_until(|reader| reader.doc.time_to_change(id).is_none());

    for (fate, late) in [(Fate::Lost, 0), (Fate::Arrives, 0), (Fate::Late, 1)] {
        reader.press(DocumentAction::Do(reader.doc.change_of_fate(id, fate).unwrap()));
        assert_eq!((reader.doc.fate_of(id), reader.doc.late_messages().len()), (fate, late));
    }
    reader.press(DocumentAction::EndLateMessages(Fate::Arrives));
    assert_eq!(reader.doc.late_messages(), []);
}

#[test]
fn a_read_keeps_the_key_of_the_last_write() {
    let reader = Reader::of_moves("dynamo; put cart milk at A");
    let ops: Vec<_> =
        verbs(&reader.doc.scenario).iter().map(|it| it.fresh_op(&*reader.doc.run.session())).collect();
    assert!(ops.contains(&"get cart".to_owned()), "{ops:?}");
}
