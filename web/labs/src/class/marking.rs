//! Grades files in slices of time, between which the page renders and takes input. Workers check the programs.

use std::cell::Cell;
use std::rc::Rc;

use lightcone_exercises::program::Check;
use lightcone_exercises::{Grader, Grades, Row, Score, Upload};
use lightcone_web::base::{task, workers};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::grading::address;
use super::homework::Shared;

pub struct Table {
    pub grades: Grades,
    /// Indexed first by the row in `grades`, then by the assignment's item.
    pub scores: Vec<Vec<Score>>,
    /// Like `scores`. Packing a run into its address takes too long for each render.
    pub addresses: Vec<Vec<Option<AttrValue>>>,
    pub undecided: Vec<String>,
}

pub enum State {
    /// `files` is the number of graded files, plus the finished fraction of the current one.
    Busy {
        files: f64,
        words: String,
    },
    Done(Rc<Table>),
}

impl State {
    fn at_file(index: usize) -> State {
        State::Busy { files: index as f64, words: String::new() }
    }
}

#[hook]
pub(crate) fn use_marking(grader: &Shared<Grader>, files: &[Shared<Upload>]) -> UseStateHandle<State> {
    let state = use_state(|| State::at_file(0));
    let setter = state.setter();
    use_effect_with((grader.clone(), files.to_vec()), move |input| {
        let (grader, files) = input.clone();
        let is_wanted = Rc::new(Cell::new(true));
        let job = Job { state: setter, is_wanted: is_wanted.clone() };
        spawn_local(async move {
            if let Some(table) = grade(&grader, &files, &job).await {
                job.state.set(State::Done(Rc::new(table)));
            }
        });
        move || is_wanted.set(false)
    });
    state
}

struct Job {
    state: UseStateSetter<State>,
    is_wanted: Rc<Cell<bool>>,
}

impl Job {
    /// Shows the progress and yields, if the slice is over. Returns `None` once the result is not wanted.
    async fn pause(&self, progress: impl FnOnce() -> State) -> Option<()> {
        task::pause(|| self.state.set(progress())).await;
        self.is_wanted.get().then_some(())
    }
}

async fn grade(grader: &Grader, files: &[Shared<Upload>], job: &Job) -> Option<Table> {
    let mut grades = Grades::default();
    for (index, file) in files.iter().enumerate() {
        job.pause(|| State::at_file(index)).await?;
        check_programs(grader, file, index, job).await?;
        grader.grade_upload(&mut grades, file);
    }

    let mut scores = Vec::new();
    let mut addresses = Vec::new();
    for Row { work, cells, .. } in &grades.rows {
        job.pause(|| State::at_file(files.len())).await?;
        scores.push(grader.items.iter().map(|item| grader.score(item, work)).collect());
        addresses.push(grader.items.iter().zip(cells).map(|(item, cell)| address(item, cell)).collect());
    }
    Some(Table { undecided: grader.undecided(&grades), grades, scores, addresses })
}

async fn check_programs(grader: &Grader, file: &Upload, index: usize, job: &Job) -> Option<()> {
    let work = file.content.as_ref().ok().and_then(|bytes| grader.read_work(&file.path, bytes).ok());
    let Some(work) = work else { return Some(()) };

    let markings = grader.markings(&work);
    let programs = markings.len() as f64;
    for (done, mut marking) in markings.into_iter().enumerate() {
        let show = |check: &Check| {
            let (share, words) = check.progress();
            let files = index as f64 + (done as f64 + share) / programs;
            job.state.set(State::Busy { files, words: format!("{}: {words}", work.name) });
        };
        workers::run(marking.check_mut(), || job.is_wanted.get(), show).await?;
        marking.step();
    }
    Some(())
}
