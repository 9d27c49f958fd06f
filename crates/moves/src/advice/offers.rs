//! The moves that apply at a line, for a person who is typing it.

use std::cell::Cell;

use lightcone_sim::pauses::Pause;
use lightcone_sim::session::Condition;
use lightcone_sim::sorted::Set;
use lightcone_sim::{NodeId, ProtocolEntry, Scenario};

use super::{Checked, MAX_TRIAL_EVENTS, Trials, head, mend, messages};
use crate::model::{Deed, Fate, Messages, Move, Start, Treatment};
use crate::play::{Player, late_messages, timer_deed, timers};
use crate::text::statements;

/// The most lines on offer at a time.
const MAX_OFFERS: usize = 8;

/// Only so many servers get lines of their own.
const MAX_SERVERS: usize = 9;

/// Whole lines that apply after the lines `above`, and that have the words `typed` so far. A word may be unfinished. If
/// `typed` is a move with a comma, the lines add a clause to it.
pub async fn offers(
    above: &str,
    typed: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
    pause: Pause<'_>,
) -> Vec<String> {
    if statements(above).next().is_none() {
        return first_lines(typed, registry, base);
    }
    let mended = mend(above, registry, base, &mut Checked::default(), pause).await;
    let Some(mended) = mended else { return Vec::new() };
    let player = &mended.player;
    let typed = match statements(typed).collect::<Vec<_>>()[..] {
        [] if typed.trim().is_empty() => "",
        [(_, only)] => only,
        _ => return Vec::new(),
    };

    let trials = Trials { events: Cell::new(MAX_TRIAL_EVENTS) };
    let with_clause = typed.rsplit_once(',').and_then(|(begun, _)| {
        let clauses = clauses(&trials.after(player, begun)?);
        Some(clauses.into_iter().map(|clause| format!("{begun}, {clause}")).collect())
    });
    let lines: Vec<String> = with_clause.unwrap_or_else(|| moves(player, typed));

    let mut seen = Set::new();
    let fitting = lines.into_iter().filter(|line| has_words(line, typed) && seen.insert(line.clone()));
    let mut fitting: Vec<String> = fitting.filter(|line| !line.eq_ignore_ascii_case(typed)).collect();
    fitting.sort_by_key(|line| !line.to_ascii_lowercase().starts_with(&typed.to_ascii_lowercase()));
    fitting.into_iter().filter(|line| trials.after(player, line).is_some()).take(MAX_OFFERS).collect()
}

/// Whether the typed words occur in the line in order. The last one may be unfinished.
fn has_words(line: &str, typed: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let typed = typed.to_ascii_lowercase();
    let mut own = line.split([' ', ',']);
    let mut words = typed.split([' ', ',']).filter(|word| !word.is_empty()).peekable();
    while let Some(word) = words.next() {
        let is_last = words.peek().is_none();
        let fits = |it: &str| {
            it == word
                || it.strip_suffix("'s") == Some(word)
                || (is_last || word.len() > 2) && it.starts_with(word)
        };
        if !own.any(fits) {
            return false;
        }
    }
    true
}

fn first_lines(typed: &str, registry: &[ProtocolEntry], base: Option<&Scenario>) -> Vec<String> {
    let typed = typed.trim();
    let named = registry.iter().filter(|it| has_words(it.name, typed) || has_words(it.title, typed));
    let sized = head::nearest(typed, registry, base)
        .and_then(|line| head::started(&line, registry, base).ok())
        .into_iter()
        .flat_map(|(entry, _)| [3, 4, 5].map(|count| format!("{} with {count} servers", entry.name)));

    let lines = named
        .filter(|it| !it.is_program())
        .map(|it| it.name.to_owned())
        .chain(sized.filter(|it| has_words(it, typed)));
    lines
        .filter(|line| line != typed && head::started(line, registry, base).is_ok())
        .take(MAX_OFFERS)
        .collect()
}

/// The moves that may apply. One of each kind comes first, so that a short list shows what there is.
fn moves(player: &Player<'_>, typed: &str) -> Vec<String> {
    let language = player.language();
    let session = player.session();
    let leader = player.leader();
    let servers: Vec<NodeId> = language.servers().take(MAX_SERVERS).collect();
    let clients = session.trace().nodes().iter().filter(|node| node.is_client());
    let mut nodes: Vec<NodeId> = servers.iter().copied().chain(clients).collect();
    nodes.sort_by_key(|&node| Some(node) != leader);
    let each = |conditions: &[Condition], words: &str| -> Vec<String> {
        let fitting =
            nodes.iter().filter(|&&node| player.condition(node).is_ok_and(|it| conditions.contains(&it)));
        fitting.map(|&node| format!("{}{words}", language.name(node))).collect()
    };
    let up = |words| each(&[Condition::Up], words);

    let typed_call = typed.trim_end_matches(" at").trim_end_matches(" a").to_owned();
    let examples = language.entry.info.ops.iter().filter(|_| !language.entry.is_program());
    let ops = examples.clone().take(2).map(|op| language.entry.spoken_call(op));
    let more_ops = examples.flat_map(|op| [language.entry.spoken_call(op), (*op).to_owned()]);
    let at = |op: String| {
        nodes
            .iter()
            .filter(|it| !it.is_client())
            .map(|&it| format!("{op} at {}", language.name(it)))
            .collect()
    };

    let (time_outs, other_timers): (Vec<Deed>, Vec<Deed>) = nodes
        .iter()
        .flat_map(|&node| timers(session, node, player.now))
        .map(|timer| timer_deed(session, timer, player.now))
        .partition(|deed| matches!(deed, Deed::Timer { name: None, .. }));
    let lines = |deeds: Vec<Deed>| deeds.into_iter().map(|deed| language.line(&Move::of(deed))).collect();

    let late = late_messages(session, player.now);
    let arrivals = late.iter().map(|&id| Deed::Late(Messages::only(session, id, &late), Fate::Arrives));
    let all_late = [Fate::Arrives, Fate::Lost].map(|fate| Deed::Late(Messages::default(), fate));

    let sent = messages::latest(player);
    let fates = |word| {
        let lines = sent.iter().map(|&id| Messages::like(session, id));
        lines.map(|which| format!("{} {} {word}", language.messages(&which, None), which.was())).collect()
    };
    let crashes_within = sent.iter().filter_map(|&id| {
        let receiver = session.trace().message(id).filter(|it| it.fate.event > 0)?.to;
        let start = Start::After(Messages::only(session, id, &player.recent), Fate::Arrives);
        let crash = |node| Move {
            start: start.clone(),
            ..Move::of(Deed::Fault(lightcone_sim::Action::Crash { node }))
        };
        Some([receiver, id.node].map(|node| language.line(&crash(node))))
    });
    let splits = (1..servers.len()).rev().filter(|&count| 2 * count <= servers.len());
    let splits = splits.map(|count| {
        format!("partition {} | {}", language.names(&servers[..count]), language.names(&servers[count..]))
    });

    let is_led = leader
        .and_then(|it| session.trace().status(it, player.now))
        .is_some_and(|it| it.weight == lightcone_sim::protocol::Weight::Thick);
    let mut kinds: Vec<Vec<String>> = ops.map(at).collect();
    kinds.insert(if is_led { kinds.len() } else { 0 }, lines(time_outs));
    kinds.extend([
        lines(all_late.into_iter().chain(arrivals).filter(|_| !late.is_empty()).collect()),
        each(&[Condition::Down], " recovers"),
        each(&[Condition::Paused], " resumes"),
        vec!["the partition heals".to_owned()],
        each(&[Condition::Up, Condition::Paused], " crashes"),
        fates("lost"),
        up(" is cut off"),
        vec!["time passes".to_owned(), "1 s passes".to_owned()],
        lines(other_timers),
        crashes_within.flatten().collect(),
        fates("late"),
        splits.collect(),
        up(" pauses"),
        up(" restarts"),
        each(&[Condition::Up, Condition::Paused, Condition::Down], " loses its disk"),
        up("'s clock is 1 s ahead"),
        up("'s clock runs 30% slow"),
        up(" equivocates"),
    ]);
    kinds.extend(more_ops.chain(language.op(&typed_call).ok().map(|_| typed_call)).map(at));

    let longest = kinds.iter().map(Vec::len).max().unwrap_or(0);
    (0..longest).flat_map(|index| kinds.iter().filter_map(move |kind| kind.get(index).cloned())).collect()
}

/// The clauses that the player's last move could have.
fn clauses(player: &Player<'_>) -> Vec<String> {
    let language = player.language();
    let session = player.session();
    let made = &player.made[player.made.len() - 1];
    let others =
        language.servers().take(MAX_SERVERS).filter(|&it| made.actor.is_some_and(|actor| actor != it));
    let reaches: Vec<String> = others.map(|it| format!("reaching {}", language.name(it))).collect();

    let fates = |one_link: bool| {
        made.messages.iter().flat_map(move |&id| {
            let like = Messages::like(session, id);
            let which = if one_link { like } else { Messages { to: Vec::new(), ..like } };
            [Fate::Lost, Fate::Late]
                .map(|fate| language.treated(&which, &Treatment::Fate(fate), made.own.deed.node()))
        })
    };
    let (first, more) = reaches.split_at(reaches.len().min(1));
    let nobody = made.actor.map(|_| "reaching nobody".to_owned());
    let from_servers = fates(false).filter(|it| it.starts_with("its "));
    first
        .iter()
        .cloned()
        .chain(nobody)
        .chain(from_servers)
        .chain(fates(true))
        .chain(more.iter().cloned())
        .chain(["at once".to_owned()])
        .collect()
}
