//! A lecture's address. It holds the students' copy, because people pass the address bar on. The tab keeps the whole
//! text of a file that was opened in it.

use lightcone_lectures::{Item, Lecture};
use lightcone_protocols::chunk::{self, NotFetched};

use crate::base::task;
use crate::state::code;
use crate::state::storage::Store;

/// The students' copy of a lecture. Fetches the code of its runs, which counts the par of a puzzle.
pub async fn for_students(lecture: &Lecture) -> Result<Lecture, NotFetched> {
    for item in lecture.items.iter().filter(|item| matches!(item, Item::Demo { .. } | Item::Run { .. })) {
        task::pause(|| ()).await;
        let registry = code::loaded();
        if let Some(scenario) = item.needs(&registry) {
            chunk::fetch(&scenario).await?;
        }
    }
    Ok(lecture.for_students(&code::loaded()))
}

/// Keeps a lecture from a file in this tab, and returns its address.
pub async fn open(lecture: &Lecture) -> Result<String, NotFetched> {
    let address = for_students(lecture).await?.address(&code::loaded());
    Store::LectureFile.set(&format!("{address}\n{lecture}"));
    Ok(address)
}

/// The lecture at an address: the whole one if its file was opened in this tab, or else the students' copy.
pub fn at(address: &str) -> Result<Lecture, String> {
    let opened = Store::LectureFile.get().unwrap_or_default();
    match opened.split_once('\n') {
        Some((own, text)) if own == address => Lecture::read_draft(text).map_err(|bad| bad.to_string()),
        _ => Lecture::at_address(address),
    }
}
