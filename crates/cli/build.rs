//! Embeds the web page in the binary, so that `lightcone serve` and `lightcone save` work anywhere.
//!
//! `LIGHTCONE_PAGE` selects the page: `none`, `build`, `draft` (a faster build), or a folder written by `cargo xtask
//! pack`. The default is `build` when cargo installs from a git URL, because the user then has no checkout to build the
//! page in. Otherwise it is `none`, which keeps builds fast.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

const PAGE_ENV_VAR: &str = "LIGHTCONE_PAGE";
const WASM: &str = "wasm32-unknown-unknown";

/// True if the user asked cargo for this package, false if it is built as a dependency.
const IS_NAMED: bool = option_env!("CARGO_PRIMARY_PACKAGE").is_some();

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed={PAGE_ENV_VAR}");
    if env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|name| name == "msvc") {
        // Windows gives the main thread 1 MB of stack. The program is tested with the 8 MB of Linux.
        println!("cargo::rustc-link-arg-bins=/STACK:{}", 8 << 20);
    }

    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo names a folder"));
    let root = env::current_dir().expect("a folder").join("../..");
    // Cargo creates this file in the checkouts that it downloads.
    let is_fetched = root.join(".cargo-ok").is_file();
    let page =
        env::var(PAGE_ENV_VAR).unwrap_or(if is_fetched && IS_NAMED { "build" } else { "none" }.to_owned());
    let packed = match page.as_str() {
        "" | "none" => Ok(None),
        "build" => build(&root, &out, &[]).map(Some),
        "draft" => build(&root, &out, &["--draft"]).map(Some),
        folder => Ok(Some(PathBuf::from(folder))),
    };
    let list = packed.and_then(|packed| packed.as_deref().map_or(Ok("&[]".to_owned()), included));
    match list {
        Ok(list) => fs::write(out.join("page.rs"), list).expect("room for it"),
        Err(why) => println!("cargo::error={why}"),
    }
}

fn included(packed: &Path) -> Result<String, String> {
    let list = packed.join("page.rs");
    if !packed.is_absolute() || !list.is_file() {
        return Err(format!(
            "{PAGE_ENV_VAR} is `{}`. It must be none, build, draft, or the whole path of a folder that `cargo xtask pack` wrote.",
            packed.display()
        ));
    }
    println!("cargo::rerun-if-changed={}", list.display());
    Ok(format!("include!({list:?})"))
}

/// Builds the page. It has its own target folder, because the cargo that runs this script has locked the usual one.
fn build(root: &Path, out: &Path, options: &[&str]) -> Result<PathBuf, String> {
    let without = format!("To install lightcone without its page, set {PAGE_ENV_VAR}=none.");
    if !has_wasm() {
        return Err(format!(
            "The page needs the Rust target {WASM}. Install it with `rustup target add {WASM}`, and run this command again. {without}"
        ));
    }
    let packed = out.join("page");
    let mut cargo = Command::new(env::var_os("CARGO").expect("cargo names itself"));
    cargo.args(["run", "--quiet", "--locked", "--package", "xtask", "--", "pack"]).arg(&packed).args(options);
    // Do not pass this package's cargo variables or host-specific compiler flags to the nested build.
    let is_ours = |name: &str| {
        ["CARGO_FEATURE_", "CARGO_CFG_", "CARGO_PKG_", "CARGO_MANIFEST_"]
            .iter()
            .any(|start| name.starts_with(start))
            || [
                "CARGO_ENCODED_RUSTFLAGS",
                "RUSTFLAGS",
                "CARGO_BUILD_TARGET",
                "CARGO_BUILD_BUILD_DIR",
                PAGE_ENV_VAR,
            ]
            .contains(&name)
    };
    for (name, _) in env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_ours)) {
        cargo.env_remove(name);
    }
    let target = out.join("target");
    let built = cargo.current_dir(root).env("CARGO_TARGET_DIR", &target).env(PAGE_ENV_VAR, "none").status();
    // Delete the nested build's target folder, which takes gigabytes.
    let _ = fs::remove_dir_all(target);
    match built {
        Ok(status) if status.success() => Ok(packed),
        Ok(_) => Err(format!("The page could not be built; the reason stands below. {without}")),
        Err(error) => Err(format!("The page could not be built: cargo did not start: {error}. {without}")),
    }
}

fn has_wasm() -> bool {
    let rustc = env::var_os("RUSTC").expect("cargo names the compiler");
    let library = Command::new(rustc).args(["--print", "target-libdir", "--target", WASM]).output();
    library.is_ok_and(|output| Path::new(String::from_utf8_lossy(&output.stdout).trim()).is_dir())
}
