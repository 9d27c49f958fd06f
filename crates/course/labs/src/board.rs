//! Steps that ask for the board in place of a time axis.

use lightcone_diagram::{Flow, Layout, NoBoard, Rows, Space, View};
use lightcone_sim::NodeId;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use crate::lab::Step;
use crate::scene::{Room, Scene};

impl Step {
    /// Whether the board has its headings before the step's question is answered.
    pub(crate) fn opens_with_headings(&self) -> bool {
        self.prediction.is_none() || self.look.shows_headings
    }
}

impl Scene {
    /// The view and the space for a layout in `room`.
    pub(crate) fn sized(&self, room: Room) -> (View, Space) {
        let (along_px, across_px) = match room.flow {
            Flow::LeftToRight => (room.width, room.height),
            Flow::TopToBottom => (room.height, room.width),
        };
        let space = Space { along_px, across_px, px_per_s: Layout::natural_zoom(&*self.run) };
        (View { flow: room.flow, text_px: room.text_px, ..self.view.clone() }, space)
    }

    /// The nodes at which the board's outcomes happen, and the clients of their calls.
    pub(crate) fn nodes_of_headings(&self) -> Vec<NodeId> {
        if !self.is_board {
            return Vec::new();
        }

        let story = Story::of(self.run.trace());
        let episodes = story.episodes(Key::end_of(self.span.1));
        let headed = episodes.iter().filter(|it| it.first().at >= self.span.0);
        headed.flat_map(|it| it.calls().map(|call| call.client).chain([it.event().node])).collect()
    }

    /// The scene's board. `None` unless the scene asks for it.
    pub(crate) fn board(&self, room: Room) -> Result<Option<Layout>, NoBoard> {
        if !self.is_board {
            return Ok(None);
        }

        let flow =
            if room.flow == Flow::TopToBottom { room.flow } else { Rows::usual_flow(&*self.run, &self.view) };
        let (view, space) = self.sized(Room { flow, ..room });
        let story = Story::of(self.run.trace());
        Layout::board(&*self.run, &story, &view, space, self.has_headings, self.ink_in_page()).map(Some)
    }
}
