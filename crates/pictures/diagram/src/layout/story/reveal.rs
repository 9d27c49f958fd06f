//! Cuts a fully laid out board off at the playhead, hiding the marks, arrows and headings that lie in the future. Most
//! moves of the playhead need only this, and no further layout.

use std::rc::Rc;

use lightcone_sim::ids::EventId;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Rank;
use lightcone_sim::skew::Skew;
use lightcone_sim::story::{Episode, Heading, Story};
use lightcone_sim::trace::EventKind;
use lightcone_sim::{Ns, Session};

use crate::base::ink::Ink;
use crate::base::scene::Target;
use crate::content::cast::{holds_all, key_of};
use crate::content::rivals::is_of_election;
use crate::layout::Layout;
use crate::layout::geometry::Area;
use crate::layout::placer::Caption;
use crate::layout::scale::{Axis, Curve};
use crate::layout::story::board::{Board, Part, Subject};
use crate::layout::story::headings::{self, of_fault};
use crate::layout::story::{Column, Fold, StoryLayout, Telling, Written};
use crate::layout::texts::About;

/// Right after an event, the playhead is drawn at this fraction of the distance to the next mark. Arrows grow only up
/// to the playhead, so this makes the messages that the event has just sent visible.
const PLAYHEAD_REST_FRACTION: f64 = 0.68;

/// The maximum number of headings in the line "Earlier: …" below the board.
const MAX_RECAP_HEADINGS: usize = 6;

impl Part {
    /// The playhead's position in this column, in em. Between two marks it starts at `PLAYHEAD_REST_FRACTION` and covers the remaining
    /// distance as time passes. Where time is drawn to scale, it starts at most 2 em after the mark.
    pub(crate) fn playhead(&self, now: Key) -> f64 {
        let (past, future) = self.marks.split_at(self.marks.partition_point(|mark| mark.at <= now));
        let Some(next) = future.first() else { return self.to };
        let (since, x) = past.last().map_or((self.after, self.from), |last| (last.at, last.x));
        let passed = now.at.since(since.at).0 as f64 / next.at.at.since(since.at).0.max(1) as f64;
        if next.share > 0.0 {
            return x + ((next.x - x) * passed).max((PLAYHEAD_REST_FRACTION * (next.x - x)).min(2.0));
        }
        x + (next.x - x) * (PLAYHEAD_REST_FRACTION + (1.0 - PLAYHEAD_REST_FRACTION) * passed)
    }
}

impl Board {
    /// Builds the mapping from time to px up to `now`, which is placed at `end` em. A mark's instant covers a range of
    /// positions: from the mark to where the playhead rests after it.
    pub fn axis(&self, stage: &Layout, now: Key, end: f64) -> Axis {
        let mut points = vec![((Ns::ZERO, 0), 0.0)];
        for part in &self.parts {
            for mark in part.marks.iter().take_while(|mark| mark.at <= now) {
                points.push((mark.at.instant(), mark.x));
                if part.marks.last().is_some_and(|last| last.at > mark.at) {
                    points.push((mark.at.instant(), part.playhead(mark.at)));
                }
            }
            points.extend((part.end <= now).then(|| (part.end.instant(), part.to)));
        }

        points.push((now.instant(), end));
        points.iter_mut().for_each(|(_, x)| *x *= stage.view.text_px);
        Axis::warped(Curve::through(points, stage.space.px_per_s), Vec::new())
    }
}

impl Written {
    /// A copy of the whole board's layout without the marks and headings that come after `now`.
    pub(super) fn revealed(self: Rc<Written>, session: &dyn Session, story: &Story, now: Key) -> Layout {
        let Written { board, layout: whole, .. } = &*self;
        let trace = session.trace();
        let parts = &board.parts[..=board.index_of(session, now).unwrap_or(board.parts.len() - 1)];
        let playhead = parts[parts.len() - 1].playhead(now);

        let mut marks = whole.event_layout.clone();
        marks.axis = board.axis(whole, now, playhead);
        marks.end = playhead * whole.view.text_px;
        for (node, xs) in trace.nodes().iter().zip(&mut marks.events) {
            xs.truncate(trace.node_count_until(node, now) as usize);
        }

        for arrow in &mut marks.arrows {
            let sender = EventId { node: arrow.id.node, index: arrow.event };
            arrow.hidden |= key_of(trace, sender) > now || arrow.sent > now.instant();
            arrow.hidden |= whole.folds.is_spent(Target::Message(arrow.id), parts[parts.len() - 1].after);
            arrow.by_hand &= arrow.over <= now.instant();
            // While the reader chooses each delivery, many messages wait. Draw only those that the latest event sent.
            if arrow.over > now.instant() && holds_all(trace, now) {
                arrow.held = true;
                arrow.hidden |= trace.last_event(now) != Some(sender);
            }
        }
        marks.cut_into_chunks();

        // A partition can heal in the same instant as the playhead, but after it in event order. Its band must stay
        // open until then.
        let is_pending = |at| {
            board.marks().any(|mark| mark.kind == EventKind::Heal && mark.at > now && mark.at.instant() == at)
        };
        let mut bands = whole.bands.clone();
        bands.retain(|band| band.from <= now.instant());
        for band in &mut bands {
            band.gates.retain(|gate| gate.way[0].along <= marks.end);
            if is_pending(band.to) {
                band.to = (Ns::NEVER, 0);
            }
        }

        let columns = whole.columns_of(session, story, parts, Telling { now, ..self.telling });
        let until = whole.told.as_ref().map_or(now, |told| told.until);
        Layout {
            told: Some(StoryLayout {
                now,
                until,
                columns,
                failure: self.telling.failure,
                written: Some(self.clone()),
            }),
            ink: whole.ink,
            folds: whole.folds.clone(),
            bands,
            bars: whole.bars.filter_map(|bar| (bar.from <= marks.end).then(|| bar.clone())),
            lane_spans: whole.lane_spans.clone(),
            tail: whole.tail.clone(),
            ..Layout::bare(
                session,
                (whole.view.clone(), whole.space),
                (whole.lanes.clone(), whole.gutter),
                whole.stales.clone(),
                marks,
            )
        }
    }
}

impl Layout {
    /// Whether a label may be shown at `now`. In a story, an arrow's label appears once the arrow has ended, or has
    /// grown as far as the label. Always true for other labels and other layouts.
    pub(crate) fn has_reached(&self, label: &Caption, now: Key) -> bool {
        let (About::Arrow(index), Some(told)) = (&label.text.about, &self.told) else { return true };
        let arrow = &self.event_layout.arrows[*index as usize];
        let foot = label.leader.map_or((label.area.x, label.area.y), |leader| leader.from);
        let away = |layout: &Layout| {
            let path = layout.path(&layout.event_layout.arrows[*index as usize]);
            path.into_iter().map(|line| Area::along(line).distance(foot)).fold(f64::INFINITY, f64::min)
        };
        !arrow.hidden
            && (arrow.over <= now.instant() || told.now <= now && away(self) < away(self.unrevealed()) + 1.0)
    }

    pub(super) fn columns_of(
        &self,
        session: &dyn Session,
        story: &Story,
        parts: &[Part],
        telling: Telling,
    ) -> Vec<Column> {
        let episodes = story.episodes(telling.now);
        let mut columns: Vec<Column> =
            parts.iter().map(|part| self.column_of(session, (story, &episodes), part, telling)).collect();
        self.name_moves(session.trace(), parts, &mut columns, telling);
        columns
    }

    /// Describes a column as the reader may see it at `now`. `episodes` are the story's episodes up to that moment.
    fn column_of(
        &self,
        session: &dyn Session,
        (story, episodes): (&Story, &[Episode<'_>]),
        part: &Part,
        Telling { now, has_headings, failure, .. }: Telling,
    ) -> Column {
        let own = episodes.get(part.episodes.clone()).unwrap_or_default();
        let is_strip = part.fold() == Fold::Strip;
        let is_over = part.is_over(session, now);
        let drawn = own.first().filter(|_| !is_strip && has_headings);

        let heading = match drawn {
            _ if is_over && !is_strip => part.head.heading.clone(),
            Some(episode) => episode.heading(session),
            None => Heading::default(),
        };
        let fault = story
            .faults(now.min(part.end))
            .last()
            .filter(|&&(at, _)| at > part.after && !is_strip && heading.title.is_empty());
        let words = match part.subject {
            _ if !has_headings => Heading::default(),
            Subject::Later if self.is_planned_whole() => headings::of_left_out(own.len()),
            // On the board of a focus, faults are labelled at their marks, so the heading does not name them.
            _ if self.is_board() => heading.clone(),
            Subject::Earlier | Subject::Later => headings::of_strip(part),
            _ if self.ink.has(Ink::MOVE_COLUMNS) => heading.clone(),
            _ => fault.map_or_else(|| heading.clone(), |&(_, event)| of_fault(session, event)),
        };

        let lanes = part.mesh.iter().filter_map(|&node| drawn.and(self.lanes.across(node)));
        let end = own.last().map_or(part.end.min(now), |last| last.end());
        let to = if own.is_empty() { part.playhead(now) } else { part.to };
        let has_recap = part.subject == Subject::Earlier
            && has_headings
            && (self.ink.has(Ink::MOVE_COLUMNS)
                || !self.is_planned_whole() && Skew::has_begun(session.trace(), now));
        Column {
            from: part.from * self.view.text_px,
            to: to * self.view.text_px,
            fold: part.fold(),
            episodes: own.len(),
            first: drawn.or(own.last()).map_or(end, |episode| episode.first()),
            end: if !is_over && end.at == now.at { now } else { end },
            heading,
            after: part.after,
            move_lines: Vec::new(),
            move_goes_on: false,
            recap: if has_recap { recap(session, own) } else { Vec::new() },
            lines: headings::lines(&words, self.heading_width(part), self.view.flow, part.to - part.from),
            is_violation: own
                .iter()
                .any(|episode| episode.rank() == Rank::Violation || Some(episode.end()) == failure),
            event: drawn.map(|episode| episode.event()),
            onset: drawn.map(|episode| episode.onset()),
            mesh: lanes.clone().reduce(f64::min).zip(lanes.reduce(f64::max)),
        }
    }
}

/// The headings of the latest `episodes`, at most `MAX_RECAP_HEADINGS`. Elections are left out if at least two other episodes
/// remain.
fn recap(session: &dyn Session, episodes: &[Episode<'_>]) -> Vec<Heading> {
    let mut recalled = episodes.to_vec();
    recalled.retain(|it| !is_of_election(session.trace(), it.event()));
    let recalled = if recalled.len() > 1 { &recalled } else { episodes };
    recalled[recalled.len().saturating_sub(MAX_RECAP_HEADINGS)..]
        .iter()
        .map(|it| it.heading(session))
        .collect()
}
