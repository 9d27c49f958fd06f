//! Exports and imports the reader's progress, for backup or to move to another browser.

use serde::{Deserialize, Serialize};

use crate::progress::Progress;

pub const NAME: &str = "lightcone-progress.json";
/// A larger file is refused unread.
pub const MAX_BYTES: f64 = 1_048_576.0;
const VERSION: u32 = 1;

#[derive(Serialize, Deserialize)]
struct File<P> {
    version: u32,
    progress: P,
}

pub fn write(progress: &Progress) -> String {
    serde_json::to_string(&File { version: VERSION, progress: progress.lasting() }).unwrap_or_default() + "\n"
}

/// Returns a progress file's version, even if its contents are invalid. `None` if the text is not a progress file.
pub fn version(text: &str) -> Option<u32> {
    serde_json::from_str::<File<serde::de::IgnoredAny>>(text).ok().map(|file| file.version)
}

/// Parses a progress file. The error is a phrase to append to the file's name.
pub fn read(text: &str) -> Result<Progress, String> {
    match version(text) {
        Some(VERSION) => serde_json::from_str::<File<Progress>>(text)
            .map(|file| file.progress.lasting())
            .map_err(|error| format!("is damaged: {error}")),
        Some(other) => Err(format!("has version {other}, and this page reads version {VERSION}")),
        None => Err("is not a whole file from “Export progress”".to_owned()),
    }
}
