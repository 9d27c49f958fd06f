//! Minifies the stylesheets that are bundled with the page's code.

use std::path::Path;
use std::{env, fs};

/// Paths relative to `src`, without the extension.
const SHEETS: &[&str] = &[
    "chart/chart",
    "diagram/diagram",
    "diagram/inbox",
    "embed/embed",
    "find/find",
    "import/import",
    "player/lecture",
    "panels/event",
    "panels/explore/explore",
    "panels/hunt/hunt",
    "panels/panels",
    "panels/partition",
    "panels/consistency/consistency",
    "panels/script",
    "panels/setup/setup",
    "panels/start/start",
    "parts/parts",
    "program/program",
    "rule/rule",
    "sketch/sketch",
    "top/share/share",
    "top/top",
    "transport/transport",
    "views/sights",
    "views/views",
    "welcome/welcome",
];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let out = env::var("OUT_DIR").expect("cargo names a folder");
    for sheet in SHEETS {
        let path = format!("src/{sheet}.css");
        println!("cargo::rerun-if-changed={path}");
        let css = fs::read_to_string(&path).expect("a stylesheet");
        let name = Path::new(&path).file_name().expect("a name");
        fs::write(Path::new(&out).join(name), small(&css)).expect("room for it");
    }
}

/// Strips comments, line breaks and spaces around punctuation. Assumes that no CSS string contains such spaces.
fn small(css: &str) -> String {
    let mut rules = String::with_capacity(css.len());
    for (place, part) in css.split("/*").enumerate() {
        let part = if place == 0 { part } else { part.split_once("*/").map_or("", |(_, rest)| rest) };
        rules.push_str(part);
    }
    let line = rules.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(" ");
    let pairs = [(" {", "{"), ("{ ", "{"), ("; ", ";"), (" }", "}"), (";}", "}"), ("} ", "}"), (", ", ",")];
    pairs.into_iter().fold(line, |line, (long, short)| line.replace(long, short))
}
