//! Locates the web page, which is either embedded in this binary or in a folder.

use std::path::{Path, PathBuf};
use std::{env, fs};

use lightcone_server::{Files, PackedFile, unpacked};

use crate::failure::Failure;

/// The embedded page. Empty if the binary was built without it.
const EMBEDDED_PAGE: &[PackedFile] = include!(concat!(env!("OUT_DIR"), "/page.rs"));

const DIST: &str = "dist";

/// Finds the page in `folder`. Without a folder, uses the embedded page, or else `dist/` of the surrounding checkout.
pub(crate) fn find(folder: Option<&Path>) -> Result<Files, Failure> {
    if let Some(folder) = folder {
        return if folder.join("index.html").is_file() {
            Ok(folder.to_owned().into())
        } else {
            missing_page_error(Some(folder))
        };
    }
    if !EMBEDDED_PAGE.is_empty() {
        return Ok(EMBEDDED_PAGE.into());
    }
    let folders = possible_checkouts().into_iter().map(|place| place.join(DIST));
    let mut pages = folders.filter(|folder| script_in(folder).is_some());
    pages.next().map_or_else(|| missing_page_error(None), |folder| Ok(folder.into()))
}

/// Reads the build of the page that consists of a single script. `place` is that script or its folder. If `place` is
/// `None`, `find` locates the page.
pub(crate) fn script(place: Option<&Path>, files: &crate::files::Files) -> Result<String, Failure> {
    let path = match place {
        Some(file) if file.is_file() => file.to_owned(),
        Some(folder) => script_in(folder).map_or_else(|| missing_page_error(place), Ok)?,
        None => match find(None)? {
            Files::Folder(folder) => script_in(&folder).map_or_else(|| missing_page_error(None), Ok)?,
            Files::Packed(files) => {
                let script = files.iter().find(|(path, _)| is_script(path));
                return script.map_or_else(
                    || missing_page_error(None),
                    |(_, packed)| Ok(String::from_utf8_lossy(&unpacked(packed)).into_owned()),
                );
            }
        },
    };
    files.protect(&path);
    fs::read_to_string(&path)
        .or_else(|error| Failure::bad(format!("cannot read {}: {error}", path.display())))
}

fn missing_page_error<T>(folder: Option<&Path>) -> Result<T, Failure> {
    Failure::bad(match folder {
        Some(folder) => {
            format!("there is no built page in {}. `cargo xtask build` in a checkout writes one to dist/", folder.display())
        }
        None => "this lightcone was built without its page, and there is none here. Install it with its page (docs/reference/installing.md), \
                 run `cargo xtask build` in a checkout, or name the page's folder with --page"
            .to_owned(),
    })
}

fn script_in(folder: &Path) -> Option<PathBuf> {
    let mut files = fs::read_dir(folder).ok()?.filter_map(|entry| Some(entry.ok()?.path()));
    files.find(|path| is_script(&path.file_name().unwrap_or_default().to_string_lossy()))
}

fn is_script(name: &str) -> bool {
    name.starts_with("lightcone-web-") && name.ends_with("-one.js")
}

/// Returns the possible checkouts: all ancestors of the current directory and of the executable.
fn possible_checkouts() -> Vec<PathBuf> {
    let starts = [env::current_dir(), env::current_exe()];
    let around = starts.iter().flatten().flat_map(|start| start.ancestors());
    around.map(Path::to_owned).collect()
}
