//! Computes a step's scene at each beat: the run, the playhead and the focus. Shared by the page, the figures and the
//! lab checker.

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use lightcone_diagram::focus::{MOST_GROUPS, find, split_remark};
use lightcone_diagram::{Flow, Focus, Frame, Ink, Layout, MIN_TEXT_PX, Selected, View, illustrate};
use lightcone_measure::Example;
use lightcone_sim::ask::{Answer, Knowledge, Question, WholeRun};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::Entry;
use lightcone_sim::sorted::{Map, Set};
use lightcone_sim::story::Story;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario, Session, rules};

use crate::beats::StepBeat;
use crate::evidence::{Fact, with_causes};
use crate::judge::{Judge, end};
use crate::lab::{AnswerView, Choice, Lab, Selection, Step};
use crate::look::Look;
use crate::predicate::Predicate;
use crate::quantity::request;
use crate::runs::{Runs, with};

/// The focus subject that expands to a predicate's evidence.
pub(crate) const SHOWS: &str = "shows";
/// The focus subject for everything except routine traffic.
pub(crate) const ALL: &str = "all";
/// The time allowed for a script entry to show its effect.
pub(crate) const EFFECT: Ns = Ns::ms(300);

#[derive(Clone)]
#[non_exhaustive]
pub struct Scene {
    /// The run, computed to its end.
    pub run: Rc<dyn Session>,
    pub view: View,
    pub playhead: Key,
    /// For an answer or a solution: the moment at which the animation starts.
    pub plays_from: Option<Key>,
    pub select: Option<Selection>,
    /// Replaces the step's view, such as with the cut that an answer names.
    pub illustration: Option<String>,
    /// The question that the picture answers.
    pub question: Option<Question>,
    /// Whether the focus is drawn on the [board](Layout::board), if it can be.
    pub is_board: bool,
    /// Whether the board has headings. They could give an answer away.
    pub has_headings: bool,
    /// The kinds of marks that the picture draws beside its subjects.
    pub ink: Ink,
    /// Whether a task or a pointing question is open.
    pub(crate) is_open: bool,
    /// The time range in which the focus's subjects, such as `RequestVote from B`, are matched against the run.
    pub(crate) span: (Ns, Ns),
}

impl fmt::Debug for Scene {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Scene")
            .field("focus", &self.view.focus)
            .field("playhead", &self.playhead)
            .finish_non_exhaustive()
    }
}

/// The space available for a diagram, in px.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Room {
    pub width: f64,
    /// The diagram exceeds this if its lanes need more.
    pub height: f64,
    pub flow: Flow,
    /// The size of the smallest text.
    pub text_px: f64,
}

impl Room {
    /// The diagram's room in a lab, on a screen of 1280×720.
    pub const DESK: Room =
        Room { width: 850.0, height: 633.0, flow: Flow::LeftToRight, text_px: MIN_TEXT_PX };
    /// The diagram's room in a lab, on a screen of 390×844.
    pub const PHONE: Room =
        Room { width: 390.0, height: 423.0, flow: Flow::TopToBottom, text_px: MIN_TEXT_PX };
}

impl Scene {
    /// Draws the illustration that `step` asks for, or else the diagram. Also returns the range of px to show.
    pub fn shapes(&self, step: &Step, room: Room) -> (lightcone_diagram::Scene, (f64, f64)) {
        let sign = rules::sign(&*self.run).filter(|_| !step.look.hides_sign);
        let sign_px = sign
            .as_ref()
            .map_or(0.0, |sign| lightcone_diagram::Scene::height_of_sentence(sign, room.text_px, room.width));
        let rest = Room { height: room.height - sign_px, ..room };

        let (mut shapes, window) = self.in_fog().as_ref().unwrap_or(self).picture(step, rest);
        if let Some(sign) = sign {
            shapes.append_warning(&sign, room.text_px, room.width);
        }
        (shapes, window)
    }

    fn picture(&self, step: &Step, room: Room) -> (lightcone_diagram::Scene, (f64, f64)) {
        let view = View { text_px: room.text_px, ..self.view.clone() };
        let name = self.illustration.as_deref().or(step.look.view_name()).unwrap_or_default();
        if let Some(shapes) = illustrate(&*self.run, name, &view, self.playhead, (room.width, room.height)) {
            let whole = (0.0, shapes.width);
            return (shapes, whole);
        }

        let answer = self.answer();
        if let Some(answer) = answer.as_ref().filter(|_| self.question == Some(Question::Clocks)) {
            return (
                lightcone_diagram::by_clocks(&*self.run, answer, room.text_px, (room.width, room.height)),
                (0.0, room.width),
            );
        }

        let view = answer.iter().fold(view, |view, answer| view.asking(answer, self.run.trace()));
        let (layout, frame) = Scene { view, ..self.clone() }.framed(room);
        let mut shapes = layout.scene(&*self.run, &frame);
        if let Some(answer) = &answer {
            layout.draw_answer(&*self.run, answer, self.playhead, &mut shapes);
        }
        (shapes, frame.window.unwrap_or_default())
    }

    /// The scene reduced to the part of the run that one node, the question's viewer, can know at the playhead. `None`
    /// without a viewer.
    fn in_fog(&self) -> Option<Scene> {
        let viewer = self.question?.viewer()?;
        let run = Rc::new(Knowledge::new(WholeRun::Shared(self.run.clone()), viewer, self.playhead)?);
        let view = View { hide_future: true, ..self.view.clone() };
        Some(Scene { run, view, select: None, ..self.clone() })
    }

    pub(crate) fn answer(&self) -> Option<Answer> {
        self.question?.answer(&*self.run, &Story::of(self.run.trace()), self.playhead)
    }

    /// Lays the scene out in `room`, and frames its focus.
    pub fn framed(&self, room: Room) -> (Layout, Frame) {
        let (view, space) = self.sized(room);
        let layout = self
            .board(room)
            .ok()
            .flatten()
            .unwrap_or_else(|| Layout::framed(&*self.run, &view, space, self.ink_in_page()));
        let selected = self.select.map(|select| match select {
            Selection::Event(id) => Selected::Event(id),
            Selection::Message(id) => Selected::Message(id),
        });
        let window = layout.window().unwrap_or((0.0, space.along_px - layout.gutter() - layout.tail()));
        let frame = Frame { selected, window: Some(window), ..Frame::at(self.playhead) };
        (layout, frame)
    }
}

pub struct Scenes<'a> {
    pub(crate) lab: &'a Lab,
    pub(crate) runs: Runs<'a>,
    /// By step, once computed.
    pub(crate) lane_orders: RefCell<Map<usize, Vec<NodeId>>>,
    pub(crate) idle_clients: RefCell<Map<usize, Vec<NodeId>>>,
}

impl fmt::Debug for Scenes<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Scenes").field("lab", &self.lab.title).finish_non_exhaustive()
    }
}

impl<'a> Scenes<'a> {
    pub fn new(lab: &'a Lab, registry: &'a [ProtocolEntry]) -> Scenes<'a> {
        Scenes {
            lab,
            runs: Runs::new(registry),
            lane_orders: RefCell::default(),
            idle_clients: RefCell::default(),
        }
    }

    /// Returns a step's scene at a beat. The future is hidden until the step's question is answered.
    pub fn at(&self, step: usize, beat: StepBeat) -> Result<Scene, String> {
        let of = self.step(step)?;
        match (beat, &of.task) {
            (StepBeat::Answer, _) if of.exercise.is_none() => self.choice(step, self.right(step)?),
            (StepBeat::Solution, Some(task)) => self.outcome(step, &task.solution, &task.when, &task.outcome),
            _ => self.opening(
                step,
                self.lab.scenario_of(step),
                of.prediction.is_some() && beat != StepBeat::Goal,
            ),
        }
    }

    /// The lab's cover picture: the end of its first step.
    pub fn cover(&self) -> Result<Scene, String> {
        if self.step(0)?.prediction.is_some() {
            return self.at(0, StepBeat::Answer);
        }
        let scene = self.at(0, StepBeat::Tell)?;
        let last = scene.view.focus.as_ref().and_then(|focus| focus.to);
        Ok(Scene { playhead: last.map_or(scene.playhead, Key::end_of), is_open: false, ..scene })
    }

    /// Returns a step's opening scene. `scenario` is the step's own, or the reader's edited copy.
    pub fn opening(&self, step: usize, scenario: &Scenario, hides_future: bool) -> Result<Scene, String> {
        let (own, aimed) = (self.step(step)?, self.step(self.aimed(step))?);
        let look = &aimed.look;
        let order = self.lane_order(step);
        let run = self.runs.of(scenario)?;
        let is_changed = scenario != self.lab.scenario_of(step);
        let asks = own.prediction.is_some() || own.task.is_some();
        if !asks
            && let Some(scene) = self.earlier_answer(step).filter(|scene| scene.run.scenario() == scenario)
        {
            let state = own.look.state.clone().or(scene.view.state);
            let scene = Scene {
                view: View { state, order, ..scene.view },
                plays_from: None,
                illustration: None,
                question: own.look.question(),
                is_board: own.look.board.unwrap_or(scene.is_board),
                ink: scene.ink | own.ink(),
                ..scene
            };
            return Ok(self.without_idle_clients(step, scene));
        }
        let select = look.select.filter(|select| select.is_in(run.trace()));
        let from = look.from.unwrap_or_default();
        let playhead = match (look.at, look.from) {
            (Some(at), _) => Key::end_of(at),
            (None, Some(from)) if asks => Key::end_of(from),
            (None, None) if asks => Key::START,
            (None, _) => Key::end_of(look.to.unwrap_or(scenario.until)),
        };
        // Framing hidden events would show an empty area, and reveal where something happens.
        let to = if hides_future { playhead.at } else { look.to.unwrap_or(scenario.until) };
        let keeps_meaning = |subject: &String| !is_changed || self.keeps_meaning(step, &*run, subject);
        let subjects: Vec<String> = look.focus.iter().filter(|it| keeps_meaning(it)).cloned().collect();
        let (focus, call) =
            self.with_requests(&subjects, scenario, (from, look.to.unwrap_or(scenario.until)));
        let (from, to, playhead) = match call {
            Some((from, end)) if look.at.is_none() => (from, end, Key::end_of(end)),
            Some((from, end)) => (from, if hides_future { end.min(to) } else { end }, playhead),
            None => (from, to, playhead),
        };
        let span = (from.min(to), to);
        let mut on = match select.filter(|select| keeps_meaning(&select.to_string())) {
            _ if !look.focus.is_empty() => resolve_shows_subject(&focus, &*run, &aimed.shows, span),
            Some(select) => all_found(&*run, &highlighted(&*run, select, from), span),
            None => Vec::new(),
        };
        if is_changed {
            on = all_found(&*run, &without_remarks(&on), span);
        }
        let focus = Some(focus_including_playhead(&*run, within(on, span), look.to.is_some(), playhead.at));
        let state = own.look.state.clone().or_else(|| look.state.clone());
        let is_board = own.look.board.or(aimed.look.board) == Some(true);
        let linked = own.linked_events(&*run, &within(Vec::new(), span), !asks);
        let unfolded = if is_board { Set::new() } else { linked };
        let view = View { focus, state, order, unfolded, hide_future: hides_future, ..view_of(&own.look) };
        let scene = Scene {
            ink: own.ink() | aimed.look.ink,
            is_open: own.lets_pick(),
            run,
            view,
            playhead,
            plays_from: None,
            select,
            illustration: None,
            question: own.look.question(),
            is_board,
            has_headings: !hides_future || own.opens_with_headings(),
            span,
        };
        Ok(self.without_idle_clients(step, scene))
    }

    /// Whether a focus subject means the same in a changed run as in the step's own. After a change, an id such as
    /// `C:4` or `C#7` may belong to a different event or message.
    fn keeps_meaning(&self, step: usize, changed: &dyn Session, subject: &str) -> bool {
        let last_word = split_remark(subject).0.split_whitespace().next_back().unwrap_or_default();
        let Ok(mark) = last_word.parse::<Selection>() else { return true };
        let Ok(own) = self.runs.of(self.lab.scenario_of(step)) else { return false };

        let message = |run: &dyn Session, id| {
            let content = run.message(id)?;
            Some((run.trace().message(id)?.to, content.kind, content.routine))
        };
        let event = |run: &dyn Session, id| run.trace().event(id).map(|event| (event.kind, event.cause));
        match mark {
            Selection::Message(id) => message(&*own, id) == message(changed, id),
            Selection::Event(id) => event(&*own, id) == event(changed, id),
        }
    }

    /// The scene in which a choice of a step's question plays out.
    pub fn choice(&self, step: usize, choice: &Choice) -> Result<Scene, String> {
        // The author's view settings apply only to the correct choice's run.
        let is_right = self.right(step).is_ok_and(|right| right.given == choice.given);
        let outcome = self.step(step)?.prediction.as_ref().filter(|_| is_right).map(|it| it.outcome.clone());
        let mut scene = self.outcome(step, &choice.given, &choice.when, &outcome.unwrap_or_default())?;
        if let Predicate::ConsistentCut(cut) = &choice.when {
            scene.show_cut(cut);
        }
        Ok(scene)
    }

    /// Resolves the subjects of a `focus:` link in a step's text, expanding `shows` and `request`.
    pub fn link_subjects(&self, step: usize, subjects: &[String]) -> Vec<String> {
        let look = self.step(self.aimed(step)).map(|of| (of.look.from, of.look.to)).unwrap_or_default();
        let scenario = self.lab.scenario_of(step);
        let span = (look.0.unwrap_or_default(), look.1.unwrap_or(scenario.until));
        let subjects = &self.with_requests(subjects, scenario, span).0;
        let of = self.step(step).ok().filter(|_| subjects.iter().any(|subject| subject == SHOWS));
        let resolve = |of: &Step| {
            let scene = self.opening(step, self.lab.scenario_of(step), false).ok()?;
            Some(resolve_shows_subject(subjects, &*scene.run, &of.shows, scene.span))
        };
        of.and_then(resolve).unwrap_or_else(|| subjects.to_vec())
    }

    /// Replaces subjects such as `request p99` with concrete calls. Also returns the time range of those calls.
    fn with_requests(
        &self,
        subjects: &[String],
        scenario: &Scenario,
        span: (Ns, Ns),
    ) -> (Vec<String>, Option<(Ns, Ns)>) {
        let mut taken: Option<(Ns, Ns)> = None;
        let resolve = |subject: &String| match request(subject, scenario, span, self.runs.registry) {
            Some(Example { call: Some(call), from, to }) => {
                taken = Some(taken.map_or((from, to), |taken| (taken.0.min(from), taken.1.max(to))));
                format!("call {call}")
            }
            _ => subject.clone(),
        };
        (subjects.iter().map(resolve).collect(), taken)
    }

    pub(crate) fn right(&self, step: usize) -> Result<&'a Choice, String> {
        let question = self.step(step)?.prediction.as_ref().ok_or("this step asks nothing")?;
        let right = self.runs.right(question, self.lab.scenario_of(step))?;
        let found = question.choices.iter().zip(right).find(|&(_, is_right)| is_right);
        found.map(|(choice, _)| choice).ok_or_else(|| format!("no choice is right: {}", question.question))
    }

    pub(crate) fn step(&self, step: usize) -> Result<&'a Step, String> {
        self.lab.steps.get(step).ok_or_else(|| format!("there is no step {}", step + 1))
    }

    /// Returns the index of the step whose `look` frames this step's picture: the latest one up to `step` that sets a
    /// scenario, time, selection or focus.
    pub(crate) fn aimed(&self, step: usize) -> usize {
        let aims = |index: &usize| {
            let Step { look, scenario, .. } = &self.lab.steps[*index];
            scenario.is_some()
                || look.at.or(look.from).or(look.to).is_some()
                || look.select.is_some()
                || !look.focus.is_empty()
        };
        (0..self.lab.steps.len().min(step + 1)).rev().find(aims).unwrap_or(0)
    }

    /// If the step inherits its picture from an earlier question, returns that question's answer scene.
    fn earlier_answer(&self, step: usize) -> Option<Scene> {
        Some(self.aimed(step))
            .filter(|&aimed| aimed < step)
            .and_then(|aimed| self.at(aimed, StepBeat::Answer).ok())
    }

    /// The scene of the step's run with `more` added to the script, played until `when` is decided.
    fn outcome(
        &self,
        step: usize,
        more: &[Entry],
        when: &Predicate,
        outcome: &AnswerView,
    ) -> Result<Scene, String> {
        self.outcome_in(step, &with(self.lab.scenario_of(step), more), when, outcome)
    }

    pub(crate) fn outcome_in(
        &self,
        step: usize,
        made: &Scenario,
        when: &Predicate,
        outcome: &AnswerView,
    ) -> Result<Scene, String> {
        let given = self.lab.scenario_of(step);
        let more: Vec<&Entry> = made.script.iter().filter(|entry| !given.script.contains(entry)).collect();
        let opening = self.opening(step, given, false)?;
        let run = self.runs.of(made)?;
        let judge = Judge::new(&*run, &given.script);
        let facts = judge.facts(when, end(&*run), None);
        let first = more.iter().map(|entry| entry.at).min();
        let start = first.map_or(opening.playhead, |at| opening.playhead.min(Key::end_of(at.since(Ns(1)))));
        let last = more.iter().map(|entry| entry.at).max();

        let (from, to) = opening.span;
        let to = last.map_or(to, |at| to.max(at + EFFECT)).min(given.until);
        let to = if to > start.at { to } else { given.until };
        let decisive = facts.iter().filter_map(|&fact| judge.since(fact)).filter(|(_, key)| *key > start);
        let decisive = decisive.max_by_key(|&(_, key)| key);
        let stop = match outcome.at {
            Some(at) => Key::end_of(at),
            None => {
                stop(&facts, decisive.map(|(_, key)| key), start, to).max(last.map_or(start, Key::end_of))
            }
        };

        let span = (outcome.from.unwrap_or(from.min(first.unwrap_or(from))).min(stop.at), stop.at);
        let among = (outcome.from.unwrap_or_default(), outcome.at.unwrap_or(given.until));
        let (focus, call) = self.with_requests(&outcome.focus, run.scenario(), among);
        let (start, stop, span) =
            call.map_or((start, stop, span), |call| (Key::end_of(call.0), Key::end_of(call.1), call));
        let mut on = with_evidence(&focus, &*run, &facts, span);
        if outcome.focus.is_empty() {
            on = evidence(&*run, &facts, span);
            let deeds: Vec<String> = more.iter().map(|entry| entry.action.name().to_owned()).collect();
            on.extend(
                all_found(&*run, &deeds, span).into_iter().filter(|_| !on.is_empty()).collect::<Vec<_>>(),
            );
        }
        let state = outcome.state.clone().or(opening.view.state);
        let marked = decisive.filter(|&(_, key)| key <= stop).map(|(id, _)| id);
        let is_board = outcome.board.unwrap_or(opening.is_board);
        let linked = self.step(step)?.linked_events(&*run, &within(Vec::new(), span), true);
        let unfolded = if is_board { Set::new() } else { linked };
        let view = View { focus: Some(within(on, span)), state, marked, unfolded, ..opening.view };
        let select = marked.map(Selection::Event);
        let scene = Scene {
            run,
            view,
            playhead: stop,
            plays_from: Some(start).filter(|&start| start < stop),
            select,
            illustration: None,
            question: outcome.question,
            is_board,
            ink: opening.ink,
            is_open: false,
            has_headings: true,
            span,
        };
        Ok(self.without_idle_clients(step, scene))
    }
}

/// Returns the moment at which an answer's animation stops: the deciding event, a time that the predicate names, or
/// else `to`.
pub(crate) fn stop(facts: &[Fact<'_>], decisive: Option<Key>, start: Key, to: Ns) -> Key {
    let named =
        facts.iter().filter_map(|fact| fact.time).max().map(Key::end_of).filter(|&named| named > start);
    let waits = |fact: &Fact<'_>| matches!(fact.predicate, Predicate::Operation(call) if fact.holds && call.answered == Some(false));
    match (decisive, named) {
        (Some(decisive), Some(named)) if named.at <= to => decisive.max(named),
        (Some(decisive), _) if facts.iter().any(waits) => decisive.max(Key::end_of(to)),
        (Some(decisive), _) => decisive,
        (None, named) => named.unwrap_or(Key::end_of(to)),
    }
}

fn view_of(look: &Look) -> View {
    // Labs and links use the same option names.
    let scale = look.scale.as_deref().and_then(|word| serde_json::from_value(word.into()).ok());
    let stamps = look.clocks.as_deref().and_then(|word| serde_json::from_value(word.into()).ok());
    View { scale: scale.unwrap_or_default(), stamps: stamps.unwrap_or_default(), ..View::default() }
}

pub(crate) fn within(on: Vec<String>, (from, to): (Ns, Ns)) -> Focus {
    Focus { on, from: Some(from), to: Some(to) }
}

/// Adjusts a focus so that its frame includes the playhead. `has_end` is true if the author set an end time.
fn focus_including_playhead(run: &dyn Session, mut focus: Focus, has_end: bool, playhead: Ns) -> Focus {
    let from = focus.from.unwrap_or_default();
    if focus.on.is_empty() {
        let all = Focus { on: vec![ALL.to_owned()], ..focus.clone() };
        match find(run, &all).ok().filter(|_| has_end) {
            Some(marks) if marks.groups() <= MOST_GROUPS => focus = all,
            // Show the time leading up to the playhead.
            _ if playhead > from => return Focus { to: Some(playhead), ..focus },
            _ => return focus,
        }
    }
    if let Ok(marks) = find(run, &focus) {
        focus.on.extend((from..marks.span.0).contains(&playhead).then(|| format!("at {}ns", playhead.0)));
        focus.to = if has_end { focus.to } else { Some(marks.span.1.max(playhead)) };
    }
    focus
}

/// Strips the author's remarks from focus subjects. A remark describes the author's run, and may be false of the
/// reader's.
pub(crate) fn without_remarks(subjects: &[String]) -> Vec<String> {
    subjects.iter().map(|subject| split_remark(subject).0.to_owned()).collect()
}

fn is_found(run: &dyn Session, subject: &str, span: (Ns, Ns)) -> bool {
    find(run, &within(vec![subject.to_owned()], span)).is_ok()
}

pub(crate) fn all_found(run: &dyn Session, subjects: &[String], span: (Ns, Ns)) -> Vec<String> {
    let once = subjects.iter().enumerate().filter(|&(index, subject)| !subjects[..index].contains(subject));
    once.map(|(_, subject)| subject).filter(|subject| is_found(run, subject, span)).cloned().collect()
}

fn highlighted(run: &dyn Session, select: Selection, from: Ns) -> Vec<String> {
    let event = match select {
        Selection::Event(id) => Some(id),
        Selection::Message(id) => run.trace().sender(id),
    };
    event.into_iter().flat_map(|id| with_causes(run.trace(), id, from)).chain([select.to_string()]).collect()
}

fn resolve_shows_subject(
    subjects: &[String],
    run: &dyn Session,
    shows: &[Predicate],
    span: (Ns, Ns),
) -> Vec<String> {
    let judge = Judge::new(run, &run.scenario().script);
    let needed = shows.iter().filter(|_| subjects.iter().any(|subject| subject == SHOWS));
    let facts: Vec<Fact<'_>> = needed.flat_map(|that| judge.facts(that, end(run), None)).collect();
    with_evidence(subjects, run, &facts, span)
}

/// Replaces the subject `shows` with the facts' evidence. If there is none, `shows` remains so that the checker reports
/// it.
fn with_evidence(subjects: &[String], run: &dyn Session, facts: &[Fact<'_>], span: (Ns, Ns)) -> Vec<String> {
    let resolve = |subject: &String| {
        let found = if subject == SHOWS { evidence(run, facts, span) } else { Vec::new() };
        if found.is_empty() { vec![subject.clone()] } else { found }
    };
    subjects.iter().flat_map(resolve).collect()
}

pub(crate) fn evidence(run: &dyn Session, facts: &[Fact<'_>], span: (Ns, Ns)) -> Vec<String> {
    let judge = Judge::new(run, &run.scenario().script);
    all_found(run, &facts.iter().flat_map(|&fact| judge.evidence(fact, span)).collect::<Vec<_>>(), span)
}
