//! Opens the log of a real system as a recorded run. The log may be gzipped or split across several files.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};

use flate2::read::MultiGzDecoder;
use lightcone_decode::Text;
use lightcone_formats::import::{
    self, BadTrace, ExternalTrace, ImportedRun, Kind, MAX_LOG, Parser, Reading, Recorded,
};
use lightcone_formats::link::Document;
use lightcone_sim::recorded;

use crate::args::{LogArgs, SourceArgs};
use crate::failure::{Code, Failure};
use crate::memory::{self, MemoryLimits};
use crate::{Streams, clients};

/// The percentage of free memory that a log's text may use. The text is copied, and the parsed events need even more.
const TEXT_SHARE: u64 = 25;
/// The percentage of the remaining free memory that parsing the events may use.
const EVENTS_SHARE: u64 = 50;
/// The number of bytes to read between memory checks.
const BYTES_PER_MEMORY_CHECK: usize = 1 << 20;
/// The approximate memory needed to order the events, in bytes per event or message.
const ORDERING_BYTES_PER_ITEM: u64 = 250;
/// The gzip magic number (RFC 1952, section 2.3.1).
const GZIP: [u8; 2] = [0x1f, 0x8b];

/// Opens `content` as a log, with the files in `args.more` appended. If it is not a log, opens it as a client history.
/// Returns `None` if it is neither.
pub(crate) fn document(
    content: &str,
    args: &SourceArgs,
    streams: &mut Streams<'_>,
) -> Result<Option<Document>, Failure> {
    let Some(log) = Log::of(content, args)? else {
        return clients::document(content, file_name(&args.scenario), streams);
    };
    log.warn(streams)?;
    let mut executions = log.read(&args.log)?;
    let place = find_execution(&executions, args.log.execution.as_deref())?;
    if executions.len() > 1 && args.log.execution.is_none() {
        let names = names(&executions);
        writeln!(
            streams.err,
            "lightcone: opened the first of {} executions; --execution chooses among {names}",
            executions.len()
        )?;
    }
    let Recorded { name, trace, .. } = executions.swap_remove(place);
    let title = name.unwrap_or_else(|| file_name(&args.scenario).to_owned());
    let opened = opened(&trace, &title)?.map_err(|bad| log.bad(&bad))?;
    for note in opened.notes {
        writeln!(streams.err, "lightcone: {}: {note}", file_name(&args.scenario))?;
    }
    Ok(Some(Document { view: opened.view, ..Document::from(opened.scenario) }))
}

/// Converts a trace into a run. The outer error means out of memory.
pub(crate) fn opened(trace: &ExternalTrace, title: &str) -> Result<Result<ImportedRun, BadTrace>, Failure> {
    let memory_limits = MemoryLimits::new(EVENTS_SHARE);
    if (trace.events().len() + trace.messages().len()) as u64 * ORDERING_BYTES_PER_ITEM
        > MemoryLimits::new(100).left()
    {
        return Err(out_of_memory());
    }
    memory::finish(import::opened(trace, title, &async || memory_limits.pause().await))
        .ok_or_else(out_of_memory)
}

/// Estimates whether parsing `text` fits in `bytes`. This is checked up front because the JSON readers parse a whole
/// record without a memory check.
fn fits_in_memory(kind: Kind, text: &str, bytes: u64) -> bool {
    /// The approximate size of parsed JSON in bytes: `OBJECT` per `{` or `[`, and `VALUE` per `,`.
    const OBJECT: u64 = 450;
    const VALUE: u64 = 70;
    let outer = match kind {
        Kind::Otlp => 2,
        Kind::Jaeger if text.trim_start_matches(['{', ' ', '\n']).starts_with("\"data\"") => 2,
        Kind::Zipkin => 1,
        Kind::Jaeger | Kind::Itf => 0,
        _ => return true,
    };
    let size = text.len() as u64;
    if size * OBJECT < bytes {
        return true;
    }
    // Brackets inside strings are counted too. They mostly come in pairs, so the estimate stays close.
    let (mut depth, mut record, mut largest) = (0u32, 0, 0);
    for byte in text.bytes() {
        match byte {
            b'{' | b'[' => (depth, record) = (depth + 1, record + OBJECT),
            b'}' | b']' => depth = depth.saturating_sub(1),
            b',' => record += VALUE,
            _ => record += 1,
        }
        largest = largest.max(record);
        record = if depth <= outer { 0 } else { record };
    }
    2 * size + largest < bytes
}

fn out_of_memory() -> Failure {
    Failure::OutOfMemory(
        Code::Unfinished,
        "not finished: too little memory for the events of this log. Open a part of it".to_owned(),
    )
}

pub(crate) struct Log<'a> {
    pub(crate) kind: Kind,
    pub(crate) text: Cow<'a, str>,
    /// Each file's name, and the number of lines before it in `text`.
    files: Vec<(&'a str, u32)>,
    /// Decoding warnings for the files after the first, prefixed with the file name.
    notes: Vec<String>,
}

impl<'a> Log<'a> {
    /// Concatenates `content` and the files in `args.more`. Returns `None` if `content` is not a log.
    pub(crate) fn of(content: &'a str, args: &'a SourceArgs) -> Result<Option<Log<'a>>, Failure> {
        let wants_log = args.log.parser.is_some();
        // A bare JSON array is only guessed to be an ITF trace, so `--parser` overrides the guess.
        let is_overruled = |kind| wants_log && kind == Kind::Itf && content.trim_start().starts_with('[');
        let Some(kind) =
            Kind::of(content).filter(|&kind| !is_overruled(kind)).or(wants_log.then_some(Kind::ShiViz))
        else {
            return match args.more.first() {
                None => Ok(None),
                Some(_) => Failure::bad("this is not a log, and only logs can consist of several files"),
            };
        };
        let mut log = Log { kind, text: content.into(), files: vec![(&args.scenario, 0)], notes: Vec::new() };
        for name in &args.more {
            let more = File::open(name).and_then(|mut file| text(&mut file));
            let more = more.or_else(|error| Failure::bad(format!("{name} cannot be read: {error}")))?;
            let text = log.text.to_mut();
            if !text.ends_with('\n') {
                text.push('\n');
            }
            log.files.push((name, text.bytes().filter(|&byte| byte == b'\n').count() as u32));
            text.push_str(&more.text);
            log.notes.extend(more.notes.iter().map(|note| format!("{name}: {note}")));
        }
        Ok(Some(log))
    }

    pub(crate) fn warn(&self, streams: &mut Streams<'_>) -> io::Result<()> {
        self.notes.iter().try_for_each(|note| writeln!(streams.err, "lightcone: {note}"))
    }

    pub(crate) fn read(&self, args: &LogArgs) -> Result<Vec<Recorded>, Failure> {
        let parser = args.parser.as_ref().map(|parser| Parser::new(parser, args.delimiter.as_deref()));
        let parser = parser.transpose().map_err(|bad| Failure::BadInput(format!("--parser: {bad}")))?;
        let reading = Reading::new(self.kind, parser);
        let mut reading = if args.skip_contradictions { reading.without_contradictions() } else { reading };
        let memory_limits = MemoryLimits::new(EVENTS_SHARE);
        if !fits_in_memory(self.kind, &self.text, MemoryLimits::new(90).left()) {
            return Err(out_of_memory());
        }
        let read = memory::finish(async {
            let mut rest = &*self.text;
            while !rest.is_empty() {
                let end = (0..=rest.len().min(BYTES_PER_MEMORY_CHECK))
                    .rev()
                    .find(|&end| rest.is_char_boundary(end));
                let piece;
                (piece, rest) = rest.split_at(end.unwrap_or(rest.len()));
                reading.push(piece)?;
                memory_limits.pause().await;
            }
            reading.finish(&async || memory_limits.pause().await).await
        });
        let read = read.ok_or_else(out_of_memory)?;
        read.map_err(|bad| {
            let advice = "; --skip-contradictions opens the log without such lines";
            let advice = if bad.is_contradiction() && !args.skip_contradictions { advice } else { "" };
            self.bad(&BadTrace { text: format!("{}{advice}", bad.text), ..bad })
        })
    }

    fn bad(&self, bad: &BadTrace) -> Failure {
        let lines: Vec<String> =
            [bad.line, bad.other].into_iter().flatten().map(|line| self.place(line)).collect();
        match lines.as_slice() {
            _ if self.files.len() == 1 => Failure::BadInput(bad.to_string()),
            [] => Failure::BadInput(bad.text.clone()),
            lines => Failure::BadInput(format!("{}: {}", lines.join(" and "), bad.text)),
        }
    }

    /// Formats a line number of the concatenated text as a location in its original file.
    pub(crate) fn place(&self, line: u32) -> String {
        let file = self.files.partition_point(|&(_, before)| before < line).saturating_sub(1);
        let (name, before) = self.files[file];
        if self.files.len() == 1 {
            format!("line {line}")
        } else {
            format!("{} line {}", file_name(name), line - before)
        }
    }
}

pub(crate) fn text(from: &mut dyn Read) -> io::Result<Text<'static>> {
    decoded(bytes(from)?)
}

/// Reads all input, decompressing gzip. Fails if the input exceeds the size limit.
pub(crate) fn bytes(from: &mut dyn Read) -> io::Result<Vec<u8>> {
    let most = MemoryLimits::new(TEXT_SHARE).left().min(MAX_LOG);
    let (mut mark, mut bytes) = (Vec::new(), Vec::new());
    from.take(GZIP.len() as u64).read_to_end(&mut mark)?;
    let all = mark.as_slice().chain(from);
    let (verb, all): (_, Box<dyn Read>) = if mark == GZIP {
        ("unpacks to", Box::new(MultiGzDecoder::new(all)))
    } else {
        ("has", Box::new(all))
    };
    if all.take(most + 1).read_to_end(&mut bytes)? as u64 > most {
        let limit = if most < MAX_LOG { "a quarter of the free memory" } else { "the limit for a log" };
        let why =
            format!("this is too large: it {verb} more than {} MiB, {limit}. Open a part of it", most >> 20);
        return Err(io::Error::new(io::ErrorKind::InvalidData, why));
    }
    bytes.shrink_to_fit();
    Ok(bytes)
}

pub(crate) fn decoded(bytes: Vec<u8>) -> io::Result<Text<'static>> {
    lightcone_decode::owned(bytes).map_err(|why| io::Error::new(io::ErrorKind::InvalidData, why.to_string()))
}

/// Finds the index of the execution with this name or 1-based number. Defaults to the first.
fn find_execution(executions: &[Recorded], wanted: Option<&str>) -> Result<usize, Failure> {
    let Some(wanted) = wanted else { return Ok(0) };
    let named = executions.iter().position(|execution| execution.name.as_deref() == Some(wanted));
    let numbered = || wanted.parse::<usize>().ok()?.checked_sub(1).filter(|&index| index < executions.len());
    named
        .or_else(numbered)
        .map_or_else(|| Failure::bad(format!("--execution {wanted}: there are {}", names(executions))), Ok)
}

fn names(executions: &[Recorded]) -> String {
    let name =
        |(execution, number): (&Recorded, u32)| execution.name.clone().unwrap_or_else(|| number.to_string());
    executions.iter().zip(1..).map(name).collect::<Vec<_>>().join(", ")
}

fn file_name(path: &str) -> &str {
    let name = std::path::Path::new(path).file_name().and_then(|name| name.to_str());
    name.filter(|_| path != "-").unwrap_or("log")
}

pub(crate) static ENTRY: lightcone_sim::ProtocolEntry = recorded::ENTRY;
