//! The banners over the diagram: an error, a document that takes long to open, and the way back to the previous document.
//!
//! A banner is about the document as it was when the banner appeared. So it goes with any edit, undo or redo, and when
//! the reader returns to the document from another one.

use std::rc::Rc;

use implicit_clone::unsync::IString;

use crate::opening::Opening;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Banners {
    pub trouble: Option<Trouble>,
    pub awaited: Option<Wait>,
    /// The protocol title of the edited document that this one replaced.
    pub left: Option<&'static str>,
    /// The number of errors so far.
    errors: u32,
}

/// The reason why a document that the reader has asked for is not open yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// The protocol, or the part of the page, with this title is downloading.
    Code(&'static str),
    /// The document's moves are being played. The number is the percentage that is done.
    Moves(usize),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Trouble {
    pub text: IString,
    /// The error's sequence number, so that a repeated error is shown again.
    pub count: u32,
    /// `None` unless a download has failed.
    pub retry: Option<Retry>,
    /// Whether the text holds only for the playhead at which it appeared.
    is_about_playhead: bool,
}

/// The way to try a failed download again.
#[derive(Clone, Debug, PartialEq)]
pub enum Retry {
    Reload,
    Open(Rc<Opening>),
}

#[derive(Clone, Debug)]
pub enum BannerAction {
    /// Displays an error.
    Complain(String),
    /// Reports what another document waits for, or that none waits.
    Await(Option<Wait>),
    /// Displays an error about a failed download.
    NotLoaded(String, Retry),
    /// Clears the error.
    Dismiss,
    /// Clears the notice about the previous document.
    Forget,
}

impl Banners {
    pub(super) fn apply(&mut self, action: BannerAction) {
        match action {
            BannerAction::Complain(text) => self.complain(text, None),
            BannerAction::Await(wait) => self.awaited = wait,
            BannerAction::NotLoaded(text, retry) => self.complain(text, Some(retry)),
            BannerAction::Dismiss => self.trouble = None,
            BannerAction::Forget => self.left = None,
        }
    }

    pub(super) fn complain(&mut self, text: impl Into<IString>, retry: Option<Retry>) {
        self.errors += 1;
        self.trouble =
            Some(Trouble { text: text.into(), count: self.errors, retry, is_about_playhead: false });
        self.awaited = None;
    }

    pub(crate) fn complain_of_playhead(&mut self, text: impl Into<IString>) {
        self.complain(text, None);
        self.trouble.iter_mut().for_each(|trouble| trouble.is_about_playhead = true);
    }

    /// Removes the banners about a scenario that has been replaced. The wait for another document goes on.
    pub(super) fn outdate(&mut self) {
        self.trouble = None;
        self.left = None;
    }

    /// Removes an error about the playhead, unless it has appeared since `before`.
    pub(super) fn follow_playhead(&mut self, before: &Banners) {
        self.trouble.take_if(|trouble| trouble.is_about_playhead && trouble.count <= before.errors);
    }
}
