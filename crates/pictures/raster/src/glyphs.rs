//! Finds fonts for the characters that the bundled ones lack.

use std::collections::BTreeSet;
use std::sync::Arc;

use resvg::usvg::fontdb::{Database, FaceInfo, ID};
use ttf_parser::Face;

/// Adds the machine's fonts if `letters` is not empty. Returns the letters that no font has.
pub(crate) fn load_fonts_for(fonts: &mut Database, mut letters: BTreeSet<char>) -> String {
    if letters.is_empty() {
        return String::new();
    }
    fonts.load_system_fonts();
    let faces: Vec<_> =
        fonts.faces().map(|face| (face.id, face.post_script_name.contains("ColorEmoji"))).collect();
    for (id, has_bitmaps) in faces {
        // The PDF writer fails on a font of bitmaps, and the PNG renderer skips its glyphs.
        if has_bitmaps {
            fonts.remove_face(id);
        } else if !letters.is_empty() {
            fonts.with_face_data(id, |data, index| {
                if let Ok(face) = Face::parse(data, index) {
                    letters.retain(|&letter| face.glyph_index(letter).is_none());
                }
            });
        }
    }
    letters.into_iter().collect()
}

/// Picks a fallback font that has `letter` and is closest in style and weight to the first font in `tried`. usvg's
/// default would take any font with the letter, even a bold one.
pub(crate) fn fallback(letter: char, tried: &[ID], fonts: &mut Arc<Database>) -> Option<ID> {
    let wanted = fonts.face(*tried.first()?)?;
    let mut faces: Vec<&FaceInfo> = fonts.faces().filter(|face| !tried.contains(&face.id)).collect();
    faces.sort_by_key(|it| (it.style != wanted.style, it.monospaced, it.weight.0.abs_diff(wanted.weight.0)));

    let glyph = |data: &[u8], index| Face::parse(data, index).ok()?.glyph_index(letter);
    faces.into_iter().map(|face| face.id).find(|&id| fonts.with_face_data(id, glyph).flatten().is_some())
}
