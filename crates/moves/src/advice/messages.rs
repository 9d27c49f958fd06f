//! Guesses which messages a free sentence is about.

use lightcone_sim::ids::MsgId;
use lightcone_sim::{Action, NodeId, Session};

use super::sentence::{Sentence, Token};
use crate::model::{Deed, Messages, Move, letters, receiver};
use crate::play::{Player, late_messages};
use crate::text::{is_one_of, stem};

/// Words for messages, each with the kinds that protocols call them.
const SYNONYMS: [(&str, &str); 9] = [
    ("decision decide outcome", "commit abort"),
    ("vote ballot", "yes no granted vote?"),
    ("ack acknowledgement acknowledgment acknowledge confirmation", "ok ack accepted done"),
    ("requestvote", "vote?"),
    ("replication replicate update write entry copy", "append update copy replicate put write accept store"),
    ("proposal propose", "accept prepare"),
    ("invalidation invalidate", "delete"),
    ("fill", "set fill"),
    ("cancel compensation", "undo cancel compensate"),
];

const REPLIES: &str = "reply response respond answer result ack acknowledgement acknowledgment";

impl Messages {
    pub(super) fn was(&self) -> &'static str {
        if self.is_plural() { "were" } else { "was" }
    }
}

/// The messages of the latest moves that have sent any, without routine ones if there are others.
pub(super) fn latest(player: &Player<'_>) -> Vec<MsgId> {
    let sent = player.made[player.last_senders()..].iter().flat_map(|it| it.messages.iter().take(200));
    let (routine, news): (Vec<MsgId>, Vec<MsgId>) =
        sent.partition(|&&id| player.session().message(id).is_some_and(|it| it.routine));
    if news.is_empty() { routine } else { news }
}

/// How well a word of the sentence names the message's kind: 0 for not at all.
fn naming(session: &dyn Session, sentence: &Sentence, id: MsgId) -> usize {
    let Some(view) = session.message(id) else { return 0 };
    let first = view.label.split(' ').next().unwrap_or_default().to_ascii_lowercase();
    let names = [letters(&first), letters(view.kind)];
    let of_word = |word: &str| {
        let word = letters(word);
        let is_synonym = |(words, kinds): &(&str, &str)| is_one_of(&word, words) && is_one_of(&first, kinds);
        if names.iter().any(|name| stem(name) == stem(&word)) && (word != "vote" || first == "vote") {
            4
        } else if SYNONYMS.iter().any(is_synonym) {
            3 - usize::from(first.ends_with('?') && word != "requestvote")
        } else if is_one_of(&word, "request call command") && id.node.is_client() {
            2
        } else if is_one_of(&word, REPLIES) {
            let answers = session.trace().sender(id).and_then(|it| session.trace().received_at(it).next());
            let to = receiver(session, id);
            if to.is_some_and(NodeId::is_client) {
                2
            } else {
                usize::from(answers.is_some_and(|it| Some(it.node) == to))
            }
        } else {
            usize::from(
                word.len() > 3 && word != "message" && names.iter().any(|name| name.contains(stem(&word))),
            )
        }
    };
    sentence.words().map(of_word).max().unwrap_or(0)
}

/// The message of `pool` that fits the sentence best, and a description that says as much as the sentence did.
fn best(player: &Player<'_>, sentence: &Sentence, pool: &[MsgId]) -> Option<(MsgId, Messages)> {
    let session = player.session();
    let owner = sentence
        .tokens
        .iter()
        .find_map(|it| if let Token::Nodes(nodes, true) = it { Some(&nodes[..]) } else { None });
    let from = owner.or(sentence.nodes_after("from by between"));
    let recipient =
        sentence.subject().filter(|_| owner.is_none() && sentence.find("get receive hear").is_some());
    let to = sentence.nodes_after("to for reach reaches reached and").or(recipient);
    // The sentence names a receiver that the run does not have.
    if to.is_none()
        && sentence
            .words()
            .collect::<Vec<_>>()
            .windows(2)
            .any(|it| it[0] == "to" && it[1].parse::<NodeId>().is_ok())
    {
        return None;
    }

    let rank = |&id: &MsgId| {
        let is_between_servers =
            !id.node.is_client() && receiver(session, id).is_some_and(|it| !it.is_client());
        let is_sender = from.is_none_or(|from| from.contains(&id.node));
        let is_receiver = to.is_none_or(|to| receiver(session, id).is_some_and(|it| to.contains(&it)));
        let kind = naming(session, sentence, id);
        // People name a client where its server sends, as in "c1's write to B".
        let fits = is_receiver && (is_sender || from.is_some_and(|it| it[0].is_client()));
        fits.then_some((kind, is_sender, is_between_servers))
    };
    let (id, (kind, ..)) = pool.iter().rev().filter_map(|id| Some((*id, rank(id)?))).max_by_key(|it| it.1)?;

    let like = Messages::like(session, id);
    let is_specific = kind > 0 || to.is_none() && from.is_none();
    let to = to.map(<[NodeId]>::to_vec).unwrap_or_default();
    Some((id, Messages { to, kind: like.kind.clone().filter(|_| is_specific), ..like }))
}

/// Lines in which the sentence's messages are `lost` or `late`: first those that have been sent, then the next ones.
pub(super) fn with_fate(player: &Player<'_>, sentence: &Sentence, fate: &str) -> Vec<String> {
    let language = player.language();
    let earlier: Vec<MsgId> =
        player.made.iter().rev().take(4).flat_map(|it| it.messages.iter().take(200).copied()).collect();
    let pools = [latest(player), earlier];
    let named = pools.iter().filter_map(|pool| best(player, sentence, pool));
    let found = named
        .rev()
        .max_by_key(|&(id, _)| naming(player.session(), sentence, id).min(1))
        .map(|(_, which)| which);

    let link = || {
        let mut groups = sentence.groups();
        let from = groups.next()?.first().copied();
        Some(Messages { from, to: groups.next()?.to_vec(), ..Messages::default() })
    };
    let next =
        found.clone().or_else(link).map(|which| format!("{} is {fate}", language.next_message(&which)));
    let past = found.map(|which| format!("{} {} {fate}", language.messages(&which, None), which.was()));

    let mut lines: Vec<String> = past.into_iter().chain(next).collect();
    if sentence.find("next will").is_some() {
        lines.reverse();
    }

    let is_lasting = sentence.words().any(|it| ["all", "messages", "everything", "packets"].contains(&it))
        && sentence.find("was were next").is_none();
    let cut = link().filter(|_| is_lasting && fate == "lost").and_then(|Messages { from, to, .. }| {
        let cuts =
            to.iter().map(|&to| Some(format!("{} cannot reach {}", language.name(from?), language.name(to))));
        Some(cuts.collect::<Option<Vec<_>>>()?.join("; "))
    });
    let is_named = latest(player).iter().any(|&id| naming(player.session(), sentence, id) > 0);
    cut.filter(|_| !is_named).into_iter().chain(lines).collect()
}

/// The clause in which the sentence's messages of the last move are `lost` or `late`.
pub(super) fn clause(player: &Player<'_>, sentence: &Sentence, fate: &str) -> Option<String> {
    let made = player.made.last()?;
    let (_, which) = best(player, sentence, &made.messages)?;
    Some(format!("{} {fate}", player.language().messages(&which, made.own.deed.node())))
}

/// Lines in which late messages arrive.
pub(super) fn arrivals(player: &Player<'_>, sentence: &Sentence) -> Vec<String> {
    let late = late_messages(player.session(), player.now);
    let is_specific = |(id, _): &(MsgId, Messages)| {
        sentence.groups().next().is_some() || naming(player.session(), sentence, *id) > 0
    };
    let some = best(player, sentence, &late)
        .filter(is_specific)
        .map(|(_, which)| player.language().line(&Move::of(Deed::Late(which, crate::Fate::Arrives))));
    some.into_iter().chain(["the late messages arrive".to_owned()]).collect()
}

/// Lines in which the sentence's messages reach only the servers that it names.
pub(super) fn reaches(player: &Player<'_>, sentence: &Sentence) -> Vec<String> {
    let session = player.session();
    let language = player.language();
    // In "D reaches only B", D need not be the node that has just acted. It is then cut off from the others.
    let is_about_links = matches!(sentence.tokens.first(), Some(Token::Nodes(_, false)))
        && sentence.find("reach talk").is_some();
    let sender = sentence.subject().filter(|_| is_about_links);
    let reach = sentence.groups().skip(sender.iter().count()).last().filter(|it| !it[0].is_client());
    if reach.is_none() && sentence.find("nobody none no").is_none() {
        return Vec::new();
    }
    let partition =
        sender.filter(|_| sentence.find("only just nobody none no").is_some()).and_then(|sender| {
            let is_left_out = |it: &NodeId| !sender.contains(it) && !reach.unwrap_or_default().contains(it);
            let others: Vec<NodeId> = language.servers().filter(is_left_out).collect();
            (!others.is_empty())
                .then(|| format!("partition {} | {}", language.names(sender), language.names(&others)))
        });
    let Some(reach) = reach else {
        return ["it reaches nobody".to_owned()].into_iter().chain(partition).collect();
    };

    let pool = latest(player);
    let to_server =
        |&&id: &&MsgId| receiver(session, id).is_some_and(|it| !it.is_client() && !reach.contains(&it));
    let kind = pool.iter().rev().filter(to_server).max_by_key(|&&id| naming(session, sentence, id));
    let of_kind = kind.filter(|&&id| naming(session, sentence, id) > 0).map(|&id| {
        let like = Messages { to: Vec::new(), ..Messages::like(session, id) };
        let others = pool.iter().filter(to_server).filter(|&&it| like.describes(session, it));
        let mut to: Vec<NodeId> = others.filter_map(|&it| receiver(session, it)).collect();
        to.sort();
        to.dedup();
        format!("{} was lost", language.messages(&Messages { to, ..like }, None))
    });
    of_kind
        .into_iter()
        .chain([format!("it reaches only {}", language.names(reach))])
        .chain(partition)
        .collect()
}

/// For `A crashes before it sends the decision`, or `C crashes after voting`, the lines that crash the node within the
/// move before.
pub(super) fn crash_within(player: &Player<'_>, sentence: &Sentence) -> Option<String> {
    let session = player.session();
    let trace = session.trace();
    let node = *sentence.groups().next()?.first()?;
    let joint = sentence.find("before after during while once mid midway")?;
    let rest = Sentence { tokens: sentence.tokens[joint..].to_vec() };
    let is_before = rest.find("before") == Some(0);
    let is_receipt = rest.find("receive get hear collect").is_some();

    let own = |&&id: &&MsgId| if is_receipt { receiver(session, id) == Some(node) } else { id.node == node };
    let pool: Vec<MsgId> = player.recent.iter().filter(own).copied().collect();
    let (id, which) = best(player, &rest, &pool)?;
    let alike = Messages { from: which.from.filter(|_| rest.groups().next().is_some()), ..which.clone() };
    let last =
        pool.iter().rfind(|&&it| is_receipt && !is_before && alike.describes(session, it)).unwrap_or(&id);
    let step = match trace.message(*last)? {
        message if is_receipt => lightcone_sim::ids::EventId { node, index: message.fate.event },
        _ => trace.sender(id)?,
    };

    let key = trace.event(step)?.key;
    // A node that crashed before its first step would not even get the request.
    let has_earlier_step =
        player.made.last()?.steps.iter().any(|it| it.node == node && it.index < step.index);
    let is_unsent = is_before && !is_receipt && !has_earlier_step;
    let now = if is_before && !is_unsent { trace.step_back(key)? } else { key };
    let last_move = &player.made.last()?.record;
    let (_, start) = player.start_at(now.max(last_move.start()));
    let crash = player.language().line(&Move { start, ..Move::of(Deed::Fault(Action::Crash { node })) });

    // "After sending it to B" says that the others do not get it. "After it gets the votes" leaves no time to send anything.
    let stays_unsent = |to: NodeId| match (is_receipt, is_before) {
        (true, _) => !is_before,
        (false, true) => is_unsent && (!to.is_client() || receiver(session, id) == Some(to)),
        (false, false) => !which.to.is_empty() && !which.to.contains(&to) && !to.is_client(),
    };
    let mut lost: Vec<Messages> = Vec::new();
    for sent in trace.sends(step).map(|seq| MsgId::new(node, seq)) {
        let Some(to) = receiver(session, sent).filter(|&to| stays_unsent(to)) else { continue };
        let like = Messages { to: vec![to], ..Messages::like(session, sent) };
        match lost.iter_mut().find(|it| it.kind == like.kind) {
            Some(same) => same.to.push(to),
            None => lost.push(like),
        }
    }
    let losses = lost.iter().map(|it| format!("{} was lost; ", player.language().messages(it, None)));
    Some(losses.collect::<String>() + &crash)
}
