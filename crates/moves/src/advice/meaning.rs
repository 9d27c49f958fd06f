//! Rejects a guess that applies, but says something else than the typed sentence.

use lightcone_sim::NodeId;

use super::sentence::{Sentence, Token};
use crate::model::Deed;
use crate::play::{Made, Player};

/// Whether `guess` keeps the sentence's servers, amounts and late messages. It has led from `before` to `after`.
pub(super) fn is_kept(typed: &Sentence, guess: &str, before: &Player<'_>, after: &Player<'_>) -> bool {
    let guessed = Sentence::of(before, guess, &[]);
    let is_about_late = |it: &Made| matches!(it.own.deed, Deed::Late(..));
    keeps_servers(typed, &guessed, after)
        && amounts(typed).all(|amount| guessed.tokens.contains(amount))
        && (!typed.names_late_messages() || after.made.iter().skip(before.made.len()).any(is_about_late))
}

fn keeps_servers(typed: &Sentence, guessed: &Sentence, after: &Player<'_>) -> bool {
    let mut named: Vec<NodeId> = guessed.groups().flatten().copied().collect();
    if guessed.words().any(|word| ["it", "its"].contains(&word)) {
        named.extend(after.made[after.last_senders()..].iter().filter_map(|it| it.actor));
    } else if named.is_empty() {
        // A wait, or the end of a partition, concerns all servers.
        return true;
    }

    // "Only B gets it" may become a line about the others. After a time-out, the protocol involves the others.
    let needs_only_subject =
        typed.find("only just before after").is_some() || guessed.tokens.last().is_some_and(is_time_out);
    let needed: Vec<NodeId> = match needs_only_subject {
        true => typed.subject().unwrap_or_default().to_vec(),
        false => typed.groups().flatten().copied().collect(),
    };
    // People name a client where its server sends, as in "c1's write to B".
    needed.iter().all(|node| node.is_client() || named.contains(node))
}

fn is_time_out(token: &Token) -> bool {
    matches!(token, Token::Word(word) if word == "timeout")
}

/// The durations and percentages.
fn amounts(sentence: &Sentence) -> impl Iterator<Item = &Token> {
    sentence.tokens.iter().filter(|token| match token {
        Token::Time(_) => true,
        Token::Word(word) => word.ends_with('%'),
        Token::Nodes(..) => false,
    })
}
