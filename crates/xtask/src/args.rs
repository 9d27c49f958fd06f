//! The command line.

use std::path::PathBuf;

use lightcone_site::Prefix;

use crate::failure::Failure;
use crate::page::Quality;
use crate::test::Stage;

/// What `cargo xtask help` prints.
pub const HELP: &str = "\
cargo xtask serve [--port N] [--under /PATH/] [--draft|--no-build]
    installs what is needed, builds the page and serves it on 127.0.0.1
    (port 8080, or a free one where that is busy; 0 takes any free port);
    a draft is compiled sooner and runs slower, to look at an edit
cargo xtask build [--address URL]
    writes the page to dist/, for any folder of any static host; with
    --address, other sites can show previews of links to labs
cargo xtask package [--no-build]
    writes to target/packages/ what people install: the program with its page,
    the page for any static host, the npm package, the Quarto extension,
    and their checksums
cargo xtask pack FOLDER [--draft|--no-build]
    builds the page and packs it into FOLDER; to include it in lightcone-cli,
    build that with LIGHTCONE_PAGE set to the folder's absolute path
cargo xtask test [fmt|eslint|clippy|native|wasm|page|packages|browser|firefox]...
                 [--firefox] [--lean]
    runs every check, or only those named; the firefox stage runs the golden
    runs and the main stories in Firefox, and --firefox runs all that Chromium
    does; --lean saves disk space by removing build output that no later stage
    needs
cargo xtask test --quick
    checks what changed since the last commit in a minute or two: its format,
    clippy on it and on the code that uses it, and its own tests
cargo xtask size
    builds the page and measures what its first view transfers
cargo xtask bench
    measures how fast runs are, natively and in WebAssembly in turn
cargo xtask bench-explore
    measures how fast schedules are explored, natively, in WebAssembly and
    beside Stateright, and how much memory that takes
cargo xtask bench-check
    measures how fast clients' histories are judged, natively, in WebAssembly
    and beside the straightforward way
cargo xtask bench-web
    builds the page and measures its frames in Chromium, beside an empty page";

/// What to do.
#[derive(Debug, PartialEq, Eq)]
pub enum Task {
    /// Print the tasks.
    Help,
    /// Build the page and serve it.
    Serve {
        /// The port asked for; without one, the usual port or a free one.
        port: Option<u16>,
        /// How well the page is built first, if at all.
        build: Option<Quality>,
        /// The path below which the page appears.
        under: Prefix,
    },
    /// Build the page.
    Build {
        /// The address at which it will be published.
        address: Option<String>,
    },
    /// Write what people install.
    Package {
        /// Whether the page is built first.
        build: bool,
    },
    /// Build the page and pack it for the program.
    Pack {
        /// Where it is written.
        folder: PathBuf,
        /// How well the page is built first, if at all.
        build: Option<Quality>,
    },
    /// Run the checks.
    Test {
        /// The stages, in the order in which they run.
        stages: Vec<Stage>,
        /// Whether what no later stage needs is removed.
        lean: bool,
    },
    /// Check what changed, in little time.
    TestQuickly,
    /// Measure the page.
    Size,
    /// Measure the simulation.
    Bench,
    /// Measure the explorer.
    BenchExplore,
    /// Measure the checkers of histories.
    BenchCheck,
    /// Measure the page's frames.
    BenchWeb,
}

/// Reads the words after `cargo xtask`.
pub fn parse(words: impl IntoIterator<Item = String>) -> Result<Task, Failure> {
    let mut words = words.into_iter();
    let task = words.next().unwrap_or_else(|| "help".to_owned());
    match task.as_str() {
        "help" | "--help" | "-h" => Ok(Task::Help),
        "serve" => serve(words),
        "build" => build(words),
        "pack" => pack(words),
        "package" => package(words),
        "test" => test(words),
        "size" => nothing_more(words, Task::Size),
        "bench" => nothing_more(words, Task::Bench),
        "bench-explore" => nothing_more(words, Task::BenchExplore),
        "bench-check" => nothing_more(words, Task::BenchCheck),
        "bench-web" => nothing_more(words, Task::BenchWeb),
        other => Err(Failure::Usage(format!("there is no task `{other}`"))),
    }
}

fn nothing_more(mut words: impl Iterator<Item = String>, task: Task) -> Result<Task, Failure> {
    match words.next() {
        None => Ok(task),
        Some(word) => Err(Failure::Usage(format!("`{word}` is one word too many"))),
    }
}

fn build(mut words: impl Iterator<Item = String>) -> Result<Task, Failure> {
    match (words.next().as_deref(), words.next()) {
        (None, _) => Ok(Task::Build { address: None }),
        (Some("--address"), Some(address)) => nothing_more(words, Task::Build { address: Some(address) }),
        (Some("--address"), None) => Err(Failure::Usage("--address expects an address".to_owned())),
        (Some(other), _) => Err(Failure::Usage(format!("build has no option `{other}`"))),
    }
}

fn package(mut words: impl Iterator<Item = String>) -> Result<Task, Failure> {
    match words.next().as_deref() {
        None => Ok(Task::Package { build: true }),
        Some("--no-build") => nothing_more(words, Task::Package { build: false }),
        Some(other) => Err(Failure::Usage(format!("package has no option `{other}`"))),
    }
}

fn pack(mut words: impl Iterator<Item = String>) -> Result<Task, Failure> {
    let folder = words.next().ok_or_else(|| Failure::Usage("pack expects a folder".to_owned()))?;
    let build = match words.next().as_deref() {
        None => Some(Quality::Release),
        Some("--draft") => Some(Quality::Draft),
        Some("--no-build") => None,
        Some(other) => return Err(Failure::Usage(format!("pack has no option `{other}`"))),
    };
    nothing_more(words, Task::Pack { folder: folder.into(), build })
}

fn serve(mut words: impl Iterator<Item = String>) -> Result<Task, Failure> {
    let (mut port, mut build, mut under) = (None, Some(Quality::Release), Prefix::root());
    while let Some(word) = words.next() {
        match word.as_str() {
            "--port" => {
                let value = words.next().unwrap_or_default();
                let number = value
                    .parse()
                    .map_err(|_| Failure::Usage(format!("--port expects 0 to 65535, not `{value}`")))?;
                port = Some(number);
            }
            "--under" => {
                let value = words.next().unwrap_or_default();
                under = Prefix::parse(&value).ok_or_else(|| {
                    Failure::Usage(format!("--under expects a path like /some/where/, not `{value}`"))
                })?;
            }
            "--no-build" => build = None,
            "--draft" => build = Some(Quality::Draft),
            other => return Err(Failure::Usage(format!("serve has no option `{other}`"))),
        }
    }
    Ok(Task::Serve { port, build, under })
}

fn test(words: impl Iterator<Item = String>) -> Result<Task, Failure> {
    let mut words = words.peekable();
    if words.next_if(|word| word == "--quick").is_some() {
        return nothing_more(words, Task::TestQuickly);
    }
    let (options, names): (Vec<String>, Vec<String>) = words.partition(|word| word == "--lean");
    let named = names
        .into_iter()
        .map(|word| {
            Stage::named(&word).ok_or_else(|| Failure::Usage(format!("there is no test stage `{word}`")))
        })
        .collect::<Result<Vec<_>, _>>()?;
    let wanted = |stage: &Stage| if named.is_empty() { stage.is_usual() } else { named.contains(stage) };
    let stages = Stage::ALL.into_iter().filter(wanted).collect();
    Ok(Task::Test { stages, lean: !options.is_empty() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> Result<Task, Failure> {
        parse(line.split_whitespace().map(str::to_owned))
    }

    #[test]
    fn serve_takes_a_port_a_path_and_no_build() {
        let under = Prefix::parse("/some/where/").unwrap();
        assert_eq!(
            words("serve --port 0 --under /some/where/ --no-build").unwrap(),
            Task::Serve { port: Some(0), build: None, under }
        );
        let serve = |build| Task::Serve { port: None, build, under: Prefix::root() };
        assert_eq!(words("serve").unwrap(), serve(Some(Quality::Release)));
        assert_eq!(words("serve --draft").unwrap(), serve(Some(Quality::Draft)));
    }

    #[test]
    fn a_build_may_know_where_it_will_be() {
        let address = Some("https://example.org/".to_owned());
        assert_eq!(words("build --address https://example.org/").unwrap(), Task::Build { address });
        assert_eq!(words("build").unwrap(), Task::Build { address: None });
        assert!(words("build --address").is_err());
    }

    #[test]
    fn stages_run_in_their_own_order_however_they_are_named() {
        let stages = vec![Stage::Fmt, Stage::Page, Stage::Browser];
        assert_eq!(words("test browser page fmt").unwrap(), Task::Test { stages, lean: false });
        let Task::Test { stages, lean: true } = words("test --lean").unwrap() else { panic!("a test") };
        assert_eq!(stages, Stage::ALL[..9]);
        assert_eq!(words("test --quick").unwrap(), Task::TestQuickly);
        let stages = vec![Stage::WholeFirefox];
        assert_eq!(words("test --firefox").unwrap(), Task::Test { stages, lean: false });
    }

    #[test]
    fn what_is_not_there_is_named() {
        for (line, named) in [
            ("dance", "dance"),
            ("serve --port many", "many"),
            ("serve --port 65536", "65536"),
            ("serve --under ../up", "../up"),
            ("serve --fast", "--fast"),
            ("test everything", "everything"),
            ("build now", "now"),
            ("pack here --fast", "--fast"),
            ("package all", "all"),
            ("bench twice", "twice"),
            ("test --quick fmt", "fmt"),
            ("bench-web 1000", "1000"),
        ] {
            let message = words(line).unwrap_err().to_string();
            assert!(message.contains(&format!("`{named}`")), "{line}: {message}");
        }
    }
}
