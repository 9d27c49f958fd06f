//! Computes a long run in slices so that the page stays responsive.
//!
//! After an edit, the old run stays on screen until the new one reaches the playhead or completes, which avoids
//! needless redraws. Cancelling restores the old run.

use std::rc::Rc;

use lightcone_sim::causality::cone::Cone;
use lightcone_sim::runaway::Runaway;

use crate::doc::OpenDocument;

/// The minimum wait before a partial new run is shown. Most runs complete sooner.
const AWAIT_MS: f64 = 400.0;
/// Progress is shown for computations longer than this, in ms.
const PATIENCE_MS: f64 = 200.0;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Computing {
    pub percent: u32,
    /// Whether the page still shows the run from before the edit.
    pub is_awaited: bool,
    /// Whether cancelling would restore a previous run.
    pub is_edit: bool,
    pub is_stopped: bool,
    /// Whether computation stopped for lack of memory.
    pub is_full: bool,
    pub runaway: Option<Runaway>,
}

/// The documents that a long computation keeps.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Pending {
    /// The document that will replace this one once enough of its run is computed.
    pub coming: Option<Rc<OpenDocument>>,
    /// The document to restore if the computation in progress is cancelled.
    before: Option<Rc<OpenDocument>>,
    /// The wall-clock time in ms at which computation started.
    began: f64,
}

impl Pending {
    pub fn since(began: f64) -> Pending {
        Pending { coming: None, before: None, began }
    }
}

impl OpenDocument {
    fn with_coming(&self, coming: Option<OpenDocument>) -> OpenDocument {
        let mut doc = self.clone();
        doc.pending.coming = coming.map(Rc::new);
        doc
    }

    fn wall_ms(&self) -> f64 {
        self.run.clock()()
    }

    /// The pending document if there is one, or else this one.
    fn coming(&self) -> &OpenDocument {
        self.pending.coming.as_deref().unwrap_or(self)
    }

    /// The number of events computed so far, or `None` if no computation is in progress.
    pub fn under_way(&self) -> Option<usize> {
        let run = &self.coming().run;
        run.is_going_on().then(|| run.events())
    }

    /// Returns the progress of an incomplete run, once it has stopped or has taken more than `PATIENCE_MS`.
    pub fn computing(&self) -> Option<Computing> {
        let doc = self.coming();
        let (run, is_stopped) = (&doc.run, !doc.run.is_going_on());
        let is_late = is_stopped || self.wall_ms() - doc.pending.began > PATIENCE_MS;
        (!run.is_done() && is_late).then(|| Computing {
            percent: (run.reached().as_secs_f64() / run.wanted().as_secs_f64().max(1e-9) * 100.0) as u32,
            is_awaited: self.pending.coming.is_some(),
            is_edit: self.pending.coming.is_some() || doc.pending.before.is_some(),
            is_stopped,
            is_full: run.is_full(),
            runaway: run.runaway(),
        })
    }

    /// Returns the state to store after an action on `base`. If the action started a long run, keeps showing `base`
    /// with `self` pending.
    pub(super) fn settled(mut self, base: &Rc<OpenDocument>) -> Rc<OpenDocument> {
        if self.run.hides(self.now.at) {
            self.run = self.run.drawn();
        }
        if self.run.is_done() || self.run.runaway().is_some() {
            self.pending.before = None;
            return Rc::new(self);
        }
        if base.run.is_of(&self.run) {
            if base.run.is_done() {
                self.pending.began = self.wall_ms();
            }
            return Rc::new(self);
        }
        self.pending.began = self.wall_ms();
        self.pending.before = Some(base.clone());
        if self.run.is_full() {
            return Rc::new(self);
        }
        Rc::new(base.with_coming(Some(self)))
    }

    /// Computes the next slice, and shows the pending document once it is ready.
    pub(super) fn continued(self: Rc<OpenDocument>) -> Rc<OpenDocument> {
        let mut next = self.coming().clone();
        if !next.run.is_going_on() {
            return self;
        }
        next.run = next.run.further(next.now.at);
        let is_late = self.wall_ms() - next.pending.began > AWAIT_MS;
        if self.pending.coming.is_none()
            || !next.run.is_going_on()
            || (is_late && next.run.reached() >= next.now.at)
        {
            if self.pending.coming.is_some() {
                next.run = next.run.drawn();
            }
            return Rc::new(next.finished());
        }
        Rc::new(self.with_coming(Some(next)))
    }

    /// If the run is complete, drops the previous document and computes the edit's final light cone.
    fn finished(mut self) -> OpenDocument {
        if self.run.runaway().is_some() {
            self.pending.before = None;
        }
        if self.run.is_done()
            && let Some(before) = self.pending.before.take()
            && let Some(touch) = &mut self.touched
        {
            let (old, new) = (before.run.session(), self.run.session());
            let cone = Cone::of_edit((&before.scenario, old.trace()), (&self.scenario, new.trace()));
            cone.into_iter().for_each(|cone| touch.cone = Rc::new(cone));
        }
        self
    }

    /// Cancels the computation. If an edit started it, the edit is undone. If opening a document started it, the part
    /// computed so far is kept.
    pub(super) fn cancelled(&self) -> OpenDocument {
        let (mut doc, words) = match &self.pending.before {
            _ if self.pending.coming.is_some() => (self.with_coming(None), "Cancelled: nothing has changed."),
            _ if !self.run.is_going_on() => return self.clone(),
            Some(before) => ((**before).clone(), "Cancelled: the run is back as it was."),
            None => {
                let run = self.run.clone().drawn().stopped(true);
                (OpenDocument { run, ..self.clone() }, "Stopped. The part computed so far is kept.")
            }
        };
        doc.playback.playing = false;
        doc.announcement = self.announcement.then(words);
        doc
    }

    /// Resumes the computation when the reader steps past its end. If the guard against runaway programs stopped it,
    /// only reports that: the reader must press *Go on*.
    pub(super) fn step_past_end(&mut self) {
        match self.run.runaway() {
            Some(runaway) => self.say(runaway.headline()),
            None => self.resume(),
        }
    }

    pub(super) fn resume(&mut self) {
        if self.run.is_full() {
            return self
                .say("The page has no memory for more of this run. Use fewer nodes or a shorter run.");
        }
        if self.run.is_done() || self.run.is_going_on() {
            return self.say("The run is still being computed.");
        }
        self.run = self.run.clone().stopped(false);
        self.pending.began = self.wall_ms();
        self.say("The rest of the run is being computed.");
    }
}
