//! The current document: a scenario, its run, the playhead, and the undo and redo history.
//!
//! Stepping and playing move the playhead. A user's intervention becomes a script entry at a time resolved here, and
//! the run is recomputed. An edit that makes the scenario invalid is rejected.

mod banners;
mod beats;
mod between;
pub mod branches;
mod changes;
mod clients;
pub mod computing;
mod demo;
mod editing;
mod edits;
mod episodes;
mod fates;
mod intervention;
mod moves;
mod presenting;
mod steps;
mod travel;
mod trials;

use std::rc::Rc;

use implicit_clone::unsync::IString;
use lightcone_moves::{Fate, Gesture, Puzzle};
use lightcone_sim::causality::cone::Cone;
use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::demo::Narration;
use lightcone_sim::{Action, NodeId, Ns, Scenario};

pub use self::banners::{BannerAction, Banners, Retry, Wait};
use self::computing::Pending;
pub use self::editing::Editing;
pub use self::intervention::{Fault, Intervention};
pub use self::presenting::{Presenting, PresentingAction};
pub use self::steps::Playback;
pub use self::travel::{History, Moment};
use crate::doc::branches::Branches;
use crate::run::{Clock, Run, fitted};
use crate::store::Reducer;

/// A scenario with its run, playhead and undo history. A link or a file holds only a part of it, as a `Document`.
#[derive(Clone, Debug, PartialEq)]
pub struct OpenDocument {
    /// The sequence number among the documents that this page has opened.
    pub number: u32,
    pub scenario: Rc<Scenario>,
    pub run: Run,
    /// The playhead. Events at or before it have happened.
    pub now: Key,
    pub playback: Playback,
    pub presenting: Presenting,
    /// The title, notes and questions of `scenario`, if it is a demo.
    pub narration: Option<Rc<Narration>>,
    pub puzzle: Option<Rc<Puzzle>>,
    pub banners: Banners,
    /// Describes the last action, for screen readers.
    pub announcement: Announcement,
    /// A sentence that replaces the caption until the playhead moves or the run changes.
    pub notice: Option<IString>,
    /// The light cone of the last edit.
    pub touched: Option<Touch>,
    /// The scenario as it was opened.
    pub origin: Rc<Scenario>,
    pub branches: Branches,
    pending: Pending,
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
    /// Whether the cone stays highlighted.
    pub is_traced: bool,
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
    /// Lets time pass after the last move, up to the next outcome.
    Wait,
    /// Lets all late messages arrive, or loses them.
    EndLateMessages(Fate),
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
    /// Draws the run again, since a review has added findings to it.
    Reviewed,
    /// Cancels the computation in progress.
    Cancel,
    /// Resumes a stopped computation.
    GoOn,
    /// Toggles the highlight on the last edit's light cone.
    Trace,
    Presenting(PresentingAction),
    Banner(BannerAction),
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
            narration: scenario.narration().map(Rc::new),
            puzzle: Puzzle::of(&scenario).map(Rc::new),
            scenario,
            run,
            now: now.unwrap_or(Key::START),
            playback: Playback::default(),
            presenting: Presenting { quiz, ..Presenting::default() },
            banners: Banners::default(),
            announcement: Announcement::default(),
            notice: None,
            touched: None,
            branches: Branches::default(),
            pending: Pending::since(clock()),
            history: History::default(),
        })
    }

    /// The document as the reader finds it on coming back: paused, and without the banners of the last visit.
    pub fn revisited(&self) -> OpenDocument {
        let mut doc = self.clone();
        doc.playback.playing = false;
        doc.banners.outdate();
        doc.banners.awaited = None;
        doc
    }

    /// Returns a copy without the fields that a step changes, for subscribers that ignore steps.
    pub fn without_playhead(&self) -> OpenDocument {
        OpenDocument {
            now: Key::START,
            playback: Playback { gone: 0, presses: Vec::new(), ..self.playback },
            notice: None,
            announcement: Announcement::default(),
            ..self.clone()
        }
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
        touch.map(|touch| touch.is_traced)
    }

    /// The last event at or before the playhead.
    pub fn last_event(&self) -> Option<EventId> {
        self.run.session().trace().last_event(self.now)
    }

    pub fn complain(&mut self, text: impl Into<IString>) {
        self.banners.complain(text, None);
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
        let base = match (&self.pending.coming, &action) {
            (_, DocumentAction::Continue) => return self.continued(),
            (_, DocumentAction::Reviewed) => {
                return Rc::new(OpenDocument { run: self.run.clone().drawn(), ..(*self).clone() });
            }
            (_, DocumentAction::Cancel) => return Rc::new(self.cancelled()),
            (_, &DocumentAction::WantStory(on)) => return self.wanting_story(on),
            (Some(_), DocumentAction::Tick(_) | DocumentAction::Advance(_)) => return self,
            (Some(coming), _) => coming.clone(),
            (None, _) => self,
        };
        let mut doc = (*base).clone();
        let old_notice = doc.notice.take();
        let is_playback = matches!(action, DocumentAction::Tick(_) | DocumentAction::Advance(_));
        doc.playback.is_dragged = matches!(action, DocumentAction::Drag(_));
        doc.playback.is_stepped = match action {
            DocumentAction::Go(now) => doc.run.session().trace().step(doc.now) == Some(now),
            _ => matches!(action, DocumentAction::Step),
        };
        match action {
            DocumentAction::Continue
            | DocumentAction::Reviewed
            | DocumentAction::Cancel
            | DocumentAction::WantStory(_) => {}
            DocumentAction::GoOn => doc.resume(),
            DocumentAction::Replace(other) => {
                return Rc::new(OpenDocument {
                    presenting: Presenting { quiz: other.presenting.quiz, ..doc.presenting },
                    playback: Playback { presses: Vec::new(), ..other.playback },
                    notice: None,
                    ..*other
                });
            }
            DocumentAction::Step => doc.step(),
            DocumentAction::StepBack => doc.step_back(),
            DocumentAction::Beat(true) => doc.next_beat(),
            DocumentAction::Beat(false) => doc.previous_beat(),
            DocumentAction::ToStart => {
                doc.playback.playing = false;
                doc.now = Key::START;
                doc.playback.gone += 1;
                doc.say("At the beginning.");
            }
            DocumentAction::ToEnd => {
                doc.playback.playing = false;
                doc.now = Key::end_of(doc.scenario.until);
                doc.playback.gone += 1;
                doc.say("At the end.");
            }
            DocumentAction::Go(now) | DocumentAction::Drag(now) => {
                doc.playback.playing &= !doc.playback.is_dragged;
                let now = if doc.reach(now.at) { now } else { Key::end_of(doc.scenario.until) };
                doc.now = now;
                doc.playback.gone += 1;
            }
            DocumentAction::Reach(until) => (doc.editing().look_ahead)(&mut doc, until),
            DocumentAction::TogglePlay if doc.playback.playing => doc.playback.playing = false,
            DocumentAction::TogglePlay => doc.play(),
            // Opening a menu pauses playback. Jump to the end of this playback, so that the move chosen from the menu
            // does not land at an arbitrary point within the previous move.
            DocumentAction::Pause
                if let Some(stop) = doc.playback.stop.filter(|_| doc.editing().goes_by_steps) =>
            {
                doc.finish_at(stop)
            }
            DocumentAction::Pause => doc.playback.playing = false,
            DocumentAction::Tick(passed) if doc.playback.playing => doc.tick(passed),
            DocumentAction::Advance(steps) if doc.playback.playing => doc.advance(steps),
            DocumentAction::Tick(_) | DocumentAction::Advance(_) => return base,
            DocumentAction::Do(skew @ Intervention::Now(Action::Clock { node, .. })) => {
                doc.act(skew);
                doc.notice = doc.why_skew_is_idle(node).map(Into::into);
            }
            DocumentAction::Do(intervention) => doc.act(intervention),
            DocumentAction::Move(gesture) => _ = doc.make_move(gesture),
            DocumentAction::Wait => doc.wait_as_move(),
            DocumentAction::Call { op, server, is_still } => {
                (doc.editing().call)(&mut doc, op, server, is_still)
            }
            DocumentAction::ToggleTraffic => doc.toggle_traffic(),
            DocumentAction::Apply(scenario) => (Editing::of(&scenario).apply)(&mut doc, *scenario),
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
                if doc.editing().ends_with_edits && doc.is_untouched() {
                    doc.finish_at(doc.quiet_start());
                } else {
                    doc.restart();
                }
                doc.say("The run is back as you opened it.");
            }
            DocumentAction::EndLateMessages(fate) => doc.end_late_messages(fate),
            DocumentAction::Restart => doc.restart(),
            DocumentAction::Trace => doc.toggle_trace(),
            DocumentAction::Presenting(action) => doc.present(action),
            DocumentAction::Banner(action) => doc.banners.apply(action),
        }
        doc.playback.has_offered_turn &= doc.now >= base.now;
        // During playback, the reader would have no time to read the error.
        if doc.now != base.now && !is_playback {
            doc.banners.follow_playhead(&base.banners);
        }
        let has_changed = doc.now != base.now || !doc.run.is_of(&base.run);
        doc.notice = doc.notice.or(old_notice.filter(|_| !has_changed));
        doc.playback.stop = doc.playback.stop.filter(|_| doc.playback.playing);
        doc.settled(&base)
    }
}
