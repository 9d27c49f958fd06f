//! The run that an SVG or a PNG carries, so that the picture can be opened again.
//!
//! The run is a packed link, from its `#` on. An SVG has it in `<metadata>`, after the word `lightcone-run`. A PNG has it
//! in a text chunk with that keyword.

use lightcone_sim::order::Key;
use lightcone_sim::scenario::demo::RemarkKind;
use lightcone_sim::{Scenario, Session};
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

use super::public::{self, Withheld};
use super::{BadLink, Document, MAX_UNPACKED, file, packed};
use crate::checksum::Seal;
use crate::picture::Screen;

const KEYWORD: &str = "lightcone-run";
const PNG_SIGNATURE: &[u8] = b"\x89PNG\r\n\x1a\n";
/// The signature and the chunk `IHDR`, which must come first.
const PNG_HEADER_BYTES: usize = 33;

/// The number of leading bytes that [`is_picture`] looks at.
pub const HEAD_BYTES: usize = 8 << 10;

const NO_RUN: &str = "this picture carries no run. It was exported without one, or a program has removed the run \
                      while saving it. Try the file as Lightcone wrote it";
const DAMAGED: &str = "the run in this picture is damaged: part of it is missing or was changed";

/// A run that a picture may carry. [`CarriedRun::of`] is the only way to get one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CarriedRun {
    link: String,
}

impl CarriedRun {
    /// Captures the run that `screen` shows at `now`.
    pub fn of(
        scenario: &Scenario,
        session: &dyn Session,
        screen: &Screen,
        now: Key,
    ) -> Result<CarriedRun, Withheld> {
        let last_shown = screen.picture.to.map_or(now, |to| now.min(Key::end_of(to)));
        if let Some(reason) = withheld(scenario, screen, last_shown) {
            return Err(reason);
        }
        let picture = &screen.picture;
        let (from, to) = picture.view.focus.as_ref().map_or((picture.from, None), |it| (it.from, it.to));
        let to = to.map_or(last_shown, |to| last_shown.min(Key::end_of(to)));
        let public = public::copy_of_span(session, scenario, from.unwrap_or_default(), to)?;

        // A story, or a view without a time axis, has no range: it ends at the playhead.
        let view = screen.options(session);
        let now = if view.contains_key("to") || view.contains_key("focus") { now } else { last_shown };
        let is_computed = session.trace().reached() >= now.at.min(scenario.until);
        let document = Document {
            playhead: Some(now),
            view,
            sealed: is_computed.then(|| Seal::of(session, now)),
            ..Document::from(public)
        };
        if file::write(&document, false).len() > MAX_UNPACKED {
            return Err(Withheld::TooLarge);
        }
        Ok(CarriedRun { link: format!("#{}", packed::write(&document)) })
    }

    /// Adds the run to an SVG of [`PictureLayout::svg`](crate::picture::PictureLayout::svg).
    pub fn add_to_svg(&self, svg: &str) -> String {
        svg.replacen("<style>", &format!("<metadata>{KEYWORD} {}</metadata>\n<style>", self.link), 1)
    }

    pub fn add_to_png(&self, png: &[u8]) -> Vec<u8> {
        let data = format!("{KEYWORD}\0{}", self.link);
        let chunk = [b"tEXt", data.as_bytes()].concat();
        let mut crc = flate2::Crc::new();
        crc.update(&chunk);

        let (header, rest) = png.split_at(PNG_HEADER_BYTES.min(png.len()));
        [header, &(data.len() as u32).to_be_bytes(), &chunk, &crc.sum().to_be_bytes(), rest].concat()
    }
}

fn withheld(scenario: &Scenario, screen: &Screen, last_shown: Key) -> Option<Withheld> {
    // The rest of a demo answers each question that the picture has not passed.
    let remarks = &scenario.remarks;
    let has_open_question = remarks.iter().any(|it| it.kind == RemarkKind::Ask && it.at >= last_shown);

    let reasons = [
        (Withheld::Puzzle, scenario.puzzle.is_some()),
        (Withheld::Question, screen.question.is_some() || has_open_question),
        (Withheld::HiddenFuture, screen.picture.view.hide_future),
    ];
    reasons.into_iter().find_map(|(reason, applies)| applies.then_some(reason))
}

enum Format {
    Svg,
    Png,
    /// The name of a format that carries no run.
    Other(&'static str),
}

impl Format {
    fn of(file: &[u8]) -> Option<Format> {
        let head = &file[..file.len().min(HEAD_BYTES)];
        match head {
            _ if head.starts_with(PNG_SIGNATURE) => Some(Format::Png),
            [0xff, 0xd8, 0xff, ..] => Some(Format::Other("JPEG")),
            [b'G', b'I', b'F', b'8', b'7' | b'9', b'a', ..] => Some(Format::Other("GIF")),
            _ if head.get(8..15) == Some(b"WEBPVP8") => Some(Format::Other("WebP")),
            _ => is_svg(&lightcone_decode::text(head).ok()?.text).then_some(Format::Svg),
        }
    }
}

/// Whether the text is XML whose first element is `svg`, with any prefix.
fn is_svg(text: &str) -> bool {
    let is_prolog = |tag: &&str| tag.starts_with(['?', '!']) && tag.trim_end().ends_with(['>', '[']);
    let root = text.trim_start().strip_prefix('<').and_then(|tags| tags.split('<').find(|it| !is_prolog(it)));
    let name = root.and_then(|tag| tag.split([' ', '\t', '\n', '>']).next());
    name.is_some_and(|name| name == "svg" || name.ends_with(":svg"))
}

/// Whether a file that starts with these bytes is a picture, with or without a run.
pub fn is_picture(head: &[u8]) -> bool {
    Format::of(head).is_some()
}

/// Reads the run that a picture carries.
pub fn from_picture(file: &[u8]) -> Result<Document, BadLink> {
    let mut links = match Format::of(file) {
        Some(Format::Svg) => links_in_svg(file),
        Some(Format::Png) => links_in_png(file)?,
        Some(Format::Other(name)) => {
            let why = format!("this is a {name} picture, and only SVG and PNG pictures carry a run");
            return Err(BadLink::NotALink(why));
        }
        None => return Err(BadLink::NotALink("this is no picture".to_owned())),
    };

    // Programs that format XML indent and wrap its text.
    links.iter_mut().for_each(|link| link.retain(|letter| !letter.is_whitespace()));
    links.dedup();
    let link = match &links[..] {
        [link] => link,
        [] => return Err(BadLink::NotALink(NO_RUN.to_owned())),
        _ => {
            return Err(BadLink::NotALink("this picture carries several runs. Open one of its parts".into()));
        }
    };

    let (version, content) = link.strip_prefix('#').and_then(packed::split).ok_or_else(damaged)?;
    packed::read(version, content).map_err(|bad| if let BadLink::Damaged(_) = bad { damaged() } else { bad })
}

fn damaged() -> BadLink {
    BadLink::Damaged(DAMAGED.to_owned())
}

/// Searches the text instead of parsing it, so that the run outlives a mistake elsewhere in the XML.
fn links_in_svg(file: &[u8]) -> Vec<String> {
    let svg = lightcone_decode::text(file).unwrap_or_default().text;
    let texts = svg.split('<').filter_map(|tag| tag.split_once('>'));
    let metadata = texts.filter(|(tag, _)| tag.contains("metadata"));
    metadata.filter_map(|(_, text)| Some(text.trim_start().strip_prefix(KEYWORD)?.to_owned())).collect()
}

/// Reads all three kinds of text chunk (PNG, third edition, §11.3.3), because editors convert between them.
fn links_in_png(file: &[u8]) -> Result<Vec<String>, BadLink> {
    let inflate = |data| decompress_to_vec_zlib_with_limit(data, 2 * MAX_UNPACKED).map_err(|_| damaged());
    let mut links = Vec::new();
    let mut rest = &file[PNG_SIGNATURE.len()..];
    while let Some((kind, data)) = next_chunk(&mut rest) {
        if kind == b"IEND" {
            return Ok(links);
        }
        let Some([0, data @ ..]) = data.strip_prefix(KEYWORD.as_bytes()) else { continue };

        let text = match (kind, data) {
            (b"tEXt", text) => text.to_vec(),
            (b"zTXt", [_method, text @ ..]) => inflate(text)?,
            (b"iTXt", [is_compressed, _method, fields @ ..]) => {
                // The language and the translated keyword come first.
                let text = fields.splitn(3, |&byte| byte == 0).nth(2).unwrap_or_default();
                if *is_compressed == 0 { text.to_vec() } else { inflate(text)? }
            }
            _ => continue,
        };
        links.push(String::from_utf8_lossy(&text).into_owned());
    }

    if links.is_empty() {
        return Err(BadLink::Damaged("this picture is cut off or damaged, and no run is left in it".into()));
    }
    Ok(links)
}

/// Takes a chunk off the front of `bytes`, and returns its type and data.
fn next_chunk<'a>(bytes: &mut &'a [u8]) -> Option<(&'a [u8], &'a [u8])> {
    let length = u32::from_be_bytes(bytes.split_off(..4)?.try_into().ok()?);
    let kind = bytes.split_off(..4)?;
    let data = bytes.split_off(..length as usize)?;
    let _crc = bytes.split_off(..4)?;
    Some((kind, data))
}
