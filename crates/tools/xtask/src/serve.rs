//! `cargo xtask serve`: serves a waiting page at once, and a draft as soon as it works. Then it builds the labs' figures
//! and the optimised page in the background.
//!
//! Compilers are ordinary child processes, so Ctrl+C in the terminal reaches them, too.

use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use lightcone_server::{Prefix, Server, Site};

use crate::binary::{self, Binary};
use crate::command;
use crate::failure::Failure;
use crate::hosts;
use crate::page::{self, Quality};
use crate::project::Project;
use crate::served::Served;
use crate::sources;
use crate::waiting::WaitingPage;

/// The interval at which `--draft` polls for edits. A scan takes about 10 ms, and a file-watching library would slow
/// down xtask's first build.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Cargo's settings for a draft that no edits follow. With them, the crate of consensus protocols compiles in 25 s
/// instead of 32.
const NOT_INCREMENTAL: &[(&str, &str)] =
    &[("CARGO_PROFILE_DRAFT_INCREMENTAL", "false"), ("CARGO_PROFILE_DRAFT_CODEGEN_UNITS", "16")];

/// Serves until the program is stopped. `build` is the quality of the final build.
pub fn run(
    project: &Project,
    port: Option<u16>,
    under: Prefix,
    build: Option<Quality>,
) -> Result<(), Failure> {
    let version = sources::version(project);
    let server = match build {
        None => start(Site::new(project.built_page()?, under), port)?,
        Some(Quality::Release) if sources::is_built(project, &version) => {
            let server = start(Site::new(project.built_page()?, under), port)?;
            let cards = compile_in_background(project, &[Binary::Lightcone])
                .and_then(|()| hosts::cards(project, Some(server.address())));
            succeeded_or_warn(cards, "Links to labs have no previews.");
            server
        }
        Some(quality) => {
            let served = Served::new(project.target().join("serve"), under);
            let waiting = WaitingPage::cover(project, served.site());
            let server = Server::start(served.site(), port)?;
            println!("Open {} to follow the build. The page then loads there by itself.", server.address());

            let settings = if quality == Quality::Release { NOT_INCREMENTAL } else { &[] };
            let version = first_draft(project, &served, waiting, version, settings)?;
            announce(&server);
            match quality {
                Quality::Release => optimise(project, &served, server.address()),
                Quality::Draft => follow_edits(project, &served, server.address(), version),
            }
            server
        }
    };
    Err(server.forever().into())
}

fn start(site: Site, port: Option<u16>) -> Result<Server, Failure> {
    let server = Server::start(site, port)?;
    announce(&server);
    Ok(server)
}

/// Prints the server's address. Scripts wait for this line, and take it to mean that the page works.
fn announce(server: &Server) {
    println!("Lightcone is at {}  (Ctrl+C stops it)", server.address());
}

/// Replaces the waiting page with a draft, and returns the version of its sources. After a compile error, waits for an
/// edit and tries again. `settings` are environment variables for cargo.
fn first_draft(
    project: &Project,
    served: &Served,
    mut waiting: WaitingPage,
    mut version: String,
    settings: &[(&str, &str)],
) -> Result<String, Failure> {
    loop {
        let built = served.show_draft(&version, |folder| {
            page::compile_with(project, Quality::Draft, &[], |cargo| {
                waiting.compile(cargo.envs(settings.iter().copied()))
            })?;
            println!("Putting the draft together.");
            page::write_draft(&project.with_dist(folder.to_owned()))
        });
        match built {
            Ok(()) => return Ok(version),
            Err(failure) if waiting.show_compile_errors() => {
                eprintln!("xtask: {failure} The build starts again when you save a source file.");
                version = next_version(project, &version);
            }
            Err(failure) => return Err(failure),
        }
    }
}

/// Draws the figures, builds the optimised page in dist/, and shows each when it is ready.
fn optimise(project: &Project, served: &Served, address: &str) {
    println!(
        "This is a draft: everything works, but long runs and searches are slow. The labs' figures and the optimised page follow in the background."
    );
    let version = sources::version(project);
    let compiled = thread::scope(|scope| {
        // The page's last build step uses only one core for minutes, so draw the figures in parallel.
        scope.spawn(|| draw_figures(project, served, address));
        command::run(&mut command::in_background(&Quality::Release.compiler(project)))
    });
    let built = compiled
        .and_then(|()| {
            compile_in_background(project, &[Binary::Splitter, Binary::Bundler, Binary::Lightcone])
        })
        .and_then(|()| page::write(project, &version))
        .and_then(|()| hosts::cards(project, Some(address)));
    if succeeded_or_warn(built, "The draft is still served.") {
        served.show_optimised(project.dist());
        println!("The optimised page is ready. Reload to use it: a tab keeps its run.");
    }
}

fn follow_edits(project: &Project, served: &Served, address: &str, mut version: String) {
    println!(
        "This is a draft, and is built again after each edit. The labs' figures are drawn once, in the background."
    );
    let (shown, drafts) = mpsc::channel();
    thread::scope(|scope| {
        // An unfinished edit may break the build of the binary that draws the figures, so retry after each successful
        // draft.
        scope.spawn(move || while !draw_figures(project, served, address) && drafts.recv().is_ok() {});
        loop {
            version = next_version(project, &version);
            println!("Building the draft again.");
            let start = Instant::now();
            let built = show_edit(project, served, &version);
            if succeeded_or_warn(built, "The draft before this edit is still served.") {
                println!("The draft is ready after {} s. Reload to see it.", start.elapsed().as_secs());
                // Ignore the error: sending fails once the figures are drawn, because the thread that draws them then
                // drops the receiver.
                let _ = shown.send(());
            }
        }
    });
}

/// Serves a new draft after an edit, then writes its single-script build in the background.
fn show_edit(project: &Project, served: &Served, version: &str) -> Result<(), Failure> {
    // Ctrl+C may interrupt the background write and leave this draft incomplete. The suffix keeps the next `serve` from
    // reusing it as the cached draft of `version`.
    let version = format!("{version}-edit");
    let mut rest = None;
    served.show_draft(&version, |folder| {
        command::run(&mut Quality::Draft.compiler(project))?;
        let program = Quality::Draft.program(project)?;
        rest = Some((page::begin_draft(&project.with_dist(folder.to_owned()), &program)?, program));
        Ok(())
    })?;

    if let Some((one_script, program)) = rest {
        let folder = served.draft(&version);
        thread::spawn(move || {
            let written = one_script.write(&folder, &program, Quality::Draft.compression());
            succeeded_or_warn(written, "Saving as HTML and sandboxed frames do not work in this draft.")
        });
    }
    Ok(())
}

/// Waits until the sources differ from version `built`, and returns their new version. Also waits for the changes to
/// settle, because an editor or git may write many files.
fn next_version(project: &Project, built: &str) -> String {
    let mut before = sources::version(project);
    loop {
        thread::sleep(POLL_INTERVAL);
        let now = sources::version(project);
        if now == before && now != built {
            return now;
        }
        before = now;
    }
}

/// Adds the labs' figures and cards to the drafts, and returns whether that worked.
fn draw_figures(project: &Project, served: &Served, address: &str) -> bool {
    let project = &project.with_dist(served.figures());
    let drawn = compile_in_background(project, &[Binary::Lightcone])
        .and_then(|()| hosts::figures(project))
        .and_then(|()| hosts::cards(project, Some(address)));
    let is_drawn = succeeded_or_warn(drawn, "The labs' figures are not drawn.");
    if is_drawn {
        println!("The labs' figures are ready.");
    }
    is_drawn
}

fn compile_in_background(project: &Project, binaries: &[Binary]) -> Result<(), Failure> {
    command::run(&mut command::in_background(&binary::compiler(project, binaries)))
}

/// Returns whether a step worked. A failure is printed with its consequence, and does not stop the server.
fn succeeded_or_warn(result: Result<(), Failure>, consequence: &str) -> bool {
    result.inspect_err(|failure| eprintln!("xtask: {failure} {consequence}")).is_ok()
}
