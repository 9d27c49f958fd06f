//! Compares durations in two logs, such as a good run and a bad one, to find what took longer.

use std::collections::BTreeMap;

use lightcone_sim::{Ns, Session};

use crate::base::text::brief;
use crate::content::differences::without_numbers;
use crate::content::names::name_of;
use crate::content::two::RunPair;

/// An operation that appears in both logs with different durations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slower {
    pub host: String,
    pub what: String,
    /// The mean duration in the first and in the second log.
    pub took: [Ns; 2],
}

/// Smaller differences are treated as noise.
const MIN_SLOWDOWN: Ns = Ns::ms(1);

/// Keyed by host name and by the event's text without numbers.
type Totals = BTreeMap<(String, String), Sum>;

#[derive(Clone, Default)]
struct Sum {
    /// The text of the first occurrence.
    what: String,
    times: u64,
    /// The total duration in ns. `own` is the part not spent in child spans.
    took: u64,
    own: u64,
}

fn totals(session: &dyn Session) -> Totals {
    let mut totals = Totals::new();
    for &id in session.trace().order() {
        let (Some(words), Some(lasted)) = (session.words(id), session.spans().lasted(id)) else { continue };
        let parts: u64 =
            session.spans().parts(id).iter().filter_map(|&part| Some(session.spans().lasted(part)?.0)).sum();
        let sum = totals.entry((name_of(session.scenario(), id.node), without_numbers(words))).or_default();
        if sum.times == 0 {
            sum.what = words.to_owned();
        }
        (sum.times, sum.took) = (sum.times + 1, sum.took + lasted.0);
        sum.own += lasted.0.saturating_sub(parts);
    }
    totals
}

/// Finds the operation whose mean self time differs most between two logs. `None` if no difference reaches 1 ms.
pub fn slower(two: RunPair<'_>) -> Option<Slower> {
    let (first, second) = (totals(two.first), totals(two.second));
    let both = first.iter().filter_map(|(key, one)| Some((&key.0, [one, second.get(key)?])));
    let by = |[one, other]: [&Sum; 2]| (one.own / one.times).abs_diff(other.own / other.times);
    let (host, sums) = both.max_by_key(|&(_, sums)| by(sums))?;
    let took = sums.map(|sum| Ns(sum.took / sum.times));
    (by(sums) >= MIN_SLOWDOWN.0).then(|| Slower { host: host.clone(), what: sums[0].what.clone(), took })
}

impl Slower {
    /// Describes the difference, such as `UPDATE stock at stock took 4 ms in good.jsonl and 700 ms in bad.jsonl.`
    pub fn sentence(&self, names: [&str; 2]) -> String {
        let [one, other] = self.took.map(brief);
        format!("{} at {} took {one} in {} and {other} in {}.", self.what, self.host, names[0], names[1])
    }
}
