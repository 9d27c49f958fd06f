//! Builds the assets that other sites use: the embed scripts, a figure for each lab step, and a preview card for each
//! lab. Also builds the labs' HTML texts, which the page shows while its WebAssembly loads.
//!
//! Other sites link to these files, so their names are stable across builds, and the service worker does not cache
//! them.

use std::fs;
use std::path::{Path, PathBuf};

use crate::binary::{self, Binary};
use crate::command;
use crate::course;
use crate::disk;
use crate::failure::Failure;
use crate::project::Project;

/// Shown until the real figure is drawn. Grey is legible on light and dark pages.
const PLACEHOLDER: &str = r##"<svg xmlns="http://www.w3.org/2000/svg" width="960" height="540" viewBox="0 0 960 540">
<text x="480" y="270" text-anchor="middle" font-family="sans-serif" font-size="28" fill="#808890">The diagram is on its way…</text>
</svg>
"##;

/// Writes the labs' figures, texts and cards into dist/. Call this after `offline::write`, so that the service worker
/// does not cache them.
pub fn write(project: &Project) -> Result<(), Failure> {
    figures(project)?;
    lab(project, "texts", &project.dist().join("labs/text"), &[])?;
    cards(project, None)
}

pub fn scripts(project: &Project) -> Result<(), Failure> {
    let scripts = project.dist().join("embed");
    let unwritten = |source| Failure::File { doing: "write", path: scripts.clone(), source };
    fs::create_dir_all(&scripts).map_err(unwritten)?;
    for name in ["lightcone", "reveal"] {
        let script = project.read(&format!("web/embed/{name}.js"))?;
        let types = project.read(&format!("web/embed/{name}.d.mts"))?;
        fs::write(scripts.join(format!("{name}.mjs")), to_es_module(name, &script)?).map_err(unwritten)?;
        fs::write(scripts.join(format!("{name}.js")), script).map_err(unwritten)?;
        fs::write(scripts.join(format!("{name}.d.mts")), types).map_err(unwritten)?;
    }
    Ok(())
}

/// Puts the labs' figures into dist/. Redraws them only if the `lightcone` binary is newer than the last drawn ones.
pub fn figures(project: &Project) -> Result<(), Failure> {
    let drawn = drawn_figures(project);
    if !binary::is_newer(&drawn, &Binary::Lightcone.path(project)) {
        let unfinished = drawn.with_extension("unfinished");
        disk::clear(&unfinished)?;
        lab(project, "figures", &unfinished, &[])?;

        disk::clear(&drawn)?;
        fs::rename(unfinished, &drawn).map_err(|source| Failure::File {
            doing: "write",
            path: drawn,
            source,
        })?;
    }
    copy_figures(project)
}

pub fn drawn_figures(project: &Project) -> PathBuf {
    project.target().join("figures")
}

/// Puts the figures into dist/ as they were last drawn.
pub fn copy_figures(project: &Project) -> Result<(), Failure> {
    let drawn = drawn_figures(project);
    let failed = |source| Failure::File { doing: "copy", path: drawn.clone(), source };
    for name in lightcone_server::list(&drawn).map_err(failed)? {
        let copy = project.dist().join("figures").join(&name);
        copy.parent().map_or(Ok(()), fs::create_dir_all).map_err(failed)?;
        fs::copy(drawn.join(name), copy).map_err(failed)?;
    }
    Ok(())
}

/// Writes a placeholder for each figure, so that a page without figures shows no broken picture.
pub fn placeholders(project: &Project) -> Result<(), Failure> {
    for (path, text) in course::labs(project)? {
        let folder = project.dist().join("figures").join(course::id(&path));
        let unwritten = |source| Failure::File { doing: "write", path: folder.clone(), source };
        fs::create_dir_all(&folder).map_err(unwritten)?;
        // Each step starts with a heading. Extra placeholders are harmless, so no Markdown parser is needed.
        let steps = text.lines().filter(|line| line.trim_start().starts_with("##")).count();
        for name in (1..=steps).map(|step| step.to_string()).chain(["cover".to_owned()]) {
            fs::write(folder.join(name).with_extension("svg"), PLACEHOLDER).map_err(unwritten)?;
        }
    }
    Ok(())
}

/// Converts a classic script into an ES module, which gets its own URL from `import.meta.url`.
fn to_es_module(name: &str, script: &str) -> Result<String, Failure> {
    const ADDRESS: &str = "document.currentScript?.src";
    if !script.contains(ADDRESS) {
        return Err(Failure::Page(format!("web/embed/{name}.js does not ask for `{ADDRESS}`")));
    }
    let script = script.replace(ADDRESS, "import.meta.url");
    Ok(match name {
        "lightcone" => {
            format!("{script}\nexport default globalThis.customElements?.get(\"lightcone-diagram\");\n")
        }
        // Guard the script, because server-side rendering imports this module without a `document`.
        _ => format!(
            "import \"./lightcone.mjs\";\n\nif (globalThis.document) {{\n{script}}}\n\n\
             export default globalThis.RevealLightcone;\n"
        ),
    })
}

pub fn covers(project: &Project) -> Result<(), Failure> {
    println!("Drawing the covers of the labs.");
    lab(project, "covers", &project.dist().join("figures"), &[])
}

/// Writes the labs' preview cards. `address` is the public URL of dist/, needed because preview metadata uses absolute
/// URLs.
pub fn cards(project: &Project, address: Option<&str>) -> Result<(), Failure> {
    let address = address.map(|address| ["--address", address]);
    lab(project, "cards", &project.dist(), address.as_ref().map_or(&[], |words| words.as_slice()))
}

fn lab(project: &Project, what: &str, folder: &Path, more: &[&str]) -> Result<(), Failure> {
    command::run(Binary::Lightcone.command(project).args(["lab", what]).arg(folder).args(more))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn each_step_of_a_lab_and_its_cover_get_a_placeholder() {
        let folder = Scratch::new("placeholders");
        let project = Project::within(&folder);
        fs::create_dir_all(project.course().join("raft")).unwrap();
        let lab = "+++\n# A comment\n+++\n\n## One\n\nText\r\n\r\n## Two\r\n";
        fs::write(project.course().join("raft/election.md"), lab).unwrap();
        placeholders(&project).unwrap();
        let names = ["1", "2", "cover"].map(|name| format!("figures/raft/election/{name}.svg"));
        assert_eq!(lightcone_server::list(&project.dist()).unwrap(), names);
    }
}
