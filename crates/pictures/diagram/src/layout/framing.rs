//! Scales the time axis so that a focus fills the viewport.
//!
//! Within the focus's time span, only marks in focus and faults get their own slots on the axis. Other marks are placed
//! by their time, or omitted inside axis breaks. A single factor scales all distances, and is found iteratively.

use std::rc::Rc;

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::trace::{Instant, Lane, Trace};
use lightcone_sim::{Ns, Session};

use crate::base::ink::Ink;
use crate::base::scene::Target;
use crate::base::view::{Flow, Space, TimeScale, View};
use crate::content::background::remove_background;
use crate::content::flights::ending;
use crate::content::focus::Marks as InFocus;
use crate::content::fold::Folds;
use crate::layout::event_layout::EventLayout;
use crate::layout::measures::{USUAL, natural_zoom, scaled};
use crate::layout::placer::FULL;
use crate::layout::placer::costs::{FLAW, TOO_MUCH_IF_REQUIRED};
use crate::layout::scale::Axis;
use crate::layout::slots::{Marks, Slot, axis, collect_slots};
use crate::layout::{Layout, longest, room};
use lightcone_sim::sorted;

/// The time axis, and the position of each lane's events on it.
type Positions = (Axis, Vec<Vec<f64>>);

/// The smallest scale factor at which marks are still distinct.
const MIN_SCALE: f64 = 0.3;

/// The least and the most room before and after a focus, in em.
const MARGIN: (f64, f64) = (2.2, 4.0);

/// If the focus window has more dimmed messages than this, none of them is drawn.
const MAX_DIM: usize = 240;
/// Dotted rests lengthen a picture by at most this part of its focus.
const MAX_REST: f64 = 0.7;

/// The number of times that a focus is laid out again to make room for cramped texts.
const RETRIES: usize = 2;

/// The number of viewports that a focus may fill. When time runs down, readers can scroll.
pub(crate) fn most_screens(view: &View) -> f64 {
    if view.flow == Flow::TopToBottom { 2.0 } else { 1.0 }
}

impl Layout {
    /// Builds a layout in which the view's focus fills `space.along_px`, minus the heads and state pictures. Ignores
    /// the given zoom, and uses the default focus if the view has none. `Layout::window` returns the range to show.
    /// `ink` has the kinds of marks that an author asks for.
    pub fn framed(session: &dyn Session, view: &View, space: Space, ink: Ink) -> Layout {
        let focus = Some(view.focus.clone().unwrap_or_default());
        let view = View { focus, stretch: 1.0, overview: false, ..view.clone() };
        let plain = Layout::whole(
            None,
            None,
            session,
            (&view, ink),
            Space { px_per_s: natural_zoom(session), ..space },
        );
        let Some(marks) = &plain.folds.focus else { return plain };

        let mut claims = Vec::new();
        let mut best = Layout::fitted(session, &plain, marks, &claims);
        let (mut least, mut more) = best.strain(session);
        for _ in 0..RETRIES {
            if more.is_empty() || more.len() > FULL {
                break;
            }
            claims.append(&mut more);
            let roomier = Layout::fitted(session, &plain, marks, &claims);
            let cost;
            (cost, more) = roomier.strain(session);
            if cost < least && roomier.screens() <= best.screens().max(most_screens(&view)) {
                best = roomier;
                least = cost;
            }
        }
        best
    }

    /// Returns the total placement cost of the required texts. Also returns a slot that reserves space on the axis for
    /// each required text that is hard to read or was not placed.
    fn strain(&self, session: &dyn Session) -> (usize, Vec<Slot>) {
        let mut sum = 0;
        let mut claims = Vec::new();
        for page in self.pages(session, self.window().unwrap_or_default()) {
            let placed = page.captions.iter().map(|caption| (&caption.text, caption.cost));
            let all = placed.chain(page.unplaced.iter().map(|text| (text, TOO_MUCH_IF_REQUIRED)));
            for (text, cost) in all.filter(|(text, _)| text.is_required()) {
                sum += cost;
                claims
                    .extend((cost >= FLAW).then(|| room::claim_of(&text.wordings[0], text.from, &self.view)));
            }
        }
        (sum, claims)
    }

    /// The length of the focus, in viewports.
    fn screens(&self) -> f64 {
        self.window().map_or(0.0, |(from, to)| (to - from - 0.5) / self.room())
    }

    /// Fits the focus of the unframed layout `plain` to the viewport. `claims` reserve space on the axis for texts.
    fn fitted(session: &dyn Session, plain: &Layout, marks: &InFocus, claims: &[Slot]) -> Layout {
        let (trace, view) = (session.trace(), &plain.view);
        let framing = Framing::new(session, plain, marks, claims);
        let room = plain.room();
        let widest = if view.flow == Flow::TopToBottom { MARGIN.0 } else { MARGIN.1 };
        let margin = (room / 12.0).clamp(MARGIN.0 * view.text_px, widest * view.text_px).min(room / 4.0);
        let factor = framing.factor(room, margin);
        let (mut placed, (first, last)) = framing.place(factor);

        // Put most of the spare room before the focus. If the future is hidden, leave only the margin after the focus.
        let long = room.max(last - first + 2.0 * margin - 0.5);
        let spare = long - (last - first);
        let before = if view.hide_future { spare - margin } else { spare * 0.6 - margin * 0.2 };
        let from = (first - before.max(spare / 2.0)).max(0.0).round();
        let window = (from, from + long);
        let mut folds = Folds::clone(&plain.folds);
        if plain.ink.has(Ink::BACKGROUND) {
            framing.leave_out(&placed.0, &mut folds);
        } else {
            let is_in_sight = |from, to| placed.0.x_of(from) <= window.1 && window.0 <= placed.0.x_of(to);
            remove_background(session, view, &mut folds, &is_in_sight);
        }
        folds.tell_calls(session, plain.ink, Key::end_of(framing.span.1));
        placed.0.mark_longest_breaks(window);
        let measures = scaled(session, view, factor);
        let mut event_layout = EventLayout::on_axis(trace, view, (&plain.lanes, &folds), placed, measures);
        (event_layout.window, event_layout.length) = (Some(window), event_layout.length.max(window.1));
        event_layout.cut_into_chunks();
        let sized = (view.clone(), Space { px_per_s: framing.zoom(factor), ..plain.space });
        let folding = (Rc::new(folds), plain.stales.clone());
        let framed = Layout::assemble(session, sized, plain.lanes.clone(), folding, event_layout);
        // A dimmed bar would be empty.
        let bars = framed.bars.filter_map(|bar| {
            (!bar.is_aside || plain.ink.has(Ink::BACKGROUND | Ink::BARS)).then(|| bar.clone())
        });
        Layout { ink: plain.ink, bars, is_folded: false, tail: plain.tail.clone(), ..framed }
    }

    /// The range of the body that contains the focus, in px along the time axis. `None` unless built by
    /// `Layout::framed`. Exceeds the viewport if the focus does not fit.
    pub fn window(&self) -> Option<(f64, f64)> {
        self.event_layout.window
    }

    /// Whether to draw the ticks of a lane's clock.
    pub(crate) fn has_ticks(&self, lane: &Lane) -> bool {
        let is_wrong = lane.clock.segments().iter().any(|it| it.pace() != 1.0 || it.offset != 0);
        self.ink.has(Ink::TICKS) || is_wrong && self.ink.has(Ink::AXIS)
    }

    /// Whether to draw the playhead at `now`: if the picture has it, or stops before its last mark.
    pub(crate) fn has_playhead(&self, trace: &Trace, now: Key) -> bool {
        let is_later = |&id: &EventId| trace.event(id).is_some_and(|event| event.key > now);
        self.ink.has(Ink::PLAYHEAD) || self.folds.focus.iter().flat_map(|focus| &focus.events).any(is_later)
    }

    /// The room for the body along the time axis.
    pub(crate) fn room(&self) -> f64 {
        (self.space.along_px - self.gutter() - self.tail()).max(self.view.text_px * 8.0)
    }
}

/// The inputs shared by all iterations of the search for a scale factor.
struct Framing<'a> {
    session: &'a dyn Session,
    view: &'a View,
    space: Space,
    focus: &'a InFocus,
    /// The time span of the focus window.
    span: (Ns, Ns),
    /// The time by which the messages in focus that land soon after `span` have landed.
    landed: Ns,
    /// The zoom at a factor of 1.
    px_per_s: f64,
    marks: Marks,
    claims: Vec<Slot>,
}

impl<'a> Framing<'a> {
    fn new(session: &'a dyn Session, plain: &'a Layout, focus: &'a InFocus, claims: &[Slot]) -> Framing<'a> {
        let (trace, view) = (session.trace(), &plain.view);
        let records =
            || focus.messages.iter().filter_map(|&id| trace.message(id)).filter(|record| !record.is_held());
        let mut flights: Vec<u64> = records().map(|record| record.natural.0.since(record.sent.0).0).collect();
        sorted::sort(&mut flights);
        let natural = (USUAL / natural_zoom(session)) as u64;
        let usual = match flights.get(flights.len() * 4 / 5) {
            Some(&flight) => flight.clamp(natural / 8, natural.saturating_mul(64)),
            None => natural.max(focus.span.1.since(focus.span.0).0 / 4 * 3),
        };
        // Include the playhead, and the arrivals of messages in flight that land soon after it.
        let to =
            view.focus.as_ref().and_then(|focus| focus.to).map_or(focus.span.1, |to| to.min(trace.reached()));
        let soon = (to + Ns(usual.saturating_mul(3))).min(trace.reached());
        let end = records().map(|record| record.fate.at.0).filter(|&at| at <= soon).fold(to, Ns::max);
        let span = (focus.span.0, if view.hide_future { to } else { end });
        // A state span, such as a commit wait, is not idle time. Give it the room of a few messages, without an axis
        // break.
        let busy = busy(session, plain, span);
        let usual = busy.iter().map(|(from, to)| to.since(*from).0 / 3).fold(usual.max(1), u64::max);
        let mut slots = slots(trace, plain, focus, span, end);
        for (from, to) in busy {
            let steps = from.0.div_ceil(usual)..=to.0 / usual;
            slots.extend(steps.map(|step| laneless_slot((Ns(step * usual), 0), None)));
        }
        // Add a slot where queueing ends, so that short work after a long wait stays visible.
        let starts = focus.stays.iter().filter(|stay| stay.served.waited.0 > 0).map(|stay| stay.times[1]);
        slots
            .extend(starts.filter(|at| (span.0..span.1).contains(at)).map(|at| laneless_slot((at, 0), None)));
        // Only the warped scale can stretch a single moment. The others get room at the end.
        let earliest = if view.scale == TimeScale::Warped { span.0 } else { span.1 };
        let claims: Vec<Slot> =
            claims.iter().map(|claim| Slot::claim(claim.at.max((earliest, 0)), claim.room)).collect();
        slots.extend(&claims);
        sorted::sort_by_key(&mut slots, |slot| slot.at);
        room::claim(session, view, (&plain.lanes, &plain.folds), &mut slots);
        let marks = Marks::of_slots(trace, view, &plain.lanes, slots);
        Framing {
            session,
            view,
            space: plain.space,
            focus,
            span,
            landed: end,
            px_per_s: USUAL / usual as f64,
            marks,
            claims,
        }
    }

    fn zoom(&self, factor: f64) -> f64 {
        (self.px_per_s * factor).min(longest(self.session.trace().reached()))
    }

    /// Lays out the axis at a scale factor. Also returns the focus's (start, end) in px.
    fn place(&self, factor: f64) -> (Positions, (f64, f64)) {
        let trace = self.session.trace();
        let measures = scaled(self.session, self.view, factor);
        let space = Space { px_per_s: self.zoom(factor), ..self.space };
        let (axis, events) = axis(trace, self.view, &space, &self.marks, measures);
        let x = |id: EventId| {
            let own = *events[trace.nodes().index(id.node)?].get(id.index as usize - 1)?;
            Some(if own.is_nan() { axis.x_of(trace.event(id)?.key.instant()) } else { own })
        };
        let mut reach = (axis.x_of((self.span.0, 0)), axis.x_of((self.span.1, u32::MAX)));
        for x in self.focus.events.iter().filter_map(|&id| x(id)) {
            reach = (reach.0.min(x), reach.1.max(x));
        }
        // A claim reserves space for a text by pushing later marks away. At the end of the focus there are no later
        // marks, so extend the focus to cover that space.
        for claim in &self.claims {
            reach.1 = reach.1.max(axis.x_of(claim.at) + claim.room - 2.0 * self.view.text_px);
        }
        // Lost and held messages have no receive event, but their arrows still need room.
        let farthest_rest = reach.1 + (reach.1 - reach.0) * MAX_REST;
        for &id in &self.focus.messages {
            let way = match trace.message(id) {
                Some(record) if record.is_held() => 2.0,
                // The dotted rest of a message in flight.
                Some(record) if self.span.1 < record.fate.at.0 && record.fate.at.0 <= self.landed => {
                    let arrival = axis.x_of(record.fate.at) - MARGIN.0 * self.view.text_px;
                    reach.1 = reach.1.max(arrival.min(farthest_rest));
                    continue;
                }
                Some(record) if record.fate.event == 0 && ending(record).0.0 <= self.span.1 => {
                    ending(record).1
                }
                _ => continue,
            };
            reach.1 = reach.1.max(trace.sender(id).and_then(x).unwrap_or(0.0) + way * measures.0.slant);
        }
        ((axis, events), reach)
    }

    /// The scale factor at which the focus fills `room` minus two margins, clamped so that the diagram stays readable.
    fn factor(&self, room: f64, margin: f64) -> f64 {
        let wanted = room - 2.0 * margin;
        // If readers can scroll, the space reserved for texts makes the picture longer, instead of squeezing the other
        // marks.
        let claimed = self
            .claims
            .iter()
            .map(|claim| claim.room)
            .sum::<f64>()
            .min(room * (most_screens(self.view) - 1.0));
        match (self.view.scale, self.view.flow) {
            (TimeScale::True, _) if self.span.0 < self.span.1 => self.solve(wanted + claimed, (1e-6, 1e4)),
            (_, Flow::LeftToRight) => self.solve(wanted, (MIN_SCALE, 12.0)),
            // When time runs down, labels need more room and readers can scroll, so allow up to two screens.
            (_, Flow::TopToBottom) => {
                let fitting = self.solve(wanted + claimed, (MIN_SCALE, 5.0));
                if fitting >= 0.7 { fitting } else { self.solve(wanted + room, (MIN_SCALE, 0.7)) }
            }
        }
    }

    /// Finds the largest factor in the range at which the focus fits `wanted` px. Interpolates, since the length is
    /// nearly linear in the factor.
    fn solve(&self, wanted: f64, (least, most): (f64, f64)) -> f64 {
        let excess = |factor: f64| {
            let (_, (first, last)) = self.place(factor);
            (factor, last - first - wanted)
        };
        let (mut low, mut high) = (excess(least), excess(most));
        if low.1 >= 0.0 || high.1 <= 0.0 {
            return if high.1 <= 0.0 { most } else { least };
        }
        for _ in 0..6 {
            // Aim 2 px short, to converge on the side that fits.
            let next = excess((low.0 + (high.0 - low.0) * (-2.0 - low.1) / (high.1 - low.1)).max(low.0));
            *(if next.1 <= 0.0 { &mut low } else { &mut high }) = next;
            if low.1 > -6.0 {
                break;
            }
        }
        low.0
    }

    /// Folds the dimmed messages and events that fall into axis breaks, or all of them if there are too many.
    fn leave_out(&self, axis: &Axis, folds: &mut Folds) {
        let trace = self.session.trace();
        let within = |at: Ns| (self.span.0..=self.span.1).contains(&at);
        let in_break = |at, beyond: f64| {
            let x = axis.x_of(at) + beyond;
            axis.breaks.get(axis.breaks.partition_point(|gap| gap.to <= x)).is_some_and(|gap| gap.from < x)
        };
        let mut dim = Vec::new();
        for (lane, (node, line)) in trace.lanes().enumerate() {
            for ((record, seq), summary) in line.messages.iter().zip(1..).zip(&mut folds.messages[lane]) {
                if within(record.sent.0)
                    && !summary.folded
                    && !self.focus.messages.contains(&MsgId::new(node, seq))
                {
                    summary.folded = in_break(record.sent, 0.5) && in_break(ending(record).0, 0.0);
                    dim.extend((!summary.folded).then_some((lane, seq as usize - 1)));
                }
            }
        }
        let is_crowded = dim.len() > MAX_DIM;
        for (lane, position) in dim.into_iter().filter(|_| is_crowded) {
            folds.messages[lane][position].folded = true;
        }
        for (lane, (node, line)) in trace.lanes().enumerate() {
            for ((event, index), quiet) in line.events.iter().zip(1..).zip(&mut folds.quiet[lane]) {
                if within(event.at()) && !has_place(trace, self.focus, EventId { node, index }) {
                    *quiet |= is_crowded || in_break(event.key.instant(), 0.0);
                }
            }
        }
    }
}

/// The intervals that must not count as idle: state spans that start at an event in focus, and the queueing and service
/// time of calls.
fn busy(session: &dyn Session, plain: &Layout, (from, to): (Ns, Ns)) -> Vec<(Ns, Ns)> {
    let time = |id: EventId| session.trace().event(id).map(|event| event.at());
    let window = (plain.x_of((from, 0)) - 1.0, plain.x_of((to, u32::MAX)));
    let spans = plain.spans(session, window, plain.hidden_after().map(Key::end_of));
    let in_focus = spans.iter().filter(|span| !plain.folds.is_aside(Target::Event(span.begin)));
    let lasts = in_focus.filter_map(|span| {
        let end = span.end.and_then(|index| time(EventId { index, ..span.begin }));
        Some((time(span.begin)?, end.map_or(to, |end| end.min(to))))
    });
    let stays = plain.folds.focus.iter().flat_map(|focus| &focus.stays);
    let parts =
        stays.flat_map(|stay| [0, 1].map(|part| (stay.times[part].max(from), stay.times[part + 1].min(to))));
    lasts.chain(parts.filter(|(from, to)| from < to)).collect()
}

/// A slot on the axis that belongs to no lane.
fn laneless_slot(at: Instant, cause: Option<MsgId>) -> Slot {
    Slot { at, lane: usize::MAX, owner: None, room: 0.0, drawn: true, cause }
}

/// Whether an event gets its own slot inside the focus window.
fn has_place(trace: &Trace, focus: &InFocus, id: EventId) -> bool {
    focus.events.contains(&id) || trace.event(id).is_some_and(|event| !event.kind.is_activation())
}

/// The slots of a framed layout. Inside `span`, only the marks in focus and faults keep their slots. Hidden future
/// events between the end of `span` and `landed` get no slots, since those would change the slope of the arrows in
/// flight.
fn slots(trace: &Trace, plain: &Layout, focus: &InFocus, span: (Ns, Ns), landed: Ns) -> Vec<Slot> {
    let mut slots = collect_slots(trace, &plain.view, &plain.lanes, &plain.folds);
    let is_logical = plain.view.scale == TimeScale::Logical;
    slots.retain_mut(|slot| {
        if !(span.0..=span.1).contains(&slot.at.0) {
            return is_logical || !(span.0..=landed).contains(&slot.at.0);
        }
        let is_caused = slot.cause.is_some_and(|id| focus.messages.contains(&id));
        let event = slot.owner.map(|(lane, index)| EventId { node: trace.nodes().at(lane), index });
        let stays = is_caused || event.is_some_and(|id| has_place(trace, focus, id));
        slot.drawn &= stays;
        if !stays {
            slot.room = 0.0;
        }
        if !is_caused && !is_logical {
            slot.cause = None;
        }
        // The logical scale cannot derive a position from a time, so it keeps every slot.
        stays || is_logical
    });
    for &id in &focus.messages {
        let Some(record) = trace.message(id).filter(|record| record.fate.at.0 <= landed) else { continue };
        if record.fate.event == 0 || record.fate.at.0 > span.1 {
            slots.push(laneless_slot(record.fate.at, Some(id)));
        }
    }
    for at in [span.0, span.1, trace.reached()] {
        if slots.iter().all(|slot| slot.at.0 != at) {
            slots.push(laneless_slot((at, 0), None));
        }
    }
    slots
}
