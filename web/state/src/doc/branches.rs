//! Branches: alternative scenarios within one document, each with a name and an undo history.

use std::rc::Rc;

use lightcone_sim::Scenario;
use lightcone_sim::order::Key;

use crate::doc::{History, Moment, OpenDocument};

/// The longest name, in characters.
const MAX_NAME_CHARS: usize = 40;

#[derive(Clone, Debug, PartialEq)]
pub struct Branch {
    pub id: u32,
    pub parent: Option<u32>,
    pub name: String,
    /// Stale for the active branch, whose current scenario is in `OpenDocument`.
    pub scenario: Rc<Scenario>,
    /// The playhead when the branch was last active.
    pub now: Key,
    /// The undo history when the branch was last active.
    pub history: History,
}

/// The branches of a document. Empty until the first branch is created.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Branches {
    /// Parents come before their children.
    pub list: Rc<Vec<Branch>>,
    /// The id of the active branch.
    pub current: u32,
    /// The id of the branch to compare with.
    pub beside: Option<u32>,
}

impl Branches {
    pub fn get(&self, id: u32) -> Option<&Branch> {
        self.list.iter().find(|branch| branch.id == id)
    }

    pub fn name(&self) -> &str {
        self.get(self.current).map_or("at work", |branch| &branch.name)
    }

    /// The branch being compared with the active one.
    pub fn shown(&self) -> Option<&Branch> {
        self.beside.filter(|&id| id != self.current).and_then(|id| self.get(id))
    }

    /// Returns the branches in depth-first order, each with its depth.
    pub fn tree(&self) -> Vec<(usize, &Branch)> {
        fn below<'a>(
            list: &'a [Branch],
            parent: Option<u32>,
            depth: usize,
            tree: &mut Vec<(usize, &'a Branch)>,
        ) {
            for branch in list.iter().filter(|branch| branch.parent == parent) {
                tree.push((depth, branch));
                below(list, Some(branch.id), depth + 1, tree);
            }
        }
        let mut tree = Vec::new();
        below(&self.list, None, 0, &mut tree);
        tree
    }
}

impl OpenDocument {
    /// Forks the active branch, switches to the fork, and shows the original beside it.
    pub(super) fn branch(&mut self) {
        self.begin_branches("First");
        self.leave();
        let id = self.next_branch();
        let made = self.as_branch(id, Some(self.branches.current), format!("Branch {id}"));
        let from = self.branches.current;
        Rc::make_mut(&mut self.branches.list).push(made);
        (self.branches.current, self.branches.beside) = (id, Some(from));
        self.say(format!("Branch {id} begins here. The run so far is kept and shown beside it."));
    }

    /// Compares the run with `scenario`. `names[0]` names this run's branch unless it already has a name, and
    /// `names[1]` names the other branch.
    pub(super) fn compare_with(&mut self, names: [&str; 2], scenario: Scenario) {
        self.begin_branches(names[0]);
        let known = self.branches.list.iter().find(|branch| *branch.scenario == scenario);
        let known = known.map(|branch| branch.id).filter(|&id| id != self.branches.current);
        let id = known.unwrap_or_else(|| {
            let (id, name) = (self.next_branch(), names[1].chars().take(MAX_NAME_CHARS).collect());
            let (scenario, now) = (Rc::new(scenario), self.now);
            let made = Branch { id, parent: None, name, scenario, now, history: History::default() };
            Rc::make_mut(&mut self.branches.list).push(made);
            id
        });
        self.branches.beside = Some(id);
        self.say(format!("{} is shown beside it.", names[1]));
    }

    /// Makes the current run the first branch, if there are no branches yet.
    fn begin_branches(&mut self, name: &str) {
        if self.branches.list.is_empty() {
            let first = self.as_branch(1, None, name.chars().take(MAX_NAME_CHARS).collect());
            self.branches = Branches { list: Rc::new(vec![first]), current: 1, beside: None };
        }
    }

    fn next_branch(&self) -> u32 {
        self.branches.list.iter().map(|branch| branch.id).max().unwrap_or(0) + 1
    }

    fn as_branch(&self, id: u32, parent: Option<u32>, name: String) -> Branch {
        let (scenario, history) = (self.scenario.clone(), self.history().clone());
        Branch { id, parent, name, scenario, now: self.now, history }
    }

    /// Saves the current state into the active branch's entry.
    fn leave(&mut self) {
        let (scenario, history, now) = (self.scenario.clone(), self.history().clone(), self.now);
        let current = self.branches.current;
        for branch in Rc::make_mut(&mut self.branches.list).iter_mut().filter(|branch| branch.id == current) {
            (branch.scenario, branch.history, branch.now) = (scenario.clone(), history.clone(), now);
        }
    }

    /// Switches to another branch, keeping the playhead. If the two are being compared, they swap places.
    pub(super) fn switch(&mut self, id: u32) {
        let Some(to) = self.branches.get(id).filter(|_| id != self.branches.current).cloned() else { return };
        let run = match self.run.edited(&to.scenario) {
            Ok(run) => run,
            Err(bad) => return self.complain(bad),
        };
        self.leave();
        if self.branches.beside == Some(id) {
            self.branches.beside = Some(self.branches.current);
        }
        self.branches.current = id;
        self.playback.playing = false;
        let run = if self.now.at > to.scenario.until { run.until(self.now.at) } else { run };
        self.take(to.scenario, run, true);
        self.remember(to.history);
        self.say(format!("Switched to {}.", to.name));
    }

    pub(super) fn rename_branch(&mut self, id: u32, name: &str) {
        let name: String = name.trim().chars().take(MAX_NAME_CHARS).collect();
        if let Some(branch) = Rc::make_mut(&mut self.branches.list).iter_mut().find(|branch| branch.id == id)
            && !name.is_empty()
        {
            branch.name = name;
        }
    }

    pub(super) fn edit_branch(&mut self, id: u32, scenario: Rc<Scenario>) {
        let current = self.branches.current;
        let list = Rc::make_mut(&mut self.branches.list);
        for branch in list.iter_mut().filter(|branch| branch.id == id && id != current) {
            let before = Moment {
                scenario: std::mem::replace(&mut branch.scenario, scenario.clone()),
                now: branch.now,
            };
            Rc::make_mut(&mut branch.history.past).push(before);
            branch.history.future = Rc::default();
        }
    }

    /// Removes an inactive branch, and moves its children to its parent.
    pub(super) fn drop_branch(&mut self, id: u32) {
        let Some(gone) = self.branches.get(id).filter(|_| id != self.branches.current).cloned() else {
            return;
        };
        let list = Rc::make_mut(&mut self.branches.list);
        list.retain(|branch| branch.id != id);
        list.iter_mut()
            .filter(|branch| branch.parent == Some(id))
            .for_each(|branch| branch.parent = gone.parent);
        self.branches.beside = self.branches.beside.filter(|&beside| beside != id);
        self.say(format!("{} was removed.", gone.name));
    }

    pub(super) fn show_beside(&mut self, id: Option<u32>) {
        self.branches.beside = id;
    }
}
