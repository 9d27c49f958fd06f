//! Turns a hand-in back into the work that it was made from.

use std::collections::BTreeSet;

use lightcone_exercises::puzzle::key;
use lightcone_exercises::{Assignment, HandIn, Mark, Subject, tidy};
use lightcone_web::base::lazy::{self, Fetching, NotFetched};
use lightcone_web::sandbox::program::{exercise_id, problem_named};
use lightcone_web::sandbox::puzzle::attempts::{Attempt, Attempts};
use lightcone_web::state::storage::{Snapshot, Store};

use crate::base::course::summary_of;
use crate::base::grader::load;
use crate::reader::draft::Draft;
use crate::reader::progress::{Progress, today};

lazy::chunk! {
    /// Takes the hand-in's file, and the reader's present progress.
    pub(super) static READ_HAND_IN: hand_in((Vec<u8>, Progress)) -> Result<Fetching<Snapshot>, String> =
        |(bytes, present)| Ok(Box::pin(backup_from_hand_in(HandIn::read(bytes)?, present.clone())));
}

async fn backup_from_hand_in(work: HandIn, present: Progress) -> Result<Snapshot, NotFetched> {
    let mut backup = Snapshot::new();
    let mut draft = Draft { name: work.name.clone(), ..Draft::default() };

    for (item, answers) in &work.answers {
        match item.split_once(' ') {
            Some(("program", name)) => {
                let id = problem_named(name).map_or_else(|| name.to_owned(), |problem| exercise_id(&problem));
                backup.extend(answers.first().map(|source| (Store::Programs.at(id), source.clone())));
            }
            Some(("exercise", _)) => {
                drop(draft.answers.insert(draft.key(&work.assignment, item), answers.clone()))
            }
            _ => {}
        }
    }

    let mut puzzles = Attempts::new();
    for (item, answers) in work.answers.iter().filter(|(item, _)| item.starts_with("puzzle ")) {
        puzzles.extend(attempt(item, answers.first().map_or("", String::as_str)).await?);
    }

    let mut progress = Progress::default();
    let items = work.answers.keys().chain(work.edits.keys());
    let labs: BTreeSet<&str> = items.filter_map(|item| Some(item.rsplit_once('/')?.0)).collect();
    for lab in labs.into_iter().filter(|lab| summary_of(lab).is_some()) {
        // A hand-in does not record which answers were right, so grade it to find out.
        let grader =
            load(&format!("assignment 1\ntitle {lab}\nlab {lab}"), 1).await.map_err(|_| NotFetched)?;
        let done = progress.done(lab);
        *done = present.of(lab);

        for item in &grader.items {
            let is_right = grader.mark(item, &work).mark == Mark::Right;
            let answer = work.answers.get(&item.id).and_then(|answers| answers.first());
            let edits = work.edits.get(&item.id).and_then(|edits| serde_json::to_string(edits).ok());
            match (&item.subject, answer, edits) {
                (&Subject::Question(_, step), Some(answer), _) => {
                    done.restore_answer(step, answer, is_right, today())
                }
                (&Subject::Task(_, step), _, Some(edits)) => done.restore_edits(step, edits, is_right),
                _ => {}
            }
        }
    }

    backup.insert(Store::Progress.at(""), progress.write());
    backup.extend(serde_json::to_string(&draft).map(|json| (Store::Answers.at(""), json)));
    backup.extend(serde_json::to_string(&puzzles).map(|json| (Store::Puzzles.at(""), json)));
    Ok(backup)
}

/// Judges the moves for a puzzle of the course, or of the open assignment. `None` for any other puzzle.
async fn attempt(id: &str, moves: &str) -> Result<Option<(String, Attempt)>, NotFetched> {
    let of_course = format!("assignment 1\ntitle Puzzle\n{}", tidy(id));
    let Some(text) =
        Assignment::read(&of_course).is_ok().then_some(of_course).or_else(|| Store::Assignment.get())
    else {
        return Ok(None);
    };

    let grader = load(&text, 1).await.map_err(|_| NotFetched)?;
    let referee = grader.items.iter().find(|item| item.id == id).and_then(|item| grader.referee(item));
    Ok(referee.and_then(|referee| {
        let verdict = referee.judge(&referee.play(moves).ok()?).ok()?;
        Some((key(&referee.puzzle), Attempt::of(&verdict)))
    }))
}
