//! The reader's position in the URL: `#raft/election/3` is the third step of a lab.

use gloo::utils::{document, window};
use lightcone_formats::link::Document;
use wasm_bindgen::JsValue;

use crate::state::link;

/// The id of a lab that was opened from a file.
pub const OPENED: &str = "opened";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// At the list of labs.
    Home,
    Lab {
        /// For example `raft/election`.
        id: String,
        /// The step, from 0.
        step: usize,
    },
}

/// Whether this is the labs page, which the build marks with `data-labs`.
pub fn is_labs() -> bool {
    document().document_element().is_some_and(|page| page.has_attribute("data-labs"))
}

/// Removes and returns the part of the URL fragment after `?`: a shared run or an assignment.
pub fn take_attached() -> Option<String> {
    let hash = window().location().hash().ok()?;
    let (place, attached) = hash.split_once('?')?;
    // Remove the attachment from the URL, or a reload would open it again and overwrite the reader's later work.
    let _ = window()
        .history()
        .and_then(|history| history.replace_state_with_url(&JsValue::NULL, "", Some(place)));
    Some(attached.to_owned())
}

impl Place {
    /// Parses a URL fragment, without checking that the lab exists.
    pub fn parse(fragment: &str) -> Place {
        let fragment = fragment.split('?').next().unwrap_or_default();
        let words = fragment.trim_start_matches('#').trim_matches('/');
        if words.is_empty() {
            return Place::Home;
        }
        let numbered = words.rsplit_once('/').and_then(|(id, step)| Some((id, step.parse::<usize>().ok()?)));
        match numbered {
            Some((id, step)) => Place::Lab { id: id.to_owned(), step: step.saturating_sub(1) },
            None => Place::Lab { id: words.to_owned(), step: 0 },
        }
    }

    /// The fragment of this place, with its `#`.
    pub fn fragment(&self) -> String {
        match self {
            Place::Home => "#".to_owned(),
            Place::Lab { id, step: 0 } => format!("#{id}"),
            Place::Lab { id, step } => format!("#{id}/{}", step + 1),
        }
    }

    /// The fragment that opens this place with `run` in its sandbox.
    pub fn with_run(&self, run: &Document) -> String {
        format!("{}?{}", self.fragment(), link::fragment(run))
    }

    pub fn current() -> Place {
        Place::parse(&window().location().hash().unwrap_or_default())
    }

    /// Navigates by setting the URL fragment, which adds a history entry.
    pub fn go(&self) {
        // If the browser refuses, stay on the current page.
        let _ = window().location().set_hash(&self.fragment());
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn lab(id: &str, step: usize) -> Place {
        Place::Lab { id: id.to_owned(), step }
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn a_place_reads_back() {
        for place in
            [Place::Home, lab("raft/election", 0), lab("raft/election", 2), lab(OPENED, 0), lab(OPENED, 4)]
        {
            assert_eq!(Place::parse(&place.fragment()), place);
        }
    }

    #[wasm_bindgen_test(unsupported = test)]
    fn whatever_stands_in_the_address_is_some_place() {
        assert_eq!(Place::parse("#/"), Place::Home);
        assert_eq!(Place::parse("#raft/election/0"), lab("raft/election", 0));
        assert_eq!(Place::parse("#raft/election/-1"), lab("raft/election/-1", 0));
        assert_eq!(Place::parse("#7"), lab("7", 0));
        assert_eq!(Place::parse("#%00///"), lab("%00", 0));
    }
}
