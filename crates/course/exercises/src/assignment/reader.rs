//! Parses the assignment file that a lecturer writes.

use lightcone_labs::{Practice, course};

use super::blocks::{self, Block, MOVES};
use super::lines::{bare, lines};
use crate::program::{NAMES, Problem};
use crate::puzzle::{Puzzle, Rung};
use crate::{Assignment, BadLine, Part, tidy};

const MAX_PARTS: usize = 50;
const MAX_NAME: usize = 40;
const USE_VERSION_2: &str = "begin the assignment with the line `assignment 2`";

type Folders<'a> = &'a mut dyn FnMut(&str) -> Result<Option<[String; 4]>, String>;

struct Reader<'a> {
    assignment: Assignment,
    blocks: &'a [Block],
    folder: Folders<'a>,
}

pub(super) fn read(text: &str, folder: Folders<'_>) -> Result<Assignment, BadLine> {
    let mut lines = lines(text);
    let (first, keyword, version) = lines.next().unwrap_or((1, String::new(), ""));
    let at_first = |text: &str| Err(BadLine { line: first, text: text.to_owned() });
    let version = match version.parse::<u32>().ok().filter(|_| keyword == "assignment") {
        Some(version @ (1 | 2)) => version,
        Some(other) => {
            return at_first(&format!(
                "this assignment has version {other}, and this release reads versions 1 and 2"
            ));
        }
        None => return at_first("an assignment begins with the line `assignment 1` or `assignment 2`"),
    };

    let assignment = Assignment {
        title: String::new(),
        notes: Vec::new(),
        parts: Vec::new(),
        version,
        points: Vec::new(),
        own: Vec::new(),
        own_puzzles: Vec::new(),
        public_text: without_comments_and_files(text),
    };
    let blocks = if version == 1 { Vec::new() } else { blocks::read(text)? };
    let mut reader = Reader { assignment, blocks: &blocks, folder };
    for (line, keyword, rest) in lines {
        reader.add(&keyword, rest).map_err(|text| BadLine { line, text })?;
    }

    let assignment = reader.assignment;
    let is_used = |block: &&Block| match block.exercise.strip_suffix(MOVES) {
        Some(name) => assignment.own_puzzles.iter().any(|(own, _)| own == name),
        None => assignment.own.iter().any(|own| own.name == block.exercise),
    };
    if let Some(unused) = blocks.iter().find(|block| !is_used(block)) {
        let puzzle = unused.exercise.strip_suffix(MOVES).map(|name| format!("puzzle {name}"));
        let wanted = puzzle.unwrap_or(format!("program {}", unused.exercise));
        let text = format!("nothing uses this file. Add the line `{wanted}`");
        return Err(BadLine { line: unused.line, text });
    }
    if assignment.title.is_empty() {
        return at_first("the assignment needs a line such as `title Week 3`");
    }
    if assignment.parts.is_empty() {
        return at_first("the assignment needs a line such as `lab clocks/vector` or `exercise vector`");
    }
    Ok(assignment)
}

/// The text for students. Comments are removed, because one may be a line of a solution that the lecturer has commented
/// out.
fn without_comments_and_files(text: &str) -> String {
    let mut public = String::new();
    for (_, keyword, rest) in lines(text).filter(|(_, keyword, _)| !blocks::owns(keyword)) {
        let rest = if keyword == "title" || keyword == "note" { rest.to_owned() } else { bare(rest) };
        // The reader skips one colon after the keyword. If the text itself begins with a colon, write an extra one.
        let separator = if rest.starts_with(':') { " : " } else { " " };
        public += &format!("{keyword}{separator}{rest}\n");
    }
    public
}

impl Reader<'_> {
    fn add(&mut self, keyword: &str, rest: &str) -> Result<(), String> {
        let is_version_1 = self.assignment.version == 1;
        let assignment = &mut self.assignment;
        match keyword {
            "title" if !assignment.title.is_empty() => {
                return Err("the assignment already has a title".to_owned());
            }
            "title" => assignment.title = tidy(rest),
            "note" => assignment.notes.push(rest.to_owned()),
            "lab" | "exercise" | "program" | "puzzle" => self.add_part(keyword, &bare(rest))?,
            "points" => {
                return Err("points end the line of their item: `exercise vector points 2`".to_owned());
            }
            _ if blocks::owns(keyword) && is_version_1 => {
                return Err(format!("to carry files, {USE_VERSION_2}"));
            }
            _ if blocks::owns(keyword) => {}
            _ => {
                let last = if is_version_1 { " or `program`" } else { ", `program`, `file` or `|`" };
                return Err(format!(
                    "a line begins with `title`, `note`, `lab`, `puzzle`, `exercise`{last}, not `{}`",
                    tidy(keyword)
                ));
            }
        }
        Ok(())
    }

    fn add_part(&mut self, keyword: &str, words: &str) -> Result<(), String> {
        if self.assignment.parts.len() == MAX_PARTS {
            return Err(format!("an assignment has at most {MAX_PARTS} labs and exercises"));
        }

        let (subject, points) = match words.split_once(" points") {
            Some(_) if self.assignment.version == 1 => {
                return Err(format!("to give points, {USE_VERSION_2}"));
            }
            Some((subject, points)) => (subject, Some(points.trim_start_matches([':', ' ']).parse()?)),
            None => (words, None),
        };
        let part = match keyword {
            "lab" => lab(subject)?,
            "program" => self.program(subject)?,
            "puzzle" => self.puzzle(subject)?,
            _ => exercise(subject)?,
        };
        if !matches!(part, Part::Exercise(_)) && self.assignment.parts.contains(&part) {
            return Err(format!("the {keyword} `{subject}` is already assigned"));
        }

        self.assignment.parts.push(part);
        self.assignment.points.push(points);
        Ok(())
    }

    fn puzzle(&mut self, name: &str) -> Result<Part, String> {
        let file = format!("{name}{MOVES}");
        match (self.blocks.iter().find(|block| block.exercise == file), Rung::named(name)) {
            (None, Some(_)) => {}
            (None, None) => {
                return Err(format!(
                    "the course has no puzzle `{name}`. `lightcone puzzle` lists them. Put one of your own below a line `file {file}`"
                ));
            }
            (Some(_), Some(_)) => {
                return Err(format!(
                    "both the course and you have a puzzle `{name}`. Give yours another name"
                ));
            }
            (Some(block), None) => {
                let puzzle = Puzzle::read(&block.text).map_err(|bad| format!("{file}, {bad}"))?;
                // The students' copy is written without playing the solution.
                if puzzle.par == 0 {
                    return Err(format!("{file} needs a line such as `par: 4`"));
                }
                self.assignment.own_puzzles.push((name.to_owned(), puzzle));
            }
        }
        Ok(Part::Puzzle(name.to_owned()))
    }

    fn program(&mut self, name: &str) -> Result<Part, String> {
        let is_of_course = NAMES.contains(&name);
        match self.files(name)? {
            None if is_of_course => {}
            None => {
                let advice = if self.assignment.version == 1 {
                    USE_VERSION_2.to_owned()
                } else {
                    format!(
                        "put the folder `{name}` beside the assignment. In the page, drop both together, or add the folder to the text"
                    )
                };
                return Err(format!(
                    "there is no programming exercise `{name}`. There are: {}. For one of your own, {advice}",
                    NAMES.join(", ")
                ));
            }
            Some(_) if is_of_course => {
                return Err(format!(
                    "both the course and you have an exercise `{name}`. Give yours another name, such as `my-{name}`"
                ));
            }
            Some(files) => {
                let texts = files.each_ref().map(String::as_str);
                let problem = Problem::read(name, texts).map_err(|why| format!("{name}/{why}"))?;
                self.assignment.own.push(problem);
            }
        }
        Ok(Part::Program(name.to_owned()))
    }

    /// The files of one of the lecturer's own exercises: those embedded in the assignment's text, or else those in the
    /// exercise's folder.
    fn files(&mut self, name: &str) -> Result<Option<[String; 4]>, String> {
        if self.assignment.version == 1 {
            return Ok(None);
        }

        // The name becomes a path, and a key in the browser's storage.
        let is_plain = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_');
        if !is_plain || !(1..=MAX_NAME).contains(&name.len()) {
            return Err(format!(
                "`{name}` cannot name an exercise. Use up to {MAX_NAME} of a to z, digits, `-` and `_`: `program lock points 20`"
            ));
        }
        match blocks::files(self.blocks, name)? {
            None => (self.folder)(name),
            carried => Ok(carried),
        }
    }
}

fn lab(id: &str) -> Result<Part, String> {
    if course().iter().all(|lab| lab.id != id) {
        return Err(format!(
            "the course has no lab `{id}`. Write its id, as in its address: `lab clocks/vector`"
        ));
    }
    Ok(Part::Lab(id.to_owned()))
}

fn exercise(words: &str) -> Result<Part, String> {
    let (kind, size) = words.split_once(' ').map_or((words, None), |(kind, size)| (kind, Some(size)));
    let size = size.map(str::parse).transpose();
    let size = size.map_err(|_| "write a kind and perhaps a size: `exercise vector 5`")?;
    Ok(Part::Exercise(Practice::named(kind, size)?))
}
