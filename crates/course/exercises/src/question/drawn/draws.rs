//! Chooses the values of a case's variables.

use itertools::Itertools;

use super::template::{Variables, fill};
use crate::exercise::Dice;

/// Takes lines such as `a b = tea milk jam`. Each may use the variables of the lines before it.
pub(super) fn draw(lines: &[String], dice: &mut Dice) -> Result<Variables, String> {
    let mut variables = Variables::new();
    for line in lines {
        let line = fill(line, &variables, &mut |_| None)?;
        if let Some((name, text)) = line.split_once(" := ") {
            variables.insert(name.to_owned(), text.to_owned());
            continue;
        }

        let (names, options) = line.split_once(" = ").ok_or_else(|| format!("`{line}` draws nothing"))?;
        let is_ascending = names.contains('<');
        let names = names.split([' ', ';', '<']).filter(|name| !name.is_empty()).collect_vec();

        let values = match options.strip_prefix("mix ") {
            Some(sequences) => vec![interleaved(sequences, dice)],
            None if options.contains('|') => row(options, dice),
            None => distinct(options, names.len(), is_ascending, dice),
        };
        if values.len() != names.len() {
            return Err(format!("`{line}` needs a value for each name"));
        }
        variables.extend(names.into_iter().map(str::to_owned).zip(values));
    }
    Ok(variables)
}

/// One of the rows of `2; B | 3; B C`.
fn row(rows: &str, dice: &mut Dice) -> Vec<String> {
    let row = *dice.pick(&rows.split('|').collect_vec());
    row.split(';').map(|value| value.trim().to_owned()).collect()
}

/// Different ones of the words.
fn distinct(words: &str, count: usize, is_ascending: bool, dice: &mut Dice) -> Vec<String> {
    let mut options = words.split_whitespace().flat_map(expanded).enumerate().collect_vec();

    dice.shuffle(&mut options);
    options.truncate(count);
    if is_ascending {
        options.sort();
    }
    options.into_iter().map(|(_, value)| value).collect()
}

/// Merges sequences of words, such as `a b / c d`, and keeps the order of each.
fn interleaved(sequences: &str, dice: &mut Dice) -> String {
    let mut sequences = sequences.split('/').map(str::split_whitespace).collect_vec();
    let turns = sequences.iter().enumerate().flat_map(|(index, words)| words.clone().map(move |_| index));
    let mut turns = turns.collect_vec();
    dice.shuffle(&mut turns);
    turns.into_iter().filter_map(|index| sequences[index].next()).join(" ")
}

/// The numbers of a range such as `1..9`, or else the text itself.
pub(super) fn expanded(text: &str) -> Vec<String> {
    let ends = text.split_once("..").and_then(|(from, to)| from.parse::<i64>().ok().zip(to.parse().ok()));
    ends.map_or_else(|| vec![text.to_owned()], |(from, to)| (from..=to).map(|it| it.to_string()).collect())
}
