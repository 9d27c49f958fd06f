//! Helpers that run the command line in-process.

use std::path::{Path, PathBuf};

#[derive(Debug)]
pub struct Printed {
    pub code: i32,
    pub out: String,
    pub err: String,
}

pub fn lightcone(words: &[&str]) -> Printed {
    lightcone_reading("", words)
}

pub fn lightcone_reading(input: &str, words: &[&str]) -> Printed {
    let args = std::iter::once("lightcone").chain(words.iter().copied()).map(Into::into);
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let code =
        lightcone_cli::main_with(lightcone_protocols::all(), args, &mut input.as_bytes(), &mut out, &mut err);
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    Printed { code, out: text(out), err: text(err) }
}

/// Asserts that the command succeeds with empty stderr, and returns its stdout.
#[allow(dead_code)]
pub fn printed(words: &[&str]) -> String {
    let said = lightcone(words);
    assert_eq!((said.code, said.err.as_str()), (0, ""), "{words:?}");
    said.out
}

/// As [`printed`], for a picture of a fixed size, which may warn that it had to shrink or to leave a part out.
#[allow(dead_code)]
pub fn drawn(words: &[&str]) -> String {
    let said = lightcone(words);
    let only_warns = said.err.lines().all(|line| {
        line.starts_with("The picture cannot hold its content") || line.contains("The slide leaves out")
    });
    assert!(said.code == 0 && only_warns, "{words:?}: {}", said.err);
    said.out
}

pub struct TempFile(PathBuf);

impl TempFile {
    #[allow(dead_code)]
    pub fn new(name: &str, content: &str) -> TempFile {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        std::fs::write(&path, content).expect("the target folder takes files");
        TempFile(path)
    }

    #[allow(dead_code)]
    pub fn path(&self) -> &str {
        self.0.to_str().expect("UTF-8")
    }

    #[allow(dead_code)]
    pub fn content(&self) -> String {
        std::fs::read_to_string(&self.0).expect("the file is there")
    }
}

impl Drop for TempFile {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}
