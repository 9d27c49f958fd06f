//! Lays out a run's story as a picture, and chooses the episodes that a single slide shows.

use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::story::Story;
use lightcone_sim::words::clock;
use lightcone_sim::{Ns, Session};

use super::{Picture, PictureLayout, Screen, Size};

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

    /// Lays out the story up to `now`. A slide of a whole run without moves may stop earlier, and then tells its author what it
    /// leaves out.
    pub(super) fn still_story(&self, session: &dyn Session, story: &Story, now: Key) -> PictureLayout {
        let Picture { size, from, to, .. } = self.picture;
        let now = to.map_or(now, |to| now.min(Key::end_of(to)));
        let may_stop = size == Size::Slide
            && self.question.is_none()
            && self.failure(session).is_none()
            && !session.trace().features().is_one_story
            && from.or(to).is_none()
            && session.trace().step(now).is_none();
        let end = may_stop.then(|| self.end_of_slide(session, story, now)).flatten().unwrap_or(now);

        let mut laid = self.lay_rows(session, story, (self.picture.start(), end), None, None);
        laid.extras.omitted = omitted_events_sentence(story, end, now);
        laid
    }

    /// Chooses the moment at which a slide of a whole run ends. If there is a violation, that is the end of its
    /// episode. Otherwise the slide shows a main episode: the last one ranked above `Background`, but none before the
    /// first fault. Later episodes are added as long as the main one stays in sight.
    fn end_of_slide(&self, session: &dyn Session, story: &Story, now: Key) -> Option<Key> {
        let episodes = story.episodes(now);
        if let Some(broken) = episodes.iter().find(|episode| episode.rank() == Rank::Violation) {
            return Some(broken.end());
        }

        let faults = story.faults(now);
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

        let before = episodes[..episodes.len() - rest.len()].last().map_or(Key::START, |it| it.end());
        let keeps_first = |&end: &Key| {
            end == rest[0].end()
                || self.lay_rows(session, story, (Key::START, end), Some(before), None).is_roomy()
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
    Some(format!("The slide leaves out {words} after {}", clock(shown.at)))
}

impl Picture {
    /// The last moment before the time range.
    pub fn start(&self) -> Key {
        self.from.and_then(|from| from.0.checked_sub(1)).map_or(Key::START, |before| Key::end_of(Ns(before)))
    }
}
