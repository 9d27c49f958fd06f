//! A plain filter for the manual and the glossary.

/// Whether each word occurs in one of the texts. Case, hyphens and the spelling of -ise or -ize do not matter.
pub fn has_all_words<'a>(words: &str, texts: impl IntoIterator<Item = &'a str>) -> bool {
    let text = normalize_for_search(&texts.into_iter().collect::<Vec<_>>().join("\n"));
    words.split_whitespace().all(|word| text.contains(&normalize_for_search(word)))
}

fn normalize_for_search(text: &str) -> String {
    text.to_lowercase().replace('-', " ").replace("iz", "is")
}
