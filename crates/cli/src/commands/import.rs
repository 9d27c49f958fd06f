//! `lightcone import`

use std::io::Write;

use lightcone_decode::Text;
use lightcone_formats::import::{self, Kind, Parser, Recorded, unread};
use lightcone_formats::link;

use crate::args::SourceArgs;
use crate::failure::{Code, Failure, count, unless_closed};
use crate::log::{self, Log};
use crate::source;
use crate::{Streams, clients};

/// Prints the events parsed from a log, and the reason why each other line was skipped.
pub(super) fn run(args: &SourceArgs, events: usize, streams: &mut Streams<'_>) -> Result<Code, Failure> {
    let args = &source::with_files_of_folder(args);
    let Text { text: content, notes } = source::content(args, streams)?;
    let about = |failure: Failure| failure.about(source::named(args));
    if source::is_sketch(&content, args) {
        let typed = || "this is a sketch, not a log: `lightcone run` and `draw` open it".to_owned();
        return Failure::bad(import::foreign(&content).unwrap_or_else(typed)).map_err(about);
    }
    let Some(log) = Log::of(&content, args).map_err(about)? else {
        return Failure::bad(why_no_log(&content)).map_err(about);
    };
    source::warn(&notes, args, streams)?;
    log.warn(streams)?;
    let executions = log.read(&args.log).map_err(about)?;
    let printed = Listing { log: &log, events }.print(args, &executions, streams.out);
    unless_closed(printed.and_then(|()| streams.out.flush()))?;
    Ok(Code::Fine)
}

fn why_no_log(content: &str) -> String {
    let begin = content.trim_start();
    if clients::is_history(content) {
        return "this is a client history: `check` checks it, and `run`, `draw` and `export` open it"
            .to_owned();
    }
    if let Some(what) = import::foreign(content) {
        return what;
    }
    match () {
        () if begin.is_empty() => "this is empty".to_owned(),
        () if link::from_json(begin).is_ok() || link::is_commented_scenario(begin) => {
            "this is a scenario, not a log: `run`, `draw` and `export` open it".to_owned()
        }
        () if begin.starts_with(['{', '[']) && is_json(begin) => source::unknown_json(begin)
            .unwrap_or_else(|| "this is JSON, but not a supported kind of trace".to_owned()),
        () => {
            let looks_like_json = |line: &str| line.trim_start().starts_with(['{', '[']);
            let advice = match begin.lines().any(looks_like_json) {
                true => "",
                false => "; if its clocks look different, use --parser to say how to find its events",
            };
            format!(
                "this is not a readable log: no line has a vector clock such as {{\"A\": 1, \"B\": 2}}{advice}"
            )
        }
    }
}

/// Whether `text` begins with a JSON value, as opposed to `[INFO] …` or EDN. Only the first 64 KiB are parsed.
fn is_json(text: &str) -> bool {
    let head = &text.as_bytes()[..text.len().min(1 << 16)];
    let first = serde_json::Deserializer::from_slice(head).into_iter::<serde_json::Value>().next();
    first.is_some_and(|first| first.err().is_none_or(|error| error.is_eof()))
}

struct Listing<'a> {
    log: &'a Log<'a>,
    /// The number of events to show per execution.
    events: usize,
}

impl Listing<'_> {
    fn print(&self, args: &SourceArgs, executions: &[Recorded], out: &mut dyn Write) -> std::io::Result<()> {
        writeln!(out, "{}", self.log.kind.name())?;
        if self.log.kind == Kind::ShiViz && args.log.parser.is_none() {
            let parser = Parser::found(&self.log.text).map(|parser| parser.event().to_owned());
            writeln!(out, "found with --parser '{}'", parser.unwrap_or_default())?;
        }
        executions.iter().try_for_each(|execution| self.execution(execution, out))
    }

    fn execution(
        &self,
        Recorded { name, trace, unread: lines }: &Recorded,
        out: &mut dyn Write,
    ) -> std::io::Result<()> {
        if let Some(name) = name {
            writeln!(out, "\n{name}")?;
        }
        let events = trace.events();
        let times = if trace.is_timed() { "with their times" } else { "in their order, without times" };
        writeln!(
            out,
            "{} of {} and {}, {times}",
            count(events.len(), "event", "events"),
            count(trace.lanes().len(), "host", "hosts"),
            count(trace.messages().len(), "message", "messages"),
        )?;
        if let Some(about) = trace.about() {
            writeln!(out, "about: {}", replace_control_chars(about))?;
        }
        // Notes on clock adjustments only appear once the events are ordered, so open the trace.
        let opened = log::opened(trace, "").ok().and_then(Result::ok);
        for note in opened.map_or(trace.notes().to_vec(), |opened| opened.notes) {
            writeln!(out, "{note}")?;
        }
        for event in events.iter().take(self.events) {
            let host = &trace.lanes()[event.lane as usize];
            writeln!(
                out,
                "  {}  {host}: {}",
                self.log.place(event.line),
                replace_control_chars(&event.label)
            )?;
        }
        if !lines.is_empty() {
            let hold = if lines.len() == 1 { "holds" } else { "hold" };
            writeln!(out, "{} {hold} no event:", count(lines.len(), "line", "lines"))?;
        }
        let mut text = (1..).zip(self.log.text.lines());
        for &number in lines {
            let line = text.find(|&(place, _)| place == number).map_or("", |(_, line)| line);
            writeln!(
                out,
                "  {}  {}: {}",
                self.log.place(number),
                unread(line),
                replace_control_chars(line.trim())
            )?;
        }
        Ok(())
    }
}

fn replace_control_chars(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}
