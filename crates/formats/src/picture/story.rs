//! Lays out a run's story as a picture, and chooses the episodes that a single slide shows.

use std::rc::Rc;

use lightcone_diagram::{AUTO_STATE, Anchor, Flow, Fold, Layer, Layout, Scene, Telling};
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::story::Story;
use lightcone_sim::words::clock;
use lightcone_sim::{Ns, Session};

use super::screen::Extras;
use super::views::Pen;
use super::{Picture, PictureLayout, Screen, Size, fit};

/// The height of the line that says what a slide leaves out, in em.
const FOOTER_HEIGHT_EM: f64 = 1.8;
/// The maximum number of episodes that `end_of_slide` considers, counted from the slide's main episode.
const MAX_EPISODES: usize = 16;

impl Screen {
    /// The run's story, if this screen shows it. Sketches, logs and runs without outcomes have none.
    pub fn story(&self, session: &dyn Session) -> Option<Story> {
        let view = &self.picture.view;
        let is_wanted = self.shows_story && view.focus.is_none() && !view.overview;
        let features = session.trace().features();
        (is_wanted && features.has_story && self.is_diagram(session))
            .then(|| Story::of(session.trace()))
            .filter(|story| !story.is_empty() || session.trace().viewer().is_some() || features.is_one_story)
    }

    fn lay_story(&self, session: &dyn Session, story: &Story, page: &Telling) -> PictureLayout {
        self.lay_by(session, |picture| picture.lay_story(session, story, &self.telling(*page), None))
    }

    fn telling(&self, mut telling: Telling) -> Telling {
        telling.ink = self.ink;
        telling.states |= self.shows_states && self.question.is_none();
        telling
    }

    /// Lays out the story up to `now`. A slide of a whole run without moves may stop earlier, with a footer that counts
    /// the omitted episodes and faults.
    pub(super) fn still_story(&self, session: &dyn Session, story: &Story, now: Key) -> PictureLayout {
        let Picture { size, from, to, .. } = self.picture;
        let mut telling = Telling::at(to.map_or(now, |to| now.min(Key::end_of(to))));
        telling.fills = true;
        telling.failure = self.failure(session).filter(|_| from.or(to).is_none()).map(|it| it.symptom);
        telling.from = self.picture.start();

        if self.runs_down(session) {
            // Rows never squeeze, so many lanes on narrow paper would shrink the type.
            let rows = self.lay_rows(session, story, (telling.from, telling.now), None, None);
            if size == Size::Slide || rows.text_px() >= rows.layout.view().text_px - 0.01 {
                return rows;
            }
        }

        let mut foot = None;
        if let Some(Question::Why(Subject::Episode(first))) = self.question {
            telling.unfolded = Some(first);
        }
        if size == Size::Slide
            && self.question.is_none()
            && telling.failure.is_none()
            && !session.trace().features().is_one_story
            && from.or(to).is_none()
            && session.trace().step(now).is_none()
        {
            telling.now = self.end_of_slide(session, story, telling).unwrap_or(now);
            foot = omitted_events_sentence(story, telling.now, now);
        }
        self.lay_by(session, |picture| picture.lay_story(session, story, &self.telling(telling), foot))
    }

    /// Chooses the moment at which a slide of a whole run ends. If there is a violation, that is the end of its
    /// episode. Otherwise the slide shows a main episode: the last one ranked above `Background`, but none before the
    /// first fault. Later episodes are added as long as the main episode's column keeps its heading or, in a run
    /// without faults, its full size.
    fn end_of_slide(&self, session: &dyn Session, story: &Story, whole: Telling) -> Option<Key> {
        let episodes = story.episodes(whole.now);
        if let Some(broken) = episodes.iter().find(|episode| episode.rank() == Rank::Violation) {
            return Some(broken.end());
        }

        let faults = story.faults(whole.now);
        let fault = faults.iter().map(|&(at, _)| at).find(|fault| fault.at > Ns::ZERO);
        let after = episodes.partition_point(|it| Some(it.end()) < fault).min(episodes.len().checked_sub(1)?);
        let last_news = episodes.iter().rposition(|it| it.rank() > Rank::Background);
        // Without a script the workload only repeats itself, so show the start of the run.
        let last_news = last_news.filter(|_| !session.scenario().script.is_empty());
        let rest = &episodes[last_news.unwrap_or(0).max(after)..];

        let is_news = |rank: Rank| rank > Rank::Background || rest[0].rank() <= Rank::Background;
        let news = rest.iter().take(MAX_EPISODES).filter(|episode| is_news(episode.rank()));
        let last = rest.last().map(|last| last.end()).max(faults.last().map(|&(at, _)| at));
        let ends = news.map(|episode| episode.end()).chain(last.filter(|_| rest.len() <= MAX_EPISODES));

        let most = if fault.is_some() { Fold::Narrow } else { Fold::Open };
        let keeps_first = |&end: &Key| {
            let mut telling = whole;
            telling.now = end;
            let laid = self.lay_story(session, story, &telling);
            laid.columns().iter().any(|column| column.first == rest[0].first() && column.fold <= most)
        };
        let fitting: Vec<Key> = ends.take_while(keeps_first).collect();
        let latest = fitting.last().copied();

        // In a run without faults, do not cut the slide off in the middle of a call: end it at the last episode that
        // answers one.
        let answered = rest.iter().rfind(|it| fitting.contains(&it.end()) && it.calls().next().is_some());
        let trace = session.trace();
        let calls_until = |end: Key| {
            trace.ops().filter(|op| op.invoked <= trace.node_count_until(op.id.client, end)).count()
        };
        let breaks_off = |&end: &Key| {
            fault.is_none() && latest != last && latest.map(calls_until) > Some(calls_until(end))
        };
        answered.map(|episode| episode.end()).filter(breaks_off).or(latest)
    }
}

/// A sentence that counts the episodes and faults between `shown` and `end`, if there are any.
fn omitted_events_sentence(story: &Story, shown: Key, end: Key) -> Option<String> {
    let counts = [
        (story.episodes(end).len() - story.episodes(shown).len(), "episode"),
        (story.faults(end).len() - story.faults(shown).len(), "fault event"),
    ];
    let words = counts
        .into_iter()
        .filter(|&(count, _)| count > 0)
        .map(|(count, noun)| format!("{count} {noun}{}", if count == 1 { "" } else { "s" }));
    let words = words.reduce(|one, other| format!("{one} and {other}"))?;
    Some(format!("Not shown: {words} after {}", clock(shown.at)))
}

impl Picture {
    /// The last moment before the time range.
    pub fn start(&self) -> Key {
        self.from.and_then(|from| from.0.checked_sub(1)).map_or(Key::START, |before| Key::end_of(Ns(before)))
    }

    fn lay_story(
        &self,
        session: &dyn Session,
        story: &Story,
        telling: &Telling,
        foot: Option<String>,
    ) -> PictureLayout {
        let mut view = self.sized_view();
        view.state.get_or_insert_with(|| vec![AUTO_STATE.to_owned()]);
        if foot.is_some() {
            view.flow = Flow::LeftToRight;
        }

        let room = self.size.room();
        let mut space = fit::frame(session, &view, room, self.size.width());
        space.across_px -= foot.as_ref().map_or(0.0, |_| foot_px(view.text_px));
        let layout = Layout::story(None, session, story, telling, &view, space);

        // Round the output's height up, as the scene's height is.
        let sheet = room.map(|(room, fills)| fit::sheet(&layout, (None, None), room, fills));
        PictureLayout {
            part: fit::part(&layout, (None, None)),
            sheet: sheet.map(|(width, height)| (width, height.ceil())),
            layout,
            theme: self.theme,
            ends: (telling.from, telling.now),
            extras: Extras { latest: Some(telling.now), foot, ..Extras::default() },
        }
    }
}

fn foot_px(text_px: f64) -> f64 {
    (FOOTER_HEIGHT_EM * text_px).ceil()
}

/// Makes a horizontal scene one line taller, and writes `text` there.
pub(super) fn append_foot(scene: &mut Scene, text: &str, text_px: f64) {
    let mut pen = Pen::default();
    pen.text("state-aside", (0.0, scene.height + 1.2 * text_px), Anchor::Start, text_px, text);
    scene.height += foot_px(text_px);
    scene.layers.push(Layer { name: "foot", chunk: 0, shapes: Rc::new(pen.0) });
}
