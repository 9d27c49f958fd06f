//! The random runs as stories: soon after a fault, and at their last stop.

use lightcone_diagram::{AUTO_STATE, Flow, Frame, Layout, Rows, Telling, View};
use lightcone_labs::Room;
use lightcone_sim::story::Story;

use crate::runs::moments;
use crate::{Picture, SIZES, in_room};

pub fn pictures(nth: usize, take: &mut dyn FnMut(Picture)) {
    for (name, session, early) in moments(nth) {
        let session = &*session;
        let story = Story::of(session.trace());
        let Some(&last) = story.main_beats().last().filter(|_| !story.is_empty()) else { continue };

        for (size, room) in SIZES {
            let flow = Rows::usual_flow(session, &View::default());
            let (view, space) = in_room(
                session,
                Room { flow: if flow == Flow::TopToBottom { flow } else { room.flow }, ..room },
            );
            let view = View { state: Some(vec![AUTO_STATE.to_owned()]), ..view };
            for (when, now) in [("early", early), ("last", last)] {
                let layout = Layout::story(None, session, &story, &Telling::at(now), &view, space);
                take(Picture::of(&format!("{name}/{when}"), size, &layout, session, &Frame::at(now)));
            }
        }
    }
}
