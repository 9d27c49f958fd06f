//! The parts of a heading. They stay apart, so that the story can join headings into English.

use std::fmt::Display;

use crate::ids::NodeId;
use crate::sorted::Set;

/// Who does what, and why: `B` `rejects` `tea`: `it has promised 1.C`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Phrase {
    pub(crate) subject: String,
    /// In the singular. Empty if `subject` is the whole title.
    pub(crate) verb: String,
    pub(crate) object: String,
    /// Whether the object fits only a singular subject, as `its vote` does.
    pub(crate) is_singular: bool,
    pub(crate) detail: String,
    /// The form of `detail` for a plural subject; `None` if it has none.
    pub(crate) plural_detail: Option<String>,
    pub(crate) joint: Joint,
    pub(crate) count: Option<Count>,
    pub(crate) settled: Option<Box<Phrase>>,
    /// The sentence that explains it.
    pub(crate) decision: Option<String>,
}

/// The punctuation between a title and its detail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Joint {
    #[default]
    Colon,
    Space,
    Comma,
}

/// A node's count of answers, with the quorum's rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Count {
    pub(crate) voters: Set<NodeId>,
    pub(crate) counted: Set<NodeId>,
    pub(crate) needed: usize,
    pub(crate) has_shape: bool,
}

impl Count {
    /// The node needs `needed` of the `voters`, and has `counted`. Both include the node if it counts itself.
    pub fn new(
        voters: impl IntoIterator<Item = NodeId>,
        counted: impl IntoIterator<Item = NodeId>,
        needed: usize,
    ) -> Count {
        Count {
            voters: voters.into_iter().collect(),
            counted: counted.into_iter().collect(),
            needed,
            has_shape: false,
        }
    }

    /// The node needs all `voters`, and lacks `missing`.
    pub fn all_but(
        voters: impl IntoIterator<Item = NodeId>,
        missing: impl IntoIterator<Item = NodeId>,
    ) -> Count {
        let voters: Set<NodeId> = voters.into_iter().collect();
        let missing: Set<NodeId> = missing.into_iter().collect();
        let counted = voters.iter().copied().filter(|voter| !missing.contains(voter)).collect();
        Count { needed: voters.len(), voters, counted, has_shape: false }
    }

    /// Says whether a quorum must also have a shape, as in a grid or a joint configuration. `needed` is then only a
    /// lower bound, and no sentence states it.
    pub fn with_shape(self, has_shape: bool) -> Count {
        Count { has_shape, ..self }
    }
}

impl Phrase {
    /// `verb` is one word, in the singular: `votes`, `is`, `cannot`. `object` is the rest of the title, and may be empty.
    pub fn new(subject: impl Display, verb: &str, object: impl Display) -> Phrase {
        Phrase::of_parts(&subject, verb, &object)
    }

    /// The non-generic part of [`Phrase::new`], compiled once.
    fn of_parts(subject: &dyn Display, verb: &str, object: &dyn Display) -> Phrase {
        Phrase {
            subject: subject.to_string(),
            verb: verb.to_owned(),
            object: object.to_string(),
            plural_detail: Some(String::new()),
            ..Phrase::default()
        }
    }

    /// A title that has no verb: `split vote`.
    pub fn titled(title: impl Display) -> Phrase {
        Phrase::new(title, "", "")
    }

    /// Adds a reason, which stands after a colon. Several subjects share it, unless [`Phrase::or_they`] follows.
    pub fn because(self, reason: impl Into<String>) -> Phrase {
        self.with_detail(Joint::Colon, reason.into())
    }

    /// Adds words that continue the title: `with B and C`.
    pub fn continued(self, words: impl Into<String>) -> Phrase {
        self.with_detail(Joint::Space, words.into())
    }

    /// Adds a clause after a comma: `but A may not commit it`.
    pub fn clause(self, clause: impl Into<String>) -> Phrase {
        self.with_detail(Joint::Comma, clause.into())
    }

    /// Gives the preceding reason, words or clause for several subjects: `they have promised 1.C`.
    pub fn or_they(self, plural: impl Into<String>) -> Phrase {
        Phrase { plural_detail: Some(plural.into()), ..self }
    }

    /// Says that the words suit only one subject: `B forgets its vote`.
    pub fn singular(self) -> Phrase {
        Phrase { is_singular: true, ..self }
    }

    /// Sets the phrase to show instead if an earlier outcome has already settled the question that this one assumes to
    /// be open.
    pub fn once_settled(self, other: Phrase) -> Phrase {
        Phrase { settled: Some(other.boxed()), ..self }
    }

    /// Gives the sentence for the caption and for *Why?*. By default that is the decision of the phrase's own fact.
    pub fn explained(self, sentence: impl Into<String>) -> Phrase {
        Phrase { decision: Some(sentence.into()), ..self }
    }

    pub(crate) fn with_detail(self, joint: Joint, detail: String) -> Phrase {
        Phrase { joint, plural_detail: Some(detail.clone()), detail, ..self }
    }

    pub(crate) fn with_count(self, count: Count) -> Phrase {
        Phrase { count: Some(count), ..self }
    }

    /// Never inlined, so that the allocation is compiled once instead of at every place that reports a fact.
    #[inline(never)]
    pub(crate) fn boxed(self) -> Box<Phrase> {
        Box::new(self)
    }

    /// Finds the parts of a heading that node `me` gives as one text. No other code takes a heading apart.
    pub(crate) fn of_text(me: NodeId, text: String) -> Phrase {
        let (title, detail) = text.split_once(": ").unwrap_or((&text, ""));
        let phrase = match (title.strip_prefix(&format!("{me} ")), title.split_once(" is ")) {
            (Some(deed), _) => {
                let (verb, object) = deed.split_once(' ').unwrap_or((deed, ""));
                Phrase::new(me, verb, object)
            }
            (None, Some((subject, object))) => Phrase::new(subject, "is", object),
            (None, None) => Phrase::titled(title),
        };

        // A pronoun or a second verb would have to change with the number of subjects.
        let is_singular = |words: &str| {
            words.split([' ', ',', ';']).any(|word| matches!(word, "it" | "its" | "itself" | "and" | "but"))
        };
        let plural_detail = match detail.split(' ').collect::<Vec<_>>()[..] {
            // Before these verbs, "it" means the node, so the plural is "each". Before other verbs, "it" may mean the
            // title's object.
            ["it", "counts" | "hears" | "reaches" | "asks" | "sends" | "saw", ..] => {
                Some(detail.replacen("it", "each", 1))
            }
            _ => (!is_singular(detail)).then(|| detail.to_owned()),
        };
        let continues = matches!(detail.split(' ').next(), Some("and" | "with" | "for" | "to" | "on"));
        Phrase {
            is_singular: is_singular(&phrase.object),
            detail: detail.to_owned(),
            plural_detail,
            joint: if continues { Joint::Space } else { Joint::Colon },
            ..phrase
        }
    }

    /// The inverse of [`Phrase::of_text`].
    pub(crate) fn text(&self) -> String {
        match self.joint {
            _ if self.detail.is_empty() => self.title(),
            Joint::Comma => format!("{}, {}", self.title(), self.detail),
            Joint::Colon | Joint::Space => format!("{}: {}", self.title(), self.detail),
        }
    }

    pub(crate) fn title(&self) -> String {
        spaced(&self.subject, &self.deed())
    }

    pub(crate) fn deed(&self) -> String {
        spaced(&self.verb, &self.object)
    }

    /// Whether the verb is one for which `so does B` can stand.
    pub(crate) fn has_full_verb(&self) -> bool {
        self.verb.ends_with('s') && !matches!(&*self.verb, "is" | "was" | "has" | "does")
    }

    /// The verb after several subjects; `None` if the title has no plural.
    pub(crate) fn plural_verb(&self) -> Option<String> {
        let verb = Some(self.verb.as_str()).filter(|_| !self.is_singular)?;
        let adds_es = ["sses", "shes", "ches", "xes", "oes"].iter().any(|end| verb.ends_with(end));
        let plural = match verb {
            // In `is a candidate`, the noun would have to change too.
            "is" | "was" | "becomes" | "stays"
                if matches!(self.object.split(' ').next(), Some("a" | "an")) =>
            {
                return None;
            }
            "is" => "are",
            "was" => "were",
            "has" => "have",
            "can" | "cannot" | "may" | "must" => verb,
            "caches" | "dies" | "lies" | "ties" => verb.strip_suffix('s')?,
            _ if adds_es => verb.strip_suffix("es")?,
            _ if let Some(stem) = verb.strip_suffix("ies") => return Some(format!("{stem}y")),
            _ => verb.strip_suffix('s')?,
        };
        Some(plural.to_owned())
    }
}

fn spaced(first: &str, second: &str) -> String {
    if second.is_empty() { first.to_owned() } else { format!("{first} {second}") }
}
