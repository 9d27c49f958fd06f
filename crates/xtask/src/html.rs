//! Builds a page from its `index.html`, replacing `data-trunk` tags with links to content-hashed files. Trunk can build
//! the same sources, but without splitting the program into chunks.
//!
//! The HTML and Trunk.toml are scanned line by line, so each marked tag must be on its own line. Real parsers would
//! slow down xtask's first build: `toml` alone takes about 5 s.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use flate2::Compression;

use crate::editor;
use crate::failure::Failure;
use crate::one;
use crate::page;
use crate::program::Program;
use crate::project::Project;

const INDEX: &str = "index.html";

/// The attribute that marks a tag to be replaced by a link to a built file.
const MARK: &str = "data-trunk";

/// Writes the sandbox page into an empty dist/, and the labs page into dist/labs. Both share one program.
pub fn write(project: &Project, program: &Program, compression: Compression) -> Result<(), Failure> {
    let dist = &project.dist();
    fs::create_dir_all(dist).map_err(failed("create", dist))?;
    let sandbox = text(&project.root().join(INDEX))?;
    let mut sheet = String::new();
    for tag in sandbox.lines().filter(|line| is_marked(line, "css")) {
        sheet += &text(&project.root().join(attribute(tag, "href")?))?;
    }

    let editor = editor::bundle(project)?;
    let module = program.module();
    let one = one::script(project, program, &sheet, &editor, compression)?;
    let files: Vec<_> = program.files().collect();
    let name = format!("{}-{}", page::NAME, hash(&(&module, &one, &files)));
    for (part, bytes) in files {
        write_file(dist, &part_name(&name, part), bytes)?;
    }
    write_file(dist, &format!("{name}.js"), module.as_bytes())?;
    write_file(dist, &format!("{name}{}", one::ENDING), one.as_bytes())?;
    write_file(dist, &format!("{name}{}", editor::ENDING), editor.as_bytes())?;

    let chunks = program.chunks();
    write_page(project.root(), dist, |trunk| links(trunk, &format!("./{name}"), &chunks))?;
    write_page(&project.labs(), &dist.join("labs"), |trunk| links(trunk, &format!("../{name}"), &chunks))
}

/// Writes one page. `source` holds its `index.html` and `Trunk.toml`. `links` turns the text of `Trunk.toml` into the
/// program's link tags.
fn write_page(
    source: &Path,
    dist: &Path,
    links: impl Fn(&str) -> Result<String, Failure>,
) -> Result<(), Failure> {
    fs::create_dir_all(dist).map_err(failed("create", dist))?;
    let links = links(&text(&source.join("Trunk.toml"))?)?;
    let mut page = String::new();
    for line in text(&source.join(INDEX))?.lines() {
        let line = match line {
            tag if is_marked(tag, "css") => {
                format!("    <link rel=\"stylesheet\" href=\"./{}\">", copied(source, tag, "href", dist)?)
            }
            tag if is_marked(tag, "rust") => format!("    {links}"),
            tag if tag.contains(MARK) => {
                let defer = if tag.contains(" defer ") { " defer" } else { "" };
                format!("    <script{defer} src=\"./{}\"></script>", copied(source, tag, "src", dist)?)
            }
            line => line.to_owned(),
        };
        page += &(line + "\n");
    }
    write_file(dist, INDEX, page.as_bytes())
}

/// Returns the file name of a part of the program. Must match `start.js` and `module.js`.
fn part_name(name: &str, part: &str) -> String {
    if part == "main" { format!("{name}_bg.wasm") } else { format!("{name}-{part}.wasm") }
}

/// Expands Trunk.toml's `pattern_preload` into link tags and adds the chunk names. `program` is the path prefix of the
/// program's files.
fn links(trunk: &str, program: &str, chunks: &str) -> Result<String, Failure> {
    let pattern = trunk.lines().find_map(|line| line.strip_prefix("pattern_preload = '")?.strip_suffix('\''));
    let pattern = pattern.ok_or_else(|| Failure::Page("Trunk.toml has no pattern_preload".to_owned()))?;
    let (js, wasm) = (format!("{program}.js"), part_name(program, "main"));
    let links = pattern.replace("{base}", "").replace("{js}", &js).replace("{wasm}", &wasm);
    if chunks.is_empty() {
        return Ok(links);
    }
    let script = "<link id=\"page-script\" ";
    Ok(links.replace(script, &format!("{script}data-chunks=\"{chunks}\" ")))
}

/// Copies the file that a tag names, with a hash in its name, and returns that name.
fn copied(source: &Path, tag: &str, attribute_name: &str, dist: &Path) -> Result<String, Failure> {
    let path = source.join(attribute(tag, attribute_name)?);
    let bytes = fs::read(&path).map_err(failed("read", &path))?;
    let part = |part: Option<&std::ffi::OsStr>| part.unwrap_or_default().to_string_lossy().into_owned();
    let name = format!("{}-{}.{}", part(path.file_stem()), hash(&bytes), part(path.extension()));
    write_file(dist, &name, &bytes)?;
    Ok(name)
}

fn is_marked(line: &str, kind: &str) -> bool {
    line.contains(MARK) && line.contains(&format!("rel=\"{kind}\""))
}

fn attribute<'tag>(tag: &'tag str, name: &str) -> Result<&'tag str, Failure> {
    let value = tag.split_once(&format!(" {name}=\"")).and_then(|(_, rest)| rest.split_once('"'));
    value.map(|(value, _)| value).ok_or_else(|| Failure::Page(format!("`{}` has no {name}", tag.trim())))
}

/// Returns 16 hex digits. The hash need not be cryptographic: an attacker who could forge a file could also change the
/// page.
pub fn hash(value: &impl Hash) -> String {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

fn write_file(folder: &Path, name: &str, bytes: &[u8]) -> Result<(), Failure> {
    let path = folder.join(name);
    fs::write(&path, bytes).map_err(failed("write", &path))
}

fn text(path: &Path) -> Result<String, Failure> {
    fs::read_to_string(path).map_err(failed("read", path))
}

fn failed(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Failure {
    let path = path.to_owned();
    move |source| Failure::File { doing, path, source }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_is_linked_as_trunk_would_link_it() {
        let trunk = "[build]\npattern_preload = '<link id=\"page-script\" href=\"{base}{js}\"><link href=\"{base}{wasm}\">'\n";
        let whole = "<link id=\"page-script\" href=\"./app-1f.js\"><link href=\"./app-1f_bg.wasm\">";
        assert_eq!(links(trunk, "./app-1f", "").unwrap(), whole);
        let split = links(trunk, "./app-1f", "help table+shared").unwrap();
        assert!(
            split.starts_with("<link id=\"page-script\" data-chunks=\"help table+shared\" href="),
            "{split}"
        );
        assert!(links("", "./app-1f", "").is_err());
    }

    #[test]
    fn a_tag_without_its_file_is_named() {
        let tag = "  <link data-trunk rel=\"css\" href=\"web/style/main.css\">";
        assert!(is_marked(tag, "css") && !is_marked(tag, "rust"));
        assert_eq!(attribute(tag, "href").unwrap(), "web/style/main.css");
        assert!(attribute(tag, "src").unwrap_err().to_string().contains("`<link data-trunk"));
    }
}
