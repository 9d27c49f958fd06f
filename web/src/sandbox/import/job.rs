//! The import job: reads and orders files in slices so that the page stays responsive.

use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use lightcone_formats::import::{BadTrace, Kind, Parser, Reading, Recorded};
use yew::prelude::*;

use crate::base::dom;
use crate::base::memory::Watch;
use crate::base::task::{self, Task};
use crate::sandbox::import::pieces::Pieces;

/// The number of bytes parsed between chances to yield.
const PARSE_BATCH_BYTES: usize = 1 << 16;
const PROGRESS_INTERVAL_MS: f64 = 150.0;

pub(super) async fn pause() {
    task::pause(|| ()).await;
}

/// The parser to use for the files.
#[derive(Clone, Debug, PartialEq)]
pub enum How {
    /// A text log, with the expressions that match events and separate executions.
    Log(String, Option<String>),
    /// A structured trace, which needs no expression.
    Trace(Kind),
}

#[derive(Clone, Debug)]
pub enum ReadStatus {
    /// The share read so far, in percent.
    Reading(u32),
    Refused(BadTrace),
    Read(Rc<Vec<Recorded>>),
}

impl PartialEq for ReadStatus {
    fn eq(&self, other: &ReadStatus) -> bool {
        match (self, other) {
            (ReadStatus::Reading(one), ReadStatus::Reading(other)) => one == other,
            (ReadStatus::Refused(one), ReadStatus::Refused(other)) => one == other,
            (ReadStatus::Read(one), ReadStatus::Read(other)) => Rc::ptr_eq(one, other),
            _ => false,
        }
    }
}

/// Reads files in the background, restarting when the arguments change, debounced by `rest_ms`. Unmounting cancels the
/// read.
#[hook]
pub fn use_reading(files: &[web_sys::File], how: &How, rest_ms: u32) -> Rc<ReadStatus> {
    let status = use_state_eq(|| Rc::new(ReadStatus::Reading(0)));
    use_effect_with((files.to_vec(), how.clone()), {
        let set = status.setter();
        move |(files, how)| {
            set.set(Rc::new(ReadStatus::Reading(0)));
            let (files, how) = (files.clone(), how.clone());
            let job = Task::spawn(async move {
                TimeoutFuture::new(rest_ms).await;
                let report = |status: ReadStatus| set.set(Rc::new(status));
                let read = read(&files, &how, &report).await;
                report(read.map_or_else(ReadStatus::Refused, |read| ReadStatus::Read(Rc::new(read))));
            });
            move || drop(job)
        }
    });
    (*status).clone()
}

async fn read(
    files: &[web_sys::File],
    how: &How,
    report: &dyn Fn(ReadStatus),
) -> Result<Vec<Recorded>, BadTrace> {
    let mut reading = match how {
        How::Trace(kind) => Reading::new(*kind, None),
        How::Log(event, delimiter) => {
            Reading::new(Kind::ShiViz, Some(Parser::new(event, delimiter.as_deref())?))
        }
    };
    let (mut pieces, memory) = (Pieces::new(files), Watch::begin());
    let mut last_report = dom::ms();
    while let Some(piece) = pieces.next().await.map_err(|text| BadTrace { line: None, other: None, text })? {
        let mut rest = &piece[..];
        while !rest.is_empty() {
            let end = (1..=rest.len().min(PARSE_BATCH_BYTES)).rev().find(|&end| rest.is_char_boundary(end));
            let (portion, later) = rest.split_at(end.unwrap_or(rest.len()));
            reading.push(portion)?;
            if memory.is_full() {
                let text = "the page has no memory for more of this log. Open a part of it".to_owned();
                return Err(BadTrace { line: None, other: None, text });
            }
            rest = later;
            pause().await;
        }
        if dom::ms() - last_report > PROGRESS_INTERVAL_MS {
            last_report = dom::ms();
            report(ReadStatus::Reading((pieces.share() * 100.0) as u32));
        }
    }
    report(ReadStatus::Reading(100));
    let mut read = reading.finish(&pause).await?;
    for recorded in &mut read {
        pieces.notes().iter().for_each(|note| recorded.trace.note(note.clone()));
    }
    Ok(read)
}
