//! A detour: the lecturer has edited the run before the audience, and goes through that run until they return to the lab.

use gloo::timers::callback::Interval;
use lightcone_sim::order::Key;
use lightcone_web::store::run::Run;
use lightcone_web::transport::caption::Caption;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::lab::frame::Frame;

/// How often the frame is asked, in ms. Each time the sandbox writes its address, and Safari allows ten of those a second.
const EVERY: u32 = 150;

/// Describes the last event of the edited run, if there is one. `place` changes whenever the lab opens a run of its own.
#[hook]
pub fn use_detour<P: Copy + PartialEq + 'static>(
    frame: &Frame,
    is_presented: bool,
    place: P,
) -> Option<Caption> {
    let latest = use_state_eq(|| None);
    use_effect_with((frame.clone(), is_presented, place), {
        let set = latest.setter();
        move |(frame, is_presented, place)| {
            let (frame, place) = (frame.clone(), *place);
            set.set(None);
            let look = move || set.set(frame.edited().map(|made| (place, made.scenario, made.playhead)));
            let timer = is_presented.then(|| Interval::new(EVERY, look));
            move || drop(timer)
        }
    });
    let made = latest.as_ref().filter(|made| is_presented && made.0 == place);
    let run = use_memo(made.map(|made| made.1.clone()), |scenario| Run::whole(scenario.as_ref()?).ok());
    let now = made?.2.unwrap_or(Key::START);
    Some(Caption::at(&*(*run).as_ref()?.session(), now))
}

/// Goes one event on or back.
pub fn step(frame: &Frame, by: isize) {
    press(frame, if by > 0 { &["ArrowRight"] } else { &["ArrowLeft"] });
}

/// Goes to the next highlight or the one before; one event if the reader has switched letter keys off.
pub fn leap(frame: &Frame, by: isize) {
    press(frame, if by > 0 { &["d", "ArrowRight"] } else { &["a", "ArrowLeft"] });
}

/// Presses the first of these keys that the sandbox has a use for. It waits until the listener that heard the lecturer's key has
/// returned: that listener hears this one too, and cannot run within itself.
fn press(frame: &Frame, keys: &'static [&'static str]) {
    let frame = frame.clone();
    spawn_local(async move {
        for key in keys {
            if frame.press(key, None).unwrap_or(false) {
                break;
            }
        }
    });
}
