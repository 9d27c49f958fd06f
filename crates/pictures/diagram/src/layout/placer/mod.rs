//! Places all texts of a page by priority, each once, and returns the required ones that found no place.

pub(crate) mod costs;
pub(crate) mod nearby;
mod obstacles;
pub(crate) mod occupancy;
mod search;
mod spots;

use std::rc::Rc;

use lightcone_sim::Session;

use crate::base::place::{PlacedText, at};
use crate::base::scene::Anchor;
use crate::base::text::LEADING;
use crate::base::view::Flow;
use crate::layout::Layout;
use crate::layout::geometry::{Area, Line};
use crate::layout::placer::costs::{
    FLAW, TIED, TOO_MUCH_IF_OPTIONAL, TOO_MUCH_IF_REQUIRED, TOO_MUCH_IF_WANTED,
};
use crate::layout::placer::occupancy::{Kind, Occupancy};
use crate::layout::placer::search::{Placement, Search};
use crate::layout::texts::{About, Need, Owner, Text, TextKind, Topic};
use lightcone_sim::sorted;

/// The padding along and across a text, in em, so that two texts do not read as one.
const AIR: (f64, f64) = (0.4, 0.2);

/// After this many texts without a good place, a page counts as full, and long searches are not worth their time.
pub(crate) const FULL: usize = 8;
/// The maximum length of a leader line, in em. `NEAR` replaces `FAR` on a full page, and for the last event's texts,
/// which are placed again at each step.
const FAR: i32 = 50;
const NEAR: i32 = 10;

/// The number of wordings to try, and the cost that a place must stay under.
type Effort = (usize, usize);

/// The rounds of placement. Each returns the effort to spend on a text that is still unplaced, or `None` to skip it.
/// Texts that fit right at their marks go before those that need a leader line, which can stand anywhere. Sentences go
/// early even so, because they need the largest gaps.
const ROUNDS: [fn(&Text) -> Option<Effort>; 5] = [
    |text| (text.kind == TextKind::Violation).then_some((1, 3 * TIED)),
    |text| text.is_required().then_some((1, TIED)),
    |text| (text.topic == Topic::Sentence).then_some((1, FLAW)),
    |text| (text.need == Need::Wanted).then_some((1 + usize::from(text.topic == Topic::Count), TIED)),
    |text| Some((usize::MAX, limit(text))),
];

/// A text with its place.
#[derive(Clone, Debug)]
pub(crate) struct Caption {
    pub text: Text,
    /// The index of the wording that fits.
    pub wording: usize,
    pub lines: Vec<PlacedText>,
    pub area: Area,
    pub leader: Option<Line>,
    /// Whether the text stands in its own bar.
    pub is_inside: bool,
    pub cost: usize,
}

#[derive(Debug)]
pub(crate) struct Page {
    pub captions: Vec<Caption>,
    /// The required texts that found no place.
    pub unplaced: Vec<Text>,
    occupancy: Rc<Occupancy>,
}

/// Places the page `span` of one run, or of several that are drawn over each other. Each text comes with the index of
/// its run. Returns a page for each run.
pub(crate) fn place(
    runs: &[(&Layout, &dyn Session)],
    texts: &[(usize, Text)],
    span: (f64, f64),
) -> Vec<Page> {
    let Layout { view, lanes, .. } = runs[0].0;
    // The margins hold the axis and the playhead's time, which is wide when time runs down.
    let [near, far] =
        if view.flow == Flow::LeftToRight { [-0.3, 0.3] } else { [0.2, 0.6] }.map(|em| em * view.text_px);
    let bounds =
        Area::between(view.flow, at(span.0 + 2.0, lanes.from + near), at(span.1 - 2.0, lanes.to + far));
    let mut placer = Placer {
        runs,
        occupancy: Occupancy::new(bounds),
        captions: vec![Vec::new(); runs.len()],
        setbacks: 0,
    };
    for &(layout, session) in runs {
        obstacles::enter(&mut placer.occupancy, layout, session, span);
    }

    // Among equals, place the labels with the fewest arrows first, since they have the fewest spots to choose from.
    let choice = |text: &Text| match &text.owner {
        Owner::Arrows(places) if text.is_required() => places.len(),
        _ => 0,
    };
    let mut order: Vec<usize> = (0..texts.len()).collect();
    sorted::sort_by_key(&mut order, |&index| {
        (texts[index].1.need, texts[index].1.topic, choice(&texts[index].1))
    });

    for round in ROUNDS {
        order
            .retain(|&index| !round(&texts[index].1).is_some_and(|effort| placer.put(&texts[index], effort)));
    }

    let mut unplaced = vec![Vec::new(); runs.len()];
    for (run, text) in order.into_iter().map(|index| &texts[index]).filter(|(_, text)| text.is_required()) {
        unplaced[*run].push(text.clone());
    }
    let occupancy = Rc::new(placer.occupancy);
    let pages = placer.captions.into_iter().zip(unplaced);
    pages.map(|(captions, unplaced)| Page { captions, unplaced, occupancy: occupancy.clone() }).collect()
}

/// A text's place must cost less than this.
fn limit(text: &Text) -> usize {
    match text.need {
        Need::Required => TOO_MUCH_IF_REQUIRED,
        Need::Wanted => TOO_MUCH_IF_WANTED,
        Need::Optional if text.topic == Topic::Repeat && matches!(text.owner, Owner::Bars(_)) => 1,
        Need::Optional if matches!(text.topic, Topic::Repeat | Topic::Clock) => 3,
        Need::Optional => TOO_MUCH_IF_OPTIONAL,
    }
}

struct Placer<'a> {
    runs: &'a [(&'a Layout, &'a dyn Session)],
    occupancy: Occupancy,
    /// By run.
    captions: Vec<Vec<Caption>>,
    /// The number of long searches that found no good place.
    setbacks: usize,
}

impl Placer<'_> {
    /// Places the longest of a text's first `wordings` that costs less than `limit`. Returns whether one did.
    fn put(&mut self, &(run, ref text): &(usize, Text), (wordings, limit): Effort) -> bool {
        let (layout, session) = self.runs[run];
        let em = layout.view.text_px;
        let placed = &self.captions[run];
        if placed.iter().any(|caption| caption.labels_an_arrow_of(text)) {
            return true;
        }

        let mut shunned = Vec::new();
        if let Some((series, apart)) = text.series.as_ref().filter(|_| !text.is_required()) {
            let is_alike =
                |caption: &&Caption| caption.text.series.as_ref().is_some_and(|(other, _)| other == series);
            shunned.extend(
                placed.iter().filter(is_alike).map(|caption| caption.area.padded(apart * em, apart * em)),
            );
        }

        let is_sketch = session.trace().is_sketch();
        let mut search = Search {
            layout,
            occupancy: &self.occupancy,
            text,
            is_sketch,
            sight: None,
            shunned,
            limit,
            farthest: if self.setbacks < FULL { FAR } else { NEAR },
            best: None,
        };
        let found =
            (0..text.wordings.len().min(wordings)).find_map(|wording| Some((wording, search.find(wording)?)));
        self.setbacks += usize::from(search.limit >= FLAW);
        let Some((wording, placement)) = found else { return false };

        self.enter(run, Caption::new(layout, text.clone(), wording, placement));
        true
    }

    fn enter(&mut self, run: usize, caption: Caption) {
        let kind = if caption.text.is_required() { Kind::Text } else { Kind::OptionalText };
        self.occupancy.add(kind, caption.with_air(self.runs[run].0.view.text_px), caption.text.target);
        if let Some(leader) = caption.leader {
            self.occupancy.add(Kind::Leader, Area::along(leader), None);
        }
        self.captions[run].push(caption);
    }
}

impl Page {
    /// Finds a place for a text of the last event, preferably within `sight`. It may hide optional texts, but nothing in
    /// `taken`. The page itself stays as it is.
    pub fn squeeze_in(
        &self,
        layout: &Layout,
        text: &Text,
        sight: (f64, f64),
        taken: Vec<Area>,
        limit: usize,
    ) -> Option<Caption> {
        let occupancy = &self.occupancy;
        let mut search = Search {
            layout,
            occupancy,
            text,
            is_sketch: false,
            sight: Some(sight),
            shunned: taken,
            limit,
            farthest: NEAR,
            best: None,
        };
        Some(Caption::new(layout, text.clone(), 0, search.find(0)?))
    }
}

impl Caption {
    /// Positions the text's lines within their area, aligned to the side that faces the mark.
    fn new(
        layout: &Layout,
        text: Text,
        wording: usize,
        Placement { spot, lines, leader, arrow }: Placement,
    ) -> Caption {
        let area = spot.area;
        let (cos, sin) = area.turn;
        let (along, anchor) =
            match ((area.x - spot.foot.0) * cos + (area.y - spot.foot.1) * sin) / area.half.0 {
                0.8.. => (-area.half.0, Anchor::Start),
                ..-0.8 => (area.half.0, Anchor::End),
                _ => (0.0, Anchor::Middle),
            };

        let size = text.size * layout.view.text_px;
        let line = |(row, content): (usize, String)| {
            let down = size * (0.86 + LEADING * row as f64) - area.half.1;
            PlacedText {
                x: area.x + along * cos - down * sin,
                y: area.y + along * sin + down * cos,
                anchor,
                rotate: sin.atan2(cos).to_degrees(),
                ..PlacedText::unplaced(content, size, text.is_bold)
            }
        };
        let lines = lines.into_iter().enumerate().map(line).collect();
        let text = arrow.into_iter().fold(text, |text, place| text.on_arrow(layout, place));
        Caption { text, wording, lines, area, leader, is_inside: spot.is_inside, cost: spot.cost }
    }

    pub(crate) fn with_air(&self, em: f64) -> Area {
        self.area.padded(AIR.0 * em, AIR.1 * em)
    }

    pub(crate) fn labels_an_arrow_of(&self, text: &Text) -> bool {
        matches!((&self.text.about, &text.owner), (About::Arrow(place), Owner::Arrows(places)) if places.contains(place))
    }
}
