//! Measures GIF encoding, and compares it with rendering every frame in full. The frames are the SVG files of a
//! directory, sorted by name:
//!
//! ```sh
//! lightcone draw raft --until 1s --frames -o /tmp/frames/raft.svg
//! cargo bench -p lightcone-raster --bench gif -- /tmp/frames
//! ```
//!
//! If the environment variable `GIF` holds a path, writes the GIF there and skips the comparison.

#![allow(clippy::disallowed_types, reason = "a benchmark reads a real clock")]

use std::time::Instant;
use std::{env, fs};

use lightcone_raster::Painter;

/// For the comparison, one in this many frames is rendered in full.
const FRAMES_PER_SAMPLE: usize = 20;
/// Output pixels per SVG px.
const DENSITY: f32 = 1.0;

fn main() {
    let Some(directory) = env::args().skip(1).find(|word| !word.starts_with("--")) else {
        println!("no directory with frames is given");
        return;
    };
    let mut files: Vec<_> =
        fs::read_dir(directory).expect("a directory").map(|file| file.expect("a file").path()).collect();
    files.sort();
    let svgs: Vec<String> = files.iter().map(|file| fs::read_to_string(file).expect("SVG")).collect();

    let start = Instant::now();
    let painter = Painter::new(&svgs.concat());
    let gif = painter.gif(&svgs, DENSITY, 12).expect("a GIF");
    let made = start.elapsed().as_secs_f64();
    if let Ok(file) = env::var("GIF") {
        fs::write(file, gif).expect("a file that can be written");
        return;
    }
    let start = Instant::now();
    let sample: Vec<&String> = svgs.iter().step_by(FRAMES_PER_SAMPLE).collect();
    sample.iter().for_each(|svg| drop(painter.png(svg, DENSITY)));
    let whole = start.elapsed().as_secs_f64() / sample.len() as f64 * svgs.len() as f64;

    println!("{} frames: {made:.2} s, {} kB", svgs.len(), gif.len() / 1_000);
    println!("each frame whole: {:.1} times as long", whole / made);
}
