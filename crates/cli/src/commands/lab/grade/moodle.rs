//! Moodle's offline grading worksheet.
//!
//! Moodle translates the headings, but their order is fixed: identifier, name, the site's own fields, status, perhaps
//! group and marker, grade, maximum grade, and then dates and texts.
//!
//! The sources are in `mod/assign` of `moodle/moodle` on GitHub. The worksheet follows `gradingtable.php`, and
//! `importgradeslib.php` and `locallib.php` in `feedback/offline`. The names of submissions and feedback follow
//! `classes/downloader.php`, `feedback/file/importziplib.php`, and the core's `clean_param_value_file`.

use lightcone_exercises::tidy;

use super::moodle_names::claims;
use super::roster::{self, Roster, Student};
use super::sheet::{self, Record, Sheet};

struct Columns {
    identifier: usize,
    /// `None` if the submissions are anonymous.
    name: Option<usize>,
    /// The columns that may hold the status.
    statuses: Vec<usize>,
    /// The columns that may hold the group.
    groups: Vec<usize>,
    grade: usize,
    maximum: usize,
    /// The columns that may hold the date of the last grading. Moodle's importer needs that date to protect marks that
    /// changed after the export.
    dates: Vec<usize>,
}

impl Columns {
    fn find(sheet: &Sheet, heading: Option<&str>) -> Result<Columns, String> {
        if sheet.column("Scale").is_some() {
            return Err("the assignment is graded on a scale. Set its grade type to points".to_owned());
        }

        let grade = match heading {
            Some(heading) => sheet.column(heading).ok_or(format!("no column is called “{heading}”"))?,
            None => sheet.column("Grade").or_else(|| grade_column(sheet)).ok_or(
                "cannot tell which column holds the grades. Use Moodle's grading worksheet, and name the column with --column",
            )?,
        };
        let maximum = sheet.column("Maximum grade").unwrap_or(grade + 1);

        if let (Some(identifier), Some(date)) =
            (sheet.column("Identifier"), sheet.column("Last modified (grade)"))
        {
            let name = sheet.column("Full name");
            return Ok(Columns {
                identifier,
                name,
                statuses: Vec::from_iter(sheet.column("Status")),
                groups: Vec::from_iter(sheet.column("Group")),
                grade,
                maximum,
                dates: vec![date],
            });
        }

        let headings = &sheet.header.cells;
        let holds_dates = |&column: &usize| sheet.rows.iter().all(|row| may_be_date(row.cell(column)));
        let dates: Vec<usize> = (maximum + 1..headings.len()).filter(holds_dates).collect();
        if dates.is_empty() || sheet.column("Last modified (submission)").is_some() {
            return Err(
                "a grading worksheet has the columns “Identifier” and “Last modified (grade)”".to_owned()
            );
        }

        let identifier = headings.iter().take_while(|heading| heading.is_empty()).count();
        let name = (grade > identifier + 2).then_some(identifier + 1);
        // The group's column is one of the two before the grade's, because only the marker's column can come between
        // them.
        let groups = (identifier + 2..grade).rev().take(2).collect();
        let statuses = match sheet.column("Status") {
            Some(status) => vec![status],
            None => (name.unwrap_or(identifier) + 1..grade).collect(),
        };
        Ok(Columns { identifier, name, statuses, groups, grade, maximum, dates })
    }

    /// Returns a row's cells for the import file. Omits the feedback comments, so that the import cannot change them.
    fn import_cells(&self, row: &Record) -> Vec<String> {
        let mut columns = vec![self.identifier];
        columns.extend(self.name);
        columns.extend(&self.dates);
        columns.push(self.grade);
        columns.into_iter().map(|column| row.cell(column).to_owned()).collect()
    }
}

/// Whether grading wrote this table, in any language: each row has an identifier, perhaps a name, dates and a mark.
pub(super) fn is_import_file(headings: &[String], rows: &[Vec<String>]) -> bool {
    let is_marked = |row: &Vec<String>| match &row[..] {
        [identifier, between @ .., date, mark] => {
            read_identifier(identifier).is_some()
                && between.iter().skip(1).chain([date]).all(|cell| may_be_date(cell))
                && number(mark).is_some()
        }
        _ => false,
    };
    let is_english =
        matches!(headings, [.., date, grade] if date == "Last modified (grade)" && grade == "Grade");
    (is_english || !rows.is_empty()) && rows.iter().all(is_marked)
}

/// Splits `Participant 12` into its word and its number.
fn read_identifier(cell: &str) -> Option<(&str, u64)> {
    let word = cell.trim_end_matches(|c: char| c.is_ascii_digit());
    (!word.is_empty()).then_some((word, cell[word.len()..].parse().ok()?))
}

/// Finds the grade column without relying on headings: it holds only numbers or blanks, and the next column (the
/// maximum grade) holds the same number in every row. Returns `None` unless exactly one column fits.
fn grade_column(sheet: &Sheet) -> Option<usize> {
    let fits = |&column: &usize| {
        let maximum = number(sheet.rows[0].cell(column + 1));
        let is_grade = |cell: &str| cell.is_empty() || number(cell).is_some();
        maximum.is_some()
            && sheet
                .rows
                .iter()
                .all(|row| is_grade(row.cell(column)) && number(row.cell(column + 1)) == maximum)
    };
    let columns: Vec<usize> = (0..sheet.header.cells.len()).filter(fits).collect();
    if let [column] = columns[..] { Some(column) } else { None }
}

/// Moodle writes no thousands separator, so `14.000` is fourteen.
fn number(cell: &str) -> Option<f64> {
    sheet::number(cell)
        .or_else(|| cell.replace(',', ".").parse().ok().filter(|number: &f64| number.is_finite()))
}

/// Whether the cell could be a date: it has at least four numbers (day, year, hour and minute), or is the dash that
/// Moodle writes for no date.
fn may_be_date(cell: &str) -> bool {
    let numbers = cell.split(|c: char| !c.is_numeric()).filter(|digits| !digits.is_empty());
    cell == "-" || (cell.starts_with(char::is_alphanumeric) && numbers.count() >= 4)
}

/// Goes by the form of a status, which is the same in all languages: a state, and then remarks after dashes. A draft's
/// state ends in brackets, as “Draft (not submitted)” does. Lateness is a remark with a duration, such as “2 hours
/// late”. The remark on an extension has numbers too, but also a time of day.
fn is_draft_or_late(status: &str) -> bool {
    let has_duration = |remark: &str| {
        let signs: Vec<char> = remark.chars().collect();
        let has_unit = signs.windows(3).any(|it| it[0].is_numeric() && it[1] == ' ' && it[2].is_alphabetic());
        let has_time = signs.windows(3).any(|it| it[0].is_numeric() && it[1] == ':' && it[2].is_numeric());
        has_unit && !has_time
    };

    let mut pieces = status.split(" - ");
    pieces.next().is_some_and(|state| state.ends_with([')', '）'])) || pieces.any(has_duration)
}

pub(super) fn read(sheet: &Sheet, heading: Option<&str>) -> Result<Roster, String> {
    let columns = Columns::find(sheet, heading)?;
    let maximum = roster::read_maximum(&sheet.rows[0], columns.maximum, number)?;

    let mut students = Vec::new();
    for row in &sheet.rows {
        students.push(read_student(sheet, row, &columns)?);
        if roster::read_maximum(row, columns.maximum, number)? != maximum {
            return Err(format!(
                "line {}: the maximum grade differs from the first row's {maximum}",
                row.line
            ));
        }
    }

    let headings = columns.import_cells(&sheet.header);
    Ok(Roster { students, maximum, mark_column: headings.len() - 1, head: vec![headings], claims })
}

fn read_student(sheet: &Sheet, row: &Record, columns: &Columns) -> Result<Student, String> {
    let identifier = row.cell(columns.identifier);
    let Some((word, id)) = read_identifier(identifier) else {
        return Err(format!("line {}: “{identifier}” is no identifier such as “Participant 12”", row.line));
    };

    let mut statuses = columns.statuses.iter().map(|&column| row.cell(column));
    Ok(Student {
        id,
        name: tidy(columns.name.map_or(word, |column| row.cell(column))),
        groups: columns.groups.iter().map(|&column| row.cell(column).to_owned()).collect(),
        exported_mark: number(row.cell(columns.grade)),
        line: row.line,
        cells: columns.import_cells(row),
        lock: (sheet.cell(row, "Grade can be changed") == "No").then_some("has a locked grade"),
        status: statuses.find(|status| is_draft_or_late(status)).map(str::to_owned),
    })
}
