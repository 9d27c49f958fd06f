//! Finds the owners of files by the names that Canvas gives them.
//!
//! | archive of | name |
//! |---|---|
//! | an assignment | `lovelaceada_LATE_USER_ATTACHMENT_file.js`. A group's name replaces the student's |
//! | a quiz | `lovelace_adaUSER_question_QUESTION_ATTACHMENT_file.js` |

use std::collections::{BTreeMap, BTreeSet};

use lightcone_exercises::{Upload, tidy};

use super::files::{StudentFile, last_name};
use super::roster::{self, Claim, Student};

/// One way to split a file name into the owner's name, the user id and the attachment id. There may be two ways,
/// because a group's name can end in a number, and the uploaded file's name can begin with one.
struct Reading<'a> {
    name: String,
    id: u64,
    attachment: Option<u64>,
    is_late: bool,
    student: Result<&'a Student, String>,
}

impl Reading<'_> {
    fn has_students_name(&self) -> bool {
        self.student.as_ref().is_ok_and(|student| letters(&student.name) == letters(&self.name))
    }

    fn may_be_date(&self) -> bool {
        let fits = |number| matches!(number, 1..=31 | 2000..2100);
        !self.has_students_name() && fits(self.id) && self.attachment.is_some_and(fits)
    }
}

/// All files, folders and archives whose names have Canvas's form, by their paths.
struct Names<'a>(BTreeMap<&'a str, Vec<Reading<'a>>>);

pub(super) fn claims(students: &[Student], files: &[StudentFile]) -> Vec<Vec<Claim>> {
    let paths: BTreeSet<&str> = files.iter().flat_map(levels).collect();
    let read = paths.into_iter().map(|path| (path, readings(students, last_name(path))));
    let names = Names(read.filter(|(path, readings)| !readings.is_empty() || is_anonymous(path)).collect());

    let containers: BTreeSet<&str> = files.iter().flat_map(|file| levels(file).rev().skip(1)).collect();
    let of_class: BTreeSet<&str> = containers.into_iter().filter(|path| names.is_of_class(path)).collect();

    let of_file = |file| {
        levels(file).filter(|path| !of_class.contains(path)).filter_map(|path| names.claim(path)).collect()
    };
    files.iter().map(of_file).collect()
}

/// Returns the path of each folder or archive around the file, from the one named on the command line inwards, and then
/// the file's own path.
fn levels(file: &StudentFile) -> impl DoubleEndedIterator<Item = &str> {
    let path = file.upload.path.as_str();
    let above = path.len() - file.short_path.len();
    let ends = path.match_indices(['/', '\\']).map(|(end, _)| end).filter(move |&end| end > above);
    ends.map(|end| &path[..end]).chain([path])
}

fn is_anonymous(path: &str) -> bool {
    last_name(path).trim_start_matches("LATE_").starts_with("anon_")
}

/// Returns `path` up to and including its last separator: `a/b/` for `a/b/c.js`.
fn parent(path: &str) -> &str {
    &path[..path.len() - last_name(path).len()]
}

impl Names<'_> {
    /// Whether `path` is a folder or archive with the whole class's files, whose name only happens to look like that of
    /// a student's upload, as `cs_451_2026_hw5` does.
    fn is_of_class(&self, path: &str) -> bool {
        let Some(readings) = self.0.get(path) else { return false };
        if readings.iter().any(Reading::has_students_name) {
            return false;
        }

        let is_owned = |reading: &Reading<'_>| reading.student.is_ok() && !reading.may_be_date();
        let mut uploads =
            self.0.iter().filter(|(_, readings)| readings.iter().any(is_owned)).map(|(&path, _)| path);
        let holds_uploads = self
            .0
            .keys()
            .any(|other| other.strip_prefix(path).is_some_and(|rest| rest.starts_with(['/', '\\'])));
        let is_among_uploads = parent(path).split('/').any(Upload::is_archive)
            || uploads.any(|other| other != path && parent(other) == parent(path));
        holds_uploads && (!is_among_uploads || readings.iter().any(Reading::may_be_date))
    }

    fn claim(&self, path: &str) -> Option<Claim> {
        if is_anonymous(path) {
            return Some(Claim::new(Err("is anonymous, and the roster has no anonymous ids".to_owned())));
        }

        let reading = match &self.0.get(path)?[..] {
            [first, second] => match self.choose(first, second) {
                Some(reading) => reading,
                None => {
                    let why = format!("may have the id {} or {}. Rename it", first.id, second.id);
                    return Some(Claim::new(Err(why)));
                }
            },
            readings => readings.first()?,
        };
        Some(Claim {
            is_late: reading.is_late,
            feedback_suffix: reading
                .attachment
                .map(|attachment| format!("_{}_{attachment}_feedback", reading.id)),
            ..Claim::new(reading.student.clone().map(|student| vec![student.id]))
        })
    }

    /// Chooses between the two readings of a name such as `team_3_101_501_a.js`, where the user id may be 3 or 101.
    /// Prefers a reading that passes `is_confirmed`. Failing that, accepts a reading if only its user id is in the
    /// roster, and the number that it leaves to the group's or file's name is the smallest of the three.
    fn choose<'r, 's>(&self, first: &'r Reading<'s>, second: &'r Reading<'s>) -> Option<&'r Reading<'s>> {
        let last = second.attachment.unwrap_or(u64::MAX);
        let by_size = match (first.student.is_ok(), second.student.is_ok()) {
            (true, false) if last < first.id.min(second.id) => Some(first),
            (false, true) if first.id < second.id.min(last) => Some(second),
            _ => None,
        };
        [first, second].into_iter().find(|reading| self.is_confirmed(reading)).or(by_size)
    }

    /// Whether the reading's pair of name and user id also occurs in the roster, or in a file name that has only one
    /// reading.
    fn is_confirmed(&self, reading: &Reading<'_>) -> bool {
        let agrees = |other: &Reading<'_>| other.id == reading.id && other.name == reading.name;
        reading.has_students_name() || self.0.values().any(|all| matches!(&all[..], [only] if agrees(only)))
    }
}

fn readings<'a>(students: &'a [Student], name: &str) -> Vec<Reading<'a>> {
    let words: Vec<&str> = name.split('_').collect();
    let Some((index, first)) =
        (1..words.len()).find_map(|index| Some((index, reading_at(students, &words, index)?)))
    else {
        return Vec::new();
    };

    match first.name.strip_suffix("_question") {
        Some(owner) if owner.ends_with(|c: char| c.is_ascii_digit()) => vec![quiz_reading(students, owner)],
        _ if first.is_late => vec![first],
        _ => [first].into_iter().chain(reading_at(students, &words, index + 1)).collect(),
    }
}

fn reading_at<'a>(students: &'a [Student], words: &[&str], index: usize) -> Option<Reading<'a>> {
    let number = |word: &str| word.parse::<u64>().ok().filter(|number| number.to_string() == word);
    let id = number(words.get(index)?)?;
    let attachment = match words[index + 1..] {
        ["text.html" | "link.html"] => None,
        [attachment, _, ..] => Some(number(attachment)?),
        _ => return None,
    };

    let is_late = index > 1 && words[index - 1].eq_ignore_ascii_case("late");
    let name = words[..index - usize::from(is_late)].join("_");
    Some(Reading { name, id, attachment, is_late, student: roster::find(students, id) })
}

/// Finds the student for the `lovelace_adaUSER` part of a quiz's file name. No separator marks where the id begins, so
/// both name and id must match the roster. Canvas keeps only the name's ASCII letters here.
fn quiz_reading<'a>(students: &'a [Student], owner: &str) -> Reading<'a> {
    let student = students.iter().find(|student| {
        let ascii = || student.name.replace(|c: char| !c.is_ascii(), "");
        owner.strip_suffix(&student.id.to_string()).is_some_and(|name| letters(name) == letters(&ascii()))
    });
    Reading {
        name: student.map(|student| student.name.clone()).unwrap_or_default(),
        id: student.map_or(0, |student| student.id),
        attachment: None,
        is_late: false,
        student: student.ok_or(format!("is from a quiz, and “{owner}” is no student's name and id")),
    }
}

/// The letters and digits of a name, sorted so that "Ada Lovelace" in a gradebook matches `lovelaceada`.
fn letters(name: &str) -> Vec<char> {
    let mut letters: Vec<char> = tidy(name).to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect();
    letters.sort_unstable();
    letters
}
