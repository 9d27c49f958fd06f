//! Small pieces that several components are made of.

pub mod button;
pub(crate) mod file_field;
pub mod pick_list;
pub mod retry;
