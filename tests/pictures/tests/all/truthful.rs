//! Pictures that could mislead a class: messages in flight, rival candidates, and state without a column.

use lightcone_diagram::audit::{Illusion, illusions};
use lightcone_diagram::palette::hue;
use lightcone_diagram::{Frame, Layout, Scene, Space, View, shapes};
use lightcone_formats::link::quiet;
use lightcone_labs::{Scenes, catalog, read};
use lightcone_pictures::lab_pictures;
use lightcone_sim::order::Key;
use lightcone_sim::{Action, Ns, Session};
use lightcone_tests::run::begin;

use crate::following::{DESK, Reader};

const SPACE: Space = Space { along_px: 1260.0, across_px: 480.0, px_per_s: 2_400.0 };

fn story_at(session: &dyn Session, now: Key) -> Scene {
    Reader::new(None, session, now, DESK).scene
}

fn false_arrival(scene: &Scene) -> Option<Illusion> {
    illusions(scene).into_iter().find(|it| matches!(it, Illusion::FalseArrival { .. }))
}

fn quiet_run(protocol: &str, script: Vec<(Ns, Action)>) -> Box<dyn Session> {
    let entry = lightcone_protocols::find(protocol).expect("a built-in protocol");
    let mut scenario = quiet((entry.scenario)(None));
    for (at, action) in script {
        scenario.push(at, action);
    }

    let mut session = begin(entry, &scenario);
    session.run_until(Ns::ms(300), u64::MAX);
    session
}

#[test]
fn no_vote_or_lookup_of_a_lab_seems_to_arrive_on_its_way() {
    for wanted in ["txn/2pc", "dht/chord"] {
        let (id, text) = catalog().into_iter().find(|(id, _)| id == wanted).unwrap();
        lab_pictures(&id, text, &mut |picture| {
            assert_eq!(false_arrival(&picture.scene), None, "{}, {}", picture.name, picture.size);
        });

        let lab = read(&id, text, lightcone_protocols::all()).unwrap();
        let scene = Scenes::new(&lab, lightcone_protocols::all()).at(0, lab.steps[0].beats()[0]).unwrap();
        let trace = scene.run.trace();
        for &event in trace.order().iter().take(60) {
            let now = trace.event(event).unwrap().key;
            assert_eq!(false_arrival(&story_at(&*scene.run, now)), None, "{id} at {now}");
        }
    }
}

#[test]
fn each_candidate_shares_a_hue_with_its_requests_and_their_answers() {
    let fire = |ms, timer: &str| (Ns::ms(ms), Action::Fire { timer: timer.parse().unwrap() });
    let session = quiet_run("raft", vec![fire(10, "A@1"), fire(11, "E@1"), fire(12, "C@1")]);
    let trace = session.trace();
    let layout = Layout::new(&*session, &View::default(), SPACE);

    for ms in [15, 40, 100] {
        let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(ms))));
        let hue_of = |key: String| shapes(&scene).find(|shape| shape.key == key).unwrap().epoch.unwrap();
        let [first, second, third] = ["A:2", "E:2", "C:2"].map(|timeout| {
            let own = hue_of(timeout.to_owned());
            let requests = trace.messages().filter(|(id, _)| trace.sender(*id) == timeout.parse().ok());
            for (id, request) in requests {
                let is_answer = |sender, event| sender == request.to && event == request.fate.event;
                let (answer, _) = trace.messages().find(|(id, it)| is_answer(id.node, it.event)).unwrap();
                assert_eq!([id, answer].map(|id| hue_of(id.to_string())), [own; 2], "{id} at {ms} ms");
            }
            own
        });
        assert_eq!(first, hue(1));
        assert!(first != second && second != third && third != first);
    }
}

#[test]
fn percolator_shows_its_one_written_tablet_and_its_oracle() {
    let call = Action::Op { client: "c1".parse().unwrap(), op: "txn r x, w y 1".to_owned(), node: None };
    let session = quiet_run("percolator", vec![(Ns::ZERO, call)]);
    let scene = story_at(&*session, Key::end_of(Ns::ms(300)));

    let has = |start| shapes(&scene).filter_map(|it| it.title.as_ref()).any(|it| it.starts_with(start));
    assert!(has("C, columns: data y=1") && has("A, timestamps: last 2"));
    assert!(!has("No room for"));
}
