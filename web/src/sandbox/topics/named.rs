//! Lists the protocols that a search names. This is no chunk, so that choosing a protocol needs no further download.

use lightcone_labs::search::{has_all_words, named_protocols};
use lightcone_protocols::all;
use yew::prelude::*;

use super::row::{group, use_opener};
use crate::sandbox::sketch;
use crate::state::actions::Actions;

const LOGICAL_CLOCKS: &str = "Logical clocks: Lamport, vector";
/// An empty sketch of three processes, with Lamport clocks switched on.
const CLOCKS_SKETCH: &str = "sketch 2\ntitle Logical clocks\nnodes P, Q, R\nclocks lamport\n";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub words: String,
}

#[component]
pub fn Named(Props { words }: &Props) -> Html {
    let opener = use_opener();
    let mut rows: Vec<Html> = named_protocols(words, all())
        .into_iter()
        .map(|entry| opener.protocol_row(entry, entry.summary))
        .collect();
    if has_all_words(words, [LOGICAL_CLOCKS]) {
        let more = "Draw events and messages, and the clocks follow.";
        // Several words are a sure sign. One, such as "log", more likely names a protocol.
        let index = if words.trim().contains(' ') { 0 } else { rows.len() };
        let open = |actions: &Actions| actions.open.emit(sketch::opening(CLOCKS_SKETCH.to_owned()));
        rows.insert(index, opener.fragment_row(LOGICAL_CLOCKS, more, &sketch::fragment(CLOCKS_SKETCH), open));
    }
    group("Protocols", rows)
}
