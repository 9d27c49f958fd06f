//! Splits an operation into its words, without the punctuation that people put between them.

/// Signs between a key and its value, as in `k: 4`, `k := 4` and `k <- 4`.
const KEY_VALUE_SEPARATORS: [char; 12] = [':', ';', '.', '?', '!', '<', '>', '←', '–', '—', '…', '：'];

/// The verb and its arguments. `has_result` says that the last word of a read is the value that it returns.
pub(super) fn words(request: &str, has_result: bool) -> Vec<&str> {
    let mut words: Vec<&str> =
        request.split([' ', '(', ')', ',', '=']).filter(|word| !word.is_empty()).collect();
    let Some(verb) = words.first_mut() else { return words };
    *verb = key(verb);
    let count = match verb.to_lowercase().as_str() {
        "read" | "get" => Some(2 + usize::from(has_result)),
        "write" | "put" => Some(3),
        "cas" => Some(4),
        _ => None,
    };

    // A sign such as `:` can separate key and value, be a value itself, or be part of a key such as `user:1`. The
    // number of words that the verb expects decides which.
    if words.len() > count.unwrap_or(3)
        && words[2].chars().all(|c| c == '-' || KEY_VALUE_SEPARATORS.contains(&c))
    {
        words.remove(2);
    } else if count == Some(words.len() + 1)
        && let Some(&joined) = words.get(1)
        && let Some((key, value)) = [":", "<-", "←"].iter().find_map(|sign| joined.rsplit_once(sign))
        && !key.is_empty()
        && !value.is_empty()
    {
        words.splice(1..2, [key, value]);
    }
    if words.len() > count.unwrap_or(1) && matches!(words.last(), Some(&(";" | "."))) {
        words.pop();
    }

    let has_key = count.is_some() || words.len() > 2;
    for (index, word) in words.iter_mut().enumerate().skip(1) {
        *word = if index == 1 && has_key { key(word) } else { value(word) };
    }
    words
}

fn key(word: &str) -> &str {
    let bare = word.trim_end_matches("<-").trim_end_matches(KEY_VALUE_SEPARATORS);
    // Keep the closing `>` of a key such as `list<int>`, although `>` is one of `KEY_VALUE_SEPARATORS`.
    if bare.is_empty() || bare.contains('<') { value(word) } else { bare }
}

pub(super) fn value(word: &str) -> &str {
    let bare = word.trim_start_matches("<-").trim_start_matches([':', '←']);
    Some(bare.trim_end_matches([':', ';', '.', ',']).trim_end())
        .filter(|bare| !bare.is_empty())
        .unwrap_or(word)
}
