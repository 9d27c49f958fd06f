//! A lecturer who improvises with moves.

use lightcone_moves::{Fate, Gesture};
use lightcone_sim::ids::{MsgId, NodeId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::time::Ns;
use lightcone_test_data::input_text;
use lightcone_web_state::doc::{DocumentAction, Intervention};
use lightcone_web_state::link;
use lightcone_web_state::opening::Opening;
use lightcone_web_state::run::protocol;

use crate::reader::{A, B, C, Reader, assert_says};

impl Reader {
    fn of_moves(text: &str) -> Reader {
        let mut reader = Reader::with_clock(&Opening::Moves(text.to_owned()).document().unwrap(), || 0.0);
        reader.press(DocumentAction::WantStory(true));
        reader
    }

    /// Presses buttons and clicks lanes. Each step is a word and its node, such as `crash A`.
    #[track_caller]
    fn does(&mut self, steps: &str) {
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
        ("leader-crash", "time-out A, next, put x 1 A, next, crash A, next"),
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
        ("blocked", "run A, next, next, crash-and-lose A, next, recover A"),
        ("fast-clock", "time-out A, next, fast C, next"),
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

    assert_says(&reader.doc.banners.trouble.clone().unwrap().text, "replaces those from “put x 1 at A” on");
    assert_eq!(reader.text(), "raft with 3 servers\nA times out\nB crashes\n");
    reader.press(DocumentAction::Undo);
    assert_eq!(reader.text(), whole);
}

#[test]
fn a_replay_removes_an_edit_that_is_no_move_and_says_so() {
    let mut reader = Reader::of_moves("raft");
    reader.does("time-out A");
    reader.press(DocumentAction::Do(Intervention::Delay(reader.message_to(B), Ns::ms(5))));
    reader.does("next, put x 1 A");
    assert_says(&reader.text(), "# This text lacks the edits that are no moves");

    reader.press(DocumentAction::Apply(Box::new(Scenario { nodes: 5, ..(*reader.doc.scenario).clone() })));
    assert_says(&reader.caption(), "without your edits that are no moves");
    assert_eq!(reader.text(), "raft with 5 servers\nA times out\nput x 1 at A\n");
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
