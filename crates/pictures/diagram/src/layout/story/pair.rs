//! Lays out a run before and after an edit, for comparison: the two *endings* of the edit. The two boards have the same
//! lanes, and an event that both runs share has the same position on both, so that the differences stand out.

use std::rc::Rc;

use lightcone_sim::ask::Endings;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;
use lightcone_sim::trace::FateKind;
use lightcone_sim::{Nodes, Ns, Session};

use crate::base::ink::Ink;
use crate::base::view::{AUTO_STATE, Flow, MIN_TEXT_PX, Space, View};
use crate::content::borders::after_outcome;
use crate::content::cast::NEVER;
use crate::content::sides::{lane_order_for, partitions_until};
use crate::content::stale::stales;
use crate::layout::event_layout::EventLayout;
use crate::layout::gutter::gutter;
use crate::layout::lanes::Lanes;
use crate::layout::shaft::Shaft;
use crate::layout::story::board::{Board, Writer};
use crate::layout::story::headings::{LINES, MARGIN, row};
use crate::layout::story::{Fold, MAX_STRETCH, StoryLayout, Telling, Written, extent, is_idle_client};
use crate::layout::{Layout, sane};

/// The minimum distance between the servers' lanes, in em. The font shrinks until the lanes are this far apart.
const WANTED_GAP: f64 = 2.3;

/// The minimum width of the gutter, in em, so that a board's name, such as "If C crashes", fits above the node names.
const MIN_GUTTER_EM: f64 = 11.0;

/// The minimum length available to a board when time runs down, in em.
const MIN_DOWN: f64 = 40.0;

/// Aligning two boards makes them longer. If they then do not fit, they are planned again for each of these fractions
/// of the available length in turn, until they do.
const LENGTH_SHARES: [f64; 4] = [1.0, 0.9, 0.8, 0.65];

/// If the edit changes a setting, the boards begin this many episodes before the one in which the endings differ.
const LEAD_IN: usize = 2;

/// The maximum number of rounds of alignment. Moving one mark may push later ones out of line, so one is not enough.
const MAX_ALIGNMENT_ROUNDS: usize = 200;

/// Returns the layouts before and after the edit, each with the moment at which to draw it. `space` is the space for
/// one board.
pub(crate) fn lay(endings: &Endings, after: &dyn Session, view: &View, space: Space) -> [(Layout, Key); 2] {
    let sessions = [&*endings.before, after];
    let stories = &endings.stories;
    let ends = [0, 1].map(|run| end_of_column(sessions[run], &stories[run], endings.rests[run]));
    let stages = stages(sessions, ends, view, space);

    // Begin both boards with the last episode before the edit. A changed setting has no time of its own, so in that
    // case begin shortly before the outcomes that differ.
    let [old, new] = [0, 1].map(|run| end_of_column(sessions[run], &stories[run], endings.moments[run]));
    let parting = old.min(new);
    let first = match endings.edit_at {
        Ns::ZERO => stories[1].episodes(parting).into_iter().nth_back(LEAD_IN),
        at => stories[1].episodes(Key::end_of(at).min(parting)).pop(),
    };
    let from = first.map_or(Key::START, |episode| episode.first());
    let tellings = ends.map(|now| Telling { from, fills: true, names_moves: false, ..Telling::at(now) });
    let [old, new] =
        boards([0, 1].map(|run| Writer::new(sessions[run], &stories[run], &stages[run], tellings[run])));

    let [first, second] = stages;
    [(0, first, old), (1, second, new)].map(|(run, stage, board)| {
        let session = sessions[run];
        let telling = tellings[run];
        let written = Written {
            layout: stage.with_board(session, &stories[run], telling, &board, None).with_early_crosses(),
            board,
            telling,
            least_px: space.along_px,
            scenario: session.scenario().clone(),
            extent: extent(session.trace()),
        };
        (Rc::new(written).revealed(session, &stories[run], telling.now), telling.now)
    })
}

/// The end of the column of the latest episode that has begun by `moment`, but never earlier than `moment`.
fn end_of_column(session: &dyn Session, story: &Story, moment: Key) -> Key {
    let episodes = story.episodes(NEVER);
    let (begun, later) = episodes.split_at(episodes.partition_point(|episode| episode.first() <= moment));
    begun.last().map_or(moment, |&last| {
        after_outcome(session, story, Ink::of_run(session.trace()), last, later.first().copied()).max(moment)
    })
}

/// Builds a stage for each run, such that the lanes, the gutter and the tail have the same positions on both.
fn stages(sessions: [&dyn Session; 2], ends: [Key; 2], wanted: &View, space: Space) -> [Layout; 2] {
    let traces = sessions.map(Session::trace);
    let [old, new] = traces.map(|trace| trace.nodes());
    let nodes = Nodes { servers: old.servers.max(new.servers), clients: old.clients.max(new.clients) };

    let View { flow, text_px, labels, order, hidden_nodes, hidden_kinds, state, .. } = wanted.clone();
    let state = state.or_else(|| Some(vec![AUTO_STATE.to_owned()]));
    let view = View {
        flow,
        text_px,
        labels,
        order,
        hidden_nodes,
        hidden_kinds,
        state,
        hide_future: true,
        ..View::default()
    };
    let (mut view, mut space) = sane(&view, space, traces[1].reached());
    view.lane_gap_px = 0.0;
    view.hidden_nodes.extend(
        nodes
            .iter()
            .filter(|&node| (0..2).all(|run| is_idle_client(sessions[run], node, (Key::START, ends[run])))),
    );
    let partitions = [1, 0].map(|run| partitions_until(sessions[run], ends[run].at)).concat();
    view.order = lane_order_for(traces[1], &view, &partitions);

    let lanes = fit_lanes(nodes, &mut view, space);
    let lanes = [old, new].map(|nodes| lanes.only(nodes));
    let mut heads = (0..2).map(|run| gutter(sessions[run], &lanes[run], &view)).fold(0.0, f64::max);
    match flow {
        Flow::LeftToRight => heads = heads.max(MIN_GUTTER_EM * view.text_px),
        Flow::TopToBottom => space.along_px = space.along_px.max(MIN_DOWN * view.text_px),
    }

    let mut stages = [0, 1].map(|run| {
        let session = sessions[run];
        let marks = EventLayout::bare(traces[run], 0.0);
        let mut stage = Layout::bare(
            session,
            (view.clone(), space),
            (lanes[run].clone(), heads),
            Rc::new(stales(session)),
            marks,
        );
        stage.ink = Ink::NONE.decided(session, &view);
        stage.told = Some(StoryLayout {
            now: ends[run],
            until: ends[run],
            columns: Vec::new(),
            failure: None,
            written: None,
        });
        stage.with_tail(None, session)
    });
    let tail = stages[0].tail.size.max(stages[1].tail.size);
    for stage in &mut stages {
        stage.tail.size = tail;
        stage.tail.note.take_if(|_| !stage.tail.columns.is_empty());
    }
    stages
}

/// Positions the lanes, and reduces the view's font size until they are `WANTED_GAP` apart or it is at its minimum.
fn fit_lanes(nodes: Nodes, view: &mut View, space: Space) -> Lanes {
    loop {
        let em = view.text_px;
        let lanes = |margins| Lanes::new(nodes, &[], view, &space, margins, false);
        let lanes = match view.flow {
            Flow::LeftToRight => lanes((row(LINES) * em, 1.9 * em)).packed(space.across_px, em),
            Flow::TopToBottom => lanes((MARGIN * em, 0.6 * em)),
        };
        if lanes.gap >= WANTED_GAP * em || em <= MIN_TEXT_PX {
            return lanes;
        }
        view.text_px = (em - 1.0).max(MIN_TEXT_PX);
    }
}

/// Plans both boards and aligns them. Then scales both by the same factor, so that the longer one fills the viewport.
fn boards(mut writers: [Writer<'_>; 2]) -> [Board; 2] {
    let room = writers[0].room;
    let length = |boards: &[Board; 2]| boards[0].length().max(boards[1].length());

    let mut boards = aligned(&writers);
    for share in LENGTH_SHARES {
        if length(&boards) <= room {
            break;
        }
        // Episodes that slid off either board must slide off both, so that the boards start together. Each board keeps
        // at least its last episode.
        let strips = boards.iter().flat_map(|board| &board.parts).filter(|part| part.fold() == Fold::Strip);
        let slid_off = strips.map(|strip| strip.end).fold(Key::START, Key::max);
        for writer in &mut writers {
            let first = writer.episodes.iter().find(|it| it.first() > slid_off).or(writer.episodes.last());
            writer.telling.from = first.map_or(Key::START, |it| it.first());
            writer.room = room * share;
        }
        boards = aligned(&writers);
    }

    // If time runs down, never scale down: a taller picture is better than squeezed headings.
    let least = if writers[0].stage.view.flow == Flow::TopToBottom { 1.0 } else { 0.0 };
    let factor = (room / length(&boards)).clamp(least, MAX_STRETCH);
    boards.iter_mut().for_each(|board| board.scale_to(board.length() * factor));
    boards
}

fn aligned(writers: &[Writer<'_>; 2]) -> [Board; 2] {
    let [mut old, mut new] = writers.each_ref().map(|writer| writer.board(None));
    for _ in 0..MAX_ALIGNMENT_ROUNDS {
        if [old.keep_up_with(&new), new.keep_up_with(&old)] == [false; 2] {
            break;
        }
        writers[0].space_out(&mut old, 0);
        writers[1].space_out(&mut new, 0);
    }
    [old, new]
}

impl Layout {
    /// Moves the cross of each dropped message to before the first lane that its arrow would pass. The lanes here are
    /// close together, so the cross of a message from A to C could otherwise be read as belonging to B's arrows.
    fn with_early_crosses(mut self) -> Layout {
        for arrow in self.event_layout.arrows.iter_mut().filter(|it| it.fate == FateKind::Dropped) {
            if let Some(Shaft { from, to, .. }) = Shaft::of(arrow, &self.lanes) {
                arrow.part *= (self.lanes.gap / (to.across - from.across).abs()).min(1.0);
            }
        }
        self
    }
}

impl Board {
    /// Sets lower bounds so that each mark and column border that both boards share is no earlier here than on `other`.
    /// Returns whether any of them has to move, which the next `space_out` does.
    fn keep_up_with(&mut self, other: &Board) -> bool {
        let mut moves = false;
        let mut common = Vec::new();
        for mark in self.parts.iter_mut().flat_map(|part| &mut part.marks) {
            if let Some(twin) = other.marks().find(|it| it.at == mark.at) {
                moves |= twin.x > mark.x;
                mark.least_x = twin.x.max(mark.x);
                common.push(mark.at);
            }
        }

        // Align the ends of two columns only if they have the same title and follow the same shared marks. If a shared
        // mark were before one border and after the other, marks and borders could not both line up.
        let marks_until = |end: Key| common.partition_point(|&at| at <= end);
        for (part, twin) in self.parts.iter_mut().zip(&other.parts) {
            if part.head.heading.title == twin.head.heading.title
                && marks_until(part.end) == marks_until(twin.end)
            {
                moves |= twin.to > part.to;
                part.least_to = twin.to.max(part.to);
            }
        }
        moves
    }
}
