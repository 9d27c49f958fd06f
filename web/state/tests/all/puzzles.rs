//! A student solves the ladder's puzzles with the page's buttons and clicks.

use lightcone_exercises::puzzle::{Referee, Rung, ladder};
use lightcone_moves::Fate;
use lightcone_protocols::all;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::moves::PlayedMove;
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Action, Scenario, Session};
use lightcone_web_state::calls::verbs;
use lightcone_web_state::doc::{DocumentAction, Intervention};
use lightcone_web_state::link;

use crate::reader::{A, Reader, assert_says};

/// The settings of *Skew a clock*: offsets in ms, and drifts in percent.
const OFFSETS: [i64; 4] = [-500, 0, 200, 1_000];
const DRIFTS: [i64; 8] = [-90, -30, 0, 10, 40, 200, 500, 900];

/// Presses the button that makes the solution's move. A call takes the value that its button proposes.
fn make(reader: &mut Reader, one: &PlayedMove, solution: &Scenario) {
    let entries = solution.script.iter().filter(|it| one.entries.contains(&it.id) && it.at == one.at);
    let actions: Vec<Action> = entries.map(|it| it.action.clone()).collect();
    let press = match actions.first().filter(|_| !one.is_wait).cloned() {
        None => DocumentAction::Wait,
        Some(Action::Op { op, node, client }) => {
            let buttons = verbs(&reader.doc.scenario);
            let verb = buttons.iter().find(|it| it.template.split(' ').next() == op.split(' ').next());
            let op = verb.unwrap_or(&buttons[0]).fresh_op(&*reader.doc.run.session());
            match node {
                Some(server) => DocumentAction::Call { op, server, is_still: true },
                None if reader.doc.origin.workload.clients > 1 => {
                    DocumentAction::Call { op, server: client, is_still: true }
                }
                None => DocumentAction::Call { op, server: A, is_still: true },
            }
        }
        Some(Action::Deliver { .. }) if one.line.starts_with("the late messages") => {
            DocumentAction::EndLateMessages(Fate::Arrives)
        }
        Some(Action::Deliver { message }) => {
            DocumentAction::Do(reader.doc.change_of_fate(message, Fate::Arrives).unwrap())
        }
        Some(action) => {
            if let Action::Clock { offset, drift_ppm: drift, .. } = action {
                assert!(offset.is_none_or(|ns| OFFSETS.contains(&(ns / 1_000_000))), "{}", one.line);
                assert!(drift.is_none_or(|ppm| DRIFTS.contains(&(ppm / 10_000))), "{}", one.line);
            }
            DocumentAction::Do(Intervention::Now(action))
        }
    };
    reader.press(press);
}

/// The first message before `until` that the solution loses or delays, and the reader's run does not.
fn untreated(reader: &Reader, solved: &dyn Session, until: Key) -> Option<(MsgId, Fate)> {
    let run = reader.doc.run.session();
    let mut messages: Vec<_> = run.trace().messages().filter(|(_, it)| it.sent < until.instant()).collect();
    messages.sort_by_key(|&(id, it)| (it.sent, id));
    messages.into_iter().find_map(|(id, own)| {
        let wanted = solved
            .trace()
            .message(id)
            .filter(|it| it.by_hand && it.sent < until.instant() && !own.by_hand)?;
        Some((id, if wanted.fate.kind == FateKind::Dropped { Fate::Lost } else { Fate::Late }))
    })
}

fn solve(rung: &Rung, referee: &Referee) -> Reader {
    let solution = rung.puzzle.with_solution_of(&rung.puzzle, all()).unwrap();
    let solved = Reader::with_clock(&solution.clone().into(), || 0.0).doc.run.clone();
    let moves = solution.moves.clone().unwrap();
    let given = referee.start.moves.clone().unwrap().len();

    let mut reader = Reader::of_moves(&rung.puzzle.for_students());
    for (index, one) in moves.iter().enumerate().skip(given) {
        let is_within = index > 0 && one.at <= moves[index - 1].end;
        if !is_within {
            reader.press(DocumentAction::ToEnd);
        }
        let events_before = solved.session().trace().count_until(one.just_before());
        while is_within && reader.doc.place().0 < events_before {
            reader.press(DocumentAction::Step);
        }
        make(&mut reader, one, &solution);

        let until = moves.get(index + 1).map_or(Key::end_of(solution.until), PlayedMove::start);
        while let Some((id, fate)) = untreated(&reader, &*solved.session(), until) {
            let before = reader.doc.scenario.clone();
            reader.press(DocumentAction::Do(reader.doc.change_of_fate(id, fate).unwrap()));
            assert_ne!(reader.doc.scenario, before, "{}: {id}", rung.name);
        }
    }
    reader
}

#[test]
fn each_puzzle_is_solved_at_par_with_the_pages_gestures() {
    let mut failures = Vec::new();
    for rung in ladder() {
        let referee = Referee::read(&rung.puzzle.for_students(), all()).unwrap();
        let verdict = referee.judge(&solve(&rung, &referee).doc.scenario);
        let is_at_par =
            verdict.as_ref().is_ok_and(|it| it.solved_at.is_some() && it.count == rung.puzzle.par);
        // A hand-in holds only the text.
        let graded = verdict.clone().and_then(|it| referee.judge(&referee.play(&it.moves)?));
        if !is_at_par || graded != verdict {
            failures.push(format!("{}: {verdict:?}", rung.name));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn in_a_puzzle_next_makes_no_move_and_only_the_button_lets_time_pass() {
    let mut reader = Reader::of_moves(&Rung::named("two-leaders").unwrap().puzzle.for_students());
    let count = |reader: &Reader| reader.doc.run.session().trace().moves().len();
    reader.does("next, next, next");
    assert_eq!(count(&reader), 0);
    assert_says(&reader.caption(), "Your move");

    reader.press(DocumentAction::Wait);
    assert_eq!(count(&reader), 1);
}

#[test]
fn a_link_and_a_file_have_the_par_and_the_readers_moves_but_not_the_solution() {
    let mut reader = Reader::of_moves(&Rung::named("two-leaders").unwrap().puzzle.text());
    assert!(reader.doc.puzzle.as_ref().unwrap().has_solution());
    reader.press(DocumentAction::Do(Intervention::Now(Action::Crash { node: A })));

    let file = lightcone_formats::link::to_json(&link::document(&reader.doc, &reader.view_state));
    let address = link::fragment(&link::address_document(&reader.doc, &reader.view_state));
    assert!(address.starts_with("3~") && !file.contains("reaching B"), "{file}");
    for opened in [Reader::at(&address), Reader::of_file(&file.parse().unwrap())] {
        let puzzle = opened.doc.puzzle.clone().unwrap();
        assert_eq!((puzzle.has_solution(), puzzle.par), (false, 4));
        assert_eq!(opened.doc.run.session().trace().moves()[0].line, "A crashes");
    }
}

#[test]
fn where_late_messages_are_forbidden_a_hasty_call_waits_for_the_move_before_it() {
    let puzzle = Rung::named("generous-voters").unwrap().puzzle;
    let mut reader = Reader::of_moves(&puzzle.for_students());
    reader.does("time-out C");
    reader.press(DocumentAction::Step);
    reader.press(DocumentAction::Call { op: "get x".to_owned(), server: A, is_still: true });

    let verdict = Referee::new(puzzle, all()).unwrap().judge(&reader.doc.scenario);
    assert_eq!(verdict.map(|it| it.moves), Ok("C times out\nread x at A\n".to_owned()));
}

#[test]
fn losing_the_last_message_of_a_move_shows_the_result_at_once() {
    let puzzle = Rung::named("left-in-the-dark").unwrap().puzzle;
    let mut reader = Reader::of_moves(&puzzle.for_students());
    reader.does("add 1 A");
    let answer = reader.doc.messages_under_way()[0];
    reader.press(DocumentAction::Do(reader.doc.change_of_fate(answer, Fate::Lost).unwrap()));

    let verdict = Referee::new(puzzle, all()).unwrap().judge(&reader.doc.scenario).unwrap();
    assert!(verdict.solved_at.is_some_and(|at| at <= reader.doc.now));
}
