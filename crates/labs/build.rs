//! Generates the course catalogue from the lab files. Also generates the list of lesson names, which the page shows
//! before it parses the lessons.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

#[path = "src/summary.rs"]
mod summary;

use summary::Summary;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=labs");
    println!("cargo::rerun-if-changed=src/summary.rs");
    println!("cargo::rerun-if-changed=src/lessons.toml");
    let mut course: Vec<Summary> = Vec::new();
    for path in files(Path::new("labs"))? {
        let id = path.strip_prefix("labs").unwrap_or(&path).with_extension("");
        let id = id.to_string_lossy().replace('\\', "/");
        match Summary::of(&id, &fs::read_to_string(&path)?) {
            Ok(summary) => course.push(summary),
            Err(why) => println!("cargo::error={}: {}", path.display(), why.replace('\n', "; ")),
        }
    }
    course.sort_by(|one, other| one.id.cmp(&other.id));
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or(io::ErrorKind::NotFound)?);
    fs::write(out.join("offered.rs"), format!("&{:?}", offered(&fs::read_to_string("src/lessons.toml")?)))?;
    fs::write(out.join("course.json"), serde_json::to_string(&course)?)
}

fn offered(lessons: &str) -> Vec<(String, String)> {
    let table: toml::Table = match lessons.parse() {
        Ok(table) => table,
        Err(why) => {
            println!("cargo::error=lessons.toml: {}", why.to_string().replace('\n', "; "));
            return Vec::new();
        }
    };
    let lessons = table.get("lesson").and_then(toml::Value::as_array).into_iter().flatten();
    let text = |lesson: &toml::Value, key| lesson.get(key).and_then(toml::Value::as_str).map(str::to_owned);
    lessons.filter_map(|lesson| Some((text(lesson, "name")?, text(lesson, "title")?))).collect()
}

fn files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(self::files(&path)?);
        } else if path.extension().is_some_and(|ending| ending == "md") {
            files.push(path);
        }
    }
    Ok(files)
}
