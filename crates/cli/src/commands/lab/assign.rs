//! `lightcone lab assign`

use std::io::Read;
use std::path::Path;

use lightcone_exercises::program::FILES;
use lightcone_exercises::{Assignment, MAX_BYTES, Upload};
use lightcone_sim::ProtocolEntry;
use lightcone_sim::protocol::program;

use crate::commands::program::author;
use crate::failure::{Code, Failure};
use crate::files::Files;
use crate::{Streams, source};

const STUDENTS_ENDING: &str = "students.txt";

/// Tells the students' file from the lecturer's own, which has the same format and must not be replaced.
const LAST_LINE: &str = "# Written for students by `lightcone lab assign`.";

pub(super) fn run(
    registry: &[ProtocolEntry],
    path: &Path,
    output: Option<&Path>,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let homework = read_homework(registry, path, &streams.files)?;
    for problem in homework.problems().iter().filter(|it| !it.is_of_course() && !it.solution.is_empty()) {
        author::warn(problem, source::entry(registry, program::NAME)?, streams.err)?;
    }

    let text = format!("{}{LAST_LINE}\n", homework.for_students());
    let beside = path.with_extension(STUDENTS_ENDING);
    let output = output.unwrap_or(&beside);
    if output.as_os_str() == "-" {
        streams.out.write_all(text.as_bytes())?;
        return Ok(Code::Fine);
    }
    let is_earlier = |old: &[u8]| {
        let is_named_so = output.to_string_lossy().ends_with(STUDENTS_ENDING);
        old.trim_ascii_end().ends_with(LAST_LINE.as_bytes()) || is_named_so && old.starts_with(b"assignment ")
    };
    streams.files.put(output, text, is_earlier)?;

    writeln!(streams.err, "Wrote {} for students. Keep {} to grade with.", output.display(), path.display())?;
    writeln!(streams.err, "For their link, put this after the address at which they open Lightcone:")?;
    writeln!(streams.out, "labs/{}", homework.fragment())?;
    Ok(Code::Fine)
}

/// Reads an assignment's file. Exercises that are not from the course are read from folders next to that file.
pub(crate) fn read_homework(
    registry: &[ProtocolEntry],
    path: &Path,
    files: &Files,
) -> Result<Assignment, Failure> {
    let bad = |why: String| Failure::BadInput(format!("{}: {why}", path.display()));
    if Upload::is_archive(&path.to_string_lossy()) {
        return Err(bad("this is an archive. Name the assignment's text file first".to_owned()));
    }

    let text = read_text(path, files).map_err(Failure::BadInput)?;
    let homework = Assignment::read_with(&text, |name| read_folder(&path.with_file_name(name), files))
        .map_err(|error| bad(error.to_string()))?;
    homework.validate(registry).map_err(bad)?;
    Ok(homework)
}

/// Reads the files of an exercise's folder. Returns `None` if there is no `task.toml`, because a folder with an
/// exercise's name may just hold the students' hand-ins.
fn read_folder(folder: &Path, files: &Files) -> Result<Option<[String; 4]>, String> {
    let [task, rules, start, solution] = FILES.map(|file| folder.join(file));
    if !task.exists() {
        return Ok(None);
    }

    let read = |path| read_text(path, files);
    let solution = if solution.exists() { read(&solution)? } else { String::new() };
    Ok(Some([read(&task)?, read(&rules)?, read(&start)?, solution]))
}

pub(crate) fn read_text(path: &Path, files: &Files) -> Result<String, String> {
    let bad = |why: String| format!("{}: {why}", path.display());
    let mut bytes = Vec::new();
    let read = files.open(path).and_then(|file| file.take(MAX_BYTES as u64 + 1).read_to_end(&mut bytes));
    if read.map_err(|error| bad(error.to_string()))? > MAX_BYTES {
        return Err(bad("this is too large: the limit is 1 MiB".to_owned()));
    }

    let text = lightcone_decode::text(&bytes).map_err(|error| bad(error.to_string()))?;
    Ok(text.text.into_owned())
}
