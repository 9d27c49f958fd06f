//! A puzzle is solved only by its goal, and by every way to it.

use lightcone_exercises::puzzle::{Puzzle, Referee, Rung, key};
use lightcone_protocols::all;

fn solves(puzzle: Puzzle, moves: &str) -> bool {
    let referee = Referee::new(puzzle, all()).unwrap();
    let run = referee.play(moves).unwrap_or_else(|why| panic!("{moves}: {why}"));
    referee.judge(&run).unwrap_or_else(|why| panic!("{moves}: {why}")).solved_at.is_some()
}

#[test]
fn moves_that_only_resemble_the_goal_solve_nothing() {
    for (name, moves) in [
        // A later write explains the read.
        ("generous-voters", "put x 1 at A; append x 2 at A; get x at A"),
        ("generous-voters", "put x 1 at A; cas x 1 2 at A; get x at A"),
        ("generous-voters", "append x 1 at A; append x 2 at A; append x 1 at A; get x at A"),
        ("generous-voters", "put x 1 at A; cas x 3 2 at A; get x at A"),
        // The parts of the goal hold for different calls, nodes or entries.
        ("left-in-the-dark", "read at A, its answer lost; add 1 at A"),
        ("left-in-the-dark", "add 1 at A; add 2 at A, c1's messages lost; read at A, its answer lost"),
        (
            "ask-the-primary",
            "get x at A; partition A | B; put x 1 at A; time passes; put y 2 at B; get x at B",
        ),
        (
            "two-of-four",
            "put x 1 at A; put x 2 at A; put x 1 at A; get x at C; put y 1 at A, reaching nobody; \
             get y at A, reaching B; get y at C, reaching D",
        ),
        (
            "majority-not-enough",
            "write z=3 at C, reaching B; write x=1 at C, reaching nobody; B times out; write w=4 at B; time passes",
        ),
        // A message that undoes the goal is under way.
        (
            "locked-out",
            "transact at A; A crashes, after C's yes arrives; B restarts, at once; C restarts, at once",
        ),
        (
            "locked-out",
            "transact at A; C crashes, after C's yes arrives; transact at A; A crashes, after B's yes arrives; \
             time passes; C recovers",
        ),
        ("vanished-job", "send x 1; 50 ms pass; B crashes, 39850 µs into it; 10 ms pass"),
    ] {
        assert!(!solves(Rung::named(name).unwrap().puzzle, moves), "{name}: {moves}");
    }
}

#[test]
fn other_ways_to_the_goal_count() {
    for (name, moves) in [
        ("generous-voters", "put x 1 at A; append x 2 at A, reaching B; C times out; get x at C"),
        ("generous-voters", "put x 1 at A; cas x 1 2 at A, reaching B; C times out; get x at C"),
        ("generous-voters", "put x 1 at A, reaching B; C times out; append x 2 at C; get x at C"),
        (
            "generous-voters",
            "put x 1 at A, reaching B; put x 2 at A, reaching nobody; C times out; get x at C",
        ),
        ("left-in-the-dark", "read at A; add 1 at A; add 2 at A, its answer lost"),
        (
            "ask-the-primary",
            "put x 1 at A; partition A | B; time passes; put x 2 at B; put x 3 at B; get x at A",
        ),
        ("two-of-four", "put x 1 at A, reaching B; put x 2 at C, reaching D; get x at A, reaching B"),
        ("locked-out", "transact at A; A crashes, after B's yes arrives; B restarts; C restarts"),
        ("vanished-job", "send x 1; C crashes; time passes"),
        ("vanished-job", "send x 1; time passes; send y 2; B crashes, after round 2"),
        ("vanished-job", "send x 1; 50 ms pass; B crashes, 39750 µs into it"),
    ] {
        assert!(solves(Rung::named(name).unwrap().puzzle, moves), "{name}: {moves}");
    }
}

#[test]
fn a_saved_puzzle_with_a_former_goal_is_that_puzzle_with_the_present_goal() {
    let saved = r#"counter with 1 server
title: Left in the dark
goal: Make A add a number, but leave the client without an answer for good.
when: all = [{ sent = { kind = "answer", fate = "dropped" } }, { operation = { contains = "add", answered = false } }, { not = { field = { node = "A", name = "additions", is = "0" } } }]
allow: lost messages
par: 1"#;
    let saved = Puzzle::read(saved).unwrap();
    assert_eq!(key(&saved), "left-in-the-dark");
    assert!(solves(saved.clone(), "add 3 at A, its answer lost"));
    assert!(!solves(saved, "read at A, its answer lost; add 1 at A"));
}
