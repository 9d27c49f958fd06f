//! Checks that the web page can run every `lightcone explore` command that a lab quotes.

use lightcone_explore::{Limits, Progress};
use lightcone_labs::catalog;
use lightcone_protocols::exploration::ask_written;

fn quoted() -> Vec<(String, String)> {
    let commands = |text: &str| -> Vec<String> {
        let parts = text.split('`').skip(1).step_by(2);
        parts.filter_map(|part| Some(part.strip_prefix("lightcone explore ")?.to_owned())).collect()
    };
    catalog()
        .into_iter()
        .flat_map(|(id, text)| commands(text).into_iter().map(move |words| (id.clone(), words)))
        .collect()
}

#[test]
fn every_search_that_a_lab_quotes_can_be_asked_in_the_page() {
    let quoted = quoted();
    assert!(quoted.len() > 15, "{quoted:?}");
    for (id, words) in quoted {
        let query = ask_written(&words, Limits::default());
        query.map(drop).unwrap_or_else(|why| panic!("{id}: {words}: {why}"));
    }
}

#[test]
fn a_written_question_is_the_one_of_the_command_line() {
    let mut query = ask_written("echo --set crashes=1", Limits::default()).expect("it can be asked");
    while query.search.run(1_000).expect("it is small") == Progress::More {}
    let found = query.search.report().found.expect("parents and children no longer fit together");
    assert_eq!(query.search.story(&found).len(), 11, "as the lab says");
    for (words, why) in [
        ("", "there is no model ``"),
        ("ecko", "there is no model `ecko`"),
        ("echo --set", "`--set` needs a value"),
        ("echo --set crashes", "expected KEY=N"),
        ("echo --threads 2", "`--threads` is not known here"),
        ("echo --network pigeons", "`pigeons` is not a network"),
    ] {
        let told = ask_written(words, Limits::default()).map(drop).expect_err(words);
        assert!(told.contains(why), "{told}");
    }
}
