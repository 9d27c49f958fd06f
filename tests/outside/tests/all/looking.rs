//! Programs that know a protocol by its name alone: a list of protocols, pictures, and verdicts.

use lightcone_check::{Data, Model, Question, judge, read, runs};
use lightcone_diagram::{Frame, Layout, Selected, Space, Target, Theme, View, shapes, svg};
use lightcone_outside::gossip::Gossip;
use lightcone_outside::notebook::Notebook;
use lightcone_sim::compare::Common;
use lightcone_sim::cone::Cone;
use lightcone_sim::ids::{EventId, NodeId, Nodes};
use lightcone_sim::order::Key;
use lightcone_sim::registry::ProtocolEntry;
use lightcone_sim::scenario::{Action, Scenario};
use lightcone_sim::session::{Condition, PendingWhat, Session};
use lightcone_sim::time::Ns;
use lightcone_sim::validate;

use crate::short;

static ALL: [ProtocolEntry; 2] = [ProtocolEntry::of::<Gossip>(), ProtocolEntry::of::<Notebook>()];

fn find(name: &str) -> &'static ProtocolEntry {
    ALL.iter().find(|entry| entry.name == name).unwrap()
}

fn ran(scenario: Scenario) -> Box<dyn Session> {
    let until = scenario.until;
    let mut session = (find(&scenario.protocol).start)(scenario).unwrap();
    session.run_until(until, u64::MAX);
    session
}

fn hash(session: &dyn Session) -> String {
    short(session.hash(Key::end_of(session.trace().reached())))
}

#[test]
fn a_protocol_is_offered_by_name() {
    let notebook = find("notebook");
    assert_eq!((notebook.title, notebook.chapter), ("Notebooks", "Nodes, networks, time"));
    assert_eq!((notebook.params.len(), notebook.ops), (3, &["put x 1", "get x"][..]));
    assert_eq!((notebook.default_params)()["patience"], 400_000_000);
    assert_eq!((notebook.check_op)("put x 7"), Ok(()));
    assert!((notebook.check_op)("put x seven").unwrap_err().contains("`seven`"));
    let nodes = Nodes { servers: 1, clients: 1 };
    assert!((notebook.check_params)(serde_json::json!({ "patience": 0 }), nodes).is_err());
    assert_eq!((notebook.examples)().len(), 1);
    assert_eq!(notebook.carried(&serde_json::Map::new()).name, "notebook");

    // A scenario is written and read back.
    let scenario = (notebook.scenario)(Some(4));
    let text = serde_json::to_string(&scenario).unwrap();
    assert_eq!(validate::parse(&text).unwrap(), scenario);
}

#[test]
fn an_edit_changes_its_own_future_alone() {
    let before = Scenario { until: Ns::s(60), ..(find("gossip").scenario)(Some(8)) };
    let first = ran(before.clone());
    let mut after = before.clone();
    after.push(Ns::s(55), Action::Crash { node: NodeId::server(3) });
    let entry = find("gossip");
    let mut second =
        (entry.resume)(first.as_ref(), &after).unwrap().expect("most of the run stays as it was");
    second.run_until(after.until, 1_000_000);
    println!("gossip {} and {}", hash(first.as_ref()), hash(second.as_ref()));
    assert_eq!([hash(first.as_ref()), hash(second.as_ref())], ["b92e77b4345f72f9", "a74ed4804408635f"]);
    assert_eq!(hash(second.as_ref()), hash(ran(after.clone()).as_ref()));

    let cone = Cone::of_edit((&before, first.trace()), (&after, second.trace())).unwrap();
    let parting = Common::of(first.as_ref(), second.as_ref()).parting();
    let at = parting.at.unwrap();
    println!("they part at {at}, {} and {}", parting.only_first, parting.only_second);
    assert!(cone.contains(NodeId::server(3), (Ns::s(55), 0)) && at.at >= Ns::s(55));
    assert_eq!((parting.only_first, parting.only_second), (85, 69));
    // One of another protocol has nothing to take over.
    assert!((find("notebook").resume)(first.as_ref(), &after).unwrap().is_none());
}

#[test]
fn a_session_tells_what_happens() {
    let (_, scenario) = (find("notebook").examples)().remove(0);
    let session = ran(scenario);
    let (a, now) = (NodeId::server(0), Key::end_of(Ns::ms(2_600)));
    let down = session.node(a, now).unwrap();
    assert_eq!((down.condition, down.view, down.status), (Condition::Down, None, None));
    let up = session.node(a, Key::end_of(Ns::ms(2_400))).unwrap();
    let fields: Vec<String> =
        up.view.unwrap().fields.iter().map(|field| format!("{}={}", field.name, field.value)).collect();
    let role = session.role_words(up.status.unwrap());
    let log = session.log(a, Key::end_of(Ns::ms(2_400)), 0, 2).unwrap();
    println!("{role}: {fields:?}, {log:?}");
    assert_eq!((role.as_str(), log.length), ("keeper of 11", 11));
    assert_eq!(fields, ["lines=11", "saved=8"]);

    let pending = session.pending(Key::end_of(Ns::ms(2_400)));
    let labels: Vec<&str> = pending.iter().map(|pending| pending.label.as_str()).collect();
    println!("{labels:?}");
    assert_eq!(labels, ["read y", "no answer", "time to save", "time to save"]);
    assert!(pending.iter().any(|pending| matches!(pending.what, PendingWhat::Timer(_))));

    let told = session.explain(EventId { node: a, index: 2 }).unwrap();
    println!("{told:?}");
    assert_eq!(told.title, "A got read x from c1");
    assert_eq!(told.effects, ["sends nil to c1 (A#1)"]);
    assert_eq!(session.monitors(), ["durability"]);
    let op = session.trace().ops().next().unwrap().id;
    assert_eq!(session.op(op).unwrap().1.as_deref(), Some("nil"));
    let (id, _) = session.trace().messages().find(|(id, _)| !session.facts(*id).is_empty()).unwrap();
    assert_eq!((session.message(id).unwrap().kind, session.is_forged(id)), ("Done", false));
}

#[test]
fn a_run_is_drawn() {
    for entry in &ALL {
        let mut scenario = (entry.scenario)(None);
        scenario.until = Ns::s(4);
        let session = ran(scenario);
        let now = Key::end_of(session.trace().reached());
        let space =
            Space { across_px: 600.0, along_px: 1_200.0, px_per_s: Layout::natural_zoom(session.as_ref()) };
        let layout = Layout::new(session.as_ref(), &View::default(), space);
        let selected = session.trace().order().last().copied().map(Selected::Event);
        let scene = layout.scene(session.as_ref(), &Frame { selected, ..Frame::at(now) });
        let arrows: std::collections::BTreeSet<_> = shapes(&scene)
            .filter_map(|shape| match shape.target {
                Some(Target::Message(id)) => Some(id),
                _ => None,
            })
            .collect();
        let picture = svg(&scene, Theme::Light);
        println!("{}: {} arrows, {} bytes", entry.name, arrows.len(), picture.len());
        assert_eq!(arrows.len(), session.trace().messages().count(), "{}", entry.name);
        assert!(picture.starts_with("<svg ") && picture.ends_with("</svg>\n"));
        assert!(layout.lane_y(NodeId::server(1)) > layout.lane_y(NodeId::server(0)));
    }
}

#[test]
fn what_clients_saw_is_judged() {
    let verdict = |scenario| {
        let session = ran(scenario);
        let told = runs::told(session.as_ref(), Key::end_of(session.trace().reached()));
        assert_eq!(runs::data(&told.history), Some(Data::RegisterMap));
        let question = Question { models: vec![Model::Linearizable], ..Question::all(Data::RegisterMap) };
        let report = judge(&told.history, &question).unwrap();
        println!("{} operations: {:?}", told.ids.len(), report.verdicts[0].1.holds());
        (told.ids.len(), report.verdicts[0].1.holds())
    };
    assert_eq!(verdict((find("notebook").scenario)(None)), (144, Some(true)));
    assert_eq!(verdict((find("notebook").examples)().remove(0).1), (134, Some(false)));
}

#[test]
fn a_history_from_a_file_is_judged() {
    let lines = r#"
        {"process":0,"type":"invoke","f":"write","key":"x","value":1}
        {"process":0,"type":"ok","f":"write","key":"x","value":1}
        {"process":1,"type":"invoke","f":"read","key":"x","value":null}
        {"process":1,"type":"ok","f":"read","key":"x","value":null}
    "#;
    let history = read::history(lines.as_bytes(), None).unwrap();
    let report = judge(&history, &Question::all(Data::RegisterMap)).unwrap();
    let of = |wanted| report.verdicts.iter().find(|(model, _)| *model == wanted).unwrap().1.holds();
    assert_eq!((of(Model::Linearizable), of(Model::Sequential)), (Some(false), Some(true)));
}
