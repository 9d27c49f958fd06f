//! Exercises, checked against textbook algorithms that read only the sketch's text.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_diagram::Theme;
use lightcone_exercises::{Exercise, sheet};
use lightcone_labs::{ExerciseKind, Practice};

fn exercise(kind: ExerciseKind, size: u32, seed: u64) -> Exercise {
    Exercise::new(Practice::new(kind, Some(size)).unwrap(), seed)
}

fn many(kind: ExerciseKind) -> impl Iterator<Item = Exercise> {
    (0..60).map(move |seed| exercise(kind, 3 + seed as u32 % 6, seed))
}

fn point(text: &str) -> (usize, usize) {
    let (node, time) = text.split_once('@').unwrap();
    ("PQR".find(node).unwrap(), time.parse().unwrap())
}

fn messages(sketch: &str) -> impl Iterator<Item = ((usize, usize), (usize, usize))> {
    sketch.lines().filter_map(|line| line.split_once(" -> ")).map(|(from, to)| (point(from), point(to)))
}

/// Each event's Lamport clock and vector clock.
fn clocks(sketch: &str) -> BTreeMap<String, (u32, [u32; 3])> {
    let (mut nodes, mut events) = ([(0, [0; 3]); 3], Vec::<(String, (u32, [u32; 3]))>::new());
    for (at, name) in sketch.lines().filter_map(|line| line.split_once(": ")) {
        let at = point(at);
        let sent = messages(sketch).find(|it| it.1 == at).map_or((0, [0; 3]), |it| events[it.0.1 - 1].1);
        let own = &mut nodes[at.0];
        *own = (
            own.0.max(sent.0) + 1,
            [0, 1, 2].map(|lane| own.1[lane].max(sent.1[lane]) + u32::from(lane == at.0)),
        );
        events.push((name.to_owned(), *own));
    }
    events.into_iter().collect()
}

#[test]
fn clocks_and_concurrency_are_the_textbook_ones() {
    for made in
        [ExerciseKind::Lamport, ExerciseKind::Vector, ExerciseKind::Concurrent].into_iter().flat_map(many)
    {
        let clocks = clocks(&made.sketch);
        for blank in &made.blanks {
            let (lamport, vector) = clocks[&blank.label];
            let answer = match made.kind {
                ExerciseKind::Lamport => lamport.to_string(),
                ExerciseKind::Vector => format!("{vector:?}"),
                _ => {
                    let other = clocks[made.question.trim_end_matches('?').rsplit(' ').next().unwrap()].1;
                    let is_concurrent =
                        (0..3).any(|at| vector[at] < other[at]) && (0..3).any(|at| vector[at] > other[at]);
                    if is_concurrent { "Yes" } else { "No" }.to_owned()
                }
            };
            assert_eq!(blank.mistake(&answer), None, "{} in\n{}", blank.label, made.sketch);
            assert!(blank.mistake("99").is_some() && blank.mistake("").is_some());
        }
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_cut_is_consistent_unless_it_holds_a_receive_without_its_send() {
    let mut yes = 0;
    for made in many(ExerciseKind::Cut) {
        let line = made.sketch.lines().last().unwrap().split(':').next().unwrap();
        let cut: Vec<usize> = line.split(' ').skip(1).map(|at| point(at).1).collect();
        let is_flawed = messages(&made.sketch).any(|(from, to)| to.1 <= cut[to.0] && from.1 > cut[from.0]);
        assert_eq!(made.blanks[0].answer == "no", is_flawed, "{}", made.sketch);
        yes += usize::from(!is_flawed);
        let says = |is_solved| made.picture(is_solved, Theme::Light).0.contains("inconsistent");
        assert_eq!((says(false), says(true)), (false, is_flawed), "only the key has the verdict");
    }
    assert!((18..=42).contains(&yes), "{yes} of 60");
}

/// Tries every order of the operations, each given as `(begin, end, is_write, value)`.
fn is_linearizable(left: &[(usize, usize, bool, &str)], value: &str) -> bool {
    left.is_empty()
        || left.iter().any(|next| {
            let rest: Vec<_> = left.iter().copied().filter(|other| other != next).collect();
            rest.iter().all(|other| other.1 > next.0)
                && (next.2 || next.3 == value)
                && is_linearizable(&rest, next.3)
        })
}

#[test]
#[ignore = "slow"]
fn slow_a_history_is_linearizable_if_some_order_explains_it() {
    let mut yes = 0;
    for made in many(ExerciseKind::Linearizable) {
        let operations = made.sketch.lines().skip(2).map(|line| {
            let words: Vec<&str> = line.split(' ').collect();
            let (from, to) = words[0].split_once("..").unwrap();
            (point(from).1, to.parse().unwrap(), words[1] == "write", words[3])
        });
        let holds = is_linearizable(&operations.collect::<Vec<_>>(), "nil");
        assert_eq!(made.blanks[0].answer == "yes", holds, "{}", made.sketch);
        yes += usize::from(holds);
        let picture = made.picture(false, Theme::Light).0;
        let count = |text: &str, part: &str| text.matches(part).count();
        let labels: Vec<&str> = picture.split("</text>").filter_map(|text| text.rsplit('>').next()).collect();
        for (label, line) in [("read x → ", "read x "), ("write x ", "write x ")] {
            assert_eq!(
                count(&labels.join("\n"), label),
                count(&made.sketch, line),
                "each bar has its label:\n{}",
                made.sketch
            );
        }
    }
    assert!((18..=42).contains(&yes), "{yes} of 60");
}

#[test]
#[ignore = "slow"]
fn slow_a_phone_shows_the_whole_label_of_each_bar() {
    for made in many(ExerciseKind::Linearizable) {
        let picture = made.narrow_picture(false, Theme::Light).0;
        let texts = picture.split("</text>").filter_map(|text| text.rsplit('>').next());
        let labels: Vec<&str> = texts.filter(|text| text.starts_with(['r', 'w'])).collect();
        // A long bar repeats its label.
        assert!(labels.len() >= made.sketch.matches("..").count(), "{labels:?}");
        assert!(labels.iter().all(|label| label.contains(" → ") && !label.contains('…')), "{labels:?}");
    }
}

#[test]
fn seeds_give_fresh_sketches_and_sheets_keep_the_key_apart() {
    let sketches: BTreeSet<String> =
        (0..50).map(|seed| exercise(ExerciseKind::Vector, 4, seed).sketch).collect();
    assert_eq!(sketches.len(), 50);
    let made = exercise(ExerciseKind::Vector, 4, 1);
    let last = &made.blanks.last().unwrap().answer;
    let printed = lightcone_exercises::AnyExercise::Sketch(made.clone());
    let [sheet, key] =
        [sheet::Side::Sheet, sheet::Side::Key { seed: 1 }].map(|side| sheet::svg(&printed, 1, side));
    assert!(key.contains(&format!("i: {last}<")));
    assert!(!sheet.contains(&format!("[{last}]")) && !sheet.contains(&format!(": {last}")));
}

#[test]
fn a_key_shows_each_clock_below_the_name_of_its_event() {
    let exercise = exercise(ExerciseKind::Vector, 4, 1);
    let svg = exercise.picture(true, Theme::Light).0;
    assert!(!svg.contains("class=\"last-"), "no event stands out");
    let place = |words: &str| {
        let line = svg.lines().find(|line| line.ends_with(&format!(">{words}</text>"))).unwrap();
        [" x=\"", " y=\""]
            .map(|name| line.split_once(name).unwrap().1.split('"').next().unwrap().parse::<f64>().unwrap())
    };
    for blank in &exercise.blanks {
        let (name, clock) = (place(&blank.label), place(&format!("[{}]", blank.answer)));
        // Each may step aside for an arrow, but still begins or ends at the dot.
        assert!(
            (name[0] - clock[0]).abs() < 20.0 && name[1] + 20.0 < clock[1],
            "{}: {name:?}, {clock:?}",
            blank.label
        );
    }
}
