//! `lightcone page`

use std::fs;
use std::path::{Path, PathBuf};

use lightcone_site::Files;

use super::lab::assets;
use crate::failure::{Code, Failure};
use crate::page;

/// A file that every built page has.
const PAGE_MARKER_FILE: &str = "sw.js";

pub(super) fn run(folder: &Path, from: Option<&Path>, decks: &[PathBuf]) -> Result<Code, Failure> {
    let files = page::find(from)?;
    let is_free = fs::read_dir(folder).map_or(true, |mut entries| entries.next().is_none());
    if !is_free && !folder.join(PAGE_MARKER_FILE).is_file() {
        return Failure::bad(format!(
            "{} holds other files. Name an empty folder, or one that does not exist",
            folder.display()
        ));
    }

    let decks = decks.iter().map(|deck| text_of(deck)).collect::<Result<Vec<_>, _>>()?;
    let has_figures = |lab: &str| decks.is_empty() || decks.iter().any(|deck| deck.contains(lab));
    let is_wanted = |name: &str| {
        let lab = name.strip_prefix("figures/").and_then(|it| it.rsplit_once('/'));
        lab.is_none_or(|(lab, _)| has_figures(lab)) && (decks.is_empty() || !name.ends_with(".gz"))
    };

    let unwritten = |error| Failure::bad(format!("cannot write the page to {}: {error}", folder.display()));
    // Remove the `.gz` files of an earlier page that will not be overwritten. A web server would serve them in place of
    // the new files.
    for name in lightcone_site::list(folder).unwrap_or_default().iter().filter(|name| !is_wanted(name)) {
        if name.strip_suffix(".gz").is_some_and(|plain| folder.join(plain).is_file()) {
            fs::remove_file(folder.join(name)).or_else(unwritten)?;
        }
    }
    files.write_some_to(folder, is_wanted).or_else(unwritten)?;
    if matches!(files, Files::Packed(_)) {
        assets::write(folder, has_figures)?;
    }
    Ok(Code::Fine)
}

/// Reads a file of slides in order to search it for lab ids. The ids are ASCII, so dropping zero bytes is enough to
/// find them in UTF-16 too.
fn text_of(deck: &Path) -> Result<String, Failure> {
    let bytes =
        fs::read(deck).or_else(|error| Failure::bad(format!("cannot read {}: {error}", deck.display())))?;
    Ok(String::from_utf8_lossy(&bytes).replace('\0', ""))
}
