//! Writes ZIP archives.

use std::error::Error;
use std::io::Write;

use flate2::Compression;
use flate2::write::DeflateEncoder;
use rawzip::{CompressionMethod, ZipArchive, ZipArchiveWriter};

pub struct Archive(ZipArchiveWriter<Vec<u8>>);

impl Default for Archive {
    fn default() -> Archive {
        Archive(ZipArchiveWriter::new(Vec::new()))
    }
}

impl Archive {
    pub fn add(&mut self, name: &str, text: &str) -> Result<(), Box<dyn Error>> {
        let file = self.0.new_file(name).compression_method(CompressionMethod::DEFLATE);
        let (mut entry, config) = file.start()?;
        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
        writer.write_all(text.as_bytes())?;
        let (encoder, descriptor) = writer.finish()?;
        encoder.finish()?;
        entry.finish(descriptor)?;
        Ok(())
    }

    pub fn finish(self) -> Result<Vec<u8>, Box<dyn Error>> {
        Ok(self.0.finish()?)
    }
}

/// The names in an archive, if [`Archive`] wrote it. Other programs give each file a date, also when they save one of
/// our archives again.
pub fn own_names(archive: &[u8]) -> Option<Vec<String>> {
    // The first file's time and date (APPNOTE, §4.3.7).
    if archive.get(10..14) != Some(&[0; 4]) {
        return None;
    }

    let archive = ZipArchive::from_slice(archive).ok()?;
    let entries = archive.entries();
    entries
        .map(|entry| Some(String::from_utf8_lossy(entry.ok()?.file_path().as_ref()).into_owned()))
        .collect()
}
