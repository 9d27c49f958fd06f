//! The import job: reads and orders files in slices so that the page stays responsive.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::{AbortHandle, abortable};
use gloo::timers::future::TimeoutFuture;
use lightcone_formats::import::{BadTrace, Kind, Parser, Reading, Recorded};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::dom;
use crate::import::pieces::Pieces;

/// How long the page may be silent, in ms.
const SLICE: f64 = 16.0;
/// So many bytes are read before the page can answer.
const PORTION: usize = 1 << 16;
/// How often the reader is told how far it is, in ms.
const TELL: f64 = 150.0;

/// Work that goes on until it is done or this is dropped.
pub struct Job(AbortHandle);

impl Job {
    /// Begins.
    pub fn begin(work: impl Future<Output = ()> + 'static) -> Job {
        let (work, handle) = abortable(work);
        spawn_local(async move {
            // The user cancelled it and needs no notice.
            let _ = work.await;
        });
        Job(handle)
    }
}

impl Drop for Job {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Lets the page answer, once it has been silent for long enough since the time that is noted here, in ms.
pub async fn breathe(since: &Cell<f64>) {
    if dom::ms() - since.get() > SLICE {
        TimeoutFuture::new(0).await;
        since.set(dom::ms());
    }
}

/// How files are read.
#[derive(Clone, Debug, PartialEq)]
pub enum How {
    /// A log, with the expression that finds events and the one that parts executions.
    Log(String, Option<String>),
    /// A trace that needs none.
    Trace(Kind),
}

/// Updates from files that are being read.
#[derive(Clone, Debug)]
pub enum Heard {
    /// So much is read, in percent.
    Under(u32),
    /// They cannot be read.
    Refused(BadTrace),
    /// All is read.
    Read(Rc<Vec<Recorded>>),
}

impl PartialEq for Heard {
    fn eq(&self, other: &Heard) -> bool {
        match (self, other) {
            (Heard::Under(one), Heard::Under(other)) => one == other,
            (Heard::Refused(one), Heard::Refused(other)) => one == other,
            (Heard::Read(one), Heard::Read(other)) => Rc::ptr_eq(one, other),
            _ => false,
        }
    }
}

/// Reads files, and again whenever that is to be done otherwise: once nobody has changed his mind for so many ms. It ends with
/// the component.
#[hook]
pub fn use_reading(files: &[web_sys::File], how: &How, rest_ms: u32) -> Rc<Heard> {
    let heard = use_state_eq(|| Rc::new(Heard::Under(0)));
    use_effect_with((files.to_vec(), how.clone()), {
        let set = heard.setter();
        move |(files, how)| {
            set.set(Rc::new(Heard::Under(0)));
            let (files, how) = (files.clone(), how.clone());
            let job = Job::begin(async move {
                TimeoutFuture::new(rest_ms).await;
                let tell = |heard: Heard| set.set(Rc::new(heard));
                let read = read(&files, &how, &tell).await;
                tell(read.map_or_else(Heard::Refused, |read| Heard::Read(Rc::new(read))));
            });
            move || drop(job)
        }
    });
    (*heard).clone()
}

async fn read(files: &[web_sys::File], how: &How, tell: &dyn Fn(Heard)) -> Result<Vec<Recorded>, BadTrace> {
    let mut reading = match how {
        How::Trace(kind) => Reading::new(*kind, None),
        How::Log(event, delimiter) => {
            Reading::new(Kind::ShiViz, Some(Parser::new(event, delimiter.as_deref())?))
        }
    };
    let since = Cell::new(dom::ms());
    let pause = async || breathe(&since).await;
    let mut pieces = Pieces::new(files);
    let mut told = dom::ms();
    while let Some(piece) = pieces.next().await.map_err(|text| BadTrace { line: None, other: None, text })? {
        let mut rest = &piece[..];
        while !rest.is_empty() {
            let end = (1..=rest.len().min(PORTION)).rev().find(|&end| rest.is_char_boundary(end));
            let (portion, later) = rest.split_at(end.unwrap_or(rest.len()));
            reading.push(portion)?;
            rest = later;
            pause().await;
        }
        if dom::ms() - told > TELL {
            told = dom::ms();
            tell(Heard::Under((pieces.share() * 100.0) as u32));
        }
    }
    tell(Heard::Under(100));
    let mut read = reading.finish(&pause).await?;
    for recorded in &mut read {
        pieces.notes().iter().for_each(|note| recorded.trace.note(note.clone()));
    }
    Ok(read)
}
