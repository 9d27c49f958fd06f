//! `lightcone page`

use std::fs;
use std::path::Path;

use lightcone_site::Files;

use super::lab::assets;
use crate::failure::{Code, Failure};
use crate::page;

/// A file that every built page has.
const MARK: &str = "sw.js";

pub(super) fn run(folder: &Path, from: Option<&Path>) -> Result<Code, Failure> {
    let files = page::find(from)?;
    let is_free = fs::read_dir(folder).map_or(true, |mut entries| entries.next().is_none());
    if !is_free && !folder.join(MARK).is_file() {
        return Failure::bad(format!(
            "{} holds other files. Name an empty folder, or one that does not exist",
            folder.display()
        ));
    }
    let unwritten = |error| Failure::bad(format!("cannot write the page to {}: {error}", folder.display()));
    files.write_to(folder).or_else(unwritten)?;
    if matches!(files, Files::Packed(_)) {
        assets::write(folder)?;
    }
    Ok(Code::Fine)
}
