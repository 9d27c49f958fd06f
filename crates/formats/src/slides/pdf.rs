//! Writes a deck as a PDF with vectors and real text. It needs no SVG renderer, which would be too large for the page,
//! and embeds each font once for all pages.

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::pauses::Pause;
use miniz_oxide::deflate::compress_to_vec_zlib;
use pdf_writer::types::{
    ActionType, AnnotationType, CidFontType, FontFlags, LineCapStyle, LineJoinStyle, SystemInfo,
    TextRenderingMode, UnicodeCmap,
};
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str, TextStr};
use subsetter::{GlyphRemapper, subset};
use ttf_parser::{Face, GlyphId};

use super::{Deck, Role, SIZE};
use crate::drawing::{Drawing, Form, Paint, Primitive, Rgb, Segment, Style, Text};

/// Points per px. A page is 160 mm wide, as a Beamer frame in 16:9.
const POINTS_PER_PX: f32 = 453.543 / SIZE.0 as f32;
const PAGE: (f32, f32) = (SIZE.0 as f32 * POINTS_PER_PX, SIZE.1 as f32 * POINTS_PER_PX);
const IDENTITY_SYSTEM_INFO: SystemInfo<'_> =
    SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };

struct Font<'a> {
    file: &'a [u8],
    face: Face<'a>,
    /// The character of each glyph that was drawn.
    used: BTreeMap<u16, char>,
}

struct Resources<'a> {
    fonts: Vec<Font<'a>>,
    /// Pairs of fill and stroke opacity, in percent.
    opacities: BTreeSet<[u8; 2]>,
    missing: BTreeSet<char>,
}

impl Deck {
    /// Writes one page a slide. `fonts` are TrueType files, regular and bold, the preferred ones first. Also returns
    /// the characters that none of them has, which are drawn as boxes.
    pub async fn pdf(&self, fonts: &[&[u8]], pause: Pause<'_>) -> (Vec<u8>, String) {
        let fonts = fonts
            .iter()
            .filter_map(|&file| Some(Font { file, face: Face::parse(file, 0).ok()?, used: BTreeMap::new() }));
        let mut resources =
            Resources { fonts: fonts.collect(), opacities: BTreeSet::new(), missing: BTreeSet::new() };
        let (mut pdf, mut next) = (Pdf::new(), Ref::new(1));
        // pdflatex warns about later versions.
        pdf.set_version(1, 5);
        let [catalog, root, shared, info] = [(); 4].map(|()| next.bump());
        let mut pages = Vec::new();
        for slide in &self.slides {
            pause(pages.len(), self.slides.len()).await;
            let (id, stream) = (next.bump(), next.bump());
            let content = resources.draw(&slide.drawing(self.theme));
            pdf.stream(stream, &compress_to_vec_zlib(&content, 6)).filter(Filter::FlateDecode);
            let label = slide.text_boxes().into_iter().find(|text| text.role == Role::Link);
            let link = label.zip(slide.usable_link()).map(|(label, address)| {
                let (id, [left, top, right, bottom]) =
                    (next.bump(), label.room.map(|px| px as f32 * POINTS_PER_PX));
                let mut link = pdf.annotation(id);
                link.subtype(AnnotationType::Link).rect(Rect::new(
                    left,
                    PAGE.1 - bottom,
                    right,
                    PAGE.1 - top,
                ));
                link.border(0.0, 0.0, 0.0, None)
                    .action()
                    .action_type(ActionType::Uri)
                    .uri(Str(address.as_bytes()));
                id
            });
            let mut page = pdf.page(id);
            page.media_box(Rect::new(0.0, 0.0, PAGE.0, PAGE.1))
                .parent(root)
                .contents(stream)
                .annotations(link);
            page.pair(Name(b"Resources"), shared);
            pages.push(id);
        }
        resources.write(&mut pdf, shared, &mut next);
        pdf.document_info(info).title(TextStr(&self.title));
        pdf.catalog(catalog).pages(root);
        pdf.pages(root).count(pages.len() as i32).kids(pages);
        (pdf.finish(), resources.missing.into_iter().collect())
    }
}

fn rgb_fractions(colour: Rgb) -> [f32; 3] {
    colour.0.map(|part| f32::from(part) / 255.0)
}

fn opacity_name([fill, stroke]: [u8; 2]) -> String {
    format!("O{fill}-{stroke}")
}

impl Resources<'_> {
    fn draw(&mut self, drawing: &Drawing) -> Vec<u8> {
        let mut content = Content::new();
        content
            .transform([POINTS_PER_PX, 0.0, 0.0, -POINTS_PER_PX, 0.0, PAGE.1])
            .set_line_join(LineJoinStyle::RoundJoin);
        let [red, green, blue] = rgb_fractions(drawing.ground);
        content.set_fill_rgb(red, green, blue).rect(0.0, 0.0, SIZE.0 as f32, SIZE.1 as f32).fill_nonzero();
        for Primitive { form, style, .. } in &drawing.marks {
            content.save_state();
            self.set_style(&mut content, style);
            match form {
                Form::Text(text) => self.draw_text(&mut content, text, style),
                _ => draw_path(&mut content, &form.outline(), style),
            }
            content.restore_state();
        }
        content.finish().into_vec()
    }

    fn set_style(&mut self, content: &mut Content, style: &Style) {
        let percent = |paint: Option<Paint>| paint.map_or(100, |paint| (paint.opacity * 100.0).round() as u8);
        let opacities = [style.fill, style.stroke].map(percent);
        self.opacities.insert(opacities);
        content.set_parameters(Name(opacity_name(opacities).as_bytes()));
        if let Some([red, green, blue]) = style.fill.map(|paint| rgb_fractions(paint.colour)) {
            content.set_fill_rgb(red, green, blue);
        }
        if let Some([red, green, blue]) = style.stroke.map(|paint| rgb_fractions(paint.colour)) {
            content.set_stroke_rgb(red, green, blue).set_line_width(style.width as f32);
            content.set_dash_pattern(style.dashes.iter().map(|&dash| dash as f32), 0.0);
            content.set_line_cap(if style.has_round_caps {
                LineCapStyle::RoundCap
            } else {
                LineCapStyle::ButtCap
            });
        }
    }

    /// The index of the best font that has a character, and the glyph.
    fn find(&self, letter: char, is_bold: bool) -> Option<(usize, u16)> {
        let fonts = self.fonts.iter().enumerate();
        let glyphs = fonts.filter_map(|(index, font)| Some((index, font.face.glyph_index(letter)?.0)));
        glyphs.min_by_key(|&(index, _)| (self.fonts[index].face.weight().to_number() >= 600) != is_bold)
    }

    fn glyph(&mut self, letter: char, is_bold: bool) -> Option<(usize, u16)> {
        let choices = [letter, if letter.is_whitespace() { ' ' } else { '□' }, '?'];
        let (shown, (font, glyph)) =
            choices.into_iter().find_map(|shown| Some((shown, self.find(shown, is_bold)?)))?;
        if shown != letter && shown != ' ' {
            self.missing.insert(letter);
        }
        self.fonts[font].used.insert(glyph, shown);
        Some((font, glyph))
    }

    fn draw_text(&mut self, content: &mut Content, text: &Text, style: &Style) {
        let glyphs: Vec<_> =
            text.content.chars().filter_map(|letter| self.glyph(letter, style.is_bold)).collect();
        let width: f32 = glyphs.iter().map(|&(font, glyph)| self.fonts[font].advance(glyph)).sum();
        let (x, y) = text.point(f64::from(width) / 1000.0 * text.size, 0.0, 0.0);
        let (sin, cos) = text.rotate.to_radians().sin_cos();
        let halo = style.stroke.map(|_| TextRenderingMode::Stroke);
        for mode in halo.into_iter().chain([TextRenderingMode::Fill]) {
            content.begin_text().set_text_rendering_mode(mode);
            let up = (sin + style.slant() * cos, style.slant() * sin - cos);
            content.set_text_matrix([cos, sin, up.0, up.1, x, y].map(|number| number as f32));
            for run in glyphs.chunk_by(|one, next| one.0 == next.0) {
                let codes: Vec<u8> = run.iter().flat_map(|(_, glyph)| glyph.to_be_bytes()).collect();
                content
                    .set_font(Name(format!("F{}", run[0].0).as_bytes()), text.size as f32)
                    .show(Str(&codes));
            }
            content.end_text();
        }
    }

    fn write(&self, pdf: &mut Pdf, id: Ref, next: &mut Ref) {
        let (mut fonts, mut states) = (Vec::new(), Vec::new());
        for (index, font) in self.fonts.iter().enumerate().filter(|(_, font)| !font.used.is_empty()) {
            fonts.push((
                format!("F{index}"),
                font.write(pdf, next, Name(format!("Lightcone{index}").as_bytes())),
            ));
        }
        for &opacities in &self.opacities {
            let (id, [fill, stroke]) = (next.bump(), opacities.map(|percent| f32::from(percent) / 100.0));
            pdf.ext_graphics(id).non_stroking_alpha(fill).stroking_alpha(stroke);
            states.push((opacity_name(opacities), id));
        }
        let mut resources = pdf.indirect(id).start::<pdf_writer::writers::Resources<'_>>();
        resources.fonts().pairs(fonts.iter().map(|(name, id)| (Name(name.as_bytes()), *id)));
        resources.ext_g_states().pairs(states.iter().map(|(name, id)| (Name(name.as_bytes()), *id)));
    }
}

fn draw_path(content: &mut Content, segments: &[Segment], style: &Style) {
    for &segment in segments {
        match segment {
            Segment::Move((x, y)) => content.move_to(x as f32, y as f32),
            Segment::Line((x, y)) => content.line_to(x as f32, y as f32),
            Segment::Curve(points) => {
                let [first, second, to] = points.map(|(x, y)| (x as f32, y as f32));
                content.cubic_to(first.0, first.1, second.0, second.1, to.0, to.1)
            }
            Segment::Close => content.close_path(),
        };
    }
    match (style.fill, style.stroke, style.is_even_odd) {
        (Some(_), Some(_), true) => content.fill_even_odd_and_stroke(),
        (Some(_), Some(_), false) => content.fill_nonzero_and_stroke(),
        (Some(_), None, true) => content.fill_even_odd(),
        (Some(_), None, false) => content.fill_nonzero(),
        (None, ..) => content.stroke(),
    };
}

impl Font<'_> {
    /// Converts the font's units to thousandths of an em.
    fn scaled(&self, units: impl Into<f32>) -> f32 {
        units.into() * 1000.0 / f32::from(self.face.units_per_em())
    }

    fn advance(&self, glyph: u16) -> f32 {
        self.scaled(self.face.glyph_hor_advance(GlyphId(glyph)).unwrap_or(0))
    }

    fn write(&self, pdf: &mut Pdf, next: &mut Ref, name: Name<'_>) -> Ref {
        let [id, glyphs, descriptor, letters, file, numbers] = [(); 6].map(|()| next.bump());
        pdf.type0_font(id)
            .base_font(name)
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(glyphs)
            .to_unicode(letters);
        let mut font = pdf.cid_font(glyphs);
        font.subtype(CidFontType::Type2)
            .base_font(name)
            .system_info(IDENTITY_SYSTEM_INFO)
            .font_descriptor(descriptor);
        font.cid_to_gid_map_stream(numbers);
        let mut widths = font.widths();
        let mut map = UnicodeCmap::new(Name(b"Letters"), IDENTITY_SYSTEM_INFO);
        for (&glyph, &letter) in &self.used {
            widths.consecutive(glyph, [self.advance(glyph)]);
            map.pair(glyph, letter);
        }
        widths.finish();
        font.finish();
        pdf.cmap(letters, &map.finish());
        let edges = self.face.global_bounding_box();
        let [left, bottom, right, top] =
            [edges.x_min, edges.y_min, edges.x_max, edges.y_max].map(|edge| self.scaled(edge));
        pdf.font_descriptor(descriptor)
            .name(name)
            .flags(FontFlags::SYMBOLIC)
            .bbox(Rect::new(left, bottom, right, top))
            .italic_angle(0.0)
            .ascent(self.scaled(self.face.ascender()))
            .descent(self.scaled(self.face.descender()))
            .cap_height(self.scaled(self.face.capital_height().unwrap_or(self.face.ascender())))
            .stem_v(90.0)
            .font_file2(file);
        let (bytes, table) = self.subset();
        pdf.stream(numbers, &compress_to_vec_zlib(&table, 6)).filter(Filter::FlateDecode);
        pdf.stream(file, &compress_to_vec_zlib(&bytes, 6))
            .filter(Filter::FlateDecode)
            .pair(Name(b"Length1"), bytes.len() as i32);
        id
    }

    /// Returns a font file with only the glyphs that were drawn, and a table from the original glyph ids to those in
    /// the new file. The file must be small, because pdflatex copies it for each page.
    fn subset(&self) -> (Vec<u8>, Vec<u8>) {
        let used: Vec<u16> = self.used.keys().copied().collect();
        let (numbers, glyphs) = (GlyphRemapper::new_from_glyphs(&used), 0..self.face.number_of_glyphs());
        match subset(self.file, 0, &numbers) {
            Ok(bytes) => {
                (bytes, glyphs.flat_map(|glyph| numbers.get(glyph).unwrap_or(0).to_be_bytes()).collect())
            }
            Err(_) => (self.file.to_vec(), glyphs.flat_map(u16::to_be_bytes).collect()),
        }
    }
}
