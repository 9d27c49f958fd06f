use crate::common::{count, is, raft, run, troubled};
use lightcone_diagram::focus::{MOST_GROUPS, Marks, find, split_remark};
use lightcone_diagram::{
    Flaw, Flow, Focus, Frame, Geometry, Ink, Layout, Scene, Shape, Space, Target, Theme, TimeScale, View,
    flaws, rules, shapes, variables,
};
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ns, Session};

const DESK: Space = Space { across_px: 600.0, along_px: 860.0, px_per_s: 2_400.0 };
const PHONE: Space = Space { across_px: 390.0, along_px: 720.0, px_per_s: 2_400.0 };

fn focus(on: &[&str], (from, to): (u64, u64)) -> Focus {
    let on = on.iter().map(|&subject| subject.to_owned()).collect();
    Focus { on, from: Some(Ns::ms(from)), to: Some(Ns::ms(to)) }
}

fn view(focus: Focus) -> View {
    View { focus: Some(focus), ..View::default() }
}

fn election() -> Focus {
    focus(&["RequestVote", "RequestVoteReply", "role"], (0, 212))
}

fn usual(protocol: &str, until: u64) -> Box<dyn Session> {
    let mut scenario = (lightcone_protocols::find(protocol).expect("a protocol").scenario)(None);
    scenario.until = Ns::ms(until);
    run(scenario)
}

fn at_end(focus: &Focus) -> Frame {
    Frame::at(Key::end_of(focus.to.expect("an end")))
}

fn kinds(session: &dyn Session, marks: &Marks) -> Vec<&'static str> {
    let mut kinds: Vec<_> =
        marks.messages.iter().map(|&id| session.message(id).expect("it exists").kind).collect();
    kinds.sort();
    kinds.dedup();
    kinds
}

fn labels(scene: &Scene) -> impl Iterator<Item = (MsgId, &Shape)> {
    shapes(scene).filter(|shape| is(shape, "label")).filter_map(|shape| match shape.target {
        Some(Target::Message(id)) => Some((id, shape)),
        _ => None,
    })
}

#[test]
fn subjects_name_messages_events_calls_and_entries() {
    let session = run(raft(1));
    let marks = |subject: &str, span| find(&*session, &focus(&[subject], span)).expect(subject);
    let asked = marks("RequestVote from C", (0, 300));
    assert_eq!((asked.messages.len(), asked.groups(), asked.events.len()), (4, 1, 5));
    assert_eq!(marks("\"vote?\"", (0, 300)), asked);
    let one = marks("RequestVote from C to A", (0, 300));
    let id = *one.messages.iter().next().expect("a message");
    assert_eq!(marks(&id.to_string(), (0, 300)), one);
    assert!(
        one.contains(Target::Head(id)) && !one.contains(Target::Message(MsgId { seq: id.seq + 1, ..id }))
    );
    let (sent, got) = (marks(&format!("sent {id}"), (0, 300)), marks(&format!("got {id}"), (0, 300)));
    assert_eq!((sent.span.0, got.span.0), one.span);
    assert_eq!(marks("timer C", (0, 180)).events, sent.events);
    assert_eq!(marks("role C", (0, 300)).events.len(), 2, "candidate, then leader");
    let call = marks("call c1", (0, 500));
    assert_eq!(call.ops.len(), 1);
    assert_eq!(kinds(&*session, &call), ["AppendEntries", "AppendEntriesReply", "Reply", "Request"]);

    let troubled = run(troubled(1));
    let crash = find(&*troubled, &focus(&["crash D"], (0, 1_500))).expect("D crashes");
    assert_eq!((crash.span, crash.entries.len(), crash.events.len()), ((Ns::ms(300), Ns::ms(300)), 1, 1));
}

#[test]
fn a_subject_that_names_nothing_is_told_with_what_would_be_right() {
    let session = run(raft(1));
    for (subject, hint) in [
        ("Vote", "RequestVote, RequestVoteReply"),
        ("RequestVote from Z", "no node `Z`"),
        ("RequestVote C", "`RequestVote from C`"),
        ("\"vote", "closing"),
        ("sent C", "`sent B#7`"),
        ("C:999", "no such event"),
        ("crash", "from 0 s to 300 ms"),
        ("violation", "no such violation"),
        ("", "empty"),
    ] {
        let error = find(&*session, &focus(&["role", subject], (0, 300))).expect_err(subject).to_string();
        assert!(error.contains(&format!("`{subject}`")) && error.contains(hint), "{error}");
    }
}

#[test]
fn a_short_election_in_a_long_run_fills_the_room_in_every_scale_and_flow() {
    let session = run(raft(1));
    let marks = find(&*session, &election()).expect("an election");
    for scale in [TimeScale::True, TimeScale::Warped, TimeScale::Logical] {
        for (flow, space) in [(Flow::LeftToRight, DESK), (Flow::TopToBottom, PHONE)] {
            let layout =
                Layout::framed(&*session, &View { scale, flow, ..view(election()) }, space, Ink::NONE);
            let (from, to) = layout.window().expect("a frame");
            assert!(
                (to - from + layout.gutter() + layout.tail() - space.along_px).abs() < 1.0,
                "{scale:?} {flow:?}"
            );
            let places = marks.events.iter().map(|&id| layout.event_at(id).expect("it is shown"));
            let along: Vec<f64> =
                places.map(|(x, y)| if flow == Flow::LeftToRight { x } else { y }).collect();
            let (first, last) =
                along.iter().fold((to, from), |(first, last), &x| (x.min(first), x.max(last)));
            assert!(
                from < first && last < to && last - first > 0.6 * (to - from),
                "{scale:?} {flow:?}: {first} to {last} in {from} to {to}"
            );
            assert_eq!(flaws(&layout, &*session, &at_end(&election())), [], "{scale:?} {flow:?}");
        }
    }
}

#[test]
fn only_the_focus_is_strong_and_a_broadcast_has_one_label() {
    let session = run(raft(1));
    let asked = focus(&["RequestVote"], (0, 205));
    let marks = find(&*session, &asked).expect("an election");
    for layout in [
        Layout::framed(&*session, &view(asked.clone()), DESK, Ink::NONE),
        Layout::new(&*session, &view(asked.clone()), DESK),
    ] {
        let scene = layout.scene(&*session, &at_end(&asked));
        for shape in shapes(&scene).filter(|shape| is(shape, "arrow")) {
            assert_eq!(
                is(shape, "dim"),
                !marks.contains(shape.target.expect("it can be pointed at")),
                "{shape:?}"
            );
        }
        assert!(count(&scene, "arrow dim") >= 4);
        assert_eq!(labels(&scene).map(|(id, _)| marks.messages.contains(&id)).collect::<Vec<_>>(), [true]);
        assert!(scene.desc.contains("\"vote? 1\" from C to A, B, D, E"), "{}", scene.desc);
    }
}

#[test]
fn heartbeats_in_focus_are_unfolded() {
    let session = run(raft(1));
    let beats = focus(&["AppendEntries"], (690, 800));
    let marks = find(&*session, &beats).expect("heartbeats");
    assert!(marks.messages.iter().all(|&id| session.message(id).expect("it exists").routine));
    let scene = Layout::framed(&*session, &view(beats), DESK, Ink::NONE)
        .scene(&*session, &Frame::at(Key::end_of(Ns::s(1))));
    assert_eq!(count(&scene, "arrow in-focus"), marks.messages.len());
}

#[test]
fn a_subject_that_an_edit_removed_is_skipped_and_the_default_stands_in_for_the_last() {
    let session = run(raft(1));
    let scene = |on: &[&str]| {
        let focus = focus(on, (0, 500));
        Layout::framed(&*session, &view(focus.clone()), DESK, Ink::NONE).scene(&*session, &at_end(&focus))
    };
    assert_eq!(scene(&["crash C", "RequestVote"]), scene(&["RequestVote"]));
    assert_eq!(scene(&["crash C"]), scene(&[]));
    assert_ne!(scene(&["RequestVote"]), scene(&[]));
}

#[test]
fn the_default_is_all_of_a_short_span_and_the_highlight_of_a_long_one() {
    let session = usual("raft", 5_000);
    let [default, all] = [&[][..], &["all"]].map(|on| find(&*session, &focus(on, (0, 300))).expect("marks"));
    assert_eq!(default, all);
    let earlier = find(&*session, &focus(&["all", "at 100ms"], (0, 300))).expect("marks");
    assert_eq!((earlier.messages, earlier.span.0), (all.messages, Ns::ms(100)));
    let marks = find(&*session, &focus(&[], (0, 5_000))).expect("marks");
    assert!((4..=MOST_GROUPS).contains(&marks.groups()) && marks.span.0 > Ns::s(3), "{marks:?}");
    let last = session.trace().ops().filter(|op| op.returned.is_some()).last().expect("a call");
    assert!(marks.contains(Target::Op(last.id)));
}

#[test]
fn the_default_shows_a_violation_in_one_sentence_with_its_evidence() {
    let examples = (lightcone_protocols::find("raft").expect("raft").info.examples)();
    let session =
        run(examples.into_iter().find(|(name, _)| name.contains("not persisted")).expect("an example").1);
    let broken = &session.trace().violations()[0];
    let marks = find(&*session, &Focus::default()).expect("marks");
    assert!(broken.evidence.iter().chain([&broken.event]).all(|event| marks.events.contains(event)));
    let layout = Layout::framed(
        &*session,
        &view(Focus { on: vec!["violation".into()], ..Focus::default() }),
        DESK,
        Ink::NONE,
    );
    let scene = layout.scene(&*session, &Frame::at(Key::end_of(session.trace().reached())));
    let lines = shapes(&scene).filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, .. } if is(shape, "violation-text") => Some(content.as_str()),
        _ => None,
    });
    assert!(lines.collect::<Vec<_>>().join(" ").starts_with(&broken.text));
}

#[test]
fn a_hidden_future_does_not_shape_the_words() {
    let asked = focus(&[], (0, 195));
    let words = |crash: bool| {
        let mut scenario = raft(1);
        if crash {
            scenario.push(Ns::ms(196), Action::Crash { node: "A".parse().expect("a node") });
        }
        let session = run(scenario);
        let layout =
            Layout::framed(&*session, &View { hide_future: true, ..view(asked.clone()) }, DESK, Ink::NONE);
        assert_eq!(flaws(&layout, &*session, &at_end(&asked)), []);
        let scene = layout.scene(&*session, &at_end(&asked));
        let is_word =
            |shape: &&Shape| ["label", "role-word", "fault-word"].iter().any(|class| is(shape, class));
        shapes(&scene).filter(is_word).map(|shape| shape.geometry.clone()).collect::<Vec<_>>()
    };
    assert!(words(false).len() > 3);
    assert_eq!(words(true), words(false));
}

#[test]
fn too_much_in_focus_is_a_flaw_and_so_is_a_window_beside_it() {
    let session = usual("pbft", 2_000);
    let all = focus(&["all"], (0, 2_000));
    let layout = Layout::framed(&*session, &view(all.clone()), Space { along_px: 400.0, ..DESK }, Ink::NONE);
    assert!(
        flaws(&layout, &*session, &at_end(&all)).iter().any(|flaw| matches!(flaw, Flaw::OutOfFrame { .. }))
    );

    let session = run(raft(1));
    let asked = focus(&["RequestVote"], (0, 205));
    let layout = Layout::framed(&*session, &view(asked.clone()), DESK, Ink::NONE);
    let scene = layout.scene(&*session, &at_end(&asked));
    let Some(Geometry::Text { x, .. }) = labels(&scene).next().map(|(_, shape)| &shape.geometry) else {
        panic!("no label")
    };
    let within = |window| flaws(&layout, &*session, &Frame { window: Some(window), ..at_end(&asked) });
    let cut = [x - 5.0, x + 5.0].map(|edge| within((edge, edge + 700.0))).concat();
    assert!(cut.contains(&Flaw::Cut("vote? 1".to_owned())), "{cut:?}");
    assert!(within((x + 200.0, x + 900.0)).contains(&Flaw::Unlabelled("vote? 1".to_owned())));
}

#[test]
fn the_phases_of_pbft_count_once_and_are_drawn_apart() {
    let session = usual("pbft", 400);
    let call = focus(&["call c1"], (0, 400));
    assert_eq!(find(&*session, &call).expect("a call").groups(), 5);
    for view in [view(call.clone()), View::default()] {
        let scene = Layout::new(&*session, &view, DESK).scene(&*session, &at_end(&call));
        for shape in shapes(&scene).filter(|shape| is(shape, "arrow")) {
            let Some(Target::Message(id)) = shape.target else { continue };
            assert_eq!(is(shape, "inked"), session.message(id).expect("it exists").kind == "Prepare");
        }
    }
}

#[test]
fn the_one_ballot_of_paxos_gets_most_of_the_window() {
    let session = usual("paxos", 10_000);
    let space = Space { along_px: 1_100.0, px_per_s: Layout::natural_zoom(&*session), ..DESK };
    let stretch = Layout::opening_stretch(&*session, &View::default(), space);
    let layout = Layout::new(&*session, &View { stretch, ..View::default() }, space);
    let (from, to) = find(&*session, &focus(&["all"], (0, 1_000))).expect("a ballot").span;
    let (from, to) = (layout.x_of((from, 0)), layout.x_of((to, 0)));
    assert!(to - from > 550.0 && to + layout.gutter() < 1_100.0, "{from} to {to}");
}

/// The relative luminance of a colour of a theme, as WCAG defines it.
fn luminance(theme: Theme, name: &str) -> f64 {
    let all = variables(theme);
    let hex = &all.split_once(&format!("--{name}: #")).expect("a colour").1[..6];
    let channel = |at: usize| {
        let value = f64::from(u8::from_str_radix(&hex[at..at + 2], 16).expect("hex")) / 255.0;
        if value <= 0.040_45 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
    };
    0.2126 * channel(0) + 0.7152 * channel(2) + 0.0722 * channel(4)
}

#[test]
fn words_of_the_future_lie_over_the_veil_and_keep_their_contrast() {
    let session = run(troubled(1));
    let layout = Layout::new(&*session, &View::default(), DESK);
    let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(100))));
    let veiled = scene.layers.iter().take_while(|layer| layer.name != "veil");
    for layer in veiled.filter(|layer| !["axis", "breaks"].contains(&layer.name)) {
        assert!(
            !layer.shapes.iter().any(|shape| matches!(shape.geometry, Geometry::Text { .. })),
            "{}",
            layer.name
        );
    }
    assert!(labels(&scene).count() > 5 && labels(&scene).all(|(_, shape)| is(shape, "ahead")));
    let later = layout.scene(&*session, &Frame::at(Key::end_of(Ns::s(2))));
    assert_eq!(count(&later, "ahead"), 0);
    let rule = rules().lines().find(|rule| rule.contains("text.ahead")).expect("a rule");
    let colour = rule.split_once("var(--").and_then(|(_, rest)| rest.split_once(')')).expect("a colour").0;
    for theme in [Theme::Light, Theme::Dark] {
        for ground in ["lc-ground", "lc-alarm-wash"] {
            let (one, other) = (luminance(theme, colour), luminance(theme, ground));
            assert!((one.max(other) + 0.05) / (one.min(other) + 0.05) >= 4.5, "{theme:?} on {ground}");
        }
    }
}

fn texts(scene: &Scene, class: &str) -> Vec<String> {
    let text = |shape: &Shape| match &shape.geometry {
        Geometry::Text { content, .. } if is(shape, class) => Some(content.clone()),
        _ => None,
    };
    shapes(scene).filter_map(text).collect()
}

#[test]
fn a_scene_labels_a_slowdown_and_only_the_timers_that_it_names() {
    let mut scenario = raft(1);
    scenario.push(Ns::ms(100), Action::Slow { node: "A".parse().expect("a node"), step: Ns::ms(1) });
    let session = run(scenario);
    let words = |on: &[&str]| {
        let asked = focus(on, (0, 212));
        let layout = Layout::framed(&*session, &view(asked.clone()), DESK, Ink::NONE);
        texts(&layout.scene(&*session, &at_end(&asked)), "back-word")
    };
    assert_eq!(words(&["slow", "RequestVote"]), ["slows down"]);
    let named = words(&["slow", "timer"]);
    assert!(named.iter().any(|text| text.contains("election")), "{named:?}");
}

#[test]
fn a_scene_fades_its_future_less_than_a_whole_run_does() {
    let (session, early) = (run(raft(1)), Frame::at(Key::end_of(Ns::ms(100))));
    let sheer = |layout: Layout| count(&layout.scene(&*session, &early), "sheer");
    assert_eq!(sheer(Layout::framed(&*session, &view(election()), DESK, Ink::NONE)), 1);
    assert_eq!(sheer(Layout::new(&*session, &View::default(), DESK)), 0);
}

#[test]
fn the_playhead_shows_each_whole_millisecond_exactly() {
    let session = run(raft(1));
    let layout = Layout::new(&*session, &View::default(), DESK);
    for ms in 0..20 {
        let scene = layout.scene(&*session, &Frame::at(Key::end_of(Ns::ms(1_000 + ms))));
        assert_eq!(texts(&scene, "now-time"), [format!("1.{ms:03} s")]);
    }
}

#[test]
fn a_dim_event_stays_before_the_simultaneous_events_that_follow_it() {
    let mut scenario = raft(1);
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    let session = run(scenario);
    let trace = session.trace();
    let lanes =
        trace.lanes().flat_map(|(node, lane)| (1..).zip(lane.events.windows(3)).map(move |it| (node, it)));
    let mut tied = lanes.filter(|(_, (_, three))| three[0].key.instant() == three[2].key.instant());
    let (node, (first, three)) = tied.next().expect("votes arrive together");
    let ids = [0, 1, 2].map(|later| EventId { node, index: first + later });
    let asked = focus(&[&ids[1].to_string(), &ids[2].to_string()], (0, 400));
    let layout = Layout::framed(&*session, &view(asked), DESK, Ink::NONE);
    let xs = ids.map(|id| layout.event_at(id).expect("a place").0);
    assert!(xs[0] <= xs[1] && xs[1] < xs[2], "{xs:?}");
    assert_eq!(layout.time_at(xs[1]), three[1].at(), "the axis tells the time of each");
}

#[test]
fn a_remark_stands_at_the_first_event_of_its_subject_once_that_has_happened() {
    let session = run(raft(1));
    let asked = focus(&["RequestVote // needs 3 of 5"], (0, 212));
    let (trace, marks) = (session.trace(), find(&*session, &asked).expect("an election"));
    let first = trace.order().iter().find(|id| marks.events.contains(id)).map(|&id| Target::Event(id));
    let layout =
        Layout::framed(&*session, &View { hide_future: true, ..view(asked.clone()) }, DESK, Ink::NONE);
    let scene = layout.scene(&*session, &at_end(&asked));
    assert_eq!(texts(&scene, "remark").join(" "), "needs 3 of 5");
    assert!(shapes(&scene).filter(|shape| is(shape, "remark")).all(|shape| shape.target == first));
    assert!(scene.desc.contains("needs 3 of 5"), "{}", scene.desc);
    assert_eq!(count(&layout.scene(&*session, &Frame::at(Key::START)), "remark"), 0);
    let phone =
        Layout::framed(&*session, &View { flow: Flow::TopToBottom, ..view(asked.clone()) }, PHONE, Ink::NONE);
    assert_eq!(texts(&phone.scene(&*session, &at_end(&asked)), "remark").join(" "), "needs 3 of 5");

    let refused = find(&*session, &focus(&["at 5ms // early"], (0, 212))).expect_err("a time is no event");
    assert!(refused.reason.starts_with("a remark stands at an event"), "{refused}");
    assert_eq!(split_remark(r#""a // b" // c"#), (r#""a // b""#, Some("c")));
}

#[test]
fn a_subject_that_quotes_a_released_heading_still_matches() {
    let session = run(raft(1));
    let finds =
        |words: &str| find(&*session, &focus(&[&format!("headline \"{words}\"")], (0, 2_000))).is_ok();
    assert!(finds("is not committed: 2 of 5 have it") && finds("3 of 5 have it"));
    assert!(!finds("q=7 is not committed"));
}

#[test]
fn a_released_reason_finds_the_same_events_as_its_present_words() {
    for (protocol, released, present) in [
        ("dynamo", "A waits for R = 2: only A answers", "A waits for R = 2: it counts 1 answer"),
        ("dynamo", "only B confirms x=2.1", "1 copy of x=2.1"),
        ("pbft", "3 of 4 agree", "prepares"),
        ("abd", "2 of 5 confirm x=2.1", "2 of 5 for x=2.1"),
        ("2pc", "A has 1 of 2 votes", "it has 1 of 2 votes"),
        ("3pc", "A pre-commits A1:", "A pre-commits t1:"),
        ("ids", "from clock", "from a time"),
        ("benor", "it saw too few proposals", "too few to decide"),
        ("raft", "get x is committed", "read x is committed"),
        ("vr", "commits get", "commits read"),
        ("corfu", "put x 1.2 → ok", "write x=1.2 → ok"),
        ("3pc", "2 of 4 voted yes", "it has 2 of 4 votes"),
    ] {
        let entry = lightcone_protocols::find(protocol).expect("a protocol");
        let mut scenario = (entry.scenario)((protocol == "abd").then_some(5));
        scenario.until = Ns::s(1);
        let session = run(scenario);

        let events = |words: &str| {
            find(&*session, &focus(&[&format!("headline \"{words}\"")], (0, 1_000))).map(|marks| marks.events)
        };
        assert_eq!(events(released).expect(released), events(present).expect(present), "{released}");
        assert!(events("4 of 3 agree").is_err());
    }
}

#[test]
fn a_headline_stands_at_its_event_in_the_words_of_the_run() {
    let written = |seed, subject: &str| {
        let session = run(raft(seed));
        let asked = focus(&[subject], (0, 400));
        let layout = Layout::framed(&*session, &view(asked.clone()), DESK, Ink::NONE);
        find(&*session, &asked).map(|_| texts(&layout.scene(&*session, &at_end(&asked)), "remark").join(" "))
    };

    assert_eq!(written(1, r#"headline "wins""#).unwrap(), "C wins term 1 with B and E");
    assert_ne!(written(2, r#"headline "wins""#).unwrap(), "C wins term 1 with B and E");
    assert!(written(1, r#"headline C "2 of 5 votes""#).unwrap().starts_with("C has not won term 1"));
    assert!(!written(1, "headline C").unwrap().contains("has not won"), "progress needs words");

    let refusal = written(1, r#"headline "loses""#).unwrap_err().reason;
    assert!(refusal.contains("“C wins term 1 with B and E”"), "{refusal}");
    assert!(written(1, "headline A").unwrap_err().reason.starts_with("no such outcome"));
    assert!(written(1, "headline wins").unwrap_err().reason.starts_with("there is no node `wins`"));
}
