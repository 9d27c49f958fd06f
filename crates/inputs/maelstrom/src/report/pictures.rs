//! The diagram of a run: in the page as one HTML file, and as plain SVG.

use lightcone_diagram::text::width;
use lightcone_diagram::{Theme, escape_markup};
use lightcone_formats::link::{self, Document};
use lightcone_formats::page;
use lightcone_formats::picture::Picture;
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, recorded};
use serde_json::Map;

use super::recording::{IN_STORY, RecordedStory, draw};
use super::selection::Selection;
use super::story::Diagnosis;
use super::{CAVEATS, summary};
use crate::judge::{Calls, Judgement};
use crate::record::{Fate, Nanos, Record};

/// The approximate budget for the run data in the page. The hard limit is `link::MAX_UNPACKED`.
const RUN_DATA_BUDGET_BYTES: usize = 1_600_000;
/// The maximum number of events visible when the page opens.
const IN_SIGHT: usize = 24;
/// The margin and line height of the text above an SVG diagram, in px.
const TEXT_MARGIN_PX: f64 = 16.0;
const LINE_HEIGHT_PX: f64 = 22.0;

/// Embeds as much of the run as fits in the page. Returns the HTML and a description of the included part.
pub(super) fn html(
    record: &Record,
    judgement: &Judgement,
    story: Option<&Diagnosis>,
    script: &str,
) -> Result<(String, String), String> {
    let (calls, title) = (&judgement.calls, summary::title(record, judgement));
    for bytes in [RUN_DATA_BUDGET_BYTES, RUN_DATA_BUDGET_BYTES / 2, RUN_DATA_BUDGET_BYTES / 8] {
        let selection = Selection::within(record, story, bytes);
        let part = selection.describe(record, story.is_some());
        let remark = format!("{} This diagram has {part}.", CAVEATS.join(" "));
        let document =
            document(record, story, draw(record, calls, (&selection, story), (&title, Some(&remark)))?);
        if link::to_json(&document).len() < link::MAX_UNPACKED {
            let fragment = link::to_fragment(&document, |_: &str| None);
            if fragment.len() <= page::MAX_FRAGMENT {
                return Ok((page::html(script, &title, &fragment).map_err(|bad| bad.to_string())?, part));
            }
        }
    }
    Err("the story alone is too large for the page".to_owned())
}

/// Builds a document that opens at the story's focus event, or at the first requests if there is none.
fn document(
    record: &Record,
    story: Option<&Diagnosis>,
    RecordedStory { scenario, times, focus }: RecordedStory,
) -> Document {
    let middle = focus.map_or(record.began.unwrap_or(0), |(_, at)| at);
    let middle = times.partition_point(|&(at, _)| at < middle).min(times.len() - 1);
    let before = if focus.is_some() { IN_SIGHT * 2 / 3 } else { 0 };
    let around = &times[middle.saturating_sub(before)..times.len().min(middle + IN_SIGHT - before)];
    let wanted: Vec<Nanos> = around.iter().filter(|it| it.1 || focus.is_none()).map(|it| it.0).collect();
    // The page scrolls to the playhead, so put it just after the message's loss.
    let culprit = story.and_then(|story| record.journal.get(story.culprit.as_ref()?.0));
    let lost = culprit.and_then(|it| if let Fate::Lost(at, _) = it.fate { Some(at) } else { None });
    let to = wanted.last().copied().max(lost).unwrap_or(0) + 1_000;
    let playhead = Some(Key::end_of(Ns(to).min(scenario.until)));
    let mut document = Document { playhead, ..Document::from(scenario) };
    let mut set = |name: &str, value: String| document.view.insert(name.to_owned(), value.into());
    set("from", format!("{}ns", wanted.first().unwrap_or(&0)));
    set("to", format!("{to}ns"));
    if let Some((event, _)) = focus {
        set("pick", event.to_string());
        set("find", IN_STORY.to_owned());
    }
    document.view.insert("fold_local".to_owned(), true.into());
    document
}

/// Renders a selection as an SVG document, with the story's text above the diagram.
pub(super) fn svg(
    record: &Record,
    calls: &Calls,
    selection: &Selection,
    story: Option<&Diagnosis>,
) -> Result<String, String> {
    let drawn = draw(record, calls, (selection, story), ("", None))?;
    let until = drawn.scenario.until;
    let mut session = (recorded::ENTRY.start)(drawn.scenario).map_err(|bad| bad.to_string())?;
    session.run_until(Ns::NEVER, u64::MAX);
    let picture =
        Picture { theme: Theme::Auto, ..Picture::of(&Map::new(), false).map_err(|bad| bad.to_string())? };
    let laid = picture.lay(&*session);
    let all = record.journal.clients.sent + record.journal.servers.sent;
    let part =
        format!("This picture has {} of {all} messages. {}", selection.messages.len(), CAVEATS.join(" "));
    let heading = format!("The first messages of {}", record.test.workload.name());
    let mut paragraphs = vec![(story.map_or(&heading, |story| &story.sentence), 17.0, 700)];
    paragraphs
        .extend(story.iter().flat_map(|it| it.proof.iter().chain(&it.causes)).map(|line| (line, 14.0, 400)));
    paragraphs.push((&part, 12.0, 400));
    Ok(below_text(&laid.svg(&*session, Key::end_of(until)), laid.size(), &paragraphs))
}

/// Adds paragraphs, given as (text, font size, font weight), above a diagram. The diagram's styles supply their
/// colours.
fn below_text(diagram: &str, (wide, high): (f64, f64), paragraphs: &[(&String, f64, u32)]) -> String {
    let (wide, mut y, mut text) = (wide.max(800.0), TEXT_MARGIN_PX / 2.0, String::new());
    for &(paragraph, size, weight) in paragraphs {
        // Bold text is wider.
        for line in wrapped(paragraph, size * 1.1, wide.min(1_400.0) - 2.0 * TEXT_MARGIN_PX) {
            y += LINE_HEIGHT_PX;
            let line = escape_markup(&line);
            text += &format!(
                "<text x=\"{TEXT_MARGIN_PX}\" y=\"{y}\" font-size=\"{size}\" font-weight=\"{weight}\">{line}</text>\n"
            );
        }
    }
    let top = y + TEXT_MARGIN_PX;
    let high = top + high;
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{wide:.0}\" height=\"{high:.0}\" viewBox=\"0 0 {wide:.0} {high:.0}\" \
         class=\"lightcone\">\n<rect class=\"ground\" width=\"100%\" height=\"100%\"/>\n{text}\
         <g transform=\"translate(0 {top})\">\n{diagram}</g>\n</svg>\n"
    )
}

fn wrapped(text: &str, size: f64, room: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut().filter(|line| width(line, size) + width(word, size) + size < room) {
            Some(line) => *line += &format!(" {word}"),
            None => lines.push(word.to_owned()),
        }
    }
    lines
}
