//! Messages that a log reports as lost. They have no receiving event, so they are stored as attributes of the sending
//! event.

use crate::Ns;
use crate::trace::FateKind;

const MARKER_PREFIX: &str = "lightcone.lost=";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lost<'a> {
    /// The name of the receiver's lane.
    pub to: &'a str,
    /// [`FateKind::Dropped`], [`FateKind::Cut`] or [`FateKind::ToCrashed`].
    pub fate: FateKind,
    /// The latency that the message would have had.
    pub after: Ns,
}

impl<'a> Lost<'a> {
    /// Formats the message as a line of [`Detail::attributes`](super::Detail::attributes): `lightcone.lost=cut after
    /// 2500 ns to n3`.
    pub fn attribute(&self) -> String {
        format!("{MARKER_PREFIX}{} after {} ns to {}", self.fate.name(), self.after.0, self.to)
    }

    pub(super) fn all(attributes: &'a str) -> impl Iterator<Item = Lost<'a>> {
        attributes.lines().filter_map(|line| {
            let (name, rest) = line.strip_prefix(MARKER_PREFIX)?.split_once(" after ")?;
            let (after, to) = rest.split_once(" ns to ")?;
            let fates = [FateKind::Dropped, FateKind::Cut, FateKind::ToCrashed];
            let fate = fates.into_iter().find(|fate| fate.name() == name)?;
            Some(Lost { to, fate, after: Ns(after.parse().ok().filter(|&after| after < 1 << 60)?) })
        })
    }
}
