#![allow(clippy::unwrap_used)]

mod assignments;
mod causes;
mod checks;
mod evidence;
mod exercises;
mod goals;
mod homework;
mod lab_programs;
mod parts;
mod programs;
mod puzzles;
mod questions;
mod released;
mod runaways;
mod scales;
mod shrinking;
mod unearned;
