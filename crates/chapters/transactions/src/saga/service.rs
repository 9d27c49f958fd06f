//! A service: does one step of each saga, and undoes it if it is asked to.

use lightcone_sim::ids::OpId;
use lightcone_sim::protocol::Rank;
use lightcone_sim::{Ctx, Event};

use super::{Msg, Op, Ret, Saga, Step, Variant};

impl Saga {
    pub(super) fn on_service(&self, event: Event<'_, Saga>, ctx: &mut Ctx<'_, Saga>) {
        let Event::Message { from, msg } = event else { return };
        let me = ctx.me();
        let mut steps = ctx.stable().steps.clone();
        let answer = match *msg {
            Msg::Ask(id, Op::Look) => {
                let bookings = steps.values().filter(|step| **step == Step::Done).count();
                ctx.note(|| {
                    format!("{me} counts its committed steps, also those of unfinished sagas: {bookings}.")
                });
                Msg::Answer(id, Ret::Bookings(bookings as u32))
            }
            Msg::Do(id, can) => {
                let known = steps.get(&id).copied();
                if known.is_none() && can {
                    steps.insert(id, Step::Done);
                }
                Msg::Did(id, known.map_or(can, |step| step == Step::Done))
            }
            Msg::Undo(id) => {
                let is_final = self.params.final_step == ctx.me().to_string();
                let can = !is_final || steps.get(&id) != Some(&Step::Done);
                if can && self.params.variant == Variant::ForgetUndone {
                    steps.remove(&id);
                } else if can {
                    steps.insert(id, Step::Undone);
                }
                Msg::Undid(id, can)
            }
            _ => return,
        };

        let is_new = ctx.stable().steps != steps;
        if is_new {
            ctx.persist(|disk| disk.steps = steps);
        }
        ctx.send(from, answer);

        match answer {
            Msg::Did(id, is_done) => explain_step(id, is_done, is_new, ctx),
            Msg::Undid(id, is_undone) => explain_compensation(id, is_undone, is_new, ctx),
            _ => {}
        }
    }
}

fn explain_step(id: OpId, is_done: bool, is_new: bool, ctx: &mut Ctx<'_, Saga>) {
    let me = ctx.me();
    if is_new {
        ctx.note(|| format!("{me} does its step and commits it at once. It keeps no lock."));
        ctx.headline(Rank::Step, ("step", id), || format!("{me} commits its step: without a lock"));
    } else if is_done {
        ctx.note(|| format!("{me} has done this step already, so it only repeats its answer."));
        ctx.headline(Rank::Step, ("repeat", id), || {
            format!("{me} repeats its answer: the step is done already")
        });
    } else if ctx.stable().steps.contains_key(&id) {
        ctx.note(|| format!("{me} refuses the step: it has compensated it already."));
        ctx.headline(Rank::Turn, ("late", id), || format!("{me} refuses a late step: it is compensated"));
    } else {
        ctx.note(|| format!("{me} cannot do its step, and answers no."));
        ctx.headline(Rank::Turn, ("failure", id), || format!("{me} refuses its step"));
    }
}

fn explain_compensation(id: OpId, is_undone: bool, is_new: bool, ctx: &mut Ctx<'_, Saga>) {
    let me = ctx.me();
    if is_new {
        ctx.note(|| format!("{me} compensates: a second transaction undoes its step."));
        ctx.headline(Rank::Turn, ("compensation", id), || format!("{me} compensates: its step is undone"));
    } else if is_undone {
        ctx.note(|| format!("{me} has nothing left to undo, so it only answers."));
    } else {
        ctx.note(|| format!("{me}'s step cannot be undone, so it stays in effect."));
        ctx.headline(Rank::Turn, ("final", id), || format!("{me} cannot compensate: its step is final"));
    }
}
