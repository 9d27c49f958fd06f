//! A lecture's items with their labs fetched and their runs computed.

use std::rc::Rc;

use lightcone_lectures::{Beat, Item, Lecture};
use lightcone_protocols::{chunk, find};
use lightcone_sim::{ProtocolEntry, recorded};
use lightcone_web::base::task;
use lightcone_web::state::code;

use crate::base::course::{self, LoadedLab, describe_refusal};

/// Fetches all items, and returns their beats, with a title slide before them and a closing slide after. An item that
/// fails to load becomes a slide with the error.
pub async fn load(lecture: &Lecture) -> Vec<Beat> {
    let mut beats = vec![Beat::words(&lecture.title, "")];
    for item in &lecture.items {
        match fetch(item).await.and_then(|known| item.beats(known.map(|known| known.lab), &registry())) {
            Ok(more) => beats.extend(more),
            Err(why) => {
                beats.push(Beat::words(&item.label(), &format!("This item could not be opened: {why}")))
            }
        }
    }
    beats.push(Beat::words("End of the lecture", &lecture.title));
    beats
}

/// Fetches an item's code, and its lab if it names one.
pub async fn fetch(item: &Item) -> Result<Option<LoadedLab>, String> {
    // Reading a demo plays its moves.
    task::pause(|| ()).await;
    if let Item::Lab { lab, .. } = item {
        return course::fetch(&Rc::from(lab.id.as_str()))
            .await
            .map(Some)
            .map_err(|why| describe_refusal(&why).1);
    }
    if let Some(scenario) = item.needs(&registry()) {
        chunk::fetch(&scenario).await.map_err(|why| why.to_string())?;
    }
    Ok(None)
}

/// Returns all protocols, plus the entries for sketches and recordings. Only those already fetched have their code.
pub fn registry() -> Vec<ProtocolEntry> {
    let others = [recorded::SKETCH, recorded::NAME].into_iter().filter_map(find).copied();
    code::loaded().into_iter().chain(others).collect()
}
