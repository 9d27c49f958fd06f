//! All integration tests of this crate in one binary, since linking them separately takes longer than running them.

#![allow(clippy::unwrap_used)]

mod audit;
mod chart;
mod classes;
mod clocks;
mod cluster;
mod common;
mod critical;
mod differences;
mod fates;
mod focus;
mod groups;
mod headings;
mod illusions;
mod illustrations;
mod judge;
mod labels;
mod layout;
mod load;
mod locals;
mod logs;
mod overlay;
mod overview;
mod patterns;
mod phones;
mod plot;
mod readers;
mod recorded;
mod search;
mod sentences;
mod stamps;
mod state;
mod state_folds;
mod states;
mod svg;
mod table;
mod waits;
mod walk;
mod witness;
mod words;
