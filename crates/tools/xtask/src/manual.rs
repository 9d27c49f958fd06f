//! Collects the manual from `docs/` for the page, which renders it (`web/labs/src/manual`).

use std::fs;
use std::path::PathBuf;

use serde_json::json;

use crate::failure::Failure;
use crate::project::Project;

/// The folders and files of `docs/` that the page shows. The page's search lists its results in this order.
const SHOWN_DOC_PATHS: [&str; 3] = ["guide/", "reference/", "README.md"];

/// Returns `manual.json`, and the pictures that no live diagram replaces.
pub fn files(project: &Project) -> Result<Vec<(PathBuf, Vec<u8>)>, Failure> {
    let docs = project.root().join("docs");
    let unread = |path| |source| Failure::File { doing: "read", path, source };
    let names = lightcone_server::list(&docs).map_err(unread(docs.clone()))?;
    let pages_in = |part: &'static str| {
        let pages = names.iter().filter(move |name| name.starts_with(part) && name.ends_with(".md"));
        pages.map(|name| format!("docs/{name}"))
    };

    let mut pages = Vec::new();
    for path in SHOWN_DOC_PATHS.into_iter().flat_map(pages_in) {
        let markdown = with_live_diagrams(&project.read(&path)?);
        pages.push([path, markdown]);
    }
    let for_contributors: Vec<_> = pages_in("contributing/").chain(["CONTRIBUTING.md".to_owned()]).collect();
    let moved = project.read("docs/moved.txt")?;
    let json = json!({ "pages": pages, "for_contributors": for_contributors, "moved": moved }).to_string();

    let mut files = Vec::new();
    for name in names.iter().filter(|name| name.starts_with("pictures/") && json.contains(*name)) {
        files.push((PathBuf::from(name), fs::read(docs.join(name)).map_err(unread(docs.join(name)))?));
    }
    files.push((PathBuf::from("manual.json"), json.into_bytes()));
    Ok(files)
}

/// Replaces each line that ends in `<!-- live: FRAGMENT | CAPTION -->` with a picture whose address is `live:FRAGMENT`.
fn with_live_diagrams(markdown: &str) -> String {
    let live = |line: &str| {
        let (fragment, caption) =
            line.strip_suffix(" -->")?.split_once("<!-- live: ")?.1.split_once(" | ")?;
        Some(format!("![{caption}](<live:{fragment}>)"))
    };
    markdown.lines().map(|line| live(line).unwrap_or_else(|| line.to_owned()) + "\n").collect()
}
