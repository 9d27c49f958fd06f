use lightcone_formats::page::{BadPage, MAX_FRAGMENT, html};

const SCRIPT: &str = "//sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\nbegin();";

#[test]
fn the_policy_lets_in_the_script_of_this_hash_alone() {
    let page = html(SCRIPT, "Raft", "raft?t=1s").unwrap();
    assert!(
        page.contains("script-src 'sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=' 'wasm-unsafe-eval';")
    );
    assert!(page.contains("<script>begin();</script>") && page.contains(r#"data-run="raft?t=1s""#), "{page}");
    assert!(page.contains("default-src 'none'") && !page.contains("unsafe-inline"), "{page}");
}

#[test]
fn words_of_the_run_stay_words() {
    let page = html(SCRIPT, "</title><script>", "raft?\"><script>&amp;").unwrap();
    assert_eq!(page.matches("<script>").count(), 1, "{page}");
    assert!(
        page.contains("&lt;/title&gt;&lt;script&gt;")
            && page.contains("raft?&quot;&gt;&lt;script&gt;&amp;amp;"),
        "{page}"
    );
}

#[test]
fn what_is_not_the_page_in_one_script_is_refused() {
    let short = "//sha256-abc\nbegin();";
    let sly = SCRIPT.replace("47DEQpj8", "' * 'abc");
    for script in ["", "begin();", short, &sly] {
        assert_eq!(html(script, "Raft", "raft"), Err(BadPage::NotThePage), "{script}");
    }
    assert_eq!(html(SCRIPT, "Raft", &"r".repeat(MAX_FRAGMENT + 1)), Err(BadPage::TooLong));
}
