//! The worker's invariant, and a small system in which all schedules are searched.

use lightcone_building_blocks::declare::numbered;
use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, Explored, Modelled, Setting, System, World};
use lightcone_sim::exploration::single_step::Local;

use super::{Op, Params, SOURCE, State, Variant, WORKER, Windows};

/// The worker's window sums, plus the events that it dropped, equal the sum of all events in the log before its offset.
const COUNTED_ONCE: &str = "no event counts twice or is lost unnoticed";
const REPORTED: &str = "the sink has a result";

impl Explored for Windows {
    const PROPERTIES: &'static [&'static str] = &[COUNTED_ONCE];
    const LOOKS_AT_ALL: bool = true;
    const SOMETIMES: &'static [&'static str] = &[REPORTED];

    fn always(&self, world: &World<'_, Windows>) -> Result<(), Broken> {
        let local = |node| world.nodes.iter().find(|(other, _)| *other == node).map(|(_, local)| *local);
        let (Some(source), Some(State::Worker(job, _))) =
            (local(SOURCE).map(|local| &local.stable), local(WORKER).and_then(|local| local.state.as_ref()))
        else {
            return Ok(());
        };
        let unread = (job.offset..source.log.len()).map(|offset| match source.log.get(offset) {
            Some(Op::Event(value, _)) => u64::from(*value),
            _ => 0,
        });
        let (read, counted) = (source.total - unread.sum::<u64>(), job.total());
        if read == counted {
            return Ok(());
        }
        let text =
            format!("The events before {WORKER}'s offset add up to {read}, but it has counted {counted}.");
        Err(Broken { property: COUNTED_ONCE, text })
    }

    fn sometimes(&self, _: NodeId, local: &Local<Windows>) -> Vec<&'static str> {
        if local.stable.results.is_empty() { Vec::new() } else { vec![REPORTED] }
    }
}

impl Modelled for Windows {
    const SETTINGS: &'static [Setting] = &[
        ("variant", "what the worker saves: 0 both, 1 no-checkpoint, 2 offset-only", 0),
        ("crashes", "crashes that keep the disk", 1),
        ("timeouts", "timers that may fire, in all; 0: any number", 1),
    ];

    const BROKEN_BY: &'static [(&'static [(&'static str, u64)], &'static str)] =
        &[(&[("variant", 1)], COUNTED_ONCE), (&[("variant", 2)], COUNTED_ONCE)];

    fn system(set: &dyn Fn(&str) -> u64) -> Result<System<Windows>, String> {
        let variant = numbered("variants", set("variant"), &Variant::ALL)?;
        let calls = vec![["event 5 0:26", "watermark 2:00"].map(str::to_owned).to_vec()];
        Ok(System { params: Params { variant, ..Params::default() }, servers: 3, calls })
    }
}
