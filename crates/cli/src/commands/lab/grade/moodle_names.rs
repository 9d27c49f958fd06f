//! Finds the owners of files by the names that Moodle gives them: `Ada Lovelace_ID_assignsubmission_file`.
//!
//! A group's folder has the group's name and id. That id is not in the worksheet, and can equal a student's.

use lightcone_exercises::tidy;

use super::files::StudentFile;
use super::roster::{self, Claim, Student};

pub(super) fn claims(students: &[Student], files: &[StudentFile]) -> Vec<Vec<Claim>> {
    let of_file = |file: &StudentFile| {
        let names = file.upload.path.split(['/', '\\']);
        let prefixes = names.filter_map(|name| Some(name.split_once("_assignsubmission_")?.0));
        prefixes.map(|prefix| claim(students, prefix).unwrap_or_else(|why| Claim::new(Err(why)))).collect()
    };
    files.iter().map(of_file).collect()
}

fn claim(students: &[Student], prefix: &str) -> Result<Claim, String> {
    let (name, id) = prefix.rsplit_once('_').unwrap_or((prefix, ""));
    let id = id.parse::<u64>().ok();
    let student =
        id.ok_or("has no student's id in its path".to_owned()).and_then(|id| roster::find(students, id));
    let feedback_suffix = id.map(|id| format!("_{id}_assignsubmission_file_feedback"));

    if let Some((group, members)) = group_named(students, name)? {
        return match student {
            Ok(student) if goes_by(student, name) && !members.contains(&student.id) => {
                Err(format!("may belong to the group “{group}” or to {student}"))
            }
            // An older Moodle delivers feedback by a participant's id, and a newer one by the group's. The downloads
            // do not tell which it is, so give the file a name that both skip.
            Ok(student) if !members.contains(&student.id) => Ok(Claim {
                feedback_suffix: Some(format!("-{}", student.id)),
                feedback_warning: Some(format!(
                    "the group “{group}” has the same id as {student}, who would get its feedback from an older Moodle"
                )),
                group: Some(group),
                ..Claim::new(Ok(members))
            }),
            _ => Ok(Claim { feedback_suffix, group: Some(group), ..Claim::new(Ok(members)) }),
        };
    }

    let student = student?;
    let mut warning = None;
    if !goes_by(student, name) {
        if !student.groups.is_empty() || students.iter().any(|other| goes_by(other, name)) {
            return Err(format!("has the name “{name}”, but the id of {student}"));
        }
        warning = Some(format!("the files of “{name}” go to {student} by their id alone"));
    }
    Ok(Claim { feedback_suffix, warning, ..Claim::new(Ok(vec![student.id])) })
}

/// Finds the group whose folder Moodle would call `name`. Returns the group's name and its members' ids.
fn group_named(students: &[Student], name: &str) -> Result<Option<(String, Vec<u64>)>, String> {
    let name = tidy(name);
    let fits = |group: &&String| {
        let escaped = group.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
        !group.is_empty() && (clean_moodle_name(&escaped) == name || clean_moodle_name(group) == name)
    };
    let (groups, members): (Vec<&String>, Vec<u64>) =
        students.iter().filter_map(|student| Some((student.groups.iter().find(fits)?, student.id))).unzip();

    let cells = students.iter().flat_map(|student| student.groups.iter().enumerate());
    let mut columns = cells.filter(|(_, cell)| fits(cell)).map(|(column, _)| column);
    if columns.next().is_some_and(|first| columns.any(|other| other != first)) {
        return Err(format!("has the name “{name}”, which is a group's and a marker's"));
    }

    match groups.iter().find(|&&group| group != groups[0]) {
        Some(other) => Err(format!("may belong to the group “{}” or to “{other}”", groups[0])),
        None => Ok(groups.first().map(|&group| (group.clone(), members))),
    }
}

/// A name as Moodle's `clean_filename` leaves it, with spaces for underscores.
fn clean_moodle_name(name: &str) -> String {
    tidy(&name.replace('_', " ").replace(|c| "&<>\"`|':\\/".contains(c), ""))
}

/// Whether `folder` can be the name of this student's folder. It must be Moodle's name for an anonymous participant, or
/// contain all words of the student's name in any order. If the assignment has groups, the folder could be a group's,
/// so any further words must come from the name of the student's group.
fn goes_by(student: &Student, folder: &str) -> bool {
    let found = words(folder);
    let name = words(&student.name);
    let anonymous = words(student.cells[0].trim_end_matches(|c: char| c.is_ascii_digit()));

    // A spreadsheet saves a letter as `?` if its encoding lacks it.
    let is_same = |known: &[char], found: &[char]| {
        known.len() == found.len()
            && known.iter().zip(found).all(|(one, other)| one == other || (*one == '?' && !other.is_ascii()))
    };
    let has_word = |word: &Vec<char>| found.iter().any(|other| is_same(word, other));
    let allowed = words(&format!("{} {}", student.name, student.groups.join(" ")));
    let has_other_words = found.iter().any(|word| !allowed.iter().any(|known| is_same(known, word)));
    let has_name = name.iter().all(has_word) && (student.groups.is_empty() || !has_other_words);
    found == anonymous
        || !name.is_empty() && name != anonymous && (has_name || is_same(&name.concat(), &found.concat()))
}

fn words(name: &str) -> Vec<Vec<char>> {
    let name = clean_moodle_name(name).to_lowercase();
    let words = name.split(|c: char| !c.is_alphanumeric() && c != '?');
    words.filter(|word| !word.is_empty()).map(|word| word.chars().collect()).collect()
}
