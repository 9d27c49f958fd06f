use lightcone_sim::ids::EventId;
use lightcone_sim::trace::EventKind;
use lightcone_sim::words::{Names, caption, clock, decision, spoken, title, tooltip};
use lightcone_sim::{Action, NodeId, Ns, Session};

use crate::common::{raft, run};

const A: NodeId = NodeId::server(0);
const B: NodeId = NodeId::server(1);

fn first(session: &dyn Session, kind: EventKind) -> EventId {
    let trace = session.trace();
    *trace.order().iter().find(|&&id| trace.event(id).unwrap().kind == kind).unwrap()
}

fn caption_of(session: &dyn Session, id: EventId) -> String {
    caption(session, session.trace().event(id).unwrap().key, &Names(session))
}

#[test]
fn a_caption_gives_the_decision_once() {
    let session = run(raft(1));
    let trace = session.trace();
    let is_election = |&&id: &&EventId| title(&*session, id).ends_with(": election timeout");
    let id = *trace.order().iter().find(is_election).unwrap();

    let at = clock(trace.event(id).unwrap().at());
    let note = &session.explain(id).unwrap().notes[0];
    assert_eq!(caption_of(&*session, id), format!("{at}: {note}"));
}

#[test]
fn all_forms_agree_on_the_names_and_moments_of_a_cut() {
    let mut scenario = raft(1);
    scenario.names.insert(A, "Athens".to_owned());
    scenario.push(Ns::ms(200), Action::Cut { from: A, to: B, until: Some(Ns::us(260_900)) });
    let session = &*run(scenario);

    let cut = first(session, EventKind::Cut);
    assert_eq!(title(session, cut), "B no longer hears Athens");
    assert_eq!(tooltip(session, cut), format!("{cut}: B no longer hears Athens, at 200 ms"));
    assert!(spoken(session, cut).unwrap().starts_with("B no longer hears Athens, at 200 ms, "));
    assert_eq!(decision(session, cut, 150), "B no longer hears Athens until 0.260 s");
    assert_eq!(caption_of(session, first(session, EventKind::Heal)), "0.260 s: B hears Athens again.");
}
