//! Follows the manual's links as a forge does. `tests/browser/door.test.mjs` follows them in the page.

use std::fs;
use std::path::{Path, PathBuf};

/// The released anchors of the pages that gave up headings. People may have links to them.
const RELEASED: [(&str, &str); 3] = [
    (
        "protocols.md",
        "protocols consensus extensions-of-raft servers-that-come-and-go transactions groups-of-servers \
         replication time-and-clocks nodes-and-networks scale-and-common-systems patterns specifications \
         faults-and-models promises connections a-protocol-of-your-own clients pictures-of-state pseudocode \
         numbers large-states",
    ),
    (
        "labs.md",
        "writing-labs example the-head scenarios steps pauses text-that-folds-away blocks look subjects \
         scenario prediction typing-and-pointing action-and-challenge control glossary predicates measures \
         charts tables what-the-check-covers labs-of-the-course",
    ),
    (
        "performance.md",
        "performance simulation programs load the-page compared-with-another-build by-the-length-of-the-run \
         embedded-diagrams the-panel-explore logs a-thousand-servers explorer checkers causality gif \
         maelstroms-workloads size compiling",
    ),
];

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs")
}

/// A file's lines outside fenced code.
fn prose(file: &Path) -> Vec<String> {
    let mut lines = Vec::new();
    let mut open_fence = None;
    for line in fs::read_to_string(file).unwrap().lines() {
        let ticks = line.trim_start().chars().take_while(|&sign| sign == '`').count();
        match open_fence {
            None if ticks >= 3 => open_fence = Some(ticks),
            None => lines.push(line.to_owned()),
            Some(length) if ticks >= length => open_fence = None,
            Some(_) => {}
        }
    }
    lines
}

/// Each text between `start` and `end`, outside code.
fn enclosed(file: &Path, start: &str, end: char) -> Vec<String> {
    let text: String = prose(file).join("\n").split('`').step_by(2).collect();
    text.split(start).skip(1).filter_map(|rest| Some(rest.split_once(end)?.0.to_owned())).collect()
}

fn anchors(file: &Path) -> Vec<String> {
    let mut anchors = enclosed(file, "<a id=\"", '"');
    for heading in prose(file).iter().filter(|line| line.starts_with('#')) {
        let mut anchor = heading.trim_start_matches(['#', ' ']).to_lowercase().replace(' ', "-");
        anchor.retain(|sign| sign.is_alphanumeric() || matches!(sign, '-' | '_'));
        anchors.push(anchor);
    }
    anchors
}

fn leads_somewhere(page: &Path, link: &str) -> bool {
    let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if path.is_empty() { page.to_owned() } else { page.parent().unwrap().join(path) };
    target.exists() && (anchor.is_empty() || anchors(&target).iter().any(|other| other == anchor))
}

#[test]
fn each_released_anchor_stands_once_in_its_page() {
    for (page, released) in RELEASED {
        let anchors = anchors(&docs().join(page));
        for anchor in released.split(' ') {
            assert_eq!(anchors.iter().filter(|other| *other == anchor).count(), 1, "docs/{page}#{anchor}");
        }
    }
}

#[test]
fn each_link_leads_to_a_file_and_its_section() {
    let files = [docs(), docs().join("..")].into_iter().flat_map(|folder| fs::read_dir(folder).unwrap());
    let pages = files.map(|file| file.unwrap().path()).filter(|path| path.extension() == Some("md".as_ref()));

    let mut followed = 0;
    for page in pages {
        for link in enclosed(&page, "](", ')').iter().filter(|link| !link.starts_with("https://")) {
            assert!(leads_somewhere(&page, link), "{}: {link}", page.display());
            followed += 1;
        }
    }
    assert!(followed > 300, "only {followed} links were found");
}
