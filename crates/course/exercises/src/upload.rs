//! The files that a lecturer opens for grading: hand-ins, and the zip archives of Moodle or Canvas.
//!
//! Archives are unpacked in memory. Their paths only label the rows, so no layout of folders is assumed.

use std::io::Read;

use flate2::bufread::DeflateDecoder;
use rawzip::{CompressionMethod, ErrorKind, ZipArchive, ZipFileHeaderRecord, ZipSliceArchive};

use crate::MAX_BYTES;
use crate::hand_in::TOO_LARGE;

/// The size limit for an archive, both packed and unpacked.
const MAX_ARCHIVE_BYTES: usize = 512 << 20;
const MAX_FILES: usize = 20_000;
/// The nesting limit. Allows a student's archive inside the class's archive, which was then zipped again.
const MAX_DEPTH: usize = 3;
/// In the name of a student's Moodle folder, this text follows the student's name and id.
const MOODLE_FOLDER_MARKER: &str = "_assignsubmission_";
const ARCHIVE_TOO_LARGE: &str = "is too large: an archive can hold 512 MiB and 20,000 files";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Upload {
    /// Includes the path inside an archive: `class.zip/ada/week-3.json`.
    pub path: String,
    /// The file's bytes, or an error worded to follow the path: "is damaged: …".
    pub content: Result<Vec<u8>, String>,
}

impl Upload {
    pub fn is_archive(path: &str) -> bool {
        path.rsplit_once('.').is_some_and(|(_, ending)| ending.eq_ignore_ascii_case("zip"))
    }

    /// The number of bytes to read from a file: its size limit plus one, so that an oversized file can be detected.
    pub fn bytes_to_read(path: &str) -> u64 {
        1 + if Upload::is_archive(path) { MAX_ARCHIVE_BYTES } else { MAX_BYTES } as u64
    }

    /// Whether a path inside a folder or an archive is hidden, or was added by macOS, Windows or npm.
    pub fn is_hidden(path: &str) -> bool {
        path.split('/').any(|name| {
            // Moodle's folders begin with the student's name, and some people's first name is recorded as a dot.
            let is_dotted =
                name.starts_with('.') && !matches!(name, "." | "..") && !name.contains(MOODLE_FOLDER_MARKER);
            is_dotted
                || name.starts_with("._")
                || matches!(name, "__MACOSX" | "Thumbs.db" | "desktop.ini" | "node_modules")
        })
    }

    /// Whether a project has this file for its tools, like `package.json`, `eslint.config.js` or `raft.test.js`.
    pub fn is_for_tools(path: &str) -> bool {
        let path = path.to_lowercase();
        let stem = path.rsplit_once('.').map_or("", |(stem, _)| stem);
        [".config", ".test", ".spec"].iter().any(|end| stem.ends_with(end))
            || ["package.json", "package-lock.json", "jsconfig.json", "tsconfig.json", ".d.ts"]
                .iter()
                .any(|end| path.ends_with(end))
    }

    /// Returns the files inside this upload if it is an archive, and otherwise just the upload itself.
    pub fn unpack(self) -> Vec<Upload> {
        Unpacked::of(self, Room { files: MAX_FILES, bytes: MAX_ARCHIVE_BYTES }, 0).files
    }
}

/// An amount of files and of unpacked bytes.
#[derive(Clone, Copy)]
struct Room {
    files: usize,
    bytes: usize,
}

impl Room {
    fn divided(self, parts: usize) -> Room {
        Room { files: self.files / parts, bytes: self.bytes / parts }
    }

    fn without(self, used: &Unpacked) -> Room {
        Room {
            files: self.files.saturating_sub(used.files.len()),
            bytes: self.bytes.saturating_sub(used.bytes),
        }
    }
}

#[derive(Default)]
struct Unpacked {
    files: Vec<Upload>,
    bytes: usize,
    /// Whether files were left out because they exceeded the limit on the number of files or on unpacked bytes.
    is_cut: bool,
}

impl Unpacked {
    fn of(file: Upload, room: Room, depth: usize) -> Unpacked {
        match &file.content {
            // Check the file extension as well as the magic bytes, because a Word document is a zip archive too.
            Ok(bytes) if Upload::is_archive(&file.path) && bytes.starts_with(b"PK") => {
                Archive::open(&file.path, bytes, depth)
                    .and_then(|archive| archive.unpack(room))
                    .unwrap_or_else(|why| Unpacked::refused(&file.path, why))
            }
            _ => Unpacked { files: vec![file], ..Unpacked::default() },
        }
    }

    fn refused(path: &str, why: String) -> Unpacked {
        Unpacked { files: vec![Upload { path: path.to_owned(), content: Err(why) }], ..Unpacked::default() }
    }

    fn too_large(path: &str) -> Unpacked {
        Unpacked { is_cut: true, ..Unpacked::refused(path, ARCHIVE_TOO_LARGE.to_owned()) }
    }

    fn join(mut self, other: Unpacked) -> Unpacked {
        self.files.extend(other.files);
        Unpacked { files: self.files, bytes: self.bytes + other.bytes, is_cut: self.is_cut || other.is_cut }
    }
}

struct Archive<'a> {
    path: &'a str,
    zip: ZipSliceArchive<&'a [u8]>,
    depth: usize,
}

/// One student's part of an archive, as far as names can tell: a folder of Moodle, or a single file.
struct Share<'a> {
    path: String,
    records: Vec<(String, ZipFileHeaderRecord<'a>)>,
}

impl<'a> Archive<'a> {
    fn open(path: &'a str, bytes: &'a [u8], depth: usize) -> Result<Archive<'a>, String> {
        if depth == MAX_DEPTH {
            return Err(format!("is inside {MAX_DEPTH} other archives: unpack it first"));
        }
        if bytes.len() > MAX_ARCHIVE_BYTES {
            return Err(ARCHIVE_TOO_LARGE.to_owned());
        }

        let zip = ZipArchive::from_slice(bytes).map_err(|error| match error.kind() {
            ErrorKind::MissingEndOfCentralDirectory => damaged("its end is missing, or it is not a zip file"),
            _ => damaged(error),
        })?;
        Ok(Archive { path, zip, depth })
    }

    /// Unpacks each share with an equal part of `room`, so that no student can crowd out another. The shares that did
    /// not fit are then unpacked again, and divide the room that is left.
    fn unpack(&self, room: Room) -> Result<Unpacked, String> {
        let shares = self.shares()?;
        if shares.is_empty() {
            return Err("holds no files".to_owned());
        }
        if shares.len() > room.files {
            return Ok(Unpacked::too_large(self.path));
        }

        let equal = room.divided(shares.len());
        let mut parts: Vec<Unpacked> = shares.iter().map(|share| self.unpack_share(share, equal)).collect();
        let mut left = parts.iter().filter(|part| !part.is_cut).fold(room, Room::without);

        let large: Vec<usize> = (0..parts.len()).filter(|&index| parts[index].is_cut).collect();
        for (done, &index) in large.iter().enumerate() {
            parts[index].files.clear();
            parts[index] = self.unpack_share(&shares[index], left.divided(large.len() - done));
            left = left.without(&parts[index]);
        }
        Ok(parts.into_iter().fold(Unpacked::default(), Unpacked::join))
    }

    /// Stops listing one past the limit of files.
    fn shares(&self) -> Result<Vec<Share<'_>>, String> {
        let mut shares: Vec<Share<'_>> = Vec::new();
        for record in self.zip.entries() {
            let record = record.map_err(damaged)?;
            let name = String::from_utf8_lossy(record.file_path().as_bytes()).replace('\\', "/");
            if name.ends_with('/') || Upload::is_hidden(&name) || shares.len() > MAX_FILES {
                continue;
            }

            let owner = name.split_inclusive(MOODLE_FOLDER_MARKER).next().unwrap_or_default();
            let path = format!("{}/{owner}", self.path);
            match shares.last_mut().filter(|share| share.path == path) {
                Some(share) if share.records.len() > MAX_FILES => {}
                Some(share) => share.records.push((name, record)),
                None => shares.push(Share { path, records: vec![(name, record)] }),
            }
        }
        Ok(shares)
    }

    fn unpack_share(&self, share: &Share<'_>, room: Room) -> Unpacked {
        let mut all = Unpacked::default();
        for (name, record) in &share.records {
            let path = format!("{}/{name}", self.path);
            let size = usize::try_from(record.uncompressed_size_hint()).unwrap_or(usize::MAX);
            let is_skipped = size > MAX_BYTES && !Upload::is_archive(name);
            let left = room.without(&all);
            if left.files == 0 || (size > left.bytes && !is_skipped) {
                return Unpacked { bytes: all.bytes, ..Unpacked::too_large(&share.path) };
            }

            let unpacked = if is_skipped {
                Unpacked::refused(&path, TOO_LARGE.to_owned())
            } else {
                all.bytes += size;
                Unpacked::of(
                    Upload { path, content: self.extract(record) },
                    room.without(&all),
                    self.depth + 1,
                )
            };
            all = all.join(unpacked);
        }
        all
    }

    fn extract(&self, record: &ZipFileHeaderRecord<'_>) -> Result<Vec<u8>, String> {
        let size = record.uncompressed_size_hint();
        if record.flags().is_encrypted() {
            return Err("needs a password: unpack the archive first".to_owned());
        }
        let entry = self.zip.get_entry(record.wayfinder()).map_err(damaged)?;
        let reader: Box<dyn Read + '_> = match record.compression_method() {
            CompressionMethod::STORE => Box::new(entry.data()),
            CompressionMethod::DEFLATE => Box::new(DeflateDecoder::new(entry.data())),
            _ => return Err("is not compressed with Deflate: unpack the archive first".to_owned()),
        };
        let mut bytes = Vec::new();
        // The declared size may be false, so stop reading just past it.
        entry.verifying_reader(reader.take(size + 1)).read_to_end(&mut bytes).map_err(damaged)?;
        Ok(bytes)
    }
}

fn damaged(error: impl std::fmt::Display) -> String {
    format!("is damaged: {error}")
}
