//! Writes a gzipped copy next to each built file, such as `app.wasm.gz`, for `cargo xtask serve` and hosts that serve
//! precompressed files.

use std::fs;
use std::path::Path;
use std::thread;

use flate2::Compression;

use crate::failure::Failure;
use crate::one;
use crate::pack::gzip;
use crate::project::Project;

/// The file types to compress. HTML pages are excluded: they are small, and are rewritten when the site's address
/// changes.
const COMPRESSED_EXTENSIONS: [&str; 6] = [".js", ".css", ".wasm", ".svg", ".txt", ".json"];
/// The labs' HTML fragments, which are compressed, unlike full pages.
const LAB_TEXT_FOLDER: &str = "labs/text/";
/// Files below this many bytes fit in one packet, and are not compressed.
const MIN_COMPRESSIBLE_BYTES: usize = 1_000;

pub fn write(project: &Project) -> Result<(), Failure> {
    let dist = project.dist();
    let unread = |source| Failure::File { doing: "read", path: dist.clone(), source };
    let names = lightcone_server::list(&dist).map_err(unread)?;
    let files: Vec<_> = names.iter().filter(|name| is_wanted(name)).map(|name| dist.join(name)).collect();
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let parts = files.chunks(files.len().div_ceil(cores).max(1));
    thread::scope(|scope| {
        let workers: Vec<_> =
            parts.map(|part| scope.spawn(|| part.iter().try_for_each(|file| pack(file)))).collect();
        workers.into_iter().try_for_each(|worker| worker.join().unwrap_or(Ok(())))
    })
}

fn is_wanted(name: &str) -> bool {
    (COMPRESSED_EXTENSIONS.iter().any(|kind| name.ends_with(kind)) || name.starts_with(LAB_TEXT_FOLDER))
        && !name.ends_with(one::ENDING)
}

fn pack(path: &Path) -> Result<(), Failure> {
    let failed = |doing| move |source| Failure::File { doing, path: path.to_owned(), source };
    let bytes = fs::read(path).map_err(failed("read"))?;
    if bytes.len() < MIN_COMPRESSIBLE_BYTES {
        return Ok(());
    }
    fs::write(lightcone_server::copy_of(path), gzip(&bytes, Compression::default())).map_err(failed("write"))
}
