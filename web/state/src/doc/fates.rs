//! Reads and changes what becomes of a message: it arrives, is late, or is lost.

use lightcone_moves::{Fate, Gesture};
use lightcone_sim::ids::MsgId;
use lightcone_sim::trace::{FateKind, MessageRecord};
use lightcone_sim::{Action, Ns, sorted};

use crate::doc::{Intervention, OpenDocument};

impl OpenDocument {
    pub fn fate_of(&self, id: MsgId) -> Fate {
        match self.run.session().trace().message(id) {
            Some(message) if message.fate.kind == FateKind::Dropped => Fate::Lost,
            Some(message) if is_late(message) => Fate::Late,
            _ => Fate::Arrives,
        }
    }

    /// The messages that have been made late, and are still undelivered.
    pub fn late_messages(&self) -> Vec<MsgId> {
        let session = self.run.session();
        let held = self.scenario.script.iter().filter_map(|entry| match entry.action {
            Action::Hold { message } => Some(message),
            _ => None,
        });
        let waits = |it: &MessageRecord| is_late(it) && it.is_under_way(self.now.instant());
        let mut late: Vec<MsgId> =
            held.filter(|&id| session.trace().message(id).is_some_and(waits)).collect();
        sorted::sort(&mut late);
        late.dedup();
        late
    }

    /// The time at which an edit of a message acts: just after it was sent. `None`, for the playhead, if the message is
    /// under way.
    pub fn time_to_change(&self, id: MsgId) -> Option<Ns> {
        let message = *self.run.session().trace().message(id)?;
        (!message.is_under_way(self.now.instant())).then(|| message.sent.0 + Ns(1))
    }

    /// The time at which a message is due. One that is held with no such time could arrive at the playhead.
    pub(super) fn arrival_of(&self, message: MsgId) -> Ns {
        let delivery = self.scenario.script.iter().rfind(|it| it.action == Action::Deliver { message });
        match self.run.session().trace().message(message) {
            Some(record) if record.fate.at.0 != Ns::NEVER => record.fate.at.0,
            Some(held) => delivery.map_or(held.natural.0, |entry| entry.at).max(self.now.at),
            None => self.now.at,
        }
    }

    /// The edit that gives a message this fate. `None` if no single edit does, as for one that the network has lost.
    pub fn change_of_fate(&self, message: MsgId, fate: Fate) -> Option<Intervention> {
        let at = self.time_to_change(message);
        let is_timed = self.editing().has_times;
        let entry = |action| self.scenario.script.iter().find(|it| it.action == action).map(|it| it.id);

        Some(match (self.fate_of(message), fate) {
            (Fate::Lost, Fate::Arrives) if is_timed => Intervention::Remove(entry(Action::Drop { message })?),
            (Fate::Lost, _) if is_timed => return None,
            (_, Fate::Arrives) if is_timed && at.is_some() => {
                Intervention::Remove(entry(Action::Hold { message })?)
            }
            (_, Fate::Lost) => Intervention::at(at, Action::Drop { message }),
            (_, Fate::Late) => Intervention::at(at, Action::Hold { message }),
            _ => Intervention::Deliver(message),
        })
    }

    /// Lets all late messages arrive, or loses them.
    pub(super) fn end_late_messages(&mut self, fate: Fate) {
        if !self.editing().has_times {
            self.make_move(Gesture::Late(fate));
            return;
        }
        for id in self.late_messages() {
            self.change_of_fate(id, fate).into_iter().for_each(|change| self.act(change));
        }
    }
}

/// A message that waits because *all* are held is not late.
fn is_late(message: &MessageRecord) -> bool {
    message.is_late() && message.waits_from().is_none()
}
