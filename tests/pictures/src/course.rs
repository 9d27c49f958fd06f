//! The diagrams of the course's beats and pauses.

use lightcone_labs::{Lab, Scene, Scenes, catalog, read};
use lightcone_protocols::all;

use crate::{Picture, SIZES};

pub fn pictures(nth: usize, take: &mut dyn FnMut(Picture)) {
    for (id, text) in catalog().into_iter().step_by(nth) {
        lab_pictures(&id, text, take);
    }
}

pub fn lab_pictures(id: &str, text: &str, take: &mut dyn FnMut(Picture)) {
    let lab = read(id, text, all()).expect("the course's labs are valid");
    let scenes = Scenes::new(&lab, all());
    let steps = lab.steps.iter().enumerate();

    for (index, step) in steps.filter(|(_, step)| step.look.question().is_some() || step.look.is_space_time())
    {
        for (beat, scene) in beats(&lab, &scenes, index) {
            for (size, room) in SIZES {
                let (layout, frame) = scene.framed(match size {
                    "desk" => step.desk(),
                    "phone" => step.phone(),
                    _ => room,
                });
                take(Picture::of(&format!("{id}/{}/{beat}", index + 1), size, &layout, &*scene.run, &frame));
            }
        }
    }
}

/// A step's scenes with their names. Beats that show the same picture count once.
pub fn beats(lab: &Lab, scenes: &Scenes<'_>, index: usize) -> Vec<(String, Scene)> {
    let step = &lab.steps[index];
    let pauses =
        (0..step.pauses().len()).map(|pause| (format!("Pause{pause}"), scenes.until(index, Some(pause))));
    let beats = step.beats().into_iter().map(|beat| (format!("{beat:?}"), scenes.at(index, beat)));

    let mut all: Vec<_> =
        pauses.chain(beats).map(|(name, scene)| (name, scene.expect("each beat has a scene"))).collect();
    all.dedup_by(|(_, one), (_, other)| {
        one.view == other.view && one.playhead == other.playhead && one.run.scenario() == other.run.scenario()
    });
    all
}
