//! Compares the story after a reader's first change with that of the unedited run.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::{Ns, Session};

use crate::evidence::with_causes;
use crate::judge::end;

/// Each heading costs a replay, so only this many episodes of each run are compared.
const MAX_COMPARED: usize = 100;
/// The number of differing episodes among which `turning_point` chooses.
const MAX_AHEAD: usize = 2;
/// An episode brings at most this many messages into focus.
const MAX_MESSAGES: usize = 12;

pub(crate) struct Sequel<'a> {
    run: &'a dyn Session,
    story: &'a Story,
    start: Key,
    /// The event that decides the goal, if one does.
    decisive: Option<EventId>,
    /// The moments and titles of the unedited run's episodes after `start`.
    unedited: Vec<(Key, String)>,
}

impl<'a> Sequel<'a> {
    pub fn new(
        run: &'a dyn Session,
        story: &'a Story,
        unedited: &dyn Session,
        start: Key,
        decisive: Option<EventId>,
    ) -> Sequel<'a> {
        let unedited = episodes_between(unedited, &Story::of(unedited.trace()), start, end(unedited))
            .map(|episode| (episode.end(), episode.heading(unedited).title))
            .collect();
        Sequel { run, story, start, decisive, unedited }
    }

    fn episodes(&self, now: Key) -> impl Iterator<Item = Episode<'a>> {
        episodes_between(self.run, self.story, self.start, now)
    }

    fn differs(&self, episode: Episode<'_>) -> bool {
        let own = episode.heading(self.run).title;
        self.unedited.iter().all(|(_, title)| *title != own)
    }

    /// The end of the highest-ranked episode among the first `MAX_AHEAD` that follow the reader's last change and that
    /// the unedited run lacks.
    pub fn turning_point(&self, last_change: Ns) -> Option<Key> {
        let later = self.episodes(end(self.run)).filter(|it| it.end().at >= last_change);
        let news = later.filter(|&it| it.rank() != Rank::Background && self.differs(it));
        news.take(MAX_AHEAD).max_by_key(|it| it.rank()).map(Episode::end)
    }

    pub fn is_empty(&self, now: Key) -> bool {
        self.episodes(now).next().is_none()
    }

    /// Up to two episodes that sum up the attempt until `now`, in order. The second is the last episode set off by the
    /// same call, timer or boot as the `decisive` event, or else the last notable episode. The first is the
    /// highest-ranked earlier episode that the unedited run lacks.
    fn summary_episodes(&self, now: Key) -> Vec<Episode<'a>> {
        let mut all: Vec<Episode<'a>> = self.episodes(now).collect();
        let decides =
            |it: &Episode<'_>| self.decisive.is_some_and(|id| self.story.are_of_one_wave(id, it.event()));
        let is_notable = |&it: &Episode<'_>| {
            it.rank() != Rank::Background && (self.decisive.is_none() || self.differs(it))
        };
        let Some(index) = all.iter().rposition(decides).or_else(|| all.iter().rposition(is_notable)) else {
            return Vec::new();
        };

        let last = all[index];
        let title = last.heading(self.run).title;
        all.truncate(index);
        all.retain(|&it| {
            it.rank() != Rank::Background && self.differs(it) && it.heading(self.run).title != title
        });
        all.into_iter().rev().max_by_key(|it| it.rank()).into_iter().chain([last]).collect()
    }

    /// Returns subjects for `Focus::on` that name the summary's episodes, latest first. They include each heading,
    /// unless `is_board` is set: a board draws headings by itself.
    pub fn subjects(&self, now: Key, is_board: bool) -> Vec<String> {
        let mut subjects = Vec::new();
        for episode in self.summary_episodes(now).into_iter().rev() {
            let event = episode.event();
            subjects.push(event.to_string());
            subjects.extend(
                (!is_board)
                    .then(|| format!("headline {} \"{}\"", event.node, episode.declared_heading(self.run))),
            );
            subjects.extend(episode.calls().take(1).map(|call| format!("call {call}")));
            subjects.extend(episode.messages().take(MAX_MESSAGES).map(|id| id.to_string()));
        }
        subjects
    }

    /// Returns subjects that show why the attempt gets no further than its last outcome up to `now`. They are the
    /// refusals set off by the same calls or timers as that outcome's episode, the messages that the outcome's event
    /// sends, and the latest reply to those messages.
    pub fn obstacles(&self, now: Key) -> Vec<String> {
        let Some(episode) = self.summary_episodes(now).pop() else { return Vec::new() };
        let trace = self.run.trace();
        let is_related = |id| episode.events().any(|own| self.story.are_of_one_wave(own, id));
        let refuses =
            |id| self.run.message(id).is_some_and(|it| self.run.simulation().legend().is_refusal(&it.label));
        let is_obstacle = |&id: &MsgId| {
            trace
                .sender(id)
                .is_some_and(|sender| sender == episode.event() || is_related(sender) && refuses(id))
        };

        let ended = trace.messages().filter(|(_, it)| self.start.at <= it.sent.0 && it.fate.lost.0 <= now.at);
        let messages = ended.map(|(id, _)| id).filter(is_obstacle).take(MAX_MESSAGES);
        let last = trace.last_event(now).filter(|&id| is_related(id));
        let replies = last.into_iter().flat_map(|id| with_causes(trace, id, episode.end().at));
        messages.map(|id| id.to_string()).chain(replies).collect()
    }

    /// Whether the node of `event` has a later outcome up to `now`.
    pub fn is_outdated(&self, event: EventId, now: Key) -> bool {
        self.episodes(now)
            .map(Episode::event)
            .any(|later| later.node == event.node && later.index > event.index)
    }

    /// Describes the outcomes up to `now`. If there are none, names the first outcome that the unedited run has by
    /// then.
    pub fn summary(&self, now: Key) -> Option<String> {
        if self.is_empty(now) {
            let (end, title) = self.unedited.first().filter(|(end, _)| *end <= now)?;
            return Some(format!("Without your change, by {}: {title}.", end.at));
        }

        let headings: Vec<String> =
            self.summary_episodes(now).iter().map(|it| it.heading(self.run).to_string()).collect();
        (!headings.is_empty()).then(|| format!("In your run, {}.", headings.join(". Then ")))
    }
}

/// The episodes up to `now` whose main outcome, the one in the heading, happens after `start`. At most `MAX_COMPARED`
/// are returned.
fn episodes_between<'a>(
    run: &'a dyn Session,
    story: &'a Story,
    start: Key,
    now: Key,
) -> impl Iterator<Item = Episode<'a>> {
    let later = story.episodes(now).into_iter().filter(move |it| it.end() > start && it.moment(run) > start);
    later.take(MAX_COMPARED)
}
