//! Chooses the clients that all scenes of a step leave out. Servers stay: they count for majorities, and can be crashed.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Focus, Ink};
use lightcone_sim::NodeId;
use lightcone_sim::scenario::{Entry, Target};
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{EventKind, Trace};

use crate::beats::StepBeat;
use crate::lab::{Lab, Selection};
use crate::mentions::Mentions;
use crate::prose::focus_links;
use crate::scene::{Scene, Scenes};

impl Scenes<'_> {
    /// Hides the step's idle clients. If the scene's run differs from the step's own, clients that are busy in it stay
    /// visible.
    pub(crate) fn without_idle_clients(&self, step: usize, mut scene: Scene) -> Scene {
        if scene.ink.has(Ink::LANES) {
            return scene;
        }

        if self.idle_clients.borrow().get(&step).is_none() {
            // `find_idle_clients` builds scenes, which call this function again. The empty entry ends that recursion.
            self.idle_clients.borrow_mut().insert(step, Vec::new());
            let idle = self.find_idle_clients(step).unwrap_or_default();
            self.idle_clients.borrow_mut().insert(step, idle);
        }

        let mut idle = self.idle_clients.borrow().get(&step).cloned().unwrap_or_default();
        if !idle.is_empty() && scene.run.scenario() != self.lab.scenario_of(step) {
            let busy = self.busy_nodes(step, &scene);
            idle.retain(|client| !busy.contains(client));
        }
        scene.view.hidden_nodes = idle.into_iter().collect();
        scene
    }

    fn find_idle_clients(&self, step: usize) -> Option<Vec<NodeId>> {
        let of = self.lab.steps.get(step).filter(|_| !needs_all_lanes(self.lab, step))?;
        let text = Mentions::at_opening(of);
        let later_text = Mentions::after_answer(of);
        if text.has_clients() || later_text.has_clients() {
            return None;
        }

        let opening = self.at(step, StepBeat::Tell).ok()?;
        let mut busy = self.busy_nodes(step, &opening);
        for subjects in of.prose.iter().chain(&of.after).flat_map(focus_links) {
            let focus = Focus { on: self.link_subjects(step, subjects), ..opening.view.focus.clone()? };
            let anywhere = || nodes_in(&opening, &Focus { from: None, to: None, ..focus.clone() });
            busy.extend(nodes_in(&opening, &focus).or_else(anywhere)?);
        }

        let names = &opening.run.scenario().names;
        let is_named =
            |node: &NodeId, text: &Mentions| text.has_name(names.get(node).unwrap_or(&node.to_string()));
        let clients = opening.run.trace().nodes().iter().filter(|node| node.is_client());
        let idle: Vec<NodeId> =
            clients.filter(|node| !busy.contains(node) && !is_named(node, &text)).collect();

        // Hide no client if the text after the answer names an idle one. Keeping just that client's lane would give the
        // answer away.
        if idle.is_empty() || idle.iter().any(|node| is_named(node, &later_text)) {
            return None;
        }
        let later =
            of.beats().into_iter().filter(|&beat| beat != StepBeat::Tell).map(|beat| self.at(step, beat));
        for scene in later.chain([self.opening(step, self.lab.scenario_of(step), false)]) {
            if self.busy_nodes(step, &scene.ok()?).iter().any(|node| idle.contains(node)) {
                return None;
            }
        }
        Some(idle)
    }

    /// The nodes that a scene's focus, selection, state or added script entries are about.
    fn busy_nodes(&self, step: usize, scene: &Scene) -> Set<NodeId> {
        let trace = scene.run.trace();
        let is_diagram = scene.illustration.is_none() && scene.question.is_none();
        let focus = scene.view.focus.as_ref().filter(|_| is_diagram);
        let Some(mut busy) = focus.and_then(|focus| nodes_in(scene, focus)) else {
            return trace.nodes().iter().collect();
        };

        busy.extend(scene.nodes_of_headings());
        if let Some(Selection::Event(id)) = scene.select {
            busy.insert(id.node);
        }
        let given = &self.lab.scenario_of(step).script;
        let added = scene.run.scenario().script.iter().filter(|entry| !given.contains(entry));
        busy.extend(added.flat_map(|entry| touched_nodes(trace, entry)));
        busy.extend(trace.nodes().iter().filter(|&node| node.is_client() && shows_state(scene, node)));
        busy
    }
}

/// Whether the reader may use any client, or the picture is about all nodes.
fn needs_all_lanes(lab: &Lab, step: usize) -> bool {
    let of = &lab.steps[step];
    let takes_clients = |kind: &&str| ["op", "load", "partition"].contains(kind);
    of.task.is_some()
        && lab.tools(step).is_none_or(|tools| tools.iter().flat_map(|it| it.kinds).any(takes_clients))
        || of.exercise.is_some()
        || of.look.clocks.as_deref().is_some_and(|clocks| !["none", "lamport"].contains(&clocks))
        || !of.look.is_space_time()
}

fn nodes_in(scene: &Scene, focus: &Focus) -> Option<Set<NodeId>> {
    let trace = scene.run.trace();
    let marks = find(&*scene.run, focus).ok()?;

    // A partition has an event on every lane, so ignore those events. Include the clients of one of its sides only if
    // that side has no server.
    let is_own = |&id: &_| {
        trace
            .event(id)
            .is_some_and(|it| !matches!(it.kind, EventKind::Boot | EventKind::Cut | EventKind::Heal))
    };
    let mut nodes: Set<NodeId> = marks.events.iter().copied().filter(is_own).map(|id| id.node).collect();
    let end = focus.to.unwrap_or(marks.span.1);
    for entry in scene.run.scenario().script.iter().filter(|entry| entry.at <= end) {
        match entry.action.target() {
            Target::Groups(sides, _) => nodes
                .extend(sides.into_iter().filter(|side| side.iter().all(|node| node.is_client())).flatten()),
            Target::Client(..) | Target::Message(_) | Target::Copy(_) => {}
            _ => nodes.extend(touched_nodes(trace, entry)),
        }
    }

    nodes.extend(marks.ops.iter().map(|op| op.client));
    nodes.extend(marks.messages.iter().filter_map(|&id| Some([id.node, trace.message(id)?.to])).flatten());
    Some(nodes)
}

fn touched_nodes(trace: &Trace, entry: &Entry) -> Vec<NodeId> {
    match entry.action.target() {
        Target::Node(node)
        | Target::NodeUntil(node, _)
        | Target::Machine(node)
        | Target::Clock(node)
        | Target::Client(node, _) => vec![node],
        Target::Activation(event) => vec![event.node],
        Target::Links(from, to) => from.into_iter().chain(to).collect(),
        Target::Message(id) | Target::Copy(id) => {
            vec![id.node, trace.message(id).map_or(id.node, |it| it.to)]
        }
        _ => Vec::new(),
    }
}

/// Whether the scene's list of state to show names one of the node's state pictures or fields, or the clock.
fn shows_state(scene: &Scene, node: NodeId) -> bool {
    let is_named = |name: &str| scene.view.state.iter().flatten().any(|it| it == name);
    let view = scene.run.node(node, scene.playhead).and_then(|it| it.view).unwrap_or_default();
    is_named("clock")
        || scene.run.simulation().pictures(node, scene.playhead).iter().any(|it| is_named(it.name))
        || view.fields.iter().any(|it| is_named(it.name))
}
