//! `lightcone lab figures`: a figure for each lab step, for pages, slides and paper.

use std::path::{Path, PathBuf};

use lightcone_diagram::chart::Size;
use lightcone_diagram::{self as diagram, Caption, Flow, Theme, svg_of_either, svg_on, svg_with_caption};
use lightcone_exercises::AnyExercise;
use lightcone_labs::{self as labs, Lab, Room, Scenes, Step, StepBeat};
use lightcone_raster::Painter;
use lightcone_sim::ProtocolEntry;

use crate::Streams;
use crate::args::{FigureSize, FiguresArgs};
use crate::failure::{Code, Failure};
use crate::files::{Files, earlier};

use super::{COVER, bad, open};

/// As wide as a typical column or slide, so that the text is readable without scaling.
const SLIDE: Room = Room { width: 960.0, height: 540.0, flow: Flow::LeftToRight, text_px: 14.0 };

/// The width of a chart on a phone, equal to that of the lab's text column.
const COLUMN_PX: f64 = 360.0;

pub(super) fn write(
    registry: &[ProtocolEntry],
    args: &FiguresArgs,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let course = || labs::course().iter().map(|lab| lab.id.clone()).collect();
    let sources: Vec<String> = if args.labs.is_empty() { course() } else { args.labs.clone() };
    for (index, source) in sources.iter().enumerate() {
        let name = folder_of(source);
        if let Some(other) =
            sources[..index].iter().find(|other| *other != source && folder_of(other) == name)
        {
            return Failure::bad(format!(
                "`{other}` and `{source}` would both be drawn into `{name}`: draw one at a time"
            ));
        }
        let lab = open(registry, source, streams)?;
        let figures = figures(&lab, registry, args, |_| true)
            .or_else(|why| Failure::bad(format!("{source}: {why}")))?;
        for (figure, svg) in figures {
            streams.files.put(
                &args.folder.join(&name).join(format!("{figure}.svg")),
                svg,
                earlier::export,
            )?;
        }
    }
    Ok(Code::Fine)
}

/// Writes a cover for each lab of the course. Covers are PNG because link previews do not support SVG.
pub(super) fn write_covers(
    registry: &[ProtocolEntry],
    folder: &Path,
    files: &Files,
) -> Result<Code, Failure> {
    for (id, text) in labs::catalog() {
        let lab = labs::read(&id, text, registry).map_err(bad)?;
        let cover =
            Scenes::new(&lab, registry).cover().or_else(|why| Failure::bad(format!("{id}: {why}")))?;
        let (shapes, window) = cover.shapes(&lab.steps[0], SLIDE);
        let svg = svg_on(&shapes, Theme::Light, window, Some((COVER.0.into(), COVER.1.into())));
        let png = Painter::new(&svg).png(&svg, 1.0);
        let png = png.or_else(|error| Failure::bad(format!("{id}: {error}")))?;
        files.put(&folder.join(&id).join("cover.png"), png, earlier::export)?;
    }
    Ok(Code::Fine)
}

/// Returns the folder name for a lab's figures: the id of a course lab, otherwise the file stem.
fn folder_of(source: &str) -> String {
    let path = Path::new(source).with_extension("");
    let id = labs::course().iter().map(|lab| lab.id.as_str()).find(|id| path.ends_with(id));
    id.or(path.file_name().and_then(|name| name.to_str())).unwrap_or_default().to_owned()
}

/// Renders a lab's figures with the page's settings. `only` selects a single figure by name.
pub(super) fn for_page(
    lab: &Lab,
    registry: &[ProtocolEntry],
    only: Option<&str>,
) -> Result<Vec<(String, String)>, String> {
    let (folder, labs) = (PathBuf::new(), Vec::new());
    let args = FiguresArgs { folder, labs, size: FigureSize::Slide, no_caption: false, answers: false };
    figures(lab, registry, &args, |name| only.is_none_or(|only| only == name))
}

/// Renders the figures of one step as the lab shows them at a desk, with its answer, solution and charts.
pub(super) fn of_step(
    lab: &Lab,
    registry: &[ProtocolEntry],
    index: usize,
) -> Result<Vec<(String, String)>, String> {
    let args = FiguresArgs {
        folder: PathBuf::new(),
        labs: Vec::new(),
        size: FigureSize::Desk,
        no_caption: true,
        answers: true,
    };
    let number = (index + 1).to_string();
    figures(lab, registry, &args, |name| name.split('-').next() == Some(&number))
}

/// Renders a lab's figures as (name, SVG) pairs, with names such as `cover`, `2`, `2-answer` and `2-chart-1`.
fn figures(
    lab: &Lab,
    registry: &[ProtocolEntry],
    args: &FiguresArgs,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<Vec<(String, String)>, String> {
    let room = |step: &Step| match args.size {
        FigureSize::Slide => SLIDE,
        FigureSize::Desk => step.desk(),
        FigureSize::Phone => step.phone(),
    };
    let svg = |(shapes, window), caption: Option<Caption<'_>>| match caption.filter(|_| !args.no_caption) {
        Some(caption) => svg_with_caption(&shapes, window, caption),
        None => svg_of_either(&shapes, window),
    };
    let scenes = Scenes::new(lab, registry);
    let mut figures = Vec::new();
    if is_wanted("cover") {
        let cover = svg(scenes.cover()?.shapes(&lab.steps[0], room(&lab.steps[0])), None);
        figures.push(("cover".to_owned(), diagram::typeface::without_faces(&cover)));
    }
    for (index, step) in lab.steps.iter().enumerate() {
        let exercise = AnyExercise::sample(step.exercise, registry)?;
        let text = exercise.as_ref().map_or_else(|| labs::summed_up(&step.prose), AnyExercise::question);
        for (beat, ending) in
            [(StepBeat::Tell, ""), (StepBeat::Answer, "-answer"), (StepBeat::Solution, "-solution")]
        {
            let name = format!("{}{ending}", index + 1);
            if is_wanted(&name) && (beat == StepBeat::Tell || (args.answers && step.beats().contains(&beat)))
            {
                let shapes =
                    match exercise.as_ref().and_then(|it| it.shapes(beat == StepBeat::Answer, room(step))) {
                        Some(shapes) => Ok(shapes),
                        None => scenes.at(index, beat).map(|scene| scene.shapes(step, room(step))),
                    };
                let shapes = shapes.map_err(|why| format!("step {}: {why}", index + 1))?;
                let caption = Caption { heading: &step.title, text: &text };
                figures.push((name, svg(shapes, Some(caption))));
            }
        }
        let names = (1..).map(|number| format!("{}-chart-{number}", index + 1));
        for (name, chart) in names.zip(&step.charts).filter(|(name, _)| is_wanted(name)) {
            let job = chart.computed(lab.scenario_of(index), registry);
            let job = job.map_err(|why| format!("step {}: {why}", index + 1))?;
            let width = match args.size {
                FigureSize::Slide => SLIDE.width,
                FigureSize::Desk => Room::DESK.width,
                FigureSize::Phone => COLUMN_PX,
            };
            let svg = job
                .plot()
                .draw_with_note(Size::wide(width), job.undecided().as_deref())
                .file(Theme::Auto, None);
            figures.push((name, svg));
        }
    }
    Ok(figures)
}
