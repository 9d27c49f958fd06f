//! Computes a total order and times for logged events, consistent with happens-before.

use crate::recorded::events::{LoggedEvent, Message, STEP};
use crate::validate::BadScenario;
use crate::{Ns, pauses};

pub(super) struct Order {
    pub events: Vec<(u32, Ns)>,
    pub is_timed: bool,
    /// The total forward correction of each lane's clock, in ns.
    pub moved: Vec<u64>,
    pub shifts: Vec<Shift>,
}

/// A clock correction: starting at `from`, the lane's clock lagged by `by`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Shift {
    pub lane: u16,
    pub from: Ns,
    pub by: Ns,
}

/// The smallest change in a clock's lag that is recorded, in ns. Smaller ones would not be visible.
const MIN_SHIFT: u64 = 1_000_000;

/// The maximum number of rounds in the search for constant clock offsets.
const MAX_OFFSET_ROUNDS: usize = 64;

impl Order {
    pub async fn of(
        lanes: usize,
        logged: &[LoggedEvent<'_>],
        messages: &[Message],
        pause: &impl AsyncFn(),
    ) -> Result<Order, BadScenario> {
        let causes = Causes::of(lanes, logged, messages);
        pause().await;
        let levels = causes.levels(messages, pause).await?;
        let mut by_level: Vec<u32> = (0..logged.len() as u32).collect();
        by_level.sort_by_key(|&event| levels[event as usize]);
        pause().await;
        let times: Option<Vec<u64>> = logged.iter().map(|event| event.at).collect();
        let Some(times) = times.filter(|times| !times.is_empty()) else {
            // Keep the file's order if it is causal; otherwise sort by Lamport time.
            let in_file = messages.iter().all(|(from, to)| from < to);
            let events = if in_file { (0..logged.len() as u32).collect() } else { by_level };
            let events = events.into_iter().zip(1..).map(|(event, index)| (event, Ns(STEP.0 * index)));
            let (moved, shifts) = (vec![0; lanes], Vec::new());
            return Ok(Order { events: events.collect(), is_timed: false, moved, shifts });
        };
        let first = times.iter().copied().min().unwrap_or(0);
        let times: Vec<u64> = times.into_iter().map(|at| at - first).collect();
        let offsets = offsets(lanes, logged, messages, &times);
        pause().await;
        let (settled, behind, moved) = causes.settle(&by_level, logged, (&times, offsets), pause).await;
        let first = settled.iter().map(|&(at, _)| at).min().unwrap_or(0);
        let mut events = by_level;
        events.sort_by_key(|&event| settled[event as usize]);
        pause().await;
        let mut next = 0;
        let one_by_one = events.into_iter().map(|event| {
            let at = (settled[event as usize].0 - first).max(next);
            next = at.saturating_add(1);
            (event, Ns(at))
        });
        let events: Vec<(u32, Ns)> = one_by_one.collect();
        let shifts = shifts(lanes, &events, logged, &behind);
        Ok(Order { events, is_timed: true, moved, shifts })
    }
}

/// Condenses the clock lag at each event into a list of changes.
fn shifts(lanes: usize, events: &[(u32, Ns)], logged: &[LoggedEvent<'_>], behind: &[u64]) -> Vec<Shift> {
    let mut known = vec![None; lanes];
    let news = events.iter().filter_map(|&(event, at)| {
        let (lane, by) = (logged[event as usize].lane, behind[event as usize]);
        let before = &mut known[lane as usize];
        let is_new = before.map_or(by > 0, |before: u64| by >= before.saturating_add(MIN_SHIFT));
        // A clock that lags at its first event is assumed to lag from the start.
        let from = if before.is_none() { Ns::ZERO } else { at };
        *before = Some(if is_new { by } else { before.unwrap_or(0) });
        is_new.then_some(Shift { lane: lane as u16, from, by: Ns(by) })
    });
    let mut shifts: Vec<Shift> = news.collect();
    shifts.sort_by_key(|shift| (shift.from, shift.lane));
    shifts
}

/// Finds a constant offset for each lane so that no message arrives before it was sent. Returns zeros if the search
/// does not converge.
fn offsets(lanes: usize, logged: &[LoggedEvent<'_>], messages: &[Message], times: &[u64]) -> Vec<u64> {
    let mut behind = std::collections::BTreeMap::new();
    for &(from, to) in messages {
        let pair = (logged[from as usize].lane as usize, logged[to as usize].lane as usize);
        if pair.0 == pair.1 {
            continue;
        }
        let by = i128::from(times[from as usize]) - i128::from(times[to as usize]);
        let most = behind.entry(pair).or_insert(by);
        *most = by.max(*most);
    }
    let mut offsets = vec![0u64; lanes];
    for _ in 0..MAX_OFFSET_ROUNDS {
        let mut is_settled = true;
        for (&(from, to), &by) in &behind {
            let least = u64::try_from(i128::from(offsets[from]) + by).unwrap_or(0);
            if offsets[to] < least {
                offsets[to] = least;
                is_settled = false;
            }
        }
        if is_settled {
            return offsets;
        }
    }
    vec![0; lanes]
}

/// The direct causal predecessors of each event.
struct Causes {
    /// For each event, the previous one on its lane.
    previous: Vec<Option<u32>>,
    /// Messages sorted by receiving event.
    incoming: Vec<Message>,
    /// Event `i` receives `incoming[begins[i]..begins[i + 1]]`.
    begins: Vec<u32>,
}

impl Causes {
    fn of(lanes: usize, logged: &[LoggedEvent<'_>], messages: &[Message]) -> Causes {
        let mut last = vec![None; lanes];
        let previous =
            logged.iter().zip(0..).map(|(event, index)| last[event.lane as usize].replace(index)).collect();
        let mut incoming = messages.to_vec();
        incoming.sort_unstable_by_key(|&(from, to)| (to, from));
        let begins = begins(logged.len(), incoming.iter().map(|&(_, to)| to));
        Causes { previous, incoming, begins }
    }

    fn incoming(&self, event: u32) -> impl Iterator<Item = u32> + '_ {
        let [from, to] = [event, event + 1].map(|event| self.begins[event as usize] as usize);
        self.incoming[from..to].iter().map(|&(from, _)| from)
    }

    /// Computes each event's Lamport time. Fails on a cycle.
    async fn levels(&self, messages: &[Message], pause: &impl AsyncFn()) -> Result<Vec<u32>, BadScenario> {
        let count = self.previous.len();
        let mut next = vec![None; count];
        for (previous, event) in self.previous.iter().zip(0u32..) {
            previous.iter().for_each(|&previous| next[previous as usize] = Some(event));
        }
        let mut sent = messages.to_vec();
        sent.sort_unstable();
        let begins = begins(count, sent.iter().map(|&(from, _)| from));
        let mut missing: Vec<u32> = (0..count as u32)
            .map(|event| {
                self.incoming(event).count() as u32 + u32::from(self.previous[event as usize].is_some())
            })
            .collect();
        pause().await;
        let mut ready: Vec<u32> = (0..count as u32).filter(|&event| missing[event as usize] == 0).collect();
        let (mut levels, mut done) = (vec![1u32; count], 0);
        while let Some(event) = ready.pop() {
            done += 1;
            pauses::after(done, pause).await;
            let level = levels[event as usize] + 1;
            let [from, to] = [event, event + 1].map(|event| begins[event as usize] as usize);
            for after in sent[from..to].iter().map(|&(_, to)| to).chain(next[event as usize]) {
                levels[after as usize] = level.max(levels[after as usize]);
                missing[after as usize] -= 1;
                if missing[after as usize] == 0 {
                    ready.push(after);
                }
            }
        }
        if done < count {
            return Err(BadScenario("the order of this log's events has a cycle".to_owned()));
        }
        Ok(levels)
    }

    /// Assigns times that increase along each lane and message. `order` must list causes first. Returns each event's
    /// (time, tie-breaker), each event's clock correction, and each lane's final correction.
    async fn settle(
        &self,
        order: &[u32],
        logged: &[LoggedEvent<'_>],
        (times, mut offsets): (&[u64], Vec<u64>),
        pause: &impl AsyncFn(),
    ) -> (Vec<(u64, u32)>, Vec<u64>, Vec<u64>) {
        let (mut settled, mut behind) = (vec![(0u64, 0u32); times.len()], vec![0; times.len()]);
        for (done, &event) in order.iter().enumerate() {
            pauses::after(done, pause).await;
            let offset = &mut offsets[logged[event as usize].lane as usize];
            let own = times[event as usize].saturating_add(*offset);
            let after = |cause: u32| {
                let (at, number) = settled[cause as usize];
                (at, number + 1)
            };
            let incoming = self.incoming(event).map(after).max().unwrap_or_default();
            // If a message arrives before it was sent, move this lane's clock forward from here on.
            *offset = offset.saturating_add(incoming.0.saturating_sub(own));
            behind[event as usize] = *offset;
            let previous = self.previous[event as usize].map(after).unwrap_or_default();
            settled[event as usize] = (own, 0).max(incoming).max(previous);
        }
        (settled, behind, offsets)
    }
}

/// `list` yields a group number below `owners` for each item. Returns the offset at which each group starts once the
/// items are sorted by group, followed by the total number of items.
pub(super) fn begins(owners: usize, list: impl Iterator<Item = u32>) -> Vec<u32> {
    let mut begins = vec![0; owners + 1];
    list.for_each(|owner| begins[owner as usize + 1] += 1);
    for index in 0..owners {
        begins[index + 1] += begins[index];
    }
    begins
}
