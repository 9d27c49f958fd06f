//! The builds that `cargo xtask serve` serves. A build becomes visible only when it is complete. Earlier builds stay as
//! fallbacks, so that an open tab can still fetch its own hashed files.

use std::cmp::Reverse;
use std::fs;
use std::path::{Path, PathBuf};

use lightcone_server::{Files, Prefix, Site};

use crate::failure::Failure;

/// The name prefix of a completed draft's folder.
const DRAFT_FOLDER_PREFIX: &str = "draft-";
/// The number of drafts to keep. Each takes about 40 MB.
const MAX_DRAFTS: usize = 8;

pub struct Served {
    folder: PathBuf,
    site: Site,
}

impl Served {
    /// Creates an empty site. `folder` may hold drafts from an earlier session.
    pub fn new(folder: PathBuf, under: Prefix) -> Served {
        Served { site: Site::new(folder.join("nothing"), under), folder }
    }

    pub fn site(&self) -> Site {
        self.site.clone()
    }

    /// The folder for the labs' figures and cards. Its files are served in place of the drafts' placeholders.
    pub fn figures(&self) -> PathBuf {
        self.folder.join("figures")
    }

    pub fn draft(&self, version: &str) -> PathBuf {
        self.folder.join(format!("{DRAFT_FOLDER_PREFIX}{version}"))
    }

    /// Serves the draft for `version` of the sources. If it is not cached, first calls `write` with the folder to build
    /// it in.
    pub fn show_draft(
        &self,
        version: &str,
        write: impl FnOnce(&Path) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let draft = self.draft(version);
        if !draft.is_dir() {
            let unfinished = self.folder.join("unfinished");
            write(&unfinished)?;
            let failed = |source| Failure::File { doing: "write", path: draft.clone(), source };
            fs::rename(&unfinished, &draft).map_err(failed)?;
        }
        let mut earlier = self.drafts();
        earlier.retain(|other| *other != draft);
        let oldest = earlier.split_off(earlier.len().min(MAX_DRAFTS - 1));
        self.show([self.figures(), draft].into_iter().chain(earlier));
        crate::disk::remove(oldest);
        Ok(())
    }

    pub fn show_optimised(&self, dist: PathBuf) {
        self.show(std::iter::once(dist).chain(self.drafts()));
    }

    fn show(&self, folders: impl Iterator<Item = PathBuf>) {
        self.site.replace(folders.map(Files::from).collect());
    }

    /// Returns the completed drafts, newest first.
    fn drafts(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let drafts =
            entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(DRAFT_FOLDER_PREFIX));
        let mut drafts: Vec<PathBuf> = drafts.map(|entry| entry.path()).collect();
        drafts.sort_by_cached_key(|draft| Reverse(draft.metadata().and_then(|about| about.modified()).ok()));
        drafts
    }
}

#[cfg(test)]
mod tests {
    use lightcone_server::Answer;

    use super::*;
    use crate::scratch::Scratch;

    /// Writes `index.html`, a file that only this build has, and a figure. Each file contains the name `build`.
    fn write(folder: &Path, build: &str) -> Result<(), Failure> {
        fs::create_dir_all(folder).unwrap();
        for name in ["index.html", &format!("{build}.txt"), "figure.svg"] {
            fs::write(folder.join(name), build).unwrap();
        }
        Ok(())
    }

    fn get(site: &Site, target: &str) -> Option<String> {
        match site.answer(target) {
            Answer::File { bytes, .. } => String::from_utf8(bytes.into_owned()).ok(),
            _ => None,
        }
    }

    #[test]
    fn figures_and_the_optimised_page_follow_and_an_open_tab_keeps_its_parts() {
        let folder = Scratch::new("served-follow");
        let served = Served::new(folder.join("serve"), Prefix::root());
        let site = served.site();
        served.show_draft("1", |folder| write(folder, "draft")).unwrap();
        assert_eq!(get(&site, "/figure.svg").unwrap(), "draft");

        fs::create_dir(served.figures()).unwrap();
        fs::write(served.figures().join("figure.svg"), "drawn").unwrap();
        write(&folder.join("dist"), "optimised").unwrap();
        assert_eq!(get(&site, "/figure.svg").unwrap(), "drawn");
        assert_eq!(get(&site, "/").unwrap(), "draft");

        served.show_optimised(folder.join("dist"));
        assert_eq!(get(&site, "/").unwrap(), "optimised");
        assert_eq!(get(&site, "/figure.svg").unwrap(), "optimised");
        assert_eq!(get(&site, "/draft.txt").unwrap(), "draft");
    }

    #[test]
    fn a_draft_that_is_being_written_or_has_failed_is_never_seen() {
        let folder = Scratch::new("served-failed");
        let served = Served::new(folder.to_owned(), Prefix::root());
        served.show_draft("1", |folder| write(folder, "first")).unwrap();
        let failed = served.show_draft("2", |folder| {
            write(folder, "half")?;
            assert_eq!(get(&served.site(), "/half.txt"), None);
            Err(Failure::Page("a test".to_owned()))
        });
        assert!(failed.is_err());
        assert_eq!(get(&served.site(), "/").unwrap(), "first");
        served.show_draft("2", |folder| write(folder, "second")).unwrap();
        assert_eq!(get(&served.site(), "/").unwrap(), "second");
        assert_eq!(get(&served.site(), "/first.txt").unwrap(), "first");
    }

    #[test]
    fn a_second_start_uses_the_draft_of_the_first() {
        let folder = Scratch::new("served-again");
        let start = || Served::new(folder.to_owned(), Prefix::root());
        start().show_draft("1", |folder| write(folder, "first")).unwrap();
        let again = start();
        again.show_draft("1", |_| panic!("built twice")).unwrap();
        assert_eq!(get(&again.site(), "/").unwrap(), "first");
    }

    // Windows cannot open a folder as a `File`.
    #[cfg(unix)]
    #[test]
    fn the_oldest_drafts_are_removed() {
        let folder = Scratch::new("served-kept");
        let served = Served::new(folder.to_owned(), Prefix::root());
        for edit in 0..=MAX_DRAFTS as u64 {
            let dated = |folder: &Path| {
                write(folder, &edit.to_string())?;
                let time = std::time::UNIX_EPOCH + std::time::Duration::from_secs(edit);
                fs::File::open(folder).unwrap().set_modified(time).unwrap();
                Ok(())
            };
            served.show_draft(&edit.to_string(), dated).unwrap();
        }
        assert_eq!(served.drafts().len(), MAX_DRAFTS);
        assert_eq!(get(&served.site(), "/0.txt"), None);
        assert_eq!(get(&served.site(), "/1.txt").unwrap(), "1");
    }
}
