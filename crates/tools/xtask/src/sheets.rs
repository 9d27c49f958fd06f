//! Collects the CSS files that lie next to the source files of the page's components. `web/src/base/style.rs` installs
//! them by name.

use serde_json::{Map, Value};

use crate::failure::Failure;
use crate::one;
use crate::project::Project;

const FOLDERS: [&str; 2] = ["web/src", "web/labs/src"];

/// Returns the script that defines `LIGHTCONE_SHEETS`.
pub fn script(project: &Project) -> Result<String, Failure> {
    let mut sheets = Map::new();
    for folder in FOLDERS {
        let path = project.root().join(folder);
        let files =
            lightcone_server::list(&path).map_err(|source| Failure::File { doing: "list", path, source })?;

        for file in files.iter().filter(|file| file.ends_with(".css")) {
            let name = file.rsplit('/').next().unwrap_or(file);
            let rules = minified(&project.read(&format!("{folder}/{file}"))?);
            if sheets.insert(name.to_owned(), rules.into()).is_some() {
                return Err(Failure::Page(format!("{folder}/{file} has the name of another stylesheet")));
            }
        }
    }
    Ok(format!("globalThis.LIGHTCONE_SHEETS = {};\n", one::literal(&Value::Object(sheets))))
}

/// Strips comments, line breaks and spaces around punctuation. Assumes that no CSS string contains such spaces.
fn minified(css: &str) -> String {
    let mut rules = String::with_capacity(css.len());
    for (index, part) in css.split("/*").enumerate() {
        let part = if index == 0 { part } else { part.split_once("*/").map_or("", |(_, rest)| rest) };
        rules.push_str(part);
    }
    let line = rules.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(" ");
    let pairs = [(" {", "{"), ("{ ", "{"), ("; ", ";"), (" }", "}"), (";}", "}"), ("} ", "}"), (", ", ",")];
    pairs.into_iter().fold(line, |line, (long, short)| line.replace(long, short))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn sheets_go_by_their_files_name_which_must_be_unique() {
        let root = Scratch::new("sheets");
        let project = Project::within(&root);
        for folder in ["web/src/top", "web/labs/src"] {
            fs::create_dir_all(root.join(folder)).unwrap();
        }

        fs::write(root.join("web/src/top/bar.css"), "/* The bar. */\r\n.bar {\r\n  top: 0;\r\n}\r\n")
            .unwrap();
        assert_eq!(
            script(&project).unwrap(),
            "globalThis.LIGHTCONE_SHEETS = {\"bar.css\":\".bar{top: 0}\"};\n"
        );

        fs::write(root.join("web/labs/src/bar.css"), "").unwrap();
        assert!(script(&project).unwrap_err().to_string().contains("web/labs/src/bar.css"));
    }
}
