//! Converts a planned board, in em, into the positions of events and arrows, in px. Also chooses where the arrows of
//! undelivered messages end, since no mark fixes that.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{EventKind, FateKind, MessageRecord, OpRecord, Trace};
use lightcone_sim::{Action, Ns, Session};

use crate::base::ink::Ink;
use crate::base::place::at;
use crate::base::scene::Target;
use crate::content::background::side_phases;
use crate::content::cast::{MESSAGES, Reason, handler, holds_all, is_call, key_of, sent};
use crate::content::focus::{Marks, phases};
use crate::content::fold::{Folds, summary_of};
use crate::layout::Layout;
use crate::layout::event_layout::{Arrow, EventLayout};
use crate::layout::geometry::{Area, Line};
use crate::layout::shaft::Shaft;
use crate::layout::slots::place_quiet;
use crate::layout::story::Fold;
use crate::layout::story::board::{Board, Writer};
use crate::layout::story::spacing::{NUDGE, Width, clearance, nudged};

/// The distance, in em, that other arrows should keep from the centre of the cross that marks a lost message.
const CROSS_CLEARANCE_EM: f64 = 0.7;

impl Writer<'_> {
    /// Decides what is drawn: hides (folds) every event and message that does not belong to one of the board's marks.
    /// The marks and the strong messages are put in focus, which draws them with emphasis.
    pub fn folds(&self, board: &Board, until: Key) -> Folds {
        let session = self.session;
        let trace = session.trace();
        let strong: Set<MsgId> = board.parts.iter().flat_map(|part| &part.strong).copied().collect();
        let events = board.marks().filter(|mark| mark.has_dot()).map(|mark| mark.event).collect();
        let mut focus = Marks { events, is_story: true, ..Marks::default() };
        let quiet = trace.lanes().map(|(_, lane)| vec![true; lane.events.len()]).collect();
        let mut folds = Folds { quiet, ..Folds::default() };

        let is_whole = self.stage.ink.has(Ink::WHOLE_COLUMNS);
        let mut labelled = Vec::new();
        for part in &board.parts {
            let is_open = part.fold() == Fold::Open;
            for mark in part.marks.iter().filter(|mark| mark.has_dot()) {
                let Some(lane) = trace.nodes().index(mark.event.node) else { continue };
                folds.quiet[lane][mark.event.index as usize - 1] = false;
                focus.narrow.extend((!is_open).then_some(mark.event));
                if is_open && (mark.reason > Reason::Extra || mark.is_strong(trace, &strong)) {
                    focus.timers.insert(mark.event);
                }

                let unhandled = sent(trace, mark.event).take(MESSAGES).filter(|&id| {
                    let is_cut =
                        trace.message(id).is_some_and(|it| it.fate_at(until.instant()) == FateKind::Cut);
                    let is_news = || {
                        (is_open || !is_cut || is_whole) && session.message(id).is_some_and(|it| !it.routine)
                    };
                    handler(trace, id, until).is_none() && (strong.contains(&id) || is_news())
                });
                for id in trace.received_at(mark.event).chain(unhandled) {
                    if !strong.contains(&id) && self.completes_broadcast(&strong, &part.meshed, id) {
                        focus.context.insert(id);
                    } else if !strong.contains(&id) && !self.stage.ink.has(Ink::BACKGROUND) {
                        if self.telling.fills {
                            continue;
                        }
                        focus.fleeting.insert(Target::Message(id), part.end);
                    }
                    folds
                        .single
                        .extend(summary_of(session, &self.stage.view, id).map(|summary| (id, summary)));
                    let is_held = trace.message(id).is_some_and(|it| it.is_under_way(until.instant()))
                        && holds_all(trace, until);
                    if strong.contains(&id) && !is_held {
                        focus.messages.insert(id);
                        let is_request =
                            id.node.is_client() && trace.sender(id).is_some_and(|it| is_call(trace, it));
                        labelled
                            .extend((is_open || is_whole || is_request || self.telling.fills).then_some(id));
                    }
                }
            }
        }
        for part in &board.parts {
            for mark in part.marks.iter().filter(|mark| mark.reason == Reason::Extra) {
                let messages = trace.received_at(mark.event).chain(sent(trace, mark.event));
                let ends = messages
                    .filter(|id| folds.single.contains_key(id))
                    .map(|id| focus.fleeting.get(&Target::Message(id)).copied());
                let end = ends.collect::<Option<Vec<Key>>>().and_then(|ends| ends.into_iter().max());
                focus.fleeting.extend(end.map(|end| (Target::Event(mark.event), end)));
            }
        }
        if let Some(subjects) = self.subjects() {
            return self.emphasize(board, subjects, focus, folds);
        }
        // Group the messages that get labels. These include the strong messages of narrow columns in a run of moves,
        // which has few enough columns that labels may fit, and in a figure, whose reader cannot open a column.
        focus.phases = phases(session, labelled.into_iter());

        focus.side_phases = side_phases(session, &focus);

        // A call that is still pending when the last column begins needs a bar if it has stalled, or its start has slid off.
        let begin = board.parts.last().map_or(until, |open| open.after);
        for (node, lane) in trace.lanes() {
            let count = trace.node_count_until(node, begin);
            let latest = lane.ops[..lane.ops.partition_point(|call| call.invoked <= count)].last();
            let pending = latest.filter(|call| call.returned.is_none_or(|index| index > count));
            let needs_bar = |call: &&OpRecord| {
                self.story.result_of(call.id).is_some_and(|stall| stall <= begin)
                    || !focus.events.contains(&EventId { node, index: call.invoked })
            };
            let call = pending.filter(needs_bar).map(|call| call.id);
            focus.ops.extend(call);
        }
        Folds { focus: Some(focus), ..folds }
    }

    /// Places the events up to `until`, and the arrows of the messages in `folds`.
    pub fn place(&self, board: &Board, folds: &Folds, until: Key) -> EventLayout {
        let Layout { view, lanes, .. } = self.stage;
        let trace = self.session.trace();
        let em = view.text_px;
        let mut layout = EventLayout::bare(trace, 0.0);
        layout.axis = board.axis(self.stage, until, board.length());
        layout.end = board.length() * em;

        let unplaced = |node| vec![f64::NAN; trace.node_count_until(node, until) as usize];
        layout.events = trace.nodes().iter().map(unplaced).collect();
        for mark in board.marks() {
            let Some(lane) = trace.nodes().index(mark.event.node) else { continue };
            // A recovery is followed at once by the node's boot event, so both get the same position.
            let count = if mark.kind == EventKind::Recover { 2 } else { 1 };
            let xs = layout.events[lane].iter_mut().skip(mark.event.index as usize - 1);
            xs.take(count).for_each(|x| *x = mark.x * em);
        }
        place_quiet(trace, &layout.axis, &mut layout.events);

        for &id in folds.single.keys() {
            let Some((from, message)) = trace.nodes().index(id.node).zip(trace.message(id)) else { continue };
            let sent = trace.sender(id).map_or(Key::START, |sender| key_of(trace, sender));
            let part = board.parts.iter().rfind(|part| part.after < sent);
            let slant = part.map_or(Width::Tight, |part| part.width.max(Width::Tight)).slant() * em;

            let mut arrow = layout.arrow_of(trace, view, lanes, folds, slant, (id, from, message));
            arrow.x0 = board.x_of(sent) * em;

            let twins =
                layout.arrows.iter().rev().take_while(|it| (it.from, it.event) == (from, arrow.event));
            let slant = slant + twins.filter(|it| it.to == arrow.to).count() as f64 * em / 2.0;
            // Take the arrival's position from the marks, not from the time axis. The axis interpolates between marks,
            // so an edit that changes the next mark would move the end of an arrow that is already drawn.
            let arrival = (board.x_of(Key::fate(arrow.over, message.to, id)) * em).max(arrow.x0 + slant);
            if handler(trace, id, until).is_some() {
                arrow.x1 = arrow.wait.map_or(arrow.x1, |(end, _)| arrival.min(end));
                // A message that the reader delivered by hand is flagged with a grip. While the reader chooses every
                // delivery, all arrows would have one, so leave it out.
                arrow.by_hand &= !holds_all(trace, Key::fate(message.fate.at, message.to, id));
            } else {
                arrow = unhandled(
                    (self.session, self.stage.ink),
                    (Arrow { x1: arrival, ..arrow }, message),
                    slant,
                    (until, layout.end),
                );
                // A move names the nodes that its messages do not reach. Put the cross or pause sign just before the
                // receiver's lane, to show which node that is.
                if self.stage.ink.has(Ink::WHOLE_COLUMNS)
                    && (arrow.held || arrow.fate == FateKind::Dropped)
                    && let Some(shaft) = Shaft::of(&arrow, lanes)
                {
                    let mark = if arrow.held { &mut arrow.pause } else { &mut arrow.part };
                    *mark = (1.0 - 0.3 * lanes.gap / (shaft.to.across - shaft.from.across).abs()).max(0.6);
                }
            }
            layout.add_single(arrow);
        }
        layout
    }
}

/// Shapes the arrow of a message that no event has handled by `until`: it is lost, held, in flight, or waiting at its
/// receiver. `slant` is the arrow's minimum length along the time axis and `end` the board's end, both in px.
fn unhandled(
    (session, ink): (&dyn Session, Ink),
    (arrow, message): (Arrow, &MessageRecord),
    slant: f64,
    (until, end): (Key, f64),
) -> Arrow {
    const NEVER: (Ns, u32) = (Ns::NEVER, 0);
    let near = arrow.x0 + slant;
    let dropped = Arrow { x1: near, part: 0.6, wait: None, ..arrow };
    let open = Arrow { fate: FateKind::InFlight, landed: 0, part: 1.0, by_hand: false, ..arrow };

    // If the reader dropped the message, show its cross from the moment of that edit, even if the loss comes later.
    let by_hand = session.scenario().script.iter().find(|it| it.action == Action::Drop { message: arrow.id });
    match message.fate_at(until.instant()) {
        _ if let Some(entry) = by_hand.filter(|it| arrow.fate == FateKind::Dropped && it.at <= until.at) => {
            let at = if ink.has(Ink::TIMES) { (entry.at, 0) } else { arrow.sent };
            Arrow { over: arrow.over.min(at).max(arrow.sent), ..dropped }
        }
        _ if arrow.is_in_fog => Arrow { x1: near, ..arrow },
        FateKind::ToCrashed => arrow,
        // Make the arrow almost parallel to the lanes for the time being, so that it reaches the partition's wall only
        // after the partition has begun. `fan_out` sets the final slope.
        FateKind::Cut => Arrow { x1: arrow.x0 + 10.0 * end, part: 0.5, ..arrow },
        FateKind::Dropped => dropped,
        _ if message.arrived <= until.at => Arrow { x1: arrow.x1.min(end), wait: Some((end, NEVER)), ..open },
        _ => {
            let held = holds_all(session.trace(), until) || message.is_held();
            Arrow { x1: if held { near } else { end + slant }, held, over: NEVER, wait: None, ..open }
        }
    }
}

impl Layout {
    /// Spreads out the arrows of a broadcast that a partition blocks. If A's messages to B and C hit the same wall,
    /// their crosses are put 0.75 em apart, so that the reader can count them.
    pub(super) fn fan_out(&mut self) {
        let EventLayout { arrows, axis, .. } = &mut self.event_layout;
        for sent in arrows.chunk_by_mut(|one, next| (one.from, one.event) == (next.from, next.event)) {
            for (arrow, index) in sent.iter_mut().filter(|it| it.fate == FateKind::Cut).zip((1..=4).cycle()) {
                let walls = self.bands.iter().filter(|band| (arrow.sent..=arrow.over).contains(&band.from));
                let wall = walls.map(|band| axis.first_x_of(band.from)).fold(arrow.x0, f64::max);
                let cross = wall + f64::from(index) * 0.75 * self.view.text_px;
                arrow.x1 = arrow.x0 + (cross - arrow.x0) / arrow.part;
            }
        }
    }

    /// Copies end points from `seen`, the layout that the reader saw last, so that finished arrows do not move. This
    /// concerns arrows that end at no dot, such as those of lost messages, and only if their start has not moved.
    /// Returns the ids of the messages whose end points were copied.
    pub(super) fn keep_ends(&mut self, seen: &Layout, trace: &Trace) -> Set<MsgId> {
        let mut kept = Set::new();
        let Some(told) = seen.told.as_ref().filter(|_| seen.lanes == self.lanes) else { return kept };
        for arrow in self.event_layout.arrows.iter_mut().filter(|it| it.landed == 0 || it.wait.is_some()) {
            let has_ended = |old: &&Arrow| old.over == arrow.over && old.over <= told.now.instant();
            if let Some(old) = seen.event_layout.arrow(trace, arrow.id).filter(has_ended)
                && old.x0 == arrow.x0
            {
                *arrow = Arrow { x1: old.x1, part: old.part, ..*arrow };
                kept.insert(arrow.id);
            }
        }
        kept
    }

    /// Moves the free end of each arrow that ends at no dot, until the arrow runs through no dot. The cross of a
    /// dropped message also avoids the arrows of delivered ones, unless the message is in `kept`, the result of
    /// `keep_ends`.
    pub(super) fn steer_clear(&mut self, board: &Board, kept: &Set<MsgId>) {
        let em = self.view.text_px;
        let dots = self.dots(&board.parts);
        let arrived = self.event_layout.arrows.iter().filter(|it| it.landed > 0 && !it.hidden);
        let others: Vec<Area> = arrived.flat_map(|it| self.path(it)).map(Area::along).collect();

        for arrow in self.event_layout.arrows.iter_mut().filter(|it| it.landed == 0 || it.wait.is_some()) {
            let Some(shaft) = Shaft::of(arrow, &self.lanes) else { continue };
            let last = arrow.wait.filter(|_| arrow.landed > 0).map_or(f64::INFINITY, |(end, _)| end);
            let step = (NUDGE * em).max((arrow.x1 - arrow.x0) / 40.0);
            let is_free_cross = arrow.fate == FateKind::Dropped && !kept.contains(&arrow.id);

            let x1 = nudged(arrow.x1, step, &|x1| {
                let shaft = Shaft { to: at(x1.min(last), shaft.to.across), ..shaft };
                // The cross sticks out beyond the end of the line, so test a line that is 1 em longer.
                let part = arrow.part + shaft.part(em);
                let tip = if part < 1.0 { shaft.after(part) } else { shaft.to };
                let [from, to] = [shaft.from, tip].map(|end| (end.along / em, end.across / em));
                let cross = self.view.flow.xy(shaft.after(shaft.end_of(arrow, &self.lanes)));
                let struck = others.iter().filter(|_| is_free_cross);
                // A cross on another arrow lowers the score by at most 0.1, because running through a dot is worse.
                let gaps = struck.map(|other| 0.9 + 0.1 * other.distance(cross) / (CROSS_CLEARANCE_EM * em));
                gaps.fold(clearance(Line { from, to }, &dots), f64::min)
            });
            arrow.x1 = x1.min(last);
        }
    }
}
