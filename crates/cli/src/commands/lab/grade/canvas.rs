//! Canvas's gradebook CSV.
//!
//! The format follows `lib/gradebook_exporter.rb` and `lib/gradebook_importer.rb` in `instructure/canvas-lms` on GitHub.
//! The names of submissions and feedback follow `lib/content_zipper.rb`, and the methods `question_attachment_filename`
//! and `infer_comment_context_from_filename`.

use lightcone_exercises::tidy;

use super::canvas_names::claims;
use super::roster::{self, Roster, Student};
use super::sheet::{self, Record, Sheet, is_same};

/// The importer wants these headings in this order. Canvas does not translate them.
const HEADINGS: [&str; 5] = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"];
const POINTS_POSSIBLE: &str = "Points Possible";

pub(super) fn read(sheet: &Sheet, assignment: &str) -> Result<Roster, String> {
    if sheet.column("ID").is_none() || sheet.column("Student").or(sheet.column("LastName")).is_none() {
        let line = sheet.header.line;
        return Err(format!("line {line}: a gradebook from Canvas has the headings “Student” and “ID”"));
    }
    let column = assignment_column(sheet, assignment)?;

    let mut maximum = None;
    let mut students = Vec::new();
    for row in &sheet.rows {
        let name = name(sheet, row);
        match sheet.cell(row, "ID") {
            "" if is_same(&name, POINTS_POSSIBLE) => {
                maximum = Some(roster::read_maximum(row, column, sheet::number)?)
            }
            // Skip the row without an ID and a name, in which Canvas says which assignments are posted manually.
            "" if name.is_empty() => {}
            _ => students.push(read_student(sheet, row, column)?),
        }
    }

    // Write no “Points Possible” row into the import file, so that importing it cannot change the assignment's maximum.
    let heading = import_heading(sheet.header.cell(column));
    let headings = HEADINGS.into_iter().chain([heading.as_str()]);
    Ok(Roster {
        students,
        maximum: maximum.ok_or("the row “Points Possible” is missing. Export the gradebook again")?,
        head: vec![headings.map(str::to_owned).collect()],
        mark_column: HEADINGS.len(),
        claims,
    })
}

/// Whether grading wrote this table. A gradebook that Canvas exports has the row “Points Possible”, which has no id.
pub(super) fn is_import_file(headings: &[String], rows: &[Vec<String>]) -> bool {
    headings.split_last().is_some_and(|(_, others)| others == HEADINGS)
        && rows.iter().all(|row| !row[1].is_empty())
}

/// Renames a heading that looks like a total, such as `Lab Final Score (900)`, to `Assignment (900)`. Canvas's importer
/// would drop the column otherwise. It finds the assignment by the id, so the title may change.
fn import_heading(heading: &str) -> String {
    let has_total = |kind: &str| {
        ["Score", "Points", "Grade", "Status"].iter().any(|noun| heading.contains(&format!("{kind} {noun}")))
    };
    match heading.rsplit_once('(') {
        Some((_, id)) if ["Current", "Final", "Override"].into_iter().any(has_total) => {
            format!("Assignment ({id}")
        }
        _ => heading.to_owned(),
    }
}

/// Finds a heading such as `Week 3 (4711)` by its title, its id, or both.
fn assignment_column(sheet: &Sheet, wanted: &str) -> Result<usize, String> {
    let mut headings = Vec::new();
    let mut matches = Vec::new();
    for (column, heading) in sheet.header.cells.iter().enumerate() {
        let Some((title, id)) = heading.strip_suffix(')').and_then(|rest| rest.rsplit_once('(')) else {
            continue;
        };
        if id.parse::<u64>().is_err() {
            continue;
        }

        headings.push(format!("“{heading}”"));
        if [heading, title, id].iter().any(|text| is_same(text, wanted)) {
            matches.push(column);
        }
    }

    let choices = headings.join(", ");
    match matches[..] {
        [column] => Ok(column),
        [] if choices.is_empty() => {
            Err("no column is an assignment. Publish it, and export again".to_owned())
        }
        [] => Err(format!("no column is called “{wanted}”. Choose one with --column: {choices}")),
        _ => Err(format!("several columns are called “{wanted}”. Choose one with --column: {choices}")),
    }
}

fn name(sheet: &Sheet, row: &Record) -> String {
    let parts = ["Student", "LastName", "FirstName"].map(|heading| sheet.cell(row, heading));
    let parts: Vec<&str> = parts.into_iter().filter(|part| !part.is_empty()).collect();
    tidy(&parts.join(", "))
}

fn read_student(sheet: &Sheet, row: &Record, column: usize) -> Result<Student, String> {
    let name = name(sheet, row);
    let id = sheet.cell(row, "ID");
    // A spreadsheet may have saved the ID `4711` as `4711.00`.
    let whole = id.split_once(['.', ',']).filter(|(_, decimals)| matches!(*decimals, "0" | "00"));
    let Ok(id) = whole.map_or(id, |(whole, _)| whole).parse::<u64>() else {
        return Err(format!("line {}: the ID of “{name}” must be a whole number, not “{id}”", row.line));
    };

    // Canvas's importer would mistake a student whose name contains “Points Possible” for the row of maximum points, so
    // write those words in lower case.
    let mut cells = vec![name.replace(POINTS_POSSIBLE, "points possible"), id.to_string()];
    cells.extend(HEADINGS[2..].iter().map(|heading| sheet.cell(row, heading).to_owned()));
    cells.push(row.cell(column).to_owned());

    let lock = match row.cell(column).to_uppercase().as_str() {
        "EX" => Some("is excused"),
        "N/A" => Some("cannot be graded in Canvas (N/A)"),
        _ => None,
    };
    let exported_mark = sheet::number(row.cell(column));
    Ok(Student { id, name, exported_mark, line: row.line, cells, lock, ..Student::default() })
}
