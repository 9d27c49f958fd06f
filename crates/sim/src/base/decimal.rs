//! Reads the decimal numbers that people type.

/// A number such as `-12.5`: digits with at most one point, and no exponent.
///
/// ```
/// use lightcone_sim::decimal;
/// assert_eq!(decimal::read("-12.5"), Some(-12.5));
/// assert_eq!(decimal::read("0.1"), Some(0.1));
/// assert_eq!(decimal::read("1e3"), None);
/// ```
pub fn read(text: &str) -> Option<f64> {
    text.trim().parse().ok().filter(|number: &f64| number.is_finite() && !text.contains(['e', 'E']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_is_read_back() {
        for number in [0.0, 0.1, -0.3, 12.5, 0.25, 99.999, 1_234_567.891, 0.000_1, 33.333_333_333_3] {
            assert_eq!(read(&number.to_string()), Some(number));
        }
        assert_eq!(read(" +7. "), Some(7.0));
        assert_eq!(read(".5"), Some(0.5));
    }

    #[test]
    fn what_is_no_number_is_none() {
        for text in ["", "-", ".", "1e3", "NaN", "inf", "1.2.3", "--1", "1,5", "¡nonsense!"] {
            assert_eq!(read(text), None, "{text}");
        }
        assert_eq!(read(&"9".repeat(400)), None);
    }
}
