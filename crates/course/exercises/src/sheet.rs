//! Exercises on paper. Anybody who knows an exercise's seed can look up its answer, so only the key shows the seed. A
//! sheet shows a version number, which counts from 1.

use std::fmt::Write;

use lightcone_diagram::escape_markup;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::AnyExercise;
use crate::exercise::{Exercise, Form};

/// Half of an A4 page, in px.
const PAGE_SIZE_PX: (f64, f64) = (794.0, 560.0);
const MARGIN: f64 = 36.0;
const PICTURE_PX: f64 = 310.0;
/// The room below the picture, for a key of two lines.
const FOOT_PX: f64 = 66.0;
/// The line length at which text wraps.
const MAX_LINE_LENGTH: usize = 96;
const COLUMNS: usize = 6;

/// One half of a printed exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Sheet,
    Key { seed: u64 },
}

pub fn svg(exercise: &AnyExercise, version: usize, side: Side) -> String {
    let is_key = side != Side::Sheet;
    let (width, height) = PAGE_SIZE_PX;
    let mut page = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"><rect width="{width}" height="{height}" fill="white"/>"#
    );
    let title = match exercise {
        AnyExercise::Sketch(exercise) => exercise.kind.title(),
        AnyExercise::Protocol(question) => question.topic.title(),
    };
    let (heading, corner) = match side {
        Side::Sheet => (format!("{title}, version {version}"), "Name: __________________________".to_owned()),
        Side::Key { seed } => (format!("{title}, version {version}: key"), format!("Seed {seed}")),
    };
    text(&mut page, (MARGIN, 46.0), 19, &heading);
    text(&mut page, (if is_key { 630.0 } else { 500.0 }, 46.0), 14, &corner);

    let mut y = paragraph(&mut page, 74.0, &exercise.question());
    let (picture, size) = exercise.picture(is_key);
    let scale = ((width - 2.0 * MARGIN) / size.0).min(PICTURE_PX.min(height - y - FOOT_PX) / size.1);
    let picture = &picture[picture.find("<svg").unwrap_or(0)..];
    let _ = write!(page, r#"<g transform="translate({MARGIN} {y}) scale({scale:.3})">{picture}</g>"#);
    y += size.1 * scale + 26.0;

    match exercise {
        AnyExercise::Sketch(exercise) => blanks(&mut page, y, exercise, is_key),
        AnyExercise::Protocol(question) if is_key => _ = paragraph(&mut page, y, question.rule),
        AnyExercise::Protocol(_) => _ = paragraph(&mut page, y, "Circle or write your answers."),
    }
    page + "</svg>\n"
}

fn blanks(page: &mut String, y: f64, exercise: &Exercise, is_key: bool) {
    for (index, blank) in exercise.blanks.iter().enumerate() {
        let answer = match blank.form {
            _ if is_key => &blank.answer,
            Form::YesNo => "yes / no",
            Form::Number | Form::Vector => "_________",
        };
        let at = (MARGIN + (index % COLUMNS) as f64 * 120.0, y + (index / COLUMNS) as f64 * 34.0);
        let colon = if blank.label.ends_with('?') { "" } else { ":" };
        text(page, at, 15, &format!("{}{colon} {answer}", blank.label));
    }
    if let ([only], true) = (&exercise.blanks[..], is_key) {
        paragraph(page, y + 26.0, &only.why);
    }
}

/// A printable HTML file with a sheet for each exercise, two to a page. `versions` has the exercises and their seeds.
pub fn sheets_html(versions: &[(u64, AnyExercise)]) -> String {
    html("Exercises", versions, |_| Side::Sheet)
}

/// The answer keys to [`sheets_html`].
pub fn keys_html(versions: &[(u64, AnyExercise)]) -> String {
    html("Keys", versions, |seed| Side::Key { seed })
}

fn html(title: &str, versions: &[(u64, AnyExercise)], side: fn(u64) -> Side) -> String {
    let mut html = format!(
        "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>{title}</title>\n<style>@page {{ margin: 8mm }} \
        img {{ display: block; width: 100%; max-width: 180mm; break-inside: avoid }}</style>\n"
    );
    for (version, (seed, exercise)) in (1..).zip(versions) {
        let side = side(*seed);
        let description = match exercise {
            AnyExercise::Sketch(exercise) => exercise.description.clone(),
            AnyExercise::Protocol(question) => {
                format!("{}. {}", question.heading, question.table(side != Side::Sheet).concat().join(". "))
            }
        };
        let words = escape_markup(&format!("{} {description}", exercise.question()));
        let _ = writeln!(html, r#"<img alt="{words}" src="{}">"#, data_url(&svg(exercise, version, side)));
    }
    html + "</html>\n"
}

pub fn data_url(svg: &str) -> String {
    #[rustfmt::skip]
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
        .remove(b' ').remove(b'-').remove(b'.').remove(b'/').remove(b':')
        .remove(b'=').remove(b',').remove(b';').remove(b'(').remove(b')');
    format!("data:image/svg+xml;charset=utf-8,{}", utf8_percent_encode(svg, ENCODED))
}

fn text(page: &mut String, (x, y): (f64, f64), size: u32, words: &str) {
    let font = lightcone_diagram::typeface::FAMILIES;
    let _ = write!(
        page,
        r#"<text x="{x}" y="{y:.0}" font-size="{size}" font-family="{font}">{}</text>"#,
        escape_markup(words)
    );
}

/// Writes wrapped text, and returns the `y` of the next line.
fn paragraph(page: &mut String, mut y: f64, words: &str) -> f64 {
    let mut lines: Vec<String> = Vec::new();
    for word in words.split_whitespace() {
        match lines.last_mut().filter(|line| line.len() + word.len() < MAX_LINE_LENGTH) {
            Some(line) => line.extend([" ", word]),
            None => lines.push(word.to_owned()),
        }
    }
    for line in lines {
        text(page, (MARGIN, y), 14, &line);
        y += 19.0;
    }
    y
}
