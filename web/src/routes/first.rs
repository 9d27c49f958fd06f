//! The way into the sandbox from another route.

use futures_util::future::LocalBoxFuture;
use web_sys::FileList;
use yew::Html;

use crate::state::opening::Opening;

/// What the sandbox opens first.
#[derive(Clone, Default, PartialEq)]
pub enum First {
    #[default]
    Address,
    /// A run that the reader has chosen on another route, which keeps its entry in the browser's history.
    Opening(Opening),
    /// Files that the reader has dropped on another route, likewise.
    Files(FileList),
}

/// Returns the sandbox once its code is loaded, or the title of the part whose download has failed.
pub type Loading = LocalBoxFuture<'static, Result<Html, &'static str>>;
