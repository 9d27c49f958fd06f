use lightcone_labs::{TEMPLATE, Term, explained, glossary, read};
use lightcone_protocols::all;

fn term(name: &str) -> &'static Term {
    glossary()
        .iter()
        .find(|term| term.names[0] == name)
        .unwrap_or_else(|| panic!("{name} is in the glossary"))
}

#[test]
fn every_term_has_a_meaning_of_one_sentence_and_stands_once_in_the_list() {
    assert!(glossary().len() >= 40);
    let names: Vec<String> =
        glossary().iter().flat_map(|term| &term.names).map(|name| name.to_lowercase()).collect();
    for (index, name) in names.iter().enumerate() {
        assert!(!names[..index].contains(name), "{name} is there twice");
    }
    for term in glossary() {
        let meaning = &term.meaning;
        assert!(meaning.ends_with('.') && !meaning[..meaning.len() - 1].contains(". "), "{meaning}");
    }
    let first: Vec<String> = glossary().iter().map(|term| term.names[0].to_lowercase()).collect();
    assert!(first.is_sorted(), "in the order of the alphabet");
}

#[test]
fn a_term_is_found_as_a_whole_word_in_any_of_its_forms() {
    let quorum = term("quorum");
    assert_eq!(quorum.place_in("Two Quorums share a server."), Some(4..11));
    assert_eq!(quorum.place_in("a quorumlike set, a non-quorum"), None);
}

#[test]
fn a_term_is_explained_in_the_step_that_uses_it_first() {
    let lab = TEMPLATE
        .replace("At two seconds C crashes.", "At two seconds C crashes, and a *quorum* is left.")
        .replace("What happens next?", "What happens next, and is a quorum enough against a byzantine node?")
        .replace("## Your turn\n", "## Your turn\n\nA quorum decides.\n");
    let lab = read("my.md", &lab, all()).unwrap_or_else(|bad| panic!("{bad}"));
    let quorum = term("quorum");
    assert!(!explained(&lab, 0).prose.contains(&quorum));
    let second = explained(&lab, 1);
    assert!(second.prose.contains(&quorum) && !second.question.contains(&quorum));
    assert!(second.question.contains(&term("byzantine")));
    assert!(!explained(&lab, 2).prose.contains(&quorum));
}

#[test]
fn everyday_words_are_defined_but_not_marked() {
    let text = "The leader of a majority runs two-phase commit on CRDTs, with a Lamport clock.";
    let lab = read("my.md", &TEMPLATE.replace("At two seconds C crashes.", text), all()).unwrap();

    let steps = [explained(&lab, 0), explained(&lab, 1)];
    let marked: Vec<_> = steps.into_iter().flat_map(|step| [step.lead, step.prose]).flatten().collect();
    for name in ["CRDT", "Lamport clock"] {
        assert!(marked.contains(&term(name)), "{name}");
    }
    for name in ["leader", "majority", "commit"] {
        assert!(!marked.contains(&term(name)), "{name}");
    }
}
