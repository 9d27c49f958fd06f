//! Links and files that are odd or damaged.

use lightcone_formats::link::{Document, to_json};
use lightcone_sim::order::Key;
use lightcone_sim::pauses::{NO_PAUSE, at_once};
use lightcone_sim::{Action, Ns};
use lightcone_web_state::link;
use lightcone_web_state::opening::{self, Opening};
use serde_json::{Value, json};

use crate::reader::{B, Reader, assert_says};

fn edited_raft() -> Document {
    let mut reader = Reader::at("raft?t=300ms");
    reader.act(Action::Crash { node: B });
    link::document(&reader.doc, &reader.view_state)
}

#[track_caller]
fn assert_refused(opening: Opening, reason: &str) {
    let started =
        at_once(opening.document(NO_PAUSE)).and_then(|document| opening::start(2, &document, || 0.0, false));
    let banner = opening::not_opened("This link", &started.unwrap_err());
    assert_says(&banner, reason);
    let longest = if matches!(opening, Opening::Link(_)) { 400 } else { 500 };
    assert!(banner.chars().count() < longest, "{banner}");
}

#[test]
fn a_link_that_cannot_be_opened_says_why() {
    let link = link::fragment(&edited_raft());
    for (link, reason) in [
        (&link[..link.len() - 15], "damaged"),
        (&link.replacen("1~", "7~", 1), "format 7 by a newer release"),
        ("1~tooShort", "damaged"),
        ("nosuch", "nosuch"),
        ("raft?nodes=99999999999", "whole number"),
        ("raft?until=99999999999999999999s", "until"),
        ("raft?t=-1", "moment"),
        ("raft?p.election_timeout_min=%22now%22", "election_timeout_min"),
        ("%00%ff%3Cscript%3E", "could not be opened"),
    ] {
        assert_refused(Opening::Link(link.to_owned()), reason);
    }
}

#[test]
fn a_file_that_cannot_be_opened_says_why() {
    let saved: Value = serde_json::from_str(&to_json(&edited_raft())).unwrap();
    for (place, value, reason) in [
        ("/version", json!(8), "format 8 by a newer release"),
        ("/scenario/protocol", json!("nosuch"), "nosuch"),
        ("/scenario/nodes", json!(65_000), "65000"),
        ("/scenario/until", json!(1e300), "until"),
        ("/scenario/until", json!(-5), "until"),
        ("/scenario/script/0/do", json!("explode"), "explode"),
        ("/scenario/script/0/node", json!("?!"), "?!"),
    ] {
        let mut file = saved.clone();
        *file.pointer_mut(place).unwrap() = value;
        assert_refused(Opening::File(file.to_string()), reason);
    }
}

#[test]
fn a_link_to_a_moment_far_beyond_the_end_shows_the_end_and_says_so() {
    let Reader { doc, .. } = Reader::at("raft?until=2s&t=999999s");
    assert_eq!(doc.now, Key::end_of(Ns::s(2)));
    let banner = &doc.banners.trouble.as_ref().unwrap().text;
    assert_says(banner, "This run ends at 2.000 s, so the playhead is there. The link asks for 999999.000 s");
}

#[test]
fn a_silly_zoom_in_a_link_is_as_good_as_none() {
    let zoom = |option: &str| {
        let Reader { view_state, .. } = Reader::at(&format!("raft?t=1.9s&view.{option}"));
        (view_state.zoom, view_state.fitted)
    };
    assert_eq!(zoom("zoom=2"), (2.0, None));
    for silly in ["zoom=-3", "zoom=0", "zoom=%22big%22", "fit=17"] {
        assert_eq!(zoom(silly), (1.0, None), "{silly}");
    }
}

#[test]
fn a_run_in_which_no_message_leads_to_an_outcome_opens_with_all_messages() {
    let all_lost = Reader::of_file(&json!({
        "version": 1, "protocol": "gossip", "nodes": 6, "seed": 1, "until": "5s",
        "network": { "loss_ppm": 1_000_000 },
        "workload": { "clients": 1, "every": "3s", "ops": [{ "op": "rumour {n}" }] },
    }));
    assert!(!all_lost.doc.suits_story());
    assert!(Reader::at("gossip").doc.suits_story());
}
