use std::fs;
use std::path::{Path, PathBuf};

use crate::common::{Printed, lightcone, printed};

const FILES: [&str; 2] = ["crates/chapters/clocks/src/lib.rs", "crates/chapters/consensus/src/lib.rs"];

/// A minimal copy of the checkout, with only `FILES`.
struct Checkout(PathBuf);

impl Checkout {
    fn new(name: &str) -> Checkout {
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&root);
        for file in FILES {
            let (from, to) =
                (Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(file), root.join(file));
            fs::create_dir_all(to.parent().expect("a folder")).expect("the target folder takes folders");
            fs::copy(from, to).expect("the target folder takes files");
        }
        Checkout(root)
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.0.join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
    }

    fn texts(&self) -> [String; 2] {
        FILES.map(|file| self.read(file))
    }

    fn add(&self, words: &[&str]) -> Printed {
        let root = self.0.to_str().expect("UTF-8");
        lightcone(&[&["protocol", "new", "--checkout", root], words].concat())
    }
}

impl Drop for Checkout {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[test]
fn a_new_protocol_is_a_module_and_one_line() {
    let checkout = Checkout::new("new-protocol");
    let said = checkout.add(&["tested_here", "--chapter", "clocks"]);
    assert_eq!((said.code, said.err.as_str()), (0, ""));
    assert!(said.out.contains("cargo lightcone explore tested_here"), "{}", said.out);
    let module = checkout.read("crates/chapters/clocks/src/tested_here.rs");
    assert!(module.contains("pub struct TestedHere") && module.contains("\"Nodes, networks, time\""));
    assert!(!module.to_lowercase().replace(['_', ' '], "").contains("myprotocol"), "a name was left");
    assert!(module.contains("-p lightcone-clocks --lib tested_here"));
    let [clocks, consensus] = checkout.texts();
    assert!(clocks.contains("\n    run_tested_here: tested_here::TestedHere => explored,\n}\n"), "{clocks}");
    assert!(clocks.contains("pub mod stopwatch;\npub mod tested_here;\npub mod truetime;\n"), "{clocks}");
    assert!(!consensus.contains("tested_here"));

    // The type gets the suffix `Protocol` if the template already uses its name.
    assert_eq!(checkout.add(&["who"]).code, 0);
    let [_, consensus] = checkout.texts();
    assert!(consensus.contains("\n    run_who: who::WhoProtocol => explored,\n}\n"), "{consensus}");
}

#[test]
fn what_cannot_be_added_is_refused_and_changes_nothing() {
    let checkout = Checkout::new("no-protocol");
    assert_eq!(checkout.add(&["tested_here"]).code, 0);
    let before = checkout.texts();
    for (words, says) in [
        (&["tested-here"][..], "`tested-here` cannot be a protocol's name"),
        (&["TestedHere"], "small letters"),
        (&["2pc2"], "small letters"),
        (&["a__b"], "small letters"),
        (&[""], "small letters"),
        (&["../x"], "small letters"),
        (&["loop"], "`loop` cannot be a protocol's name: it is a Rust keyword"),
        (&["raft"], "there is a protocol `raft` already"),
        (&["tested_here"], "there is a module of that name already"),
        (&["tested_here", "--chapter", "clocks"], "there is a module of that name already"),
        (
            &["untested_here", "--chapter", "rings"],
            "there is no chapter `rings`. The chapters are nodes, clocks",
        ),
        // The test checkout lacks the `nodes` chapter.
        (&["untested_here", "--chapter", "nodes"], "cannot read"),
    ] {
        let said = checkout.add(words);
        assert_eq!((said.code, said.out.as_str()), (2, ""), "{words:?}");
        assert!(said.err.contains(says), "{words:?}: {}", said.err);
    }
    assert_eq!(checkout.texts(), before);
    let nowhere = lightcone(&["protocol", "new", "untested_here", "--checkout", env!("CARGO_TARGET_TMPDIR")]);
    assert_eq!(nowhere.code, 2);
    assert!(nowhere.err.contains("is not in a checkout of Lightcone"), "{}", nowhere.err);
    assert!(printed(&["protocol", "new", "--help"]).contains("--chapter"));
}
