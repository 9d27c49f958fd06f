//! `lightcone page`

use std::fs;
use std::path::{Path, PathBuf};

use super::lab::assets;
use crate::failure::{Code, Failure};
use crate::files::{Files, earlier, holds};
use crate::page;

const SERVICE_WORKER: &str = "sw.js";

pub(super) fn run(
    folder: &Path,
    from: Option<&Path>,
    decks: &[PathBuf],
    files: &Files,
) -> Result<Code, Failure> {
    let page = page::find(from)?;
    let unwritten = |error| Failure::bad(format!("cannot write the page to {}: {error}", folder.display()));
    let names = page.names().or_else(|error| Failure::bad(format!("cannot read the page: {error}")))?;
    if let lightcone_server::Files::Folder(source) = &page {
        names.iter().for_each(|name| files.protect(source.join(name)));
    }
    decks.iter().for_each(|deck| files.protect(deck));
    let decks = decks.iter().map(|deck| super::program::read(deck)).collect::<Result<Vec<_>, _>>()?;
    check_folder(folder, &names, files)?;

    let has_figures = |lab: &str| decks.is_empty() || decks.iter().any(|deck| deck.contains(lab));
    let is_wanted = |name: &str| {
        let lab = name.strip_prefix("figures/").and_then(|it| it.rsplit_once('/'));
        lab.is_none_or(|(lab, _)| has_figures(lab)) && (decks.is_empty() || !name.ends_with(".gz"))
    };

    // Remove the `.gz` files of an earlier page that will not be overwritten. A web server would serve them in place of
    // the new files.
    for name in names.iter().filter(|name| is_wanted(name)) {
        let packed = folder.join(format!("{name}.gz"));
        if packed.is_file() {
            files.check(&packed, |_| true)?;
            fs::remove_file(packed).or_else(unwritten)?;
        }
    }
    page.write_some_to(folder, is_wanted).or_else(unwritten)?;
    if matches!(page, lightcone_server::Files::Packed(_)) {
        assets::write(folder, has_figures, files)?;
    }
    Ok(Code::Fine)
}

/// Fails unless the folder is empty or holds an earlier page. Two files show that: all others then count as its parts.
fn check_folder(folder: &Path, names: &[String], files: &Files) -> Result<(), Failure> {
    let is_empty = fs::read_dir(folder).map_or(true, |mut entries| entries.next().is_none());
    if !is_empty && !files.is_forced() && !holds(&folder.join(SERVICE_WORKER), earlier::page_file) {
        return Failure::bad(format!(
            "{} holds other files. Name an empty folder or one that does not exist, or write among them with --force",
            folder.display()
        ));
    }

    names.iter().try_for_each(|name| {
        files.check(&folder.join(name), |old| name != "index.html" || earlier::page_file(old))
    })
}
