//! Builds a page from its `index.html`, replacing `data-trunk` tags with links to content-hashed files.
//!
//! The HTML is scanned line by line, so each marked tag must be on its own line. A real parser would slow down xtask's first build.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use flate2::Crc;

use crate::editor;
use crate::failure::Failure;
use crate::one::{self, OneScript};
use crate::page;
use crate::program::{Program, compact};
use crate::project::Project;
use crate::sheets;

const INDEX: &str = "index.html";

/// The attribute that marks a tag to be replaced by a link to a built file.
const TRUNK_ATTRIBUTE: &str = "data-trunk";

/// The sandbox's links to its program, which web/start.js finds by their ids. The page has no inline scripts, so that
/// its content security policy can forbid them.
const SANDBOX_LINKS: &str = r#"<link id="page-script" rel="modulepreload" href="{js}"><link id="page-wasm" rel="preload" as="fetch" type="application/wasm" crossorigin href="{wasm}">"#;
/// The labs do not preload the program, because their text comes first (web/labs/first.js). Besides, a preload of this size
/// sometimes stalls in Chromium.
const LABS_LINKS: &str = r#"<link id="page-script" rel="alternate" type="text/javascript" href="{js}"><link id="page-wasm" rel="alternate" type="application/wasm" href="{wasm}">"#;

/// Writes the sandbox page into an empty dist/, and the labs page into dist/labs. Both share one program. Returns the
/// single-script build of the page, for the caller to write.
pub fn write(project: &Project, program: &Program) -> Result<OneScript, Failure> {
    let dist = &project.dist();
    fs::create_dir_all(dist).map_err(file_failure("create", dist))?;
    let sandbox = text(&project.root().join(INDEX))?;
    let mut sheet = String::new();
    for tag in sandbox.lines().filter(|line| is_marked(line, "css")) {
        sheet += &text(&project.root().join(attribute(tag, "href")?))?;
    }

    let editor = editor::bundle(project)?;
    let sheets = sheets::script(project)?;
    let module = format!("{sheets}{}", program.module());
    let code = one::code(project, program, &sheet, &(sheets + &editor))?;
    let checksums: Vec<_> =
        program.files().map(|(part, bytes)| (part, bytes.len(), checksum(bytes))).collect();
    // Leave `code`, the single-script build's JavaScript, out of the hash: it contains the labs, and editing a lab
    // should not make browsers download the program again. So that script can change while its name stays the same.
    // web/early.js adds the build's version to its URL as a query, to get the current one.
    let name = format!("{}-{}", page::NAME, hash(&(&module, &editor, checksums)));
    for (part, bytes) in program.files() {
        write_file(dist, &part_name(&name, part), bytes)?;
    }
    write_file(dist, &format!("{name}.js"), module.as_bytes())?;
    write_file(dist, &format!("{name}{}", editor::ENDING), editor.as_bytes())?;

    let chunks = program.chunks();
    write_page(project.root(), dist, &links(SANDBOX_LINKS, &format!("./{name}"), &chunks))?;
    write_page(&project.labs(), &dist.join("labs"), &links(LABS_LINKS, &format!("../{name}"), &chunks))?;
    Ok(OneScript { file_name: name + one::ENDING, code })
}

/// A CRC-32, used because [`hash`] would take a second on a draft's WebAssembly.
fn checksum(bytes: &[u8]) -> u32 {
    let mut crc = Crc::new();
    crc.update(bytes);
    crc.sum()
}

/// Writes one page. `source` holds its `index.html`, and `links` are the program's link tags.
fn write_page(source: &Path, dist: &Path, links: &str) -> Result<(), Failure> {
    fs::create_dir_all(dist).map_err(file_failure("create", dist))?;
    let mut page = String::new();
    for line in text(&source.join(INDEX))?.lines() {
        let line = match line {
            tag if is_marked(tag, "css") => {
                format!(
                    "    <link rel=\"stylesheet\" href=\"./{}\">",
                    copy_with_hashed_name(source, tag, "href", dist)?
                )
            }
            tag if is_marked(tag, "rust") => format!("    {links}"),
            tag if tag.contains(TRUNK_ATTRIBUTE) => {
                let defer = if tag.contains(" defer ") { " defer" } else { "" };
                format!(
                    "    <script{defer} src=\"./{}\"></script>",
                    copy_with_hashed_name(source, tag, "src", dist)?
                )
            }
            line => line.to_owned(),
        };
        page += &(line + "\n");
    }
    write_file(dist, INDEX, page.as_bytes())
}

/// Returns the name of one of the program's WebAssembly files. Must match `start.js` and `module.js`.
fn part_name(name: &str, part: &str) -> String {
    if part == "main" { format!("{name}_bg.wasm") } else { format!("{name}-{part}.wasm") }
}

/// Expands `pattern` into link tags and adds the chunk names. `program` is the path prefix of the program's files.
fn links(pattern: &str, program: &str, chunks: &str) -> String {
    let (js, wasm) = (format!("{program}.js"), part_name(program, "main"));
    let links = pattern.replace("{js}", &js).replace("{wasm}", &wasm);
    if chunks.is_empty() {
        return links;
    }
    let script = "<link id=\"page-script\" ";
    links.replace(script, &format!("{script}data-chunks=\"{chunks}\" "))
}

/// Copies the file that a tag names, with a hash in its name, and returns that name. A script loses its comments.
fn copy_with_hashed_name(
    source: &Path,
    tag: &str,
    attribute_name: &str,
    dist: &Path,
) -> Result<String, Failure> {
    let path = source.join(attribute(tag, attribute_name)?);
    let content = text(&path)?;
    let bytes = if attribute_name == "src" { compact(&content) } else { content }.into_bytes();
    let part = |part: Option<&std::ffi::OsStr>| part.unwrap_or_default().to_string_lossy().into_owned();
    let name = format!("{}-{}.{}", part(path.file_stem()), hash(&bytes), part(path.extension()));
    write_file(dist, &name, &bytes)?;
    Ok(name)
}

fn is_marked(line: &str, kind: &str) -> bool {
    line.contains(TRUNK_ATTRIBUTE) && line.contains(&format!("rel=\"{kind}\""))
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
    fs::write(&path, bytes).map_err(file_failure("write", &path))
}

fn text(path: &Path) -> Result<String, Failure> {
    fs::read_to_string(path).map_err(file_failure("read", path))
}

fn file_failure(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Failure {
    let path = path.to_owned();
    move |source| Failure::File { doing, path, source }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_is_linked_with_its_chunks() {
        let pattern = "<link id=\"page-script\" href=\"{js}\"><link href=\"{wasm}\">";
        let whole = "<link id=\"page-script\" href=\"./app-1f.js\"><link href=\"./app-1f_bg.wasm\">";
        assert_eq!(links(pattern, "./app-1f", ""), whole);
        let split = links(pattern, "./app-1f", "help table+shared");
        assert!(
            split.starts_with("<link id=\"page-script\" data-chunks=\"help table+shared\" href="),
            "{split}"
        );
    }

    #[test]
    fn a_tag_without_its_file_is_named() {
        let tag = "  <link data-trunk rel=\"css\" href=\"web/style/main.css\">";
        assert!(is_marked(tag, "css") && !is_marked(tag, "rust"));
        assert_eq!(attribute(tag, "href").unwrap(), "web/style/main.css");
        assert!(attribute(tag, "src").unwrap_err().to_string().contains("`<link data-trunk"));
    }
}
