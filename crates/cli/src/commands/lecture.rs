//! `lightcone lecture`

use std::path::{Path, PathBuf};

use clap::Subcommand;
use lightcone_diagram::Theme;
use lightcone_formats::slides::{Deck, Slide};
use lightcone_lectures::deck::SlideMaker;
use lightcone_lectures::handout::{self, PAGE, Page};
use lightcone_lectures::{Item, Lecture, ROUTE, course};
use lightcone_raster::Painter;
use lightcone_sim::ProtocolEntry;
use pollster::FutureExt;

use super::draw::warn_of_letters;
use super::slides;
use crate::args::values::{THEMES, choice};
use crate::failure::{Code, Failure};
use crate::files::earlier;
use crate::{Streams, log};

/// The commands for lectures.
#[derive(Debug, Subcommand)]
pub(crate) enum LectureCommand {
    /// List the lectures of the course.
    List,
    /// Check a lecture and its sketches, and list its items.
    Check {
        /// A file, a link, a lecture of the course such as course-1, or `-` for standard input.
        lecture: String,
    },
    /// Print the end of a lecture's link. Put the page's address before it.
    Link {
        /// A file, a link, a lecture of the course such as course-1, or `-` for standard input.
        lecture: String,
    },
    /// Write a lecture as slides, as a handout with one scene a page, or as text to edit.
    Export {
        /// A file, a link, a lecture of the course such as course-1, or `-` for standard input.
        lecture: String,
        /// The file to write: .html, .pdf, .pptx or .lecture.
        #[arg(short, long, value_name = "FILE")]
        output: PathBuf,
        /// Write the PDF as slides for Beamer, and print the LaTeX that pages through it.
        #[arg(long)]
        pages: bool,
        /// The address at which the page is published. Each slide then links to its live run.
        #[arg(long, value_name = "URL", value_parser = slides::address)]
        address: Option<String>,
        /// The colours of slides. A handout is always light.
        #[arg(long, value_parser = choice(&THEMES[..2]), value_name = "THEME", default_value = "light")]
        theme: Theme,
    },
}

/// A lecture, and each item's source location for error messages.
type Opened = (Lecture, Vec<String>);

pub(super) fn run(
    registry: &[ProtocolEntry],
    command: &LectureCommand,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let registry = &[registry, &[log::ENTRY, lightcone_sketch::ENTRY]].concat()[..];
    match command {
        LectureCommand::List => {
            for (index, lecture) in course().iter().enumerate() {
                writeln!(streams.out, "course-{}  {}", index + 1, summary(lecture))?;
            }
        }
        LectureCommand::Check { lecture } => {
            let (lecture, _) = open(registry, lecture, streams)?;
            writeln!(streams.out, "{}", summary(&lecture))?;
            for (index, item) in lecture.items.iter().enumerate() {
                writeln!(streams.out, "{:>3}  {:<6}  {}", index + 1, item.keyword(), item.label())?;
            }
        }
        LectureCommand::Link { lecture } => {
            let (lecture, _) = open(registry, lecture, streams)?;
            writeln!(streams.out, "labs/#{ROUTE}{}", lecture.address(registry))?;
        }
        LectureCommand::Export { lecture, output, pages, address, theme } => {
            let opened = open(registry, lecture, streams)?;
            if slides::is_wanted(output, *pages)? {
                slides::write(&deck(registry, &opened, *theme, address.as_deref())?, output, streams)?;
            } else if *theme != Theme::Light {
                return Failure::bad("only slides can be dark. Write a .pptx file, or a .pdf with --pages");
            } else {
                export(registry, &opened, output, streams)?;
            }
        }
    }
    Ok(Code::Fine)
}

fn summary(lecture: &Lecture) -> String {
    let items = if lecture.items.len() == 1 { "item" } else { "items" };
    format!("{} ({} {items}, about {} min)", lecture.title, lecture.items.len(), lecture.minutes())
}

/// Reads a lecture, prints the warnings of its sketches, and checks that its runs start.
fn open(registry: &[ProtocolEntry], source: &str, streams: &mut Streams<'_>) -> Result<Opened, Failure> {
    let linked = source.split_once(&format!("#{ROUTE}")).and_then(|(_, rest)| rest.split('/').next());
    let address = linked.or(source.starts_with("course-").then_some(source));
    // For each item, the number of lines in the file before its sketch text.
    let mut offsets = Vec::new();
    let (lecture, places): Opened = if let Some(address) = address.filter(|_| !Path::new(source).exists()) {
        let lecture = Lecture::at_address(address).map_err(Failure::BadInput)?;
        let places = (1..=lecture.items.len()).map(|number| format!("item {number}")).collect();
        (lecture, places)
    } else {
        let text = if source == "-" {
            log::text(streams.input)
        } else {
            streams.files.open(source).and_then(|mut file| log::text(&mut file))
        };
        let text = text.or_else(|error| Failure::bad(format!("cannot read {source}: {error}")))?.text;
        let (lecture, lines) = Lecture::read_with_lines(&text)
            .or_else(|bad| Failure::bad(format!("{source}:{}: {}", bad.line, bad.text)))?;
        let blanks_after = |line| text.lines().skip(line).take_while(|line| line.trim().is_empty()).count();
        offsets.extend(lines.iter().map(|&line| line + blanks_after(line)));
        (lecture, lines.iter().map(|line| format!("{source}:{line}")).collect())
    };
    for (index, (item, position)) in lecture.items.iter().zip(&places).enumerate() {
        for warning in item.warnings(registry) {
            let position = match (item, offsets.get(index)) {
                (Item::Sketch(_), Some(offset)) => format!("{source}: line {}", offset + warning.line),
                _ => format!("{position}: line {} of the sketch", warning.line),
            };
            writeln!(streams.err, "lightcone: {position}: {}", warning.text)?;
        }
        item.story(registry).or_else(|why| Failure::bad(format!("{position}: {why}")))?;
    }
    Ok((lecture, places))
}

fn export(
    registry: &[ProtocolEntry],
    opened: &Opened,
    output: &Path,
    streams: &mut Streams<'_>,
) -> Result<(), Failure> {
    let lecture = &opened.0;
    let bytes = match output.extension().unwrap_or_default().to_string_lossy().to_lowercase().as_str() {
        "lecture" => {
            // People go on to edit this text, so only an unedited lecture of the course counts as an earlier output.
            let is_unedited = |old: &[u8]| course().iter().any(|it| it.to_string().as_bytes() == old);
            return streams.files.write(output, lecture.to_string(), is_unedited);
        }
        "html" | "htm" => handout::html(&lecture.title, &pages(registry, opened)?).into_bytes(),
        "pdf" => {
            let pages: Vec<_> = pages(registry, opened)?.iter().map(Page::pictures).collect();
            let texts: String = pages.iter().flatten().map(|picture| picture.0.as_str()).collect();
            let painter = Painter::new(&texts);
            warn_of_letters(&painter, streams.err)?;
            let pdf = painter.pdf_pages(PAGE, &pages);
            pdf.or_else(|bad| Failure::bad(format!("{}: {bad}", output.display())))?
        }
        _ => {
            return Failure::bad(format!(
                "{}: use the ending .html, .pdf, .pptx or .lecture",
                output.display()
            ));
        }
    };
    streams.files.write(output, bytes, earlier::export)
}

fn pages(registry: &[ProtocolEntry], (lecture, places): &Opened) -> Result<Vec<Page>, Failure> {
    let mut pages = vec![Page::title(&lecture.title)];
    for (item, place) in lecture.items.iter().zip(places) {
        let more = handout::pages(item, lab_of(registry, item)?.as_ref(), registry);
        pages.extend(more.or_else(|why| Failure::bad(format!("{place}: {why}")))?);
    }
    Ok(pages)
}

fn deck(
    registry: &[ProtocolEntry],
    (lecture, places): &Opened,
    theme: Theme,
    address: Option<&str>,
) -> Result<Deck, Failure> {
    let maker = SlideMaker::new(registry, theme, address);
    let mut slides = vec![Slide::new(&lecture.title, Vec::new())];
    for (item, place) in lecture.items.iter().zip(places) {
        let more = maker.item(item, lab_of(registry, item)?.map(Into::into)).block_on();
        slides.extend(more.or_else(|why| Failure::bad(format!("{place}: {why}")))?);
    }
    Ok(Deck::new(&lecture.title, theme, slides))
}

fn lab_of(registry: &[ProtocolEntry], item: &Item) -> Result<Option<lightcone_labs::Lab>, Failure> {
    let Item::Lab { lab, .. } = item else { return Ok(None) };
    let read = lightcone_labs::find(&lab.id).map(|text| lightcone_labs::read(&lab.id, text, registry));
    read.transpose().or_else(|bad| Failure::bad(bad.to_string()))
}
