//! A PDF of several pages.

use std::collections::BTreeMap;

use pdf_writer::{Content, Finish, Name, Pdf, Rect, Ref};
use svg2pdf::ConversionOptions;

use crate::paint::{PaintError, Painter};

/// A px is a 96th of an inch, a point a 72nd.
const POINTS_PER_PX: f32 = 0.75;

impl Painter {
    /// Writes a PDF with pages of `size` px. Each page is a list of SVG pictures, each with a box (left, top, width,
    /// height) in which it is scaled to fit and centred.
    ///
    /// # Errors
    /// If a picture is not valid SVG.
    pub fn pdf_pages(
        &self,
        size: (f32, f32),
        pages: &[Vec<(String, [f32; 4])>],
    ) -> Result<Vec<u8>, PaintError> {
        let (mut pdf, mut next) = (Pdf::new(), Ref::new(1));
        let (catalog, root) = (next.bump(), next.bump());
        let mut kids = Vec::new();
        for pictures in pages {
            let (mut content, mut objects) = (Content::new(), Vec::new());
            for (svg, [left, top, width, height]) in pictures {
                let tree = self.tree(svg)?;
                let (chunk, object) = svg2pdf::to_chunk(&tree, ConversionOptions::default())
                    .map_err(|error| PaintError::Written(error.to_string()))?;
                let mut ids = BTreeMap::new();
                pdf.extend(&chunk.renumber(|old| *ids.entry(old).or_insert_with(|| next.bump())));
                let scale = (width / tree.size().width()).min(height / tree.size().height());
                let (wide, high) = (tree.size().width() * scale, tree.size().height() * scale);
                // The embedded picture is a unit square, and PDF's y axis starts at the bottom of the page.
                let (x, y) = (left + (width - wide) / 2.0, size.1 - top - (height + high) / 2.0);
                let name = format!("P{}", objects.len());
                content.save_state().transform([wide, 0.0, 0.0, high, x, y].map(|px| px * POINTS_PER_PX));
                content.x_object(Name(name.as_bytes())).restore_state();
                objects.extend(ids.get(&object).map(|&id| (name, id)));
            }
            let (id, stream) = (next.bump(), next.bump());
            pdf.stream(stream, &content.finish());
            let mut page = pdf.page(id);
            page.media_box(Rect::new(0.0, 0.0, size.0 * POINTS_PER_PX, size.1 * POINTS_PER_PX));
            page.parent(root).contents(stream);
            page.resources().x_objects().pairs(objects.iter().map(|(name, id)| (Name(name.as_bytes()), *id)));
            page.finish();
            kids.push(id);
        }
        pdf.catalog(catalog).pages(root);
        pdf.pages(root).count(kids.len() as i32).kids(kids);
        Ok(pdf.finish())
    }
}
