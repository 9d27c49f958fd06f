//! Decompresses gzip files.

use std::borrow::Cow;
use std::io::Read;

use flate2::read::MultiGzDecoder;

use super::{BadFile, MAX_BYTES};

/// RFC 1952, section 2.3.1.
const MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Decompresses `bytes` if they are gzipped. Stops one byte past `MAX_BYTES`, to guard against decompression bombs.
pub(super) fn unpack(bytes: &[u8]) -> Result<Cow<'_, [u8]>, BadFile> {
    if !bytes.starts_with(&MAGIC) {
        return Ok(bytes.into());
    }
    let mut unpacked = Vec::new();
    match MultiGzDecoder::new(bytes).take(MAX_BYTES as u64 + 1).read_to_end(&mut unpacked) {
        Ok(_) => Ok(unpacked.into()),
        Err(error) => {
            Err(BadFile::whole(format!("this begins as a file of gzip, and cannot be unpacked: {error}")))
        }
    }
}
