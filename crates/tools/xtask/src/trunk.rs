//! The build hook that `Trunk.toml` runs. Trunk compiles the page's WebAssembly and generates its JavaScript bindings.
//! The hook then writes the rest of the site.

use std::{env, fs};

use crate::binary::{self, Binary};
use crate::failure::Failure;
use crate::page::{self, NAME};
use crate::program::Program;
use crate::project::Project;
use crate::{command, hosts};

/// Replaces the contents of Trunk's staging folder with the site.
pub fn complete(project: &Project) -> Result<(), Failure> {
    let staging = env::var_os("TRUNK_STAGING_DIR").ok_or_else(|| Failure::Missing {
        thing: "TRUNK_STAGING_DIR".to_owned(),
        remedy: "run `trunk serve` or `trunk build`, which call this task".to_owned(),
    })?;
    let project = &project.with_dist(staging.into());
    let program = staged_program(project)?;

    if env::var_os("TRUNK_PROFILE").is_some_and(|profile| profile == "release") {
        compile_command_line(project)?;
        return page::write_release(project, &program);
    }

    // Reuse the figures that were drawn earlier, even if an edit has outdated them: redrawing would add a minute to
    // every edit.
    page::write_draft_of(project, &program)?;
    if hosts::drawn_figures(project).is_dir() {
        return hosts::copy_figures(project);
    }
    compile_command_line(project)?;
    hosts::figures(project)
}

fn staged_program(project: &Project) -> Result<Program, Failure> {
    let read = |ending: &str| {
        let path = project.dist().join(format!("{NAME}{ending}"));
        fs::read(&path).map_err(|source| Failure::File { doing: "read", path, source })
    };
    Ok(Program::unsplit(String::from_utf8_lossy(&read(".js")?).into_owned(), read("_bg.wasm")?))
}

fn compile_command_line(project: &Project) -> Result<(), Failure> {
    println!(
        "Compiling the command line, which draws the labs' figures. The first time, this takes some minutes."
    );
    command::run(&mut binary::compiler(project, &[Binary::Lightcone]))
}
