//! Looks for subjects within a span of a run.

use lightcone_sim::ids::{EventId, MsgId};
use lightcone_sim::scenario::{Entry, KINDS, Target};
use lightcone_sim::sorted::Set;
use lightcone_sim::trace::{Cause, EventKind, EventRecord, MessageRecord, Trace};
use lightcone_sim::{Action, NodeId, Ns, Session};

use crate::base::view::Focus;
use crate::content::flights::ending;
use crate::content::focus::Marks;
use crate::content::focus::label::has_label;
use crate::content::focus::phases::phases;
use crate::content::focus::subject::{FORMS, Filter, Subject};

pub(super) struct Search<'a> {
    pub session: &'a dyn Session,
    pub trace: &'a Trace,
    pub from: Ns,
    pub to: Ns,
    pub marks: Marks,
    /// The times of the first and the last mark.
    pub span: Option<(Ns, Ns)>,
}

impl<'a> Search<'a> {
    pub fn new(session: &'a dyn Session, focus: &Focus) -> Search<'a> {
        let trace = session.trace();
        let to = focus.to.map_or(trace.reached(), |to| to.min(trace.reached()));
        let from = focus.from.unwrap_or(Ns::ZERO).min(to);
        Search { session, trace, from, to, marks: Marks::default(), span: None }
    }

    pub fn finish(self) -> Marks {
        let mut phases = phases(self.session, self.marks.messages.iter().copied());
        phases.retain(|phase| !phase.label.is_empty());
        Marks { span: self.span.unwrap_or((self.to, self.to)), phases, stays: self.stays(), ..self.marks }
    }

    /// Adds the marks that match a subject, or returns an error message if none do.
    pub fn add(&mut self, subject: &Subject<'_>) -> Result<(), String> {
        let of = |node: Option<NodeId>, id: EventId| node.is_none_or(|node| node == id.node);
        match *subject {
            Subject::Event(id) => self.add_named(Some(id), "the run has no such event"),
            Subject::Sent(id) => self.add_named(self.trace.sender(id), "the run has no such message"),
            Subject::Got(id) => self.add_named(self.handler(id), "no event handles this message"),
            Subject::Message(id) => {
                let record = self.trace.message(id).ok_or("the run has no such message")?;
                if !self.meets(record) {
                    return Err(format!(
                        "it is sent at {}, and not under way {}",
                        record.sent.0,
                        self.when()
                    ));
                }
                self.add_message(id);
                Ok(())
            }
            Subject::Messages(filter) => self.add_kind(filter),
            Subject::Entries(kind, node) if KINDS.contains(&kind) => self.add_entries(kind, Some(node)),
            Subject::Entries(kind, node) => {
                Err(format!("`{kind}` is no kind of script entry. For messages, write `{kind} from {node}`"))
            }
            Subject::Calls(client, words) => self.add_calls(client, words),
            Subject::Violations(name) => self.add_violations(name),
            Subject::Timers(node) => {
                let fired = self.events(|id, event| of(node, id) && event.kind == EventKind::Timer);
                self.marks.timers.extend(fired.iter().copied());
                self.add_events(&fired, "no such timer fires")
            }
            Subject::Roles(node) => {
                let changes = self.events(|id, _| of(node, id) && self.changes_role(id));
                self.marks.roles.extend(changes.iter().copied());
                self.add_events(&changes, "no such change of role happens")
            }
            Subject::Headlines(node, words) => self.add_headlines(node, words),
            Subject::Moment(at) if self.holds(at) => {
                self.reach(at);
                Ok(())
            }
            Subject::Moment(_) => Err(format!("this time is not {}", self.when())),
            Subject::All => {
                self.add_all();
                self.span.map(|_| ()).ok_or_else(|| format!("only routine happens {}", self.when()))
            }
        }
    }

    /// The earliest event of a subject within the span.
    pub fn first_event(mut self, subject: &Subject<'_>) -> Result<EventId, String> {
        self.add(subject)?;
        let first = self.events(|id, _| self.marks.events.contains(&id)).first().copied();
        first.ok_or_else(|| format!("a remark stands at an event, and this subject has none {}", self.when()))
    }

    pub fn when(&self) -> String {
        format!("from {} to {}", self.from, self.to)
    }

    pub fn holds(&self, at: Ns) -> bool {
        (self.from..=self.to).contains(&at)
    }

    /// Whether a message is in flight at any time within the span.
    pub fn meets(&self, record: &MessageRecord) -> bool {
        self.holds(record.sent.0) || record.sent.0 < self.from && ending(record).0.0 > self.from
    }

    /// The events of the span that satisfy `holds`, in order.
    pub fn events(&self, holds: impl Fn(EventId, &EventRecord) -> bool) -> Vec<EventId> {
        let order = self.trace.order();
        let first = order.partition_point(|&id| self.time(id) < self.from);
        let within = order[first..].iter().copied().take_while(|&id| self.time(id) <= self.to);
        within.filter(|&id| self.trace.event(id).is_some_and(|event| holds(id, event))).collect()
    }

    pub fn messages(&self) -> impl Iterator<Item = (MsgId, &'a MessageRecord)> {
        self.trace.messages().filter(|(_, record)| self.meets(record))
    }

    pub fn time(&self, id: EventId) -> Ns {
        self.trace.event(id).map_or(Ns::NEVER, EventRecord::at)
    }

    pub fn handler(&self, id: MsgId) -> Option<EventId> {
        let record = self.trace.message(id).filter(|record| record.fate.event > 0)?;
        Some(EventId { node: record.to, index: record.fate.event })
    }

    pub fn is_routine(&self, id: MsgId) -> bool {
        self.session.message(id).is_none_or(|content| content.routine)
    }

    /// Whether the node's role or epoch changes at this event. The initial status does not count.
    pub fn changes_role(&self, id: EventId) -> bool {
        let statuses = self.trace.lane(id.node).map_or(&[][..], |lane| &lane.statuses);
        let index = statuses.binary_search_by_key(&id.index, |&(from, _)| from);
        index.is_ok_and(|index| index > 0 && statuses[index].1.is_some())
    }

    pub fn reach(&mut self, at: Ns) {
        let (first, last) = self.span.unwrap_or((at, at));
        self.span = Some((first.min(at), last.max(at)));
    }

    /// Adds an event, unless it happens after the span.
    pub fn add_event(&mut self, id: EventId) {
        if self.time(id) <= self.to {
            self.marks.events.insert(id);
            self.reach(self.time(id));
        }
    }

    /// Adds a message and its send and receive events, unless it is sent after the span.
    pub fn add_message(&mut self, id: MsgId) {
        let Some(record) = self.trace.message(id).filter(|record| record.sent.0 <= self.to) else { return };
        self.marks.messages.insert(id);
        self.reach(if record.is_held() { record.sent.0 } else { ending(record).0.0.min(self.to) });
        for end in [self.trace.sender(id), self.handler(id)].into_iter().flatten() {
            self.add_event(end);
        }
    }

    fn add_named(&mut self, id: Option<EventId>, missing: &str) -> Result<(), String> {
        let id = id.filter(|&id| self.trace.event(id).is_some()).ok_or(missing)?;
        if !self.holds(self.time(id)) {
            return Err(format!("it happens at {}, not {}", self.time(id), self.when()));
        }
        self.add_event(id);
        Ok(())
    }

    pub fn add_events(&mut self, events: &[EventId], missing: &str) -> Result<(), String> {
        events.iter().for_each(|&id| self.add_event(id));
        if events.is_empty() { Err(format!("{missing} {}", self.when())) } else { Ok(()) }
    }

    /// Adds the messages that match `filter`. If the filter is just the name of a kind of script entry, tries those
    /// entries first.
    fn add_kind(&mut self, filter: Filter<'_>) -> Result<(), String> {
        let Filter { kind, label, from, to } = filter;
        let is_entry = KINDS.contains(&kind) && label.is_empty() && from.or(to).is_none();
        let entries = is_entry.then(|| self.add_entries(kind, None));
        if entries == Some(Ok(())) {
            return Ok(());
        }
        let (mut found, mut others) = (Vec::new(), Set::new());
        for (id, record) in self.messages() {
            let on_link = from.is_none_or(|from| from == id.node) && to.is_none_or(|to| to == record.to);
            let Some(content) = on_link.then(|| self.session.message(id)).flatten() else { continue };
            if (kind.is_empty() || content.kind.eq_ignore_ascii_case(kind))
                && has_label(self.session, id, label)
            {
                found.push((id, content.routine));
            } else if others.len() < 16 {
                let quoted = format!("\"{}\"", content.label);
                others.insert(if label.is_empty() { content.kind.to_owned() } else { quoted });
            }
        }
        if found.is_empty() {
            let others: Vec<String> = others.into_iter().collect();
            let hint =
                if others.is_empty() { String::new() } else { format!(", only {}", others.join(", ")) };
            return entries
                .unwrap_or(Err(format!("no such message is under way {}{hint}. {FORMS}", self.when())));
        }
        // Include routine messages only if the filter has a label, or nothing else matches.
        let with_routine = !label.is_empty() || found.iter().all(|&(_, routine)| routine);
        for (id, _) in found.into_iter().filter(|&(_, routine)| with_routine || !routine) {
            self.add_message(id);
        }
        Ok(())
    }

    /// Adds the script entries and random faults of a kind.
    fn add_entries(&mut self, kind: &str, node: Option<NodeId>) -> Result<(), String> {
        let is_kind = |name: &str| {
            name == kind
                || matches!((kind, name), ("crash", "crash-inside" | "amnesia") | ("delay", "deliver"))
        };
        let mut is_found = false;
        for entry in &self.session.scenario().script {
            if is_kind(entry.action.name()) && node.is_none_or(|node| entry.action.target().concerns(node)) {
                is_found |= self.add_entry(entry);
            }
        }
        let by_chance = self.events(|id, event| {
            event.cause == Cause::Chance
                && is_kind(event.kind.name())
                && node.is_none_or(|node| node == id.node)
        });
        let added = self.add_events(&by_chance, "no such entry of the script acts");
        if is_found { Ok(()) } else { added }
    }

    /// Adds a script entry and the events and messages that it affects. Returns false if it has no effect within the
    /// span.
    pub fn add_entry(&mut self, entry: &Entry) -> bool {
        let mut events = self.events(|_, event| event.cause == Cause::Entry(entry.id));
        let mut acts = false;
        match entry.action.target() {
            Target::Message(id) | Target::Copy(id) => {
                let forms =
                    self.messages().map(|(form, _)| form).filter(|form| form.original() == id.original());
                for form in forms.collect::<Vec<_>>() {
                    acts = true;
                    self.add_message(form);
                }
            }
            Target::Activation(id) | Target::Remark(id) => {
                events.extend(self.holds(self.time(id)).then_some(id))
            }
            _ if self.holds(entry.at) => {
                acts = true;
                self.reach(entry.at);
                if let Action::Load { until: Some(until), .. } = entry.action {
                    self.reach(until.min(self.to));
                }
            }
            // A cut or load that began earlier counts if it is still active, but does not widen the focus.
            _ => {
                let cuts = self.trace.cuts().iter().filter(|cut| cut.entry == entry.id);
                acts = cuts.into_iter().any(|cut| cut.from.0 <= self.to && cut.to.0 >= self.from);
                if let Action::Load { until, .. } = entry.action {
                    acts = entry.at <= self.to && until.is_none_or(|until| until >= self.from);
                }
            }
        }
        if !acts && events.is_empty() {
            return false;
        }
        events.iter().for_each(|&id| self.add_event(id));
        if matches!(entry.action, Action::Op { .. }) {
            let called = |op: &&lightcone_sim::trace::OpRecord| {
                events.contains(&EventId { node: op.id.client, index: op.invoked })
            };
            self.marks.ops.extend(self.trace.ops().filter(called).map(|op| op.id));
        }
        self.marks.entries.insert(entry.id);
        true
    }
}
