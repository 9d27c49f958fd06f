//! Turns a program compiled to WebAssembly into the files that a browser or Node.js loads. This is a separate program
//! so that xtask, which calls it, compiles in seconds. Start with `bundle` in this file.
//!
//! The output folder holds:
//!
//! - `program.js`, the JavaScript bindings: a classic script that defines `wasm_bindgen`, or a Node.js module
//! - `program_bg.wasm`, the main module
//!
//! This crate is internal to Lightcone: its names can change in any release.

use std::error::Error;
use std::fs;
use std::mem::ManuallyDrop;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use wasm_bindgen_cli_support::Bindgen;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const USAGE: &str = "usage: lightcone-bundle whole|split|node PROGRAM.wasm FOLDER";

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

fn main() -> ExitCode {
    let words: Vec<PathBuf> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    match bundle(&words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("lightcone-bundle: {}", with_causes(&*problem));
            ExitCode::FAILURE
        }
    }
}

fn bundle(words: &[PathBuf]) -> Result<()> {
    // Parsed by hand to avoid compiling clap a second time. The only caller is xtask.
    let [kind, program, folder] = words else { return Err(USAGE.into()) };
    if !program.is_file() {
        return Err(format!("{} is not there", program.display()).into());
    }
    fs::create_dir_all(folder)?;
    match kind.to_str() {
        Some("whole") => write_bindings(program, folder, Bindgen::new().no_modules(true)?),
        Some("node") => write_bindings(program, folder, Bindgen::new().nodejs(true)?),
        // The chunks use the main module's memory and table, which it has to export.
        Some("split") => {
            write_bindings(program, folder, Bindgen::new().no_modules(true)?.keep_lld_exports(true))
        }
        _ => Err(USAGE.into()),
    }
}

fn write_bindings(module: &Path, folder: &Path, bindgen: &mut Bindgen) -> Result<()> {
    bindgen.input_path(module).out_name("program").typescript(false);
    bindgen.remove_name_section(true).remove_producers_section(true);

    // Never drop the output: a draft build of the page has 400,000 functions, freeing them takes seconds, and this
    // program is about to exit.
    let mut output = ManuallyDrop::new(bindgen.generate_output()?);
    Ok(output.emit(folder)?)
}

fn with_causes(problem: &(dyn Error + 'static)) -> String {
    let (mut line, mut next) = (problem.to_string(), problem.source());
    while let Some(cause) = next {
        line = format!("{line}: {cause}");
        next = cause.source();
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_no_program_is_named() {
        let folder = std::env::temp_dir().join(format!("lightcone-bundle-{}", std::process::id()));
        let file = folder.with_extension("wasm");
        fs::write(&file, "no program").unwrap();
        let words = |kind: &str, file: &Path| [PathBuf::from(kind), file.to_owned(), folder.clone()];
        let problem = bundle(&words("whole", &file)).unwrap_err();
        assert!(with_causes(&*problem).contains(&file.display().to_string()), "{problem:?}");
        let problem = bundle(&words("whole", Path::new("nowhere.wasm"))).unwrap_err();
        assert_eq!(problem.to_string(), "nowhere.wasm is not there");
        assert_eq!(bundle(&words("other", &file)).unwrap_err().to_string(), USAGE);
        fs::remove_file(file).unwrap();
        fs::remove_dir_all(folder).unwrap();
    }
}
