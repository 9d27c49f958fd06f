//! Wrong clocks in pictures and answers, held against the events' own readings.

use lightcone_diagram::{Frame, Geometry, Layout, Selected, Shape, Space, Stamps, Telling, View, by_clocks};
use lightcone_sim::ask::{Answer, Question, Subject};
use lightcone_sim::ids::EventId;
use lightcone_sim::scenario::{ClockSpec, LinkSpec};
use lightcone_sim::story::Story;
use lightcone_sim::{NodeId, Ns, Scenario, Session};
use lightcone_test_data::input_text;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use crate::moves::{board, end, play, shapes, words};

fn ask(session: &dyn Session, question: Question) -> Answer {
    question.answer(session, &Story::of(session.trace()), end(session)).expect("an answer")
}

fn skewed_runs() -> impl Iterator<Item = (String, Box<dyn Session>)> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    (0..40).map(move |seed| {
        let [fast, slow, ms] = [600..1_500, 87..95, 30..2_000].map(|range| random.random_range(range));
        let text = match seed % 5 {
            0 => format!(
                "raft with seed {seed}; A times out; {} ms pass; C's clock runs {fast}% fast; time passes",
                ms % 200 + 1
            ),
            1 => format!("raft with seed {seed}; A times out; A's clock runs {slow}% slow; time passes"),
            2 => format!("lease; c1's clock runs {slow}% slow; write at c1; time passes"),
            3 => format!("truetime; B's clock is {ms} ms behind; commit T1 at A; time passes"),
            _ => format!("lww; A's clock is {ms} ms ahead; put x 1 at A; put x 2 at B"),
        };
        let session = play(&text);
        (text, session)
    })
}

#[test]
fn ticks_and_bars_agree_with_the_events_readings() {
    let (mut ticks, mut bars) = (0, 0);
    for (text, session) in skewed_runs() {
        let trace = session.trace();
        let (layout, scene) = board(&*session, &[], false);
        let drawn = shapes(&scene, "").filter_map(|shape| shape.key.parse::<EventId>().ok());
        let dots: Vec<(EventId, f64)> = drawn
            .filter(|&id| layout.draws(trace, Selected::Event(id)))
            .filter_map(|id| Some((id, layout.event_at(id)?.1)))
            .collect();

        for tick in shapes(&scene, "clock-tick") {
            let Geometry::Line { y1, .. } = tick.geometry else { panic!("{tick:?}") };
            let node: NodeId = tick.key.split('-').next().unwrap().parse().unwrap();
            let ms: i64 = tick
                .title
                .as_ref()
                .unwrap()
                .split(' ')
                .nth_back(1)
                .unwrap()
                .replace('−', "-")
                .parse()
                .unwrap();

            // The moves set each clock in their first ms, and may set it back there.
            let is_after_setting = tick.key.split('-').nth(1).unwrap().parse::<u64>().unwrap() > 1_000_000;
            for &(id, y) in
                dots.iter().filter(|(id, y)| is_after_setting && id.node == node && (y - y1).abs() > 0.5)
            {
                let own = trace.event(id).unwrap().local;
                assert_eq!(y < y1, own < ms * 1_000_000, "{text}: {id} reads {own} ns, and a tick {ms} ms");
                ticks += 1;
            }
        }

        for bar in shapes(&scene, "timer-bar") {
            let Geometry::Rect { x, y, width, height, .. } = bar.geometry else { panic!("{bar:?}") };
            let node = trace
                .nodes()
                .iter()
                .find(|&it| layout.lane_y(it).is_some_and(|lane| (lane - x - width / 2.0).abs() < 1.0));
            let at = |edge: f64| {
                dots.iter().find(|&&(id, y)| Some(id.node) == node && (y - edge).abs() < 1.0).map(|it| it.0)
            };
            let set = at(y).unwrap_or_else(|| panic!("{text}: {bar:?} begins at no event"));
            if let Some(fired) =
                at(y + height).filter(|_| bar.title.as_ref().is_some_and(|it| it.contains(" ms on")))
            {
                let ms = (trace.event(fired).unwrap().local - trace.event(set).unwrap().local) as f64 / 1e6;
                let title = bar.title.as_ref().unwrap();
                let said: f64 =
                    title.split(" ms on").next().unwrap().rsplit(' ').next().unwrap().parse().unwrap();
                assert!(
                    trace.cause(fired) == Some(set) && (said - ms).abs() <= 0.5,
                    "{text}: {title} for {ms} ms"
                );
                bars += 1;
            }
        }
    }
    assert!(ticks > 50 && bars >= 30, "{ticks} pairs of tick and event, {bars} bars");
}

#[test]
fn slid_lanes_put_the_events_in_the_order_of_their_readings() {
    let mut backward = 0;
    for (text, session) in skewed_runs() {
        let answer = ask(&*session, Question::Clocks);
        let mut scene = by_clocks(&*session, &answer, 18.0, (1_264.0, 570.0));
        scene.layers.retain(|layer| layer.name == "by-clocks");

        let dot = |shape: &Shape| match shape.geometry {
            Geometry::Circle { cx, .. } => {
                (cx as i64, session.trace().event(shape.key.parse().unwrap()).unwrap().local)
            }
            _ => panic!("{shape:?}"),
        };
        let mut dots: Vec<(i64, i64)> = shapes(&scene, "event").map(dot).collect();
        dots.sort();
        assert!(dots.len() > 1 && dots.is_sorted_by_key(|it| it.1), "{text}: {dots:?}");

        let is_drawn = shapes(&scene, "arrow wrong-clock").next().is_some();
        assert_eq!(is_drawn, answer.sentence.contains("arrives before it was sent"), "{text}");
        backward += usize::from(is_drawn);
    }
    assert!(backward >= 16, "{backward}");
}

#[test]
fn a_fast_clock_shows_its_timer_and_the_heartbeat_that_it_beats() {
    let text = words(&board(&*play(&input_text("moves/fast-clock.moves")), &["term"], false).1);
    for part in ["C's clock is fast", "waits for A: 243 ms", "heartbeat: 9.31 ms left"] {
        assert!(text.contains(part), "“{part}” is missing in: {text}");
    }
}

#[test]
fn why_follows_the_chain_to_the_fault_that_made_the_difference() {
    for (moves, right, names_clock) in [
        (
            "raft; A times out; C's clock runs 6 times as fast; time passes",
            "because C's timer ran out early, because C's clock runs 6 times as fast",
            true,
        ),
        (
            "lww; A's clock is 120 ms ahead; put x 1 at A; put x 2 at B",
            "because A read 141 ms when it was 21 ms, because A's clock is 120 ms ahead",
            true,
        ),
        (
            "lease; locks's clock runs 10 times as fast; write at c1; time passes",
            "because locks's timer ran out early",
            true,
        ),
        ("raft; A times out; C's clock is 1 s ahead", "timers use the monotonic clock", true),
        (
            "raft; A times out; C's clock is 1 s ahead; A crashes; time passes",
            "timed out, because A had crashed",
            false,
        ),
        ("raft; A times out; C's clock runs 40% fast; 200 ms pass; B times out", "B wins term 2", false),
        ("lww; A's clock is 120 ms ahead; put x 1 at B; put x 2 at A", "x=2", false),
        (
            "3pc; run at A; partition A | B C after round 3; 1 s pass",
            "timed out, because the link from",
            false,
        ),
        ("2pc; run at A; A crashes after round 2; time passes", "A had crashed", false),
    ] {
        let sentence = ask(&*play(moves), Question::Why(Subject::Present)).sentence;
        assert!(
            sentence.contains(right) && sentence.contains("'s clock") == names_clock,
            "{moves}: {sentence}"
        );
    }
}

#[test]
fn random_loss_is_not_blamed_on_a_drifting_clock_if_the_links_set_it() {
    const LOSS_PPM: u32 = 200_000;
    let headings = |scenario: &Scenario| -> Vec<String> {
        let session = &*lightcone_tests::run::run(scenario);
        let story = Story::of(session.trace());
        story.episodes(end(session)).iter().map(|it| it.heading(session).to_string()).collect()
    };

    for seed in 1..=3 {
        let mut on_network = (lightcone_protocols::find("raft").unwrap().scenario)(Some(3));
        on_network.seed = seed;
        on_network.until = Ns::ms(2_500);
        on_network.clocks.insert(NodeId::server(2), ClockSpec { drift_ppm: 100_000, ..ClockSpec::default() });
        let mut on_links = on_network.clone();

        on_network.network.loss_ppm = LOSS_PPM;
        let nodes = on_links.node_set();
        for from in nodes.iter() {
            let lossy = |to| LinkSpec { loss_ppm: Some(LOSS_PPM), ..LinkSpec::usual(from, to) };
            on_links.network.links.extend(nodes.iter().filter(|&to| to != from).map(lossy));
        }

        let told = headings(&on_links);
        assert_eq!(told, headings(&on_network), "seed {seed}");
        assert!(!told.iter().any(|it| it.contains("lost") && it.contains("clock")), "seed {seed}: {told:?}");
    }
}

#[test]
fn a_story_marks_each_event_that_a_logical_clock_counts() {
    let session = &*play("raft; A times out; 120 ms pass");
    let view = View { stamps: Stamps::Vector, ..View::default() };
    let space = Space { along_px: 1_264.0, across_px: 570.0, px_per_s: Layout::natural_zoom(session) };
    let layout =
        Layout::story(None, session, &Story::of(session.trace()), &Telling::at(end(session)), &view, space);
    let scene = layout.scene(session, &Frame::at(end(session)));

    assert!(words(&scene).contains("[2 0 0]"), "{}", words(&scene));
    assert!(shapes(&scene, "counted-event").count() > 4);
    for id in session.trace().order().iter().filter(|id| !id.node.is_client()) {
        assert!(shapes(&scene, "").any(|shape| shape.key == id.to_string()), "{id}");
    }
}
