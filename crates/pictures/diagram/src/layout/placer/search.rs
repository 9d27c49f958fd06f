//! Finds the cheapest place for one text: next to its mark, or farther off and tied to it by a leader line.

use crate::base::place::{Place, at};
use crate::base::scene::Target;
use crate::base::text::{BOLD, LEADING, widest, wrap_into};
use crate::base::view::Flow;
use crate::layout::Layout;
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::costs::{
    ARROW_THROUGH_BAR, ARROW_THROUGH_PAIR, ASTRAY, CLOSE_RIVAL, FLAW, HIDES_TEXT, LEADER_THROUGH_TEXT,
    MISTIMED, ON_LANE, OVER_LANE, OVER_OWN_ARROW, OVER_RULE, TIED, UPRIGHT_LAST, WRAPPED,
};
use crate::layout::placer::occupancy::{Kind, Obstacle, Occupancy};
use crate::layout::placer::spots::{Spot, Spots};
use crate::layout::room::LONGEST_LINE;
use crate::layout::tail::cells::BOX;
use crate::layout::texts::{About, Owner, Text, TextKind, Topic};

const MAX_LINES: usize = 10;
/// A lost message's label stands beside this last part of its arrow.
const NEAR_CROSS_EM: f64 = 2.0;

/// A sentence is wrapped rather than get wider than this, in em. It must be in sight together with its mark.
const MAX_SENTENCE_WIDTH_EM: f64 = 20.0;
/// The maximum distance by which a quorum count may begin before its event, in em. That fits five dots, but no words.
const COUNT_LEAD: f64 = 6.5;
/// The number of a group's arrows at which its label is tried.
const MAX_ARROWS: usize = 24;
/// The maximum number of *feet* to try. A foot is the point on the text's mark at which a leader line begins.
const MAX_FEET: usize = 12;
/// The amount by which any other mark must be farther from a text than its own, in px.
const RIVAL_MARK_MARGIN_PX: f64 = 0.8;
/// The clearance between the ends of a text and anything else, in px.
const END_CLEARANCE_PX: f64 = 1.5;

/// A wording, wrapped in one way.
struct Form {
    lines: Vec<String>,
    size: Area,
    cost: usize,
}

pub(super) struct Placement {
    /// The spot's cost is the total, with wrapping, obstacles and leader line.
    pub spot: Spot,
    pub lines: Vec<String>,
    pub leader: Option<Line>,
    /// The arrow that carries a label.
    pub arrow: Option<u32>,
}

pub(super) struct Search<'a> {
    pub layout: &'a Layout,
    pub occupancy: &'a Occupancy,
    pub text: &'a Text,
    pub is_sketch: bool,
    /// For a text of the last event: the range of the axis that is surely in sight. Such a text may hide optional ones.
    pub sight: Option<(f64, f64)>,
    /// Areas that the text must not overlap, such as the surroundings of other texts in its `Text::series`.
    pub shunned: Vec<Area>,
    /// A place must cost less than this.
    pub limit: usize,
    /// The longest leader line to try, roughly in em.
    pub farthest: i32,
    pub best: Option<Placement>,
}

impl Search<'_> {
    /// The cheapest place for one of the text's wordings.
    pub fn find(&mut self, wording: usize) -> Option<Placement> {
        let mut forms: Vec<Form> = Vec::new();
        for count in 1..=MAX_LINES {
            if forms.last().is_some_and(|_| forms.len() * self.per_line() >= self.limit) {
                break;
            }
            let is_narrower =
                |form: &Form| forms.last().is_none_or(|last| form.size.half.0 < last.size.half.0);
            if let Some(form) = self.form(wording, count, forms.len()).filter(is_narrower) {
                self.beside(&form);
                forms.push(form);
            }
        }
        if self.limit > TIED {
            self.tied(&forms);
        }
        self.best.take()
    }

    fn em(&self) -> f64 {
        self.layout.view.text_px
    }

    fn per_line(&self) -> usize {
        match self.text.topic {
            Topic::Stamp | Topic::Role | Topic::Count | Topic::Clock => FLAW,
            _ if self.sight.is_some() => 3 * WRAPPED,
            _ if self.is_sketch => 1,
            Topic::Sentence => 2,
            _ => WRAPPED,
        }
    }

    /// Wraps a wording into at most `count` lines. `wider` is the number of wider forms that are preferred to this one,
    /// each of which adds to its cost.
    fn form(&self, wording: usize, count: usize, wider: usize) -> Option<Form> {
        let half = self.text.size * self.em() / 2.0;
        if let Some((wide, _)) = self.text.figures.get(wording) {
            return Some(Form {
                lines: Vec::new(),
                size: Area::upright(0.0, 0.0, wide * half, BOX * half),
                cost: 0,
            });
        }

        let lines = Some(wrap_into(&self.text.wordings[wording], count))
            .filter(|lines| count == 1 || lines.last().is_some_and(|last| last != "…"))?;
        let wide =
            Some(widest(&lines)).filter(|&wide| wide < LONGEST_LINE || self.text.topic != Topic::Sentence)?;
        let high = (lines.len() as f64 - 1.0) * LEADING + 1.04;
        let weight = if self.text.is_bold { BOLD } else { 1.0 };
        let excess =
            if self.text.topic == Topic::Sentence { (wide - MAX_SENTENCE_WIDTH_EM) as usize } else { 0 };
        // A column of single words is slow to read.
        let thinness = if lines.len() > 2 { (3.0 * (1.5 * high - wide)) as usize } else { 0 };
        let size = Area::upright(0.0, 0.0, wide * weight * half, high * half);
        Some(Form { lines, size, cost: wider * self.per_line() + excess + thinness })
    }

    /// Samples at most `most` of the arrows in `places`, evenly. Returns each one's index and its line segments,
    /// clipped to the page.
    fn paths(&self, places: &[u32], most: usize) -> Vec<(u32, Vec<Line>)> {
        let flow = self.layout.view.flow;
        let (from, to) = self.occupancy.bounds.corners(flow);
        let from = self.sight.map_or(from, |sight| at(sight.0.max(from.along), from.across));
        let page = Area::between(flow, from, to);
        let path = |&index: &u32| {
            let mut lines = self.layout.path(&self.layout.event_layout.arrows[index as usize]);
            if let ([line], TextKind::LostLabel) = (&mut lines[..], self.text.kind) {
                let length = Area::point(line.from).distance(line.to);
                line.from = line.point((1.0 - NEAR_CROSS_EM * self.em() / length).max(0.0));
            }
            (index, lines.into_iter().filter_map(|line| page.clip(line)).collect())
        };
        places.iter().step_by(places.len().div_ceil(most)).map(path).collect()
    }

    fn beside(&mut self, form: &Form) {
        let flow = self.layout.view.flow;
        let mut spots =
            Spots { layout: self.layout, size: form.size, may_turn: form.lines.len() == 1, list: Vec::new() };
        let point = |place: Place| Area::point(flow.xy(place));
        match &self.text.owner {
            &Owner::Dot(dot) => {
                spots.at_dot(dot);
                self.try_all(form, &mut spots, &[point(dot)], None);
            }
            &Owner::Tick(tick) => {
                match self.text.topic {
                    Topic::Clock => spots.at_clock(tick),
                    _ => spots.at_stamp(tick),
                }
                self.try_all(form, &mut spots, &[point(tick)], None);
            }
            &Owner::Lane { from, until } => {
                spots.along_lane(from, until);
                let end = at(until.min(self.occupancy.bounds.corners(flow).1.along), from.across);
                self.try_all(form, &mut spots, &[Area::between(flow, from, end)], None);
            }
            Owner::Bars(bars) => {
                for &(one, other) in bars {
                    spots.at_bar((one, other));
                    self.try_all(form, &mut spots, &[Area::between(flow, one, other)], None);
                }
            }
            Owner::Arrows(places) => {
                for (place, path) in self.paths(places, MAX_ARROWS) {
                    if form.cost >= self.limit {
                        return;
                    }
                    // Start with the middle segment, so that the label of a curved arrow prefers the apex.
                    path.iter()
                        .cycle()
                        .skip(path.len() / 2)
                        .take(path.len())
                        .for_each(|&line| spots.at_line(line));
                    path.iter().for_each(|line| spots.at_tip(line.to));
                    let mark: Vec<Area> = path.into_iter().map(Area::along).collect();
                    self.try_all(form, &mut spots, &mark, Some(place));
                }
            }
        }
    }

    /// Drains `spots`, computes the cost of each, and keeps the cheapest placement so far.
    fn try_all(&mut self, form: &Form, spots: &mut Spots<'_>, mark: &[Area], arrow: Option<u32>) {
        for spot in spots.list.drain(..) {
            let Some(cost) = self.cost(&spot, form.cost) else { continue };
            let cost = cost
                + if spot.is_inside || self.is_along_last(&spot.area) {
                    0
                } else {
                    self.confusion(&spot.area, mark)
                };
            self.keep(form, Spot { cost, ..spot }, None, arrow);
            if cost >= FLAW
                && self.text.topic == Topic::Sentence
                && spot.area.distance(spot.foot) >= self.em()
            {
                self.try_tied(form, Spot { cost: spot.cost + TIED + 3, ..spot }, arrow);
            }
        }
    }

    fn keep(&mut self, form: &Form, spot: Spot, leader: Option<Line>, arrow: Option<u32>) {
        if spot.cost < self.limit {
            self.limit = spot.cost;
            self.best = Some(Placement { spot, lines: form.lines.clone(), leader, arrow });
        }
    }

    /// Whether this is the last message's label, lying along its heavy arrow. Thin arrows pass behind it.
    fn is_along_last(&self, area: &Area) -> bool {
        self.sight.is_some() && self.text.topic == Topic::Message && area.turn.1 != 0.0
    }

    fn is_own(&self, obstacle: &Obstacle) -> bool {
        let Owner::Arrows(places) = &self.text.owner else { return obstacle.target == self.text.target };
        let target = |&index: &u32| Some(Target::Message(self.layout.event_layout.arrows[index as usize].id));
        places.iter().any(|index| target(index) == obstacle.target)
    }

    /// The cost of a spot and all that it covers, plus `more`. `None` if it is no better than the best so far.
    fn cost(&self, spot: &Spot, more: usize) -> Option<usize> {
        let flow = self.layout.view.flow;
        let hidden = self.sight.map_or(0.0, |(first, last)| {
            let (from, to) = spot.area.corners(flow);
            (first - from.along).max(to.along - last)
        });
        let is_upright_last =
            self.sight.is_some() && self.text.topic == Topic::Message && !self.is_along_last(&spot.area);
        let is_on_wrong_side =
            self.text.is_paired && (spot.area.y > spot.foot.1) != (self.text.topic == Topic::Stamp);
        let cost = spot.cost
            + more
            + ASTRAY * usize::from(self.is_astray(spot))
            + MISTIMED * usize::from(self.is_mistimed(spot))
            + UPRIGHT_LAST * usize::from(is_upright_last)
            + FLAW * usize::from(is_on_wrong_side)
            + (hidden / self.em()).ceil() as usize;
        if cost >= self.limit
            || !self.occupancy.bounds.holds(&spot.area)
            || self.shunned.iter().any(|shunned| shunned.overlaps(&spot.area))
        {
            return None;
        }

        let cost_of = |obstacle: &Obstacle| match obstacle.kind {
            Kind::Lane | Kind::Rule | Kind::Arrow if self.is_along_last(&spot.area) => 1,
            Kind::Lane => self.cost_of_lane(&spot.area),
            Kind::Rule if spot.is_inside => 0,
            Kind::Rule if self.is_sketch || flow == Flow::TopToBottom && spot.area.turn.0 > 0.9 => {
                2 * OVER_RULE
            }
            Kind::Rule => OVER_RULE,
            Kind::Leader => LEADER_THROUGH_TEXT,
            Kind::Arrow if obstacle.target.is_some() && self.is_own(obstacle) => OVER_OWN_ARROW,
            Kind::Arrow if spot.is_inside => ARROW_THROUGH_BAR,
            Kind::Arrow if self.text.is_paired => ARROW_THROUGH_PAIR,
            Kind::Bar if spot.is_inside && self.is_own(obstacle) => 0,
            Kind::Arrow | Kind::Bar | Kind::Dot | Kind::Mark => FLAW,
            Kind::OptionalText if self.sight.is_some() => HIDES_TEXT * usize::from(!self.is_own(obstacle)),
            Kind::OptionalText | Kind::Text => usize::MAX,
        };
        Some(
            cost + self.occupancy.cost(
                &spot.area.padded(END_CLEARANCE_PX, 0.0),
                self.limit - cost,
                &cost_of,
            )?,
        )
    }

    /// Whether the spot would make a quorum count begin more than `COUNT_LEAD` before its event.
    fn is_astray(&self, spot: &Spot) -> bool {
        let lead = spot.foot.0 - (spot.area.x - spot.area.half.0);
        let is_early = self.layout.view.flow == Flow::LeftToRight && lead > COUNT_LEAD * self.em();
        self.text.topic == Topic::Count && is_early
    }

    /// Whether the spot's middle lies outside `Text::during`. Applies only to a focus or a story. In a diagram of all
    /// messages, keeping the lanes clear matters more.
    fn is_mistimed(&self, spot: &Spot) -> bool {
        let (from, to) = self.text.during;
        self.layout.window().is_some()
            && !(from - END_CLEARANCE_PX..=to + END_CLEARANCE_PX)
                .contains(&self.layout.view.flow.place(spot.area.x, spot.area.y).along)
    }

    fn cost_of_lane(&self, area: &Area) -> usize {
        let flow = self.layout.view.flow;
        let is_parallel = flow.place(area.turn.0, area.turn.1).along.abs() > 0.95;
        // On a phone, hardly any word fits between two vertical lanes, so covering a lane costs little there.
        let are_narrow =
            flow == Flow::TopToBottom && self.layout.lanes.gap < 6.5 * self.em() && !self.is_sketch;
        match self.text.owner {
            _ if is_parallel => ON_LANE,
            _ if are_narrow => OVER_RULE,
            Owner::Lane { .. } => 2 * ON_LANE,
            _ => OVER_LANE,
        }
    }

    /// The cost of other marks that a reader could take for the text's own `mark`.
    fn confusion(&self, area: &Area, mark: &[Area]) -> usize {
        let is_rivalled = |area: &Area, margin: f64| {
            let own = mark.iter().map(|piece| area.distance_to(piece)).fold(f64::INFINITY, f64::min);
            self.has_rival(area, own + margin)
        };
        // Readers match a timestamp to a dot by its middle.
        if self.text.topic == Topic::Stamp
            && is_rivalled(&Area::point((area.x, area.y)), RIVAL_MARK_MARGIN_PX)
        {
            FLAW
        } else if !is_rivalled(area, self.em() * if self.text.topic == Topic::Message { 1.1 } else { 0.6 }) {
            0
        } else if is_rivalled(area, RIVAL_MARK_MARGIN_PX) {
            FLAW
        } else {
            CLOSE_RIVAL
        }
    }

    fn has_rival(&self, area: &Area, reach: f64) -> bool {
        let is_near =
            |obstacle: &Obstacle| self.rival(obstacle).is_some_and(|rival| area.distance_to(&rival) < reach);
        self.occupancy.any(&area.padded(reach, reach), &is_near)
    }

    /// If a reader could mistake `obstacle` for the text's own mark, returns the area from which to measure its
    /// distance to the text.
    fn rival(&self, obstacle: &Obstacle) -> Option<Area> {
        let flow = self.layout.view.flow;
        let area = obstacle.area;
        let middle = flow.place(area.x, area.y);
        let is_rival = match (obstacle.kind, &self.text.owner, &self.text.about) {
            (Kind::Mark, Owner::Arrows(_), _) => {
                matches!(obstacle.target, Some(Target::Message(_))) && !self.is_own(obstacle)
            }
            (Kind::Arrow, Owner::Arrows(_), _) | (Kind::Bar, Owner::Bars(_), _) => !self.is_own(obstacle),
            (Kind::Dot, &Owner::Dot(dot) | &Owner::Tick(dot), About::Event(..)) => dot != middle,
            (Kind::Dot, Owner::Lane { from, .. }, About::Event(..)) => {
                // A role label next to an earlier event of its own lane would suggest that the role changed there.
                from.across != middle.across
                    || self.text.topic == Topic::Role && middle.along < from.along - 1.0
            }
            (Kind::Lane, Owner::Lane { from, .. } | Owner::Tick(from), _)
                if self.text.topic != Topic::Count =>
            {
                flow == Flow::LeftToRight && (from.across - middle.across).abs() > self.layout.lanes.gap / 2.0
            }
            // A call's label on the next lane would read as that client's.
            (Kind::Lane, Owner::Bars(bars), About::Call { .. }) => {
                flow == Flow::LeftToRight && middle.across > bars[0].1.across
            }
            _ => false,
        };
        is_rival.then_some(if obstacle.kind == Kind::Dot { Area::point((area.x, area.y)) } else { area })
    }

    /// The points at which a leader line could begin, each with its arrow and its cost.
    fn feet(&self) -> Vec<((f64, f64), Option<u32>, usize)> {
        let flow = self.layout.view.flow;
        let lines: Vec<(Line, Option<u32>)> = match &self.text.owner {
            &Owner::Dot(from) | &Owner::Tick(from) | &Owner::Lane { from, .. } => {
                return vec![(flow.xy(from), None, 0)];
            }
            Owner::Bars(bars) => {
                let spine = |&(one, other): &(Place, Place)| {
                    let [from, to] =
                        [one, other].map(|end| flow.xy(at(end.along, (one.across + other.across) / 2.0)));
                    (Line { from, to }, None)
                };
                bars.iter().map(spine).collect()
            }
            Owner::Arrows(places) => {
                let paths = self.paths(places, MAX_FEET / 2).into_iter();
                paths
                    .filter_map(|(place, path)| {
                        Some((*path.get(path.len().checked_sub(1)? / 2)?, Some(place)))
                    })
                    .collect()
            }
        };

        // Prefer to begin the leader line far from other marks, so that it is clear which mark it points to.
        let crowding = |foot: (f64, f64)| {
            let point = Area::point(foot);
            let rivals =
                [0.15, 0.4, 0.8].into_iter().filter(|em| self.has_rival(&point, em * self.em())).count();
            3 * (rivals + usize::from(self.occupancy.any(&point, &|obstacle| !self.is_own(obstacle))))
        };
        let feet = [0.55, 0.3, 0.75, 0.15, 0.42, 0.86].into_iter().flat_map(|part| {
            lines.iter().map(move |&(line, arrow)| (line.point(part), arrow, crowding(line.point(part))))
        });
        feet.take(MAX_FEET).collect()
    }

    /// Tries positions that need a leader line, in growing squares around each point at which that line could begin.
    fn tied(&mut self, forms: &[Form]) {
        let feet = self.feet();
        let (wide, high) = self.occupancy.bounds.half;
        let farthest = ((2.0 * wide.max(high) / self.em()) as i32).min(self.farthest);
        for ring in 2..farthest {
            let steps = (-ring..ring).step_by(1 + ring as usize * feet.len() / 24);
            for (dx, dy) in steps.flat_map(|n| [(n, -ring), (ring, n), (-n, ring), (-ring, -n)]) {
                if TIED + ring as usize >= self.limit {
                    return;
                }
                let [dx, dy, ring] = [dx, dy, ring].map(f64::from);
                let length = TIED + (dx * dx + dy * dy).sqrt().ceil() as usize;
                for form in forms {
                    for &(foot, arrow, crowding) in &feet {
                        let x = foot.0 + dx * (self.em() * 0.8 + form.size.half.0 / ring);
                        let y = foot.1 + dy * (self.em() * 0.8 + form.size.half.1 / ring);
                        let spot = Spot {
                            area: Area { x, y, ..form.size },
                            foot,
                            cost: length + crowding,
                            is_inside: false,
                        };
                        self.try_tied(form, spot, arrow);
                    }
                }
            }
        }
    }

    fn try_tied(&mut self, form: &Form, spot: Spot, arrow: Option<u32>) {
        let Some(cost) = self.cost(&spot, form.cost) else { return };
        let Area { x, y, half, .. } = spot.area.padded(2.0, 1.0);
        let to = (spot.foot.0.clamp(x - half.0, x + half.0), spot.foot.1.clamp(y - half.1, y + half.1));
        let leader = Line { from: spot.foot, to };

        let cost_of = |obstacle: &Obstacle| match obstacle.kind {
            Kind::Text | Kind::OptionalText => LEADER_THROUGH_TEXT,
            _ if obstacle.area.distance(spot.foot) < 1.0 => 0,
            Kind::Dot | Kind::Leader => 3,
            Kind::Lane if matches!(self.text.topic, Topic::Fault | Topic::Role) => OVER_LANE,
            Kind::Arrow | Kind::Bar => 1,
            _ => 0,
        };
        // A leader that runs along a lane is hard to see.
        let way = self.layout.view.flow.place(to.0 - spot.foot.0, to.1 - spot.foot.1);
        let is_on_lane = way.across.abs() < self.em() / 2.0 && matches!(self.text.about, About::Event(..));
        if let Some(crossed) = self.occupancy.cost(&Area::along(leader), self.limit - cost, &cost_of) {
            let cost = cost + crossed + usize::from(is_on_lane) * OVER_LANE;
            self.keep(form, Spot { cost, ..spot }, Some(leader), arrow);
        }
    }
}
