use crate::common::{TempFile, lightcone, printed};

const SCRIPT: &str = "//sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\nbegin();";

#[test]
fn the_file_holds_the_page_and_the_link_to_the_run() {
    let (page, file) = (TempFile::new("page-one.js", SCRIPT), TempFile::new("run.html", ""));
    let words = ["raft", "--seed", "3", "--until", "1s", "--at", "500ms"];
    let options = ["--page", page.path(), "-o", file.path()];
    assert_eq!(printed(&[&["save"], &words[..], &options].concat()), "");
    let link = printed(&[&["link"], &words[..]].concat());
    let html = file.content();
    assert!(html.contains("<script>begin();</script>") && html.contains("<title>Raft</title>"), "{html}");
    let run = link.trim().trim_start_matches('#').replace('&', "&amp;");
    assert!(html.contains(&format!("data-run=\"{run}\"")), "{run} is not in {html}");
}

#[test]
fn a_page_that_is_none_is_said_to_be_none() {
    let page = TempFile::new("other.js", "begin();");
    let said = lightcone(&["save", "raft", "--until", "1s", "--page", page.path(), "-o", "-"]);
    assert_eq!((said.code, said.out.as_str()), (2, ""));
    assert!(
        said.err.contains(page.path()) && said.err.contains("not the page in one script"),
        "{}",
        said.err
    );
    let said = lightcone(&["save", "raft", "--until", "1s", "--page", "/nowhere", "-o", "-"]);
    assert!(said.code == 2 && said.err.contains("cargo xtask build"), "{}", said.err);
}
