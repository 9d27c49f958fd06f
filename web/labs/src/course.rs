//! The course's labs: summaries ship with the page, and texts are fetched on demand.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use lightcone_labs::{Lab, Summary, course, read};
use lightcone_web::lab::place::Place;
use lightcone_web::lab::{code, text};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::source::Refused;

/// A lab and where it comes from.
#[derive(Clone, Debug)]
pub struct Known {
    /// Its id: `raft/election`.
    pub id: Rc<str>,
    /// The lab.
    pub lab: Rc<Lab>,
}

impl PartialEq for Known {
    fn eq(&self, other: &Known) -> bool {
        self.id == other.id && Rc::ptr_eq(&self.lab, &other.lab)
    }
}

/// The summary of the lab with this id.
pub fn summary_of(id: &str) -> Option<&'static Summary> {
    course().iter().find(|lab| lab.id == id)
}

thread_local! {
    /// The labs that have been fetched.
    static HERE: RefCell<BTreeMap<Rc<str>, Known>> = const { RefCell::new(BTreeMap::new()) };
}

thread_local! {
    /// Why the lab that the page opened with did not come, until that has been told.
    static MISSING: RefCell<Option<(Rc<str>, Refused)>> = const { RefCell::new(None) };
}

/// Fetches the lab that the address asks for, before anything is drawn.
pub async fn ahead() {
    let Place::Lab { id, .. } = Place::current() else { return };
    let Some(lab) = summary_of(&id) else { return };
    let id = Rc::from(lab.id.as_str());
    if let Err(why) = fetch(&id).await {
        MISSING.set(Some((id, why)));
    }
}

fn loaded(id: &str) -> Option<Known> {
    HERE.with_borrow(|here| here.get(id).cloned())
}

/// What came of fetching a lab.
#[derive(Clone, Debug, PartialEq)]
pub enum Fetched {
    /// It is on its way, or nobody wants it yet.
    Coming,
    /// It is here.
    Here(Known),
    /// It did not come, or cannot be read.
    Failed(Refused),
}

/// A lab of the course, fetched once it is `wanted`; and the way to try again.
#[hook]
pub fn use_lab(id: &str, wanted: bool) -> (Fetched, Callback<()>) {
    let missing = use_mut_ref(|| MISSING.take().filter(|(missing, _)| **missing == *id).map(|(_, why)| why));
    let fetched = use_state_eq(|| loaded(id).map_or(Fetched::Coming, Fetched::Here));
    // How often it was tried; it only has to differ from before.
    let tries = use_state_eq(|| 0_u32);
    use_effect_with((Rc::<str>::from(id), wanted, *tries), {
        let set = fetched.setter();
        move |(id, wanted, _)| match loaded(id) {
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

/// Fetches a lab of the course, unless it is here.
pub async fn fetch(id: &Rc<str>) -> Result<Known, Refused> {
    if let Some(known) = loaded(id) {
        return Ok(known);
    }
    let text = text::of_course(id).await.map_err(Refused::Missing)?;
    let lab = lab(&format!("{id}.md"), &text).await?;
    let known = Known { id: id.clone(), lab: Rc::new(lab) };
    HERE.with_borrow_mut(|here| here.insert(id.clone(), known.clone()));
    Ok(known)
}

/// Reads a lab's text, with the code of the protocols that it names.
pub async fn lab(name: &str, text: &str) -> Result<Lab, Refused> {
    code::fetch(text).await.map_err(|why| Refused::Missing(why.to_string()))?;
    read(name, text, &code::loaded()).map_err(Refused::Bad)
}
