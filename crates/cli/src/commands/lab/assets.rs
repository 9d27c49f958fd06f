//! Generates the labs' figures, texts and cards at the paths where the page expects them.
//!
//! The embedded page does not include them. Generating them at build time would need a second build of this program,
//! which takes minutes.

use std::path::Path;

use lightcone_labs as labs;
use lightcone_protocols::all;

use super::{bad, cards, figures, texts};
use crate::failure::Failure;
use crate::files::{Files, earlier};

pub(crate) fn write(folder: &Path, has_figures: impl Fn(&str) -> bool, files: &Files) -> Result<(), Failure> {
    for (id, text) in labs::catalog().into_iter().filter(|(id, _)| has_figures(id)) {
        let lab = labs::read(&id, text, all()).map_err(bad)?;
        let drawn = figures::for_page(&lab, all(), None).or_else(|why| Failure::bad(format!("{id}: {why}")));
        for (name, svg) in drawn? {
            files.put(&folder.join(format!("figures/{id}/{name}.svg")), svg, earlier::export)?;
        }
    }
    texts::write(all(), &folder.join("labs/text"), files)?;
    cards::write(folder, None, files).map(drop)
}

/// Generates the asset at `path`, which is relative to the page's folder.
pub(crate) fn make(path: &str) -> Option<String> {
    let between = |start: &str, end: &str| path.strip_prefix(start)?.strip_suffix(end);
    let summary = |id: &str| labs::course().iter().find(|lab| lab.id == id);
    let lab = |id: &str| labs::read(id, labs::find(&summary(id)?.id)?, all()).ok();
    if let Some(figure) = between("figures/", ".svg") {
        let (id, name) = figure.rsplit_once('/')?;
        return figures::for_page(&lab(id)?, all(), Some(name)).ok()?.pop().map(|(_, svg)| svg);
    }
    if path == "labs/text/typeface.json" {
        return Some(texts::typeface());
    }
    match between("labs/text/", ".html") {
        Some("course") => Some(texts::list()),
        Some(id) => Some(texts::steps(id, &lab(id)?)),
        None => Some(cards::page(summary(between("lab/", "/index.html")?)?, None)),
    }
}
