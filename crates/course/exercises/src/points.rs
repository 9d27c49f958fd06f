//! Points, counted in hundredths so that every sum is exact.

use std::fmt;
use std::iter::Sum;
use std::ops::Add;
use std::str::FromStr;

/// The most points that one line of an assignment can give.
const MAX_POINTS: u32 = 10_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Points {
    hundredths: u64,
}

impl Points {
    pub fn as_f64(self) -> f64 {
        self.hundredths as f64 / 100.0
    }

    /// Splits the points in proportion to `weights`. Rounding the running total keeps the sum exact.
    pub(crate) fn split(self, weights: &[u32]) -> Vec<Points> {
        let total = weights.iter().copied().map(u128::from).sum::<u128>().max(1);
        let mut weight_so_far = 0;
        let mut given = 0;

        let mut shares = Vec::new();
        for &weight in weights {
            weight_so_far += u128::from(weight);
            let due = (u128::from(self.hundredths) * weight_so_far / total) as u64;
            shares.push(Points { hundredths: due - given });
            given = due;
        }
        shares
    }
}

impl From<u32> for Points {
    fn from(whole: u32) -> Points {
        Points { hundredths: u64::from(whole) * 100 }
    }
}

impl FromStr for Points {
    type Err = String;

    fn from_str(text: &str) -> Result<Points, String> {
        let (whole, decimals) = text.split_once(['.', ',']).unwrap_or((text, ""));
        let is_number = text.ends_with(|c: char| c.is_ascii_digit()) && decimals.len() <= 2;
        match format!("0{whole}{decimals:0<2}").parse() {
            Ok(hundredths) if is_number && hundredths <= u64::from(MAX_POINTS) * 100 => {
                Ok(Points { hundredths })
            }
            _ => Err(format!(
                "end the line with a number from 0 to {MAX_POINTS} that has at most two decimals: `points 1.5`"
            )),
        }
    }
}

impl fmt::Display for Points {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{}.{:02}", self.hundredths / 100, self.hundredths % 100);
        f.pad(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

impl Add for Points {
    type Output = Points;

    fn add(self, other: Points) -> Points {
        Points { hundredths: self.hundredths + other.hundredths }
    }
}

impl Sum for Points {
    fn sum<I: Iterator<Item = Points>>(points: I) -> Points {
        points.fold(Points::default(), Add::add)
    }
}
