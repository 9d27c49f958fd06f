//! A site's files, in a folder or embedded in the binary.

use std::borrow::Cow;
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use flate2::read::GzDecoder;

/// An embedded file: its `/`-separated path and its gzipped content.
pub type PackedFile = (&'static str, &'static [u8]);

#[derive(Clone, Debug)]
pub enum Files {
    Folder(PathBuf),
    /// Embedded files, which must be sorted by path.
    Packed(&'static [PackedFile]),
}

impl From<PathBuf> for Files {
    fn from(folder: PathBuf) -> Files {
        Files::Folder(folder)
    }
}

impl From<&'static [PackedFile]> for Files {
    fn from(files: &'static [PackedFile]) -> Files {
        Files::Packed(files)
    }
}

impl Files {
    /// Writes all files into `folder`, overwriting files of the same name.
    ///
    /// # Errors
    /// Fails if a file cannot be read or written.
    pub fn write_to(&self, folder: &Path) -> io::Result<()> {
        self.write_some_to(folder, |_| true)
    }

    /// The `/`-separated paths of all files.
    ///
    /// # Errors
    /// Fails if a folder cannot be read.
    pub fn names(&self) -> io::Result<Vec<String>> {
        match self {
            Files::Folder(source) => list(source),
            Files::Packed(files) => Ok(files.iter().map(|(name, _)| (*name).to_owned()).collect()),
        }
    }

    /// Writes the files whose paths are wanted.
    pub fn write_some_to(&self, folder: &Path, is_wanted: impl Fn(&str) -> bool) -> io::Result<()> {
        let write = |name: &str, bytes: &[u8]| {
            let path = folder.join(name);
            path.parent().map_or(Ok(()), fs::create_dir_all)?;
            fs::write(path, bytes)
        };
        match self {
            Files::Folder(source) => list(source)?
                .iter()
                .filter(|name| is_wanted(name))
                .try_for_each(|name| write(name, &fs::read(source.join(name))?)),
            Files::Packed(files) => files
                .iter()
                .filter(|(name, _)| is_wanted(name))
                .try_for_each(|(name, packed)| write(name, &unpacked(packed))),
        }
    }

    /// Whether a folder of this name exists. The root folder's name is empty.
    pub(crate) fn has_folder(&self, name: &str) -> bool {
        match self {
            Files::Folder(folder) => folder.join(name).is_dir(),
            Files::Packed(files) => {
                let is_inside =
                    |path: &str| path.strip_prefix(name).is_some_and(|rest| rest.starts_with('/'));
                name.is_empty() || files.iter().any(|(path, _)| is_inside(path))
            }
        }
    }

    /// The content of a file, and whether it is compressed with gzip.
    pub(crate) fn read(&self, name: &str) -> Option<(Cow<'static, [u8]>, bool)> {
        match self {
            Files::Folder(folder) => {
                // Resolve symlinks first, because they may point outside the folder.
                let file = folder.join(name).canonicalize().ok()?;
                if !file.starts_with(folder.canonicalize().ok()?) || !file.is_file() {
                    return None;
                }
                if let Ok(packed) = fs::read(copy_of(&file)) {
                    return Some((packed.into(), true));
                }
                Some((fs::read(file).ok()?.into(), false))
            }
            Files::Packed(files) => {
                let index = files.binary_search_by_key(&name, |&(path, _)| path).ok()?;
                Some((files[index].1.into(), true))
            }
        }
    }
}

/// Returns the path of a file's gzipped copy, such as `app.wasm.gz`. The copy may not exist.
pub fn copy_of(file: &Path) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(".gz");
    name.into()
}

/// Lists the files in `folder` recursively, as sorted, `/`-separated relative paths.
///
/// # Errors
/// Fails if a folder cannot be read.
pub fn list(folder: &Path) -> io::Result<Vec<String>> {
    let mut files = Vec::new();
    let mut folders = vec![String::new()];
    while let Some(under) = folders.pop() {
        for entry in fs::read_dir(folder.join(&under))? {
            let entry = entry?;
            let name = format!("{under}{}", entry.file_name().to_string_lossy());
            if entry.path().is_dir() { folders.push(name + "/") } else { files.push(name) }
        }
    }
    files.sort();
    Ok(files)
}

/// Decompresses gzip data. If the data is corrupt, returns the part before the error.
pub fn unpacked(packed: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    // Ignore errors: embedded files are part of the binary, so we trust them to be intact.
    let _ = GzDecoder::new(packed).read_to_end(&mut bytes);
    bytes
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::scratch::Scratch;

    /// `page`, compressed with gzip.
    const PAGE: &[u8] = &[
        0x1f, 0x8b, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x02, 0x03, 0x2b, 0x48, 0x4c, 0x4f, 0x05, 0x00, 0x20,
        0xb6, 0x0a, 0x14, 0x04, 0x00, 0x00, 0x00,
    ];

    pub(crate) const PACKED: &[PackedFile] = &[("index.html", PAGE), ("parts/index.html", PAGE)];

    #[test]
    fn packed_files_are_written_to_a_folder_with_those_below() {
        let folder = Scratch::new("files");
        Files::from(PACKED).write_to(&folder.join("page")).unwrap();
        Files::from(folder.join("page")).write_to(&folder.join("copy")).unwrap();
        assert_eq!(list(&folder.join("copy")).unwrap(), ["index.html", "parts/index.html"]);
        assert_eq!(fs::read(folder.join("copy/parts/index.html")).unwrap(), b"page");
    }

    #[test]
    fn a_compressed_copy_stands_for_its_file() {
        let folder = Scratch::new("copies");
        fs::write(folder.join("app.js"), "page").unwrap();
        let files = Files::from(folder.to_owned());
        assert!(matches!(files.read("app.js"), Some((_, false))));
        fs::write(folder.join("app.js.gz"), PAGE).unwrap();
        let Some((packed, true)) = files.read("app.js") else { panic!("a copy") };
        assert_eq!(unpacked(&packed), b"page");
    }

    #[test]
    fn a_packed_file_is_unpacked_whole() {
        assert_eq!(unpacked(PAGE), b"page");
    }
}
