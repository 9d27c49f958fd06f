//! Builds the assets that other sites use: the embed scripts, a figure for each lab step, and a preview card for each
//! lab. Also builds the labs' HTML texts, which the page shows while its WebAssembly loads.
//!
//! Other sites link to these files, so their names are stable across builds, and the service worker does not cache
//! them.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::command;
use crate::course;
use crate::failure::Failure;
use crate::project::Project;

/// The native `lightcone` binary that generates the labs' figures, texts and cards.
#[derive(Clone, Copy, Debug)]
pub enum FigureTool {
    /// The binary that this run's native tests already built.
    Tested,
    /// A binary built on demand with the `quick` profile.
    Quick,
}

const QUICK: [&str; 5] = ["--locked", "--profile", "quick", "-p", "lightcone-cli"];

/// Shown until the real figure is drawn. Grey is legible on light and dark pages.
const PLACEHOLDER: &str = r##"<svg xmlns="http://www.w3.org/2000/svg" width="960" height="540" viewBox="0 0 960 540">
<text x="480" y="270" text-anchor="middle" font-family="sans-serif" font-size="28" fill="#808890">The diagram is on its way…</text>
</svg>
"##;

impl FigureTool {
    fn command(self, project: &Project) -> Command {
        match self {
            FigureTool::Tested => Command::new(FigureTool::tested(project)),
            FigureTool::Quick => {
                let mut cli = command::cargo();
                cli.args(["run", "--quiet"]).args(QUICK).arg("--");
                cli
            }
        }
    }

    /// Returns the command that builds the binary, or `None` for `Tested`.
    pub fn compiler(self, project: &Project) -> Option<Command> {
        let mut cargo = command::cargo();
        cargo.arg("build").args(QUICK).current_dir(project.root());
        matches!(self, FigureTool::Quick).then_some(cargo)
    }

    pub fn tested(project: &Project) -> PathBuf {
        project.target().join("quick/lightcone").with_extension(env::consts::EXE_EXTENSION)
    }
}

/// Writes the labs' figures, texts and cards into dist/. Call this after `offline::write`, so that the service worker
/// does not cache them.
pub fn write(project: &Project, figure_tool: FigureTool) -> Result<(), Failure> {
    figures(project, figure_tool)?;
    lab(project, figure_tool, "texts", &project.dist().join("labs/text"), &[])?;
    cards(project, figure_tool, None)
}

pub fn scripts(project: &Project) -> Result<(), Failure> {
    let scripts = project.dist().join("embed");
    let unwritten = |source| Failure::File { doing: "write", path: scripts.clone(), source };
    fs::create_dir_all(&scripts).map_err(unwritten)?;
    for name in ["lightcone", "reveal"] {
        let script = project.read(&format!("web/embed/{name}.js"))?;
        let types = project.read(&format!("web/embed/{name}.d.mts"))?;
        fs::write(scripts.join(format!("{name}.mjs")), module(name, &script)?).map_err(unwritten)?;
        fs::write(scripts.join(format!("{name}.js")), script).map_err(unwritten)?;
        fs::write(scripts.join(format!("{name}.d.mts")), types).map_err(unwritten)?;
    }
    Ok(())
}

pub fn figures(project: &Project, figure_tool: FigureTool) -> Result<(), Failure> {
    lab(project, figure_tool, "figures", &project.dist().join("figures"), &[])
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
fn module(name: &str, script: &str) -> Result<String, Failure> {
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

pub fn covers(project: &Project, figure_tool: FigureTool) -> Result<(), Failure> {
    println!("Drawing the covers of the labs.");
    lab(project, figure_tool, "covers", &project.dist().join("figures"), &[])
}

/// Writes the labs' preview cards. `address` is the public URL of dist/, needed because preview metadata uses absolute
/// URLs.
pub fn cards(project: &Project, figure_tool: FigureTool, address: Option<&str>) -> Result<(), Failure> {
    let address = address.map(|address| ["--address", address]);
    lab(
        project,
        figure_tool,
        "cards",
        &project.dist(),
        address.as_ref().map_or(&[], |words| words.as_slice()),
    )
}

fn lab(
    project: &Project,
    figure_tool: FigureTool,
    what: &str,
    folder: &Path,
    more: &[&str],
) -> Result<(), Failure> {
    let mut cli = figure_tool.command(project);
    command::run(cli.args(["lab", what]).arg(folder).args(more).current_dir(project.root()))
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
        assert_eq!(lightcone_site::list(&project.dist()).unwrap(), names);
    }
}
