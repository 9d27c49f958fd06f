//! The files that a lecturer opens for grading: hand-ins, and the zip archives of Moodle or Canvas.
//!
//! Archives are unpacked in memory. Their paths only label the rows, so no layout of folders is assumed.

use std::io::Read;

use flate2::bufread::DeflateDecoder;
use rawzip::{CompressionMethod, ZipArchive, ZipFileHeaderRecord, ZipSliceArchive};

use crate::MAX_BYTES;
use crate::hand_in::TOO_LARGE;

/// The size limit for an archive, both packed and unpacked.
const MAX_ARCHIVE_BYTES: usize = 512 << 20;
const MAX_FILES: usize = 20_000;
/// The nesting limit. Allows a student's archive inside the class's archive, which was then zipped again.
const MAX_DEPTH: usize = 3;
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

    /// Whether a path inside a folder or an archive is hidden, or was added by macOS or Windows.
    pub fn is_hidden(path: &str) -> bool {
        path.split('/').any(|name| {
            // Moodle's folders begin with the student's name, and some people's first name is recorded as a dot.
            let is_dotted =
                name.starts_with('.') && !matches!(name, "." | "..") && !name.contains("_assignsubmission_");
            is_dotted || name.starts_with("._") || matches!(name, "__MACOSX" | "Thumbs.db" | "desktop.ini")
        })
    }

    /// Returns the files inside this upload if it is an archive, and otherwise just the upload itself.
    pub fn unpack(self) -> Vec<Upload> {
        let mut unpacker = Unpacker::default();
        unpacker.add(self, 0);
        unpacker.files
    }
}

#[derive(Default)]
struct Unpacker {
    files: Vec<Upload>,
    unpacked_bytes: u64,
}

impl Unpacker {
    fn add(&mut self, file: Upload, depth: usize) {
        match &file.content {
            // Check the file extension as well as the magic bytes, because a Word document is a zip archive too.
            Ok(bytes) if Upload::is_archive(&file.path) && bytes.starts_with(b"PK") => {
                if let Err(why) = self.add_archive(&file.path, bytes, depth) {
                    self.files.push(Upload { path: file.path, content: Err(why) });
                }
            }
            _ => self.files.push(file),
        }
    }

    fn add_archive(&mut self, path: &str, bytes: &[u8], depth: usize) -> Result<(), String> {
        if depth == MAX_DEPTH {
            return Err(format!("is inside {MAX_DEPTH} other archives: unpack it first"));
        }
        if bytes.len() > MAX_ARCHIVE_BYTES {
            return Err(ARCHIVE_TOO_LARGE.to_owned());
        }
        let archive = ZipArchive::from_slice(bytes).map_err(damaged)?;
        let count = self.files.len();
        for record in archive.entries() {
            let record = record.map_err(damaged)?;
            let name = String::from_utf8_lossy(record.file_path().as_bytes()).replace('\\', "/");
            if name.ends_with('/') || Upload::is_hidden(&name) {
                continue;
            }
            if self.files.len() >= MAX_FILES {
                return Err(ARCHIVE_TOO_LARGE.to_owned());
            }
            let content = self.extract(&archive, &record, &name);
            self.add(Upload { path: format!("{path}/{name}"), content }, depth + 1);
        }
        if self.files.len() == count { Err("holds no files".to_owned()) } else { Ok(()) }
    }

    fn extract(
        &mut self,
        archive: &ZipSliceArchive<&[u8]>,
        record: &ZipFileHeaderRecord<'_>,
        name: &str,
    ) -> Result<Vec<u8>, String> {
        let size = record.uncompressed_size_hint();
        if size > MAX_BYTES as u64 && !Upload::is_archive(name) {
            return Err(TOO_LARGE.to_owned());
        }
        if size > MAX_ARCHIVE_BYTES as u64 - self.unpacked_bytes {
            return Err(ARCHIVE_TOO_LARGE.to_owned());
        }
        if record.flags().is_encrypted() {
            return Err("needs a password: unpack the archive first".to_owned());
        }
        self.unpacked_bytes += size;
        let entry = archive.get_entry(record.wayfinder()).map_err(damaged)?;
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
