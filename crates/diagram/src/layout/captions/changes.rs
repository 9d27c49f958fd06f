//! Labels for changes on a lane: roles and epochs, crashes and recoveries.

use lightcone_sim::ids::{EventId, NodeId, TimerId};
use lightcone_sim::order::Key;
use lightcone_sim::protocol::Weight;
use lightcone_sim::time::Ns;
use lightcone_sim::trace::{Cause, EventKind, EventRecord, Instant, Lane};

use crate::base::palette::hue;
use crate::base::place::{PlacedText, at};
use crate::base::scene::Target;
use crate::base::view::Flow;
use crate::content::names::abbreviation;
use crate::content::titles::lost_its_disk;
use crate::layout::captions::whole::Owner;
use crate::layout::captions::writer::{CROSSINGS, Writer};
use crate::layout::event_layout::events_between;
use crate::layout::labels::{Caption, CaptionTarget};
use crate::layout::proposals::by;

struct EventCaption {
    lane: usize,
    id: EventId,
    /// Lower ranks are placed first.
    rank: u8,
    contents: Vec<String>,
    /// The position along the lane up to which the label applies.
    until: f64,
    from: Instant,
    hue: Option<u8>,
    class: &'static str,
}

impl Writer<'_> {
    /// False if a node has fields, and none of them is on disk.
    fn keeps_state(&self, node: NodeId, at: Ns) -> bool {
        let view = self.session.node(node, Key::end_of(at)).and_then(|node| node.view).unwrap_or_default();
        view.fields.is_empty() || !view.log.is_empty() || view.fields.iter().any(|field| field.durable)
    }

    /// Labels role and epoch changes, crashes, recoveries and writes to slow disks.
    pub fn events(&mut self) {
        let trace = self.session.trace();
        let mut words = Vec::new();
        for (lane, (node, line)) in trace.lanes().enumerate() {
            for index in events_between(&self.layout.event_layout, lane, self.span) {
                let Some(event) = line.events.get(index as usize - 1) else { continue };
                let is_back = event.kind == EventKind::Recover;
                words.push(EventCaption {
                    lane,
                    id: EventId { node, index },
                    rank: 0,
                    contents: match event.kind {
                        EventKind::Crash => vec!["crash".to_owned()],
                        EventKind::Amnesia => vec!["crash, disk lost".to_owned()],
                        EventKind::Recover if lost_its_disk(trace, lane, index) => {
                            vec!["back, disk empty".to_owned()]
                        }
                        EventKind::Recover if !self.keeps_state(node, event.at()) => {
                            vec!["restart".to_owned()]
                        }
                        EventKind::Recover => vec!["back, disk kept".to_owned()],
                        EventKind::Pause => vec!["paused".to_owned()],
                        EventKind::SlowDisk => vec!["slow disk".to_owned()],
                        _ => continue,
                    },
                    until: f64::INFINITY,
                    from: event.key.instant(),
                    hue: None,
                    class: if is_back { "back-word" } else { "fault-word" },
                });
            }
            // The writes of one step share a label.
            for writes in line.writes.chunk_by(|one, next| one.step == next.step) {
                let (id, over) = (EventId { node, index: writes[0].event }, writes[writes.len() - 1].over);
                let Some(event) = trace.event(id).filter(|_| self.event_here(id).is_some()) else { continue };
                words.push(EventCaption {
                    lane,
                    id,
                    rank: 2,
                    contents: vec!["writes to disk".to_owned(), "disk".to_owned()],
                    until: self.layout.event_layout.event(lane, over).unwrap_or(f64::INFINITY),
                    from: event.key.instant(),
                    hue: None,
                    class: "role-word",
                });
            }
            for place in 1..line.statuses.len() {
                let index = line.statuses[place].0;
                let id = EventId { node, index };
                let Some(event) = line.events.get(index as usize - 1) else { continue };
                if self.event_here(id).is_some() {
                    words.extend(self.role((lane, id), line, place, event));
                }
            }
        }
        words.sort_by_key(|word| (word.rank, word.from));
        for word in words {
            self.word(word);
        }
    }

    /// Labels a scene's clock changes and slowdowns, and the timers that its focus names. A lane has each label once.
    pub fn causes(&mut self) {
        let (layout, session) = (self.layout, self.session);
        let Some(focus) = &layout.folds.focus else { return };
        for (lane, (node, line)) in session.trace().lanes().enumerate() {
            let mut written = Vec::new();
            for index in events_between(&layout.event_layout, lane, self.span) {
                let (id, event) = (EventId { node, index }, &line.events[index as usize - 1]);
                let text = match (event.kind, event.cause) {
                    (EventKind::Clock, _) => Some("clock changed".to_owned()),
                    (EventKind::Slow, _) => Some("slows down".to_owned()),
                    (_, Cause::Timer(seq)) if focus.timers.contains(&id) => {
                        session.timer(TimerId { node, seq })
                    }
                    _ => None,
                };
                let Some(text) = text.filter(|text| !written.contains(text)) else { continue };
                written.push(text.clone());
                self.word(EventCaption {
                    lane,
                    id,
                    rank: 0,
                    contents: vec![text],
                    until: f64::INFINITY,
                    from: event.key.instant(),
                    hue: None,
                    class: "back-word",
                });
            }
        }
    }

    /// The label for a change of role or epoch, with shorter fallbacks.
    fn role(
        &self,
        (lane, id): (usize, EventId),
        line: &Lane,
        place: usize,
        event: &EventRecord,
    ) -> Option<EventCaption> {
        // Do not label a client's return to a role without an epoch: the end of its bar already shows that.
        let after = line.statuses[place].1.filter(|after| !id.node.is_client() || after.epoch.is_some())?;
        let whole = self.session.role_words(after);
        let epoch = &whole[after.role.len()..];
        let short = abbreviation(after.role);
        let is_same = line.statuses[place - 1].1.is_some_and(|before| before.role == after.role);
        // With a focus, label a follower's epoch change only if the focus explicitly names that change.
        let follows = is_same && after.weight == Weight::Thin && event.kind != EventKind::Timer;
        if follows && self.layout.folds.focus.as_ref().is_some_and(|focus| !focus.roles.contains(&id)) {
            return None;
        }
        let mut contents = vec![whole.clone()];
        if !is_same {
            contents.push(after.role.to_owned());
        }
        // With a focus, do not abbreviate: the lane's head shows the full role.
        let is_short = self.layout.folds.focus.is_none();
        contents.extend(is_short.then(|| [&short, epoch].concat()));
        if !is_same {
            contents.extend(is_short.then_some(short));
        } else if self.flow() == Flow::LeftToRight && !epoch.is_empty() {
            contents.push(epoch.trim().to_owned());
        }
        let is_known = |index: u32| {
            line.events.get(index as usize - 1).is_some_and(|next| self.is_known(next.key.instant()))
        };
        let next = line.statuses.get(place + 1).filter(|&&(index, _)| is_known(index));
        // If two changes share a position, label only the later one.
        let mark = |index| self.layout.event_layout.event(lane, index);
        if next.is_some_and(|&(index, _)| mark(index) == mark(id.index)) {
            return None;
        }
        let until = next.and_then(|&(index, _)| mark(index));
        Some(EventCaption {
            lane,
            id,
            rank: if is_same { 2 } else { 1 },
            contents,
            until: until.unwrap_or(f64::INFINITY),
            from: event.key.instant(),
            hue: after.epoch.map(hue),
            class: "role-word",
        })
    }

    fn word(&mut self, word: EventCaption) {
        let Some((lane, x)) = self.event_here(word.id) else { return };
        let Some(across) = self.layout.lanes.across_at(lane) else { return };
        let flow = self.flow();
        let count = word.contents.len();
        let caption = Caption {
            key: format!("{}-{}", word.class, word.id),
            class: word.class,
            hue: word.hue,
            target: Some(Target::Event(word.id)),
            words: PlacedText::unplaced(&*word.contents[0], self.text, true),
            leader: None,
            block: None,
            from: word.from,
            about: CaptionTarget::Event(word.lane, word.id),
        };
        if self.session.trace().is_sketch()
            && self.place_whole(&caption, Owner::Event(flow.xy(at(x, across))))
        {
            return;
        }
        for step in 0..count * 2 {
            // If time runs left to right, move the label farther away before shortening it. If time runs down, shorten
            // the label before rotating it.
            let (content, place) = match flow {
                Flow::LeftToRight => (step / 2, step % 2),
                Flow::TopToBottom => (step % count, step / count),
            };
            let bold = PlacedText::unplaced(&*word.contents[content], self.text, true);
            let [near, far] = by(flow, x, across, &bold);
            let mut places = if place == 0 { near } else { far };
            places.retain(|words| flow.place(words.x, words.y).along <= word.until.max(x + self.text));
            if let Some(words) = self.occupancy.place(places, CROSSINGS) {
                return self.add(Caption { words, ..caption });
            }
        }
    }
}
