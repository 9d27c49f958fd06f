//! A service: does one step of each saga, and undoes it if it is asked to.

use lightcone_sim::protocol::{Ctx, Event};

use super::{Msg, Op, Ret, Saga, Step, Variant};

impl Saga {
    pub(super) fn on_service(&self, event: Event<'_, Saga>, ctx: &mut Ctx<'_, Saga>) {
        let Event::Message { from, msg } = event else { return };
        let mut steps = ctx.stable().steps.clone();
        let answer = match *msg {
            Msg::Ask(id, Op::Look) => {
                let bookings = steps.values().filter(|step| **step == Step::Done).count();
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
        if ctx.stable().steps != steps {
            ctx.persist(|disk| disk.steps = steps);
        }
        ctx.send(from, answer);
    }
}
