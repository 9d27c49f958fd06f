//! Maps request paths to files, independently of connections.

use std::borrow::Cow;
use std::path::Path;
use std::sync::{Arc, PoisonError, RwLock};

use percent_encoding::percent_decode_str;

use crate::files::Files;

/// The path below which a site appears, as in `/some/where/`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prefix(String);

impl Prefix {
    pub fn root() -> Prefix {
        Prefix("/".to_owned())
    }

    /// Parses a path whose segments consist of ASCII letters, digits and `-_.`, and do not start with a dot. The outer
    /// slashes are optional.
    pub fn parse(path: &str) -> Option<Prefix> {
        let words = path.trim_matches('/');
        let plain = |word: &str| {
            !word.is_empty()
                && !word.starts_with('.')
                && word.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
        };
        match words {
            "" => Some(Prefix::root()),
            words if words.split('/').all(plain) => Some(Prefix(format!("/{words}/"))),
            _ => None,
        }
    }

    /// The path, with a slash at both ends.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Files served under a path prefix. Clones share the files.
#[derive(Clone, Debug)]
pub struct Site {
    /// Searched in order: the first layer that has a file wins.
    layers: Arc<RwLock<Vec<Files>>>,
    prefix: Prefix,
    /// Generates a file that no layer has, given its path.
    make: fn(&str) -> Option<String>,
    waiting_page: Arc<RwLock<Option<String>>>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Answer {
    File {
        bytes: Cow<'static, [u8]>,
        is_gzip: bool,
        media_type: &'static str,
    },
    /// A redirect to a folder's URL, with its trailing slash.
    Elsewhere(String),
    /// The path is malformed, names a hidden file, or tries to escape the folder.
    Refused,
    NotFound,
}

impl Site {
    pub fn new(files: impl Into<Files>, prefix: Prefix) -> Site {
        Site {
            layers: Arc::new(RwLock::new(vec![files.into()])),
            prefix,
            make: |_| None,
            waiting_page: Arc::default(),
        }
    }

    /// Sets a fallback that generates missing files from their paths, such as `lab/index.html`.
    #[must_use]
    pub fn making(self, make: fn(&str) -> Option<String>) -> Site {
        Site { make, ..self }
    }

    /// Replaces the files, even while the server is running. Layers are searched in order, so listing older builds last
    /// lets open tabs keep loading their files.
    pub fn replace(&self, layers: Vec<Files>) {
        *self.layers.write().unwrap_or_else(PoisonError::into_inner) = layers;
    }

    /// While a waiting page is set, the server answers every request with that HTML and status 503.
    pub fn set_waiting_page(&self, html: Option<String>) {
        *self.waiting_page.write().unwrap_or_else(PoisonError::into_inner) = html;
    }

    pub(crate) fn waiting_page(&self) -> Option<String> {
        self.waiting_page.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn prefix(&self) -> &Prefix {
        &self.prefix
    }

    /// Answers the request for a target such as `/some/where/app.wasm?x=1`.
    pub fn answer(&self, target: &str) -> Answer {
        let target = target.split('#').next().unwrap_or_default();
        let (path, query) = target.split_at(target.find('?').unwrap_or(target.len()));
        if !path.starts_with('/') {
            return Answer::Refused;
        }
        let prefix = self.prefix.as_str();
        let Some(rest) = path.strip_prefix(prefix) else {
            let folder_meant = path == "/" || path == prefix.trim_end_matches('/');
            return if folder_meant {
                Answer::Elsewhere(format!("{prefix}{query}"))
            } else {
                Answer::NotFound
            };
        };
        let Some(name) = safe_relative_path(rest) else { return Answer::Refused };
        let layers = self.layers.read().unwrap_or_else(PoisonError::into_inner);
        let is_folder = layers.iter().any(|files| files.has_folder(&name))
            || (self.make)(&format!("{name}/index.html")).is_some();
        match (is_folder, path.ends_with('/')) {
            // Trim leading slashes, because a browser would read a redirect to `//name` as one to another host.
            (true, false) => Answer::Elsewhere(format!("{prefix}{}/{query}", rest.trim_start_matches('/'))),
            (false, true) => Answer::NotFound,
            (is_folder, _) => self.read(&layers, &name, is_folder),
        }
    }

    fn read(&self, layers: &[Files], name: &str, is_folder: bool) -> Answer {
        let name = match name {
            "" => "index.html",
            folder if is_folder => &format!("{folder}/index.html"),
            file => file,
        };
        let made = || Some(((self.make)(name)?.into_bytes().into(), false));
        match layers.iter().find_map(|files| files.read(name)).or_else(made) {
            Some((bytes, is_gzip)) => Answer::File { bytes, is_gzip, media_type: media_type(name) },
            None => Answer::NotFound,
        }
    }
}

/// Decodes a request path. Rejects hidden files, `..`, backslashes, drive letters and control characters.
fn safe_relative_path(path: &str) -> Option<String> {
    let decoded = percent_decode_str(path).decode_utf8().ok()?;
    let words: Vec<&str> = decoded.split('/').filter(|word| !word.is_empty()).collect();
    let is_bad =
        |word: &&str| word.starts_with('.') || word.contains(['\\', ':']) || word.contains(char::is_control);
    (!words.iter().any(is_bad)).then(|| words.join("/"))
}

fn media_type(name: &str) -> &'static str {
    let ending = Path::new(name)
        .extension()
        .and_then(|ending| ending.to_str())
        .unwrap_or_default()
        .to_ascii_lowercase();
    match ending.as_str() {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        // Browsers require exactly this type for streaming compilation.
        "wasm" => "application/wasm",
        "json" | "map" => "application/json",
        "webmanifest" => "application/manifest+json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "webp" => "image/webp",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "txt" | "md" => "text/plain; charset=utf-8",
        "csv" => "text/csv; charset=utf-8",
        "xml" => "application/xml",
        "pdf" => "application/pdf",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::tests::PACKED;
    use crate::scratch::Scratch;
    use std::fs;

    /// Creates a site whose folder holds a page, a module in a sub-folder and a hidden file. `secret.txt` lies just
    /// outside that folder, and no request may reach it.
    fn site(name: &str, prefix: &str) -> (Site, Scratch) {
        let around = Scratch::new(&format!("site-{name}"));
        let folder = around.join("dist");
        fs::create_dir_all(folder.join("parts")).unwrap();
        fs::write(around.join("secret.txt"), "secret").unwrap();
        fs::write(folder.join(".hidden"), "hidden").unwrap();
        fs::write(folder.join("index.html"), "page").unwrap();
        fs::write(folder.join("two words.txt"), "words").unwrap();
        fs::write(folder.join("parts").join("app.wasm"), "wasm").unwrap();
        (Site::new(folder, Prefix::parse(prefix).unwrap()), around)
    }

    fn file(content: &str, media_type: &'static str) -> Answer {
        Answer::File { bytes: content.as_bytes().to_vec().into(), is_gzip: false, media_type }
    }

    #[test]
    fn files_come_with_their_media_type() {
        let (site, _around) = site("files", "/");
        assert_eq!(site.answer("/"), file("page", "text/html; charset=utf-8"));
        assert_eq!(site.answer("/index.html?from=link#top"), file("page", "text/html; charset=utf-8"));
        assert_eq!(site.answer("/parts/app.wasm"), file("wasm", "application/wasm"));
        assert_eq!(site.answer("/two%20words.txt"), file("words", "text/plain; charset=utf-8"));
    }

    #[test]
    fn packed_files_are_found_as_those_of_a_folder() {
        let site = Site::new(PACKED, Prefix::root());
        let packed = |target: &str| match site.answer(target) {
            Answer::File { bytes, is_gzip: true, media_type } => Some((bytes, media_type)),
            _ => None,
        };
        assert_eq!(packed("/"), packed("/index.html"));
        assert_eq!(packed("/parts/").unwrap().1, "text/html; charset=utf-8");
        assert_eq!(site.answer("/parts"), Answer::Elsewhere("/parts/".to_owned()));
        for target in ["/part", "/index.html/", "/parts/none.js", "/parts/index"] {
            assert_eq!(site.answer(target), Answer::NotFound, "{target}");
        }
        assert_eq!(site.answer("/parts/../index.html"), Answer::Refused);
    }

    #[test]
    fn a_file_that_is_not_there_is_made() {
        let (site, _around) = site("made", "/");
        let site =
            site.making(|path| ["index.html", "lab/index.html"].contains(&path).then(|| path.to_owned()));
        assert_eq!(site.answer("/"), file("page", "text/html; charset=utf-8"));
        assert_eq!(site.answer("/lab/"), file("lab/index.html", "text/html; charset=utf-8"));
        assert_eq!(site.answer("/lab"), Answer::Elsewhere("/lab/".to_owned()));
        assert_eq!(site.answer("/lab/none.svg"), Answer::NotFound);
        assert_eq!(site.answer("/../index.html"), Answer::Refused);
    }

    #[test]
    fn the_first_layer_that_has_a_file_answers_in_every_clone() {
        let (site, around) = site("layers", "/");
        let serving = site.clone();
        fs::create_dir(around.join("newer")).unwrap();
        fs::write(around.join("newer/index.html"), "newer").unwrap();
        site.replace(["absent", "newer", "dist"].map(|name| around.join(name).into()).into());
        assert_eq!(serving.answer("/"), file("newer", "text/html; charset=utf-8"));
        assert_eq!(serving.answer("/parts/app.wasm"), file("wasm", "application/wasm"));
        assert_eq!(serving.answer("/parts"), Answer::Elsewhere("/parts/".to_owned()));
        assert_eq!(serving.answer("/secret.txt"), Answer::NotFound);
    }

    #[test]
    fn a_site_below_a_path_is_nowhere_else() {
        let (site, _around) = site("below", "/some/where/");
        assert_eq!(site.answer("/some/where/"), file("page", "text/html; charset=utf-8"));
        assert_eq!(site.answer("/some/where"), Answer::Elsewhere("/some/where/".to_owned()));
        assert_eq!(site.answer("/"), Answer::Elsewhere("/some/where/".to_owned()));
        assert_eq!(site.answer("/?embed"), Answer::Elsewhere("/some/where/?embed".to_owned()));
        assert_eq!(site.answer("/index.html"), Answer::NotFound);
        assert_eq!(site.answer("/some/wherever"), Answer::NotFound);
    }

    #[test]
    fn a_folder_is_addressed_with_a_slash_at_its_end_and_a_file_without() {
        let (site, _around) = site("folder", "/");
        assert_eq!(site.answer("/parts"), Answer::Elsewhere("/parts/".to_owned()));
        assert_eq!(site.answer("//parts?lab=mine.md"), Answer::Elsewhere("/parts/?lab=mine.md".to_owned()));
        assert_eq!(site.answer("/parts/"), Answer::NotFound);
        assert_eq!(site.answer("/index.html/"), Answer::NotFound);
    }

    #[test]
    fn no_address_leads_out_of_the_folder_or_to_what_is_hidden() {
        let (site, _around) = site("out", "/");
        for target in [
            "/../secret.txt",
            "/parts/../../secret.txt",
            "/%2e%2e/secret.txt",
            "/..%2fsecret.txt",
            "/..%5csecret.txt",
            "/C:/secret.txt",
            "/.hidden",
            "/%00",
            "/%ff",
            "*",
            "",
            "secret.txt",
            "http://elsewhere/index.html",
        ] {
            assert_eq!(site.answer(target), Answer::Refused, "{target}");
        }
        for target in ["//etc/passwd", "/nowhere", "/%", "/%4", "/%zz", "/%+1"] {
            assert_eq!(site.answer(target), Answer::NotFound, "{target}");
        }
        assert_eq!(site.answer(&format!("/{}", "long".repeat(10_000))), Answer::NotFound);
    }

    #[cfg(unix)]
    #[test]
    fn a_link_out_of_the_folder_is_not_followed() {
        let (site, around) = site("link", "/");
        let link = around.join("dist/link.txt");
        std::os::unix::fs::symlink(around.join("secret.txt"), &link).unwrap();
        assert_eq!(site.answer("/link.txt"), Answer::NotFound);
    }

    #[test]
    fn a_prefix_is_made_of_plain_words() {
        assert_eq!(Prefix::parse("some/where").unwrap().as_str(), "/some/where/");
        assert_eq!(Prefix::parse("/").unwrap(), Prefix::root());
        for odd in ["/a//b/", "/../", "/.well-known/", "/a b/", "/a?b/"] {
            assert_eq!(Prefix::parse(odd), None, "{odd}");
        }
    }
}
