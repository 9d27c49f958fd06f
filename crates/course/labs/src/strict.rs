//! Checks that the subjects in a step's scenes exist, and applies the strict presentation rules.

use lightcone_diagram::focus::{MOST_GROUPS, find};
use lightcone_diagram::{Focus, IllustrationView, Selected, audit, flaws, state_names};
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Session};

use crate::beats::StepBeat;
use crate::error::instead;
use crate::judge::{Judge, end};
use crate::lab::{Step, TaskKind};
use crate::prose::focus_links;
use crate::scene::{Room, SHOWS, Scene, Scenes, within};

/// The maximum number of flaws listed per picture.
const NAMED_FLAWS: usize = 3;

type NamedScenes = Vec<(&'static str, Scene)>;

impl Scenes<'_> {
    /// Returns one sentence per problem in a step's scenes.
    pub(crate) fn faults(&self, index: usize, is_strict: bool) -> Vec<String> {
        let step = &self.lab.steps[index];
        let names_board = step.look.board.is_some() || step.outcomes().any(|it| it.board.is_some());
        if !is_strict && !names_something(step) && !names_board {
            return Vec::new();
        }
        let scenes = self.named(index);
        let mut faults = Vec::new();
        for (block, scene) in &scenes {
            let mut wrong: Vec<String> = not_found(scene).into_iter().collect();
            if is_strict && wrong.is_empty() && shows_diagram(step) {
                let aimed = &self.lab.steps[self.aimed(index)];
                let may_be_crowded = step.look.crowded.is_some() || aimed.look.crowded.is_some();
                wrong.extend(crowded_focus_error(scene).filter(|_| !may_be_crowded));
                wrong.extend(layout_flaw_errors(step, scene));
            }
            wrong.extend(no_board(step, scene).filter(|_| shows_diagram(step)));
            wrong.extend(unknown_state(scene));
            faults.extend(wrong.into_iter().map(|fault| format!("{block}: {fault}")));
        }
        let illustration = step.look.view_name().and_then(|view| view.parse::<IllustrationView>().ok());
        faults.extend(
            illustration.zip(scenes.first()).and_then(|(it, (_, scene))| it.check(&*scene.run).err()),
        );
        faults.extend(self.dead_focus_links(index, &scenes));
        if is_strict {
            faults.extend(self.given_away(index));
            faults.extend(self.opens_late(index));
        }
        faults
    }

    /// Returns one sentence for each finding of the audit in a step's diagrams.
    pub(crate) fn findings(&self, index: usize) -> Vec<String> {
        let step = &self.lab.steps[index];
        let mut findings = Vec::new();
        for (block, scene) in self.named(index).iter().filter(|_| shows_diagram(step)) {
            for (screen, room) in screens(step) {
                let (layout, frame) = scene.framed(room);
                let report = audit::diagram(&layout.scene(&*scene.run, &frame), &layout, &*scene.run, &frame);
                findings
                    .extend(report.findings.iter().map(|finding| format!("{block}: at {screen}, {finding}")));
            }
        }
        findings
    }

    /// Returns a step's scenes. Skips those that fail to build, since the claim check reports them.
    fn named(&self, index: usize) -> NamedScenes {
        let step = &self.lab.steps[index];
        let named = |beat| match beat {
            StepBeat::Answer => Some(("the answer", beat)),
            StepBeat::Solution => Some(("the solution", beat)),
            _ => None,
        };
        let beats =
            [("`look`", StepBeat::Tell)].into_iter().chain(step.beats().into_iter().filter_map(named));
        let pauses = (0..step.pauses().len())
            .filter_map(|pause| Some(("a pause", self.until(index, Some(pause)).ok()?)));
        beats.filter_map(|(name, beat)| Some((name, self.at(index, beat).ok()?))).chain(pauses).collect()
    }

    /// Links in a step's text whose subjects are in none of its scenes.
    fn dead_focus_links(&self, index: usize, scenes: &NamedScenes) -> Vec<String> {
        let step = &self.lab.steps[index];
        let intro = self.lab.intro.iter().filter(|_| index == 0);
        let blocks = intro.chain(&step.prose).chain(&step.after);
        let dead = |subjects: &[String]| {
            let on = self.link_subjects(index, subjects);
            let whys = scenes.iter().map(|(_, scene)| {
                let focus = within(on.clone(), scene.span);
                why_not_found(&*scene.run, &focus).or_else(|| off_board(step, scene, &focus))
            });
            let why = whys.collect::<Option<Vec<String>>>()?.into_iter().next()?;
            Some(format!("the link `focus:{}`: {why}", subjects.join(",").replace(' ', "+")))
        };
        blocks.flat_map(focus_links).filter_map(dead).collect()
    }

    /// Reports a question whose answer is already visible, in this step or the previous one.
    fn given_away(&self, index: usize) -> Option<String> {
        let question = self.lab.steps[index].prediction.as_ref().filter(|question| !question.reading)?;
        // Skip "what if" answers: they are decided in a different run, so this picture cannot reveal them.
        let right = self.right(index).ok().filter(|right| right.given.is_empty())?;
        let scene = self.at(index, StepBeat::Ask).ok()?;
        let run = &*scene.run;
        let judge = Judge::new(run, &run.scenario().script);
        let is_visible = |seen: Key| {
            let visible = |when| judge.visible(when, end(run), seen).is_some();
            let mut wrong = question.choices.iter().filter(|choice| *choice != right);
            // A reader can find the answer by ruling out the wrong choices only if the question lists its choices.
            visible(&right.when)
                || (question.answers.are_listed()
                    && wrong.all(|choice| choice.given.is_empty() && visible(&choice.when)))
        };
        let decided = || {
            let facts = judge.facts(&right.when, end(run), None);
            let last = facts
                .into_iter()
                .filter_map(|fact| fact.time.or(judge.since(fact).map(|(_, key)| key.at)))
                .max();
            last.map(|at| format!(", which is decided at {at}")).unwrap_or_default()
        };
        if is_visible(scene.playhead) {
            return Some(format!(
                "the answer is visible when it is asked: the playhead at {} shows “{}”{}. Set `at` earlier, or set \
                 `reading = true` if the question is about the picture",
                scene.playhead.at,
                right.text,
                decided()
            ));
        }
        let before = self.named(index.checked_sub(1)?);
        let same = before.iter().filter(|(_, earlier)| earlier.run.scenario() == run.scenario());
        let seen = same.map(|(_, earlier)| shown_until(earlier)).max().filter(|&seen| is_visible(seen))?;
        Some(format!(
            "the answer is visible before it is asked: the step before shows this run until {}, and so “{}”{}. End that step \
             earlier, or ask about another run",
            seen.at,
            right.text,
            decided()
        ))
    }

    fn opens_late(&self, index: usize) -> Option<String> {
        let task = self.lab.steps[index].task.as_ref().filter(|task| task.kind == TaskKind::Challenge)?;
        let first = task.solution.iter().map(|entry| entry.at).min()?;
        let opens = self.at(index, StepBeat::Goal).ok()?.playhead.at;
        (opens > first).then(|| {
            format!("the challenge opens at {opens}, after its solution's first entry at {first}. Set `at` to {first} or earlier")
        })
    }
}

/// Whether a step names any focus subjects or state pictures. If not, there are no names to check.
fn names_something(step: &Step) -> bool {
    let mut names =
        step.outcomes().map(|it| (&it.focus, &it.state)).chain([(&step.look.focus, &step.look.state)]);
    names.any(|(focus, state)| !focus.is_empty() || state.is_some())
        || step.look.picture.is_some()
        || step.prose.iter().chain(&step.after).any(|block| !focus_links(block).is_empty())
}

/// The last moment that a scene reveals. Focused events can be visible even after the playhead.
fn shown_until(scene: &Scene) -> Key {
    let marks = scene.view.focus.as_ref().and_then(|focus| find(&*scene.run, focus).ok());
    let last = marks.filter(|_| !scene.view.hide_future).map_or(Ns::ZERO, |marks| marks.span.1);
    if last > scene.playhead.at && scene.plays_from.is_none() { Key::end_of(last) } else { scene.playhead }
}

fn not_found(scene: &Scene) -> Option<String> {
    let why = why_not_found(&*scene.run, scene.view.focus.as_ref().filter(|focus| !focus.on.is_empty())?)?;
    let hint = if scene.view.hide_future { " (before an answer, the search ends at `at`)" } else { "" };
    Some(format!("{why}{hint}"))
}

fn why_not_found(run: &dyn Session, focus: &Focus) -> Option<String> {
    let why = find(run, focus).err()?.to_string();
    let is_shows = focus.on.iter().any(|subject| subject == SHOWS);
    Some(if is_shows {
        "`shows` stands for no event, message or call in this span. Name the subjects".to_owned()
    } else {
        why
    })
}

fn unknown_state(scene: &Scene) -> Option<String> {
    let wanted = scene.view.state.as_ref().filter(|wanted| !wanted.is_empty())?;
    let names = state_names(&*scene.run);
    let name = wanted.iter().find(|&name| !names.all().any(|known| known == name))?;
    Some(format!("the state has no `{name}` in this run: {}", instead(name, names.all())))
}

fn crowded_focus_error(scene: &Scene) -> Option<String> {
    let groups = find(&*scene.run, scene.view.focus.as_ref()?).ok()?.groups();
    let (from, to) = scene.span;
    (groups > MOST_GROUPS).then(|| {
        format!(
            "{groups} groups of messages are in focus between {from} and {to}, and at most {MOST_GROUPS} can be taken in. Name \
             fewer in `focus`, shorten the span, or say why it is `crowded`"
        )
    })
}

fn shows_diagram(step: &Step) -> bool {
    step.look.is_space_time() || step.look.question().is_some()
}

fn screens(step: &Step) -> [(&'static str, Room); 2] {
    [("1280×720", step.desk()), ("390×844", step.phone())]
}

/// Reports a scene that asks for the board, but has to be drawn on a time axis even on a desktop. On a phone, that
/// fallback is allowed.
fn no_board(step: &Step, scene: &Scene) -> Option<String> {
    let why = scene.board(step.desk()).err()?;
    Some(format!("{why}, so the picture keeps its time axis. Change the step, or set `board = false`"))
}

/// Reports a focus if the scene's board draws none of its marks.
fn off_board(step: &Step, scene: &Scene, focus: &Focus) -> Option<String> {
    let board = scene.board(step.desk()).ok()??;
    let marks = find(&*scene.run, focus).ok().filter(|it| it.entries.is_empty() && !it.events.is_empty())?;
    let draws = |mark| board.draws(scene.run.trace(), mark);
    let is_drawn = if marks.messages.is_empty() {
        marks.events.iter().copied().map(Selected::Event).any(draws)
    } else {
        marks.messages.iter().copied().map(Selected::Message).any(draws)
    };
    (!is_drawn).then(|| "the board does not draw it. Add it to `focus`".to_owned())
}

fn layout_flaw_errors(step: &Step, scene: &Scene) -> Vec<String> {
    let in_room = |(screen, room): (&str, Room)| {
        let (layout, frame) = scene.framed(room);
        let flaws = flaws(&layout, &*scene.run, &frame);
        let named: Vec<String> = flaws.iter().take(NAMED_FLAWS).map(ToString::to_string).collect();
        let more = if flaws.len() > named.len() {
            format!("; and {} more", flaws.len() - named.len())
        } else {
            String::new()
        };
        (!flaws.is_empty()).then(|| {
            format!(
                "at {screen}, {}{more}. Name less in `focus`, `state` or `panels`, or shorten the span",
                named.join("; ")
            )
        })
    };
    screens(step).into_iter().filter_map(in_room).collect()
}
