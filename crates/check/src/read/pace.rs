//! Lets a parser pause between portions of its text.

use lightcone_sim::pauses::Pause;

const PORTION_BYTES: usize = 1 << 16;

pub(super) struct Pace<'a> {
    pause: Pause<'a>,
    /// The number of the text's portions, and that of the portions which are read.
    all: usize,
    done: usize,
}

impl<'a> Pace<'a> {
    pub(super) fn new(text: &str, pause: Pause<'a>) -> Pace<'a> {
        Pace { pause, all: text.len().div_ceil(PORTION_BYTES), done: 0 }
    }

    /// Pauses if the parser, which stands at this byte, has finished another portion.
    pub(super) async fn reach(&mut self, at: usize) {
        if at / PORTION_BYTES > self.done {
            self.done = at / PORTION_BYTES;
            (self.pause)(self.done, self.all).await;
        }
    }
}
