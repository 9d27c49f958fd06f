//! Takes a free sentence apart into its nodes, durations and other words, with the help of the run.

use lightcone_sim::ids::MsgId;
use lightcone_sim::protocol::Weight;
use lightcone_sim::session::Condition;
use lightcone_sim::{NodeId, Ns};

use crate::play::Player;
use crate::text::{duration, is_one_of, kind_of, plain, stem};

/// Roles that mean the server which leads, or else the first one.
const LEADERS: &str = "leader primary coordinator master orchestrator head proposer sender";
/// Roles that mean the other servers.
const FOLLOWERS: &str = "follower backup participant secondary other rest";
/// After these words, a role says what a node becomes, and names no node.
const BECOMINGS: [&str; 9] = ["as", "became", "become", "becomes", "elected", "is", "new", "promoted", "was"];

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    /// One node or a list, and whether `'s` follows.
    Nodes(Vec<NodeId>, bool),
    Time(Ns),
    /// As typed, without the punctuation around it.
    Word(String),
}

pub(super) struct Sentence {
    pub tokens: Vec<Token>,
}

impl Sentence {
    /// `vocabulary` has the words into which a misspelt one is corrected.
    pub fn of(player: &Player<'_>, line: &str, vocabulary: &[&str]) -> Sentence {
        let spaced = plain(line)
            .replace("this time", "")
            .replace("times out", "timeout")
            .replace("timed out", "timeout")
            .replace("time out", "timeout")
            .replace('|', " | ")
            .replace("->", " to ")
            .replace('→', " to ")
            .replace(['}', ']'], " | ");
        let words: Vec<&str> =
            spaced.split([' ', ',', '(', ')', '{', '[']).filter(|it| !it.is_empty()).collect();
        let words: Vec<&str> =
            words.iter().map(|it| it.trim_matches(['.', ':', '!', '"', '“', '”', '*', '`'])).collect();

        let mut tokens: Vec<Token> = Vec::new();
        let mut index = 0;
        while index < words.len() {
            let lower = |count: usize| Some(words.get(index..index + count)?.join(" ").to_ascii_lowercase());
            let time = [2, 1]
                .into_iter()
                .find_map(|count| Some((Token::Time(duration(&lower(count)?).ok()?), count)));
            let nodes = || {
                [3, 2, 1].into_iter().find_map(|count| {
                    let text = lower(count)?.replace('?', "");
                    let owner = text.strip_suffix("'s");
                    let is_article = text == "a" && words[index] == "a"
                        || text.ends_with(" a") && words[index + count - 1] == "a";
                    let is_role =
                        !BECOMINGS.iter().any(|it| words[..index].iter().rev().take(2).any(|own| own == it));
                    let text = owner.unwrap_or(&text);
                    let nodes = by_name(player, text)
                        .or_else(|| by_pronoun(player, text))
                        .or_else(|| by_role(player, text).filter(|_| is_role));
                    let is_subject =
                        index == 0 && words.get(count).is_some_and(|it| it.ends_with(['s', 'd']));
                    let is_lower_case =
                        !line.contains(char::is_uppercase) && (is_subject || index + count == words.len());
                    Some((
                        Token::Nodes(nodes.filter(|_| !is_article || is_lower_case)?, owner.is_some()),
                        count,
                    ))
                })
            };
            let (token, count) =
                time.or_else(nodes).unwrap_or((Token::Word(corrected(words[index], vocabulary)), 1));
            index += count;

            let has_and =
                matches!(&tokens[..], [.., Token::Nodes(_, false), Token::Word(word)] if word == "and");
            let is_listed = matches!(token, Token::Nodes(..)) && has_and && !is_verb(words.get(index));
            tokens.truncate(tokens.len() - usize::from(is_listed));
            match (tokens.last_mut(), token) {
                (Some(Token::Nodes(list, owns @ false)), Token::Nodes(more, own)) => {
                    list.extend(more.into_iter().filter(|it| !list.contains(it)).collect::<Vec<_>>());
                    *owns = own;
                }
                (_, token) => tokens.push(token),
            }
        }
        Sentence { tokens: without_exceptions(player, tokens) }
    }

    /// The nodes with which the sentence begins.
    pub fn subject(&self) -> Option<&[NodeId]> {
        if let Some(Token::Nodes(nodes, _)) = self.tokens.first() { Some(nodes) } else { None }
    }

    /// Whether the sentence says that something does not happen.
    pub fn is_negated(&self) -> bool {
        let is_negation = |word: &str| ["not", "never", "cannot"].contains(&word) || word.ends_with("n't");
        self.words().any(|word| is_negation(&word.to_ascii_lowercase()))
    }

    /// Whether it speaks of messages that are late already, as in "the late accepts".
    pub fn names_late_messages(&self) -> bool {
        self.tokens.windows(2).any(|pair| match pair {
            [Token::Word(owner), word] if ["the", "its", "all"].contains(&owner.as_str()) => is_late(word),
            [Token::Nodes(_, true), word] => is_late(word),
            _ => false,
        })
    }

    /// The lists of nodes, in order.
    pub fn groups(&self) -> impl Iterator<Item = &[NodeId]> {
        self.tokens
            .iter()
            .filter_map(|token| if let Token::Nodes(nodes, _) = token { Some(&nodes[..]) } else { None })
    }

    /// The nodes that follow one of these words, which spaces separate.
    pub fn nodes_after(&self, words: &str) -> Option<&[NodeId]> {
        self.tokens.windows(2).find_map(|pair| match pair {
            [Token::Word(word), Token::Nodes(nodes, _)] if words.split(' ').any(|it| it == word) => {
                Some(&nodes[..])
            }
            _ => None,
        })
    }

    pub fn time(&self) -> Option<Ns> {
        self.tokens.iter().find_map(|token| if let Token::Time(time) = token { Some(*time) } else { None })
    }

    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.tokens
            .iter()
            .filter_map(|token| if let Token::Word(word) = token { Some(word.as_str()) } else { None })
    }

    /// The index of the first token that is a form of one of these words, which spaces separate.
    pub fn find(&self, words: &str) -> Option<usize> {
        self.tokens
            .iter()
            .position(|it| matches!(it, Token::Word(word) if is_one_of(&word.to_ascii_lowercase(), words)))
    }

    /// The wait in `after 1 s, D reboots` or `D reboots 1 s later`, and the rest of the sentence.
    pub fn split_wait(&self) -> Option<(Ns, Sentence)> {
        let is = |token: &Token, words| matches!(token, Token::Word(it) if is_one_of(&it.to_ascii_lowercase(), words));
        let (index, time) = self.tokens.windows(2).enumerate().find_map(|(index, pair)| match pair {
            [word, Token::Time(time)] if is(word, "after") => Some((index, *time)),
            [Token::Time(time), word] if is(word, "later") => Some((index, *time)),
            _ => None,
        })?;
        let tokens = [&self.tokens[..index], &self.tokens[index + 2..]].concat();
        // In "A crashes and restarts 2 s later", the wait belongs to the second part.
        let is_of_whole = !self.tokens[..index].iter().any(|it| is(it, "and then but"));
        (!tokens.is_empty() && is_of_whole).then_some((time, Sentence { tokens }))
    }

    /// The sentence with the nodes' own names, and its words corrected.
    pub fn text(&self, player: &Player<'_>) -> String {
        let text = |token: &Token| match token {
            Token::Nodes(nodes, owns) => {
                player.language().join_names(nodes, " and ") + if *owns { "'s" } else { "" }
            }
            Token::Time(time) => crate::text::exact(*time),
            Token::Word(word) => word.clone(),
        };
        self.tokens.iter().map(text).collect::<Vec<_>>().join(" ").trim_end_matches(" |").to_owned()
    }
}

fn is_late(token: &Token) -> bool {
    matches!(token, Token::Word(word) if ["late", "delayed", "held"].contains(&word.as_str()))
}

/// Replaces `everyone but A` by the other servers.
fn without_exceptions(player: &Player<'_>, mut tokens: Vec<Token>) -> Vec<Token> {
    let servers: Vec<NodeId> = player.language().servers().collect();
    let found = tokens.windows(3).enumerate().find_map(|(index, three)| {
        let [all, Token::Word(but), Token::Nodes(left_out, false)] = three else { return None };
        let is_all = [Token::Word("all".to_owned()), Token::Nodes(servers.clone(), false)].contains(all);
        let rest: Vec<NodeId> = servers.iter().copied().filter(|it| !left_out.contains(it)).collect();
        (is_all && ["but", "except"].contains(&but.as_str()) && !rest.is_empty()).then_some((index, rest))
    });
    if let Some((index, rest)) = found {
        tokens.splice(index..index + 3, [Token::Nodes(rest, false)]);
    }
    tokens
}

/// In `A crashes and B times out`, B begins a sentence of its own.
fn is_verb(word: Option<&&str>) -> bool {
    word.is_some_and(|word| word.len() > 3 && word.ends_with('s') && !word.ends_with("ss"))
}

/// A node of the run by its name, or by a number as in `S1`, `n2` or `server 3`.
fn by_name(player: &Player<'_>, text: &str) -> Option<Vec<NodeId>> {
    let language = player.language();
    let numbered = || {
        let digits = text.find(|c: char| c.is_ascii_digit())?;
        let number: u16 = text[digits..].parse().ok()?;
        let noun = text[..digits].trim();
        let is_server = ["s", "n", "p", "r"].contains(&noun)
            || is_one_of(noun, "server node process replica acceptor broker");
        is_server.then(|| NodeId::server(number.saturating_sub(1).min(999)))
    };
    let all = ["all servers", "all nodes", "everyone", "everybody"]
        .contains(&text)
        .then(|| language.servers().collect());
    let node = language.node(text).or_else(numbered).filter(|&it| it.is_client() || language.has_node(it));
    node.map(|node| vec![node]).or(all)
}

/// For "both" and "they": the servers that are down or paused, or else the actors of the last two moves.
fn by_pronoun(player: &Player<'_>, text: &str) -> Option<Vec<NodeId>> {
    ["both", "they", "them"].contains(&text).then_some(())?;
    let servers = || player.language().servers();
    let away: Vec<NodeId> = servers().filter(|&it| player.condition(it) != Ok(Condition::Up)).collect();
    let has_acted = |node: &NodeId| player.made.iter().rev().take(2).any(|it| it.actor == Some(*node));
    [away, servers().filter(has_acted).collect(), servers().take(2).collect()]
        .into_iter()
        .find(|it| it.len() > 1)
}

/// The servers that have a role at present, such as `the tail`.
fn by_role(player: &Player<'_>, text: &str) -> Option<Vec<NodeId>> {
    let words: Vec<&str> =
        text.split(' ').filter(|word| !["the", "all", "old", "current"].contains(word)).collect();
    let ([role] | [role, "server" | "node" | "replica"]) = words[..] else { return None };
    let trace = player.session().trace();
    let servers = player.language().servers();

    // A server that is down keeps the role that it had.
    let status = |node| trace.lane(node)?.statuses.iter().rev().find_map(|it| it.1);
    let is_plural = role.ends_with('s') || role == "rest";
    let has_role =
        |&node: &NodeId| status(node).is_some_and(|it| it.role.split(' ').any(|own| stem(own) == stem(role)));
    let thick = servers
        .clone()
        .filter_map(|node| Some((status(node).filter(|it| it.weight == Weight::Thick)?.epoch, node)));
    let leader = thick.max_by_key(|&(epoch, node)| (epoch, std::cmp::Reverse(node))).map(|(_, node)| node);

    // "The abort" is a message, although a server may have aborted.
    let is_named_so =
        |&id: &MsgId| kind_of(player.session(), id).is_some_and(|kind| stem(&kind) == stem(role));
    if player.recent.iter().any(is_named_so) && !is_one_of(role, LEADERS) {
        return None;
    }

    let is_title = text.starts_with("the ") || text.starts_with("all ");
    let mut nodes: Vec<NodeId> = servers.clone().filter(has_role).collect();
    if is_one_of(role, LEADERS) && (nodes.len() != 1 || leader.is_some_and(|it| has_role(&it))) {
        nodes = vec![leader.unwrap_or(NodeId::server(0))];
    } else if nodes.is_empty() && is_one_of(role, FOLLOWERS) {
        nodes = servers.filter(|&it| it != leader.unwrap_or(NodeId::server(0))).collect();
    } else if nodes.is_empty() && role == "middle" {
        nodes = vec![NodeId::server(1)];
    } else if !is_title && !is_one_of(role, LEADERS) && !is_one_of(role, FOLLOWERS) && role != "tail" {
        return None;
    }
    nodes.truncate(if is_plural { nodes.len() } else { 1 });
    (!nodes.is_empty()).then_some(nodes)
}

/// A word of the vocabulary that is one slip away from this one, or else the word itself.
fn corrected(word: &str, vocabulary: &[&str]) -> String {
    let lower = word.to_ascii_lowercase();
    if lower.len() < 5 || vocabulary.iter().any(|known| stem(known) == stem(&lower)) {
        return word.to_owned();
    }
    let forms = vocabulary
        .iter()
        .filter(|it| it.len() > 3)
        .flat_map(|it| ["", "s", "es"].map(|end| format!("{it}{end}")));
    let mut near = forms.filter(|form| {
        form[..1] == *lower.get(..1).unwrap_or_default() && strsim::osa_distance(form, &lower) == 1
    });
    near.next().unwrap_or(word.to_owned())
}
