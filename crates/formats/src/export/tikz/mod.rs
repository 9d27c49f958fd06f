//! Exports the space-time diagram as a standalone TikZ document, for papers. The scene is the one that the page and
//! `lightcone draw` show, with text set in the document's fonts.
//!
//! The output compiles with `pdflatex`, `lualatex` and `xelatex`. Greek letters are set in math mode. Other scripts
//! need `lualatex` or `xelatex` and a suitable font. In a paper, include the PDF, or copy the `tikzpicture` and the
//! `usetikzlibrary` line. TeX lengths are limited to 16,383 pt, so a longer run is drawn as an overview.

mod greek;
mod letters;
mod vietnamese;

use std::collections::BTreeSet;

use lightcone_diagram::{Anchor, Flow, Scene, Sheet, Theme, View};
use lightcone_sim::order::Key;
use lightcone_sim::{Ns, Session};

use crate::drawing::{Drawing, Form, Paint, Primitive, Rgb, Style, Text, path_data, rounded};
use crate::picture::{Picture, Screen, Size};

/// Keeps coordinates below TeX's maximum length of 16,383 pt. TikZ reads a px as 1 pt before it scales the picture.
const LONGEST_PX: f64 = 16_000.0;
/// The room for a slide in a Beamer frame of 16:9 with a title: 384 × 216 pt.
const FRAME_PX: (f64, f64) = (512.0, 288.0);
/// The smallest type on such a slide, before it is shrunk to the frame. It comes out at 7.2 pt.
const FRAME_TEXT_PX: f64 = 24.0;
/// Points per pixel.
const PT: f64 = 0.75;
/// The start of the comment that lists the characters that pdflatex cannot set.
pub(super) const NEEDS_FONT: &str = "% pdflatex cannot set";
/// The LaTeX comment that is added if a run is too long for TeX, and so is drawn as an overview.
pub(super) const TOO_LONG: &str =
    "% The run is too long for TeX, so it is drawn as an overview. Draw a shorter part to see its messages";

pub(super) fn write(session: &dyn Session, until: Ns, state: Option<Vec<String>>) -> String {
    let view = View { state, ..View::default() };
    let picture = Picture { view, size: Size::Natural, theme: Theme::Light, from: None, to: None };
    Screen::from(picture).tikz(session, Key::end_of(until))
}

impl Screen {
    /// Writes the picture at `now` as a LaTeX document. A [slide](Size::Slide) fits a Beamer frame.
    pub fn tikz(&self, session: &dyn Session, now: Key) -> String {
        let mut screen = Screen { is_compact: true, ..self.clone() };
        if screen.picture.size == Size::Slide {
            screen.picture.view.text_px = FRAME_TEXT_PX;
        }
        let mut layout = screen.still(session, now);
        let is_too_long = layout.size().0.max(layout.size().1) > LONGEST_PX
            && !self.picture.view.overview
            && self.is_diagram(session);
        if is_too_long {
            screen.picture.view.overview = true;
            layout = screen.still(session, now);
        }
        let (scene, mut sheet) = layout.shapes(session, now);
        if self.picture.size == Size::Slide {
            sheet.size = FRAME_PX;
        }
        let warning = layout.warning(session, now).map(|warning| format!("% {warning}\n"));
        document(&scene, &sheet, self.picture.theme, is_too_long) + &warning.unwrap_or_default()
    }
}

/// Renders a scene as a LaTeX document, without the playhead.
pub fn tikz(scene: &Scene, theme: Theme) -> String {
    let length = if scene.flow == Flow::LeftToRight { scene.width } else { scene.height };
    document(scene, &Sheet::of(scene, (0.0, length), None), theme, false)
}

fn document(scene: &Scene, sheet: &Sheet, theme: Theme, is_too_long: bool) -> String {
    let drawing = Drawing::of(scene, sheet, theme);
    let mut out = format!("% {}\n", super::plain(&scene.title));
    out += "% A still picture: it shows one moment, and of messages only their labels.\n";
    if is_too_long {
        out.extend([TOO_LONG, "\n"]);
    }
    let foreign: BTreeSet<char> =
        drawing.texts().flat_map(str::chars).filter(|&letter| letters::needs_font(letter)).collect();
    if !foreign.is_empty() {
        out += &format!(
            "{NEEDS_FONT} {}, and draws boxes: use lualatex or xelatex with a suitable font\n",
            String::from_iter(foreign)
        );
    }
    out += "\\documentclass[tikz,border=2pt]{standalone}\n\
            \\ifdefined\\Umathchar\\else\\usepackage[T1]{fontenc}\\fi\n\\usetikzlibrary{svg.path}\n\
            \\renewcommand{\\familydefault}{\\sfdefault}\n\\begin{document}\n";
    out += &format!("\\begin{{tikzpicture}}[x=1pt,y=1pt,xscale={PT},yscale=-{PT}]\n");
    let (width, height) = (rounded(drawing.size.0), rounded(drawing.size.1));
    out += &format!(
        "\\fill[fill={},use as bounding box] (0,0) rectangle ({width},{height});\n",
        colour(drawing.ground)
    );
    for group in drawing.marks.chunk_by(|one, next| one.group == next.group) {
        out += &format!("\\begin{{scope}} % {}\n", group[0].group);
        out.extend(group.iter().map(command));
        out += "\\end{scope}\n";
    }
    out + "\\end{tikzpicture}\n\\end{document}\n"
}

fn command(Primitive { form, style, .. }: &Primitive) -> String {
    let path = match form {
        Form::Text(text) => return node(text, style),
        Form::Circle((x, y), radius) => format!("({x},{y}) circle[radius={radius}]"),
        Form::Rect([left, top, right, bottom], radius) => {
            format!("[rounded corners={}] ({left},{top}) rectangle ({right},{bottom})", points(*radius))
        }
        // TeX limits the length of a line of input.
        Form::Path(segments) => {
            format!("svg {{{}}}", segments.chunks(12).map(path_data).collect::<Vec<_>>().join("\n  "))
        }
    };
    let mut options = Vec::from_iter(style.fill.map(|fill| paint("fill", fill)));
    options.extend(
        style.stroke.map(|stroke| format!("{},line width={}", paint("draw", stroke), points(style.width))),
    );
    if !style.dashes.is_empty() {
        let dashes = style.dashes.iter().zip(["on", "off"].iter().cycle());
        let dashes: Vec<String> =
            dashes.map(|(length, word)| format!("{word} {}", points(*length))).collect();
        options.push(format!("dash pattern={}", dashes.join(" ")));
    }
    options.extend(style.has_round_caps.then(|| "line cap=round".to_owned()));
    options.extend(style.is_even_odd.then(|| "even odd rule".to_owned()));
    format!("\\path[{}] {path};\n", options.join(","))
}

/// Writes a text as a TikZ node. The halo around its letters becomes the node's background fill.
fn node(Text { at: (x, y), anchor, rotate, size, content }: &Text, style: &Style) -> String {
    let anchor = match anchor {
        Anchor::Start => "base west",
        Anchor::Middle => "base",
        Anchor::End => "base east",
    };
    let halo = style.stroke.map(|halo| paint("fill", Paint { opacity: rounded(halo.opacity * 0.8), ..halo }));
    let paints: Vec<String> = halo.into_iter().chain(style.fill.map(|fill| paint("text", fill))).collect();
    let (size, bold) = (rounded(size * PT), if style.is_bold { "\\bfseries" } else { "" });
    format!(
        "\\node[anchor={anchor},inner sep=0pt,rotate={},{},font=\\fontsize{{{size}}}{{{size}}}\\selectfont{bold}] at ({x},{y}) {{{}}};\n",
        0.0 - rotate,
        paints.join(","),
        letters::escaped(content),
    )
}

fn points(px: f64) -> String {
    format!("{}pt", rounded(px * PT))
}

fn paint(option: &str, paint: Paint) -> String {
    format!("{option}={},{option} opacity={}", colour(paint.colour), paint.opacity)
}

fn colour(Rgb([red, green, blue]): Rgb) -> String {
    format!("{{rgb,255:red,{red};green,{green};blue,{blue}}}")
}
