//! The files that a command reads and writes. [`Files::check`] alone decides whether a file may be replaced.

pub(crate) mod earlier;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

use file_id::{FileId, get_file_id};

use crate::failure::Failure;

/// Only this much of an existing file is read to tell whether it is an earlier output.
const MAX_OLD_BYTES: u64 = 256 << 20;

#[derive(Debug, Default)]
pub(crate) struct Files {
    /// Ids, because links and a file system that ignores case give one file many paths.
    inputs: RefCell<BTreeSet<FileId>>,
    is_forced: bool,
}

impl Files {
    pub(crate) fn new(is_forced: bool) -> Files {
        Files { is_forced, ..Files::default() }
    }

    pub(crate) fn is_forced(&self) -> bool {
        self.is_forced
    }

    /// Opens an input, which the command can then no longer write to.
    pub(crate) fn open(&self, path: impl AsRef<Path>) -> io::Result<File> {
        self.protect(&path);
        File::open(path)
    }

    /// Records an input that other code reads.
    pub(crate) fn protect(&self, path: impl AsRef<Path>) {
        // Skip pipes: on Windows, asking for an id opens the file.
        if path.as_ref().is_file() {
            self.inputs.borrow_mut().extend(get_file_id(path));
        }
    }

    /// Fails if writing to `path` would destroy an input, or a file that `is_earlier` does not recognise as an earlier
    /// output. `--force` allows the latter.
    pub(crate) fn check(&self, path: &Path, is_earlier: impl Fn(&[u8]) -> bool) -> Result<(), Failure> {
        // Devices and pipes have no content to lose.
        if !path.is_file() {
            return Ok(());
        }

        let name = path.display();
        if get_file_id(path).is_ok_and(|id| self.inputs.borrow().contains(&id)) {
            return Failure::bad(format!(
                "cannot write {name}: the command reads that file. Choose another name"
            ));
        }
        if !self.is_forced && !holds(path, |old| old.is_empty() || is_earlier(old)) {
            return Failure::bad(format!(
                "cannot write {name}: that file exists, and is no earlier output of this kind. Choose another name, or replace it with --force"
            ));
        }
        Ok(())
    }

    /// Writes a file if [`Files::check`] allows it. A file that has this content already counts as an earlier output.
    pub(crate) fn write(
        &self,
        path: &Path,
        content: impl AsRef<[u8]>,
        is_earlier: impl Fn(&[u8]) -> bool,
    ) -> Result<(), Failure> {
        let content = content.as_ref();
        self.check(path, |old| old == content || is_earlier(old))?;
        fs::write(path, content).map_err(|error| cannot_write(path, &error))
    }

    /// Like [`Files::write`], and creates the folders above the file.
    pub(crate) fn put(
        &self,
        path: &Path,
        content: impl AsRef<[u8]>,
        is_earlier: impl Fn(&[u8]) -> bool,
    ) -> Result<(), Failure> {
        path.parent().map_or(Ok(()), fs::create_dir_all).map_err(|error| cannot_write(path, &error))?;
        self.write(path, content, is_earlier)
    }
}

/// Whether `path` is a readable file whose content passes `test`.
pub(crate) fn holds(path: &Path, test: impl Fn(&[u8]) -> bool) -> bool {
    let mut content = Vec::new();
    path.is_file()
        && File::open(path).and_then(|file| file.take(MAX_OLD_BYTES).read_to_end(&mut content)).is_ok()
        && test(&content)
}

fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    Failure::BadInput(format!("cannot write {}: {error}", path.display()))
}
