//! The quiet stage: calls, traffic, and the reasons why a delivery or a skew has no effect.

use std::rc::Rc;

use lightcone_moves::Gesture;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::session::PendingItem;
use lightcone_sim::story::Episode;
use lightcone_sim::{Action, NodeId, Ns};
use lightcone_test_data::sample;
use lightcone_web_state::calls::verbs;
use lightcone_web_state::doc::{DocumentAction, Intervention, OpenDocument};
use lightcone_web_state::store::Reducer;
use lightcone_web_state::view_state::{ViewKind, ViewState};
use lightcone_web_state::{gesture, link, opening, servers};

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);
const C: NodeId = NodeId::server(2);

fn open(link: &str, ms: u64) -> Rc<OpenDocument> {
    let scenario = link::from_link(link).expect("a link").scenario;
    Rc::new(OpenDocument::open(1, scenario, Some(Key::end_of(Ns::ms(ms))), false, || 0.0).expect("it runs"))
}

fn act(doc: &Rc<OpenDocument>, action: Action) -> Rc<OpenDocument> {
    doc.clone().reduce(DocumentAction::Do(Intervention::Now(action)))
}

/// Presses the call button at `index`, and clicks `server`.
fn call(doc: &Rc<OpenDocument>, index: usize, server: NodeId) -> Rc<OpenDocument> {
    let op = verbs(&doc.scenario)[index].fresh_op(&*doc.run.session());
    let after = doc.clone().reduce(DocumentAction::Call { op, server, is_still: true });
    assert_eq!(after.banners.trouble, None, "{}", doc.scenario.protocol);
    assert_same_past(doc, &after);
    after
}

fn assert_same_past(before: &OpenDocument, after: &OpenDocument) {
    let past = |doc: &OpenDocument| {
        let session = doc.run.session();
        let events = before
            .run
            .nodes()
            .iter()
            .flat_map(|node| session.trace().lane(node).expect("a lane").events.clone());
        events.filter(|event| event.at() < before.now.at && event.kind.is_activation()).collect::<Vec<_>>()
    };
    assert_eq!(past(before), past(after), "{}", before.scenario.protocol);
}

fn calls(doc: &OpenDocument) -> Vec<(String, Option<String>)> {
    let session = doc.run.session();
    session.trace().ops().filter_map(|op| session.op(op.id)).collect()
}

fn part(doc: &Rc<OpenDocument>) -> Rc<OpenDocument> {
    let groups = vec![vec![A, C], vec![B, NodeId::server(3), NodeId::server(4)]];
    act(doc, Action::Partition { groups, until: None, one_way: false })
}

#[test]
fn sweep_every_protocol_is_quiet_until_a_button_calls_or_traffic_begins() {
    for entry in sample(lightcone_protocols::all()) {
        let address = format!("{}?quiet", entry.name);
        assert_eq!(link::fragment(&link::from_link(&address).expect("a link")), address);
        let from_menu = link::fragment(&link::from_link(&entry.menu_link()).expect("a link"));
        assert_eq!(from_menu.replace("%22", "\"").replace("%5B", "[").replace("%5D", "]"), entry.menu_link());

        let quiet = open(&address, 200);
        assert!(calls(&quiet).is_empty() && quiet.scenario.script.is_empty(), "{address}");

        let buttons = verbs(&quiet.scenario).len();
        assert_eq!(
            buttons == 0,
            entry.info.ops.is_empty() || quiet.scenario.workload.clients == 0,
            "{address}"
        );
        for index in 0..buttons {
            let twice = call(&call(&quiet, index, A), index, A);
            assert_eq!(calls(&twice).len(), 2, "{address}");
        }

        if buttons > 0 {
            let busy = quiet.clone().reduce(DocumentAction::ToggleTraffic);
            assert!(busy.has_traffic() && !calls(&busy).is_empty(), "{address}");
            assert_same_past(&quiet, &busy);
        }
    }
}

/// Opens a protocol as the list of protocols does.
fn start(name: &str) -> (Rc<OpenDocument>, ViewState) {
    let entry = lightcone_protocols::find(name).expect("a protocol");
    let document = link::from_link(&entry.menu_link()).expect("a link");
    let (doc, view_state) = opening::start(1, &document, || 0.0, false).expect("it runs");
    (Rc::new(doc), view_state)
}

/// The events of the run's episodes after `since`.
fn outcomes(doc: &OpenDocument, since: Key) -> Vec<EventId> {
    let story = doc.run.story();
    let episodes = story.episodes(Key::end_of(Ns::NEVER)).into_iter();
    episodes.filter(|episode| episode.first() > since).flat_map(Episode::events).collect()
}

#[test]
fn a_call_or_a_fault_from_the_quiet_start_yields_an_episode() {
    let is_silent = |name: &&str| {
        let (mut quiet, view_state) = start(name);
        if quiet.awaits_time_out() {
            quiet = quiet.reduce(DocumentAction::Move(Gesture::Wait));
            quiet = quiet.clone().reduce(DocumentAction::Go(Key::end_of(quiet.scenario.until)));
        }
        let declares = |doc: &OpenDocument| {
            outcomes(doc, quiet.now).into_iter().any(|event| !doc.run.session().headlines(event).is_empty())
        };

        if view_state.sight != ViewKind::SpaceTime {
            false
        } else if verbs(&quiet.scenario).is_empty() {
            // A crash at the start may leave only a stall, which the protocol need not declare.
            let crashed = [A, B].map(|node| act(&quiet, Action::Crash { node }));
            crashed.iter().all(|doc| outcomes(doc, quiet.now).is_empty())
                || !crashed.iter().chain([&quiet]).any(|doc| declares(doc))
        } else {
            // An answer alone would be an episode of any protocol.
            // One of the presses may only say "Your move".
            let called = (0..3).fold(call(&quiet, 0, A), |doc, _| doc.reduce(DocumentAction::Beat(true)));
            !declares(&called)
        }
    };

    // A program declares what its author wants.
    let built_in = lightcone_protocols::all().iter().filter(|entry| !entry.is_program());
    assert_eq!(built_in.map(|entry| entry.name).filter(is_silent).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn every_protocol_opens_with_its_purpose_and_has_a_lab() {
    for entry in lightcone_protocols::all().iter().filter(|entry| !entry.is_program()) {
        let (quiet, _) = start(entry.name);
        let invitation = quiet.invitation().expect(entry.name);
        assert!(
            invitation.purpose == entry.summary && invitation.advice.starts_with("Press "),
            "{invitation:?}"
        );
        // `gossip` is the manual's example of a whole protocol.
        assert_eq!(lightcone_labs::main_lab(entry.name).is_some(), entry.name != "gossip", "{}", entry.name);
    }
}

#[test]
fn a_quiet_protocol_with_calls_opens_past_its_election() {
    for name in ["raft", "multi_paxos", "zab", "spanner", "cockroach"] {
        let quiet = crate::reader::Reader::at(&format!("{name}?quiet")).doc;
        let session = quiet.run.session();
        let leads =
            |node| session.trace().status(node, quiet.now).is_some_and(|it| it.weight == Weight::Thick);
        assert!(quiet.run.nodes().iter().any(leads), "{name}");
    }
    assert_eq!(start("benor").0.now.at, Ns::ZERO);
}

#[test]
fn a_write_to_each_side_takes_a_client_on_that_side_in_one_edit() {
    let minority = call(&part(&open("raft?quiet", 500)), 0, C);
    let both = call(&minority, 0, B);
    assert_eq!(calls(&both), [("put x 1".to_owned(), None), ("put x 2".to_owned(), Some("ok".to_owned()))]);
    assert_eq!(both.scenario.script.len(), 3);
    assert_eq!(both.reduce(DocumentAction::Undo).scenario, minority.scenario);
}

#[test]
fn under_traffic_the_only_client_changes_sides() {
    let mut doc = part(&open("raft", 900)).reduce(DocumentAction::Go(Key::end_of(Ns::s(2))));
    for (server, out_of_reach) in [(C, 3), (B, 2), (C, 3)] {
        doc = call(&doc, 0, server);
        let session = doc.run.session();
        let is_cut = |node| {
            gesture::cuts(session.trace(), doc.now).any(|cut| cut.sender.is_client() && cut.receiver == node)
        };
        assert!(!is_cut(server));
        assert_eq!(doc.run.nodes().iter().filter(|&node| is_cut(node)).count(), out_of_reach);
    }
}

#[test]
fn traffic_stops_and_resumes_at_the_playhead() {
    let busy = open("raft", 2_000);
    let calm = busy.clone().reduce(DocumentAction::ToggleTraffic);
    assert_same_past(&busy, &calm);
    assert!(!calm.has_traffic() && calls(&calm).len() * 3 < calls(&busy).len());
    assert_eq!(calls(&calm.reduce(DocumentAction::ToggleTraffic)), calls(&busy));
}

#[test]
fn only_the_promise_beyond_the_quorum_is_futile() {
    let waiting = |doc: &OpenDocument, kind: &str| -> Vec<MsgId> {
        let pending = doc.run.session().pending(doc.now).into_iter();
        let ids = pending.filter_map(|pending| match pending.what {
            PendingItem::Message { id, .. } if pending.label.starts_with(kind) => Some(id),
            _ => None,
        });
        ids.collect()
    };

    let mut doc = call(&act(&open("paxos?quiet", 0), Action::HoldAll { on: true }), 0, A);
    for kind in ["propose", "prepare", "prepare", "promise"] {
        assert_eq!(doc.futile(waiting(&doc, "").into_iter()), []);
        let next = waiting(&doc, kind)[0];
        doc = doc.reduce(DocumentAction::Do(Intervention::Deliver(next)));
    }
    assert_eq!(doc.futile(waiting(&doc, "").into_iter()), [waiting(&doc, "promise")[0]]);
}

#[test]
fn a_skew_without_effect_is_explained() {
    let why = |link, node, offset, drift| {
        act(&open(link, 500), Action::clock(node, offset, drift)).why_skew_is_idle(node)
    };
    assert!(why("raft?quiet", C, Some(1_000_000_000), None).is_some_and(|why| why.contains("monotonic")));
    assert!(why("raft?quiet", B, None, Some(100_000)).is_some_and(|why| why.contains("no timer of B")));
    assert_eq!(why("raft?quiet", C, None, Some(100_000)), None);
    assert_eq!(why("lww", A, Some(1_000_000_000), None), None);
}

fn call_op(doc: &Rc<OpenDocument>, op: &str, server: NodeId) -> Rc<OpenDocument> {
    let after = doc.clone().reduce(DocumentAction::Call { op: op.to_owned(), server, is_still: true });
    assert_eq!(after.banners.trouble, None, "{op}");
    assert_same_past(doc, &after);
    after
}

#[test]
fn a_raft_server_joins_and_leaves_without_changing_the_past() {
    let members = |doc: &OpenDocument| servers::members(&doc.scenario, doc.now).map(|members| members.len());
    let five = open("raft?quiet", 700);
    let six = call_op(&five, "add-server F", C).reduce(DocumentAction::Go(Key::end_of(Ns::s(2))));
    let fewer = call_op(&six, "remove-server A", C);

    assert_eq!([members(&five), members(&six), members(&fewer)], [5, 6, 5].map(Some));
    assert!(calls(&fewer).iter().all(|(_, result)| result.as_deref() == Some("ok")));
    assert_eq!(servers::resized(&fewer.scenario, 3).map(|scenario| scenario.nodes), Some(3));
    assert_eq!(six.reduce(DocumentAction::Undo).scenario, five.scenario);
    assert_eq!(members(&start("multi_paxos").0), None);
}

#[test]
fn a_participant_that_votes_no_aborts_the_transaction() {
    for name in ["2pc", "3pc"] {
        let (quiet, _) = start(name);
        let op = verbs(&quiet.scenario)[0].with_no_vote(&quiet.scenario, C).expect(name);
        let (_, result) = calls(&call_op(&quiet, &op, A)).remove(0);
        assert!(result.is_some_and(|result| result.contains("abort")), "{name}");
    }
}

#[test]
fn a_follower_whose_clock_gains_200_percent_causes_one_election() {
    for seed in 1..=10 {
        let quiet = open(&format!("raft?quiet&seed={seed}"), 700);
        let leads =
            quiet.run.session().trace().status(A, quiet.now).is_some_and(|it| it.weight == Weight::Thick);
        let follower = if leads { B } else { A };

        let skewed = act(&quiet, Action::clock(follower, None, Some(2_000_000)));
        let term =
            |at| skewed.run.session().trace().status(follower, at).and_then(|it| it.epoch).expect("a term");
        assert_eq!(term(Key::end_of(skewed.scenario.until)), term(quiet.now) + 1, "seed {seed}");
    }
}
