//! The way into the sandbox from another route.

use futures_util::future::LocalBoxFuture;
use web_sys::FileList;
use yew::Html;

use crate::state::opening::Opening;

/// The source of the first document that the sandbox opens.
#[derive(Clone, Default, PartialEq)]
pub enum First {
    #[default]
    Address,
    /// A run that the reader has chosen on another route, which keeps its entry in the browser's history.
    Opening(Opening),
    /// Files that the reader has dropped on another route, which keeps its entry in the browser's history.
    Files(FileList),
}

/// Returns the sandbox once its code is loaded, or the title of the part whose download has failed.
pub type Loading = LocalBoxFuture<'static, Result<Html, &'static str>>;
