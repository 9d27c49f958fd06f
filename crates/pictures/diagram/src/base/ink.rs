//! Says which kinds of marks a picture draws. A textbook's figure has lanes, the messages that matter, and little else.
//! So a scene or a story draws a further kind only if its author asks for it, or its content needs it.

use std::ops::BitOr;

use lightcone_sim::Session;
use lightcone_sim::trace::Trace;

use crate::base::view::{Stamps, TimeScale, View};

/// A set of kinds of marks. An author can name the public ones. The layout adds those that follow from the run and the
/// view, and nothing after it asks what kind of run it has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ink(u32);

impl Ink {
    pub const NONE: Ink = Ink(0);
    /// The messages and events that are no subjects, dimmed. In a story, all that are not routine.
    pub const BACKGROUND: Ink = Ink(1);
    /// The time axis, or the times of a story's outcomes.
    pub const AXIS: Ink = Ink(1 << 1);
    /// The ticks of every clock, and not only of wrong ones.
    pub const TICKS: Ink = Ink(1 << 2);
    /// The playhead and the ring around the last event, also after the last mark.
    pub const PLAYHEAD: Ink = Ink(1 << 3);
    /// A bar for each call, also where its arrows tell it.
    pub const BARS: Ink = Ink(1 << 4);
    /// The lanes of clients that do nothing in the picture.
    pub const LANES: Ink = Ink(1 << 5);
    /// The name of each role that a node takes at an event in focus.
    pub const ROLES: Ink = Ink(1 << 6);
    /// A mark on each value that has changed.
    pub const CHANGES: Ink = Ink(1 << 7);
    /// A ring where a timer is due.
    pub const TIMERS: Ink = Ink(1 << 8);
    /// The ink of the view *All messages*.
    pub const ALL: Ink = Ink((1 << 10) - 1);

    /// A client's latest call at the end of its lane.
    pub(crate) const LATEST_CALLS: Ink = Ink(1 << 9);
    /// Times, at the playhead and as intervals of uncertainty. Moves take almost none.
    pub(crate) const TIMES: Ink = Ink(1 << 10);
    /// A title for each move. It names the move's fault, so no other sentence does.
    pub(crate) const MOVE_TITLES: Ink = Ink(1 << 11);
    /// Marks that tell rival candidates apart: split votes, a hue for each ballot, an entry's term.
    pub(crate) const RIVALS: Ink = Ink(1 << 12);

    const NAMES: [(&str, Ink); 9] = [
        ("background", Ink::BACKGROUND),
        ("axis", Ink::AXIS),
        ("ticks", Ink::TICKS),
        ("playhead", Ink::PLAYHEAD),
        ("bars", Ink::BARS),
        ("lanes", Ink::LANES),
        ("roles", Ink::ROLES),
        ("changes", Ink::CHANGES),
        ("timers", Ink::TIMERS),
    ];

    pub fn has(self, kinds: Ink) -> bool {
        self.0 & kinds.0 == kinds.0
    }

    /// These kinds, or none unless `is_needed`.
    #[must_use]
    pub fn when(self, is_needed: bool) -> Ink {
        if is_needed { self } else { Ink::NONE }
    }

    /// Reads a name such as `axis`, or `all`.
    ///
    /// # Errors
    /// A sentence that lists the names.
    pub fn named(name: &str) -> Result<Ink, String> {
        let mut known = Ink::NAMES.into_iter().chain([("all", Ink::ALL)]);
        known.find(|(own, _)| name.trim().eq_ignore_ascii_case(own)).map(|(_, ink)| ink).ok_or_else(|| {
            let names: Vec<&str> = Ink::ALL.each_name().collect();
            format!("there is no ink `{name}`, only {} and all", names.join(", "))
        })
    }

    /// The names from which [`Ink::named`] gives this set back.
    pub fn names(self) -> Vec<&'static str> {
        if self.has(Ink::ALL) { vec!["all"] } else { self.each_name().collect() }
    }

    fn each_name(self) -> impl Iterator<Item = &'static str> {
        Ink::NAMES.into_iter().filter(move |&(_, ink)| self.has(ink)).map(|(name, _)| name)
    }

    /// The kinds that every picture of a run has.
    pub(crate) fn of_run(trace: &Trace) -> Ink {
        if trace.has_moves() { Ink::MOVE_TITLES | Ink::RIVALS } else { Ink::TIMES }
    }

    /// Adds the kinds that the run and the view need to those that an author has asked for.
    pub(crate) fn decided(self, session: &dyn Session, view: &View) -> Ink {
        // A sketch or a log has no story to tell its times, calls and roles in other ways.
        let has_story = session.trace().features().has_story;
        self | Ink::of_run(session.trace())
            | (Ink::AXIS | Ink::PLAYHEAD | Ink::BARS | Ink::ROLES).when(!has_story)
            | Ink::AXIS.when(view.scale != TimeScale::Warped)
            // A logical clock counts every message.
            | Ink::BACKGROUND.when(view.stamps != Stamps::None)
    }
}

impl BitOr for Ink {
    type Output = Ink;

    fn bitor(self, other: Ink) -> Ink {
        Ink(self.0 | other.0)
    }
}

impl FromIterator<Ink> for Ink {
    fn from_iter<I: IntoIterator<Item = Ink>>(kinds: I) -> Ink {
        kinds.into_iter().fold(Ink::NONE, Ink::bitor)
    }
}
