//! A histogram of durations, accurate to 1 %, that keeps an example request per bucket.

use lightcone_sim::Ns;
use lightcone_sim::ids::OpId;

/// Each power of two has 2⁷ buckets, so a bucket is at most 0.8 % wide.
const SUB_BUCKET_BITS: u32 = 7;

/// A request that is shown as an example of a measured value, such as a request that took the p99 latency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Example {
    pub call: Option<OpId>,
    pub from: Ns,
    /// The end of the request, or of the run if the request is unfinished.
    pub to: Ns,
}

/// A histogram in which every percentile is the duration of an actual request. [`Ns::NEVER`] sorts last.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Histogram {
    /// For each bucket number from `first` on: its 1-based index in `buckets`, or 0 if it is empty.
    places: Vec<u16>,
    first: usize,
    buckets: Vec<Bucket>,
    /// `Ns::ZERO` and `Ns::NEVER` are stored separately, because they lie far from other durations.
    zero: Option<Bucket>,
    never: Option<Bucket>,
    longest: Option<(Ns, Example)>,
    count: u64,
    sum: u128,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Bucket {
    count: u64,
    /// The first duration added to this bucket.
    value: Ns,
    example: Example,
}

impl Histogram {
    pub fn add(&mut self, value: Ns, example: Example) {
        self.count += 1;
        self.sum += u128::from(value.0);
        if self.longest.is_none_or(|(longest, _)| value > longest) {
            self.longest = Some((value, example));
        }
        let empty = Bucket { count: 0, value, example };
        let bucket = match value {
            Ns::ZERO => self.zero.get_or_insert(empty),
            Ns::NEVER => self.never.get_or_insert(empty),
            _ => self.bucket(empty),
        };
        bucket.count += 1;
    }

    fn bucket(&mut self, empty: Bucket) -> &mut Bucket {
        let shift = empty.value.0.ilog2().saturating_sub(SUB_BUCKET_BITS);
        let number = ((shift as usize) << SUB_BUCKET_BITS) + (empty.value.0 >> shift) as usize;
        if self.places.is_empty() {
            self.first = number;
        } else if number < self.first {
            self.places.splice(..0, std::iter::repeat_n(0, self.first - number));
            self.first = number;
        }
        let index = number - self.first;
        if index >= self.places.len() {
            self.places.resize(index + 1, 0);
        }
        if self.places[index] == 0 {
            self.buckets.push(empty);
            self.places[index] = self.buckets.len() as u16;
        }
        &mut self.buckets[usize::from(self.places[index]) - 1]
    }

    pub fn count(&self) -> u64 {
        self.count
    }

    /// Iterates over non-empty buckets in ascending order, as (example's duration, count, example).
    pub(crate) fn buckets(&self) -> impl Iterator<Item = (Ns, u64, Example)> + '_ {
        let between =
            self.places.iter().filter_map(|&index| self.buckets.get(usize::from(index).checked_sub(1)?));
        self.zero.iter().chain(between).chain(&self.never).map(|it| (it.value, it.count, it.example))
    }

    /// Returns a percentile by nearest rank. At 100 it is the exact maximum.
    pub fn percentile(&self, percent: f64) -> Option<(Ns, Example)> {
        let rank = ((percent / 100.0 * self.count as f64 - 1e-9).ceil() as u64).max(1);
        if rank >= self.count {
            return self.longest;
        }
        let mut below = 0;
        self.buckets().find_map(|(value, count, example)| {
            below += count;
            (below >= rank).then_some((value, example))
        })
    }

    /// The exact mean, and the request that is nearest to it.
    pub fn mean(&self) -> Option<(Ns, Example)> {
        let mean = self.sum.checked_div(u128::from(self.count))?;
        let mean = if self.never.is_some() { Ns::NEVER } else { Ns(mean as u64) };
        self.buckets().min_by_key(|(value, ..)| value.0.abs_diff(mean.0)).map(|(.., example)| (mean, example))
    }
}

/// Converts to milliseconds. `Ns::NEVER` becomes infinity.
pub(crate) fn ms(time: Ns) -> f64 {
    if time == Ns::NEVER { f64::INFINITY } else { time.0 as f64 / 1e6 }
}
