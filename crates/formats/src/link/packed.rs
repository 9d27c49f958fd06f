//! The packed form of a link: version, `~`, and the saved file, deflated, in base64.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};

use super::{BadLink, Document, LATEST_VERSION, MAX_UNPACKED, file, version_of};

/// The compression level, from 0 to 10.
const COMPRESSION_LEVEL: u8 = 9;

/// GitHub's Markdown leaves the underscores at the end of a bare link out of it. This many are put back.
const MAX_LOST_UNDERSCORES: usize = 3;

/// Deflates a text, and writes it in URL-safe base64.
pub fn pack(text: &str) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), COMPRESSION_LEVEL))
}

/// Undoes [`pack`], for a text of at most `max_bytes`.
pub fn unpack(packed: &str, max_bytes: usize) -> Result<String, BadLink> {
    for lost in 0..=MAX_LOST_UNDERSCORES {
        let Ok(deflated) = URL_SAFE_NO_PAD.decode(packed.to_owned() + &"_".repeat(lost)) else { continue };
        match decompress_to_vec_with_limit(&deflated, max_bytes) {
            Ok(bytes) => return String::from_utf8(bytes).map_err(|_| damaged()),
            Err(error) if error.status == TINFLStatus::HasMoreOutput => {
                return Err(BadLink::TooLarge(max_bytes));
            }
            Err(_) => {}
        }
    }
    Err(damaged())
}

pub(super) fn write(document: &Document) -> String {
    format!("{}~{}", version_of(document), pack(&file::write(document, false)))
}

/// Splits a packed link into version and content. `None` unless it starts with a number and `~`.
pub(super) fn split(fragment: &str) -> Option<(u64, &str)> {
    let (version, content) = fragment.split_once('~')?;
    let is_number = !version.is_empty() && version.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| (version.parse().unwrap_or(u64::MAX), content))
}

pub(super) fn read(version: u64, content: &str) -> Result<Document, BadLink> {
    if version > u64::from(LATEST_VERSION) {
        return Err(BadLink::Newer(version));
    }
    if version == 0 {
        return Err(BadLink::Damaged("there is no link format 0".to_owned()));
    }
    file::read(&unpack(content, MAX_UNPACKED)?)
}

fn damaged() -> BadLink {
    BadLink::Damaged("this link is damaged: part of it is missing or was changed".to_owned())
}
