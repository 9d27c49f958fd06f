//! Places the queueing and service time of the calls in focus as bars beside the servers' lanes.

use lightcone_sim::{NodeId, Ns};

use crate::base::text::{bold_width, brief};
use crate::content::focus::Stay;
use crate::layout::Layout;
use lightcone_sim::sorted::Set;

/// The preferred height of a row of bars (`ROW_HEIGHT_EM`) and the minimum that fits text (`MIN_ROW_HEIGHT_EM`), in em.
const ROW_HEIGHT_EM: f64 = 1.55;
const MIN_ROW_HEIGHT_EM: f64 = 1.25;

#[derive(Debug)]
pub(crate) struct PlacedStay<'a> {
    pub stay: &'a Stay,
    /// The positions of `stay.times` along the axis.
    pub xs: [f64; 4],
    /// The across coordinate of the bar's centre. `half` is half its height.
    pub middle: f64,
    pub half: f64,
    pub labels: Vec<Label>,
    /// The (start, end) along the axis, including labels.
    pub reach: (f64, f64),
}

#[derive(Debug)]
pub(crate) struct Label {
    pub text: String,
    pub start: f64,
    /// The part of the bar that it describes, along the axis.
    pub range: (f64, f64),
    /// Whether the label lies on the solid part of the bar, which shows service time.
    pub is_on_work: bool,
    /// The time from which the label may be shown.
    pub known: Ns,
}

impl Layout {
    pub(crate) fn stays(&self) -> Vec<PlacedStay<'_>> {
        let Some(focus) = self.folds.focus.as_ref().filter(|_| !self.is_overview()) else {
            return Vec::new();
        };
        let mut all = Vec::new();
        for &node in self.lanes.shown() {
            let together = self.lanes.together(node);
            let here = focus.stays.iter().filter(|stay| together.contains(&stay.begin.node));
            let mut placed: Vec<PlacedStay<'_>> = here.filter_map(|stay| self.along(stay)).collect();
            // A label that does not fit into its bar stands once on a lane.
            let mut said = Set::new();
            for stay in &mut placed {
                stay.labels.retain(|label| label.is_on_work || said.insert(label.text.clone()));
            }
            self.stack(node, &mut placed);
            all.extend(placed);
        }
        all
    }

    fn along<'a>(&self, stay: &'a Stay) -> Option<PlacedStay<'a>> {
        let lane = self.nodes.index(stay.begin.node)?;
        let from = self.event_layout.event(lane, stay.begin.index)?;
        let to = self.event_layout.event(lane, stay.end.index)?.max(from + 2.0);
        let xs = stay.times.map(|time| match time {
            _ if time == stay.times[0] => from,
            _ if time == stay.times[3] => to,
            _ => self.event_layout.axis.x_on(lane, (time, 0)).clamp(from, to),
        });
        let labels = self.labels(stay, xs);
        let wide = |label: &Label| bold_width(&label.text, self.view.text_px);
        let reach = labels
            .iter()
            .fold((from, to), |(from, to), label| (from.min(label.start), to.max(label.start + wide(label))));
        Some(PlacedStay { stay, xs, middle: 0.0, half: 0.0, labels, reach })
    }

    /// Labels the waiting and working parts of a bar. Text that does not fit inside goes after the bar, or else before
    /// it.
    fn labels(&self, stay: &Stay, xs: [f64; 4]) -> Vec<Label> {
        let (text, air) = (self.view.text_px, self.view.text_px * 0.4);
        let (first, last) = self.window().unwrap_or((0.0, self.length()));
        let last = last.min(self.horizon());
        let (mut labels, mut rest, mut known) = (Vec::new(), Vec::new(), Ns::ZERO);
        for (part, verb, span) in [(0, "waits", stay.served.waited), (1, "works", stay.served.worked)] {
            if span == Ns::ZERO || xs[part] > last {
                continue;
            }
            // If the future is hidden, show a duration only once it has elapsed.
            let mut since = stay.times[part + usize::from(self.view.hide_future)];
            let mut words = format!("{verb} {}", brief(span));
            match self.hidden_after() {
                Some(end) if end < stay.times[part] => continue,
                Some(end) if end < since => (words, since) = (format!("{verb} …"), stay.times[part]),
                _ => {}
            }
            let start = xs[part].max(first) + air;
            if start + bold_width(&words, text) + air <= xs[part + 1].min(last) {
                labels.push(Label {
                    text: words,
                    start,
                    range: (xs[part], xs[part + 1]),
                    is_on_work: part == 1,
                    known: since,
                });
            } else {
                rest.push(words);
                known = since;
            }
        }
        let words = rest.join(", ");
        let wide = bold_width(&words, text);
        let behind = if stay.times[2] < stay.times[3] && xs[2] + air + wide < xs[3] { xs[2] } else { xs[3] };
        let edge = self.window().map_or(self.length(), |window| window.1);
        let fits = |&start: &f64| !words.is_empty() && start >= first && start + wide <= edge;
        let start = [behind.min(last) + air, xs[0] - air - wide].into_iter().find(fits);
        labels.extend(start.map(|start| Label {
            text: words,
            start,
            range: (xs[0], behind),
            is_on_work: false,
            known,
        }));
        labels
    }

    /// Assigns overlapping bars to rows on both sides of the lane. If there are too many rows, those above (or left of)
    /// the lane keep their labels, and the rest are squeezed in on the other side without labels.
    fn stack(&self, node: NodeId, stays: &mut [PlacedStay<'_>]) {
        let (text, across) = (self.view.text_px, self.lanes.across(node).unwrap_or(0.0));
        let (air, room) = (text * 0.35, (self.lanes.gap / 2.0 - text * 0.35).max(text * MIN_ROW_HEIGHT_EM));
        let rows = rows_of(stays.iter().map(|stay| (stay.reach.0, stay.reach.1 + air)));
        let count = rows.iter().max().map_or(0, |last| last + 1);
        let before = count.div_ceil(2).min((room / (text * MIN_ROW_HEIGHT_EM) + 0.01) as usize);
        for (stay, row) in stays.iter_mut().zip(rows) {
            let side = if row < before { before } else { count - before };
            let pitch = (room / side as f64).min(text * ROW_HEIGHT_EM);
            if row >= before && side > before {
                (stay.labels, stay.reach) = (Vec::new(), (stay.xs[0], stay.xs[3]));
            }
            let down = row as f64 - before as f64 + 0.5;
            (stay.middle, stay.half) = (across + down * pitch + air * down.signum(), pitch * 0.44);
        }
    }
}

/// Assigns each interval to the first free row.
fn rows_of(intervals: impl Iterator<Item = (f64, f64)>) -> Vec<usize> {
    let mut ends: Vec<f64> = Vec::new();
    let row = |(from, to)| {
        let row = ends.iter().position(|&end| end <= from).unwrap_or(ends.len());
        ends.resize(ends.len().max(row + 1), to);
        ends[row] = to;
        row
    };
    intervals.map(row).collect()
}
