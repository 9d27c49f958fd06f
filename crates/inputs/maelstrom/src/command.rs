//! The command `lightcone maelstrom`. This is the only part of Lightcone that runs a user's programs.

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};

use crate::flags::{self, Analysis, Command, Flags};
use crate::options::{self, Options};
use crate::{report, saved, store};

/// Maelstrom's exit code for bad arguments.
pub(crate) const BAD_ARGUMENTS: u8 = 254;

/// Maelstrom's exit code for a test that could not be run.
pub const CRASHED: u8 = 255;

pub struct Host<'a> {
    pub out: &'a mut dyn Write,
    pub err: &'a mut dyn Write,
    /// Returns the single-script build of the page, from the given folder or the default locations, or an error
    /// message.
    pub page: &'a dyn Fn(Option<&Path>) -> Result<String, String>,
}

/// The action that the caller of `main` must take next.
#[derive(Debug, PartialEq, Eq)]
pub enum Next {
    Exit {
        /// Maelstrom's exit code.
        code: u8,
        /// A file to open in the browser before exiting.
        open: Option<PathBuf>,
    },
    /// Serve the saved runs over HTTP.
    Serve { store: PathBuf, port: u16 },
}

struct Refusal(u8, String);

/// Runs the command with the arguments after `maelstrom`.
///
/// `test` takes over the process: it handles Ctrl+C, and kills every child that the process gains meanwhile.
pub fn main(arguments: &[OsString], host: &mut Host<'_>) -> Next {
    let result = match flags::parse(arguments) {
        Ok(Command::Test(flags)) => test(&flags, arguments, host),
        Ok(Command::Analyze(flags)) => analyze(&flags, host),
        Ok(Command::Serve { port, store }) => match store::write_list(&store) {
            Ok(()) => Ok(Next::Serve { store, port }),
            Err(error) => Err(Refusal(
                CRASHED,
                format!("cannot list the runs in {}: {error}. Run a test first", store.display()),
            )),
        },
        Err(help) if !help.use_stderr() => {
            let _ = write!(host.out, "{help}");
            Ok(Next::Exit { code: 0, open: None })
        }
        Err(error) => Err(Refusal(BAD_ARGUMENTS, flags::sentence(&error))),
    };
    result.unwrap_or_else(|Refusal(code, sentence)| {
        // If stderr is closed, only the exit code reports the failure.
        let _ = writeln!(host.err, "lightcone: {}", sentence.replace(char::is_control, " "));
        Next::Exit { code, open: None }
    })
}

/// Loads the single-script build of the page. A missing page is an error only if `--page` was given.
fn page(folder: Option<&Path>, host: &Host<'_>) -> Result<Option<String>, Refusal> {
    match (host.page)(folder) {
        Err(sentence) if folder.is_some() => Err(Refusal(BAD_ARGUMENTS, sentence)),
        page => Ok(page.ok()),
    }
}

fn analyze(flags: &Analysis, host: &mut Host<'_>) -> Result<Next, Refusal> {
    let bad = |sentence| Refusal(BAD_ARGUMENTS, sentence);
    let folder = store::find(&flags.store, &flags.test).map_err(bad)?;
    let mut record = saved::read(&folder).map_err(|error| {
        bad(format!(
            "cannot read {}: {error}. `lightcone check` judges a history.edn alone; name the run's models with --models",
            folder.join(saved::FILE).display()
        ))
    })?;
    record.test.lenient = flags.leniency.lenient || record.test.lenient && !flags.leniency.strict;
    if let Some(models) = &flags.consistency_models {
        record.test.consistency_models = options::consistency_models(models).map_err(bad)?;
    }
    let page = page(flags.page.as_deref(), host)?;
    let report = report::write(&record, &folder, page.as_deref())
        .map_err(|error| Refusal(CRASHED, error.to_string()))?;
    let _ = write!(host.out, "{}", report.text).and_then(|()| host.out.flush());
    Ok(Next::Exit { code: report.exit_code, open: report.html.filter(|_| flags.open) })
}

#[cfg(unix)]
fn test(flags: &Flags, arguments: &[OsString], host: &mut Host<'_>) -> Result<Next, Refusal> {
    use std::io::{self, IsTerminal};
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, Ordering};

    use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};

    use crate::run::{self, Console, Orphans};

    let mut options = Options::new(flags, arguments).map_err(|sentence| Refusal(BAD_ARGUMENTS, sentence))?;
    let page = page(flags.own.page.as_deref(), host)?;
    let store = &flags.own.store;
    let failed =
        |error: io::Error| Refusal(CRASHED, format!("cannot record the run in {}: {error}", store.display()));
    let interrupt = Arc::new(AtomicBool::new(false));
    for signal in [SIGINT, SIGTERM, SIGHUP, SIGQUIT] {
        signal_hook::flag::register(signal, Arc::clone(&interrupt)).map_err(failed)?;
    }
    let warnings: String = options.warnings().iter().map(|warning| format!("{warning}\n")).collect();
    let mut next = Next::Exit { code: 0, open: None };
    for _ in 0..flags.test_count {
        let _ = host.err.write_all(warnings.as_bytes());
        let folder = store::create(store, options.test.workload).map_err(failed)?;
        let orphans = Orphans::adopt();
        let record =
            run::run(&options, &folder, &interrupt, Console::new(host.err, io::stderr().is_terminal()));
        drop(orphans);
        let record = record.map_err(failed)?;
        let report = std::thread::scope(|scope| {
            let saving = scope.spawn(|| saved::write(&record, &folder));
            let report = report::write(&record, &folder, page.as_deref());
            saving.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).and(report)
        });
        let report = report.map_err(failed)?;
        store::write_list(store).map_err(failed)?;
        // Repeat the warnings next to the verdict, because they change how the verdict should be read.
        let _ = write!(host.out, "{warnings}{}", report.text).and_then(|()| host.out.flush());
        next = Next::Exit { code: report.exit_code, open: report.html.filter(|_| flags.own.open) };
        if report.exit_code != 0 || interrupt.load(Ordering::Relaxed) {
            break;
        }
        options.test.seed = options.test.seed.wrapping_add(1);
    }
    Ok(next)
}

#[cfg(not(unix))]
fn test(flags: &Flags, arguments: &[OsString], _: &mut Host<'_>) -> Result<Next, Refusal> {
    Options::new(flags, arguments).map_err(|sentence| Refusal(BAD_ARGUMENTS, sentence))?;
    Err(Refusal(
        CRASHED,
        "`maelstrom test` needs Linux or macOS, to control the nodes. On Windows, run it in WSL".to_owned(),
    ))
}
