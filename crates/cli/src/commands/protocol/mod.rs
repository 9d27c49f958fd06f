//! `lightcone protocol`

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lightcone_labs::CHAPTERS;
use lightcone_sim::ProtocolEntry;

use crate::Streams;
use crate::args::ProtocolCommand;
use crate::failure::{Code, Failure};

/// The starting point for a new protocol. A test in `lightcone-protocols` compiles and explores it unchanged.
const TEMPLATE: &str = include_str!("template.rs");
/// The placeholder names in the template.
const PLACEHOLDER_NAMES: Names<&str> =
    Names { module: "my_protocol", type_name: "MyProtocol", title: "My protocol" };

const CHAPTERS_FOLDER: &str = "crates/chapters";
/// The text that opens a chapter's list of protocols.
const PROTOCOL_LIST_START: &str = "chapter! {\n";

/// For each chapter: its `--chapter` value, its crate's folder, and its index in `CHAPTERS`.
const FOLDERS: [(&str, &str, usize); 6] = [
    ("nodes", "nodes", 0),
    ("clocks", "clocks", 0),
    ("consistency", "consistency", 1),
    ("avoiding_consensus", "avoiding", 2),
    ("consensus", "consensus", 3),
    ("transactions", "transactions", 4),
];

const KEYWORDS: &str = "abstract as async await become box break const continue crate do dyn else enum extern false final fn for \
                        gen if impl in let loop macro match mod move mut override priv pub ref return self static struct super \
                        trait true try type typeof union unsafe unsized use virtual where while yield";

struct Names<T> {
    /// `token_ring`
    module: T,
    /// `TokenRing`
    type_name: T,
    /// `Token ring`
    title: T,
}

pub(super) fn run(
    registry: &[ProtocolEntry],
    command: &ProtocolCommand,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let ProtocolCommand::New { name, chapter, checkout } = command;
    check_name(name)?;
    let root = match checkout {
        Some(folder) => is_checkout(folder).then(|| folder.clone()),
        None => env::current_dir()?.ancestors().find(|folder| is_checkout(folder)).map(Path::to_owned),
    };
    let Some(root) = root else {
        let place = checkout.as_ref().map_or("This folder".to_owned(), |folder| folder.display().to_string());
        return Failure::bad(format!(
            "{place} is not in a checkout of Lightcone. Clone the repository and run this inside it: a \
             protocol is compiled into the program"
        ));
    };
    let found = FOLDERS.iter().find(|(name, folder, _)| name == chapter || folder == chapter);
    let Some(&(_, folder, number)) = found else {
        let folders = FOLDERS.map(|(name, ..)| name).join(", ");
        return Failure::bad(format!("there is no chapter `{chapter}`. The chapters are {folders}"));
    };
    let protocols = root.join(CHAPTERS_FOLDER);
    if registry.iter().any(|entry| entry.name == name) {
        return Failure::bad(format!("there is a protocol `{name}` already (see `lightcone list`)"));
    }
    for (_, other, _) in FOLDERS {
        let taken = [format!("{other}/src/{name}.rs"), format!("{other}/src/{name}/mod.rs")];
        if let Some(file) = taken.iter().map(|file| protocols.join(file)).find(|file| file.exists()) {
            return Failure::bad(format!("there is a module of that name already: {}", file.display()));
        }
    }
    let names = names(name);
    // Read all files before writing any, so that a failed read leaves the checkout unchanged.
    let sources = protocols.join(folder).join("src");
    let (module, list) = (sources.join(format!("{name}.rs")), sources.join("lib.rs"));
    let line = format!("run_{name}: {name}::{} => explored", names.type_name);
    let Some(listed) = with_line(with_module(&read(&list)?, name), &line) else {
        return Failure::bad(format!("{} has no list `{}`", list.display(), PROTOCOL_LIST_START.trim()));
    };
    let files = [(module.clone(), module_text(&names, CHAPTERS[number], folder)), (list, listed)];
    for (file, text) in &files {
        fs::write(file, text)
            .or_else(|error| Failure::bad(format!("cannot write {}: {error}", file.display())))?;
    }
    format(&module);
    let shown = |file: &PathBuf| file.strip_prefix(&root).unwrap_or(file).display().to_string();
    let [module, list] = files.map(|(file, _)| shown(&file));
    let out = &mut streams.out;
    writeln!(
        out,
        "{module} is your protocol: a small one that works, with comments. It is registered in {list}.\n"
    )?;
    let explore = format!("cargo lightcone explore {name}");
    for (command, meaning) in [
        (format!("cargo lightcone run {name}").as_str(), "runs it"),
        (&explore, "searches all schedules of a small system"),
        ("cargo xtask serve --draft", "shows it in the page"),
    ] {
        writeln!(out, "{command:<0$}    {meaning}", explore.len())?;
    }
    writeln!(
        out,
        "\nBefore you commit it, record its runs, so that tests notice if they change:\n\
         RENEW_GOLDEN=1 cargo test --test hashes"
    )?;
    Ok(Code::Fine)
}

fn is_checkout(folder: &Path) -> bool {
    fs::read_to_string(folder.join(CHAPTERS_FOLDER).join("consensus/src/lib.rs"))
        .is_ok_and(|text| text.contains(PROTOCOL_LIST_START))
}

fn check_name(name: &str) -> Result<(), Failure> {
    let is_word = |word: &str| {
        !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
    };
    let is_name = name.len() <= 40
        && name.starts_with(|first: char| first.is_ascii_lowercase())
        && name.split('_').all(is_word);
    if !is_name {
        return Failure::bad(format!(
            "`{name}` cannot be a protocol's name: use at most 40 small letters and digits, with `_` between words, such as \
             `token_ring`"
        ));
    }
    if KEYWORDS.split_whitespace().any(|word| word == name) {
        return Failure::bad(format!("`{name}` cannot be a protocol's name: it is a Rust keyword"));
    }
    Ok(())
}

fn names(name: &str) -> Names<String> {
    let capital = |word: &str| word[..1].to_ascii_uppercase() + &word[1..];
    let mut type_name: String = name.split('_').map(capital).collect();
    // Avoid a clash with a type that the template defines or imports.
    let mut words = TEMPLATE.split(|letter: char| !letter.is_ascii_alphanumeric());
    if words.any(|word| word == type_name) {
        type_name.push_str("Protocol");
    }
    Names { module: name.to_owned(), type_name, title: capital(&name.replace('_', " ")) }
}

fn module_text(names: &Names<String>, chapter: &str, folder: &str) -> String {
    TEMPLATE
        .replace("lightcone-consensus", &format!("lightcone-{folder}"))
        .replace(PLACEHOLDER_NAMES.module, &names.module)
        .replace(PLACEHOLDER_NAMES.type_name, &names.type_name)
        .replace(PLACEHOLDER_NAMES.title, &names.title)
        .replace("\"Consensus\"", &format!("{chapter:?}"))
}

fn read(file: &Path) -> Result<String, Failure> {
    fs::read_to_string(file).or_else(|error| Failure::bad(format!("cannot read {}: {error}", file.display())))
}

fn with_module(text: &str, name: &str) -> String {
    let line = format!("pub mod {name};");
    let mut lines: Vec<&str> = text.lines().collect();
    let is_module = |other: &&str| other.starts_with("pub mod ");
    let later = lines.iter().position(|other| is_module(other) && **other > *line);
    let behind = || lines.iter().rposition(is_module).map_or(lines.len(), |last| last + 1);
    lines.insert(later.unwrap_or_else(behind), &line);
    lines.join("\n") + "\n"
}

/// Appends `line` to the `chapter!` list. Returns `None` if there is no such list.
fn with_line(mut text: String, line: &str) -> Option<String> {
    let list = text.find(PROTOCOL_LIST_START)?;
    let end = list + text[list..].find("\n}")? + 1;
    text.insert_str(end, &format!("    {line},\n"));
    Some(text)
}

/// Runs rustfmt if it is installed, because the substituted names can make lines too long.
fn format(file: &Path) {
    let mut rustfmt = Command::new("rustfmt");
    let _ =
        rustfmt.args(["--edition", "2024"]).arg(file).stdout(Stdio::null()).stderr(Stdio::null()).status();
}
