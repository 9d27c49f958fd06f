//! Exports the space-time diagram as a standalone TikZ document, for papers. The scene is the one that the page and
//! `lightcone draw` show, with text set in the document's fonts.
//!
//! The output compiles with `pdflatex`, `lualatex` and `xelatex`. Greek letters are set in math mode. Other scripts
//! need `lualatex` or `xelatex` and a suitable font. In a paper, include the PDF, or copy the `tikzpicture` and the
//! `usetikzlibrary` line. TeX lengths are limited to 16,383 pt, so a longer run is drawn as an overview.

mod greek;
mod look;

use std::fmt::Write;

use lightcone_diagram::{
    Anchor, Flow, Frame, Geometry, Layer, Layout, Scene, Shape, Space, Theme, View, overview,
};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;
use lightcone_sim::time::Ns;

use self::look::{Look, Sheet};

/// The picture's target size, across and along the time axis.
const ACROSS_PX: f64 = 420.0;
const ALONG_PX: f64 = 1_000.0;
/// The minimum distance between lanes, so that labels do not overlap.
const LANE_GAP_PX: f64 = 76.0;
/// The maximum factor by which the natural zoom is reduced to fit the picture.
const NEARER: f64 = 6.0;
/// Keeps the picture below TeX's maximum length of 16,383 pt.
const LONGEST_PX: f64 = 20_000.0;
/// Points per pixel.
const PT: f64 = 0.75;

pub(super) fn write(session: &dyn Session, until: Ns, state: Option<Vec<String>>) -> String {
    let view = View { lane_gap_px: LANE_GAP_PX, state, ..View::default() };
    let natural = Layout::natural_zoom(session);
    let space = Space { across_px: ACROSS_PX, along_px: ALONG_PX, px_per_s: natural };
    let px_per_s = Layout::fitted_zoom(session, &view, space).max(natural / NEARER);
    let layout = Layout::new(session, &view, Space { px_per_s, ..space });
    let frame = Frame::at(Key::end_of(until));
    if layout.length() <= LONGEST_PX {
        return tikz(&layout.scene(session, &frame), Theme::Light);
    }
    let view = View { overview: true, ..view };
    let space = Space { px_per_s: Layout::fitting_zoom(session, ALONG_PX), ..space };
    let layout = Layout::new(session, &view, space);
    tikz(&overview(&layout, session, &frame).scene(&layout, session), Theme::Light)
}

/// Renders a scene as a LaTeX document, without the playhead.
pub fn tikz(scene: &Scene, theme: Theme) -> String {
    let sheet = Sheet::new(theme);
    let (dx, dy) = match scene.flow {
        Flow::LeftToRight => (scene.gutter, 0.0),
        Flow::TopToBottom => (0.0, scene.gutter),
    };
    let mut out = String::from("% ");
    out.push_str(&super::plain(&scene.title));
    out.push_str(match scene.tail() {
        Some(_) => "\n% A still picture: it shows the nodes' states at one moment, and of messages only their labels.",
        None => "\n% A still picture: it shows neither the nodes' states nor the contents of messages beyond their labels.",
    });
    out.push_str(
        "\n\\documentclass[tikz,border=2pt]{standalone}\n\\usepackage[T1]{fontenc}\n\\usetikzlibrary{svg.path}\n\
         \\renewcommand{\\familydefault}{\\sfdefault}\n\\begin{document}\n",
    );
    // Writing to a string cannot fail.
    let _ = writeln!(out, "\\begin{{tikzpicture}}[x=1pt,y=1pt,xscale={PT},yscale=-{PT}]");
    let ground = look::colour(sheet.ground());
    let tail = scene.tail().map_or(0.0, |(_, size)| size);
    let (size, end) = match scene.flow {
        Flow::LeftToRight => ((scene.width + dx + tail, scene.height), (scene.width, 0.0)),
        Flow::TopToBottom => ((scene.width, scene.height + dy + tail), (0.0, scene.height)),
    };
    let _ = writeln!(out, "\\fill[fill={ground}] (0,0) rectangle ({},{});", size.0, size.1);
    let tail = scene.tail().map(|(layer, _)| (std::slice::from_ref(layer), end, false));
    let parts = [(&scene.layers[..], (dx, dy), true), (scene.names(), (0.0, 0.0), false)];
    for (layers, (x, y), is_body) in parts.into_iter().chain(tail) {
        let _ = writeln!(out, "\\begin{{scope}}[shift={{({x},{y})}}]");
        if is_body {
            let _ = writeln!(out, "\\clip (0,0) rectangle ({},{});", scene.width, scene.height);
        }
        layers.iter().for_each(|layer| write_layer(&mut out, &sheet, layer));
        out.push_str("\\end{scope}\n");
    }
    out.push_str("\\end{tikzpicture}\n\\end{document}\n");
    out
}

fn write_layer(out: &mut String, sheet: &Sheet, layer: &Layer) {
    for shape in layer.shapes.iter().filter(|shape| !shape.class.starts_with("now-")) {
        let element = match &shape.geometry {
            Geometry::Text { .. } => "text",
            Geometry::Line { .. } => "line",
            Geometry::Circle { .. } => "circle",
            Geometry::Rect { .. } => "rect",
            Geometry::Path(_) | Geometry::Rects(_) | Geometry::Lines(_) => "path",
        };
        let look = sheet.look(layer.name, element, &shape.classes());
        write_shape(out, &look, shape);
    }
}

fn write_shape(out: &mut String, look: &Look, shape: &Shape) {
    if let Geometry::Text { x, y, anchor, rotate, size, content } = &shape.geometry {
        let anchor = match anchor {
            Anchor::Start => "base west",
            Anchor::Middle => "base",
            Anchor::End => "base east",
        };
        let size = size * PT;
        let bold = if look.is_bold() { "\\bfseries" } else { "" };
        let _ = writeln!(
            out,
            "\\node[anchor={anchor},inner sep=0pt,rotate={},{},font=\\fontsize{{{size}}}{{{size}}}\\selectfont{bold}] at ({x},{y}) {{{}}};",
            0.0 - rotate,
            look.text(),
            escaped(content),
        );
        return;
    }
    let Some(style) = look.style() else { return };
    let _ = match &shape.geometry {
        Geometry::Line { x1, y1, x2, y2 } => writeln!(out, "\\path[{style}] ({x1},{y1}) -- ({x2},{y2});"),
        Geometry::Circle { cx, cy, r } => writeln!(out, "\\path[{style}] ({cx},{cy}) circle[radius={r}];"),
        Geometry::Rect { x, y, width, height, rx } => {
            let round = rx * PT;
            writeln!(
                out,
                "\\path[{style},rounded corners={round}pt] ({x},{y}) rectangle ({},{});",
                x + width,
                y + height
            )
        }
        Geometry::Path(path) => writeln!(out, "\\path[{style}] svg {{{path}}};"),
        Geometry::Lines(lines) => {
            let lines = lines.iter().map(|[x1, y1, x2, y2]| format!("({x1},{y1}) -- ({x2},{y2})"));
            writeln!(out, "\\path[{style}] {};", lines.collect::<Vec<_>>().join("\n  "))
        }
        Geometry::Rects(rects) => {
            let rects = rects
                .iter()
                .map(|[x, y, width, height]| format!("({x},{y}) rectangle ({},{})", x + width, y + height));
            writeln!(out, "\\path[{style}] {};", rects.collect::<Vec<_>>().join("\n  "))
        }
        Geometry::Text { .. } => Ok(()),
    };
}

fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 16);
    for c in text.chars() {
        match c {
            '\\' => out.push_str("\\textbackslash{}"),
            '~' => out.push_str("\\textasciitilde{}"),
            '^' => out.push_str("\\textasciicircum{}"),
            '{' | '}' | '$' | '&' | '#' | '_' | '%' => out.extend(['\\', c]),
            '<' => out.push_str("\\textless{}"),
            '>' => out.push_str("\\textgreater{}"),
            '"' => out.push_str("\\textquotedbl{}"),
            '…' => out.push_str("\\dots{}"),
            '·' => out.push_str("\\textperiodcentered{}"),
            '→' => out.push_str("$\\rightarrow$"),
            '←' => out.push_str("$\\leftarrow$"),
            '≤' => out.push_str("$\\leq$"),
            '≥' => out.push_str("$\\geq$"),
            '≠' => out.push_str("$\\neq$"),
            '×' => out.push_str("$\\times$"),
            '−' => out.push_str("$-$"),
            '±' => out.push_str("$\\pm$"),
            '⋯' => out.push_str("$\\cdots$"),
            '∞' => out.push_str("$\\infty$"),
            '∅' => out.push_str("$\\emptyset$"),
            'µ' => out.push_str("$\\mu$"),
            '⟨' => out.push_str("$\\langle$"),
            '⟩' => out.push_str("$\\rangle$"),
            c if c.is_control() => out.push(' '),
            c => match greek::math(c) {
                Some(math) => out.extend(["\\ensuremath{", &math, "}"]),
                None => out.push(c),
            },
        }
    }
    out
}
