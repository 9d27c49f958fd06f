//! Event time, operations, messages and timers.

use std::fmt;
use std::str::FromStr;

use lightcone_sim::ids::OpId;

/// Event time in seconds, written `2:24`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Time(pub u64);

impl FromStr for Time {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Time, &'static str> {
        let parts =
            text.split_once(':').map(|(minutes, seconds)| (minutes.parse::<u32>(), seconds.parse::<u64>()));
        match parts {
            Some((Ok(minutes), Ok(seconds @ 0..60))) => Ok(Time(u64::from(minutes) * 60 + seconds)),
            _ => Err("event time must be minutes and seconds, such as `2:24`"),
        }
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{:02}", self.0 / 60, self.0 % 60)
    }
}

/// A half-open interval of event time: `start..end`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Window {
    pub start: Time,
    pub end: Time,
}

impl fmt::Display for Window {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.start.0, self.end.0) {
            (start, end) if start % 60 == 0 && end % 60 == 0 => write!(f, "{}–{}", start / 60, end / 60),
            _ => write!(f, "{}–{}", self.start, self.end),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// `event 5 0:26`: a value, and when it happened.
    Event(u32, Time),
    /// `watermark 2:00`: no event before this time is expected any more.
    Watermark(Time),
}

impl FromStr for Op {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Op, &'static str> {
        match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["event", value, time] => {
                Ok(Op::Event(value.parse().map_err(|_| "the value must be a whole number")?, time.parse()?))
            }
            ["watermark", time] => time.parse().map(Op::Watermark),
            _ => Err("it must be `event 5 0:26` or `watermark 2:00`"),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Event(value, time) => write!(f, "event {value} {time}"),
            Op::Watermark(time) => write!(f, "watermark {time}"),
        }
    }
}

/// Whether a pane was emitted before, when or after the watermark reached the window's end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timing {
    Early,
    OnTime,
    Late,
}

/// One result of a window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Pane {
    /// The sequence number among all panes, from 1.
    pub number: u64,
    pub window: Window,
    /// The window's sum, or with `discarding` the change since its last pane.
    pub sum: u64,
    pub timing: Timing,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Append(OpId, Op),
    Appended(OpId),
    /// The worker asks for the log from this offset on.
    Fetch(usize),
    Entry(usize, Op),
    Pane(Pane),
    /// A cumulative acknowledgement: the number of panes that the sink has applied.
    Stored(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Resend,
    /// The worker takes a checkpoint, and repeats its requests.
    Checkpoint,
    /// An early pane is due. Holds the log offset of the event that started the timer.
    Early(usize),
}
