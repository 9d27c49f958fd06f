//! The current document: a scenario, its run, the playhead, and the undo and redo history.
//!
//! Stepping and playing move the playhead. A user's intervention becomes a script entry at a time resolved here, and
//! the run is recomputed. An edit that makes the scenario invalid is rejected.

mod beats;
pub mod branches;
mod changes;
mod clients;
pub mod computing;
mod edits;
mod episodes;
mod lesson;
mod moves;
mod steps;
mod travel;
mod trials;

use std::rc::Rc;

use implicit_clone::unsync::IString;
use lightcone_moves::Gesture;
use lightcone_sim::cone::Cone;
use lightcone_sim::ids::{EntryId, EventId, MsgId, NodeId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::scenario::{Action, Entry, Scenario};
use lightcone_sim::time::Ns;

pub use self::lesson::{Lesson, LessonScene};
use crate::doc::branches::Branches;
use crate::opening::Opening;
use crate::run::{Clock, Run, fitted};
use crate::store::Reducer;

/// For a comparison, a run of moves is computed this far past its end, because the same moves may take a few more
/// rounds without a fault.
const MOVES_AHEAD: Ns = Ns::ms(3);

/// A scenario with its run, playhead and undo history. A link or a file holds only a part of it, as a `Document`.
#[derive(Clone, Debug, PartialEq)]
pub struct OpenDocument {
    /// The sequence number among the documents that this page has opened.
    pub number: u32,
    pub scenario: Rc<Scenario>,
    pub run: Run,
    /// The playhead. Events at or before it have happened.
    pub now: Key,
    /// Counts playhead jumps, so that even a jump to the current position scrolls it into view.
    pub gone: u32,
    pub playing: bool,
    /// Whether the last action dragged the playhead.
    pub is_dragged: bool,
    /// Whether the last action was *One message*, or went to the next event, as an embed's step does.
    pub is_stepped: bool,
    /// The moment at which playback stops, such as the answer to a question.
    pub stop: Option<Key>,
    /// Hides events after the playhead. Unlike `is_veiled`, this is saved in links.
    pub quiz: bool,
    /// Temporarily hides events after the playhead.
    pub is_veiled: bool,
    pub(super) lesson: Option<Rc<Lesson>>,
    /// The presses of *Next* since the last edit, for *Back* to undo.
    presses: Vec<beats::Press>,
    /// A copy of `ViewState::wants_story`, because steps and playback depend on the view.
    pub wants_story: bool,
    /// Describes the last action, for screen readers.
    pub announcement: Announcement,
    /// A sentence that replaces the caption until the playhead moves or the run changes.
    pub notice: Option<IString>,
    /// The error to display.
    pub trouble: Option<Announcement>,
    /// The title of a protocol that is downloading for another document.
    pub awaited: Option<&'static str>,
    /// The document that failed to open because its protocol's download failed, kept for a retry.
    pub missed: Option<Rc<Opening>>,
    /// Whether `trouble` is about a failed download.
    pub is_unloaded: bool,
    /// The protocol title of the edited document that this one replaced, to offer a way back.
    pub left: Option<&'static str>,
    /// The light cone of the last edit.
    pub touched: Option<Touch>,
    /// Whether `touched` stays highlighted.
    pub traced: bool,
    /// The scenario as it was opened.
    pub origin: Rc<Scenario>,
    pub branches: Branches,
    /// The document that will replace this one once enough of its run is computed.
    coming: Option<Rc<OpenDocument>>,
    /// The document to restore if the computation in progress is cancelled.
    before: Option<Rc<OpenDocument>>,
    /// The wall-clock time in ms at which computation started.
    began: f64,
    history: History,
    /// The highest script entry id used so far. Ids are never reused.
    highest: u32,
}

/// A message with a sequence number, so that a repeated message is announced again.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Announcement {
    pub text: IString,
    pub count: u32,
}

impl Announcement {
    fn then(&self, text: impl Into<IString>) -> Announcement {
        Announcement { text: text.into(), count: self.count + 1 }
    }
}

/// The light cone of an edit.
#[derive(Clone, Debug, PartialEq)]
pub struct Touch {
    /// The edit's sequence number.
    pub count: u32,
    pub cone: Rc<Cone>,
    /// Whether the change was an undo or a branch switch.
    pub back: bool,
}

/// An undo or redo entry: a scenario and its playhead.
#[derive(Clone, Debug, PartialEq)]
pub struct Moment {
    pub scenario: Rc<Scenario>,
    pub now: Key,
}

/// The undo and redo stacks, with the next entry last. A change can be detected by comparing pointers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    pub past: Rc<Vec<Moment>>,
    pub future: Rc<Vec<Moment>>,
}

/// A user's edit to a run.
#[derive(Clone, Debug, PartialEq)]
pub enum Intervention {
    /// Applies the action at the playhead.
    Now(Action),
    At(Ns, Action),
    /// The message arrives next.
    Deliver(MsgId),
    /// The timer fires next.
    Fire(TimerId),
    /// Delays the message's arrival by this duration.
    Delay(MsgId, Ns),
    /// The message arrives at this time.
    Arrive(MsgId, Ns),
    /// Replaces the script entry that has the same id.
    Change(Entry),
    Remove(EntryId),
    /// Applies a fault to a node between two times.
    Span(NodeId, Fault, Ns, Ns),
    Rename(NodeId, String),
}

impl Intervention {
    pub fn at(at: Option<Ns>, action: Action) -> Intervention {
        match at {
            Some(at) => Intervention::At(at, action),
            None => Intervention::Now(action),
        }
    }
}

/// A temporary node fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The node crashes, and recovers from its disk.
    Crash,
    /// The node crashes, and recovers with an empty disk.
    Amnesia,
    Pause,
    /// The node is partitioned from all other servers.
    CutOff,
}

#[derive(Clone, Debug)]
pub enum DocumentAction {
    Replace(Box<OpenDocument>),
    Step,
    StepBack,
    /// Goes to the next (`true`) or previous beat. The story view plays to the next beat instead of jumping.
    Beat(bool),
    ToStart,
    ToEnd,
    Go(Key),
    /// Extends the run to at least this time. The playhead stays.
    Reach(Ns),
    /// Pauses, and moves the playhead with the pointer. Any other action ends the drag.
    Drag(Key),
    TogglePlay,
    Pause,
    /// Advances playback by this much simulated time.
    Tick(Ns),
    /// Advances the playback of a story by this many steps.
    Advance(usize),
    WantStory(bool),
    Do(Intervention),
    /// Makes or changes a move, in a run of moves.
    Move(Gesture),
    /// Has a client, preferably an idle one, make a call. The story view plays to the call's first beat, and other
    /// views to its outcome.
    Call {
        op: String,
        server: NodeId,
        is_still: bool,
    },
    ToggleTraffic,
    /// Replaces the scenario as an undoable edit, such as a change of seed or parameter.
    Apply(Box<Scenario>),
    Undo,
    Redo,
    /// Creates a branch, and switches to it.
    Branch,
    Switch(u32),
    RenameBranch(u32, String),
    /// Replaces the scenario of an inactive branch.
    EditBranch(u32, Rc<Scenario>),
    DropBranch(u32),
    /// Sets or clears the branch to compare with.
    Beside(Option<u32>),
    /// Compares the run with another scenario. Holds two branch names: one for this run (used only if it has none yet;
    /// empty means the log's title), and one for the other scenario.
    CompareWith([String; 2], Box<Scenario>),
    /// Restores the scenario as it was opened, and restarts playback.
    Reset,
    /// Restarts playback from just before the first event.
    Restart,
    /// Computes the next slice of a long run.
    Continue,
    /// Cancels the computation in progress.
    Cancel,
    /// Resumes a stopped computation.
    GoOn,
    /// Toggles the highlight on the last edit's light cone.
    Trace,
    /// Shows events after the playhead, even in a quiz.
    Reveal,
    /// Sets `is_veiled`.
    Veil(bool),
    /// Starts a lesson, which hides the future, or ends it.
    Teach(Option<Rc<Lesson>>),
    /// Starts or ends a presentation, which hides the future from the audience.
    Present(bool),
    /// Displays an error.
    Complain(String),
    /// Reports that the protocol with this title is downloading.
    Await(&'static str),
    /// Displays an error about a chunk that failed to download.
    NotLoaded(String),
    /// Reports a failed protocol download: the protocol's title, and the document to retry.
    Miss(&'static str, Rc<Opening>),
    /// Clears the error.
    Dismiss,
    /// Clears `left`, the notice about the previous document.
    Forget,
}

impl OpenDocument {
    pub fn open(
        number: u32,
        scenario: Scenario,
        now: Option<Key>,
        quiz: bool,
        clock: Clock,
    ) -> Result<OpenDocument, String> {
        let scenario = fitted(scenario);
        let mut run = Run::start(&scenario, clock)?;
        if let Some(now) = now.filter(|now| now.at > scenario.until) {
            run = run.until(now.at);
        }
        let scenario = Rc::new(scenario);
        Ok(OpenDocument {
            number,
            highest: scenario.next_entry().0 - 1,
            origin: scenario.clone(),
            scenario,
            run,
            now: now.unwrap_or(Key::START),
            gone: 0,
            playing: false,
            is_dragged: false,
            is_stepped: false,
            stop: None,
            quiz,
            is_veiled: false,
            lesson: None,
            presses: Vec::new(),
            notice: None,
            wants_story: false,
            announcement: Announcement::default(),
            trouble: None,
            awaited: None,
            missed: None,
            is_unloaded: false,
            left: None,
            touched: None,
            traced: false,
            branches: Branches::default(),
            coming: None,
            before: None,
            began: clock(),
            history: History::default(),
        })
    }

    /// Returns a copy without the fields that a step changes, for subscribers that ignore steps.
    pub fn without_playhead(&self) -> OpenDocument {
        OpenDocument {
            now: Key::START,
            gone: 0,
            presses: Vec::new(),
            notice: None,
            announcement: Announcement::default(),
            ..self.clone()
        }
    }

    /// Whether events after the playhead are hidden.
    pub fn hides(&self) -> bool {
        self.quiz || self.is_veiled
    }

    pub fn can_undo(&self) -> bool {
        !self.history.past.is_empty()
    }

    pub fn can_redo(&self) -> bool {
        !self.history.future.is_empty()
    }

    /// Returns (events up to the playhead, events in the run).
    pub fn place(&self) -> (usize, usize) {
        let session = self.run.session();
        let trace = session.trace();
        (trace.count_until(self.now), trace.count_until(Key::end_of(self.scenario.until)))
    }

    /// Whether the last edit's light cone stays highlighted. `None` if there is nothing to highlight: the cone is
    /// absent or empty, the edit was an undo, or the future is hidden.
    pub fn changed(&self) -> Option<bool> {
        let touch =
            self.touched.as_ref().filter(|touch| !touch.back && !touch.cone.is_empty() && !self.hides());
        touch.map(|_| self.traced)
    }

    /// The last event at or before the playhead.
    pub fn last_event(&self) -> Option<EventId> {
        self.run.session().trace().last_event(self.now)
    }

    pub fn complain(&mut self, text: impl Into<IString>) {
        (self.awaited, self.missed, self.is_unloaded) = (None, None, false);
        let before = self.trouble.clone().unwrap_or_else(|| self.announcement.clone());
        self.trouble = Some(before.then(text));
    }

    fn notify(&mut self, text: &'static str) {
        self.notice = Some(text.into());
        self.say(text);
    }

    fn say(&mut self, text: impl Into<IString>) {
        self.announcement = self.announcement.then(text);
    }
}

impl Reducer for OpenDocument {
    type Action = DocumentAction;

    fn reduce(self: Rc<Self>, action: DocumentAction) -> Rc<Self> {
        // While a new run is pending, actions apply to its document.
        let base = match (&self.coming, &action) {
            (_, DocumentAction::Continue) => return self.continued(),
            (_, DocumentAction::Cancel) => return Rc::new(self.cancelled()),
            (_, &DocumentAction::WantStory(on)) => return self.wanting_story(on),
            (Some(_), DocumentAction::Tick(_) | DocumentAction::Advance(_)) => return self,
            (Some(coming), _) => coming.clone(),
            (None, _) => self,
        };
        let mut doc = (*base).clone();
        let old_notice = doc.notice.take();
        doc.is_dragged = matches!(action, DocumentAction::Drag(_));
        doc.is_stepped = match action {
            DocumentAction::Go(now) => doc.run.session().trace().step(doc.now) == Some(now),
            _ => matches!(action, DocumentAction::Step),
        };
        match action {
            DocumentAction::Continue | DocumentAction::Cancel | DocumentAction::WantStory(_) => {}
            DocumentAction::GoOn => doc.resume(),
            DocumentAction::Replace(other) => {
                let OpenDocument { is_veiled, lesson, .. } = doc;
                return Rc::new(OpenDocument {
                    is_veiled,
                    lesson,
                    presses: Vec::new(),
                    notice: None,
                    ..*other
                });
            }
            DocumentAction::Step => doc.step(),
            DocumentAction::StepBack => doc.step_back(),
            DocumentAction::Beat(true) => doc.next_beat(),
            DocumentAction::Beat(false) => doc.previous_beat(),
            DocumentAction::ToStart => {
                doc.playing = false;
                doc.now = Key::START;
                doc.gone += 1;
                doc.say("At the beginning.");
            }
            DocumentAction::ToEnd => {
                doc.playing = false;
                doc.now = Key::end_of(doc.scenario.until);
                doc.gone += 1;
                doc.say("At the end.");
            }
            DocumentAction::Go(now) | DocumentAction::Drag(now) => {
                doc.playing &= !doc.is_dragged;
                let now = if doc.reach(now.at) { now } else { Key::end_of(doc.scenario.until) };
                doc.now = now;
                doc.gone += 1;
            }
            DocumentAction::Reach(_) if doc.scenario.has_moves() => {
                doc.run = doc.run.until(doc.scenario.until + MOVES_AHEAD)
            }
            DocumentAction::Reach(until) => {
                doc.reach(until);
            }
            DocumentAction::TogglePlay if doc.playing => doc.playing = false,
            DocumentAction::TogglePlay => doc.play(),
            // Opening a menu pauses playback. Jump to the end of this playback, so that the move chosen from the menu
            // does not land at an arbitrary point within the previous move.
            DocumentAction::Pause if let Some(stop) = doc.stop.filter(|_| doc.scenario.has_moves()) => {
                doc.finish_at(stop)
            }
            DocumentAction::Pause => doc.playing = false,
            DocumentAction::Tick(passed) if doc.playing => doc.tick(passed),
            DocumentAction::Advance(steps) if doc.playing => doc.advance(steps),
            DocumentAction::Tick(_) | DocumentAction::Advance(_) => return base,
            DocumentAction::Do(skew @ Intervention::Now(Action::Clock { node, .. })) => {
                doc.act(skew);
                doc.notice = doc.why_skew_is_idle(node).map(Into::into);
            }
            DocumentAction::Do(intervention) => doc.act(intervention),
            DocumentAction::Move(gesture) => _ = doc.make_move(gesture),
            DocumentAction::Call { op, server, .. } if doc.scenario.has_moves() => {
                doc.call_in_moves(op, server)
            }
            DocumentAction::Call { op, server, is_still } => doc.call(op, server, is_still),
            DocumentAction::ToggleTraffic => doc.toggle_traffic(),
            DocumentAction::Apply(scenario) if scenario.has_moves() => doc.apply_to_moves(*scenario),
            DocumentAction::Apply(scenario) => {
                doc.edit(*scenario);
            }
            DocumentAction::Undo => doc.travel(false),
            DocumentAction::Redo => doc.travel(true),
            DocumentAction::Branch => doc.branch(),
            DocumentAction::Switch(id) => doc.switch(id),
            DocumentAction::RenameBranch(id, name) => doc.rename_branch(id, &name),
            DocumentAction::EditBranch(id, scenario) => doc.edit_branch(id, scenario),
            DocumentAction::DropBranch(id) => doc.drop_branch(id),
            DocumentAction::Beside(id) => doc.show_beside(id),
            DocumentAction::CompareWith(names, scenario) => {
                let title = doc.scenario.params.get("title").and_then(|title| title.as_str());
                let title = title.unwrap_or("The first log").to_owned();
                let first = if names[0].is_empty() { &title } else { &names[0] };
                doc.compare_with([first, &names[1]], *scenario);
            }
            DocumentAction::Reset => {
                if doc.scenario.script != doc.origin.script
                    || *doc.scenario != (Scenario { until: doc.scenario.until, ..(*doc.origin).clone() })
                {
                    doc.edit((*doc.origin).clone());
                }
                doc.restart();
                doc.say("The run is back as you opened it.");
            }
            DocumentAction::Restart => doc.restart(),
            DocumentAction::Trace => match doc.changed() {
                None => doc.say("No edit has changed anything yet."),
                Some(traced) => {
                    doc.traced = !traced;
                    doc.say(if traced {
                        "The last edit is no longer highlighted."
                    } else {
                        "The lanes highlight what the last edit may have changed."
                    });
                }
            },
            DocumentAction::Reveal => (doc.quiz, doc.is_veiled) = (false, false),
            DocumentAction::Veil(on) => {
                doc.is_veiled = on;
                doc.say(if on { "Future events are hidden." } else { "Future events are shown." });
            }
            DocumentAction::Teach(lesson) => {
                doc.is_veiled = lesson.is_some();
                doc.lesson = lesson;
            }
            DocumentAction::Present(on) => doc.is_veiled = on || doc.lesson.is_some(),
            DocumentAction::Complain(text) => doc.complain(text),
            DocumentAction::Await(title) => doc.awaited = Some(title),
            DocumentAction::Miss(title, opening) => {
                doc.complain(format!(
                    "{title} could not be loaded: a download failed. Nothing else has changed."
                ));
                (doc.missed, doc.is_unloaded) = (Some(opening), true);
            }
            DocumentAction::NotLoaded(text) => {
                doc.complain(text);
                doc.is_unloaded = true;
            }
            DocumentAction::Dismiss => (doc.trouble, doc.missed) = (None, None),
            DocumentAction::Forget => doc.left = None,
        }
        let has_changed = doc.now != base.now || !doc.run.is_of(&base.run);
        doc.notice = doc.notice.or(old_notice.filter(|_| !has_changed));
        doc.stop = doc.stop.filter(|_| doc.playing);
        doc.settled(&base)
    }
}
