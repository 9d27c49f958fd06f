//! Moodle's offline grading worksheet, and the names in its archive of submissions.
//!
//! Moodle translates the headings, but their order is fixed: identifier, name, the site's own fields, status, perhaps
//! group and marker, grade, maximum grade, and then dates and texts.

use lightcone_class::tidy;

use super::files::StudentFile;
use super::roster::{self, Claim, Roster, Student};
use super::sheet::{self, Record, Sheet};

struct Columns {
    identifier: usize,
    /// Missing if the submissions are anonymous.
    name: Option<usize>,
    group: Option<usize>,
    grade: usize,
    maximum: usize,
    /// The importer needs the date of the last grading, to protect marks that changed after the export.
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
                group: sheet.column("Group"),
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
        // Without groups, this column holds the status, which is no folder's name.
        let group = grade.checked_sub(1);
        Ok(Columns { identifier, name, group, grade, maximum, dates })
    }

    /// Leaves out the comments, so that the import cannot change them.
    fn import_cells(&self, row: &Record) -> Vec<String> {
        let mut columns = vec![self.identifier];
        columns.extend(self.name);
        columns.extend(&self.dates);
        columns.push(self.grade);
        columns.into_iter().map(|column| row.cell(column).to_owned()).collect()
    }
}

/// Finds the only column of numbers or blanks that is followed by the same number in every row.
fn grade_column(sheet: &Sheet) -> Option<usize> {
    let fits = |&column: &usize| {
        let maximum = sheet::number(sheet.rows[0].cell(column + 1));
        let is_grade = |cell: &str| cell.is_empty() || sheet::number(cell).is_some();
        maximum.is_some()
            && sheet
                .rows
                .iter()
                .all(|row| is_grade(row.cell(column)) && sheet::number(row.cell(column + 1)) == maximum)
    };
    let columns: Vec<usize> = (0..sheet.header.cells.len()).filter(fits).collect();
    if let [column] = columns[..] { Some(column) } else { None }
}

/// A date has a day, a year, an hour and a minute in digits. Moodle writes a dash for none.
fn may_be_date(cell: &str) -> bool {
    let numbers = cell.split(|c: char| !c.is_numeric()).filter(|digits| !digits.is_empty());
    cell == "-" || (cell.starts_with(char::is_alphanumeric) && numbers.count() >= 4)
}

pub(super) fn read(sheet: &Sheet, heading: Option<&str>) -> Result<Roster, String> {
    let columns = Columns::find(sheet, heading)?;
    let maximum = roster::read_maximum(&sheet.rows[0], columns.maximum)?;

    let mut students = Vec::new();
    for row in &sheet.rows {
        students.push(read_student(sheet, row, &columns)?);
        if roster::read_maximum(row, columns.maximum)? != maximum {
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
    let word = identifier.trim_end_matches(|c: char| c.is_ascii_digit());
    let Some(id) = identifier[word.len()..].parse().ok().filter(|_| !word.is_empty()) else {
        return Err(format!("line {}: “{identifier}” is no identifier such as “Participant 12”", row.line));
    };

    let status = sheet.cell(row, "Status");
    Ok(Student {
        id,
        name: tidy(columns.name.map_or(word, |column| row.cell(column))),
        group: columns.group.map_or("", |column| row.cell(column)).to_owned(),
        line: row.line,
        cells: columns.import_cells(row),
        lock: (sheet.cell(row, "Grade can be changed") == "No").then_some("has a locked grade"),
        status: (status.starts_with("Draft") || status.contains(" late")).then(|| status.to_owned()),
    })
}

/// Reads the names of folders and files that begin with `Ada Lovelace_ID_assignsubmission_`.
fn claims(students: &[Student], file: &StudentFile) -> Vec<Claim> {
    let names = file.upload.path.split(['/', '\\']);
    let prefixes = names.filter_map(|name| Some(name.split_once("_assignsubmission_")?.0));
    prefixes.map(|prefix| claim(students, prefix)).collect()
}

/// A group's folder has the group's id, which can equal a student's. So the name must agree with the id.
fn claim(students: &[Student], prefix: &str) -> Claim {
    let (name, id) = prefix.rsplit_once('_').unwrap_or((prefix, ""));
    let student = match id.parse() {
        Ok(id) => roster::find(students, id),
        Err(_) => Err("has no student's id in its path".to_owned()),
    };
    if let Ok(student) = student
        && goes_by(student, name)
    {
        let feedback_suffix = Some(format!("_{}_assignsubmission_file_feedback", student.id));
        return Claim { owners: Ok(vec![student.id]), is_late: false, feedback_suffix };
    }

    let group = letters(name);
    let members: Vec<&Student> =
        students.iter().filter(|it| !group.is_empty() && letters(&it.group) == group).collect();
    let owners = if members.is_empty() {
        student.and_then(|student| Err(format!("has the name “{name}”, but the id of {student}")))
    } else if let Some(other) = members.iter().find(|member| member.group != members[0].group) {
        Err(format!("may belong to the group “{}” or to “{}”", members[0].group, other.group))
    } else {
        Ok(members.iter().map(|member| member.id).collect())
    };
    Claim { owners, is_late: false, feedback_suffix: None }
}

/// A folder has the student's name, perhaps after the group's, or the word of the identifier if it is anonymous.
fn goes_by(student: &Student, name: &str) -> bool {
    let name = letters(name);
    let with_group = format!("{}{}", student.group, student.name);
    let anonymous = student.cells[0].trim_end_matches(|c: char| c.is_ascii_digit());

    [&student.name, &with_group, anonymous].into_iter().map(letters).any(|known| {
        // A spreadsheet saves a letter as `?` if its encoding lacks it.
        known.len() == name.len()
            && known.iter().zip(&name).all(|(one, other)| one == other || (*one == '?' && !other.is_ascii()))
    })
}

/// Moodle drops some punctuation from file names.
fn letters(name: &str) -> Vec<char> {
    tidy(name).to_lowercase().chars().filter(|&c| c.is_alphanumeric() || c == '?').collect()
}
