//! Benchmarks a queue simulation natively, in WebAssembly, with a trace, and in SimPy. `cargo xtask bench-load` sets
//! `LIGHTCONE_BENCH_WASM` for the WebAssembly run. SimPy is included if it is installed for `$PYTHON` (default
//! `python3`).

use std::process::Command;

const ROUNDS: usize = 5;
const REQUESTS: u32 = 1_000_000;
/// The number of requests for the traced run and SimPy.
const FEWER: u32 = 100_000;

/// Requests, their mean latency in ms, events, and seconds.
type Figures = Vec<f64>;
type Way<'a> = &'a dyn Fn() -> Result<Figures, String>;

#[allow(clippy::disallowed_types, reason = "a benchmark reads a real clock")]
fn native(requests: u32, is_traced: bool) -> Result<Figures, String> {
    let begin = std::time::Instant::now();
    let mut figures = lightcone_bench_load::queue(requests, is_traced)?;
    figures.push(begin.elapsed().as_secs_f64());
    Ok(figures)
}

fn script(program: &str, script: &str, requests: u32) -> Result<Figures, String> {
    let output = Command::new(program).arg(script).arg(requests.to_string()).output();
    let output = output.map_err(|error| format!("{program}: {error}"))?;
    let complaint = String::from_utf8_lossy(&output.stderr);
    serde_json::from_slice(&output.stdout)
        .map_err(|_| complaint.lines().last().unwrap_or_default().to_owned())
}

fn peak_kilobytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    status.lines().find(|line| line.starts_with("VmHWM:"))?.split_whitespace().nth(1)?.parse().ok()
}

fn main() -> Result<(), String> {
    for requests in [REQUESTS / 100, REQUESTS] {
        native(requests, false)?;
        peak_kilobytes().inspect(|peak| println!("peak memory after {requests} requests: {peak} kB"));
    }
    let python = std::env::var("PYTHON").unwrap_or_else(|_| "python3".to_owned());
    let wasm = std::env::var("LIGHTCONE_BENCH_WASM").map_err(|_| "run `cargo xtask bench-load`".to_owned());
    let ways: [(&str, Way<'_>); 4] = [
        ("SimPy", &|| script(&python, concat!(env!("CARGO_MANIFEST_DIR"), "/mm1.py"), FEWER)),
        ("traced", &|| native(FEWER, true)),
        ("untraced", &|| native(REQUESTS, false)),
        ("untraced, wasm", &|| script("node", &wasm.clone()?, REQUESTS)),
    ];
    let rounds: Vec<_> = (0..ROUNDS).map(|_| ways.map(|(_, measure)| measure())).collect();
    let rate = |figures: &Figures| figures[0] / figures[3];
    let median = |way: usize| {
        let mut all = rounds.iter().map(|round| round[way].clone()).collect::<Result<Vec<_>, _>>()?;
        all.sort_by(|one, other| rate(one).total_cmp(&rate(other)));
        Ok::<Figures, String>(all.swap_remove(ROUNDS / 2))
    };
    let [simpy, traced] = [0, 1].map(|way| median(way).map_or(f64::NAN, |figures| rate(&figures)));
    println!("M/M/1 at load 0.8, whose mean latency is 50 ms. Medians of {ROUNDS}:");
    for (way, (name, _)) in ways.iter().enumerate() {
        match median(way) {
            Ok(figures) => println!(
                "{name:>15}: {:>9.0} requests/s, {:>5.1} × SimPy, {:.1} × traced; mean latency {:.1} ms",
                rate(&figures),
                rate(&figures) / simpy,
                rate(&figures) / traced,
                figures[1]
            ),
            Err(why) => println!("{name:>15}: not measured: {why}"),
        }
    }
    Ok(())
}
