//! The slides of a run, a demo or a sketch.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Focus, Ink, lane_order};
use lightcone_exercises::puzzle::Puzzle;
use lightcone_formats::link::Document;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_sim::Session;
use lightcone_sim::ask::Question;
use lightcone_sim::ids::MsgId;
use lightcone_sim::order::Key;
use lightcone_sim::scenario::demo::Narration;
use lightcone_sim::story::Story as RunStory;

use super::draft::{Draft, narrowed};
use super::fit::{Group, has_too_many_lanes, overfull};
use super::{SlideMaker, outcomes, remarks, words};
use crate::story::with_view;
use crate::{Stop, Story};

/// The most slides of one run.
pub const MAX_SLIDES: usize = 200;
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
    let story = screen.story(run).filter(|_| pace == Pace::Highlights);
    let narration = run.scenario().narration().filter(|_| pace == Pace::Highlights);

    // A demo has a slide for each of its stops. Outcomes follow where the stops end before its moves.
    let stops = narration.iter().flat_map(|it| &it.stops[1..]).map(|stop| stop.at);
    let mut stops: Vec<Key> = stops.filter(|&at| from <= at.at && at <= end).collect();
    if let Some(story) = story.filter(|_| stops.is_empty() || !trace.moves().is_empty()) {
        let last = stops.last().copied();
        let outcomes = outcomes::moments(run, &story, end).into_iter();
        stops.extend(outcomes.filter(|&now| now.at >= from && Some(now) > last));
        return if stops.is_empty() { vec![end] } else { stops };
    }
    if !stops.is_empty() {
        return stops;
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

impl SlideMaker<'_> {
    /// Makes a slide for each moment, up to [`MAX_SLIDES`]. `label` names the run at the foot of each. A demo also gets a slide for
    /// its title.
    pub async fn run(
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
        let outcomes = narration.as_ref().map(|_| RunStory::of(run.trace()));
        let draft = |now: Key| {
            let mut slide = match &story {
                Some(story) => {
                    outcomes::slide(run, story, moments.iter().copied().rfind(|&it| it < now), now)
                }
                None => words::slide(run, now),
            };
            if let Some((narration, story)) = narration.as_ref().zip(outcomes.as_ref()) {
                slide.title = remarks::title(run, story, narration, now).unwrap_or(slide.title);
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
        match &story {
            None if let Some(narration) =
                narration.filter(|it| it.stops.iter().any(|stop| stop.view.is_some())) =>
            {
                let count = drafts.len();
                for (done, draft) in drafts.into_iter().enumerate() {
                    let pause = |_, _| (self.pause)(done, count);
                    slides
                        .extend(self.pausing(&pause).step_of_sketch(run, &narration, document, draft).await);
                }
            }
            Some(story) => slides.extend(self.episodes(run, story, screen, drafts).await),
            None => slides.extend(self.all_messages(run, screen, drafts).await),
        }
        slides
    }

    /// The steps of a sketch differ in their views, so each is drawn by itself.
    async fn step_of_sketch(
        &self,
        run: &dyn Session,
        narration: &Narration,
        document: &Document,
        mut draft: Draft,
    ) -> Vec<Slide> {
        let stop = narration.stops.iter().rfind(|stop| stop.at <= draft.now);
        if let Some(own) = stop.and_then(|stop| Screen::of(&with_view(document, stop).view, true).ok()) {
            draft.screen.picture.view.stamps = own.picture.view.stamps;
            (draft.screen.selected, draft.screen.question) = (own.selected, own.question);
            // This answer is a picture of its own.
            draft.tells_last_event &= own.question != Some(Question::Clocks);
        }
        let screen = draft.screen.clone();
        self.all_messages(run, &screen, vec![draft]).await
    }

    async fn episodes(
        &self,
        run: &dyn Session,
        story: &RunStory,
        screen: &Screen,
        drafts: Vec<Draft>,
    ) -> Vec<Slide> {
        if self.is_for_phone {
            return self.upright_rows(run, story, screen, &drafts).await;
        }
        if has_too_many_lanes(run, screen, &[]) {
            return self.all_messages(run, screen, drafts).await;
        }
        let mut slides = self.rows(run, story, screen, &drafts).await;

        if overfull(&slides) > 0 && screen.aside(run).is_some() {
            let mut alone = screen.clone();
            alone.shows_aside = false;
            slides = self.rows(run, story, &alone, &drafts).await;
        }

        // A story's picture shows every lane. If a slide cannot hold that, try the diagram of all messages for it,
        // which can hide idle lanes.
        if overfull(&slides) > 0 {
            for (slide, scene) in slides.iter_mut().zip(self.all_messages(run, screen, drafts.clone()).await)
            {
                if !slide.holds_figure() && scene.holds_figure() {
                    *slide = scene;
                }
            }
        }
        slides
    }

    async fn all_messages(&self, run: &dyn Session, screen: &Screen, mut drafts: Vec<Draft>) -> Vec<Slide> {
        // For a sketch or a focus that the author chose, use one layout for all slides, if that fits.
        let view = &screen.picture.view;
        let is_sketch = run.trace().is_sketch();
        if is_sketch || view.focus.is_some() {
            (self.pause)(0, drafts.len()).await;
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
        self.draw(run, &drafts).await.into_iter().flatten().collect()
    }

    /// A slide for each step of a lecture's item. A start at which nothing has happened gets none.
    pub(super) async fn story(&self, label: &str, story: &Story) -> Result<Vec<Slide>, String> {
        let (run, first) = (&*story.run, &story.stops[0]);
        let screen = Screen::of(&first.document.view, true).map_err(|bad| bad.to_string())?;
        let is_blank =
            run.scenario().narration().is_some() || screen.shows_story && words::is_start(run, first.at());
        let skipped = usize::from(is_blank && story.stops.len() > 1);
        let moments: Vec<Key> = story.stops[skipped..].iter().map(Stop::at).collect();
        Ok(self.run(label, run, &first.document, &screen, &moments).await)
    }
}
