//! The ladder, a lecturer's own puzzle, and puzzles as homework.

use std::collections::BTreeMap;

use lightcone_exercises::puzzle::{Puzzle, Referee, Rung, key, ladder};
use lightcone_exercises::{Assignment, Grader, HandIn, Mark};
use lightcone_moves::Demo;
use lightcone_protocols::all;
use lightcone_sim::rules::VARIANT;

const OWN: &str = "raft, variant = vote-not-persisted\ntitle: Again\nA times out, reaching B\ngoal: Get two leaders.\n\
    when: violated = \"election safety\"\nallow: time-outs, crashes\nhint: Who forgets?\n# B restarts does it too\npar: 3\n\
    B crashes\nnote: B forgets.\nB recovers\nC times out\nnote: A vote goes to disk.";

/// The number of moves that count, or why they do not.
fn solved_in(text: &str, moves: &str) -> Result<Option<usize>, String> {
    let referee = Referee::read(text, all()).unwrap();
    let verdict = referee.judge(&referee.play(moves)?)?;
    Ok(verdict.solved_at.map(|_| verdict.count))
}

#[test]
fn the_ladder_lists_every_file_and_begins_with_one_move() {
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/puzzles")).unwrap().count();
    let rungs: Vec<Rung> = ladder().collect();
    assert_eq!(rungs.len(), files, "a file is unlisted, or `lightcone puzzle FILE` refuses it");
    assert_eq!((rungs[0].puzzle.par, rungs[files - 1].name), (1, "figure-8"));

    for Rung { name, puzzle, .. } in &rungs {
        assert!(puzzle.hints.len() >= 2 && puzzle.lab.is_some() && !puzzle.lesson.is_empty(), "{name}");
        assert_eq!(key(&Puzzle::read(&puzzle.for_students()).unwrap()), *name);
    }
}

#[test]
fn each_solution_counts_at_par_and_fails_with_the_rule_put_back() {
    let mut without_variant = 0;
    for Rung { name, puzzle, .. } in ladder() {
        let referee = Referee::new(puzzle.clone(), all()).unwrap_or_else(|bad| panic!("{name}: {bad}"));
        assert_eq!(referee.judge(&referee.start).unwrap().solved_at, None, "{name}");
        let mut solution = puzzle.with_solution_of(&puzzle, all()).unwrap();
        let verdict = referee.judge(&solution).unwrap();
        assert_eq!((verdict.solved_at.is_some(), verdict.count), (true, puzzle.par), "{name}");

        let Some(variant) = solution.params.remove(VARIANT) else {
            without_variant += 1;
            continue;
        };
        let entry = lightcone_protocols::find(&solution.protocol).unwrap();
        let replayed = Demo::of(&solution, entry).unwrap().replay().unwrap().scenario;
        let sound = puzzle.for_students().replace(&format!(", variant = {}", variant.as_str().unwrap()), "");
        assert_eq!(Referee::read(&sound, all()).unwrap().judge(&replayed).unwrap().solved_at, None, "{name}");
    }
    assert!(without_variant >= 8);
}

#[test]
fn random_moves_beat_a_par_that_is_too_high_and_none_of_the_ladder() {
    let padded = OWN.replace("par: 3\n", "c1 crashes\n");
    let found = Referee::read(&padded, all()).unwrap().search(60, 1);
    assert_eq!(found.first().map(|it| it.count), Some(3), "{found:#?}");

    for Rung { name, puzzle, .. } in ladder() {
        let found = Referee::new(puzzle.clone(), all()).unwrap().search(6, 1);
        assert!(found.iter().all(|it| it.count >= puzzle.par), "{name}: {found:#?}");
    }
}

#[test]
fn the_count_and_the_faults_are_judged_on_the_moves_up_to_the_success() {
    assert_eq!(solved_in(OWN, "B restarts\nC times out"), Ok(Some(3)));
    assert_eq!(solved_in(OWN, "B restarts; C times out; A is cut off"), Ok(Some(3)));
    assert_eq!(solved_in(OWN, "C times out"), Ok(None));

    for (moves, reason) in [
        ("B loses its disk; B recovers; C times out", "“B crashes and loses its disk” uses lost disks"),
        ("B restarts; C times out, reaching B", "uses lost messages"),
        ("B crashes, after round 2; B recovers; C times out", "must follow the puzzle's own start"),
        ("B's yes was late", "must follow the puzzle's own start"),
        ("B crashes\ngoal: Nothing.", "line 2"),
        ("600 s pass", "more than 5000 events"),
    ] {
        let why = solved_in(OWN, moves).unwrap_err();
        assert!(why.contains(reason), "{moves}: {why}");
    }

    let referee = Referee::read(OWN, all()).unwrap();
    let other = lightcone_moves::read("raft with 5 servers; A times out, reaching B", all()).unwrap();
    assert!(referee.judge(&other).unwrap_err().contains("first line"));
}

#[test]
fn a_faulty_puzzle_gets_an_error_with_its_line() {
    for (right, wrong, line, reason) in [
        ("election safety", "election safty", 5, "did you mean `election safety`"),
        ("violated =", "violates =", 5, "did you mean `violated`"),
        ("violated = \"election safety\"", "safe = true", 5, "before the solver's first move"),
        ("C times out", "A's heartbeat fires", 5, "does not reach this goal"),
        ("time-outs, crashes", "time-outs", 5, "uses crashes"),
        ("time-outs, crashes", "time-outs, floods", 6, "`floods` is no fault"),
        ("hint: Who forgets?", "lab: raft/elections", 7, "no lab `raft/elections`"),
        ("hint: Who forgets?", "goal: More.", 7, "already, line 4"),
        ("par: 3", "par: 2", 9, "the solution has 3 moves"),
        ("B recovers", "F recovers", 12, "F"),
        ("title: Again\n", "", 3, "needs a title"),
        ("goal: Get two leaders.\n", "", 4, "needs its goal in words"),
    ] {
        let bad = Referee::read(&OWN.replace(right, wrong), all()).unwrap_err();
        assert!(bad.line == line && bad.text.contains(reason), "{wrong}: {bad}");
    }
}

#[test]
fn a_comment_at_the_end_of_a_line_changes_neither_the_puzzle_nor_its_key() {
    let comment = |line: &str| if line.starts_with("title") { "\n" } else { "  # no partitions\n" };
    let commented: String = OWN.lines().flat_map(|line| [line, comment(line)]).take(18).collect();
    let [plain, commented] = [OWN, &commented].map(|text| Puzzle::read(text).unwrap());

    assert_eq!((&commented.allowed, &commented.when, commented.par), (&plain.allowed, &plain.when, 3));
    assert_eq!(commented.hints, ["Who forgets?"]);
    assert_eq!(key(&commented), key(&plain));
    assert_eq!(key(&Puzzle::read(&commented.for_students()).unwrap()), key(&plain));
}

#[test]
fn a_puzzle_reads_as_people_save_it() {
    let typed = OWN
        .replace('\n', "\r\n")
        .replace("\"election safety\"", "“election safety”")
        .replace("allow: time-outs, crashes", "Allow:  Timeouts and Crashes.");
    assert_eq!(solved_in(&typed, "B restarts; C times out"), Ok(Some(3)));
    assert_eq!(key(&Puzzle::read(&typed).unwrap()), key(&Puzzle::read(OWN).unwrap()));
    assert!(lightcone_moves::read("chat\ngoal: hello at A", all()).is_ok(), "version 1 reads that as a call");
}

#[test]
fn an_assignment_hides_its_own_solution_and_grades_by_playing_the_moves() {
    let text = format!(
        "assignment 2\ntitle Week 5\npuzzle two-leaders points 2\npuzzle again\nfile again.moves\n| {}",
        OWN.replace('\n', "\n| ")
    );
    let for_students = Assignment::read(&text).unwrap().for_students();
    let has_secret = ["B crashes", "B restarts", "B forgets"].iter().any(|it| for_students.contains(it));
    assert!(for_students.contains("| par: 3") && !has_secret, "{for_students}");

    for text in [text, for_students] {
        let grader = Grader::new(Assignment::read(&text).unwrap(), BTreeMap::new(), all()).unwrap();
        let scores = |moves: &str| {
            let answers = grader.items.iter().map(|item| (item.id.clone(), vec![moves.to_owned()])).collect();
            let work = HandIn { answers, ..HandIn::default() };
            Vec::from_iter(grader.items.iter().map(|item| grader.score(item, &work)))
        };
        let earned = |moves| Vec::from_iter(scores(moves).iter().map(|it| it.earned.to_string()));

        assert_eq!(earned("A times out, reaching B\nB restarts\nC times out"), ["2", "0"]);
        assert_eq!(earned("B restarts\nC times out"), ["0", "1"]);
        assert_eq!(earned("raft, variant = vote-without-log-check\nB restarts"), ["0", "0"]);
        assert_eq!(scores(" ")[0].mark, Mark::Missing);
    }

    let bad = Assignment::read("assignment 1\ntitle Week 5\npuzzle three-leaders").unwrap_err();
    assert!(bad.line == 3 && bad.text.contains("no puzzle `three-leaders`"), "{bad}");
}
