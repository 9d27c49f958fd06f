//! The course's labs: summaries ship with the page, and texts are fetched on demand.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use lightcone_labs::{BadLab, Lab, Summary, course, read};
use lightcone_web::base::fetch::lab_text;
use lightcone_web::routes::lab::place::Place;
use lightcone_web::state::code;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

#[derive(Clone, Debug)]
pub struct LoadedLab {
    /// For example `raft/election`.
    pub id: Rc<str>,
    pub lab: Rc<Lab>,
}

impl PartialEq for LoadedLab {
    fn eq(&self, other: &LoadedLab) -> bool {
        self.id == other.id && Rc::ptr_eq(&self.lab, &other.lab)
    }
}

pub fn summary_of(id: &str) -> Option<&'static Summary> {
    course().iter().find(|lab| lab.id == id)
}

thread_local! {
    static HERE: RefCell<BTreeMap<Rc<str>, LoadedLab>> = const { RefCell::new(BTreeMap::new()) };
}

thread_local! {
    /// The id and error of a failed initial fetch, until `use_lab` takes it.
    static MISSING: RefCell<Option<(Rc<str>, Refused)>> = const { RefCell::new(None) };
}

/// Prefetches the lab named in the URL, before the first render.
pub async fn ahead() {
    let Place::Lab { id, .. } = Place::current() else { return };
    let Some(lab) = summary_of(&id) else { return };
    let id = Rc::from(lab.id.as_str());
    if let Err(why) = fetch(&id).await {
        MISSING.set(Some((id, why)));
    }
}

fn loaded_lab(id: &str) -> Option<LoadedLab> {
    HERE.with_borrow(|here| here.get(id).cloned())
}

#[derive(Clone, Debug, PartialEq)]
pub enum Fetched {
    /// Loading, or not requested yet.
    Coming,
    Here(LoadedLab),
    Failed(Refused),
}

/// Fetches a lab of the course once `wanted` is true. Also returns a retry callback.
#[hook]
pub(crate) fn use_lab(id: &str, wanted: bool) -> (Fetched, Callback<()>) {
    let missing = use_mut_ref(|| MISSING.take().filter(|(missing, _)| **missing == *id).map(|(_, why)| why));
    let fetched = use_state_eq(|| loaded_lab(id).map_or(Fetched::Coming, Fetched::Here));
    // Changing this counter triggers a retry.
    let tries = use_state_eq(|| 0_u32);
    use_effect_with((Rc::<str>::from(id), wanted, *tries), {
        let set = fetched.setter();
        move |(id, wanted, _)| match loaded_lab(id) {
            Some(known) => set.set(Fetched::Here(known)),
            None if *wanted => {
                if let Some(why) = missing.take() {
                    return set.set(Fetched::Failed(why));
                }
                let id = id.clone();
                set.set(Fetched::Coming);
                spawn_local(async move {
                    set.set(fetch(&id).await.map_or_else(Fetched::Failed, Fetched::Here));
                });
            }
            None => {}
        }
    });
    let again = use_callback(tries, |(), tries| tries.set(**tries + 1));
    ((*fetched).clone(), again)
}

pub async fn fetch(id: &Rc<str>) -> Result<LoadedLab, Refused> {
    if let Some(known) = loaded_lab(id) {
        return Ok(known);
    }
    let text = lab_text(id).await.map_err(Refused::Missing)?;
    let lab = lab(&format!("{id}.md"), &text).await?;
    let known = LoadedLab { id: id.clone(), lab: Rc::new(lab) };
    HERE.with_borrow_mut(|here| here.insert(id.clone(), known.clone()));
    Ok(known)
}

/// Loads the code of the protocols that a lab's text names, then parses the text.
pub async fn lab(name: &str, text: &str) -> Result<Lab, Refused> {
    code::fetch(text).await.map_err(|why| Refused::Missing(why.to_string()))?;
    read(name, text, &code::loaded()).map_err(Refused::Bad)
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refused {
    Bad(BadLab),
    /// The lab could not be fetched or read.
    Missing(String),
}

/// The title (file and line, or "No lab") and the reason of a refusal.
pub(crate) fn describe_refusal(refused: &Refused) -> (String, String) {
    match refused {
        Refused::Bad(bad) => (format!("{}, line {}", bad.file, bad.line), bad.text.clone()),
        Refused::Missing(why) => ("No lab".to_owned(), why.clone()),
    }
}
