//! The slides of a run, a sketch or a lesson.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Focus, Ink, lane_order};
use lightcone_exercises::puzzle::Puzzle;
use lightcone_formats::link::Document;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_sim::Session;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story as RunStory;

use super::draft::{Draft, narrowed};
use super::fit::{Group, overfull};
use super::{SlideMaker, outcomes, remarks, rows, words};
use crate::Story;

/// The most slides of one run.
pub const MAX_SLIDES: usize = 200;
/// The most slides of a story that is one item of a lecture.
const MAX_IN_LECTURE: usize = 30;
/// With fewer highlights than this, a deck that shows all messages gets a slide for each step instead.
const FEW_BEATS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Pace {
    /// A slide for each episode and each fault of a story. If the deck shows all messages instead, a slide for each
    /// fault, change of role, answer and violation.
    Highlights,
    Steps,
}

/// The moments that get a slide, within the screen's time range or focus. A sketch gets one for each time of an event.
pub fn moments(run: &dyn Session, screen: &Screen, pace: Pace, end: Key) -> Vec<Key> {
    let (trace, picture) = (run.trace(), &screen.picture);
    let focused = picture.view.focus.as_ref().and_then(|focus| find(run, focus).ok()).map(|marks| marks.span);
    let (from, to) = focused.unwrap_or((picture.from.unwrap_or_default(), picture.to.unwrap_or(end.at)));
    let end = end.min(Key::end_of(to));
    // A timed demo, or one that is not drawn as a story, has its slides where its author has something to say.
    let story = screen.story(run).filter(|_| pace == Pace::Highlights);
    let narration = run.scenario().narration().filter(|_| pace == Pace::Highlights);
    let stops = narration
        .iter()
        .filter(|_| trace.moves().is_empty() || story.is_none())
        .flat_map(|it| &it.stops[1..]);
    let stops: Vec<Key> = stops.map(|stop| stop.at).filter(|&at| from <= at.at && at <= end).collect();
    if !stops.is_empty() {
        return stops;
    }

    if let Some(story) = story {
        let mut moments: Vec<Key> =
            outcomes::moments(run, &story, end).into_iter().filter(|now| now.at >= from).collect();
        // A demo's last moves may have notes and no outcome.
        let stops = narration.iter().flat_map(|it| it.stops.windows(2)).rfind(|pair| pair[1].at <= end);
        moments.extend(stops.filter(|pair| moments.last() <= Some(&pair[0].at)).map(|pair| pair[1].at));
        return if moments.is_empty() { vec![end] } else { moments };
    }

    let is_wanted = |now: &Key| now.at >= from && *now <= end && !words::is_start(run, *now);
    let steps = std::iter::successors(trace.step(Key::START), |&now| trace.step(now));
    let steps: Vec<Key> = steps.take_while(|&now| now <= end).filter(is_wanted).collect();
    let mut moments: Vec<Key> = trace.plain_beats().into_iter().filter(is_wanted).collect();
    if trace.is_sketch() {
        let shown = steps
            .iter()
            .filter(|&&now| pace == Pace::Steps || run.sketch().has_own_times() || !only_sends(run, now));
        moments = shown.map(|now| Key::end_of(now.at)).collect();
        moments.dedup();
        // Put the last slide at the end of the run, since a sketch's cuts and bars may extend past its last event.
        moments.pop();
        moments.push(end);
    } else if pace == Pace::Steps || (moments.len() < FEW_BEATS && steps.len() <= MAX_SLIDES) {
        moments = steps;
    } else {
        moments.extend(steps.last().filter(|&last| Some(last) > moments.last()));
    }
    if moments.is_empty() { vec![end] } else { moments }
}

/// Whether the sketch's event at `now` has no text, and only sends messages that all arrive. It then needs no slide,
/// because each arrival gets one.
fn only_sends(run: &dyn Session, now: Key) -> bool {
    let trace = run.trace();
    let Some(id) = trace.last_event(now).filter(|&id| !trace.sends(id).is_empty()) else { return false };
    let arrives = |seq| trace.message(MsgId::new(id.node, seq)).is_some_and(|it| it.fate.event > 0);
    let has_words = run.caption(id).is_some_and(|it| !it.is_empty()) || words::note(run, id).is_some();
    !has_words && trace.received_at(id).next().is_none() && trace.sends(id).all(arrives)
}

/// The moments that get a slide for a lecture's run. If the run is shown as a story, its outcomes and faults replace
/// all `stops` but the first.
fn of_stops(run: &dyn Session, screen: &Screen, stops: &[Key]) -> Vec<Key> {
    let (&[first, .., last], Some(story)) = (stops, screen.story(run)) else { return stops.to_vec() };
    let later = outcomes::moments(run, &story, last).into_iter().filter(|&now| now > first);
    let mut moments: Vec<Key> = later.take(MAX_IN_LECTURE).collect();
    if moments.is_empty() || !words::is_start(run, first) {
        moments.insert(0, first);
    }
    moments
}

impl SlideMaker<'_> {
    /// Makes a slide for each moment, up to [`MAX_SLIDES`]. `label` names the run at the foot of each. A demo also gets slides for
    /// its title and its questions.
    pub fn run(
        &self,
        label: &str,
        run: &dyn Session,
        document: &Document,
        screen: &Screen,
        moments: &[Key],
    ) -> Vec<Slide> {
        // Drop the screen's question: its answer is about one moment, and a deck shows many.
        let mut screen = screen.clone();
        screen.question = None;
        let screen = &screen;

        let narration = run.scenario().narration();
        let title = narration.as_ref().map(|it| it.title.as_str()).filter(|title| !title.is_empty());
        let label = title.unwrap_or(label);

        // A demo's deck ends with the stop of its last slide.
        let moments = &moments[..moments.len().min(MAX_SLIDES)];
        let last_moment = moments.last().copied().unwrap_or(Key::START);
        let end = narration.as_ref().map_or(last_moment, |narration| {
            let last = narration.stops.iter().find(|stop| stop.at >= last_moment);
            last.map_or(Key::end_of(run.trace().reached()), |stop| stop.at)
        });
        let from = screen.picture.from.unwrap_or_default();
        let linked = self.linked(run, document, from, end);

        let story = screen.story(run);
        let draft = |now: Key| {
            let mut slide = match &story {
                Some(story) => {
                    outcomes::slide(run, story, moments.iter().copied().rfind(|&it| it < now), now)
                }
                None => words::slide(run, now),
            };
            // A timed demo stops at its notes, where the last event is an arbitrary one.
            if let Some(title) = title.filter(|_| run.trace().moves().is_empty()) {
                title.clone_into(&mut slide.title);
            }
            slide.footer = if run.sketch().has_own_times() {
                format!("{label} · {}", words::describe_moment(run, now))
            } else {
                label.to_owned()
            };
            slide.link = linked.as_ref().and_then(|document| self.link(document, now));
            Draft { tells_last_event: true, ..Draft::new(slide, screen.clone(), now) }
        };
        let mut drafts: Vec<Draft> = moments.iter().copied().map(draft).collect();
        let mut slides = Vec::from_iter(Puzzle::of(run.scenario()).map(|it| remarks::goal_slide(&it)));
        if let Some(narration) = &narration {
            slides.push(remarks::title_slide(narration, label));
            remarks::add_to(&mut drafts, narration, Key::before((from, 0))..=end, draft);
        }
        slides.extend(match &story {
            Some(story) => self.episodes(run, story, screen, drafts),
            None => self.all_messages(run, screen, drafts),
        });
        slides
    }

    fn episodes(
        &self,
        run: &dyn Session,
        story: &RunStory,
        screen: &Screen,
        drafts: Vec<Draft>,
    ) -> Vec<Slide> {
        if self.is_for_phone {
            return rows::upright_slides(run, story, screen, &drafts, self.theme);
        }
        let mut slides = rows::slides(run, story, screen, &drafts, self.theme);

        // A story's picture shows every lane. If a slide cannot hold that, try the diagram of all messages for it,
        // which can hide idle lanes.
        if overfull(&slides) > 0 {
            for (slide, scene) in slides.iter_mut().zip(self.all_messages(run, screen, drafts.clone())) {
                if !slide.holds_figure() && scene.holds_figure() {
                    *slide = scene;
                }
            }
        }
        slides
    }

    fn all_messages(&self, run: &dyn Session, screen: &Screen, mut drafts: Vec<Draft>) -> Vec<Slide> {
        // For a sketch or a focus that the author chose, use one layout for all slides, if that fits.
        let view = &screen.picture.view;
        let is_sketch = run.trace().is_sketch();
        if is_sketch || view.focus.is_some() {
            let mut slides = Group { run, theme: self.theme, drafts: &drafts, screen }.slides();
            if overfull(&slides) == 0 {
                self.turn_upright(run, &drafts, &mut slides);
                return slides;
            }
        }

        // Every mark of a sketch is there on purpose, so each is a subject.
        let on = Vec::from_iter(is_sketch.then(|| "all".to_owned()));
        let whole = view.focus.clone().unwrap_or(Focus { on, from: screen.picture.from, to: None });
        // Give all slides one order of lanes. Otherwise each would order them by the partitions in its own time range.
        let order = if view.groups.is_empty() { lane_order(run, view) } else { view.order.clone() };
        let mut from = whole.from;
        for draft in &mut drafts {
            draft.screen.ink =
                draft.screen.ink | Ink::ALL.when(view.focus.is_none() && !screen.shows_story && !is_sketch);
            let own = &mut draft.screen.picture.view;
            own.order.clone_from(&order);
            own.focus = Some(narrowed(run, &whole, from, Some(draft.now.at)));
            from = Some(draft.now.at);
            let last = run.trace().last_event(draft.now).filter(|_| view.focus.is_none());
            draft.message = last.and_then(|id| run.trace().received_at(id).next());
        }
        self.draw(run, &drafts).into_iter().flatten().collect()
    }

    pub(super) fn story(&self, label: &str, story: &Story) -> Result<Vec<Slide>, String> {
        let moments: Vec<Key> =
            story.stops.iter().map(|stop| stop.document.playhead.unwrap_or(Key::START)).collect();
        let mut drafts = Vec::new();
        for (stop, &now) in story.stops.iter().zip(&moments) {
            let screen = Screen::of(&stop.document.view, true).map_err(|bad| bad.to_string())?;
            if story.run.scenario().narration().is_some() {
                let end = Key::end_of(story.run.scenario().until);
                let moments = self::moments(&*story.run, &screen, Pace::Highlights, end);
                return Ok(self.run(label, &*story.run, &stop.document, &screen, &moments));
            }
            // Of the other items, only a lesson has sentences and scenes of its own.
            let Some((title, text)) = stop.says.split_first() else {
                return Ok(self.run(
                    label,
                    &*story.run,
                    &stop.document,
                    &screen,
                    &of_stops(&*story.run, &screen, &moments),
                ));
            };
            let mut slide = Slide::new(title, text.to_vec());
            (slide.footer, slide.notes) = (label.to_owned(), story.notes.clone());
            slide.link = self.link(&stop.document, now);
            drafts.push(Draft::new(slide, screen, now));
        }
        Ok(self.draw(&*story.run, &drafts).into_iter().flatten().collect())
    }
}
