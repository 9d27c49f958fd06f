//! State invariants and a small model for the explorer.

use itertools::Itertools;
use lightcone_building_blocks::declare::numbered;
use lightcone_building_blocks::digest::digest;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::sorted::Map;

use super::{Fast, Params, Recovery, State, Variant};
use crate::paxos::messages::Value;

/// *Only a single value is chosen*, and learned.
const AGREEMENT: &str = "agreement";
/// An acceptor votes for one value in each round.
const ONE_VOTE: &str = "one vote a round";
/// The `Milestone::about` key for learned values. All other `AGREEMENT` milestones are votes.
const LEARNED: u64 = 0;

const CHOSEN: &str = "a value is learned";

impl State {
    pub(crate) fn learned(&self) -> Option<&Value> {
        match self {
            State::Server(server) => server.learned.as_ref(),
            State::Client(client) => client.learned.as_ref(),
        }
    }
}

impl Explored for Fast {
    const PROPERTIES: &'static [&'static str] = &[AGREEMENT, ONE_VOTE];
    const LOOKS_AT_ALL: bool = true;
    // Votes are recorded as milestones, so a violation cannot disappear later.
    const STAYS_BROKEN: bool = true;
    const SOMETIMES: &'static [&'static str] = &[CHOSEN];

    fn milestones(&self, me: NodeId, local: &Local<Fast>) -> Vec<Milestone> {
        let learned = local.state.as_ref().and_then(State::learned).map(|value| Milestone {
            property: AGREEMENT,
            about: LEARNED,
            is: digest(value),
            text: format!("{me} learned that {value} was chosen"),
        });
        let votes = local.stable.vote.iter().flat_map(|vote| {
            let (round, value) = (vote.round, &vote.value);
            let once = Milestone {
                property: ONE_VOTE,
                about: digest((me, round)),
                is: digest(value),
                text: format!("{me} voted for {value} in round {round}"),
            };
            // The lowest bit marks a fast round, so that `always` can tell the quorum size.
            let is = digest(vote) & !1 | u64::from(round.is_fast);
            let text = value.to_string();
            [once, Milestone { property: AGREEMENT, about: digest((me, vote)), is, text }]
        });
        learned.into_iter().chain(votes).collect_vec()
    }

    /// Checks that at most one value has ever had a quorum of votes in a round.
    fn always(&self, world: &World<'_, Fast>) -> Result<(), Broken> {
        let votes =
            world.milestones.iter().filter(|vote| vote.property == AGREEMENT && vote.about != LEARNED);
        let mut counted: Map<(u64, &str), usize> = Map::new();
        for vote in votes {
            *counted.or_default((vote.is, &vote.text)) += 1;
        }
        let quorum = |is: u64| if is & 1 == 1 { self.quorums.fast } else { self.quorums.classic };
        let mut chosen =
            counted.iter().filter(|((is, _), votes)| **votes >= quorum(*is)).map(|((_, text), _)| text);
        let first = chosen.next();
        match (first, chosen.find(|other| Some(other) != first.as_ref())) {
            (Some(first), Some(other)) => {
                let text = format!("Two values were chosen: {first} and {other}.");
                Err(Broken { property: AGREEMENT, text })
            }
            _ => Ok(()),
        }
    }

    fn sometimes(&self, _: NodeId, local: &Local<Fast>) -> Vec<&'static str> {
        local.state.as_ref().and_then(State::learned).map(|_| CHOSEN).into_iter().collect_vec()
    }
}

impl Modelled for Fast {
    const SETTINGS: &'static [Setting] = &[
        ("nodes", "acceptors", 2),
        ("clients", "clients, each with a value of its own", 1),
        ("uncoordinated", "1: acceptors recover from collisions by themselves", 0),
        ("variant", "the rule that is left out: 0 none, 1 quorum-too-small, 2 classic-rule, 3 vote-twice", 0),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
        ("idle", "whether to deliver messages that change nothing; 0: they stay under way", 0),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1), ("clients", 2)], AGREEMENT), (&[("variant", 3), ("clients", 2)], ONE_VOTE)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Fast>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let recovery =
            if set("uncoordinated") == 0 { Recovery::Coordinated } else { Recovery::Uncoordinated };
        let calls = (1..=set("clients")).map(|client| vec![format!("propose v{client}")]).collect_vec();
        Ok(System { params: Params { variant, recovery, ..Params::default() }, servers: set("nodes"), calls })
    }
}
