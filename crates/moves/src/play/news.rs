//! Finds out how long "time passes" takes, by letting it pass in a trial run.

use std::cell::LazyCell;

use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use super::{Player, later};
use crate::model::{Deed, Move};

/// The durations that the trial tries in turn, until one contains an outcome.
const HORIZONS: [Ns; 3] = [Ns::ms(400), Ns::s(2), Ns::s(10)];

/// The number of a server's log entries that are compared to detect a change of state.
const MAX_ENTRIES: u64 = 512;

const TOO_MANY_WAITS: &str = "it takes too long to find out how much time should pass from here on. Write durations, such as `1 s passes`";

impl Player<'_> {
    /// The time from the next move's start to the next outcome, rounded up to whole ms. If no outcome comes, the time
    /// to the next event that is not routine (as a heartbeat is), provided that some node's state changes.
    pub fn time_to_news(&mut self) -> Result<Option<Ns>, String> {
        let mut trial = self.fork()?;
        trial.push(Move::of(Deed::Wait(Some(HORIZONS[0])))).map_err(|stuck| stuck.why)?;
        let index = self.made.len();
        let start = trial.made[index].record.at;
        let now = Key::end_of(self.now.at);

        let mut news = None;
        for horizon in HORIZONS {
            trial.made[index].until = later(start, horizon)?;
            trial.finish().map_err(|stuck| stuck.why)?;
            // The story needs the record of the moves to tell new outcomes from repeats.
            let records = trial.records();
            trial.run.conclude(trial.now.at, records);

            let session = trial.session();
            let story = LazyCell::new(|| Story::of(session.trace()));
            let outcome = match session.trace().is_quiet_after(now.at) {
                true => None,
                false => story.main_beats().into_iter().find(|&beat| beat > now),
            };
            // Retries go on for ever, so stop at an event without an outcome only if some node's state changes.
            let state =
                |node, at| (session.simulation().pictures(node, at), session.log(node, at, 0, MAX_ENTRIES));
            let has_changed =
                || session.trace().nodes().iter().any(|node| state(node, now) != state(node, trial.now));
            let is_last = HORIZONS.last() == Some(&horizon);
            news = outcome.or_else(|| (is_last && has_changed()).then(|| story.step(session, now))?);
            if outcome.is_some() {
                break;
            }
        }

        self.lookahead = self.lookahead.saturating_sub(trial.work());
        if self.lookahead == 0 {
            return Err(TOO_MANY_WAITS.to_owned());
        }
        Ok(news.map(|news| Ns::ms(news.at.since(start).0.div_ceil(Ns::ms(1).0).max(1))))
    }
}
