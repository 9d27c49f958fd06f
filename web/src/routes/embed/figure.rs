//! A static picture of a frame for printing, because off-screen frames are not drawn and printed ones are clipped.

use lightcone_diagram::{
    AUTO_STATE, Caption, Flow, Frame, Height, Layout, Rows, Sheet, View, by_clocks, lit, svg_with_caption,
};
use lightcone_sim::ask::Question;
use lightcone_sim::order::Key;
use lightcone_sim::rules;

use crate::routes::embed::content::{is_narrow, text_px};
use crate::sandbox::ask::answer;
use crate::sandbox::diagram::plan::{for_rows, space};
use crate::state::doc::OpenDocument;
use crate::state::picture::Picture;
use crate::state::view_state::ViewState;

/// The size of the smallest text, in px, as in the figures of labs.
const TEXT_PX: f64 = 14.0;
const LANE_GAP_PX: f64 = 40.0;
/// The greatest width, in px. Paper would shrink the text of a wider picture too much.
const MAX_WIDTH_PX: f64 = 960.0;
/// The room for one line of the caption, in px.
const CAPTION_PX: f64 = 34.0;
/// The least zoom. Below it, too many marks overlap.
const MIN_ZOOM: f64 = 0.15;
/// The share of the time axis that lies before the playhead.
const PAST_FRACTION: f64 = 0.7;
/// A run with fewer events is stretched to fill the picture.
const SHORT_RUN: usize = 1_000;
/// A run with more events gets no picture, because laying it out would block the page.
const MAX_EVENTS: usize = 100_000;

/// Draws the run around its playhead as an SVG sized to match `frame_size`, with a caption below.
pub fn figure(
    doc: &OpenDocument,
    view_state: &ViewState,
    frame_size: (f64, f64),
    caption: Caption<'_>,
) -> Option<String> {
    let events = doc.run.events();
    if events > MAX_EVENTS {
        return None;
    }

    let fogged =
        view_state.viewer().and_then(|node| doc.run.seen_by(node, doc.now)).map(|run| doc.in_fog(run));
    let doc = fogged.as_ref().unwrap_or(doc);
    let flow = match (view_state.turned, is_narrow(frame_size)) {
        (true, _) => view_state.view.flow,
        (false, true) => Flow::TopToBottom,
        (false, false) => Flow::LeftToRight,
    };
    let mut view = View {
        flow,
        text_px: TEXT_PX,
        lane_gap_px: LANE_GAP_PX,
        hide_future: doc.hides(),
        overview: false,
        ..view_state.view.clone()
    };
    let session = doc.run.session();
    let answer = answer(doc, view_state);
    if let Some(answer) = &answer {
        if view_state.question == Some(Question::Clocks) {
            let size = picture_size(frame_size, true);
            let scene = by_clocks(&*session, answer, TEXT_PX, size);
            return Some(svg_with_caption(
                &scene,
                (0.0, size.0),
                Caption { text: &answer.sentence, ..caption },
            ));
        }
        view = view.asking(answer, session.trace());
    }

    let zoom = Layout::natural_zoom(&*session) * view_state.zoom.max(MIN_ZOOM);
    let size = picture_size(frame_size, doc.is_story());
    let space = space(size, flow, zoom);
    let rows = |view: &View| for_rows(&*session, view, view_state.turned, size);
    let picture = Picture::of(doc, view_state);
    let layout = if matches!(picture, Picture::Story | Picture::States) {
        let failure = view_state.failure_of(doc).inspect(|failure| failure.keep_in(&mut view));
        view.state.get_or_insert_with(|| vec![AUTO_STATE.to_owned()]);
        let told = Rows {
            height: Height::Exactly,
            ink: view_state.ink,
            shows_states: picture == Picture::States,
            failure: failure.map(|it| it.symptom),
            ..Rows::of(Key::START, doc.now)
        };
        let (view, space) = rows(&view);
        Layout::rows(None, &*session, &doc.run.story(), told, &view, space)
    } else if view_state.board
        && let (view, space) = rows(&view)
        && let Ok(board) =
            Layout::board(&*session, &doc.run.story(), &view, space, view_state.headings, view_state.ink)
    {
        board
    } else {
        if events < SHORT_RUN {
            view.stretch = Layout::stretch(&*session, &view, space);
        }
        match view.focus {
            Some(_) => Layout::framed(&*session, &view, space, view_state.ink),
            None => Layout::new(&*session, &view, space),
        }
    };

    let length = (space.along_px - layout.pinned()).max(1.0);
    let start = (layout.x_of(doc.now.instant()) - PAST_FRACTION * length).min(layout.length() - length);
    let start = layout.clear_edge(start.max(0.0)).max(0.0);
    let window = layout.window().unwrap_or((start, start + length));
    let mut scene = layout.scene(&*session, &Frame { window: Some(window), ..Frame::at(doc.now) });
    scene.layers.extend(view.request.and_then(|request| lit::layer(&layout, &*session, request)));
    let mut caption = caption;
    if let Some(answer) = &answer {
        layout.draw_answer(&*session, answer, doc.now, &mut scene);
        caption.text = &answer.sentence;
    }
    if let Some(sign) = rules::sign(&*session).filter(|_| view_state.sign) {
        scene.append_warning(&sign, TEXT_PX, Sheet::of(&scene, window, None).size.0);
    }
    Some(svg_with_caption(&scene, window, caption))
}

/// The picture's size without the caption, chosen so that its text matches the frame's text size once it is scaled to
/// fit.
fn picture_size((width, height): (f64, f64), is_story: bool) -> (f64, f64) {
    let scale = TEXT_PX / text_px((width, height), is_story);
    ((width * scale).min(MAX_WIDTH_PX), height * scale - CAPTION_PX)
}
