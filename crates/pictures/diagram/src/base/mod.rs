//! The values that every stage uses: view settings, places, text widths, colours, and the scene as plain data.

pub(crate) mod classes;
pub(crate) mod ink;
pub(crate) mod markup;
pub mod palette;
pub(crate) mod place;
pub mod scene;
pub mod text;
pub mod typeface;
pub mod view;
