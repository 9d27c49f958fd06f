//! Follows the manual's links as a forge does. `tests/browser/door.test.mjs` follows them in the page.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs")
}

/// The files of the docs, by their names in an address.
fn pages() -> BTreeMap<String, PathBuf> {
    let mut pages = BTreeMap::new();
    let mut paths = vec![docs(), docs().join("../CONTRIBUTING.md")];
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else if path.extension() == Some("md".as_ref()) {
            let name = path.file_stem().unwrap().to_string_lossy().to_lowercase();
            assert_eq!(pages.insert(name, path), None, "two pages have the same name");
        }
    }
    pages
}

fn split_anchor(address: &str) -> (&str, &str) {
    address.split_once('#').unwrap_or((address, ""))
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
    let (path, anchor) = split_anchor(link);
    let target = if path.is_empty() { page.to_owned() } else { page.parent().unwrap().join(path) };
    target.exists() && (anchor.is_empty() || anchors(&target).iter().any(|other| other == anchor))
}

#[test]
fn each_former_page_leads_to_a_section() {
    let pages = pages();
    let table = fs::read_to_string(docs().join("moved.txt")).unwrap();
    for line in table.lines().filter(|line| !line.starts_with('#')) {
        let (old, new) = line.split_once(' ').unwrap();
        assert!(!pages.contains_key(old), "“{line}” hides a page");

        let (page, anchor) = split_anchor(new);
        assert!(leads_somewhere(&pages[page], &format!("#{anchor}")), "“{line}” leads nowhere");
    }
}

#[test]
fn each_link_leads_to_a_file_and_its_section() {
    let mut followed = 0;
    for page in pages().into_values().chain([docs().join("../README.md")]) {
        for link in enclosed(&page, "](", ')').iter().filter(|link| !link.starts_with("https://")) {
            assert!(leads_somewhere(&page, link), "{}: {link}", page.display());
            followed += 1;
        }
    }
    assert!(followed > 300, "only {followed} links were found");
}
