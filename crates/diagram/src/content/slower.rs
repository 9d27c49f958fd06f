//! Compares durations in two logs, such as a good run and a bad one, to find what took longer.

use std::collections::BTreeMap;

use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use crate::base::text::brief;
use crate::content::differences::without_numbers;
use crate::content::names::name_of;
use crate::content::two::RunPair;

/// Something that hosts did in both logs, and how long it took on average.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slower {
    /// Where.
    pub host: String,
    /// What.
    pub what: String,
    /// In the first log, and in the second.
    pub took: [Ns; 2],
}

/// Smaller differences are chance.
const LEAST: Ns = Ns::ms(1);

/// By host, and words without numbers.
type Totals = BTreeMap<(String, String), Sum>;

/// Something that a host did.
#[derive(Clone, Default)]
struct Sum {
    /// The words of the first time.
    what: String,
    times: u64,
    /// How long all of it took, in ns, and how much of that was no call of something else.
    took: u64,
    own: u64,
}

fn totals(session: &dyn Session) -> Totals {
    let mut totals = Totals::new();
    for &id in session.trace().order() {
        let (Some(words), Some(lasted)) = (session.words(id), session.lasted(id)) else { continue };
        let parts: u64 = session.parts(id).iter().filter_map(|&part| Some(session.lasted(part)?.0)).sum();
        let sum = totals.entry((name_of(session.scenario(), id.node), without_numbers(words))).or_default();
        if sum.times == 0 {
            sum.what = words.to_owned();
        }
        (sum.times, sum.took) = (sum.times + 1, sum.took + lasted.0);
        sum.own += lasted.0.saturating_sub(parts);
    }
    totals
}

/// What both logs have, and what by itself took most of the time that one of them took longer.
pub fn slower(two: RunPair<'_>) -> Option<Slower> {
    let (first, second) = (totals(two.first), totals(two.second));
    let both = first.iter().filter_map(|(key, one)| Some((&key.0, [one, second.get(key)?])));
    let by = |[one, other]: [&Sum; 2]| (one.own / one.times).abs_diff(other.own / other.times);
    let (host, sums) = both.max_by_key(|&(_, sums)| by(sums))?;
    let took = sums.map(|sum| Ns(sum.took / sum.times));
    (by(sums) >= LEAST.0).then(|| Slower { host: host.clone(), what: sums[0].what.clone(), took })
}

impl Slower {
    /// `UPDATE stock at stock took 4 ms in good.jsonl and 700 ms in bad.jsonl.`
    pub fn sentence(&self, names: [&str; 2]) -> String {
        let [one, other] = self.took.map(brief);
        format!("{} at {} took {one} in {} and {other} in {}.", self.what, self.host, names[0], names[1])
    }
}
