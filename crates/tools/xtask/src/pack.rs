//! Packs the page for `crates/cli/build.rs` to embed: gzipped files and an index of them.

use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::failure::Failure;
use crate::project::Project;

/// The index file, which holds a Rust expression.
const INDEX_FILE: &str = "page.rs";

/// The labs' figures, texts and cards are not packed, because `lightcone` generates them on demand.
const UNPACKED_FOLDERS: [&str; 3] = ["figures/", "labs/text/", "lab/"];

/// Packs the built page into `folder`, replacing any earlier packed page.
pub fn write(project: &Project, folder: &Path) -> Result<(), Failure> {
    let page = project.built_page()?;
    clear(folder)?;
    let mut list = "&[\n".to_owned();
    let names = files(&page)?
        .into_iter()
        .filter(|name| !UNPACKED_FOLDERS.iter().any(|folder| name.starts_with(folder)));
    for (number, name) in names.enumerate() {
        let path = page.join(&name);
        let bytes = fs::read(&path).map_err(|source| Failure::File { doing: "read", path, source })?;
        let packed = folder.join(format!("{number}.gz"));
        write_file(&packed, &gzip(&bytes, Compression::best()))?;
        // Writing to a string cannot fail. `include_bytes!` resolves paths relative to the index file.
        let _ = writeln!(list, "    ({name:?}, include_bytes!(\"{number}.gz\")),");
    }
    write_file(&folder.join(INDEX_FILE), (list + "]\n").as_bytes())
}

/// The files below a folder, with slashes in their paths, sorted. Compressed copies are left out.
pub fn files(folder: &Path) -> Result<Vec<String>, Failure> {
    let read = |source| Failure::File { doing: "read", path: folder.to_owned(), source };
    let all = lightcone_server::list(folder).map_err(read)?;
    let is_copy = |name: &str| name.strip_suffix(".gz").is_some_and(|file| folder.join(file).is_file());
    Ok(all.into_iter().filter(|name| !is_copy(name)).collect())
}

/// Compresses without a timestamp, so that the output is reproducible.
pub fn gzip(bytes: &[u8], how: Compression) -> Vec<u8> {
    let mut packer = GzEncoder::new(Vec::new(), how);
    // Writing to a `Vec` cannot fail.
    packer.write_all(bytes).and_then(|()| packer.finish()).unwrap_or_default()
}

fn clear(folder: &Path) -> Result<(), Failure> {
    let failed = |source| Failure::File { doing: "clear", path: folder.to_owned(), source };
    let is_ours = |name: &str| name == INDEX_FILE || name.ends_with(".gz");
    fs::create_dir_all(folder).map_err(failed)?;
    for name in files(folder)?.into_iter().filter(|name| !name.contains('/') && is_ours(name)) {
        fs::remove_file(folder.join(name)).map_err(failed)?;
    }
    Ok(())
}

fn write_file(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    fs::write(path, bytes).map_err(|source| Failure::File { doing: "write", path: path.to_owned(), source })
}
