//! Tests of publishing labs: `lightcone lab figures` and `lightcone lab cards`.

use std::fs;
use std::path::{Path, PathBuf};

use lightcone_test_data::sample;

use crate::common::{lightcone, printed};
use crate::pixels::{LIGHT, assert_drawn};

struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Folder {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&path);
        Folder(path)
    }

    fn path(&self) -> &str {
        self.0.to_str().unwrap()
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.0.join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Checks only a sample of the figures. The page's build draws all of them, and tests/browser/figures.test.mjs checks
/// those files.
#[test]
fn sweep_figures_can_be_painted_and_hide_answers() {
    let folder = Folder::new("figures");
    let figures = lightcone_labs::course().iter().flat_map(|lab| {
        let names = (1..=lab.steps.len()).map(|number| number.to_string()).chain(["cover".to_owned()]);
        names.map(move |name| (lab.id.as_str(), format!("{}/{name}.svg", lab.id)))
    });
    for (id, name) in sample(figures.step_by(40)) {
        assert_eq!(printed(&["lab", "figures", folder.path(), id]), "");
        assert_drawn(&name, &folder.read(&name), LIGHT);
    }
    printed(&["lab", "figures", folder.path(), "raft/election", "clocks/lamport"]);
    let asked = folder.read("raft/election/1.svg");
    assert!(asked.contains("follower") && !asked.contains("candidate"), "what a step asks is not told");
    let steps =
        lightcone_labs::course().iter().find(|lab| lab.id == "clocks/lamport").expect("a lab").steps.len();
    assert!(
        folder.read(&format!("clocks/lamport/{steps}.svg")).contains(">R<"),
        "practice shows an exercise"
    );
    assert!(folder.read("raft/election/cover.svg").contains("candidate"));
}

#[test]
#[ignore = "slow"]
fn slow_an_author_checks_a_file_strictly_and_draws_it_for_a_phone() {
    let folder = Folder::new("own");
    let file = format!("{}/mine.md", folder.path());
    fs::create_dir_all(folder.path()).expect("a folder");
    fs::write(&file, printed(&["lab", "new"]).replace("at = \"2.9s\"", "at = \"3.1s\"")).expect("a file");
    printed(&["lab", "check", &file]);
    let said = lightcone(&["lab", "check", "--strict", "--quiet", &file]);
    assert_eq!(said.code, 1);
    assert!(said.out.starts_with(&format!("{file}:")), "{}", said.out);
    assert!(
        said.out.contains(": Your turn\n") && said.out.contains("the challenge opens at 3.1 s"),
        "{}",
        said.out
    );

    printed(&["lab", "figures", folder.path(), &file, "--size", "phone", "--answers", "--no-caption"]);
    for name in ["cover", "1", "2-answer", "3-solution"] {
        let svg = folder.read(&format!("mine/{name}.svg"));
        assert!(svg.contains("width=\"390\"") && !svg.contains("id=\"caption\""), "{name}");
    }
    assert!(
        !folder.read("mine/2.svg").contains("vote?") && folder.read("mine/2-answer.svg").contains("vote?")
    );
    assert!(!Path::new(folder.path()).join("raft").exists(), "only the file is drawn");
}

#[test]
fn a_card_tells_other_sites_what_a_link_to_a_lab_leads_to() {
    let folder = Folder::new("cards");
    printed(&["lab", "cards", folder.path()]);
    let alone = folder.read("lab/raft/election/index.html");
    assert!(alone.contains("<title>Raft: electing a leader · Lightcone</title>"), "{alone}");
    assert!(alone.contains("href=\"../../../labs/#raft/election/2\">One asks<"), "{alone}");
    assert!(!alone.contains("oembed"), "without an address there is nothing to embed from");

    printed(&["lab", "cards", folder.path(), "--address", "https://example.org/course"]);
    let page = folder.read("lab/raft/election/index.html");
    let image = "og:image\" content=\"https://example.org/course/figures/raft/election/cover.png\"";
    let embed =
        "type=\"application/json+oembed\" href=\"https://example.org/course/lab/raft/election/oembed.json\"";
    assert!(page.contains(image) && page.contains(embed), "{page}");
    let told: serde_json::Value =
        serde_json::from_str(&folder.read("lab/raft/election/oembed.json")).expect("JSON");
    assert_eq!((&told["version"], &told["type"]), (&"1.0".into(), &"rich".into()));
    let html = told["html"].as_str().unwrap_or_default();
    assert!(
        html.starts_with("<iframe src=\"https://example.org/course/?embed#lab/raft/election\""),
        "{html}"
    );
}

#[test]
#[ignore = "heavy"]
fn heavy_each_lab_has_a_cover_of_the_size_that_sites_show() {
    let folder = Folder::new("covers");
    printed(&["lab", "covers", folder.path()]);
    for lab in lightcone_labs::course() {
        let png = fs::read(Path::new(folder.path()).join(&lab.id).join("cover.png")).expect("a cover");
        // Check the PNG signature, and the size in the header: 1200 × 630.
        assert_eq!(
            (&png[1..4], &png[16..24]),
            (&b"PNG"[..], &[0, 0, 4, 0xb0, 0, 0, 2, 0x76][..]),
            "{}",
            lab.id
        );
    }
}

#[test]
fn an_address_that_leads_nowhere_is_refused() {
    let folder = Folder::new("no-cards");
    for address in ["example.org", "https://", "ftp://example.org/", "https://a.example/\"><script>"] {
        let said = lightcone(&["lab", "cards", folder.path(), "--address", address]);
        assert!(said.code == 2 && said.err.contains("--address"), "{address}: {}", said.err);
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_text_without_room_is_a_warning_and_fails_only_the_audit() {
    let folder = Folder::new("audited");
    let file = format!("{}/mine.md", folder.path());
    fs::create_dir_all(folder.path()).expect("a folder");
    let template = printed(&["lab", "new"]);
    fs::write(&file, &template).expect("a file");
    printed(&["lab", "check", "--audit", &file]);

    let note = format!(
        r#"{{ at = "0s", do = "note", event = "C:2", text = "{}" }},"#,
        "a very long note ".repeat(55)
    );
    fs::write(&file, template.replacen("]\n+++", &format!("{note}\n]\n+++"), 1)).expect("a file");
    let strict = lightcone(&["lab", "check", "--strict", &file]);
    assert_eq!(strict.code, 0, "{}", strict.out);
    assert!(
        strict.err.contains(&format!("warning: {file}:")) && strict.err.contains("is left out"),
        "{}",
        strict.err
    );

    let audited = lightcone(&["lab", "check", "--audit", "--quiet", &file]);
    assert_eq!(audited.code, 1);
    assert!(audited.out.contains("at 390×844, \"a very long note"), "{}", audited.out);
}

#[test]
fn an_author_is_told_which_sentences_slides_leave_out() {
    let lab = printed(&["lab", "new"]) + "\nNodes can fail. <page>Click one to crash it.</page>\n";
    let said = crate::common::lightcone_reading(&lab, &["lab", "check", "-"]);
    assert!(said.err.ends_with("slides leave out: Click one to crash it.\n"), "{}", said.err);
}
