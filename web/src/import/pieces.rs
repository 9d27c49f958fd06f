//! Streams files as text, decompressing if needed, with only one chunk in memory.

use std::io::Write;

use flate2::write::MultiGzDecoder;
use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use lightcone_decode::Decoder;

/// How many bytes are read at once. What they unpack to is handed on in pieces of its own.
const PIECE: u64 = 256 << 10;
/// So many bytes are unpacked at once, of which there may come a thousand times as many.
const PACKED_PIECE: usize = 4 << 10;
/// With what a file begins that is packed with gzip.
const PACKED: [u8; 2] = [0x1f, 0x8b];

/// The text of files, one after another.
pub struct Pieces {
    files: Vec<web_sys::File>,
    /// Which is read, and from where on.
    place: (usize, u64),
    /// Bytes that were read and not handed on.
    bytes: Vec<u8>,
    unpacker: Option<MultiGzDecoder<Vec<u8>>>,
    text: Decoder,
    /// Notes on guessed encodings and unreadable bytes.
    notes: Vec<String>,
    /// Whether the last line so far has ended.
    ends_line: bool,
    /// Bytes of all files, and how many of them were read.
    size: f64,
    read: f64,
}

impl Pieces {
    /// The text of these.
    pub fn new(files: &[web_sys::File]) -> Pieces {
        let size = files.iter().map(|file| file.size()).sum();
        Pieces {
            files: files.to_vec(),
            place: (0, 0),
            bytes: Vec::new(),
            unpacker: None,
            text: Decoder::default(),
            notes: Vec::new(),
            ends_line: true,
            size,
            read: 0.0,
        }
    }

    /// Notes on guessed encodings and unreadable bytes, for the reader.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// How much of the files was read, from 0 to 1.
    pub fn share(&self) -> f64 {
        if self.size > 0.0 { self.read / self.size } else { 1.0 }
    }

    /// The next piece, or `None` at the end. Each file ends with the end of a line.
    pub async fn next(&mut self) -> Result<Option<String>, String> {
        loop {
            if !self.bytes.is_empty() {
                let unpacked = self.unpacked()?;
                let text = self.text.push(&unpacked).map_err(|why| why.to_string())?;
                return Ok(Some(self.noted(text)));
            }
            let Some(file) = self.files.get(self.place.0) else { return Ok(None) };
            let (from, size) = (self.place.1, file.size() as u64);
            if from >= size {
                let rest = self.end_of_file(&file.name())?;
                self.place = (self.place.0 + 1, 0);
                return Ok(Some(rest));
            }
            let blob = Blob::from(web_sys::Blob::from(file.clone())).slice(from, (from + PIECE).min(size));
            self.bytes =
                read_as_bytes(&blob).await.map_err(|_| format!("the browser cannot read {}", file.name()))?;
            self.place.1 += PIECE;
            self.read += self.bytes.len() as f64;
            if from == 0 && self.bytes.starts_with(&PACKED) {
                self.unpacker = Some(MultiGzDecoder::new(Vec::new()));
            }
        }
    }

    /// What the bytes at hand begin with, unpacked.
    fn unpacked(&mut self) -> Result<Vec<u8>, String> {
        let Some(unpacker) = &mut self.unpacker else { return Ok(std::mem::take(&mut self.bytes)) };
        let piece: Vec<u8> = self.bytes.drain(..PACKED_PIECE.min(self.bytes.len())).collect();
        unpacker.write_all(&piece).map_err(|error| not_unpacked(&error))?;
        Ok(std::mem::take(unpacker.get_mut()))
    }

    /// What is left of a file when all of it was read.
    fn end_of_file(&mut self, name: &str) -> Result<String, String> {
        let rest = match self.unpacker.take() {
            Some(unpacker) => {
                unpacker.finish().map_err(|error| format!("{name}: {}", not_unpacked(&error)))?
            }
            None => Vec::new(),
        };
        let mut decoder = std::mem::take(&mut self.text);
        let mut text = decoder.push(&rest).map_err(|why| format!("{name}: {why}"))?;
        text.push_str(&decoder.finish().map_err(|why| format!("{name}: {why}"))?);
        self.notes.extend(decoder.notes());
        let mut text = self.noted(text);
        if !std::mem::replace(&mut self.ends_line, true) {
            text.push('\n');
        }
        Ok(text)
    }

    /// The same text, once it is noted whether it ends a line.
    fn noted(&mut self, text: String) -> String {
        self.ends_line = text.chars().next_back().map_or(self.ends_line, |last| last == '\n');
        text
    }
}

fn not_unpacked(error: &std::io::Error) -> String {
    format!("it begins as a file of gzip, and cannot be unpacked: {error}")
}

/// A stretch of a file, or of several one after another: its first line's number, and its text.
#[derive(Clone, Debug, PartialEq)]
pub struct Excerpt {
    /// The number of the first line, counted from 1.
    pub first: u32,
    /// The lines.
    pub text: String,
}

/// So many lines from this one on, each up to so many bytes of it.
pub async fn excerpt(files: &[web_sys::File], first: u32, lines: usize) -> Result<Excerpt, String> {
    /// A line may be as long as the file: only so much of the text is shown.
    const MOST: usize = 1 << 16;
    let mut pieces = Pieces::new(files);
    let (mut number, mut text, mut left) = (1, String::new(), lines);
    while left > 0 && text.len() < MOST {
        let Some(piece) = pieces.next().await? else { break };
        for line in piece.split_inclusive('\n') {
            if number >= first && left > 0 && text.len() < MOST {
                text.push_str(line);
                left -= usize::from(line.ends_with('\n'));
            }
            number += u32::from(line.ends_with('\n'));
        }
    }
    if text.len() > MOST {
        let end = (0..=MOST).rev().find(|&end| text.is_char_boundary(end)).unwrap_or(0);
        text.truncate(end);
    }
    Ok(Excerpt { first, text })
}
