//! *Next* and *Back* in a story: phases, repeats, and the captions between beats.

use std::rc::Rc;

use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, NodeId, Ns, Scenario};
use lightcone_web_state::calls::verbs;
use lightcone_web_state::doc::{DocumentAction, Intervention, OpenDocument};
use lightcone_web_state::link;
use lightcone_web_state::run::protocol;
use lightcone_web_state::store::Reducer;

const A: NodeId = NodeId::server(0);
const C: NodeId = NodeId::server(2);

fn story(scenario: Scenario, ms: u64) -> Rc<OpenDocument> {
    let doc = OpenDocument::open(1, scenario, Some(Key::end_of(Ns::ms(ms))), false, || 0.0).expect("it runs");
    Rc::new(doc).reduce(DocumentAction::WantStory(true))
}

fn quiet(name: &str) -> Scenario {
    link::from_link(&format!("{name}?quiet")).expect("a link").scenario
}

fn call(doc: Rc<OpenDocument>, server: NodeId) -> Rc<OpenDocument> {
    let op = verbs(&doc.scenario)[0].fresh_op(&*doc.run.session());
    doc.reduce(DocumentAction::Call { op, server, is_still: true })
}

fn act(doc: Rc<OpenDocument>, action: Action) -> Rc<OpenDocument> {
    doc.reduce(DocumentAction::Do(Intervention::Now(action)))
}

fn next(doc: &Rc<OpenDocument>) -> Rc<OpenDocument> {
    let playing = doc.clone().reduce(DocumentAction::Beat(true));
    if playing.playback.playing { playing.reduce(DocumentAction::Beat(true)) } else { playing }
}

/// `start`, and the document after each press of *Next* that moves the playhead.
fn presses(start: Rc<OpenDocument>) -> Vec<Rc<OpenDocument>> {
    std::iter::successors(Some(start), |doc| Some(next(doc)).filter(|next| next.notice.is_none()))
        .take(40)
        .collect()
}

fn sentence(doc: &Rc<OpenDocument>) -> String {
    doc.sentence_at(doc.now)
}

fn just_sent(doc: &OpenDocument) -> Vec<MsgId> {
    let event = doc.last_event().expect("an event");
    doc.run.session().trace().sends(event).map(|seq| MsgId::new(event.node, seq)).collect()
}

#[test]
fn a_write_waits_at_the_leaders_appends_and_goes_on_by_phases() {
    let sent = call(story(quiet("raft"), 500), C);
    let appends = just_sent(&sent);
    assert_eq!(appends.iter().map(|id| id.node).collect::<Vec<_>>(), [C; 4]);

    let arrived = next(&sent);
    let arrival = |&id: &MsgId| sent.run.session().trace().message(id).expect("it is sent").fate.at;
    assert_eq!(appends.iter().map(arrival).max(), Some(arrived.now.instant()));
    assert!(sentence(&next(&arrived)).contains("C commits x=1"));
}

#[test]
fn back_undoes_next_and_no_beat_repeats() {
    for name in ["raft", "paxos", "2pc", "session"] {
        for seed in 1..=6 {
            let called = call(story(Scenario { seed, ..quiet(name) }, 500), A);
            let later = called.reduce(DocumentAction::Go(Key::end_of(Ns::ms(500 + 13 * seed))));
            let path = presses(act(later, Action::Crash { node: NodeId::server(seed as u16 % 3) }));

            let mut back = path[path.len() - 1].clone();
            for pair in path.windows(2).rev() {
                assert!(pair[0].now < pair[1].now, "{name}, seed {seed}");
                assert_ne!(sentence(&pair[0]), sentence(&pair[1]), "{name}, seed {seed}");
                back = back.reduce(DocumentAction::Beat(false));
                assert_eq!(back.now, pair[0].now, "{name}, seed {seed}");
            }
        }
    }
}

#[test]
fn figure_8_heals_in_one_beat() {
    let examples = (protocol("raft").expect("raft is registered").info.examples)();
    let (_, scenario) =
        examples.into_iter().find(|(title, _)| title.starts_with("Figure 8")).expect("it exists");
    let sentences: Vec<String> = presses(story(scenario, 0)).iter().map(sentence).collect();
    assert_eq!(sentences[0], "0.000 s: The run begins.");
    assert_eq!(sentences.iter().filter(|it| it.contains("The partition is over")).count(), 1);
}

#[test]
fn next_passes_over_idle_timers_and_ends_without_an_error() {
    let path = presses(act(call(story(quiet("session"), 0), A), Action::Crash { node: A }));
    assert!(!path.iter().any(|doc| sentence(doc).contains("nothing to pass on")));

    let last = &path[path.len() - 1];
    let over = next(last);
    assert_eq!((over.now, &over.banners.trouble), (last.now, &None));
    assert!(over.notice.as_deref().is_some_and(|it| it.starts_with("The end. ")));
    assert_eq!(over.reduce(DocumentAction::Beat(false)).notice, None);
}

#[test]
fn the_caption_names_a_dropped_message_until_the_playhead_moves() {
    let sent = call(story(quiet("raft"), 500), C);
    let dropped = act(sent.clone(), Action::Drop { message: just_sent(&sent)[0] });
    let notice = dropped.notice.as_deref().expect("a notice");
    assert!(notice.starts_with("C's ") && notice.ends_with(" to A is lost."), "{notice}");
    assert_eq!(dropped.now.at, sent.now.at);
    assert_eq!(next(&dropped).notice, None);
}

#[test]
fn next_does_not_end_while_a_decision_is_on_its_way() {
    for (seed, op) in (1..=12).zip(["run", "run no=C"].into_iter().cycle()) {
        let start =
            story(Scenario { seed, ..link::from_link("2pc?quiet&p.phases=true").unwrap().scenario }, 0);
        let path =
            presses(start.reduce(DocumentAction::Call { op: op.to_owned(), server: A, is_still: true }));
        let last = &path[path.len() - 1];
        for node in [NodeId::server(1), C] {
            assert_ne!(
                last.run.session().trace().status(node, last.now).unwrap().role,
                "uncertain",
                "seed {seed}"
            );
        }
    }
}
