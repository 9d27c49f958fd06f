//! The reader's preferences, which the labs share with their sandbox.

use lightcone_web::base::hooks::store::{Handle, use_store};
use lightcone_web::base::store::Store;
use lightcone_web::state::preferences::Preferences;
use yew::prelude::*;

#[hook]
pub(crate) fn use_preferences() -> Handle<Preferences> {
    let store = use_context::<Store<Preferences>>().unwrap_or_default();
    use_store(&store)
}
