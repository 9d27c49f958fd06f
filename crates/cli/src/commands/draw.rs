//! `lightcone draw`

use std::io::Write;
use std::path::{Path, PathBuf};

use lightcone_diagram::{Flow, Focus, Selected, focus};
use lightcone_formats::drawing::file::{with_attributes, without_ground};
use lightcone_formats::export::Format;
use lightcone_formats::link::Document;
use lightcone_formats::link::picture::CarriedRun;
use lightcone_formats::picture::{FRAMES_PER_S, PictureLayout, Screen, Size};
use lightcone_raster::{PaintError, Painter};
use lightcone_sim::Session;
use lightcone_sim::ask::Endings;
use lightcone_sim::order::Key;
use lightcone_sim::story::Story;

use crate::Streams;
use crate::args::Picture;
use crate::failure::{Code, Failure};
use crate::files::{Files, earlier};
use crate::simulation::Simulation;

/// Above this length, the command suggests ways to shorten the picture.
const LONG_PX: f64 = 1_600.0;

/// The maximum number of pixels in a GIF frame. Encoding holds five frames in memory, at four bytes per pixel.
const MAX_GIF_PX: f64 = 64e6;
/// Above this many pixels per frame, encoding a GIF takes seconds.
const SLOW_GIF_PX: f64 = 2e6;
/// The maximum width and height of a GIF, equal to the limit of `--size`.
const MAX_GIF_SIDE_PX: f64 = 20_000.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Svg,
    Png,
    Pdf,
    Gif,
}

impl Kind {
    pub(super) fn of(path: &Path) -> Result<Kind, Failure> {
        let ending = path.extension().unwrap_or_default().to_string_lossy().to_lowercase();
        match ending.as_str() {
            // Paths without an extension (stdout, pipes, devices) get SVG.
            "svg" | "" => Ok(Kind::Svg),
            "png" => Ok(Kind::Png),
            "pdf" => Ok(Kind::Pdf),
            "gif" => Ok(Kind::Gif),
            _ => Failure::bad(format!(
                "{}: cannot draw a .{ending} file. Use .svg, .png, .pdf, .gif, .tex or .pptx; for others, use `lightcone export`",
                path.display()
            )),
        }
    }
}

pub(super) fn run(
    simulation: &Simulation<'_>,
    picture: &Picture,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    if has_ending(&picture.output, "tex") {
        return write_tikz(simulation, picture, streams);
    }
    let kind = Kind::of(&picture.output)?;
    let to_stdout = picture.output.as_os_str() == "-";
    if picture.frames && to_stdout {
        return Failure::bad("--frames writes one file per step. Give `-o` a name such as steps.svg");
    }
    if picture.frames && kind == Kind::Gif {
        return Failure::bad("a GIF plays the whole run. Leave out --frames, or use .svg, .png or .pdf");
    }
    simulation.needs(500, 500, "draw it")?;
    let (session, screen) = (simulation.session.as_ref(), legible_screen(simulation, picture)?);
    let now = moment_to_draw(simulation, picture);
    let layout =
        if picture.frames || kind == Kind::Gif { screen.lay(session) } else { screen.still(session, now) };
    if kind != Kind::Svg {
        warn_of_letters(&Painter::new(&layout.svg(session, now)), streams.err)?;
    }

    let can_carry = matches!(kind, Kind::Svg | Kind::Png) && !picture.frames && !picture.no_run;
    let run = can_carry.then(|| CarriedRun::of(&simulation.document.scenario, session, &screen, now).ok());
    let svg = |now| {
        let svg = layout.svg(session, now);
        let svg = if picture.transparent { without_ground(&svg) } else { svg };
        if kind == Kind::Svg { with_attributes(&svg) } else { svg }
    };
    if kind == Kind::Gif {
        write_film(&layout, session, picture, streams)?;
    } else if picture.frames {
        for (number, now) in (1..).zip(layout.steps(session)) {
            write_one(&streams.files, &numbered(&picture.output, number), kind, &svg(now), picture.density)?;
        }
    } else {
        let file = encoded(kind, &svg(now), picture.density, run.flatten());
        match file {
            Ok(svg) if to_stdout => streams.out.write_all(&svg)?,
            file => write(&streams.files, &picture.output, file)?,
        }
    }
    let warning = layout.warning(session, now);
    if warning.is_none() {
        for remark in layout.remarks(session, now) {
            writeln!(streams.err, "lightcone: {remark}")?;
        }
    }
    warn_about_size(&layout, warning, picture, streams)?;
    Ok(simulation.conclude(streams.err)?)
}

pub(super) fn can_be_transparent(picture: &Picture) -> bool {
    picture.chart.is_empty() && Kind::of(&picture.output).is_ok_and(|kind| kind != Kind::Gif)
}

pub(super) fn has_ending(path: &Path, ending: &str) -> bool {
    path.extension().is_some_and(|own| own.eq_ignore_ascii_case(ending))
}

fn moment_to_draw(simulation: &Simulation<'_>, picture: &Picture) -> Key {
    // A link to a failure puts the playhead at the first moment that went wrong. A picture cannot be stepped forward
    // from there, so draw the moment at which the failure becomes visible, which may be later.
    let playhead = simulation.document.playhead;
    let symptom = simulation.evidence().filter(|it| Some(it.first_sign) == playhead).map(|it| it.symptom);
    picture.at.map(Key::end_of).or(symptom).or(playhead).unwrap_or(simulation.end())
}

pub(super) fn warn_of_letters(painter: &Painter, err: &mut dyn Write) -> std::io::Result<()> {
    match painter.missing_letters() {
        "" => Ok(()),
        letters => writeln!(
            err,
            "lightcone: no usable font has {letters}, so each is drawn as a box. SVG and PowerPoint keep them"
        ),
    }
}

fn write_tikz(
    simulation: &Simulation<'_>,
    picture: &Picture,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    if picture.frames {
        return Failure::bad("TikZ shows one moment. For a page per step, use --frames --pages -o steps.pdf");
    }
    simulation.needs(500, 500, "draw it")?;
    let text = legible_screen(simulation, picture)?
        .tikz(simulation.session.as_ref(), moment_to_draw(simulation, picture));
    if let Some(warning) = Format::Tikz.warning(&text) {
        writeln!(streams.err, "lightcone: {warning}")?;
    }
    streams.files.write(&picture.output, text, earlier::export)?;
    Ok(simulation.conclude(streams.err)?)
}

/// Writes a GIF of the whole run. Checks the size limits before rendering any frame.
fn write_film(
    layout: &PictureLayout,
    session: &dyn Session,
    picture: &Picture,
    streams: &mut Streams<'_>,
) -> Result<(), Failure> {
    let (width, height) = layout.size();
    let density = f64::from(picture.density);
    let (width, height) = ((width * density).ceil(), (height * density).ceil());
    if width * height > MAX_GIF_PX || width.max(height) > MAX_GIF_SIDE_PX {
        return Failure::bad(format!(
            "{}: a GIF of {width} × {height} px is too large to play. Use --size slide or --overview, or draw a part of the run with --from and --to",
            picture.output.display()
        ));
    }
    let moments = layout.film();
    if width * height > SLOW_GIF_PX {
        writeln!(
            streams.err,
            "Drawing {} frames of {width} × {height} px. This takes a while…",
            moments.len()
        )?;
        streams.err.flush()?;
    }
    let frames: Vec<String> = moments.into_iter().map(|now| layout.svg(session, now)).collect();
    let painter = Painter::new(&frames.concat());
    write(&streams.files, &picture.output, painter.gif(&frames, picture.density, FRAMES_PER_S))
}

fn warn_about_size(
    layout: &PictureLayout,
    warning: Option<String>,
    picture: &Picture,
    streams: &mut Streams<'_>,
) -> Result<(), Failure> {
    if let Some(warning) = warning {
        writeln!(
            streams.err,
            "{warning}. Choose a larger size, draw a part of the run with --from and --to, or use --overview."
        )?;
    } else if layout.lacks_evidence() {
        writeln!(
            streams.err,
            "The picture has no room for all of the evidence. Choose a larger size, or several slides with --pages."
        )?;
    } else if picture.size.is_none() && picture.width.is_none() && layout.length() > LONG_PX {
        writeln!(
            streams.err,
            "The picture is {} px long, so that every message is visible. For a shorter one, use --overview, --scale true --width PX, --size slide, or --until TIME.",
            layout.length() as u64,
        )?;
    }
    Ok(())
}

/// Like `screen`, but shows all messages instead of the story if the story does not fit the picture legibly. A view
/// that `--view` or the document has chosen is kept.
fn legible_screen(simulation: &Simulation<'_>, picture: &Picture) -> Result<Screen, Failure> {
    let mut screen = screen(simulation, picture)?;
    let session = simulation.session.as_ref();
    let now = moment_to_draw(simulation, picture);

    let is_default = picture.view.is_none() && simulation.document.view.is_empty();
    if screen.shows_story && is_default && screen.still(session, now).warning(session, now).is_some() {
        screen.shows_story = false;
    }
    Ok(screen)
}

/// Returns the view stored in the link or file, overridden by the flags.
pub(super) fn screen(simulation: &Simulation<'_>, picture: &Picture) -> Result<Screen, Failure> {
    if let (Some(from), Some(to)) = (picture.from, picture.to)
        && from >= to
    {
        return Failure::bad(format!("--to {to} is not after --from {from}"));
    }
    let Document { view, quiz, .. } = &simulation.document;
    let mut screen = Screen::of(view, *quiz).map_err(|error| Failure::BadInput(error.to_string()))?;
    if picture.rule && simulation.session.simulation().pseudocode().is_none() {
        return Failure::bad(format!("--rule: {} has no pseudocode", simulation.entry.name));
    }
    screen.shows_rule |= picture.rule;
    screen
        .before
        .take_if(|_| picture.ask.is_some() || picture.view.as_ref().is_some_and(|name| name != "story"));
    if let Some(patch) = &screen.before {
        Endings::of(simulation.session.as_ref(), patch)
            .or_else(|why| Failure::bad(format!("view.before: {why}")))?;
    }
    if let Some(question) = picture.ask {
        let session = simulation.session.as_ref();
        let now = moment_to_draw(simulation, picture);
        if question.answer(session, &Story::of(session.trace()), now).is_none() {
            return Failure::bad(format!(
                "--ask {question}: the run has no such node, event or message by {}",
                now.at
            ));
        }
        screen.question = Some(question);
    }
    if let Some(name) = &picture.view {
        screen.view.clone_from(name);
        screen.shows_states = name == "states";
        if let Ok(view) = name.parse::<lightcone_diagram::IllustrationView>() {
            view.check(simulation.session.as_ref())
                .or_else(|why| Failure::bad(format!("--view {name}: {why}")))?;
        }
        if !matches!(name.as_str(), "space-time" | "story" | "states")
            && screen.is_diagram(simulation.session.as_ref())
        {
            return Failure::bad(format!(
                "--view {name}: this run has no such view. Every run has space-time, cluster and table"
            ));
        }
    }
    screen.ink = picture.ink.iter().copied().chain([screen.ink]).collect();
    if let Some(event) = picture.light_cone {
        if simulation.session.trace().event(event).is_none() {
            return Failure::bad(format!("--light-cone {event}: the run has no such event"));
        }
        screen.selected = Some(Selected::Event(event));
    }
    screen.runs_across = picture.flow.map_or(screen.runs_across, |flow| flow == Flow::LeftToRight);
    let drawing = &mut screen.picture;
    drawing.size = picture.size.or(picture.width.map(Size::Wide)).unwrap_or_default();
    drawing.theme = picture.theme;
    (drawing.from, drawing.to) = (picture.from, picture.to);
    let view = &mut drawing.view;
    view.scale = picture.scale.unwrap_or(view.scale);
    view.flow = picture.flow.unwrap_or(view.flow);
    view.labels = picture.labels.unwrap_or(view.labels);
    view.stamps = picture.stamps.unwrap_or(view.stamps);
    view.overview = picture.overview;
    if let Some(names) = &picture.state {
        view.state = Some(offered(simulation.session.as_ref(), names)?);
    }
    if !picture.focus.is_empty() {
        let on = picture.focus.iter().filter(|subject| *subject != "auto").cloned().collect();
        let named = Focus { on, from: picture.from, to: picture.to.or(picture.at) };
        focus::find(simulation.session.as_ref(), &named)
            .map_err(|error| Failure::BadInput(error.to_string()))?;
        view.focus = Some(named);
    } else if picture.from.or(picture.to).is_some() {
        // `--from` and `--to` override the link's focus.
        view.focus = None;
    }

    screen.shows_story = wants_story(&simulation.document, picture, screen.shows_story)?;
    if screen.shows_story
        && let Some(name) = &picture.view
    {
        screen.picture.view.focus = None;
        if screen.story(simulation.session.as_ref()).is_none() {
            return Failure::bad(format!("--view {name}: only a simulated run with an outcome has a story"));
        }
    }
    Ok(screen)
}

/// Slides show the story unless a flag or a saved view asks for something else.
fn wants_story(document: &Document, picture: &Picture, is_saved_as_story: bool) -> Result<bool, Failure> {
    let conflicts = [
        ("--frames", picture.frames),
        ("--focus", !picture.focus.is_empty()),
        ("--scale", picture.scale.is_some()),
        ("--stamps", picture.stamps.is_some() && picture.view.as_deref() != Some("story")),
        ("--overview", picture.overview),
        ("a GIF", has_ending(&picture.output, "gif")),
    ];
    let conflict = conflicts.into_iter().find_map(|(name, is_given)| is_given.then_some(name));

    let is_deck = super::slides::is_wanted(&picture.output, picture.pages)?;
    let is_slide = picture.size == Some(Size::Slide) && picture.from.or(picture.to).is_none();
    let has_saved_view =
        !document.view.is_empty() || document.playhead.is_some() || document.sealed.is_some();
    match (picture.view.as_deref(), conflict) {
        (Some(view @ ("story" | "states")), Some(name)) => {
            Failure::bad(format!("--view {view} does not go with {name}, which draws all messages"))
        }
        (Some(view), _) => Ok(matches!(view, "story" | "states")),
        (None, Some(_)) => Ok(false),
        (None, None) => {
            Ok(is_saved_as_story || (is_deck || is_slide || picture.ask.is_some()) && !has_saved_view)
        }
    }
}

/// Trims the names given to `--state` and checks that the run has each of them.
fn offered(session: &dyn Session, names: &[String]) -> Result<Vec<String>, Failure> {
    let names: Vec<String> =
        names.iter().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty()).collect();
    if names == [lightcone_diagram::AUTO_STATE] {
        return Ok(names);
    }
    let offered: Vec<&str> = lightcone_diagram::state_names(session).all().collect();
    match names.iter().find(|name| !offered.contains(&name.as_str())) {
        None => Ok(names),
        Some(name) if offered.is_empty() => {
            Failure::bad(format!("--state {name}: the nodes of this run show no state"))
        }
        Some(name) => Failure::bad(format!(
            "--state {name}: this run has no such picture. It has: {}",
            offered.join(", ")
        )),
    }
}

pub(super) fn write_one(
    files: &Files,
    path: &Path,
    kind: Kind,
    svg: &str,
    density: f32,
) -> Result<(), Failure> {
    write(files, path, encoded(kind, svg, density, None))
}

fn encoded(kind: Kind, svg: &str, density: f32, run: Option<CarriedRun>) -> Result<Vec<u8>, PaintError> {
    match (kind, run) {
        (Kind::Png, Some(run)) => Ok(run.add_to_png(&Painter::new(svg).png(svg, density)?)),
        (Kind::Png, None) => Painter::new(svg).png(svg, density),
        (Kind::Pdf, _) => Painter::new(svg).pdf(svg),
        (Kind::Svg | Kind::Gif, Some(run)) => Ok(run.add_to_svg(svg).into()),
        (Kind::Svg | Kind::Gif, None) => Ok(svg.into()),
    }
}

fn write(files: &Files, path: &Path, file: Result<Vec<u8>, PaintError>) -> Result<(), Failure> {
    let file = file.map_err(|bad| Failure::BadInput(format!("{}: {bad}", path.display())))?;
    files.write(path, file, earlier::export)
}

/// Turns `steps.svg` into, for example, `steps-0007.svg`.
fn numbered(path: &Path, number: u32) -> PathBuf {
    let [stem, ending] =
        [path.file_stem(), path.extension()].map(|part| part.unwrap_or_default().to_string_lossy());
    let dot = if ending.is_empty() { "" } else { "." };
    path.with_file_name(format!("{stem}-{number:04}{dot}{ending}"))
}
