//! Plays the lines of a text, and refuses those that name a node which the run does not have.

use lightcone_sim::pauses::Pause;
use lightcone_sim::validate::MAX_UNTIL;
use lightcone_sim::{NodeId, Ns, ProtocolEntry, Scenario};

use crate::model::{Deed, Move, Start};
use crate::play::{Player, Stuck, too_long};
use crate::text::{Language, quoted, split_outside_brackets};

/// Plays a whole text's statements. A `Stuck` names one by its position in the list, counted from 1.
pub(crate) async fn play<'a>(
    entry: &'a ProtocolEntry,
    scenario: &Scenario,
    statements: &[impl AsRef<str>],
    pause: Pause<'_>,
) -> Result<Player<'a>, Stuck> {
    let player = play_beginning(entry, scenario, statements, pause).await?;
    player.check_expected(0).map(|()| player)
}

/// Like `play`, but a line may still wait for the messages of a later one.
pub(crate) async fn play_beginning<'a>(
    entry: &'a ProtocolEntry,
    scenario: &Scenario,
    statements: &[impl AsRef<str>],
    pause: Pause<'_>,
) -> Result<Player<'a>, Stuck> {
    let language = Language { entry, scenario };
    // If the whole text is in capitals, they say nothing about its values.
    let ignores_case =
        !language.has_no_verbs() && !statements.iter().any(|it| it.as_ref().contains(char::is_lowercase));
    let read = |(number, statement): (usize, &str)| match ignores_case && !statement.contains('"') {
        true => parse(language, &statement.to_ascii_lowercase(), number),
        false => parse(language, statement, number),
    };
    let parsed: Vec<_> = (1..).zip(statements.iter().map(AsRef::as_ref)).map(read).collect();
    check_duration(parsed.iter().flatten().flatten())?;

    // A client that joins later must leave the past as it is. One that synchronises its clock would not.
    let mut system = scenario.clone();
    let has_call = parsed.iter().flatten().flatten().any(|one| matches!(one.deed, Deed::Call { .. }));
    system.workload.clients = system.workload.clients.max(has_call.into());

    let mut player = Player::resume(entry, system, &[Move::of(Deed::Boot)], 0)?;
    match play_parsed(&mut player, parsed, pause).await {
        Ok(()) => Ok(player),
        Err(stuck) => Err(Stuck { is_at_limit: player.is_at_limit(), ..stuck }),
    }
}

async fn play_parsed(
    player: &mut Player<'_>,
    statements: Vec<Result<Vec<Move>, Stuck>>,
    pause: Pause<'_>,
) -> Result<(), Stuck> {
    let all = statements.len();
    for (done, moves) in statements.into_iter().enumerate() {
        pause(done, all).await;
        // An error in an earlier line comes first, and some are found only when its move ends.
        let moves = moves.or_else(|stuck| player.finish().and(Err(stuck)))?;
        push(player, moves)?;
    }

    player.finish()?;
    pause(all, all).await;
    Ok(())
}

pub(crate) fn push(player: &mut Player<'_>, moves: Vec<Move>) -> Result<(), Stuck> {
    for one in moves {
        let language = player.language();
        if let Some(node) =
            named_nodes(language, &one).into_iter().find(|&it| !it.is_client() && !language.has_node(it))
        {
            let why = format!("there is no node {node}. {}", language.all_nodes());
            return player.finish().and(Err(Stuck::at(one.number)(why)));
        }
        player.push(one)?;
    }
    Ok(())
}

/// Parses a statement. In `B times out, then get x`, ", then" separates two moves.
pub(crate) fn parse(language: Language<'_>, statement: &str, number: usize) -> Result<Vec<Move>, Stuck> {
    let parts = split_outside_brackets(statement, ", then ");
    let is_one_call = |moves: Vec<Move>| matches!(moves[0].deed, Deed::Call { .. });
    if parts.len() > 1
        && !language.takes_any_text()
        && language.moves(&parts.join(", ")).is_ok_and(is_one_call)
    {
        return Err(Stuck::at(number)(format!("{} may be one call, or two", quoted(statement))));
    }

    let moves = parts.into_iter().map(|part| language.moves(part)).collect::<Result<Vec<_>, _>>();
    Ok(moves.map_err(Stuck::at(number))?.into_iter().flatten().map(|one| Move { number, ..one }).collect())
}

/// Refuses waits that are too long together, without playing them.
fn check_duration<'m>(moves: impl Iterator<Item = &'m Move>) -> Result<(), Stuck> {
    let mut total = 0_u64;
    for one in moves {
        if let Deed::Wait(Some(time)) = one.deed {
            total = total.saturating_add(time.0);
        }
        if Ns(total) >= MAX_UNTIL {
            return Err(Stuck::at(one.number)(too_long()));
        }
    }
    Ok(())
}

/// The nodes in a move's call and in its descriptions of messages. The player checks the others.
fn named_nodes(language: Language<'_>, one: &Move) -> Vec<NodeId> {
    let mut filters: Vec<_> = one.exceptions.iter().map(|(which, _)| which).collect();
    let mut nodes = Vec::new();
    match &one.deed {
        Deed::Call { op, .. } => nodes = language.servers_in(op),
        Deed::Late(which, _) | Deed::About(which, ..) => filters.push(which),
        Deed::Fault(lightcone_sim::Action::Byzantine { to, .. }) => nodes.extend(to),
        _ => {}
    }
    if let Start::After(which, _) = &one.start {
        filters.push(which);
    }
    nodes.extend(filters.into_iter().flat_map(|which| which.from.iter().chain(&which.to)));
    nodes
}
