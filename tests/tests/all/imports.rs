//! Enforces the layering of imports in the diagram crate and in the page.

use std::fs;
use std::path::Path;

/// The folders of `crates/diagram/src`, in order. Each may use itself and those before it.
const STAGES: [&str; 5] = ["base", "content", "layout", "shapes", "svg"];

/// The first name after each `crate::` in source text, and each first name of a list `crate::{…}`.
fn roots(source: &str) -> Vec<String> {
    let code: Vec<&str> = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let name = |text: &str| -> String {
        text.trim_start().chars().take_while(|&letter| letter.is_alphanumeric() || letter == '_').collect()
    };
    let mut names = Vec::new();
    for path in code.join("\n").split("crate::").skip(1) {
        if !path.starts_with('{') {
            names.push(name(path));
            continue;
        }
        let mut depth = 0;
        for (at, letter) in path.char_indices() {
            depth += i32::from(letter == '{') - i32::from(letter == '}');
            match (letter, depth) {
                (_, 0) => break,
                ('{' | ',', 1) => names.push(name(&path[at + 1..])),
                _ => {}
            }
        }
    }
    names.retain(|name| !name.is_empty());
    names
}

fn find(place: impl AsRef<Path>, is_forbidden: &dyn Fn(&str) -> bool) -> Vec<String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(place).canonicalize().unwrap();
    if path.is_dir() {
        return fs::read_dir(path)
            .unwrap()
            .flat_map(|entry| find(entry.unwrap().path(), is_forbidden))
            .collect();
    }
    if path.extension().is_none_or(|extension| extension != "rs") {
        return Vec::new();
    }
    let forbidden = roots(&fs::read_to_string(&path).unwrap()).into_iter().filter(|root| is_forbidden(root));
    forbidden.map(|root| format!("{} uses crate::{root}", path.display())).collect()
}

#[test]
fn imports_are_found_in_lists_and_in_code_but_not_in_comments() {
    let source = "use crate::a::b;\nuse crate::{\n c::{d, e},\n f,\n};\n/// [`crate::g`]\nfn h() { crate::i::j(k, l) }";
    assert_eq!(roots(source), ["a", "c", "f", "i"]);
}

#[test]
fn a_stage_of_the_diagram_uses_only_earlier_stages() {
    for (place, stage) in STAGES.iter().enumerate() {
        // This also rejects re-exports from `lib.rs`, which would hide an item's stage.
        let found = find(format!("crates/diagram/src/{stage}"), &|root| !STAGES[..=place].contains(&root));
        assert!(found.is_empty(), "{found:#?}");
    }
}

#[test]
fn the_diagram_of_the_page_and_what_it_stands_on_use_no_panel() {
    for place in ["diagram", "actions.rs", "store", "hooks", "parts"] {
        let found = find(format!("web/src/{place}"), &|root| root == "panels");
        assert!(found.is_empty(), "{found:#?}");
    }
}

#[test]
fn no_part_of_a_page_uses_its_app() {
    for page in ["web/src", "web/labs/src"] {
        let found = find(page, &|root| root == "app");
        assert!(found.is_empty(), "{found:#?}");
    }
}
