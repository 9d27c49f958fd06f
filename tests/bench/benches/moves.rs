//! Measures how the time to compile a text of moves grows with its length: each text against one of a tenth its length.

#![expect(clippy::disallowed_types, reason = "a benchmark reads a real clock")]

use std::time::Instant;

/// The shortest of a few tries, in seconds.
fn seconds(text: &str) -> f64 {
    let once = |_| {
        let start = Instant::now();
        lightcone_moves::read(text, lightcone_protocols::all()).expect("the text is valid");
        start.elapsed().as_secs_f64()
    };
    (0..5).map(once).fold(f64::INFINITY, f64::min)
}

fn compare(name: &str, text: impl Fn(usize) -> String) {
    let short = seconds(&text(30));
    let long = seconds(&text(300));
    println!(
        "{name}: ten times as long a text takes {:.1} times as long ({:.0} ms)",
        long / short,
        long * 1e3
    );
}

fn main() {
    let led = |count: usize, line: &str| format!("raft\nA times out\n{}", line.repeat(count - 1));
    compare("writes in Raft", |count| led(count, "put x 1 at A\n"));
    compare("writes that reach one follower", |count| led(count, "put x 1 at A, reaching B\n"));
    compare("crashes and recoveries", |count| {
        format!("raft\n{}", "B crashes\nB recovers\n".repeat(count / 2))
    });
    compare("transactions in 2PC", |count| format!("2pc\n{}", "run at A\n".repeat(count)));
    compare("waits of 1 s", |count| led(count, "1 s passes\n"));
    compare("one wait", |count| led(2, &format!("{} s pass", 10 * count)));
}
