//! Small pieces that several components are made of.

pub mod button;
pub mod file_field;
pub mod fold;
pub mod pick_list;
pub mod pop;
pub mod retry;
pub mod unfold;
