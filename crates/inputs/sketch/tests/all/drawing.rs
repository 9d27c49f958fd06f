use lightcone_sketch::{Point, Sketch, Time, Tool, add_node, draw, set_clocks};
use lightcone_test_data::{is_sample, sample};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use crate::foreign::{MERMAID, PLANTUML};
use crate::{run, written};

fn at(lane: usize, time: u32) -> Point {
    Point { time: Time::whole(time), lane }
}

#[test]
fn each_tool_writes_its_line() {
    let text = "nodes A, B, C\n# mine\nA -> B: hi\n";
    for (tool, from, to, line) in [
        (Tool::Pen, at(1, 3), at(2, 5), "B@3 -> C@5"),
        (Tool::Pen, at(1, 3), at(2, 3), "B@3 -> C@4"),
        (Tool::Pen, at(2, 3), at(2, 3), "C@3"),
        (Tool::Pen, at(1, 2), at(1, 6), "A@1 -> B@6: hi"),
        (Tool::Loss, at(0, 1), at(1, 2), "A@1 -x B@2: hi"),
        (Tool::Crash, at(2, 3), at(2, 3), "crash C@3"),
        (Tool::Cut, at(2, 1), at(0, 5), "cut A@5 B@3 C@1"),
        (Tool::Note, at(0, 1), at(0, 1), "note A@1: note"),
        (Tool::Write, at(2, 5), at(2, 1), "C@1..5 write x 1"),
        (Tool::Read, at(2, 1), at(2, 5), "C@1..5 read x -> nil"),
    ] {
        let drawn = draw(text, tool, from, to).unwrap();
        assert_eq!(drawn.text.lines().nth(drawn.line.unwrap() - 1), Some(line));
        assert!(drawn.text.starts_with("nodes A, B, C\n# mine\n"));
    }
    assert!(draw(text, Tool::Pen, at(1, 5), at(0, 3)).unwrap_err().contains("would arrive at time 3"));
}

#[test]
fn erasing_a_line_moves_no_other_event_and_drops_no_lane() {
    let drawn = draw("A -> B\n# then\nB -> C", Tool::Erase, at(0, 1), at(1, 2)).unwrap();
    assert_eq!(drawn.text, "nodes A, B, C\n# then\nB@3 -> C@4\n");
}

#[test]
fn a_tap_on_a_read_goes_through_the_written_values() {
    let mut text = "A write x 1\nA write x 2\nB@1..9 read x nil".to_owned();
    for value in ["1", "2", "nil"] {
        text = draw(&text, Tool::Read, at(1, 4), at(1, 4)).unwrap().text;
        assert!(text.ends_with(&format!("read x -> {value}\n")), "{text}");
    }
}

#[test]
fn nodes_and_clocks_are_lines_of_the_text() {
    let text = set_clocks(&add_node("P -> Q\ncut @1").unwrap().text, "vector").unwrap().text;
    assert_eq!(text, "nodes P, Q, R\nclocks vector\nP -> Q\ncut P@1 Q@1 R@1\n");
    assert!(!set_clocks(&text, "").unwrap().text.contains("clocks"));
}

#[test]
fn sweep_any_strokes_and_any_damage_give_an_error_or_a_sketch_that_runs_and_reads_back() {
    use Tool::{Crash, Cut, Erase, Loss, Note, Pen, Read, Write};
    let typed = "title t\nA -> B, C: é\nA@4..6 cas x 1 2 -> failed\npartition A | B @2..\nnote B: n\ncut @2";
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut runs = 0;
    for round in sample(0..600) {
        let mut text: Vec<char> = [typed, MERMAID, PLANTUML][round % 3].chars().collect();
        for _ in 0..round % 4 {
            let index = random.random_range(0..text.len());
            text[index] =
                ['"', '@', '-', '>', ':', '\n', ' ', '.', 'é', '[', '#', ';'][random.random_range(0..12)];
        }
        let mut text: String = text.into_iter().collect();
        for _ in 0..4 {
            let [from, to] = [(); 2].map(|()| at(random.random_range(0..3), random.random_range(0..7)));
            let tool = [Pen, Loss, Crash, Cut, Note, Write, Read, Erase][random.random_range(0..8)];
            text = draw(&text, tool, from, to).map_or(text, |drawn| drawn.text);
        }
        if let Ok(sketch) = Sketch::read(&text) {
            let key = lightcone_sim::order::Key::end_of(Time::MAX.ns());
            assert_eq!(written(&sketch.to_text()), written(&text));
            assert_eq!(run(&sketch.to_text()).hash(key), run(&text).hash(key), "{text}");

            let public = lightcone_sketch::public_text(&text);
            assert_eq!(written(&public), written(&text));
            assert_eq!(run(&public).sketch().has_own_times(), run(&text).sketch().has_own_times(), "{text}");
            assert_eq!(lightcone_sketch::public_text(&public), public);
            runs += 1;
        }
    }
    assert!(is_sample() || runs > 400, "{runs}");
}
