//! The decks that `lightcone draw` and `lightcone lecture export` write.

use std::io::Write;
use std::path::Path;
use std::rc::Rc;

use lightcone_diagram::{Flow, Rows};
use lightcone_formats::slides::{Deck, SIZE};
use lightcone_lectures::deck::{MAX_SLIDES, NO_LINKS, Pace, SlideMaker, moments};
use lightcone_raster::{FONTS, Painter};
use lightcone_sim::ProtocolEntry;
use lightcone_sim::order::Key;
use lightcone_sim::pauses::NO_PAUSE;
use pollster::FutureExt;

use super::draw::{has_ending, screen, warn_of_letters};
use crate::Streams;
use crate::args::{Budget, Picture, SourceArgs};
use crate::failure::{Code, Failure};
use crate::files::earlier;
use crate::simulation::Simulation;

/// Whether the command writes a deck.
pub(super) fn is_wanted(output: &Path, pages: bool) -> Result<bool, Failure> {
    if pages && !has_ending(output, "pdf") && !has_ending(output, "pptx") {
        return Failure::bad(format!("{}: --pages writes one PDF. Use the ending .pdf", output.display()));
    }
    Ok(pages || has_ending(output, "pptx"))
}

/// Parses `--address`.
pub(crate) fn address(text: &str) -> Result<String, String> {
    let rest = text.strip_prefix("https://").or(text.strip_prefix("http://")).unwrap_or_default();
    if rest.is_empty() || rest.contains(|c: char| !c.is_ascii_graphic() || "#\"<>\\".contains(c)) {
        return Err("give the address of the page, such as https://example.org/lightcone/".to_owned());
    }
    Ok(text.to_owned())
}

pub(super) fn draw(
    registry: &[ProtocolEntry],
    (source, budget): (&SourceArgs, Budget),
    picture: &Picture,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let is_resized = picture.size.is_some_and(|size| size != lightcone_formats::picture::Size::Slide);
    if is_resized || picture.width.is_some() || picture.overview {
        return Failure::bad("a deck has slides of 16:9. Leave out --size, --width and --overview");
    }
    let (maker, name) =
        (SlideMaker::new(registry, picture.theme, picture.address.as_deref()), &source.scenario);
    if is_lab(name) {
        if registry.iter().any(|entry| entry.name == name) {
            writeln!(
                streams.err,
                "lightcone: {name} means the lab here. For a run of the protocol, write \"#{name}\""
            )?;
        }
        refuse_flags_of_runs(source, picture)?;
        let lab = Rc::new(super::lab::open(registry, name, streams)?);
        let slides =
            maker.lab(name, &lab).block_on().or_else(|why| Failure::bad(format!("{name}: {why}")))?;
        write(&Deck::new(&lab.title, picture.theme, slides), &picture.output, streams)?;
        if let Some(warning) = lab.export_warning() {
            writeln!(streams.err, "lightcone: {name}: {warning}")?;
        }
        return Ok(Code::Fine);
    }
    let simulation = Simulation::new(crate::source::open(registry, source, streams)?, budget)?;
    simulation.needs(500, 500, "draw it")?;
    simulation.review();
    let (run, screen) = (simulation.session.as_ref(), screen(&simulation, picture)?);
    let runs_down =
        screen.story(run).is_some() && Rows::usual_flow(run, &screen.picture.view) == Flow::TopToBottom;
    if picture.flow == Some(Flow::TopToBottom) && !runs_down {
        return Failure::bad(
            "in a deck, time runs down only for a story of up to ten lanes. Leave out --flow",
        );
    }
    let pace = if picture.frames { Pace::Steps } else { Pace::Highlights };
    let moments = moments(run, &screen, pace, picture.at.map_or(simulation.end(), Key::end_of));
    if moments.len() > MAX_SLIDES {
        writeln!(
            streams.err,
            "lightcone: the deck has the first {MAX_SLIDES} of {} slides. Choose a part of the run with --from and --to",
            moments.len()
        )?;
    }
    let narration = run.scenario().narration().filter(|it| !it.title.is_empty());
    let title = run.scenario().params.get("title").and_then(|title| title.as_str());
    let title = narration.as_ref().map(|it| it.title.as_str()).or(title).unwrap_or(simulation.entry.title);
    // Each slide links to the view that it shows.
    let mut document = simulation.document.clone();
    for (name, is_shown) in
        [("story", screen.shows_story), ("states", screen.shows_story && screen.shows_states)]
    {
        if is_shown || document.view.contains_key(name) {
            document.view.insert(name.to_owned(), is_shown.into());
        }
    }
    let slides = maker.run(title, run, &document, &screen, &moments).block_on();
    if picture.address.is_some() && slides.iter().all(|slide| slide.link.is_none()) {
        writeln!(streams.err, "lightcone: {NO_LINKS}")?;
    }
    write(&Deck::new(title, picture.theme, slides), &picture.output, streams)?;
    Ok(simulation.conclude(streams.err)?)
}

fn refuse_flags_of_runs(source: &SourceArgs, picture: &Picture) -> Result<(), Failure> {
    let flags = [
        ("--moves", source.moves.is_some()),
        ("--nodes", source.nodes.is_some()),
        ("--seed", source.seed.is_some()),
        ("--until", source.until.is_some()),
        ("--transport", source.transport.is_some()),
        ("--set", !source.settings.is_empty()),
        ("--from", picture.from.is_some()),
        ("--to", picture.to.is_some()),
        ("--at", picture.at.is_some()),
        ("--focus", !picture.focus.is_empty()),
        ("--view", picture.view.is_some()),
        ("--rule", picture.rule),
        ("--state", picture.state.is_some()),
        ("--flow", picture.flow.is_some()),
        ("--frames", picture.frames),
        ("--scale", picture.scale.is_some()),
        ("--labels", picture.labels.is_some()),
        ("--ask", picture.ask.is_some()),
        ("--stamps", picture.stamps.is_some()),
    ];
    let given: Vec<&str> = flags.iter().filter(|(_, is_given)| *is_given).map(|(flag, _)| *flag).collect();
    if given.is_empty() {
        return Ok(());
    }
    Failure::bad(format!("a lab chooses its own runs and scenes. Leave out {}", given.join(", ")))
}

/// Whether `name` is a lab of the course, or a Markdown file without a sequence diagram, which cannot be meant as a
/// sketch.
fn is_lab(name: &str) -> bool {
    let has_no_sketch = || {
        super::program::read(Path::new(name)).is_ok_and(|text| lightcone_sketch::diagrams(&text).is_empty())
    };
    lightcone_labs::find(name).is_some() || (has_ending(Path::new(name), "md") && has_no_sketch())
}

/// Writes PowerPoint or PDF. For a PDF, prints the Beamer frame that shows it.
pub(super) fn write(deck: &Deck, output: &Path, streams: &mut Streams<'_>) -> Result<(), Failure> {
    let is_pdf = has_ending(output, "pdf");
    let bytes = if is_pdf {
        pdf(deck, streams.err)?
    } else {
        deck.pptx(NO_PAUSE).block_on().map_err(Failure::BadInput)?
    };
    streams.files.write(output, bytes, earlier::export)?;
    if let Some(warning) = deck.warning() {
        writeln!(streams.err, "{warning}")?;
    }
    if is_pdf {
        let file = output.to_string_lossy().replace('\\', "/");
        if let Some(sign) = file.chars().find(|&sign| "%#{}".contains(sign)) {
            writeln!(
                streams.err,
                "lightcone: LaTeX misreads the {sign} in {file}. Choose a name without it"
            )?;
        }
        writeln!(streams.out, "{}", deck.beamer_frame(&file))?;
    }
    Ok(())
}

fn pdf(deck: &Deck, err: &mut dyn Write) -> Result<Vec<u8>, Failure> {
    let (bytes, missing) = deck.pdf(FONTS, NO_PAUSE).block_on();
    let painter = Painter::new(&missing);
    warn_of_letters(&painter, err)?;
    if painter.missing_letters() == missing {
        return Ok(bytes);
    }
    // The slides use letters that our fonts lack and this machine's fonts have. Only the SVG renderer can embed this
    // machine's fonts, so build the PDF from SVG.
    if deck.slides.iter().any(|slide| slide.link.is_some()) {
        writeln!(err, "lightcone: this PDF uses the machine's fonts, so its links cannot be clicked")?;
    }
    let (width, height) = (SIZE.0 as f32, SIZE.1 as f32);
    let pages: Vec<_> = deck
        .slides
        .iter()
        .map(|slide| vec![(slide.drawing(deck.theme).svg(), [0.0, 0.0, width, height])])
        .collect();
    painter.pdf_pages((width, height), &pages).or_else(|bad| Failure::bad(bad.to_string()))
}
