//! Runs *Check* in web workers, as numbered pieces of work.

use std::ops::Range;

use lightcone_exercises::program::{self, Check, PieceRun, PieceState};

use crate::base::lazy;
use crate::base::workers::{self, Chunk, Piece, Plan, Starting};
use crate::state::code;

lazy::chunk! {
    static IN_WORKER: check_piece(String) -> Starting = |input| workers::start::<PieceRun>(input);
}

pub const CHECK_PIECE: Chunk = ("check", &IN_WORKER);

impl Plan for Check {
    type Run = PieceRun;

    fn open(&self) -> Range<usize> {
        self.open_pieces()
    }

    fn input(&self, number: usize) -> program::Piece {
        self.piece(number)
    }

    fn record(&mut self, number: usize, state: PieceState) {
        Check::record(self, number, state);
    }
}

impl Piece for PieceRun {
    type Input = program::Piece;
    type State = PieceState;

    const CHUNK: Chunk = CHECK_PIECE;

    async fn start(piece: program::Piece) -> Option<PieceRun> {
        Some(piece.start(code::programs().await.ok()?))
    }

    fn is_over(&self) -> bool {
        PieceRun::state(self).is_over()
    }

    fn step(&mut self, _is_cancelled: bool) {
        PieceRun::step(self);
    }

    fn state(&self) -> PieceState {
        PieceRun::state(self).clone()
    }
}
