//! Recognises the outputs of earlier commands by their content, so that they are known in a copy or a clone too.
//!
//! `tests/all/outputs.rs` writes each kind of output twice, so it notices a writer that no longer matches.

use lightcone_formats::zip;
use lightcone_sim::Scenario;

/// The start of a text that Lightcone writes, and words that follow somewhere. Other programs write such starts too.
type Signature = (&'static str, &'static str);

const EXPORTS: [Signature; 12] = [
    ("<svg xmlns=\"http://www.w3.org/2000/svg\" width=", "Lightcone Sans"),
    // A saved run, a handout, and sheets of questions.
    ("<!DOCTYPE html>\n<html lang=\"en\" data-run=", "<h1>Lightcone</h1>"),
    (
        "<!DOCTYPE html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<meta http-equiv=",
        "<section class=\"words\">",
    ),
    ("<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>", "Lightcone Sans"),
    // The formats of `lightcone export`.
    ("sequenceDiagram\n%% ", "\n%% An arrow stands where its message arrived"),
    ("@startuml\n' ", "\n' An arrow stands where its message arrived"),
    ("% ", "\n% A still picture: it shows one moment"),
    ("(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\n", ": 1}\nboot at 0 s\n"),
    ("{\"resourceSpans\":[", "\"scope\":{\"name\":\"lightcone\""),
    ("{\"displayTimeUnit\": \"ns\", \"traceEvents\": [", ", seed "),
    ("{\"type\":\"event\",\"id\":", "\"true_ns\":"),
    ("//! A run that was copied as a test", "lightcone_sim"),
];

const PAGE_FILES: [Signature; 7] = [
    ("<!DOCTYPE html>", " data-keeper=\"sw.js\""),
    ("const VERSION = ", "`lightcone ${ROOT} `"),
    // The labs' texts, their list and their typeface.
    ("<section class=\"text\" aria-label=\"Text\" data-protocol=", ""),
    ("<section class=\"chapter\">", "<li class=\"card-ahead\">"),
    ("[{", "\"family\":\"Lightcone Sans\""),
    // A lab's card, and its oEmbed.
    ("<!DOCTYPE html>", "<meta property=\"og:site_name\" content=\"Lightcone\">"),
    ("{", "\"provider_name\": \"Lightcone\""),
];

/// A picture, a deck, a handout, a sheet, a saved page, or a run in another tool's format.
pub(crate) fn export(old: &[u8]) -> bool {
    let is_deck =
        || zip::own_names(old).is_some_and(|names| names.iter().any(|it| it == "ppt/presentation.xml"));
    is_signed(old, &EXPORTS) || lightcone_raster::is_own_file(old) || is_deck()
}

/// The page's `index.html` or service worker, or a file that `lab texts` or `lab cards` adds to it.
pub(crate) fn page_file(old: &[u8]) -> bool {
    is_signed(old, &PAGE_FILES)
}

/// A scenario exactly as the commands print it. One that a person wrote has another layout, or lacks the defaults.
pub(crate) fn scenario(old: &[u8]) -> bool {
    let printed = serde_json::from_slice::<Scenario>(old).and_then(|it| serde_json::to_vec_pretty(&it));
    printed.is_ok_and(|printed| printed == old.trim_ascii_end())
}

/// For a text that people go on to edit.
pub(crate) fn never(_old: &[u8]) -> bool {
    false
}

fn is_signed(old: &[u8], signatures: &[Signature]) -> bool {
    // Git may have changed the line ends.
    let old = String::from_utf8_lossy(old).replace("\r\n", "\n");
    signatures.iter().any(|(start, words)| old.starts_with(start) && old.contains(words))
}
