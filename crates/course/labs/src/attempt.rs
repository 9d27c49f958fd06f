//! The picture of a reader's attempt at a task: from their changes to the outcome, whether or not it is the goal.

use lightcone_diagram::focus::{MOST_GROUPS, find};
use lightcone_diagram::{NoBoard, View};
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::sorted::Set;
use lightcone_sim::story::Story;
use lightcone_sim::{Ns, Scenario, Session};

use crate::changes;
use crate::evidence::Fact;
use crate::judge::{Judge, end};
use crate::lab::{AnswerView, Selection, Step, Task};
use crate::predicate::Predicate;
use crate::runs::with;
use crate::scene::{ALL, EFFECT, Scene, Scenes, all_found, evidence, stop, within, without_remarks};
use crate::sequel::Sequel;

/// The most groups of messages that are labelled on a board. This is fewer than on a time axis, because the board's
/// headings take some of the reader's attention.
const MAX_ON_BOARD: usize = 8;

/// The most groups of messages that are labelled if a run is too long for the board. It is then drawn on a time axis,
/// whose many faint arrows leave little space for labels.
const MAX_IN_CROWD: usize = 4;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Attempt {
    pub scene: Scene,
    /// A summary of the outcomes in the picture, made from the story's headings. `None` if the story has no outcome to
    /// report.
    pub summary: Option<String>,
    /// The moment to return to when the reader wants to make a further change: the time of their latest change, if any.
    pub resumes_at: Key,
    /// Whether the reader's changes are only a part of the solution, and the first missing change is due before the
    /// outcome.
    pub is_unfinished: bool,
}

impl Scenes<'_> {
    /// The scene in which a reader's own script entries reach the goal of a step's task.
    pub fn solved(&self, step: usize, entries: &[Entry]) -> Result<Scene, String> {
        Ok(self.attempt(step, &with(self.lab.scenario_of(step), entries))?.scene)
    }

    /// Finds the outcome of `made`, the reader's copy of a step's scenario.
    pub fn attempt(&self, step: usize, made: &Scenario) -> Result<Attempt, String> {
        let of = self.step(step)?;
        let task = of.task.as_ref().ok_or("this step has no task")?;
        let given = self.lab.scenario_of(step);
        let opening = self.opening(step, made, false)?;
        let unedited = self.runs.of(given)?;
        let run = opening.run.clone();

        let judge = Judge::new(&*run, &given.script);
        let is_solved = judge.holds(&task.when, end(&*run));
        let facts = judge.facts_of_attempt(task, is_solved);
        let (first, last) = judge.edit_times().unwrap_or((opening.playhead.at, opening.playhead.at));
        let start = Key::end_of(first.since(Ns(1)));
        let decisive = judge.last_decision(&facts, start, is_solved);

        // No single event decides a measure such as a rate, so use the author's view of the solution.
        if decisive.is_none() && facts.iter().any(|fact| matches!(fact.predicate, Predicate::Measured(_))) {
            let authors = AnswerView { focus: without_remarks(&task.outcome.focus), ..task.outcome.clone() };
            return Ok(judge.attempt(task, self.outcome_in(step, made, &task.when, &authors)?, None));
        }

        let story = Story::of(run.trace());
        let marked = decisive.map(|(id, _)| id);
        let sequel = Sequel::new(&*run, &story, &*unedited, start, marked);
        let authors_end = task.outcome.at.unwrap_or(opening.span.1);
        let usual_end = if authors_end > last { authors_end } else { last + EFFECT };
        let outcome = match decisive {
            Some((_, key)) => stop(&facts, Some(key), start, usual_end).max(judge.arrival(&facts, key)),
            None if is_solved => Key::end_of(usual_end),
            None => sequel.turning_point(last).unwrap_or(Key::end_of(usual_end)),
        };
        let outcome = if outcome.at > first { outcome } else { Key::end_of(usual_end) };
        let playhead = outcome.max(Key::end_of(last)).min(end(&*run));

        let from = task.outcome.from.filter(|&from| from <= first && decisive.is_some());
        let span = (from.unwrap_or(opening.span.0).min(start.at).min(playhead.at), playhead.at);
        let is_crowded = || count_message_groups(&*run, &[ALL.to_owned()], span) > MAX_ON_BOARD;
        let is_board = task.outcome.board.or(of.look.board).unwrap_or_else(|| {
            opening.is_board || !sequel.is_empty(playhead) && !needs_axis(of, &facts) && is_crowded()
        });

        let mut on: Vec<String> = judge.added().flat_map(changes::subject).collect();
        on.extend(evidence(&*run, &facts, span));
        let openings = opening.view.focus.iter().filter(|_| !is_board).flat_map(|focus| focus.on.clone());
        // The author chose the opening scene's headlines for the unedited run. Drop those whose node has a later
        // outcome in this run.
        let openings = openings.filter(|subject| {
            !subject.starts_with("headline")
                || find(&*run, &within(vec![subject.clone()], span))
                    .is_ok_and(|marks| !marks.events.iter().any(|&id| sequel.is_outdated(id, playhead)))
        });
        let solutions = without_remarks(&task.outcome.focus).into_iter().filter(|_| is_solved);
        let obstacles = if is_solved { Vec::new() } else { sequel.obstacles(playhead) };
        let mut wanted = sequel.subjects(playhead, is_board);
        wanted.extend(obstacles.into_iter().chain(solutions).chain(openings));
        let focus_of = |most| {
            let on = add_subjects_that_fit(&*run, &on, &wanted, span, most);
            Some(within(all_found(&*run, &on, span), span))
        };

        let focus = focus_of(if is_board { MAX_ON_BOARD } else { MOST_GROUPS });
        let mut scene = Scene {
            view: View { focus, marked, unfolded: Set::new(), ..opening.view },
            is_open: !is_solved,
            playhead,
            plays_from: Some(start).filter(|&start| start < playhead),
            select: marked.filter(|_| is_solved).map(Selection::Event),
            question: None,
            is_board,
            span,
            ..opening
        };
        if !is_solved && matches!(scene.board(of.desk()), Err(NoBoard::TooLong)) {
            scene.view.focus = focus_of(MAX_IN_CROWD);
        }
        Ok(judge.attempt(task, self.without_idle_clients(step, scene), sequel.summary(playhead)))
    }
}

impl Judge<'_> {
    fn attempt(&self, task: &Task, scene: Scene, summary: Option<String>) -> Attempt {
        let own: Vec<&Entry> = self.added().collect();
        let is_unfinished = changes::next_of(&task.solution, &own).is_some_and(|at| at < scene.playhead.at);
        let resumes_at =
            changes::latest(&own).map(Key::end_of).or(scene.plays_from).unwrap_or(scene.playhead);
        Attempt { scene, summary, resumes_at, is_unfinished }
    }

    /// The facts of the task's goal and, if the task is unsolved, of the first `Miss` that applies. Omits the facts
    /// that only restate the reader's edit, such as a node being down.
    fn facts_of_attempt<'p>(&self, task: &'p Task, is_solved: bool) -> Vec<Fact<'p>> {
        let now = end(self.session);
        let miss = task.misses.iter().map(|miss| &miss.when).find(|when| !is_solved && self.holds(when, now));
        let facts = miss.into_iter().chain([&task.when]).flat_map(|when| self.facts(when, now, None));
        let restates_edit = |fact: &Fact<'_>| {
            matches!(fact.predicate, Predicate::Done(_) | Predicate::Added(_) | Predicate::Condition(_))
        };
        facts.filter(|fact| !restates_edit(fact)).collect()
    }

    /// The latest moment at which a message that `facts` match, and that is sent at `now`, arrives or is lost. Returns
    /// `now` if there is no such message.
    fn arrival(&self, facts: &[Fact<'_>], now: Key) -> Key {
        let ids = facts.iter().flat_map(|fact| match fact.predicate {
            Predicate::Sent(sent) => self.messages(sent, now),
            _ => Vec::new(),
        });
        let messages = ids.filter_map(|id| self.session.trace().message(id));
        let leaving = messages.filter(|it| it.sent == now.instant() && !it.is_held());
        leaving.map(|it| Key::end_of(it.fate.lost.0)).fold(now, Key::max)
    }

    /// The last event after `start` that decides a fact.
    fn last_decision(&self, facts: &[Fact<'_>], start: Key, is_solved: bool) -> Option<(EventId, Key)> {
        let decision = |&fact| if is_solved { self.since(fact) } else { self.came_about(fact) };
        facts.iter().filter_map(decision).filter(|&(_, key)| key > start).max_by_key(|&(_, key)| key)
    }
}

/// Whether a step needs a time axis and not the board: it is about durations, rates or clocks, or its `look` chooses a
/// view.
fn needs_axis(step: &Step, facts: &[Fact<'_>]) -> bool {
    let is_timed = |fact: &Fact<'_>| match fact.predicate {
        Predicate::Operation(call) => call.within.is_some(),
        Predicate::Sent(sent) => sent.slower_than.is_some(),
        other => matches!(other, Predicate::Measured(_)),
    };
    let look = &step.look;
    let has_own_view = look.scale.is_some() || look.clocks.is_some() || look.picture.is_some();
    has_own_view || !step.charts.is_empty() || facts.iter().any(is_timed)
}

/// Adds each of the `wanted` subjects that keeps the picture within `most` groups of messages.
fn add_subjects_that_fit(
    run: &dyn Session,
    on: &[String],
    wanted: &[String],
    span: (Ns, Ns),
    most: usize,
) -> Vec<String> {
    let mut on = all_found(run, on, span);
    let most = if on.is_empty() { most } else { count_message_groups(run, &on, span).max(most) };
    for subject in all_found(run, wanted, span) {
        on.push(subject);
        if count_message_groups(run, &on, span) > most {
            on.pop();
        }
    }
    on
}

fn count_message_groups(run: &dyn Session, on: &[String], span: (Ns, Ns)) -> usize {
    find(run, &within(on.to_vec(), span)).map_or(0, |marks| marks.groups())
}
