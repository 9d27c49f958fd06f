//! `lightcone lab sheet`: one picture for proofreading a lab. Each step has its text on the left, and its figures and
//! slides on the right.

use std::rc::Rc;

use lightcone_diagram::text::{bold_width, with_direction};
use lightcone_diagram::{Theme, escape_markup};
use lightcone_formats::slides::wrapped;
use lightcone_labs::Lab;
use lightcone_lectures::deck::SlideMaker;
use lightcone_lectures::step_text;
use lightcone_raster::Painter;
use lightcone_sim::ProtocolEntry;
use pollster::FutureExt;

use super::{figures, open};
use crate::Streams;
use crate::args::SheetArgs;
use crate::commands::draw::{has_ending, warn_of_letters};
use crate::failure::{Code, Failure};
use crate::files::earlier;

const GAP: f64 = 20.0;
const TEXT_WIDTH: f64 = 560.0;
const TEXT_PX: f64 = 17.0;
const LINE_HEIGHT: f64 = 24.0;
const PICTURE_WIDTH: f64 = 680.0;
const FIGURE_HEIGHT: f64 = 510.0;
const SLIDE_HEIGHT: f64 = PICTURE_WIDTH * 9.0 / 16.0;
const COLUMNS: usize = 2;
const WIDTH: f64 = TEXT_WIDTH + COLUMNS as f64 * (PICTURE_WIDTH + GAP) + 2.0 * GAP;

/// A figure or slide: its label and its SVG.
type Picture = (String, String);

pub(super) fn write(
    registry: &[ProtocolEntry],
    args: &SheetArgs,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let source = &args.lab;
    let output = args.output.display();
    if !has_ending(&args.output, "png") {
        return Failure::bad(format!("{output}: a sheet is a PNG. Use the ending .png"));
    }

    let lab = Rc::new(open(registry, source, streams)?);
    let count = lab.steps.len();
    if let Some(number) = args.steps.iter().find(|number| !(1..=count).contains(number)) {
        return Failure::bad(format!("{source} has no step {number}. Its steps are 1 to {count}"));
    }

    let svg = draw(&lab, registry, &args.steps).or_else(|why| Failure::bad(format!("{source}: {why}")))?;
    let painter = Painter::new(&svg);
    warn_of_letters(&painter, streams.err)?;
    let png = painter.png(&svg, 1.0);
    let png = png.or_else(|why| Failure::bad(format!("{output}: {why}. Choose some --steps")))?;
    streams.files.put(&args.output, png, earlier::export)?;
    Ok(Code::Fine)
}

/// Returns the sheet as SVG. `numbers` count from 1. Without any, it has every step.
fn draw(lab: &Rc<Lab>, registry: &[ProtocolEntry], numbers: &[usize]) -> Result<String, String> {
    let slides = SlideMaker::new(registry, Theme::Light, None).lab("", lab).block_on()?;
    let mut sheet = Sheet::default();
    for (index, step) in lab.steps.iter().enumerate() {
        let number = index + 1;
        if !numbers.is_empty() && !numbers.contains(&number) {
            continue;
        }

        let mut text = step_text(lab, index, registry);
        let misses = step.task.iter().flat_map(|task| &task.misses);
        text.extend(misses.map(|miss| format!("✗ {}", miss.say)));

        let figures = figures::of_step(lab, registry, index)?;
        let figures: Vec<_> =
            figures.into_iter().map(|(name, svg)| (format!("Figure {name}"), svg)).collect();

        // The opening slides belong to no step, and stand with the first.
        let slides = (1..).zip(&slides).filter(|(_, slide)| slide.step.unwrap_or(0) == index);
        let slides: Vec<_> = slides
            .map(|(page, slide)| (format!("Slide {page}"), slide.drawing(Theme::Light).svg()))
            .collect();

        sheet.add_step(&format!("{number}. {} (line {})", step.title, step.line), &text, &figures, &slides);
    }
    Ok(sheet.svg())
}

#[derive(Default)]
struct Sheet {
    marks: String,
    height: f64,
}

impl Sheet {
    fn add_step(&mut self, heading: &str, paragraphs: &[String], figures: &[Picture], slides: &[Picture]) {
        let top = self.height + GAP;
        let mut text_bottom = self.add_paragraph(heading, top, "bold");
        for paragraph in paragraphs {
            text_bottom = self.add_paragraph(paragraph, text_bottom, "normal");
        }

        let below_figures = self.add_pictures(figures, top, FIGURE_HEIGHT);
        let below_slides = self.add_pictures(slides, below_figures, SLIDE_HEIGHT);

        self.height = below_slides.max(text_bottom + GAP);
        self.marks += &format!(r#"<path d="M0 {}h{WIDTH}" stroke="black"/>"#, self.height);
    }

    /// Returns the top of the next paragraph.
    fn add_paragraph(&mut self, text: &str, mut top: f64, weight: &str) -> f64 {
        for line in wrapped(text, |line| bold_width(line, TEXT_PX) <= TEXT_WIDTH) {
            self.add_line(&line, GAP, top, weight);
            top += LINE_HEIGHT;
        }
        top + LINE_HEIGHT / 2.0
    }

    fn add_line(&mut self, line: &str, left: f64, top: f64, weight: &str) {
        let baseline = top + TEXT_PX;
        let line = escape_markup(&with_direction(line));
        self.marks += &format!(r#"<text x="{left}" y="{baseline}" font-weight="{weight}">{line}</text>"#);
    }

    /// Adds the pictures in rows, and returns the top of the next row.
    fn add_pictures(&mut self, pictures: &[Picture], mut top: f64, height: f64) -> f64 {
        for row in pictures.chunks(COLUMNS) {
            for (column, (label, svg)) in row.iter().enumerate() {
                let left = TEXT_WIDTH + 2.0 * GAP + column as f64 * (PICTURE_WIDTH + GAP);
                self.add_line(label, left, top, "normal");
                self.add_image(svg, left, top + LINE_HEIGHT, height);
            }
            top += LINE_HEIGHT + height + GAP;
        }
        top
    }

    /// Embeds the SVG as an image, so that its styles and ids cannot clash with another's.
    fn add_image(&mut self, svg: &str, left: f64, top: f64, height: f64) {
        let place = format!(r#"x="{left}" y="{top}" width="{PICTURE_WIDTH}" height="{height}""#);
        let data = escape_markup(&svg.replace('%', "%25").replace('#', "%23"));
        // Without a layer of its own, resvg paints each image into a buffer as large as the whole sheet.
        self.marks += &format!(
            r#"<g style="isolation:isolate"><image {place} href="data:image/svg+xml,{data}"/></g><rect {place} fill="none" stroke="silver"/>"#
        );
    }

    fn svg(&self) -> String {
        let Sheet { marks, height } = self;
        format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" font-size="{TEXT_PX}"><rect width="100%" height="100%" fill="white"/>{marks}</svg>"#
        )
    }
}
