//! Reads CSV as spreadsheets save it, and writes CSV that is safe to open in one.

use std::cmp::Reverse;

use lightcone_exercises::tidy;

const SEPARATORS: &[u8] = b",;\t|";
/// The header row of every roster has at least this many cells. A shorter row above it is a title.
const MIN_HEADINGS: usize = 4;
const MAX_LINES: usize = 100_000;

pub(super) struct Sheet {
    pub header: Record,
    pub rows: Vec<Record>,
}

#[derive(Clone)]
pub(super) struct Record {
    pub line: usize,
    pub cells: Vec<String>,
}

impl Record {
    /// Spreadsheets may leave out the empty cells at the end of a row.
    pub fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    fn filled(&self) -> usize {
        self.cells.iter().filter(|cell| !cell.is_empty()).count()
    }
}

impl Sheet {
    pub fn read(text: &str) -> Result<Sheet, String> {
        if text.lines().count() > MAX_LINES {
            return Err(format!("the roster is too long: the limit is {MAX_LINES} lines"));
        }

        let sheet = SEPARATORS
            .iter()
            .filter_map(|&separator| Sheet::split(text, separator))
            .min_by_key(|sheet| (sheet.header.line, Reverse(sheet.header.filled())))
            .ok_or("no row has a roster's headings. Use the exported CSV file, with all its columns")?;

        let width = sheet.header.cells.len();
        for Record { line, cells } in &sheet.rows {
            if cells.iter().skip(width).any(|cell| !cell.is_empty()) {
                return Err(format!(
                    "line {line}: the row has {} cells, but the header has {width}",
                    cells.len()
                ));
            }
        }
        Ok(sheet)
    }

    fn split(text: &str, separator: u8) -> Option<Sheet> {
        let mut reader = csv::ReaderBuilder::new()
            .delimiter(separator)
            .has_headers(false)
            .flexible(true)
            .from_reader(text.as_bytes());

        let mut records = Vec::new();
        for record in reader.records() {
            let record = record.ok()?;
            // The `csv` crate's position points at any empty lines before the record, so add those to the line number.
            let start = record.position()?;
            let empty_lines =
                text.bytes().skip(start.byte() as usize).take_while(|&byte| byte == b'\n').count();
            let cells = record.iter().map(|cell| cell.trim().to_owned()).collect();
            records.push(Record { line: start.line() as usize + empty_lines, cells });
        }

        let mut records = records.into_iter();
        let header = records.find(|record| record.filled() >= MIN_HEADINGS)?;
        let rows = records.filter(|record| record.filled() > 0 && record.cells != header.cells).collect();
        Some(Sheet { header, rows })
    }

    pub fn column(&self, heading: &str) -> Option<usize> {
        self.header.cells.iter().position(|cell| is_same(cell, heading))
    }

    /// The cell under a heading. It is empty if there is no such column.
    pub fn cell<'a>(&self, row: &'a Record, heading: &str) -> &'a str {
        self.column(heading).map_or("", |column| row.cell(column))
    }
}

/// Compares texts, whatever their case, spacing and encoding of accents.
pub(super) fn is_same(one: &str, other: &str) -> bool {
    tidy(one).to_lowercase() == tidy(other).to_lowercase()
}

/// Reads `7.5`, `7,50` or `1,000.00`. Rejects `1,000`, which is one or a thousand.
pub(super) fn number(cell: &str) -> Option<f64> {
    let cell = cell.replace(char::is_whitespace, "");
    let (whole, fraction) = cell.rsplit_once(['.', ',']).unwrap_or((&cell, "0"));
    if fraction.len() == 3 {
        return None;
    }

    let whole = whole.replace(['.', ',', '\''], "");
    format!("{whole}.{fraction}").parse().ok().filter(|_| whole.ends_with(|c: char| c.is_ascii_digit()))
}

/// Writes UTF-8 with commas. The byte order mark tells Excel the encoding.
pub(super) fn write(rows: &[Vec<String>]) -> String {
    let mut text = "\u{feff}".to_owned();
    for row in rows {
        let cells: Vec<String> = row.iter().map(|cell| lightcone_formats::csv::cell(cell)).collect();
        text += &cells.join(",");
        text.push('\n');
    }
    text
}
