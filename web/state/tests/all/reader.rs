//! A reader in front of one document, who presses and reads.

use std::rc::Rc;

use lightcone_formats::link::Document;
use lightcone_sim::session::{Condition, Pending, PendingItem};
use lightcone_sim::{Action, NodeId};
use lightcone_web_state::doc::{DocumentAction, Intervention, OpenDocument};
use lightcone_web_state::run::{Clock, protocol};
use lightcone_web_state::store::Reducer;
use lightcone_web_state::view_state::ViewState;
use lightcone_web_state::{gesture, link, opening, words};

pub const A: NodeId = NodeId::server(0);
pub const B: NodeId = NodeId::server(1);
pub const C: NodeId = NodeId::server(2);
pub const D: NodeId = NodeId::server(3);
pub const E: NodeId = NodeId::server(4);

pub struct Reader {
    pub doc: Rc<OpenDocument>,
    pub view_state: ViewState,
}

impl Reader {
    pub fn at(address: &str) -> Reader {
        Reader::of(&link::from_link(address).unwrap())
    }

    pub fn of_file(file: &serde_json::Value) -> Reader {
        Reader::of(&link::from_file(&file.to_string()).unwrap())
    }

    /// Opens a scenario or a link of the outside test data.
    pub fn of_finding(name: &str) -> Option<Reader> {
        let text = std::fs::read_to_string(lightcone_test_data::find(&format!("findings/{name}"))?).unwrap();
        Some(if name.ends_with(".link") {
            Reader::at(text.trim())
        } else {
            Reader::of(&link::from_file(&text).unwrap())
        })
    }

    pub fn of_example(name: &str, title: &str) -> Reader {
        let examples = (protocol(name).unwrap().info.examples)();
        Reader::of(&examples.into_iter().find(|example| example.0 == title).unwrap().1.into())
    }

    /// The wall clock stands still, so every run is computed in one slice.
    fn of(document: &Document) -> Reader {
        Reader::with_clock(document, || 0.0)
    }

    pub fn with_clock(document: &Document, clock: Clock) -> Reader {
        let (doc, view_state) = opening::start(1, document, clock, false).unwrap();
        Reader { doc: Rc::new(doc).reduce(DocumentAction::Pause), view_state }
    }

    pub fn press(&mut self, action: DocumentAction) {
        self.doc = self.doc.clone().reduce(action);
    }

    /// Adds a fault or another action at the playhead.
    pub fn act(&mut self, action: Action) {
        self.press(DocumentAction::Do(Intervention::Now(action)));
    }

    /// Presses *Next* in the story until it ends, and returns the captions.
    pub fn read_on(&mut self) -> Vec<String> {
        self.press(DocumentAction::WantStory(true));
        let mut captions = Vec::new();
        for _ in 0..60 {
            self.press(DocumentAction::Beat(true));
            if self.doc.playback.playing {
                self.press(DocumentAction::Beat(true));
            }
            captions.push(self.caption());
            if self.doc.notice.is_some() {
                break;
            }
        }
        captions
    }

    #[track_caller]
    pub fn step_until(&mut self, is_seen: impl Fn(&Reader) -> bool) {
        for _ in 0..400 {
            if is_seen(self) {
                return;
            }
            self.press(DocumentAction::Step);
        }
        panic!("not seen within 400 steps. The caption is: {}", self.caption());
    }

    /// Lets a message arrive or a timer fire. `place` is a message's route, such as `A → B`, or a timer's node.
    #[track_caller]
    pub fn choose(&mut self, place: &str, label: &str) {
        let pending = self.pending();
        let choice = pending.iter().filter(|row| row.label.contains(label)).find_map(|row| match row.what {
            PendingItem::Message { id, to } => {
                (words::route(&self.doc.scenario, id, to) == place).then_some(Intervention::Deliver(id))
            }
            PendingItem::Timer(id) => (id.node.to_string() == place).then_some(Intervention::Fire(id)),
        });
        let Some(choice) = choice else { panic!("no “{label}” at {place} among {pending:#?}") };
        self.press(DocumentAction::Do(choice));
    }

    pub fn pending(&self) -> Vec<Pending> {
        gesture::pending(&*self.doc.run.session(), self.doc.now)
    }

    pub fn caption(&self) -> String {
        let doc = &self.doc;
        doc.caption_at(doc.now).with_notice(doc, doc.invitation()).text.to_string()
    }

    pub fn script(&self) -> Vec<String> {
        let OpenDocument { scenario, run, .. } = &*self.doc;
        scenario.script.iter().map(|entry| words::action(&entry.action, scenario, &*run.session())).collect()
    }

    pub fn is_down(&self, node: NodeId) -> bool {
        self.doc.run.session().node(node, self.doc.now).unwrap().condition == Condition::Down
    }

    pub fn role(&self, node: NodeId) -> &'static str {
        let state = self.doc.run.session().node(node, self.doc.now).unwrap();
        state.status.map_or("", |status| status.role)
    }

    /// A field of the node's card, or an empty text if the card lacks it.
    pub fn field(&self, node: NodeId, name: &str) -> String {
        let view = self.doc.run.session().node(node, self.doc.now).unwrap().view.unwrap();
        view.fields.into_iter().find(|field| field.name == name).map(|field| field.value).unwrap_or_default()
    }

    /// Whether the run has invariants, and violates none.
    pub fn is_safe(&self) -> bool {
        let session = self.doc.run.session();
        !session.simulation().monitors().is_empty() && session.trace().violations().is_empty()
    }
}

#[track_caller]
pub fn assert_says(text: &str, part: &str) {
    assert!(text.contains(part), "“{text}” lacks “{part}”");
}
