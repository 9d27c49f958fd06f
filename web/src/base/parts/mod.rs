//! Small pieces that several components are made of.

pub mod button;
pub mod file_field;
pub mod pick_list;
pub mod retry;
