//! A *drill* is the random exercise of a lab's practice step, with the reader's answers.

use std::rc::Rc;

use lightcone_labs::Practice;
use lightcone_web::base::dom;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use yew::Reducible;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drill {
    pub seed: u32,
    pub answers: Vec<String>,
    pub is_marked: bool,
    /// Whether this exercise has been checked before, so that a further check says nothing about mastery.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_counted: bool,
    /// The time of the reader's last change, or 0. When progress is merged, the drill that changed later wins.
    pub changed_ms: u64,
}

impl Drill {
    /// Returns the drill to store in place of `stored`. A question that another tab has checked does not count again.
    pub fn replacing(self, stored: &Drill) -> Drill {
        Drill { is_counted: self.is_counted || (stored.seed == self.seed && stored.is_counted), ..self }
    }
}

pub enum DrillAction {
    Answer(Vec<String>),
    /// Checks the answers. The flag says whether this check counts for mastery.
    Mark(bool),
    /// Starts afresh with this seed.
    Open(u32),
}

impl Reducible for Drill {
    type Action = DrillAction;

    fn reduce(self: Rc<Self>, action: DrillAction) -> Rc<Self> {
        let drill = match action {
            DrillAction::Answer(answers) => Drill { answers, is_marked: false, ..*self },
            DrillAction::Mark(counts) => {
                Drill { is_marked: true, is_counted: self.is_counted || counts, ..(*self).clone() }
            }
            DrillAction::Open(seed) => Drill { seed, ..Drill::default() },
        };

        // Always advance the timestamp: an imported drill may come from a computer whose clock is ahead.
        let changed_ms = self.changed_ms.saturating_add(1).max(dom::ms() as u64);
        Rc::new(Drill { changed_ms, ..drill })
    }
}

/// The key under which a step's drill is stored. It includes the exercise's kind and size, because another version of
/// the lab may have another exercise at this step.
pub fn key(lab: &str, step: usize, practice: Practice) -> String {
    format!("{lab} {step} {} {}", practice.name(), practice.size())
}

/// Drops damaged drills or mastery, so that they do not cost the reader the answers that count for homework.
pub(crate) fn read_or_drop<'de, D: Deserializer<'de>, T: Default + DeserializeOwned>(
    source: D,
) -> Result<T, D::Error> {
    Ok(serde_json::from_value(Value::deserialize(source)?).unwrap_or_default())
}
