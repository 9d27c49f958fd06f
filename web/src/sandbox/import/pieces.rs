//! Streams files as text, decompressing if needed, with only one chunk in memory.

use std::io::Write;

use flate2::write::MultiGzDecoder;
use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use lightcone_decode::Decoder;

/// The number of bytes read from a file at a time.
const PIECE_BYTES: u64 = 256 << 10;
/// The number of compressed bytes inflated at a time. They can expand a thousandfold.
const PACKED_PIECE: usize = 4 << 10;
/// The gzip magic number.
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// The text of files, one after another.
pub struct Pieces {
    files: Vec<web_sys::File>,
    /// (file index, byte offset) of the next read.
    place: (usize, u64),
    /// Bytes read but not yet decoded.
    bytes: Vec<u8>,
    unpacker: Option<MultiGzDecoder<Vec<u8>>>,
    text: Decoder,
    /// Notes on guessed encodings and unreadable bytes.
    notes: Vec<String>,
    /// Whether the text returned so far ends with a newline.
    ends_line: bool,
    /// The total size of the files in bytes.
    size: f64,
    read: f64,
}

impl Pieces {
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

    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// The fraction read so far, from 0 to 1.
    pub fn share(&self) -> f64 {
        if self.size > 0.0 { self.read / self.size } else { 1.0 }
    }

    /// Returns the next piece of text, or `None` at the end. Adds a final newline to a file that lacks one.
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
            let blob =
                Blob::from(web_sys::Blob::from(file.clone())).slice(from, (from + PIECE_BYTES).min(size));
            self.bytes =
                read_as_bytes(&blob).await.map_err(|_| format!("the browser cannot read {}", file.name()))?;
            self.place.1 += PIECE_BYTES;
            self.read += self.bytes.len() as f64;
            if from == 0 && self.bytes.starts_with(&GZIP_MAGIC) {
                self.unpacker = Some(MultiGzDecoder::new(Vec::new()));
            }
        }
    }

    fn unpacked(&mut self) -> Result<Vec<u8>, String> {
        let Some(unpacker) = &mut self.unpacker else { return Ok(std::mem::take(&mut self.bytes)) };
        let piece: Vec<u8> = self.bytes.drain(..PACKED_PIECE.min(self.bytes.len())).collect();
        unpacker.write_all(&piece).map_err(|error| not_unpacked(&error))?;
        Ok(std::mem::take(unpacker.get_mut()))
    }

    /// Flushes the decompressor and decoder, and returns the remaining text.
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

    fn noted(&mut self, text: String) -> String {
        self.ends_line = text.chars().next_back().map_or(self.ends_line, |last| last == '\n');
        text
    }
}

fn not_unpacked(error: &std::io::Error) -> String {
    format!("it begins as a file of gzip, and cannot be unpacked: {error}")
}

/// Consecutive lines of the concatenated files.
#[derive(Clone, Debug, PartialEq)]
pub struct Excerpt {
    /// The number of the first line, counted from 1.
    pub first: u32,
    pub text: String,
}

/// Reads up to `lines` lines from line number `first`, capped at 64 KiB in total.
pub async fn excerpt(files: &[web_sys::File], first: u32, lines: usize) -> Result<Excerpt, String> {
    /// A byte limit is needed because a single line can be as long as the file.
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
