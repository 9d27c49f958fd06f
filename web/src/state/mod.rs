//! The page's state in small stores: the current document and playhead, view settings, and the selection. Nothing here
//! simulates, and nothing here draws.

pub mod actions;
pub mod calls;
pub mod code;
pub mod gesture;
pub mod keep;
pub mod lecture;
pub mod link;
pub mod look;
pub mod offer;
pub mod opening;
pub mod persistence;
pub mod pick;
pub mod picture;
pub mod pointer;
pub mod preferences;
pub mod requests;
pub mod run;
pub mod search;
pub mod servers;
pub mod shown;
mod start;
pub mod texts;
pub mod verdict;
pub mod warnings;
pub mod words;
pub mod work;
