//! Finds the files that students have handed in.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use lightcone_exercises::{Grader, HandIn, Upload};

use super::doubt::Doubt;
use super::outputs::Outputs;
use crate::files::{Files, holds};

pub(super) struct StudentFile {
    pub upload: Upload,
    /// The end of the file's path, beginning with the folder, archive or file that was named on the command line.
    pub short_path: String,
    /// The work in the file, or an error message that reads as a sentence when printed after the file's path.
    pub work: Result<HandIn, String>,
    pub doubt: Doubt,
}

impl StudentFile {
    pub fn name(&self) -> &str {
        last_name(&self.upload.path)
    }

    /// Whether the page's “Hand in” wrote this file, as opposed to a plain program that the student uploaded.
    pub fn is_hand_in(&self) -> bool {
        self.upload.content.as_ref().is_ok_and(|bytes| HandIn::read(bytes).is_ok())
    }
}

pub(super) fn last_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or_default()
}

pub(super) fn collect(grader: &Grader, outputs: &Outputs<'_>) -> Vec<StudentFile> {
    // Skip the lecturer's own files, which may be in the same folder as the hand-ins.
    let args = outputs.args;
    let others = args.canvas.iter().chain(&args.moodle).chain(outputs.earlier());
    let exercises =
        grader.items.iter().filter_map(|item| Some(args.assignment.with_file_name(item.program()?)));
    let exercises: Vec<PathBuf> = exercises.filter(|folder| folder.join("task.toml").exists()).collect();
    let own = others.chain([&args.assignment]).chain(&exercises);
    let mut visited = own.filter_map(|path| path.canonicalize().ok()).collect();

    let mut files = Vec::new();
    for argument in args.files.iter().filter(|file| **file != args.assignment) {
        let above = argument.parent().map(Path::to_string_lossy).unwrap_or_default();
        visit(argument, outputs.files, &mut visited, &mut |mut upload| {
            let work = match &upload.content {
                Ok(bytes) => grader.read_work(&upload.path, bytes),
                Err(why) => Err(why.clone()),
            };
            let mut doubt = Doubt::None;
            if let Err(why) = &work {
                let is_empty_folder = children(Path::new(&upload.path)).is_ok();
                if !is_empty_folder {
                    doubt = Doubt::of(grader, last_name(&upload.path), upload.content.as_deref().ok());
                }
                // Free the bytes: a class may have uploaded many documents.
                upload.content = Err(why.clone());
            }

            let short_path = upload.path.strip_prefix(&*above).unwrap_or(&upload.path).to_owned();
            files.push(StudentFile { upload, short_path, work, doubt });
        });
    }
    files
}

/// Whether a hand-in or a program lies directly in the folder.
pub(super) fn holds_work(grader: &Grader, folder: &Path) -> bool {
    let is_work =
        |path: &PathBuf| holds(path, |bytes| grader.read_work(&path.to_string_lossy(), bytes).is_ok());
    children(folder).is_ok_and(|children| children.iter().any(is_work))
}

/// Calls `found` with the file at `path`, or with each file inside it if it is an archive or a folder. `visited` holds
/// canonical paths, to stop symlink cycles.
fn visit(path: &Path, files: &Files, visited: &mut BTreeSet<PathBuf>, found: &mut dyn FnMut(Upload)) {
    if path.canonicalize().is_ok_and(|canonical| !visited.insert(canonical)) {
        return;
    }
    let unreadable = |error: io::Error| format!("cannot be read: {error}");
    let content = match path.is_dir().then(|| children(path)) {
        None => read(path, files).map_err(unreadable),
        Some(Err(error)) => Err(unreadable(error)),
        Some(Ok(children)) if children.is_empty() => Err("holds no files".to_owned()),
        Some(Ok(children)) => {
            return children.iter().for_each(|child| visit(child, files, visited, found));
        }
    };
    let upload = Upload { path: path.to_string_lossy().into_owned(), content };
    upload.unpack().into_iter().for_each(found);
}

fn children(folder: &Path) -> io::Result<BTreeSet<PathBuf>> {
    let mut paths = BTreeSet::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        // Skip special files: reading a named pipe could block forever.
        let is_special = entry.path().metadata().is_ok_and(|it| !it.is_file() && !it.is_dir());
        if !is_special && !Upload::is_hidden(&entry.file_name().to_string_lossy()) {
            paths.insert(entry.path());
        }
    }
    Ok(paths)
}

fn read(path: &Path, files: &Files) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    files.open(path)?.take(Upload::bytes_to_read(&path.to_string_lossy())).read_to_end(&mut bytes)?;
    Ok(bytes)
}
