//! Benchmarks the history checkers against naive implementations and published timings. If `LIGHTCONE_BENCH_WASM` names
//! a script that runs the WebAssembly build, as with `cargo xtask bench-check`, that build is measured too.

#![allow(clippy::disallowed_types, reason = "a benchmark reads a real clock, and hashes as is usual")]

mod cycle;
mod plain;

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use lightcone_bench_check::{CASES, Judged, case, check, check_file};
use lightcone_check::{Data, read};
use serde_json::Value;

const ROUNDS: usize = 5;

fn clock() -> impl Fn() -> f64 {
    let begin = Instant::now();
    move || Duration::as_secs_f64(&begin.elapsed()) * 1_000.0
}

fn wasm(script: &str, words: &[&str]) -> Result<Judged, String> {
    let output = Command::new("node").arg(script).args(words).output();
    let output = output.map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    serde_json::from_str(&text)
        .map_err(|error| format!("{error}: {text}{}", String::from_utf8_lossy(&output.stderr)))
}

fn median(mut all: Vec<f64>) -> Option<f64> {
    all.sort_by(f64::total_cmp);
    all.get(all.len() / 2).copied()
}

fn row(name: &str, holds: &str, native: f64, wasm: Option<f64>, plain: Option<(f64, bool)>) {
    print!("{name:<32} {holds:>8} {native:>9.1}");
    match wasm {
        Some(wasm) => print!(" {wasm:>9.1} {:>6.2}×", wasm / native),
        None => print!(" {:>17}", ""),
    }
    match plain {
        Some((plain, ended)) => {
            println!(" {}{plain:>9.1} {:>7.1}×", if ended { ' ' } else { '>' }, plain / native);
        }
        None => println!(),
    }
}

fn main() -> Result<(), String> {
    let script = std::env::var("LIGHTCONE_BENCH_WASM").ok();
    println!(
        "{:<32} {:>8} {:>9} {:>9} {:>7} {:>10} {:>8}",
        "", "models", "native ms", "wasm ms", "ratio", "plain ms", "ratio"
    );
    for name in CASES {
        let made = case(name)?;
        let (mut natives, mut wasms, mut holds) = (Vec::new(), Vec::new(), String::new());
        for _ in 0..ROUNDS {
            let judged = check(&made, clock())?;
            holds = format!("{}/{}", judged.holds.0, judged.holds.1);
            natives.push(judged.ms);
            if let Some(script) = &script {
                let there = wasm(script, &[name])?;
                if there.holds != judged.holds {
                    return Err(format!("{name}: in wasm {:?} hold", there.holds));
                }
                wasms.push(there.ms);
            }
        }
        let begin = Instant::now();
        let plain = match made.1.data {
            Data::Kv => Some(plain::one_order(&made.0, &String::new(), plain::text).is_some()),
            Data::ListAppend => {
                let holds = cycle::is_strict_serializable(&made.0);
                assert_eq!(holds, !name.contains("stale"), "the plain way finds the same");
                Some(true)
            }
            _ => None,
        };
        let took = begin.elapsed().as_secs_f64() * 1_000.0;
        row(name, &holds, median(natives).unwrap_or(0.0), median(wasms), plain.map(|ended| (took, ended)));
    }
    etcd(script.as_deref())
}

fn etcd(script: Option<&str>) -> Result<(), String> {
    let folder = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../shared/data/histories"));
    let Ok(index) = fs::read_to_string(folder.join("index.jsonl")) else {
        println!("skipped: the published histories of etcd are not here");
        return Ok(());
    };
    let (mut files, mut mine, mut simple, mut published, mut all) = (0, 0.0, 0.0, 0.0, true);
    let mut paths = Vec::new();
    for line in index.lines() {
        let entry: Value = serde_json::from_str(line).map_err(|error| error.to_string())?;
        let Some(seconds) = entry["porcupine_seconds"].as_f64() else { continue };
        let path = folder.join(entry["file"].as_str().unwrap_or_default());
        let bytes = fs::read(&path).map_err(|error| error.to_string())?;
        let judged = check_file(&bytes, clock())?;
        let expected = entry["expect"]["linearizable"].as_bool();
        assert_eq!(Some(judged.holds.0 == 1), expected, "{}", path.display());
        let history = read::history(&bytes, None).map_err(|bad| bad.to_string())?;
        let begin = Instant::now();
        let found = plain::one_order(&history, &Value::Null, plain::register);
        simple += begin.elapsed().as_secs_f64() * 1_000.0;
        assert!(found.is_none() || found == expected, "{}", path.display());
        (all, files) = (all && found.is_some(), files + 1);
        (mine, published) = (mine + judged.ms, published + seconds);
        paths.push(path.to_string_lossy().into_owned());
    }
    let there = match script {
        Some(script) => {
            let words: Vec<&str> = ["files"].into_iter().chain(paths.iter().map(String::as_str)).collect();
            Some(wasm(script, &words)?.ms)
        }
        None => None,
    };
    row(&format!("etcd, {files} histories"), "", mine, there, Some((simple, all)));
    println!("  Porcupine's published time for these: {published:.2} s");
    Ok(())
}
