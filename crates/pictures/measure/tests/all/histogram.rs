//! Checks the histogram against a sorted list of the same values.

use lightcone_measure::{Example, Histogram};
use lightcone_sim::Ns;

use crate::assert_near;

#[test]
fn percentiles_are_exact_to_one_percent_from_nanoseconds_to_hours() {
    let mut values: Vec<u64> =
        (0..20_000u64).map(|n| n.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (20 + n % 44)).collect();
    let mut histogram = Histogram::default();
    assert!(histogram.percentile(50.0).is_none() && histogram.mean().is_none());
    for &value in &values {
        histogram.add(Ns(value), Example { call: None, from: Ns::ZERO, to: Ns(value) });
    }
    values.sort_unstable();
    for thousandths in 1..=1000 {
        let (found, example) = histogram.percentile(thousandths as f64 / 10.0).unwrap();
        assert_near(found.0 as f64, values[thousandths * 20 - 1] as f64, 1.0);
        assert_eq!(example.to, found);
    }
    assert_eq!(histogram.percentile(100.0).unwrap().0.0, values[19_999]);
    assert_eq!(histogram.mean().unwrap().0.0, values.iter().sum::<u64>() / 20_000);
}
