//! Cuts a compiled page into a main module and chunks. This is a separate program from `lightcone-bundle`, so that a
//! draft build of the page, which has no chunks, need not wait for the splitter's libraries to compile.
//!
//! The output folder gets `main.wasm` for `lightcone-bundle`, `NAME.wasm` for each chunk, files with code that several chunks
//! use, and `chunks.json`, which lists the files of each chunk.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod merge;
mod split;

use std::error::Error;
use std::path::PathBuf;

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

fn main() -> Result<()> {
    let words: Vec<PathBuf> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    let [program, folder] = &words[..] else {
        return Err("usage: lightcone-split PROGRAM.wasm FOLDER".into());
    };
    std::fs::create_dir_all(folder)?;
    split::split(program, folder)
}
