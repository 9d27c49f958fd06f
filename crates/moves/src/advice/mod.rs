//! Helps a person who types a text of moves: finds all its bad lines with the nearest ones that apply, warns of what has
//! no effect, and offers the moves that apply at a line.
//!
//! Nothing here decides what a text means. A suggestion is a guess, and is shown only after it has been played.

mod calls;
mod head;
mod meaning;
mod messages;
mod nearest;
mod offers;
mod sentence;
mod warnings;

use std::cell::Cell;

use lightcone_sim::pauses::{NO_PAUSE, Pause, at_once};
use lightcone_sim::scenario::demo::Remark;
use lightcone_sim::{ProtocolEntry, Scenario};

pub use self::offers::offers;
use crate::play::Player;
use crate::text::{Lines, lines, statements};
use crate::{BadMoves, Puzzle, compile, example, first_line, setup};

/// The most bad lines that one check reports. Each makes the text play again.
const MAX_ERRORS: usize = 20;

/// The most events in all the runs that try the suggestions for one text.
const MAX_TRIAL_EVENTS: usize = 300_000;

/// The result of [`check`].
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Checked {
    /// `None` if there are errors. As with [`read`](crate::read), it has no moves if its protocol's code is not loaded.
    pub scenario: Option<Scenario>,
    pub errors: Vec<BadMoves>,
    /// The lines, clauses and settings that have no effect, or another than they seem to have.
    pub warnings: Vec<BadMoves>,
}

/// Like [`read_over`](crate::read_over), but goes on after a bad line as if its first suggestion stood there.
///
/// If `base` is a run of moves of the same protocol, the text is an edit of it: its pinned notes stay. If `base` is an
/// attempt at a puzzle, then a text of the same protocol that has no goal is another attempt.
pub fn check(text: &str, registry: &[ProtocolEntry], base: Option<&Scenario>) -> Checked {
    at_once(check_with_pauses(text, registry, base, NO_PAUSE))
}

/// Like [`check`], but pauses between the moves. The count of moves begins again after each bad line.
pub async fn check_with_pauses(
    text: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
    pause: Pause<'_>,
) -> Checked {
    if Lines::of(text, registry).is_ok_and(|it| it.is_puzzle) {
        return check_puzzle(text, registry, pause)
            .await
            .unwrap_or_else(|bad| Checked { errors: vec![bad], ..Checked::default() });
    }

    let mut checked = check_demo(text, registry, base, pause).await;
    let has_protocol =
        |base: &&Scenario| checked.scenario.as_ref().is_some_and(|it| it.protocol == base.protocol);
    let base = base.filter(has_protocol).filter(|base| base.has_moves());
    if let Some(base) = base {
        checked.scenario = checked.scenario.map(|it| setup::with_pinned_notes(it, base));
        checked.scenario.iter_mut().for_each(Scenario::confirm_remarks);
    }
    if let Some(puzzle) = base.and_then(Puzzle::of) {
        checked.scenario = checked.scenario.map(|it| puzzle.carried_by(it, puzzle.is_given_away));
    }
    checked
}

async fn check_puzzle(text: &str, registry: &[ProtocolEntry], pause: Pause<'_>) -> Result<Checked, BadMoves> {
    let mut puzzle = Puzzle::read(text)?;
    let mut checked = check_demo(&puzzle.worked(), registry, None, pause).await;
    if checked.scenario.is_some() {
        checked.scenario = Some(puzzle.start(registry)?);
    }
    Ok(checked)
}

async fn check_demo(
    text: &str,
    registry: &[ProtocolEntry],
    base: Option<&Scenario>,
    pause: Pause<'_>,
) -> Checked {
    let mut checked = Checked::default();
    let Some(Mended { mut player, lines, remarks }) = mend(text, registry, base, &mut checked, pause).await
    else {
        return checked;
    };
    let warnings = warnings::of(&player).into_iter().map(|(number, why)| BadMoves::new(lines[number], why));
    checked.warnings = warnings.filter(|it| checked.errors.iter().all(|bad| bad.line != it.line)).collect();
    checked.scenario = checked.errors.is_empty().then(|| player.scenario_with(remarks, &lines));
    checked
}

/// A text's run, after its bad lines have been replaced or left out.
struct Mended<'a> {
    player: Player<'a>,
    /// The line of the head, and then that of each statement.
    lines: Vec<usize>,
    remarks: Vec<(usize, Remark)>,
}

/// Adds the text's errors to `checked`. `None` if no moves are played: no run starts, the protocol's code is not loaded,
/// or the text names an example.
async fn mend<'a>(
    text: &str,
    registry: &'a [ProtocolEntry],
    base: Option<&Scenario>,
    checked: &mut Checked,
    pause: Pause<'_>,
) -> Option<Mended<'a>> {
    let whole = Lines::of(text, registry).map_err(|bad| checked.errors.push(bad)).ok()?;
    let head = whole.head;
    let (entry, scenario) = match head::started(head.1, registry, base) {
        Ok(started) => started,
        Err(why) => {
            let nearest = head::nearest(head.1, registry, base).filter(|_| !example::is_named_in(head.1));
            checked.errors.push(error(text, head, why, nearest.iter().cloned()));
            first_line::read_edited(&nearest?, registry, base).ok()?
        }
    };
    if !entry.carried(&scenario.params).is_loaded {
        checked.scenario = checked.errors.is_empty().then_some(scenario);
        return None;
    }
    if example::is_named_in(head.1) {
        let narrated = example::narrated(entry, scenario, whole);
        checked.scenario = narrated.map_err(|bad| checked.errors.push(bad)).ok();
        return None;
    }

    let Lines { moves, remarks, .. } = whole;
    let trials = Trials { events: Cell::new(MAX_TRIAL_EVENTS) };
    // Each statement to play, and the one of the text that it stands for.
    let mut own: Vec<(String, (usize, &str))> = moves.into_iter().map(|it| (it.1.to_owned(), it)).collect();
    while checked.errors.len() < MAX_ERRORS {
        let words: Vec<&String> = own.iter().map(|(words, _)| words).collect();
        let stuck = match compile::play(entry, &scenario, &words, pause).await {
            Ok(player) => {
                checked.errors.sort_by_key(|bad| bad.line);
                let lines = [head.0].into_iter().chain(own.iter().map(|(_, typed)| typed.0)).collect();
                return Some(Mended { player, lines, remarks });
            }
            Err(stuck) => stuck,
        };

        let index = stuck.number.checked_sub(1)?;
        let typed = own[index].1;
        if stuck.is_at_limit {
            checked.errors.push(error(text, typed, stuck.why, std::iter::empty()));
            return None;
        }

        let mut nearest = Vec::new();
        if own[index].0 == typed.1 {
            let before = compile::play_beginning(entry, &scenario, &words[..index], pause).await.ok();
            nearest.extend(before.iter().flat_map(|player| nearest::lines(player, typed.1, &trials)));
            checked.errors.push(error(text, typed, stuck.why, nearest.iter().cloned()));
        }
        let replacement = nearest.first().into_iter().flat_map(|line| statements(line));
        own.splice(
            index..=index,
            replacement.map(|(_, words)| (words.to_owned(), typed)).collect::<Vec<_>>(),
        );
    }
    None
}

/// An error whose suggestions are whole lines, so that they keep a line's other statements.
fn error(
    text: &str,
    (line, typed): (usize, &str),
    why: String,
    nearest: impl Iterator<Item = String>,
) -> BadMoves {
    let whole = lines(text).nth(line - 1).unwrap_or_default();
    let is_alone = statements(whole).count() == 1;
    let in_line = |nearest: String| match nearest.starts_with('#') {
        _ if is_alone => Some(nearest),
        true => None,
        false => Some(whole.trim().replacen(typed, &nearest, 1)),
    };
    BadMoves { line, text: why, suggestions: nearest.filter_map(in_line).collect() }
}

/// Tries lines after the moves of a player, within a budget.
struct Trials {
    events: Cell<usize>,
}

impl Trials {
    /// The player after these statements, if they all apply.
    fn after<'a>(&self, before: &Player<'a>, text: &str) -> Option<Player<'a>> {
        let language = before.language();
        let parsed = statements(text).map(|(_, words)| compile::parse(language, words, usize::MAX).ok());
        let moves: Vec<_> = parsed.collect::<Option<_>>()?;

        let cost = before.session().trace().order().len() + before.made.len();
        self.events.set(self.events.get().checked_sub(cost)?);
        let mut player = before.reopened().ok()?;
        moves.into_iter().try_for_each(|moves| compile::push(&mut player, moves)).ok()?;
        player.finish().and_then(|()| player.check_expected(usize::MAX)).ok()?;
        Some(player)
    }
}
