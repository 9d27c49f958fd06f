//! Plans the board: which columns are in sight, and each column's time span, marks and heading. Lengths are in em.
//!
//! Columns are added in the order of time. Each is planned from its whole episode, including the events after the
//! playhead, so that stepping through it moves nothing. A finished column changes only to [make room](super::room).

use std::ops::Range;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::sorted::Set;
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::{NodeId, Ns, Session};

use crate::base::ink::Ink;
use crate::base::view::Stamps;
use crate::content::background::broadcast;
use crate::content::borders::{after_outcome, before_repeat, end_of_move};
use crate::content::cast::{Cast, NEVER, Reason, Thread, key_of, sent};
use crate::content::waits::{Wait, waits};
use crate::layout::Layout;
use crate::layout::story::headings::Head;
use crate::layout::story::spacing::{PlacedEvent, Width};
use crate::layout::story::{END, Fold, Telling};

/// A fresh board plans at most this many episodes before the playhead, not counting repeated calls. More would not fit
/// in a viewport, so earlier ones go straight into the strip.
const IN_SIGHT: usize = 14;

/// The number of episodes before and after its own in which a column looks for marks. Episodes can overlap in time, so
/// a message of the next episode may be sent within this column's time span.
const NEIGHBOUR_EPISODES: usize = 2;

/// A column is planned at most this many faults beyond the playhead. The board expires at the next fault.
const FAULTS_AHEAD: usize = 12;

/// Plans boards. It holds the inputs that all steps of the planning share.
#[derive(Clone)]
pub(super) struct Writer<'a> {
    pub session: &'a dyn Session,
    pub story: &'a Story,
    /// The story's episodes, including those after the playhead unless this is a figure.
    pub episodes: Vec<Episode<'a>>,
    /// A layout that has the lanes, but no marks.
    pub stage: &'a Layout,
    pub telling: Telling,
    /// The length available for the columns.
    pub room: f64,
}

#[derive(Clone, Debug)]
pub(super) struct Board {
    pub parts: Vec<Part>,
    /// The first moment that the plan does not cover. When the playhead reaches it, the last column must be planned
    /// again. `NEVER` if that column is complete.
    pub expires: Key,
}

/// The content of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    /// An episode, and any repeats that were merged into its column.
    Episode,
    /// Election attempts without an outcome, each ended by the next timeout.
    Timeouts,
    /// The time after the run's last outcome, or a move that has no outcome.
    Rest,
    /// The strip for the columns that have slid off.
    Earlier,
    /// The strip for the episodes after those in sight, when the reader has slid the board back. On the board of a
    /// focus or a failure, a strip for episodes that are left out.
    Later,
}

/// The plan of one column, which covers the moments after `after`, up to and including `end`.
#[derive(Clone, Debug)]
pub(super) struct Part {
    pub subject: Subject,
    /// Indices into the story's episodes.
    pub episodes: Range<usize>,
    pub after: Key,
    pub end: Key,
    /// The moment of the next episode's first outcome, or `NEVER`. The column is over then even if no further event has
    /// happened: a stall can be detected at the same simulated time as `end`.
    pub next: Key,
    pub rank: Rank,
    pub head: Head,
    pub width: Width,
    /// The column's marks, in the order of time.
    pub marks: Vec<PlacedEvent>,
    pub strong: Set<MsgId>,
    /// The nodes that take part in the episode's all-to-all phase, if it has one.
    pub mesh: Vec<NodeId>,
    /// See `Cast::meshed`.
    pub meshed: Set<MsgId>,
    /// The timers that are drawn as bars. The first is the one whose timeout decides the episode.
    pub waits: Vec<Wait>,
    pub from: f64,
    pub to: f64,
    /// A lower bound for `to`. `pair.rs` sets it to align this column's end with that on the other board.
    pub least_to: f64,
}

impl Part {
    pub fn new(subject: Subject, episodes: Range<usize>, after: Key, end: Key) -> Part {
        Part {
            subject,
            episodes,
            after,
            end,
            next: NEVER,
            rank: Rank::Step,
            head: Head::default(),
            width: Width::Wide,
            marks: Vec::new(),
            strong: Set::new(),
            mesh: Vec::new(),
            meshed: Set::new(),
            waits: Vec::new(),
            from: 0.0,
            to: 0.0,
            least_to: 0.0,
        }
    }

    pub fn fold(&self) -> Fold {
        match self.subject {
            Subject::Earlier | Subject::Later => Fold::Strip,
            _ if self.width >= Width::Narrow => Fold::Narrow,
            _ => Fold::Open,
        }
    }

    /// Whether the playhead has left this column. Passing `end` is not enough: the playhead must also reach a later
    /// simulated time, the next event, or the next episode's first outcome.
    pub fn is_over(&self, session: &dyn Session, now: Key) -> bool {
        self.end.at < now.at
            || self.next <= now && self.next < NEVER
            || session.trace().step(self.end).is_some_and(|next| next <= now)
    }
}

impl Board {
    pub fn length(&self) -> f64 {
        self.parts.last().map_or(0.0, |last| last.to)
    }

    pub fn marks(&self) -> impl DoubleEndedIterator<Item = &PlacedEvent> {
        self.parts.iter().flat_map(|part| &part.marks)
    }

    /// The index of the part that holds the playhead.
    pub fn index_of(&self, session: &dyn Session, now: Key) -> Option<usize> {
        let is_left =
            |part: &Part| part.is_over(session, now) || part.subject == Subject::Earlier && part.end < now;
        self.parts.iter().position(|part| !is_left(part))
    }

    /// Whether the board can be reused with the playhead at `now`. It must not have expired, and `now` must lie in an
    /// open column. If the latest event sends or receives a message and is not routine, it must have a mark.
    pub fn serves(&self, session: &dyn Session, story: &Story, now: Key) -> bool {
        let trace = session.trace();
        let step =
            trace.last_event(now).filter(|&id| trace.received_at(id).chain(sent(trace, id)).next().is_some());
        let has_step =
            step.is_none_or(|id| self.marks().any(|mark| mark.event == id) || story.is_routine(session, id));

        let part = self.index_of(session, now).map(|index| &self.parts[index]);
        now < self.expires
            && has_step
            && part.is_some_and(|part| part.fold() == Fold::Open && part.after <= now)
    }
}

impl<'a> Writer<'a> {
    pub fn new(
        session: &'a dyn Session,
        story: &'a Story,
        stage: &'a Layout,
        telling: Telling,
    ) -> Writer<'a> {
        let episodes = story.episodes(if telling.fills { telling.now } else { NEVER });
        Writer { session, story, episodes, stage, telling, room: stage.room() / stage.view.text_px - END }
    }

    /// Plans the board for the playhead. `known` is the board that the reader saw last, with the moment up to which its
    /// marks should keep their positions. Without it, or if it cannot be continued, the board is planned afresh.
    pub fn board(&self, known: Option<(&Board, Key)>) -> Board {
        let continued = known
            .and_then(|(old, drawn)| self.continued(old, drawn).filter(|it| !self.may_slide_back(old, it)));
        let mut board = continued.unwrap_or_else(|| self.fresh());
        let begun = &self.episodes[..self.begun()];
        let Some(wanted) = self.telling.unfolded.and_then(|at| begun.iter().position(|it| it.first() == at))
        else {
            return board;
        };

        match board.parts.iter().position(|it| it.subject == Subject::Episode && it.episodes.start == wanted)
        {
            Some(index) if board.parts[index].fold() == Fold::Open => board,
            Some(index) => {
                self.widen(&mut board, index);
                board
            }
            None => self.slid_back(wanted),
        }
    }

    /// Whether to drop the continued board `new` and plan afresh, to bring back columns that have slid off. That is
    /// worth it only if the marks have moved anyway, because a column changed width, and over 30% of the room is free.
    fn may_slide_back(&self, old: &Board, new: &Board) -> bool {
        let has_moved = old.parts.iter().zip(&new.parts).any(|(old, new)| old.width != new.width);
        has_moved && new.parts[0].subject == Subject::Earlier && new.length() < self.room * 0.7
    }

    /// The moment up to which marks and texts get positions: as far as the board is planned, and at least the playhead.
    pub fn horizon(&self, board: &Board) -> Key {
        let trace = self.session.trace();
        let open = &board.parts[board.parts.len() - 1];
        let planned = match board.expires {
            _ if self.telling.fills => Key::START,
            NEVER => open.end.min(Key::end_of(trace.reached())),
            expires => Key::end_of(expires.at.since(Ns(1))).min(expires),
        };
        planned.max(self.telling.now).max(open.marks.last().map_or(Key::START, |last| last.at))
    }

    /// The number of episodes whose first outcome is at or before the playhead.
    fn begun(&self) -> usize {
        self.episodes.partition_point(|episode| episode.first() <= self.telling.now)
    }

    fn fresh(&self) -> Board {
        let begun = self.begun();
        let columns = (0..begun).rev().filter(|&index| !self.is_another_call(index));
        let wanted = self.episodes[..begun].partition_point(|episode| episode.first() < self.telling.from);
        let first = columns.take(IN_SIGHT).last().unwrap_or(0).max(wanted);

        let mut board = Board { parts: Vec::new(), expires: NEVER };
        if first > 0 {
            board.parts.push(Part::new(Subject::Earlier, 0..first, Key::START, self.border(first - 1)));
        }
        self.write(&mut board, None);
        board
    }

    /// Continues the board `known`: keeps its marks up to the moment `drawn`, and plans the rest again. `None` if it
    /// cannot be continued, for example because an edit changed the run before `drawn`, or the playhead jumped far.
    fn continued(&self, known: &Board, drawn: Key) -> Option<Board> {
        let index = known.index_of(self.session, drawn)?;
        let closed = &known.parts[..index];
        let open = &known.parts[index];
        let drawn = open.marks.iter().map(|mark| mark.at).rfind(|&at| at <= drawn).unwrap_or(open.after);
        let is_near = open.fold() == Fold::Open
            && open.after <= self.telling.now
            && self.begun() < open.episodes.start + IN_SIGHT;
        let is_one_column =
            self.episodes.get(open.episodes.start + 1).is_none_or(|next| next.first() > drawn);
        if !is_near || !is_one_column || !closed.iter().all(|part| self.has_heading_of(part)) {
            return None;
        }

        known.parts[..=index].iter().all(|part| self.has_marks_of(part, drawn)).then(|| {
            // Forget the strong messages sent after `drawn`: after an edit, the same ids may name different messages.
            let trace = self.session.trace();
            let is_sent = |id: &MsgId| trace.sender(*id).is_some_and(|sender| key_of(trace, sender) <= drawn);
            let past = |part: &Part| Part {
                strong: part.strong.iter().copied().filter(is_sent).collect(),
                ..part.clone()
            };

            let mut board = Board { parts: closed.iter().map(past).collect(), expires: NEVER };
            self.write(&mut board, Some((&past(open), drawn)));
            board
        })
    }

    /// Whether an earlier plan of a column still has the right episodes and heading in this run.
    fn has_heading_of(&self, part: &Part) -> bool {
        self.episodes.partition_point(|episode| episode.end() <= part.end) == part.episodes.end
            && self.heading_of(part) == part.head.heading
    }

    /// Whether an earlier plan of a column is still valid in this run up to `drawn`: each of its marks happens at the
    /// same moment, and it lacks no kept mark.
    fn has_marks_of(&self, part: &Part, drawn: Key) -> bool {
        let kept = self.kept(part.after, part.end.min(drawn)).events;
        let mut kept = kept.iter().filter(|(_, (_, reason))| *reason == Reason::Kept);
        let mut marks = part.marks.iter().filter(|mark| mark.at <= drawn);
        marks.all(|mark| key_of(self.session.trace(), mark.event) == mark.at)
            && (part.fold() == Fold::Strip
                || kept.all(|(&at, _)| part.marks.iter().any(|mark| mark.at == at)))
    }

    /// The board after the reader has slid it back: as it was at the end of `episode`, followed by a strip that counts
    /// the episodes from there to the playhead.
    fn slid_back(&self, episode: usize) -> Board {
        let now = self.border(episode);
        let later = Part::new(Subject::Later, episode + 1..self.begun(), now, self.telling.now);
        let room = self.room - self.least_length(&later);

        let mut board = Writer { telling: Telling { now, ..self.telling }, room, ..self.clone() }.fresh();
        board.parts.push(later);
        self.space_out(&mut board, 0);
        board
    }

    /// Appends columns until one holds the playhead. `begun` is an earlier plan of the first column to append, with the
    /// moment up to which the reader has seen it. Its marks up to that moment are reused.
    pub fn write(&self, board: &mut Board, mut begun: Option<(&Part, Key)>) {
        self.space_out(board, 0);
        loop {
            let begun = begun.take();
            let mut part = self.part_after(board.parts.last(), begun.map(|(_, drawn)| drawn));
            let is_over = part.is_over(self.session, self.telling.now);

            if is_over
                && let Some(last) = board.parts.last_mut().filter(|last| self.is_old_repeat(last, &part))
            {
                let kept = self.kept(part.after, part.end);
                part.marks = self.marks_of(&kept);
                last.strong.extend(kept.strong.into_iter().filter(|_| self.stage.is_planned_whole()));
                last.absorb(part);
                continue;
            }
            if let Some(last) = board.parts.last_mut().filter(|last| last.fold() == Fold::Narrow) {
                last.head = self.head_of(last);
            }

            board.expires = self.fill(&mut part, begun);
            board.parts.push(part);
            if !self.stage.is_planned_whole() {
                self.fit(
                    board,
                    begun.is_some_and(|(old, drawn)| old.marks.iter().any(|mark| mark.at <= drawn)),
                );
            }
            if !is_over {
                return;
            }
        }
    }

    /// The content and time span of the column that follows `last`, without marks yet. The column lasts at least until
    /// `drawn`, so that marks which the reader has seen in it do not move to the next column.
    fn part_after(&self, last: Option<&Part>, drawn: Option<Key>) -> Part {
        let (next, after) = last.map_or((0, Key::START), |last| (last.episodes.end, last.end));
        let drawn = drawn.unwrap_or(after);
        let trace = self.session.trace();
        let limit = end_of_move(trace, after);
        let episode = self.episodes.get(next).copied().filter(|it| it.first() <= limit);
        let repeat = if self.stage.ink.has(Ink::MOVE_COLUMNS) {
            None
        } else {
            before_repeat(trace, after, drawn, episode)
        };

        match (repeat, episode) {
            (Some(end), _) => Part::new(Subject::Timeouts, next..next, after, end),
            (None, Some(episode)) => {
                let is_hidden = self.is_old_call(next + 1);
                let end = if is_hidden { episode.end() } else { self.border(next).max(drawn) };
                let following = self.episodes.get(next + 1).map_or(NEVER, |it| it.first());
                Part {
                    rank: episode.rank(),
                    next: following,
                    ..Part::new(Subject::Episode, next..next + 1, after, end)
                }
            }
            (None, None) => Part::new(Subject::Rest, next..next, after, limit),
        }
    }

    /// The moment at which an episode's column ends. That may be after its last outcome, to include late replies.
    pub fn border(&self, episode: usize) -> Key {
        after_outcome(
            self.session,
            self.story,
            self.stage.ink,
            self.episodes[episode],
            self.episodes.get(episode + 1).copied(),
        )
    }

    /// The marks that must be drawn after `after` and up to `end`, whichever episode they belong to.
    fn kept(&self, after: Key, end: Key) -> Cast {
        let view = &self.stage.view;
        let mut cast = Cast::kept(self.session, self.story, (&view.unfolded, self.stage.ink), after, end);
        if let Some(subjects) = self.subjects() {
            cast.keep(self.session.trace(), subjects.events.iter().copied().chain(view.marked));
            cast.strong.extend(subjects.messages.iter().copied());
        } else if view.stamps != Stamps::None {
            // Booting advances a node's logical clock. Draw it, or the timestamps would seem to skip a number.
            cast.keep(
                self.session.trace(),
                self.stage.lanes.shown().iter().map(|&node| EventId { node, index: 1 }),
            );
        }
        cast
    }

    /// Chooses a column's marks and heading. Returns the first moment that the plan does not cover.
    fn fill(&self, part: &mut Part, begun: Option<(&Part, Key)>) -> Key {
        let Writer { session, story, telling, .. } = *self;
        let far_fault = story
            .faults(part.end)
            .get(story.faults(telling.now).len() + FAULTS_AHEAD)
            .map_or(NEVER, |&(at, _)| at);
        let end = part.end.min(if telling.fills { telling.now } else { far_fault });
        let mut cast = self.kept(begun.map_or(part.after, |(_, drawn)| drawn), end);
        let evidence = telling.failure.map(|_| cast.strong.clone());

        let near = self.episodes.iter().enumerate().take(part.episodes.end + NEIGHBOUR_EPISODES);
        for (place, &episode) in near.skip(part.episodes.start.saturating_sub(NEIGHBOUR_EPISODES)) {
            let mut thread = Thread::of(session, episode, self.stage.ink);
            // A figure's reader cannot click a timeout to ask for its cause, so show the requests that went unanswered.
            if telling.fills && !self.stage.is_board() {
                thread.add_unanswered(session, episode.event());
            }
            cast.add_episode(session.trace(), episode, &thread);
            if part.episodes.contains(&place) {
                part.mesh = thread.mesh;
                part.waits = waits(session, episode);
                part.waits.retain(|wait| key_of(session.trace(), wait.end) > part.after);
                part.waits.iter().for_each(|wait| cast.add_wait(session.trace(), wait));
            }
        }

        if let Some((old, drawn)) = begun {
            part.width = old.width;
            part.marks.extend(old.marks.iter().filter(|mark| mark.at <= drawn));
            part.strong.clone_from(&old.strong);
            // A mark that was an extra before an edit may lead to an outcome after it, and must then stay longer.
            for mark in part.marks.iter_mut().filter(|mark| mark.is_strong(session.trace(), &cast.strong)) {
                mark.reason = mark.reason.max(Reason::Episode);
            }
        }

        let rank = (part.subject == Subject::Episode).then_some(part.rank);
        let mut expires = cast.add_extras(session, story, telling.now, rank).min(far_fault);
        cast.strong = evidence.unwrap_or(cast.strong);
        part.marks.extend(self.marks_of(&cast));
        part.strong.extend(cast.strong);
        part.meshed = cast.meshed;
        if telling.fills && !self.stage.ink.has(Ink::BACKGROUND) {
            self.drop_background(part);
        }
        part.share_time(session.trace(), begun.map_or(Key::START, |(_, drawn)| drawn));

        // Leave the heading empty until the playhead reaches the column's first mark or outcome. Otherwise older
        // columns would shrink to make room for a column in which nothing is visible yet.
        let outcome = self.episodes[part.episodes.clone()].first().map_or(NEVER, |episode| episode.first());
        match part.marks.first().map_or(outcome, |first| first.at.min(outcome)) {
            first if first > telling.now && !part.is_over(session, telling.now) => {
                expires = expires.min(first)
            }
            _ => part.head = self.head_of(part),
        }
        part.marks.retain(|mark| mark.at < expires);
        expires
    }

    /// Removes the marks that only faint messages would reach, so that they take no room.
    fn drop_background(&self, part: &mut Part) {
        let trace = self.session.trace();
        let outcomes = self.episodes[part.episodes.clone()].iter().flat_map(|episode| episode.events());
        let needed: Set<EventId> =
            outcomes.chain(part.waits.iter().flat_map(|it| [it.set, it.end])).collect();
        let is_drawn =
            |id| part.strong.contains(&id) || self.completes_broadcast(&part.strong, &part.meshed, id);

        let has_arrow = |event| trace.received_at(event).chain(sent(trace, event)).any(is_drawn);
        part.marks
            .retain(|it| it.reason == Reason::Kept || needed.contains(&it.event) || has_arrow(it.event));
    }

    /// Whether a message belongs to a broadcast of which one is strong, and for which no band stands.
    pub fn completes_broadcast(&self, strong: &Set<MsgId>, meshed: &Set<MsgId>, id: MsgId) -> bool {
        !meshed.contains(&id) && broadcast(self.session, id).any(|other| strong.contains(&other))
    }

    /// Whether `part` repeats the column `last` and is merged into it at once, without first getting a column of its
    /// own. That holds for further timeouts with no fault among them, and for repeated calls long before the playhead.
    fn is_old_repeat(&self, last: &Part, part: &Part) -> bool {
        match (last.subject, part.subject) {
            (Subject::Timeouts, Subject::Timeouts) => !self.has_fault(part.after, part.end),
            (Subject::Episode, Subject::Episode) => self.is_old_call(part.episodes.start),
            _ => false,
        }
    }

    fn is_old_call(&self, episode: usize) -> bool {
        episode + IN_SIGHT < self.begun() && self.is_another_call(episode)
    }

    /// Whether an episode repeats the one before it: both are ordinary calls of the workload, their outcomes are both
    /// at clients or both at servers, and no fault lies between them. Never true in a run of moves.
    pub fn is_another_call(&self, episode: usize) -> bool {
        let &[.., one, next] = &self.episodes[..=episode] else { return false };
        [one, next].iter().all(|it| it.rank() == Rank::Background && it.calls().next().is_some())
            && one.event().node.is_client() == next.event().node.is_client()
            && !self.has_fault(one.end(), next.end())
            && !self.stage.ink.has(Ink::MOVE_COLUMNS)
    }

    pub fn has_fault(&self, after: Key, end: Key) -> bool {
        self.story.faults(end).last().is_some_and(|&(at, _)| at > after)
    }
}
