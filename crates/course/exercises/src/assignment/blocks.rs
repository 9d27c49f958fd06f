//! Blocks: the files that are embedded in an assignment's text. Each is a line such as `file lock/task.toml` or
//! `file split.moves`, then lines that begin with `|`.

use super::lines::{BadLine, bare, lines};
use crate::program::FILES;

/// The ending of a puzzle's file.
pub(super) const MOVES: &str = ".moves";

pub(super) struct Block {
    pub(super) line: usize,
    /// For a puzzle, the name of its file.
    pub(super) exercise: String,
    /// Empty for a puzzle.
    file: String,
    pub(super) text: String,
}

/// Whether a line with this keyword belongs to a block.
pub(super) fn owns(keyword: &str) -> bool {
    keyword == "file" || keyword.starts_with('|')
}

pub(super) fn read(text: &str) -> Result<Vec<Block>, BadLine> {
    let mut blocks = Vec::<Block>::new();
    let mut is_in_block = false;
    for (line, written) in (1..).zip(text.lines()) {
        if let Some(content) = written.trim_start().strip_prefix('|') {
            let Some(block) = blocks.last_mut().filter(|_| is_in_block) else {
                let text = "lines with `|` follow a line such as `file lock/task.toml`".to_owned();
                return Err(BadLine { line, text });
            };
            block.text += content.strip_prefix(' ').unwrap_or(content);
            block.text.push('\n');
        } else if let Some((_, keyword, path)) = lines(written).next() {
            is_in_block = keyword == "file";
            if is_in_block {
                blocks.push(begin_block(line, &bare(path), &blocks).map_err(|text| BadLine { line, text })?);
            }
        }
    }
    Ok(blocks)
}

fn begin_block(line: usize, path: &str, earlier: &[Block]) -> Result<Block, String> {
    let of_exercise = path.split_once('/').filter(|(_, file)| FILES.contains(file));
    let Some((exercise, file)) = of_exercise.or(path.ends_with(MOVES).then_some((path, ""))) else {
        return Err(format!(
            "write an exercise and one of {}: `file lock/task.toml`. Or name a puzzle: `file split.moves`",
            FILES.join(", ")
        ));
    };
    if let Some(same) = earlier.iter().find(|block| block.exercise == exercise && block.file == file) {
        return Err(format!("the file `{path}` already begins in line {}", same.line));
    }
    Ok(Block { line, exercise: exercise.to_owned(), file: file.to_owned(), text: String::new() })
}

/// The texts of an exercise's [`FILES`], or `None` if no block names it. Only the solution may be missing.
pub(super) fn files(blocks: &[Block], exercise: &str) -> Result<Option<[String; 4]>, String> {
    if blocks.iter().all(|block| block.exercise != exercise) {
        return Ok(None);
    }

    let [task, rules, start, solution] = FILES.map(|file| {
        let block = blocks.iter().find(|block| block.exercise == exercise && block.file == file);
        block.map(|block| block.text.clone()).ok_or_else(|| format!("`file {exercise}/{file}` is missing"))
    });
    Ok(Some([task?, rules?, start?, solution.unwrap_or_default()]))
}

pub(super) fn write(exercise: &str, files: &[String; 4]) -> String {
    let [.., solution] = FILES;
    let mut text = String::new();
    for (file, content) in FILES.into_iter().zip(files) {
        if file == solution && content.is_empty() {
            continue;
        }
        text += &write_file(&format!("{exercise}/{file}"), content);
    }
    text
}

pub(super) fn write_file(path: &str, content: &str) -> String {
    let mut text = format!("\nfile {path}\n");
    for line in content.lines() {
        text += if line.is_empty() { "|" } else { "| " };
        text += line;
        text.push('\n');
    }
    text
}
