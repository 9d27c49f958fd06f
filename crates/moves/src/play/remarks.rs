//! Gives a demo's notes and questions their moves and moments.

use lightcone_sim::order::Key;
use lightcone_sim::scenario::demo::Remark;
use lightcone_sim::{Ns, Scenario};

use super::Player;

/// Whether a remark is shown before the nodes start. In a text, it stands above the boot's line.
pub(crate) fn is_opening(remark: &Remark) -> bool {
    remark.after == 0 && remark.at == Key::end_of(Ns::ZERO)
}

impl Player<'_> {
    /// The compiled scenario, in which each remark follows the last move above its line. `lines` has the line of the
    /// text's head, and then that of each statement.
    pub fn scenario_with(&mut self, remarks: Vec<(usize, Remark)>, lines: &[usize]) -> Scenario {
        for (line, mut remark) in remarks {
            let is_above = |number: usize| number > 0 && lines.get(number).is_some_and(|&own| own < line);
            let above = self.made.iter().rposition(|it| is_above(it.own.number));
            if let Some(index) = above {
                remark.at = self.moment_after(index);
            }
            self.made[above.unwrap_or(0)].own.remarks.push(remark);
        }

        let mut scenario = self.scenario();
        scenario.confirm_remarks();
        scenario
    }

    pub(super) fn remarks(&self) -> Vec<Remark> {
        let mut all = Vec::new();
        for (index, made) in self.made.iter().enumerate() {
            for mut remark in made.own.remarks.iter().cloned() {
                remark.after = index;
                if !is_opening(&remark) || !self.has_boot_line() {
                    remark.at = self.moment_after(index);
                }
                all.push(remark);
            }
        }
        all
    }

    /// The end of a move, or the last moment before the next move interrupts it.
    fn moment_after(&self, index: usize) -> Key {
        let own = &self.made[index].record;
        let next = self.made[index + 1..].iter().map(|it| &it.record).find(|it| it.start() > own.start());
        match next {
            Some(next) if index == 0 && !self.has_boot_line() || next.at <= own.end => next.just_before(),
            _ => Key::end_of(own.end),
        }
    }
}
