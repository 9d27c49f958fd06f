//! Orders the spans of each lane so that no span comes before its causes.
//!
//! Start times alone can contradict parents and links: clocks are coarse, and one lane may stand for several hosts whose clocks
//! differ. Each lane keeps the order of its times, except where that would close a cycle.

use lightcone_sim::pauses;

use super::Span;

/// An order of all spans in which causes come first.
pub(super) struct Order {
    pub ranks: Vec<u32>,
    /// The number of spans placed ahead of an earlier-starting span on their lane.
    pub moved: usize,
}

/// The rank of a span that is not placed yet.
const UNPLACED_RANK: u32 = u32::MAX;

/// Orders spans that are sorted by lane and time. If the causes themselves form a cycle, one of them ends up after its effect.
pub(super) async fn order(spans: &[Span], causes: &[(u32, u32)], pause: &impl AsyncFn()) -> Order {
    let mut sorter = Sorter::new(spans, causes);
    let mut first = 0;
    loop {
        while let Some(lane) = sorter.unblocked.pop() {
            while let Some(head) = sorter.head(lane).filter(|&head| sorter.waits_for(head).is_none()) {
                sorter.place(head);
                pauses::after(sorter.placed as usize, pause).await;
            }
        }
        while sorter.order.ranks.get(first).is_some_and(|&rank| rank != UNPLACED_RANK) {
            first += 1;
        }
        let Some(span) = spans.get(first) else { return sorter.order };
        sorter.break_cycle(span.lane);
    }
}

struct Sorter<'a> {
    spans: &'a [Span],
    /// Each span's causes. Those already placed are removed lazily.
    causes: Vec<Vec<u32>>,
    effects: Vec<Vec<u32>>,
    /// For each lane, an index before which all its spans are placed.
    heads: Vec<u32>,
    /// Lanes whose first unplaced span may be ready.
    unblocked: Vec<u32>,
    /// Spans whose causes `break_cycle` has begun to place.
    is_visited: Vec<bool>,
    placed: u32,
    order: Order,
}

impl<'a> Sorter<'a> {
    fn new(spans: &'a [Span], edges: &[(u32, u32)]) -> Sorter<'a> {
        let (mut causes, mut effects) = (vec![Vec::new(); spans.len()], vec![Vec::new(); spans.len()]);
        for &(from, to) in edges {
            causes[to as usize].push(from);
            effects[from as usize].push(to);
        }
        let lanes = 0..spans.last().map_or(0, |span| span.lane + 1);
        let heads = lanes.clone().map(|lane| spans.partition_point(|span| span.lane < lane) as u32).collect();
        let order = Order { ranks: vec![UNPLACED_RANK; spans.len()], moved: 0 };
        let is_visited = vec![false; spans.len()];
        Sorter { spans, causes, effects, heads, unblocked: lanes.collect(), is_visited, placed: 0, order }
    }

    /// Returns a lane's first unplaced span.
    fn head(&mut self, lane: u32) -> Option<u32> {
        let head = &mut self.heads[lane as usize];
        while self.spans.get(*head as usize)?.lane == lane {
            if self.order.ranks[*head as usize] == UNPLACED_RANK {
                return Some(*head);
            }
            *head += 1;
        }
        None
    }

    fn waits_for(&mut self, span: u32) -> Option<u32> {
        let causes = &mut self.causes[span as usize];
        while causes.pop_if(|cause| self.order.ranks[*cause as usize] != UNPLACED_RANK).is_some() {}
        causes.last().copied()
    }

    fn place(&mut self, span: u32) {
        self.order.ranks[span as usize] = self.placed;
        self.placed += 1;
        let effects = self.effects[span as usize].iter();
        self.unblocked.extend(effects.map(|&effect| self.spans[effect as usize].lane));
    }

    /// Called when all lanes are blocked. Follows the dependencies from `lane` to a cycle, then places the head of a
    /// lane on that cycle, causes first.
    fn break_cycle(&mut self, mut lane: u32) {
        let mut passed = std::collections::BTreeSet::new();
        while passed.insert(lane) {
            let cause = self.head(lane).and_then(|head| self.waits_for(head));
            lane = cause.map_or(lane, |cause| self.spans[cause as usize].lane);
        }
        let mut start = self.head(lane);
        // If two spans name each other as causes, place the earlier one first, so that the later one's link is
        // honoured.
        if let Some((span, cause)) = start.and_then(|span| Some((span, self.waits_for(span)?))) {
            let is_later = self.spans[cause as usize].at > self.spans[span as usize].at;
            if is_later && self.waits_for(cause) == Some(span) {
                start = Some(cause);
            }
        }
        let mut path = Vec::from_iter(start);
        while let Some(&span) = path.last() {
            self.is_visited[span as usize] = true;
            match self.waits_for(span) {
                Some(cause) if self.is_visited[cause as usize] => drop(self.causes[span as usize].pop()),
                Some(cause) => path.push(cause),
                None => {
                    let Span { lane, at, .. } = self.spans[span as usize];
                    let is_early = self.head(lane).is_some_and(|head| self.spans[head as usize].at < at);
                    self.order.moved += usize::from(is_early);
                    self.place(span);
                    self.unblocked.push(lane);
                    path.pop();
                }
            }
        }
    }
}
