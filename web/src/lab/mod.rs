//! Labs, as far as the page of the labs and the frame in which others embed one both show them: what a step puts on the
//! screen, where in the course one is, and the labs' texts. The sandbox itself knows nothing of labs.

pub mod code;
pub mod fit;
pub mod place;
pub mod stage;
pub mod text;
