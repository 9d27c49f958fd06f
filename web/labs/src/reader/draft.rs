//! The student's draft of a hand-in.

use std::collections::BTreeMap;

use lightcone_exercises::{exercise_seed, tidy};
use lightcone_web::state::storage::Store;
use serde::{Deserialize, Serialize};

/// The student's name, and their answers by the seed of the exercise.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Draft {
    pub name: String,
    pub answers: BTreeMap<String, Vec<String>>,
}

impl Draft {
    pub fn recall() -> Draft {
        Store::Answers.get().and_then(|json| serde_json::from_str(&json).ok()).unwrap_or_default()
    }

    pub fn keep(&self) -> bool {
        serde_json::to_string(self).is_ok_and(|json| Store::Answers.set(&json))
    }

    pub(crate) fn has_other_name(&self, other: &Draft) -> bool {
        let [ours, theirs] = [self, other].map(|draft| tidy(&draft.name).to_lowercase());
        !ours.is_empty() && !theirs.is_empty() && ours != theirs
    }

    /// The key of an item in `answers`. `title` is the assignment's.
    pub fn key(&self, title: &str, item: &str) -> String {
        format!("{:x}", exercise_seed(title, &self.name, item))
    }
}
