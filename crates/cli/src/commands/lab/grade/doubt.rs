//! Decides whether a file that was not graded may hold work. Its owner then gets no mark instead of a low one.

use lightcone_exercises::program::Problem;
use lightcone_exercises::{Grader, HandIn, Item, Upload};
use serde_json::Value;

const ARCHIVES: [&str; 6] = ["zip", "zipx", "7z", "rar", "tar", "tgz"];
const SCRIPTS: [&str; 3] = ["js", "mjs", "cjs"];
/// The first bytes of 7z, RAR, gzip, bzip2 and xz.
const ARCHIVE_MAGIC_NUMBERS: [&[u8]; 5] = [b"7z\xbc\xaf", b"Rar!", b"\x1f\x8b", b"BZh", b"\xfd7zXZ"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Doubt {
    None,
    /// The file may contain a program, as a README or `raft.docx` can. The student gets no mark only if an assigned
    /// program is missing from their other files.
    Program,
    Work,
}

impl Doubt {
    pub fn of(grader: &Grader, name: &str, content: Option<&[u8]>) -> Doubt {
        let name = name.to_lowercase();
        let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
        let text = content.and_then(|bytes| lightcone_decode::text(bytes).ok());
        let is_packed =
            content.is_some_and(|bytes| ARCHIVE_MAGIC_NUMBERS.iter().any(|magic| bytes.starts_with(magic)));
        let names_exercise =
            grader.items.iter().filter_map(Item::program).any(|it| name.contains(&format!("{it}.")));

        match text.as_ref().map(|text| &*text.text) {
            // A name that ends in `_assignsubmission_` stands for a student's whole Moodle folder, which exceeded the
            // limits for unpacking.
            _ if is_archive(&name) || name.ends_with("_assignsubmission_") => Doubt::Work,
            Some(text) if HandIn::is_one(text) => Doubt::Work,
            Some(text) if is_program(text) && ending != "json" && !name.ends_with(".d.ts") => Doubt::Program,
            _ if Upload::is_for_tools(&name) => Doubt::None,
            Some(text) if ending == "json" => Doubt::of_json(text),
            None if has_ending(&name, &["json"]) || SCRIPTS.contains(&ending) => Doubt::Work,
            None if is_packed || has_ending(&name, &SCRIPTS) => Doubt::Program,
            _ if names_exercise => Doubt::Program,
            _ => Doubt::None,
        }
    }

    /// Decides whether an ungraded JSON file may hold work. A student may have uploaded their exported progress or a
    /// saved run by mistake.
    fn of_json(text: &str) -> Doubt {
        match serde_json::from_str::<Value>(text) {
            Ok(json) if json.get("progress").or(json.get("answers")).is_some() => Doubt::Work,
            Ok(_) if is_program(text) => Doubt::Program,
            Ok(_) => Doubt::None,
            Err(_) => Doubt::Work,
        }
    }
}

pub(super) fn is_archive(name: &str) -> bool {
    has_ending(name, &ARCHIVES)
}

/// Whether `text` looks like a solution to an exercise, as opposed to a helper script.
pub(super) fn is_program(text: &str) -> bool {
    text.contains("onCall") || Problem::name_in_file(text).is_some()
}

/// Whether any of the name's extensions is in `endings`. `raft.tar.gz` has both `tar` and `gz`.
fn has_ending(name: &str, endings: &[&str]) -> bool {
    name.to_lowercase().split('.').skip(1).any(|ending| endings.contains(&ending))
}
