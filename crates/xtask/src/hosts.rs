//! Builds the assets that other sites use: the scripts that embed it, a figure of each step of the labs, and a card for
//! each lab. The labs' texts as HTML, which their page shows before its program has come, are made here as well.
//!
//! Others link to these files, so their names stay the same from build to build, and the service worker leaves them to the
//! network.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::command;
use crate::course;
use crate::failure::Failure;
use crate::project::Project;

/// What draws figures and tells of labs: `lightcone`, natively.
#[derive(Clone, Copy, Debug)]
pub enum Artist {
    /// The program that the tests of this very run have compiled.
    Tested,
    /// One that is compiled for this, as quickly as can be.
    Quick,
}

/// How cargo is told to compile it quickly.
const QUICK: [&str; 5] = ["--locked", "--profile", "quick", "-p", "lightcone-cli"];

/// Stands for a figure until that is drawn. Grey is legible on light and dark pages.
const PLACEHOLDER: &str = r##"<svg xmlns="http://www.w3.org/2000/svg" width="960" height="540" viewBox="0 0 960 540">
<text x="480" y="270" text-anchor="middle" font-family="sans-serif" font-size="28" fill="#808890">The diagram is on its way…</text>
</svg>
"##;

impl Artist {
    fn command(self, project: &Project) -> Command {
        match self {
            Artist::Tested => Command::new(Artist::tested(project)),
            Artist::Quick => {
                let mut cli = command::cargo();
                cli.args(["run", "--quiet"]).args(QUICK).arg("--");
                cli
            }
        }
    }

    /// What compiles it, unless that has been done.
    pub fn compiler(self, project: &Project) -> Option<Command> {
        let mut cargo = command::cargo();
        cargo.arg("build").args(QUICK).current_dir(project.root());
        matches!(self, Artist::Quick).then_some(cargo)
    }

    /// Where the tests leave it.
    pub fn tested(project: &Project) -> PathBuf {
        project.target().join("debug/lightcone").with_extension(env::consts::EXE_EXTENSION)
    }
}

/// Writes the labs' figures, texts and cards into dist/. This comes last: what is there before is what the service worker keeps.
pub fn write(project: &Project, artist: Artist) -> Result<(), Failure> {
    figures(project, artist)?;
    lab(project, artist, "texts", &project.dist().join("labs/text"), &[])?;
    cards(project, artist, None)
}

/// Writes the scripts that embed the page.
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

/// Draws a figure of each lab, and of each step.
pub fn figures(project: &Project, artist: Artist) -> Result<(), Failure> {
    lab(project, artist, "figures", &project.dist().join("figures"), &[])
}

/// Writes a placeholder for each figure, so that a page without figures shows no broken picture.
pub fn placeholders(project: &Project) -> Result<(), Failure> {
    for (path, text) in course::labs(project)? {
        let folder = project.dist().join("figures").join(course::id(&path));
        let unwritten = |source| Failure::File { doing: "write", path: folder.clone(), source };
        fs::create_dir_all(&folder).map_err(unwritten)?;
        // A step begins with a heading. A placeholder too many does no harm, so no Markdown parser is needed.
        let steps = text.lines().filter(|line| line.trim_start().starts_with("##")).count();
        for name in (1..=steps).map(|step| step.to_string()).chain(["cover".to_owned()]) {
            fs::write(folder.join(name).with_extension("svg"), PLACEHOLDER).map_err(unwritten)?;
        }
    }
    Ok(())
}

/// A classic script as a module. The one knows its address from its element, the other from its own scope.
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
        // Server-side rendering imports the module, and has no document.
        _ => format!(
            "import \"./lightcone.mjs\";\n\nif (globalThis.document) {{\n{script}}}\n\n\
             export default globalThis.RevealLightcone;\n"
        ),
    })
}

/// Draws the pictures that other sites show of a link to a lab.
pub fn covers(project: &Project, artist: Artist) -> Result<(), Failure> {
    println!("Drawing the covers of the labs.");
    lab(project, artist, "covers", &project.dist().join("figures"), &[])
}

/// Writes the labs' cards, for the address at which dist/ is published: what they tell other sites has to be absolute.
pub fn cards(project: &Project, artist: Artist, address: Option<&str>) -> Result<(), Failure> {
    let address = address.map(|address| ["--address", address]);
    lab(project, artist, "cards", &project.dist(), address.as_ref().map_or(&[], |words| words.as_slice()))
}

fn lab(project: &Project, artist: Artist, what: &str, folder: &Path, more: &[&str]) -> Result<(), Failure> {
    let mut cli = artist.command(project);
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
