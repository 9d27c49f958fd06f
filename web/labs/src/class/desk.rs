//! The files that are open on the homework page: an assignment, the folders of its exercises, and hand-ins.

use std::rc::Rc;

use lightcone_exercises::program::FILES;
use lightcone_exercises::{Assignment, MAX_BYTES, Upload};
use lightcone_web::state::storage::Store;
use yew::prelude::*;

use super::homework::Shared;

/// Ends the name of a file for students.
pub(crate) const FOR_STUDENTS: &str = ".students.txt";

#[derive(Clone, Default)]
pub struct Desk {
    /// The text of the open assignment.
    pub text: Option<String>,
    /// The hand-ins: every opened file except the assignment and its exercises.
    pub files: Vec<Shared<Upload>>,
    /// An opened exercise folder that has not yet been inserted into the lecturer's assignment text.
    pub added: Option<Folder>,
    /// The error from the latest batch of opened files.
    pub refusal: Option<String>,
    /// Whether the reader has left the student's page for the lecturer's.
    pub is_setting: bool,
    /// Counts the restores of the student's work from a file. Each changes the storage, which the student's page must
    /// then read again.
    pub restores: u32,
    /// Whether the desk was cleared for the next student, who must not be shown a lecturer's last text.
    pub is_afresh: bool,
}

/// The folder of a lecturer's own exercise.
#[derive(Clone, PartialEq)]
pub struct Folder {
    pub name: String,
    pub files: [String; 4],
}

pub enum Change {
    Open(Vec<Upload>),
    /// Adds the files of an exercise's folder to the lecturer's text.
    Add(Vec<Upload>),
    Added,
    /// Closes the file from which work was restored, and shows the student's page.
    Restored,
    /// Closes any hand-ins, and shows the lecturer's page.
    Set,
    /// Clears the desk, once the student is forgotten.
    Close,
}

impl Reducible for Desk {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        let mut desk = Desk { refusal: None, added: None, ..(*self).clone() };
        match change {
            Change::Open(files) if exercise_folder(&files).is_none() => desk.open(files),
            Change::Open(files) | Change::Add(files) => desk.refusal = desk.add_exercise(&files).err(),
            Change::Added => {}
            Change::Restored => desk = Desk { restores: desk.restores + 1, ..Desk::recall() },
            Change::Set => {
                desk.is_setting = true;
                desk.files.clear();
            }
            Change::Close => desk = Desk { is_afresh: true, ..Desk::default() },
        }
        Rc::new(desk)
    }
}

impl Desk {
    pub fn recall() -> Desk {
        Desk { text: Store::Assignment.get(), ..Desk::default() }
    }

    fn add_exercise(&mut self, files: &[Upload]) -> Result<(), String> {
        let name = exercise_folder(files).ok_or(
            "This folder has no task.toml. “lightcone program new” writes an exercise to start from.",
        )?;
        let files = read_folder(files, name).map_err(|why| format!("{why}."))?;

        let name = name.to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric() && c != '_', "-");
        self.added = files.map(|files| Folder { name, files });
        self.is_setting = true;
        Ok(())
    }

    fn open(&mut self, files: Vec<Upload>) {
        let (mut inner, mut files): (Vec<_>, Vec<_>) =
            files.into_iter().flat_map(Upload::unpack).partition(|file| file.path.contains('/'));
        // Of several assignments, the last one outside any folder wins, or else the first one inside a folder. The
        // lecturer's copy wins over the students' copy.
        files.sort_by_key(|file| !file.path.ends_with(FOR_STUDENTS));
        inner.sort_by_key(|file| file.path.ends_with(FOR_STUDENTS));
        files.append(&mut inner);

        let mut used = Vec::new();
        for file in &files {
            if let Some(text) = text_of(file).ok().filter(|text| Assignment::is_one(text)) {
                used.extend(self.open_assignment(&file.path, &text, &files));
            }
        }
        for file in files.into_iter().filter(|file| !used.iter().any(|path| is_within(file, path))) {
            self.add_hand_in(file);
        }
    }

    /// Opens an assignment, and inlines the exercise folders that lie beside it. Returns the paths that it has used,
    /// which are therefore not hand-ins.
    fn open_assignment(&mut self, path: &str, text: &str, files: &[Upload]) -> Vec<String> {
        let parent = path.trim_end_matches(|c| c != '/');
        let mut whole = text.to_owned();
        let mut used = Vec::new();
        let read = Assignment::read_with(text, |name| {
            let folder = format!("{parent}{name}");
            let found = read_folder(files, &folder)?;
            if let Some(found) = &found {
                whole = Assignment::with_exercise(&whole, name, found);
                used.push(folder);
            }
            Ok(found)
        });

        // An assignment in a folder or an archive can be a student's upload, so it never replaces the lecturer's.
        if let Some(open) = self.text.as_ref().filter(|_| !parent.is_empty()) {
            if *open != whole && !Assignment::read(open).is_ok_and(|open| open.for_students() == whole) {
                self.refusal =
                    Some(format!("{path} is another homework file. To grade by it, open it on its own."));
            }
            return used;
        }

        match read {
            Ok(_) => {
                Store::Assignment.set(&whole);
                self.text = Some(whole);
                self.is_setting = false;
            }
            Err(bad) => self.refusal = Some(format!("{path}, {bad}.")),
        }
        used.push(path.to_owned());
        used
    }

    fn add_hand_in(&mut self, file: Upload) {
        self.is_setting = false;
        if self.files.iter().any(|other| **other == file) {
            let advice = "If two students gave you the same file, rename one.";
            self.refusal.get_or_insert(format!("{} is already open, and counts once. {advice}", file.path));
        } else {
            self.files.push(Shared::new(file));
        }
    }
}

fn is_within(file: &Upload, path: &str) -> bool {
    file.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The name of the one folder that holds all of `files`, if it is an exercise's folder.
fn exercise_folder(files: &[Upload]) -> Option<&str> {
    let (name, _) = files.first()?.path.split_once('/')?;
    let has_task = files.iter().any(|file| file.path == format!("{name}/{}", FILES[0]));
    (has_task && files.iter().all(|file| is_within(file, name))).then_some(name)
}

/// The texts of an exercise's [`FILES`], or `None` if the folder has no task.
fn read_folder(files: &[Upload], folder: &str) -> Result<Option<[String; 4]>, String> {
    let [task, rules, start, solution] = FILES.map(|name| {
        let path = format!("{folder}/{name}");
        files.iter().find(|file| file.path == path).ok_or(format!("{path} is missing"))
    });
    let Ok(task) = task else { return Ok(None) };

    let solution = solution.map_or(Ok(String::new()), text_of)?;
    Ok(Some([text_of(task)?, text_of(rules?)?, text_of(start?)?, solution]))
}

fn text_of(Upload { path, content }: &Upload) -> Result<String, String> {
    let bytes = content.as_ref().map_err(|why| format!("{path} {why}"))?;
    if bytes.len() > MAX_BYTES {
        return Err(format!("{path} is larger than 1 MiB"));
    }
    lightcone_decode::text(bytes).map(|text| text.text.into_owned()).map_err(|why| format!("{path}: {why}"))
}
