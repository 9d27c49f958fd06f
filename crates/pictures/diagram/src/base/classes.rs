//! The CSS classes and layer names that code decides on, as types. A scene holds both as text, and only this module
//! compares that text. A class that matters only to the stylesheet needs no variant.

use std::fmt;

use crate::base::scene::{Layer, Shape};

macro_rules! named {
    ($(#[$doc:meta])* $type:ident { $($(#[$variant_doc:meta])* $variant:ident = $name:literal,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum $type {
            $($(#[$variant_doc])* $variant,)*
        }

        impl $type {
            pub const ALL: &[$type] = &[$($type::$variant),*];

            pub const fn name(self) -> &'static str {
                match self {
                    $($type::$variant => $name,)*
                }
            }

            pub fn named(name: &str) -> Option<$type> {
                $type::ALL.iter().copied().find(|known| known.name() == name)
            }
        }
    };
}

named! {
    /// One of the words in [`Shape::class`].
    Class {
        // Lanes and the marks on them.
        Lane = "lane",
        Event = "event",
        Timer = "timer",
        Crash = "crash",
        Recover = "recover",
        Byzantine = "byzantine",
        PauseEdge = "pause-edge",
        ClockSet = "clock-set",
        Pulse = "pulse",
        Note = "note",
        Violation = "violation",
        /// The bar of a call.
        Op = "op",
        /// A bar in a history of calls, which holds its own label.
        Call = "call",

        // Messages.
        Arrow = "arrow",
        ArrowHead = "head",
        /// The dotted rest of a message's way.
        Ghost = "ghost",
        Cross = "cross",
        HeldGround = "held-ground",
        HeldBars = "held-bars",
        Delivered = "delivered",
        Held = "held",
        Dropped = "dropped",
        Cut = "cut",
        Routine = "routine",
        Dense = "dense",
        /// The arrows of an overview.
        Far = "far",

        // Partitions.
        Wall = "wall",
        /// The gap in a wall through which a message is delivered.
        Gate = "gate",

        // Emphasis.
        Dim = "dim",
        Aside = "aside",
        InFocus = "in-focus",
        /// The label of the message that the last event handled.
        Last = "last",
        LastRing = "last-ring",
        LastArrow = "last-arrow",
        LastHead = "last-head",

        // Texts.
        Label = "label",
        /// The line that ties a text to its mark.
        Leader = "leader",
        OpText = "op-text",
        NoteText = "note-text",
        ViolationText = "violation-text",
        Remark = "remark",
        HeadName = "head-name",
        AxisNumber = "axis-number",
        FoldedCount = "folded-count",
        HiddenLanes = "hidden-lanes",
        /// The notice about texts that have no room.
        LeftOut = "left-out",
        /// A shape that only the picture's author needs. Files, embeds and *Present* leave it out.
        ForAuthor = "for-author",

        // The playhead.
        NowLine = "now-line",
        NowPill = "now-pill",
        NowTime = "now-time",

        // Pictures of state, and the other views.
        StateBox = "state-box",
        StateCall = "state-call",
        StateCell = "state-cell",
        Node = "node",
        Queue = "queue",
        IllustrationBox = "il-box",
        IllustrationKey = "il-key",
        WitnessHead = "witness-head",
        InStory = "in-story",
    }
}

named! {
    /// A value of [`Layer::name`].
    LayerKind {
        Heads = "heads",
        /// The pictures of state at the lanes' ends.
        Tail = "tail",
        Axis = "axis",
        Breaks = "breaks",
        Headings = "headings",
        Cones = "cones",
        Glow = "glow",
        Arrows = "arrows",
        /// The messages in flight. In an overlay, those of both runs.
        UnderWay = "under-way",
        FirstRunUnderWay = "own-under-way",
        SecondRunUnderWay = "other-under-way",
        Labels = "labels",
        /// The labels near the playhead, which are drawn above its line.
        LabelsAbove = "said",
        LengthWords = "length-words",
        Veil = "veil",
        /// The emphasis on the last event.
        Current = "current",
        /// The playhead.
        Now = "now",
        Lit = "lit",
        Witness = "witness",
        /// The nodes of the cluster view.
        Nodes = "nodes",
        /// The pictures of state in the cluster view.
        State = "state",
        Lanes = "lanes",
    }
}

impl fmt::Display for Class {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl From<Class> for String {
    fn from(class: Class) -> String {
        class.name().to_owned()
    }
}

/// The first of `classes`, which says what a shape or a text is.
pub(crate) fn first_class(classes: &str) -> &str {
    classes.split(' ').next().unwrap_or_default()
}

impl Shape {
    pub fn has(&self, class: Class) -> bool {
        self.has_any(&[class])
    }

    pub fn has_any(&self, classes: &[Class]) -> bool {
        self.class.split(' ').any(|own| classes.iter().any(|class| class.name() == own))
    }

    /// The first class, which says what the shape is.
    pub fn first_class(&self) -> &str {
        first_class(&self.class)
    }
}

impl Layer {
    pub fn is(&self, kind: LayerKind) -> bool {
        self.name == kind.name()
    }

    pub fn kind(&self) -> Option<LayerKind> {
        LayerKind::named(self.name)
    }

    /// Whether the layer belongs to an overlay, and the ids of its targets refer to the second run.
    pub fn is_of_second_run(&self) -> bool {
        self.name.starts_with("other-")
    }
}
