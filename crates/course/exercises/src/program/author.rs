//! Looks for the mistakes of an exercise's author.

use std::collections::BTreeSet;

use lightcone_sim::ProtocolEntry;

use super::{CHECK_WORK, Check, Outcome, Problem};

impl Problem {
    /// Rejects an exercise that would give wrong marks, or give its solution away. This is quick, because it tries no
    /// random runs.
    pub(crate) fn validate_solution(&self, entry: &ProtocolEntry) -> Result<(), String> {
        if self.solution.trim().is_empty() {
            return Ok(());
        }
        if self.start.trim() == self.solution.trim() {
            return Err("start.js: it equals the solution, and students get it".to_owned());
        }

        match Check::new(self, &self.solution, entry, 1, 0).finish() {
            Outcome::Passed(_) => Ok(()),
            Outcome::Failed(failed) => Err(format!(
                "solution.js fails, so run `lightcone program verify`. {}: {}",
                failed.place, failed.sentence
            )),
        }
    }

    /// Sentences about likely mistakes, which do not keep a check from running.
    pub fn warnings(&self, entry: &ProtocolEntry) -> Vec<String> {
        let base = self.scenario(entry, &self.solution);
        let mut warnings: Vec<String> =
            self.cases.iter().filter_map(|case| case.unused_answer(&base, entry)).collect();
        warnings.extend(self.cases.iter().filter_map(|case| case.odd_entry(&base, entry)));
        if !self.lab.is_empty() && lightcone_labs::course().iter().all(|lab| lab.id != self.lab) {
            warnings.push(format!("The course has no lab `{}`.", self.lab));
        }

        let mut check =
            Check::new(self, &self.silent_program(entry), entry, 1, CHECK_WORK / 20).through_all();
        check.finish();
        for part in check.report().parts.iter().filter(|part| part.points > 0 && !part.has_failed()) {
            warnings.push(format!("A program that ignores every call earns the points of “{}”.", part.name));
        }
        warnings
    }

    fn silent_program(&self, entry: &ProtocolEntry) -> String {
        let calls = self.scenario(entry, &self.start).workload.ops;
        let verbs: BTreeSet<&str> = calls.iter().filter_map(|call| call.op.split(' ').next()).collect();
        verbs.iter().map(|verb| format!("onCall({verb:?}, () => {{}});\n")).collect()
    }
}
