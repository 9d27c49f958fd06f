//! A shared handle to a simulation session, which is computed in slices.

use std::cell::{Ref, RefCell};
use std::fmt;
use std::rc::{Rc, Weak};

use lightcone_formats::checksum::Seal;
use lightcone_sim::ask::{Endings, Knowledge, WholeRun};
use lightcone_sim::order::Key;
use lightcone_sim::runaway::Runaway;
use lightcone_sim::session::Progress;
use lightcone_sim::story::Story;
use lightcone_sim::{NodeId, Nodes, Ns, ProtocolEntry, Scenario, Session};
use serde_json::Value;

use crate::memory::Watch;

/// Reads the wall clock, in ms. It decides how much of a long run one slice computes, and never what happens in the run.
pub type Clock = fn() -> f64;

/// The time spent computing a new run before its first render.
const FIRST_MS: f64 = 40.0;
/// The minimum number of events computed before the first render, so that a typical run is drawn only once.
const FIRST_EVENTS: u64 = 10_000;
/// The duration of one slice of computation. The page renders and handles input between slices.
const STRETCH_MS: f64 = 30.0;
/// The number of events computed between checks of the clock.
const EVENTS_PER_CLOCK_CHECK: u64 = 1_024;
/// A partial run is redrawn when its event count has grown by this factor.
const REDRAW_GROWTH_FACTOR: usize = 4;
/// The event limit of `Run::whole`.
const MAX_WHOLE_RUN_EVENTS: u64 = 200_000;
/// While the playhead is within this many events of the start, `Run::link_checksum` hashes the run only up to about
/// the playhead.
const FEW_EVENTS: usize = 500;
/// `Run::link_checksum` rounds the playhead down to a multiple of this many events, so that most steps reuse the cached
/// checksum.
const CHECKSUM_STRIDE: usize = 50;

pub fn protocol(name: &str) -> Option<&'static ProtocolEntry> {
    lightcone_protocols::find(name)
}

/// All protocols, each with its code if that is loaded.
pub fn protocols() -> Vec<ProtocolEntry> {
    lightcone_protocols::all().iter().filter_map(|entry| protocol(entry.name)).copied().collect()
}

pub fn is_program(scenario: &Scenario) -> bool {
    protocol(&scenario.protocol).is_some_and(ProtocolEntry::is_program)
}

/// Fills in the values that follow from a scenario's parameters, such as the number of servers.
pub fn fitted(mut scenario: Scenario) -> Scenario {
    if let Some(entry) = protocol(&scenario.protocol) {
        (entry.info.fit)(&mut scenario);
    }
    scenario
}

/// Whether two scenarios describe the same run, regardless of `until`.
pub fn is_same_run(one: &Scenario, other: &Scenario) -> bool {
    std::ptr::eq(one, other) || one.script == other.script && one.is_same_world(other)
}

/// A run's event count, and the time that it has reached.
type Extent = (usize, Ns);
/// A story, and the run's extent when the story was computed.
type CachedStory = Option<(Extent, Rc<Story>)>;
/// The cached result of `Run::endings`, with its patch and the run's version. The weak pointer keeps it only while a
/// component shows it.
type CachedEndings = (Value, u32, Weak<Endings>);

/// A run as far as it has been computed. Extending the run only appends to it, so older handles see the same past.
/// Handles to one session are equal until `drawn` requests a redraw.
#[derive(Clone)]
pub struct Run {
    session: Rc<RefCell<Box<dyn Session>>>,
    /// The checksum cached by `Run::link_checksum`.
    checksum: Rc<RefCell<Option<Seal>>>,
    story: Rc<RefCell<CachedStory>>,
    endings: Rc<RefCell<CachedEndings>>,
    clock: Clock,
    version: u32,
    progress: Progress,
    wanted: Ns,
    /// The extent at the last redraw.
    seen: Extent,
    is_stopped: bool,
    /// Whether computation stopped for lack of memory.
    is_full: bool,
    /// Whether the computation stops when a program threatens to fill the memory (a `Runaway`). False once the reader
    /// has chosen to go on after such a stop.
    is_guarded: bool,
}

impl fmt::Debug for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Run(version {}, {:?} to {})", self.version, self.progress, self.wanted)
    }
}

impl PartialEq for Run {
    fn eq(&self, other: &Run) -> bool {
        self.is_of(other) && self.version == other.version
    }
}

impl Run {
    /// Computes until the run is done, memory is full, or at least `ms` have passed and `least` events were computed.
    fn stretch(&mut self, ms: f64, least: u64) {
        let (begin, memory, mut count) = ((self.clock)(), Watch::begin(), 0);
        // An export of slides reads the run across its pauses. The run goes on after it.
        let Ok(mut session) = self.session.try_borrow_mut() else {
            self.progress = Progress::More;
            return;
        };
        while !(self.is_full || (self.is_guarded && session.simulation().runaway().is_some())) {
            self.progress = session.run_until(self.wanted, EVENTS_PER_CLOCK_CHECK);
            count += EVENTS_PER_CLOCK_CHECK;
            if self.progress == Progress::Done {
                return;
            }
            self.is_full = memory.is_full();
            if count >= least && (self.clock)() - begin >= ms {
                return;
            }
        }
    }

    /// Starts a scenario and computes its first slice, which is all of a typical run.
    pub fn start(scenario: &Scenario, clock: Clock) -> Result<Run, String> {
        Ok(Run::begun(begin(scenario)?, scenario.until, clock))
    }

    /// Starts an edited scenario, reusing the unaffected part of this run where possible.
    pub(crate) fn edited(&self, scenario: &Scenario) -> Result<Run, String> {
        let entry = known(scenario)?;
        let resumed = (entry.resume)(&*self.session(), scenario).map_err(|bad| bad.to_string())?;
        Ok(Run::begun(resumed.map_or_else(|| begin(scenario), Ok)?, scenario.until, self.clock))
    }

    /// Computes a scenario without yielding, up to `MAX_WHOLE_RUN_EVENTS` events.
    pub fn whole(scenario: &Scenario) -> Result<Run, String> {
        let mut session = begin(scenario)?;
        let progress = session.run_until(scenario.until, MAX_WHOLE_RUN_EVENTS);
        Ok(Run::of(session, progress, scenario.until))
    }

    /// The part of the run that a node can know at `now`.
    pub fn seen_by(&self, viewer: NodeId, now: Key) -> Option<Run> {
        let knowledge = Knowledge::new(WholeRun::Growing(self.session.clone()), viewer, now)?;
        Some(Run::of(Box::new(knowledge), Progress::Done, self.wanted))
    }

    /// Whether this is only the part that one node can know.
    pub fn has_fog(&self) -> bool {
        self.session().trace().viewer().is_some()
    }

    fn begun(session: Box<dyn Session>, until: Ns, clock: Clock) -> Run {
        let mut run = Run { clock, ..Run::of(session, Progress::More, until) };
        run.stretch(FIRST_MS, FIRST_EVENTS);
        run.seen = run.extent();
        run
    }

    /// Wraps a session that is computed no further, and so needs no clock.
    fn of(session: Box<dyn Session>, progress: Progress, wanted: Ns) -> Run {
        let seen = (session.trace().order().len(), session.trace().reached());
        Run {
            session: Rc::new(RefCell::new(session)),
            checksum: Rc::default(),
            story: Rc::default(),
            endings: Rc::default(),
            clock: || 0.0,
            version: 0,
            progress,
            wanted,
            seen,
            is_stopped: false,
            is_full: false,
            is_guarded: true,
        }
    }

    /// Computes another slice. Requests a redraw if the run is done, is out of memory, has grown by `REDRAW_GROWTH_FACTOR`, or has
    /// just reached `now`.
    #[must_use]
    pub(crate) fn further(&self, now: Ns) -> Run {
        let mut run = self.clone();
        run.stretch(STRETCH_MS, 0);
        let ((events, reached), (drawn, drawn_to)) = (run.extent(), run.seen);
        let is_worth_it = !run.is_going_on()
            || events >= drawn * REDRAW_GROWTH_FACTOR
            || (drawn_to < now && now <= reached);
        if is_worth_it { run.drawn() } else { run }
    }

    /// Extends the target time to at least `until`, computes a slice, and requests a redraw.
    #[must_use]
    pub(crate) fn until(&self, until: Ns) -> Run {
        let mut run = self.clone();
        run.wanted = self.wanted.max(until);
        run.stretch(STRETCH_MS, FIRST_EVENTS);
        run.drawn()
    }

    /// Requests a redraw, by making this handle unequal to earlier ones.
    #[must_use]
    pub(crate) fn drawn(mut self) -> Run {
        self.seen = self.extent();
        self.version += 1;
        self
    }

    #[must_use]
    pub(crate) fn stopped(mut self, is_stopped: bool) -> Run {
        self.is_stopped = is_stopped;
        self.is_guarded &= is_stopped || self.runaway().is_none();
        self
    }

    fn extent(&self) -> Extent {
        let session = self.session();
        (session.trace().order().len(), session.trace().reached())
    }

    /// Whether `now` is past the drawn part, and more has been computed since the last redraw.
    pub(crate) fn hides(&self, now: Ns) -> bool {
        self.seen.1 < now && self.extent() != self.seen
    }

    pub fn is_of(&self, other: &Run) -> bool {
        Rc::ptr_eq(&self.session, &other.session)
    }

    pub fn is_done(&self) -> bool {
        self.progress == Progress::Done
    }

    pub fn is_going_on(&self) -> bool {
        !self.is_done() && !self.is_stopped && !self.is_full && self.runaway().is_none()
    }

    /// The reason why a program's run was stopped.
    pub fn runaway(&self) -> Option<Runaway> {
        self.session().simulation().runaway().filter(|_| self.is_guarded)
    }

    pub(crate) fn is_full(&self) -> bool {
        self.is_full
    }

    pub fn events(&self) -> usize {
        self.extent().0
    }

    /// The time up to which the run is computed.
    pub fn reached(&self) -> Ns {
        self.extent().1
    }

    /// The time that the run had reached at the last redraw.
    pub(crate) fn drawn_to(&self) -> Ns {
        self.seen.1
    }

    /// The target time of the computation.
    pub(crate) fn wanted(&self) -> Ns {
        self.wanted
    }

    pub fn session(&self) -> Ref<'_, dyn Session> {
        Ref::map(self.session.borrow(), |session| &**session)
    }

    /// The run's story, covering at least the part that is drawn. It is computed at most once for each redraw.
    pub fn story(&self) -> Rc<Story> {
        let mut cached = self.story.borrow_mut();
        cached.take_if(|(extent, _)| *extent < self.seen);
        let cut = || (self.extent(), Rc::new(Story::of(self.session().trace())));
        cached.get_or_insert_with(cut).1.clone()
    }

    /// Compares the run with and without one edit, for *Both endings*. `patch` is the change to the scenario that
    /// undoes that edit.
    pub fn endings(&self, patch: &Value) -> Result<Rc<Endings>, String> {
        let mut cached = self.endings.borrow_mut();
        let (known, version, endings) = &*cached;
        if let Some(endings) = endings.upgrade().filter(|_| known == patch && *version == self.version) {
            return Ok(endings);
        }

        let endings = Rc::new(Endings::of(&*self.session(), patch)?);
        *cached = (patch.clone(), self.version, Rc::downgrade(&endings));
        Ok(endings)
    }

    /// Returns the checksum to put in the URL of a run that ends at `until`.
    ///
    /// While `now` is within the first `FEW_EVENTS` events, the checksum ends at `now` or less than a stride before it.
    /// After that, it covers at most `FIRST_EVENTS` events, since the page computes that many before it verifies a link.
    pub fn link_checksum(&self, now: Key, until: Ns) -> Seal {
        let session = self.session();
        let trace = session.trace();
        let count = match trace.count_until(now) {
            ..CHECKSUM_STRIDE => return Seal::of(&*session, now),
            played @ ..=FEW_EVENTS => played - played % CHECKSUM_STRIDE,
            _ => trace.count_until(Key::end_of(until)).min(FIRST_EVENTS as usize),
        };
        let at = trace.order()[..count].last().and_then(|&id| trace.event(id)).map_or(now, |event| event.key);
        let mut kept = self.checksum.borrow_mut();
        kept.take_if(|checksum| checksum.at != at);
        kept.get_or_insert_with(|| Seal::of(&*session, at)).clone()
    }

    pub fn clock(&self) -> Clock {
        self.clock
    }

    pub fn nodes(&self) -> Nodes {
        self.session().trace().nodes()
    }
}

fn known(scenario: &Scenario) -> Result<&'static ProtocolEntry, String> {
    protocol(&scenario.protocol).ok_or_else(|| unknown_protocol(&scenario.protocol))
}

fn begin(scenario: &Scenario) -> Result<Box<dyn Session>, String> {
    (known(scenario)?.start)(scenario.clone()).map_err(|bad| bad.to_string())
}

pub fn unknown_protocol(name: &str) -> String {
    let mut short: String = name.chars().take(40).collect();
    if short.len() < name.len() {
        short.push('…');
    }
    format!("“{short}” is not a protocol that this page knows. Choose one from the list of protocols.")
}
