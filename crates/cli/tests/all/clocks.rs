//! A log as its clocks tell it.

use std::path::Path;

use crate::common::lightcone;

const LOG: &str = r#"(?<timestamp>\d+) (?<host>\S+) (?<clock>{.*}) (?<event>.*)

500000000 web {"web":1} sends <the> order
420000000 db {"web":1,"db":1} stores the order
"#;

#[test]
fn a_logs_message_arrives_before_it_was_sent() {
    let [log, svg] = ["skewed.log", "skewed.svg"]
        .map(|name| Path::new(env!("CARGO_TARGET_TMPDIR")).join(name).display().to_string());
    std::fs::write(&log, LOG).unwrap();
    assert_eq!(lightcone(&["draw", &log, "--ask", "clocks", "-o", &svg]).code, 0);

    let picture = std::fs::read_to_string(svg).unwrap();
    for part in
        ["it leaves web at 0 ms, and reaches db at −80 ms", "−80 ms: stores the order", "sends &lt;the"]
    {
        assert!(picture.contains(part), "{part}");
    }
}
