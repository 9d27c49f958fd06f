//! Builds the release packages in `target/packages`: archives and their checksums. The same sources and tools give the same
//! bytes.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use flate2::Compression;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::command;
use crate::editor;
use crate::failure::Failure;
use crate::licences;
use crate::pack;
use crate::page;
use crate::project::Project;
use crate::system::{self, Program};

const LICENCES: [&str; 3] = ["LICENSE-APACHE", "LICENSE-MIT", "LICENSE-OFL"];

/// Links the C runtime into the program. Otherwise it needs a glibc as recent as the build machine's on Linux, and
/// `VCRUNTIME140.dll` on Windows. macOS has no static runtime.
const STATIC_RUNTIME: &[&str] =
    if cfg!(any(target_os = "linux", windows)) { &["-Ctarget-feature=+crt-static"] } else { &[] };

/// The source of each file of an archive, by its path there.
type Contents = BTreeMap<String, PathBuf>;

pub fn folder(project: &Project) -> PathBuf {
    project.target().join("packages")
}

/// Packs the built page for embedding in the `lightcone` binary. Returns the folder to pass as `LIGHTCONE_PAGE`.
pub fn packed_page(project: &Project) -> Result<PathBuf, Failure> {
    let folder = project.target().join("page");
    pack::write(project, &folder)?;
    Ok(folder)
}

/// Compiles the program with the built page inside.
pub fn program(project: &Project) -> Result<PathBuf, Failure> {
    println!("Compiling the program with its page (some 5 minutes the first time).");
    let machine = machine()?;
    let mut cargo = command::cargo();
    cargo.args(["build", "--locked", "--release", "-p", "lightcone-cli"]).current_dir(project.root());
    // Without `--target`, the flags would also reach procedural macros, which cannot be linked statically.
    cargo.args(["--target", &machine]);
    cargo.env("CARGO_ENCODED_RUSTFLAGS", page::flags(project.root(), &page::sources(), STATIC_RUNTIME));
    command::run(cargo.env("LIGHTCONE_PAGE", packed_page(project)?))?;
    Ok(project.target().join(machine).join("release/lightcone").with_extension(env::consts::EXE_EXTENSION))
}

/// Writes all packages. `program` is the `lightcone` binary to ship.
pub fn write(project: &Project, program: &Path) -> Result<(), Failure> {
    let folder = folder(project);
    let version = version(project)?;
    if folder.exists() {
        fs::remove_dir_all(&folder).map_err(file_failure("clear", &folder))?;
    }
    fs::create_dir_all(&folder).map_err(file_failure("create", &folder))?;

    let mut files = licence_files(project, "");
    files.insert(program.file_name().unwrap_or_default().to_string_lossy().into_owned(), program.to_owned());
    if cfg!(all(target_os = "linux", target_env = "gnu")) {
        files.insert("LICENSE-GLIBC".to_owned(), project.root().join("packages/LICENSE-GLIBC"));
    }
    archive(&folder, &format!("lightcone-{version}-{}", machine()?), &files)?;

    for (name, source, licence_prefix) in [
        ("page", project.built_page()?, ""),
        // `quarto add` copies only the extension's own folder.
        ("quarto", project.root().join("packages/quarto"), "_extensions/lightcone/"),
    ] {
        let mut files = licence_files(project, licence_prefix);
        files.extend(pack::files(&source)?.into_iter().map(|name| (name.clone(), source.join(name))));
        archive(&folder, &format!("lightcone-{name}-{version}"), &files)?;
    }

    npm(project, &folder)?;
    write_checksums(&folder)?;
    println!("The packages are in {}.", folder.display());
    Ok(())
}

fn licence_files(project: &Project, prefix: &str) -> Contents {
    let own = LICENCES.map(|name| (name, project.root().join(name)));
    let collected = [licences::FILE, editor::LICENCES].map(|name| (name, project.dist().join(name)));
    own.into_iter().chain(collected).map(|(name, source)| (format!("{prefix}{name}"), source)).collect()
}

/// Returns the crate version, after checking that package.json has the same one.
fn version(project: &Project) -> Result<String, Failure> {
    let version = env!("CARGO_PKG_VERSION");
    let npm: Value = serde_json::from_str(&project.read("package.json")?).unwrap_or_default();
    if npm["version"] != version {
        return Err(Failure::Missing {
            thing: format!("version {version} in package.json"),
            remedy: "write the version of Cargo.toml there".to_owned(),
        });
    }
    Ok(version.to_owned())
}

/// Returns the host's target triple, such as `x86_64-unknown-linux-gnu`.
fn machine() -> Result<String, Failure> {
    let rustc = env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let about = command::output(Command::new(rustc).arg("-vV")).unwrap_or_default();
    let host = about.lines().find_map(|line| line.strip_prefix("host: "));
    host.map(str::to_owned).ok_or_else(|| Failure::Missing {
        thing: "rustc".to_owned(),
        remedy: "install it from https://rustup.rs".to_owned(),
    })
}

/// Writes a reproducible `.tar.gz`, without timestamps or owners, that unpacks into the folder `name`.
fn archive(folder: &Path, name: &str, files: &Contents) -> Result<(), Failure> {
    let mut archive = tar::Builder::new(Vec::new());
    for (path, file) in files {
        let bytes = fs::read(file).map_err(file_failure("read", file))?;
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        let is_program = Path::new(path).with_extension("") == Path::new("lightcone");
        header.set_mode(if is_program { 0o755 } else { 0o644 });
        let packed = archive.append_data(&mut header, format!("{name}/{path}"), bytes.as_slice());
        packed.map_err(file_failure("pack", file))?;
    }
    let path = folder.join(format!("{name}.tar.gz"));
    let bytes = archive.into_inner().map_err(file_failure("pack", &path))?;
    fs::write(&path, pack::gzip(&bytes, Compression::best())).map_err(file_failure("write", &path))
}

/// Runs `npm pack`. Scripts are skipped, because the page is already built.
fn npm(project: &Project, folder: &Path) -> Result<(), Failure> {
    let [npm] = system::get([Program::Npm])?;
    let mut pack = Command::new(npm);
    pack.args(["pack", "--ignore-scripts", "--silent", "--pack-destination"]).arg(folder);
    command::run(pack.current_dir(project.root()))
}

/// Writes the file that `sha256sum --check` reads.
fn write_checksums(folder: &Path) -> Result<(), Failure> {
    let mut sums = String::new();
    for name in pack::files(folder)? {
        let path = folder.join(&name);
        for byte in Sha256::digest(fs::read(&path).map_err(file_failure("read", &path))?) {
            // Writing into a string cannot fail.
            let _ = write!(sums, "{byte:02x}");
        }
        sums += &format!("  {name}\n");
    }
    let path = folder.join("SHA256SUMS");
    fs::write(&path, sums).map_err(file_failure("write", &path))
}

fn file_failure(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Failure {
    let path = path.to_owned();
    move |source| Failure::File { doing, path, source }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn the_same_files_give_the_same_archive_whenever_they_were_written() {
        let folder = Scratch::new("package");
        let file = folder.join("lightcone");
        let made = |name: &str, text: &str| {
            fs::write(&file, text).unwrap();
            archive(&folder, name, &[("lightcone".to_owned(), file.clone())].into()).unwrap();
            fs::read(folder.join(format!("{name}.tar.gz"))).unwrap()
        };
        let first = made("one", "program");
        fs::File::options().write(true).open(&file).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        assert_eq!(made("one", "program"), first);
        assert_ne!(made("one", "another"), first);
        write_checksums(&folder).unwrap();
        assert_eq!(fs::read_to_string(folder.join("SHA256SUMS")).unwrap().lines().count(), 2);
    }
}
