//! Finds the lines that apply in place of a bad one, nearest first.
//!
//! The words of a free sentence point to *intents*, such as a crash or a lost message. Each intent gives lines with the
//! sentence's own nodes and values. A sentence without any intent most likely tells what the protocol does, and is
//! suggested as a comment.

use lightcone_sim::protocol::Weight;

use super::sentence::{Sentence, Token};
use super::warnings::has_idle_reach;
use super::{Trials, calls, meaning, messages};
use crate::model::Deed;
use crate::play::Player;
use crate::text::{exact, plain};

const MAX_SUGGESTIONS: usize = 3;

/// A long line is divided into at most this many moves.
const MAX_PARTS: usize = 4;

const LOSSES: &str = "lose drop discard captured intercept vanish disappear never";
const DELAYS: &str = "late delay hold slow stuck linger";
const RETURNS: &str =
    "recover restart reboot back rejoin reconnect wake online return resume revive unpause unfreeze";

const RECEIPTS: &str = "get receive hear see arrive reach deliver";

const SPLITS: &[&str] = &[
    "partition {n} | {m} for {t}",
    "partition {n} | {m}",
    "partition {pair}",
    "{n} {is} cut off for {t}",
    "{n} {is} cut off",
];

/// Like `INTENTS`, for a sentence that says what does not happen. The other intents would suggest its opposite.
const NEGATED_INTENTS: &[(&str, Intent)] = &[
    ("cannot can't + hear", Intent::Lines(&["{n} no longer hears {m}"])),
    ("cannot can't + reach talk communicate contact see connect hear send", Intent::Lines(SPLITS)),
    (RECEIPTS, Intent::Fate("lost")),
];

/// The words that point to an intent, and its lines. ` + ` joins lists of words that must all have a match.
///
/// In a line, `{n}` and `{m}` are the sentence's first two lists of nodes, `{t}` is its duration, and `{p}` its
/// percentage. `{pair}` sets the two nodes of its first list against each other.
const INTENTS: &[(&str, Intent)] = &[
    ("clock + half", Intent::Lines(&["{n}'s clock runs 50% slow"])),
    ("clock + twice double", Intent::Lines(&["{n}'s clock runs 2 times as fast"])),
    ("clock + stop freeze", Intent::Lines(&["{n}'s wall clock stops"])),
    ("tell send say propose + different differently conflicting", Intent::Lines(&["{n} equivocates"])),
    (
        "clock + behind slow back backward late lag",
        Intent::Lines(&[
            "{n}'s clock is {t} behind",
            "{n}'s clock runs {p} slow",
            "{n}'s clock runs 30% slow",
        ]),
    ),
    (
        "clock + fast quick drift",
        Intent::Lines(&[
            "{n}'s clock is {t} ahead",
            "{n}'s clock runs {p} fast",
            "{n}'s clock runs 30% fast",
        ]),
    ),
    ("clock + fix correct sync synchronize right", Intent::Lines(&["{n}'s clock is right again"])),
    ("clock skew", Intent::Lines(&["{n}'s clock is {t} ahead", "{n}'s clock is 1 s ahead"])),
    (
        "recover restart reboot back + no empty without wipe blank fresh amnesia lose",
        Intent::Lines(&["{n} loses its disk; {n} {recovers}"]),
    ),
    (
        "lose forget wipe erase + disk state memory storage data log everything",
        Intent::Lines(&["{n} loses its disk"]),
    ),
    ("lose + connection connectivity contact network", Intent::Lines(SPLITS)),
    ("message link + take slow", Intent::Fate("late")),
    ("fall lag + behind", Intent::Lines(&["{n} {is} cut off"])),
    (
        "link network connection + heal restore repair back fix recover up",
        Intent::Lines(&["the partition heals"]),
    ),
    ("link network connection + down fail break cut", Intent::Lines(SPLITS)),
    ("crash kill die fail down + before after during while mid midway", Intent::CrashWithin),
    ("reach talk + again", Intent::Lines(&["{m} hears {n} again", "the partition heals"])),
    ("reach get arrive deliver receive accept talk + only just nobody", Intent::Reach),
    ("late delay hold stale old + arrive deliver land release", Intent::Arrival),
    ("finally eventually + receive get see", Intent::Arrival),
    ("release flush + message all everything", Intent::Arrival),
    ("in + flight transit", Intent::Fate("late")),
    ("release unlock leave exit + lock section lease", Intent::Call),
    ("expire run + lease lock ttl session", Intent::Lines(&["time passes"])),
    ("vote say answer + no abort against", Intent::Lines(&["transact ({n} against) at A"])),
    ("amnesia forget wipe", Intent::Lines(&["{n} loses its disk"])),
    ("pause freeze hang gc stall sleep suspend", Intent::Lines(&["{n} pauses for {t}", "{n} pauses"])),
    (
        "crash kill die dead fail down stop halt power shut unplug",
        Intent::Lines(&["{n} {crashes} for {t}", "{n} {crashes}"]),
    ),
    (RETURNS, Intent::Lines(&["{n} {recovers}", "{n} resumes", "the partition heals", "{n} restarts"])),
    ("heal restore reunite merge + network partition side", Intent::Lines(&["the partition heals"])),
    ("heal restore reunite", Intent::Lines(&["the partition heals", "{n} {recovers}"])),
    ("partition split isolate disconnect offline cut unreachable separate", Intent::Lines(SPLITS)),
    ("elect election leader candidate campaign win lead primary coordinator", Intent::Election),
    ("promote over takeover failover", Intent::Lines(&["{n} {times} out", "time passes"])),
    ("heartbeat", Intent::Lines(&["{n}'s heartbeat fires"])),
    (
        "timeout timer out suspect notice detect retry resend retransmit view",
        Intent::Lines(&["{n} {times} out", "{n}'s timer fires", "time passes"]),
    ),
    (
        "lie byzantine malicious traitor faulty forge equivocate corrupt conflicting",
        Intent::Lines(&["{n} equivocates"]),
    ),
    ("silent mute ignore", Intent::Lines(&["{n} is silent"])),
    (LOSSES, Intent::Fate("lost")),
    (DELAYS, Intent::Fate("late")),
    ("duplicate twice", Intent::Fate("duplicated")),
    ("arrive deliver flush", Intent::Arrival),
    ("reach", Intent::Reach),
    (
        "wait expire pass later sync synchronize round run tick time eventually gossip converge repair merge catch \
         elapse advance settle exchange replicate propagate",
        Intent::Lines(&["{t} pass", "time passes"]),
    ),
];

#[derive(Clone, Copy)]
enum Intent {
    Lines(&'static [&'static str]),
    Election,
    Fate(&'static str),
    Arrival,
    Reach,
    CrashWithin,
    Call,
}

/// The words at which a sentence may consist of two.
const JOINTS: [&str; 9] =
    [", then ", " and then ", ", but ", " but ", ", and ", " and ", ", ", " then ", WHILE];
const WHILE: &str = " while ";

/// The lines that apply after the player's moves, and may mean what `typed` does. The last one is a comment.
pub(super) fn lines(player: &Player<'_>, typed: &str, trials: &Trials) -> Vec<String> {
    let mut found: Vec<(bool, String)> = Vec::new();
    let sentence = sentence(player, typed);
    for guess in guesses(player, &plain(typed), trials, MAX_PARTS) {
        let is_new = guess != plain(typed) && found.iter().all(|(_, other)| *other != guess);
        if is_new && found.iter().filter(|(is_idle, _)| !is_idle).count() + 1 < MAX_SUGGESTIONS {
            let after =
                trials.after(player, &guess).filter(|it| meaning::is_kept(&sentence, &guess, player, it));
            found.extend(after.map(|after| (has_idle_reach(&after), guess)));
        }
    }

    // A guessed reach that leaves nobody out is a poor guess.
    found.sort_by_key(|&(is_idle, _)| is_idle && !typed.contains("reaching"));
    let mut found: Vec<String> = found.into_iter().map(|(_, line)| line).take(MAX_SUGGESTIONS - 1).collect();
    found.push(format!("# {typed}"));
    found
}

/// The first guess that applies, and the player after it.
fn first<'a>(player: &Player<'a>, line: &str, trials: &Trials, parts: usize) -> Option<(String, Player<'a>)> {
    let guesses = [line.to_owned()].into_iter().chain(guesses(player, line, trials, parts));
    let sentence = sentence(player, line);
    guesses.into_iter().find_map(|guess| {
        let after = trials.after(player, &guess)?;
        (guess == line || meaning::is_kept(&sentence, &guess, player, &after)).then_some((guess, after))
    })
}

fn guesses(player: &Player<'_>, line: &str, trials: &Trials, parts: usize) -> Vec<String> {
    let sentence = sentence(player, line);
    let mut all = Vec::new();
    all.extend(line.contains(", then ").then(|| line.replace(", then ", ", ")));
    all.extend(one_reach(line));
    all.extend(sentence.find("split partition").map(|_| line.replacen(" and ", " | ", 1)));
    all.extend((!line.contains(',')).then(|| sentence.text(player)));
    all.extend(sentence.split_wait().filter(|_| parts > 1).and_then(|(time, rest)| {
        let wait = format!("{} pass", exact(time));
        let (rest, _) = first(&trials.after(player, &wait)?, &rest.text(player), trials, parts - 1)?;
        Some(format!("{wait}; {rest}"))
    }));
    all.extend((parts > 1).then(|| in_two(player, line, trials, parts)).flatten());
    all.extend(utterance(player, &sentence, line));
    all.extend(intents(player, &sentence).into_iter().flat_map(|intent| lines_of(player, &sentence, intent)));
    all.extend(
        sentence
            .time()
            .filter(|_| sentence.groups().next().is_none())
            .map(|it| format!("{} pass", exact(it))),
    );
    all
}

fn sentence(player: &Player<'_>, line: &str) -> Sentence {
    let keywords = INTENTS.iter().map(|(words, _)| *words).chain(calls::VERBS.map(|(words, _)| words));
    let words = keywords.flat_map(|words| words.split(' '));
    let vocabulary: Vec<&str> = player.language().verbs().into_iter().chain(words).collect();
    Sentence::of(player, line, &vocabulary)
}

/// The call in `B replies "yes"`, where a call is any text.
fn utterance(player: &Player<'_>, sentence: &Sentence, line: &str) -> Option<String> {
    let language = player.language();
    let text = line.split(['"', '“', '”']).nth(1).filter(|_| language.takes_any_text())?;
    Some(format!("{text} at {}", language.name(sentence.groups().next()?[0])))
}

/// Joins the reaches of `reaching B, reaching C`.
fn one_reach(line: &str) -> Option<String> {
    let (before, after) =
        line.rsplit_once(", reaching ").filter(|(before, _)| before.contains("reaching "))?;
    Some(format!("{before} {after}"))
}

/// The sentence's intents. One that needs several words comes first, and otherwise the one whose word comes first.
fn intents(player: &Player<'_>, sentence: &Sentence) -> Vec<Intent> {
    let language = player.language();
    let verbs = calls::VERBS.map(|(words, _)| words).join(" ") + " " + &language.verbs().join(" ");
    let subject = sentence.groups().next().map(|nodes| nodes[0]);
    let is_clients = subject.is_some_and(|it| it.is_client());
    let has_value = sentence.words().any(|word| word.contains('='));

    let mut found = Vec::new();
    for (words, intent) in if sentence.is_negated() { NEGATED_INTENTS } else { INTENTS } {
        let places: Option<Vec<usize>> = words.split(" + ").map(|list| sentence.find(list)).collect();
        found.extend(places.map(|places| ((places.len() == 1, places.into_iter().min()), *intent)));
    }
    // In "the write to B is lost", the verb of a call is a noun.
    let is_about_messages =
        found.iter().any(|(_, it)| matches!(it, Intent::Fate(_) | Intent::Reach | Intent::Arrival));
    let verb =
        sentence.find(&verbs).map(|index| if is_about_messages && index > 0 { usize::MAX } else { index });
    let call = verb.or((is_clients || has_value).then_some(usize::MAX)).filter(|_| !sentence.is_negated());
    // A sentence that begins with a call and its values is about no earlier move.
    let is_call_first = verb == Some(0) && sentence.words().any(|it| it.contains(char::is_numeric));
    found.splice(..0, call.map(|index| ((!is_call_first, Some(index)), Intent::Call)));

    found.sort_by_key(|(rank, _)| *rank);
    found.into_iter().map(|(_, intent)| intent).collect()
}

fn lines_of(player: &Player<'_>, sentence: &Sentence, intent: Intent) -> Vec<String> {
    match intent {
        Intent::Lines(lines) => lines.iter().filter_map(|line| filled(player, sentence, line)).collect(),
        Intent::Election => {
            let status = |&node| player.session().trace().status(node, player.now);
            let leads = sentence
                .groups()
                .flatten()
                .next()
                .and_then(status)
                .is_some_and(|it| it.weight == Weight::Thick);
            let is_candidate = !leads && sentence.find("lose").is_none();
            lines_of(
                player,
                sentence,
                Intent::Lines(if is_candidate { &["{n} {times} out", "time passes"] } else { &[] }),
            )
        }
        Intent::Fate(fate) => messages::with_fate(player, sentence, fate),
        Intent::Arrival => [messages::arrivals(player, sentence), vec!["time passes".to_owned()]].concat(),
        Intent::Reach => messages::reaches(player, sentence),
        Intent::CrashWithin => messages::crash_within(player, sentence).into_iter().collect(),
        Intent::Call => calls::lines(player, sentence),
    }
}

fn filled(player: &Player<'_>, sentence: &Sentence, line: &str) -> Option<String> {
    let language = player.language();
    let mut groups = sentence.groups();
    let subject = groups.next();
    let is_plural = subject.is_some_and(|nodes| nodes.len() > 1);
    let verb = |singular: &str, plural: &str| Some(if is_plural { plural } else { singular }.to_owned());

    let values = [
        ("{n}", subject.map(|nodes| language.names(nodes))),
        ("{m}", groups.next().map(|nodes| language.names(nodes))),
        ("{pair}", subject.filter(|it| it.len() == 2).map(|it| language.join_names(it, " | "))),
        ("{t}", sentence.time().map(exact)),
        ("{p}", sentence.words().find(|word| word.ends_with('%')).map(str::to_owned)),
        ("{crashes}", verb("crashes", "crash")),
        ("{times}", verb("times", "time")),
        ("{recovers}", verb("recovers", "recover")),
        ("{is}", verb("is", "are")),
    ];
    values.into_iter().try_fold(line.to_owned(), |line, (slot, value)| {
        Some(if line.contains(slot) { line.replace(slot, &value?) } else { line })
    })
}

/// Reads a sentence as a move, followed by a clause or by another move.
fn in_two(player: &Player<'_>, line: &str, trials: &Trials, parts: usize) -> Option<String> {
    let joints = JOINTS.iter().flat_map(|joint| line.match_indices(joint));
    joints.take(MAX_PARTS).find_map(|(at, joint)| {
        let begin = &line[..at];
        let end = &line[at + joint.len()..];
        let opening = sentence(player, begin);
        // In "A and B time out", the joint stands within a list.
        let is_list = matches!(opening.tokens.last(), Some(Token::Nodes(..)))
            && end.split([' ', ',', '}']).next().is_some_and(|it| it.len() < 3)
            && !end.contains(' ');
        if is_list || opening.words().next().is_none() {
            return None;
        }

        let (begun, after) = first(player, begin, trials, 1)?;
        let is_call = matches!(after.made.last()?.own.deed, Deed::Call { .. });
        if joint == WHILE && !is_call {
            return None;
        }
        let rest = sentence(&after, end);
        let intent = *intents(&after, &rest).first()?;
        if let Intent::Fate(fate) = intent
            && !rest.names_late_messages()
            && let Some(clause) = messages::clause(&after, &rest, fate)
        {
            return Some(format!("{begun}, {clause}"));
        }

        let subject =
            opening.groups().next().filter(|_| !matches!(rest.tokens.first(), Some(Token::Nodes(..))));
        let subject = subject
            .filter(|_| !matches!(intent, Intent::Reach | Intent::Arrival) && !rest.names_late_messages());
        let end = subject.map_or(end.to_owned(), |nodes| format!("{} {end}", player.language().names(nodes)));
        let Some((rest, _)) = first(&after, &end, trials, parts - 1) else {
            // In "C times out and wins", the protocol does the rest.
            return matches!(intent, Intent::Election).then_some(begun);
        };
        let moves = |line| player.language().moves(line);
        Some(if moves(&rest) == moves(&begun) || rest == "time passes" && begun.ends_with(" out") {
            begun
        } else if joint == WHILE {
            format!("{begun}; {rest} at once")
        } else {
            format!("{begun}; {rest}")
        })
    })
}
