//! A slide that still lacks its figure, and the parts of its scene that it can do without.

use lightcone_diagram::focus::{Marks, find, split_remark};
use lightcone_diagram::{Focus, Ink, Selected, Stamps};
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_labs::sentences;
use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::order::Key;
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::Cause;
use lightcone_sim::{Action, NodeId, Ns, Session};

use super::words;

/// The number of a node's latest events that `last_event` searches, and the most messages that it keeps in focus.
const MAX_LATEST_EVENTS: usize = 4;
/// Up to this many lanes fit a slide easily, so `needless` hides none of them.
const FEW_LANES: usize = 4;

#[derive(Clone)]
pub(super) struct Draft {
    pub slide: Slide,
    pub screen: Screen,
    pub now: Key,
    /// Whether the slide's words describe only its last event. If the scene is too full, such a slide may omit earlier
    /// events.
    pub tells_last_event: bool,
    /// The message that the last event handled.
    pub message: Option<MsgId>,
    /// Whether the text may lose its last sentences, which the notes have too.
    pub may_shorten: bool,
}

impl Draft {
    pub fn new(slide: Slide, screen: Screen, now: Key) -> Draft {
        Draft { slide, screen, now, tells_last_event: false, message: None, may_shorten: false }
    }

    /// The same slide without its last sentence. Its last paragraph keeps at least one.
    pub fn shortened(&self) -> Option<Draft> {
        let mut draft = self.clone();
        let paragraph = draft.slide.text.last_mut().filter(|_| self.may_shorten)?;
        let rest = sentences(paragraph).split_last()?.1.concat();
        rest.trim_end().clone_into(paragraph);
        (!rest.is_empty()).then_some(draft)
    }

    /// Cuts the scene into `count` spans with equally many events. Returns `None` if it has too few.
    pub fn parts(&self, run: &dyn Session, count: usize) -> Option<Vec<Draft>> {
        let focus = self.screen.picture.view.focus.as_ref()?;
        let events = marks(run, &self.screen)?.events;
        let times: Set<Ns> = events.iter().filter_map(|&id| Some(run.trace().event(id)?.at())).collect();
        let span = focus.from.unwrap_or_default()..self.now.at;
        let times: Vec<Ns> = times.into_iter().filter(|at| span.contains(at)).collect();
        if times.len() < count {
            return None;
        }

        let cut = |index: usize| (1..count).contains(&index).then(|| times[times.len() * index / count]);
        let part = |index: usize| {
            let mut part = self.clone();
            let to = cut(index + 1);
            part.screen.picture.view.focus =
                Some(narrowed(run, focus, cut(index).or(focus.from), to.or(focus.to)));
            if let Some(to) = to {
                part.now = Key::end_of(to);
                part.screen.selected = None;
            }
            if let Some(from) = cut(index).filter(|_| self.tells_last_event) {
                part.slide
                    .omitted
                    .push(format!("events before {}", words::describe_moment(run, Key::end_of(from))));
            }
            part
        };
        let first = if self.tells_last_event { count - 1 } else { 0 };
        Some((first..count).map(part).collect())
    }

    /// The same slide with only its last event in focus, and the latest messages of that event's node. `None` for a
    /// sketch, which needs all its marks.
    pub fn last_event(&self, run: &dyn Session) -> Option<Draft> {
        let trace = run.trace();
        let last = trace.last_event(self.now).filter(|_| self.tells_last_event && !trace.is_sketch())?;
        let events = (1..=last.index).rev().take(MAX_LATEST_EVENTS).map(|index| EventId { index, ..last });
        let messages = events.flat_map(|id| {
            trace.received_at(id).chain(trace.sends(id).map(move |seq| MsgId::new(id.node, seq)))
        });
        let on =
            messages.take(MAX_LATEST_EVENTS).map(|id| id.to_string()).chain([last.to_string()]).collect();

        let mut draft = self.clone();
        draft.screen.picture.view.focus = Some(Focus { on, from: None, to: Some(self.now.at) });
        draft.slide.omitted.push("other events".to_owned());
        Some(draft)
    }

    /// Adds the slide's moment and message to the focus that several slides share. Otherwise that focus would omit
    /// routine traffic, such as a heartbeat, even on the slide that is about it.
    pub fn include_in(&self, run: &dyn Session, screen: &mut Screen) {
        let Some(focus) =
            screen.picture.view.focus.as_mut().filter(|focus| self.tells_last_event && !focus.on.is_empty())
        else {
            return;
        };
        let on =
            self.message.iter().map(MsgId::to_string).chain([format!("at {}ns", self.now.at.0)]).collect();
        let own = narrowed(run, &Focus { on, ..*focus }, focus.from, focus.to);
        focus.on.extend(own.on);
    }
}

/// Narrows `focus` to the time range `from..to`, and keeps the subjects that occur in it. A subject loses its remark if
/// it has already occurred before `from`.
pub(super) fn narrowed(run: &dyn Session, focus: &Focus, from: Option<Ns>, to: Option<Ns>) -> Focus {
    let occurs =
        |subject: &str, from, to| find(run, &Focus { on: vec![subject.to_owned()], from, to }).is_ok();
    let keep = |whole: &String| {
        let (bare, remark) = split_remark(whole);
        let is_told = remark.is_some() && from > focus.from && occurs(whole, focus.from, from);
        let subject = if is_told { bare } else { whole };
        occurs(subject, from, to).then(|| subject.to_owned())
    };
    Focus { on: focus.on.iter().filter_map(keep).collect(), from, to }
}

/// The marks in focus, if the screen shows the diagram and has a focus.
fn marks(run: &dyn Session, screen: &Screen) -> Option<Marks> {
    let focus = screen.picture.view.focus.as_ref().filter(|_| screen.is_diagram(run))?;
    find(run, focus).or_else(|_| find(run, &narrowed(run, focus, focus.from, focus.to))).ok()
}

/// The lanes that have nothing in focus, and that no slide names.
#[derive(Default)]
pub(super) struct IdleLanes {
    /// Clients, then the servers in the most common role, then the others, such as a leader or a crashed server.
    nodes: Vec<NodeId>,
    /// The index in `nodes` at which each of these three kinds ends.
    ends: [usize; 3],
}

impl IdleLanes {
    pub fn of(run: &dyn Session, screen: &Screen, drafts: &[Draft]) -> IdleLanes {
        let (Some(marks), Some(last)) = (marks(run, screen), drafts.last()) else {
            return IdleLanes::default();
        };
        let busy = busy_nodes(run, &marks, drafts);
        let trace = run.trace();
        let is_idle =
            |node: &NodeId| !busy.contains(node) && !screen.picture.view.hidden_nodes.contains(node);
        let mut nodes: Vec<NodeId> = trace.nodes().iter().filter(is_idle).collect();

        let role = |node| trace.status(node, last.now).map(|status| status.role);
        let roles: Vec<_> = trace.nodes().iter().filter(|node| !node.is_client()).map(role).collect();
        let common = roles.iter().max_by_key(|&own| roles.iter().filter(|&other| other == own).count());
        let kind =
            |node: &NodeId| if node.is_client() { 0 } else { 1 + u8::from(Some(&role(*node)) != common) };
        nodes.reverse();
        nodes.sort_by_key(kind);
        IdleLanes { ends: [0, 1, 2].map(|last| nodes.partition_point(|node| kind(node) <= last)), nodes }
    }

    /// The idle clients to hide even if their lanes would fit, so that the servers get more space. Only a scene that an
    /// author has set up hides any.
    pub fn needless(&self, run: &dyn Session, draft: &Draft) -> &[NodeId] {
        let clients = &self.nodes[..self.ends[0]];
        let view = &draft.screen.picture.view;
        let lanes = run.trace().nodes().iter().filter(|node| !view.hidden_nodes.contains(node)).count();

        let is_scene =
            !draft.tells_last_event && !draft.screen.shows_board && draft.screen.question.is_none();
        let is_shown = |name: &str| view.state.as_ref().is_none_or(|state| state.iter().any(|it| it == name));
        let have_state = view.stamps == Stamps::Vector
            || clients.iter().any(|&client| {
                run.simulation().pictures(client, draft.now).iter().any(|it| is_shown(it.name))
            });
        let are_wanted = have_state || draft.screen.ink.has(Ink::LANES);
        if is_scene && lanes > FEW_LANES && !are_wanted { clients } else { &[] }
    }

    /// Three sets of lanes to hide, each including the one before: the clients, also the servers in the most common
    /// role, and all idle lanes.
    pub fn choices(&self) -> [&[NodeId]; 3] {
        self.ends.map(|end| &self.nodes[..end])
    }
}

fn busy_nodes(run: &dyn Session, marks: &Marks, drafts: &[Draft]) -> Set<NodeId> {
    let trace = run.trace();
    let ends = |id: MsgId| trace.message(id).map(|record| record.to).into_iter().chain([id.node]);
    let mut busy: Set<NodeId> = marks.messages.iter().copied().flat_map(ends).collect();
    busy.extend(marks.ops.iter().map(|op| op.client));

    // A partition has an event on every lane, but one lane of each side is enough to show it.
    let mut partitions = Vec::new();
    for entry in run.scenario().script.iter().filter(|entry| marks.entries.contains(&entry.id)) {
        if let Action::Partition { groups, .. } = &entry.action {
            partitions.push(Cause::Entry(entry.id));
            busy.extend(groups.iter().filter_map(|side| side.iter().min().copied()));
        }
    }
    let is_own = |id: &&EventId| trace.event(**id).is_some_and(|event| !partitions.contains(&event.cause));
    busy.extend(marks.events.iter().filter(is_own).map(|id| id.node));

    for draft in drafts {
        busy.extend(words::named_nodes(run, &draft.slide));
        match draft.screen.selected {
            Some(Selected::Event(id)) => busy.extend([id.node]),
            Some(Selected::Message(id)) => busy.extend(ends(id)),
            None => {}
        }
    }
    busy
}
