//! Opens a file in any supported format.

use lightcone_sim::pauses;

use super::lenient::Contradictions;
use super::shiviz::Pieces;
use super::{
    BadTrace, Kind, Parser, Recorded, chrome, itf, jaeger, jsonl, maelstrom, otlp, p, pgo, tlc, zipkin,
};

/// The most text of a log that is read, in bytes. A page has 4 GiB of memory in all, so it reads less.
pub const MAX_LOG: u64 = if cfg!(target_arch = "wasm32") { 512 << 20 } else { 2 << 30 };

/// Reads a file of this kind: one trace, or several where a log has several executions. The parser is for logs alone.
pub fn open(kind: Kind, text: &str, parser: Option<&Parser>) -> Result<Vec<Recorded>, BadTrace> {
    let mut reading = Reading::new(kind, parser.cloned());
    reading.push(text)?;
    pauses::at_once(reading.finish(&pauses::none))
}

/// A file read in chunks, so that the caller can show progress and cancel.
#[derive(Debug)]
pub struct Reading {
    how: Mode,
    contradictions: Contradictions,
    /// How many bytes have come.
    size: u64,
}

/// A log is read as it comes, all else when it is all there.
#[derive(Debug)]
enum Mode {
    Log(Box<Pieces>),
    Whole(Kind, String),
}

impl Reading {
    /// Nothing of it has come yet.
    pub fn new(kind: Kind, parser: Option<Parser>) -> Reading {
        let how = match kind {
            Kind::ShiViz => Mode::Log(Box::new(Pieces::new(parser))),
            kind => Mode::Whole(kind, String::new()),
        };
        Reading { how, contradictions: Contradictions::Refused, size: 0 }
    }

    /// The same, which leaves out events whose clocks contradict others, where it would refuse the file. [`ExternalTrace::notes`] names
    /// their lines.
    ///
    /// [`ExternalTrace::notes`]: super::ExternalTrace::notes
    pub fn without_contradictions(self) -> Reading {
        Reading { contradictions: Contradictions::LeftOut, ..self }
    }

    /// Takes the next piece, which may end anywhere. That costs no more than its length.
    pub fn push(&mut self, piece: &str) -> Result<(), BadTrace> {
        self.size += piece.len() as u64;
        if self.size > MAX_LOG {
            let why = format!(
                "this log is too large: the limit is {} MiB of text. Open a part of it",
                MAX_LOG >> 20
            );
            return Err(BadTrace::new(None, why));
        }
        match &mut self.how {
            Mode::Log(log) => log.push(piece)?,
            Mode::Whole(_, text) => text.push_str(piece),
        }
        Ok(())
    }

    /// What the file holds, as [`open`] reads it. That may take long: it pauses now and then.
    pub async fn finish(self, pause: &impl AsyncFn()) -> Result<Vec<Recorded>, BadTrace> {
        let contradictions = self.contradictions;
        let (kind, text) = match self.how {
            Mode::Log(log) => return log.finish(contradictions, pause).await,
            Mode::Whole(kind, text) => (kind, text),
        };
        let unnamed = |trace| Recorded { name: None, trace, unread: Vec::new() };
        let mut executions = match kind {
            Kind::ShiViz | Kind::P => {
                p::read(&text, contradictions, pause).await?.into_iter().map(unnamed).collect()
            }
            Kind::Pgo => vec![unnamed(pgo::read(&text, contradictions, pause).await?)],
            Kind::Otlp => vec![unnamed(otlp::read(&text, pause).await?)],
            Kind::Chrome => vec![unnamed(chrome::read(&text, pause).await?)],
            Kind::Jsonl => vec![unnamed(jsonl::read(&text, pause).await?)],
            Kind::Jaeger => vec![unnamed(jaeger::read(&text, pause).await?)],
            Kind::Zipkin => vec![unnamed(zipkin::read(&text, pause).await?)],
            Kind::Maelstrom => vec![unnamed(maelstrom::read(&text, pause).await?)],
            Kind::Tlc => tlc::read(&text, contradictions, pause).await?,
            Kind::Itf => vec![unnamed(itf::read(&text, contradictions, pause).await?)],
        };
        executions.retain(|execution| !execution.trace.events().is_empty());
        if executions.is_empty() {
            return Err(BadTrace::new(
                None,
                format!("this looks like {}, but there is no event in it", kind.name()),
            ));
        }
        executions.iter_mut().for_each(|execution| execution.trace.uncolour());
        Ok(executions)
    }
}
