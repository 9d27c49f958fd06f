//! `draw --view states`.

use crate::common::{lightcone, printed};
use crate::legible::deck;

/// Figure 8 of the Raft paper, without the rule of §5.4.2.
const FIGURE_8: &str = "#1~jVTtbuIwEHyVan8HFDsfJPw6esdTIIQcxylWnThyHFqEePfbJZCUqqKAQLazMzuz680JDsp12jawZAF0UjXCaQvL091566y30hpYghOVBzwRTtQdxUmjVeN3XtfK9h7Dw_ETQGNtC8tKmE4FcEBq0WAISFvX2s-sKZWbeeVqOFNsqZAxwZXyH9a9E7sRXjXySMu-0ZXFUFzWupkSBVCLT1hG1-0ZqYztul3bYiw-LfvWaIk844ns_c71RqES3cwqo9_2nhRIY-X7xdSa_mxVdcoPHE5XfsCzKQ2JNFaUUxkQzFEPOiGXKEOVWCyFtUQL8VSXzgvn705si9jNFlk7hSCqet94bSZjF5x0ukXg5gR6CBK4S8bnJbYOKu0UZqWOONyu_jA0NwD4AOD5PQK76bWnbgfw5mx_0bKBFW5fYRts4C-u_uFvDdvtKCy76bqxRwN7FN6z4xUIrvWhqjAgt5S19y-fL7RthoKtRp3xwBR_Y5JOdPuf4pMhPk2e8rX-4umRn_TKmj70w7_6Ob7wSd961LcYmBbJQz9TfDbEZ9_8OyUt3qWfKpBfOxs-WzIWPod4nRDshmC_yEIjdJNbI457RfMBnEcZT2PG83k4j-ccvzGfszl1_6DVB41Q5y2NiXe9uoyBMHRKGR_C9yQXb30uWSGLUJVZNMzcZRyjMKEXhKO5hkWpqixTUVKWLC-SRBURk2FayoUM80JUScnTkLOkiBkjPjif_wM";

#[test]
fn figure_8_has_its_leaders_its_crashes_and_its_deleted_entries() {
    let svg =
        lightcone(&["draw", FIGURE_8, "--view", "states", "--at", "2330ms", "--width", "3000", "-o", "-"])
            .out;
    for title in [
        "A: leader, term 1",
        "E: leader, term 2",
        "B: leader, term 4",
        "E: leader, term 5",
        "A: down",
        "B: down",
        "C, log: y=2",
    ] {
        assert!(svg.contains(title), "{title}");
    }

    assert_eq!(svg.matches(", deleted: x=1").count(), 2);
    assert_eq!(svg.matches("class=\"state-leader").count(), svg.matches(": leader, ").count());
    assert!(!svg.contains("class=\"arrow"));
}

#[test]
fn a_link_keeps_the_states_unless_a_flag_names_another_view() {
    let link = printed(&["link", "#raft?until=1s&view.states=true"]);
    let has_states = |flags: &[&str]| {
        printed(&[&["draw", link.trim(), "-o", "-"], flags].concat()).contains("class=\"state-leader")
    };
    assert!(has_states(&[]));
    assert!(!has_states(&["--view", "story"]) && !has_states(&["--view", "space-time"]));
}

#[test]
fn each_slide_of_a_deck_has_the_states() {
    let (slides, warnings) = deck("states", "", &["draw", "#raft?until=1s", "--view", "states"]);
    assert_eq!(warnings, "");
    assert!(slides.len() > 1);
    assert!(
        slides.iter().all(|slide| slide.shows("leader, term 1") && !slide.shows("follower, term 1")),
        "{slides:?}"
    );
}
